"""The reduction of a solved load case, which `state_space` and the FMU share."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

import numpy as np
from numpy.typing import ArrayLike

from fowtio.analysis.analyse import point_response, solve_batch
from fowtio.analysis.batches import Batch
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.analysis.refinement import solve_accurately
from fowtio.analysis.results import CaseSolution
from fowtio.cache import content_key, disk_cached
from fowtio.errors import ModelError
from fowtio.export.state_space.loops import with_closed_loop
from fowtio.progress import log
from fowtio_model.dynamics.excitation import Excitation
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.sea import SeaState
from fowtio_model.frequencies import Peak, narrow_peaks
from fowtio_model.hydro.coefficients import HydroCoefficients, headings_cover
from fowtio_model.loads.channels import ChannelResponse, LinearOutputs, channel_response
from fowtio_model.state_space.equations import LinearEquations, fitted_band, solved_equations
from fowtio_model.state_space.excitation import WaveForce, wave_loads
from fowtio_model.state_space.moving_base import turbine_outputs
from fowtio_model.state_space.reduction import Reduction, reduce_equations
from fowtio_model.system.response import Response


def fitting_settings(settings: Settings) -> Settings:
    """Return settings with the default grid, which covers the band and resolves all modes."""
    count = max(settings.frequency_count, Settings().frequency_count)
    return replace(
        settings, frequencies=(), frequency_low=None, frequency_high=None, frequency_count=count
    )


def on_moving_base(model: Model) -> Model:
    """Return a model for a prescribed motion of the platform.

    Hull and moorings only give the mean heel at which its turbine is linearised. Raises ModelError
    if the tower belongs to the hull.
    """
    if model.tower_in_subdyn:
        raise ModelError(
            "a prescribed motion needs the whole tower in ElastoDyn, but this deck has it in SubDyn"
        )
    return replace(model.with_hydro_loads(False), moving_base=True)


def in_still_water(case: LoadCase) -> LoadCase:
    """Return a load case without its waves."""
    return replace(case, sea=SeaState(kind="still"), more_seas=())


def with_resolved_loads(result: CaseSolution, *, members: bool = False) -> CaseSolution:
    """Return a load case with the further frequencies that an interpolation of its loads needs.

    The grid of `analyse` resolves the peaks of the spectra. Weakly damped lines also resonate where
    the sea has no energy, and the wave loads on the `members` of an elastic hull turn fast in short
    waves. Without either, the load case is returned as it is.
    """
    resolved_lines = result.solver_settings.resolved_lines
    if not (resolved_lines or members):
        return result
    _, band_top = fitted_band(result.point.system)
    batch = Batch(
        model=result.model,
        settings=result.settings,
        cases=[result.case],
        point=result.point,
        omega=result.omega,
        drift=result.drift,
        rotor=result.rotor_simulation,
        resolved_lines=resolved_lines,
        dense_below=band_top,
    )
    peaks = [*result.refined_peaks, *_line_resonances(result.response, band_top)]
    (result,) = solve_accurately(solve_batch, batch.refined_at(peaks))
    return result


def _line_resonances(response: Response, top: float) -> list[Peak]:
    """Return the narrow peaks of the lines' impedance below a frequency [rad/s]."""
    lines = response.lines
    if lines is None or not lines.resolved:
        return []
    impedance = np.einsum("iin->in", lines.force[:, : len(lines.force)])
    peaks = narrow_peaks(lines.omega, np.abs(impedance) ** 2)
    return [peak for peak in peaks if peak.frequency < top]


@dataclass(frozen=True, eq=False, kw_only=True)
class SolvedCase:
    """A load case as linear equations, with their wave loads and the response of their channels.

    `response_with_more_headings` is the response that has given the wave loads of further headings,
    if there are any.
    """

    result: CaseSolution
    equations: LinearEquations
    waves: WaveForce
    channels: ChannelResponse
    response_with_more_headings: Response | None = None

    def reduced(self, columns: Mapping[str, int], **options: Any) -> Reduction:
        """Approximate the frequency-dependent forces by rational functions, for a state space.

        `columns` maps the name of each wave elevation input to the index of its heading. The
        `options` are those of `reduce_equations`.
        """
        result = self.result
        log.info(f"fitting the state space: {result.point.label}")
        options.setdefault("sea", result.response.excitation.wave_spectrum.sum(axis=0))
        return reduce_equations(
            with_closed_loop(result, self.equations),
            self.waves,
            columns,
            data=result.model.hydro.omega,
            natural=result.point.modes.frequency,
            call=_cached_fit,
            **options,
        )


def _cached_fit(fit: Callable[..., Any], *arguments: object, **options: object) -> Any:
    """Return the result of a fit, from the cache if it has been made with the same arguments."""
    key = content_key(arguments, options, labelled=False)
    return disk_cached(fit.__name__, key, lambda: fit(*arguments, **options))


def solved_case(result: CaseSolution, outputs: LinearOutputs, response: Response) -> SolvedCase:
    """Return the linear equations and wave loads of a load case, for fitting a state space.

    `outputs` defines the channels. Every force is linearised as in `response`, which is that of
    `result` or a similar solution at the same operating point. A moving base keeps only the
    channels of the turbine.
    """
    outputs = turbine_outputs(outputs) if result.model.moving_base else outputs
    system = result.point.system
    system = (
        replace(system, rotor_response=result.rotor_simulation.response)
        if result.rotor_simulation
        else system
    )
    channels = channel_response(outputs, response)
    equations = solved_equations(system, outputs, response)
    waves = wave_loads(equations, response, channels.to_wave)
    return SolvedCase(result=result, equations=equations, waves=waves, channels=channels)


def check_headings(hydro: HydroCoefficients, headings: Sequence[float]) -> None:
    """Raise ModelError for headings of the elevation without wave forces."""
    for heading in headings:
        if hydro.heading is not None and not headings_cover(hydro, heading):
            first, last = np.degrees(hydro.heading[[0, -1]])
            raise ModelError(
                f"there are no wave forces for the heading {np.degrees(heading):g} deg; the "
                f"hydrodynamic data have {first:g} to {last:g} deg"
            )


def with_headings(spectra: Excitation, added: ArrayLike) -> Excitation:
    """Append headings [rad] without wave energy."""
    return replace(
        spectra,
        heading=np.append(spectra.heading, added),
        wave_spectrum=np.pad(spectra.wave_spectrum, ((0, np.size(added)), (0, 0))),
    )


def separation(first: ArrayLike, second: ArrayLike) -> np.ndarray:
    """Return the angles (i, j) between two sets of headings, from 0 to π."""
    return np.abs(np.angle(np.exp(1j * np.subtract.outer(first, second))))


def heading_columns(name: str, headings: Sequence[float], known: np.ndarray) -> dict[str, int]:
    """Return the indices of headings [rad] among known ones, by input: name, name_2 and so on."""
    columns = separation(headings, known).argmin(axis=1).tolist()
    return {f"{name}_{k + 1}" if k else name: column for k, column in enumerate(columns)}


def response_to(result: CaseSolution, headings: Sequence[float]) -> tuple[Response, dict[str, int]]:
    """Return the response of a load case, solved again if it lacks some wave `headings` [rad].

    The second result maps the name of each wave input to its index among the response's headings.
    """
    check_headings(result.model.hydro, headings)
    response = result.response
    is_solved = (separation(headings, response.excitation.heading) < 1e-9).any(axis=1)
    if not is_solved.all():
        excitation = with_headings(response.excitation, np.array(headings)[~is_solved])
        response = point_response(
            result.model, result.point, excitation, result.solver_settings, result.rotor_simulation
        )
    return response, heading_columns("wave", headings, response.excitation.heading)
