"""The model of a floating turbine, its operating points, and the analysis of load cases."""
