"""Mooring systems: catenary statics, statistical linearisation and line dynamics."""
