"""One measure of all differences of a comparison, by which changes of the model are ranked."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from fowtio.alerts import FAIL
from fowtio.analysis.results import CaseSolution
from fowtio.validation.criteria import RAO, REPLAY, SMALL_MEAN, Check
from fowtio.validation.evaluation import negligible_quantities
from fowtio.validation.results import ChannelComparison, SpectralValidation, Validation
from fowtio_model.reuse import cached_property

_STATISTICS = {
    "mean": "mean",
    "std": "std",
    "equivalent": "equivalent_range",
    "rao": "std",
    "phase": "std",
}


@dataclass(frozen=True, eq=False, kw_only=True)
class Misfit:
    """The checks of a comparison as differences that are divided by what each check allows.

    Attributes
    ----------
    checks : tuple of Check
    model, reference, allowed : (checks,) array
        The two values, and the sum of tolerance and uncertainty, in SI units. For an RAO they
        are its error, zero and the largest error.
    follows_turbulence : (checks,) bool array
        False for a replay in a recorded wind, on which the stated turbulence has no effect.
    """

    checks: tuple[Check, ...]
    model: np.ndarray
    reference: np.ndarray
    allowed: np.ndarray
    follows_turbulence: np.ndarray

    @cached_property
    def fails(self) -> np.ndarray:
        """Which checks fail."""
        return np.array([check.verdict == FAIL for check in self.checks])

    @cached_property
    def _is_rao(self) -> np.ndarray:
        return np.array([check.stage == RAO for check in self.checks])

    def of(self, values: np.ndarray) -> np.ndarray:
        """Return the misfit (...) of values (..., checks) of the model.

        It is Cauchy's loss, so that one very large error does not outweigh all the others.
        """
        return np.log1p(self.relative(values) ** 2).sum(axis=-1)

    def relative(self, values: np.ndarray) -> np.ndarray:
        """Return the differences of values (..., checks); a failure is above 1."""
        return np.abs(values - self.reference) / self.allowed

    def values_in(self, comparison: Validation) -> np.ndarray:
        """Return the model's values (checks,) in another comparison with the same reference."""
        channels = {c.name: c for c in (*comparison.channels, *comparison.constant)}
        # A channel that the other model lacks, such as the deflection of a rigid tower, is zero.
        values = [
            check_values(channels[check.channel], check)[0] if check.channel in channels else 0.0
            for check in self.checks
        ]
        # A check that has merely vanished, as with a replay that does not converge, is not mended.
        stages = {check.stage for check in comparison.checks}
        has_vanished = np.array([check.stage not in stages for check in self.checks])
        return np.where(np.isnan(values) | has_vanished, self.model, values)

    def predicted(self, result: CaseSolution) -> np.ndarray:
        """Return the predicted statistic (checks,) behind each check; that of an RAO is σ."""
        statistics = result.statistics
        rows = {name: row for row, name in enumerate(statistics.names)}
        return np.array(
            [
                getattr(statistics, _STATISTICS[c.quantity])[rows[c.channel]]
                if c.channel in rows
                else 0.0
                for c in self.checks
            ]
        )

    def expected(self, before: np.ndarray, shift: np.ndarray) -> np.ndarray:
        """Estimate the values (..., checks) after a `shift` (..., checks) of those `predicted`.

        A replay is taken to change as the prediction does. The error of a failing RAO can fall by
        about as much as σ changes, and more if the changes in two bands cancel in σ.
        """
        relative_change = np.abs(shift) / np.maximum(np.abs(before), 1e-300)
        rao_error = np.maximum(self.model - 3 * relative_change * self.fails, 0.0)
        return np.where(self._is_rao, rao_error, self.model + shift)


def check_values(channel: ChannelComparison, check: Check) -> tuple[float, float]:
    """Return the values of model and reference in a check; for an RAO, its error and zero."""
    if check.stage == RAO:
        in_band = channel.band_error(check)
        return in_band.error if in_band else np.nan, 0.0
    errors = channel.replay if check.stage == REPLAY else channel.prediction
    return getattr(errors, check.quantity), getattr(errors, f"{check.quantity}_reference")


def misfit_of(comparison: Validation, prediction: CaseSolution) -> Misfit:
    """Return the misfit of a comparison, whose load case has this `prediction`."""
    channels = (*comparison.channels, *comparison.constant)
    errors = {channel.name: channel.prediction for channel in channels}
    _, small_differences = negligible_quantities(prediction, comparison.reference, errors)

    checks, rows = [], []
    for channel in channels:
        for check in channel.checks:
            if check.quantity not in _STATISTICS or check.tolerance is None:
                continue
            model, reference = check_values(channel, check)
            share = max(check.tolerance + check.uncertainty, 1e-3)
            if check.stage == RAO:
                allowed = share
            elif check.quantity == "mean":
                size = max(abs(reference), SMALL_MEAN * channel.std_reference)
                allowed = max(share * size, small_differences[channel.name])
            else:  # the error is infinite if only the model moves
                allowed = share * (model if np.isinf(check.error) else reference)
            # A negligible quantity counts only to show that a change makes it matter.
            is_counted = not check.negligible or abs(model - reference) < allowed
            is_noise = check.negligible and check.quantity != "mean"
            if allowed > 0 and np.isfinite([model, allowed]).all() and is_counted and not is_noise:
                checks.append(check)
                rows.append((model, reference, allowed))

    has_wind = isinstance(comparison, SpectralValidation) and comparison.replay.rotor_wind_source
    models, references, allowances = np.reshape(rows, (-1, 3)).T
    return Misfit(
        checks=tuple(checks),
        model=models,
        reference=references,
        allowed=allowances,
        follows_turbulence=np.array([not (has_wind and c.stage == REPLAY) for c in checks]),
    )
