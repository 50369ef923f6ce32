"""Tests of `fowtio.design.floater`."""
