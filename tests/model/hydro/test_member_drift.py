"""Second-order forces of slender members: power taken from the waves, cylinders, wave groups."""

import numpy as np
import pytest

from fowtio_model.conventions import point_motion, weight_stiffness
from fowtio_model.environment.airy import group_velocity, wave_kinematics, wavenumber
from fowtio_model.hydro.member_qtf import (
    DriftMembers,
    long_wave_potential,
    member_drift,
    scattered_drift,
)

G, RHO, RADIUS, DEPTH = 9.80665, 1025.0, 5.0, 300.0
OMEGA = np.linspace(0.3, 1.3, 11)


def columns(places, draft, depth=DEPTH, step=0.5):
    """Return upright columns at places (c, 2) in strips."""
    z = np.arange(-draft + step / 2, 0, step)
    position = np.array([[x, y, height] for x, y in places for height in z])
    area, across = np.pi * RADIUS**2, np.diag([1.0, 1.0, 0.0])
    one, top = np.ones(len(position)), np.ones(len(places))
    return DriftMembers(
        position=position,
        volume=area * step * one,
        added_mass=RHO * area * step * one[:, None, None] * across,
        radius=RADIUS * one,
        surface_position=np.pad(np.array(places, dtype=float), [(0, 0), (0, 1)]),
        surface_area=area * top,
        surface_added_mass=RHO * area * top[:, None, None] * across,
        depth=depth,
        gravity=G,
        density=RHO,
    )


def test_mean_force_is_that_of_the_power_taken_from_the_waves():
    """A floater that sends out no waves takes momentum and energy in the ratio k / ω.

    Two columns with springs, and dampers in all motions, in oblique waves.
    """
    heading, members = 0.4, columns([(-15.0, 0.0), (15.0, 5.0)], 30.0)
    arms, top = point_motion(members.position), point_motion(members.surface_position)[:, 2]
    k = wavenumber(OMEGA, DEPTH, G)
    waves = wave_kinematics(OMEGA, k, DEPTH, members.position, heading).acceleration
    water = RHO * members.volume[:, None, None] * np.eye(3) + members.added_mass
    force = np.einsum("sad,sab,snb->nd", arms, water, waves)
    rise = wave_kinematics(OMEGA, k, DEPTH, members.surface_position, heading).pressure_head
    force += RHO * G * np.einsum("sn,s,sd->nd", rise, members.surface_area, top)
    total = RHO * members.volume.sum()
    mass = np.diag([total] * 3 + [total * 400] * 3)
    mass += np.einsum("sad,sab,sbe->de", arms, members.added_mass, arms)
    stiffness = np.diag([5e5, 5e5, 0, 0, 0, 1e8]) + weight_stiffness(total, [0, 0, -25], G)
    stiffness += RHO * G * np.einsum("s,sd,se->de", members.surface_area, top, top)
    damping = np.diag([4e5, 4e5, 2e5, 5e8, 5e8, 1e8])
    system = -(OMEGA[:, None, None] ** 2) * mass + 1j * OMEGA[:, None, None] * damping + stiffness
    motion = np.linalg.solve(system, force[..., None])[..., 0]
    power = OMEGA**2 * (np.abs(motion) ** 2 @ np.diagonal(damping)) / 2
    mean = np.einsum("kkd->kd", member_drift(members, OMEGA, heading, motion))
    expected = (k / OMEGA * power)[:, None] * [np.cos(heading), np.sin(heading)]
    assert np.allclose(mean[:, :2], expected, rtol=1e-6)


@pytest.mark.parametrize(
    ("surge", "pitch", "force"),
    [
        ([0, 0], [0, 0], [14979, 28139]),
        (
            [-0.0138 - 0.5258j, -0.0275 - 0.3931j],
            [-0.0004 - 0.0143j, -0.0008 - 0.0121j],
            [3776, 9794],
        ),
    ],
)
def test_waves_of_a_column(surge, pitch, force):
    """Mean force on a column of 30 m, held and floating, at 1 and 1.2 rad/s.

    Capytaine 3.0, 408 and 1632 panels, extrapolated; its error is about 1 %, and heave is left out.
    """
    motion = np.zeros((2, 6), dtype=complex)
    motion[:, 0], motion[:, 4] = surge, pitch
    omega = np.array([1.0, 1.2])
    found = scattered_drift(columns([(0, 0)], 30.0), omega, 0.0, motion)
    assert found[:, 0] == pytest.approx(force, rel=0.02)
    turned = scattered_drift(columns([(0, 0)], 30.0), omega, np.pi / 2, np.zeros((2, 6)))
    assert turned[:, 0] == pytest.approx([0.0, 0.0], abs=1e-6 * force[0])


@pytest.mark.parametrize("depth", [30.0, 200.0])
def test_long_waves_under_groups(depth):
    """The mean level below long groups is -S / ρ (g h - c_g²), with the radiation stress S.

    M. S. Longuet-Higgins and R. W. Stewart, J. Fluid Mechanics 13 (1962) 481.
    """
    omega = np.array([0.5, 0.5001])
    k, speed = float(wavenumber(0.5, depth, G)), group_velocity(0.5, depth, G)
    slow = 1j * (omega[1] - omega[0]) * long_wave_potential(omega, depth, G)[1, 0]
    squares = (0.5 / np.tanh(k * depth)) ** 2 + 0.5**2
    level = -(slow + squares / 4 - 0.5**2 / 2) / G
    stress = G / 2 * (2 * speed * k / 0.5 - 0.5)
    assert level == pytest.approx(-stress / (G * depth - speed**2), rel=1e-3)
