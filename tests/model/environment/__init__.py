"""Tests of `fowtio_model.environment`."""
