"""Tests of `model.hydro`."""
