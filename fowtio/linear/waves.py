"""The response of a load case to waves from the headings of the elevation inputs."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import numpy as np
from numpy.typing import ArrayLike

from fowtio.analysis.analyse import point_response
from fowtio.analysis.results import LoadCaseResult
from fowtio.errors import ModelError
from model.dynamics.excitation import Excitation
from model.hydro.coefficients import HydroCoefficients, headings_cover
from model.system.response import Response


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


def response_to(
    result: LoadCaseResult, headings: Sequence[float]
) -> tuple[Response, dict[str, int]]:
    """Return a response that has the headings [rad], and their indices by the name of the input."""
    check_headings(result.model.hydro, headings)
    response = result.response
    known = (separation(headings, response.excitation.heading) < 1e-9).any(axis=1)
    if not known.all():
        wide = with_headings(response.excitation, np.array(headings)[~known])
        response = point_response(
            result.model, result.point, wide, result.solver_settings, result.rotor
        )
    columns = separation(headings, response.excitation.heading).argmin(axis=1).tolist()
    return response, {"wave" + f"_{k + 1}" * bool(k): column for k, column in enumerate(columns)}
