"""Tests of `fowtio.validation`."""
