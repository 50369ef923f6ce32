"""Changed hydrodynamic inputs for the tests of several folders."""

from dataclasses import replace

from numpy.typing import ArrayLike

from fowtio_model.conventions import move_force, move_matrix, weight_stiffness
from fowtio_model.hydro.coefficients import HydroCoefficients
from fowtio_model.hydro.slow_drift import waves_on_grid, with_drift_of


def move_coefficients(hydro: HydroCoefficients, offset: ArrayLike) -> HydroCoefficients:
    """Return the coefficients of the same body about another reference point.

    Waves keep their phase origin. The buoyancy acts through the body, so the moment about a point
    that moves with the body depends on the point: the stiffness changes by that of rho g volume as
    a negative weight at the old point, besides the congruence of the other matrices.

    Parameters
    ----------
    offset : (3,) array
        New reference point from the old one [m].

    Raises
    ------
    ValueError
        If there is a hydrostatic stiffness and no volume.
    """

    def moved(matrix):
        return None if matrix is None else move_matrix(matrix, offset)

    stiffness = moved(hydro.hydrostatic_stiffness)
    if stiffness is not None:
        if hydro.volume is None:
            raise ValueError(
                "the hydrostatic stiffness cannot go to another point without the displaced "
                "volume; "
                "give it: dataclasses.replace(hydro, volume=...)"
            )
        displaced = hydro.density * hydro.volume
        stiffness = stiffness + weight_stiffness(displaced, offset, hydro.gravity)
    return replace(
        hydro,
        added_mass=moved(hydro.added_mass),
        radiation_damping=moved(hydro.radiation_damping),
        added_mass_zero=moved(hydro.added_mass_zero),
        added_mass_infinite=moved(hydro.added_mass_infinite),
        excitation=None if hydro.excitation is None else move_force(hydro.excitation, offset),
        hydrostatic_stiffness=stiffness,
    )


def with_wave_drift(spectra, drift, seas):
    """Return the spectra of one load case with the second-order forces of its seas."""
    return with_drift_of(spectra, drift, waves_on_grid(drift, seas, spectra.heading))
