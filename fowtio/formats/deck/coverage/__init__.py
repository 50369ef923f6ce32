"""The input coverage of a deck: each input is used, has no effect, or is not modelled."""
