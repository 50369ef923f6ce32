"""Draw the figures of the guides, with the commands that these pages describe.

    python -m validation.tools.figures [NAME ...]

The figures are docs/figures/guides/NAME.png, and take a quarter of an hour together. They need the
extras of the tests, ROSCO and Chromium.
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
_SCREEN = "1366,1000"  # pixels

# By figure: the commands, and the image or the page of a browser among the results of the last one.
OF_COMMANDS = {
    "first_report": (["run my_study/demo_design.fowt"], "report.html"),
    "explorer": (["run my_study/oc4.fowt --explore"], "explorer.html"),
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
    "load_cases": (["loads my_study/oc4.fowt --site fino1"], "design.png"),
    "elastic_hull": (["run validation/oc4_elastic/oc4_elastic.fowt"], "hull_modes.png"),
    "linearise": (
        ["modes validation/scorecard/semi_15mw/main.fst --wind-speeds 0,4:24:2"],
        "campbell.png",
    ),
    "tune": (["tune my_study/oc4_operating.fowt --margin 0.2 --overspeed 1.2"], "trade_off.png"),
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
    "calibrate": (["calibrate my_study/oc4.fowt"], "validation_decays.png"),
}
# Figures that the Python examples of their page save as NAME.png
OF_PYTHON = ("state_space", "rosco_and_moordyn", "python_round")


def draw(figure: str) -> None:
    """Run the example of a figure in a temporary folder, and store the image."""
    pages = (path.read_text(encoding="utf-8") for path in (ROOT / "docs/how-to").glob("*.md"))
    page = next(text for text in pages if f"guides/{figure}.png" in text)
    section = page.partition(f"guides/{figure}.png")[0]
    if figure != "python_round":  # that example begins in the first section of its page
        section = section.rpartition("\n## ")[2]
    blocks = _BLOCK.findall(section)
    with TemporaryDirectory() as folder, contextlib.chdir(folder):
        if figure != "python_round":  # its first step is this one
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
