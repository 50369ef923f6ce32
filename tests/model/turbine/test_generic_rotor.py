"""The generic rotor against the blades of the NREL 5 MW turbine, from which its loads are made."""

from dataclasses import replace

import numpy as np
import pytest

from fowtio_model.turbine.aero.blade_element import polar_coefficients, rotor_loads
from fowtio_model.turbine.aero.generic_blade import Shape, generic_aerodynamics
from fowtio_model.turbine.linearisation.generic_rotor import (
    LinearisedLoads,
    aeroelastic_loads,
    fitted_rotor,
)
from tests.support import ROOT
from tests.support.models import shared_model

DENSITY = 1.225
# Wind speed, rotor speed and blade pitch of Jonkman et al. (2009), table 7-1 and figure 9-1
POINTS = [(8.0, 0.959, 0.0), (18.0, 1.267, np.radians(14.92))]
ELSEWHERE = np.array([(11.0, 1.245, 0.0), (14.0, 1.267, 0.152), (24.0, 1.267, 0.39)]).T


@pytest.fixture(scope="module")
def turbine():
    return shared_model(ROOT / "validation/oc4_deepcwind/input/operating.fst")


def loads_of(turbine, aerodynamics, *, frozen_wake=False):
    """Return the loads that linearisations of a turbine at the `POINTS` would have."""
    points = []
    for wind, speed, pitch in POINTS:
        state = {"wind_speed": wind, "rotor_speed": speed, "pitch": pitch}
        point = LinearisedLoads(
            **state, shear=0.1, position={"pitch": 0.04}, loads=np.zeros((3, 4))
        )
        loads = aeroelastic_loads(
            turbine.structure, aerodynamics, point, DENSITY, frozen_wake=frozen_wake
        )
        points.append(replace(point, loads=loads))
    return points


def assert_same_rotor(turbine, aerodynamics, tolerance):
    """Compare thrust and torque at operating points that the fit has not seen."""
    found, expected = (
        rotor_loads(air.blade_elements(turbine.rotor), *ELSEWHERE, DENSITY)
        for air in (aerodynamics, turbine.aerodynamics)
    )
    assert found.thrust == pytest.approx(expected.thrust, abs=tolerance * expected.thrust.max())
    assert found.torque == pytest.approx(expected.torque, abs=tolerance * expected.torque.max())


def test_a_frozen_wake_changes_the_derivatives_but_not_the_loads(turbine):
    """With a frozen wake, a gust u changes the angle of attack of each section by u / V."""
    rotor = turbine.aerodynamics.blade_elements(turbine.rotor)
    winds = np.array([18.0, 18.01])
    free, frozen = (
        rotor_loads(rotor, winds, *POINTS[1][1:], frozen_wake=is_frozen).thrust
        for is_frozen in (False, True)
    )
    assert frozen[0] == free[0]
    blade, speed, pitch = rotor.blade, *POINTS[1][1:]
    attack = np.arctan2(winds[0], speed * blade.radius) - blade.twist - pitch
    lifts = [polar_coefficients(blade, attack + step)[0] for step in (-0.01, 0.01)]
    per_section = DENSITY / 2 * blade.chord * (lifts[1] - lifts[0]) / 0.02 * speed * blade.radius
    # The closed form omits drag, induction and the growth of the dynamic pressure.
    assert np.diff(frozen)[0] / 0.01 == pytest.approx(3 * per_section @ blade.length, rel=0.1)
    assert np.diff(frozen) > 1.1 * np.diff(free)


@pytest.mark.parametrize("twist", ["aerodynamic", "zero", "erratic"])
def test_only_a_plausible_structural_twist_is_taken(turbine, twist):
    structure, true = turbine.structure, turbine.aerodynamics.blade
    factor = {"aerodynamic": 1.0, "zero": 0.0, "erratic": 3.0}[twist]
    blade = replace(structure.blade, twist=factor * structure.blade.twist)
    found = generic_aerodynamics(replace(structure, blade=blade), Shape()).blade
    error = np.degrees(np.abs(found.twist - np.interp(found.radius, true.radius, true.twist)).max())
    # ElastoDyn's elements resolve the twist within 0.3°. The usual twist is that of other rotors.
    assert error < 0.3 if twist == "aerodynamic" else 0.3 < error < 5.0


@pytest.mark.slow
@pytest.mark.parametrize("frozen_wake", [False, True])
@pytest.mark.parametrize("has_tower_drag", [True, False])
def test_the_fit_finds_wake_and_tower_drag_and_holds_elsewhere(
    turbine, frozen_wake, has_tower_drag
):
    true = turbine.aerodynamics if has_tower_drag else replace(turbine.aerodynamics, tower=None)
    fit = fitted_rotor(
        turbine.structure, loads_of(turbine, true, frozen_wake=frozen_wake), None, DENSITY
    )
    assert fit.frozen_wake == frozen_wake
    assert (fit.aerodynamics.tower is not None) == has_tower_drag
    if has_tower_drag:  # the drag is a sixth of the surge force, which is fitted within 1 %
        assert fit.aerodynamics.tower.coefficient == pytest.approx(1.0, rel=0.1)
    assert_same_rotor(turbine, fit.aerodynamics, tolerance=0.03)  # the limit for mean loads


@pytest.mark.slow
def test_the_fit_finds_a_blade_pitch_that_the_files_do_not_state(turbine):
    points = [replace(point, pitch=np.nan) for point in loads_of(turbine, turbine.aerodynamics)]
    fit = fitted_rotor(turbine.structure, points, None, DENSITY)
    below_rated, above_rated = np.degrees(fit.pitches)
    assert above_rated - below_rated == pytest.approx(14.92, abs=0.3)  # 2 % of the pitch
    # No load tells a common offset from the camber of the aerofoils, whose scatter is 0.7°.
    assert below_rated == pytest.approx(0.0, abs=3 * 0.7)


@pytest.mark.slow
def test_a_table_alone_gives_the_rotor(turbine):
    table = turbine.aerodynamics.performance(turbine.rotor, DENSITY)
    fit = fitted_rotor(turbine.structure, [], table, DENSITY)
    assert_same_rotor(turbine, fit.aerodynamics, tolerance=0.03)


def test_only_a_downwind_rotor_has_the_shadow_of_the_tower(turbine):
    upwind = turbine.structure
    downwind = replace(upwind, rotor=replace(upwind.rotor, apex=upwind.rotor.apex * [-1, 1, 1]))
    behind_tower = np.array([[12.0], [0.0], [50.0]])
    free, shaded = (
        generic_aerodynamics(structure, Shape(), 0.0).tower_influence.velocity(*behind_tower)[0]
        for structure in (upwind, downwind)
    )
    assert shaded < free - 0.2  # Powles' deficit is Cd / sqrt(x / radius), or about 0.3
