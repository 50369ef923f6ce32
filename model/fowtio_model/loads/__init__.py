"""Output channels and their statistics, extremes and fatigue."""
