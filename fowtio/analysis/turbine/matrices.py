"""Turbine at an operating point: from linearisations, a rotor performance table, or the deck."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

import numpy as np

from fowtio.analysis.turbine.linearised import keep_dofs, linearised_turbine
from fowtio.analysis.wind import turbulent_wind
from fowtio.deck.aerodyn import read_air_shape
from fowtio.deck.deck import Deck
from fowtio.errors import FormatError, ModelError, OperatingPointError
from fowtio.formats.openfast.input import read_input
from fowtio.formats.openfast.rotor_table import read_rotor_table
from fowtio.study.case import Study
from fowtio.study.load_cases import SAME_SPEED, LoadCase, Operation
from fowtio.study.rotor import RotorEntry
from model.aero.parked import Parked, parked_turbine, with_tower_drag
from model.aero.performance import (
    RotorDerivatives,
    operating_schedule,
    operating_turbine,
    rotor_derivatives,
    rotor_performance,
    spinning_inertia,
)
from model.aero.turbulent_thrust import linearise_thrust, with_turbulent_thrust
from model.conventions import PLATFORM_DOFS
from model.environment.rotor_wind import RotorSensitivity, rotor_sensitivity
from model.environment.wind import WindState, standard_deviation
from model.linearisation.table import turbine_at
from model.rotor.linear_controller import (
    ROTOR_AZIMUTH,
    Controller,
    controlled_turbine,
    pitch_gains,
    torque_slope,
)
from model.structure.contributions import Contribution
from model.structure.tower import TOWER_MODES
from model.structure.turbine import (
    TurbineMatrices,
    TurbineStructure,
    condense,
    gradient_forces,
    structural_matrices,
    tower_top_motion,
)


def turbine_in_gusts(
    case: Study, deck: Deck, turbine: TurbineMatrices, states: Sequence[LoadCase], speed: float
) -> tuple[TurbineMatrices, list[str]]:
    """Turbine with its thrust in the turbulence of the states at a wind speed.

    Parameters
    ----------
    case : Study
        With a `thrust_table`.
    states : sequence of LoadCase
        The root mean square of their turbulence counts.
    speed : float
        Wind speed [m/s].

    Raises
    ------
    ModelError
        The table does not reach the operating point.
    """
    winds = [
        turbulent_wind(s, deck.elastodyn.structure, case.options)
        for s in states
        if abs(s.wind_speed - speed) < SAME_SPEED
    ]
    found = [standard_deviation(w) for w in winds if w is not None]
    if not found:
        return turbine, []
    structure = deck.elastodyn.structure
    row = tower_top_motion(structure, turbine.dofs, structure.rotor.apex)[0]
    gusty, note = gusty_turbine(
        case.thrust_table, deck, turbine, row, float(np.sqrt(np.mean(np.square(found))))
    )
    return gusty, [note]


def turbine_at_speed(
    case: Study, deck: Deck, dofs: Sequence[str] | None, operation: Operation
) -> tuple[TurbineMatrices, tuple[Contribution, ...], list[str]]:
    """Turbine without the deck's controller in an operation.

    Its linearisation comes first, then the table of matrices, the rotor performance table, and the
    interpolation between two linearisations. In calm air the deck alone gives the parked turbine.

    Parameters
    ----------
    dofs : sequence of str or None
        Degrees of freedom to keep; None keeps all.

    Returns
    -------
    turbine : TurbineMatrices
    subtracted_parts : tuple of Contribution
        What its linearisation held beside the turbine.
    notes : list of str

    Raises
    ------
    FormatError, ModelError
        The files cannot be used, or there are none for this wind speed.
    """
    speed = operation.wind_speed
    if operation.parked is not None:
        wind = turbulent_wind(operation, deck.elastodyn.structure, case.options)
        turbine, notes = _parked_in_wind(deck, dofs, speed, operation.parked, wind)
        return turbine, (), notes
    entries = {e.wind_speed: e for e in case.linearisations}
    near = next((e for s, e in entries.items() if abs(s - speed) < SAME_SPEED), None)
    by_blades = speed > 0 and case.options.wind_inputs == "blades"
    if near is not None:
        return linearised_turbine(near, deck, dofs, by_blades)
    if by_blades and (case.turbine is not None or case.rotor is not None):
        raise ModelError(
            "WindInputs blades needs linearisations with node inputs (LinInputs = 2); "
            f"there is none at {speed:g} m/s"
        )
    if case.turbine is not None and case.turbine.table.covers(speed):
        return keep_dofs(turbine_at(case.turbine.table, speed), dofs), (), []
    if speed == 0:
        modes = _tower_modes(deck, dofs)
        note = "parked turbine from the deck's structural data; blades rigid, no air"
        if deck.aerodynamics and not entries:
            note += " (for wind see fowtio init --deck)"
        return structural_matrices(deck.elastodyn.structure, modes), (), [note]
    if case.rotor is not None:
        turbine, notes = rotor_turbine(case.rotor, deck, dofs, speed)
        return turbine, (), notes
    below = [s for s in entries if 0 < s < speed]
    above = [s for s in entries if s > speed]
    if not below or not above:
        raise ModelError(
            f"no linearisation at {speed:g} m/s, nor below and above it; "
            "name its files in the study's table"
        )
    low, high = max(below), min(above)
    (a, held, _), (b, _, _) = (
        linearised_turbine(entries[s], deck, dofs, by_blades) for s in (low, high)
    )
    note = (
        f"turbine at {speed:g} m/s interpolated linearly between its linearisations "
        f"at {low:g} and {high:g} m/s"
    )
    return _between(a, b, (speed - low) / (high - low), speed), held, [note]


def _tower_modes(deck: Deck, dofs: Sequence[str] | None) -> tuple[str, ...]:
    """Tower modes among degrees of freedom, by default those of the deck."""
    return tuple(d for d in (deck.elastodyn.dofs if dofs is None else dofs) if d in TOWER_MODES)


def _parked_in_wind(
    deck: Deck, dofs: Sequence[str] | None, speed: float, parked: Parked, wind: WindState | None
) -> tuple[TurbineMatrices, list[str]]:
    """Turbine at rest with the air loads on its blades and tower, and notes."""
    structure, modes = deck.elastodyn.structure, _tower_modes(deck, dofs)
    try:
        blade, tower = read_air_shape(deck)
    except FormatError as error:
        turbine = replace(structural_matrices(structure, modes), wind_speed=speed)
        return turbine, [f"no air loads on the parked turbine: {error}"]
    turbine = parked_turbine(
        structure,
        modes,
        blade,
        tower,
        parked,
        wind_speed=speed,
        turbulence=0.0 if wind is None else standard_deviation(wind),
        air_density=deck.air_density,
    )
    return turbine, ["parked turbine in wind: loads of AeroDyn's polars on blades and tower"]


def with_deck_tower(turbine: TurbineMatrices, deck: Deck) -> TurbineMatrices:
    """Turbine in operation with the drag of its tower, if AeroDyn's files ask for it."""
    try:
        _, tower = read_air_shape(deck)
    except FormatError:
        return turbine
    if tower is None:
        return turbine
    return with_tower_drag(turbine, deck.elastodyn.structure, tower, deck.air_density)


def _between(a: TurbineMatrices, b: TurbineMatrices, share: float, speed: float) -> TurbineMatrices:
    """Matrices a share of the way from one operating point to the next."""
    if a.dofs != b.dofs:
        raise ModelError(
            f"linearisations {a.source} and {b.source} have different degrees of freedom"
        )
    names = (
        "mass",
        "damping",
        "stiffness",
        "force",
        "point",
        "wind_force",
        "gradient_force",
        "rotor_speed",
    )
    values = {n: (1 - share) * getattr(a, n) + share * getattr(b, n) for n in names}
    return replace(a, **values, wind_speed=speed, source=f"{a.source} and {b.source}, interpolated")


def with_gradients(
    turbine: TurbineMatrices, structure: TurbineStructure, speed: float
) -> tuple[TurbineMatrices, RotorSensitivity]:
    """Turbine with the forces of the wind's gradients, and the sampling of its rotor.

    Parameters
    ----------
    speed : float
        Wind speed [m/s].
    """
    rotor = turbine.sampling or rotor_sensitivity(
        structure.rotor.diameter, structure.rotor.blades, turbine.rotor_speed, speed
    )
    if np.any(turbine.gradient_force):
        return turbine, rotor
    return replace(turbine, gradient_force=_gradient_forces(structure, turbine, rotor)), rotor


def _gradient_forces(
    structure: TurbineStructure, turbine: TurbineMatrices, rotor: RotorSensitivity
) -> np.ndarray:
    """Forces (2, q) of the wind's gradients; flexible blades follow statically."""
    rigid = condense(turbine, [d for d in turbine.dofs if d in PLATFORM_DOFS + TOWER_MODES])
    out = np.zeros((2, len(turbine.dofs)))
    out[:, [turbine.dofs.index(d) for d in rigid.dofs]] = gradient_forces(
        structure, rigid, rotor.gradient_arm
    )
    return out


def gusty_turbine(
    path: Path, deck: Deck, turbine: TurbineMatrices, hub_row, std: float
) -> tuple[TurbineMatrices, str]:
    """Turbine with its thrust linearised in turbulence.

    Parameters
    ----------
    path : Path
        Rotor performance table.
    hub_row : (q,) array
        Translation of the hub downwind per unit of each degree of freedom.
    std : float
        Standard deviation of the wind at a point [m/s].

    Raises
    ------
    ModelError
        The table does not reach the operating point.
    """
    rotor, speed = deck.elastodyn.structure.rotor, turbine.wind_speed
    performance = rotor_performance(
        read_rotor_table(path), rotor.diameter / 2, deck.air_density, speed
    )
    try:
        gust = linearise_thrust(
            performance,
            speed,
            turbine.rotor_speed,
            float(turbine.force[0] - turbine.tower_drag) / np.cos(rotor.tilt),
            std,
        )
    except ValueError as error:
        raise ModelError(f"{path}: {error}") from None
    note = (
        f"thrust at {speed:g} m/s in turbulence of {std:.2f} m/s: slope {gust.gain:.3f} of that in "
        f"steady wind, mean {gust.change / 1e3:+.1f} kN "
        f"({path.name} at pitch {np.degrees(gust.pitch):.2f} deg)"
    )
    return with_turbulent_thrust(turbine, gust, hub_row), note


def rotor_turbine(
    entry: RotorEntry, deck: Deck, dofs: Sequence[str] | None, wind_speed: float
) -> tuple[TurbineMatrices, list[str]]:
    """Turbine at a wind speed from a rotor performance table.

    The rotor's speed is free, with its controller, when `generator_azimuth` is among the degrees of
    freedom; else speed and pitch are held.

    Parameters
    ----------
    dofs : sequence of str or None
        None takes the deck's.
    wind_speed : float
        [m/s]

    Raises
    ------
    ModelError
        The table does not reach the operating point.
    """
    structure = deck.elastodyn.structure
    modes = _tower_modes(deck, dofs)
    free = dofs is not None and ROTOR_AZIMUTH in dofs
    try:
        point, above = _point(entry, deck, wind_speed)
        where = (
            f"{entry.path.name} at {point.rotor_speed * 30 / np.pi:.2f} rpm, "
            f"pitch {np.degrees(point.pitch):.2f} deg"
        )
        if not free:
            return with_deck_tower(operating_turbine(structure, modes, point), deck), [
                f"turbine at {wind_speed:g} m/s from {where}, speed and pitch held"
            ]
        rotating = read_input(deck.elastodyn.path)
        generator = rotating.number("GenIner", 0.0) * rotating.number("GBRatio", 1.0) ** 2
        controller = _controller(entry, point, above, spinning_inertia(structure) + generator)
        turbine = controlled_turbine(
            structure, modes, point, controller, generator_inertia=generator
        )
    except ValueError as error:
        raise OperatingPointError(entry.path, wind_speed, error) from None
    region = f"{entry.torque_law} and pitch control" if above else "optimal torque"
    note = f"turbine at {wind_speed:g} m/s from {where}, rotor speed free, {region}"
    return with_deck_tower(turbine, deck), [note]


def _point(entry: RotorEntry, deck: Deck, wind_speed: float) -> tuple[RotorDerivatives, bool]:
    """Derivatives at the operating point of a wind speed, and whether the power is held there."""
    performance = rotor_performance(
        read_rotor_table(entry.path),
        deck.elastodyn.structure.rotor.diameter / 2,
        deck.air_density,
        wind_speed,
    )
    run = operating_schedule(
        performance,
        wind_speed,
        rated_power=entry.rated_power,
        rated_speed=entry.rated_speed,
        minimum_speed=entry.minimum_speed,
        fine_pitch=entry.fine_pitch,
    )
    point = rotor_derivatives(
        performance, wind_speed, float(run.rotor_speed[0]), float(run.pitch[0])
    )
    return point, bool(run.power[0] > 0.999 * entry.rated_power)


def _controller(
    entry: RotorEntry, point: RotorDerivatives, above: bool, inertia: float
) -> Controller:
    """Controller at an operating point: torque below rated, pitch with the speed loop above."""
    if not above:
        return Controller(torque_slope=torque_slope("optimal", point))
    slope = torque_slope(entry.torque_law, point)
    proportional, integral = pitch_gains(
        point, inertia, entry.loop_frequency, entry.loop_damping, slope=slope
    )
    return Controller(
        pitch_proportional=proportional,
        pitch_integral=integral,
        platform_feedback=entry.platform_feedback,
        torque_slope=slope,
    )
