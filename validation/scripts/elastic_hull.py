"""The elastic hull against OpenFAST: `python -m validation.scripts.elastic_hull PART`.

modes          natural frequencies against OpenFAST's linearisation
waves          motions and section loads against the stored record, in its waves
converge DIR   OpenFAST with finer settings; needs OpenFAST and half an hour
record DIR     the stored record again; needs OpenFAST and half an hour
"""

import re
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import numpy as np
import pandas as pd

import fowtio
from fowtio.formats.openfast.edit import set_values
from fowtio.formats.openfast.linearisation import read_linearisation
from fowtio.formats.openfast.output import write_outb
from fowtio.formats.timeseries import TimeSeries
from validation.tools.tables import print_table

CASE = Path(__file__).parents[1] / "oc4_elastic"
DECK = CASE / "input" / "main.fst"
MOTIONS = ("PtfmSurge", "PtfmHeave", "PtfmPitch", "TwrBsMyt")
# The load with the largest σ of stress in each member of SubDyn's output list
GOVERNING = ("M1N1MKye", "M2N1MKxe", "M3N1FKze", "M4N1FKze", "M5N1FKze", "M6N1FKze", "M7N1FKze")
VARIANT_DURATION = 100  # s
VARIANTS = {
    "reference": {},
    "DT / 2, ConvTol / 10": {"main.fst": {"DT": "0.0125", "ConvTol": "1e-4"}},
    "waves and strips finer": {"SeaState.dat": {"NX": "121", "NZ": "36"}, "strips": 0.5},
    "NDiv 6": {"SubDyn.dat": {"NDiv": "6"}},
    "Nmodes 24": {"SubDyn.dat": {"Nmodes": "24"}},
    "waves and strips coarser": {"SeaState.dat": {"NX": "16", "NZ": "12"}, "strips": 4.0},
}


def modes() -> pd.DataFrame:
    """Return the tower modes and the first six hull modes."""
    values = np.linalg.eigvals(read_linearisation(CASE / "reference" / "elastic.lin").A)
    values = np.array(sorted(values[values.imag > 1.0], key=abs)[:8])
    own = fowtio.analyse(fowtio.build(DECK))[0].point.modes
    table = {
        "OpenFAST [Hz]": np.abs(values) / (2 * np.pi),
        "fowtio [Hz]": own.frequency[6:14] / (2 * np.pi),
        "error [%]": 100 * (own.frequency[6:14] / np.abs(values) - 1),
        "damping, OpenFAST [%]": -100 * values.real / np.abs(values),
        "damping, fowtio [%]": 100 * own.damping_ratio[6:14],
    }
    return pd.DataFrame(table, index=own.names[6:14])


def waves() -> pd.DataFrame:
    """Return σ in the stored record and in its simulation, in OpenFAST's units."""
    record = fowtio.read_timeseries(CASE / "reference" / "waves.outb")
    own = fowtio.simulate(fowtio.build(DECK), waves=record)
    names = [name for name in record.names if name in own.names and name != "Wave1Elev"]
    theirs, ours = (
        pd.DataFrame(series.data, columns=series.names)[names] for series in (record, own)
    )
    table = {
        "σ, OpenFAST": theirs.std(),
        "σ, fowtio": ours.std(),
        "error [%]": 100 * (ours.std() / theirs.std() - 1),
        "correlation": ours.corrwith(theirs),
    }
    return pd.DataFrame(table)


def _openfast(folder: Path, changes: dict) -> TimeSeries:
    """Run the deck with other values, and other strips on the columns, unless that was done."""
    if not (folder / "main.outb").exists():
        folder.mkdir(parents=True, exist_ok=True)
        for path in DECK.parent.iterdir():
            text = set_values(path.read_text(), changes.get(path.name, {}))
            if size := changes.get("strips"):
                text = re.sub(r"1\.0(?= +3 +1 +FALSE +! (main|upper) column)", str(size), text)
            (folder / path.name).write_text(text)
        subprocess.run(["openfast", "main.fst"], cwd=folder, check=True, capture_output=True)
    return fowtio.read_timeseries(folder / "main.outb")


def converge(folder: str) -> pd.DataFrame:
    """Return the change of σ [%] of each variant from that with the settings of the deck."""
    std = {}
    for k, (name, changes) in enumerate(VARIANTS.items()):
        main = changes.get("main.fst", {}) | {"TMax": str(VARIANT_DURATION)}
        series = _openfast(Path(folder, str(k)), changes | {"main.fst": main})
        std[name] = pd.DataFrame(
            series.data[series.time < VARIANT_DURATION + 0.01], columns=series.names
        ).std()
    table = pd.DataFrame(std).loc[[*MOTIONS, *GOVERNING]]
    return 100 * table.div(table.pop("reference"), axis=0) - 100


def record(folder: str) -> pd.DataFrame:
    """Store the last period of the waves in a run of the deck."""
    series = _openfast(Path(folder), {})
    names = ("Wave1Elev", *MOTIONS, "NcIMUTAxs", *GOVERNING, "M2N1FKze", "M3N1MKxe", "M4N1MKxe")
    columns = [series.names.index(name) for name in names]
    last = replace(
        series,
        time=series.time[-6001:],
        data=series.data[-6001:, columns],
        names=names,
        units=tuple(series.units[k] for k in columns),
    )
    write_outb(last, CASE / "reference" / "waves.outb")
    return waves()


if __name__ == "__main__":
    parts = {f.__name__: f for f in (modes, waves, converge, record)}
    decimals = 3 if sys.argv[1] == "modes" else 2
    table = pd.DataFrame(parts[sys.argv[1]](*sys.argv[2:]))
    print_table(table.drop(columns=["σ, OpenFAST", "σ, fowtio"], errors="ignore"), decimals)
