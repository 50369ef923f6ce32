"""Influence of the flexible rotor of linearisation files on the responses, and whirling modes."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

import numpy as np

from fowtio.analysis.assembly import Assembly, OperatingPoint
from fowtio.analysis.results import LoadCaseResult
from fowtio.report.chart import DASHED, ORANGE, Chart, Curve, frequency_axis, log_axis, single_panel
from fowtio.report.drawing import Drawing
from fowtio.report.quantities import display_unit, panel_label, point_label, worth_drawing
from fowtio.report.table import Table, columns
from model.conventions import PLATFORM_DOFS
from model.describe import brief_repr, internal, quantity
from model.dynamics.modes import WHIRLS
from model.frequencies import integration_weights
from model.loads.channels import ChannelResponse, channel_response, linear_outputs, response_spectra
from model.rotor.response import ROTOR_SIGNALS
from model.structure.contributions import turbine_contribution
from model.structure.interface import MatrixTurbine
from model.structure.tower import TOWER_MODES
from model.structure.turbine import condense
from model.system.assemble import assemble, equilibrium
from model.system.response import solve

_CHANNELS = (
    "PtfmSurge",
    "PtfmSway",
    "PtfmHeave",
    "PtfmRoll",
    "PtfmPitch",
    "PtfmYaw",
    "TTDspFA",
    "TwrBsFxt",
    "TwrBsMyt",
)
_DRAWN = ("PtfmSurge", "PtfmPitch", "TTDspFA", "TwrBsMyt")


@dataclass(frozen=True, kw_only=True)
class ChannelDifference:
    """One channel with the flexible rotor and with the condensed one.

    Attributes
    ----------
    std, std_condensed : float
        Standard deviations [unit].
    wave_difference, wind_difference : float
        Difference of the transfer functions to waves and wind, weighted by their spectra.
    """

    unit: str
    std: float
    std_condensed: float
    wave_difference: float = quantity("-")
    wind_difference: float = quantity("-")


@dataclass(frozen=True, kw_only=True)
class Whirl:
    """The two whirling modes of a blade mode in the fixed frame.

    Attributes
    ----------
    wind_speed : float
        [m/s]
    backward, forward : float
        Damped frequencies [Hz].
    damping : (float, float)
        Damping ratios of both.
    half_distance, rotor_speed : float
        Half the distance of the frequencies, which is near the speed of the rotor [Hz].
    """

    wind_speed: float = quantity("m/s")
    name: str
    backward: float = quantity("Hz")
    forward: float = quantity("Hz")
    damping: tuple[float, float] = quantity("-")
    half_distance: float = quantity("Hz")
    rotor_speed: float = quantity("Hz")


@dataclass(frozen=True, eq=False, kw_only=True)
class RotorComparison:
    """One load case with a flexible rotor and with a rotor that is statically condensed.

    Attributes
    ----------
    wind_speed : float
        [m/s]
    condensed : tuple of str
        Degrees of freedom of blades and drivetrain.
    omega : (n) array
        [rad/s]
    to_wave, to_wind : (2, n, c) array
        Transfer functions of both models [unit/m, unit/(m/s)].
    whirling : tuple of Whirl
        Of all operating points.
    """

    state: str
    wind_speed: float = quantity("m/s")
    condensed: tuple[str, ...]
    channels: Mapping[str, ChannelDifference]
    omega: np.ndarray = internal()
    to_wave: np.ndarray = internal()
    to_wind: np.ndarray = internal()
    whirling: tuple[Whirl, ...] = internal()

    __repr__ = brief_repr


def compare_flexible_rotor(
    assembly: Assembly, loads: Sequence[LoadCaseResult]
) -> RotorComparison | None:
    """Compare a flexible rotor with a condensed one.

    Returns
    -------
    RotorComparison or None
        None unless a turbine from linearisation files keeps blades or drivetrain in open loop.
    """
    held = (i for i in loads if not {*ROTOR_SIGNALS} & {*i.point.system.dofs})
    item = next(
        (i for i in held if i.point.system.linear_turbine.condensed and _rotor_dofs(i.point)), None
    )
    if item is None:
        return None
    full, drive = item.channels, item.response.excitation
    condensed, spectra = _condensed(assembly, item)
    names = [n for n in _CHANNELS if n in full.names and n in condensed.names]
    a, b = ([c.index(n) for n in names] for c in (full, condensed))
    heading = int(np.argmax(drive.wave_spectrum.sum(axis=1)))
    to_wave = np.stack([full.to_wave[heading][:, a], condensed.to_wave[heading][:, b]])
    to_wind = np.stack([full.to_wind[:, a], condensed.to_wind[:, b]])
    step = integration_weights(drive.omega)
    figures = np.stack(
        [
            item.statistics.std[a],
            np.sqrt(step @ spectra[:, b]),
            _difference(to_wave, drive.wave_spectrum[heading] * step),
            _difference(to_wind, drive.wind_spectrum * step),
        ],
        axis=1,
    )
    keys = ("std", "std_condensed", "wave_difference", "wind_difference")
    return RotorComparison(
        state=item.case.name,
        wind_speed=item.point.wind_speed,
        condensed=_rotor_dofs(item.point),
        channels={
            name: ChannelDifference(unit=full.units[k], **dict(zip(keys, row, strict=True)))
            for name, k, row in zip(names, a, figures.tolist(), strict=True)
        },
        omega=drive.omega,
        to_wave=to_wave,
        to_wind=to_wind,
        whirling=tuple(dict.fromkeys(pair for p in assembly.points for pair in _whirling(p))),
    )


def _whirling(point: OperatingPoint) -> Iterator[Whirl]:
    """Give the whirling modes of an operating point."""
    modes = point.modes
    for name in (d.removesuffix("_cosine") for d in point.system.dofs if d.endswith("_cosine")):
        parts = [f"{name}_{part}" for part in ("cosine", "sine", *WHIRLS)]
        if len(pair := [k for k, mode in enumerate(modes.names) if mode in parts]) != 2:
            continue
        ratio = modes.damping_ratio[pair]
        damped = modes.frequency[pair] * np.sqrt(np.maximum(1 - ratio**2, 0)) / (2 * np.pi)
        low, high = np.argsort(damped)
        yield Whirl(
            wind_speed=point.wind_speed,
            name=name,
            backward=float(damped[low]),
            forward=float(damped[high]),
            damping=(float(ratio[low]), float(ratio[high])),
            half_distance=float(damped[high] - damped[low]) / 2,
            rotor_speed=point.turbine.rotor_speed / (2 * np.pi),
        )


def _rotor_dofs(point: OperatingPoint) -> tuple[str, ...]:
    flexible = set(point.turbine.dofs) - {*PLATFORM_DOFS, *TOWER_MODES, *ROTOR_SIGNALS}
    return tuple(d for d in point.system.dofs if d in flexible)


def _condensed(assembly: Assembly, item: LoadCaseResult) -> tuple[ChannelResponse, np.ndarray]:
    """Return channels and spectra (n, c) of a load case with a statically condensed rotor."""
    point, system = item.point, item.point.system
    dofs = tuple(d for d in system.dofs if d not in _rotor_dofs(point))
    turbine = condense(
        replace(point.turbine, gradient_force=_of_turbine(system, point.turbine)), dofs
    )
    own = turbine_contribution(turbine)
    parts = [own if p.name == own.name else p for p in system.parts]
    smaller = assemble(
        dofs,
        turbine,
        parts,
        system.hydro,
        system.drag,
        system.mooring,
        system.quadratic_damping,
        system.current,
        quadratic_motion=system.quadratic_motion,
        low_frequency=system.low_frequency,
        user_forces=system.user_forces,
    )
    mean = equilibrium(smaller)
    drive, options = item.response.excitation, assembly.model.options
    response = solve(smaller, mean, drive, item.solver_settings, drag=options.drag_model)
    rows = MatrixTurbine(turbine, point.structure, tower=False)
    outputs = linear_outputs(smaller, mean, rows, assembly.model.reference_point)
    channels = channel_response(outputs, response)
    return channels, response_spectra(channels, response)


def _of_turbine(system, turbine) -> np.ndarray:
    """Return the gradient forces of a system in the turbine's degrees of freedom."""
    out = np.zeros((2, len(turbine.dofs)))
    for k, dof in enumerate(turbine.dofs):
        if dof in system.dofs:
            out[:, k] = system.gradient_force[:, system.dofs.index(dof)]
    return out


def _difference(pair: np.ndarray, weight: np.ndarray) -> np.ndarray:
    """Return sqrt(sum |a - b|^2 w / sum |a|^2 w) (c), NaN where nothing drives."""
    power = (np.abs(pair[0]) ** 2 * weight[:, None]).sum(axis=0)
    with np.errstate(divide="ignore", invalid="ignore"):
        return np.sqrt(
            (np.abs(pair[0] - pair[1]) ** 2 * weight[:, None]).sum(axis=0)
            / np.where(power > 0, power, np.nan)
        )


def comparison_table(comparison: RotorComparison) -> Table:
    """Return the channels with the flexible and with the condensed rotor."""
    names, channels = list(comparison.channels), list(comparison.channels.values())
    rows = []
    for k in worth_drawing(names, [c.unit for c in channels], [c.std for c in channels]):
        channel = channels[k]
        unit, factor = display_unit(channel.unit)
        change = channel.std_condensed / channel.std - 1
        fractions = (change, channel.wave_difference, channel.wind_difference)
        deviations = (channel.std * factor, channel.std_condensed * factor)
        rows.append((names[k], unit, *deviations, *(100 * part for part in fractions)))
    return Table(
        name="flexible_rotor",
        title="Flexible and condensed rotor",
        columns=columns(
            "Channel | Unit | σ, flexible | σ, condensed | Change of σ [%:.2f] | "
            "Difference to waves [%:.2f] | Difference to wind [%:.2f]"
        ),
        rows=tuple(rows),
        note=f"Load case {comparison.state}, {comparison.wind_speed:g} m/s. The reduced model has "
        f"{len(comparison.condensed)} statically condensed degrees of freedom of blades and "
        "drivetrain. "
        "Differences of the complex transfer functions, weighted by the spectra of waves and wind.",
    )


def whirl_table(pairs: Sequence[Whirl]) -> Table | None:
    """Return the whirling modes; None without any."""
    if not pairs:
        return None
    rows = tuple(
        (
            point_label(pair.wind_speed),
            pair.name,
            pair.backward,
            pair.forward,
            *(100 * ratio for ratio in pair.damping),
            pair.half_distance,
            pair.rotor_speed,
        )
        for pair in pairs
    )
    return Table(
        name="whirl",
        title="Whirling modes",
        columns=columns(
            "Operating point | Blade mode | Backward [Hz] | Forward [Hz] | Damping backward "
            "[%:.1f] | "
            "Damping forward [%:.1f] | Half their distance [Hz] | Rotor speed [Hz]"
        ),
        rows=rows,
        note=(
            "Damped frequencies in the fixed frame. Without structural and aerodynamic coupling,"
            " the two whirling modes are 1P below and above the blade frequency."
        ),
    )


def rotor_drawing(comparison: RotorComparison) -> Drawing:
    """Return the figure of transfer functions to waves and wind."""

    hertz = comparison.omega / (2 * np.pi)
    names = list(comparison.channels)
    drawn = [n for n in _DRAWN if n in names]
    inputs = (("m", comparison.to_wave), ("(m/s)", comparison.to_wind))
    rows = [(per, transfer) for per, transfer in inputs if np.any(transfer)]
    x, panels = frequency_axis(max(hertz[0], 2e-3), hertz[-1]), []
    condensed = "blades and drivetrain condensed"
    for per, transfer in rows:
        for name in drawn:
            unit, factor = display_unit(comparison.channels[name].unit)
            size = np.abs(transfer[:, :, names.index(name)]) * factor
            curves = [
                Curve(x=hertz, y=size[0], label="flexible rotor"),
                Curve(x=hertz, y=size[1], label=condensed, colour=ORANGE, dash=DASHED),
            ]
            title = f"{panel_label(name)} [{unit}/{per}]"
            panels.append(single_panel(title, curves, x, log_axis(size)))
    return Drawing(
        name="flexible_rotor",
        group="flexible_rotor",
        title="Transfer functions with a flexible and with a condensed rotor",
        caption="Per metre of wave amplitude and per m/s of the wind over the rotor, "
        f"load case {comparison.state}.",
        figure=Chart(panels=panels, columns=len(drawn)),
    )
