"""The ticks of a chart in Matplotlib."""

from __future__ import annotations

from dataclasses import replace

from fowtio.lazy import mpl
from fowtio.report.chart import Axis


class Ticks(mpl.ticker.Locator):
    """The ticks of a chart's axis, which follow the limits if a user changes them."""

    def __init__(
        self, target: mpl.axis.Axis, source: Axis, count: int, length: float | None
    ) -> None:
        self._target, self._source, self._count, self._length = target, source, count, length

    def _ticks(self) -> dict[float, str]:
        low, high = sorted(self._target.get_view_interval())
        log = self._target.get_scale() == "log"
        shown = replace(self._source, low=low, high=high, log=log)
        return dict(shown.ticks(self._count, self._length))

    def __call__(self) -> list[float]:
        """Return the positions of the ticks in the visible range."""
        return list(self._ticks())

    def text(self, value: float, position: int | None) -> str:
        """Return the label of a tick."""
        return self._ticks().get(value, f"{value:g}")
