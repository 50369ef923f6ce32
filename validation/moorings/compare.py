"""Tensions and curvatures of `fowtio.analyse` against moordyn_driver, in the same platform motion.

    python -m validation.moorings.compare [--moordyn] [CASE ...]

This prints a table of accuracy.md. `--moordyn` runs the driver first and stores its
statistics in reference.json, which takes 20 minutes for all cases. All cases but `network` need
NREL's reference designs; see validation/third_party.toml.
"""

import json
import sys
import tempfile
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

import numpy as np
import pandas as pd

import fowtio
from fowtio.forces import Force, LinearTerms
from fowtio.formats.mooring.moordyn import moordyn_mooring, read_moordyn
from fowtio.resources import case_folder
from validation.moorings import driver
from validation.tools.tables import print_table
from validation.tools.third_party import SHARED

FOLDER = Path(__file__).parent
NREL = SHARED / "reference/external/ropes_and_cables"


class Case(NamedTuple):
    """A mooring file, the lines that MoorDyn simulates, its time step and the period [s].

    `segments` multiplies the NumSegs of the file. The short, stiff segments of two cables need a
    shorter `coupling_step` [s]: with 0.005 s, σ of the tension in 80 m of water is 15 % larger.
    The `transient` [s] is discarded; the cable in 800 m takes 250 s to reach its mean shape.
    """

    path: Path
    lines: range
    time_step: float
    period: float
    segments: int = 1
    coupling_step: float = 0.005
    transient: float = 80.0


CASES = {
    "catenary": Case(NREL / "GulfofMexico_Catenary.dat", range(1, 4), 0.0025, 1200),
    "catenary_fine": Case(NREL / "GulfofMexico_Catenary.dat", range(3, 4), 0.001, 600, 3),
    "semitaut": Case(NREL / "GulfofMaine_Semitaut.dat", range(1, 5), 0.001, 600),
    "taut": Case(NREL / "Humboldt_Taut.dat", range(1, 10), 0.0025, 600),
    "catenary_cable": Case(
        NREL / "GulfofMexico_Catenary.dat", range(4, 7), 0.000313, 300, 1, 0.00125
    ),
    "semitaut_cable": Case(
        NREL / "GulfofMaine_Semitaut.dat", range(7, 10), 0.000626, 300, 1, 0.00125
    ),
    "taut_cable": Case(NREL / "Humboldt_Taut.dat", range(10, 13), 0.00125, 400, transient=320),
    "network": Case(FOLDER / "network" / "network.dat", range(1, 7), 0.0025, 400),
}


class PrescribedMotion(Force):
    """Springs that make the platform follow the motion of `driver`, whatever else acts on it."""

    name = "prescribed motion"
    dofs = ("surge", "sway", "heave", "roll", "pitch", "yaw")
    stiffness = np.diag([1e13] * 3 + [1e17] * 3)

    def static(self, position):
        return (driver.MEAN - position) @ self.stiffness, self.stiffness

    def linearise(self, position, excitation):
        along, omega = self.stiffness @ driver.ALONG, excitation.omega
        return LinearTerms(
            excitation=(driver.wave_motion(omega) @ self.stiffness)[..., None],
            residual_psd=driver.drift_spectrum(omega)[:, None, None] * np.outer(along, along),
        )


def mooring(name):
    """Return the mooring system of a case."""
    return moordyn_mooring(read_moordyn(CASES[name].path))


def prediction(name):
    """Return the result of fowtio for a case. The hull only carries the fairleads."""
    model = fowtio.build(case_folder("oc4_deepcwind") / "input" / "moordyn.fst")
    model = replace(model, mooring=mooring(name), forces=(PrescribedMotion(),))
    case = fowtio.LoadCase(name=name, wind_speed=0.0, turbulence=None, sea=driver.SEA)
    hertz = tuple(np.arange(0.005, 2.0, 0.005) / (2 * np.pi))
    settings = fowtio.Settings(duration=CASES[name].period, frequencies=hertz)
    return fowtio.analyse(model, [case], settings)[0]


def errors(name):
    """Return the relative errors of mean, σ and DEL of the tension at end B of each line.

    For a cable, mean and σ are those along it, and two errors of the expected maximum curvature
    follow: of its largest value, and of the largest one in each line at MoorDyn's resolution.
    """
    reference, result = json.loads((FOLDER / "reference.json").read_text())[name], prediction(name)
    found = result.statistics.select([f"T[{k}]" for k in reference])
    tension = np.array([found.mean, found.std, found.equivalent_range])
    cables = [cable for cable in result.cables if str(cable.line + 1) in reference]
    out = {}
    if cables:
        tension[:2] = np.transpose([(c.tension[-1], c.tension_std[-1]) for c in cables])
        wanted = np.array([np.max(line["curvature"], axis=0)[3] for line in reference.values()])
        largest = max(cable.curvature_max.max() for cable in cables)
        out["largest curvature"] = np.array([largest / wanted.max() - 1])
        counts = [len(line["curvature"]) for line in reference.values()]
        out["each bend"] = (
            np.array(list(map(_between_chords, cables, counts, strict=True))) / wanted - 1
        )
    wanted = np.array([line["T"][:3] for line in reference.values()]).T
    return dict(zip(("mean", "σ", "DEL"), tension / wanted - 1, strict=True)) | out


def _between_chords(cable, nodes):
    """Return the largest curvature as MoorDyn measures it, by the angle between two segments."""
    arc = np.linspace(0, 1, 2001)
    weights = np.maximum(1 - (nodes - 1) * np.abs(arc - np.linspace(0, 1, nodes)[:, None]), 0)
    curvature = np.interp(arc, cable.arc / cable.arc[-1], cable.curvature_max)
    return (weights @ curvature / weights.sum(axis=1)).max()


def simulate(name):
    """Run MoorDyn for a case and store its statistics."""
    case, path = CASES[name], FOLDER / "reference.json"
    with tempfile.TemporaryDirectory() as folder:
        options = {"period": case.period, "time_step": case.time_step, "lines": case.lines}
        options |= {"segments": case.segments, "coupling_step": case.coupling_step}
        options |= {"transient": case.transient}
        driver.simulate(case.path, Path(folder), depth=mooring(name).depth, **options)
        found = driver.statistics(Path(folder), case.period, case.transient, case.lines)
    cases = json.loads(path.read_text()) | {name: found}
    path.write_text(
        "{\n" + ",\n".join(f'"{n}": {json.dumps(v)}' for n, v in cases.items()) + "\n}\n"
    )


if __name__ == "__main__":
    rows = {}
    for name in [word for word in sys.argv[1:] if word != "--moordyn"] or CASES:
        if "--moordyn" in sys.argv:
            simulate(name)
        rows[name] = {kind: 100 * e[np.abs(e).argmax()] for kind, e in errors(name).items()}
    print_table(pd.DataFrame(rows).T.rename_axis("case"))
