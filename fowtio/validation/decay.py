"""Free decays in still water beside the model."""

from __future__ import annotations

from dataclasses import dataclass, replace
from textwrap import shorten

import numpy as np

from fowtio.alerts import PASS
from fowtio.analysis.load_case import LoadCase, point_label
from fowtio.analysis.load_case_points import OperatingPoints, steady_case
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.errors import ModelError
from fowtio.formats.series.channels import NOTE, ChannelFinding
from fowtio.formats.series.record import read_record
from fowtio.progress import log
from fowtio.study.building.source import source_of
from fowtio.study.deck_case import turning_rotor
from fowtio.study.references import DecayReference
from fowtio.validation.criteria import DECAY, Check
from fowtio.validation.results import Case, as_flag, verdict_of
from fowtio_model.describe import internal, quantity, reported
from fowtio_model.loads.channels import MOTION_CHANNELS
from fowtio_model.timeseries.decay import Decay, ModelDecay, free_decay, model_decay
from fowtio_model.timeseries.sampling import SamplingError
from fowtio_model.turbine.aero.aerodynamics import Parked

AMPLITUDES = 6  # at which the model is evaluated
DOF_OF = {channel: dof for dof, (channel, _) in MOTION_CHANNELS.items()}


@dataclass(frozen=True, eq=False, kw_only=True)
class DecayComparison:
    """A decay test beside the model.

    The damping ratio is damping_linear + damping_quadratic times the amplitude.

    Attributes
    ----------
    wind_speed : float
        Of the operating point [m/s].
    time, motion : (t,) arrays
        The record, in s and the unit of the channel.
    fit : Decay
        What the record shows.
    model : ModelDecay
        The model at amplitudes from zero to the first one of the record.
    period, period_reference, period_error : float
        Damped period [s], and the error of the model.
    damping_quadratic, damping_quadratic_reference : float
        Per unit of the channel.
    damping_error : float
        Error of the damping ratio at half of the first amplitude.
    level_errors : (2,) array
        Errors of the damping ratio at a low and a high amplitude of the record (`Decay.levels`).
    tolerance : float
        On the period.
    """

    channel: str = internal()
    unit: str
    file: str
    description: str = internal()
    case: LoadCase = internal()
    wind_speed: float = quantity("m/s")
    time: np.ndarray = internal()
    motion: np.ndarray = internal()
    fit: Decay = internal()
    model: ModelDecay = internal()
    period: float = quantity("s")
    period_reference: float = quantity("s")
    period_error: float = quantity("-")
    damping_linear: float = quantity("-")
    damping_linear_reference: float = quantity("-")
    damping_quadratic: float = quantity("damping ratio per unit of the channel")
    damping_quadratic_reference: float = quantity("damping ratio per unit of the channel")
    damping_error: float = quantity("-")
    tolerance: float = quantity("-")
    level_errors: np.ndarray = quantity("-")
    release: float = quantity("s")
    fit_residual: float = quantity("fraction of the variance")
    reference: DecayReference = internal()
    findings: tuple[ChannelFinding, ...]
    use: str

    @reported
    def checks(self) -> tuple[Check, ...]:
        """The checks of the period, and of the damping at the amplitude with the larger error.

        The damping is compared at the amplitudes `fit.levels`. An `obstacle` is a reason why the
        record allows no conclusion.
        """
        period = Check(
            stage=DECAY,
            channel=self.channel,
            quantity="period",
            error=self.period_error,
            tolerance=self.tolerance,
            obstacle=self.fit.defect,
        )

        worse = np.argmax(np.abs(self.level_errors))
        allowed = self.reference.damping_tolerance
        # This is the relative standard error of the recorded damping; 1.96 times it covers 95 %.
        # The error is model / record - 1, so its uncertainty has the further factor 1 + error.
        scatter = np.sqrt(np.diag(self.fit.level_covariance)) / self.fit.damping(self.fit.levels)
        damping = replace(
            period,
            quantity="damping",
            error=float(self.level_errors[worse]),
            tolerance=allowed,
            sampling=SamplingError(abs(1.96 * scatter[worse] * (1 + self.level_errors[worse]))),
        )
        if damping.verdict == PASS and 1.96 * scatter.max() > (allowed or 0.0):
            damping = replace(damping, obstacle="the noise of the decay exceeds the tolerance")
        return period, damping

    @property
    def evidence(self) -> Case:
        """What the verdict depends on."""
        title = self.reference.title
        if self.wind_speed:  # the state of the rotor decides the damping
            title += f" ({self.case.name}{'' if self.case.parked else ', operating'})"
        return Case(title, self.use, self.checks, self.findings)

    @reported
    def verdict(self) -> str:
        """One of "pass", "fail" and "inconclusive"."""
        return verdict_of([self.evidence])

    @reported
    def passed(self) -> bool | None:
        """True for a pass, False for a fail, otherwise None."""
        return as_flag(self.verdict)


def compare_decay(model: OperatingPoints, reference: DecayReference) -> DecayComparison:
    """Fit period and damping to a recorded free decay, and compare them with the model's mode.

    Parameters
    ----------
    reference : DecayReference
        Row of the study's table of decay tests.

    Raises
    ------
    ModelError
        The model has no such mode, the file no such channel, or nothing decays.
    """
    log.info(f"decay of {reference.channel}")
    case = decay_case(reference, model.model)
    point = model.point_of(case)
    # Find the mode by the name of its channel. MOTION_CHANNELS has (channel, unit) for each DOF.
    dofs = {MOTION_CHANNELS[n][0].lower(): n for n in point.modes.names if n in MOTION_CHANNELS}
    dof = dofs.get(reference.channel.lower())
    if dof is None:
        known = ", ".join(MOTION_CHANNELS[n][0] for n in dofs.values())
        raise ModelError(
            f"no mode of the model belongs to channel {reference.channel!r}; there are {known}"
        )

    channel, unit = MOTION_CHANNELS[dof]
    series = read_record(reference.file, reference, {channel: unit})
    if channel not in series.values:
        present = shorten(", ".join(series.names_in_file), 200)
        raise ModelError(
            f"{series.source} has no channel {channel}; it has {present}. Assign one of them in"
            f' the study:\n--- CHANNELS ---\nChannel  NameInFile\n{channel}  "NAME"'
        )

    motion = series.values[channel]
    natural_period = 2 * np.pi / point.modes.frequency[point.modes.names.index(dof)]
    try:
        fit = free_decay(series.time, motion, natural_period)
    except ValueError as error:
        remedy = "Check Channel, Window and FroudeScale in table DECAY TESTS"
        raise ModelError(f"{series.source}: {error}. {remedy}") from None

    # Drag makes the damping grow with the amplitude, so the model is evaluated from zero to the
    # first amplitude of the record.
    amplitude = np.linspace(0.0, abs(fit.start), AMPLITUDES)
    decay = channel_decay(point, channel, amplitude)
    half_amplitude = abs(fit.start) / 2
    damping = float(np.interp(half_amplitude, decay.amplitude, decay.damping))
    reference_damping = float(fit.damping(half_amplitude))
    return DecayComparison(
        channel=channel,
        unit=unit,
        file=str(reference.file),
        description=series.description,
        case=case,
        wind_speed=reference.wind_speed,
        time=series.time,
        motion=motion,
        fit=fit,
        model=decay,
        period=float(decay.period[0]),
        period_reference=float(fit.period),
        period_error=float(decay.period[0] / fit.period - 1),
        damping_linear=float(decay.damping[0]),
        damping_linear_reference=float(fit.linear),
        damping_quadratic=float((decay.damping[-1] - decay.damping[0]) / decay.amplitude[-1]),
        damping_quadratic_reference=float(fit.quadratic),
        damping_error=damping / reference_damping - 1 if reference_damping > 0 else float("nan"),
        tolerance=reference.tolerance,
        use=reference.use,
        level_errors=np.interp(fit.levels, amplitude, decay.damping) / fit.damping(fit.levels) - 1,
        release=fit.release,
        fit_residual=fit.residual,
        reference=reference,
        findings=(*series.findings, *_other_decays(fit, channel)),
    )


def decay_case(reference: DecayReference, model: Model) -> LoadCase:
    """Return the still water, the steady wind and the state of the rotor of a decay test."""
    case = steady_case(reference.wind_speed)
    deck = source.deck if (source := source_of(model)) else None
    if not reference.wind_speed:
        rotor = turning_rotor(deck) if deck else None
        if reference.rotor_speed is not None:
            coasts = reference.turbine == "idling"
            rotor = replace(model.standstill, idling=coasts, rotor_speed=reference.rotor_speed)
        return replace(case, name=point_label(0.0, rotor), parked=rotor)
    case = replace(case, wind_heading=reference.wind_heading, shear=reference.shear)
    if reference.turbine in ("parked", "idling"):
        parked = Parked(
            yaw_error=reference.yaw_error,
            blade_pitch=reference.blade_pitch,
            azimuth=reference.azimuth,
            idling=reference.turbine == "idling" and not reference.rotor_speed,
            rotor_speed=reference.rotor_speed or 0.0,
        )
    elif reference.turbine is None and deck is not None and deck.condition.is_stopped:
        parked = deck.condition.parked(reference.yaw_error)
    else:
        return replace(case, yaw_error=reference.yaw_error)
    return replace(case, name=point_label(reference.wind_speed, parked), parked=parked)


def channel_decay(point: OperatingPoint, channel: str, amplitude: np.ndarray) -> ModelDecay:
    """Return the mode of a motion channel at amplitudes (k,) of that channel."""
    dof, modes = DOF_OF[channel], point.modes
    shape = modes.shape[:, modes.names.index(dof)]
    seen = point.outputs.select([channel]).position[0] @ shape
    of_dof = amplitude * abs(shape[point.system.dofs.index(dof)] / seen)
    return replace(model_decay(point.system, point.mean, modes, dof, of_dof), amplitude=amplitude)


def _other_decays(fit: Decay, channel: str) -> list[ChannelFinding]:
    text = (
        f"the decay released at {fit.release:.0f} s is used; give those near"
        f" {', '.join(f'{t:.0f}' for t in fit.other_decay_times)} s their own rows with a Window"
    )
    return [ChannelFinding(NOTE, channel, text)] if fit.other_decay_times else []
