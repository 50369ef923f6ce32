"""The result of one load case as plain data, which tables, figures and files take."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field, replace
from typing import Any, Self

import numpy as np

from fowtio.alerts import Alert
from fowtio.analysis.analyse import solve_model
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.members import member_stresses
from fowtio.analysis.model import Model
from fowtio.analysis.results import CaseSolution, Correction
from fowtio.analysis.turbine.selection import underestimated_channels
from fowtio.errors import ModelError
from fowtio.packing import NOT_STORED
from fowtio.results.kept import kept
from fowtio.results.point_result import StaticMooring, static_mooring
from fowtio.results.statistics_table import StatisticsTable
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.excitation import WIND_INPUTS
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.sea import moments
from fowtio_model.hydro.qtf import QTF
from fowtio_model.loads.line_tension import CableLoads
from fowtio_model.loads.resultants import BASE_MOMENT
from fowtio_model.loads.statistics import Statistics
from fowtio_model.mooring.channels import upper_tensions
from fowtio_model.reuse import cached_property

NO_MODEL = (
    "saved results do not hold the model, and those of fowtio 1.1.0 or earlier also lack the load"
    " cases, the resultants and the tables of the report; analyse the study again"
)


@dataclass(frozen=True, eq=False, kw_only=True)
class CaseSpectra:
    """The large arrays of a load case, over n frequencies and its c channels. PSDs are per rad/s.

    Attributes
    ----------
    omega, heading : (n,) and (headings,) arrays
        In rad/s and rad.
    wave_spectrum, wind_spectrum, turbulence_spectra : (headings, n), (n,) and (3, n) arrays
        The last are those of the lateral wind, and of the vertical and the lateral gradient.
    to_wave, to_wind, to_lateral, to_gradients : complex arrays
        Transfer functions (..., n, c) to these inputs.
    from_waves, from_wind : (n, c) arrays
        The parts of the response spectra; that of the wind includes the rotation of the blades.
    drift : QTF or None
        The second-order forces, if they were computed from the members.
    """

    omega: np.ndarray
    heading: np.ndarray
    wave_spectrum: np.ndarray
    wind_spectrum: np.ndarray
    turbulence_spectra: np.ndarray
    to_wave: np.ndarray
    to_wind: np.ndarray
    to_lateral: np.ndarray
    to_gradients: np.ndarray
    from_waves: np.ndarray
    from_wind: np.ndarray
    drift: QTF | None = None

    __repr__ = brief_repr

    @classmethod
    def of(cls, solution: CaseSolution) -> CaseSpectra:
        """Return the arrays of a solution, without the transfer functions to finer turbulence."""
        excitation, channels = solution.response.excitation, solution.channels
        from_waves, from_wind = solution.spectra_by_cause
        return cls(
            omega=excitation.omega,
            heading=excitation.heading,
            wave_spectrum=excitation.wave_spectrum,
            wind_spectrum=excitation.wind_spectrum,
            turbulence_spectra=excitation.turbulence_spectra[: WIND_INPUTS - 1],
            to_wave=channels.to_wave,
            to_wind=channels.to_wind,
            to_lateral=channels.to_lateral,
            to_gradients=channels.to_gradients,
            from_waves=from_waves,
            from_wind=from_wind,
            drift=solution.drift if solution.model.drift_members else None,
        )

    @property
    def total(self) -> np.ndarray:
        """The response spectra (n, c)."""
        return self.from_waves + self.from_wind

    @property
    def main_headings(self) -> list[int]:
        """The indices of the headings with the most wave energy, several if they are equal."""
        energy = self.wave_spectrum.max(axis=1)
        return np.flatnonzero(energy >= 0.999 * energy.max()).tolist() if np.any(energy) else [0]


@dataclass(frozen=True, eq=False, kw_only=True)
class CaseValues:
    """The data of a `CaseResult`.

    A value that is `kept` is taken from the solution when it is first used. A `detached` result
    has them all, and so has one that was loaded.

    Attributes
    ----------
    all_statistics : Statistics
        Of the channels, followed by the resultants.
    alerts : tuple of Alert
        Those of the analysis that concern this load case.
    read_spectra : callable or None
        Returns the large arrays, if there is no solution.
    known_model, known_solution
        None where the result does not have them.
    """

    name: str
    all_statistics: Statistics
    known: dict[str, Any] = field(default_factory=dict)
    alerts: tuple[Alert, ...] = field(default=(), metadata=NOT_STORED)
    read_spectra: Callable[[], CaseSpectra] | None = field(default=None, metadata=NOT_STORED)
    known_model: Model | None = field(default=None, metadata=NOT_STORED)
    known_solution: CaseSolution | None = field(default=None, metadata=NOT_STORED)

    @classmethod
    def of(cls, solution: CaseSolution) -> Self:
        """Return the result of a solution, which stays attached to it."""
        return cls(
            name=solution.case.name,
            all_statistics=solution.all_statistics,
            known_model=solution.model,
            known_solution=solution,
        )

    def detached(self, omitted: Iterable[str] = ()) -> Self:
        """Return the result without model, solution and large arrays, or the `omitted` values."""
        names = [name for name, item in vars(CaseValues).items() if isinstance(item, kept)]
        known = {name: getattr(self, name) for name in names if name not in omitted}
        return replace(self, known=self.known | known, known_model=None, known_solution=None)

    @property
    def model(self) -> Model:
        """The model that was analysed; saved results raise ModelError."""
        if self.known_model is None:
            raise ModelError(NO_MODEL)
        return self.known_model

    @cached_property
    def solution(self) -> CaseSolution:
        """The equations and their solution, which are internal. A detached one is solved again."""
        return self.known_solution or solve_model(self.model, [self.case], self.settings)[0]

    @property
    def spectral(self) -> CaseSpectra:
        """The transfer functions and spectra, which may be read from a file with each use."""
        return self.read_spectra() if self.read_spectra else CaseSpectra.of(self.solution)

    @cached_property
    def statistics(self) -> StatisticsTable:
        """The statistics by channel, as in `statistics["TwrBsMyt"].std`."""
        every = self.all_statistics
        names = [name for name in every.names if name not in every.cross_moments]
        return StatisticsTable.of(every.select(names))

    @cached_property
    def resultants(self) -> StatisticsTable:
        """Offset, heel, nacelle acceleration and tower-base loads in their worst directions."""
        if self.known_model is None and "case" not in self.known:
            raise ModelError(NO_MODEL)
        every = self.all_statistics
        return StatisticsTable.of(every.select(list(every.cross_moments)))

    @property
    def largest(self) -> dict[str, float]:
        """Larger magnitude of expected maximum and minimum, by channel and resultant."""
        every = self.all_statistics
        return dict(zip(every.names, np.abs(every.largest).tolist(), strict=True))

    @kept
    def case(self) -> LoadCase:
        """The load case."""
        if self.known_solution is None:
            raise ModelError(NO_MODEL)
        return self.known_solution.case

    @kept
    def settings(self) -> Settings:
        """The numerical settings."""
        return self.solution.settings

    @kept
    def correction(self) -> Correction | None:
        """The nonlinear records from which some statistics come; None if all are linear."""
        return self.solution.correction

    @kept
    def member_stresses(self) -> Statistics | None:
        """The stresses [Pa] at the ends of the tubes of an elastic hull; None without any."""
        return member_stresses(self.solution)

    # --- the operating point ---

    @kept
    def point_label(self) -> str:
        """The wind speed, and how a turbine at rest stands in it."""
        return self.solution.point.label

    @kept
    def mean_offset(self) -> dict[str, float]:
        """The equilibrium without waves, by degree of freedom."""
        return self.solution.point.mean_offset

    @kept
    def static_mooring(self) -> StaticMooring | None:
        """The moorings in that equilibrium; None for a free floater."""
        return static_mooring(self.solution.point)

    @kept
    def natural_frequencies(self) -> dict[str, float]:
        """By mode [rad/s]."""
        modes = self.solution.point.modes
        return dict(zip(modes.names, modes.frequency.tolist(), strict=True))

    @kept
    def damping_with_drag(self) -> dict[str, float]:
        """The damping ratio of each mode, with the linearised drag of this load case."""
        modes = self.solution.modes_with_drag
        return dict(zip(modes.names, modes.damping_ratio.tolist(), strict=True))

    # --- how the load case was solved ---

    @kept
    def has_controller(self) -> bool:
        """Whether the rotor is in closed loop."""
        return self.solution.point.controlled is not None

    @kept
    def has_wind(self) -> bool:
        """Whether turbulence drives the load case."""
        return bool(np.any(self.solution.response.excitation.wind_spectrum))

    @kept
    def has_rotation(self) -> bool:
        """Whether a turning rotor causes periodic loads."""
        return bool(np.any(self.solution.channels.rotation_spectra))

    @kept
    def has_rotor_errors(self) -> bool:
        """Whether the sampling errors of the closed-loop simulation were estimated."""
        rotor = self.solution.rotor_simulation
        return bool(rotor and rotor.standard_error)

    @kept
    def is_regular(self) -> bool:
        """Whether the waves have a single frequency."""
        return self.solution.response.excitation.regular

    @kept
    def grid(self) -> tuple[int, float, float]:
        """The number of frequencies, the lowest and the highest [rad/s]."""
        omega = self.solution.omega
        return len(omega), float(omega[0]), float(omega[-1])

    @kept
    def drag_iterations(self) -> int:
        """The number of iterations in which the drag converged."""
        return int(self.solution.response.iterations)

    @kept
    def drag_damping(self) -> np.ndarray:
        """The linearised drag (6, 6)."""
        return self.solution.response.drag_damping

    # --- channels ---

    @kept
    def tower_moments(self) -> tuple[str, ...]:
        """The channels that stand for the tower base in a summary."""
        return tower_moments(self.model)

    @kept
    def upper_tensions(self) -> tuple[str, ...]:
        """The channel of each mooring line at its end towards the floater."""
        return tuple(upper_tensions(self.model.mooring, self.all_statistics.names))

    @kept
    def point_names(self) -> tuple[str, ...]:
        """The points of the table POINTS."""
        return tuple(point.name for point in self.model.options.extras.points)

    @kept
    def underestimated_channels(self) -> tuple[str, ...]:
        """Those that vary too little, because the rotor has no blade elements."""
        too_low = underestimated_channels(self.model, self.case.operation)
        return tuple(name for name in self.statistics.names if name in too_low)

    @kept
    def peak_period(self) -> np.ndarray:
        """Periods (c,) at which the PSDs have their maxima [s]."""
        return self.solution.peak_period

    @kept
    def std_by_cause(self) -> np.ndarray:
        """The σ (2, c) due to waves and due to wind, which share the variance as their PSDs do."""
        omega, parts = self.solution.omega, self.solution.spectra_by_cause
        variances = np.array([moments(part.T, omega, 0) for part in parts])
        total = variances.sum(axis=0)
        return self.statistics.std * np.sqrt(variances / np.where(total > 0, total, np.inf))

    @kept
    def cables(self) -> list[CableLoads]:
        """Tension and curvature along the dynamic lines that have a bending stiffness."""
        return self.solution.cables

    @kept
    def cable_limits(self) -> tuple[float | None, float | None]:
        """The allowed tension [N] and bend radius [m] of the cables, if they are given."""
        return self.model.options.cable_tension, self.model.options.cable_radius

    @kept
    def line_tension_std(self) -> np.ndarray | None:
        """The σ (lines, elements) of the tension along dynamic lines [N]; None without any."""
        return self.solution.line_tension_std


def tower_moments(model: Model) -> tuple[str, ...]:
    """Return the channels that stand for the tower base in a summary."""
    return model.base_moment_channels if model.tower_in_subdyn else (BASE_MOMENT,)
