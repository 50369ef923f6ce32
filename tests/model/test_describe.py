"""Results in an interactive session: one line each, tables in notebooks."""

from dataclasses import dataclass
from pathlib import Path

import numpy as np

import fowtio
from fowtio_model.describe import brief_repr


@dataclass(frozen=True, eq=False)
class Example:
    name: str
    path: Path
    values: np.ndarray
    parts: tuple = ()
    other: object = None

    __repr__ = brief_repr


def test_one_line_for_any_content():
    inner = Example("x" * 1000, Path("a") / "b.dat", np.zeros((400, 7)), tuple(range(1000)))
    outer = Example("short", Path("c"), np.zeros(3), (inner, inner), inner)
    assert repr(outer) == (
        "Example(name='short', path='c', values=<array 3>, parts=<2 Example>, other=<Example>)"
    )
    assert "values=<array 400 x 7>, parts=<1000 int>" in repr(inner)
    assert len(repr(inner)) < 200


def test_results_are_short_and_have_tables(oc4, oc4_loads):
    item = oc4_loads["storm"]
    parts = (
        oc4,
        oc4.model.source.study,
        oc4.model.source.deck,
        oc4.model.hydro,
        oc4.points[0],
        item,
        item.response,
        item.channels,
    )
    for result in parts:
        assert len(repr(result)) < 700, type(result).__name__
        assert "\n" not in repr(result)
    results = fowtio.analyse(oc4.model, oc4.cases[:1])
    assert "Natural periods" in results._repr_html_()
    assert "PtfmPitch" in results[0]._repr_html_()
