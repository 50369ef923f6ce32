"""The errors of σ against basin tests of VolturnUS-S, with the published deck and with fitted drag.

    python -m validation.scripts.basin

It needs third-party files; see validation/third_party.toml.
"""

import shutil
from pathlib import Path
from tempfile import TemporaryDirectory

import pandas as pd

import fowtio
from validation.tools.tables import ROOT, print_table
from validation.tools.third_party import SHARED

DATA = SHARED / "reference/external/basin_waves"
CHANNELS = ["PtfmSurge", "PtfmHeave", "PtfmPitch"]
FITTED_SEA = "sea2"


def errors(folder: Path) -> pd.DataFrame:
    """Return the relative errors by model and sea. The studies are copied into a folder."""
    for source in (DATA, ROOT / "docs/basin"):
        shutil.copytree(source, folder, dirs_exist_ok=True)
    rows = {}
    published = fowtio.load(folder / "published.fowt")
    model = fowtio.build(published)
    for reference in published.references:
        for channel in fowtio.validate(model, reference, quadratic_drag=False).channels:
            rows["published deck", reference.case, channel.name] = channel.prediction.std_error
    for change in fowtio.calibrate(folder / "members.fowt", on=FITTED_SEA).changes:
        if change.quantity == "σ":
            rows[f"drag fitted to {FITTED_SEA}", change.case, change.channel] = change.error_after
    return pd.Series(rows).unstack()[CHANNELS].rename_axis(["model", "sea"])


if __name__ == "__main__":
    with TemporaryDirectory() as scratch:
        print_table(100 * errors(Path(scratch)))
