"""Records of OpenFAST for the states of a study."""

from __future__ import annotations

import hashlib
import os
import re
import shutil
import subprocess
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

import numpy as np

from fowtio.analysis.system import Model, OperatingPoint, build
from fowtio.analysis.wind import shear_exponent, turbulence_intensity
from fowtio.deck.deck import Deck, read_deck
from fowtio.errors import ModelError
from fowtio.fmu.discon import rosco_library
from fowtio.formats.openfast_input import read_input
from fowtio.formats.text import find_file
from fowtio.openfast.input_files import MAIN, STEP, WIND, WIND_FIELD, WIND_LOG, Run, write_input
from fowtio.openfast.turbsim import CLEARANCE
from fowtio.openfast.version5 import is_version_5, write_version_5
from fowtio.parallel import claim_folder, workers
from fowtio.study.case import STUDY_FILE, Case
from fowtio.study.reference_tables import Reference
from fowtio.study.states import SAME_SPEED, StateEntry
from fowtio.study.writing import form_text
from fowtio.validation.record_checks import LEAST_PERIODS
from fowtio.validation.state_model import slowest_period

INSTALL = "conda install -c conda-forge openfast"
TOLERANCE = 0.1  # of standard deviations, in the table of references
_ENDED = "terminated normally"


@dataclass(frozen=True, kw_only=True)
class Plan:
    """What to run.

    Attributes
    ----------
    states : sequence of str
        Names of states; empty for all.
    seeds : int
        Runs of each state.
    first_seed : int
        The seeds are consecutive numbers from this one.
    clearance : float
        Width of the wind field on each side of the rotor [m].
    step : float
        Output step [s].
    duration, transient : float
        Of a record [s]; the run has both.
    library : Path or None
        Library of the controller; by default the deck's, else that of the package rosco.
    as_is : bool
        Leave a deck for an earlier version than OpenFAST 5 in its form.
    """

    states: Sequence[str] = ()
    seeds: int = 1
    first_seed: int = 1
    clearance: float = CLEARANCE
    step: float = STEP
    duration: float = 3600.0
    transient: float = 600.0
    library: Path | None = None
    as_is: bool = False


def write_runs(
    case: Case,
    folder: Path,
    plan: Plan,
    progress: Callable[[str], None] = lambda text: None,
    note: Callable[[str], None] = lambda text: None,
) -> tuple[Case, tuple[Run, ...]]:
    """Write the input files of all runs, each in its folder below `folder`.

    Parameters
    ----------
    case : Case
    folder : Path
    plan : Plan
    progress : callable
        Receives a line of text before every step.
    note : callable
        Receives a remark when the records will be too short to be judged.

    Returns
    -------
    case : Case
        With the records of the runs as its only references.
    runs : tuple of Run

    Raises
    ------
    ModelError
        A state cannot be run, or the folder has records of another input.
    """
    model = build(case, progress=progress)
    states = _chosen(model, plan.states)
    _note_short_records(model, states, plan.duration, note)
    length = plan.duration + plan.transient
    runs = [
        Run(
            state=state,
            seed=seed,
            duration=length,
            transient=plan.transient,
            step=plan.step,
            clearance=plan.clearance,
            shear=shear_exponent(state, model.deck.inflow),
            intensity=turbulence_intensity(state, case.options) if state.wind_speed else 0.0,
        )
        for state in states
        for seed in range(plan.first_seed, plan.first_seed + plan.seeds)
    ]
    deck = model.deck
    if not plan.as_is and not is_version_5(deck):
        progress("the deck in the form of OpenFAST 5")
        deck = read_deck(write_version_5(deck, folder / "deck"))
    for run in runs:
        point, place = model.at_state(run.state), folder / run.name
        if record(folder, run).exists():
            claim_folder(place, "description.txt", _description(run, model.deck))
            continue
        library = None if point.controlled is None else _library(deck, plan.library)
        pitch = _held_pitch(case, deck, run.state, point)
        write_input(run, deck, point, pitch, place, library)
        (place / "description.txt").write_text(_description(run, model.deck), encoding="utf-8")
    return _with_references(case, model, runs, folder, plan.transient), tuple(runs)


def record(folder: Path, run: Run) -> Path:
    """Return the file of a run's record."""
    return folder / f"{run.name}.outb"


def run_all(
    runs: Sequence[Run],
    folder: Path,
    program: Path,
    *,
    jobs: int = 2,
    progress: Callable[[str], None] = lambda text: None,
) -> None:
    """Run OpenFAST for all runs that have no record yet.

    Parameters
    ----------
    runs : sequence of Run
    folder : Path
        With their input files.
    program : Path
        OpenFAST, with TurbSim beside it.
    jobs : int
        Runs at a time.
    progress : callable
        Receives a line of text after every run.

    Raises
    ------
    ModelError
        With all runs that failed; the records of the others are kept.
    """
    missing = [run for run in runs if not record(folder, run).exists()]

    def tell(done: int, total: int) -> None:
        progress(f"OpenFAST: {done} of {total} runs done; this takes minutes for each hour")

    if missing:
        with workers(jobs, threads=True) as on_workers:
            found = on_workers(lambda run: _run(run, folder, program), missing, progress=tell)
        if errors := [error for error in found if error]:
            raise ModelError("\n".join(errors))


def reference_table(case: Case, folder: Path) -> str:
    """Return the table of references for a study file in a folder.

    Parameters
    ----------
    case : Case
        Of `write_runs`.
    folder : Path

    Returns
    -------
    str
    """
    rows: list[dict[str, str | float]] = []
    for r in case.references:
        every = r.files[0].with_name(re.sub(r"_s\d+$", "_s*", r.files[0].stem)).resolve()
        place = Path(os.path.relpath(every, folder.resolve())).as_posix()
        row = {"state": r.state, "files": f"{place}.outb", "discard": r.discard}
        rows.append(row | {"tolerance": r.tolerance})
        if r.wind_fields:
            rows[-1]["wind_fields"] = f"{place}/{WIND_FIELD}"
    lines = form_text(STUDY_FILE, "", {"references": rows}).split("\n")
    return "\n".join([*lines[2:-2], ""])


def find_program(program: str | Path | None) -> Path:
    """Return the path of OpenFAST.

    Parameters
    ----------
    program : str or Path, optional
        Program, or folder with it; by default searched on PATH.

    Raises
    ------
    ModelError
        It is not there.
    """
    if program is not None and Path(program).is_dir():
        program = Path(program) / "openfast"
    found = shutil.which(str(program or "openfast"))
    if found is None:
        where = f"{program}: no such program" if program else "OpenFAST is not on PATH"
        raise ModelError(f"{where}. Install it with {INSTALL}, or name it with --program")
    return Path(found).absolute()


def _run(run: Run, folder: Path, program: Path) -> str | None:
    """Run TurbSim and OpenFAST, and return what went wrong."""
    place = folder / run.name
    steps = [(program, MAIN)]
    if run.intensity and not _ended(place / WIND_LOG):
        steps.insert(0, (program.with_name(f"turbsim{program.suffix}"), WIND))
    for tool, file in steps:
        log = place / f"{tool.stem}.log"
        try:
            with log.open("wb") as stream:
                subprocess.run(
                    [tool, file], cwd=place, stdout=stream, stderr=subprocess.STDOUT, check=False
                )
        except OSError as error:
            return f"{run.name}: {tool} does not start: {error}"
        if not _ended(log):
            text = log.read_text(encoding="utf-8", errors="replace")
            return f"{run.name}: {tool.stem} failed, see {log}\n{_reason(text)}\n{_remedy(text)}"
    os.replace((place / MAIN).with_suffix(".outb"), record(folder, run))
    return None


def _remedy(log: str) -> str:
    """Return what helps against the usual reasons of a failed run."""
    if "ROSCO:SetParameters" in log:
        return (
            "The controller's input file belongs to another version of ROSCO. Install the version that "
            "its second line names, such as pip install rosco==2.9.4, or name its library with --library."
        )
    return "OpenFAST before version 5 needs a deck of its own version and --as-is."


def _ended(log: Path) -> bool:
    """Whether a program wrote that it came to its end."""
    return log.exists() and _ENDED in log.read_text(encoding="utf-8", errors="replace")


def _reason(log: str) -> str:
    """Return the lines of a log that say why a program stopped."""
    lines = [line.rstrip() for line in log.splitlines() if line.strip()]
    ends = [k for k, line in enumerate(lines) if re.search("encountered an error|Aborting", line)]
    last = ends[0] if ends else len(lines)
    return "\n".join(lines[max(last - 6, 0) : last])


def _chosen(model: Model, names: Sequence[str]) -> list[StateEntry]:
    known = {state.name: state for state in model.states}
    if unknown := [name for name in names if name not in known]:
        raise ModelError(f"no state {unknown[0]!r}; states are {', '.join(known)}")
    return [known[name] for name in names] or list(model.states)


def _note_short_records(
    model: Model, states: Sequence[StateEntry], duration: float, note: Callable[[str], None]
) -> None:
    """Say before the runs that their records are too short for the slowest motion."""
    points = [model.at_state(state) for state in states]
    slowest = max(slowest_period(p.modes, p.outputs.names) for p in points)
    if duration < LEAST_PERIODS * slowest:
        note(
            f"Records of {duration:.0f} s are too short to be judged: they need {LEAST_PERIODS:.0f} "
            f"periods of the slowest motion, {np.ceil(LEAST_PERIODS * slowest):.0f} s (--duration)."
        )


def _with_references(
    case: Case, model: Model, runs: Sequence[Run], folder: Path, transient: float
) -> Case:
    """Return a study with the records as references, by the tolerances that it gives already."""
    given = {r.state: r for r in case.references}
    of_state: dict[str, list[Run]] = {}
    for run in runs:
        of_state.setdefault(run.state.name, []).append(run)
    references = []
    for state, own in of_state.items():
        files, fields = [record(folder, run) for run in own], _wind_fields(own, folder)
        new = Reference(state=state, files=tuple(files), discard=transient, tolerance=TOLERANCE)
        new = replace(new, wind_fields=fields)
        if old := given.get(state):
            new = replace(new, tolerances=old.tolerances, tolerance=old.tolerance)
        references.append(new)
    return replace(case, states=model.states, references=tuple(references), decays=())


def _wind_fields(runs: Sequence[Run], folder: Path) -> tuple[Path, ...]:
    """Return the wind fields of a turbine in operation, none when one is no longer there."""
    fields = [folder / run.name / WIND_FIELD for run in runs]
    there = [
        f.exists() or not record(folder, r).exists() for f, r in zip(fields, runs, strict=True)
    ]
    gusty = all(run.intensity and run.state.parked is None for run in runs)
    return tuple(fields) if gusty and all(there) else ()


def _description(run: Run, deck: Deck) -> str:
    """Return what a record depends on: the run and the contents of the deck."""
    contents = hashlib.sha256()
    for file in sorted(deck.files):
        contents.update(file.read_bytes())
    state = run.state
    wind = (state.wind_speed, run.intensity, state.parked, state.current, state.wind_heading)
    seas = "; ".join(repr(sea) for sea in state.seas)
    return (
        f"sea {seas}\nwind {wind}\nseed {run.seed}\nduration {run.duration:g} s\n"
        f"period {run.period:g} s\nstep {run.step:g} s\n"
        f"shear {run.shear:g}\nyaw error {state.yaw_error:g}\ndeck {contents.hexdigest()}\n"
    )


def _library(deck: Deck, library: Path | None) -> Path | None:
    """Return the controller's library: the given one, the deck's (None), or that of ROSCO."""
    if library is not None:
        if not library.is_file():
            raise ModelError(f"{library}: no such library")
        return library.absolute()
    if deck.servodyn is None or deck.servodyn.controller != "Bladed-style library":
        return None
    written = read_input(deck.servodyn.path).text("DLL_FileName")
    found = find_file(deck.servodyn.path.parent, written)
    if found is not None:
        return found.absolute()
    if deck.servodyn.discon is None or deck.servodyn.discon.path == deck.servodyn.path:
        raise ModelError(
            f"{deck.servodyn.path}: the controller {written} is not there and is not ROSCO; name its "
            "library with --library"
        )
    return rosco_library()


def _held_pitch(case: Case, deck: Deck, state: StateEntry, point: OperatingPoint) -> float:
    """Return the blade pitch [rad] of a rotor without its controller."""
    if state.parked is not None:
        return state.parked.blade_pitch
    if state.wind_speed == 0 or point.controlled is not None:
        return deck.elastodyn.blade_pitch
    for entry in case.linearisations:
        if abs(entry.wind_speed - state.wind_speed) < SAME_SPEED:
            return read_deck(entry.deck or deck.path).elastodyn.blade_pitch
    raise ModelError(
        f"state {state.name!r}: neither the deck nor a linearisation at {state.wind_speed:g} m/s says "
        "how the rotor turns; name the controller in ServoDyn's file"
    )
