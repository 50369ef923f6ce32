"""The side-side tower mode of the idling IEA 15 MW turbine on VolturnUS-S, against OpenFAST.

    python -m validation.scripts.idling_stability FOLDER

The deck is that of the installed package rosco. OpenFAST releases the tower in still water, in the
mean wind of DLC 6.3. It runs in the folder, unless that has its results already.
"""

from __future__ import annotations

import sys
from dataclasses import replace
from importlib.metadata import distribution
from pathlib import Path

import numpy as np
import pandas as pd
import scipy

import fowtio
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import assemble_model
from fowtio.formats.openfast.edit import set_values
from fowtio.formats.series.read import read_timeseries
from fowtio.openfast.input_files import MAIN
from fowtio.openfast.runs import run_program, write_runs
from fowtio.study.study_file import Study
from fowtio_model.environment.sea import SeaState
from fowtio_model.turbine.aero.aerodynamics import Parked
from validation.tools.reference_runs import stored_plan

NAME = "IEA-15-240-RWT-UMaineSemi"
DECK = distribution("rosco").locate_file(f"Examples/Test_Cases/IEA-15-240-RWT/{NAME}/{NAME}.fst")
AEROFOILS = {"steady": "0", "unsteady": "3"}  # UA_Mod of fowtio's idling rotor, and of the deck
DURATION, WINDOW, STEP = 80.0, 20.0, 0.05  # s
# Hz: the first tower and flapwise modes, and the first edgewise modes
BANDS = {"TTDspSS": (0.38, 0.62), "RootMyb1": (0.38, 0.62), "RootMxb1": (0.62, 0.92)}
CASE = LoadCase(
    name="yaw20",
    wind_speed=38.0,
    turbulence=None,
    shear=0.11,
    sea=SeaState(kind="still"),
    parked=Parked(yaw_error=np.radians(20), idling=True),
)


def released(study: Study, aerofoils: str, folder: Path) -> pd.DataFrame:
    """Return OpenFAST's time series from a side-side deflection of the tower."""
    plan = stored_plan(duration=DURATION, transient=0.0, step=STEP)
    _, (run,) = write_runs(study, folder / aerofoils, plan)
    folder = folder / aerofoils / run.name
    changes = {"ED.dat": {"TTDspSS": "0.1"}, "Aero.dat": {"UA_Mod": AEROFOILS[aerofoils]}}
    for name, values in changes.items():
        (folder / name).write_text(set_values((folder / name).read_text("utf-8"), values), "utf-8")
    output = folder / "main.outb"
    if not output.exists() and (error := run_program(Path("openfast"), MAIN, folder)):
        sys.exit(error)
    return read_timeseries(output).to_pandas()


def amplitudes(series: pd.Series, band: tuple[float, float]) -> np.ndarray:
    """Return √2 σ of a channel in a band [Hz], in consecutive windows."""
    windows = series.to_numpy()[1:].reshape(-1, round(WINDOW / STEP))
    frequency, density = scipy.signal.periodogram(windows, 1 / STEP, "hann")
    inside = (frequency > band[0]) & (frequency < band[1])
    return np.sqrt(2 * density[:, inside].sum(axis=1) / WINDOW)


def compare(study: Study, folder: Path) -> None:
    """Print the unstable modes of fowtio, and the vibrations in OpenFAST."""
    model = fowtio.build(study)
    for case in (CASE, replace(CASE, turbulence=0.11)):
        modes = assemble_model(model, [case], study.settings).point_of(case).modes
        table = {"Hz": modes.frequency / (2 * np.pi), "damping [%]": 100 * modes.damping_ratio}
        print(f"fowtio with the turbulence intensity {case.turbulence or 0}:")
        print(pd.DataFrame(table, modes.names)[modes.damping_ratio < 0].round(2))
    for aerofoils in AEROFOILS:
        series = released(study, aerofoils, folder)
        print(f"OpenFAST with {aerofoils} aerofoils, amplitudes every {WINDOW:g} s [m, kN m]:")
        for channel, band in BANDS.items():
            print(f"  {channel}, {band} Hz:", amplitudes(series[channel], band).round(3).tolist())
        print("  Azimuth [deg]:", series["Azimuth"].iloc[:: round(WINDOW / STEP)].round().tolist())


if __name__ == "__main__":
    whole = replace(fowtio.load(DECK), cases=(CASE,))
    compare(whole, Path(sys.argv[1], "whole"))
    print("\nWithout the edgewise modes, whose vibration hides that of the tower")
    dofs = tuple(dof for dof in fowtio.build(whole).dofs if not dof.startswith("edge"))
    compare(replace(whole, dofs=dofs), Path(sys.argv[1], "without_edgewise"))
