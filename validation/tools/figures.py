"""Draw the figures of the tutorials and guides, with the commands that these pages describe.

    python -m validation.tools.figures [PAGE ...]

The figure of a page is docs/figures/guides/PAGE.png. That of the optimisation takes an hour, and
all others a quarter of an hour together. They need the extras of the tests, ROSCO and Chromium.
"""

from __future__ import annotations

import contextlib
import re
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

import matplotlib.pyplot as plt
from PIL import Image

import fowtio
from fowtio.atomic import atomic_file, write_file

ROOT = Path(__file__).resolve().parents[2]
FOLDER = ROOT / "docs/figures/guides"
_BLOCK = re.compile(r'^```(\w*)(?: title="(.+?)")?\n(.*?)^```', re.M | re.S)
_OC4 = "validation/oc4_deepcwind"
_SCREEN = "1366,1000"  # pixels

# By figure: the commands, and the image or the page of a browser among the results of the last one.
OF_COMMANDS = {
    "first_deck": (["run my_study/input/oc4.fst"], "rao_period.png"),
    "first_report": (["run my_study/demo_design.fowt"], "report.html"),
    "explorer": (["run my_study/oc4.fowt --explore"], "explorer.html"),
    "without_a_deck": ([f"validate {_OC4}/oc4_files.fowt"], "validation_*.png"),
    "code_to_code": (
        [
            "validate my_study/input/oc4.fst my_study/reference/wn7_s*.outb"
            " my_study/reference/decay_*"
        ],
        "validation.html",
    ),
    "own_floater": (
        [
            "init own --hull three_columns.toml --turbine iea15mw --depth 200 --no-tune",
            "run own/three_columns.fowt",
        ],
        "system.png",
    ),
    "tower_design": (
        [
            "init resized --hull resized.toml --turbine iea15mw --depth 200 --no-tune",
            "loads resized/resized.fowt --cases life.csv",
        ],
        "tower.png",
    ),
    "passing_design": (
        [
            "init final --hull final.toml --site sardinia",
            "loads final/final.fowt --site sardinia --dlc 1.2,1.6,6.1 --jobs 2 --offset-limit 40"
            " --heel-limit 12 --acceleration-limit 4",
        ],
        "loads.html",
    ),
    "load_cases": (["loads my_study/oc4.fowt --site fino1"], "design.png"),
    "mooring_checks": (
        [f"loads my_study/oc4.fowt --cases {_OC4}/load_cases.csv --broken-lines governing"],
        "watch_circle.png",
    ),
    "site_and_fatigue": (["contour sardinia"], "isolines_plan.png"),
    "elastic_hull": (["run validation/oc4_elastic/oc4_elastic.fowt"], "hull_modes.png"),
    "hulls": (
        [
            "init . --example-hulls",
            "init semi --hull semi_pontoons.toml --turbine iea15mw --depth 200",
            "run semi/semi_pontoons.fowt",
        ],
        "system.png",
    ),
    "moorings": (["run validation/scorecard/semitaut_5mw/main.fst"], "system.png"),
    "tower": (["modes my_study/input/oc4.fst --tower"], "tower_modes.png"),
    "power_production": (["run my_study/oc4_operating.fowt"], "spectra_op12.png"),
    "variants": (["run my_study/oc4_operating.fowt --sensitivities"], "sensitivities.png"),
    "linearise": (
        ["modes validation/scorecard/semi_15mw/main.fst --wind-speeds 0,4:24:2"],
        "campbell.png",
    ),
    "tune": (["tune my_study/oc4_operating.fowt --margin 0.2 --overspeed 1.2"], "trade_off.png"),
    "farms": (["run validation/shared_mooring/pair.fowt"], "plan_*.png"),
    "optimisation": (["optimise three_columns"], "hulls.png"),
    "events": (["simulate my_study/oc4_operating.fowt --case op18 --shutdown 8"], "shutdown*.png"),
    "first_fmu": (
        [
            "fmu my_study/oc4.fowt --case storm -o oc4.fmu",
            "simulate oc4.fmu --start Sea.Hs=7 --duration 1800",
        ],
        "series.png",
    ),
    "fmu_in_record": (
        [
            "fmu my_study/demo.fowt --case above_rated -o oc4.fmu",
            "simulate oc4.fmu --elevation my_study/reference/op18.outb --duration 900",
        ],
        "series.png",
    ),
    "controller": (
        [
            f"fmu {_OC4}/oc4_operating.fowt --controller none --interface cs -o turbine.fmu",
            f"simulate turbine.fmu --controller {_OC4}/input/DISCON.IN --step 0.05"
            f" --elevation {_OC4}/reference/op18.outb",
        ],
        "series.png",
    ),
    "validate": (
        ["validate my_study/oc4.fowt --quadratic-drag"],
        "validation_white_noise_motions.png",
    ),
    "openfast": ([f"validate {_OC4}/oc4_records.fowt"], "validation_op18*histor*.png"),
    "reference_data": (
        [f"compare {_OC4}/oc4.fowt {_OC4}/reference/wn7_s1.outb --case white_noise"],
        "spectra_*.png",
    ),
    "calibrate": (["calibrate my_study/oc4.fowt"], "validation_decays.png"),
}
# Figures that the Python examples of their page save as NAME.png
OF_PYTHON = ("state_space", "simulate", "sweep", "extending", "rosco_and_moordyn", "python_round")


def draw(figure: str) -> None:
    """Run the example of a figure in a temporary folder, and store the image."""
    pages = (path.read_text(encoding="utf-8") for path in (ROOT / "docs").glob("[ht]*/*.md"))
    blocks = _BLOCK.findall(next(text for text in pages if f"guides/{figure}.png" in text))
    with TemporaryDirectory() as folder, contextlib.chdir(folder):
        if figure != "python_round":  # that tutorial begins with this step
            fowtio.start_study("my_study")
        for _, title, text in blocks:
            if title and not Path(title).exists():
                write_file(Path(title), text)
        if figure in OF_PYTHON:
            exec("\n".join(text for kind, _, text in blocks if kind == "python"), {})
            plt.close("all")
            image = Path(f"{figure}.png")
        else:
            image = _of_commands(*OF_COMMANDS[figure])
        # A palette makes the file several times smaller.
        small = Image.open(image).convert("RGB").quantize(256, Image.Quantize.FASTOCTREE)
        with atomic_file(FOLDER / f"{figure}.png") as temporary:
            small.save(temporary, format="png", optimize=True)


def _of_commands(commands: list[str], pattern: str) -> Path:
    has_report = not re.search("^simulate|--explore", commands[-1])
    options = "-o out --images" if has_report else "-o out"
    for command in [*commands[:-1], f"{commands[-1]} {options}"]:
        words = [str(ROOT / w) if w.startswith("validation/") else w for w in command.split()]
        done = subprocess.run([sys.executable, "-m", "fowtio", *words])
        if done.returncode not in (0, 3):  # a check that is not met has a figure too
            sys.exit(f"fowtio {command} failed")
    result = min(Path("out").rglob(pattern))
    if result.suffix == ".png":
        return result
    browser = ["chromium", "--headless", "--no-sandbox", "--hide-scrollbars"]
    size = [f"--window-size={_SCREEN}", "--virtual-time-budget=2000"]
    subprocess.run(
        [*browser, *size, "--screenshot=page.png", result.resolve().as_uri()],
        check=True,
        capture_output=True,
    )
    return Path("page.png")


if __name__ == "__main__":
    for name in sys.argv[1:] or [*OF_COMMANDS, *OF_PYTHON]:
        draw(name)
