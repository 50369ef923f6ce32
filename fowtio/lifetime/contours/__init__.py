"""Environmental contours of a site or of a metocean record.

`study` has the contour surface of wind speed, Hs and Tp, `pair` the contours of records with two
quantities, and `worst_state` the state of a contour that makes a load largest. `tables`, `figures`
and `report` present them.
"""
