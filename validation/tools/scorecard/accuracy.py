"""The accuracy of `run` in the design channels, with little of the references' sampling error.

The records of OpenFAST are short, so a direct comparison mostly measures their scatter. Instead,

    run / OpenFAST = (run / simulate) × (simulate / OpenFAST).

The first ratio comes from hours of `simulate`. The second comes from one record in the same waves
and wind, and so has no sampling error of its own. A study of linearisation files has the further
factor of its `run` over that of the deck. Where `simulate` does not converge for hours, OpenFAST
itself has simulated them, and the first ratio is the whole.
"""

from __future__ import annotations

from itertools import product

import numpy as np
import pandas as pd

from fowtio.alerts import WARNING_EFFECT, with_count
from fowtio.report.table import Table, columns
from fowtio_model import catalogue

HOURS_OF_OPENFAST = ("barge_5mw_storm",)
LIMITS = (5.0, 10.0)  # per cent
LARGE_ERROR = 20.0  # per cent; beyond its sampling error, a larger one needs a warning
_RESAMPLES = 10_000  # of the bootstrap
_STATISTICS = {"std": "σ", "del": "DEL", "peak": "Peak"}
_DECK = "deck"
_WITH_BLADES, _WITHOUT_BLADES = ".lin files with blade data", ".lin files without blade data"
_OPERATION, _STORM = "operation", "storm"


def design_channels(scores: pd.DataFrame) -> pd.DataFrame:
    """Return the rows of the channels that size a floating turbine, and of fairlead tensions."""
    names = scores.index.get_level_values("channel")
    return scores[names.isin(catalogue.design_channels(names))]


def design_errors(
    baseline: pd.DataFrame, paired: pd.DataFrame, statistics: pd.DataFrame, side: str = "openfast"
) -> pd.DataFrame:
    """Return the errors [%] of σ, DEL and peak by input, condition, load case and design channel.

    The arguments are the scores of `run` against OpenFAST, of `simulate` against OpenFAST, and of
    `run` against `simulate`. A channel that a study cannot give has NaN. A load case is left out
    unless both of the last two have it.

    The peak is the extreme of larger magnitude, either in the long simulations (`side` "openfast")
    or in `run` ("fowtio"). The former finds a peak that `run` misses, but favours low errors.
    """
    paired, statistics = design_channels(paired).align(statistics, join="inner", axis=0)
    is_maximum = statistics[f"maximum_{side}"] >= -statistics[f"minimum_{side}"]
    of_simulate = _ratios(paired, is_maximum)
    of_simulate[of_simulate.index.isin(HOURS_OF_OPENFAST, level="case")] = 1.0
    of_deck = _ratios(statistics, is_maximum) * of_simulate

    ratios = {_DECK: of_deck}
    for kind, suffix in ((_WITH_BLADES, "_files_blades/"), (_WITHOUT_BLADES, "_files/")):
        of_files = _values(baseline, suffix, is_maximum)
        over_deck = of_files / _values(baseline, "/", is_maximum).loc[of_files.index]
        ratios[kind] = of_deck.loc[of_files.index] * over_deck
    errors = 100 * (pd.concat(ratios, names=["input"]) - 1)

    cases = errors.index.get_level_values("case")
    errors["condition"] = [_STORM if case.endswith(_STORM) else _OPERATION for case in cases]
    levels = ["input", "condition", "case", "channel"]
    return errors.set_index("condition", append=True).reorder_levels(levels)


def blind_errors(
    files: pd.DataFrame, paired: pd.DataFrame, statistics: pd.DataFrame
) -> pd.DataFrame:
    """Return the `design_errors` of the new load cases, whose peaks favour neither sign."""
    # As in the baseline, the scores of `run` are named STUDY/LOAD_CASE.
    of_decks = statistics.rename(lambda name: name.replace("_blind", "/blind"), level="case")
    varying = statistics[statistics["std_openfast"] > 0]  # not the speed of a parked rotor
    return design_errors(pd.concat([of_decks, files]), paired, varying, side="fowtio")


def _ratios(scores: pd.DataFrame, is_maximum: pd.Series) -> pd.DataFrame:
    peak = scores["maximum_error"].where(is_maximum, -scores["minimum_error"])
    errors = {"std": scores["std_error"], "del": scores["del_error"], "peak": peak}
    return 1 + pd.DataFrame(errors) / 100


def _values(baseline: pd.DataFrame, separator: str, is_maximum: pd.Series) -> pd.DataFrame:
    """Return the statistics of `run` for the studies whose names end in a `separator`."""
    scores = baseline.rename(lambda name: name.replace(separator, "_"), level="case")
    scores = scores[scores.index.isin(is_maximum.index)]
    peak = scores["maximum_fowtio"].where(is_maximum[scores.index], scores["minimum_fowtio"])
    return pd.DataFrame({"std": scores["std_fowtio"], "del": scores["del_fowtio"], "peak": peak})


def shares_within(errors: pd.DataFrame, limit: float) -> pd.DataFrame:
    """Return the percentage of `design_errors` within a limit [%], by input and condition."""
    return 100 * (errors.abs() <= limit).groupby(["input", "condition"], sort=False).mean()


def accuracy_table(errors: pd.DataFrame) -> Table:
    """Return the shares of the design channels within both `LIMITS`."""
    shares = [shares_within(errors, limit) for limit in LIMITS]
    rows = []
    for key, group in errors.groupby(["input", "condition"], sort=False):
        counts = len(group.index.unique("case")), len(group)
        within = (share.loc[key, name] for name in _STATISTICS for share in shares)
        rows.append((*key, *counts, *within))
    headings = (f"{n} ±{limit:g} % [%:.0f]" for n in _STATISTICS.values() for limit in LIMITS)
    return Table(
        name="accuracy",
        title="Design channels within 5 and 10 % of OpenFAST",
        columns=columns("Input | Condition | Load cases [:.0f] | Channels [:.0f]", *headings),
        rows=tuple(rows),
    )


def error_table(errors: pd.DataFrame) -> Table:
    """Return all `design_errors`, so that a reader can look up a floater or a channel."""
    headings = (f"{name} [%:.1f]" for name in _STATISTICS.values())
    return Table(
        name="errors",
        title="Errors of the design channels",
        columns=columns("Input | Condition | Load case | Channel", *headings),
        rows=tuple(errors.reset_index().itertuples(index=False, name=None)),
    )


def _with_warnings(errors: pd.DataFrame, statistics: pd.DataFrame) -> pd.DataFrame:
    """Return the largest `error` [%] of each design channel of the decks, and its `warnings`.

    `certain` is the largest part of an error that lies beyond its sampling interval. A peak has no
    stored interval, and gets the smaller one of σ and DEL.
    """
    of_decks = errors.xs(_DECK, level="input").droplevel("condition")
    scores = statistics.loc[of_decks.index]
    intervals = scores[["std_interval", "del_interval"]].set_axis(["std", "del"], axis=1)
    intervals["peak"] = intervals.min(axis=1)
    return scores[["warnings"]].assign(
        error=of_decks.apply(lambda row: max(row, key=abs), axis=1),
        certain=(of_decks.abs() - intervals).max(axis=1),
    )


def largest_misses(errors: pd.DataFrame, statistics: pd.DataFrame) -> Table:
    """List the channels of the decks with a `LARGE_ERROR`, and the warnings that name them."""
    channels = _with_warnings(errors, statistics)
    rows = []
    for (case, warnings), misses in channels[channels["error"].abs() > LARGE_ERROR].groupby(
        ["case", "warnings"], sort=False
    ):
        texts = (
            f"{channel} {row.error:+.0f} %{'' if row.certain > LARGE_ERROR else ' (s)'}"
            for (_, channel), row in misses.iterrows()
        )
        rows.append((case, ", ".join(texts).replace("-", "−"), warnings or "none"))
    return Table(
        name="misses",
        title=f"Errors beyond {LARGE_ERROR:g} %",
        columns=columns("Load case | Largest error of σ, DEL and peak | Warnings that name them"),
        rows=tuple(rows),
    )


def unwarned_errors(errors: pd.DataFrame, statistics: pd.DataFrame) -> pd.Series:
    """Return whether a warning is missing, for each channel that surely has a `LARGE_ERROR`."""
    channels = _with_warnings(errors, statistics)
    return channels.loc[channels["certain"] > LARGE_ERROR, "warnings"] == ""


def true_warnings(errors: pd.DataFrame, statistics: pd.DataFrame) -> pd.Series:
    """Return by load case and code whether a design channel that a warning names errs by 10 %."""
    channels = _with_warnings(errors, statistics)
    named = channels.assign(code=channels["warnings"].str.split()).explode("code")
    largest = (
        named["error"].abs().groupby([named.index.get_level_values("case"), named["code"]]).max()
    )
    return largest > 100 * WARNING_EFFECT


def warning_rates(errors: pd.DataFrame, statistics: pd.DataFrame) -> str:
    """Return both error rates of the warnings on accuracy as two paragraphs."""
    unwarned, is_true = unwarned_errors(errors, statistics), true_warnings(errors, statistics)
    needless = ", ".join(f"`{code}` in `{case}`" for case, code in is_true.index[~is_true])
    missed = (
        f"**Missing warnings.** A channel needs a warning if its error exceeds {LARGE_ERROR:g} %"
        " even after random scatter is allowed for. "
    )
    if unwarned.empty:
        missed += "No channel has such an error."
    else:
        missed += (
            f"This applies to {with_count(len(unwarned), 'channel')}, and fowtio warns of"
            f" {(~unwarned).sum()}."
        )
    false_alarms = (
        "**False alarms.** A warning on accuracy is justified if a channel that it names is more"
        f" than {100 * WARNING_EFFECT:g} % wrong. This holds for {is_true.sum()} of"
        f" {with_count(len(is_true), 'such warning')}."
    )
    if needless:
        false_alarms += f" fowtio needlessly gives the warning {needless}."
    return f"{missed}\n\n{false_alarms}"


def lacking_cases(errors: pd.DataFrame, paired: pd.DataFrame) -> str:
    """Return a sentence on the load cases that have a paired record, but no long simulations."""
    lacking = paired.index.unique("case").difference(errors.index.unique("case"))
    names = " and ".join(f"`{name}`" for name in lacking)
    return f"The table lacks {names}, in which `simulate` can fail to converge." if names else ""


def share_with_interval(errors: pd.DataFrame, limit: float) -> tuple[float, float, float]:
    """Return the percentage of all `errors` within a limit [%], and the ends of its 95 % interval.

    The errors of one load case are not independent, so the bootstrap draws whole load cases.
    """
    by_case = (errors.abs() <= limit).stack().groupby("case")
    within, counts = by_case.sum().to_numpy(), by_case.size().to_numpy()
    drawn = np.random.default_rng(0).integers(len(counts), size=(_RESAMPLES, len(counts)))
    shares = 100 * within[drawn].sum(axis=1) / counts[drawn].sum(axis=1)
    low, high = np.percentile(shares, [2.5, 97.5])
    return 100 * within.sum() / counts.sum(), low, high


def pooled_table(errors: pd.DataFrame) -> Table:
    """Return the share of all errors within 10 % with its interval, by input and condition."""
    limit, rows = LIMITS[-1], []
    for kind, group in errors.groupby(["input", "condition"], sort=False):
        share, low, high = share_with_interval(group, limit)
        count, median = len(group.index.unique("case")), group.abs().stack().median()
        rows.append((*kind, count, f"{share:.0f} % ({low:.0f} to {high:.0f} %)", f"{median:.1f} %"))
    headings = columns(
        "Input | Condition | Load cases [:.0f]",
        f"Results within {limit:g} % of OpenFAST | Median error",
    )
    return Table(name="accuracy", title="Accuracy", columns=headings, rows=tuple(rows))


def deck_shares(errors: pd.DataFrame) -> str:
    """Return in words the share of the errors of the decks that are within 10 %."""
    operation, storm = (
        share_with_interval(errors.xs(_DECK).xs(condition), LIMITS[-1])[0]
        for condition in (_OPERATION, _STORM)
    )
    return f"{operation:.0f} % in operation and {storm:.0f} % in storms"


def from_the_mean(scores: pd.DataFrame) -> pd.DataFrame:
    """Return scores whose maxima and minima are distances from the mean of the same program."""
    distances = {
        f"{extreme}_{side}": scores[f"{extreme}_{side}"] - scores[f"mean_{side}"]
        for extreme, side in product(("maximum", "minimum"), ("openfast", "fowtio"))
    }
    scores = scores.assign(**distances)
    larger = scores[["maximum_openfast", "minimum_openfast"]].abs().max(axis=1)
    for extreme in ("maximum", "minimum"):
        difference = scores[f"{extreme}_fowtio"] - scores[f"{extreme}_openfast"]
        scores[f"{extreme}_error"] = 100 * difference / larger
    return scores
