"""An FMU is exported from the model as it is in memory, and names what it omits."""

import zipfile
from dataclasses import replace

import pytest

import fowtio
from fowtio.fmu.omissions import differences, exportable_model, omission_alerts
from model.dynamics.force import ConstantMatrices


def test_a_changed_model_is_exported_as_changed(oc4, oc4_loads, tmp_path):
    """Longer lines have less tension; the model has no files and a force that is omitted."""
    winch = ConstantMatrices(name="winch", dofs=("surge",), force=[1e5])
    model = replace(oc4.model.scaled("mooring.length", 1.02), source=None)
    cases = [oc4.named_case("storm")]
    results = fowtio.analyse(replace(model, forces=(winch,)), cases)
    exported = fowtio.export_fmu(results, tmp_path, inputs=["wave_force"])
    path, outputs = exported.files["2.0"], ["Mooring.FairleadTension[2]"]
    tension = fowtio.simulate_fmu(path, duration=1.0, outputs=outputs).values[0, 0]
    changed, original = (
        result.point.mean.mooring.fairlead_tension[1]
        for result in (fowtio.analyse(model, cases)[0], oc4_loads["storm"])
    )
    assert tension == pytest.approx(changed, rel=1e-3)  # the FMU interpolates in a table
    assert tension < 0.8 * original
    (alert,) = (a for a in exported.alerts if "winch" in a.message)
    assert (alert.severity, alert.code) == ("warning", "fmu_omission")
    with zipfile.ZipFile(path) as archive:
        assert b"winch" in archive.read("documentation/index.html")


def test_the_effect_of_line_dynamics_is_that_of_the_study_option(oc4_folder):
    study = fowtio.load(oc4_folder / "oc4_moordyn.fowt")
    complete = fowtio.run_study(study)[0]
    exported = fowtio.analyse(exportable_model(complete))[0]
    options = replace(study.options, line_dynamics="quasi_static", drag_model="relative")
    static = fowtio.run_study(replace(study, options=options))[0]
    new, old = (result.statistics.select(["T[2]"]).std[0] for result in (static, complete))
    assert differences(complete, exported)["T[2]"].std == pytest.approx(new / old - 1)
    alert, *_ = omission_alerts(complete, exported, internal_sea=True)
    assert alert.severity == "warning"
    assert "quasi-static" in alert.message
    assert {a.severity for a in omission_alerts(static, static, internal_sea=True)} == {"info"}
