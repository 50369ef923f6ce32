"""Regression test: the expected values are fowtio's own earlier output, not a validation.

Coarse load cases pass through every part of the physics, so that a change of the code's structure
can be shown to change no result. After an intended change, review the differences and store the
new values with `python tests/regression/test_regression.py`.
"""

import tempfile
from dataclasses import replace
from pathlib import Path

import pandas as pd
import pytest

import fowtio
from fowtio_model.turbine.aero.dynamic_inflow import DynamicInflow

FOLDER = Path(__file__).resolve().parent
VALIDATION = FOLDER.parents[1] / "validation"
OC4 = VALIDATION / "oc4_deepcwind"
SEA = fowtio.SeaState(significant_height=6.0, peak_period=10.0, heading=0.5)
STORM = fowtio.LoadCase(name="storm", wind_speed=0.0, turbulence=None, sea=SEA)
RATED = fowtio.LoadCase(name="rated", wind_speed=12.0, turbulence="B", sea=SEA)
COARSE = fowtio.Settings(frequency_count=120, realisations=16)
TOLERANCE = 0.002  # the iterations end at slightly different values on other processors


def table(statistics) -> pd.DataFrame:
    columns = {
        "mean": statistics.mean,
        "std": statistics.std,
        "equivalent": statistics.equivalent_range,
        "maximum": statistics.maximum,
        "minimum": statistics.minimum,
    }
    return pd.DataFrame(columns, pd.Index(statistics.names, name="channel"))


def analysed(model, case) -> pd.DataFrame:
    return table(fowtio.analyse(model, [case], COARSE)[0].statistics)


def closed_loop():
    model = fowtio.build(OC4 / "oc4_operating.fowt")
    turbine = replace(model.turbines[-1], inflow=DynamicInflow())
    return analysed(replace(model, turbines=(turbine,)), RATED)


def ropes():
    return analysed(fowtio.build(VALIDATION / "scorecard/taut_5mw/study.fowt"), STORM)


def no_drag():
    model = fowtio.build(OC4 / "input/oc4.fst")
    return analysed(model.with_value("options.drag_model", "none"), STORM)


def linearisation_files():
    return analysed(fowtio.build(OC4 / "oc4_files.fowt"), RATED)


def _files_with_controller(turbine_model):
    """The spar without a deck or blade data, between the wind speeds of its linearisations."""
    study = fowtio.load(VALIDATION / "scorecard/spar_5mw/files.fowt")
    study = replace(study, options=replace(study.options, turbine_model=turbine_model))
    return analysed(fowtio.build(study), replace(RATED, wind_speed=16.0))


def generic_rotor():
    return _files_with_controller("blades")


def controlled_matrices():
    return _files_with_controller("matrices")


def second_order_waves():
    case = replace(STORM, sea=replace(SEA, heading=0.0))  # the only heading of the QTF
    return analysed(fowtio.build(OC4 / "oc4_drift.fowt"), case)


def farm():
    pair = fowtio.build_farm(VALIDATION / "shared_mooring/pair.fowt")
    result = fowtio.analyse_farm(pair, [STORM], COARSE)[0]
    floaters = [
        table(floater.statistics).add_prefix(f"{name}.", axis=0)
        for name, floater in result.floaters.items()
    ]
    return pd.concat([*floaters, table(result.tensions)])


def of_record(names, values) -> pd.DataFrame:
    """Return statistics of each channel. Its value in mid-record also guards phases and signs."""
    record = pd.DataFrame(values, columns=pd.Index(names, name="channel"))
    return record.agg(["mean", "std", "max", "min"]).T.assign(middle=record.iloc[len(record) // 2])


def simulation():
    """Nonlinear blades in a wind field, the controller, large rotations and dynamic lines."""
    model = fowtio.build(VALIDATION / "scorecard/spar_5mw/study.fowt")
    series = fowtio.simulate(model, replace(RATED, wind_speed=16.0), duration=200.0)
    return of_record(series.names, series.data)


def fmu():
    """The binary with its controller and its own sea, in steady wind."""
    case = replace(RATED, wind_speed=16.0, turbulence=None)
    points = fowtio.analyse(fowtio.build(OC4 / "oc4_operating.fowt"), [case], COARSE)
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "oc4.fmu")
        fowtio.export_fmu(points, path, wind_speeds=[16.0], check=None)
        series = fowtio.simulate_fmu(path, duration=300.0)
    return of_record(series.names, series.values)


def loads():
    """The lifetime DELs and the factored extremes."""
    cases = [replace(RATED, hours=8000.0, safety=1.35), replace(STORM, hours=766.0, safety=1.1)]
    study = replace(fowtio.load(OC4 / "oc4_operating.fowt"), settings=COARSE)
    lifetime = fowtio.fatigue_study(study, cases=cases, settings=fowtio.FatigueSettings(as_is=True))
    design = lifetime.design
    columns = {
        "std": lifetime.loads.statistics.std.max(axis=0),
        "equivalent": design.equivalent_range,
        "extreme": abs(design.extreme).max(axis=0),
    }
    return pd.DataFrame(columns, pd.Index(design.channels, name="channel"))


ANALYSES = (
    *(closed_loop, ropes, no_drag, linearisation_files, second_order_waves, farm),
    *(generic_rotor, controlled_matrices, simulation, fmu, loads),
)


@pytest.mark.parametrize("analysis", ANALYSES, ids=lambda analysis: analysis.__name__)
def test_statistics_equal_the_stored_output(analysis):
    stored = pd.read_csv(FOLDER / f"{analysis.__name__}.csv", index_col="channel")
    computed = analysis()
    assert list(computed.index) == list(stored.index)
    # A value near zero is judged against the variation of its channel, and a channel that vanishes
    # by symmetry against the rounding errors of loads in N m.
    scale = stored.abs().clip(lower=stored["std"], axis=0)
    rounding = pd.Series(1e-9, stored.index).mask(stored.index.str.contains("Bs|Br|Root"), 1.0)
    allowed = (TOLERANCE * scale).add(rounding, axis=0)
    changed = ~((computed - stored).abs() <= allowed).all(axis=1)
    assert not changed.any(), (computed / stored - 1)[changed].to_string()


if __name__ == "__main__":
    for analysis in ANALYSES:
        analysis().to_csv(FOLDER / f"{analysis.__name__}.csv", float_format="%.6g")
