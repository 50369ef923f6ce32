"""A blade of the usual shape, for a turbine whose aerodynamic data are unknown.

Chord, twist and polars are rounded means of four reference rotors, and the scatter of each `Shape`
parameter covers the differences between these rotors.

Source: Jonkman et al. (2009); Bak et al. (2013); Gaertner et al. (2020); Zahle et al. (2024).

Theory: docs/theory/turbine.md#the-generic-rotor
"""

from __future__ import annotations

from typing import NamedTuple

import numpy as np
import scipy

from fowtio_model.turbine.aero.aerodynamics import Aerodynamics
from fowtio_model.turbine.aero.blade_element import PITT_PETERS, BladeSections, WakeModel
from fowtio_model.turbine.aero.tower import TowerDrag, TowerInfluence
from fowtio_model.turbine.aero.unsteady import MINNEMA_PIERCE, UnsteadyAerofoils
from fowtio_model.turbine.structure.tower import Tower
from fowtio_model.turbine.structure.tube import tube_of
from fowtio_model.turbine.structure.turbine import TurbineStructure

USUAL_TOWER_DRAG = 0.7  # published decks have drag coefficients from 0.5 to 1.0

_SECTIONS = 20
_ANGLES = np.radians(np.linspace(-180.0, 180.0, 721))  # of attack
_RADIUS_RATIOS, _CHORD_RATIOS, _TWIST_DEGREES = np.transpose(
    [  # Radius and chord are divided by the tip radius.
        (0.00, 0.050, 13.5),
        (0.06, 0.051, 13.5),
        (0.15, 0.057, 13.0),
        (0.24, 0.060, 9.5),
        (0.35, 0.055, 6.5),
        (0.50, 0.044, 3.8),
        (0.70, 0.031, 0.0),
        (0.90, 0.021, -2.5),
        (0.97, 0.016, -2.6),
        (1.00, 0.008, -2.5),
    ]
)
_REFERENCE_RATIO = 0.7  # the radius ratio about which taper and twist change
_TRANSITION = 0.08, 0.24  # the radius ratios between which the round root becomes an aerofoil
_ROOT_DRAG = 0.45
_PLAUSIBLE_TWIST = np.radians(9.0)  # the largest difference from the usual twist
_USUAL_TWIST_SCATTER = np.radians(2.5)
_STRUCTURAL_TWIST_SCATTER = np.radians(0.7)  # only the camber of the aerofoils is then unknown

_LIFT_SLOPE, _ZERO_LIFT_ANGLE, _MINIMUM_DRAG = 7.1, np.radians(-3.2), 0.0075
_BROADSIDE_DRAG = 1.48
# The lift coefficient over the angle from zero lift [deg]: from attached flow to stall on either
# side, and in fully separated flow
_NEGATIVE_LIFT = np.transpose([(-22, -0.95), (-12, -1.0), (-6, -0.72), (0, 0.0)])
_POSITIVE_LIFT = np.transpose([(10, 1.24), (14, 1.6), (18, 1.75), (26, 1.45)])
_SEPARATED_LIFT = np.transpose([(45, 0.95), (65, 0.65), (90, 0.0), (140, -0.8), (180, 0.0)])


class Shape(NamedTuple):
    """How a blade differs from the usual one. A value of 1 is the scatter between real rotors.

    Attributes
    ----------
    chord, taper : float
        The chord of the whole blade, and its increase towards the tip.
    pitch : float
        The twist of the whole blade.
    twist, twist_curvature : float
        The decrease of the twist towards the tip, and its excess at both ends of the blade.
    drag, drag_rise : float
        The least drag of the aerofoil, and its increase with the lift.
    stall : float
        The angle of stall at positive lift.
    prebend : float
        The upwind curvature of the unloaded blade.
    """

    chord: float = 0.0
    taper: float = 0.0
    pitch: float = 0.0
    twist: float = 0.0
    twist_curvature: float = 0.0
    drag: float = 0.0
    drag_rise: float = 0.0
    stall: float = 0.0
    prebend: float = 0.0


def generic_aerodynamics(
    structure: TurbineStructure, shape: Shape, tower_drag: float = USUAL_TOWER_DRAG
) -> Aerodynamics:
    """Return blades of a `Shape` for a turbine, with AeroDyn's default wake and aerofoil lags.

    The `generic_tower` has the drag coefficient `tower_drag`. It disturbs the wind at the blades,
    and shades a downwind rotor with the usual drag, even if its own loads are omitted.
    """
    blade = _generic_blade(structure, shape)
    is_downwind = bool(structure.rotor.apex[0] > 0)
    return Aerodynamics(
        blade=blade,
        hub_radius=structure.root_radius,
        wake=WakeModel(drag_axial=False, drag_tangential=False, skew_factor=PITT_PETERS),
        tower=generic_tower(structure.tower, tower_drag),
        tower_influence=TowerInfluence(tower=generic_tower(structure.tower), shadow=is_downwind),
        unsteady=_unsteady_aerofoils(blade),
        is_generic=True,
    )


def generic_tower(tower: Tower, drag: float = USUAL_TOWER_DRAG) -> TowerDrag:
    """Return the steel tube with the mass and stiffness of a tower, and a drag coefficient."""
    tube = tube_of(tower)
    coefficient = np.full_like(tube.height, drag)
    return TowerDrag(height=tube.height, diameter=tube.diameter, coefficient=coefficient)


def _generic_blade(structure: TurbineStructure, shape: Shape) -> BladeSections:
    tip = structure.rotor.diameter / 2 / np.cos(structure.rotor.cone)
    # The sections lie closer together at the tip, where the load falls to zero.
    span = np.sin(np.linspace(0.0, np.pi / 2, _SECTIONS))
    radius = structure.root_radius + (tip - structure.root_radius) * span
    ratio = radius / tip
    outboard = ratio - _REFERENCE_RATIO

    chord = tip * np.interp(ratio, _RADIUS_RATIOS, _CHORD_RATIOS)
    chord *= np.exp(0.3 * shape.chord + 0.35 * shape.taper * outboard)
    twist, scatter = _first_twist(structure, radius)
    curvature = np.maximum(outboard, -0.45) ** 2  # constant along the root
    twist += scatter * (
        shape.pitch - 2 * shape.twist * outboard + 3 * shape.twist_curvature * curvature
    )

    tip_prebend = 0.025 + 0.02 * shape.prebend  # over the tip radius; the blade is a cubic curve

    lift, drag = _polar(shape)
    aerofoil_share = np.interp(ratio, _TRANSITION, [0.0, 1.0])[:, None]
    return BladeSections(
        radius=radius,
        chord=chord,
        twist=twist,
        angle=_ANGLES,
        lift=aerofoil_share * lift,
        drag=aerofoil_share * drag + (1 - aerofoil_share) * _ROOT_DRAG,
        prebend=-tip_prebend * tip * span**3,
        curve_angle=-np.arctan(3 * tip_prebend * tip * span**2 / np.ptp(radius)),
    )


def _first_twist(structure: TurbineStructure, radius: np.ndarray) -> tuple[np.ndarray, float]:
    """Return a first estimate of the twist at radii (sections,) [m], and its scatter [rad].

    Most ElastoDyn files repeat the aerodynamic twist as the structural one. Others have zero, or
    the direction of the principal axes, which is erratic in the round root.
    """
    usual = np.radians(np.interp(radius / radius[-1], _RADIUS_RATIOS, _TWIST_DEGREES))
    if (blade := structure.blade) is not None:
        count = len(blade.twist)
        midpoints = blade.root_radius + blade.length * (np.arange(count) + 0.5) / count
        structural = np.interp(radius, midpoints, blade.twist)
        if np.abs(structural - usual).max() < _PLAUSIBLE_TWIST:
            return structural, _STRUCTURAL_TWIST_SCATTER
    return usual, _USUAL_TWIST_SCATTER


def _polar(shape: Shape) -> tuple[np.ndarray, np.ndarray]:
    """Return the lift and drag coefficients (angles,) of the aerofoil."""
    from_zero_lift = (np.degrees(_ANGLES - _ZERO_LIFT_ANGLE) + 180) % 360 - 180
    stall_factor = np.exp(0.12 * shape.stall)  # it scales angle and lift, so the slope remains
    branches = [-_SEPARATED_LIFT[:, ::-1], _NEGATIVE_LIFT, stall_factor * _POSITIVE_LIFT]
    angles, lifts = np.hstack([*branches, _SEPARATED_LIFT])
    lift = scipy.interpolate.PchipInterpolator(angles, lifts)(from_zero_lift)

    least_drag = _MINIMUM_DRAG * np.exp(0.3 * shape.drag)
    attached_drag = least_drag + 0.005 * np.exp(0.6 * shape.drag_rise) * (lift - 0.3) ** 2
    # The drag of separated flow grows from the first sign of stall to about 25° beyond it.
    onsets = [-35.0, -9.0, 14.0 * stall_factor, 36.0 * stall_factor]
    separation = np.interp(from_zero_lift, onsets, [1.0, 0.0, 0.0, 1.0])
    return lift, attached_drag + separation * _BROADSIDE_DRAG * np.sin(_ANGLES) ** 2


def _unsteady_aerofoils(blade: BladeSections) -> UnsteadyAerofoils:
    """Return the default model and constants of AeroDyn (Damiani and Hayman 2019)."""
    ones = np.ones(_SECTIONS)
    return UnsteadyAerofoils(
        model=MINNEMA_PIERCE,
        active=blade.radius > _TRANSITION[1] * blade.radius[-1],
        slope=_LIFT_SLOPE * ones,
        zero_lift_angle=_ZERO_LIFT_ANGLE * ones,
        zero_lift_drag=_MINIMUM_DRAG * ones,
        wake_gains=np.outer(ones, [0.3, 0.7]),
        wake_rates=np.outer(ones, [0.14, 0.53]),
        pressure_lag=1.7 * ones,
        separation_lag=3.0 * ones,
        filter_cutoff=0.5 * ones,
        cutout=np.radians(45.0) * ones,
        cutout_width=np.radians(5.0) * ones,
    )
