"""Tools of the developers. They are not installed; run them in the root of a clone."""
