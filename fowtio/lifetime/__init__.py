"""Site contours, fatigue, ultimate loads and cost."""
