"""Tests of `model.hull`."""
