"""Files of hydrodynamic coefficients."""
