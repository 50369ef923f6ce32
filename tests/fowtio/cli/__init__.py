"""Tests of `fowtio.cli`."""
