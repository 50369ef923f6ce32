"""The reduction of a solved load case, which `state_space` and the FMU share."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any

from fowtio.analysis.results import LoadCaseResult
from fowtio.linear.loops import with_closed_loop
from fowtio.progress import log
from model.dynamics.settings import Settings
from model.loads.channels import ChannelResponse, LinearOutputs, channel_response
from model.reduce.equations import LinearEquations, solved_equations
from model.reduce.excitation import WaveForce, wave_loads
from model.reduce.reduction import Reduction, reduce_equations
from model.system.response import Response


def fitting_settings(settings: Settings) -> Settings:
    """Return settings with the default grid, which covers the band and resolves all modes."""
    count = max(settings.frequency_count, Settings().frequency_count)
    return replace(
        settings, frequencies=(), frequency_low=None, frequency_high=None, frequency_count=count
    )


@dataclass(frozen=True, eq=False, kw_only=True)
class SolvedCase:
    """A load case as linear equations, with their wave loads and the response of their channels."""

    result: LoadCaseResult
    equations: LinearEquations
    waves: WaveForce
    channels: ChannelResponse

    def reduced(self, columns: Mapping[str, int], **options: Any) -> Reduction:
        """Fit the terms that depend on the frequency; see `reduce_equations`."""
        result = self.result
        log.info(f"fitting the state space: {result.point.label}")
        return reduce_equations(
            with_closed_loop(result, self.equations),
            self.waves,
            columns,
            data=result.model.hydro.omega,
            natural=result.point.modes.frequency,
            sea=result.response.excitation.wave_spectrum.sum(axis=0),
            **options,
        )


def solved_case(result: LoadCaseResult, outputs: LinearOutputs, response: Response) -> SolvedCase:
    """Return the equations of some channels in the response of a result, or in a similar one."""
    system = result.point.system
    system = replace(system, rotor=result.rotor.response) if result.rotor else system
    channels = channel_response(outputs, response)
    equations = solved_equations(system, outputs, response)
    waves = wave_loads(equations, response, channels.to_wave)
    return SolvedCase(result=result, equations=equations, waves=waves, channels=channels)
