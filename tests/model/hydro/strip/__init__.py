"""Tests of `model.hydro.strip`."""
