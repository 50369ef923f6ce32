"""Files of mooring systems."""
