"""A study's rotor table: names read, operating points found, the turbine at any wind speed, errors
with their place.
"""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.load_case import Operation
from fowtio.errors import CaseError, ModelError
from fowtio.formats.deck.deck import read_deck
from fowtio.study.building.model import read_model
from fowtio.study.parts import rotor_entry
from fowtio.study.schemas.reading import read_by_schema
from fowtio.study.study_file import STUDY_FILE, load
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.rotor_wind import rotor_sensitivity
from fowtio_model.turbine.structure.matrices import gradient_forces

DOFS = (*PLATFORM_DOFS, "tower_fa1")
PITCH, RATIO = np.arange(-4.0, 30.0), np.arange(2.0, 15.0, 0.5)


def _rows(values) -> str:
    return "\n".join("  ".join(f"{v:.6f}" for v in row) for row in np.atleast_2d(values))


@pytest.fixture(scope="module")
def table(tmp_path_factory):
    """A table in ROSCO's layout of a rotor of the NREL 5 MW's size: Cp 0.48 at ratio 7.6, falling
    with pitch.
    """
    p, x = np.meshgrid(PITCH, RATIO)
    torque = (
        0.063
        - 0.0065 * (x - 7.6)
        - 0.00022 * (x - 7.6) ** 2
        - 0.0006 * p
        - 0.00011 * p**2
        - 0.00025 * p * (x - 7.6)
    )
    thrust = 0.78 + 0.03 * (x - 7.6) - 0.028 * p
    file = tmp_path_factory.mktemp("rotor") / "rotor.txt"
    file.write_text(
        f"# made by a test\n# Pitch angle vector (deg)\n{_rows(PITCH)}\n# TSR vector"
        f" (-)\n{_rows(RATIO)}\n# Wind speed vector (m/s)\n11.4\n# Power"
        f" coefficient\n{_rows(x * torque)}\n# Thrust coefficient\n{_rows(thrust)}\n# Torque"
        f" coefficient\n{_rows(torque)}\n"
    )
    return file


@pytest.fixture
def study(table, tmp_path):
    """Return a maker of the lines of a study that name the rotor."""

    def make(more="", name="rotor.txt"):
        (tmp_path / "rotor.txt").write_bytes(table.read_bytes())
        file = tmp_path / "x.fowt"
        file.write_text(
            f'------- FOWTIO STUDY FILE\nx\n"{name}"  RotorTable - table\n5.2966  RotorPower -'
            f" MW\n12.1  RatedSpeed - rpm\n6.9  MinSpeed - rpm\n0.0  FinePitch - deg\n{more}END\n"
        )
        return read_by_schema(STUDY_FILE, file)

    return make


@pytest.fixture(scope="module")
def deck(oc4_folder):
    return read_deck(oc4_folder / "input" / "oc4.fst")


def rotor_turbine(entry, deck, dofs, speed):
    model = read_model(replace(load(deck.path), rotor=entry, dofs=dofs))
    point = model.turbines[0].at(model, Operation(speed), Settings())
    return point.matrices, point.notes


def test_names_and_units(study):
    entry = rotor_entry(
        study(
            "constant_torque TorqueLaw - x\n0.3 SpeedLoopFreq - rad/s\n1.0 FloatGain - deg per"
            " m/s\n"
        )
    )
    assert np.isclose(entry.rated_power, 5.2966e6)
    assert np.isclose(entry.rated_speed, 12.1 * 2 * np.pi / 60)
    assert entry.fine_pitch == 0.0
    assert (entry.torque_law, entry.loop_frequency, entry.schedule.loop_damping) == (
        "constant_torque",
        0.3,
        0.7,
    )
    assert np.isclose(entry.platform_feedback, np.pi / 180)


def test_no_table_is_no_rotor(tmp_path):
    file = tmp_path / "x.fowt"
    file.write_text("------- FOWTIO STUDY FILE\nx\n11 WindSpeed - x\nEND\n")
    assert rotor_entry(read_by_schema(STUDY_FILE, file)) is None


@pytest.mark.extended
def test_operating_points(study, deck):
    """Below rated the speed grows with the wind, above power is held: torque is power over
    speed.
    """
    entry = rotor_entry(study())
    slow, _ = rotor_turbine(entry, deck, DOFS, 7.0)
    fast, _ = rotor_turbine(entry, deck, DOFS, 9.0)
    assert np.isclose(fast.rotor_speed / slow.rotor_speed, 9 / 7, rtol=1e-9)
    above, notes = rotor_turbine(entry, deck, DOFS, 16.0)
    assert np.isclose(above.rotor_speed, entry.rated_speed)
    tilt = deck.elastodyn.structure.rotor.tilt
    # the tower's bend tilts on
    assert np.isclose(above.force[3], 5.2966e6 / entry.rated_speed * np.cos(tilt), rtol=2e-3)
    assert "the rotor is held at" in str(notes[0])
    assert above.dofs == DOFS
    assert above.wind_speed == 16.0


def test_gradients_are_those_of_the_general_rule(study, deck):
    """The table's turbine brings its own gradient forces; the main ones are the rule's for any
    turbine.
    """
    turbine, _ = rotor_turbine(rotor_entry(study()), deck, DOFS, 12.0)
    structure = deck.elastodyn.structure
    arm = rotor_sensitivity(structure.rotor.diameter, 3, turbine.rotor_speed, 12.0).gradient_arm
    thrust = turbine.wind_force.copy()
    thrust[0] -= 2 * turbine.tower_drag / 12.0  # gusts on the tower
    rule = gradient_forces(structure, replace(turbine, wind_force=thrust), arm)
    for row, dof in ((0, 4), (0, 6), (1, 5)):
        # sideways forces and the bend of the tower
        assert np.isclose(turbine.gradient_force[row, dof], rule[row, dof], rtol=0.02)


@pytest.mark.slow
def test_a_free_generator_closes_the_loop(study, deck):
    entry = rotor_entry(study("0.5 FloatGain - x\n"))
    model = read_model(replace(load(deck.path), rotor=entry, dofs=(*DOFS, "generator_azimuth")))
    assert model.closed_loop
    assert model.dofs == DOFS
    # Jonkman 2007: drivetrain inertia on the slow shaft
    assert np.isclose(model.turbines[0].rotor(model).inertia, 43_784_725, rtol=4e-3)
    sea = fowtio.SeaState(significant_height=2.0, peak_period=8.0)
    case = fowtio.LoadCase(name="above", wind_speed=16.0, turbulence="B", sea=sea)
    (result,) = fowtio.analyse(model, [case], Settings(frequency_count=80, realisations=16).linear)
    statistics = result.statistics.select(["RotSpeed", "GenPwr"])
    assert statistics.mean == pytest.approx([entry.rated_speed, entry.rated_power], rel=0.03)
    assert statistics.std[0] > 0.02 * entry.rated_speed


def test_problems_name_their_place(study, deck, tmp_path):
    for contents, words in (
        (
            study(name="other.txt"),
            r"x\.fowt, line 3: RotorTable is 'other.txt', expected an existing",
        ),
        (
            study("fastest TorqueLaw - x\n"),
            "line 8: TorqueLaw is 'fastest', expected one of optimal",
        ),
        (study("-1 SpeedLoopFreq - x\n"), "line 8: SpeedLoopFreq is -1, expected a number above 0"),
    ):
        with pytest.raises(CaseError, match=words):
            contents.raise_problems()
    with pytest.raises(
        ModelError, match=r"rotor\.txt, 2 m/s: tip speed ratio .* lies outside the rotor table"
    ):
        rotor_turbine(rotor_entry(study()), deck, DOFS, 2.0)
