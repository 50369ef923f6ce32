"""Tests of `fowtio.design`."""
