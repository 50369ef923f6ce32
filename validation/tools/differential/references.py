"""Means and standard deviations of OpenFAST for each deck: running, storing and reading them."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from pathlib import Path

import numpy as np
import pandas as pd

from fowtio.atomic import atomic_file, write_file
from fowtio.errors import ModelError
from fowtio.export.fmu.simulation.discon import given_or_rosco
from fowtio.formats.openfast.edit import set_values
from fowtio.formats.series.record import RecordSetup, read_record
from fowtio.openfast.controller import ControllerChoice
from fowtio.openfast.runs import run_program
from fowtio.progress import log
from validation.tools.differential.variants import Variant, fingerprint, write_deck

REFERENCES = "references.csv"
GROUPS = (
    (("PtfmSurge", "PtfmSway", "PtfmHeave"), "m", 0.05),
    (("PtfmRoll", "PtfmPitch", "PtfmYaw"), "rad", 1e-3),
    (("TTDspFA", "TTDspSS"), "m", 0.01),
    (("NcIMUTAxs", "NcIMUTAys"), "m/s^2", 0.05),
    (("TwrBsFxt", "TwrBsFyt"), "N", 2e4),
    (("TwrBsMxt", "TwrBsMyt"), "N m", 2e6),
    (("T[1]", "T[2]", "T[3]"), "N", 1e4),
    (("RotSpeed",), "rad/s", 0.005),
    (("BldPitch1",), "rad", 0.002),
    (("GenPwr",), "W", 2e4),
)
"""Channels of one kind, their SI unit, and a value that is negligible for a 5 MW turbine."""
CHANNELS = {name: unit for names, unit, _ in GROUPS for name in names}
QUANTITIES = [f"{statistic} {name}" for statistic in ("mean", "std") for name in CHANNELS]


def read_references(folder: Path) -> pd.DataFrame:
    """Return the fingerprint and the QUANTITIES by the name of each deck."""
    if not (folder / REFERENCES).exists():
        return pd.DataFrame(columns=["fingerprint", *QUANTITIES])
    return pd.read_csv(folder / REFERENCES, index_col="name", dtype={"fingerprint": str})


def outdated(variants: Sequence[Variant], references: pd.DataFrame) -> list[Variant]:
    """Return the decks that have no reference, or have changed since it was made."""
    return [v for v in variants if references["fingerprint"].get(v.name) != fingerprint(v)]


def complete_references(
    variants: Sequence[Variant], names: Collection[str], folder: Path, out: Path, program: Path
) -> None:
    """Run the outdated decks below `out`, and store the references of all `names` after each.

    Raises
    ------
    ModelError
        With all runs that failed; the others are stored.
    """
    stored, failures = read_references(folder), []
    missing = outdated(variants, stored)
    for k, variant in enumerate(missing):
        log.info(f"OpenFAST: {variant.name} ({k} of {len(missing)} done)")
        try:
            values = simulate(write_deck(variant, out), program)
        except ModelError as error:
            failures.append(f"{variant.name}: {error}")
            continue
        stored.loc[variant.name] = [fingerprint(variant), *values]
        with atomic_file(folder / REFERENCES) as temporary:
            rows = stored.loc[[name for name in names if name in stored.index]]
            rows.to_csv(temporary, index_label="name", float_format="%.4g", lineterminator="\n")
    if failures:
        raise ModelError("\n".join(failures))


def simulate(main: Path, program: Path) -> np.ndarray:
    """Run a deck of `write_deck` and return the QUANTITIES; those without output are zero."""
    folder = main.parent
    if (servodyn := folder / "ServoDyn.dat").exists():
        library = ControllerChoice(given_or_rosco(None), folder / "DISCON.IN").servodyn_values(
            folder
        )
        write_file(servodyn, set_values(servodyn.read_text(encoding="utf-8"), library))
    if error := run_program(program, main.name, folder):
        raise ModelError(error)
    record = read_record(main.with_suffix(".outb"), RecordSetup(), CHANNELS)
    rows = [record.values.get(name, 0 * record.time) for name in CHANNELS]
    data = np.array(rows)[:, 1:]  # the ends of the record are one period apart
    if not np.isfinite(data).all():
        raise ModelError(f"{main}: the run is unstable; reduce DT or the change")
    return np.concatenate([data.mean(axis=1), data.std(axis=1)])
