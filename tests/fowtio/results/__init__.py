"""Tests of `fowtio.results`."""
