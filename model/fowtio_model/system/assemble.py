"""Assembly: parts to the frequency-domain model, its mean offset and its natural modes.

Theory: docs/theory/floater.md#equation-of-motion
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.blocks import Block
from fowtio_model.conventions import PLATFORM_DOFS, attitude, freeze
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics import equilibrium as statics
from fowtio_model.dynamics.dofs import platform_rotation, reindex
from fowtio_model.dynamics.excitation import calm
from fowtio_model.dynamics.force import ConstantMatrices, Force, LinearTerms, widen
from fowtio_model.dynamics.modes import DRIFT, Modes, damped_modes
from fowtio_model.dynamics.solve import linear_terms
from fowtio_model.hull.loads import HullLoads
from fowtio_model.hydro.coefficients import HydroCoefficients
from fowtio_model.hydro.drag.elements import DragMembers
from fowtio_model.hydro.drag.linearisation import QuadraticDamping
from fowtio_model.hydro.drag.surface import SurfaceDrag
from fowtio_model.hydro.forces import PotentialFlow
from fowtio_model.mooring.quasi_static import QuasiStaticMooring
from fowtio_model.mooring.system import MooringState, MooringSystem, mooring_state
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.control.forces import AerodynamicLag, RotorFeedback
from fowtio_model.turbine.control.response import ROTOR_SIGNALS, RotorResponse
from fowtio_model.turbine.control.tangent import SENSED
from fowtio_model.turbine.structure.contributions import added_mass_contribution
from fowtio_model.turbine.structure.dampers import DamperTerms
from fowtio_model.turbine.structure.elastic_base import TowerBase
from fowtio_model.turbine.structure.frame import Frame
from fowtio_model.turbine.structure.interface import LinearTurbine, MatrixTurbine
from fowtio_model.turbine.structure.kinematics import ROTOR_DOFS
from fowtio_model.turbine.structure.mode_names import conventional_names
from fowtio_model.turbine.structure.tower import TOWER_MODES
from fowtio_model.turbine.structure.turbine import TurbineMatrices

SHAPE_LEVER = 50.0  # m; mode shapes are normalised with their rotations times this length


@dataclass(frozen=True, eq=False, kw_only=True)
class System:
    """The assembled model of a floating turbine.

    Attributes
    ----------
    dofs : tuple of str
        The q degrees of freedom.
    parts : tuple of ConstantMatrices
        Constant parts, without the moorings.
    mooring : MooringSystem or None
        None for a free floater.
    wind_force, lateral_force, gradient_force : (dofs,), (dofs,), (2, dofs) array
        Force per m/s of wind and of lateral wind, and per 1/s of the vertical and lateral gradient.
    quadratic_damping, quadratic_motion : (r, r), (r, 6) array
        See `QuadraticDamping`.
    current : (s, 3) array or None
        Steady current at the drag members [m/s].
    rotor_response : RotorResponse or None
        Frequency responses of a controlled rotor.
    linear_turbine : LinearTurbine
        The whole turbine. `turbine` has its matrices, with any rotor signals that act on nothing.
    low_frequency : str
        See `PotentialFlow`.
    user_forces : tuple of Force
        Further forces, which may bring further bodies.
    dampers : tuple of DamperTerms
        Those of the parts that are moving dampers, for the loads in the tower.
    constrained : mapping of str to float
        Platform motions that penalty springs hold, with their values at the reference point.
    moving_base : bool
        Whether an export prescribes the platform's motions, including the `constrained` ones.
    reference_point : (3,) tuple of float
        The point of the platform at which they are held [m].
    hull : HullLoads or None
        That among the `user_forces` which belongs to an elastic hull.
    tower_base : TowerBase or None
        How the modes of the hull move the turbine; None for a rigid hull.
    time_scale : float
        Froude factor on the times of a basin model; 1 at full scale.
    reports_water : bool
        Whether a response keeps the terms of drag and second-order waves, for `HydroLoads`.
    """

    dofs: tuple[str, ...]
    parts: tuple[ConstantMatrices, ...]
    turbine: TurbineMatrices
    linear_turbine: LinearTurbine
    hydro: HydroCoefficients
    drag: DragMembers
    mooring: MooringSystem | None
    wind_force: np.ndarray
    lateral_force: np.ndarray
    gradient_force: np.ndarray
    quadratic_damping: np.ndarray
    quadratic_motion: np.ndarray
    current: np.ndarray | None = None
    rotor_response: RotorResponse | None = None
    surface_drag: SurfaceDrag | None = None
    doppler: tuple[float, ...] = ()  # see MorisonDrag
    low_frequency: str = "hold"
    user_forces: tuple[Force, ...] = ()
    dampers: tuple[DamperTerms, ...] = ()
    constrained: Mapping[str, float] = field(default_factory=dict)
    moving_base: bool = False
    reference_point: tuple[float, ...] = (0.0, 0.0, 0.0)
    hull: HullLoads | None = None
    tower_base: TowerBase | None = None
    time_scale: float = 1.0
    reports_water: bool = False

    __repr__ = brief_repr

    def __post_init__(self) -> None:
        q = len(self.dofs)
        freeze(self, wind_force=(q,), lateral_force=(q,), gradient_force=(2, q))
        freeze(self, quadratic_motion=("r", 6), quadratic_damping=("r", "r"))

    @property
    def quadratic(self) -> QuadraticDamping:
        """The additional quadratic damping of the platform."""
        return QuadraticDamping(self.quadratic_damping, self.quadratic_motion)

    @property
    def wind_inputs(self) -> np.ndarray:
        """Forces (4, dofs) per unit of wind, lateral wind, and vertical and lateral gradient."""
        return np.vstack([self.wind_force, self.lateral_force, self.gradient_force])

    @cached_property
    def constant(self) -> ConstantMatrices:
        """The sum of the constant parts."""
        return ConstantMatrices(
            "structure, hydrostatics and steady loads",
            self.dofs,
            mass=self.mass,
            damping=self.damping,
            stiffness=self.stiffness,
            # Each part has its force at its own linearisation point; the sum is that at zero
            # offset.
            force=sum(part.force + part.stiffness @ part.point for part in self.parts),
        )

    @property
    def linear_forces(self) -> list[Force]:
        """The constant parts, potential flow, the closed-loop rotor and the aerodynamic lags."""
        rotor: list[Force] = (
            [] if self.rotor_response is None else [RotorFeedback(self.rotor_response, self.dofs)]
        )
        if self.linear_turbine.has_lag:
            rotor.append(AerodynamicLag(self.linear_turbine.lag, self.linear_turbine.dofs))
        return [self.constant, PotentialFlow(self.hydro, low_frequency=self.low_frequency), *rotor]

    @property
    def forces_on_tower(self) -> list[Force]:
        """The `user_forces` that act on a mode of the tower."""
        return [force for force in self.user_forces if set(force.dofs) & set(TOWER_MODES)]

    @cached_property
    def of_turbine(self) -> np.ndarray:
        """The DOFs (q, q) as the turbine has them: surge to yaw are those of the tower base."""
        if self.tower_base is None:
            return np.eye(len(self.dofs))
        return self.tower_base.to_turbine_dofs(self.dofs)

    @property
    def free_dofs(self) -> tuple[str, ...]:
        """The degrees of freedom that are not `constrained`."""
        return tuple(dof for dof in self.dofs if dof not in self.constrained)

    @cached_property
    def free_motion(self) -> np.ndarray:
        """The motion (dofs, free_dofs) per unit of each free DOF, if the penalty springs are rigid.

        The held motions at the reference point are C x = 0. They are solved for the constrained
        DOFs: x_held = −C_held⁻¹ C_free x_free.
        """
        held = np.isin(self.dofs, list(self.constrained))
        constraints = Frame(self.reference_point).motion(self.dofs)[held]
        motion = np.eye(len(self.dofs))[:, ~held]
        motion[held] = -np.linalg.solve(constraints[:, held], constraints[:, ~held])
        return motion

    @property
    def sensed(self) -> np.ndarray:
        """Output matrices (2, signals, dofs) of the motions that a controlled rotor senses.

        The signals are those of `SENSED`, per unit displacement and then per unit velocity.
        """
        assert self.rotor_response is not None
        displacement, velocity = range(2)
        relative_wind, nacelle_velocity, pitch_rate, generator_slip = range(len(SENSED))
        nacelle = self.rotor_response.nacelle
        hub, pitch, blades = nacelle.output_matrix(self.dofs)

        out = np.zeros((2, len(SENSED), len(self.dofs)))
        out[velocity, relative_wind] = -blades
        out[velocity, nacelle_velocity] = hub
        out[velocity, pitch_rate] = pitch
        if nacelle.wind_gain is not None:  # turning the rotor changes the wind that it meets
            out[displacement, relative_wind] = reindex(nacelle.wind_gain, nacelle.dofs, self.dofs)
        if nacelle.slip is not None:  # generator speed less rotor speed
            out[:, generator_slip] = reindex(nacelle.slip, nacelle.dofs, self.dofs)
        return out

    @property
    def platform(self) -> list[int]:
        """Indices of the platform motions that are kept, among the degrees of freedom."""
        return [self.dofs.index(d) for d in PLATFORM_DOFS if d in self.dofs]

    @property
    def mass(self) -> np.ndarray:
        """Constant mass (dofs, dofs), without added mass."""
        return np.sum([p.mass for p in self.parts], axis=0)

    @property
    def damping(self) -> np.ndarray:
        """Constant damping (dofs, dofs), without radiation and drag."""
        return np.sum([p.damping for p in self.parts], axis=0)

    @property
    def stiffness(self) -> np.ndarray:
        """Constant stiffness (dofs, dofs), without moorings."""
        return np.sum([p.stiffness for p in self.parts], axis=0)


@dataclass(frozen=True, eq=False, kw_only=True)
class MeanPosition:
    """Static equilibrium in still water.

    Attributes
    ----------
    offset : (dofs,) array
        Displacement from the undisplaced position [m, rad].
    mooring : MooringState or None
        None without moorings.
    stiffness : (dofs, dofs) array
        Tangent stiffness of all forces, moorings included.
    """

    offset: np.ndarray
    mooring: MooringState | None
    stiffness: np.ndarray

    __repr__ = brief_repr


def assemble(
    dofs: Sequence[str],
    turbine: TurbineMatrices,
    parts: Sequence[ConstantMatrices],
    hydro: HydroCoefficients,
    drag: DragMembers,
    mooring: MooringSystem | None,
    quadratic_damping: np.ndarray | None = None,
    current: np.ndarray | None = None,
    rotor: RotorResponse | None = None,
    *,
    quadratic_motion: np.ndarray | None = None,
    low_frequency: str = "hold",
    user_forces: Sequence[Force] = (),
) -> System:
    """Return the model in some degrees of freedom, all others locked.

    Parameters
    ----------
    dofs : sequence of str
        The free degrees of freedom. Those of further bodies in `user_forces` are appended.
    turbine : TurbineMatrices
        The linearised turbine, which gives the wind loads.
    parts : sequence of ConstantMatrices
        All constant contributions, that of the turbine included.
    hydro : HydroCoefficients
        Added mass, radiation damping and wave excitation of the hull.
    drag : DragMembers
        The elements with Morison drag.
    mooring : MooringSystem or None
        The mooring lines; None for a free floater.
    quadratic_damping, quadratic_motion : (velocities, velocities) and (velocities, 6) array
        Additional `QuadraticDamping`, by default none, and the velocities on which it acts, by
        default those of the platform.
    current : (elements, 3) array, optional
        Steady current at the drag elements [m/s].
    rotor : RotorResponse, optional
        Frequency responses of a controlled rotor.
    low_frequency : str
        How `PotentialFlow` continues the wave excitation below its lowest frequency.
    user_forces : sequence of Force
        Further forces.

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
    dofs = (*dofs, *_user_dofs(dofs, user_forces))
    # The rows are the forces per unit of wind, lateral wind, and vertical and lateral gradient.
    winds = reindex(turbine.wind_inputs, turbine.dofs, dofs)
    return System(
        dofs=tuple(dofs),
        parts=tuple(widen(p, dofs) for p in parts),
        turbine=turbine,
        linear_turbine=MatrixTurbine(turbine),
        hydro=hydro,
        drag=drag,
        mooring=mooring,
        wind_force=winds[0],
        lateral_force=winds[1],
        gradient_force=winds[2:],
        quadratic_damping=np.zeros((6, 6)) if quadratic_damping is None else quadratic_damping,
        quadratic_motion=np.eye(6) if quadratic_motion is None else quadratic_motion,
        current=current,
        rotor_response=rotor,
        low_frequency=low_frequency,
        user_forces=tuple(user_forces),
    )


def _user_dofs(dofs: Sequence[str], forces: Sequence[Force]) -> tuple[str, ...]:
    """Return the DOFs of further bodies, named BODY.NAME, that forces add to `dofs`.

    Raises ValueError if any other DOF of a force is unknown to the floating turbine.
    """
    known = dict.fromkeys((*PLATFORM_DOFS, *TOWER_MODES, *dofs))
    rotor = ROTOR_DOFS + ROTOR_SIGNALS
    for force in forces:
        unknown = [d for d in force.dofs if "." not in d and d not in (*known, *rotor)]
        if unknown:
            raise ValueError(
                f"force {force.name!r}: unknown degrees of freedom {unknown}; expected some of "
                f"{', '.join(known)}, or BODY.NAME for a further body"
            )
    return tuple(dict.fromkeys(d for f in forces for d in f.dofs if "." in d and d not in dofs))


def to_platform(system: System, offset: ArrayLike) -> np.ndarray:
    """Return the six platform motions (..., 6) of offsets (..., dofs); locked ones are zero."""
    return reindex(np.array(offset), system.dofs, PLATFORM_DOFS)


def equilibrium(system: System) -> MeanPosition:
    """Return the static equilibrium. Unrestrained motions of a free floater stay at zero.

    Raises
    ------
    ValueError
        The moorings cannot hold the mean force, or nothing holds it.
    """
    forces = [system.constant, *system.user_forces]
    free = system.dofs
    mooring = system.mooring
    if mooring is None:
        # Motions that nothing restores must be unloaded, and are left out of the search.
        loads, stiffness = statics.static_terms(forces, free, np.zeros((1, len(free))))
        check_restrained(system, stiffness[0], to_platform(system, loads.sum(axis=0)))
        free = tuple(dof for dof in free if dof not in _unrestrained(system, stiffness[0]))
    else:
        forces.append(QuasiStaticMooring(mooring))

    offset = np.zeros((1, len(system.dofs)))
    if free:
        try:
            offset = reindex(statics.equilibrium(forces, free), free, system.dofs)
        except statics.NoEquilibrium as error:
            hint = ""
            if system.user_forces:
                hint = " Does static of each added force return K = -df/dx?"
            raise type(error)(
                f"{error}; can the moorings hold the mean force, and does the buoyancy carry "
                f"the weight?{hint}"
            ) from None

    _, (stiffness,) = statics.static_terms(forces, system.dofs, offset)  # a batch of one
    if mooring and (slack := [system.dofs[k] for k in system.platform if stiffness[k, k] == 0]):
        raise ValueError(
            f"no mean offset found: the moorings have no stiffness in {', '.join(slack)}; "
            "check the lengths of the lines and the positions of their ends"
        )
    return MeanPosition(
        offset=offset[0],
        mooring=None if mooring is None else mooring_state(mooring, to_platform(system, offset[0])),
        stiffness=stiffness,
    )


def in_mean_position(system: System, mean: MeanPosition) -> System:
    """Return the system with its masses rotated as the floater tilts in its mean position.

    The centre of mass of a spar that tilts by 3 degrees lies metres aside, which couples heave with
    pitch. HydroDyn's forces do not rotate.
    """
    angles = slice(3, 6)  # roll, pitch and yaw
    heel = attitude(to_platform(system, mean.offset)[angles])
    parts = []
    for part in system.parts:
        linearised_at = attitude(to_platform(system, part.point)[angles])  # already in its matrices
        rotation = platform_rotation(system.dofs, heel @ linearised_at.T)
        parts.append(replace(part, mass=rotation @ part.mass @ rotation.T))
    return replace(system, parts=tuple(parts))


def _unrestrained(system: System, stiffness: np.ndarray) -> list[str]:
    """Return the platform motions without moorings whose natural period exceeds an hour."""
    slow = np.abs(np.diag(stiffness)) < DRIFT**2 * np.diag(system.mass)
    return [system.dofs[k] for k in system.platform if slow[k] and system.mooring is None]


def check_restrained(system: System, stiffness: np.ndarray, force: np.ndarray) -> None:
    """Raise ValueError if a mean platform force (..., 6) makes a free floater drift away.

    The static `stiffness` (dofs, dofs) tells whether anything restrains surge and sway.
    """
    # The largest static load is the scale against which a mean force is negligible.
    weight = max(np.abs(part.force).max() for part in system.parts)
    for k, dof in enumerate(("surge", "sway")):
        largest = np.abs(force[..., k]).max()
        if dof in _unrestrained(system, stiffness) and largest > 1e-4 * weight:
            raise ValueError(
                f"no mean offset: nothing holds the mean force of {largest / 1e3:.1f} kN in "
                f"{dof}; it needs moorings"
            )


def all_parts(system: System, mean: MeanPosition) -> list[ConstantMatrices]:
    """Return every contribution to the constant mass, damping and stiffness, on all DOFs.

    These are the `parts` of the system, the added mass at infinite frequency, and the moorings
    linearised at the mean position.
    """
    parts = list(system.parts)
    parts.append(
        widen(added_mass_contribution(system.hydro, "hydrodynamic coefficients"), system.dofs)
    )
    if mean.mooring is not None:
        platform_offset = to_platform(system, mean.offset)
        moorings = ConstantMatrices(
            "moorings",
            PLATFORM_DOFS,
            stiffness=mean.mooring.stiffness,
            force=mean.mooring.force,
            point=platform_offset,
            source="mooring file, at the mean offset",
        )
        parts.append(widen(moorings, system.dofs))
    return parts


class FreeFloater:
    """The unforced equations of motion about the mean position, with a linear drag damping (6, 6).

    The unknowns are the q mechanical `dofs`, followed by any rotor `signals`: r in all.
    """

    def __init__(
        self, system: System, mean: MeanPosition, drag_damping: np.ndarray | None = None
    ) -> None:
        """Prepare the unforced equations about the mean position, with a linear drag (6, 6).

        The structural DOFs come first, followed by the signals of a controlled rotor, such as its
        speed.
        """
        self.system = system
        self.signals = tuple(dof for dof in ROTOR_SIGNALS if dof in system.dofs)
        self.dofs = tuple(dof for dof in system.dofs if dof not in self.signals)
        self._order = (*self.dofs, *self.signals)
        self._position = reindex(mean.offset, system.dofs, self._order)
        moorings = None if mean.mooring is None else mean.mooring.stiffness
        self._tangent = ConstantMatrices(
            "tangent", PLATFORM_DOFS, damping=drag_damping, stiffness=moorings
        )

    def _terms(self, omega: np.ndarray) -> LinearTerms:
        """Return the sum of all linear terms but the aerodynamic lags, at frequencies [rad/s]."""
        forces = [f for f in self.system.linear_forces if not isinstance(f, AerodynamicLag)]
        dofs, position = self._order, self._position
        built_in = linear_terms([*forces, self._tangent], dofs, position, calm(omega, []))
        return built_in + linear_terms(self.system.user_forces, dofs, position, calm(omega, [0.0]))

    @cached_property
    def constant(self) -> np.ndarray:
        """Mass and damping at infinite frequency, and static stiffness (3, r, r)."""
        terms = self._terms(np.array([DRIFT, 2 * DRIFT]))
        return np.array([terms.mass, terms.damping, terms.stiffness])

    def impedances(self, omega: np.ndarray) -> tuple[np.ndarray, np.ndarray | float]:
        """Return the dynamic stiffness (n, r, r) without aerodynamic lags, and that of the lags."""
        grid = np.union1d(omega, [DRIFT, 2 * DRIFT])  # forces expect ascending frequencies
        index = np.searchsorted(grid, omega)
        lags = [f for f in self.system.linear_forces if isinstance(f, AerodynamicLag)]
        of_lags = linear_terms(lags, self._order, self._position, calm(grid, []))
        return self._terms(grid).impedance(grid, index), of_lags.impedance(grid, index)

    def state_matrix(self, rotor: Block, omega: float) -> np.ndarray:
        """Return A of y' = A y for the floater with a closed-loop rotor (`TangentRotor.loop`).

        The states y are the displacements, the velocities and the states of the rotor. Added mass,
        radiation damping and aerodynamic lags are those of one frequency [rad/s].
        """
        size = len(self.dofs)
        velocities = slice(size, 2 * size)

        # The impedance K + iω B - ω² M is split into real matrices (dofs, dofs + signals), where
        # the signals are the outputs of the rotor, such as its thrust. M follows from the floater
        # alone and its static K, so the real part of the lags counts as stiffness.
        of_floater, of_lags = self.impedances(np.array([omega]))
        impedance = (of_floater + of_lags)[0, :size]
        _, _, static_stiffness = self.constant[:, :size]
        mass = (static_stiffness - of_floater[0, :size].real) / omega**2
        damping = impedance.imag / omega
        stiffness = impedance.real + omega**2 * mass

        # Each following quantity is a matrix that gives it per unit of the states.
        identity = np.eye(2 * size + len(rotor.states))
        displacement, velocity, rotor_state = np.split(identity, [size, 2 * size])
        # The motions that the rotor senses, per unit displacement and then per unit velocity.
        sensed = np.hstack(list(reindex(self.system.sensed, self.system.dofs, self.dofs)))
        # The inputs after the sensed motions are zero, and no input depends on a rotor state.
        rotor_input = np.pad(sensed, [(0, len(rotor.inputs) - len(sensed)), (0, len(rotor.states))])
        rotor_rate = rotor.a @ rotor_state + rotor.b @ rotor_input
        rotor_signals = rotor.c @ rotor_state + rotor.d @ rotor_input
        unknowns = np.vstack([displacement, rotor_signals])

        # The damping also acts on the rates of the signals, so the form is left y' = right y.
        left = identity.copy()
        left[velocities] = mass[:, :size] @ velocity + damping @ unknowns
        right = np.vstack([velocity, -stiffness @ unknowns, rotor_rate])
        return np.linalg.solve(left, right)


def natural_modes(
    system: System, mean: MeanPosition, drag_damping: np.ndarray | None = None
) -> Modes:
    """Return the natural modes about the mean position; a closed-loop rotor is condensed.

    Parameters
    ----------
    system : System
        The assembled model.
    mean : MeanPosition
        Its static equilibrium.
    drag_damping : (6, 6) array, optional
        Linearised drag of the platform.

    Raises
    ------
    ValueError
        The floater is statically unstable.
    """
    floater = FreeFloater(system, mean, drag_damping)
    dofs = floater.dofs
    motions = slice(len(dofs))
    signals = slice(len(dofs), None)

    def impedance_parts(omega: np.ndarray) -> np.ndarray:
        """Return the dynamic stiffness of the floater, and what lags and rotor add to it.

        The shape is (2, frequencies, dofs, dofs): the rotor signals are eliminated.
        """
        of_floater, of_lags = floater.impedances(omega)
        z = of_floater + of_lags
        recovery = np.linalg.solve(z[:, signals, signals], z[:, signals, motions])
        condensed = z[:, motions, motions] - z[:, motions, signals] @ recovery
        mechanical = of_floater[:, motions, motions]
        return np.stack([mechanical, condensed - mechanical])

    def feedback(omega: np.ndarray) -> np.ndarray:
        _, of_lags_and_rotor = impedance_parts(omega)
        return of_lags_and_rotor

    rotor = system.rotor_response.states if system.rotor_response else None

    def poles(omega: float) -> tuple[np.ndarray, np.ndarray]:
        """Return the oscillating poles of floater and rotor states, and their shapes."""
        assert rotor is not None
        values, vectors = np.linalg.eig(floater.state_matrix(rotor, omega))
        return values[values.imag > 0], vectors[motions, values.imag > 0]

    mass, damping, stiffness = floater.constant[:, motions, motions]
    has_lag = system.linear_turbine.has_lag
    scale = np.array([SHAPE_LEVER if d in ("roll", "pitch", "yaw") else 1.0 for d in dofs])
    rotating_dofs = tuple(dof for dof in system.linear_turbine.turning_dofs if dof in dofs)
    modes = damped_modes(
        dofs,
        (mass, damping, stiffness),
        lambda w: impedance_parts(w).sum(axis=0),
        scale,
        gyroscopic=bool(rotating_dofs),
        lagged=rotating_dofs if has_lag else (),
        rotor_speed=system.turbine.rotor_speed,
        feedback=feedback if floater.signals or has_lag else None,
        constrained=tuple(system.constrained),
        poles=poles if rotor else None,
        slow=system.hydro.frequency_scale,
    )

    # Under a turbine, the elastic modes of the hull mix, so they are renumbered by frequency.
    hull_names = system.tower_base.modes if system.tower_base else ()
    ascending_names = iter(hull_names)
    names = tuple(next(ascending_names) if name in hull_names else name for name in modes.names)
    return replace(
        modes,
        names=conventional_names(names, dofs, modes.participation),
        shape=reindex(modes.shape, dofs, system.dofs, 0),
        participation=reindex(modes.participation, dofs, system.dofs, 0),
    )
