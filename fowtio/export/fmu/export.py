"""Export of a study as an FMU: description, sources, compiler, archive."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import product
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import numpy as np

from fowtio.alerts import Alert, by_severity, concerning
from fowtio.analysis.load_case_points import (
    Analysis,
    OperatingPoints,
    as_operating_points,
    assemble_model,
)
from fowtio.analysis.model import Model
from fowtio.atomic import atomic_folder, path_inside, require_writable
from fowtio.errors import ModelError
from fowtio.export.fmu.archive import add_accuracy, write_fmu
from fowtio.export.fmu.blade_pitch import PITCH_OFFSETS
from fowtio.export.fmu.build_tables import longest_substep, nominal_wind
from fowtio.export.fmu.description import EXTRA_GROUPS, GROUPS, Description, describe
from fowtio.export.fmu.linear_model import Linearised, linearise
from fowtio.export.fmu.omissions import omission_alerts
from fowtio.export.fmu.omitted_response import unreached_alerts
from fowtio.export.fmu.runtime.binary import runtime_binary, target_platforms
from fowtio.export.fmu.simulation.runner import need_fmpy
from fowtio.export.fmu.transient import transient_alerts, transient_duration
from fowtio.export.fmu.trials.bench import ChannelError, TrialFinding
from fowtio.export.fmu.trials.suite import (
    lead_alerts,
    named_after,
    require_usable,
    run_trials,
    trial_alerts,
)
from fowtio.export.state_space.alerts import stability_alerts
from fowtio.export.state_space.fit import on_moving_base
from fowtio.export.state_space.individual_pitch import INDIVIDUAL_PITCH
from fowtio.formats.text import is_number, number
from fowtio.progress import Progress, entry_point, log
from fowtio.results.checks import all_alerts
from fowtio.results.checks.rotor import substitute_alerts
from fowtio.results.inputs import provenance_of
from fowtio.study.building.model import read_model
from fowtio.study.study_file import load
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.froude import frequency_factor
from fowtio_model.state_space.equations import BASE_INPUTS, WINDS
from fowtio_model.state_space.line_drag import DYNAMIC_FORCES
from fowtio_model.state_space.mooring_table import COORDINATES
from fowtio_model.state_space.moving_base import HULL_LOADS, BaseHeights
from fowtio_model.state_space.ports import DEVIATIONS, DRAG_VELOCITIES, LEVER, SENSED_ROWS
from fowtio_model.state_space.radiation.fit import RadiationFit
from fowtio_model.state_space.wave_flow import flow_output_names
from fowtio_model.state_space.wind_filter import rotor_gain
from fowtio_model.turbine.structure.channels import CYCLIC_ROWS

VERSIONS = ("2.0", "3.0")
CONTROLLERS = ("deck", "none")


@dataclass(frozen=True, eq=False, kw_only=True)
class Exported:
    """An exported study.

    Attributes
    ----------
    files : dict of str to Path
        FMU of each FMI version.
    linearised : Linearised
        The linearised model from which the FMU was written.
    findings : tuple of TrialFinding
        What the trials of its binary have found.
    checked : bool
        Whether these were all trials, or only the brief ones.
    platforms : tuple of str
        For which the files contain a binary.
    alerts : tuple of Alert
        Warnings about the model in the exported load case, and what the FMU omits.
    """

    files: dict[str, Path]
    description: Description
    linearised: Linearised
    findings: tuple[TrialFinding, ...] = ()
    checked: bool = False
    platforms: tuple[str, ...] = ()
    alerts: tuple[Alert, ...] = ()

    __repr__ = brief_repr

    @property
    def errors(self) -> tuple[ChannelError, ...]:
        """The errors of all channels that the trials have measured on the binary."""
        return tuple(error for finding in self.findings for error in finding.errors)

    @property
    def lead_errors(self) -> tuple[ChannelError, ...]:
        """Those of the time series in supplied waves, if the lead time was chosen."""
        if self.linearised.lead_time is None:
            return ()
        return tuple(
            error
            for error in self.errors
            if error.source.startswith("Wave.Elevation")
            and error.statistic == "time series"
            and error.wind_speed == self.linearised.case.wind_speed
        )

    @property
    def transient(self) -> float:
        """The time [s] that the FMU needs to reach the stationary response of its load case."""
        return transient_duration(self.linearised, self.description)


@entry_point
def export_fmu(
    model: Model | OperatingPoints | Analysis,
    path: str | Path,
    *,
    case: str | None = None,
    versions: Sequence[str] = ("2.0",),
    inputs: Sequence[str] | None = None,
    controller: str = "deck",
    points: Mapping[str, Sequence[float]] | None = None,
    headings: Sequence[float] = (),
    lead_time: float | None = None,
    wind_speeds: Sequence[float] | None = None,
    moorings: bool = True,
    model_exchange: bool = True,
    order: int | None = None,
    platform: str = "host",
    allow_unstable: bool = False,
    check: bool | None = False,
    progress: Progress | None = None,
) -> Exported:
    """Write the model of a study as an FMU, and measure the accuracy of its binary.

    Parameters
    ----------
    model : Model or StudyResults
        A model has the load cases and settings of its study; the results of `analyse` have their
        own.
    path : str or Path
        File to write, which gets the suffix .fmu, or a folder for one that is named after the
        study; with several versions "_fmi2" and "_fmi3" are added to its stem.
    case : str, optional
        Name of the load case that gives the sea and the start values, by default the first in
        operation.
    versions : sequence of str
        FMI versions: "2.0", "3.0" or both.
    inputs : sequence of str, optional
        Groups of inputs: "elevation", "wave_force", "sea", "wind", "turbulence", "rotor",
        "platform_force" and "tower_force". The default, "all", is those that the load case can
        have. Three more come only on request, and add to "all" unless another is named: "motion"
        gives the turbine alone on a moving base, "individual_pitch" a pitch input for each blade,
        and "line_failure" the inputs Mooring.Failed[k].
    controller : str
        "deck": the controller that the deck names, if there is one, acts inside; "none": blade
        pitch and generator torque are inputs.
    points : mapping of str to (x, y, z), optional
        Points where something is attached, from the origin [m]: their motions
        become outputs, forces there become inputs.
    headings : sequence of float
        Wave heading of each elevation input [rad], by default that of the load case.
        The inputs are Wave.Elevation, Wave.Elevation2, ...
    lead_time : float, optional
        Time by which these elevations are known in advance [s], 0 or more. By default it is as long
        as full accuracy requires, 20 to 60 s.
    wind_speeds : sequence of float, optional
        Wind speeds of further operating points [m/s]. By default, they cover the range in which
        the model can operate.
    moorings : bool
        False leaves the mooring lines out; their fairleads are then points.
    model_exchange : bool
        Whether Model Exchange is offered beside Co-Simulation; never with the controller inside.
    order : int, optional
        States to keep by balanced reduction, by default all.
    platform : str
        "host", "all", or some of linux64, win64, aarch64, darwin64 and darwin_arm, with commas.
    allow_unstable : bool
        Also export operating points with negative damping, as for a short transient.
    check : bool or None
        True makes all trials of the binary, as `fmu --check` does, and False the brief ones.
        None makes no trial, so that the accuracy is unknown.
    progress : callable, optional
        A function, such as `print`, that receives a message at each step.

    Returns
    -------
    Exported
        The `files` by FMI version, the `findings` of the trials with their `errors`, and `alerts`.

    Raises
    ------
    ModelError
        A name is not known, the load case cannot have a requested input, drag does not converge, or
        no compiler for the platform is installed.
    CheckError
        The binary has a gross error. No file is written.

    Examples
    --------
    >>> model = fowtio.build("my_study/input/oc4.fst")
    >>> exported = fowtio.export_fmu(model, "oc4.fmu", inputs=["sea"])
    """
    _check_names("group of inputs", inputs or (), (*GROUPS, *EXTRA_GROUPS, "all"))
    _check_names("FMI version", versions, VERSIONS)
    _check_names("controller", [controller], CONTROLLERS)
    for name, version in product(target_platforms(platform), versions):
        runtime_binary(name, version)  # a missing compiler is reported before the work

    if check:
        need_fmpy()

    require_writable(_target(Path(path), "model").parent)
    operating_points = _operating_points(model, moving_base="motion" in (inputs or ()))
    source = operating_points.model.source
    path = _target(Path(path), source.study.path.stem if source else "model")
    linearised = linearise(
        operating_points,
        case,
        inputs=inputs,
        controller=controller == "deck",
        points=points,
        headings=headings,
        lead_time=lead_time,
        wind_speeds=wind_speeds,
        moorings=moorings,
        order=order,
        allow_unstable=allow_unstable,
    )

    result = linearised.result
    description = _describe(linearised, path, model_exchange)
    fmu_alerts = [
        *linearised.alerts,
        *stability_alerts(*(space.a for space in linearised.spaces)),
        *omission_alerts(
            operating_points.model, result, linearised.groups, linearised.tables.drift
        ),
        *unreached_alerts(linearised),
        *transient_alerts(linearised, description),
    ]
    # These alerts are written into the FMU, for users who receive nothing else.
    substitutes = substitute_alerts(operating_points.model, result.point)
    messages = [alert.message for alert in (*substitutes, *fmu_alerts)]
    model = model.analysed if isinstance(model, Analysis) else model
    given = model if isinstance(model, Model) else model.model
    provenance = provenance_of(given, operating_points.settings).completed()
    notes = description.notes | {"omitted": list(map(provenance.without_folders, messages))}
    description = replace(description, notes=notes, provenance=provenance.data())

    files = {}
    findings: list[TrialFinding] = []
    with atomic_folder(path.parent) as temporary:
        for version in versions:
            log.info(f"writing the FMU of FMI {version}")
            name = path.name if len(versions) == 1 else f"{path.stem}_fmi{version[0]}.fmu"
            written = write_fmu(description, temporary / name, version=version, platform=platform)
            files[version] = path.with_name(name)
            of_file = _findings(linearised, description, written, version, platform, check)
            require_usable(of_file, order)
            add_accuracy(written, [f"{f.name}: {f.verdict}. {f.text}" for f in of_file])
            findings += named_after(written, of_file) if len(versions) > 1 else of_file

    exported = Exported(
        files=files,
        description=description,
        linearised=linearised,
        findings=tuple(findings),
        checked=bool(check),
        platforms=target_platforms(platform),
    )
    alerts = [
        *concerning(all_alerts(operating_points.model, [result]), [result.case.name]),
        *trial_alerts(findings),
        *lead_alerts(exported.lead_errors, linearised.reduction.time_advance),
        *fmu_alerts,
    ]
    return replace(exported, alerts=tuple(by_severity(alerts)))


def _operating_points(
    model: Model | OperatingPoints | Analysis, moving_base: bool
) -> OperatingPoints:
    """Return the operating points of all load cases, on request for a prescribed motion."""
    if moving_base and isinstance(model, Model):
        return as_operating_points(on_moving_base(model))
    points = as_operating_points(model)
    if moving_base:
        return assemble_model(on_moving_base(points.model), points.cases, points.settings)
    return points


def _findings(
    linearised: Linearised,
    description: Description,
    path: Path,
    version: str,
    platform: str,
    thorough: bool | None,
) -> list[TrialFinding]:
    """Make the trials of the FMU in a file, and say which of its binaries they have not run."""
    if thorough is None:
        return [
            TrialFinding(name="binary", passed=None, text="The export was asked not to run it.")
        ]
    try:
        need_fmpy()
        (host,) = target_platforms("host")
        runtime_binary(host, version)
    except ModelError as error:
        text = f"The accuracy is unknown, because this computer cannot run the FMU: {error}."
        return [TrialFinding(name="binary", passed=None, text=text)]

    platforms = target_platforms(platform)
    if host in platforms:
        findings = run_trials(linearised, description, path, thorough=thorough)
    else:
        with TemporaryDirectory(ignore_cleanup_errors=True) as scratch:
            twin = write_fmu(description, Path(scratch, path.name), version=version)
            findings = run_trials(linearised, description, twin, thorough=thorough)
    if others := [name for name in platforms if name != host]:
        text = (
            f"This computer cannot run the binary for {', '.join(others)}. The self-tests have run"
            f" the binary for {host}, which has the same sources and data."
        )
        findings.append(TrialFinding(name="other platforms", passed=None, text=text))
    return findings


def _target(path: Path, name: str) -> Path:
    """The file to write: in a folder it is named after the study."""
    if path.is_dir():
        return path / f"{name}.fmu"
    return path if path.suffix == ".fmu" else path.with_name(f"{path.name}.fmu")


def export_study(study: Path, path: Path | None = None, **options: Any) -> Exported:
    """Write a study as an FMU.

    Parameters
    ----------
    path : Path, optional
        As in `export_fmu`, by default named after the study.
    """
    model = read_model(load(study))
    return export_fmu(model, path or path_inside(".", f"{study.stem}.fmu"), **options)


def parse_options(
    fmi: str, inputs: str, interface: str, points: Sequence[str], headings: Sequence[float]
) -> dict:
    """Return the keyword arguments of `export_fmu` for the options of the command line.

    Parameters
    ----------
    fmi : str
        "2", "3" or "both".
    inputs : str
        Groups of inputs, separated by commas, or "all".
    interface : str
        "cs" for Co-Simulation, or "both" to add Model Exchange.
    points : sequence of str
        Such as "crane=20,0,15".
    headings : sequence of float
        Wave headings of the elevation inputs [deg].

    Raises
    ------
    ModelError
        An option has an invalid value.
    """
    versions = {"2": VERSIONS[:1], "3": VERSIONS[1:], "both": VERSIONS}
    if fmi.removesuffix(".0") not in versions:
        raise ModelError(f"FMI version is {fmi!r}; expected 2, 3 or both")
    if interface not in ("cs", "both"):
        raise ModelError(f"interface is {interface!r}; expected cs or both")
    groups = tuple(part.strip() for part in inputs.split(",") if part.strip())
    return {
        "versions": versions[fmi.removesuffix(".0")],
        "inputs": None if inputs == "all" else groups,
        "model_exchange": interface == "both",
        "points": dict(map(_named_point, points)),
        "headings": [float(np.radians(heading)) for heading in headings],
    }


def _named_point(text: str) -> tuple[str, tuple[float, ...]]:
    """Name and position of a text such as "crane=20,0,15"."""
    name, _, position = text.partition("=")
    parts = [part.strip() for part in position.split(",")]
    if len(parts) != 3 or not all(map(is_number, parts)):
        raise ModelError(
            f"--point is {text!r}; expected a name and a position, such as crane=20,0,15"
        )
    return name.strip(), tuple(map(number, parts))


def _check_names(kind: str, names: Sequence[str], known: Sequence[str]) -> None:
    for name in names:
        if name not in known:
            raise ModelError(f"{kind} {name!r} is unknown; there are {', '.join(known)}")


def _describe(linearised: Linearised, path: Path, model_exchange: bool) -> Description:
    """Return the description of the FMU, in which the signals of its nonlinear parts are hidden.

    The file `path` gives its name.
    """
    model = linearised.result.model
    tables = linearised.tables
    input_groups = {*linearised.groups, "point"}
    # These outputs of the state space only feed the nonlinear drag of lines and hull.
    filters = tables.line_drag[0].filtered_names if tables.line_drag else ()
    flow = flow_output_names(tables.drag) if tables.drag else ()
    return describe(
        *linearised.spaces,
        # A C identifier has only word characters and does not begin with a digit.
        identifier=re.sub(r"\W|^(?=\d)", "_", path.stem),
        title=_title(model, linearised),
        wind_speed=[point.wind_speed for point in linearised.points],
        case_index=linearised.case_index,
        tables=tables,
        inputs=[name for name in linearised.spaces[0].inputs if _input_group(name) in input_groups],
        hidden=(
            *DEVIATIONS,
            *DRAG_VELOCITIES,
            *SENSED_ROWS,
            *COORDINATES,
            *DYNAMIC_FORCES,
            *(tables.mooring.linear_names if tables.mooring else ()),
            *(tables.drift.names if tables.drift else ()),
            *CYCLIC_ROWS,
            *filters,
            *flow,
            *(name for name in linearised.spaces[0].outputs if name.startswith(LEVER)),
        ),
        # A controller has time steps of its own, which Model Exchange does not allow.
        model_exchange=model_exchange and not tables.controlled,
        substep=longest_substep(linearised.point),
        notes=_notes(model, linearised),
    )


def _study_title(model: Model) -> str:
    return model.source.study.title if model.source else "Floating wind turbine"


def _title(model: Model, linearised: Linearised) -> str:
    speeds = sorted({p.wind_speed for p in (linearised.points[0], linearised.points[-1])})
    wind = " to ".join(f"{s:g}" for s in speeds) + " m/s" if speeds[-1] > 0 else "parked"
    return f"{_study_title(model)}, load case {linearised.case.name}, {wind}"


def _notes(model: Model, linearised: Linearised) -> dict:
    """Return the origin of the FMU, the errors of its fits and its rotor data, as JSON data."""
    case = linearised.case
    excitation = linearised.reduction.excitation.get("elevation")
    names = linearised.point.outputs.names
    # With the hub displacement per unit of each channel, a record gives the velocity of the hub.
    hub_per_channel = linearised.point.hub_displacement(linearised.point.structure, names).round(9)
    return {
        "study": _study_title(model),
        "state": case.name,
        "wind_speed_m_s": case.wind_speed,
        "states": linearised.spaces[linearised.case_index].order,
        **_radiation_notes(linearised.reduction.radiation),
        "excitation_error_of_peak": None
        if excitation is None
        else float(excitation.error[:6].max()),  # over the six platform forces
        "excitation_shift_s": None if excitation is None else excitation.shift,
        "reduction_bound": linearised.reduction_bound,
        "wave_heading_rad": linearised.headings,
        "froude_factor": frequency_factor(model.time_scale),
        "hub_height_m": model.structure.hub_height,
        "hub_displacement": {
            n: float(arm) for n, arm in zip(names, hub_per_channel, strict=True) if arm
        },
        **_moving_base(model, linearised),
        **_rotor_gain(model, linearised),
        **_coefficients(linearised),
    }


def _radiation_notes(fit: RadiationFit | None) -> dict:
    """Return the sizes and errors of the radiation fit, as JSON data; a moving base has none."""
    if fit is None:
        return {}
    _, passive_damping = fit.min_damping  # before and after passivity was enforced
    return {
        "radiation_error_of_peak": fit.largest_error,
        "radiation_blocks": [list(b) for b in fit.blocks],
        "radiation_orders": list(fit.orders),
        "radiation_least_damping": passive_damping,
    }


def _moving_base(model: Model, linearised: Linearised) -> dict:
    """Return the heights, and the mass (6, 6) that the base feels before its tower bends."""
    if "motion" not in linearised.groups:
        return {}
    space = linearised.spaces[linearised.case_index]
    accelerations = tuple(BASE_INPUTS)[-6:]
    per_input = reindex(space.d, space.outputs, tuple(HULL_LOADS), 0)
    return {
        "turbine_mass": (-reindex(per_input, space.inputs, accelerations)).tolist(),
        "base_heights_m": BaseHeights.of(model.structure)._asdict(),
    }


def _input_group(column: str) -> str:
    """Return the group of an input of the state space; empty for a signal inside the FMU."""
    if column in ("blade_pitch", "generator_torque"):
        return "rotor"
    if column in PITCH_OFFSETS:
        return INDIVIDUAL_PITCH
    if column in WINDS:
        return "wind"
    if column in BASE_INPUTS:
        return "motion"
    known = ("elevation", "wave_force", "platform_force", "tower_force", "point")
    return next((group for group in known if column.startswith(group)), "")


def _coefficients(linearised: Linearised) -> dict:
    """Return the performance table of a controlled rotor and its wind factors, as JSON data.

    With them, a simulation recovers the wind from the rotor torque in a record.
    """
    if (controlled := linearised.point.controlled) is None:
        return {}
    performance = controlled.performance(controlled.disk_wind_std)
    values = {k: np.asarray(v) for k, v in vars(performance).items()}
    table_keys = ("pitch", "tip_speed_ratio", "power", "thrust", "radius", "air_density")
    # At each operating point, a factor on the wind speed adapts the table to the actual rotor.
    factors = [(p.wind_speed, round(p.rotor_in_wind.wind_factor, 6)) for p in linearised.points]
    return {
        "rotor": {name: values[name].round(6).tolist() for name in table_keys},
        "wind_factor": np.transpose(factors).tolist(),
    }


def _rotor_gain(model: Model, linearised: Linearised) -> dict:
    """Return the ratio of rotor-averaged to hub wind amplitudes by frequency, as JSON data."""
    speed, rotor = linearised.case.wind_speed, linearised.point.wind_sampling
    if speed == 0 or rotor is None:
        return {}
    hertz = np.geomspace(1e-3, 1.0, 31)
    gain = rotor_gain(nominal_wind(model, speed), rotor, 2 * np.pi * hertz)
    return {
        "rotor_gain_hz": [round(float(f), 5) for f in hertz],
        "rotor_gain": [round(float(g), 4) for g in gain],
    }
