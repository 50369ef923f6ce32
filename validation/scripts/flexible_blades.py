"""What flexible blades change: the IEA 15 MW turbine near rated wind speed, here and in OpenFAST.

python validation/scripts/flexible_blades.py

It prints how statistics of OpenFAST change from rigid to flexible blades in the same waves and
wind, and the errors of the model with both, and draws docs/figures/flexible_blades.png.
"""

from __future__ import annotations

import re
import shutil
import tempfile
from collections.abc import Sequence
from pathlib import Path

import numpy as np
from scipy.signal import welch

import fowtio
from fowtio.formats.series.read import read_timeseries
from fowtio.formats.timeseries import TimeSeries
from fowtio.report.chart import BLUE, DASHED, HALF, INK, SOLID, Axis, Chart, Curve, single_panel
from fowtio.report.plot import save_figure
from fowtio.report.quantities import squared
from fowtio.results.rainflow import rainflow_del
from fowtio.study.building.operating_points import assemble_study
from fowtio.validation.results import SpectralValidation

ROOT = Path(__file__).resolve().parents[2]
STUDY = ROOT / "validation" / "iea15_semi"
BLADES, RECORDS = ("flexible", "rigid"), ("rated_s1", "rigid_blades")
CHANNELS = ("TTDspFA", "TwrBsMyt", "RootMyb1", "RtAeroFxh", "RotSpeed")
DRAWN = {"TTDspFA": ("Tower top", "m", 1.0), "TwrBsMyt": ("Tower-base moment", "MN m", 1e-6)}
BEGIN, END = 600.0, 2400.0  # s, of the shorter run
LOW, HIGH = 0.28, 0.6  # Hz


def main() -> None:
    """Compare the runs with each other, and the model with both."""
    runs = [read_timeseries(STUDY / "reference" / f"{name}.outb") for name in RECORDS]
    print("Changes in OpenFAST: mean, standard deviation, DEL")
    for name in CHANNELS:
        flexible, rigid = (statistics(series, name) for series in runs)
        print(f"{name:10s}", *(f"{100 * change:+6.1f} %" for change in flexible / rigid - 1))
    with tempfile.TemporaryDirectory() as folder:
        studies = STUDY, rigid_study(Path(folder) / "study")
        found = [in_records(path) for path in studies]
    for blades, comparison in zip(BLADES, found, strict=True):
        print(f"Errors of the model with {blades} blades: standard deviation, DEL")
        for channel in comparison.channels:
            if channel.name in CHANNELS:
                errors = channel.std_error, channel.equivalent_error
                print(f"{channel.name:10s}", *(f"{100 * error:+6.1f} %" for error in errors))
    print(draw(found))


def statistics(series: TimeSeries, name: str) -> np.ndarray:
    """Mean, standard deviation and damage-equivalent range (exponent 4) of a channel."""
    values = series.channel(name)[(series.time >= BEGIN) & (series.time <= END)]
    step = float(series.time[1] - series.time[0])
    equivalent = rainflow_del([values[:, None]], step, 4.0)[0]
    return np.array([values.mean(), values.std(), equivalent])


def rigid_study(folder: Path) -> Path:
    """Copy the study with the blade modes off and the record of rigid blades."""
    shutil.copytree(STUDY, folder)
    shutil.copytree(STUDY.parent / "iea15mw", folder.parent / "iea15mw")  # the deck's turbine
    flexible, rigid = (folder / "reference" / f"{name}.outb" for name in RECORDS)
    rigid.replace(flexible)
    path = folder / "input" / "ElastoDyn.dat"
    path.write_text(re.sub(r"True(?= +(Flap|Edge)DOF)", "False", path.read_text()))
    return folder


def in_records(folder: Path) -> SpectralValidation:
    """Compare the model with the record near rated wind speed."""
    model = assemble_study(fowtio.load(folder / "semi.fowt"))
    return fowtio.validate(model, model.model.source.study.references[0])


def draw(found: Sequence[SpectralValidation]) -> Path:
    """Draw the spectra; return the file."""
    axis, panels = Axis(low=LOW, high=HIGH, label="Frequency [Hz]"), []
    for name, (title, unit, factor) in DRAWN.items():
        curves = []
        for blades, comparison, dash in zip(BLADES, found, (SOLID, DASHED), strict=True):
            k = [channel.name for channel in comparison.channels].index(name)
            past = comparison.histories
            rate = 1 / (past.time[1] - past.time[0])
            for program, series, colour, width in (
                ("fowtio", past.replayed, BLUE, 2.4),
                ("OpenFAST", past.reference, INK, 1.2),
            ):
                x, y = welch(factor * series[:, k], rate, nperseg=round(100 * rate))
                y[(x < LOW) | (x > HIGH)] = np.nan
                label = f"{program}, {blades} blades"
                curves.append(Curve(x=x, y=y, label=label, colour=colour, width=width, dash=dash))
        title = f"{title} [{squared(unit)}/Hz]"
        panels.append(single_panel(title, curves, axis, width=HALF, height=200))
    return save_figure(Chart(panels=panels), ROOT / "docs" / "figures" / "flexible_blades.png")


if __name__ == "__main__":
    main()
