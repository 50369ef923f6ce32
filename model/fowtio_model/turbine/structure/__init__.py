"""Mass, stiffness and damping of platform, tower and rotor-nacelle assembly."""
