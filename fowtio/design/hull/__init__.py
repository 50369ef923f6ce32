"""The hull file, and the panel meshes of its hull."""
