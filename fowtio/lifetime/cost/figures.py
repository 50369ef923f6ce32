"""Figure of the cost of designs."""

from __future__ import annotations

from collections.abc import Mapping
from itertools import cycle

import numpy as np

from fowtio.report.chart import (
    COLOURS,
    FULL,
    GREY,
    PALE,
    Chart,
    Panel,
    Plot,
    bars,
    category_axis,
    linear_axis,
)


def cost_bars(accounts: Mapping[str, Mapping[str, float]]) -> Chart:
    """Draw the cost of designs as stacked bars with their sums.

    Parameters
    ----------
    accounts : mapping of str to mapping
        Cost of every item [EUR] by its name, of every design by its label.
    """
    x, total, curves = np.arange(len(accounts)), np.zeros(len(accounts)), []
    for name, colour in zip(next(iter(accounts.values())), cycle((*COLOURS, GREY, PALE))):
        cost = 1e-6 * np.array([items[name] for items in accounts.values()])
        curves.append(bars(x, total + cost, 0.65, name, colour, bottom=total))
        total += cost
    sums = [(k, cost + 0.035 * total.max(), f"{cost:.2f}") for k, cost in enumerate(total)]
    plot = Plot(curves=curves, y=linear_axis(total, margin=0.1), height=270, texts=sums)
    panel = Panel(title="Cost [M€]", x=category_axis(list(accounts)), plots=[plot], width=FULL)
    return Chart(panels=[panel], columns=1)
