"""A turbine for a new floater, bundled or from a deck; matrices of the DTU 10 MW turbine."""

from __future__ import annotations

from dataclasses import dataclass, replace
from pathlib import Path

import numpy as np

from fowtio.analysis.model import TurbineModel
from fowtio.analysis.turbine.controlled import ControlledTurbine
from fowtio.analysis.turbine.tabulated import TabulatedTurbine
from fowtio.analysis.turbine_point import TurbinePoint
from fowtio.errors import ModelError
from fowtio.formats.deck.aerodyn import aerodynamics_of
from fowtio.formats.deck.deck import Deck, read_deck
from fowtio.formats.deck.masses import with_controls
from fowtio.formats.deck.turbine.elastodyn import read_elastodyn
from fowtio.formats.deck.turbine.servodyn import StructuralControl
from fowtio.formats.openfast.discon import Discon, read_discon
from fowtio.formats.openfast.input import read_input
from fowtio.formats.openfast.rotor_table import read_rotor_table
from fowtio.formats.turbine_table import read_turbine_table
from fowtio.openfast.version5 import refuse_fast7
from fowtio.resources import case_folder
from fowtio.study.rating import deck_rating
from fowtio_model.conventions import PLATFORM_DOFS, TOWER_FORE_AFT
from fowtio_model.reuse import cached_property, shared_results
from fowtio_model.sizing.floater import MooredHull, float_hull
from fowtio_model.sizing.hull import Hull
from fowtio_model.sizing.lines import LineType, spread_mooring
from fowtio_model.turbine.aero.aerodynamics import Aerodynamics
from fowtio_model.turbine.aero.performance import (
    OperatingSchedule,
    RotorPerformance,
    operating_schedule,
    operating_turbine,
    rotor_derivatives,
    rotor_performance,
)
from fowtio_model.turbine.control.controller import RotorController
from fowtio_model.turbine.control.schedule import RotorSchedule
from fowtio_model.turbine.linearisation.table import TurbineTable, turbine_at
from fowtio_model.turbine.structure.blade import BLADE_DOFS
from fowtio_model.turbine.structure.total_mass import TurbineMass, tower_and_top_mass
from fowtio_model.turbine.structure.tower import TOWER_MODES
from fowtio_model.turbine.structure.tube import TowerTube, tube_of, with_tube
from fowtio_model.turbine.structure.turbine import TurbineMatrices, TurbineStructure, mounted

_AIR_DENSITY = 1.225  # kg/m³
_CONTROL_STEP = 0.05  # s; DT of an exported deck, at which OpenFAST calls the controller
_WINDS = np.arange(6.0, 25.01, 0.1)  # m/s
# Diameter and wall [m] of towers whose mass is not that of the usual density (NREL/TP-5000-76773)
_TOWER_BASES = {"iea15mw": (10.0, 0.083)}
MATRICES = "turbine.json"
TURBINES = {
    "nrel5mw": ("oc4_deepcwind", "NREL 5 MW"),
    "dtu10mw": ("dtu10mw", "DTU 10 MW"),
    "iea15mw": ("iea15mw", "IEA 15 MW"),
    "iea22mw": ("iea22mw", "IEA 22 MW"),
}
"""Folder of the reference data, and name, of each turbine."""


@dataclass(frozen=True, eq=False, kw_only=True)
class Turbine:
    """A turbine that comes with fowtio, or that of a deck.

    Attributes
    ----------
    name : str
        A key of TURBINES, or the path of the deck.
    structure : TurbineStructure
        Without the masses of the `dampers`.
    schedule : OperatingSchedule
        Steady operation from 6 to 25 m/s, with the controller's peak shaving.
    efficiency : float
        Electrical over aerodynamic power.
    controller : RotorController, RotorSchedule or None
        A schedule if the deck's controller is unknown. None if matrices give the turbine.
    method : TurbineModel
        Gives the equations of the turbine in operation.
    dofs : tuple of str
        Degrees of freedom of platform and turbine.
    """

    name: str
    title: str
    structure: TurbineStructure
    schedule: OperatingSchedule
    efficiency: float
    rotor: RotorPerformance
    aerodynamics: Aerodynamics
    controller: RotorController | RotorSchedule | None
    method: TurbineModel
    dofs: tuple[str, ...] = (*PLATFORM_DOFS, *TOWER_MODES, *BLADE_DOFS)
    deck: Deck | None = None

    @property
    def dampers(self) -> list[StructuralControl]:
        """The structural controls in blades, nacelle and tower."""
        controls = self.deck.servodyn.controls if self.deck and self.deck.servodyn else ()
        return [control for control in controls if control.part != "platform"]

    @cached_property
    def mass(self) -> TurbineMass:
        """The mass of tower, nacelle and rotor, with its centre."""
        return tower_and_top_mass(with_controls(self.structure, self.dampers))

    @property
    def base_tube(self) -> tuple[float, float]:
        """Diameter and wall [m] at the tower base, known or else from its mass and stiffness."""
        tower = self.structure.tower
        if not tower.material and self.name in _TOWER_BASES:
            return _TOWER_BASES[self.name]
        tube = tube_of(tower)
        return round(float(tube.diameter[0]), 9), round(float(tube.wall[0]), 9)

    def seat_width(self, hull: Hull) -> float:
        """Return the largest diameter [m] of its tower that the member below it supports."""
        structure = self.structure
        return hull.seat_width(
            np.append(structure.reference_point[:2], structure.tower.base_height)
        )

    def mounted(self, base: np.ndarray, tube: TowerTube | None = None) -> Turbine:
        """Return the turbine with its tower base at a point (3,) [m], and with another tower."""
        old = self.structure.tower
        x, y, z = base.tolist()
        if tube is None and (x, y, z) == (0, 0, old.base_height):
            return self
        tower = replace(old, base_height=z, top_height=z + old.length)
        tower = with_tube(tower, tube.refined()) if tube else tower
        return replace(
            self,
            structure=replace(self.structure, tower=tower, reference_point=np.array([x, y, 0.0])),
            aerodynamics=self.aerodynamics.on_tower(old, tower, tube),
        )

    @property
    def thrust(self) -> float:
        """Maximum thrust [N]."""
        return float(self.schedule.thrust.max())

    @property
    def rated_wind(self) -> float:
        """Wind speed of the maximum thrust [m/s]."""
        return float(self.schedule.wind_speed[np.argmax(self.schedule.thrust)])

    @cached_property
    def in_wind(self) -> list[TurbineMatrices]:
        """The turbine in steady operation, without its tower's bending, at winds 1 m/s apart."""
        schedule = self.schedule
        columns = (schedule.wind_speed, schedule.rotor_speed, schedule.pitch)
        # The schedule has steps of 0.1 m/s.
        points = zip(*(column[::10] for column in columns), strict=True)
        rotors = (rotor_derivatives(self.rotor, *map(float, point)) for point in points)
        frame = self.structure.frame()
        return [mounted(operating_turbine(self.structure, (), rotor), frame) for rotor in rotors]


def read_turbine(name: str | Path) -> Turbine:
    """Return a turbine that comes with fowtio, or that of the primary file (.fst) of a deck.

    Raises
    ------
    ModelError
        There is no such turbine, or the deck lacks its aerodynamics or its control.
    FormatError
        A file of the deck cannot be read.
    """
    if name in TURBINES:
        return _bundled_turbine(name)
    if not Path(name).is_file():
        raise ModelError(
            f"no turbine {str(name)!r}; name the primary file (.fst) of a deck, or one of"
            f" {', '.join(TURBINES)}"
        )
    try:
        return _deck_turbine(read_deck(name, floater=False))
    except ValueError as error:
        raise ModelError(f"{name}: {error}") from None


def _deck_turbine(deck: Deck) -> Turbine:
    """Return the turbine of a deck; raise ValueError if it cannot operate on a new floater."""
    refuse_fast7(deck.path)
    if deck.blades is None:
        raise ValueError(
            "a new deck needs the files of AeroDyn 15 with their blade data (AeroFile)"
        )
    if deck.servodyn is None:
        raise ValueError("the turbine has no control; set CompServo to 1 and name ServoDyn's file")
    structure = replace(deck.elastodyn.own_structure, reference_point=np.zeros(3))
    aerodynamics = deck.read_aerodynamics()
    rotor = aerodynamics.performance(structure.rotor, deck.air_density)

    controller: RotorController | RotorSchedule
    if (discon := deck.library_controller) and discon.controller.pitch:
        controller, schedule = discon.controller, _schedule(discon, rotor)
        efficiency = controller.torque.efficiency
    elif rating := deck_rating(deck):
        controller = RotorSchedule(rated_power=rating.power, rated_speed=rating.speed)
        schedule = operating_schedule(
            rotor, _WINDS, rated_power=rating.power, rated_speed=rating.speed, minimum_speed=0.0
        )
        efficiency = read_input(deck.servodyn.path).number("GenEff", 100.0) / 100
    else:
        raise ValueError(
            "fowtio cannot read the controller, and the deck does not state its rating; name"
            " ROSCO's input as DLL_InFile, or give VS_RtGnSp and VS_RtTq in ServoDyn's file"
        )
    return Turbine(
        name=str(deck.path),
        title=f"Turbine of {deck.path.name}",
        structure=structure,
        schedule=schedule,
        efficiency=efficiency,
        rotor=rotor,
        aerodynamics=aerodynamics,
        controller=controller,
        method=ControlledTurbine(),
        dofs=(
            *PLATFORM_DOFS,
            *TOWER_MODES,
            *(d for d in deck.elastodyn.rotor_dofs if d in BLADE_DOFS),
        ),
        deck=deck,
    )


@shared_results(128)
def _bundled_turbine(name: str) -> Turbine:
    case, title = TURBINES[name]
    folder = case_folder(case) / "input"
    structure = read_elastodyn(folder / "ElastoDyn.dat").structure
    discon = read_discon(folder / "DISCON.IN")
    assert discon.performance_file is not None  # true of the bundled controllers
    table = read_rotor_table(discon.performance_file)
    rotor = rotor_performance(table, structure.rotor.diameter / 2, _AIR_DENSITY)
    hub_radius = read_input(folder / "ElastoDyn.dat").number("HubRad")
    return Turbine(
        name=name,
        structure=structure,
        title=title,
        schedule=_schedule(discon, rotor),
        efficiency=discon.controller.torque.efficiency,
        rotor=rotor,
        aerodynamics=aerodynamics_of(read_input(folder / "AeroDyn.dat"), hub_radius),
        controller=discon.controller,
        method=ControlledTurbine(table=table, control_step=_CONTROL_STEP),
    )


def _schedule(discon: Discon, rotor: RotorPerformance) -> OperatingSchedule:
    """Return the steady operation of a controller and its rotor."""
    torque, pitch = discon.controller.torque, discon.controller.pitch
    assert pitch is not None
    schedule = operating_schedule(
        rotor,
        _WINDS,
        rated_power=torque.rated_power / torque.efficiency,
        rated_speed=torque.rated_speed,
        minimum_speed=torque.minimum_speed,
        fine_pitch=pitch.fine,
    )
    if not len(pitch.minimum_wind):
        return schedule

    # Peak shaving sets a minimum pitch at each wind speed, which changes power and thrust.
    wind = schedule.wind_speed
    tip_speed_ratio = schedule.rotor_speed * rotor.radius / schedule.wind_speed
    minimum = np.interp(wind, pitch.minimum_wind, pitch.minimum_pitch)
    shaved = np.maximum(schedule.pitch, minimum)
    force = rotor.pressure_area * wind**2  # ρ A U² / 2; power is this times U λ Cq
    return replace(
        schedule,
        pitch=shaved,
        power=force * wind * tip_speed_ratio * rotor.torque_spline.ev(tip_speed_ratio, shaved),
        thrust=force * rotor.thrust_spline.ev(tip_speed_ratio, shaved),
    )


def turbine_folder() -> Path:
    """Return the folder of the 10 MW turbine's data."""
    return case_folder("dtu10mw")


@shared_results(1)
def _table() -> TurbineTable:
    """Return the matrices of the DTU 10 MW turbine at all its operating points."""
    return read_turbine_table(turbine_folder() / MATRICES)


@shared_results(128)
def tabulated_turbine(gravity: float) -> Turbine:
    """Return the DTU 10 MW turbine as the source thesis has it: by matrices with one tower mode."""
    turbine = read_turbine("dtu10mw")
    method = TabulatedTurbine(
        points=tuple(TurbinePoint(matrices=matrices) for matrices in _table().turbines),
        structure=replace(turbine.structure, gravity=gravity),
        aerodynamics=turbine.aerodynamics,
    )
    return replace(turbine, controller=None, method=method, dofs=(*PLATFORM_DOFS, TOWER_FORE_AFT))


@shared_results(128)
def ten_megawatt(wind_speed: float = 0.0) -> TurbineMatrices:
    """Return the DTU 10 MW turbine at a wind speed, with rigid blades and constant rotor speed.

    Between operating points, one for every whole m/s, matrices are interpolated linearly. Between
    11 and 12 m/s, about rated, the blades start to pitch and the turbine changes most.

    Parameters
    ----------
    wind_speed : float
        At hub height [m/s]: 0 (parked) or 4 to 25.

    Raises
    ------
    ModelError
        For another wind speed.
    """
    try:
        return turbine_at(_table(), wind_speed)
    except ValueError as error:
        raise ModelError(str(error)) from None


def turbine_mass(turbine: TurbineMatrices) -> TurbineMass:
    """Return the mass of a turbine and its centre, from the mass matrix."""
    mass = float(turbine.mass[0, 0])
    return TurbineMass(mass=mass, height=float(turbine.mass[0, 4] / mass))


def ten_megawatt_floater(
    hull: Hull, anchor_radius: float, length: float, *, line: LineType, depth: float, **water: float
) -> MooredHull:
    """Return a hull on a `spread_mooring` under the DTU 10 MW turbine.

    Raises
    ------
    ModelError
        If the hull cannot float upright or the lines do not reach their anchors.
    """
    try:
        mooring = spread_mooring(
            hull.fairleads, anchor_radius, length, line=line, depth=depth, **water
        )
        return float_hull(hull, turbine_mass(ten_megawatt(0.0)), mooring)
    except ValueError as error:
        raise ModelError(str(error)) from None
