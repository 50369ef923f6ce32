"""The result of a comparison of several sources."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from fowtio.alerts import Alert
from fowtio.report.table import Table
from fowtio.results.labelled import Plots
from fowtio.validation.compare.sources import ComparedSource, Side
from fowtio_model.describe import brief_repr
from fowtio_model.hydro.coefficients import HydroCoefficients
from fowtio_model.hydro.differences import CoefficientDifference


@dataclass(frozen=True, eq=False, kw_only=True)
class CaseComparison:
    """The sources in one load case.

    Attributes
    ----------
    sides : tuple of Side
        One for every source.
    """

    name: str
    sides: tuple[Side, ...]

    __repr__ = brief_repr

    @property
    def units(self) -> dict[str, str]:
        """SI units of the channels of all sources."""
        return {n: u for side in self.sides for n, u in zip(side.names, side.units, strict=True)}

    @property
    def shared(self) -> list[str]:
        """The channels that at least two sources have."""
        return [name for name in self.units if sum(name in side.names for side in self.sides) > 1]

    @property
    def plot(self) -> Plots:
        """Figures with a line for each source: `plot.rao()` and `plot.psd()`."""
        return Plots(
            waves=lambda: [side.transfer for side in self.sides if side.transfer is not None],
            wind=lambda: [side.wind_transfer for side in self.sides if side.wind_transfer],
            spectra=lambda: [side.spectra for side in self.sides],
        )


@dataclass(frozen=True, eq=False, kw_only=True)
class Comparison:
    """Several sources beside each other.

    Attributes
    ----------
    sources : tuple of ComparedSource
        The first one is the reference of differences.
    cases : tuple of CaseComparison
        The results of the sources side by side, for each load case.
    alerts : tuple of Alert
        The errors and warnings of the models, and where the conditions of the sources differ.
    tables : tuple of Table
        Sources, natural periods and the statistics of the main channels. For coefficient files:
        the sources, and the largest differences.
    coefficients : mapping of str to HydroCoefficients
        For coefficient files, which have no `cases`: their content by label, as it was compared.
    differences : mapping of str to tuple of CoefficientDifference
        For each coefficient file but the first: its differences from the first, the largest first.
    """

    sources: tuple[ComparedSource, ...]
    cases: tuple[CaseComparison, ...]
    alerts: tuple[Alert, ...]
    tables: tuple[Table, ...] = ()
    coefficients: Mapping[str, HydroCoefficients] = field(default_factory=dict)
    differences: Mapping[str, tuple[CoefficientDifference, ...]] = field(default_factory=dict)

    __repr__ = brief_repr

    @property
    def labels(self) -> tuple[str, ...]:
        """Names of the sources."""
        return tuple(source.label for source in self.sources)

    def _repr_html_(self) -> str:
        """Return the tables as HTML, for notebooks."""
        return "\n".join(table._repr_html_() for table in self.tables)
