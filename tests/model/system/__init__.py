"""Tests of `model.system`."""
