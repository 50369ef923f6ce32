"""Tests of `fowtio_model.hydro.strip`."""
