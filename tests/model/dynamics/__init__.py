"""Tests of `fowtio_model.dynamics`."""
