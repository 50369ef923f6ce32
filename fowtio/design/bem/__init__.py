"""Hull meshes, boundary-element solutions with Capytaine, and the coefficient database."""
