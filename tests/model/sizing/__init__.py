"""Tests of `fowtio_model.sizing`."""
