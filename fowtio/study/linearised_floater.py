"""The values of a study that only linearisations of the whole floater give.

Such files contain the hull, the moorings and HydroDyn's additional matrices. What remains without
the study's hull and moorings is AddCLin and AddBLin, and the vertical balance gives the displaced
volume or corrects the mass.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from itertools import pairwise

import numpy as np
import scipy

from fowtio.alerts import Alert
from fowtio.analysis.model import Model
from fowtio.errors import FowtioError
from fowtio.study.building.model import read_model
from fowtio.study.building.parts import missing_inputs, study_modules, study_mooring, study_turbine
from fowtio.study.estimates import Sourced, platform_of_linearisations, reference_of_linearisations
from fowtio.study.study_file import Study
from fowtio.study.turbine.lin_deck import model_parts
from fowtio.study.turbine.lin_files import LinFiles, motion_alerts
from fowtio.study.turbine.linearised.additional import (
    additional_damping,
    additional_stiffness,
    stated_stiffness,
)
from fowtio.study.turbine.linearised.counterpart import Counterpart
from fowtio.study.turbine.linearised.masses import Candidates
from fowtio.study.turbine.linearised.system import LinearisedSystem, linearised_system
from fowtio.study.turbine.linearised.turbine import LinearisedTurbine
from fowtio.study.turbine.structure import ROUNDING, mass_reference
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.mooring.system import MooringSystem, mooring_forces

_SURGE, _HEAVE = 0, 2
_DEPTHS = np.geomspace(10.0, 4000.0, 64)  # m, among which the depth of the files is sought
_SAME_STIFFNESS = 0.05  # in surge, of moorings with the same tensions
_OTHER_HULL = 0.2  # of the stiffness in heave
_MASS_ROUNDING = 2 * ROUNDING  # of a mass matrix with four digits, less the added mass
_DRAG_NOTE = (
    "AddBLin is taken from the .lin files; keep it when you add the hull's drag. If the linearised"
    " hull had drag, AddBLin is too large, because it includes a linear part of that drag"
)


def linearised_floater(
    study: Study, files: Sequence[LinFiles], *, adjusts_mass: bool
) -> tuple[dict[str, Sourced], list[str | Alert]]:
    """Return values of a study by their keys, and notes on them; none if the files do not tell.

    `adjusts_mass` says that the platform mass of the study has only the digits of the files.
    """
    moored = [row for row in files if row.has_mooring_module and row.links("HydroDyn")]
    if not (moored and study.parts.mooring):
        return {}, []
    # The calmest files separate the floater best from the turbine. Of the others, only those that
    # give a missing mass matrix take part, so that no further file can spoil the result.
    calmest = min(moored, key=lambda row: row.entry.wind_speed)
    reference = calmest if study.parts.elastodyn else mass_reference([calmest])
    rows = list(dict.fromkeys([calmest, reference or mass_reference(files) or calmest]))
    study = replace(study, linearisations=tuple(row.entry for row in rows))

    reasons = []
    for trial in _descriptions(study, calmest):
        missing = {problem.text.split()[0] for problem in missing_inputs(trial, rows)}
        if missing <= {"WtrDpth", "HydroVolume"}:
            try:
                return _values(trial, rows, "HydroVolume" not in missing, adjusts_mass)
            except (FowtioError, ValueError) as error:
                reasons.append(error)
    if study.parts.hydrodyn or not reasons:
        return {}, []
    return {}, [
        f"water depth, displaced volume, AddCLin and AddBLin are not taken from {calmest.name};"
        f" give AddCLin and AddBLin if the platform has any. The reason is: {reasons[0]}"
    ]


def _descriptions(study: Study, row: LinFiles) -> Iterator[Study]:
    """Yield the study, and then the same hull with the platform and turbine of the files `row`.

    ElastoDyn's file may be that of another tower, which changes neither depth nor volume.
    """
    yield study
    if study.parts.elastodyn is None or not (study.hydro or study.parts.hydrodyn):
        return
    modules = study_modules(study)
    point = reference_of_linearisations([row], modules.hydrodyn)
    position = point.value if point else np.zeros(3)
    if platform := platform_of_linearisations([row], None, position, modules.gravity):
        parts = replace(
            study.parts,
            elastodyn=None,
            subdyn=None,
            aerodyn=None,
            servodyn=None,
            platform_mass=platform.value.mass,
            platform_centre=platform.value.centre,
            platform_inertia=platform.value.inertia,
        )
        yield replace(study, parts=parts, geometry={"reference_point": position})


def _values(
    study: Study, files: Sequence[LinFiles], has_volume: bool, adjusts_mass: bool
) -> tuple[dict[str, Sourced], list[str | Alert]]:
    """Return the results of `linearised_floater` from the first `files`, or raise ValueError."""
    values: dict[str, Sourced] = {}
    notes: list[str | Alert] = []
    row, modules = files[0], study_modules(study)
    if not has_volume:  # a first guess, which the balance corrects
        platform = modules.elastodyn.structure.platform.mass if modules.elastodyn else 0.0
        study = _with_volume(study, (study.parts.platform_mass or platform) / modules.density)
    if study.hydro and not study.parts.hydrodyn:
        # The files measure the whole stiffness, so fowtio need not judge what the file includes.
        study = replace(study, hydro_stiffness="buoyancy")
        values["hydro_stiffness"] = Sourced("buoyancy", f"the stiffness of {row.name}")
    hull = _hull(study)
    system = _system(study, files, row, hull)

    depth, is_depth_stated = modules.depth, bool(np.isfinite(modules.depth))
    is_depth_known = is_depth_stated
    if not is_depth_stated and _are_off_the_seabed(study, system, hull):
        depth, is_depth_stated, is_depth_known = _DEPTHS[-1], True, True  # any depth serves
    elif not is_depth_stated:
        depth, is_depth_known = _linearised_depth(study, system, hull)
        source = f"the tensions in {row.name}, with which its stiffness in surge agrees"
        values |= {"depth": Sourced(depth, source)} if is_depth_known else {}
        notes += [] if is_depth_known else [f"{row.name} suggests a depth of about {depth:.0f} m"]
    mooring = _mooring_at(study, depth)
    both = Counterpart(system, replace(hull, mooring=mooring))

    balance = f"the vertical balance of {row.name}"
    excess_mass = both.missing_lift / hull.gravity
    is_balanced = is_depth_known and np.isfinite(excess_mass)
    if not has_volume:
        volume = (hull.hydro.volume or 0.0) + excess_mass / hull.density
        values |= {"hydro_volume": Sourced((round(volume, 2),), balance)} if is_balanced else {}
        hull = _hull(_with_volume(study, volume)) if np.isfinite(volume) else hull
        both = Counterpart(system, replace(hull, mooring=mooring))
    elif adjusts_mass and is_balanced:
        mass = float(np.round(hull.platform.mass - excess_mass))
        is_rounding = abs(excess_mass) < _MASS_ROUNDING * both.of_model.mass[_SURGE, _SURGE]
        values |= {"platform_mass": Sourced(mass, balance)} if is_rounding else {}

    if not study.parts.hydrodyn:  # which has the additional matrices
        values |= dict(_additional_matrices(both, is_depth_stated and both.has_same_tensions))
        notes += _limits(row, both, has_damping="damping" in values)
    return values, notes


def _limits(row: LinFiles, both: Counterpart, *, has_damping: bool) -> Iterator[str | Alert]:
    """Yield what the files leave open about AddCLin and AddBLin."""
    system = both.system
    if system.distorted_by == "members":
        yield row.warning(
            "members",
            "Wave loads and natural periods may be wrong, because the study lacks the members with"
            " ballast or added mass that the linearised hull has.",
            "Add HydroDyn's file.",
        )
    if system.body_stiffness is not None:  # the load inputs of HydroDyn give both
        return
    if has_damping:
        yield _DRAG_NOTE
        yield from motion_alerts(row, both.model.structure.hub_height)
    if system.lines == "MoorDyn":
        yield "AddCLin lacks any springs that are as soft as the lines; LinInputs 2 would give them"
    is_unknown = np.isin(PLATFORM_DOFS, both.model.dofs) & ~(
        system.free[:6] & system.has_known_load
    )
    if unknown := ", ".join(np.array(PLATFORM_DOFS)[is_unknown]):
        yield row.warning(
            "unknown_matrices",
            f"The study may lack springs and dampers (AddCLin, AddBLin) in {unknown}. The files"
            " have these motions locked, or in wind without their tower-base loads.",
            "Add HydroDyn's file or a linearisation of all motions at 0 m/s, or both matrices.",
        )


def _with_volume(study: Study, volume: float) -> Study:
    if not volume > 0:
        raise ValueError("the files do not give the displaced volume")
    return replace(study, hydro_options=study.hydro_options | {"volume": (volume,)})


def _unmoored(study: Study) -> Study:
    """Return the study of the hull alone, in which any depth serves and AddCLin holds nothing."""
    modules = study_modules(study)
    parts = replace(
        study.parts,
        depth=min(modules.depth, _DEPTHS[-1]),
        stiffness=modules.hydrodyn.stiffness if modules.hydrodyn else np.zeros((6, 6)),
        mooring=None,
        controller=None,
        aerodyn=None,
        inflowwind=None,
    )
    # Without ElastoDyn's file, the linearisations must give the turbine's mass.
    entries = () if modules.elastodyn else study.linearisations
    return replace(study, parts=parts, linearisations=entries, thrust_table=None)


def _hull(study: Study) -> Model:
    return read_model(_unmoored(study))


def _system(
    study: Study, files: Sequence[LinFiles], row: LinFiles, hull: Model
) -> LinearisedSystem:
    """Return the system in the files `row`; raise ValueError unless it has the hull's mass."""
    unmoored = _unmoored(study)
    known = study_turbine(unmoored, study_modules(unmoored), files, hull.hydro)
    linearised = LinearisedTurbine(row, Candidates(known, partial(model_parts, hull)))
    if not linearised.masses.has_study_floater:
        raise ValueError(
            "the masses in the files are not those of the study's platform and turbine; if the"
            " hull has ballast or members in HydroDyn's file, add that file"
        )
    if linearised.masses.derivatives.mean_acceleration is None:
        raise ValueError("the files lack the accelerations of their operating point")
    return linearised_system(linearised, known)


def _mooring_at(study: Study, depth: float) -> MooringSystem:
    mooring = study_mooring(study, None, replace(study_modules(study), depth=depth))
    assert mooring is not None
    return mooring


def _are_off_the_seabed(study: Study, system: LinearisedSystem, hull: Model) -> bool:
    """Return whether the lines have the linearised tensions in any depth, as in a basin."""
    with suppress(FowtioError, ValueError):  # anchors on the seabed are then out of reach
        mooring = _mooring_at(study, _DEPTHS[-1])
        return Counterpart(system, replace(hull, mooring=mooring)).has_same_tensions
    return False


def _linearised_depth(study: Study, system: LinearisedSystem, hull: Model) -> tuple[float, bool]:
    """Return the water depth [m] of linearised moorings, and whether two findings agree on it.

    The tensions among the outputs give the depth to their digits. Without them, the stiffness in
    surge gives it well enough to separate the moorings from AddCLin. Raises ValueError if no depth
    gives these values.
    """

    def stiffness_error(depth: float) -> float:
        both = Counterpart(system, replace(hull, mooring=_mooring_at(study, depth)))
        springs = 0.0 if (stated := stated_stiffness(both)) is None else stated[_SURGE, _SURGE]
        excess = both.excess.stiffness[_SURGE, _SURGE] - springs
        return -excess / both.of_files.stiffness[_SURGE, _SURGE]

    def tension_error(depth: float) -> float:
        found = mooring_forces(_mooring_at(study, depth), system.offset).fairlead_tension
        return sum(found[k] - tension for k, tension in system.tensions.items() if k < len(found))

    if not system.tensions:
        return _root(stiffness_error), False
    depth = _root(tension_error)
    # The fewest decimals that give the tensions are kept; a tendon needs millimetres.
    noise = 2 * ROUNDING * sum(system.tensions.values())
    depth = next((d for n in range(4) if abs(tension_error(d := round(depth, n))) < noise), depth)
    return depth, system.lines == "MoorDyn" or abs(stiffness_error(depth)) < _SAME_STIFFNESS


def _root(error: Callable[[float], float]) -> float:
    """Return the least depth [m] at which an error of the moorings vanishes; raise ValueError."""

    def errors() -> Iterator[tuple[float, float]]:
        for depth in _DEPTHS:
            with suppress(FowtioError, ValueError):  # the lines are too short or too long for it
                yield depth, error(depth)

    for (shallow, first), (deep, second) in pairwise(errors()):
        if first < 0 <= second:
            return scipy.optimize.brentq(error, shallow, deep, xtol=1e-4)
    raise ValueError("the moorings are not the linearised ones at any depth")


def _additional_matrices(both: Counterpart, has_same_lines: bool) -> Iterator[tuple[str, Sourced]]:
    """Yield the keys and values of AddCLin and AddBLin unless they are zero; raise ValueError."""
    name = both.system.name
    stiffness = additional_stiffness(both, has_same_lines=has_same_lines)
    # Another stiffness in heave means another hull or mass, such as ballast that only HydroDyn has.
    if abs(stiffness[_HEAVE, _HEAVE]) > _OTHER_HULL * both.of_model.stiffness[_HEAVE, _HEAVE]:
        raise ValueError("the files have another stiffness in heave than the study's floater")
    if stiffness.any():
        source = f"the stiffness of {name}, less turbine, hydrostatics and moorings"
        yield "stiffness", Sourced(stiffness, source)
    if (damping := additional_damping(both)).any():
        yield "damping", Sourced(damping, f"the damping of {name}, less the turbine's")
