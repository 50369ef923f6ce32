"""The model of a floating turbine and the analysis of its load cases. It reads no file."""
