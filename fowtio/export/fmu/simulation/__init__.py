"""Simulation of an exported FMU with FMPy, optionally with a controller library."""
