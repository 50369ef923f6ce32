"""Tests of `fowtio.formats`."""
