"""The model against time series of OpenFAST.

`study.validate_study` compares everything that a study names; `comparison.validate` one state:

1. `records`: the channels of the model in the time series, in SI.
2. `transfer_model`: the linear model of the state, solved for these channels.
3. `replay`: what it gives in the waves and wind of the records. For a turbine in operation
   `rotor_wind` finds the wind over the rotor, and `operation` simulates rotor and controller in it.
4. `comparison`: errors and verdicts by channel, as `results`.

`record_checks` looks for errors in the reference data, `unmodelled` for damping and stiffness that
the model does not have, `decay` compares free decays, `choices` the options of a study. `tables`,
`figures`, `report` and `output` present the results.
"""
