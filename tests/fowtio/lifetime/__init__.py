"""Tests of `fowtio.lifetime`."""
