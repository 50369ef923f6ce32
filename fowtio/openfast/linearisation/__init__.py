"""The command `linearise`, which makes the linearisation files of a deck with OpenFAST."""
