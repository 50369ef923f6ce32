"""Presentation that all commands share: `Document`, its tables and charts, and its renderers."""
