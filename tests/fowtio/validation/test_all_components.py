"""The forces of yaw bearing and blade root, and the tip deflections."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio_model.loads.sections import ExtraOutputs
from fowtio_model.turbine.aero.aerodynamics import Parked
from fowtio_model.turbine.structure.channels import YAW_BEARING_FORCES
from tests.support.models import shared_model, with_matrices
from validation.scripts.all_components import (
    CASES,
    CHANNELS,
    RECORDS,
    simulate_against_openfast,
    spar_study,
)
from validation.tools.scorecard.records import read_record

STILL = fowtio.SeaState(kind="still")
CALM = fowtio.LoadCase(name="calm", wind_speed=0.0, turbulence=None, sea=STILL)


@pytest.mark.extended
@pytest.mark.parametrize("name", CASES)
@pytest.mark.ci_cases("storm")
def test_time_series_are_those_of_openfast(name):
    """The limit is half the scorecard's 10 %, because waves and wind are the same."""
    errors = simulate_against_openfast(name)
    assert errors[["std", "del"]].abs().max(axis=None) < 0.05
    assert errors["mean"].drop("IPDefl1").abs().max() < 0.02
    # This small mean lacks the covariance of blade pitch and flapwise deflection.
    assert abs(errors["mean"]["IPDefl1"]) < 0.1
    # The lightly damped edgewise vibration of the parked blade drifts out of phase.
    assert errors["correlation"].min() > 0.8


@pytest.mark.slow
def test_run_has_the_1p_loads_of_openfast():
    """Gravity dominates these harmonics, so the turbulence of 40 revolutions adds a few %."""
    study, record = spar_study("high"), read_record(RECORDS / "high.nc").to_pandas()
    result = fowtio.analyse(fowtio.build(study), study.cases)[0]
    harmonics = result.point.rotating(result.response).periodic.amplitude
    phasor = np.exp(-1j * np.radians(record["Azimuth"]))
    for name, to_si in {"RootFyb1": 1e3, "RootFzb1": 1e3, "IPDefl1": 1.0}.items():
        recorded = 2 * to_si * np.mean((record[name] - record[name].mean()) * phasor)
        first = harmonics[result.point.outputs.names.index(name), 0]
        assert first == pytest.approx(recorded, rel=0.1)


def test_a_rigid_rotor_at_rest_has_its_weight_and_no_deflection():
    model = fowtio.build(spar_study("storm"))
    case = replace(CALM, parked=Parked(azimuth=0.0))
    statistics = fowtio.analyse(replace(model, dofs=model.dofs[:6]), [case])[0].statistics
    # Jonkman et al. (2009) give 350 t on the tower, and 17.74 t per blade. ElastoDyn's sum over the
    # blade nodes differs from that by 1 %.
    assert statistics["YawBrFzp"].mean == pytest.approx(-350e3 * 9.81, rel=0.005)
    assert statistics["RootFzb1"].mean == pytest.approx(-17.74e3 * 9.81, rel=0.02)
    assert "OoPDefl1" not in statistics.names


@pytest.mark.slow
def test_the_matrices_of_linearisations_give_the_yaw_bearing_and_no_blade(oc4_folder):
    study = fowtio.load(oc4_folder.parent / "scorecard" / "spar_5mw" / "files.fowt")
    options = replace(study.options, extras=ExtraOutputs(all_components=True))
    model = fowtio.build(with_matrices(replace(study, options=options)))
    statistics = fowtio.analyse(model, [case for case in study.cases if case.name == "high"])[
        0
    ].statistics
    assert set(statistics.names) & set(CHANNELS) == set(YAW_BEARING_FORCES)
    recorded = 1e3 * read_record(RECORDS / "high.nc").channel("YawBrFxp").mean()
    assert statistics["YawBrFxp"].mean == pytest.approx(recorded, rel=0.1)  # as in the scorecard


@pytest.mark.extended
def test_the_accelerations_of_the_platform_are_the_second_derivatives_of_its_motions(oc4_folder):
    model = shared_model(oc4_folder / "input" / "oc4.fst")
    model = model.with_value("options.extras.all_components", True)
    sea = fowtio.SeaState(significant_height=4.0, peak_period=9.0, heading=0.5)
    series = fowtio.simulate(model, replace(CALM, sea=sea), duration=300.0, step=0.05)
    for motion, acceleration in ("Surge", "TAxi"), ("Sway", "TAyi"), ("Heave", "TAzi"):
        expected = np.diff(series.channel(f"Ptfm{motion}"), 2) / 0.05**2
        difference = series.channel(f"Ptfm{acceleration}")[1:-1] - expected
        assert difference.std() < 0.01 * expected.std()  # central differences err by 0.1 %
