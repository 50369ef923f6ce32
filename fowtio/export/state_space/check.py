"""Comparison of a state space with the frequency-domain model."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from fowtio.lazy import pd
from fowtio_model.blocks import Signals
from fowtio_model.describe import brief_repr
from fowtio_model.frequencies import in_band
from fowtio_model.reuse import cached_property
from fowtio_model.state_space.sensitivity import SMALL, excited

TOLERANCE = 0.02
# Below this damping ratio, an error of 2e-6 in a natural frequency changes the peak by TOLERANCE.
UNDAMPED = 1e-4
AROUND_UNDAMPED = 0.003  # relative distance from such a resonance within which nothing is compared
_ROUNDING = 1e-12  # of the largest response of a channel to any input


def undamped_frequencies(a: np.ndarray, band: np.ndarray) -> np.ndarray:
    """Return the natural frequencies [rad/s] of a state matrix in a band that are `UNDAMPED`."""
    poles = np.linalg.eigvals(a)
    omega = np.sort(poles.imag[np.abs(poles.real) < UNDAMPED * poles.imag])
    return omega[in_band(omega, band)]


def beside_resonances(omega: np.ndarray, undamped: np.ndarray) -> np.ndarray:
    """Return which frequencies (n,) are outside `AROUND_UNDAMPED` of all resonances (k,)."""
    return (np.abs(omega[:, None] / undamped - 1) > AROUND_UNDAMPED).all(axis=1)


@dataclass(frozen=True, eq=False, kw_only=True)
class ResponseCheck:
    """Frequency responses of c channels, which are the first outputs, to all m inputs.

    Attributes
    ----------
    omega : (n,) array
        Frequencies of the load case within the band of the fits [rad/s].
    exported, reference : (n, c, m) complex array
        Of the state space with its time advance, and of the frequency-domain model.
    undamped : (k,) array
        Resonances around which `omega` has a gap [rad/s].
    """

    omega: np.ndarray
    channels: Signals
    inputs: Signals
    exported: np.ndarray
    reference: np.ndarray
    undamped: np.ndarray

    __repr__ = brief_repr

    @cached_property
    def errors(self) -> dict[str, np.ndarray]:
        """The errors (channels, inputs) of the state space against the frequency-domain model.

        Both responses are (frequencies, channels, inputs). "error" is relative to the response at
        each frequency, and "error_of_peak" to its peak. A channel that an input hardly excites has
        NaN.
        """
        magnitude, difference = np.abs(self.reference), np.abs(self.exported - self.reference)
        units = list(self.channels.values())
        by_input = np.moveaxis(magnitude, 2, 0)  # (inputs, frequencies, channels)
        # This mask (channels, inputs) says whether an input excites a channel at any frequency.
        responds = np.transpose([excited(of_input, units).any(axis=0) for of_input in by_input])
        peak = magnitude.max(axis=0)
        responds &= peak > _ROUNDING * peak.max(axis=1, keepdims=True)
        peak = np.where(responds, peak, np.nan)
        # Where the response is nearly zero, the error refers to a fraction of its peak instead.
        relative = difference / np.maximum(magnitude, SMALL * peak)
        worst_hertz = self.omega[relative.argmax(axis=0)] / (2 * np.pi)
        return {
            "error": relative.max(axis=0),
            "frequency_hz": np.where(responds, worst_hertz, np.nan),
            "error_of_peak": difference.max(axis=0) / peak,
        }

    @property
    def largest(self) -> float:
        """The largest error of any channel and input."""
        return float(np.nanmax(self.errors["error"], initial=0.0))

    @property
    def passed(self) -> bool:
        """Whether all errors are within 2 %."""
        return self.largest <= TOLERANCE

    def to_pandas(self) -> pd.DataFrame:
        """Return the errors by channel and input.

        `error` is the largest modulus of the complex difference over the response, or over a tenth
        of its peak where it is smaller; it occurs at `frequency_hz`. `error_of_peak` is the largest
        difference over the peak.
        """

        names = [list(self.channels), list(self.inputs)]
        index = pd.MultiIndex.from_product(names, names=["channel", "input"])
        return pd.DataFrame({k: v.ravel() for k, v in self.errors.items()}, index).dropna()
