"""The whole workflow on the bundled example: python validation/demo.py [OUTPUT FOLDER]."""

import subprocess
import sys
import textwrap
from pathlib import Path
from typing import NamedTuple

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
            " waves. They are compared with the model, as are statistics and three free decays.",
            ["validate", study, "-o", out / "validation"],
            out / "validation" / "validation.html",
        ),
        Step(
            "FMU",
            "The model is exported with its controller as a functional mock-up unit. The check"
            " runs its binary, and compares its responses and statistics with step 2.",
            ["fmu", study, "--case", "above_rated", "--check", "-o", fmu],
            fmu,
        ),
        Step(
            "Co-simulation",
            "FMPy steps the FMU through an OpenFAST simulation of the same load case. It gets the"
            " recorded waves and the uniform wind that explains the recorded rotor torque, so"
            " platform and tower are the real test. The turbulence across the rotor is not"
            " recorded, and the FMU draws its own, so the standard deviations differ more than"
            " the means.",
            ["simulate", fmu, "--elevation", record, "-o", out / "cosimulation"],
            out / "cosimulation" / "series.png",
        ),
    ]


def main(out: str = "results") -> None:
    here = Path.cwd()
    example = EXAMPLE.relative_to(here) if EXAMPLE.is_relative_to(here) else EXAMPLE
    story = steps(example, Path(out))
    for number, step in enumerate(story, start=1):
        print(f"\n=== Step {number} of {len(story)}: {step.title} ".ljust(WIDTH, "="))
        print(textwrap.fill(step.explanation, WIDTH))
        print(f"\n$ fowtio {subprocess.list2cmdline(step.arguments)}\n", flush=True)
        done = subprocess.run([sys.executable, "-m", "fowtio", *step.arguments])
        if done.returncode:
            sys.exit(done.returncode)
    print("\n=== Results ".ljust(WIDTH, "="))
    for step in story:
        print(f"{step.title:30}{step.result}")
    print(f"\nOpen {story[1].result} in a browser first.")


if __name__ == "__main__":
    main(*sys.argv[1:])
