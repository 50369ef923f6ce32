"""Linearisations of other programs, and the multi-blade coordinate transform (MBC)."""
