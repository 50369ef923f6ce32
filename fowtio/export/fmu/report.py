"""What the command `fmu` prints."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from itertools import groupby

from fowtio.export.fmu.accuracy import FATIGUE_TOLERANCE, TOLERANCE, ChannelError, largest_errors
from fowtio.export.fmu.check import Finding
from fowtio.export.fmu.export import Exported
from fowtio.export.fmu.names import input_name
from fowtio.report.document import Document, Rows
from fowtio.report.table import Table, columns

_WAVES = {"sea": "internal sea", "elevation": "Wave.Elevation", "wave_force": "force inputs"}
_ERRORS = "Error of σ [%:.1f] | Error of time series [%:.1f] | Weighted for fatigue [%:.1f]"


def export_document(exported: Exported, findings: Sequence[Finding] = ()) -> Document:
    """Return the files, inputs and fits of an exported FMU, and the results of its checks."""
    description, result = exported.description, exported.linearised.result
    names = {
        kind: [v.name for v in description.of_kind(kind)]
        for kind in ("input", "output", "parameter", "integer")
    }
    data = {
        "files": exported.files,
        "size_bytes": {v: p.stat().st_size for v, p in exported.files.items()},
        "inputs": names["input"],
        "outputs": names["output"],
        "parameters": names["parameter"] + names["integer"],
        "time_shift": description.time_shift,
        "notes": description.notes,
        "statistics": result.statistics.by_channel(),
        "errors": exported.errors,
        "lead_errors": exported.lead_errors,
        "platforms": exported.platforms,
        "settings": result.settings,
        "checks": findings,
        "units": {
            "time_shift": "s",
            "errors": "fraction; wind_speed in m/s",
            "lead_errors": "as errors",
        },
    }
    checks = [(f.name, f"{f.verdict}: {f.text}") for f in findings]
    return Document(
        title=description.title,
        alerts=exported.alerts,
        summary=[
            Rows("", list(_export_rows(exported))),
            _error_table([e for e in exported.errors if e.excess > 1], "Outputs beyond the limits"),
            _lead_table(exported.lead_errors),
            Rows("Checks", checks),
        ],
        details=[
            Rows("State-space model", list(_fit_rows(exported))),
            _error_table(exported.errors, "Largest errors against fowtio run"),
        ],
        data=data,
        passed=all(f.passed is not False for f in findings)
        and all(e.excess <= 1 for e in exported.errors),
    )


def _percentages(error: ChannelError) -> tuple[float, ...]:
    return 100 * error.std, 100 * error.error, 100 * error.fatigue_error


def _error_table(errors: Sequence[ChannelError], title: str) -> Table | None:
    """Return the largest errors of each channel, and where they occur; the worst comes first."""
    worst: dict[str, ChannelError] = {}
    # `excess` is the error as a multiple of its tolerance.
    for error in sorted(errors, key=lambda e: -e.excess):
        worst.setdefault(error.channel, error)
    rows = [(e.channel, *_percentages(e), e.wind_speed, _WAVES[e.waves]) for e in worst.values()]
    if not rows:
        return None
    headings = columns("Channel", _ERRORS, "At wind speed [m/s:.1f] | With waves from")
    return Table(name="errors", title=title, columns=headings, rows=tuple(rows), whole=True)


def _lead_table(errors: Sequence[ChannelError]) -> Table | None:
    """Return the errors that a chosen lead time leaves in each channel."""
    if not errors:
        return None
    return Table(
        name="lead_errors",
        title="Response to the waves of the load case with this lead time",
        columns=columns("Channel | Input", _ERRORS),
        rows=tuple((e.channel, input_name(e.waves)[0], *_percentages(e)) for e in errors),
    )


def _export_rows(exported: Exported) -> Iterator[tuple[str, str]]:
    """Yield the files, platforms, inputs and accuracy of an export."""
    for version, path in exported.files.items():
        yield f"FMI {version}", f"{path} ({path.stat().st_size / 1e3:.0f} kB)"
    platforms = ", ".join(exported.platforms)
    if "win64" not in exported.platforms:
        with_windows = ",".join([*exported.platforms, "win64"])
        platforms += f"; to add Windows, export with --platform {with_windows}"
    yield "runs on", platforms
    yield "inputs", _short([v.name for v in exported.description.of_kind("input")])
    if "elevation" in exported.linearised.groups:
        yield "lead time", _lead_time(exported)
    if exported.errors:
        yield "accuracy", _accuracy_text(exported)


def _lead_time(exported: Exported) -> str:
    lead_time = exported.description.time_shift
    text = "Supply Wave.Elevation " + (f"{lead_time:g} s ahead" if lead_time else "as it occurs")
    if not exported.lead_errors:
        return f"{text}, or choose another time with --lead-time."
    return f"{text}. This leaves errors of up to {largest_errors(exported.lead_errors)}."


def _accuracy_text(exported: Exported) -> str:
    """Return in words the largest errors of the FMU against `fowtio run`, and their limits."""
    subject = "Without Wave.Elevation, the" if exported.lead_errors else "The"
    fatigue_error = max(e.fatigue_error for e in exported.errors)
    return (
        f"{subject} linear response differs from that of fowtio run by up to "
        f"{largest_errors(exported.errors)}; the limit is {100 * TOLERANCE:g} %. Weighted for "
        f"fatigue, it differs by up to {100 * fatigue_error:.1f} %; the limit is "
        f"{100 * FATIGUE_TOLERANCE:g} %. These are root mean square differences of the time "
        "series, and σ is the standard deviation."
    )


def _fit_rows(exported: Exported) -> Iterator[tuple[str, str]]:
    """Yield the sizes and errors of the fits."""
    linearised = exported.linearised
    bound = linearised.reduction_bound
    reduced = f", reduced; error bound {bound:.2g}" if bound else ""
    yield "states", ", ".join(str(space.order) for space in linearised.spaces) + reduced
    radiation = linearised.reduction.radiation
    blocks = zip(radiation.blocks, radiation.orders, strict=True)
    yield "radiation", "; ".join(f"{' and '.join(b)}: {order} poles" for b, order in blocks)
    _, passive_damping = radiation.min_damping  # before and after passivity was enforced
    yield (
        "radiation fit",
        f"largest error {100 * radiation.largest_error:.2f} % of a pair's peak; "
        f"minimum damping {passive_damping:.1e} of the peak",
    )
    if excitation := linearised.reduction.excitation.get("elevation"):
        yield "excitation", f"{len(excitation.a)} states"


def _short(names: Sequence[str]) -> str:
    """Return the names of variables, with only the first and last component of each load."""
    groups = groupby(names, key=lambda name: re.sub(r"(Force|Moment)[XYZ]$", "", name))
    texts = []
    for _, (first, *others) in groups:
        texts.append(f"{first} ... {others[-1].split('.')[-1]}" if others else first)
    return ", ".join(texts) or "none"
