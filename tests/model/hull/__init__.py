"""Tests of `fowtio_model.hull`."""
