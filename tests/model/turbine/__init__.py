"""Tests of `fowtio_model.turbine`."""
