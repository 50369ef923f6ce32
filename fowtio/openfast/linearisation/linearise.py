"""OpenFAST linearisations of a deck over wind speed, with one folder for each operating point."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio import __version__
from fowtio.alerts import INFO, WARNING, Alert
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import assemble_model, steady_case
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.atomic import move_file, path_inside, remove_file, remove_files, work_folder, write_file
from fowtio.errors import FowtioError, ModelError
from fowtio.formats.deck.deck import Deck
from fowtio.formats.deck.layouts import PRIMARY
from fowtio.formats.openfast.edit import relative_path
from fowtio.formats.openfast.input import read_input
from fowtio.formats.openfast.native import named_libraries, require_permission
from fowtio.openfast import runs
from fowtio.openfast.changes import DeckChange
from fowtio.openfast.copies import copy_deck
from fowtio.openfast.forms import FORMS
from fowtio.openfast.input_files import MAIN, MOTIONS, Run, write_input
from fowtio.openfast.linearisation import inputs
from fowtio.openfast.linearisation.trim import Job, Trim, springs, trim_and_linearise
from fowtio.openfast.missing import require_coefficients
from fowtio.openfast.report import deck_changes
from fowtio.openfast.version5 import refuse_fast7
from fowtio.parallel import workers
from fowtio.progress import Progress, entry_point
from fowtio.study.building.model import read_model
from fowtio.study.building.source import source_of
from fowtio.study.folder import DECK_INPUTS, LINEARISED_STUDY
from fowtio.study.load_cases import load_case_row
from fowtio.study.schemas.writing import text_by_schema
from fowtio.study.study_file import STUDY_FILE, Study, load
from fowtio_model.environment.sea import SeaState

SYSTEMS = ("whole", "turbine", "clamped")
_FILES = "main.*[0-9].lin"  # without the files of single modules
_DEFAULT_SEA = SeaState(kind="jonswap", significant_height=2.0, peak_period=10.0)
_RESULT = "trim.json"  # written last, so it marks a complete folder


@dataclass(frozen=True, kw_only=True)
class LinearisedPoint:
    """The .lin files of one wind speed; `reused` if an earlier call made them."""

    trim: Trim
    deck: Path
    files: tuple[Path, ...]
    reused: bool


@dataclass(frozen=True, kw_only=True)
class Linearisations:
    """The result of `linearise`.

    Attributes
    ----------
    points : tuple of LinearisedPoint
        In ascending order of wind speed, each with its `trim`, `files` and `deck`.
    study : Path or None
        Study file that uses the files; None for a clamped turbine or BeamDyn blades.
    changes : dict
        Every input that differs from the deck, by scope: conversion, all runs, or one folder.
    """

    points: tuple[LinearisedPoint, ...]
    study: Path | None
    changes: dict[str, Sequence[DeckChange]]
    alerts: tuple[Alert, ...]

    @property
    def files(self) -> list[Path]:
        """The .lin files of all wind speeds."""
        return [file for point in self.points for file in point.files]


@dataclass(frozen=True, kw_only=True)
class _Request:
    """What the files of one wind speed depend on, apart from the deck."""

    wind_speed: float
    rotor: list[float] | None  # speed and pitch, if the user gives them
    system: str
    azimuths: int
    fixed_speed: bool
    overrides: dict[str, str]

    @property
    def name(self) -> str:
        whole, _, fraction = f"{self.wind_speed:g}".partition(".")
        return f"U{whole:0>2}" + (f"p{fraction}" if fraction else "")


@entry_point
def linearise(
    study: Study | str | Path,
    folder: str | Path,
    wind_speeds: Sequence[float] = (),
    *,
    system: str = "whole",
    azimuths: int = 4,
    fixed_speed: bool = False,
    rotor_speeds: Sequence[float] = (),
    blade_pitches: Sequence[float] = (),
    overrides: Mapping[str, object] | None = None,
    jobs: int = 2,
    program: str | Path | None = None,
    progress: Progress | None = None,
) -> Linearisations:
    """Trim and linearise a deck with OpenFAST 5 in steady wind and still water.

    Wind speeds that `folder` already holds for the same deck and options are not run again.

    Parameters
    ----------
    study : Study, str or Path
        A deck (.fst), or a study that names one.
    folder : str or Path
        Receives the decks, the .lin files, the study file and a copy of the deck's inputs.
    wind_speeds : sequence of float
        At hub height [m/s]; 0 is standstill without air. By default, 0 and those of the study.
    system : {"whole", "turbine", "clamped"}
        The floating system, the upright turbine on springs, or the turbine on a fixed base.
    azimuths : int
        Equally spaced over one revolution. For three equal blades, 4 give the same mean as 12.
    fixed_speed : bool
        Switch the generator degree of freedom off.
    rotor_speeds, blade_pitches : sequence of float
        One of each per wind speed [rad/s, rad], instead of those of the deck's controller.
    overrides : mapping
        Values of OpenFAST inputs by name, such as `{"UA_Mod": 4}`.
    jobs : int
        Number of OpenFAST runs at the same time.
    program : str or Path, optional
        OpenFAST, or its folder; by default it is searched on PATH, and then where `make openfast`
        installs it.
    progress : callable, optional
        A function, such as `print`, that receives a message at each step.

    Returns
    -------
    Linearisations
        The trimmed `points`, their .lin `files`, and the path of a `study` that uses them (None for
        a clamped turbine or BeamDyn blades).

    Raises
    ------
    ModelError
        The arguments do not fit the deck, or OpenFAST fails. Completed wind speeds are kept.
    FowtioError
        The study has no deck, or cannot be built; see `build`.

    Examples
    --------
    >>> made = fowtio.linearise("main.fst", "lin", [0, 8, 12, 18])  # doctest: +SKIP
    >>> fowtio.mbc(made.files).campbell.plot()  # doctest: +SKIP
    """
    study = study if isinstance(study, Study) else load(study)
    folder = Path(folder)
    refuse_fast7(study.require_deck("a linearisation with OpenFAST"))
    tool = runs.find_program(program)
    model = replace(read_model(study), current=None)
    source = source_of(model)
    assert source is not None

    case_speeds = {0.0, *(c.wind_speed for c in source.load_cases if c.parked is None)}
    speeds = [float(speed) for speed in wind_speeds] or sorted(case_speeds)
    values = {name: str(value) for name, value in (overrides or {}).items()}
    template = _Request(
        wind_speed=0.0,
        rotor=None,
        system=system,
        azimuths=azimuths,
        fixed_speed=fixed_speed,
        overrides=values,
    )
    deck = source.deck
    assert deck is not None
    if problems := list(_argument_problems(deck, template, speeds, rotor_speeds, blade_pitches)):
        raise ModelError("\n".join(problems))

    # Rotor speed and blade pitch by wind speed; empty unless the user prescribes them.
    rotors = dict(zip(speeds, np.transpose([rotor_speeds, blade_pitches]).tolist(), strict=False))
    requests = [replace(template, wind_speed=u, rotor=rotors.get(u)) for u in sorted(speeds)]
    linearisations = _linearise(model, study, deck, requests, folder, tool, jobs)
    # A study can use neither a clamped turbine nor BeamDyn's blades (CompElast 2).
    if (
        system == "clamped"
        or read_input(linearisations.points[0].deck, PRIMARY).integer("CompElast") != 1
    ):
        return linearisations
    _copy_inputs(deck, list(source.log.parsed), folder)
    return replace(
        linearisations, study=_write_study(deck, source.load_cases, linearisations.points, folder)
    )


def _copy_inputs(deck: Deck, of_model: Sequence[Path], folder: Path) -> None:
    """Copy the unchanged deck beside its linearisations, whose own decks lack drag and control."""
    target = work_folder(folder, DECK_INPUTS)
    if not deck.path.resolve().is_relative_to(target.resolve()):
        remove_files(target, "*")
        copy_deck(deck, of_model, target)


def _argument_problems(
    deck: Deck,
    request: _Request,
    speeds: Sequence[float],
    rotor_speeds: Sequence[float],
    pitches: Sequence[float],
) -> Iterator[str]:
    """Yield a message for each argument of `linearise` that is invalid or does not fit the deck."""
    if request.system not in SYSTEMS:
        yield f"The system is {request.system!r}; expected {', '.join(SYSTEMS)}."
    if request.azimuths < 2:
        yield f"The number of azimuths is {request.azimuths}; expected at least 2."
    if not all(0 <= value < np.inf for value in (*speeds, *rotor_speeds)):
        yield "Wind speeds and rotor speeds must be zero or positive."
    if len(set(speeds)) < len(speeds):
        yield "A wind speed is given twice."
    if {len(rotor_speeds), len(pitches)} not in ({0}, {len(speeds)}):
        yield (
            f"Each of the {len(speeds)} wind speeds needs one rotor speed and one blade pitch; "
            f"found {len(rotor_speeds)} and {len(pitches)}."
        )
    if any(speeds) and deck.blades is None:
        yield f"{deck.path}: AeroFile leads to no AeroDyn 15 blade; only wind speed 0 is possible."


def _linearise(
    model: Model,
    study: Study,
    original: Deck,
    requests: Sequence[_Request],
    folder: Path,
    program: Path,
    jobs: int,
) -> Linearisations:
    """Run OpenFAST for the requests that `folder` does not hold yet, and collect all results.

    `original` is the deck before its conversion to OpenFAST 5. A stored result is reused if its
    request, deck and version of fowtio are the same.
    """
    require_coefficients(original)
    origin = {"deck": runs.deck_checksum(original), "fowtio": __version__}
    deck = runs.in_version_5(original, folder, wind=False)
    # The key of a wind speed holds all that its result depends on, and is stored with it.
    keys = {request.name: asdict(request) | origin for request in requests}
    pending = {
        request.name: _prepare_job(model, study, deck, request, folder)
        for request in requests
        if _stored(folder / request.name).get("input") != keys[request.name]
    }
    _check_overrides(list(pending.values()))

    def run(name: str) -> str | None:
        """Linearise one wind speed and store its files; return the message of a failure."""
        try:
            trim = trim_and_linearise(pending[name], program)
        except (FowtioError, ValueError) as error:
            return f"{name}: {error}"
        _publish(folder, name, {"input": keys[name], "trim": asdict(trim)})
        return None

    with workers(jobs, threads=True) as on_workers:
        errors = on_workers(run, list(pending), message="OpenFAST: %d of %d wind speeds done")
    if any(errors):
        raise ModelError("\n".join(filter(None, errors)))
    points = tuple(_point(folder / name, reused=name not in pending) for name in keys)
    return Linearisations(
        points=points,
        study=None,
        changes=deck_changes(original.path, deck.path, {n: folder / n / MAIN for n in keys}),
        alerts=tuple(_alerts(points, folder, keys[requests[0].name])),
    )


def _prepare_job(model: Model, study: Study, deck: Deck, request: _Request, folder: Path) -> Job:
    """Write the OpenFAST input of one wind speed, and return the job that linearises it.

    The input goes into a hidden folder, so that earlier results survive a failure.

    OpenFAST must first reach a steady state, which is called the trim. Its first guess, `start`,
    has the rotor speed, blade pitch, generator torque and offsets of fowtio's operating `point`.
    """
    point, start = _start(model, study, deck, request)
    work = work_folder(folder, f".{request.name}")
    for file in work.glob("main.*"):  # left by an earlier attempt
        remove_file(work, file.name)

    # Write the input of a time-domain run, whose duration the trim sets later. Then switch off
    # the models that OpenFAST cannot linearise.
    steady = Run(case=steady_case(request.wind_speed), seed=1, duration=1.0, shear=deck.shear)
    write_input(steady, deck, point, start.blade_pitch, work, controller=None)
    run = inputs.linearisable(work, deck, request.overrides)

    # The tower stands on the moored floater ("whole"), on a body with springs and dampers that
    # replaces the floater ("turbine"), or on a fixed base ("clamped").
    if request.system == "whole":
        inputs.set_moorings(run, deck)
        inputs.set_hydrodynamics(run, deck)
        inputs.set_platform(run, deck)
    elif request.system == "turbine":
        inputs.set_springs(run, springs(model, point))
    else:
        inputs.set_clamped(run)

    # OpenFAST would execute any native library that the input names, so such an input is refused.
    main_file = run.save()
    require_permission(named_libraries(main_file, skip=[]), allowed=False)

    has_generator_dof = deck.servodyn is not None and read_input(deck.elastodyn.path).flag("GenDOF")
    return Job(
        run=run,
        model=model,
        point=point,
        start=start,
        system=request.system,
        azimuths=request.azimuths,
        free_generator=has_generator_dof and not request.fixed_speed,
    )


def _start(
    model: Model, study: Study, deck: Deck, request: _Request
) -> tuple[OperatingPoint, Trim]:
    """Return fowtio's operating point, and the first guess of the trim that follows from it.

    If the user prescribes rotor speed and blade pitch, the operating point is that in calm air.
    """
    case = steady_case(0.0 if request.rotor else request.wind_speed)
    try:
        (point,) = assemble_model(model, [case], study.settings).points
        pitch = runs.held_pitch(model, deck, case, point)
    except ModelError as error:
        hint = ""
        if case.wind_speed:
            hint = "\nAlternatively, give --rotor-speeds and --blade-pitches."
        raise ModelError(f"{error}{hint}") from None

    mean = dict(zip(point.outputs.names, point.outputs.mean.tolist(), strict=True))
    steady_rotor = (point.turbine.rotor_speed, mean["BldPitch1"] if point.controlled else pitch)
    speed, pitch = request.rotor or steady_rotor
    return point, Trim(
        wind_speed=request.wind_speed,
        rotor_speed=float(speed),
        blade_pitch=float(pitch),
        generator_torque=mean.get("GenTq", 0.0),
        offset=[mean.get(name, 0.0) if request.system == "whole" else 0.0 for name in MOTIONS],
    )


def _check_overrides(jobs: Sequence[Job]) -> None:
    """Raise ModelError if --set names an input that is in no file of the runs.

    The inputs of AeroDyn and InflowWind are also accepted for runs without wind, and so is the
    table column MDivSize.
    """
    if not jobs or not jobs[0].run.overrides:
        return
    files = [job.run[name] for job in jobs for name in job.run.texts]
    files += [read_input(FORMS / name) for name in ("AeroDyn.dat", "InflowWind.dat")]
    names = [name for name in jobs[0].run.overrides if name.lower() != "mdivsize"]
    if unknown := [name for name in names if not any(file.has(name) for file in files)]:
        raise ModelError(
            f"--set {', '.join(unknown)}: no such input in the main file, ElastoDyn, AeroDyn, "
            "InflowWind, ServoDyn, SeaState or HydroDyn. Use the names of OpenFAST 5."
        )


def _publish(folder: Path, name: str, result: Mapping[str, Any]) -> None:
    """Move a finished run from the hidden folder ".NAME" to "NAME", replacing earlier files.

    `result`, the input and the trim of this wind speed, is stored there as JSON.
    """
    target = work_folder(folder, name)
    for file in (target / _RESULT, *target.glob("main.*.lin")):
        remove_file(target, file.name)
    for file in list((folder / f".{name}").iterdir()):
        move_file(folder, file.relative_to(folder), Path(name, file.name))
    # Sorting by length first puts main.10.lin after main.9.lin.
    files = sorted((file.name for file in target.glob(_FILES)), key=lambda n: (len(n), n))
    write_file(path_inside(target, _RESULT), json.dumps({**result, "files": files}, indent=1))


def _stored(folder: Path) -> dict[str, Any]:
    """Return what `_publish` stored; nothing if it is unreadable or a file is missing."""
    try:
        result = json.loads((folder / _RESULT).read_text(encoding="utf-8"))
        return result if all((folder / n).is_file() for n in (MAIN, *result["files"])) else {}
    except OSError, ValueError, KeyError, TypeError:
        return {}


def _point(folder: Path, *, reused: bool) -> LinearisedPoint:
    result = _stored(folder)
    trim, files = Trim(**result["trim"]), tuple(folder / name for name in result["files"])
    return LinearisedPoint(trim=trim, deck=folder / MAIN, files=files, reused=reused)


def _write_study(
    deck: Deck, cases: Sequence[LoadCase], points: Sequence[LinearisedPoint], folder: Path
) -> Path:
    """Write a study with one load case per wind speed, in the first JONSWAP sea of the source."""
    sea = next((case.sea for case in cases if case.sea.kind == "jonswap"), _DEFAULT_SEA)
    linearisation_rows, case_rows = [], []
    for point in points:
        name, speed = point.deck.parent.name, point.trim.wind_speed
        linearisation_rows.append(
            {"wind_speed": speed, "files": f"{name}/{_FILES}", "deck": Path(name, MAIN)}
        )
        case = LoadCase(name=name, wind_speed=speed, turbulence="B" if speed else None, sea=sea)
        case_rows.append(load_case_row(case))
    values = {
        "deck": relative_path(deck.path, folder),
        "linearisations": linearisation_rows,
        "cases": case_rows,
    }
    title = f"Linearisations of {deck.path.name} (fowtio linearise rewrites this file; edit a copy)"
    return write_file(
        path_inside(folder, LINEARISED_STUDY), text_by_schema(STUDY_FILE, title, values)
    )


def _alerts(
    points: Sequence[LinearisedPoint], folder: Path, key: Mapping[str, Any]
) -> Iterator[Alert]:
    """Yield alerts on trims that did not converge, and on results in `folder` of other input.

    `key` holds the deck's checksum and the options of the present call.
    """
    for point in points:
        if not point.trim.converged:
            yield Alert(
                severity=WARNING,
                code="trim",
                kind="residual",
                message=f"The linearisation at {point.trim.wind_speed:g} m/s may be wrong, because"
                " the turbine did not reach a steady state. The residual of the trim is"
                f" {point.trim.residual:.1f} times the tolerance.",
                remedy=f"Inspect the time series {point.deck.with_suffix('.out')}. If the rotor "
                "speed drifts, use --fixed-speed; if the floater drifts, use --system turbine.",
                size=point.trim.residual,
            )

    # A stored wind speed is stale if it was made with other values of these inputs.
    shared = ("deck", "system", "fixed_speed", "overrides")
    stored = {
        f.parent.name: _stored(f.parent).get("input", {}) for f in folder.glob(f"*/{_RESULT}")
    }
    stale = sorted(
        name for name, old in stored.items() if any(old.get(k) != key[k] for k in shared)
    )
    if stale:
        yield Alert(
            severity=INFO,
            code="stale_linearisation",
            message=f"{folder} also holds {', '.join(stale)}, made with another deck or options.",
            remedy="They are not used here. Linearise these wind speeds again, or delete them.",
        )
