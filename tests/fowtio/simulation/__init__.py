"""Tests of `fowtio.simulation`."""
