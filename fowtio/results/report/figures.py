"""Figures of a study: transfer functions, spectra, hull coefficients, moorings."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

import numpy as np

from fowtio.analysis.assembly import Assembly
from fowtio.analysis.results import LoadCaseResult
from fowtio.floater.scene_drawing import draw_scene
from fowtio.report.chart import (
    BLUE,
    DASHED,
    GREY,
    HALF,
    INK,
    ORANGE,
    SEABED,
    SKY,
    Axis,
    Chart,
    Curve,
    Panel,
    Plot,
    frequency_axis,
    horizontal_line,
    line_style,
    log_axis,
    single_panel,
)
from fowtio.report.drawing import Drawing
from fowtio.report.quantities import (
    MOTIONS,
    ROTOR_LOADS,
    TOWER_BASE,
    channel_label,
    display_unit,
    panel_label,
    slug,
    squared,
    tension_channels,
    worth_drawing,
)
from fowtio.results.cables import cable_drawing
from fowtio.results.charts import SPECTRUM_DECADES, Curves, transfer_chart
from fowtio.results.labelled import wave_transfers, wind_transfers
from fowtio.results.scene import model_scene
from fowtio.results.tables import conditions_label, has_rotation, has_wind
from model.hydro.coefficients import excitation_at, infinite_added_mass, radiation_at
from model.loads.channels import ChannelResponse
from model.mooring.system import MooringSystem, force_offset_curve, line_profiles

_MAIN = ("PtfmSurge", "PtfmHeave", "PtfmPitch")
_NACELLE = ("NcIMUTAxs", "NcIMUTAys")
_WIND_LOADS = ("PtfmSurge", "PtfmPitch", "PtfmYaw", "TTDspFA", "TwrBsFxt", "TwrBsMyt", "NcIMUTAxs")
_HULL = (("surge", 0), ("heave", 2), ("pitch", 4))
_TOGETHER = 8  # curves in one panel; with more, a figure for every operating point
_PERIODS = 3.0, 35.0  # s, of linear transfer functions


def drawings(assembly: Assembly, loads: Sequence[LoadCaseResult]) -> Iterator[Drawing]:
    """Give all figures of a study, one after the other."""
    tensions = _tensions(loads[0].channels.names)
    for where, transfers in _in_waves(loads):
        yield _linear(where, transfers, (*MOTIONS, "TwrBsMyt", "TwrBsMxt", *tensions))
        yield _logarithmic(where, transfers, MOTIONS, "motions")
        yield _logarithmic(where, transfers, (*TOWER_BASE, *_NACELLE, *tensions), "loads")
    if any(has_wind(item) for item in loads):
        yield _rao_wind(loads)
    for item in loads:
        yield _spectra(item)
    yield draw_scene(model_scene(assembly.model))
    yield _hull(assembly)
    if assembly.model.mooring is not None:
        yield _mooring_layout(assembly, assembly.model.mooring)
        yield _mooring_curve(assembly, assembly.model.mooring)
    if loads[0].cables:
        yield cable_drawing(loads)


def _in_waves(loads: Sequence[LoadCaseResult]) -> list[tuple[str, list[Curves]]]:
    """Return transfer functions from waves, all together or by operating point."""
    together = wave_transfers(loads)
    if len(together) <= _TOGETHER:
        return [("", together)]
    groups: dict[str, list[LoadCaseResult]] = {}
    for item in loads:
        groups.setdefault(item.point.label, []).append(item)
    return [(where, wave_transfers(items)) for where, items in groups.items()]


def _tensions(names: Sequence[str]) -> tuple[str, ...]:
    return tuple(names[k] for k in tension_channels(names))


def _linear(where: str, transfers: Sequence[Curves], channels: Sequence[str]) -> Drawing:
    """Return magnitudes over wave period on linear axes."""
    period = [2 * np.pi / t.omega for t in transfers]
    inside = [(p >= _PERIODS[0]) & (p <= _PERIODS[1]) for p in period]
    even = 2 * np.pi / np.linspace(*_PERIODS)  # the median over these ignores a narrow peak
    size = [
        np.median([np.interp(even, t.omega, h) for h in np.abs(t.values.T)], axis=1)
        for t in transfers
    ]
    panels, x = [], Axis(low=_PERIODS[0], high=_PERIODS[1], label="Period [s]")
    for name in _shown(transfers[0], channels, _largest(transfers, size)):
        curves = [
            Curve(x=p[rows], y=np.abs(t.channel(name)[rows]), label=t.label, **line_style(n))
            for n, (t, p, rows) in enumerate(zip(transfers, period, inside, strict=True))
        ]
        panels.append(single_panel(_title(transfers[0], name, "m"), curves, x))
    return Drawing(
        name=f"rao_period{_suffix(where)}",
        group="rao",
        title=f"Response amplitude operators{_at(where)}",
        caption="Per metre of wave amplitude over the period of the waves, with the drag "
        "linearised for each load case.",
        figure=Chart(panels=panels),
    )


def _logarithmic(
    where: str, transfers: Sequence[Curves], channels: Sequence[str], kind: str
) -> Drawing:
    """Return magnitude and phase of channels per metre of wave amplitude."""
    chart, omitted = _bode(transfers, channels, "m")
    return Drawing(
        name=f"rao_{kind}{_suffix(where)}",
        group="rao",
        title=f"{kind.capitalize()} in waves, magnitude and phase{_at(where)}",
        caption="Per metre of wave amplitude. Vertical lines: natural frequencies, in grey for "
        f"load case {transfers[0].label} and in colour for the motion shown.{omitted}",
        figure=chart,
    )


def _rao_wind(loads: Sequence[LoadCaseResult]) -> Drawing:
    """Return magnitude and phase of motions and loads per m/s of the wind over the rotor."""
    transfers = wind_transfers(loads)
    first = next(item for item in loads if has_wind(item))
    std = dict(zip(first.channels.names, first.statistics.std, strict=True))
    tensions = sorted(_tensions(first.channels.names), key=lambda name: -std[name])
    chart, omitted = _bode(transfers, (*_WIND_LOADS, *tensions[:1]), "(m/s)")
    return Drawing(
        name="rao_wind",
        group="rao",
        title="Motions and loads from wind",
        caption=f"Per m/s of the rotor-effective wind speed.{omitted}",
        figure=chart,
    )


def _at(where: str) -> str:
    return f": {where}" if where else ""


def _suffix(where: str) -> str:
    return f"_{slug(where)}" if where else ""


def _shown(item: Curves | ChannelResponse, channels: Sequence[str], size: np.ndarray) -> list[str]:
    """Return those channels whose size (all c) is worth drawing; surge, heave and pitch if free."""
    wanted = [k for k, name in enumerate(item.names) if name in channels]
    names, units = ([values[k] for k in wanted] for values in (item.names, item.units))
    kept = worth_drawing(names, units, size[wanted])
    return [n for i, n in enumerate(names) if i in kept or (n in _MAIN and size[wanted[i]] > 1e-12)]


def _largest(transfers: Sequence[Curves], sizes: Sequence[np.ndarray]) -> np.ndarray:
    """Return the maximum size (c,) over all load cases of each channel of the first one."""
    named = [
        dict(zip(t.names, size, strict=True)) for t, size in zip(transfers, sizes, strict=True)
    ]
    return np.array([max(row.get(name, 0.0) for row in named) for name in transfers[0].names])


def _title(item: Curves, name: str, per: str) -> str:
    unit = display_unit(item.units[item.names.index(name)])[0]
    return f"{panel_label(name)} [{unit}/{per}]"


def _bode(transfers: Sequence[Curves], channels: Sequence[str], per: str) -> tuple[Chart, str]:
    """Return magnitudes above phases over frequency, and a sentence on omitted channels."""
    first = transfers[0]
    shown = _shown(
        first, channels, _largest(transfers, [np.abs(t.values).max(axis=0) for t in transfers])
    )
    omitted = [channel_label(c).lower() for c in channels if c in first.names and c not in shown]
    note = f" Not drawn, below 2 % of the largest: {', '.join(omitted)}." if omitted else ""
    return transfer_chart(transfers, shown, per=per), note


def _spectra(item: LoadCaseResult) -> Drawing:
    """Return the response spectra of a load case with the parts that waves and wind cause."""
    drive, std, windy = item.response.excitation, item.statistics.std, has_wind(item)
    per_hertz = 2 * np.pi
    hertz = drive.omega / per_hertz
    waves, wind = item.spectra_by_cause
    shown = [("Wave elevation", "m", drive.wave_spectrum.sum(axis=0) * per_hertz, None, None)]
    if windy:
        shown.append(("Wind at the rotor", "m/s", None, drive.wind_spectrum * per_hertz, None))
    names = item.channels.names
    wanted = _shown(item.channels, (*MOTIONS, *_NACELLE, *TOWER_BASE, *_tensions(names)), std)
    if windy := windy or has_rotation(item):
        wanted += _shown(item.channels, ROTOR_LOADS, std)
    for k in map(names.index, wanted):
        unit, factor = display_unit(item.channels.units[k])
        scale = factor**2 * per_hertz
        from_wind = wind[:, k] * scale if windy else None
        label = panel_label(names[k])
        shown.append((label, unit, waves[:, k] * scale, from_wind, std[k] * factor))
    x = _content(hertz, shown)
    return Drawing(
        name=f"spectra_{slug(item.case.name)}",
        group=f"spectra {item.case.name}",
        title=f"Response spectra: {item.case.name}",
        caption=f"{conditions_label(item.case)}. One-sided spectra; σ is the standard deviation.",
        figure=Chart(panels=[_spectrum(x, hertz, *panel) for panel in shown]),
    )


def _content(hertz: np.ndarray, shown: Sequence[tuple]) -> Axis:
    """Return the axis of those frequencies at which the spectra of panels are not negligible."""
    inside = np.zeros(len(hertz), dtype=bool)
    for _, _, *parts, _ in shown:
        total = np.sum([p for p in parts if p is not None], axis=0)
        inside |= total > total.max() * 10**-SPECTRUM_DECADES
    drawn = hertz[inside] if np.any(inside) else hertz
    return frequency_axis(max(drawn[0] * 0.8, hertz[0]), min(drawn[-1] * 1.1, hertz[-1]))


def _spectrum(
    x: Axis,
    hertz: np.ndarray,
    label: str,
    unit: str,
    waves: np.ndarray | None,
    wind: np.ndarray | None,
    std: float | None,
) -> Panel:
    """Return one spectrum with its two parts."""
    causes = [(waves, BLUE, "from waves"), (wind, ORANGE, "from wind and rotation")]
    parts = [(psd, colour, name) for psd, colour, name in causes if psd is not None and psd.any()]
    total = np.sum([values for values, _, _ in parts], axis=0)
    curves = [
        Curve(x=hertz, y=values, colour=colour, label=name, width=1.3)
        for values, colour, name in parts
    ]
    if len(parts) == 2:
        curves.insert(0, Curve(x=hertz, y=total, colour=GREY, label="total", width=3.6))
    note = "" if std is None else f"σ = {std:.3g} {unit}"
    plot = Plot(curves=curves, y=log_axis(total, SPECTRUM_DECADES, headroom=20), note=note)
    return Panel(title=f"{label} [{squared(unit)}/Hz]", x=x, plots=[plot])


def _hull(assembly: Assembly) -> Drawing:
    """Return added mass, radiation damping and excitation of the hull in surge, heave and pitch."""
    hydro = assembly.model.hydro
    omega = np.linspace(hydro.omega[0], min(hydro.omega[-1], 2 * np.pi * 0.35), 400)
    hertz = omega / (2 * np.pi)
    added, damping = radiation_at(hydro, omega)
    infinite = infinite_added_mass(hydro)
    headings = sorted(
        {float(s.sea.heading) for s in assembly.cases if s.sea.kind != "still"} or {0.0}
    )
    force = np.abs(excitation_at(hydro, omega, np.array(headings)))
    x = Axis(low=0.0, high=hertz[-1], label="Frequency [Hz]")
    rows: list[list[Panel]] = [[], [], []]
    for dof, k in _HULL:
        units, scale, force_scale = ("t", "kN s/m", "kN/m"), 1e-3, 1e-3
        if dof == "pitch":
            units, scale, force_scale = ("10⁶ t m²", "GN m s", "MN m/m"), 1e-9, 1e-6
        limit = np.full(len(hertz), infinite[k, k] * scale)
        contents = (
            [
                Curve(x=hertz, y=added[:, k, k] * scale, colour=INK),
                Curve(x=hertz, y=limit, colour=GREY, dash=DASHED, label="infinite frequency"),
            ],
            [Curve(x=hertz, y=damping[:, k, k] * scale, colour=INK)],
            [
                Curve(
                    x=hertz,
                    y=f[:, k] * force_scale,
                    label=f"waves {np.degrees(h):g}°",
                    **line_style(n),
                )
                for n, (f, h) in enumerate(zip(force, headings, strict=True))
            ],
        )
        titles = ("added mass", "radiation damping", "excitation")
        for row, curves, title, unit in zip(rows, contents, titles, units, strict=True):
            row.append(single_panel(f"{dof.capitalize()} {title} [{unit}]", curves, x))
    return Drawing(
        name="hull",
        group="hull",
        title="Hull: added mass, radiation damping, excitation",
        caption="About the reference point. Excitation per metre of wave amplitude.",
        figure=Chart(panels=[panel for row in rows for panel in row], columns=3),
    )


def _mooring_layout(assembly: Assembly, system: MooringSystem) -> Drawing:
    """Return the moorings from the side and from above at every mean offset."""
    size = 240.0
    curves: dict[int, list[Curve]] = {1: [], 2: []}  # by the coordinate upwards
    labels = list(dict.fromkeys(point.label for point in assembly.points))
    for point, state in zip(assembly.points, assembly.mooring_states, strict=True):
        n = labels.index(point.label)
        label, style = point.label, line_style(n)
        position = state.offset[:3]
        for k, drawn in curves.items():
            for line, shape in enumerate(line_profiles(system, state)[0]):
                drawn.append(Curve(x=shape[:, 0], y=shape[:, k], label=label, width=1.3, **style))
                if system.point_kind[system.end_b[line]] == "vessel":
                    ends = np.stack([shape[-1], position])
                    drawn.append(Curve(x=ends[:, 0], y=ends[:, k], width=0.7, **style))
            drawn.append(
                Curve(
                    x=position[:1],
                    y=position[k : k + 1],
                    width=5,
                    marker="square",
                    colour=style["colour"],
                )
            )
    across = np.concatenate([c.x for c in curves[1]])
    up = np.concatenate([c.y for c in curves[1]])
    middle, half = (
        (across.min() + across.max()) / 2,
        0.54 * max(np.ptp(across), np.ptp(up) * HALF / size),
    )
    x = Axis(low=middle - half, high=middle + half, label="x [m]")
    along = np.linspace(x.low, x.high, 101)
    floor = -system.depth_at(np.outer(along, [1, 0, 0]))  # at y = 0
    seabed, depth = replace(horizontal_line(x, 0.0, SEABED), x=along, y=floor), -floor.min()
    side = [horizontal_line(x, 0.0, SKY), seabed, *curves[2]]
    centre = (up.min() + up.max()) / 2
    reach = half * size / HALF
    views = (
        ("From the side, z [m], enlarged", side, Axis(low=-1.08 * depth, high=0.15 * depth)),
        ("From above, y [m]", curves[1], Axis(low=centre - reach, high=centre + reach)),
    )
    width = HALF + 48  # with the margins, so that the plan view is to scale
    panels = [single_panel(title, c, x, y, width=width, height=size) for title, c, y in views]
    return Drawing(
        name="moorings",
        group="moorings",
        title="Moorings at the mean offsets",
        caption=(
            "Mooring lines at the mean offset of each operating point. Thin lines connect the"
            " fairleads with the reference point."
        ),
        figure=Chart(panels=panels, columns=2),
    )


def _mooring_curve(assembly: Assembly, system: MooringSystem) -> Drawing:
    """Return the restoring force and the tensions of the moorings against horizontal offsets."""
    mean_offsets = [state.offset for state in assembly.mooring_states]
    forces, tensions = [], []
    for name, heading, colour in (("x", 0.0, BLUE), ("y", np.pi / 2, ORANGE)):
        offsets, force, state = force_offset_curve(system, heading, mean_offsets)
        forces.append(Curve(x=offsets, y=force * 1e-3, colour=colour, label=f"force along {name}"))
        for k, line in enumerate(system.line_names if name == "x" else ()):
            tension = state.fairlead_tension[:, k] * 1e-3
            tensions.append(Curve(x=offsets, y=tension, label=f"line {line}", **line_style(k + 2)))
    labels = list(dict.fromkeys(point.label for point in assembly.points))
    for point, state in zip(assembly.points, assembly.mooring_states, strict=True):
        n = labels.index(point.label)
        at = state.offset[:1], -state.force[:1] * 1e-3
        label = f"mean at {point.label}"
        dot = Curve(
            x=at[0], y=at[1], colour=(INK, GREY)[n % 2], marker="square", width=6, label=label
        )
        forces.append(dot)
    panels = [
        single_panel(title, curves, "Offset [m]", width=HALF + 48, height=170)
        for title, curves in (("Restoring force [kN]", forces), ("Line tension [kN]", tensions))
    ]
    return Drawing(
        name="mooring_curve",
        group="moorings",
        title="Moorings: force and tension against offset",
        caption=(
            "The platform is displaced horizontally without rotation. The tensions are those for"
            " an offset along x."
        ),
        figure=Chart(panels=panels, columns=2),
    )
