"""The model as a value: changed copies, reuse of unchanged parts, independence of its files."""

from __future__ import annotations

import pickle
import shutil
from dataclasses import replace
from unittest.mock import Mock

import numpy as np
import pytest

import fowtio
from fowtio import cache
from fowtio.analysis.analyse import solve_model
from fowtio.analysis.operating_point import solve_operating_points
from fowtio.formats.openfast.edit import set_values
from fowtio.results.checks import model_alerts
from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.hydro import coefficients
from fowtio_model.turbine.aero import aerodynamics
from fowtio_model.turbine.control import closed_loop
from fowtio_model.turbine.control.schedule import RotorSchedule
from fowtio_model.turbine.structure.tower import Tower
from fowtio_model.turbine.structure.turbine import Rotor
from tests.support.models import shared_model

pytestmark = pytest.mark.extended

SETTINGS = fowtio.Settings(frequency_count=100, realisations=16)
SEA = fowtio.SeaState(significant_height=3.0, peak_period=9.0)
CALM = fowtio.LoadCase(name="calm", wind_speed=0.0, turbulence=None, sea=SEA)
STEADY = replace(CALM, name="steady", wind_speed=16.0)
TURBULENT = replace(STEADY, name="turbulent", turbulence="B")
TABULATED, CONTROLLED = "oc4.fowt", "oc4_operating.fowt"


@pytest.fixture(scope="module")
def models(oc4_folder):
    return {name: shared_model(oc4_folder / name) for name in (TABULATED, CONTROLLED)}


@pytest.fixture
def folder(oc4_folder, tmp_path):
    return shutil.copytree(oc4_folder, tmp_path / "oc4")


def figures(model, cases=(CALM, STEADY)):
    """Mean, standard deviation, DEL and maximum of the main channels."""
    names = ["PtfmSurge", "PtfmHeave", "PtfmPitch", "TTDspFA", "TwrBsMyt", "T[2]"]
    found = [item.statistics.select(names) for item in solve_model(model, cases, SETTINGS)]
    return np.array([[s.mean, s.std, s.equivalent_range, s.maximum] for s in found])


def edit(path, **values):
    path.write_text(set_values(path.read_text(), {k: repr(v) for k, v in values.items()}))


def line_length(model, inputs):
    path = inputs / "MAP.dat"
    path.write_text(path.read_text().replace("835.35", "842.0"))
    return model.with_value("mooring.length", 842.0)


def ballast(model, inputs):
    """The values of the file follow from the parallel-axis theorem."""
    mass, height, inertia, added, level = 1.3473e7, -13.46, 6.827e9, 1e5, -18.0
    total = mass + added
    inertia += mass * added / total * (height - level) ** 2
    centre = (mass * height + added * level) / total
    for name in ("ElastoDyn.dat", "ElastoDyn_Operation.dat"):
        edit(inputs / name, PtfmMass=total, PtfmCMzt=centre, PtfmRIner=inertia, PtfmPIner=inertia)
    return model.with_ballast(added, (0.0, 0.0, level))


def tower_stiffness(model, inputs):
    edit(inputs / "ElastoDyn_Tower.dat", AdjFASt=1.3)
    return model.scaled("tower.stiffness_fa", 1.3)


def pitch_gain(model, inputs):
    text = (inputs / "DISCON.IN").read_text()
    (gains,) = (line.split("!")[0] for line in text.splitlines() if "PC_GS_KP" in line)
    scaled = "".join(f"{1.5 * float(gain)!r} " for gain in gains.split())
    (inputs / "DISCON.IN").write_text(text.replace(gains, scaled))
    return model.scaled("controller.pitch.proportional", 1.5)


@pytest.mark.parametrize(
    ("study", "change"),
    [(s, c) for s in (TABULATED, CONTROLLED) for c in (line_length, ballast, tower_stiffness)]
    + [(CONTROLLED, pitch_gain)],
)
@pytest.mark.slow
def test_a_change_in_memory_equals_the_edited_file(models, folder, study, change):
    cases = (
        (CALM, STEADY) if study == TABULATED else (TURBULENT if change is pitch_gain else STEADY,)
    )
    original = figures(models[study], cases)  # first, so that a stale cache would show
    in_memory = figures(change(models[study], folder / "input"), cases)
    from_files = figures(fowtio.build(fowtio.load(folder / study)), cases)
    np.testing.assert_allclose(in_memory, from_files, rtol=1e-4)  # the solver's tolerance
    assert np.all(np.abs(in_memory / original - 1).max(axis=(1, 2)) > 0.01)


@pytest.mark.parametrize("name", ["tower.stiffness_fa", "tower.mass_density", "nacelle.mass"])
def test_a_changed_linearisation_equals_the_changed_structure(models, name):
    """OpenFAST's parked linearisation and the structural model agree within 0.5 %."""
    changed = models[TABULATED].scaled(name, 1.3)
    original, tabulated, structural = (
        solve_operating_points(model, [CALM], SETTINGS)[0].modes.frequency
        for model in (models[TABULATED], changed, replace(changed, turbines=()))
    )
    np.testing.assert_allclose(tabulated, structural, rtol=0.005)
    assert np.abs(tabulated / original - 1).max() > 0.02


@pytest.mark.parametrize("name", ["tower.top_height", "rotor.node_mass", "air_density"])
def test_what_a_linearisation_cannot_represent_is_refused(models, name):
    with pytest.raises(fowtio.ModelError, match=f"{name} cannot be changed"):
        solve_model(models[TABULATED].scaled(name, 1.1), [STEADY], SETTINGS)


def test_a_controller_without_effect_is_refused(models):
    with pytest.raises(fowtio.ModelError, match="controller would have no effect"):
        replace(models[TABULATED], controller=models[CONTROLLED].controller)


@pytest.mark.parametrize(
    ("name", "value", "message"),
    [
        ("mooring.lenght", 840.0, "no value 'lenght'; did you mean length"),
        ("mooring.length", -1.0, "must be positive"),
        ("mooring.length", [840.0, 850.0], r"expected a number or \(3,\)"),
        ("mooring.length.3", 840.0, "not an index of 3 elements"),
        ("platform.mass", -1.0, "mass of the platform is -1 kg"),
        ("platform.mass", "heavy", "cannot change platform.mass"),
        ("platform", 1e7, "expected RigidBody"),
        ("tower.stiffness_fa", 0.0, "fore-aft stiffness is 0"),
        ("controller.pitch.integral", np.nan, "controller.pitch.integral must be a finite"),
        ("controller", None, "needs a controller"),
        ("options.drag_model", "cubic", "expected one of"),
        ("source.deck.depth", 100.0, "no result depends"),
        ("aerodynamics.hub_radius", 2.0, "expected 0 to 1.5 m"),
        ("gravity", 1.6, "in the coefficients"),
        ("air_density", -1.0, "must not be negative"),
        ("dofs", ("surge", "surge"), "once"),
        ("additional.force", 1.0, "is None"),
    ],
)
def test_wrong_values_are_explained(models, name, value, message):
    with pytest.raises(fowtio.FowtioError, match=message):
        models[CONTROLLED].with_value(name, value)


def test_a_changed_copy_is_checked(models):
    model = replace(models[CONTROLLED], source=None)
    for changed, code in (
        (model.with_value("mooring.length.1", 820.0), "asymmetric_moorings"),
        (model.scaled("tower.stiffness_fa", 3.0), "tower"),
        (model.scaled("controller.torque.rated_power", 10.0), "operation"),
    ):
        assert {alert.code for alert in model_alerts(changed, [], [], SETTINGS)} == {code}


def test_gains_of_an_open_speed_loop_are_reported(models):
    schedule = RotorSchedule(rated_power=5.3e6, rated_speed=1.267, loop_frequency=0.3)
    held = replace(models[CONTROLLED], controller=schedule, source=None)
    (alert,) = model_alerts(held, [], [], SETTINGS)
    assert "no effect" in alert.message
    closed = replace(held, controller=held.turbines[-1].tuned(held, schedule))
    assert not model_alerts(closed, [], [], SETTINGS)


@pytest.mark.slow
def test_a_pickled_model_needs_neither_files_nor_source(models, folder):
    built = {name: fowtio.build(fowtio.load(folder / name)) for name in models}
    shutil.rmtree(folder)
    for name, model in built.items():
        expected = figures(model)  # fills the caches, which are pickled too
        copy = replace(pickle.loads(pickle.dumps(model)), source=None)
        np.testing.assert_allclose(figures(copy), expected, rtol=1e-6)  # rounding


@pytest.mark.slow
def test_unchanged_parts_are_not_computed_again(models, monkeypatch, tmp_path):
    def counted(module, name):
        monkeypatch.setattr(module, name, Mock(wraps=getattr(module, name)))
        return getattr(module, name)

    model = models[CONTROLLED]
    monkeypatch.setenv(cache.CACHE_VARIABLE, str(tmp_path))
    cache.forget()
    solve_operating_points(model, [TURBULENT], SETTINGS)
    steps = (
        counted(coefficients, "refined"),
        counted(aerodynamics, "blade_performance"),
        counted(closed_loop, "random_records"),
    )
    monkeypatch.delenv(cache.REUSE_VARIABLE)  # counting changes no value
    for changed, calls in (  # the rotor is simulated again whenever its mean tilt changes
        (model.with_value("mooring.length", 840.0), [0, 0, 1]),
        (model.with_ballast(1e5, (0.0, 0.0, -18.0)), [0, 0, 2]),
        (model.scaled("tower.stiffness_fa", 1.1), [0, 0, 3]),
        (model.scaled("hydro.radiation_damping", 1.1), [1, 0, 3]),
        (model.scaled("controller.pitch.integral", 0.9), [1, 0, 4]),
        (model.scaled("aerodynamics.blade.chord", 1.01), [1, 1, 5]),
    ):
        solve_operating_points(changed, [TURBULENT], SETTINGS)
        assert [step.call_count for step in steps] == calls


def test_a_model_written_in_python_is_a_linear_oscillator_in_heave():
    mass, added, damping, stiffness, force = 8.5e6, 2e6, 1e6, 2e6, 5e5
    omega, ones = np.linspace(0.05, 8.0, 3), np.ones((3, 1, 1))
    model = fowtio.Model(
        platform=RigidBody(mass=8e6, centre=[0, 0, -80], inertia=4e9 * np.eye(3)),
        tower=Tower(
            base_height=10.0,
            top_height=90.0,
            station=[0, 1],
            mass_density=[2500] * 2,
            stiffness_fa=[3e11] * 2,
            stiffness_ss=[3e11] * 2,
            modes=np.eye(5)[[0, 1, 0, 1]],
            damping_ratio=[0.01] * 4,
        ),
        nacelle=RigidBody(mass=2e5, centre=[0, 0, 2], inertia=np.zeros((3, 3))),
        rotor=Rotor(
            blades=3,
            apex=[-5, 0, 2],
            tilt=0.0,
            cone=0.0,
            hub_mass=4e4,
            hub_inertia=0.0,
            hub_offset=0.0,
            node_radius=[10, 40],
            node_mass=[1e4, 1e4],
            diameter=120.0,
        ),
        hydro=coefficients.HydroCoefficients(
            omega=omega,
            added_mass=added * np.eye(6) * ones,
            radiation_damping=damping * np.eye(6) * ones,
            heading=[0.0],
            excitation=np.full((1, 3, 6), force + 0j),
            hydrostatic_stiffness=np.diag([0, 0, stiffness, 0, 0, 0]),
            volume=mass / 1025,
        ),
        dofs=("heave",),
    )
    results = fowtio.analyse(model, [CALM], SETTINGS)
    w, rao = results[0].solution.omega, results[0].response.to_wave[0, :, 0]
    exact = force / (stiffness - (mass + added) * w**2 + 1j * damping * w)
    inside = (w > omega[0]) & (w < omega[-1])
    np.testing.assert_allclose(rao[inside], exact[inside], rtol=1e-5)  # single precision
    assert results[0].point.mean.offset == pytest.approx(0.0, abs=1e-9)
    assert "no_moorings" in {alert.code for alert in results.alerts}


@pytest.mark.parametrize("name", ["hydro.density", "mooring.density", "mooring.gravity"])
def test_a_constant_that_is_changed_in_one_part_only(models, name):
    for factor, expected in ((1.0, False), (0.975, True)):
        alerts = model_alerts(models[TABULATED].scaled(name, factor), [], [], SETTINGS)
        assert any("for the moorings, but" in alert.message for alert in alerts) == expected
