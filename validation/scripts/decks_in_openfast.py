"""Run public decks for 10 s through `fowtio openfast` and print a Markdown table.

    python validation/scripts/decks_in_openfast.py FOLDER OUT [PART OF A NAME ...]

FOLDER holds `decks.txt`, with one main file in each line. Records that exist in OUT are reused.
`make openfast` installs OpenFAST and ROSCO. The exit status is 1 if a complete deck does not
reach 10 s afloat and with finite values.
"""

import json
import re
import subprocess
import sys
from pathlib import Path

import numpy as np

from fowtio.formats.openfast.input import read_input
from fowtio.formats.series.read import read_timeseries

DURATION = 10.0  # s
LACKS = re.compile(r"deck lacks (.+?)(?: \(|;)")
MAX_HEAVE = 5.0  # m; above the wave crests of these decks, so the floater is out of equilibrium
STEP = 0.3  # s; the last output precedes the end by less than this


def run_deck(deck: Path, out: Path) -> tuple[bool, list[str]]:
    """Return whether a deck passes, and the cells: result, wind, library and what it lacks."""
    if read_input(deck).integer("MHK", 0):
        return True, ["not run: marine turbine", "", "", ""]
    command = [sys.executable, "-m", "fowtio", "openfast", deck, "-o", out, "--json"]
    done = subprocess.run([*command, f"--duration={DURATION}"], capture_output=True, text=True)
    if done.returncode and (lacking := LACKS.findall(" ".join(done.stderr.split()))):
        return True, ["not run: incomplete", "", "", ", ".join(lacking)]
    if done.returncode:
        return False, [f"FAILED: {' '.join(done.stderr.split())}", "", "", ""]
    result = json.loads(done.stdout)
    record = read_timeseries(result["records"][0])
    passed = record.time[-1] > DURATION - STEP and bool(np.isfinite(record.data).all())
    passed &= bool(np.abs(record.channel("PtfmHeave")).max() < MAX_HEAVE)
    alerts = [alert for cause in result["alerts"] for alert in (cause, *cause["related"])]
    texts = " ".join(f"{alert['message']} {alert['remedy']}" for alert in alerts)
    return passed, [
        f"ran {record.time[-1]:.0f} s" if passed else "FAILED: incomplete or implausible record",
        "yes" if "Wind1VelX" in record.names else "no",
        ", ".join(Path(library["path"]).stem for library in result["native_libraries"]),
        ", ".join(LACKS.findall(texts)) or "nothing",
    ]


def main(folder: str, out: str, *parts: str) -> int:
    """Print the table and return the exit status."""
    print("| deck | result | wind | library | the deck lacks |\n|---|---|---|---|---|")
    failed = False
    for deck in map(Path, Path(folder, "decks.txt").read_text(encoding="utf-8").split()):
        name = f"{deck.parts[0]}/{deck.stem}"
        if not parts or any(part in name for part in parts):
            passed, cells = run_deck(folder / deck, Path(out, name))
            print(f"| {' | '.join([name, *cells])} |", flush=True)
            failed |= not passed
    return int(failed)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
