"""Sources beside each other: states that belong together, natural periods, differences."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

import numpy as np

from fowtio.alerts import WARNING, Alert
from fowtio.errors import ModelError
from fowtio.progress import accepts_progress
from fowtio.report.quantities import unique_labels
from fowtio.results.labelled import Plots
from fowtio.validation.compare.sources import Side, Source, read_source
from model.describe import brief_repr

_CONDITIONS = (  # name, unit, largest relative and absolute difference without an alert
    ("wave_height", "significant wave height", "m", 0.05, 0.05),
    ("wave_period", "energy period", "s", 0.05, 0.2),
    ("wind_speed", "mean wind", "m/s", 0.05, 0.2),
)


@dataclass(frozen=True, eq=False, kw_only=True)
class StateComparison:
    """The sources in one state.

    Attributes
    ----------
    sides : tuple of Side
        One for every source.
    """

    name: str
    sides: tuple[Side, ...]

    __repr__ = brief_repr

    @property
    def plot(self) -> Plots:
        """Figures with a line for each source: `plot.rao()` and `plot.spectrum()`."""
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
    sources : tuple of Source
        The first one is the reference of differences.
    alerts : tuple of Alert
        Where the conditions of the sources differ.
    """

    sources: tuple[Source, ...]
    states: tuple[StateComparison, ...]
    alerts: tuple[Alert, ...]

    __repr__ = brief_repr

    @property
    def labels(self) -> tuple[str, ...]:
        """Names of the sources."""
        return tuple(source.label for source in self.sources)

    def _repr_html_(self) -> str:
        """Return natural periods and statistics as HTML, for notebooks."""
        from fowtio.validation.compare.output import all_tables

        return "\n".join(table._repr_html_() for table in all_tables(self))


@accepts_progress
def compare(
    paths: Sequence[str | Path], *, state: str | None = None, discard: float | None = None
) -> Comparison:
    """Compare studies, decks, results, time series and spectra of other programs.

    Parameters
    ----------
    paths : sequence of path
        At least two, as `read_source` takes them; the first one is the reference.
    state : str, optional
        Compare this state only. By default all states whose names the studies share; beside a time
        series or RAFT's spectra, the state with the most similar sea and wind.
    discard : float, optional
        Start of time series that is left out [s].

    Raises
    ------
    FowtioError
        A source cannot be read, or does not have the state.
    """
    if len(paths) < 2:
        raise ModelError("a comparison needs at least two studies or files")
    labels = unique_labels(paths)
    sources = tuple(
        read_source(path, label, discard=discard) for path, label in zip(paths, labels, strict=True)
    )
    states = tuple(_states(sources, state))
    return Comparison(sources=sources, states=states, alerts=tuple(_alerts(sources, states)))


def _states(sources: Sequence[Source], wanted: str | None) -> list[StateComparison]:
    """Return the states that belong together."""
    named = [s for s in sources if s.named_states]
    shared = [
        side.state
        for side in (named[0].sides if named else ())
        if all(side.state in {other.state for other in s.sides} for s in named)
    ]
    if wanted is not None:
        for source in named:
            names = [side.state for side in source.sides]
            if wanted not in names:
                raise ModelError(
                    f"{source.path}: no state {wanted!r}; there are {', '.join(names)}"
                )
        shared = [wanted]
    elif len(named) < len(sources) or not shared:
        record = next((s for s in sources if not s.named_states), sources[0]).sides[0]
        sides = tuple(min(s.sides, key=lambda side: _distance(side, record)) for s in sources)
        name = ", ".join(dict.fromkeys(s.state for s in sides))
        return [StateComparison(name=name, sides=sides)]
    return [
        StateComparison(
            name=name,
            sides=tuple(
                next((side for side in s.sides if side.state == name), s.sides[0]) for s in sources
            ),
        )
        for name in shared
    ]


def _distance(side: Side, other: Side) -> float:
    """Return how much two states differ in sea and wind."""
    out = 0.0
    for name, *_ in _CONDITIONS:
        a, b = getattr(side, name), getattr(other, name)
        if a is not None and b is not None:
            out += abs(a - b) / max(abs(a), abs(b), 1.0)
    return out


def _alerts(sources: Sequence[Source], states: Sequence[StateComparison]) -> list[Alert]:
    """Return an alert for every state in which the sources have different seas or winds."""
    out = []
    for state in states:
        texts = []
        for name, text, unit, relative, absolute in _CONDITIONS:
            values = [getattr(side, name) for side in state.sides]
            known = [v for v in values if v is not None]
            if known and np.ptp(known) > max(absolute, relative * max(known)):
                shown = ", ".join(
                    f"{source.label} {value:.3g}"
                    for source, value in zip(sources, values, strict=True)
                    if value is not None
                )
                texts.append(f"{text} [{unit}]: {shown}")
        if texts:
            message = f"{state.name}: the conditions differ. {'; '.join(texts)}."
            remedy = "Differences of the results contain those of sea and wind."
            out.append(
                Alert(severity=WARNING, code="conditions_differ", message=message, remedy=remedy)
            )
    return out
