"""Tests of `fowtio.design.optimisation`."""
