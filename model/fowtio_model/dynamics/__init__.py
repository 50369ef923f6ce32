"""Equilibrium, natural modes and response of any set of forces on named degrees of freedom."""
