"""Input files of the turbine: structure, aerodynamics and control."""
