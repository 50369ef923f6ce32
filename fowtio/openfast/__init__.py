"""Runs of OpenFAST for the load cases of a study, from the deck of the study.

`version5` converts an earlier deck, `input_files` writes the input of one run, `runs` writes all of
them and starts OpenFAST, and `changes` finds how the written input differs from the deck.
"""
