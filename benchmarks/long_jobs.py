"""The commands of `speed.py` that take tens of seconds, and the studies that they need."""

from pathlib import Path

import numpy as np

SEMI_15 = Path("validation/iea15_semi").resolve().as_posix()
SEMI_22 = "validation/scorecard/semi_22mw/main.fst"
BARGE = "validation/scorecard/barge_5mw/main.fst"
LARGE = "validation/scorecard/semi_15mw/main.fst"
LONG_COMMANDS = {  # name: arguments, limit [floors]; {studies} is the folder of `write_studies`
    "tune": ("tune validation/iea15_semi/semi.fowt", 52000),
    "fmu, 22 MW with dynamic lines": (f"fmu {SEMI_22} --wind-speed 5", 74000),
    "statespace, 22 MW with dynamic lines": (f"statespace {SEMI_22}", 58000),
    "validate with a search for causes": ("validate {studies}/strict.fowt", 92000),
    "run --explore, barge": (f"run {BARGE} --explore", 120000),
    "run, 100 load cases": ("run {studies}/table.fowt --no-figures", 120000),
    "simulate, three operating hours": ("simulate {studies}/one.fowt --duration 10800", 190000),
}
# The model misses a tolerance of 1 %, and no setting mends that, so the search goes to its end.
_STRICT = f"""------- FOWTIO STUDY FILE -------
A tolerance that the model misses
"{SEMI_15}/input/semi.fst"  Deck
------- LOAD CASES -------
Name         WindSpeed  Turbulence  Hs   Tp
above_rated  17.1       B           3.6  10.5
------- REFERENCES -------
Case         RefFiles                                   Discard  Tolerance
above_rated  "{SEMI_15}/reference/above_rated_s1.outb"  600      1
END
"""
ONE_CASE = [(18.0, 4.5, 11.5)]  # wind speed [m/s], Hs [m] and Tp [s]
# As in a table of fatigue cases: ten wind speeds, each with five wave heights and two periods
TABLE = [
    (wind, round(height * (0.8 + 0.15 * wind), 2), period)
    for wind in np.arange(5.0, 25.0, 2.0).tolist()
    for height in (0.6, 0.8, 1.0, 1.2, 1.4)
    for period in (8.0, 11.5)
]


def large_study(cases: list[tuple[float, float, float]]) -> str:
    """Return a study of the 15 MW semisubmersible, with wind speed, Hs and Tp of each load case."""
    rows = [f"case{k} {wind} B {height} {period}" for k, (wind, height, period) in enumerate(cases)]
    deck = f'"{Path(LARGE).resolve().as_posix()}"  Deck'
    table = ["------- LOAD CASES -------", "Name WindSpeed Turbulence Hs Tp", *rows]
    return "\n".join(["------- FOWTIO STUDY FILE -------", "Benchmark", deck, *table, "END\n"])


def write_studies(folder: Path) -> None:
    """Write the studies that the commands name."""
    studies = {"strict": _STRICT, "one": large_study(ONE_CASE), "table": large_study(TABLE)}
    for name, text in studies.items():
        (folder / f"{name}.fowt").write_text(text, encoding="utf-8")
