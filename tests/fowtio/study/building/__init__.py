"""Tests of `fowtio.study.building`."""
