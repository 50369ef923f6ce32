"""OpenFAST linearisations: `linearise` makes them from a deck, and `mbc` evaluates them."""
