"""Editable copies of the bundled decks, solved through study files and `fowtio.run_study`."""

from __future__ import annotations

import re
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import numpy as np
import pandas as pd

import fowtio
from tests.support import ROOT

VALIDATION = ROOT / "validation"

# Folder of the floater: its primary file, and the folder with its turbine's rotor and controller
FLOATERS = {
    "oc4_deepcwind": ("oc4.fst", "oc4_deepcwind"),
    "oc4_elastic": ("operating.fst", "oc4_deepcwind"),
    "oc3_spar": ("oc3.fst", "oc4_deepcwind"),
    "iti_barge": ("iti.fst", "oc4_deepcwind"),
    "mit_tlp": ("tlp.fst", "oc4_deepcwind"),
    "iea15_semi": ("semi.fst", "iea15mw"),
    "dtu10mw_semi": ("start.fst", "dtu10mw"),
    "semi_10mw": ("semi_10mw.fst", "dtu10mw"),
    "thesis_optima/table31": ("table31.fst", "dtu10mw"),
    "thesis_optima/table34": ("table34.fst", "dtu10mw"),
    "thesis_optima/table38": ("table38.fst", "dtu10mw"),
}

# Inputs of a study file. The wave heading is a node of the excitation data of most floaters.
SEA = {"Hs": 6.0, "Tp": 10.0, "Gamma": 2.0, "WaveDir": 30.0}
FEATURES = {
    "waves": {},
    "current": {"Current": 0.6, "CurrentDir": 70.0},
    "parked": {"WindSpeed": 35.0, "Turbulence": 11, "Turbine": "parked", "YawError": 8.0},
    "operating": {"WindSpeed": 14.0, "Turbulence": "B", "Turbine": "operating"},
    "spreading": {"Spreading": 4.0},
    "qtf": {"WaveDrift": "members"},
    "qtf_file": {"DriftFile": f'"{VALIDATION}/oc4_deepcwind/input/second_order.12d"'},
    "dynamic_mooring": {"LineDynamics": "dynamic"},
}
OPTIONS = {"WaveDrift", "DriftFile", "LineDynamics", "DragModel", "FreqMin", "FreqMax", "Duration"}
STATISTICS = ["mean", "std", "equivalent_range", "expected_maximum", "expected_minimum"]


def load_case(features: str, **changes) -> dict:
    """Return the inputs of the standard sea with features such as "current+qtf"."""
    inputs = dict(SEA)
    for name in features.split("+"):
        inputs |= FEATURES[name]
    return inputs | changes


class Floater:
    """A copy of a bundled deck, with aerodynamics, controller and the side-side tower mode on."""

    def __init__(self, name: str, folder: Path):
        self.folder = folder
        primary, turbine = FLOATERS[name]
        source, rotor = VALIDATION / name / "input", VALIDATION / turbine / "input"
        shutil.copytree(source, folder, dirs_exist_ok=True, copy_function=shutil.copyfile)
        (folder / primary).rename(folder / "main.fst")
        for file in ("main.fst", "ElastoDyn.dat"):
            self.replace(file, '"../..', f'"{VALIDATION.as_posix()}')
        self.set("ElastoDyn.dat", GenDOF=True, TwSSDOF1=True)
        self.set("main.fst", CompInflow=1, CompAero=2, CompServo=1)
        self.set("main.fst", AeroFile=f'"{rotor}/AeroDyn.dat"', ServoFile=f'"{rotor}/ServoDyn.dat"')
        if name == "iti_barge":  # with its published controller
            shutil.copyfile(rotor / "ServoDyn.dat", folder / "ServoDyn.dat")
            self.set("main.fst", ServoFile='"ServoDyn.dat"')
            self.set("ServoDyn.dat", DLL_FileName='"DISCON_ITIBarge.dll"', DLL_InFile='"unused"')

    def replace(self, file: str, old: str, new: str) -> None:
        path = self.folder / file
        path.write_text(path.read_text().replace(old, new))

    def set(self, file: str, **values) -> None:
        """Set inputs to values, or to functions of their present values."""
        path = self.folder / file
        text = path.read_text()
        for name, value in values.items():
            found = re.search(rf'(?m)^ *("[^"]*"|\S+) +{re.escape(name)}\s', text)
            new = value(float(found[1])) if callable(value) else value
            text = f"{text[: found.start(1)]}{new}{text[found.end(1) :]}"
        path.write_text(text)

    @contextmanager
    def table(self, file: str, column: str) -> Iterator[pd.DataFrame]:
        """Edit in place the first table that has a column of this name."""
        path = self.folder / file
        lines = path.read_text().splitlines()
        header = next(k for k, line in enumerate(lines) if column in line.split())
        end = next(k for k in range(header, len(lines)) if lines[k].startswith("--"))
        names = lines[header].split()
        rows = [line.split()[: len(names)] for line in lines[header + 2 : end]]
        table = pd.DataFrame([list(map(_number, row)) for row in rows], columns=names)
        yield table
        lines[header + 2 : end] = [" ".join(map(str, row)) for row in table.itertuples(index=False)]
        path.write_text("\n".join(lines) + "\n")

    def run(self, case: dict, *others: dict) -> pd.DataFrame:
        """Return the statistics by channel of a load case, last in a table with the others."""
        rows = [{"Name": f"other{k}", **row} for k, row in enumerate(others)]
        rows.append({"Name": "case", **case})
        columns = list(dict.fromkeys(key for row in rows for key in row if key not in OPTIONS))
        lines = [
            "--- FOWTIO STUDY FILE ---",
            "Invariance test",
            "main.fst Deck",
            "True AnchorTensions",
            "False NonlinearRecords",  # their random phases differ between equivalent descriptions
            *(f"{value} {name}" for name, value in case.items() if name in OPTIONS),
            "---",
            f"{len(rows)} NStates",
            " ".join(columns),
            "(-) " * len(columns),
            *(" ".join(str(row.get(column, "-")) for column in columns) for row in rows),
            "END",
        ]
        study = self.folder / "study.fowt"
        study.write_text("\n".join(lines) + "\n")
        results = fowtio.run_study(study)
        errors = [a.message for a in results.alerts if a.severity == "error"]
        errors += [a.message for a in results.alerts if "did not converge" in a.message]
        if errors:
            raise fowtio.ModelError(" ".join(errors))
        statistics = results.to_pandas().loc["case"]
        assert np.isfinite(statistics[STATISTICS]).all(axis=None), statistics
        return statistics


def renumber_lines(statistics: pd.DataFrame, order: list[int]) -> pd.DataFrame:
    """Return statistics in which lines 1, 2, ... are the former lines of these numbers."""
    pairs = list(enumerate(order, start=1))
    return statistics.rename(
        {f"{end}[{old}]": f"{end}[{new}]" for end in ("T", "T_a") for new, old in pairs}
    )


def reverse_signs(statistics: pd.DataFrame, channels: list[str]) -> pd.DataFrame:
    """Return the statistics with some channels multiplied by -1."""
    out, extremes = statistics.copy(), ["expected_maximum", "expected_minimum"]
    out.loc[channels, ["mean", *extremes]] = -out.loc[channels, ["mean", *extremes[::-1]]].values
    return out


def _number(word: str) -> int | float | str:
    try:
        return int(word) if word.isdigit() else float(word)
    except ValueError:
        return word
