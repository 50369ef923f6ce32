"""Stability margins and gains of the blade pitch controller on the floater."""
