"""Long-term distributions of wind and waves, their fits, and environmental contours."""
