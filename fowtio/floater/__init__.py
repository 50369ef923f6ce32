"""Complete studies of floating turbines: reference hulls and parametric hulls."""
