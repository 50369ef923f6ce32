"""Tower sections, modal loads, anchor tensions, relative elevation, histories: statics by hand and
limits.
"""

from dataclasses import replace

import numpy as np
import pytest

from fowtio.analysis.simulation import Realisation, simulate_channels
from fowtio_model.loads.channels import channel_response, linear_outputs
from fowtio_model.loads.sections import ExtraOutputs, with_extras
from fowtio_model.loads.statistics import statistics
from fowtio_model.turbine.structure.frame import Frame
from fowtio_model.turbine.structure.interface import MatrixTurbine
from fowtio_model.turbine.structure.turbine import mounted


def extended(model, point, **wanted):
    structure, extras = model.model.structure, ExtraOutputs(**wanted)
    turbine = MatrixTurbine(point.system.turbine, structure, extras.tower_sections, tower=True)
    outputs = linear_outputs(point.system, point.mean, turbine)
    return with_extras(outputs, point.system, point.mean, structure, extras)


def test_the_section_at_the_base_is_the_base(oc4):
    point = oc4.at(11.0)
    outputs = extended(oc4, point, tower_sections=(10.0,))
    for name, base in (("TwrFx@10m", "TwrBsFxt"), ("TwrMy@10m", "TwrBsMyt")):
        i, j = outputs.names.index(name), outputs.names.index(base)
        for field in ("position", "velocity", "acceleration", "wind", "mean"):
            np.testing.assert_allclose(
                getattr(outputs, field)[i], getattr(outputs, field)[j], rtol=1e-9, atol=1e-6
            )


def test_just_below_the_top_only_the_head_is_left(oc4):
    """Shear from surge acceleration tends to the mass of rotor and nacelle, 349 390 kg for the
    blades' nodes of this deck.

    At 1 mm below the top no tower is left above; the head's mass is that of `rotor_nacelle`, tested
    on its own.
    """
    from fowtio_model.turbine.structure.matrices import rotor_nacelle

    structure = oc4.model.structure
    outputs = extended(oc4, oc4.at(0.0), tower_sections=(87.599,))
    k = outputs.names.index("TwrFx@87.599m")
    head = rotor_nacelle(structure)
    # tower mass from its 20 nodes against the .lin's
    assert -outputs.acceleration[k, 0] == pytest.approx(head.mass, rel=1e-3)
    # weight along the tilted section
    assert outputs.position[k, 4] == pytest.approx(head.mass * structure.gravity, rel=1e-3)


def test_sections_join_up_with_equilibrium(oc4):
    """dM/dz = -S + weight terms: between close sections the moment falls by shear times distance in
    the static limit.

    For a unit surge acceleration, the moment falls over one element by its length times the mean of
    the shear at both ends, because its mass lies at the middle.
    """
    heights = (41.04, 44.92)  # ends of the ninth of 20 elements
    outputs = extended(oc4, oc4.at(0.0), tower_sections=heights)
    moment, shear = (
        outputs.select([f"Twr{load}@{z:g}m" for z in heights]).acceleration[:, 0]
        for load in ("My", "Fx")
    )
    assert -np.diff(moment) == pytest.approx(shear.mean() * np.diff(heights), rel=1e-3)


@pytest.mark.parametrize("state", ["U11", "parked"])
def test_wind_from_behind_is_the_turbine_turned(oc4, state):
    """Turned by 180 degrees, a turbine has the opposite loads in the opposite motions of its
    platform.
    """
    point = oc4.at(11.0 if state == "U11" else 0.0)
    wanted = {"tower_sections": (10.0, 40.0), "modal_tower_loads": True}
    ahead, turn = extended(oc4, point, **wanted), Frame(heading=np.pi).motion(point.system.dofs)
    system = replace(point.system, turbine=mounted(point.system.turbine, Frame(heading=np.pi)))
    mean = replace(point.mean, offset=point.mean.offset @ turn)
    behind = extended(oc4, replace(point, system=system, mean=mean), **wanted)
    for name in ("TwrFx@40m", "TwrMy@40m", "TwrBsFxt modal", "TwrBsMyt modal"):
        k = ahead.names.index(name)
        assert behind.mean[k] == pytest.approx(-ahead.mean[k], rel=1e-9, abs=1e-3)
        for field in ("position", "velocity", "acceleration"):
            expected = -getattr(ahead, field)[k] @ turn
            np.testing.assert_allclose(getattr(behind, field)[k], expected, rtol=1e-9, atol=1e-3)


def test_section_outside_the_tower_is_refused(oc4):
    with pytest.raises(ValueError, match=r"outside the tower \(10 to 87.6 m\)"):
        extended(oc4, oc4.at(0.0), tower_sections=(9.0,))


def test_modal_loads_are_the_stiffness_alone(oc4):
    point = oc4.at(0.0)
    outputs = extended(oc4, point, modal_tower_loads=True)
    k = outputs.names.index("TwrBsMyt modal")
    stiffness = point.system.stiffness[6, 6]
    np.testing.assert_allclose(
        outputs.position[k], np.r_[np.zeros(6), stiffness * 77.6], rtol=1e-12
    )


def test_anchor_tension_is_the_moorings(oc4):
    point = oc4.at(11.0)
    outputs = extended(oc4, point, anchor_tensions=True)
    for line in range(3):
        k = outputs.names.index(f"T_a[{line + 1}]")
        assert outputs.mean[k] == point.mean.mooring.anchor_tension[line]
        np.testing.assert_array_equal(
            outputs.position[k, :6], point.mean.mooring.anchor_tension_gradient[line]
        )


def test_relative_elevation_in_long_and_short_waves(oc4, oc4_loads):
    """In waves much longer than the floater it heaves with them (relative elevation small); in
    short ones it stays, and the wave is left.
    """
    item = oc4_loads["white_noise"]
    point = (0.0, 0.0, 10.0)
    outputs = extended(oc4, item.point, air_gap_points=(point,))
    channels = channel_response(outputs, item.response)
    size = np.abs(channels.to_wave[0][:, outputs.names.index("RelElev1")])
    omega = item.response.excitation.omega
    assert size[np.argmin(np.abs(omega - 0.08))] < 0.1  # heave RAO is 0.97 there
    # the floater moves less than 1 % of the wave
    assert size[np.argmin(np.abs(omega - 3.0))] == pytest.approx(1.0, abs=0.02)


@pytest.mark.slow
def test_synthesised_histories_have_the_spectra(oc4, oc4_loads):
    """Variance is the sum of the lines' squares; waves, wind and gradients on one line add with
    random phases, and the surge peak has some 60 lines in eight hours, so a standard deviation
    scatters by 0.5 / sqrt(60) = 6.5 %.
    """
    item = oc4_loads["operating"]
    series = simulate_channels(item, Realisation(count=16 * 3600, step=0.5, seed=4))
    data, expected = np.transpose(list(series.values())[2:]), item.statistics
    moving = expected.std > 1e-3 * expected.std.max()
    np.testing.assert_allclose(data.std(axis=0)[moving], expected.std[moving], rtol=0.07)
    assert (np.abs(data.mean(axis=0) - expected.mean) < 0.05 * expected.std)[moving].all()
    assert series["Wave1Elev"].std() == pytest.approx(0.5, rel=0.01)  # Hs 2 m


def test_spectra_of_extras_are_those_of_the_channels(oc4, oc4_loads):
    """Adding channels changes none of the standard ones."""
    item = oc4_loads["operating"]
    outputs = extended(
        oc4,
        item.point,
        tower_sections=(30.0,),
        air_gap_points=((1.0, 2.0, 3.0),),
        anchor_tensions=True,
    )
    std = statistics(outputs, item.response, 3600.0).std
    standard = [outputs.names.index(name) for name in item.statistics.names]
    np.testing.assert_allclose(std[standard], item.statistics.std, rtol=1e-12)
