"""Input files of the turbine: structure and control."""
