"""The whole workflow on the bundled example: python validation/demo.py [OUTPUT FOLDER]."""

import subprocess
import sys
import textwrap
from pathlib import Path
from typing import NamedTuple

from fowtio import cli

EXAMPLE = Path(__file__).resolve().parent / "oc4_deepcwind"
WIDTH = 100


class Step(NamedTuple):
    """One command of fowtio, what it does, and the file that shows its result."""

    title: str
    explanation: str
    arguments: list[str | Path]
    result: Path


def steps(example: Path, out: Path) -> list[Step]:
    study = example / "demo.fowt"
    record = example / "reference" / "above_rated.outb"
    fmu = out / "oc4.fmu"
    return [
        Step(
            "Campbell diagram",
            "OpenFAST has linearised the NREL 5 MW turbine on the OC4 semisubmersible at eight wind"
            " speeds. The multi-blade coordinate transformation (MBC) removes the rotation from"
            " these .lin files, and gives the modes over the wind speed.",
            ["mbc", example / "linearisation" / "floating", "-o", out / "campbell"],
            out / "campbell" / "mbc.html",
        ),
        Step(
            "RAOs, responses and loads",
            "The study joins the .lin files with WAMIT tables, MAP++ moorings, the blade data and"
            " the ROSCO controller. Its load cases are white-noise waves, power production with the"
            " controller in the loop, and a storm. The wave forces are of first order.",
            ["run", study, "-o", out / "demo"],
            out / "demo" / "report.html",
        ),
        Step(
            "Validation against OpenFAST",
            "RAOs are extracted from six OpenFAST simulations of the parked turbine in white-noise"
            " waves. They are compared with the model, as are statistics and three free decays."
            " The operating turbine is compared with one record of 15 minutes without its wind"
            " field, which is too short to decide on the slow surge.",
            ["validate", study, "-o", out / "validation"],
            out / "validation" / "validation.html",
        ),
        Step(
            "FMU",
            "The model is exported with its controller as a functional mock-up unit. Brief trials"
            " run its binary, and compare its responses and statistics with step 2. The option"
            " --check would add the long trials.",
            ["fmu", study, "--case", "above_rated", "-o", fmu],
            fmu,
        ),
        Step(
            "Co-simulation",
            "FMPy steps the FMU through that record of the operating turbine. It gets the"
            " recorded waves and the uniform wind that explains the recorded rotor torque, so"
            " platform and tower are the real test. The turbulence across the rotor is not"
            " recorded, and the FMU draws its own, so the standard deviations differ more than"
            " the means.",
            ["simulate", fmu, "--elevation", record, "-o", out / "cosimulation"],
            out / "cosimulation" / "series.png",
        ),
    ]


def run(step: Step) -> None:
    """Run a command in this process, so that the steps share their imports and computed values."""
    sys.argv = ["fowtio", *map(str, step.arguments)]
    try:
        cli.main()
    except SystemExit as stop:
        if stop.code:
            raise


def main(out: str = "results") -> None:
    here = Path.cwd()
    example = EXAMPLE.relative_to(here) if EXAMPLE.is_relative_to(here) else EXAMPLE
    story = steps(example, Path(out))
    report = story[1].result
    for number, step in enumerate(story, start=1):
        print(f"\n=== Step {number} of {len(story)}: {step.title} ".ljust(WIDTH, "="))
        print(textwrap.fill(step.explanation, WIDTH))
        print(f"\n$ fowtio {subprocess.list2cmdline(step.arguments)}\n", flush=True)
        run(step)
        if step.result == report:
            print(f"\nThe main report is ready. Open {report} in a browser while the demo goes on.")
    print("\n=== Results ".ljust(WIDTH, "="))
    for step in story:
        print(f"{step.title:30}{step.result}")
    print(f"\nOpen {report} in a browser first.")


if __name__ == "__main__":
    main(*sys.argv[1:])
