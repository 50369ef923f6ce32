"""The geometry of a floating turbine, which the report and the explorer draw."""
