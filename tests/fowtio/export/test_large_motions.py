"""Nonlinear moorings and slow drift, against the exact lines and against OpenFAST."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.export.fmu.archive import write_fmu
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.export.fmu.trials.moorings import mooring_trial
from fowtio.export.fmu.trials.waves import drift_trial
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.hydro.qtf import newman_transfer
from fowtio_model.state_space.mooring_table import mooring_table, static_loads, with_set_down
from fowtio_model.state_space.wave_drift import _factors
from fowtio_model.system.assemble import equilibrium
from tests.support.benches import finding_of
from tests.support.models import shared_model
from validation.scripts import fmu_against_openfast as openfast

STILL = {"Sea.Hs": 0.0}


def _parked_point(study):
    still = fowtio.SeaState(kind="still")
    case = fowtio.LoadCase(name="still", wind_speed=0.0, turbulence=None, sea=still)
    return fowtio.analyse(fowtio.build(study), [case])[0].point


@pytest.mark.slow
def test_the_table_has_the_set_down_of_tendons(oc4_folder):
    """Tendons of the length L lower the platform by x² / 2L, and gain the buoyancy of that."""
    point = _parked_point(oc4_folder.parent / "mit_tlp/input/tlp.fst")
    system, origin = point.system, point.mean.mooring.offset
    table = mooring_table(system, point.mean, [origin])
    length, surge = system.mooring.length.mean(), 13.3  # m, between two nodes
    position = with_set_down(system, point.mean, np.array([surge, 0.0])).offset
    set_down = origin[2] - position[2]
    assert set_down == pytest.approx(surge**2 / (2 * length), rel=0.05)  # the tendons stretch too
    gain = point.mean.mooring.force[2] - table.loads(position)[2]
    assert gain == pytest.approx(system.hydro.hydrostatic_stiffness[2, 2] * set_down, rel=0.01)


@pytest.mark.extended
def test_the_table_shrinks_for_short_lines(oc4_loads, monkeypatch):
    """Lines that have no solution beyond 16 m, in any direction, get a table within that."""
    from fowtio_model.mooring.system import mooring_state

    point = oc4_loads["storm"].point
    origin = point.mean.mooring.offset

    def short_lines(system, offset, *arguments, **options):
        if np.linalg.norm((offset - origin)[..., :2], axis=-1).max() > 16.0:
            raise ValueError("no solution")
        return mooring_state(system, offset, *arguments, **options)

    monkeypatch.setattr("fowtio_model.state_space.mooring_table.mooring_state", short_lines)
    table = mooring_table(point.system, point.mean, [origin])
    assert 8.0 < np.linalg.norm(table.first) < 16.0
    exact = static_loads(point.system.mooring, point.mean.mooring)
    assert table.loads(origin)[6:] == pytest.approx(exact[6:], rel=1e-4, abs=10.0)  # float32


def test_newmans_approximation_needs_two_filters():
    """It is the difference of two products, one for each sign of the mean force."""
    omega = np.linspace(0.2, 2.0, 60)
    transfer = newman_transfer(np.outer(np.sin(3 * omega), np.eye(6)[0]))
    filters, products = _factors(transfer, np.exp(-omega))
    assert filters.shape[1] == 2
    assert filters @ products[0] @ filters.conj().T == pytest.approx(transfer[..., 0], abs=1e-9)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("deck", "force"),
    [
        ("oc4_deepcwind/input/oc4.fst", (1.5e6, 0.0)),
        ("mit_tlp/input/tlp.fst", (2e6, 1e6)),
        ("scorecard/taut_5mw/main.fst", (-2e6, 5e5)),
        ("scorecard/semitaut_5mw/main.fst", (2e6, 0.0)),
    ],
)
def test_a_steady_pull_gives_the_equilibrium_of_the_lines(oc4_folder, tmp_path, deck, force):
    """Catenaries, tendons and ropes. With linear moorings, the offset errs by over a twentieth."""
    sea = fowtio.SeaState(significant_height=4.0, peak_period=10.0)
    case = fowtio.LoadCase(name="sea", wind_speed=0.0, turbulence=None, sea=sea)
    results = fowtio.analyse(shared_model(oc4_folder.parent / deck), [case])
    exported = fowtio.export_fmu(results, tmp_path, inputs=["wave_force"], check=None)
    point = exported.linearised.point
    pull = ConstantMatrices(name="pull", dofs=("surge", "sway"), force=force)
    lines = equilibrium(replace(point.system, user_forces=(pull,))).mooring

    ramp = np.sin(np.pi / 2 * np.minimum(np.arange(6001) / 3000, 1.0)) ** 2
    inputs = {"Wave.ForceX": force[0] * ramp, "Wave.ForceY": force[1] * ramp}
    tensions = [f"Mooring.FairleadTension[{k + 1}]" for k in range(len(lines.fairlead_tension))]
    outputs = ["Platform.Surge", "Platform.Sway", "Platform.Heave", "Status.InRange", *tensions]
    with Runner(exported.files["2.0"]) as runner:
        nonlinear, linear = (
            runner.run(6000, 1.0, inputs, outputs, {"Settings.LinearMooring": k})[-1000:].mean(0)
            for k in (0, 1)
        )
    distance = np.linalg.norm(lines.offset[:2])
    # The table is linear in the heel, and the hull's own stiffness is that of the mean position.
    assert nonlinear[:2] == pytest.approx(lines.offset[:2], abs=0.01 * distance)
    assert nonlinear[2] == pytest.approx(lines.offset[2], abs=0.01)
    assert nonlinear[3] == 1
    assert nonlinear[4:] == pytest.approx(lines.fairlead_tension, rel=0.02)
    assert np.linalg.norm(linear[:3] - lines.offset[:3]) > 0.02 * distance
    assert finding_of(mooring_trial, exported).passed


@pytest.mark.extended
def test_the_trial_finds_a_wrong_table_of_the_moorings(parked, tmp_path):
    tables = parked.description.tables
    stiff = replace(
        tables.mooring, step=0.95 * tables.mooring.step, first=0.95 * tables.mooring.first
    )
    wrong = replace(parked.description, tables=replace(tables, mooring=stiff))
    assert not finding_of(mooring_trial, parked, write_fmu(wrong, tmp_path / "wrong.fmu")).passed


@pytest.mark.extended
def test_a_release_from_20_m_follows_openfast(parked):
    """A tenth of σ is the target; the linear moorings have another period."""
    start = STILL | {"Initial.Surge": openfast.RELEASE}
    errors = []
    for linear in (0, 1):
        settings = start | {"Settings.LinearMooring": linear}
        simulation = fowtio.simulate_fmu(parked.files["2.0"], start=settings)
        errors.append(openfast.beside(simulation, "release_20m", "PtfmSurge").rms_error)
        assert ("fmu_range" in [alert.code for alert in simulation.alerts]) == linear
    assert errors[0] < 0.1 < 0.3 < errors[1]


@pytest.mark.slow
def test_the_recorded_waves_of_a_storm_give_its_slow_drift(drifting):
    """The target for mean and σ of surge is 15 %."""
    errors = []
    for factor in (1.0, 0.0):
        simulation = fowtio.simulate_fmu(
            drifting.files["2.0"],
            elevation=openfast.RECORDS / "storm_drift.outb",
            start={"Wave.DriftForces": factor},
            outputs=["Platform.Surge"],
        )
        surge = openfast.beside(simulation, "storm_drift", "PtfmSurge").after(600.0)
        errors.append(max(abs(surge.mean_error), abs(surge.std_error), surge.rms_error))
    assert errors[0] < 0.15 < 0.5 < errors[1]


@pytest.mark.extended
def test_the_trial_finds_a_wrong_slow_drift(drifting, tmp_path):
    assert finding_of(drift_trial, drifting).passed
    tables = drifting.description.tables
    weak = replace(tables.drift, form=0.85 * tables.drift.form)
    wrong = replace(drifting.description, tables=replace(tables, drift=weak))
    assert not finding_of(drift_trial, drifting, write_fmu(wrong, tmp_path / "wrong.fmu")).passed


@pytest.fixture(scope="module")
def curtailment(tmp_path_factory):
    return openfast.curtailment(tmp_path_factory.mktemp("curtailment"))


@pytest.mark.slow
@pytest.mark.xfail(strict=True, reason="its σ comes from three lulls, which are 0.1 MW too deep")
def test_the_variation_of_a_curtailed_power_is_within_a_tenth(curtailment):
    assert abs(curtailment["GenPwr"].std_error) < 0.1


@pytest.mark.slow
def test_a_curtailment_in_turbulence_follows_rosco_in_openfast(curtailment):
    """The record has lulls below the set-point. The limits are those of the other replays."""
    power, speed = curtailment["GenPwr"], curtailment["RotSpeed"]
    assert power.reference.min() < 0.8 * openfast.SET_POINT
    assert speed.fmu.min() == pytest.approx(speed.reference.min(), rel=0.05)
    assert power.fmu.max() == pytest.approx(
        openfast.SET_POINT, rel=0.01
    )  # with the drivetrain mode
    for name, pair in curtailment.items():
        assert abs(pair.mean_error) < 0.05, name
        # The power misses its tolerance in the test above, and must not become worse.
        assert abs(pair.std_error) < (0.15 if name == "GenPwr" else 0.1), name
