"""The change of the response in fowtio against that in OpenFAST, and its verdict."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cache
from pathlib import Path

import numpy as np
import pandas as pd

from fowtio.alerts import INFO
from fowtio.errors import FowtioError, ModelError
from fowtio.progress import log
from fowtio.results.analysis import run_study
from validation.tools.differential.references import CHANNELS, GROUPS, QUANTITIES, outdated
from validation.tools.differential.variants import BASE, Variant, write_deck

TOLERANCE = 5.0  # per cent
BASE_TOLERANCE = 10.0  # the errors of base decks include those of OpenFAST's coarse discretisation
AGREES, REPORTED, WRONG = VERDICTS = "agrees", "reported", "silently wrong"
_MINOR = 0.3  # of the largest channel of a group; the error of a smaller one refers to this


@dataclass(frozen=True, eq=False)
class Prediction:
    """The QUANTITIES of `fowtio run`, NaN if it gives no result, with its warnings and errors."""

    values: np.ndarray
    messages: tuple[str, ...]


def predict(main: Path) -> Prediction:
    """Analyse a deck as `fowtio run` does. A channel that the model lacks is zero."""
    values = np.full(len(QUANTITIES), np.nan)
    try:
        results = run_study(main)
        messages = [alert.message for alert in results.alerts if alert.severity != INFO]
        for item in results.case_results:
            found = item.statistics
            table = pd.DataFrame([found.mean, found.std], columns=list(found.names))
            if item.case.parked:  # the pitch is then an input
                table["BldPitch1"] = [item.case.parked.blade_pitch, 0.0]
            elif "RotSpeed" not in table:  # the speed is held
                table["RotSpeed"] = [item.point.turbine.rotor_speed, 0.0]
            values = table.reindex(columns=list(CHANNELS), fill_value=0.0).to_numpy().ravel()
    except FowtioError as error:
        messages = [str(error)]
    # The folder is named after the changed input, so a path must not count as naming it.
    folder = re.compile(rf"\S*{main.parent.name}[/\\]")
    return Prediction(values, tuple(folder.sub("", message) for message in messages))


def compare(variants: Sequence[Variant], references: pd.DataFrame, out: Path) -> pd.DataFrame:
    """Analyse decks, which are written below `out`, and return one row of `evaluate` for each.

    Raises
    ------
    ModelError
        A reference is missing or belongs to another deck.
    """
    needed = dict.fromkeys(step for variant in variants for step in variant.lineage[-2:])
    if missing := outdated(list(needed), references):
        raise ModelError(
            f"These decks are new or have changed: {', '.join(v.name for v in missing)}. "
            "Run them in OpenFAST with: python -m validation.tools.differential references"
        )

    @cache
    def both(variant: Variant) -> tuple[Prediction, np.ndarray]:
        log.info(f"analysing {variant.name}")
        reference = references[QUANTITIES].loc[variant.name].to_numpy(dtype=float)
        return predict(write_deck(variant, out)), reference

    rows = {
        v.name: {"module": v.module}
        | evaluate(v.inputs, both(v), both(v.base) if v.base and v.module != BASE else None)
        for v in variants
    }
    return pd.DataFrame.from_dict(rows, orient="index")


def evaluate(
    inputs: Sequence[str],
    changed: tuple[Prediction, np.ndarray],
    base: tuple[Prediction, np.ndarray] | None,
) -> dict[str, str | float]:
    """Compare the predictions and references of a changed deck and its base deck.

    Returns
    -------
    dict
        `effect`: the largest change of a quantity in OpenFAST [%]. `error` and `quantity`: the
        largest growth of fowtio's error over that on the base deck [%]. `alert`: a new warning or
        error that names one of the `inputs`. `verdict`: of VERDICTS.
    """
    prediction, reference = changed
    before, original = base or (Prediction(reference, ()), reference)
    error = (prediction.values - reference) / scales(reference)
    known = np.nan_to_num((before.values - original) / scales(original))
    error = 100 * (error - np.clip(error, np.minimum(known, 0), np.maximum(known, 0)))
    worst = int(np.abs(error).argmax())
    new = (message for message in prediction.messages if message not in before.messages)
    alert = next((text for text in new if _words(text) & _words(" ".join(inputs))), "")
    agrees = abs(error[worst]) <= (TOLERANCE if base else BASE_TOLERANCE)
    return {
        "effect": 100 * np.max(np.abs(reference - original) / scales(reference)),
        "error": error[worst],
        "quantity": QUANTITIES[worst] if np.isfinite(error[worst]) else "no result",
        "verdict": AGREES if agrees else REPORTED if alert else WRONG,
        "alert": alert,
    }


def scales(reference: np.ndarray) -> np.ndarray:
    """Return the values to which errors refer: |mean| + σ for a mean, and σ for σ."""
    mean, std = reference.reshape(2, -1)
    size = np.array([np.abs(mean) + std, std])
    for names, _, negligible in GROUPS:
        group = np.isin(list(CHANNELS), names)
        floor = _MINOR * size[:, group].max(axis=1, keepdims=True)
        size[:, group] = np.maximum(size[:, group], np.maximum(floor, negligible))
    return size.ravel()


def _words(text: str) -> set[str]:
    """Split a text. Case matters only in short words: column M is not the unit m."""
    return {word.lower() if len(word) > 2 else word for word in re.findall(r"\w+", text)}
