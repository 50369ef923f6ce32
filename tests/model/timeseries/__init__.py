"""Tests of `fowtio_model.timeseries`."""
