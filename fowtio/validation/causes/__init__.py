"""The causes of a failed comparison, found by solving its load case again with one change."""
