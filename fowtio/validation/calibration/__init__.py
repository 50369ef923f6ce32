"""Damping and drag coefficients fitted to decay tests and records."""
