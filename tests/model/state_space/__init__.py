"""Tests of `fowtio_model.state_space`."""
