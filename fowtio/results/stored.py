"""Results whose large arrays wait in a temporary file until they are written.

The equations and transfer functions of a load case take 10 to 20 MB. The files of `fowtio run` need
only its statistics, and a tenth of the transfer functions.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any

import numpy as np

from fowtio.cache import forget
from fowtio.results.case_result import LabelledResult, field_values
from fowtio.results.checks import loads_alerts
from fowtio.results.omitted_physics import OmittedPhysics, measure_omitted_physics
from fowtio.scratch import ArrayStore
from fowtio_model.dynamics.excitation import WIND_INPUTS
from fowtio_model.dynamics.force import LinearTerms
from fowtio_model.hydro.drag.forces import MorisonDrag
from fowtio_model.loads.channels import ChannelResponse
from fowtio_model.reuse import cached_property
from fowtio_model.system.response import Response

# These properties need the equations, so they are evaluated before the equations are released.
_DERIVED = ("cables", "line_tension_std", "member_stresses", "modes_with_drag")
_RELEASED = np.zeros(0)


@dataclass(frozen=True, eq=False, kw_only=True, repr=False)
class StoredResult(LabelledResult):
    """What report, workbook and netCDF file need of a load case. Nothing can be solved from it.

    Its `channels` have the transfer functions to the waves and to the four named wind inputs. Its
    `response` has the input spectra, the mean offset and the drag, but no motions or matrices.

    Attributes
    ----------
    store, group : ArrayStore, int
        Where the arrays over the frequencies are.
    bare_channels : ChannelResponse
        The channels without these arrays.
    """

    store: ArrayStore
    group: int
    bare_channels: ChannelResponse

    @classmethod
    def from_result(cls, result: LabelledResult, store: ArrayStore) -> StoredResult:
        """Check a result, move its transfer functions and spectra to a store, and drop the rest."""
        channels = result.channels
        group = store.add(
            channels.transfer[:, : channels.headings + WIND_INPUTS],
            channels.incoherent,
            np.asarray(channels.rotation_spectra),
            *result.spectra_by_cause,
        )
        changes: dict[str, Any] = {
            "response": _without_equations(result.response),
            "rotor": result.rotor and replace(result.rotor, slow_records=None),
            "known_spectra": None,
            "known_alerts": loads_alerts(result.model, [result]),
        }
        bare = replace(channels, transfer=_RELEASED, incoherent=_RELEASED, rotation_spectra=0.0)
        stored = cls(**field_values(result) | changes, store=store, group=group, bare_channels=bare)
        vars(stored).update({name: getattr(result, name) for name in _DERIVED})
        return stored

    @property
    def channels(self) -> ChannelResponse:
        """Transfer functions of the c channels."""
        transfer, incoherent, rotation, _, _ = self.store[self.group]
        return replace(
            self.bare_channels, transfer=transfer, incoherent=incoherent, rotation_spectra=rotation
        )

    @property
    def spectra_by_cause(self) -> tuple[np.ndarray, np.ndarray]:
        """The parts (n, c) of `spectra` due to waves, and due to wind and blade rotation."""
        *_, from_waves, from_wind = self.store[self.group]
        return from_waves, from_wind

    @property
    def spectra(self) -> np.ndarray:
        """One-sided PSDs (n, c) of the channels [unit²/(rad/s)], which are not kept."""
        return np.add(*self.spectra_by_cause)

    @cached_property
    def omitted_physics(self) -> OmittedPhysics | None:
        """See `LabelledResult`. The operating point of the further solution is not kept."""
        measured = measure_omitted_physics(self)
        forget("operating point")
        return measured


def _without_equations(response: Response) -> Response:
    return replace(
        response,
        excitation=replace(response.excitation, wind_loads=None, added_force=None),
        motion=_RELEASED,
        incoherent=_RELEASED,
        incoherent_force=_RELEASED,
        forces={MorisonDrag.name: response.drag_damping},
        constant=LinearTerms(),
        linearised=LinearTerms(),
        terms=None,
    )
