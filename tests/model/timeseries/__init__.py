"""Tests of `model.timeseries`."""
