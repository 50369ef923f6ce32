"""The changes that are tried: parts of the model that can be switched, and conditions."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import product
from math import remainder, tau
from pathlib import Path

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.results import CaseSolution
from fowtio.analysis.turbine.selection import is_aeroelastic, turbine_table
from fowtio.analysis.wind import shear_exponent, turbulence_intensity
from fowtio.formats.openfast.edit import relative_path
from fowtio.formats.text import find_paths
from fowtio.study.building.source import source_of
from fowtio.study.load_cases import STILL, TURBULENCE_CLASSES
from fowtio.study.schemas.schema import entries
from fowtio.study.study_file import Options, Study
from fowtio.study.turbine.blade_data import dynamic_inflow
from fowtio.validation.criteria import CONTROLLER, HULL, MOORINGS, MOTIONS, ROTOR, TOWER
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.environment.current import Current, current_velocity
from fowtio_model.loads.channels import MOTION_CHANNELS
from fowtio_model.turbine.aero.aerodynamics import Parked
from fowtio_model.turbine.structure.blade import BLADE_DOFS
from fowtio_model.turbine.structure.tower import TOWER_MODES

_COEFFICIENT_SUFFIXES = (".1", ".nc", ".ah1", ".lis")
_DRIFT_PATTERNS = ("*.12d", "*.11d", "*.10d", "*.qtf", "*.9", "*.8")  # the most complete first
_SEAS_OF_HS = ("jonswap", "pierson_moskowitz")
_SPREADING = 4.0  # exponent s, usual for a wind sea (DNV-RP-C205)
_OF_WIND = ("turbulence", "yaw error", "wind direction", "wind shear")
OF_THE_WATER = (
    *("second-order wave forces", "drag above still water", "line dynamics"),
    *("current", "wave heading", "wave spreading", "wave height"),
)
"""The subjects whose trials share the turbine and its simulation."""
TYPICAL_SUBJECTS = {
    MOTIONS: (
        *("second-order wave forces", "free motions of the platform", "drag above still water"),
        *(
            "tower drag",
            "line dynamics",
            "current",
            "wave heading",
            "wave spreading",
            "wave height",
        ),
    ),
    TOWER: (
        *("flexibility of the tower", "flexibility of the turbine", "flexibility of the blades"),
        *("elasticity of the hull", "tower drag", *_OF_WIND),
    ),
    MOORINGS: ("line dynamics", "second-order wave forces", "drag above still water", "current"),
    ROTOR: (
        *("flexibility of the blades", "flexibility of the turbine", "dynamic inflow"),
        *("rotor state", "blade pitch", *_OF_WIND),
    ),
    CONTROLLER: ("dynamic inflow", "flexibility of the blades", *_OF_WIND),
    HULL: ("elasticity of the hull", "wave heading", "wave spreading"),
}
"""The subjects that are tried first if a group of channels fails."""


@dataclass(frozen=True, eq=False, kw_only=True)
class StudyChange:
    """One change of a study.

    Attributes
    ----------
    subject : str
        What is changed, such as "yaw error".
    setting : str
        The line of the study that makes the change, or the cells of its row in LOAD CASES.
    study : Study or None
        The changed study; None if only the load case changes.
    fitted : int
        How many numbers of the setting are chosen to fit the record.
    """

    subject: str
    setting: str
    case: LoadCase
    study: Study | None = None
    fitted: int = 0


@dataclass(frozen=True, eq=False, kw_only=True)
class VariedCondition:
    """A condition that can take many round values, each of which is one of the `changes`.

    Attributes
    ----------
    coordinates : (changes, k) array
        The distance of each value from the present one, in a measure in which the response is
        nearly linear.
    probes : (k, k) array
        The values that are nearest to these coordinates are tried first.
    """

    changes: tuple[StudyChange, ...]
    coordinates: np.ndarray
    probes: np.ndarray

    @property
    def subject(self) -> str:
        """What is changed, such as "yaw error"."""
        return self.changes[0].subject


def switches(result: CaseSolution, constant: Collection[str]) -> Iterator[StudyChange]:
    """Yield the changes that switch one part of the model of a solved load case on or off.

    `constant` names the channels that do not vary in the reference.
    """
    model, point, case = result.model, result.point, result.case
    source = source_of(model)
    assert source is not None
    study = source.study

    def switch(subject: str, name: str, text: str) -> StudyChange:
        line = f'"{text}"  {name}' if " " in text else f"{text}  {name}"
        return StudyChange(subject=subject, setting=line, case=case, study=_with(study, name, text))

    if np.any(result.response.excitation.wave_spectrum):
        subject = "second-order wave forces"
        if result.drift is not None or model.sum_forces is not None:
            yield switch(subject, "WaveDrift", "none")
        if study.options.wave_drift != "full":
            yield switch(subject, "WaveDrift", "full")
        if model.drift is None and model.drift_members is None:
            file = _drift_file(list(source.log.parsed), study.deck)
            if file and study.options.wave_drift != "none":
                path = relative_path(file, study.path.parent).as_posix()
                yield switch(subject, "DriftFile", path)
            elif study.options.wave_drift == "full":
                yield switch(subject, "WaveDrift", "members")
        yield switch("drag above still water", "SurfaceDrag", "no" if model.surface_drag else "yes")
    if model.mooring is not None:
        other = "dynamic" if model.mooring.dynamics is None else "quasi_static"
        yield switch("line dynamics", "LineDynamics", other)
    if case.wind_speed and model.aerodynamics and not turbine_table(model, case.operation):
        yield switch("tower drag", "TowerDrag", "no" if model.aerodynamics.tower else "yes")
    if point.controlled is not None:
        other = "equilibrium" if dynamic_inflow(study, source.deck) else "dynamic"
        yield switch("dynamic inflow", "Inflow", other)
    if model.hull is not None:
        yield switch("elasticity of the hull", "HullModes", "0")
    for subject, dofs in _other_dofs(result, constant):
        yield switch(subject, "DOFs", " ".join(dofs))


def _with(study: Study, name: str, text: str) -> Study:
    """Return a study as it is read with another text for the input `name`."""
    folder = study.path.parent
    for value in entries(Options):
        if value.name == name:
            options = replace(study.options, **{value.key: value.kind.read(text, folder)})
            return replace(study, options=options)
    (value,) = (value for value in entries(Study) if value.name == name)
    return replace(study, **{value.key: value.kind.read(text, folder)})


def _drift_file(files: Sequence[Path], deck: Path | None) -> Path | None:
    """Return drift forces beside the coefficients among a model's `files`, or beside its deck."""
    coefficients = [file for file in files if file.suffix.lower() in _COEFFICIENT_SUFFIXES]
    for file, pattern in product(filter(None, (*coefficients, deck)), _DRIFT_PATTERNS):
        if found := find_paths(file.parent, pattern):
            return min(found, key=lambda path: path.stem != file.stem)
    return None


def _other_dofs(result: CaseSolution, constant: Collection[str]) -> Iterator[tuple[str, list[str]]]:
    """Yield the degrees of freedom with one part locked or freed, each after its subject."""
    model = result.model
    possible = (*PLATFORM_DOFS, *TOWER_MODES, *model.structure.rotor_dofs)
    free = set(model.dofs) & set(possible) or set(result.point.system.dofs) & set(possible)
    resting = {dof for dof in PLATFORM_DOFS if MOTION_CHANNELS[dof][0] in constant}
    # A platform motion is locked only if the reference lacks it, and freed only if it has it.
    variants = [
        ("free motions of the platform", (free | set(PLATFORM_DOFS)) - resting | (free & resting)),
        ("free motions of the platform", free - resting),
    ]
    parts = {
        "flexibility of the tower": set(TOWER_MODES),
        "flexibility of the blades": set(BLADE_DOFS),
        "flexibility of the turbine": set(possible) - set(PLATFORM_DOFS),
    }
    for subject, part in parts.items():
        variants += [(subject, free - part), (subject, free | (part & set(possible)))]

    seen = [free]
    for subject, dofs in variants:
        if dofs not in seen and dofs & set(PLATFORM_DOFS):
            seen.append(dofs)
            yield subject, [dof for dof in possible if dof in dofs]


def other_states(case: LoadCase, known: Collection[str]) -> Iterator[StudyChange]:
    """Yield the other spreading of the waves and states of the rotor, unless they are `known`."""
    if "wave spreading" not in known and not (case.sea.regular or case.sea.kind == "still"):
        spreading = None if case.sea.spreading else _SPREADING
        changed = replace(case, sea=replace(case.sea, spreading=spreading))
        yield _in_row("wave spreading", f"Spreading {spreading or '-'}", changed, fitted=0)
    if "rotor state" not in known and case.wind_speed and case.parked is not None:
        parked = replace(case.parked, idling=not case.parked.idling, azimuth=None, rotor_speed=0.0)
        cells = f"Turbine {'idling' if parked.idling else 'parked'}"
        cells += "" if case.parked.azimuth is None else ", Azimuth -"
        cells += ", RotSpeed -" if case.parked.rotor_speed else ""
        yield _in_row("rotor state", cells, replace(case, parked=parked), fitted=0)


def _in_row(subject: str, cells: str, case: LoadCase, fitted: int = 1) -> StudyChange:
    return StudyChange(subject=subject, setting=f"{cells} in LOAD CASES", case=case, fitted=fitted)


def conditions(result: CaseSolution, known: Collection[str]) -> Iterator[VariedCondition]:
    """Yield the conditions of a solved load case that can vary, except for the `known` ones."""
    case, model = result.case, result.model
    possible = [_current(result)]
    if np.any(result.response.excitation.wave_spectrum):
        # The statistics change alike on both sides of a plane of symmetry, so each side is tried.
        for side in (1, -1):
            headings = round(np.degrees(case.sea.heading)) + side * np.arange(5, 95, 5)
            possible.append(_wave_heading(case, headings))
        if case.sea.kind in _SEAS_OF_HS and "waves" not in known:
            possible.append(_varied_wave_height(case))
    if case.wind_speed:
        possible += [_turbulence(result), _yaw_error(case), _wind_direction(case)]
        if model.aerodynamics and is_aeroelastic(model, case.operation):
            possible.append(_shear(case, shear_exponent(case, model.shear)))
        if case.parked is not None:
            possible.append(_blade_pitch(case, case.parked))
    yield from (c for c in possible if c.subject not in known)


def _scalar(
    subject: str,
    column: str,
    values: np.ndarray,
    case_with: Callable[[float], LoadCase],
    *,
    present: float,
    probe: float,
) -> VariedCondition:
    """Return a condition of one column of LOAD CASES, which is first changed by `probe`.

    `values`, `present` and `probe` have the unit of the column.
    """
    values = values[~np.isclose(values, present)].round(6) + 0.0  # the sum turns −0 into 0
    changes = (_in_row(subject, f"{column} {value:g}", case_with(value)) for value in values)
    distances = values[:, None] - present
    return VariedCondition(
        changes=tuple(changes), coordinates=distances, probes=np.array([[probe]])
    )


def _wave_heading(case: LoadCase, degrees: np.ndarray) -> VariedCondition:
    def case_with(value: float) -> LoadCase:
        return replace(case, sea=replace(case.sea, heading=remainder(np.radians(value), tau)))

    present = np.degrees(case.sea.heading)
    probe = np.copysign(30.0, degrees[0] - present)
    return _scalar("wave heading", "WaveDir", degrees, case_with, present=present, probe=probe)


def _varied_wave_height(case: LoadCase) -> VariedCondition:
    """Return the load case with 50 to 150 % of its Hs; the first trial is 10 % lower."""

    def case_with(value: float) -> LoadCase:
        return replace(case, sea=replace(case.sea, significant_height=value))

    present = case.sea.significant_height
    assert present is not None
    exact_heights = present * np.arange(50, 152, 2) / 100
    heights = np.array([float(f"{height:.3g}") for height in exact_heights])  # as a user types them
    return _scalar("wave height", "Hs", heights, case_with, present=present, probe=-0.1 * present)


def _wind_direction(case: LoadCase) -> VariedCondition:
    def case_with(value: float) -> LoadCase:
        return replace(case, wind_heading=np.radians(value))

    present = np.degrees(case.wind_heading)
    degrees = round(present) + np.arange(-45, 50, 5)
    return _scalar("wind direction", "WindDir", degrees, case_with, present=present, probe=10.0)


def _yaw_error(case: LoadCase) -> VariedCondition:
    def case_with(value: float) -> LoadCase:
        if case.parked is None:
            return replace(case, yaw_error=np.radians(value))
        return replace(case, parked=replace(case.parked, yaw_error=np.radians(value)))

    present = np.degrees((case.parked or case).yaw_error)
    probe = -8.0 if present > 0 else 8.0
    degrees = np.arange(-30, 31)
    return _scalar("yaw error", "YawError", degrees, case_with, present=present, probe=probe)


def _shear(case: LoadCase, present: float) -> VariedCondition:
    def case_with(value: float) -> LoadCase:
        return replace(case, shear=value)

    probe = -0.1 if present > 0.1 else 0.1
    exponents = np.arange(0, 41) / 100
    return _scalar("wind shear", "Shear", exponents, case_with, present=present, probe=probe)


def _blade_pitch(case: LoadCase, parked: Parked) -> VariedCondition:
    def case_with(value: float) -> LoadCase:
        return replace(case, parked=replace(parked, blade_pitch=np.radians(value)))

    present = np.degrees(parked.blade_pitch)
    probe = -10.0 if present > 45 else 10.0
    degrees = np.arange(0, 92, 2)
    return _scalar("blade pitch", "BladePitch", degrees, case_with, present=present, probe=probe)


def _turbulence(result: CaseSolution) -> VariedCondition:
    """Return whole per cent of intensity, but within their range the classes of IEC 61400-1."""
    case = result.case

    def intensity(turbulence: str | float | None) -> float:
        return turbulence_intensity(replace(case, turbulence=turbulence), result.model.options)

    values: dict[str, str | float] = {}
    if case.parked is None:
        values = {name: name for name in TURBULENCE_CLASSES}
    of_classes = [intensity(name) for name in values] or [np.inf]
    for percent in range(1, 41):
        if not min(of_classes) - 0.01 < percent / 100 < max(of_classes) + 0.01:
            values[f"{percent}"] = percent / 100

    present = intensity(case.turbulence)
    values = {text: v for text, v in values.items() if not np.isclose(intensity(v), present)}
    changes = (
        _in_row("turbulence", f"Turbulence {text}", replace(case, turbulence=value))
        for text, value in values.items()
    )
    distances = np.array([[intensity(value) - present] for value in values.values()])
    return VariedCondition(changes=tuple(changes), coordinates=distances, probes=np.array([[0.03]]))


def _current(result: CaseSolution) -> VariedCondition:
    """Return currents of any direction.

    Their coordinates are the drag |U| U, which moves the floater, and the speed, which damps it.
    """
    case, model = result.case, result.model
    unit = model.time_scale  # by Froude scaling, speeds change as times do
    changes = [_in_row("current", f"Current {STILL}", replace(case, current=Current()), fitted=0)]
    for step, degrees in product(range(1, 41), range(-165, 195, 15)):
        speed = float(f"{0.05 * step * unit:.3g}")
        current = Current(
            sub_surface=speed, sub_surface_heading=np.radians(degrees), depth=model.depth
        )
        cells = f"Current {speed:g}, CurrentDir {degrees}"
        changes.append(_in_row("current", cells, replace(case, current=current), fitted=2))

    def coordinates(velocity: np.ndarray) -> np.ndarray:
        speed = np.linalg.norm(velocity)
        return np.array([*(speed * velocity), speed])

    def of_current(current: Current | None) -> np.ndarray:
        return coordinates(current_velocity(current or Current(), 0.0)[:2] / unit)

    present = of_current(case.current or model.current)
    distances = np.array([of_current(change.case.current) for change in changes]) - present
    # The probes have another speed than the present current, or they could not tell its effect.
    probe_speed = 0.5 if abs(present[2] - 0.5) > 0.2 else 1.0
    angles = np.radians([0, 120, -120])
    velocities = probe_speed * np.column_stack([np.cos(angles), np.sin(angles)])
    probes = np.array([coordinates(velocity) for velocity in velocities]) - present
    differs = np.abs(distances).max(axis=1) > 1e-6
    changes = [change for change, keep in zip(changes, differs, strict=True) if keep]
    return VariedCondition(changes=tuple(changes), coordinates=distances[differs], probes=probes)
