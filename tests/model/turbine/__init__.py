"""Tests of `model.turbine`."""
