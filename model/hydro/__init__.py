"""Potential flow: radiation, first-order excitation and quadratic transfer functions (QTFs)."""
