"""Tests of `model.environment`."""
