"""The response of the turbine to a prescribed motion of its platform."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from tempfile import TemporaryDirectory

import numpy as np

from fowtio.alerts import WARNING, Alert
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import assemble_model
from fowtio.analysis.results import CaseSolution
from fowtio.events import PlatformMotion
from fowtio.export.fmu.export import export_fmu
from fowtio.export.fmu.names import STATUS, output_name
from fowtio.export.fmu.simulation.base_motion import MOTION_STEP, run_in_motion
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.formats.series.channels import WIND
from fowtio_model.state_space.moving_base import turbine_outputs

_SAME_WIND = 0.02  # of the wind speed; such a difference changes the thrust by up to 4 %
_STEADY_WIND = 0.01  # σ of the wind speed over its mean


def motion_response(
    result: CaseSolution, motion: PlatformMotion, time: np.ndarray
) -> tuple[dict[str, np.ndarray], list[Alert]]:
    """Return the channels of the turbine in SI units at times [s], and alerts.

    `result` is a load case of a model with a `moving_base`.
    """
    alerts = list(motion.alerts)  # a long gap is refused before the export
    step = MOTION_STEP * result.model.time_scale
    steps = int(np.ceil(time[-1] / step))
    fmu_time = step * np.arange(steps + 1)
    names = (*turbine_outputs(result.point.outputs).names, STATUS)
    with TemporaryDirectory(ignore_cleanup_errors=True) as folder:
        exported = export_fmu(
            assemble_model(result.model, [result.case], result.settings),
            Path(folder, "event.fmu"),
            inputs=["motion", "tower_force"],  # with a further group, none is added by default
            model_exchange=False,
            check=None,
        )
        with Runner(exported.files["2.0"]) as runner:
            variables = [output_name(name)[0] for name in names]
            values = run_in_motion(runner, motion, steps, step, {}, variables, {})

    # The status must not be interpolated, and the FMU's log gives its reason.
    *series, in_range = values.T
    alerts += [
        *(alert for alert in exported.alerts if alert.code == "state_space_unstable"),
        *_range_alerts(fmu_time[in_range < 0.5]),
        *_wind_alerts(motion, result.case),
    ]
    channels = zip(names, series, strict=False)
    return {name: np.interp(time, fmu_time, x) for name, x in channels}, alerts


def _range_alerts(times_outside: np.ndarray) -> Iterator[Alert]:
    if len(times_outside):
        yield Alert(
            severity=WARNING,
            code="event_range",
            message=f"The response is uncertain after {times_outside[0]:.1f} s, because it then"
            " leaves the valid range of the model.",
            remedy="The message of the FMU above gives the reason. Prescribe a smaller motion.",
        )


def _wind_alerts(motion: PlatformMotion, case: LoadCase) -> Iterator[Alert]:
    """Warn if a record was made in another wind than the steady one of the load case."""
    wind = motion.record.values.get(WIND) if motion.record else None
    if wind is None:
        return
    downwind = case.wind_speed * np.cos(case.wind_heading)
    difference = min(abs(wind.mean() - speed) for speed in (downwind, case.wind_speed))
    if difference > _SAME_WIND * case.wind_speed or wind.std() > _STEADY_WIND * case.wind_speed:
        yield Alert(
            severity=WARNING,
            code="event_range",
            kind="wind",
            message=f"The loads differ from those of the record, because they are for a steady"
            f" wind of {case.wind_speed:g} m/s. The record's wind has a mean of"
            f" {wind.mean():.3g} m/s and a σ of {wind.std():.2g} m/s.",
            remedy="Choose the load case with --case. To use the record's wind, export an FMU with"
            " --inputs motion, and simulate that.",
        )
