"""What the command `fmu` prints."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from itertools import groupby

from fowtio.export.fmu.export import Exported
from fowtio.export.fmu.tables import is_tabulated
from fowtio.export.fmu.trials.bench import ChannelError
from fowtio.report.document import Document, Rows
from fowtio.report.table import Table, columns
from fowtio.results.model_tables import sea_label

_COMPONENT = r"(Force|Moment)[XYZ]$|(?<=^Platform\.)(Surge|Sway|Heave|Roll|Pitch|Yaw)"


def export_document(exported: Exported) -> Document:
    """Return the files, inputs and fits of an exported FMU, and the findings of its trials."""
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
        "checks": [{"name": f.name, "passed": f.passed, "text": f.text} for f in exported.findings],
        "units": {
            "time_shift": "s",
            "errors": "fraction; wind_speed in m/s",
            "lead_errors": "as errors",
        },
    }
    trials = [(f.name, f"{f.verdict}: {f.text}") for f in exported.findings]
    if exported.errors and not exported.checked:
        trials.append(
            ("not tried", "--check adds fatigue, and all wind speeds, inputs and commands.")
        )
    return Document(
        title=description.title,
        alerts=exported.alerts,
        summary=[Rows("", list(_export_rows(exported))), Rows("Self-tests", trials)],
        details=[
            Rows("State-space model", list(_fit_rows(exported))),
            _error_table(exported.errors),
        ],
        data=data,
        passed=all(finding.passed is not False for finding in exported.findings),
    )


def _error_table(errors: Sequence[ChannelError]) -> Table | None:
    """Return the largest error of each channel and statistic; the worst comes first."""
    worst: dict[tuple[str, str], ChannelError] = {}
    # `excess` is the error beyond sampling, as a multiple of its tolerance.
    for error in sorted(errors, key=lambda e: -e.excess):
        worst.setdefault((error.channel, error.statistic), error)
    rows = [
        (e.channel, e.statistic, 100 * e.error, 100 * e.standard_error, e.wind_speed, e.source)
        for e in worst.values()
    ]
    if not rows:
        return None
    headings = columns(
        "Channel | Statistic | Error [%:.1f] | Sampling error [%:.1f]",
        "At wind speed [m/s:.1f] | Excited by",
    )
    title = "Errors of the binary against fowtio run"
    return Table(name="errors", title=title, columns=headings, rows=tuple(rows), whole=True)


def _export_rows(exported: Exported) -> Iterator[tuple[str, str]]:
    """Yield the files, platforms, inputs and seas of an export."""
    for version, path in exported.files.items():
        yield f"FMI {version}", f"{path} ({path.stat().st_size / 1e3:.0f} kB)"
    platforms = ", ".join(exported.platforms)
    if "win64" not in exported.platforms:
        with_windows = ",".join([*exported.platforms, "win64"])
        platforms += f"; to add Windows, export with --platform {with_windows}"
    yield "runs on", platforms
    yield "inputs", _short([v.name for v in exported.description.of_kind("input")])
    table = exported.description.tables.sea
    for name, sea in table.by_name.items() if table else ():
        if sea.height:
            change = f"; another {name}.Tp or {name}.Gamma makes it a JONSWAP sea"
            yield name.lower(), sea_label(sea) + (change if is_tabulated(sea) else "")
    lowest, *others = exported.description.wind_speed
    if others:
        yield "wind speeds", f"{lowest:g} to {others[-1]:g} m/s; beyond, Status.InRange is 0"
    if "elevation" in exported.linearised.groups:
        yield "lead time", _lead_time(exported)


def _lead_time(exported: Exported) -> str:
    lead_time = exported.description.time_shift
    when = f"{lead_time:g} s ahead" if lead_time else "as it occurs"
    text = f"For your own waves, supply Wave.Elevation {when}"
    is_chosen = exported.linearised.lead_time is not None
    return f"{text}." if is_chosen else f"{text}, or choose another time with --lead-time."


def _fit_rows(exported: Exported) -> Iterator[tuple[str, str]]:
    """Yield the sizes and errors of the fits."""
    linearised = exported.linearised
    bound = linearised.reduction_bound
    reduced = f", reduced; error bound {bound:.2g}" if bound else ""
    yield "states", ", ".join(str(space.order) for space in linearised.spaces) + reduced
    if (radiation := linearised.reduction.radiation) is None:
        return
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
    """Return the names of variables, with only the first and last component of each vector."""
    groups = groupby(names, key=lambda name: re.sub(_COMPONENT, "", name))
    texts = []
    for _, (first, *others) in groups:
        texts.append(f"{first} ... {others[-1].split('.')[-1]}" if others else first)
    return ", ".join(texts) or "none"
