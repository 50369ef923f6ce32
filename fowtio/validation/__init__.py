"""Validation of the model against time series of OpenFAST or another program.

`study.validate_study` compares everything that a study names. `against_reference` compares one
load case with its `reference` twice:

1. The prediction is the result of `analyse`, as `fowtio run` reports it.
2. The `replay` drives the model with the recorded waves and wind.

The RAOs of the replay are judged first. `evaluation` turns the errors into the checks of
`criteria`, from which every verdict follows. `tabulated` compares tables of spectra or RAOs,
and `decay` free decays.
"""
