"""The errors of `fowtio validate` for a study with references, in per cent.

python -m validation.scripts.bundled_records STUDY [CASE ...]
"""

import sys

import pandas as pd

import fowtio
from validation.tools.tables import print_table

CHANNELS = ("PtfmSurge", "PtfmHeave", "PtfmPitch", "TwrBsMyt", "T[2]", "RotSpeed")


def errors(path: str, *cases: str) -> pd.DataFrame:
    """Return the relative errors of the main channels in the named load cases, by default all."""
    model = fowtio.build(path)
    rows = {}
    for reference in fowtio.load(path).references:
        is_repeated = (reference.case, "RAO") in rows  # only its first reference is shown
        if is_repeated or (cases and reference.case not in cases):
            continue
        compared = fowtio.validate(model, reference, quadratic_drag=True).channels
        channels = [channel for channel in compared if channel.name in CHANNELS]
        case = reference.case
        rows[case, "σ, replay"] = {c.name: c.std_error for c in channels}
        rows[case, "σ, replay with quadratic drag"] = {
            c.name: c.std_error_quadratic_drag for c in channels
        }
        rows[case, "σ, prediction"] = {c.name: c.prediction.std_error for c in channels}
        rows[case, "its 95 % interval"] = {c.name: c.interval for c in channels}
        rows[case, "RAO"] = {c.name: c.rao_error for c in channels}
    return pd.DataFrame(rows).T.dropna(how="all").rename_axis(["load case", "error [%]"])


if __name__ == "__main__":
    print_table(100 * errors(*sys.argv[1:]))
