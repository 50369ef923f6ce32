"""Trials of the binary of an FMU: a few in every export, and all of them in `fmu --check`."""
