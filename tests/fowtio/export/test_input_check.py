"""The check of every input with a nonlinear rotor."""

from dataclasses import replace

import pytest

import fowtio
from fowtio.export.fmu.archive import write_fmu
from fowtio.export.fmu.trials.inputs import command_trial, input_trial
from tests.support.benches import finding_of

pytestmark = pytest.mark.extended


@pytest.mark.slow
@pytest.mark.parametrize(("controller", "wind_speed"), [("deck", 5.0), ("none", 11.4)])
def test_the_inputs_of_a_rotor(oc4_folder, tmp_path, controller, wind_speed):
    """In light wind, the filter of the wind at the hub once made the simulation diverge."""
    study = fowtio.load(oc4_folder / "oc4_operating.fowt")
    study = replace(study, cases=(replace(study.cases[0], wind_speed=wind_speed),))
    inputs = ["wind", "rotor"] if controller == "none" else ["wind"]
    exported = fowtio.export_fmu(
        fowtio.build(study),
        tmp_path,
        inputs=inputs,
        controller=controller,
        wind_speeds=[],
        check=None,
    )
    finding = finding_of(input_trial, exported)
    assert finding.passed, finding

    description = exported.description
    trial = command_trial if controller == "deck" else input_trial
    if controller == "deck":
        assert finding_of(trial, exported).passed
        *others, torque, power = description.input_column
        wrong = replace(description, input_column=(*others, power, torque))
    else:
        rotor = description.tables.rotor
        heavy = replace(rotor, inertia=1.3 * rotor.inertia)
        wrong = replace(description, tables=replace(description.tables, rotor=heavy))
    finding = finding_of(trial, exported, write_fmu(wrong, tmp_path / "wrong.fmu"))
    assert not finding.passed
    assert "from Generator.Torque" in finding.text
