"""The turbine of a study: from a deck, from linearisation files or from a rotor table."""
