"""Strip theory: the members of a hull, and their drag, inertia, buoyancy and ballast."""
