"""The floating turbine as an immutable value, independent of its files and of load cases."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field, fields, is_dataclass, replace
from pathlib import Path
from typing import Any, Literal, NamedTuple, Protocol

import numpy as np
from numpy.typing import ArrayLike

from fowtio.alerts import require_plausible, with_count
from fowtio.analysis import validity
from fowtio.analysis.input_names import (
    INPUT_PATHS,
    exchanged,
    input_path,
    with_base_mass,
    with_damping_ratios,
    with_yaw_inertia_of,
)
from fowtio.analysis.load_case import Operation
from fowtio.analysis.provenance import StudyProvenance
from fowtio.analysis.turbine_point import TurbinePoint
from fowtio.errors import ModelError, require_type
from fowtio_model.conventions import PLATFORM_DOFS, about_axis, freeze, tilt_stiffness
from fowtio_model.dynamics.force import ConstantMatrices, Force, force_problems
from fowtio_model.dynamics.rigid_body import RigidBody, joined
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.current import Current
from fowtio_model.froude import froude_scale
from fowtio_model.hull.elastic import ElasticHull
from fowtio_model.hull.loads import HullLoads
from fowtio_model.hull.tower import base_moments
from fowtio_model.hydro.coefficients import LOW_FREQUENCY, HydroCoefficients, infinite_added_mass
from fowtio_model.hydro.drag.elements import DragMembers, no_drag
from fowtio_model.hydro.drag.linearisation import DRAG_MODELS
from fowtio_model.hydro.drag.surface import SurfaceDrag
from fowtio_model.hydro.evidence import buoyancy_force, weight_of
from fowtio_model.hydro.member_qtf import DriftMembers
from fowtio_model.hydro.qtf import QTF
from fowtio_model.loads.sections import ExtraOutputs
from fowtio_model.mooring.system import MooringSystem, line_pull, mooring_state
from fowtio_model.names import suggestion
from fowtio_model.reuse import cached_property, read_only
from fowtio_model.turbine.aero.aerodynamics import Aerodynamics, Parked
from fowtio_model.turbine.aero.performance import RotorTable
from fowtio_model.turbine.control.controller import RotorController, rosco_gains
from fowtio_model.turbine.control.schedule import RotorSchedule
from fowtio_model.turbine.structure.blade import Blade
from fowtio_model.turbine.structure.contributions import additional_contribution
from fowtio_model.turbine.structure.dampers import Damper
from fowtio_model.turbine.structure.elastic_base import BaseModes, TowerBase
from fowtio_model.turbine.structure.matrices import structural_matrices
from fowtio_model.turbine.structure.total_mass import tower_and_top_mass
from fowtio_model.turbine.structure.tower import TOWER_MODES, Tower
from fowtio_model.turbine.structure.tower_fe import tower_on_floater
from fowtio_model.turbine.structure.tube import TowerTube, material_of, tube_of, with_tube
from fowtio_model.turbine.structure.turbine import (
    Drivetrain,
    Rotor,
    TurbineStructure,
    YawBearing,
    mounted,
    platform_matrices,
)
from fowtio_model.values import changed, differences, element, leaves

NAME_ELASTODYN = "name ElastoDyn's input file (EDFile) or a Deck in the study"
WIND_SPECTRA = ("kaimal", "von_karman", "api")
ALL_DOFS = ("all",)
_SAME_HEIGHT = 0.05  # m
TUBE_VALUES = ("tower.diameter", "tower.wall")


class TurbineKind(NamedTuple):
    """What a turbine model is, so that no other code needs to infer it.

    Attributes
    ----------
    rotor : {"controlled", "held", "parked"}
        Whether the loop of the controller is closed, or speed and pitch are held, or the rotor is
        parked or idles.
    loads : {"blades", "matrices", "table"}
        Whether the equations come from the blade model, from the matrices of linearisations, or
        from a rotor performance table on the structure.
    matrices : TurbineModel or None
        The `TabulatedTurbine` with the matrices over the wind speed, if the turbine has such.
    table : RotorTable or None
        The rotor performance table, also if only the controller uses it.
    has_given_hub_loads : bool
        Whether a table or linearisations give thrust and torque, even to the blade model.
    """

    rotor: Literal["controlled", "held", "parked"]
    loads: Literal["blades", "matrices", "table"]
    matrices: TurbineModel | None = None
    table: RotorTable | None = None
    has_given_hub_loads: bool = False


class TurbineModel(Protocol):
    """A method that gives the equations of the turbine in some operating conditions."""

    @property
    def uses_controller(self) -> bool:
        """Whether the equations depend on `Model.controller`."""

    @property
    def wind_speeds(self) -> tuple[float, ...]:
        """Wind speeds [m/s] of tabulated data; empty if the model is not tabulated."""

    def kind(self, model: Model) -> TurbineKind:
        """Return whether the loop is closed in a model, and where the loads come from."""

    def covers(self, operation: Operation) -> bool:
        """Return whether the method applies to an operating condition."""

    def at(self, model: Model, operation: Operation, settings: Settings) -> TurbinePoint:
        """Return the turbine in an operating condition that this model covers."""


@dataclass(frozen=True, kw_only=True)
class ModelOptions:
    """Physical options and output channels, with the values of the study file's OPTIONS."""

    drag_model: str = "third_order"
    low_frequency_excitation: str = "hold"
    wind_spectrum: str = "kaimal"
    wind_averaging: str = "rotor"
    wind_class: str = "i"
    cable_tension: float | None = None
    cable_radius: float | None = None
    extras: ExtraOutputs = field(default_factory=ExtraOutputs)

    def __post_init__(self) -> None:
        for name, choices in (
            ("drag_model", DRAG_MODELS),
            ("low_frequency_excitation", LOW_FREQUENCY),
            ("wind_spectrum", WIND_SPECTRA),
            ("wind_averaging", ("rotor", "point")),
            ("wind_class", ("i", "ii", "iii")),
        ):
            if (value := getattr(self, name)) not in choices:
                raise ModelError(f"{name} is {value!r}, expected one of {', '.join(choices)}")


class BallastedHull(Protocol):
    """What the analysis knows of a designed hull. The design tool's `Hull` has all of it."""

    def reballasted(self, platform: RigidBody, load: float, moment: np.ndarray) -> RigidBody:
        """Return a platform that keeps draft and trim under a mass [kg] with moments (2,) [kg m].

        Raises ValueError if the ballast cannot make up for the load.
        """

    def free_surface_stiffness(self, platform: RigidBody, gravity: float) -> np.ndarray:
        """Return the stiffness (6, 6) of the slack water in the ballast of a platform."""


class ModelProvenance(StudyProvenance, Protocol):
    """What the analysis knows of the files of a model. The readers' `Source` has all of it."""

    @property
    def excitation_error(self) -> str:
        """Which input names the coefficients, for a model without wave excitation."""

    @property
    def original(self) -> Model:
        """The model as it was read."""

    @property
    def obstacles(self) -> str:
        """Why the files give no operating turbine; empty if they do."""

    @property
    def mooring_path(self) -> Path | None:
        """The file of the moorings."""

    @property
    def tower_base_tube(self) -> np.ndarray | None:
        """Diameter and wall at the tower base [m], if the study gives them."""

    @property
    def ballast_stiffness(self) -> np.ndarray | float:
        """The restoring moment of the ballast that AddCLin of an old HydroDyn file includes."""

    @property
    def hydrodyn_mass(self) -> RigidBody | None:
        """The masses that HydroDyn adds to the platform."""

    @property
    def body_points(self) -> list[np.ndarray]:
        """The reference points (3,) of the potential-flow bodies [m]."""

    def stated_body(self, part: str) -> RigidBody | None:
        """Return platform or nacelle as ElastoDyn states it, if the model adds masses to it."""

    @property
    def has_subdyn(self) -> bool:
        """Whether the deck has a hull in SubDyn."""


@dataclass(frozen=True, eq=False, kw_only=True)
class Model:
    """A floating wind turbine, in SI units about the origin at still water.

    Only the first five attributes are required. `with_value`, `scaled`, `with_ballast` and
    `dataclasses.replace` return changed copies, which are validated like the original.

    Attributes
    ----------
    platform : RigidBody
        Including its ballast.
    tower : Tower
        Distributed mass and stiffness, mode shapes and damping.
    nacelle : RigidBody
        Its centre of mass is measured from the tower top.
    rotor : Rotor
        Geometry and masses of hub and blades.
    hydro : HydroCoefficients
        First-order coefficients and hydrostatics, with the water density and depth.
    drag : DragMembers
        Morison drag elements below still water.
    quadratic_damping, quadratic_motion : (r, r), (r, 6) array
        HydroDyn's AddBQuad, and the motions of the points where it acts, per platform motion.
        By default these are the six motions of the origin.
    additional : ConstantMatrices or None
        Constant matrices and force, such as HydroDyn's AddCLin, AddBLin and AddF0.
    hull : ElasticHull or None
        None for a rigid hull. Its masses and members are also those of `platform` and `hydro`.
    base_modes : BaseModes or None
        The elasticity of a hull that is known from a linearisation only, in place of `hull`.
    mooring : MooringSystem or None
        None for a free floater.
    drift, sum_forces : QTF or None
        Second-order wave forces at difference and at sum frequencies.
    drift_members : DriftMembers or None
        If given, the difference-frequency QTF is computed from these members, and `drift` supplies
        only its mean horizontal forces.
    surface_drag : SurfaceDrag or None
        Drag between still water and the wave surface, for the third-order drag model.
    dampers : tuple of Damper
        Tuned mass dampers.
    accelerometer : (3,) array
        Position of the nacelle accelerometer, from the tower top [m].
    reference_point : (3,) array
        ElastoDyn's PtfmRefxt, PtfmRefyt and PtfmRefzt [m]. The tower axis passes through it, and
        PtfmSurge, PtfmSway and PtfmHeave are its translations.
    locked_offset : (6,) array
        Values at that point of the platform motions that are not among `dofs` [m, rad].
    moving_base : bool
        Set by exports that prescribe the platform's motion. Locked motions stay in the equations.
    equivalent_structure : bool
        True if tower, nacelle and rotor were identified from linearisation files. They then have
        the turbine's geometry and mass matrix, but neither its mass distribution nor its stiffness,
        and `turbines` must give the equations.
    aerodynamics : Aerodynamics or None
        Blade sections and tower drag.
    blade : Blade or None
        Stiffness and mode shapes; None if the blades can only be rigid.
    drivetrain, yaw_bearing : Drivetrain, YawBearing
    standstill : Parked
        Blade pitch and azimuth in calm air, for the blade root moment.
    controller : RotorController, RotorSchedule or None
        Used by a `ControlledTurbine`.
    turbines : tuple of TurbineModel
        The first one that is tabulated at the wind speed of a load case is used; otherwise the
        last one that covers the load case; otherwise `ParkedTurbine`.
    thrust_table : RotorTable or None
        If given, the thrust is linearised statistically in turbulence.
    dofs : tuple of str
        Degrees of freedom of platform and turbine; ``("all",)`` keeps all of the turbine model.
    gravity, air_density : float
        Acceleration of gravity [m/s²] and density of the air [kg/m³].
    current, shear : Current or None, float
        Current and wind shear exponent of load cases that give none.
    upflow : float
        Inclination of the mean wind [rad].
    doppler : bool
        Whether the surface current shifts the wave kinematics at the members.
    options : ModelOptions
        Physical options. Numerical options belong to `Settings`.
    forces : tuple of Force
        Additional forces written by the user.
    designed_hull : BallastedHull or None
        If given, its ballast makes up for another `tower_tube`, so that draft and trim remain.
    source : ModelProvenance or None
        None for a model that was written in Python.

    Raises
    ------
    ModelError
        A value is not a number, or the parts do not fit together.
    CheckError
        A value is physically impossible, such as a negative mass.
    """

    platform: RigidBody
    tower: Tower
    nacelle: RigidBody
    rotor: Rotor
    hydro: HydroCoefficients
    drag: DragMembers = field(default_factory=no_drag)
    quadratic_damping: np.ndarray = field(default_factory=lambda: np.zeros((6, 6)))
    quadratic_motion: np.ndarray = field(default_factory=lambda: np.eye(6))
    additional: ConstantMatrices | None = None
    hull: ElasticHull | None = None
    base_modes: BaseModes | None = None
    mooring: MooringSystem | None = None
    drift: QTF | None = None
    sum_forces: QTF | None = None
    drift_members: DriftMembers | None = None
    surface_drag: SurfaceDrag | None = None
    dampers: tuple[Damper, ...] = ()
    accelerometer: np.ndarray = field(default_factory=lambda: np.zeros(3))
    reference_point: np.ndarray = field(default_factory=lambda: np.zeros(3))
    locked_offset: np.ndarray = field(default_factory=lambda: np.zeros(6))
    moving_base: bool = False
    equivalent_structure: bool = False
    aerodynamics: Aerodynamics | None = None
    blade: Blade | None = None
    drivetrain: Drivetrain = field(default_factory=Drivetrain)
    yaw_bearing: YawBearing = field(default_factory=YawBearing)
    standstill: Parked = field(default_factory=Parked)
    controller: RotorController | RotorSchedule | None = None
    turbines: tuple[TurbineModel, ...] = ()
    thrust_table: RotorTable | None = None
    dofs: tuple[str, ...] = (*PLATFORM_DOFS, "tower_fa1")
    gravity: float = 9.80665
    air_density: float = 1.225
    current: Current | None = None
    doppler: bool = False
    shear: float = 0.0
    upflow: float = 0.0
    options: ModelOptions = field(default_factory=ModelOptions)
    forces: tuple[Force, ...] = ()
    designed_hull: BallastedHull | None = None
    source: ModelProvenance | None = None

    def __repr__(self) -> str:
        title = f" {self.source.study.title!r}" if self.source else ""
        lines = len(self.mooring.line_names) if self.mooring else 0
        changes = f"; changed: {', '.join(self.changes)}" if self.changes else ""
        return (
            f"<Model{title}: rotor diameter {self.rotor.diameter:.4g} m, platform mass "
            f"{self.platform.mass / 1e3:.0f} t, {with_count(lines, 'mooring line')}{changes}>"
        )

    def __post_init__(self) -> None:
        """Validate the model, replace a missing wave excitation by zeros, and protect its data."""
        freeze(  # checks the shapes, in which "r" is any common length
            self,
            quadratic_motion=("r", 6),
            quadratic_damping=("r", "r"),
            accelerometer=(3,),
            reference_point=(3,),
            locked_offset=(6,),
        )
        forces = self.forces if isinstance(self.forces, Iterable) else [self.forces]
        object.__setattr__(self, "forces", tuple(forces))

        if problems := list(self._problems()):
            raise ModelError("\n".join(problems))
        require_plausible(
            [
                *validity.platform_errors(self.platform),
                *(() if self.equivalent_structure else validity.turbine_errors(self.structure)),
                *validity.hydro_errors(self.hydro, self.gravity),
                *validity.drag_errors(self.drag, self.quadratic_damping, self.depth),
                *(validity.mooring_errors(self.mooring) if self.mooring else ()),
            ]
        )

        if self.hydro.excitation is None:  # sufficient for natural modes and still water
            zero = np.zeros((2, len(self.hydro.omega), len(PLATFORM_DOFS)), dtype=complex)
            hydro = replace(self.hydro, heading=np.array([-np.pi, np.pi]), excitation=zero)
            object.__setattr__(self, "hydro", hydro)
        read_only(self)  # all results of this model share its arrays

    def __setstate__(self, state: dict[str, Any]) -> None:
        """Protect a deep copy too, whose derived values would not follow a change in place."""
        vars(self).update(state)
        read_only(self)

    def _problems(self) -> Iterator[str]:
        """Yield a message for each value that is missing, not finite or inconsistent."""
        if self.hydro.hydrostatic_stiffness is None:
            yield (
                "the hydrodynamic coefficients hold no hydrostatic stiffness (is the .hst file"
                " missing?)"
            )

        # Every number within these attributes must be finite.
        parts: tuple[str, ...] = (
            "platform",
            "tower",
            "nacelle",
            "rotor",
            "drag",
            "quadratic_damping",
            "dampers",
        )
        parts += ("blade", "drivetrain", "yaw_bearing", "shear", "upflow")
        positions = ("accelerometer", "reference_point", "locked_offset")
        for part in (*parts, *positions, "additional", "controller", "gravity", "air_density"):
            for name, value in leaves(getattr(self, part), part):
                if isinstance(value, float | np.ndarray):
                    # the limits of a controller may be infinite
                    valid = ~np.isnan(value) if part == "controller" else np.isfinite(value)
                    if not valid.all():
                        yield f"{name} must be a finite number"

        if not 0 < self.drivetrain.efficiency <= 1:
            yield (
                f"the gearbox efficiency (GBoxEff) is {self.drivetrain.efficiency:.0%}, "
                "expected above 0 and up to 100%"
            )
        if self.hull and self.base_modes:
            yield "hull and base_modes both make the hull elastic; set one of them to None"
        if self.air_density < 0:
            yield f"air_density is {self.air_density:g} kg/m³; it must not be negative"
        if len(set(self.dofs)) < len(self.dofs):
            yield f"dofs is {self.dofs}; name each degree of freedom once"
        if self.equivalent_structure and self.options.extras.section_heights:
            yield f"TowerSections needs the tower's mass distribution; {NAME_ELASTODYN}"
        needs_controller = any(turbine.uses_controller for turbine in self.turbines)
        if self.controller is not None and not needs_controller:
            yield "the controller would have no effect: turbines holds no ControlledTurbine"
        if self.controller is None and needs_controller:
            yield "a ControlledTurbine needs a controller, but controller is None"
        for force in self.forces:
            yield from force_problems(force)

    def with_value(self, name: str, value: object) -> Model:
        """Return a copy with one value replaced.

        Parameters
        ----------
        name : str
            Attribute names and indices, joined by dots; the name of an input of the files, such as
            "PtfmMass"; or one of the `gains`. "tower.diameter" and
            "tower.wall" are those of the `tower_tube`, and "tower" also takes a `TowerTube`. Mass,
            stiffness, mode shapes and the ballast of a `designed_hull` then follow.
        value : object
            In SI units. A number that replaces an array applies to all of its elements.

        Examples
        --------
        >>> model.with_value("mooring.length", 840.0)  # all lines
        >>> model.with_value("mooring.length.1", 840.0)  # the second line
        """
        if name == "tower" and isinstance(value, TowerTube):
            return self._with_tube(value.refined())
        return self._changed(name, lambda old: value)

    def value(self, name: str) -> Any:
        """Return the value with a name that `with_value` takes; others raise ModelError."""
        self._require_name(name)
        if path := input_path(name):
            part, _, rest = path.partition(".")
            return element(self._as_in_files(part), rest) if rest else getattr(self, part)
        if name.startswith(TUBE_VALUES):
            return element(self.tower_tube, name.removeprefix("tower."))
        return self.gains.get(name, element(self, name))

    def _as_in_files(self, part: str) -> Any:
        """Return an attribute as input files mean it: PtfmMass lacks HydroDyn's ballast."""
        value = getattr(self, part)
        if part == "additional":
            terms = value or ConstantMatrices("additional linear terms", PLATFORM_DOFS)
            ballast = self.source.ballast_stiffness if self.source else 0.0
            return replace(terms, stiffness=terms.stiffness + ballast)
        if self.source is None or (stated := self.source.stated_body(part)) is None:
            return value
        return exchanged(stated, getattr(self.source.original, part), value)

    def _with_input(self, path: str, change: Callable[[Any], Any]) -> Model:
        """Return a copy with a change of the input that has these dotted attributes."""
        part, _, rest = path.partition(".")
        whole, old = getattr(self, part), self._as_in_files(part)
        new = changed(old, rest, change)
        parts: dict[str, Any] = {}
        if part == "platform" and self.hull is not None:
            parts["hull"] = with_base_mass(self.hull, old, new)
        if part == "nacelle":
            new = with_yaw_inertia_of(old, new)
        if part == "mooring":
            new = with_damping_ratios(old, new)
        if isinstance(whole, RigidBody) and old is not whole:
            if min(new.mass, *np.diag(new.inertia)) < -1e-9 * whole.mass:
                raise ValueError("a mass or a moment of inertia cannot be negative")
            new = exchanged(whole, old, new)
        if part == "additional" and self.source:
            new = replace(new, stiffness=new.stiffness - self.source.ballast_stiffness)
        return replace(self, **parts, **{part: new})

    @property
    def tower_tube(self) -> TowerTube:
        """The tube with the mass and stiffness of the tower, and with the study's TowerBsTube."""
        base = self.source.tower_base_tube if self.source else None
        if self.tower.material or base is None or self.source is None:
            return tube_of(self.tower)
        return tube_of(self.tower, material_of(self.source.original.tower, *base))

    def _with_tube(self, tube: TowerTube, *, same_outline: bool = False) -> Model:
        """Return a copy whose tower is a tube; one of the `same_outline` keeps its wind loads."""
        if self.equivalent_structure or self.tower_in_subdyn:
            raise ModelError("a tower from diameter and wall needs the whole tower in ElastoDyn")
        if any(damper.part == "tower" for damper in self.dampers):
            raise ModelError("a tower with a tuned mass damper cannot be replaced; change the deck")
        if abs(tube.height[0] - self.tower.base_height) > _SAME_HEIGHT:
            raise ModelError(
                f"the tower begins at {tube.height[0]:g} m, but the platform carries the tower at"
                f" {self.tower.base_height:g} m (TowerBsHt); give elevations above still water"
            )
        tower = with_tube(self.tower, tube)
        hub_height = replace(self.structure, tower=tower).hub_height
        if (clearance := hub_height - self.rotor.diameter / 2) <= 0:
            raise ModelError(f"the blades reach {-clearance:.1f} m into the water; raise the tower")
        floater = self
        if self.designed_hull is not None:
            load = tower.mass - self.tower.mass
            try:
                floater = self._reballasted(load, load * self.reference_point[:2])
            except ValueError as error:
                size = f"{tower.mass / 1e3:.0f} t and walls of up to {tube.wall.max():.3g} m"
                raise ModelError(f"with a tower of {size}, {error}") from None
        structure = replace(floater.structure, tower=tower)
        tower = tower_on_floater(
            structure, infinite_added_mass(self.hydro), floater._support_stiffness
        )
        aerodynamics = self.aerodynamics
        if aerodynamics is not None and not same_outline:
            aerodynamics = aerodynamics.on_tower(self.tower, tower, tube)
        return replace(floater, tower=tower, aerodynamics=aerodynamics)

    def _reballasted(self, load: float, moment: np.ndarray) -> Model:
        """Return a copy whose designed hull carries a further load; see `BallastedHull`."""
        assert self.designed_hull is not None
        changed = replace(
            self, platform=self.designed_hull.reballasted(self.platform, load, moment)
        )
        # Other compartments may now be slack.
        change = changed._free_surface_stiffness - self._free_surface_stiffness
        if not change.any():
            return changed
        additional = self.additional or additional_contribution(
            np.zeros(6), np.zeros((6, 6)), np.zeros((6, 6)), "free surfaces"
        )
        return replace(
            changed, additional=replace(additional, stiffness=additional.stiffness + change)
        )

    def trimmed_for(self, heading: float) -> Model:
        """Return a copy whose ballast balances the rotor when the wind has a heading [rad].

        A designed hull is otherwise trimmed for wind along +x. Any other model stays as it is.

        Examples
        --------
        >>> model.trimmed_for(0.5)
        """
        if self.designed_hull is None or not heading:
            return self
        turbine = tower_and_top_mass(self.structure)
        overhang = turbine.mass * turbine.forward
        try:
            return self._reballasted(0.0, overhang * (about_axis(heading, 2)[:2, 0] - [1.0, 0.0]))
        except ValueError:  # the user has changed the mass beyond what the tanks hold
            return self

    @property
    def _free_surface_stiffness(self) -> np.ndarray:
        """The stiffness (6, 6) of the slack compartments of a designed hull."""
        if self.designed_hull is None:
            return np.zeros((6, 6))
        return self.designed_hull.free_surface_stiffness(self.platform, self.gravity)

    @property
    def _support_stiffness(self) -> np.ndarray | None:
        """The stiffness (6, 6) of buoyancy and moorings at rest; None for a fixed platform."""
        if self.dofs != ALL_DOFS and not {"surge", "pitch"} & set(self.dofs):
            return None
        stiffness = np.array(self.hydro.hydrostatic_stiffness)
        if self.mooring is not None:
            stiffness += mooring_state(self.mooring, np.zeros(6)).stiffness
        return stiffness + (self.additional.stiffness if self.additional else 0.0)

    def scaled(self, name: str, factor: ArrayLike) -> Model:
        """Return a copy with one value, named as in `with_value`, multiplied by a factor.

        Examples
        --------
        >>> model.scaled("tower.stiffness_fa", 1.2)
        >>> model.scaled("PC_GS_KP", 0.8)
        """
        if not np.issubdtype(np.asarray(factor).dtype, np.number):
            raise TypeError(f"factor is {factor!r}, expected a number or an array of numbers")
        return self._changed(name, lambda old: np.multiply(old, factor))

    def with_ballast(self, mass: float, position: ArrayLike) -> Model:
        """Return a copy with a point mass [kg] added to the platform at a position (3,) [m].

        A negative mass removes ballast. The hydrodynamic coefficients remain those of the original
        draft.

        Examples
        --------
        >>> model.with_ballast(100e3, (0.0, 0.0, -18.0))
        """

        def ballasted(platform: RigidBody) -> RigidBody:
            if np.shape(position) != (3,):
                raise ValueError(f"the ballast position is {position!r}, expected (x, y, z) in m")
            if platform.mass + mass <= 0:
                raise ValueError(f"{-mass:g} kg cannot be removed from {platform.mass:g} kg")
            ballast = RigidBody(mass=mass, centre=np.asarray(position), inertia=np.zeros((3, 3)))
            return joined([platform, ballast])

        return self._changed("platform", ballasted)

    def can_operate(self, operation: Operation) -> bool:
        """Return whether one of `turbines` covers an operating condition."""
        return any(turbine.covers(operation) for turbine in self.turbines)

    @property
    def gains(self) -> dict[str, Any]:
        """The gains of the controller, with the names, signs and units of ROSCO's input file."""
        return {
            name: value / factor
            for name, (path, factor) in rosco_gains(self.drivetrain.gear_ratio).items()
            if (value := element(self.controller, path)) is not None
        }

    def _require_name(self, name: str) -> None:
        """Raise ModelError with a suggestion unless a name is one that `with_value` takes."""
        require_type("name", name, str, 'a text, such as "PtfmMass" or "mooring.length"')
        if input_path(name) or name in rosco_gains(self.drivetrain.gear_ratio):
            return
        if name.startswith(TUBE_VALUES):
            return
        part: Any = self
        words = name.split(".")
        for k, word in enumerate(words):
            if part is None or word.isdigit():  # such errors are those of the value, not the name
                return
            if not hasattr(part, word):
                known = [item.name for item in fields(part)] if is_dataclass(part) else []
                known += ["diameter", "wall"] if part is self.tower else []
                known = [*INPUT_PATHS, *self.gains, *known] if part is self else known
                hint = suggestion(word, known) if known else "its elements are counted from 0"
                owner = ".".join(words[:k]) or "the model"
                raise ModelError(f"{owner} has no value {word!r}; {hint}")
            part = getattr(part, word)

    def with_hydro_loads(self, wanted: bool) -> Model:
        """Return the model with or without the channels of the hydrodynamic loads."""
        if self.options.extras.hydro_loads == wanted:
            return self
        return self.with_value("options.extras.hydro_loads", wanted)

    def with_changes_of(self, other: Model) -> Model:
        """Return a copy with the `changes` that another model has against its own files."""
        if not other.changes:
            return self
        assert other.source is not None
        names_by_part: dict[str, list[str]] = {}
        for name in other.changes:
            names_by_part.setdefault(name.partition(".")[0], []).append(name)

        parts = {}
        for part, names in names_by_part.items():
            value = getattr(self, part)
            if not differences(value, getattr(other.source.original, part)):
                parts[part] = getattr(other, part)
                continue
            # The files of the two models differ in this part, so only single values are taken.
            for name in names:
                new = element(other, name)
                value = changed(value, name.partition(".")[2], lambda _, new=new: new)  # type: ignore[misc]
            parts[part] = value
        return replace(self, **parts)

    def _changed(self, name: str, change: Callable[[Any], Any]) -> Model:
        """Return a copy in which the value `name` is replaced by `change(old value)`.

        `name` is a dotted path of attributes, or one of ROSCO's `gains`; see `with_value`.
        """
        self._require_name(name)
        # A gain of ROSCO stands for an attribute of the controller: attribute = factor × gain.
        if gain := rosco_gains(self.drivetrain.gear_ratio).get(name):
            if name not in self.gains:
                raise ModelError(f"cannot change {name}: the model has no such controller")
            path, factor = gain
            return self._changed(
                f"controller.{path}", lambda old: np.multiply(change(old / factor), factor)
            )
        if name.startswith("source."):
            raise ModelError(f"cannot change {name}: no result depends on the source of a model")
        try:
            if attributes := input_path(name):
                return self._with_input(attributes, change)
            if name.startswith(TUBE_VALUES):
                tube = changed(self.tower_tube, name.removeprefix("tower."), change)
                return self._with_tube(tube, same_outline=name.startswith("tower.wall"))
            return changed(self, name, change)
        except (TypeError, ValueError) as error:
            raise ModelError(f"cannot change {name}: {error}") from None

    @cached_property
    def changes(self) -> tuple[str, ...]:
        """Names of the values that differ from the input files; empty without a source."""
        original = self.source.original if self.source else self
        parts = (item.name for item in fields(Model) if item.name != "source")
        return tuple(
            name
            for part in parts
            for name in differences(getattr(original, part), getattr(self, part), part)
        )

    @property
    def physical_changes(self) -> tuple[str, ...]:
        """The `changes` other than further output channels and inputs, which change no result."""
        of_interface = ("options.extras", "moving_base")
        return tuple(name for name in self.changes if not name.startswith(of_interface))

    @cached_property
    def structure(self) -> TurbineStructure:
        """Platform, tower, nacelle and rotor together."""
        return TurbineStructure(
            platform=self.platform,
            tower=self.tower,
            nacelle=self.nacelle,
            rotor=self.rotor,
            accelerometer=self.accelerometer,
            reference_point=self.reference_point,
            gravity=self.gravity,
            blade=self.blade,
            drivetrain=self.drivetrain,
            yaw_bearing=self.yaw_bearing,
        )

    @cached_property
    def hull_loads(self) -> HullLoads | None:
        """The equations of the modes of an elastic hull; None for a rigid one."""
        if self.hull is None:
            return None
        modes = self.hull.modes_in(self.hydro, self.mooring)
        return HullLoads(modes, modes.body, self.platform, self.options.low_frequency_excitation)

    @property
    def tower_in_subdyn(self) -> bool:
        """Whether `tower` is only the top of the tower, and TwrBsMyt is not at its real base."""
        return bool(self.source and self.source.has_subdyn and self.tower.is_upper_part)

    @property
    def base_moment_channels(self) -> tuple[str, ...]:
        """The fore-aft and side-side moments at the real base of the tower; none if unknown."""
        if self.hull and self.hull.tower:
            return tuple(load.name for load in base_moments(self.hull.tower[-1]))
        return () if self.tower_in_subdyn else ("TwrBsMyt", "TwrBsMxt")

    @property
    def rigid_mass(self) -> np.ndarray:
        """The mass matrix (6, 6) of platform and turbine about the origin, without dampers."""
        turbine = structural_matrices(self.structure, (), np.zeros(0))
        platform, _, _ = platform_matrices(self.platform, self.gravity)
        return platform + mounted(turbine, self.structure.frame()).mass

    @property
    def rigid_stiffness(self) -> np.ndarray:
        """The stiffness (6, 6) of buoyancy and weight about the origin, without moorings."""
        return self.hydro.hydrostatic_stiffness + weight_of(self.rigid_mass, self.gravity)

    @property
    def metacentric_heights(self) -> np.ndarray:
        """GM in roll and pitch [m]; see `metacentric_height`."""
        return np.diag(self._metacentric_tensor)

    @property
    def metacentric_height(self) -> float:
        """GM about the weaker axis [m]: the stiffness of buoyancy and weight at rest over ρ g V.

        The pull of the lines counts as a weight. A designed hull includes its free surfaces.
        """
        return float(np.linalg.eigvalsh(self._metacentric_tensor)[0])

    @property
    def _metacentric_tensor(self) -> np.ndarray:
        tilt = tilt_stiffness(self.rigid_stiffness + self._free_surface_stiffness)
        if self.mooring is not None:
            pull, height = line_pull(self.mooring, mooring_state(self.mooring, np.zeros(6)))
            tilt = tilt - pull * height * np.eye(2)
        return tilt / buoyancy_force(self.hydro)

    def yawed(self, yaw_error: float) -> TurbineStructure:
        """Return the structure with the wind at an angle [rad] to the axis of the nacelle."""
        return replace(self.structure, yaw=-yaw_error)

    @property
    def settings(self) -> Settings:
        """The numerical settings of the study, or the defaults without one."""
        return self.source.study.settings if self.source else Settings()

    @property
    def density(self) -> float:
        """Water density [kg/m³]."""
        return self.hydro.density

    @property
    def depth(self) -> float:
        """Water depth [m]."""
        return self.hydro.depth

    @property
    def froude_scale(self) -> float:
        """Factor on the lengths of a basin model, such as 0.02; 1 at full scale."""
        return froude_scale(self.hydro.length_scale, self.structure.hub_height)

    @property
    def time_scale(self) -> float:
        """Factor on the times and speeds of a basin model: the root of `froude_scale`."""
        return self.froude_scale**0.5

    @property
    def tower_base(self) -> TowerBase | None:
        """How the modes of the hull move the turbine; None for a rigid hull."""
        if self.hull_loads is not None:
            return TowerBase(self.hull_loads.modes.dofs, self.hull_loads.body.base)
        return self.base_modes.base if self.base_modes else None

    @property
    def tower_modes(self) -> tuple[str, ...]:
        """Tower modes among the degrees of freedom."""
        if self.dofs == ALL_DOFS:
            return TOWER_MODES
        return tuple(dof for dof in self.dofs if dof in TOWER_MODES)

    @property
    def closed_loop(self) -> bool:
        """Whether the operating rotor is simulated with a nonlinear controller."""
        return isinstance(self.controller, RotorController)

    @property
    def wind_speeds(self) -> tuple[float, ...]:
        """Wind speeds above zero [m/s] at which the turbine is tabulated, in ascending order."""
        return tuple(sorted({s for turbine in self.turbines for s in turbine.wind_speeds if s > 0}))
