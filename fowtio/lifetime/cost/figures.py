"""Figure of the cost of designs."""

from __future__ import annotations

from collections.abc import Mapping

import numpy as np
from matplotlib.figure import Figure

from fowtio.report.chart import COLOURS, GREY
from fowtio.report.style import grid, legend


def cost_bars(accounts: Mapping[str, Mapping[str, float]]) -> Figure:
    """Draw the cost of designs as stacked bars with their sums.

    Parameters
    ----------
    accounts : mapping of str to mapping
        Cost of every item [EUR] by its name, of every design by its label.
    """
    figure, axes = grid(1, 1, width=9.0, height=3.0, top=0.75)
    ax, x, base = axes[0, 0], np.arange(len(accounts)), np.zeros(len(accounts))
    handles = {}
    for name, colour in zip(next(iter(accounts.values())), (*COLOURS, GREY), strict=False):
        cost = 1e-6 * np.array([items[name] for items in accounts.values()])
        handles[name] = ax.bar(x, cost, 0.65, bottom=base, color=colour, lw=0)
        base += cost
    for place, total in zip(x, base, strict=True):
        above = total + 0.01 * base.max()
        ax.text(place, above, f"{total:.2f}", ha="center", va="bottom", fontsize=8)
    ax.set_xticks(x, list(accounts))
    ax.set(ylabel="Cost [M€]", ylim=(0, 1.1 * base.max()), xlim=(-0.6, len(accounts) - 0.4))
    ax.grid(axis="x", visible=False)
    legend(figure, list(handles.values()), list(handles), columns=3)
    return figure
