"""The document of `fowtio tune`."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path

import numpy as np

from fowtio.alerts import WARNING, Alert
from fowtio.analysis.model import Model
from fowtio.atomic import write_file
from fowtio.design.tuning.tune import Trial, Tuning
from fowtio.formats.openfast.discon import with_gains
from fowtio.report.chart import (
    BLUE,
    DASHED,
    GREY,
    HALF,
    INK,
    ORANGE,
    Axis,
    Chart,
    Curve,
    circle,
    line_style,
    linear_axis,
    paths,
    single_panel,
)
from fowtio.report.document import Cover, Document, Figures, Section
from fowtio.report.drawing import Drawing
from fowtio.report.table import Table, columns, damping_cell
from fowtio.results.inputs import input_files, origin
from model.describe import quantity
from model.system.speed_loop import Margins

_MODES = {"surge": "Surge", "pitch": "Pitch", "rotor_speed": "Speed"}
_NYQUIST = Axis(low=-2.2, high=2.2)


@dataclass(frozen=True, kw_only=True)
class LoopAtWind:
    """The speed loop at one wind speed, in the JSON document."""

    wind_speed: float = quantity("m/s")
    stable: bool
    modulus_margin: float = quantity("-")
    modulus_frequency: float = quantity("rad/s")
    gain_margin: float = quantity("-")
    phase_margin: float = quantity("rad")
    critical_gains: list[dict]
    modes: list[dict]


def _loops(trial: Trial) -> Iterator[LoopAtWind]:
    for speed, margins, poles in zip(trial.wind_speeds, trial.margins, trial.poles, strict=True):
        yield LoopAtWind(
            wind_speed=speed,
            stable=bool(margins.stable),
            modulus_margin=margins.modulus[0],
            modulus_frequency=margins.modulus[1],
            gain_margin=margins.gain_margin,
            phase_margin=margins.phase_margin,
            critical_gains=[{"factor": f, "omega": w} for f, w in margins.critical_factors],
            modes=[
                {"name": name, "period_s": 2 * np.pi / omega, "damping_ratio": ratio}
                for name, (omega, ratio) in poles.items()
            ],
        )


def _trial_data(trial: Trial) -> dict:
    return {
        "targets": trial.targets and trial.targets._asdict(),
        "modulus_margin": trial.margin,
        "tower_base_del": trial.fatigue,
        "overspeed": trial.overspeed,
    }


def _margin_table(trials: dict[str, Trial]) -> Table:
    names = [name for name in _MODES if name in trials["Before"].poles[0]]
    rows = []
    for label, trial in trials.items():
        for speed, loop, poles in zip(trial.wind_speeds, trial.margins, trial.poles, strict=True):
            row: list = [label, speed]
            for name in names:
                row += [2 * np.pi / poles[name][0], damping_cell(poles[name][1])]
            classical = loop.gain_margin, np.degrees(loop.phase_margin)
            row += [value if np.isfinite(value) else None for value in classical]
            rows.append((*row, loop.modulus[0]))
    return Table(
        name="margins",
        title="Closed-loop modes and margins in steady wind",
        columns=columns(
            "Gains | Wind [m/s]",
            *(f"{_MODES[name]} period [s:.1f] | {_MODES[name]} damping [%:.1f]" for name in names),
            "Gain margin [-:.2f] | Phase margin [deg:.0f] | Modulus margin [-:.2f]",
        ),
        rows=tuple(rows),
        note="Speed is the mode of the rotor speed. The gain margin is the nearest factor on"
        " PC_GS_KP and PC_GS_KI at which the stability changes. A negative modulus or phase margin"
        " means that the loop is unstable.",
    )


def _response_table(tuning: Tuning, trials: dict[str, Trial]) -> Table | None:
    rows = [
        (
            case.name,
            label,
            (found := trial.statistics[k])["TwrBsMyt"].equivalent_range / 1e6,
            found["RotSpeed"].expected_maximum * 30 / np.pi,
            np.degrees(found["BldPitch1"].std),
            found["GenPwr"].mean / 1e6,
            found["GenPwr"].std / 1e6,
        )
        for k, case in enumerate(tuning.cases)
        for label, trial in trials.items()
    ]
    headings = columns(
        "Load case | Gains | Tower-base DEL [MN m:.2f] | Maximum speed [rpm]",
        "Blade pitch, std [deg:.2f] | Power, mean [MW:.3f] | Power, std [MW:.3f]",
    )
    table = Table(name="responses", title="Responses", columns=headings, rows=tuple(rows))
    return table if rows else None


def _gain_table(trials: dict[str, Trial]) -> Table:
    gains = {label: trial.model.gains for label, trial in trials.items()}
    names = ("PC_GS_KP", "PC_GS_KI", "Fl_Kp", "F_FlCornerFreq")
    return Table(
        name="gains",
        title="First entries of the gains",
        columns=columns("Gains", *names),
        rows=tuple((label, *(f"{g[n][0] + 0:.4g}" for n in names)) for label, g in gains.items()),
    )


def outcome(tuning: Tuning) -> str:
    """Return a sentence on the tuned controller, or on the given one if there is no other."""
    trial = tuning.after or tuning.before
    text = f"The least modulus margin from {min(trial.wind_speeds):g} m/s on is {trial.margin:.2f}"
    if tuning.cases:
        text += f", and the rotor reaches {trial.overspeed:.3f} times its rated speed"
    if trial.targets is None:
        return f"{text}. No trial was better than this controller." if tuning.trials else f"{text}."
    options = " ".join(f"--{name} {value:.3g}" for name, value in trial.targets._asdict().items())
    change = f" The tower-base DEL changes by {trial.fatigue / tuning.before.fatigue - 1:+.1%}."
    return f"Tuned with {options}. {text}.{change if tuning.cases else ''}"


def tuning_alerts(tuning: Tuning) -> Iterator[Alert]:
    """Yield the limits that the final controller misses."""
    trial = tuning.after or tuning.before
    low_margin, too_fast = tuning.shortfalls(trial) > 0
    if low_margin:
        worst = int(np.argmin([margins.modulus[0] for margins in trial.margins]))
        period = 2 * np.pi / trial.margins[worst].modulus[1]
        state = f"has a modulus margin of {trial.margin:.2f}, at a period of {period:.0f} s"
        if trial.margin < 0:
            name, (omega, _) = min(trial.poles[worst].items(), key=lambda mode: mode[1][1])
            state = f"is unstable in {name.replace('_', ' ')}, at {2 * np.pi / omega:.0f} s"
        yield Alert(
            severity=WARNING,
            code="margin",
            message=f"At {trial.wind_speeds[worst]:g} m/s the speed loop {state}. "
            f"The required margin is {tuning.margin:g}.",
            remedy="The margin binds: no trial reaches it. Add damping to the mode of this period."
            if tuning.trials
            else "Lower the gains, or search for them."
            if tuning.cases
            else "There is no drag without a load case above rated wind speed; add one with waves.",
        )
    if too_fast:
        least = min(other.overspeed for other in (trial, *tuning.trials))
        yield Alert(
            severity=WARNING,
            code="overspeed",
            message=f"The rotor is expected to reach {trial.overspeed:.3f} times its rated speed, "
            f"and the limit is {tuning.overspeed:g}.",
            remedy=f"The overspeed binds: the lowest of any trial, whatever its margin, is "
            f"{least:.3f}. Allow more with --overspeed, or require less with --margin."
            if tuning.trials
            else "Raise zeta, or let fowtio tune search for the gains.",
        )


def discon_path(model: Model) -> Path | None:
    """Return ROSCO's input file of a model; None for another controller."""
    path = Path(getattr(model.controller, "source", ""))
    return path if path.is_file() and b"PC_GS_KP" in path.read_bytes() else None


def _poles_chart(trials: dict[str, Trial]) -> Chart:
    panels = []
    for name in (name for name in _MODES if name in trials["Before"].poles[0]):
        values = {label: [poles[name][1] for poles in t.poles] for label, t in trials.items()}
        panels.append(_over_wind(f"{_MODES[name]}, damping ratio [-]", trials, values))
    values = {label: [m.modulus[0] for m in t.margins] for label, t in trials.items()}
    return Chart(panels=[*panels, _over_wind("Modulus margin [-]", trials, values)], columns=2)


def _over_wind(title: str, trials: dict[str, Trial], values: dict[str, list[float]]):
    curves = []
    for (label, trial), colour in zip(trials.items(), (GREY, BLUE), strict=False):
        line = partial(
            Curve, x=np.array(trial.wind_speeds), y=np.array(values[label]), colour=colour
        )
        curves += [line(label=label), line(marker="circle", width=5)]
    return single_panel(title, curves, "Wind speed [m/s]", width=HALF)


def _nyquist_chart(trials: dict[str, Trial], margin: float) -> Chart:
    def curve(number: int, speed: float, margins: Margins) -> Curve:
        gain = margins.gain
        return Curve(x=gain.real, y=gain.imag, label=f"{speed:g} m/s", **line_style(number))

    required = paths([circle(margin) - [1, 0]], colour=INK, label="required margin")
    unit = paths([circle(1.0)], colour=GREY, dash=DASHED, width=1.0)
    x, panels = Axis(low=_NYQUIST.low, high=_NYQUIST.high, label="Real part [-]"), []
    for label, trial in trials.items():
        curves = map(curve, range(len(trial.margins)), trial.wind_speeds, trial.margins)
        title = f"{label}, imaginary part [-]"
        panels.append(
            single_panel(title, [unit, *curves, required], x, _NYQUIST, width=HALF, height=324)
        )
    return Chart(panels=panels)


def _trade_off_chart(tuning: Tuning) -> Chart:
    def markers(trials: list[Trial], label: str, **style) -> Curve:
        overspeed = np.array([trial.overspeed for trial in trials])
        fatigue = np.array([trial.fatigue for trial in trials]) / 1e6
        return replace(
            Curve(x=overspeed, y=fatigue, label=label, marker="circle", width=6), **style
        )

    curves = [
        markers([t for t in tuning.trials if t.margin >= tuning.margin], "margin kept"),
        markers(
            [t for t in tuning.trials if t.margin < tuning.margin], "margin missed", hollow=True
        ),
        markers([tuning.before], "before", colour=GREY, marker="square", width=8),
        markers([tuning.after or tuning.before], "after", colour=ORANGE, marker="diamond", width=9),
    ]
    y = linear_axis(np.concatenate([curve.y for curve in curves]), zero=False)
    curves.append(
        paths(
            [[[tuning.overspeed, y.low], [tuning.overspeed, y.high]]],
            colour=INK,
            dash=DASHED,
            label="limit",
        )
    )
    speeds = np.concatenate([curve.x for curve in curves])
    x = linear_axis(speeds, zero=False, label="Maximum rotor speed over rated speed [-]")
    return Chart(
        panels=[single_panel("Tower-base DEL [MN m]", curves, x, y, width=2 * HALF, height=260)]
    )


def _drawings(tuning: Tuning, trials: dict[str, Trial]) -> Iterator[Drawing]:
    yield Drawing(
        name="poles",
        group="loop",
        title="Damping and margin over the wind speed",
        caption="In steady wind, with the drag of the load case whose wind speed is nearest.",
        figure=_poles_chart(trials),
    )
    yield Drawing(
        name="nyquist",
        group="loop",
        title="Nyquist plot of the loop from blade pitch to generator speed",
        caption="The loop is broken at the PI controller; the floating feedback remains closed.",
        figure=_nyquist_chart(trials, tuning.margin),
    )
    if tuning.trials:
        yield Drawing(
            name="trade_off",
            group="search",
            title="Tower fatigue against overspeed",
            caption="Each point is a trial of the search, analysed in the same wind and waves.",
            figure=_trade_off_chart(tuning),
        )


def tuning_document(tuning: Tuning) -> Document:
    """Return poles, margins and responses before and after, with the tuned DISCON.IN attached."""
    model, after = tuning.before.model, tuning.after
    trials = {"Before": tuning.before}
    attachments, closing = {}, [outcome(tuning)]
    if after is not None and after.gains:
        trials["After"] = after
        if path := discon_path(model):
            attachments["DISCON.IN"] = partial(write_file, content=with_gains(path, after.gains))
            if after.margin > 0:
                closing.append(f"To use the gains, copy the new DISCON.IN over {path}.")
        else:
            closing.append("The controller has no DISCON.IN; --json prints all gains.")
    margins = _margin_table(trials)
    changes = [_response_table(tuning, trials), _gain_table(trials)]
    alerts = list(tuning_alerts(tuning))
    data = {
        label.lower(): _trial_data(t) | {"gains": t.model.gains, "wind_speeds": list(_loops(t))}
        for label, t in trials.items()
    }
    return Document(
        name="tuning",
        title=origin(model)["title"],
        alerts=alerts,
        summary=[margins, changes[0]],
        closing=closing,
        cover=Cover(
            kind="Tuning of the controller",
            origin=input_files(model)[0].name,
            lead=closing[0],
            tables=changes,
            inputs=input_files(model),
        ),
        sections=[
            Section("Stability", [margins, Figures(group="loop")]),
            Section("Search", [Figures(group="search")]),
        ],
        sheets=[("Margins", [margins]), ("Before and after", changes)],
        drawings=partial(_drawings, tuning, trials),
        attachments=attachments,
        data=data
        | {
            "trials": list(map(_trial_data, tuning.trials)),
            "units": {"tower_base_del": "N m", "omega": "rad/s", "corner": "rad/s"},
        },
        passed=not alerts,
    )
