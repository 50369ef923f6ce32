"""Cost of floating foundations: `study` computes it, `report` presents it."""
