"""The turbine: structure, aerodynamics, controller, and linearisations of other programs."""
