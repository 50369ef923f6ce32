"""Tests of `fowtio.design.bem`."""
