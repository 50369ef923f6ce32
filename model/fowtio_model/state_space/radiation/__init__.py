"""Radiation memory as a passive state space: fit, passivity and refinement."""
