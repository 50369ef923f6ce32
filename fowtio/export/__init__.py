"""The linear model for other programs: as a state space, or as an FMU."""
