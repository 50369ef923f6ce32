"""Concept design: hulls, station keeping, strength and cost."""
