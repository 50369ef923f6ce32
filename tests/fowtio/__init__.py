"""Tests of `fowtio`."""
