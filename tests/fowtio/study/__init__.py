"""Tests of `fowtio.study`."""
