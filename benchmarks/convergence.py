"""Default settings against four times the frequencies and realisations.

    python benchmarks/convergence.py [--frequencies-only] [STUDY ...]

Prints the largest change of any channel in any load case of each study, by default of all studies
in validation/. Channels that are zero by symmetry are omitted. The change of an extreme is relative
to the larger magnitude of maximum and minimum. The exit status is 1 if a limit is exceeded in a
load case without the alert `unresolved_resonance`; load cases with that alert have their own rows.
"""

from __future__ import annotations

import argparse
import sys
from dataclasses import replace
from pathlib import Path

import numpy as np
import pandas as pd

import fowtio
from fowtio.analysis.frequencies import is_excited
from fowtio.analysis.turbine.controlled import FEWEST_RECORDS

VALIDATION = Path(__file__).resolve().parents[1] / "validation"
LIMITS = pd.Series({"std": 1.5, "DEL": 1.5, "extreme": 3.0})  # per cent
FACTOR = 4


def changes(model, cases, settings, *, realisations: bool = True) -> pd.DataFrame:
    """Return the changes [%] by load case and channel, and whether the load case has the alert."""
    finer = replace(
        settings,
        frequency_count=FACTOR * settings.frequency_count,
        realisations=FACTOR * (settings.realisations or FEWEST_RECORDS)
        if realisations
        else settings.realisations,
    )
    tables = {}
    for default, fine in zip(
        *(fowtio.analyse(model, cases, s) for s in (settings, finer)), strict=True
    ):
        b = fine.all_statistics
        names = np.array(b.names)[is_excited(b.std, b.units)].tolist()
        a, b = default.all_statistics.select(names), b.select(names)
        extreme = np.maximum(abs(a.maximum - b.maximum), abs(a.minimum - b.minimum))
        columns = (
            a.std / b.std - 1,
            a.equivalent_range / b.equivalent_range - 1,
            extreme / b.largest,
        )
        table = pd.DataFrame(100 * np.abs(columns).T, index=names, columns=LIMITS.index)
        codes = {alert.code for alert in default.alerts}
        tables[default.case.name] = table.assign(alert="unresolved_resonance" in codes)
    return pd.concat(tables)


def main() -> int:
    """Print the table in Markdown."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("studies", nargs="*", type=Path)
    parser.add_argument("--frequencies-only", action="store_true")
    arguments = parser.parse_args()
    print("| study | σ [%] | DEL [%] | extreme [%] | verdict |\n|---|---|---|---|---|")
    verdicts = set()
    for path in arguments.studies or sorted(VALIDATION.rglob("*.fowt")):
        study = fowtio.load(path)
        if study.farm is not None:
            print(f"{path} is left out because it describes a farm.", file=sys.stderr)
            continue
        model = fowtio.build(study)
        both = not arguments.frequencies_only
        table = changes(model, model.source.load_cases, study.settings, realisations=both)
        for alert, rows in table.groupby("alert"):
            cells = [f"{rows[k].max():.2f} ({', '.join(rows[k].idxmax())})" for k in LIMITS.index]
            passed = (rows[LIMITS.index] <= LIMITS).all(axis=None)
            verdicts.add(verdict := "alert" if alert else "pass" if passed else "fail")
            print(
                f"| {path.parent.name}/{path.stem} | {' | '.join(cells)} | {verdict} |", flush=True
            )
    return int("fail" in verdicts)


if __name__ == "__main__":
    sys.exit(main())
