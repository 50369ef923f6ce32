"""Records of OpenFAST for the load cases of a study."""

from __future__ import annotations

import hashlib
import math
import os
import re
import subprocess
import sys
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path

import numpy as np

from fowtio.analysis.excitation import wave_drift
from fowtio.analysis.load_case import SAME_SPEED, LoadCase
from fowtio.analysis.load_case_points import (
    OperatingPoint,
    OperatingPoints,
    assemble_model,
    named_case,
)
from fowtio.analysis.model import ALL_DOFS, Model
from fowtio.analysis.wind import shear_exponent, turbulence_intensity, wind_grid
from fowtio.atomic import copy_path, move_file, path_inside, program_log, work_folder, write_file
from fowtio.errors import ModelError
from fowtio.events import (
    EVENT_STEP,
    Event,
    PlatformMotion,
    Release,
    event_case,
    event_duration,
    require_possible,
    require_within,
    wind_of,
)
from fowtio.formats.deck.deck import Deck, read_deck
from fowtio.formats.deck.turbine.elastodyn import ROTOR_FLAGS
from fowtio.formats.hydro.wamit_qtf import write_member_drift
from fowtio.formats.openfast.discon import external_controllers
from fowtio.formats.openfast.edit import relative_path
from fowtio.formats.openfast.native import (
    NativeLibrary,
    is_library,
    named_libraries,
    require_permission,
)
from fowtio.openfast.controller import ControllerChoice, choose_controller, deck_library
from fowtio.openfast.deck_values import deck_values
from fowtio.openfast.elastic_hull import make_elastic
from fowtio.openfast.input_files import (
    MAIN,
    MINIMUM_PERIOD,
    WIND,
    WIND_FIELD,
    WIND_LOG,
    Run,
    mean_pitch,
    write_input,
)
from fowtio.openfast.missing import active_controls, missing_files, require_coefficients
from fowtio.openfast.time_steps import inflow_time, output_step
from fowtio.openfast.turbsim import GRID_POINTS
from fowtio.openfast.version5 import is_version_5, refuse_fast7, write_version_5
from fowtio.openfast.waves import RunWaves
from fowtio.parallel import claim_folder, workers
from fowtio.progress import log
from fowtio.resources import installed_program
from fowtio.study.building.model import read_model
from fowtio.study.building.source import Source, source_of
from fowtio.study.references import Reference
from fowtio.study.schemas.writing import text_by_schema
from fowtio.study.study_file import STUDY_FILE, Study
from fowtio.validation.replay.transfer import slowest_period
from fowtio_model.environment.wind_grid import CLEARANCE
from fowtio_model.turbine.control.fixed_speed import FixedSpeed
from fowtio_model.values import differences

DURATION = 3600.0  # s
TEST_RUN = 60.0  # s; a shorter record only shows that the deck runs
TOLERANCE = 0.1  # of standard deviations, in the table of references
MIN_PERIODS = 20.0  # of a resonance with 8 % damping give ten independent values of its σ
GRID_MEMORY = 6e9  # bytes that the wave kinematics of one run may take
_ENDED = "terminated normally"


@dataclass(frozen=True, kw_only=True)
class Plan:
    """What to run.

    Attributes
    ----------
    cases : sequence of str
        Names of load cases; empty for all.
    seeds : int
        Records of each load case, before they are split.
    first_seed : int
        The seeds are consecutive numbers from this one.
    clearance : float
        Width of the wind field on each side of the rotor [m].
    step : float or None
        Output step [s]; by default one that resolves the model's modes, or that of events.
    wind_field_step : float or None
        Time step of the turbulent wind [s]; by default twice `step`, up to 0.25 s.
    unsteady_aerofoils : bool
        Whether a parked or idling rotor keeps the deck's unsteady aerodynamics.
    continuous_inflow : bool
        Whether the deck's dynamic inflow is integrated in its form without a time-step error.
    splits : bool
        Whether a record whose waves exceed `GRID_MEMORY` is split into several shorter seeds.
    duration, transient : float
        Of a record [s]; the run has both. The default duration is one hour, or suits the event.
    event : Event or None
        It begins after the transient; a release has none.
    library : Path or None
        Library of the controller; by default the deck's, else that of the package rosco.
    allow_deck_libraries : bool
        Let OpenFAST load native libraries that the deck names.
    as_is : bool
        Leave a deck for an earlier version than OpenFAST 5 in its form.
    """

    cases: Sequence[str] = ()
    seeds: int = 1
    first_seed: int = 1
    clearance: float = CLEARANCE
    step: float | None = None
    wind_field_step: float | None = None
    unsteady_aerofoils: bool = True
    continuous_inflow: bool = True
    splits: bool = True
    duration: float | None = None
    transient: float = 600.0
    event: Event | None = None
    library: Path | None = None
    allow_deck_libraries: bool = False
    as_is: bool = False


def write_runs(study: Study, folder: Path, plan: Plan) -> tuple[Study, tuple[Run, ...]]:
    """Write the input files of all runs, each in its folder below `folder`.

    Returns
    -------
    study : Study
        With the load cases of the runs, and their records as its only references.
    runs : tuple of Run

    Raises
    ------
    ModelError
        A load case cannot be run, the deck names a library that is not allowed, or the folder has
        records of another input.
    """
    require_whole_deck(study)
    if isinstance(plan.event, PlatformMotion):
        raise ModelError(
            "ElastoDyn takes no prescribed motion of the platform; use fowtio simulate"
        )
    model = read_model(study)
    source = source_of(model)
    assert source is not None
    assert source.deck is not None
    cases = [named_case(source.load_cases, name) for name in plan.cases] or source.load_cases
    if plan.event is not None:
        if len(plan.cases) > 1 or plan.seeds > 1:
            raise ModelError("an event is run once; give at most one load case and one seed")
        cases = [event_case(model, cases[0] if plan.cases else None, plan.event)]
    if tidal := [case.name for case in cases if case.water_level]:
        raise ModelError(
            f"OpenFAST is run at the water level of the deck, but {', '.join(tidal)} has another;"
            " remove the WaterLevel, or choose other load cases with --case"
        )

    operating_points = assemble_model(model, cases, source.study.settings)
    duration = plan.duration or DURATION
    if plan.event is None and duration >= TEST_RUN:
        _note_short_records(operating_points, cases, plan.seeds * duration)

    deck = source.deck
    require_coefficients(deck)
    if not plan.as_is:
        deck = in_version_5(deck, folder, wind=any(case.wind_speed for case in cases))
    runs = [
        _write_run(run, operating_points, source, deck, folder, plan)
        for case in cases
        for run in _planned_runs(operating_points, source, deck, case, plan)
    ]
    return _with_references(study, operating_points, runs, folder, plan.transient), tuple(runs)


def in_version_5(deck: Deck, folder: Path, *, wind: bool) -> Deck:
    """Return a deck in the format of OpenFAST 5; an earlier one is converted below `folder`."""
    if is_version_5(deck):
        return deck
    if deck.blades is None and wind:
        raise ModelError(
            f"{deck.path}: OpenFAST 5 needs the files of AeroDyn 15 for a load case with wind. "
            "Run a deck with AeroDyn 14 in its own version, with --as-is and --program."
        )
    log.info("converting the deck to OpenFAST 5")
    return read_deck(write_version_5(deck, work_folder(folder, "deck")))


def _planned_runs(
    operating_points: OperatingPoints, source: Source, deck: Deck, case: LoadCase, plan: Plan
) -> list[Run]:
    """Return the runs of all seeds of a load case; `deck` may be a conversion of the study's."""
    point = operating_points.point_of(case)
    run = _first_run(operating_points, source, case, plan)

    # An event in steady wind changes the time constant of the wake, which DBEMT_Mod 2 follows.
    is_stationary = run.event is None or run.intensity > 0
    if plan.continuous_inflow and is_stationary and case.wind_speed and not case.parked:
        pitch = mean_pitch(point, held_pitch(operating_points.model, deck, case, point))
        run = replace(run, inflow_time=inflow_time(deck, point, pitch))

    parts = 1
    if plan.splits and run.event is None and deck.sea is not None and deck.hydrodyn is not None:
        waves = RunWaves(case=case, deck_sea=deck.sea, point=point, keeps_waves=run.keeps_waves)
        parts, run = _split(run, waves.bytes_per_second)
    return [replace(run, seed=run.seed + k) for k in range(parts * plan.seeds)]


def _split(run: Run, bytes_per_second: float) -> tuple[int, Run]:
    """Return how many runs within `GRID_MEMORY` make up the record of a run, and the first one.

    SeaState stores the kinematics of the whole record at all points of its grid. A coarser grid
    would lose the short waves.
    """
    if run.period * bytes_per_second <= GRID_MEMORY:
        return 1, run
    longest = max(GRID_MEMORY // bytes_per_second, MINIMUM_PERIOD)
    if (memory := longest * bytes_per_second) > GRID_MEMORY:
        log.warning(
            f"Each run of {run.case.name!r} needs {memory / 1e9:.1f} GB of memory for its waves."
            " If that is too much, use --jobs 1, or reduce NZ or WvHiCOff in the deck."
        )
    parts = math.ceil(run.period / longest)
    if parts == 1:
        return 1, run
    period = max(math.ceil(run.period / parts), MINIMUM_PERIOD)
    log.info(
        f"{run.case.name}: {parts} seeds of {period:g} s each, so that the waves fit in memory"
    )
    return parts, replace(run, duration=run.transient + period)


def _first_run(
    operating_points: OperatingPoints, source: Source, case: LoadCase, plan: Plan
) -> Run:
    """Return the run of the first seed of a load case, with the whole duration of the plan.

    If the study has no load cases and the model cannot represent the wind of the deck, the run
    keeps the deck's wind and turbine settings. It keeps the deck's waves if the load case has them.
    """
    assert source.deck is not None
    deck = source.deck
    is_deck_case = not source.study.cases
    has_wind = _can_run_in_own_wind(deck)
    point = operating_points.point_of(case)
    blades = operating_points.model.rotor.blades
    default_step = EVENT_STEP if plan.event else output_step(case, point, blades)

    run = Run(
        case=case,
        seed=plan.first_seed,
        duration=(plan.duration or DURATION) + plan.transient,
        transient=plan.transient,
        step=plan.step or default_step,
        wind_field_step=plan.wind_field_step,
        unsteady_aerofoils=plan.unsteady_aerofoils,
        clearance=plan.clearance,
        grid_points=operating_points.settings.wind_grid or GRID_POINTS,
        switches=_rotor_switches(source.study, deck, point),
        shear=shear_exponent(case, deck.shear),
        intensity=turbulence_intensity(case, operating_points.model.options)
        if case.wind_speed
        else 0.0,
        keeps_waves=_has_deck_waves(case, deck),
        # The deck has wind but its load case has none, so the model could not represent that wind.
        keeps_turbine=is_deck_case and has_wind and not case.wind_speed,
    )
    return (
        run if plan.event is None else _with_event(run, plan.event, operating_points, plan.duration)
    )


def _can_run_in_own_wind(deck: Deck) -> bool:
    """Whether a deck has aerodynamic blades, a wind other than zero, and no missing .bts file."""
    has_blades = deck.aerodynamics and deck.blades is not None
    has_wind = deck.inflow is not None and (deck.inflow.kind != "steady" or deck.wind.speed != 0)
    lacks_field = any(missing.name == "FileName_BTS" for missing in missing_files(deck))
    return has_blades and has_wind and not lacks_field


def _has_deck_waves(case: LoadCase, deck: Deck) -> bool:
    """Whether a load case has exactly the sea states of the deck, and no current of its own."""
    if deck.sea is None or case.current is not None:
        return False
    if len(case.more_seas) != len(deck.sea.more_seas):
        return False
    deck_seas = (deck.sea.sea, *deck.sea.more_seas)
    return not any(map(differences, case.seas, deck_seas, strict=True))


def _with_event(
    run: Run, event: Event, operating_points: OperatingPoints, duration: float | None
) -> Run:
    """Return the run with an event that begins after the transient, or at once for a release.

    `duration` [s] counts from the start of the event; None selects one that suits the event.
    """
    model, point = operating_points.model, operating_points.point_of(run.case)
    require_possible(event, point)
    start = 0.0 if isinstance(event, Release) else run.transient
    duration = duration or event_duration(event, model, run.case, point)
    require_within(event, duration)
    if change := wind_of(event):
        wind = change.table(model, run.case)
        run = replace(run, uniform_wind=wind._replace(time=start + wind.time).text())
    return replace(
        run, event=event, transient=start, duration=start + duration, keeps_turbine=False
    )


def _rotor_switches(
    study: Study, deck: Deck, point: OperatingPoint
) -> tuple[tuple[str, bool], ...]:
    """Return ElastoDyn's rotor DOF flags in which the study differs from the deck, with values.

    A turbine from linearisations may keep the flexibility of modes that are not among the study's
    DOFs (`condensed`). Flags are then only switched on, and otherwise also off.
    """
    if study.dofs in (None, ALL_DOFS):
        return ()
    free_in_deck = {ROTOR_FLAGS[dof] for dof in deck.elastodyn.rotor_dofs}
    free = {ROTOR_FLAGS[dof] for dof in point.system.dofs if dof in ROTOR_FLAGS}
    changed = free - free_in_deck if point.system.linear_turbine.condensed else free ^ free_in_deck
    return tuple((name, name in free) for name in sorted(changed))


def _write_run(
    run: Run,
    operating_points: OperatingPoints,
    source: Source,
    deck: Deck,
    folder: Path,
    plan: Plan,
) -> Run:
    """Write the input of a run, unless it has a record; return it with its deck and libraries.

    A record is the output file of a completed run. `source.deck` is the original deck, and `deck`
    the one to run, which may have been converted to OpenFAST 5.
    """
    assert source.deck is not None
    point = operating_points.point_of(run.case)
    run_folder = work_folder(folder, run.name)
    description = _description(run, source.deck)
    has_record = record(folder, run).exists()
    if plan.library is not None and plan.library.is_file():
        description += f"library {hashlib.sha256(plan.library.read_bytes()).hexdigest()}\n"
    if has_record:
        # This raises ModelError if the record was made with other input.
        claim_folder(run_folder, "description.txt", description)

    operating = run.keeps_turbine or point.controlled is not None
    controller = _controller(source.deck, operating, plan, folder)
    if not has_record or not (run_folder / MAIN).exists():
        pitch = held_pitch(operating_points.model, deck, run.case, point)
        hydrodyn = _member_drift(operating_points, source, run.case, run_folder)
        write_input(run, deck, point, pitch, run_folder, controller, hydrodyn)
        make_elastic(run_folder / MAIN, operating_points.model)
        write_file(run_folder / "description.txt", description)
    libraries = _libraries(run_folder, controller, has_record or plan.allow_deck_libraries)
    return replace(run, deck=deck.path, libraries=libraries)


def _member_drift(
    points: OperatingPoints, source: Source, case: LoadCase, folder: Path
) -> dict[str, str]:
    """Replace a deck's QTF by that of the members in a load case, if the study does so.

    The result has the values of HydroDyn's file. The QTF has one heading, so a sea with several
    headings is run without it.
    """
    model, hydrodyn = points.model, source.hydrodyn
    if source.study.options.wave_drift != "members" or hydrodyn is None:
        return {}
    is_plain = len(hydrodyn.bodies) == 1 and hydrodyn.length_scale == 1
    if not (is_plain and hydrodyn.input.integer("DiffQTF", 0)):
        return {}
    drift = wave_drift(model, points.point_of(case), case)
    if drift is None or drift.transfer is None:
        return {"DiffQTF": "0"}
    if len(drift.heading) > 1:
        log.warning(
            f"OpenFAST runs {case.name} without wave drift, because it has several headings."
        )
        return {"DiffQTF": "0"}
    # HydroDyn expects the QTF beside the first-order coefficients.
    stem = hydrodyn.files[0].coefficients
    for suffix in (".1", ".3", ".hst"):
        copy_path(stem.with_name(stem.name + suffix), folder / f"hull{suffix}")
    write_member_drift(drift, model.hydro, folder / "hull.12d")
    return {"PotFile": '"hull"', "DiffQTF": "12"}


def _controller(deck: Deck, operating: bool, plan: Plan, folder: Path) -> ControllerChoice | None:
    """Choose the controller library of a run; None if the run needs none.

    An operating turbine with a Bladed-style controller always needs a library. Active structural
    control uses one only if the user or the deck supplies it.
    """
    if deck.servodyn is None:
        return None
    needed = operating and deck.servodyn.controller == "Bladed-style library"
    if needed or (active_controls(deck) and (plan.library or deck_library(deck.servodyn))):
        return choose_controller(
            deck, deck.servodyn, plan.library, plan.allow_deck_libraries, folder
        )
    return None


def _libraries(
    run_folder: Path, controller: ControllerChoice | None, allowed: bool
) -> tuple[NativeLibrary, ...]:
    """Return the native libraries that the input files in a run folder name.

    Unless they are `allowed`, libraries other than the chosen controller raise ModelError.
    """
    chosen = [controller.library] if controller else []
    # The search skips the chosen controller, and the wind field, which is slow to read.
    fields = [file for file in run_folder.glob(WIND_FIELD) if not is_library(file)]
    others = named_libraries(run_folder / MAIN, [*fields, *(c.path for c in chosen)])
    if controller is not None and controller.parameters is not None:
        # The parameter file of ROSCO can name a further library, which ROSCO itself loads.
        known = {library.path.name for library in others}
        others += [
            e for e in external_controllers(controller.parameters) if e.path.name not in known
        ]
    require_permission(others, allowed)
    return (*chosen, *others)


def why_not_compared(runs: Sequence[Run], plan: Plan) -> str:
    """Return why the records cannot be compared with the model; empty if they can."""
    if (plan.duration or DURATION) < TEST_RUN:
        return f"Records shorter than {TEST_RUN:g} s are not compared with the model."
    if any(run.keeps_turbine for run in runs):  # they keep the deck's wind and turbine settings
        return (
            "The records are not compared with the model, which cannot represent the wind or the "
            "controller of this deck. Define load cases in a study file to compare them."
        )
    return ""


def record(folder: Path, run: Run) -> Path:
    """Return the file of a run's record."""
    return path_inside(folder, f"{run.name}.outb")


def run_all(runs: Sequence[Run], folder: Path, program: Path, *, jobs: int = 2) -> None:
    """Run OpenFAST for all runs that have no record yet.

    Parameters
    ----------
    folder : Path
        Contains the input files of each run in a subfolder, and receives the records (.outb).
    program : Path
        OpenFAST, with TurbSim beside it.

    Raises
    ------
    ModelError
        Some runs have failed; the records of the others are kept.
    """
    missing = [run for run in runs if not record(folder, run).exists()]
    message = "OpenFAST: %d of %d runs done; an hour takes from minutes to hours"
    if missing:
        with workers(jobs, threads=True) as on_workers:
            outcomes = on_workers(lambda run: _run(run, folder, program), missing, message=message)
        if errors := [error for error in outcomes if error]:
            raise ModelError("\n".join(errors))


def reference_table(study: Study, folder: Path) -> str:
    """Return the table of references for a study file in a folder.

    Parameters
    ----------
    study : Study
        As `write_runs` returns it, with the records as references.
    """
    rows: list[dict[str, str | float]] = []
    for reference in study.references:
        # Records are named CASE_s1.outb, CASE_s2.outb, ...; one pattern covers all seeds.
        all_seeds = reference.files[0].with_name(re.sub(r"_s\d+$", "_s*", reference.files[0].stem))
        run_folder = relative_path(all_seeds, folder).as_posix()
        files = f"{run_folder}.outb"
        rows.append(
            {
                "case": reference.case,
                "files": files,
                "discard": reference.discard,
                "tolerance": reference.tolerance,
            }
        )
        if reference.grid_spacing:
            rows[-1]["grid_spacing"] = reference.grid_spacing
        if reference.wind_fields:
            rows[-1]["wind_fields"] = f"{run_folder}/{WIND_FIELD}"
    lines = text_by_schema(STUDY_FILE, "", {"references": rows}).split("\n")
    return "\n".join([*lines[2:-2], ""])  # without the header and the end of the study file


def require_whole_deck(study: Study) -> None:
    """Raise an error unless the deck of a study describes its model without replaced parts."""
    if not isinstance(study, Study):
        raise ModelError(
            "OpenFAST runs the files of a study, which do not contain changes made to a Model in"
            " Python. Make the changes in the deck and pass fowtio.load(path)."
        )
    refuse_fast7(study.require_deck("running OpenFAST"))
    if study.parts.names:
        raise ModelError(
            f"{study.path}: OpenFAST would run the deck without the study's"
            f" {', '.join(study.parts.names)}. Move these values into the deck."
        )


def find_program(program: str | Path | None) -> Path:
    """Return the path of OpenFAST.

    Parameters
    ----------
    program : str or Path, optional
        Program, or folder with it; by default searched on PATH, then where `make openfast`
        installs it.

    Raises
    ------
    ModelError
        It is not there.
    """
    name = str(program or "openfast")
    folders = [*os.get_exec_path(), str(Path(sys.prefix, "openfast", "bin"))]
    if program is not None and Path(program).is_dir():
        name, folders = "openfast", [os.path.abspath(program)]
    elif os.path.dirname(name):
        name = os.path.abspath(name)
    if path := installed_program(name, folders):
        return path
    is_windows = sys.platform == "win32"
    where = f"{program}: no such program" if program else "OpenFAST is not on PATH"
    remedy = "Install OpenFAST 5" if is_windows else "Run make openfast in the clone of fowtio"
    raise ModelError(f"{where}. {remedy}, or name it with --program")


def _run(run: Run, folder: Path, program: Path) -> str | None:
    """Run TurbSim and OpenFAST, and return what went wrong."""
    run_folder = work_folder(folder, run.name)
    steps = [(program, MAIN)]
    if run.intensity and not _ended(run_folder / WIND_LOG):
        steps.insert(0, (program.with_name(f"turbsim{program.suffix}"), WIND))
    for tool, file in steps:
        if error := run_program(tool, file, run_folder):
            return f"{run.name}: {error}"
    move_file(folder, Path(run.name, MAIN).with_suffix(".outb"), record(folder, run).name)
    return None


def run_program(tool: Path, file: str, folder: Path, remedy: str = "") -> str | None:
    """Run OpenFAST or TurbSim in a folder, which receives its log; return what went wrong."""
    output = folder / f"{tool.stem}.log"
    try:
        with program_log(folder, output.name) as stream:
            subprocess.run(
                [tool, file], cwd=folder, stdout=stream, stderr=subprocess.STDOUT, check=False
            )
    except OSError as error:
        return f"{tool} does not start: {error}"
    if _ended(output):
        return None
    text = output.read_text(encoding="utf-8", errors="replace")
    return f"{tool.stem} failed, see {output}\n{_reason(text)}\n{remedy or _remedy(text)}"


def _remedy(log: str) -> str:
    """Return the remedy for the usual causes of a failed run."""
    if "ROSCO:SetParameters" in log:
        return (
            "The controller's input file may belong to another version of ROSCO. It is converted "
            "for ROSCO 2.10, which make openfast installs; name another version with --library."
        )
    if "Detached line" in log and "NaN" in log:
        return (
            "MoorDyn has become unstable after the failure, as it can with a loose rope. Lower "
            "cBot or dtM in its file, or shorten --duration."
        )
    if "Grid too small in Y" in " ".join(log.split()):
        return "The rotor left the wind field sideways. Increase --clearance."
    if "Tower strike" in " ".join(log.split()):
        return (
            "A blade has struck the tower. The stalled blades of a parked or idling rotor can be "
            "unstable with one model of the aerofoils: try another UA_Mod, or --steady-polars."
        )
    if re.search(r"OpenFAST-v?[1-4]\.", log):
        return "OpenFAST before version 5 needs a deck of its own version and --as-is."
    return "To run an earlier deck without conversion, give --as-is and --program."


def _ended(log: Path) -> bool:
    """Whether a program wrote that it came to its end."""
    return log.exists() and _ENDED in log.read_text(encoding="utf-8", errors="replace")


def _reason(log: str) -> str:
    """Return the lines of a log that say why a program stopped."""
    lines = [line.rstrip() for line in log.splitlines() if line.strip()]
    ends = [k for k, line in enumerate(lines) if re.search("encountered an error|Aborting", line)]
    last = ends[0] if ends else len(lines)
    return "\n".join(lines[max(last - 6, 0) : last])


def _note_short_records(
    operating_points: OperatingPoints, cases: Sequence[LoadCase], duration: float
) -> None:
    """Warn before the runs if their records are too short for the slowest motion."""
    points = [operating_points.point_of(case) for case in cases]
    slowest = max(slowest_period(p.modes, p.outputs.names) for p in points)
    if duration < MIN_PERIODS * slowest:
        log.warning(
            f"Records of {duration:.0f} s in total are too short for the statistics of the slowest"
            f" motion, which need at least {MIN_PERIODS:.0f} of its periods,"
            f" {np.ceil(MIN_PERIODS * slowest):.0f} s (--duration)."
        )


def _with_references(
    study: Study,
    operating_points: OperatingPoints,
    runs: Sequence[Run],
    folder: Path,
    transient: float,
) -> Study:
    """Return the study with the records of the runs as its only references.

    A load case that already had a reference keeps the tolerances of that reference.
    """
    old_references = {r.case: r for r in study.references}
    runs_by_case: dict[str, list[Run]] = {}
    for run in runs:
        runs_by_case.setdefault(run.case.name, []).append(run)
    references = []
    for case, case_runs in runs_by_case.items():
        files, fields = [record(folder, run) for run in case_runs], _wind_fields(case_runs, folder)
        new = Reference(case=case, files=tuple(files), discard=transient, tolerance=TOLERANCE)
        new = replace(new, wind_fields=fields)
        if case_runs[0].intensity:  # so that the grid is known even if the fields are deleted
            settings = replace(study.settings, wind_grid=case_runs[0].grid_points)
            grid = wind_grid(operating_points.model, settings)
            new = replace(new, grid_spacing=round(grid.mean_spacing, 2))
        if old := old_references.get(case):
            new = replace(new, tolerances=old.tolerances, tolerance=old.tolerance)
        references.append(new)
    return replace(study, cases=operating_points.cases, references=tuple(references), decays=())


def _wind_fields(runs: Sequence[Run], folder: Path) -> tuple[Path, ...]:
    """Return the wind field of each run; nothing if a run is steady or its field was deleted."""
    fields = [folder / run.name / WIND_FIELD for run in runs]
    # A run without a record has yet to make its field.
    available = [
        f.exists() or not record(folder, r).exists() for f, r in zip(fields, runs, strict=True)
    ]
    turbulent = all(run.intensity for run in runs)
    return tuple(fields) if turbulent and all(available) else ()


def deck_checksum(deck: Deck) -> str:
    """Return a checksum of all values of a deck."""
    contents = hashlib.sha256(" ".join(deck_values(deck.path)).encode())
    for file in sorted(deck.files):
        contents.update(file.read_bytes())
    return contents.hexdigest()


def _description(run: Run, deck: Deck) -> str:
    """Return a text of all inputs of a run, which tells whether its existing output is current."""
    case = run.case
    wind = (case.wind_speed, run.intensity, case.parked, case.current, case.wind_heading)
    # Stored runs of a rotor without a fixed speed have no such field, and must remain current.
    wind_text = str(wind).replace(", rotor_speed=0.0)", ")")
    seas = "; ".join(repr(sea) for sea in case.seas)
    options = "".join(f"{name} {free}\n" for name, free in run.switches)
    if run.intensity and run.grid_points != GRID_POINTS:
        options += f"wind grid {run.grid_points}\n"
    if run.intensity and run.clearance != CLEARANCE:
        options += f"clearance {run.clearance:g} m\n"
    if run.intensity and run.wind_field_step:
        options += f"wind field step {run.wind_field_step:g} s\n"
    if case.parked and run.unsteady_aerofoils:
        options += "unsteady aerofoils\n"
    if deck.sea and not run.keeps_waves and (deck.sea.current or deck.sea.interaction):
        options += "current as solved\n"
    if run.inflow_time:
        options += "continuous dynamic inflow\n"
    if run.event is not None:
        options += f"event at {run.transient:g} s: {run.uniform_wind or run.event}\n"
    return (
        f"sea {seas}\nwind {wind_text}\nseed {run.seed}\nduration {run.duration:g} s\n"
        f"period {run.period:g} s\nstep {run.step:g} s\n"
        f"shear {run.shear:g}\nyaw error {case.yaw_error:g}\ndeck {deck_checksum(deck)}\n{options}"
    )


def held_pitch(model: Model, deck: Deck, case: LoadCase, point: OperatingPoint) -> float:
    """Return the blade pitch [rad] that a run holds unless a controller sets it.

    A parked load case states its pitch. A fixed-speed deck has the one that it holds, unless the
    study describes the rotor itself. In calm air or with a controller, ElastoDyn's initial pitch is
    returned. Otherwise a linearisation at this wind speed must give it, or ModelError is raised.
    """
    if case.parked is not None:
        return case.parked.blade_pitch
    if isinstance(model.controller, FixedSpeed):
        return model.controller.pitch_at(case.wind_speed)
    if case.wind_speed == 0 or point.controlled is not None:
        return deck.elastodyn.blade_pitch
    source = source_of(model)
    for entry in source.study.linearisations if source else ():
        if abs(entry.wind_speed - case.wind_speed) < SAME_SPEED:
            return read_deck(entry.deck or deck.path).elastodyn.blade_pitch
    raise ModelError(
        f"load case {case.name!r}: neither the deck nor a linearisation at {case.wind_speed:g} m/s"
        " says how the rotor turns; name the controller in ServoDyn's file"
    )
