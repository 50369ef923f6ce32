"""A state space as a document: its signals, its errors and Bode plots."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from pathlib import Path

import numpy as np

from fowtio.export.state_space.check import TOLERANCE, ResponseCheck
from fowtio.export.state_space.model import LinearModel, variables
from fowtio.report.document import Block, Cover, Document, Figures, Rows, Section
from fowtio.report.drawing import Drawing
from fowtio.report.table import Column, Table, columns
from fowtio.results.charts import Curves, transfer_chart

_DRAWN = (
    "PtfmSurge",
    "PtfmPitch",
    "RotSpeed",
    "TwrBsMyt",
    "T[1]",
    "PtfmHeave",
    "PtfmRoll",
    "PtfmYaw",
)
_OF_TURBINE = ("TwrBsMyt", "NcIMUTAxs", "RotSpeed", "TwrBsMxt", "NcIMUTAys", "TwrBsMzt")
_PANELS = 6


def state_space_document(model: LinearModel, study: Path) -> Document:
    """Return the report of a checked model, with the MATLAB file as its attachment."""
    check = model.check
    assert check is not None
    facts = [
        ("size", f"{len(model.states)} states, {len(model.outputs)} outputs"),
        ("inputs", ", ".join(model.inputs)),
        ("wave headings", ", ".join(f"{h:g} deg" for h in np.degrees(model.headings)) or "none"),
        ("time advance of the waves", f"{model.time_advance:g} s"),
        ("largest error", f"{100 * check.largest:.1f} % (tolerance {100 * TOLERANCE:g} %)"),
    ]
    overview: list[Block] = [Rows("Size and accuracy", facts), _error_table(check)]
    signals = [
        _signal_table("Inputs", model.inputs, model.input_units, model.u0),
        _signal_table("Outputs", model.outputs, model.output_units, model.y0),
        _signal_table("States", model.states, model.state_units, model.x0),
    ]
    return Document(
        name="state_space",
        title="State-space model",
        alerts=model.alerts,
        cover=Cover(kind="State space", origin=study.name, lead=model.description),
        summary=[model.description, *overview],
        sections=[
            Section("Accuracy", overview),
            Section("Bode plots", [Figures(group="bode")]),
            Section("Signals", signals[:2], fold=signals[2:]),
        ],
        drawings=lambda: _drawings(check),
        attachments={"state_space.mat": model.to_mat},
        data={key: value for key, value in variables(model).items() if key != "alerts"},
        passed=check.passed,
        omits_errors=False,
    )


def _error_table(check: ResponseCheck) -> Table:
    """Return the largest error [%] of each channel (rows) for each input (columns)."""
    errors = zip(check.channels, (100 * check.errors["error"]).tolist(), strict=True)
    low, high = check.omega[[0, -1]] / (2 * np.pi)
    return Table(
        name="errors",
        title="Largest error of each frequency response",
        columns=columns("Channel", *(f"{name.replace('_', ' ')} [%:.1f]" for name in check.inputs)),
        rows=tuple((name, *(None if np.isnan(e) else e for e in row)) for name, row in errors),
        note=f"Complex difference from the frequency-domain model from {low:.2g} to {high:.2g} Hz, "
        "over the response or a tenth of its peak, whichever is larger. No value: not excited.",
    )


def _signal_table(
    title: str, names: Sequence[str], units: Sequence[str], point: np.ndarray
) -> Table:
    heads = (*columns("Name", "Unit"), Column(name="Operating point", scientific=4))
    rows = tuple(zip(names, units, point.tolist(), strict=True))
    return Table(name=title.lower(), title=title, columns=heads, rows=rows)


def _drawings(check: ResponseCheck) -> Iterator[Drawing]:
    """Yield for each input the Bode plots of the main channels that it excites."""
    names, units = tuple(check.channels), tuple(check.channels.values())
    sources = {"Frequency domain": check.reference, "State space": check.exported}
    for k, (name, unit) in enumerate(check.inputs.items()):
        # The error is NaN for a channel that this input does not excite.
        excited = np.array(names)[np.isfinite(check.errors["error"][:, k])]
        curves = [
            Curves(label=label, omega=check.omega, names=names, units=units, values=values[..., k])
            for label, values in sources.items()
        ]
        drawn = _OF_TURBINE if "base_surge" in check.inputs else _DRAWN
        shown = [channel for channel in drawn if channel in excited][:_PANELS]
        if shown:
            yield Drawing(
                name=f"bode_{name}",
                group="bode",
                title=f"Response to {name}",
                caption="Magnitude and phase. Responses to waves include the time advance.",
                figure=transfer_chart(curves, shown, per=unit if unit.isalpha() else f"({unit})"),
            )
