"""Morison drag and its statistical linearisation."""
