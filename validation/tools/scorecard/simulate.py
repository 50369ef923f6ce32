"""OpenFAST runs for the references of the scorecard."""

from __future__ import annotations

import zlib
from dataclasses import replace
from pathlib import Path

from fowtio.analysis.load_case import LoadCase
from fowtio.atomic import atomic_file, move_file, work_folder, write_file
from fowtio.errors import ModelError
from fowtio.formats.deck.deck import read_deck
from fowtio.formats.openfast.edit import map_rows, set_values
from fowtio.formats.openfast.input import read_input
from fowtio.formats.openfast.turbsim import write_turbsim
from fowtio.formats.series.read import read_timeseries
from fowtio.openfast.input_files import MAIN, WIND_FIELD
from fowtio.openfast.runs import Plan, record, run_all, run_program, write_runs
from fowtio.progress import log
from fowtio.study.study_file import Study
from validation.tools.reference_runs import stored_plan
from validation.tools.scorecard.references import (
    REMADE,
    fingerprint,
    join_seeds,
    read_reference,
    reduce_record,
    reference_path,
)
from validation.tools.scorecard.wind import planned_field

TRANSIENT = 200.0  # s; the runs start near the mean position
OUTPUT_STEP = 0.05  # s; resolves the second tower and blade modes
_LONGEST_OF_TURBSIM = 1800.0  # s; beyond it, TurbSim takes longer than OpenFAST
_REMADE_DURATION = 1800.0  # s
_MAX_STD_RATIO = 5.0  # between batches; stable records of the scorecard stay below 2
_CLEARANCE = {"barge_5mw": 75.0}  # m; this rotor leaves a wind field of the default width


def reference_plan(floater: str, case: LoadCase, stored: int, seeds: int) -> Plan:
    """Return the runs that bring a load case from the stored to the requested number of seeds.

    No two load cases share a seed. A periodic record of length T lacks the turbulence below
    1/(2T). For 1800 s this is the model's default FreqMin. The time scale of turbulence decreases
    with wind speed, so the shorter records lack less than 1.5 % of the variance of the model's
    wind.
    """
    return stored_plan(
        seeds=seeds - stored,
        first_seed=100 * (zlib.crc32(f"{floater}/{case.name}".encode()) % 10_000) + 1 + stored,
        duration=1800.0 if case.wind_speed < 12 else 1200.0 if case.wind_speed < 30 else 900.0,
        transient=TRANSIENT,
        step=OUTPUT_STEP,
        clearance=_CLEARANCE.get(floater, Plan.clearance),
    )


def complete_reference(
    study: Study,
    case: LoadCase,
    folder: Path,
    program: Path,
    *,
    seeds: int,
    jobs: int,
    duration: float | None = None,
) -> None:
    """Run the seeds that the reference of a load case lacks, below `folder`, and store them.

    Records have the duration [s] of the stored ones, else the given one, else that of the plan.

    Raises
    ------
    ModelError
        A run fails, or the stored seeds belong to another input.
    """
    floater = study.path.resolve().parent.name
    stored = 0
    if reference_path(study, case).exists():
        reference = read_reference(study, case)
        stored, duration = reference.seed.size, float(reference.attrs["duration_s"])
    if stored >= seeds:
        return
    folder = work_folder(folder, floater)
    plan = reference_plan(floater, case, stored, seeds)
    plan = replace(plan, duration=duration or plan.duration)
    _, runs = write_runs(replace(study, cases=(case,)), folder, plan)
    for library in runs[0].libraries:
        log.warning(f"OpenFAST loads {library.path}")
    assert plan.duration is not None
    if plan.duration <= _LONGEST_OF_TURBSIM:
        run_all(runs, folder, program, jobs=jobs)
    for seed, run in enumerate(runs, plan.first_seed):
        if not record(folder, run).exists():
            field = planned_field(study, case, replace(plan, first_seed=seed), band=0.01)
            write_turbsim(field, folder / run.name / WIND_FIELD)
            if failure := run_program(program, MAIN, folder / run.name):
                raise ModelError(f"{run.name}: {failure}")
            move_file(folder, Path(run.name, MAIN).with_suffix(".outb"), record(folder, run).name)
        store_record(study, case, record(folder, run))


def remake_reference(study: Study, folder: Path, program: Path) -> Path:
    """Run the only load case of a third-party study below `folder`, and return its record.

    Its statistics are stored in `REMADE`. The deck gets the time step and the discretisation of the
    scorecard's decks, but keeps short strips on its columns, for the short waves.
    """
    (case,) = study.cases
    plan = replace(reference_plan(study.path.stem, case, 0, 1), duration=_REMADE_DURATION)
    _, (run,) = write_runs(study, folder, plan)
    main = folder / run.name / "main.fst"
    files = read_input(main)
    edits = {
        main: {"DT": f"{OUTPUT_STEP:g}", "RhoInf": "1"},
        files.file("EDFile"): {"BldNodes": "20"},
    }
    for path, values in edits.items():
        write_file(path, set_values(path.read_text("utf-8"), values))
    segments = read_deck(main).hydrodyn.members.segments  # type: ignore[union-attr]
    strips = {member.name: "1" if member.pierces else "4" for member in segments}  # m

    def divided(row: dict[str, str]) -> dict[str, str]:
        return {"MDivSize": strips[row["MemberID"]]} if "MDivSize" in row else {}

    hydrodyn = files.file("HydroFile")
    write_file(hydrodyn, map_rows(hydrodyn.read_text("utf-8"), divided))
    run_all([run], folder, program)
    series = read_timeseries(record(folder, run))
    reference = reduce_record(series, case, TRANSIENT).assign_attrs(source=series.description)
    with atomic_file(REMADE / f"{study.path.stem}.nc") as temporary:
        reference.drop_encoding().to_netcdf(temporary, engine="h5netcdf")
    return record(folder, run)


def store_record(study: Study, case: LoadCase, file: Path) -> None:
    """Append the statistics of a record to the reference of a load case.

    Raises
    ------
    ModelError
        The record is not stationary. OpenFAST can end normally despite a numerical instability.
    """
    path, series = reference_path(study, case), read_timeseries(file)
    stored = [read_reference(study, case)] if path.exists() else []
    reference = join_seeds([*stored, reduce_record(series, case, TRANSIENT)])
    reference.attrs |= {"fingerprint": fingerprint(study, case), "source": series.description}
    std = reference.batch_variance.sel(channel=["NcIMUTAxs", "NcIMUTAys"]).sum("channel") ** 0.5
    if std.max() > _MAX_STD_RATIO * std.min():
        raise ModelError(
            f"{file}: σ of the nacelle acceleration varies from {std.min():.2g} to {std.max():.2g} "
            "m/s² between batches, which indicates an instability. Inspect the record; if the "
            "instability is numerical, reduce DT or RhoInf."
        )
    with atomic_file(path) as temporary:
        reference.drop_encoding().to_netcdf(temporary, engine="h5netcdf")
