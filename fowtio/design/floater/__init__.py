"""Complete studies of floating turbines: from the dimensions of a hull, or bundled examples."""
