"""Files of any supported format, including those of a deck: recognition and conversion."""

from fowtio.files.registry import inspect, read, recognise

__all__ = ["inspect", "read", "recognise"]
