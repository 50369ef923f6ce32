"""The turbine at an operating point."""
