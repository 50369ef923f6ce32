"""Tests of `model.dynamics`."""
