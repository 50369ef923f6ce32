"""From an optimisation study to what designs are judged by: turbine at every state, spectra,
coefficients, costs, the reference.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any

import numpy as np

from fowtio.analysis.turbine.turbulence import with_gradients
from fowtio.analysis.wind import turbulent_wind
from fowtio.errors import ModelError
from fowtio.floater.bem.database import read_database
from fowtio.floater.references import OC4_SURGE_STIFFNESS
from fowtio.floater.turbine import read_turbine, ten_megawatt, ten_megawatt_structure, turbine_mass
from fowtio.formats.hydro.read import read_hydro
from fowtio.lifetime.fatigue.study import equal_tube
from fowtio.resources import case_folder
from fowtio.study.case import Options
from fowtio.study.load_cases import LoadCase
from fowtio.study.optimisation import OptimisationStudy
from model.conventions import PLATFORM_DOFS
from model.design.energy import PowerCurve
from model.design.evaluate import Batch, CostRules, DesignBasis, DesignState, FatigueRules
from model.design.hull import OC4, upscaled
from model.design.moored import length_for_stiffness, straight_distance
from model.design.space import DIMENSIONS, DesignSpace
from model.dynamics.excitation import input_spectra
from model.hydro.coefficients import HydroCoefficients, excitation_at, radiation_at
from model.hydro.database import HydroBatch
from model.loads.fatigue import TubeSection
from model.loads.sn_curves import sn_curve, thickness_factor, weld_concentration
from model.structure.tower import TOWER_MODES
from model.structure.turbine import TurbineStructure, tower_top_motion

CONCRETE = 2400.0  # kg/m3
REFERENCE_HYDRO = ("semi_10mw", "input/hydro/semi_10mw")


@dataclass(frozen=True, eq=False, kw_only=True)
class Reference:
    """The design that others are compared with.

    Attributes
    ----------
    design : (d,) array
        Its dimensions.
    batch : Batch or HullDesign
        With this design alone.
    """

    design: np.ndarray
    batch: Any


def study_basis(study: OptimisationStudy) -> DesignBasis:
    """Return what all designs of a study have in common.

    Raises
    ------
    ModelError
        For states or a hull that the turbine or the coefficients do not cover.
    """
    structure = ten_megawatt_structure()
    omega = 2 * np.pi * np.concatenate([np.geomspace(b.low, b.high, b.count) for b in study.bands])
    states = tuple(
        design_state(s, structure, omega, study.shares.get(s.name, 0.0)) for s in study.states
    )
    cost = study.cost
    if cost.plate_diameter is not None or cost.hull.get("columns", 3) != 3:
        raise ModelError(
            f"{study.path}: designs have three columns on heave plates of twice their diameter; "
            "leave NColumns and PlateDiameter of the cost file at DEFAULT"
        )
    try:
        fatigue = _fatigue(study, structure)
    except ValueError as error:
        raise ModelError(f"{study.path}: {error}") from None
    return DesignBasis(
        omega=omega,
        states=states,
        depth=cost.depth,
        tower_base=structure.tower.base_height,
        nacelle_motion=_nacelle(structure),
        line=cost.line,
        turbine_mass=turbine_mass(ten_megawatt(0.0)),
        database=read_database(study.database) if study.database else read_database(),
        hull=cost.hull,
        cost=cost_rules(study),
        fatigue=fatigue,
        duration=study.duration,
        drag_model=study.drag_model,
        line_dynamics=study.line_dynamics,
        density=cost.density,
        gravity=cost.gravity,
    )


def design_state(entry: LoadCase, structure: TurbineStructure, omega, share: float) -> DesignState:
    """Return a state of a study with the 10 MW turbine at its wind speed and the spectra on
    frequencies omega (n) [rad/s].
    """
    if len(entry.seas) > 1 or entry.sea.spreading is not None:
        raise ModelError(
            f"state {entry.name!r}: designs are judged in one long-crested sea a state"
        )
    if entry.parked is not None or entry.wind_heading or entry.current is not None:
        raise ModelError(
            f"state {entry.name!r}: parametric semisubmersibles are judged in operation with wind "
            "along +x and without current; give a HullFile for other load cases"
        )
    turbine, rotor, wind = ten_megawatt(entry.wind_speed), None, None
    if entry.wind_speed > 0:
        turbine, rotor = with_gradients(turbine, structure, entry.wind_speed)
        wind = turbulent_wind(entry, structure, Options())
    spectra = input_spectra(omega, entry.seas, wind, rotor=rotor)
    return DesignState(name=entry.name, turbine=turbine, spectra=spectra, share=share)


def _nacelle(structure: TurbineStructure) -> np.ndarray:
    """Return the acceleration of the nacelle's accelerometer along the shaft per unit of platform
    motions and tower mode (7).
    """
    dofs = PLATFORM_DOFS + TOWER_MODES[:1]
    motion = tower_top_motion(structure, dofs, structure.accelerometer)
    return np.array([np.cos(structure.rotor.tilt), 0.0, np.sin(structure.rotor.tilt)]) @ motion[:3]


def cost_rules(study: OptimisationStudy) -> CostRules:
    """Return the rules of the cost of a study's designs."""
    cost = study.cost
    return CostRules(
        state=study.cost_state,
        prices=cost.prices,
        layout=cost.layout,
        line=cost.line_kind,
        anchor=cost.anchor,
        soil=cost.soil,
        safety=cost.safety,
        finance=cost.finance,
        power=_power_curve(study.turbine),
    )


def _power_curve(name: str) -> PowerCurve:
    """Return the electrical power of a turbine in steady operation."""
    turbine = read_turbine(name)
    power = turbine.efficiency * turbine.schedule.power
    return PowerCurve(wind_speed=turbine.schedule.wind_speed, power=power)


def _fatigue(study: OptimisationStudy, structure: TurbineStructure) -> FatigueRules:
    """Return the rules of fatigue, for the tower base of the study or that of the deck."""
    section = (
        TubeSection(diameter=study.section[0], thickness=study.section[1])
        if study.section
        else equal_tube(structure.tower)
    )
    curve = sn_curve(study.detail, study.environment)
    factor = weld_concentration(
        section.thickness, section.diameter, section.thickness
    ) * thickness_factor(curve, section.thickness)
    return FatigueRules(
        curve=curve, modulus=section.modulus, factor=float(factor), years=study.years
    )


def reference_design(study: OptimisationStudy, basis: DesignBasis) -> Reference:
    """Return the OC4 platform scaled to 10 MW on the lines of a study.

    Lengths times the square root of two, with the walls of OC4 (60, 30 and 17.5 mm). Lines without
    a length in the study have the surge stiffness of OC4, 70.8 kN/m. The coefficients include
    pontoons and braces, in 200 m of water.

    Raises
    ------
    ModelError
        When the lines do not reach.
    """
    central = basis.hulls(1.0, 1.0, 1.0).central_diameter
    hull = replace(upscaled(OC4, 2.0, central_diameter=central), ballast_density=CONCRETE)
    anchor, length = study.reference
    if length is None:
        length = float(
            length_for_stiffness(
                hull, anchor, OC4_SURGE_STIFFNESS, line=basis.line, depth=basis.depth
            )
        )
    if not length > straight_distance(hull, anchor, basis.depth):
        raise ModelError(
            f"{study.path}: lines of {length:g} m do not reach the reference from an anchor radius "
            f"of {anchor:g} m"
        )
    moored = basis.moor(hull[None], np.array([anchor]), np.array([length]))
    folder, stem = REFERENCE_HYDRO
    hydro = on_grid(read_hydro(case_folder(folder) / stem), basis.omega)
    design = np.array([float(hull.diameter), float(hull.radius), float(hull.draft), anchor, length])
    return Reference(design=design, batch=Batch(basis, moored, hydro))


def on_grid(hydro: HydroCoefficients, omega, heading: float = 0.0) -> HydroBatch:
    """Return the coefficients of one hull on frequencies (n,) [rad/s] at a heading [rad]."""
    added, damping = radiation_at(hydro, omega)
    force = excitation_at(hydro, omega, np.array([heading]), low_frequency="hydrostatic")
    return HydroBatch(
        omega=omega,
        heading=np.array([heading]),
        added_mass=added[None],
        radiation_damping=damping[None],
        added_mass_zero=hydro.added_mass_zero[None],
        added_mass_infinite=hydro.added_mass_infinite[None],
        excitation=force[None],
    )


def design_space(
    study: OptimisationStudy, name: str, basis: DesignBasis, reference: Reference
) -> DesignSpace:
    """Return a space of the study.

    Dimensions that it does not vary follow the reference: the same anchor radius, and the line
    length of equal surge stiffness at rest.

    Raises
    ------
    ModelError
        When it lacks a dimension of the hull.
    """
    variables = study.spaces[name]
    varied = {v.name for v in variables}
    missing = [d for d in DIMENSIONS[:3] if d not in varied]
    if missing:
        raise ModelError(
            f"{study.path}: space {name!r} lacks {', '.join(missing)}; give equal bounds to hold a "
            "dimension"
        )
    fixed = {} if "anchor_radius" in varied else {"anchor_radius": float(reference.design[3])}
    rule = None
    if "line_length" not in varied:
        stiffness = float(reference.batch.population.at_rest.stiffness[0, 0, 0])

        def rule(designs):
            return length_for_stiffness(
                basis.hulls(*designs[:, :3].T),
                designs[:, 3],
                stiffness,
                line=basis.line,
                depth=basis.depth,
            )

    return DesignSpace(variables=variables, fixed=fixed, length_rule=rule)


def shortfall(basis: DesignBasis, designs: np.ndarray) -> np.ndarray:
    """Return how much too short the lines of designs (N, 5) are, over the straight distance.

    Zero (N,) where they reach.
    """
    straight = straight_distance(basis.hulls(*designs[:, :3].T), designs[:, 3], basis.depth)
    length = np.nan_to_num(designs[:, 4], nan=0.0)
    return np.maximum(0.0, 1.0005 - length / straight)
