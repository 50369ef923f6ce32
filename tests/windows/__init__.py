"""The commands on Windows."""
