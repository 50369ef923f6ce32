"""fowtio's own input files, and how a `Model` is built from the files that a study names."""
