"""Aerodynamic loads on operating and parked rotors."""
