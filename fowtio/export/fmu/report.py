"""What the command `fmu` prints."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from fowtio.export.fmu.accuracy import FATIGUE_TOLERANCE, TOLERANCE, ChannelError
from fowtio.export.fmu.check import Finding
from fowtio.export.fmu.export import Exported
from fowtio.report.document import Document, Rows
from fowtio.report.quantities import display_unit
from fowtio.report.table import ROW, Table, columns
from model.loads.statistics import Statistics


def export_document(exported: Exported, findings: Sequence[Finding] = ()) -> Document:
    """Return the files, inputs and fits of an exported FMU, and the results of its checks."""
    description, complete = exported.description, exported.linearised.result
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
        "statistics": complete.statistics.by_channel(),
        "errors": exported.errors,
        "settings": complete.settings,
        "checks": findings,
        "units": {"time_shift": "s", "errors": "fraction; wind_speed in m/s"},
    }
    checks = [(f.name, f"{f.verdict}: {f.text}") for f in findings]
    return Document(
        title=description.title,
        alerts=exported.alerts,
        summary=[
            Rows("", list(_export_rows(exported))),
            _error_table(complete.statistics, exported.errors),
            Rows("Checks", checks),
        ],
        data=data,
        passed=all(f.passed is not False for f in findings)
        and all(e.excess <= 1 for e in exported.errors),
    )


def _error_table(found: Statistics, errors: Sequence[ChannelError]) -> Table | None:
    """Return the statistics of the load case, and the largest errors of each channel."""
    worst, rows = {e.channel: e for e in sorted(errors, key=lambda e: e.excess)}, []
    for k, name in enumerate(found.names):
        if (e := worst.get(name)) is not None:
            unit, factor = display_unit(found.units[k])
            values = (factor * float(v[k]) for v in (found.std, found.equivalent))
            percent = (100 * value for value in (e.std, e.error, e.fatigue_error))
            verdict = "pass" if e.excess <= 1 else "fail"
            rows.append((name, unit, *values, *percent, e.wind_speed, e.waves, verdict))
    headings = columns(
        f"Channel | Unit | σ [{ROW}] | DEL [{ROW}] | Δσ [%:.1f] | Error [%:.1f]",
        "Fatigue error [%:.1f] | Wind [m/s:.1f] | Waves | Check",
    )
    note = (
        "σ and DEL are those of fowtio run in the load case. The error is the root mean square of "
        f"the difference between FMU and frequency-domain model, at most {100 * TOLERANCE:g} %, "
        "and the fatigue error the same with the weights of a DEL, at most "
        f"{100 * FATIGUE_TOLERANCE:g} %. They are given for the wind speed and the wave inputs "
        "where they are largest."
    )
    title = "Comparison with fowtio run"
    fails = any(error.excess > 1 for error in errors)
    table = Table(
        name="errors", title=title, columns=headings, rows=tuple(rows), note=note, whole=fails
    )
    return table if rows else None


def _export_rows(exported: Exported) -> Iterator[tuple[str, str]]:
    """Files, states, inputs and fits of an export."""
    linearised, description = exported.linearised, exported.description
    for version, path in exported.files.items():
        yield f"FMI {version}", f"{path} ({path.stat().st_size / 1e3:.0f} kB)"
    bound = linearised.reduction_bound
    reduced = f", reduced; error bound {bound:.2g}" if bound else ""
    yield "states", ", ".join(str(space.order) for space in linearised.spaces) + reduced
    yield "inputs", _short([v.name for v in description.of_kind("input")])
    radiation, excitation = (
        linearised.reduction.radiation,
        linearised.reduction.excitation.get("elevation"),
    )
    blocks = zip(radiation.blocks, radiation.orders, strict=True)
    yield "radiation", "; ".join(f"{' and '.join(b)}: {order} poles" for b, order in blocks)
    yield (
        "radiation fit",
        f"largest error {100 * radiation.largest_error:.2f} % of a pair's peak; "
        f"minimum damping {radiation.min_damping[1]:.1e} of the peak",
    )
    if excitation is not None:
        yield (
            "excitation fit",
            f"{len(excitation.a)} states, delay {excitation.shift:g} s; largest error "
            f"{100 * excitation.worst:.2f} % of a response",
        )
        live = linearised.reduction.excitation["live_elevation"]
        yield (
            "live elevation",
            f"without a lead time, the error of the motions is {100 * live.worst:.0f} % of their σ",
        )


def _short(names: Sequence[str]) -> str:
    """Names of variables, the six components of a force and moment as one."""
    out = []
    for name in names:
        stem, _, axis = name.rpartition("Force")
        if stem and axis == "X":
            out.append(f"{stem}ForceX ... {stem.split('.')[-1]}MomentZ")
        elif not (stem and axis in ("Y", "Z")) and "Moment" not in name:
            out.append(name)
    return ", ".join(out) or "none"
