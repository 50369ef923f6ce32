"""Tests of `fowtio_model.mooring`."""
