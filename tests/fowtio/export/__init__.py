"""Tests of `fowtio.export`."""
