"""Tests of `model.state_space`."""
