"""Results against fowtio's own stored output."""
