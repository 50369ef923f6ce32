"""fowtio, openraft and MoorPy on the OC4 semisubmersible beside OpenFAST: the table of
docs/validation/peers.md.

    .venv/bin/python benchmarks/peers/compare.py

The first run makes an environment for each peer in build/peers (1.4 GB, some minutes). The table
takes some minutes of processor time.
"""

from __future__ import annotations

import argparse
import json
import statistics
import subprocess
import time
import venv
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

import numpy as np

import fowtio
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.load_case_points import OperatingPoints
from fowtio.report.table import Table, columns
from fowtio.study.building.operating_points import assemble_study
from fowtio.study.study_file import Study
from fowtio.validation.decay import compare_decay
from fowtio_model.mooring.system import mooring_state
from fowtio_model.timeseries.errors import rao_error
from fowtio_model.timeseries.estimation import Estimate, smooth_like_welch

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
CASE = ROOT / "validation" / "oc4_deepcwind"
MOTIONS = {"surge": "PtfmSurge", "heave": "PtfmHeave", "pitch": "PtfmPitch"}
BAND = (0.005, 0.2)  # Hz, of the white noise
STEP = 1.25e-4  # Hz, of the frequencies on which transfer functions are compared
FREQUENCIES = (80, 400)  # as in the example designs of RAFT, and the default of fowtio
VERSIONS = {"openraft": "2.0.4", "moorpy": "1.3.0"}
MARK = "<!-- written by benchmarks/peers/compare.py -->"


def main() -> None:
    """Run everything and write the tables into the page."""
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("--environments", type=Path, default=ROOT / "build" / "peers")
    parser.add_argument("--page", type=Path, default=ROOT / "docs" / "validation" / "peers.md")
    parser.add_argument("--repeat", type=int, default=3, help="runs of each program")
    options = parser.parse_args()
    model = assemble_study(fowtio.load(CASE / "oc4_rigid_tower.fowt"))
    estimate, sample = openfast(model)
    rows = [openfast_row(estimate)]
    for count in FREQUENCIES:
        study = replace(
            model.model.source.study, settings=replace(model.settings, frequency_count=count)
        )
        rows.append(row("fowtio", own_run(study, options.repeat), estimate, sample))
    coefficients = ["--coefficients", str(CASE / "input/hydro/oc4")]
    for name, count, arguments in (
        *(("openraft, OpenFAST's coefficients", count, coefficients) for count in FREQUENCIES),
        ("openraft, strip theory", FREQUENCIES[0], []),
    ):
        arguments = [*arguments, "--frequencies", str(count), "--repeat", str(options.repeat)]
        found = run_peer("openraft", options.environments, arguments)
        rows.append(row(name, found, estimate, sample))
    tables = [motion_table(rows), mooring_table(options.environments)]
    text = options.page.read_text(encoding="utf-8")
    head = text[: text.index(MARK) + len(MARK)]
    parts = [head, *map(markdown, tables), f"Measured with fowtio {fowtio.__version__}."]
    options.page.write_text("\n\n".join(parts) + "\n", encoding="utf-8")
    print(*tables, sep="\n\n")


def openfast(model: OperatingPoints) -> tuple[Estimate, float]:
    """Return the spectra of OpenFAST's six runs in white noise, and their time step [s]."""
    found = fowtio.validate(model, model.model.source.study.references[0], quadratic_drag=False)
    names = [channel.name for channel in found.channels]
    at = [names.index(name) for name in MOTIONS.values()]
    estimate = found.estimate
    chosen = {
        name: getattr(estimate, name)[..., at]
        for name in ("output_spectrum", "cross_spectrum", "std", "scatter", "mean")
    }
    return replace(estimate, **chosen), found.step


def openfast_row(estimate: Estimate) -> tuple:
    """Return periods of OpenFAST's decay tests and standard deviations in white noise."""
    study = fowtio.load(CASE / "oc4.fowt")
    model = assemble_study(study)
    decays = {d.channel: compare_decay(model, d).period_reference for d in study.decays}
    periods = [decays[name] for name in MOTIONS.values()]
    return ("OpenFAST", *[None] * 3, *periods, *shown_std(estimate.std), *[None] * 3)


def own_run(study: Study, repeat: int) -> dict:
    """Return fowtio's results in the form of the peers' scripts."""
    setup, seconds = [], []
    for _ in range(repeat):
        start = time.process_time()
        model = assemble_study(study)
        setup.append(time.process_time() - start)
        start = time.process_time()
        (item,) = solve_cases(model).case_results
        seconds.append(time.process_time() - start)
    omega, channels = item.response.excitation.omega, item.channels
    rao = {dof: channels.to_wave[0][:, channels.index(n)] for dof, n in MOTIONS.items()}
    modes = model.points[0].modes
    return {
        "setup_s": statistics.median(setup),
        "case_s": statistics.median(seconds),
        "natural_period_s": dict(zip(modes.names, 2 * np.pi / modes.frequency, strict=True)),
        "frequency_hz": omega / (2 * np.pi),
        "rao": {dof: [values.real, values.imag] for dof, values in rao.items()},
    }


def run_peer(name: str, folder: Path, arguments: Sequence[str]) -> dict:
    """Run the script of a peer in its environment, which is made when it is missing."""
    python = folder / name / "bin" / "python"
    if not python.is_file():
        venv.create(folder / name, with_pip=True)
        subprocess.run(
            [python, "-m", "pip", "install", "-q", f"{name}=={VERSIONS[name]}"], check=True
        )
    script = HERE / f"{name}_oc4.py"
    done = subprocess.run(
        [python, script, *arguments], check=True, stdout=subprocess.PIPE, text=True
    )
    return json.loads(done.stdout.splitlines()[-1])


def row(name: str, found: dict, estimate: Estimate, sample: float) -> tuple:
    """Return times, periods, and errors in the white noise of OpenFAST's runs."""
    at = np.arange(0.0, BAND[1] + 0.05, STEP)
    frequency = np.asarray(found["frequency_hz"])
    sizes = [np.hypot(*np.asarray(found["rao"][dof])) for dof in MOTIONS]
    rao = np.stack([np.interp(at, frequency, size) for size in sizes], axis=1)
    noise = ((at >= BAND[0]) & (at <= BAND[1])).astype(float)[:, None]
    std = np.sqrt((rao**2 * noise).sum(axis=0) * STEP)  # of 1 m2/Hz
    response = smooth_like_welch(rao**2 * noise, STEP, estimate.segment, sample)
    waves = smooth_like_welch(noise, STEP, estimate.segment, sample)
    smooth = np.sqrt(response / np.maximum(waves, 1e-12))
    inside = estimate.frequency <= BAND[1]
    as_recorded = np.stack([np.interp(estimate.frequency[inside], at, s) for s in smooth.T], axis=1)
    errors = rao_error(
        as_recorded,
        estimate.energy_rao[inside],
        estimate.input_spectrum[inside],
        estimate.frequency[inside],
    )
    periods = [found["natural_period_s"][dof] for dof in MOTIONS]
    return (
        name,
        len(frequency),
        found["setup_s"],
        found["case_s"],
        *periods,
        *shown_std(std),
        *(100 * errors),
    )


def shown_std(std: np.ndarray) -> tuple[float, float, float]:
    """Return the standard deviations of surge and heave [m], and of pitch [deg]."""
    return float(std[0]), float(std[1]), float(np.degrees(std[2]))


def motion_table(rows: Sequence[tuple]) -> Table:
    """Return the programs beside each other."""
    return Table(
        name="peers",
        title="Parked turbine in white noise",
        columns=columns(
            "Program | Frequencies [:.0f] | Set-up [s:.2f] | One case [s:.3f] | "
            "Surge period [s:.1f] | Heave period [s:.2f] | "
            "Pitch period [s:.2f] | Surge σ [m:.3f] | Heave σ [m:.4f] | Pitch σ [deg:.4f] | "
            "Surge RAO error [%:.1f] | Heave RAO error [%:.1f] | Pitch RAO error [%:.1f]"
        ),
        rows=tuple(rows),
    )


def mooring_table(environments: Path) -> Table:
    """Return fairlead tensions where OpenFAST's platform stands in a steady wind of 11 m/s."""
    series = fowtio.read_timeseries(CASE / "reference" / "steady.outb")
    late = series.time > 1000.0
    mean = {name: float(series.channel(name)[late].mean()) for name in series.names}
    position = [mean[f"Ptfm{d}"] for d in ("Surge", "Sway", "Heave", "Roll", "Pitch", "Yaw")]
    position[3:] = np.radians(position[3:]).tolist()
    system, seconds = fowtio.read_deck(CASE / "input" / "oc4.fst").mooring, []
    for k in range(200):
        near = np.array(position) + 1e-3 * k * np.eye(6)[0]
        start = time.process_time()
        mooring_state(system, near)
        seconds.append(time.process_time() - start)
    own = mooring_state(system, np.array(position))
    peer = run_peer("moorpy", environments, ["--", *map(str, position)])
    rows = [("OpenFAST (MAP++)", None, *(1e-3 * mean[f"T[{k}]"] for k in (1, 2, 3)))]
    rows.append(("fowtio", 1e3 * statistics.median(seconds), *(1e-3 * own.fairlead_tension)))
    rows.append(("MoorPy", 1e3 * peer["evaluation_s"], *(1e-3 * np.array(peer["tension_n"]))))
    return Table(
        name="moorings",
        title="Moorings in a steady wind of 11 m/s",
        columns=columns(
            "Program | One position [ms:.2f] | Tension 1 [kN] | Tension 2 [kN] | Tension 3 [kN]"
        ),
        rows=tuple(rows),
    )


def markdown(table: Table) -> str:
    """Return a table in Markdown."""
    head = [column.heading for column in table.columns]
    lines = [head, ["---", *["---:"] * (len(head) - 1)], *table.text()]
    return f"**{table.title}**\n\n" + "\n".join(f"| {' | '.join(line)} |" for line in lines)


if __name__ == "__main__":
    main()
