"""Assembly: parts to the frequency-domain model, its mean offset and its natural modes."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from functools import partial

import numpy as np

from model.aero.flap import FLAP_MOTIONS
from model.conventions import PLATFORM_DOFS, freeze, platform_indices, rotation
from model.describe import brief_repr
from model.drag.elements import DragMembers
from model.dynamics.assignment import paired_columns
from model.dynamics.equilibrium import MeanPosition, balance
from model.hydro.coefficients import HydroCoefficients, infinite_added_mass, radiation_at
from model.mooring.system import MooringSystem
from model.rotor.response import ROTOR_DOFS, ROTOR_SIGNALS, THRUST, RotorResponse
from model.structure.contributions import Contribution, added_mass_contribution, contribution, widen
from model.structure.tower import TOWER_MODES
from model.structure.turbine import TurbineMatrices

DRIFT = 2 * np.pi / 3600  # rad/s
_SETTLED = 1e-8  # last change of a damped mode over its frequency; the next is a tenth of it
_REAL = 1e-9  # rad/s; an eigenvalue with a smaller imaginary part does not oscillate


@dataclass(frozen=True, eq=False, kw_only=True)
class System:
    """The assembled model of a floating turbine.

    Attributes
    ----------
    dofs : tuple of str
        The q degrees of freedom.
    parts : tuple of Contribution
        Constant parts, without the moorings.
    mooring : MooringSystem or None
        None for a free floater.
    wind_force, lateral_force, gradient_force : (q,), (q,), (2, q) array
        Force per m/s of wind and of lateral wind, and per 1/s of the vertical and lateral gradient.
    quadratic_damping : (6, 6) array
    current : (s, 3) array or None
        Steady current at the drag members [m/s].
    rotor : RotorResponse or None
        Frequency responses of a controlled rotor.
    """

    dofs: tuple[str, ...]
    parts: tuple[Contribution, ...]
    turbine: TurbineMatrices
    hydro: HydroCoefficients
    drag: DragMembers
    mooring: MooringSystem | None
    wind_force: np.ndarray
    lateral_force: np.ndarray
    gradient_force: np.ndarray
    quadratic_damping: np.ndarray
    current: np.ndarray | None = None
    rotor: RotorResponse | None = None

    __repr__ = brief_repr

    def __post_init__(self):
        q = len(self.dofs)
        freeze(self, wind_force=(q,), lateral_force=(q,), gradient_force=(2, q))
        freeze(self, quadratic_damping=(6, 6))

    @property
    def wind_inputs(self) -> np.ndarray:
        """Forces (4, q) per unit of wind, lateral wind, and vertical and lateral gradient."""
        return np.vstack([self.wind_force, self.lateral_force, self.gradient_force])

    @property
    def platform(self) -> list[int]:
        """Places of the platform motions that are kept, among the degrees of freedom."""
        return [self.dofs.index(d) for d in PLATFORM_DOFS if d in self.dofs]

    @property
    def mass(self) -> np.ndarray:
        """Constant mass (q, q), without added mass."""
        return np.sum([p.mass for p in self.parts], axis=0)

    @property
    def damping(self) -> np.ndarray:
        """Constant damping (q, q), without radiation and drag."""
        return np.sum([p.damping for p in self.parts], axis=0)

    @property
    def stiffness(self) -> np.ndarray:
        """Constant stiffness (q, q), without moorings."""
        return np.sum([p.stiffness for p in self.parts], axis=0)


@dataclass(frozen=True, eq=False, kw_only=True)
class Modes:
    """Natural modes.

    Attributes
    ----------
    names : tuple of str
        Leading degree of freedom of each of the k modes.
    frequency, damping_ratio : (k,) array
        [rad/s], [-]
    shape : (q, k) complex array
        Largest motion 1, with rotations times the lever of `natural_modes`.
    frequency_infinite : (k,) array
        Natural frequencies with the infinite-frequency added mass, as a linearisation without
        radiation memory has them [rad/s].
    """

    names: tuple[str, ...]
    frequency: np.ndarray
    damping_ratio: np.ndarray
    shape: np.ndarray
    frequency_infinite: np.ndarray

    __repr__ = brief_repr


def assemble(
    dofs: Sequence[str],
    turbine: TurbineMatrices,
    parts: Sequence[Contribution],
    hydro: HydroCoefficients,
    drag: DragMembers,
    mooring: MooringSystem | None,
    quadratic_damping=None,
    current=None,
    rotor: RotorResponse | None = None,
) -> System:
    """Return the model in some degrees of freedom, all others locked.

    Parameters
    ----------
    parts : sequence of Contribution
        All constant contributions, that of the turbine included.
    turbine, hydro, drag, mooring, quadratic_damping, current, rotor
        See `System`.

    Raises
    ------
    ValueError
        For a degree of freedom that is in no part.
    """
    known = list(dict.fromkeys(d for p in parts for d in p.dofs))
    for dof in dofs:
        if dof not in known:
            raise ValueError(
                f"degree of freedom {dof!r} is in no part of the model; there are"
                f" {', '.join(known)}"
            )
    winds = turbine.wind_inputs
    winds = np.stack(
        [winds[:, turbine.dofs.index(d)] if d in turbine.dofs else np.zeros(4) for d in dofs],
        axis=1,
    )
    return System(
        dofs=tuple(dofs),
        parts=tuple(widen(p, dofs) for p in parts),
        turbine=turbine,
        hydro=hydro,
        drag=drag,
        mooring=mooring,
        wind_force=winds[0],
        lateral_force=winds[1],
        gradient_force=winds[2:],
        quadratic_damping=np.zeros((6, 6)) if quadratic_damping is None else quadratic_damping,
        current=current,
        rotor=rotor,
    )


def to_platform(system: System, offset) -> np.ndarray:
    """Return the six platform motions (..., 6) of offsets (..., q); locked ones are zero."""
    offset = np.asarray(offset)
    out = np.zeros(offset.shape[:-1] + (6,), dtype=offset.dtype)
    for k, dof in enumerate(PLATFORM_DOFS):
        if dof in system.dofs:
            out[..., k] = offset[..., system.dofs.index(dof)]
    return out


def equilibrium(system: System) -> MeanPosition:
    """Return the mean position, where constant forces, linear stiffness and moorings balance.

    Constant parts are linear about their own points, the moorings exact.

    Raises
    ------
    ValueError
        When the moorings cannot hold the mean force, or nothing holds it.
    """
    constant, stiffness = _constant_force(system), system.stiffness
    if system.mooring is None:
        return _without_moorings(system, constant, stiffness)
    try:
        mean = balance(system.dofs, constant, stiffness, system.mooring)
    except np.linalg.LinAlgError:
        mean = None
    if mean is None or not mean.converged:
        last = "singular" if mean is None else np.round(mean.offset, 3)
        raise ValueError(
            f"no mean offset found (last {last}); can the moorings hold the mean force "
            f"{np.round(constant[:3] / 1e3, 1)} kN, and does the buoyancy carry the weight?"
        )
    return mean


def in_mean_position(system: System, mean: MeanPosition) -> System:
    """Return the system with its masses turned as the floater leans in its mean position.

    The centre of mass of a spar that leans by 3 degrees lies metres aside, which couples heave with
    pitch. HydroDyn's forces do not turn.
    """
    places, rows = platform_indices(system.dofs)
    inner = np.ix_(places, places)
    lean = rotation(to_platform(system, mean.offset)[3:])
    parts = []
    for part in system.parts:
        turn, from_part = np.eye(len(system.dofs)), rotation(to_platform(system, part.point)[3:])
        turn[inner] = np.kron(np.eye(2), lean @ from_part.T)[np.ix_(rows, rows)]
        parts.append(replace(part, mass=turn @ part.mass @ turn.T))
    return replace(system, parts=tuple(parts))


def _without_moorings(system: System, constant, stiffness) -> MeanPosition:
    """Return the mean position of a floater without moorings."""
    held = np.abs(np.diag(stiffness)) > 1e-6 * np.abs(stiffness).max()
    _check_held(system, constant, held)
    offset = np.zeros(len(system.dofs))
    offset[held] = np.linalg.solve(stiffness[np.ix_(held, held)], constant[held])
    return MeanPosition(
        offset=offset, mooring=None, stiffness=stiffness, iterations=1, converged=np.array(True)
    )


def _check_held(system: System, force: np.ndarray, held: np.ndarray) -> None:
    """Raise ValueError when a mean force of any size (against the weight) acts where nothing holds
    the floater.
    """
    weight = max(np.abs(p.force).max() for p in system.parts)
    for dof, f, hold in zip(system.dofs, force, held, strict=True):
        if not hold and dof in PLATFORM_DOFS[:2] and abs(f) > 1e-4 * weight:
            raise ValueError(
                f"no mean offset: nothing holds the mean force of {f / 1e3:.1f} kN in {dof}; it"
                " needs moorings"
            )


def _constant_force(system: System) -> np.ndarray:
    """Return the force (q) of the constant parts at zero offset."""
    return np.asarray(sum(p.force + p.stiffness @ p.point for p in system.parts))


def all_parts(system: System, mean: MeanPosition) -> list[Contribution]:
    """Return every contribution, moorings at the mean offset and infinite-frequency added mass too,
    for people to read.
    """
    out = list(system.parts)
    out.append(
        widen(added_mass_contribution(system.hydro, "hydrodynamic coefficients"), system.dofs)
    )
    if mean.mooring is not None:
        at = to_platform(system, mean.offset)
        moorings = contribution(
            "moorings",
            "mooring file, at the mean offset",
            stiffness=mean.mooring.stiffness,
            force=mean.mooring.force,
            point=at,
        )
        out.append(widen(moorings, system.dofs))
    return out


def natural_modes(
    system: System, mean: MeanPosition, drag_damping=None, *, lever: float = 50.0
) -> Modes:
    """Return the natural modes about the mean offset with the added mass and radiation damping of
    their own frequency.

    Each mode is iterated: complex eigenvalues of the second-order system with A(ω) and B(ω) at the
    mode's last frequency. Among them it is the one whose mass-weighted shape is that of the
    undamped mode, each taken once. A mode that is damped beyond oscillating has its undamped
    frequency and modal damping. Motions that nothing brings back within an hour are drift and left
    out.

    Parameters
    ----------
    drag_damping : (6, 6) array or None
        Added to the radiation damping.
    lever : float
        Weighs rotations against translations where shapes are normalised [m].

    Raises
    ------
    ValueError
        For a floater that is statically unstable.
    """
    if ROTOR_SIGNALS[0] in system.dofs:
        return _modes_with_rotor(system, mean, drag_damping, lever)
    return _modes(system, mean, drag_damping, lever, None)


def _modes(
    system: System,
    mean: MeanPosition,
    drag_damping,
    lever: float,
    rotor: Callable[[np.ndarray], np.ndarray] | None,
) -> Modes:
    """Return the natural modes; a rotor adds dynamic stiffness (m, q, q) at frequencies (m)."""
    scale = np.array([lever if d in PLATFORM_DOFS[3:] else 1.0 for d in system.dofs])
    platform_index = np.ix_(system.platform, system.platform)
    rows = [PLATFORM_DOFS.index(d) for d in system.dofs if d in PLATFORM_DOFS]
    inner = np.ix_(rows, rows)

    def matrices(omega: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return mass and damping (m, q, q) at frequencies (m)."""
        added, radiated = radiation_at(system.hydro, omega)
        mass, damping = (np.tile(a, (len(omega), 1, 1)) for a in (system.mass, system.damping))
        mass[:, platform_index[0], platform_index[1]] += added[:, inner[0], inner[1]]
        damping[:, platform_index[0], platform_index[1]] += radiated[:, inner[0], inner[1]] + (
            0 if drag_damping is None else drag_damping[inner]
        )
        if rotor is not None:
            added, each = rotor(omega), omega[:, None, None]
            damping += added.imag / each
            mass -= added.real / each**2
        return mass, damping

    ordinary = all(d in PLATFORM_DOFS + TOWER_MODES for d in system.dofs)
    if ordinary:
        start, first = _undamped_modes(system, mean, platform_index, inner)
        weight = system.mass.copy()
        weight[platform_index] += infinite_added_mass(system.hydro)[inner]
    else:  # blades in multi-blade coordinates: gyroscopic, the matrices not symmetric
        values, first = (x[0] for x in _complex_modes(*matrices(np.array([1e3])), mean.stiffness))
        first = first[:, values.imag > _REAL]
        start, weight = np.abs(values[values.imag > _REAL]), np.diag(scale**2)
    values, ratios, shapes = _damped_modes(matrices, mean.stiffness, start, first, weight)
    if rotor is not None:  # as a mass, per unit of that of the mode
        carried = np.einsum("qm,mqr,rm->m", first.conj(), rotor(values), first).real / values**2
        start = start / np.sqrt(np.maximum(1 - carried, 0.1))
    order = np.argsort(values)
    values, ratios, start, shapes = values[order], ratios[order], start[order], shapes[:, order]
    names = _names(system.dofs, shapes * scale[:, None], values, mean, system)
    size = (shapes * scale[:, None])[
        np.argmax(np.abs(shapes * scale[:, None]), axis=0), np.arange(len(values))
    ]
    return Modes(
        names=names,
        frequency=values,
        damping_ratio=ratios,
        shape=shapes / size,
        frequency_infinite=start,
    )


def _modes_with_rotor(system: System, mean: MeanPosition, drag_damping, lever: float) -> Modes:
    """Return the modes of platform and tower with a controlled rotor, which follows their
    motion.
    """
    index = np.array([k for k, d in enumerate(system.dofs) if d not in ROTOR_DOFS])
    dofs = tuple(system.dofs[k] for k in index)
    plain = replace(
        system,
        dofs=dofs,
        parts=tuple(widen(part, dofs) for part in system.parts),
        wind_force=system.wind_force[index],
        lateral_force=system.lateral_force[index],
        gradient_force=system.gradient_force[:, index],
    )
    place = replace(
        mean, offset=mean.offset[index], stiffness=mean.stiffness[index[:, None], index]
    )
    rotor = None if system.rotor is None else partial(_rotor_stiffness, system, index)
    modes = _modes(plain, place, drag_damping, lever, rotor)
    shape = np.zeros((len(system.dofs), modes.shape.shape[1]), dtype=complex)
    shape[index] = modes.shape
    return replace(modes, shape=shape)


def _rotor_stiffness(system: System, index: np.ndarray, omega: np.ndarray) -> np.ndarray:
    """Return the dynamic stiffness (m, q, q) that thrust and flapping blades add at frequencies
    (m).

    index (q) are the places of platform and tower among the degrees of freedom.
    """
    assert system.rotor is not None
    flap = np.array([k for k, d in enumerate(system.dofs) if d in FLAP_MOTIONS], dtype=int)
    kept, q, iw = np.concatenate([index, flap]), len(index), 1j * omega[:, None, None]
    square = np.ix_(kept, kept)
    out = system.stiffness[square] + iw * system.damping[square] + iw**2 * system.mass[square]
    out[:, :q, :q] = 0.0
    follow = system.rotor.to_velocity(omega, system.dofs)[THRUST][kept].T
    out -= iw * system.rotor.nacelle.rows(system.dofs)[2][kept, None] * follow[:, None, :]
    bent = np.linalg.solve(out[:, q:, q:], out[:, q:, :q])
    return out[:, :q, :q] - out[:, :q, q:] @ bent


def _damped_modes(
    matrices: Callable[[np.ndarray], tuple[np.ndarray, np.ndarray]],
    stiffness: np.ndarray,
    start: np.ndarray,
    first: np.ndarray,
    weight: np.ndarray,
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return frequencies (m), damping ratios (m) and shapes (q, m) of the damped modes.

    start (m) and first (q, m) are frequencies and shapes without damping.
    """
    mass, damping = (
        np.einsum("qm,mqr,rm->m", first.conj(), matrix, first).real for matrix in matrices(start)
    )
    plain = damping / (2 * start * mass)
    value, ratio, shape = start.astype(complex), plain.copy(), first.astype(complex)
    left = np.flatnonzero((plain < 1) | np.iscomplexobj(first))
    for _ in range(30):
        if not len(left):
            break
        values, vectors = _complex_modes(*matrices(np.abs(value[left])), stiffness)
        kept = []
        for k, found, shapes in zip(left, values, vectors, strict=True):
            found, shapes = found[found.imag > _REAL], shapes[:, found.imag > _REAL]
            nearest = _partners(
                _likeness(first, shapes, weight)
                - 0.01 * np.log(np.abs(found) / start[:, None]) ** 2  # decides between equals
            )[k]
            if nearest < 0:
                value[k], ratio[k], shape[:, k] = start[k], plain[k], first[:, k]
                continue
            if abs(found[nearest] - value[k]) >= _SETTLED * abs(value[k]):
                kept.append(k)
            value[k], shape[:, k] = found[nearest], shapes[:, nearest]
            ratio[k] = -value[k].real / abs(value[k])
        left = np.array(kept, dtype=int)
    return np.abs(value), ratio, shape


def _partners(likeness: np.ndarray) -> np.ndarray:
    """Return for each row (m) the column that belongs to it, each column once; -1 without one."""
    if likeness.shape[0] <= likeness.shape[1]:
        best = likeness.argmax(axis=1)
        if len(np.unique(best)) == len(best):
            return best
    if likeness.shape[0] <= likeness.shape[1]:
        return paired_columns(-likeness)
    out = np.full(len(likeness), -1)
    out[paired_columns(-likeness.T)] = np.arange(likeness.shape[1])
    return out


def _likeness(one: np.ndarray, other: np.ndarray, weight: np.ndarray) -> np.ndarray:
    """Return the modal assurance criterion (m, n) of shapes (q, m) and (q, n), with a mass matrix
    as weight.
    """
    size = [np.einsum("qm,qr,rm->m", x.conj(), weight, x).real for x in (one, other)]
    return np.abs(one.conj().T @ weight @ other) ** 2 / size[0][:, None] / size[1]


def _undamped_modes(
    system: System, mean: MeanPosition, platform_index, inner
) -> tuple[np.ndarray, np.ndarray]:
    """Return frequencies and shapes without damping, infinite-frequency added mass and the
    symmetric part of the stiffness.
    """
    mass = (system.mass + system.mass.T) / 2
    mass[platform_index] += infinite_added_mass(system.hydro)[inner]
    inverse = np.linalg.inv(np.linalg.cholesky(mass))
    values, shapes = np.linalg.eigh(inverse @ (mean.stiffness + mean.stiffness.T) @ inverse.T / 2)
    shapes = inverse.T @ shapes
    if values[0] < -(DRIFT**2):
        leads = np.argmax(np.abs(shapes[:, 0]) * np.sqrt(np.diag(mass)))
        raise ValueError(
            f"the floater is statically unstable in {system.dofs[leads]} about its mean offset"
            f" (stiffness {mean.stiffness[leads, leads]:.4g}); check the centre of mass, the"
            " hydrostatic stiffness and the moorings"
        )
    kept = values > DRIFT**2
    return np.sqrt(values[kept]), shapes[:, kept]


def _complex_modes(mass, damping, stiffness) -> tuple[np.ndarray, np.ndarray]:
    """Return eigenvalues (m, 2q) and shapes (m, q, 2q) of systems with mass and damping (m, q,
    q).
    """
    q = len(stiffness)
    state = np.zeros((len(mass), 2 * q, 2 * q))
    state[:, :q, q:] = np.eye(q)
    state[:, q:] = -np.linalg.solve(mass, np.concatenate([stiffness + 0 * mass, damping], axis=2))
    values, vectors = np.linalg.eig(state)
    return values, vectors[:, :q]


def _names(dofs, shapes, values, mean, system) -> tuple[str, ...]:
    """Give every mode the degree of freedom with the largest part of its kinetic energy, each one
    once.
    """
    mass = system.mass.copy()
    rows = [PLATFORM_DOFS.index(d) for d in system.dofs if d in PLATFORM_DOFS]
    mass[np.ix_(system.platform, system.platform)] += infinite_added_mass(system.hydro)[
        np.ix_(rows, rows)
    ]
    own = np.sqrt(np.diag(mean.stiffness).clip(1e-12) / np.diag(mass))
    distance = np.abs(np.log(np.abs(values) / own[:, None]))
    energy = np.abs(np.diag(mass)[:, None] * np.abs(shapes) ** 2)
    likeness = np.log(energy / energy.sum(axis=0) + 1e-6) - distance
    named = dict(zip(_partners(likeness), dofs, strict=True))
    return tuple(named[k] for k in range(len(values)))
