"""The turbine of linearisation files, whatever else they contain.

The support is all that lies below the tower: a floater, springs or nothing. It is removed in steps,
each of which builds on the one before: `masses`, `damping`, `mean_loads`, and then `turbine`, which
assembles the equations. A step raises ValueError if the study must add or correct something.
"""
