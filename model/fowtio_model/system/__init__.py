"""The floating turbine as a set of forces at one operating point."""
