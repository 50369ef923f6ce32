"""The whole workflow on the bundled example: python validation/demo.py [OUTPUT FOLDER].

Two commands run at a time. The demo prints the main finding of each step with all its warnings, and
writes one page that leads to the results.
"""

import json
import subprocess
import sys
import textwrap
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

import jinja2

from fowtio.alerts import upper_bound
from fowtio.atomic import write_file

HERE = Path(__file__).resolve().parent
EXAMPLE = HERE / "oc4_deepcwind"
WIDTH = 100
INTRODUCTION = (
    "The example is the NREL 5 MW turbine on the OC4 semisubmersible. Its model is made from"
    " OpenFAST's linearisations (.lin files) and blade data, WAMIT tables, a MAP++ mooring file and"
    " the ROSCO controller."
)


class Step(NamedTuple):
    """Commands of fowtio, the file that shows their result, and the words for that result.

    `describe` receives the JSON document of each command.
    """

    title: str
    commands: list[list[str | Path]]
    result: Path
    describe: Callable[..., str]

    @property
    def command_lines(self) -> list[str]:
        return [f"fowtio {subprocess.list2cmdline(command)}" for command in self.commands]


class Outcome(NamedTuple):
    """What a step found."""

    step: Step
    finding: str
    warnings: list[str]


def steps(example: Path, out: Path) -> dict[str, Step]:
    study, fmu = example / "demo.fowt", out / "oc4.fmu"
    in_record = ["--elevation", example / "reference" / "op18.outb"]
    ten_minutes = ["--duration", "900", "--discard", "300"]
    return {
        "campbell": Step(
            "Campbell diagram",
            [["mbc", example / "linearisation" / "floating", "-o", out / "campbell"]],
            out / "campbell" / "mbc.html",
            describe_modes,
        ),
        "analysis": Step(
            "Responses and loads",
            [["run", example / "demo_design.fowt", "-o", out / "demo"]],
            out / "demo" / "report.html",
            describe_loads,
        ),
        "validation": Step(
            "Validation against OpenFAST",
            [["validate", study, "-o", out / "validation"]],
            out / "validation" / "validation.html",
            describe_validation,
        ),
        "fmu": Step(
            "Functional mock-up unit (FMU)",
            [
                ["fmu", study, "--case", "above_rated", "-o", fmu],
                ["simulate", fmu, *in_record, *ten_minutes, "-o", out / "fmu"],
            ],
            out / "fmu" / "series.png",
            describe_fmu,
        ),
        "explorer": Step(
            "Explorer",
            [["run", example / "input" / "oc4.fst", "--explore", "-o", out / "explorer"]],
            out / "explorer" / "explorer.html",
            describe_explorer,
        ),
    }


def describe_modes(mbc: dict) -> str:
    diagram = mbc["campbell"]
    at_rest = {n: f[0] for n, f in zip(diagram["names"], diagram["frequency_hz"], strict=True)}
    return (
        "The multi-blade coordinate transformation turns the .lin files into"
        f" {len(at_rest)} modes at {len(diagram['wind_speed'])} wind speeds. Without wind, the"
        f" surge period is {1 / at_rest['surge']:.0f} s, and the tower's fore-aft frequency is"
        f" {at_rest['tower_fa1']:.2f} Hz. The report lists where the rotor can excite a resonance."
        " Without wind, steps 3 and 5 have a longer surge period, because these files lack the"
        " extra added mass of slow motions."
    )


def describe_loads(run: dict) -> str:
    cases = run["states"].values()

    def largest(kind: str, channel: str) -> float:
        return max(case[kind][channel]["expected_maximum"] for case in cases)

    tension = max(largest("statistics", f"T[{line}]") for line in (1, 2, 3))
    surge = next(mode for mode in run["modes"] if mode["name"] == "surge")
    return (
        "In two operating load cases and a moderate storm, the largest expected offset is"
        f" {largest('resultants', 'PtfmOffset'):.1f} m, the largest tower-base moment"
        f" {largest('resultants', 'TwrBsMxyt') / 1e6:.0f} MN m, and the largest line tension"
        f" {tension / 1e3:.0f} kN. At {run['wind_speed']:g} m/s, the surge period is"
        f" {surge['period_s']:.0f} s. It is shorter than in step 1, because the thrust tightens the"
        " moorings."
    )


def describe_validation(validation: dict) -> str:
    groups = ", ".join(
        f"{name} {100 * group['agrees_within']:.1f} %"
        for name, group in validation["groups"].items()
    )
    return (
        f"Verdict: {validation['verdict']}. The model is compared with six OpenFAST runs in"
        " white-noise waves, which give the RAOs, with three free decays, and with three hours of"
        f" operation at 18 m/s. The largest differences are: {groups}. In operation, the tolerance"
        " is 10 %, or 15 % for a fatigue load."
    )


def describe_fmu(export: dict, simulation: dict) -> str:
    (size,) = export["size_bytes"].values()
    passed = sum(check["passed"] is True for check in export["checks"])
    error = max(abs(output["std_error"]) for output in simulation["comparison"].values())
    return (
        f"The FMU contains the model with its controller. It has {size / 1e6:.1f} MB, and passes"
        f" {passed} of {len(export['checks'])} self-tests. It is then run in the waves of an"
        " OpenFAST record, and in the uniform wind that explains the recorded rotor torque. The"
        f" standard deviations are within {upper_bound(100 * error)} % of OpenFAST. This figure"
        " differs from step 3, because only ten minutes are compared, and because the turbulence"
        " across the rotor is not recorded, so the FMU generates its own."
    )


def describe_explorer(_: dict) -> str:
    return (
        "This page shows the parked turbine moving in waves. Change the height, period and heading"
        " of the sea with the sliders, and watch the spectra and loads follow."
    )


def document_of(command: list[str | Path], after: list[Future[dict]]) -> dict:
    """Run a command after others, and return its JSON document. The demo ends if one fails."""
    for earlier in after:
        earlier.result()
    arguments = [sys.executable, "-m", "fowtio", *command, "--json"]
    done = subprocess.run(arguments, capture_output=True, encoding="utf-8", errors="replace")
    if done.returncode:
        line = subprocess.list2cmdline(command)
        sys.exit(f"{done.stderr}\nThis command failed. Run it to see why:\n    fowtio {line}")
    return json.loads(done.stdout)


def outcome_of(step: Step, documents: list[dict]) -> Outcome:
    warnings = [
        f"{alert['severity'].capitalize()}: {alert['message']} {alert['remedy']} [{alert['code']}]"
        for document in documents
        for alert in document["alerts"]
        if alert["severity"] != "info"
    ]
    return Outcome(step, step.describe(*documents), list(dict.fromkeys(warnings)))


def show(text: str) -> None:
    """Print a paragraph, in which a number stays on the line of its per cent sign."""
    print(textwrap.fill(text.replace(" %", "\0%"), WIDTH).replace("\0", " "), flush=True)


def write_index(outcomes: list[Outcome], folder: Path) -> Path:
    """Write the page that shows each result as a picture with a link."""
    source = (HERE / "demo.html.j2").read_text(encoding="utf-8")
    template = jinja2.Template(source, autoescape=True, undefined=jinja2.StrictUndefined)
    page = folder / "index.html"
    write_file(page, template.render(introduction=INTRODUCTION, outcomes=outcomes, folder=folder))
    return page


def main(out: str = "results") -> None:
    here = Path.cwd()
    example = EXAMPLE.relative_to(here) if EXAMPLE.is_relative_to(here) else EXAMPLE
    story = steps(example, Path(out))
    show(f"{INTRODUCTION} The five steps take about a minute on two cores.")

    outcomes = []
    pool = ThreadPoolExecutor(2)
    try:
        # Each name starts the next command of its step. In this order, both cores finish together.
        running: dict[str, list[Future[dict]]] = {name: [] for name in story}
        for name in ("campbell", "explorer", "fmu", "validation", "analysis", "fmu"):
            command = story[name].commands[len(running[name])]
            running[name].append(pool.submit(document_of, command, after=list(running[name])))
        for number, (name, step) in enumerate(story.items(), start=1):
            print(f"\n=== {number}. {step.title} ".ljust(WIDTH, "="))
            print(*(f"$ {line}" for line in step.command_lines), sep="\n", flush=True)
            outcome = outcome_of(step, [future.result() for future in running[name]])
            for paragraph in (outcome.finding, *outcome.warnings):
                show(paragraph)
            outcomes.append(outcome)
    finally:
        pool.shutdown(cancel_futures=True)
    print(f"\nOpen {write_index(outcomes, Path(out))} in a browser. It shows all five results.")


if __name__ == "__main__":
    main(*sys.argv[1:])
