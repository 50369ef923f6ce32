"""Compare the tower's frequency on the frame of a hull file with a decay in OpenFAST.

python -m validation.scripts.hull_frame         # prints the table
python -m validation.scripts.hull_frame FOLDER  # renews the record; OpenFAST runs there
"""

from __future__ import annotations

import sys
from dataclasses import replace
from pathlib import Path

import numpy as np
import pandas as pd

import fowtio
from fowtio.design.floater.deck_writer import write_study
from fowtio.design.floater.from_hull import NewStudy, propose_study
from fowtio.design.floater.model import HULL_OPTIONS
from fowtio.design.floater.turbine import read_turbine
from fowtio.events import Release
from fowtio.formats.openfast.edit import set_values
from fowtio.formats.openfast.output import write_outb
from fowtio.openfast.runs import Plan, find_program, record, run_all, write_runs
from validation.tools.tables import print_table

FOLDER = Path(__file__).resolve().parents[1] / "square_frame"
RECORD, CHANNEL = FOLDER / "decay.outb", "TTDspFA"
SEA = fowtio.SeaState(significant_height=1.0, peak_period=8.0)
CALM = fowtio.LoadCase(name="calm", wind_speed=0.0, turbulence=None, sea=SEA)


def proposal() -> NewStudy:
    """Return the floater of the hull file."""
    return propose_study(FOLDER / "square.toml", read_turbine("dtu10mw"), depth=370.0)


def write_record(folder: Path) -> None:
    """Release the tower top in OpenFAST. The lines are quasi-static, because one would resonate."""
    new, study = proposal(), folder / "square.fowt"
    contents = {"title": new.hull.title, "hull_text": new.hull.text, "values": {"cases": []}}
    write_study(new.model(HULL_OPTIONS), new.platform.hull, new.turbine, study, **contents)
    plan = Plan(event=Release(heave=0.01), duration=60.0)
    _, (run,) = write_runs(fowtio.load(study), folder / "runs", plan)
    elastodyn = folder / "runs" / run.name / "ED.dat"
    elastodyn.write_text(set_values(elastodyn.read_text(), {CHANNEL: "0.2"}))
    run_all([run], folder / "runs", find_program(None), jobs=1)
    series = fowtio.read_timeseries(record(folder / "runs", run))
    kept = {"data": series.channel(CHANNEL)[:, None], "names": (CHANNEL,), "units": ("m",)}
    write_outb(replace(series, **kept), RECORD)


def recorded_frequency() -> float:
    """Return the frequency [Hz] of the highest peak in the spectrum of OpenFAST's decay."""
    series = fowtio.read_timeseries(RECORD)
    deflection = series.channel(CHANNEL) - series.channel(CHANNEL).mean()
    hertz = np.fft.rfftfreq(2**16, series.time[1] - series.time[0])
    spectrum = np.abs(np.fft.rfft(deflection * np.hanning(len(deflection)), 2**16))
    return float(hertz[spectrum.argmax()])


def frequencies() -> dict[str, float]:
    """Return the frequency [Hz] of the first fore-aft mode of the tower in each model."""
    found = {"OpenFAST": recorded_frequency()}
    elastic = proposal().model(HULL_OPTIONS)
    for name, model in {"fowtio": elastic, "fowtio, rigid": replace(elastic, hull=None)}.items():
        modes = fowtio.analyse(model, [CALM])[0].point.modes
        found[name] = float(modes.frequency[modes.names.index("tower_fa1")] / (2 * np.pi))
    return found


if __name__ == "__main__":
    if len(sys.argv) > 1:
        write_record(Path(sys.argv[1]))
    hertz = pd.Series(frequencies())
    errors = 100 * (hertz / hertz["OpenFAST"] - 1)
    print_table(pd.DataFrame({"frequency [Hz]": hertz.map("{:.3f}".format), "error [%]": errors}))
