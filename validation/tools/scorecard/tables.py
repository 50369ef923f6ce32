"""Tables and the accuracy statement of the scorecard."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

import numpy as np
import pandas as pd

from fowtio.alerts import with_count
from fowtio.report.quantities import display_unit
from fowtio.report.table import ROW, Table, columns
from validation.tools.scorecard.accuracy import design_channels
from validation.tools.scorecard.draw import draw_blind_cases
from validation.tools.scorecard.references import CHANNELS
from validation.tools.scorecard.score import (
    GROSS_ERROR,
    HOLDS,
    MISSING,
    CaseScore,
    exceedance,
    gross_errors,
)

CRITERION = (
    "A channel agrees when its standard deviation σ and its damage-equivalent load (DEL) are within"
    " 5 % of OpenFAST, and the error of its mean is below 3 % of (|mean| + σ). Each limit is"
    " widened by the 95 % confidence interval of OpenFAST's value. A missing channel does not"
    " agree. Peaks are scored separately, for the design channels and once for each record."
)
PEAK_TOLERANCE = 10.0  # per cent; the peaks of one hour scatter too much for 5 %
_LINE_ENDS = {"T": "Fairlead tensions", "T_a": "Anchor tensions"}


def headline(scores: pd.DataFrame) -> str:
    """Return the totals of the table of `all_scores` as sentences."""
    held, missing = ((scores["verdict"] == v).sum() for v in (HOLDS, MISSING))
    strict = (exceedance(scores, interval=False) <= 0).all(axis=1).sum()
    cases = with_count(len(scores.index.unique("case")), "load case")
    return (
        f"In {cases}, {held} of {len(scores)} channels "
        f"({100 * held / len(scores):.0f} %) agree with OpenFAST, {len(scores) - held - missing} "
        f"disagree, and fowtio lacks {missing or 'none'}. These counts allow for the random scatter"
        f" of OpenFAST's records, which is typically ±{scores['std_interval'].median():.1f} % for"
        f" σ. Without that allowance, {strict} channels agree. {peak_score(scores)}"
    )


def simulation_headline(scores: pd.DataFrame) -> str:
    """Return the totals of scores of or against `simulate` as sentences."""
    held = scores["verdict"] == HOLDS
    operating = ~scores.index.get_level_values("case").str.endswith("storm")
    std, equivalent = scores.loc[operating, ["std_error", "del_error"]].abs().median()
    return (
        f"In {with_count(len(scores.index.unique('case')), 'load case')},"
        f" {held.sum()} of {len(held)} channels ({100 * held.mean():.1f} %) agree. In operation,"
        f" {100 * held[operating].mean():.1f} % agree, and the median error is"
        f" {std:.1f} % for σ and {equivalent:.1f} % for the DEL. {peak_score(scores)}"
    )


def peak_errors(scores: pd.DataFrame) -> pd.Series:
    """Return the errors [%] of the magnitude of the larger extreme of each channel.

    The model decides which that is. The larger extreme of a short record is more often large by
    chance, which would make the model's peaks seem too low.
    """
    is_maximum = scores["maximum_fowtio"] >= -scores["minimum_fowtio"]
    return scores["maximum_error"].where(is_maximum, -scores["minimum_error"])


def peak_score(scores: pd.DataFrame) -> str:
    """Return how many peaks of the design channels are right, too low and too high.

    The studies of .lin files are left out, because they have the records of their decks.
    """
    of_decks = scores[~scores.index.get_level_values("case").str.contains("_files")]
    errors = peak_errors(design_channels(of_decks)).dropna()
    low, high = (errors < -PEAK_TOLERANCE).sum(), (errors > PEAK_TOLERANCE).sum()
    return (
        f"Of {len(errors)} peaks of design channels, {len(errors) - low - high} are within"
        f" {PEAK_TOLERANCE:g} %, {low} are too low and {high} are too high."
    )


def gross_summary(scores: pd.DataFrame) -> Table:
    """List the channels of each load case with a gross error, and the warnings of that case."""
    rows = tuple(
        (
            case,
            ", ".join(found.index.get_level_values("channel")),
            found["alerts"].iloc[0] or "none",
        )
        for case, found in gross_errors(scores).groupby("case", sort=False)
    )
    return Table(
        name="gross",
        title=f"Errors beyond {GROSS_ERROR:g} % plus the confidence interval",
        columns=columns("Load case | Channels | Warnings"),
        rows=rows,
    )


def best_and_worst(scores: pd.DataFrame) -> str:
    """Name the channels with the smallest and largest median DEL error, and the missing ones."""
    groups = _by_channel(scores)
    errors = {name: rows["del_error"].abs().dropna() for name, rows in groups}
    ranked = sorted((e.median(), name) for name, e in errors.items() if len(e))
    best, worst = (
        ", ".join(f"{name} ({error:.0f} %)" for error, name in part)
        for part in (ranked[:3], ranked[::-1][:4])
    )
    absent = ", ".join(name for name, e in errors.items() if e.empty)
    text = f"The median DEL error is smallest for {best} and largest for {worst}. " if best else ""
    return (
        text + (f"Default settings do not give these channels: {absent}." if absent else "")
    ).strip()


def channel_summary(scores: pd.DataFrame) -> Table:
    """Summarise each channel over all load cases; tensions are pooled over the mooring lines."""
    return _summary("Channel", _by_channel(scores))


def case_summary(scores: pd.DataFrame) -> Table:
    """Summarise each load case over all channels."""
    return _summary("Load case", scores.groupby("case", sort=False))


def conditions(cases: Sequence[CaseScore]) -> Table:
    """List the environment and the length of the reference of each load case."""
    return Table(
        name="conditions",
        title="Load cases",
        columns=columns(
            "Load case | Rotor | Wind [m/s:.0f] | Turbulence | Shear [:.2f] | Wind dir. [deg:.0f]",
            "Yaw error [deg:.0f] | Hs [m:.1f] | Tp [s:.1f] | Wave dir. [deg:.0f] | Current [m/s]",
            "Records [s]",
        ),
        rows=tuple(_conditions(case) for case in cases),
    )


def blind_conditions() -> Table:
    """List the main conditions of the new load cases."""
    rows = (
        (
            f"{floater}_{row['name']}",
            *(row[key] for key in ("turbine", "wind_speed", "significant_height", "peak_period")),
            *np.degrees([row["wind_heading"], row["heading"], row["yaw_error"]]),
            row["current"],
        )
        for floater, drawn in sorted(draw_blind_cases().items())
        for row in drawn
    )
    return Table(
        name="conditions",
        title="Load cases",
        columns=columns(
            "Load case | Rotor | Wind [m/s:.0f] | Hs [m:.1f] | Tp [s:.1f] | Wind dir. [deg:.0f]",
            "Wave dir. [deg:.0f] | Yaw error [deg:.0f] | Current [m/s:.1f]",
        ),
        rows=tuple(rows),
    )


def case_details(case: CaseScore) -> Table:
    """List the statistics of OpenFAST and the errors of fowtio for every channel of a load case."""
    rows = []
    for name, row in case.channels.iterrows():
        unit, factor = display_unit(row["unit"])
        cells = [name, row["verdict"], unit]
        for key in ("mean", "std", "del", "maximum", "minimum"):
            error, interval = row[f"{key}_error"], row.get(f"{key}_interval")
            text = f"{error:+z.1f}".replace("-", "−")
            text += "" if interval is None else f" ± {interval:.1f}"
            cells += [row[f"{key}_openfast"] * factor, "" if np.isnan(error) else text]
        rows.append(tuple(cells))
    labels = ("Mean", "σ", "DEL", "Maximum", "Minimum")
    return Table(
        name="details",
        title=f"{case.name}: statistics of OpenFAST and errors of fowtio",
        columns=columns("Channel | Verdict | Unit", *(f"{n} [{ROW}] | Error [%]" for n in labels)),
        rows=tuple(rows),
        note="Each error is fowtio's value minus OpenFAST's value; ± gives the 95 % confidence "
        "interval of the reference.",
    )


def channel_order(scores: pd.DataFrame) -> list[str]:
    """Return the channels of all load cases, with fairleads and anchors last."""
    order = [*CHANNELS, *_LINE_ENDS]
    return sorted(scores.index.unique("channel"), key=lambda n: order.index(n.split("[")[0]))


def _by_channel(scores: pd.DataFrame) -> list[tuple[str, pd.DataFrame]]:
    kinds = scores.index.get_level_values("channel").str.split("[").str[0]
    return [(_LINE_ENDS.get(k, k), scores[kinds == k]) for k in CHANNELS | _LINE_ENDS if k in kinds]


def _summary(label: str, groups: Iterable[tuple[str, pd.DataFrame]]) -> Table:
    rows = []
    for name, scores in groups:
        given = scores[scores["verdict"] != MISSING]
        cells: list[str | float | None] = [
            name,
            f"{(scores['verdict'] == HOLDS).sum()} of {len(scores)}",
        ]
        cells.append(len(scores) - len(given))
        extreme = peak_errors(given)
        for error in (given["mean_error"], given["std_error"], given["del_error"], extreme):
            cells += [error.abs().median(), max(error, key=abs)] if len(given) else [None, None]
        rows.append((*cells, scores["std_interval"].median()))
    statistics = (f"{n}: median [%:.1f] | {n}: worst [%:.0f]" for n in ("Mean", "σ", "DEL", "Peak"))
    return Table(
        name="scores",
        title=f"Errors by {label.lower()}",
        columns=columns(label, "Agree | Missing [:.0f]", *statistics, "σ interval [%:.1f]"),
        rows=tuple(rows),
        note="The table has the medians of the absolute errors and of the 95 % intervals. "
        "The peak is the magnitude of the larger extreme, maximum or minimum.",
    )


def _conditions(case: CaseScore) -> tuple:
    state, parked, turbulence = case.state, case.state.parked, case.state.turbulence or 0.0
    operating = state.wind_speed and not parked
    return (
        case.name,
        "operating" if operating else "idling" if parked and parked.idling else "parked",
        state.wind_speed,
        turbulence if isinstance(turbulence, str) else f"{100 * turbulence:g} %",
        state.shear,
        np.degrees(state.wind_heading),
        np.degrees((parked or state).yaw_error),
        state.sea.significant_height,
        state.sea.peak_period,
        np.degrees(state.sea.heading),
        state.current.sub_surface if state.current else 0.0,
        f"{case.reference.seed.size} × {case.reference.attrs['duration_s']}",
    )
