"""The design of a floater: hulls with their studies, their coefficients, cost and optimisation."""
