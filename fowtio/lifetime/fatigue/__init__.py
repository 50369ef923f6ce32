"""Fatigue and strength of tower and hull members, and the settings of their analysis."""
