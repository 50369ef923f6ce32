"""Tests of `model.mooring`."""
