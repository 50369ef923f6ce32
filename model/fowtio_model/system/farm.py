"""Floating turbines that mooring lines connect: equilibrium, natural modes and response.

Each floater has its own axes, origin and `System`. The lines act on the degrees of freedom
"FLOATER.surge" to "FLOATER.yaw". The floaters interact through these lines only.

Theory: docs/theory/methods.md#farms
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np
import scipy
from scipy.linalg import block_diag

from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics import equilibrium as statics
from fowtio_model.dynamics.coupled import OnBody, Part, of_body, solve_coupled
from fowtio_model.dynamics.dofs import Dofs, reindex
from fowtio_model.dynamics.excitation import Excitation, calm
from fowtio_model.dynamics.force import ConstantMatrices, Force, LinearisedForce
from fowtio_model.dynamics.modes import DRIFT, Modes, constant_modes
from fowtio_model.dynamics.settings import Settings
from fowtio_model.dynamics.solve import Solution
from fowtio_model.mooring.line_force import DynamicMooring
from fowtio_model.mooring.network import MooringSystem, loaded_fairleads, subsystem
from fowtio_model.mooring.quasi_static import QuasiStaticMooring
from fowtio_model.mooring.system import MooringState, mooring_state
from fowtio_model.reuse import cached_property
from fowtio_model.system.assemble import SHAPE_LEVER, MeanPosition, System, to_platform
from fowtio_model.system.response import Response, system_forces

TANGENT = "shared moorings"
"""Name of the force that stands for the lines in the `System` of one floater."""


@dataclass(frozen=True, eq=False, kw_only=True)
class LineGroup:
    """The legs of a farm's moorings that hold the same floaters.

    Attributes
    ----------
    lines, floaters : int array
        Indices among those of the farm.
    dofs : tuple of str
        The six motions of each of these floaters.
    """

    system: MooringSystem
    lines: np.ndarray
    floaters: np.ndarray
    dofs: Dofs

    __repr__ = brief_repr

    @property
    def name(self) -> str:
        """The names of its lines."""
        return "line " + ", ".join(self.system.line_names)

    @property
    def restoring(self) -> Force:
        """The quasi-static force."""
        return QuasiStaticMooring(self.system, self.dofs, f"{self.name}: {QuasiStaticMooring.name}")


def line_groups(system: MooringSystem | None, names: Sequence[str]) -> list[LineGroup]:
    """Divide moorings into independent groups, so that their cost grows linearly with the farm.

    A group has all legs that hold the same floaters. `names` are those of all floaters.
    """
    if system is None:
        return []
    lines_by_floaters: dict[tuple[int, ...], list[int]] = {}
    for lines, _ in system.legs:
        fairleads = np.intersect1d(system.ends[lines], system.points["vessel"])
        held_floaters = tuple(np.unique(system.point_floater[fairleads]))
        lines_by_floaters.setdefault(held_floaters, []).extend(lines)

    groups = []
    for held_floaters, unsorted in lines_by_floaters.items():
        # The masses on a floater belong to its first group alone.
        loaded = loaded_fairleads(system)
        carried = loaded[np.isin(system.point_floater[loaded], held_floaters)]
        lines = np.sort(unsorted)
        group_system, floaters = subsystem(system, lines, carried)
        if len(carried):
            is_left = ~np.isin(np.arange(len(system.point_names)), carried)
            mass, volume = system.point_mass * is_left, system.point_volume * is_left
            system = replace(system, point_mass=mass, point_volume=volume)
        dofs = tuple(dof for k in floaters for dof in of_body(names[k], PLATFORM_DOFS))
        groups.append(LineGroup(system=group_system, lines=lines, floaters=floaters, dofs=dofs))
    return groups


@dataclass(frozen=True, eq=False, kw_only=True)
class FarmPosition:
    """Static equilibrium of a farm in still water.

    Attributes
    ----------
    names : tuple of str
        Names of the floaters.
    dofs : tuple of str
        The q degrees of freedom of one floater after another.
    offset, stiffness : (dofs,), (dofs, dofs) array
        In SI units, in the axes of each floater.
    mooring : MooringState or None
        State of all lines of the groups.
    """

    names: tuple[str, ...]
    dofs: Dofs
    offset: np.ndarray
    stiffness: np.ndarray
    groups: tuple[LineGroup, ...]
    mooring: MooringState | None

    __repr__ = brief_repr

    @cached_property
    def states(self) -> list[MooringState]:
        """The state of each group of lines."""
        return [
            mooring_state(g.system, reindex(self.offset, self.dofs, g.dofs)) for g in self.groups
        ]

    def stiffness_of(self, dofs: Dofs) -> np.ndarray:
        """Return the stiffness (dofs, dofs) of some DOFs with all others held."""
        return reindex(self.stiffness, self.dofs, dofs, 0, 1)

    def alone(self, name: str, system: System) -> tuple[System, MeanPosition]:
        """Return one floater and its mean position, with all other floaters held fixed.

        The lines of the farm are replaced by their mean force and stiffness, named `TANGENT`.
        """
        dofs = of_body(name, system.dofs)
        rows = 6 * self.names.index(name) + np.arange(6)  # its motions among those of all floaters
        force = self.mooring.force[rows] if self.mooring else None
        stiffness = self.mooring.stiffness[np.ix_(rows, rows)] if self.mooring else None
        offset = reindex(self.offset, self.dofs, dofs)
        platform_offset = to_platform(system, offset)
        tangent = ConstantMatrices(
            TANGENT, PLATFORM_DOFS, stiffness=stiffness, force=force, point=platform_offset
        )
        # The floater may also have moorings of its own, which are not among the lines of the farm.
        private_lines = (
            None if system.mooring is None else mooring_state(system.mooring, platform_offset)
        )
        return (
            replace(system, user_forces=(*system.user_forces, tangent)),
            MeanPosition(offset=offset, mooring=private_lines, stiffness=self.stiffness_of(dofs)),
        )


def farm_equilibrium(
    names: Sequence[str],
    systems: Sequence[System],
    mooring: MooringSystem | None,
    start: FarmPosition | None = None,
) -> FarmPosition:
    """Return the static equilibrium of named floaters and the lines of the farm.

    The search begins at `start`, an earlier equilibrium with the same lines, or else at zero.

    Raises
    ------
    ValueError
        A floater drifts free, or a line has no solution. The message names it.
    """
    floaters = dict(zip(names, systems, strict=True))
    groups = start.groups if start else line_groups(mooring, names)
    _require_anchors(floaters, groups)

    # The lines of the farm act on all six motions of each floater, even if some are locked.
    dofs = tuple(dof for name, system in floaters.items() for dof in of_body(name, system.dofs))
    moored = tuple(dof for name in names for dof in of_body(name, PLATFORM_DOFS))
    forces: list[Force] = [QuasiStaticMooring(mooring, moored, TANGENT)] if mooring else []
    for name, system in floaters.items():
        private_lines = [QuasiStaticMooring(system.mooring)] if system.mooring else []
        forces += [
            OnBody(name, force) for force in (system.constant, *system.user_forces, *private_lines)
        ]

    guess = None if start is None else reindex(start.offset, start.dofs, dofs)[None]
    offset = statics.equilibrium(forces, dofs, guess)
    _, (stiffness,) = statics.static_terms(forces, dofs, offset)  # a batch of one
    position = FarmPosition(
        names=tuple(names),
        dofs=dofs,
        offset=offset[0],
        stiffness=stiffness,
        groups=tuple(groups),
        mooring=mooring_state(mooring, reindex(offset[0], dofs, moored)) if mooring else None,
    )
    _require_restoring(floaters, position)
    return position


def _require_anchors(floaters: dict[str, System], groups: Sequence[LineGroup]) -> None:
    """Raise ValueError for floaters from which no chain of lines leads to an anchor."""
    # The nodes of a graph are the floaters and, as the last, the seabed.
    seabed = len(floaters)
    joined = np.zeros((seabed + 1, seabed + 1), dtype=bool)
    for k, system in enumerate(floaters.values()):
        springs = reindex(np.diag(system.stiffness), system.dofs, ("surge", "sway"))
        is_locked = {"surge", "sway"}.isdisjoint(system.dofs)
        # Anything else that may hold a floater in place counts as an anchor.
        joined[k, seabed] = bool(system.mooring or system.user_forces or springs.all() or is_locked)
    # A group of lines joins its floaters to each other, and to the seabed if it has a fixed point.
    for group in groups:
        if len(group.system.points["vessel"]):
            joined[group.floaters[0], group.floaters] = True
            joined[group.floaters[0], seabed] |= len(group.system.points["fixed"]) > 0

    _, label = scipy.sparse.csgraph.connected_components(joined, directed=False)
    adrift = [name for k, name in enumerate(floaters) if label[k] != label[seabed]]
    if adrift:
        raise ValueError(_drifting(adrift, "no line leads from there to an anchor"))


def _require_restoring(floaters: dict[str, System], position: FarmPosition) -> None:
    """Raise ValueError for floaters with a natural period above an hour in surge or sway."""
    mass = {
        f"{name}.{dof}": system.mass[k, k]
        for name, system in floaters.items()
        for k, dof in enumerate(system.dofs)
        if dof in ("surge", "sway")
    }
    # The eigenvalues of the mass-normalised stiffness are the squared natural frequencies.
    sqrt_mass = np.sqrt(list(mass.values()))
    stiffness = position.stiffness_of(tuple(mass)) / np.outer(sqrt_mass, sqrt_mass)
    values, shapes = np.linalg.eigh((stiffness + stiffness.T) / 2)

    # A floater drifts if it has more than half of an even share in the unrestrained modes.
    share = (shapes[:, values < DRIFT**2] ** 2).sum(axis=1)
    moving = share > 0.5 / max(len(mass), 1)
    adrift = [dof.partition(".")[0] for dof, moves in zip(mass, moving, strict=True) if moves]
    if adrift:
        raise ValueError(_drifting(adrift, "the lines are slack at the mean offset"))


def _drifting(names: Sequence[str], reason: str) -> str:
    names = list(dict.fromkeys(names))
    subject = (
        f"floater {names[0]} drifts" if len(names) == 1 else f"floaters {', '.join(names)} drift"
    )
    return f"{subject} free: {reason}; check the attachments and lengths of the lines"


def farm_modes(position: FarmPosition, systems: Sequence[System], alone: Sequence[Modes]) -> Modes:
    """Return the coupled modes of the platform motions, by component mode synthesis.

    `alone` has the natural modes of each floater with the other floaters held. Each floater is
    replaced by constant matrices that reproduce its platform modes. Added mass and damping are thus
    those at the frequencies of these modes, and the turbine follows as it does in them.

    Source: Craig and Kurdila (2006), chapter 17.
    """
    dofs: Dofs = ()
    masses, dampings, stiffness_corrections = [], [], []
    for name, system, modes in zip(position.names, systems, alone, strict=True):
        platform = tuple(dof for dof in PLATFORM_DOFS if dof in modes.names)
        dofs += of_body(name, [dof for dof in system.dofs if dof in platform])

        # Condense the stiffness statically onto the platform motions.
        own_stiffness = position.stiffness_of(of_body(name, system.dofs))
        retained = np.isin(system.dofs, platform)
        condensed = _condensed_stiffness(own_stiffness, retained)
        stiffness_corrections.append(condensed - own_stiffness[retained][:, retained])

        # With this stiffness, the modes determine mass and damping through -M⁻¹ K and -M⁻¹ B.
        d_position, d_velocity = _accelerations(modes, np.isin(modes.names, platform), retained)
        mass = -condensed @ np.linalg.inv(d_position)
        masses.append(mass)
        dampings.append(-mass @ d_velocity)

    stiffness = position.stiffness_of(dofs) + block_diag(*stiffness_corrections)
    motions = [dof.partition(".")[2] for dof in dofs]
    scale = np.array([SHAPE_LEVER if m in ("roll", "pitch", "yaw") else 1 for m in motions])
    coupled = constant_modes(dofs, (block_diag(*masses), block_diag(*dampings), stiffness), scale)
    return replace(
        coupled,
        shape=reindex(coupled.shape, dofs, position.dofs, 0),
        participation=reindex(coupled.participation, dofs, position.dofs, 0),
    )


def _condensed_stiffness(stiffness: np.ndarray, retained: np.ndarray) -> np.ndarray:
    """Return the stiffness of the DOFs in the mask `retained` if the others follow statically.

    This is Guyan's reduction K_rr - K_ro K_oo⁻¹ K_or, with the retained DOFs r and the others o.
    """
    others = ~retained
    recovery, *_ = np.linalg.lstsq(
        stiffness[others][:, others], stiffness[others][:, retained], rcond=None
    )
    return stiffness[retained][:, retained] - stiffness[retained][:, others] @ recovery


def _accelerations(modes: Modes, chosen: np.ndarray, rows: np.ndarray) -> list[np.ndarray]:
    """Return -M⁻¹ K and -M⁻¹ B of the constant system that has some given modes.

    The masks `chosen` and `rows` select equally many modes and DOFs. Both eigenpairs (s, x) of
    each mode satisfy s² x = -M⁻¹ K x - M⁻¹ B s x, which is solved for the two matrices.
    """
    omega = modes.frequency[chosen]
    ratio = modes.damping_ratio[chosen]
    shape = modes.shape[rows][:, chosen]
    # The two eigenvalues of a mode are s = ω (-ζ ± √(ζ² - 1)), and its states are x and s x.
    root = np.sqrt(ratio**2 - 1 + 0j)
    values = np.tile(omega, 2) * np.r_[-ratio + root, -ratio - root]
    shapes = np.hstack([shape, shape.conj()])
    states = np.vstack([shapes, shapes * values])
    accelerations = shapes * values**2
    side_by_side = np.linalg.solve(states.T, accelerations.T).T.real
    return np.hsplit(side_by_side, 2)


class LineGroupResponse(Response):
    """The motion of the floaters that a group of lines holds, with the results of its forces."""

    @property
    def mooring_dofs(self) -> Dofs:
        """All of its degrees of freedom."""
        return self.dofs


def farm_response(
    position: FarmPosition,
    floaters: Sequence[tuple[System, MeanPosition, Excitation, str]],
    heading: np.ndarray,
    phases: Sequence[np.ndarray],
    settings: Settings,
) -> tuple[list[Response], list[Response]]:
    """Return the response of each floater and of each group of lines to one load case.

    Parameters
    ----------
    position : FarmPosition
        The static equilibrium, with the groups of lines.
    floaters : sequence of tuple
        For each floater, the system and mean position from `FarmPosition.alone`, the excitation in
        its own axes, and its drag model.
    heading : (headings,) array
        Directions of the waves in the axes of the farm [rad].
    phases : sequence of (headings, frequencies) complex array
        The waves at each floater per unit of those at the origin of the farm.
    settings : Settings
        Numerical settings of the iteration and of the dynamic lines.
    """
    bodies = []
    for name, (system, mean, excitation, drag), phase in zip(
        position.names, floaters, phases, strict=True
    ):
        all_forces = system_forces(system, mean, drag, resolved_lines=settings.resolved_lines)
        forces = [OnBody(name, force) for force in all_forces if force.name != TANGENT]
        dofs = of_body(name, system.dofs)
        bodies.append(Part(forces=forces, dofs=dofs, excitation=excitation, phase=phase))

    # The lines themselves replace their tangent. They feel the waves, but no wind.
    first = bodies[0].excitation
    waves = replace(calm(first.omega, heading.tolist()), wave_spectrum=first.wave_spectrum)
    links = [
        Part(
            forces=_forces(g, state, settings),
            dofs=g.dofs,
            excitation=waves,
            phase=phases[g.floaters[0]],
        )
        for g, state in zip(position.groups, position.states, strict=True)
    ]

    solutions = solve_coupled(bodies, links, position.offset, settings)
    return (
        [Response(**_unprefixed(solution, dofs=True)) for solution in solutions[: len(bodies)]],
        [
            LineGroupResponse(**_unprefixed(solution), line_numbers=tuple(group.lines + 1))
            for group, solution in zip(position.groups, solutions[len(bodies) :], strict=True)
        ],
    )


class _LinesWithoutWaves(DynamicMooring):
    """Lines between floaters, along which the wave phase changes too fast for their frequencies."""

    def linearise(self, position: np.ndarray, excitation: Excitation) -> LinearisedForce:
        return super().linearise(position, calm(excitation.omega, []))


def _forces(group: LineGroup, state: MooringState, settings: Settings) -> list[Force]:
    """Return the quasi-static force of a group of lines and, if it has one, the dynamic force.

    Lines between floaters get no wave loads, because the wave phase changes too fast along them.
    """
    if group.system.dynamics is None:
        return [group.restoring]
    kind = _LinesWithoutWaves if len(group.floaters) > 1 else DynamicMooring
    name = f"{group.name}: {DynamicMooring.name}"
    lines = kind(group.system, state.offset, group.dofs, name, settings.resolved_lines)
    return [group.restoring, lines]


def _unprefixed(solution: Solution, *, dofs: bool = False) -> dict:
    """Return the fields of a solution, with the names that a single floater would have.

    A force "BODY: NAME" becomes "NAME". If `dofs` is true, so does a degree of freedom "BODY.NAME".
    """
    fields = dict(vars(solution))
    fields["forces"] = {name.partition(": ")[2]: item for name, item in solution.forces.items()}
    if dofs:
        for key in ("dofs", "retained"):
            fields[key] = tuple(dof.partition(".")[2] for dof in fields[key])
    return fields
