"""The options that name an event, for `simulate` and `openfast`."""

from math import radians
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from fowtio.cli.options import option

if TYPE_CHECKING:
    from fowtio.events import Event, Oscillation, PlatformMotion

RELEASE = Annotated[
    list[str] | None, option("event: free decay from an offset [m, deg], as heave=3; repeatable")
]
GUST = Annotated[
    str | None, option("event: extreme operating gust of class A+, A, B or C, or its V_gust [m/s]")
]
WIND_STEP = Annotated[float | None, option("event: lasting change of the wind speed [m/s]")]
SHUTDOWN = Annotated[
    float | None, option("event: loss of torque, and pitch to feather at this rate [deg/s]")
]
FAIL_LINE = Annotated[
    list[str] | None,
    option("event: failure of the mooring line of this number, as 2, or 2@50 at 50 s"),
]
MOTION = Annotated[
    list[str] | None,
    option("event: platform motion of a time series, or as pitch=2@20 [m, deg @ s]; repeatable"),
]


def named_event(
    release: list[str] | None,
    gust: str | None,
    wind_step: float | None,
    shutdown: float | None,
    uniform_wind: Path | None,
    fail_line: list[str] | None,
    motion: list[str] | None = None,
) -> Event | None:
    """Return the event of the options, if there is one."""
    from fowtio import events
    from fowtio.formats.text import is_number, number

    requested: list[Event] = []
    if release:
        offsets = dict(map(_offset, release))
        if len(offsets) < len(release):
            raise typer.BadParameter(
                f"found {', '.join(release)}; give each motion only once", param_hint="--release"
            )
        requested.append(events.Release(**offsets))
    if gust is not None:
        requested.append(events.OperatingGust(number(gust) if is_number(gust) else gust.upper()))
    if wind_step is not None:
        requested.append(events.WindStep(wind_step))
    if shutdown is not None:
        requested.append(events.Shutdown(radians(shutdown)))
    if uniform_wind is not None:
        requested.append(events.UniformWind(uniform_wind))
    if fail_line:
        requested.append(events.LineFailure(*_line_and_time(",".join(fail_line))))
    if motion:
        requested.append(named_motion(motion))
    if len(requested) > 1:
        raise typer.BadParameter(f"give one event, not {' and '.join(e.name for e in requested)}")
    return requested[0] if requested else None


def named_motion(texts: list[str]) -> PlatformMotion:
    """Return the motion of one file, or of texts such as "pitch=2@20"."""
    from fowtio.events import PlatformMotion

    if len(texts) == 1 and ("=" not in texts[0] or Path(texts[0]).exists()):
        return PlatformMotion(Path(texts[0]))
    return PlatformMotion([_oscillation(text) for text in texts])


def _oscillation(text: str) -> Oscillation:
    """Return the sinusoid of a text with motion, amplitude, period and any phase [deg]."""
    from fowtio.events import Oscillation
    from fowtio.formats.text import is_number, number
    from fowtio_model.conventions import PLATFORM_DOFS, dof_unit

    dof, _, values = text.lower().replace(" ", "").partition("=")
    parts = values.split("@")
    if dof not in PLATFORM_DOFS or len(parts) not in (2, 3) or not all(map(is_number, parts)):
        raise typer.BadParameter(
            f"found {text!r}; expected a single file, or only sinusoids: one of"
            f" {', '.join(PLATFORM_DOFS)} with amplitude and period, as pitch=2@20, and any phase"
            " in degrees, as pitch=2@20@90",
            param_hint="--motion",
        )
    amplitude, period, *phase = map(number, parts)
    amplitude = radians(amplitude) if dof_unit(dof) == "rad" else amplitude
    return Oscillation(dof, amplitude, period, *map(radians, phase))


def _line_and_time(text: str) -> tuple[int, float]:
    """Return the number of the line and the time [s] of a text such as "2@50"."""
    from fowtio.formats.text import is_number, number

    line, has_time, time = text.replace(" ", "").partition("@")
    if not line.isdecimal() or (has_time and not is_number(time)):
        raise typer.BadParameter(
            f"found {text!r}; expected the number of one line and any time in s, as 2 or 2@50."
            " For several failures, export an FMU with --inputs line_failure",
            param_hint="--fail-line",
        )
    return int(line), number(time) if has_time else 0.0


def _offset(text: str) -> tuple[str, float]:
    """Return the degree of freedom and the offset [m, rad] of a text such as "pitch=4"."""
    from fowtio.formats.text import is_number, number
    from fowtio_model.conventions import PLATFORM_DOFS, dof_unit

    dof, _, value = text.lower().replace(" ", "").partition("=")
    if dof not in PLATFORM_DOFS or not is_number(value):
        raise typer.BadParameter(
            f"found {text!r}; expected one of {', '.join(PLATFORM_DOFS)} and a number, as heave=3",
            param_hint="--release",
        )
    return dof, radians(number(value)) if dof_unit(dof) == "rad" else number(value)
