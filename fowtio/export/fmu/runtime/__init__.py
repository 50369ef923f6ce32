"""The C runtime that all FMUs share, and the data file from which it reads a model."""
