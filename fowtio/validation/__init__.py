"""Validation of the model against time series of OpenFAST or another program.

`study.validate_study` compares everything that a study names. `comparison.validate` compares one
load case with its `reference` twice:

1. The prediction is the result of `analyse`, as `fowtio run` reports it.
2. The `replay` drives the model with the recorded waves and wind.

`record_checks` looks for errors in the reference data, and `unmodelled` for damping and stiffness
that the model lacks. `decay` compares free decays, and `choices` the options of a study.
"""
