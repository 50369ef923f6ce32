"""Tests of `fowtio_model.loads`."""
