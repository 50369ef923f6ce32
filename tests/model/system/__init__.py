"""Tests of `fowtio_model.system`."""
