"""Fatigue and ultimate loads over a lifetime at a site.

`study` has the damage of tower base and moorings, and `ultimate` the largest loads.
`tables`, `figures` and `report` present them.
"""
