"""The document of `fowtio tune`."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

import numpy as np
from numpy.typing import ArrayLike

from fowtio.alerts import WARNING, Alert
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.wind import turbulence_intensity
from fowtio.atomic import write_file
from fowtio.design.tuning.evaluator import discon_path
from fowtio.design.tuning.trial import Trial, Tuning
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
    Panel,
    circle,
    line_style,
    linear_axis,
    paths,
    single_panel,
)
from fowtio.report.document import Cover, Document, Figures, Section
from fowtio.report.drawing import Drawing
from fowtio.report.table import Table, columns, damping_cell
from fowtio.results.checks.rotor import substitute_alerts
from fowtio.results.inputs import origin, provenance_of
from fowtio_model.describe import quantity
from fowtio_model.loads.statistics import Statistics
from fowtio_model.system.speed_loop import Margins

_MODES = {"surge": "Surge", "pitch": "Pitch", "rotor_speed": "Speed"}
_SCHEDULES = {"PC_GS_KP": "s", "PC_GS_KI": "-"}  # with their units
_FEEDBACK = ("Fl_Kp", "F_FlCornerFreq")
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
    """Yield the margins and the closed-loop modes of a trial at each of its wind speeds."""
    for speed, margins, poles in zip(trial.wind_speeds, trial.margins, trial.poles, strict=True):
        modulus_margin, modulus_frequency = margins.modulus
        yield LoopAtWind(
            wind_speed=speed,
            stable=bool(margins.stable),
            modulus_margin=modulus_margin,
            modulus_frequency=modulus_frequency,
            gain_margin=margins.gain_margin,
            phase_margin=margins.phase_margin,
            critical_gains=[{"factor": f, "omega": w} for f, w in margins.critical_factors],
            modes=[
                {"name": name, "period_s": 2 * np.pi / omega, "damping_ratio": ratio}
                for name, (omega, ratio) in poles.items()
            ],
        )


def _by_wind_speed(trial: Trial) -> list[LoadCase]:
    return sorted(trial.responses, key=lambda case: case.wind_speed)


def _trial_data(trial: Trial) -> dict:
    """Return the targets and the main results of a trial, for the JSON document."""
    return {
        "targets": trial.targets and trial.targets._asdict(),
        "modulus_margin": trial.margin,
        "tower_base_del": trial.fatigue,
        "overspeed": trial.overspeed,
        "load_cases": [
            {"name": c.name, "wind_speed": c.wind_speed, "overspeed": trial.overspeed_in(c)}
            for c in _by_wind_speed(trial)
        ],
    }


def _margin_table(trials: dict[str, Trial]) -> Table:
    """Return the closed-loop modes and margins, with a row for each trial and wind speed."""
    names = [name for name in _MODES if all(name in t.poles[0] for t in trials.values())]
    rows = []
    for label, trial in trials.items():
        for speed, loop, poles in zip(trial.wind_speeds, trial.margins, trial.poles, strict=True):
            row: list = [label, speed]
            for name in names:
                omega, damping_ratio = poles[name]
                row += [2 * np.pi / omega, damping_cell(damping_ratio)]
            classical = loop.gain_margin, np.degrees(loop.phase_margin)
            row += [value if np.isfinite(value) else None for value in classical]
            modulus_margin, _ = loop.modulus
            rows.append((*row, modulus_margin))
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
        " means that the loop is unstable. The damping contains the drag of the hull in the load"
        " case with the nearest wind speed, but not the drag of the lines. An exported state space"
        " has both, for its own load case.",
        whole=True,
    )


def _response_cells(trial: Trial, case: LoadCase) -> tuple[float | None, ...]:
    """Return the cells of a load case in the table of responses.

    They are the fore-aft tower-base DEL [MN m], the maximum rotor speed [rpm], σ of the blade pitch
    [deg], and mean and σ of the power [MW].
    """
    statistics = trial.responses[case]
    if isinstance(statistics, str):  # the reason why there is no solution
        return (None,) * 5
    return (
        statistics[trial.model.base_moment_channels[0]].equivalent_range / 1e6,
        statistics["RotSpeed"].expected_maximum * 30 / np.pi,
        np.degrees(statistics["BldPitch1"].std),
        statistics["GenPwr"].mean / 1e6,
        statistics["GenPwr"].std / 1e6,
    )


def _response_table(tuning: Tuning, trials: dict[str, Trial]) -> Table:
    """Return the responses, with a row for each load case and trial."""
    rows = []
    for case in _by_wind_speed(tuning.before):
        intensity = turbulence_intensity(case, tuning.model.options)
        conditions = case.name, 100 * intensity, case.wave_height
        for label, trial in trials.items():
            rows.append((*conditions, label, *_response_cells(trial, case)))
    return Table(
        name="responses",
        title="Responses",
        columns=columns(
            "Load case | Turbulence [%:.1f] | Hs [m:.1f] | Gains",
            "Tower-base DEL [MN m:.2f] | Maximum speed [rpm]",
            "Blade pitch, std [deg:.2f] | Power, mean [MW:.3f] | Power, std [MW:.3f]",
        ),
        rows=tuple(rows),
        note="The overspeed is limited in all of these load cases. The combined DEL is that of "
        f"{' and '.join(case.name for case in tuning.cases)}.",
    )


def _gain_table(trials: dict[str, Trial]) -> Table:
    """Return the ends of the gain schedules and the floating feedback of each trial."""
    rows = []
    for label, trial in trials.items():
        gains = trial.model.gains
        schedules = [f"{gains[name][0]:.4g} to {gains[name][-1]:.4g}" for name in _SCHEDULES]
        feedback = [f"{gains[name][0]:z.4g}" for name in _FEEDBACK]
        rows.append((label, *schedules, *feedback))
    headings = columns("Gains", *_SCHEDULES, *_FEEDBACK)
    return Table(name="gains", title="Gains", columns=headings, rows=tuple(rows))


def _wind_range(speeds: Sequence[float]) -> str:
    low, high = min(speeds), max(speeds)
    return f"from {low:g} to {high:g} m/s" if low < high else f"at {low:g} m/s"


def _rotor_speed(trial: Trial) -> str:
    if np.isinf(trial.overspeed):
        return "the rotor speed is not known, because a load case has no solution"
    return f"the rotor reaches {trial.overspeed:.3f} times its rated speed"


def outcome(tuning: Tuning) -> str:
    """Return sentences on the tuned controller, or on the given one if there is no other."""
    trial = tuning.after or tuning.before
    winds = [case.wind_speed for case in trial.responses]
    text = (
        f"The least modulus margin {_wind_range(trial.wind_speeds)} is {trial.margin:.2f}, "
        f"and {_wind_range(winds)} {_rotor_speed(trial)}."
    )
    if trial.targets is None:  # the controller as it was given
        return f"{text} No trial was better than this controller." if tuning.after else text
    targets = trial.targets._asdict().items()
    options = " ".join(f"--{name.replace('_', '-')} {value:.3g}" for name, value in targets)
    if np.isfinite([trial.fatigue, tuning.before.fatigue]).all():
        percent = 100 * (trial.fatigue / tuning.before.fatigue - 1)
        effect = "raises" if percent > 0 else "lowers"
        text = f"The tuning {effect} the tower-base DEL by {abs(percent):.1f} %. {text}"
    text += f" The given controller has a margin of {tuning.before.margin:.2f}."
    text += _power_change(tuning)
    return f"{text} The tuned gains follow from the options {options}."


def _power_change(tuning: Tuning) -> str:
    """Return a sentence on any clear rise of σ of the power, which the search does not limit."""
    assert tuning.after is not None
    pairs = [
        (case, before["GenPwr"].std / 1e6, after["GenPwr"].std / 1e6)
        for case, before in tuning.before.responses.items()
        if isinstance(before, Statistics)
        and isinstance(after := tuning.after.responses[case], Statistics)
    ]
    if not (rising := [pair for pair in pairs if pair[2] > 1.1 * pair[1] + 0.01]):
        return ""
    case, old, new = max(rising, key=lambda pair: pair[2] - pair[1])
    return (
        f" The standard deviation of the power rises most at {case.wind_speed:g} m/s, from"
        f" {old:.2f} to {new:.2f} MW."
    )


def tuning_alerts(tuning: Tuning) -> Iterator[Alert]:
    """Yield warnings if the final controller misses a limit, or PC_GS_KP changes its sign."""
    trial = tuning.after or tuning.before
    low_margin, too_fast = tuning.shortfalls(trial) > 0
    if low_margin:
        yield Alert(
            severity=WARNING,
            code="margin",
            message=f"The controller is too close to instability. {_least_stable_loop(trial)} The"
            f" required margin is {tuning.margin:g}.",
            remedy="No gains of the search reach it. Add damping to the mode of this period."
            if tuning.trials
            else "Lower the gains, or search for them.",
        )

    # A load case without a solution has the reason in place of its statistics.
    failure = trial.responses[trial.fastest_case]
    if isinstance(failure, str):
        message = f"The limit of the rotor speed could not be checked: {failure}"
        yield Alert(severity=WARNING, code="overspeed", message=message)
    elif too_fast:
        least = min(other.overspeed for other in (trial, *tuning.trials))
        yield Alert(
            severity=WARNING,
            code="overspeed",
            message=f"The rotor is too fast. At {trial.fastest_case.wind_speed:g} m/s"
            f" {_rotor_speed(trial)}, "
            f"and the limit is {tuning.overspeed:g}.",
            remedy=f"The lowest overspeed of all gains that were tried, whatever their margin, is "
            f"{least:.3f}. Allow more with --overspeed, or require less with --margin."
            if tuning.trials
            else "Raise zeta, or let fowtio tune search for the gains.",
        )

    # In ROSCO's convention, the proportional gain is normally negative.
    if trial.gains and (is_reversed := trial.gains["PC_GS_KP"] > 0).any():
        angle = np.degrees(trial.model.gains["PC_GS_angles"][is_reversed][0])
        yield Alert(
            severity=WARNING,
            code="gain_sign",
            message=f"Above a blade pitch of {angle:.1f}°, the controller first lowers the pitch"
            " when the rotor accelerates, because the gain PC_GS_KP changes its sign there.",
            remedy="Raise zeta, or let fowtio tune search for the gains.",
        )


def _least_stable_loop(trial: Trial) -> str:
    """Return a sentence on the speed loop at the wind speed with the lowest modulus margin."""
    moduli = [margins.modulus for margins in trial.margins]  # (margin, its frequency [rad/s])
    worst = int(np.argmin([margin for margin, _ in moduli]))
    loop = f"At {trial.wind_speeds[worst]:g} m/s the speed loop"
    if trial.margin < 0:
        poles = trial.poles[worst]
        damping_ratios = {mode: ratio for mode, (_, ratio) in poles.items()}
        name = min(damping_ratios, key=lambda mode: damping_ratios[mode])
        omega, _ = poles[name]
        return f"{loop} is unstable in {name.replace('_', ' ')}, at {2 * np.pi / omega:.0f} s."
    _, critical_omega = moduli[worst]
    period = 2 * np.pi / critical_omega
    return f"{loop} has a modulus margin of {trial.margin:.2f}, at a period of {period:.0f} s."


def _schedule_chart(trials: dict[str, Trial]) -> Chart:
    """Return the proportional and the integral gain of each trial over the blade pitch."""
    panels = []
    for name, unit in _SCHEDULES.items():
        curves = []
        for label, trial in trials.items():
            gains = trial.model.gains
            curves += _marked_line(label, np.degrees(gains["PC_GS_angles"]), gains[name])
        panels.append(single_panel(f"{name} [{unit}]", curves, "Blade pitch [deg]", width=HALF))
    return Chart(panels=panels, columns=2)


def _overspeed_chart(tuning: Tuning, trials: dict[str, Trial]) -> Chart:
    """Return the overspeed of each trial over the wind speed, with gaps for unsolved load cases."""
    cases = _by_wind_speed(tuning.before)
    winds = [case.wind_speed for case in cases]
    limit = [[winds[0], tuning.overspeed], [winds[-1], tuning.overspeed]]
    curves = [paths([limit], colour=INK, dash=DASHED, label="limit")]
    for label, trial in trials.items():
        ratios = np.array([trial.overspeed_in(case) for case in cases])
        curves += _marked_line(label, winds, np.where(np.isinf(ratios), np.nan, ratios))
    y = linear_axis(np.concatenate([curve.y for curve in curves]), zero=False)
    title = "Maximum rotor speed over rated speed [-]"
    return Chart(panels=[single_panel(title, curves, "Wind speed [m/s]", y, width=2 * HALF)])


def _marked_line(label: str, x: ArrayLike, y: ArrayLike) -> list[Curve]:
    colour = GREY if label == "Before" else BLUE
    line = Curve(x=np.array(x), y=np.array(y), colour=colour)
    return [replace(line, label=label), replace(line, marker="circle", width=5)]


def _poles_chart(trials: dict[str, Trial]) -> Chart:
    """Return the damping ratio of each mode, and the modulus margin, over the wind speed."""
    panels = []
    for name in (name for name in _MODES if name in trials["Before"].poles[0]):
        # A pole is (frequency, damping ratio), and `modulus` below is (margin, frequency).
        values = {label: [poles[name][1] for poles in t.poles] for label, t in trials.items()}
        panels.append(_over_wind(f"{_MODES[name]}, damping ratio [-]", trials, values))
    values = {label: [m.modulus[0] for m in t.margins] for label, t in trials.items()}
    return Chart(panels=[*panels, _over_wind("Modulus margin [-]", trials, values)], columns=2)


def _over_wind(title: str, trials: dict[str, Trial], values: dict[str, list[float]]) -> Panel:
    curves = []
    for label, trial in trials.items():
        curves += _marked_line(label, trial.wind_speeds, values[label])
    return single_panel(title, curves, "Wind speed [m/s]", width=HALF)


def _nyquist_chart(trials: dict[str, Trial], margin: float) -> Chart:
    """Return a Nyquist plot of each trial, with a circle of the required `margin` about -1."""

    def curve(number: int, speed: float, margins: Margins) -> Curve:
        gain = margins.gain
        return Curve(x=gain.real, y=gain.imag, label=f"{speed:g} m/s", **line_style(number))

    required = paths([circle(margin) - [1, 0]], colour=INK, label="required margin")
    unit_circle = paths([circle(1.0)], colour=GREY, dash=DASHED, width=1.0)
    x = Axis(low=_NYQUIST.low, high=_NYQUIST.high, label="Real part [-]")
    panels = []
    for label, trial in trials.items():
        curves = map(
            curve, range(len(trial.margins)), trial.wind_speeds, trial.margins, strict=True
        )
        title = f"{label}, imaginary part [-]"
        panels.append(
            single_panel(
                title, [unit_circle, *curves, required], x, _NYQUIST, width=HALF, height=324
            )
        )
    return Chart(panels=panels)


def _trade_off_chart(tuning: Tuning) -> Chart:
    """Return the tower-base DEL of all solved trials over their overspeed, with its limit."""

    def markers(trials: list[Trial], label: str, **style: Any) -> Curve:
        trials = [trial for trial in trials if np.isfinite(trial.overspeed)]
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
    """Yield the figures of the report; `trials` are the controllers to compare, by label."""
    yield Drawing(
        name="schedules",
        group="gains",
        title="Gain schedules of the blade pitch controller",
        caption="The gains have the signs and units of ROSCO's input file.",
        figure=_schedule_chart(trials),
    )
    yield Drawing(
        name="overspeed",
        group="gains",
        title="Overspeed over the wind speed",
        caption="The expected maximum in each load case of the table of responses.",
        figure=_overspeed_chart(tuning, trials),
    )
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
    alerts = list(tuning_alerts(tuning))
    attachments = {}
    closing = [outcome(tuning)]
    if after is not None and after.gains:
        trials["After"] = after
        if path := discon_path(model):
            attachments["DISCON.IN"] = partial(write_file, content=with_gains(path, after.gains))
            if not alerts:
                closing.append(f"To use the gains, copy the new DISCON.IN over {path}.")
        else:
            closing.append("The controller has no DISCON.IN; --json prints all gains.")

    # The summary shows only the final controller; the details compare before and after.
    final = {"After": trials["After"]} if "After" in trials else trials
    margins = _margin_table(trials)
    responses = _response_table(tuning, trials)
    changes = [responses, _gain_table(trials)]
    data = {
        label.lower(): _trial_data(t) | {"gains": t.model.gains, "wind_speeds": list(_loops(t))}
        for label, t in trials.items()
    }
    return Document(
        name="tuning",
        title=origin(model)["title"],
        alerts=[*alerts, *substitute_alerts(tuning.before.model, tuning.before.points[0])],
        summary=[_margin_table(final), _response_table(tuning, final), _gain_table(trials)],
        details=[margins, responses] if final != trials else (),
        closing=closing,
        cover=Cover(
            kind="Tuning of the controller",
            origin=origin(model)["study"],
            lead=closing[0],
            tables=changes,
        ),
        provenance=provenance_of(model),
        sections=[
            Section("Gains and overspeed", [Figures(group="gains")]),
            Section("Stability", [margins, Figures(group="loop")]),
            Section("Search", [Figures(group="search")]),
        ],
        sheets=[("Margins", [margins]), ("Before and after", changes)],
        drawings=partial(_drawings, tuning, trials),
        attachments=attachments,
        data=data
        | {
            "trials": list(map(_trial_data, tuning.trials)),
            "units": {
                "wind_speed": "m/s",
                "tower_base_del": "N m",
                "omega": "rad/s",
                "corner": "rad/s",
            },
        },
        passed=not alerts,
    )
