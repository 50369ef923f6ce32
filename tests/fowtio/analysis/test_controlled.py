"""A deck with its controller: closed forms, published operating points, linearisations."""

import re
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.analyse import solve_cases
from fowtio.formats.deck.deck import read_deck
from fowtio.formats.deck.turbine.servodyn import VariableSpeed
from fowtio.results.checks import loads_alerts, operating_point_alerts, results
from fowtio.study.building.model import read_model
from fowtio.study.building.operating_points import assemble_study
from fowtio.study.parts import RotorEntry
from fowtio_model.environment.sea import SeaState
from fowtio_model.loads.channels import ROTOR_CHANNELS
from fowtio_model.system.response import solve
from fowtio_model.turbine.aero.performance import rotor_derivatives
from fowtio_model.turbine.control.response import ROTOR_SIGNALS, RotorResponse
from fowtio_model.turbine.control.simulation import steady_state
from fowtio_model.turbine.linearisation.rotor import performance_through
from tests.support.models import with_matrices

pytestmark = pytest.mark.extended


@pytest.fixture(scope="module")
def operating(oc4_folder):
    return assemble_study(fowtio.load(oc4_folder / "oc4_operating.fowt"))


@pytest.fixture(scope="module")
def recorded(oc4_folder):
    """The turbine of OpenFAST's records, which have no drag of the tower."""
    return assemble_study(fowtio.load(oc4_folder / "oc4_records.fowt"))


@pytest.mark.slow
def test_rotor_that_follows_the_wind_at_once_is_a_damper(operating):
    """A thrust of c (u - v) is a damping of c, and a force of c per m/s of wind."""
    point, slope = operating.points[0], 8e4
    system, nacelle = point.system, point.system.rotor_response.nacelle
    constant = np.zeros((len(ROTOR_SIGNALS), 2), dtype=complex)
    constant[-1] = slope
    rotor = RotorResponse(
        omega=np.array([1e-3, 100.0]),
        to_relative_wind=constant,
        to_wind=constant,
        to_feedback=np.zeros((len(ROTOR_SIGNALS), 2, 2)),
        nacelle=replace(nacelle, plant=None),
    )
    spectra = point.excitation(np.geomspace(0.01, 10.0, 30), operating.cases[0].seas)
    response = solve(replace(system, rotor_response=rotor), point.mean, spectra, drag="none")
    kept = [k for k, d in enumerate(system.dofs) if d not in ROTOR_SIGNALS]
    loss = nacelle.sensors(spectra.omega, system.dofs)[:, 2:, kept]
    stiffness = response.dynamic_stiffness[:, kept]
    thrust = -slope * stiffness[..., [system.dofs.index("rotor_thrust")]]
    wind = spectra.wind_loads[
        :, [system.linear_turbine.dofs.index(system.dofs[k]) for k in kept], :1
    ]
    expected = np.linalg.solve(stiffness[..., kept] + thrust @ loss, thrust + wind)
    found = response.to_wind[:, kept]
    # rounding, after two ways of elimination
    np.testing.assert_allclose(found, expected[..., 0], atol=1e-9 * np.abs(found).max())


@pytest.mark.slow
def test_deck_alone_runs_with_its_controller(operating):
    """Below rated wind the torque follows the wind, above it pitch holds speed and power."""
    loads = {item.case.name: item for item in solve_cases(operating).case_results}
    low, high = (loads[name].statistics.select(ROTOR_CHANNELS) for name in ("op08", "op18"))
    speed, pitch, power = (
        ROTOR_SIGNALS.index(name) for name in ("rotor_speed", "blade_pitch", "generator_power")
    )
    assert low.mean[speed] == pytest.approx(7.5 * 8 / 63, rel=0.03)  # tip speed ratio of 7.5
    assert np.degrees(low.maximum[pitch]) < 2
    assert high.mean[speed] == pytest.approx(1.267, rel=0.005)
    assert high.mean[power] == pytest.approx(5e6, rel=0.01)
    # pitch of the turbine at 18 m/s: NREL/TP-500-38060, table 7-1, 14.92 deg
    assert np.degrees(high.mean[pitch]) == pytest.approx(14.92, rel=0.03)


@pytest.mark.slow
def test_thrust_makes_pitch_skewed(recorded):
    """Below rated wind thrust grows with the square of the wind, at rated wind it is the largest.

    The expected skewness is that of a simulation of the nonlinear floater over 32 hours. The
    tolerance of 0.08 is the scatter between simulations of the rotor in other winds.
    """
    skewness = {
        item.case.name: item.statistics.skewness[item.channels.index("PtfmPitch")]
        for item in solve_cases(recorded).case_results
    }
    assert skewness["op08"] == pytest.approx(0.31, abs=0.08)
    assert skewness["op12"] == pytest.approx(-0.20, abs=0.08)


LINEARISATIONS = """---------------------- LINEARISATIONS ------------------------------------------
3                NLin          - rows of the table
WindSpeed  LinFiles                                            LinDeck
(m/s)      (-)                                                 (-)
8.0        "linearisation/free_generator/U08.*.lin"    "linearisation/turbine/U08/turbine.fst"
12.0       "linearisation/free_generator/U12.*.lin"    "linearisation/turbine/U14/turbine.fst"
18.0       "linearisation/free_generator/U18.*.lin"    "linearisation/turbine/U18/turbine.fst"
"""


@pytest.fixture(scope="module")
def linearised(oc4_folder, tmp_path_factory):
    """The study with OpenFAST's linearisations of the turbine, whose generator turns freely."""
    text = (oc4_folder / "oc4_operating.fowt").read_text()
    text = text.replace("--- LOAD CASES", LINEARISATIONS[23:] + "--- LOAD CASES", 1)
    text = re.sub(r'"(input|linearisation|reference)/', rf'"{oc4_folder.as_posix()}/\1/', text)
    path = tmp_path_factory.mktemp("linearised") / "study.fowt"
    path.write_text(text)
    return fowtio.load(path)


@pytest.mark.slow
def test_linearisations_correct_a_wrong_rotor_table(operating, linearised):
    """From coefficients that are 20 % too small to those of AeroDyn's blades, which the files do
    not know.
    """
    blades = operating.points[0].controlled.rotor_and_controller.performance
    points = read_model(with_matrices(linearised)).turbines[-1].linearised
    assert len(points) == 3
    wrong = replace(blades, thrust=0.8 * blades.thrust, power=0.8 * blades.power)
    found = performance_through(wrong, points)
    for point in points:
        own, expected = (
            rotor_derivatives(rotor, point.wind_speed, point.rotor_speed, point.pitch)
            for rotor in (found, blades)
        )
        # the blade-element model is within 1.3 % of OpenFAST; at fine pitch the torque hardly
        # follows it
        for name in ("thrust", "torque", "thrust_wind", "torque_wind", "thrust_pitch"):
            assert getattr(own, name) == pytest.approx(getattr(expected, name), rel=0.02), name
        if point.pitch > 0.01:
            assert own.torque_pitch == pytest.approx(expected.torque_pitch, rel=0.02)


@pytest.mark.slow
def test_blade_data_are_not_fitted_to_linearisations(operating, linearised):
    model = read_model(linearised)
    performance = model.turbines[-1].rotor(model).performance
    of_blades = operating.points[0].controlled.rotor_and_controller.performance
    assert np.array_equal(performance.thrust, of_blades.thrust)


def test_still_water_and_steady_wind_cause_no_random_response(oc4_folder):
    """A deck without waves and turbulence has only periodic loads."""
    case = fowtio.load(oc4_folder / "oc4_operating.fowt")
    calm = replace(case.cases[0], turbulence=None, sea=SeaState(kind="still"))
    loads = solve_cases(assemble_study(replace(case, cases=(calm,)))).case_results
    np.testing.assert_allclose(loads[0].spectra, loads[0].channels.rotation_spectra, atol=1e-12)
    assert loads[0].statistics.std[loads[0].channels.index("RootMxb1")] > 1e6  # gravity


@pytest.mark.slow
def test_tower_has_drag_in_operation_where_aerodyn_asks_for_it(operating, recorded):
    """The moorings hold thrust and drag: rho/2 Cd U^2 on a cone of 6.5 to 3.87 m, 77.6 m high."""
    for with_drag, without in zip(operating.points, recorded.points, strict=True):
        speed = with_drag.wind_speed
        std = 0.14 * (0.75 * speed + 5.6)  # IEC 61400-1, class B; 0.8 times as much laterally
        drag = 1.225 / 2 * (6.5 + 3.87) / 2 * 77.6 * (speed**2 + std**2 * (1 + 0.8**2 / 2))
        held = without.mean.mooring.force[0] - with_drag.mean.mooring.force[0]
        assert held == pytest.approx(drag, rel=0.02)  # the thrust leans with the platform


def test_surge_that_the_controller_drives_is_no_fault_of_the_study(oc4_folder):
    """Near rated wind speed thrust falls as the wind rises; drag in the states holds the
    floater. The pitch, whose damping is -7 % there, is a warning.
    """
    model = assemble_study(fowtio.load(oc4_folder / "oc4_operating.fowt"), speeds=[11.5])
    alerts = [
        a for a in operating_point_alerts(model) if a.code == "damping" and "11.5" in a.message
    ]
    assert all("The cause is the controller" in alert.message for alert in alerts)
    assert {a.message.split()[0]: a.severity for a in alerts} == {
        "Surge": "info",
        "Pitch": "warning",
    }


def test_simple_variable_speed_control_runs_on_its_torque_curve(oc4_folder, monkeypatch):
    """A deck with VSContrl 1 and a rotor table: the torque below rated is K times the square of the
    speed.
    """
    deck = read_deck(oc4_folder / "input" / "operating.fst")
    law = VariableSpeed(
        rated_speed=122.91, rated_torque=43093.55, optimal_gain=2.332, slip=0.1, efficiency=0.944
    )
    simple = replace(deck.servodyn, controller="built-in", discon=None, torque_curve=law)
    constant = replace(simple, torque_curve=replace(law, rated_speed=1e-6))
    assert replace(deck, servodyn=constant).has_torque_curve
    study = fowtio.load(deck.path)
    table = RotorEntry(path=oc4_folder / "input" / "rotor.txt", rated_power=5e6, rated_speed=1.267)
    monkeypatch.setattr("fowtio.formats.deck.deck.read_servodyn", lambda *_: simple)
    assert read_model(study).closed_loop  # AeroDyn's blades suffice
    model = read_model(replace(study, rotor=table))
    rotor = model.turbines[0].rotor(model)
    speed, pitch, torque = steady_state(rotor, 8.0, 0.2)[1][:3, 0]
    assert torque == pytest.approx(2.332 * 97**3 * speed**2, rel=1e-3)  # lines between 50 points
    assert speed == pytest.approx(7.5 * 8 / 63, rel=0.03)  # K is that of the tip speed ratio 7.5
    assert pitch == pytest.approx(rotor.controller.held_pitch)


@pytest.mark.slow
def test_overspeed_and_small_negative_damping(operating, monkeypatch):
    """Beyond the controller's own shutdown speed, and by the margin of the damping."""
    state = next(s for s in operating.cases if s.name == "op18")
    loads = solve_cases(operating, [state]).case_results
    discon = operating.model.source.deck.servodyn.discon
    top = loads[0].largest["RotSpeed"]
    for ratio, limit, found in ((-0.002, 1.01, {}), (-0.01, 0.99, {"overspeed": "warning"})):
        slow = replace(discon, shutdown_speed=limit * top)
        deck = replace(
            operating.model.source.deck,
            servodyn=replace(operating.model.source.deck.servodyn, discon=slow),
        )
        unstable = [("surge", ratio, "Surge is unstable.")]
        monkeypatch.setattr(results, "_unstable_modes", lambda *_, modes=unstable: modes)
        alerts = loads_alerts(
            replace(operating.model, source=replace(operating.model.source, deck=deck)), loads
        )
        found["unstable"] = "info" if ratio > -0.003 else "warning"
        assert {a.code: a.severity for a in alerts if a.code != "sampling_error"} == found


@pytest.mark.slow
def test_the_spectra_of_a_simulated_rotor_have_its_variances(operating):
    """Near rated wind speed, the limits of the controller make the linear spectra far too large."""
    case = replace(operating.cases[0], wind_speed=11.5)
    result = fowtio.analyse(operating.model, [case])[0]
    psd = result.psd.sel(channel=["RotSpeed", "BldPitch1", "GenPwr", "PtfmPitch"])
    expected = [result.statistics[name].std for name in psd.channel.values.tolist()]
    assert np.sqrt(psd.integrate("frequency").values) == pytest.approx(expected, rel=0.005)
