"""The results of an analysis as data."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import NamedTuple

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import OperatingPoints
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.modes import Modes
from fowtio_model.dynamics.settings import Settings
from fowtio_model.frequencies import Peak, integration_weights
from fowtio_model.hydro.qtf import QTF
from fowtio_model.loads.channels import (
    ROTOR_CHANNELS,
    ChannelResponse,
    channel_response,
    spectra_by_cause,
)
from fowtio_model.loads.line_tension import CableLoads, cable_loads, tension_along
from fowtio_model.loads.statistics import ChannelSpectra, Statistics, channel_spectra, stack
from fowtio_model.mooring.system import MooringState, mooring_state
from fowtio_model.names import suggestion
from fowtio_model.reuse import cached_property
from fowtio_model.system.assemble import to_platform
from fowtio_model.system.closed_loop import RotorSimulation
from fowtio_model.system.response import Response


class Nonlinearity(NamedTuple):
    """An effect that takes a load case beyond the linear range; see `linear_range`.

    Attributes
    ----------
    kind, cause : str
        Its name, and a clause that describes it.
    channels : tuple of str
        Those whose linear statistics it makes wrong.
    size : float
        It orders the load cases with this kind of effect.
    obstacle : str
        A clause that tells why nonlinear records cannot correct it, or else nothing.
    """

    kind: str
    cause: str
    channels: tuple[str, ...]
    size: float
    obstacle: str = ""


@dataclass(frozen=True, eq=False, kw_only=True)
class Correction:
    """The nonlinear records from which some statistics of a load case come.

    Attributes
    ----------
    effects : tuple of Nonlinearity
        Why they were needed.
    channels : tuple of str
        The corrected channels and resultants. Their statistics have standard errors.
    duration : float
        Of all records together [s].
    linear : Statistics
        Of all channels and resultants, before the correction.
    """

    effects: tuple[Nonlinearity, ...]
    channels: tuple[str, ...]
    duration: float
    linear: Statistics

    __repr__ = brief_repr


@dataclass(frozen=True, eq=False, kw_only=True)
class CaseSolution:
    """The result of one load case, which depends only on `model`, `case` and `settings`.

    Attributes
    ----------
    point : OperatingPoint
        Equations, mean position and natural modes in the mean wind and current, without waves.
    response : Response
        Transfer functions of the degrees of freedom, and the input spectra.
    all_statistics : Statistics
        Of the channels, followed by the resultants.
    drift : QTF or None
        The difference-frequency QTF that was used.
    refined_peaks, unresolved_peaks : tuple of Peak
        The peaks at which the grid has further frequencies, and those that it still misses.
    rotor_simulation : RotorSimulation or None
        None without a controller, and in a steady wind in which the tangent of the rotor holds.
    correction : Correction or None
        None if all statistics are linear. Transfer functions and spectra always are.
    known_nonlinearities : tuple of Nonlinearity, or None
        The effects that the statistics still lack, if the analysis has looked for them.
    known_spectra : ChannelSpectra or None
        The `fixed_frame_spectra`, if the analysis has computed them.
    """

    model: Model
    case: LoadCase
    settings: Settings
    point: OperatingPoint
    response: Response
    all_statistics: Statistics
    drift: QTF | None = None
    refined_peaks: tuple[Peak, ...] = ()
    unresolved_peaks: tuple[Peak, ...] = ()
    rotor_simulation: RotorSimulation | None = None
    correction: Correction | None = None
    known_nonlinearities: tuple[Nonlinearity, ...] | None = None
    known_spectra: ChannelSpectra | None = None

    __repr__ = brief_repr

    @property
    def omega(self) -> np.ndarray:
        """Frequency grid (n,) of this load case [rad/s]."""
        return self.response.excitation.omega

    @property
    def solver_settings(self) -> Settings:
        """The settings with which the solver alone reproduces `response`."""
        lines = self.response.lines
        return self.settings.with_resolved_lines(lines is not None and lines.resolved)

    @cached_property
    def channels(self) -> ChannelResponse:
        """Transfer functions of the c channels."""
        return point_channels(self.point, self.response)

    @cached_property
    def spectra(self) -> np.ndarray:
        """One-sided PSDs (n, c) of the channels [unit²/(rad/s)]."""
        return np.add(*self.spectra_by_cause)

    @property
    def fixed_frame_spectra(self) -> ChannelSpectra:
        """The PSDs (c, n) without the periodic loads and the cyclic loads of a single blade."""
        known = self.known_spectra
        return channel_spectra(self.point.outputs, self.response) if known is None else known

    @property
    def spectra_by_cause(self) -> tuple[np.ndarray, np.ndarray]:
        """The parts (n, c) of `spectra` due to waves, and due to wind and blade rotation.

        The channels of a simulated rotor are scaled to the variance of that simulation.
        """
        from_waves, from_wind = spectra_by_cause(self.channels, self.response)
        if self.rotor_simulation is None:
            return from_waves, from_wind
        names = self.channels.names
        linear = integration_weights(self.omega) @ (from_waves + from_wind)
        is_simulated = np.isin(names, ROTOR_CHANNELS) & (linear > 0)
        variance = self.linear_statistics.select(names).std ** 2
        factor = np.divide(variance, linear, out=np.ones(len(names)), where=is_simulated)
        return factor * from_waves, factor * from_wind

    @cached_property
    def statistics(self) -> Statistics:
        """Statistics (c,) of the channels."""
        every = self.all_statistics
        return every.select([name for name in every.names if name not in every.cross_moments])

    @property
    def linear_statistics(self) -> Statistics:
        """The `all_statistics` that belong to the spectra, without any `correction`."""
        return self.correction.linear if self.correction else self.all_statistics

    @cached_property
    def resultants(self) -> Statistics:
        """Offset, heel, nacelle acceleration and tower-base loads in their worst directions."""
        return self.all_statistics.select(list(self.all_statistics.cross_moments))

    @cached_property
    def mooring(self) -> MooringState | None:
        """The mooring system at the mean position, which includes the mean wave drift."""
        system, offset = self.point.system, self.point.mean.offset + self.response.offset
        if system.mooring is None:
            return None
        return mooring_state(system.mooring, to_platform(system, offset))

    @cached_property
    def cables(self) -> list[CableLoads]:
        """Tension and curvature along the dynamic lines that have a bending stiffness."""
        system = self.point.system.mooring
        if system is None or not system.cables.any():
            return []
        assert self.mooring is not None
        return cable_loads(system, self.mooring, self.response, self.all_statistics.duration)

    @cached_property
    def line_tension_std(self) -> np.ndarray | None:
        """The σ (lines, elements) of the tension along dynamic lines [N]; None without any."""
        system = self.point.system.mooring
        if system is None or self.response.lines is None:
            return None
        assert self.mooring is not None
        _, spectra = tension_along(system, self.mooring, self.response)
        return np.sqrt(spectra @ integration_weights(self.omega))

    @cached_property
    def modes_with_drag(self) -> Modes:
        """The natural modes with the linearised drag of this load case."""
        return self.point.modes_with_drag(self.response)

    @property
    def peak_period(self) -> np.ndarray:
        """Periods (c,) at which the PSDs have their maxima [s]."""
        return 2 * np.pi / self.omega[self.spectra.argmax(axis=0)]

    @property
    def largest(self) -> dict[str, float]:
        """Larger magnitude of expected maximum and minimum, by channel and resultant."""
        every = self.all_statistics
        return dict(zip(every.names, np.abs(every.largest).tolist(), strict=True))


@dataclass(frozen=True, eq=False, kw_only=True)
class Results(OperatingPoints):
    """The results of load cases, by position (`results[0]`) or by name (`results["storm"]`)."""

    case_results: tuple[CaseSolution, ...]

    __repr__ = brief_repr

    def __len__(self) -> int:
        return len(self.case_results)

    def __iter__(self) -> Iterator[CaseSolution]:
        return iter(self.case_results)

    def __getitem__(self, key: int | str) -> CaseSolution:
        return self.case_results[position_of(key, [item.case.name for item in self.case_results])]

    @cached_property
    def statistics(self) -> Statistics:
        """Statistics (s, c) of channels and resultants, NaN where a load case lacks a channel."""
        return stack([item.all_statistics for item in self.case_results])


def position_of(key: int | str, names: list[str]) -> int:
    """Return the position of a load case that is given by its position or its unique name."""
    if not isinstance(key, str):
        return key
    if key not in names:
        raise KeyError(f"there is no result of a load case {key!r}; {suggestion(key, names)}")
    if (count := names.count(key)) > 1:
        raise KeyError(f"{count} load cases are named {key!r}; select one by its position")
    return names.index(key)


def point_channels(point: OperatingPoint, response: Response) -> ChannelResponse:
    """Return all channels of a response about its operating point."""
    channels, rotating = channel_response(point.outputs, response), point.rotating(response)
    if rotating is None:
        return replace(channels, rotation_spectra=np.zeros_like(channels.incoherent))
    return replace(channels, rotation_spectra=rotating.spectra + rotating.lines)
