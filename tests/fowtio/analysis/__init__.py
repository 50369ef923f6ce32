"""Tests of `fowtio.analysis`."""
