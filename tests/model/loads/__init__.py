"""Tests of `model.loads`."""
