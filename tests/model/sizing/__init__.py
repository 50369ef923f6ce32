"""Tests of `model.sizing`."""
