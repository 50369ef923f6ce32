"""Tests of `fowtio.report`."""
