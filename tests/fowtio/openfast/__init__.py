"""Tests of `fowtio.openfast`."""
