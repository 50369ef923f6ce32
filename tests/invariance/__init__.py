"""Equivalent descriptions of one floater must give one answer."""
