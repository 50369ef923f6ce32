"""Tests of `fowtio.validation.calibration`."""
