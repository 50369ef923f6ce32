"""The response of a batch of load cases, and the statistics that follow from it."""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np

from fowtio.analysis.batches import Batch
from fowtio.analysis.frequencies import response_peaks
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.results import CaseSolution
from fowtio_model.dynamics.settings import Settings
from fowtio_model.frequencies import Peak, integration_weights
from fowtio_model.loads.resultants import with_projections
from fowtio_model.loads.statistics import ChannelSpectra, Statistics, channel_spectra, statistics
from fowtio_model.reuse import cached_property
from fowtio_model.system.closed_loop import RotorSimulation
from fowtio_model.system.response import Response


@dataclass(frozen=True, eq=False)
class SolvedBatch:
    """A batch with its response. Its spectra show whether the grid suffices for statistics."""

    batch: Batch
    response: Response

    @cached_property
    def spectra(self) -> ChannelSpectra:
        """The PSDs (cases, channels, frequencies), followed by those of the projections.

        The projections give resultants, such as the bending moment in its worst direction.
        """
        return channel_spectra(with_projections(self.batch.point.outputs), self.response)

    @property
    def _of_channels(self) -> ChannelSpectra:
        return self.spectra.take(np.s_[:, : len(self.batch.point.outputs.names)])

    @property
    def variances(self) -> np.ndarray:
        """The variances (cases, channels) of the channels."""
        return self._of_channels.total @ integration_weights(self.batch.omega)

    @cached_property
    def peaks(self) -> list[list[Peak]]:
        """The peaks that the grid does not resolve, by load case."""
        batch, is_dynamic = self.batch, self.response.lines is not None
        outputs, spectra = batch.point.outputs, self._of_channels.total
        return response_peaks(outputs, batch.omega, spectra, dynamic_lines=is_dynamic)

    def take(self, chosen: np.ndarray) -> SolvedBatch:
        """Return the load cases of a mask (cases,), with the spectra if they are known."""
        if chosen.all():
            return self
        index = np.flatnonzero(chosen)
        batch = replace(self.batch, cases=[self.batch.cases[k] for k in index.tolist()])
        part = SolvedBatch(batch, self.response.take(index))
        if "spectra" in vars(self):
            vars(part)["spectra"] = self.spectra.take(index)
        return part

    def results(self) -> list[CaseSolution]:
        """Return the spectra and statistics of the channels in each load case."""
        batch, response = self.batch, self.response
        every = point_statistics(batch.point, response, batch.settings, batch.rotor, self.spectra)
        return [
            CaseSolution(
                model=batch.model,
                case=case,
                settings=batch.settings,
                point=batch.point,
                response=response.take(k),
                all_statistics=every.take(k),
                drift=batch.drift,
                rotor_simulation=batch.rotor,
                refined_peaks=batch.peaks,
                known_spectra=self._of_channels.take(k),
            )
            for k, case in enumerate(batch.cases)
        ]


def point_statistics(
    point: OperatingPoint,
    response: Response,
    settings: Settings,
    rotor: RotorSimulation | None,
    spectra: ChannelSpectra | None = None,
) -> Statistics:
    """Return the statistics of all channels and resultants, within the controller's limits.

    A resultant is a horizontal vector, such as the tower-base moment; its projections are its
    components in several directions. `spectra` are the PSDs of the channels and their projections,
    if they are already computed.
    """
    unlimited = statistics(
        point.outputs,
        response,
        settings.duration,
        rotor=rotor,
        static_gains=point.static_gains if rotor else None,
        rotating=point.rotating(response),
        rainflow=settings.rainflow,
        known=spectra,
    )
    lower, upper = point.limits(unlimited.names)
    return unlimited.limited(lower, upper)
