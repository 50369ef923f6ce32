"""Sea, wind and current, and their joint distributions at a site."""
