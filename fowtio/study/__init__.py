"""The study file, and how a `Model` is built from the files that it names."""
