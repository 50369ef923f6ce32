"""Numerical settings of an analysis.

Theory: docs/theory/floater.md#discretisation
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from dataclasses import dataclass, replace
from itertools import pairwise
from numbers import Integral, Real

from fowtio_model.names import explains_mistakes

MINIMUM_COUNTS = {
    "frequency_count": 50,
    "max_iterations": 1,
    "realisations": 16,
    "seed": 0,
    "wind_grid": 5,
}
"""Smallest value of each setting that is a whole number."""
DEL_METHODS = ("rainflow", "dirlik")
LINE_FREQUENCIES = ("auto", "all")


@explains_mistakes()
@dataclass(frozen=True, kw_only=True)
class Settings:
    """Every numerical choice that changes a result. The results store their settings.

    Attributes
    ----------
    frequency_low, frequency_high : float, optional
        Range of the frequency grid [Hz]. The default covers the waves, the wind, the natural modes
        and the rotor harmonics.
    frequency_count : int
        Number of frequencies in the grid of each load case.
    frequencies : tuple of float
        Ascending frequencies [Hz] that replace the grid.
    tolerance : float
        Relative change of the linearised coefficients at which the iteration has converged.
    max_iterations : int
        An iteration that has not converged after this number of steps has failed.
    sampling_tolerance : float
        Relative standard error of σ of thrust and rotor speed. It determines the number of
        ten-minute wind records, 256 to 2048, in which the closed-loop rotor is simulated.
    realisations : int, optional
        A fixed number of these records.
    standard_errors : bool
        Whether the sampling errors of all statistics are estimated. They are otherwise NaN.
    seed : int
        Seed of the random phases of these records, and of the `nonlinear_records`.
    wind_grid : int, optional
        Number of points along each side of the turbulent wind field. By default the model has 33,
        at which its DELs have converged, and the TurbSim runs of `fowtio openfast` have 17. A
        comparison with records takes the resolution of their wind field, where that is known.
    duration : float
        Reference period of the expected extremes [s].
    del_method : str
        Damage-equivalent loads (DELs) by "rainflow" counting of a synthesised record, or by the
        faster formula of "dirlik", which takes the periodic loads of the rotor as Gaussian.
    all_locked_rotors : bool
        The extremes of a parked rotor in turbulence cover several locked positions. This gives them
        also to load cases with a safety factor of 0, which count for fatigue only.
    nonlinear_records : bool
        Whether nonlinear records correct the statistics of a load case in which a line becomes
        taut or changes its shape, or the motions are large. Otherwise it gets a warning.
    line_frequencies : str
        Dynamic mooring lines are solved at "all" frequencies of the grid. With "auto", they are
        interpolated from fewer, unless the estimated error of a tension is too large.

    Raises
    ------
    ValueError
        A value is invalid. The message lists all such values.

    Examples
    --------
    >>> three_hours = dataclasses.replace(study.settings, duration=10800.0)
    """

    frequency_low: float | None = None
    frequency_high: float | None = None
    frequency_count: int = 400
    frequencies: tuple[float, ...] = ()
    tolerance: float = 1e-4
    max_iterations: int = 100
    sampling_tolerance: float = 0.005
    realisations: int | None = None
    standard_errors: bool = False
    seed: int = 0
    wind_grid: int | None = None
    duration: float = 3600.0
    del_method: str = "rainflow"
    all_locked_rotors: bool = False
    nonlinear_records: bool = True
    line_frequencies: str = "auto"

    def __post_init__(self) -> None:
        object.__setattr__(self, "frequencies", tuple(map(float, self.frequencies)))
        if problems := list(self._problems()):
            raise ValueError("invalid settings: " + "; ".join(problems))

    @property
    def rainflow(self) -> bool:
        """Whether DELs are rainflow counts."""
        return self.del_method == "rainflow"

    @property
    def linear(self) -> Settings:
        """These settings without `nonlinear_records`."""
        return replace(self, nonlinear_records=False)

    @property
    def resolved_lines(self) -> bool:
        """Whether dynamic mooring lines are solved at all frequencies."""
        return self.line_frequencies == "all"

    def with_resolved_lines(self, wanted: bool = True) -> Settings:
        """Return settings that solve the lines at all frequencies, or else these settings."""
        return replace(self, line_frequencies="all") if wanted else self

    def _problems(self) -> Iterator[str]:
        """Yield a message for each invalid setting."""
        for name, known in (("del_method", DEL_METHODS), ("line_frequencies", LINE_FREQUENCIES)):
            if (value := getattr(self, name)) not in known:
                yield f"{name} is {value!r}, expected {' or '.join(known)}"

        for name, minimum in MINIMUM_COUNTS.items():
            value = getattr(self, name)
            if name in ("realisations", "wind_grid") and value is None:
                continue
            if not isinstance(value, Integral) or value < minimum:
                yield f"{name} is {value!r}, expected a whole number of {minimum} or more"

        optional = ("frequency_low", "frequency_high")  # None selects the default range
        for name in (*optional, "tolerance", "sampling_tolerance", "duration"):
            value = getattr(self, name)
            if name in optional and value is None:
                continue
            if not _is_positive(value):
                yield f"{name} is {value!r}, expected a finite number above 0"

        low, high = self.frequency_low, self.frequency_high
        if isinstance(low, float | int) and isinstance(high, float | int) and low >= high:
            yield f"frequency_low {low:g} Hz is not below frequency_high {high:g} Hz"
        ascending = all(a < b for a, b in pairwise((0.0, *self.frequencies, math.inf)))
        if not ascending or 0 < len(self.frequencies) < 10:
            yield "frequencies must be 10 or more ascending values above 0 Hz"


def _is_positive(value: object) -> bool:
    return isinstance(value, Real) and 0 < float(value) < math.inf
