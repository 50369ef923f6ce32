"""Statistics as Python's users get them: by channel, and shown as a table."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import fields
from html import escape

from fowtio.lazy import pd
from fowtio_model.loads.statistics import ESTIMATES, STATISTIC_KEYS, ChannelStatistics, Statistics

_DIGITS = "{:.4g}".format
_MAX_ROWS = 16  # of a table as text; notebooks show all rows


class ShownAsTable:
    """A result that the console and notebooks show as a table below a heading."""

    def _shown(self) -> tuple[str, pd.DataFrame]:
        raise NotImplementedError

    def __repr__(self) -> str:
        heading, table = self._shown()
        return f"{heading}\n{table.to_string(float_format=_DIGITS, max_rows=_MAX_ROWS)}"

    def _repr_html_(self) -> str:
        heading, table = self._shown()
        return f"<p>{escape(heading)}</p>{table.to_html(float_format=_DIGITS)}"


class StatisticsTable(ShownAsTable, Statistics, Mapping[str, ChannelStatistics]):
    """The statistics of load cases; `statistics["TwrBsMyt"].std` is one of them."""

    __eq__, __hash__ = object.__eq__, object.__hash__

    @classmethod
    def of(cls, statistics: Statistics) -> StatisticsTable:
        """Return the same statistics, to be shown as a table."""
        return cls(**{item.name: getattr(statistics, item.name) for item in fields(statistics)})

    def __len__(self) -> int:
        return len(self.names)

    def _shown(self) -> tuple[str, pd.DataFrame]:
        if self.mean.ndim > 1:
            heading = f"Standard deviations in {len(self.mean)} load cases"
            return heading, pd.DataFrame(self.std.T, pd.Index(self.names, name="channel"))
        main = ["unit", *(STATISTIC_KEYS[name] for name in ESTIMATES)]
        return f"Statistics of {len(self.names)} channels", statistics_frame(self)[main]


def statistics_frame(statistics: Statistics) -> pd.DataFrame:
    """Return the statistics of one load case, with a row for each channel."""
    channels = pd.Index(statistics.names, name="channel")
    return pd.DataFrame({"unit": statistics.units, **statistics.columns()}, channels)
