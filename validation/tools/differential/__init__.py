"""Differential testing: the effect of each changed input in OpenFAST and in fowtio."""
