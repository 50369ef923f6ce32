"""Tests of `fowtio.design.tuning`."""
