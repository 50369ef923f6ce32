"""Wind over a turning rotor in a wind field of TurbSim."""

from __future__ import annotations

import numpy as np
from scipy.ndimage import map_coordinates

from fowtio.formats.openfast.turbsim import hub_wind
from model import fourier
from model.conventions import even_angles
from model.environment.rotor_wind import RotorSensitivity
from model.environment.wind_field import WindField

SAME = 0.99  # minimum correlation of the winds at the hub when a record was made with a field


def wind_over_rotor(
    field: WindField, rotor: RotorSensitivity, time: np.ndarray, azimuth: np.ndarray
) -> np.ndarray:
    """Return the mean wind over the blades of a rotor, weighted as the thrust is.

    Parameters
    ----------
    time : (t,) array
        Times in the field, which repeats after its end [s]. The nearest sample is taken.
    azimuth : (t,) array
        Azimuth of the first blade at these times [rad].

    Returns
    -------
    (t,) array
        Rotor-effective wind speed [m/s].
    """
    angle = azimuth[:, None] + even_angles(rotor.blades)
    up, sideways = rotor.radius * np.stack([np.cos(angle), np.sin(angle)])[..., None]

    # Interpolate the longitudinal wind at fractional grid indices (times, blades, radii).
    sample = np.rint(time / field.time[1])[:, None, None] % len(field.time)
    row = (field.hub_height + up - field.z[0]) / (field.z[1] - field.z[0])
    column = (sideways - field.y[0]) / (field.y[1] - field.y[0])
    index = np.broadcast_arrays(sample, row, column)
    wind = map_coordinates(field.velocity[..., 0], index, float, order=1, mode="nearest")
    return np.average(wind.mean(axis=1), axis=1, weights=rotor.weight * rotor.step)


def start_in_field(
    field: WindField, hub: np.ndarray | None, step: float, heading: float = 0.0
) -> tuple[float, float]:
    """Return the time in a wind field at which a record begins, and how well they agree.

    Parameters
    ----------
    hub : (t,) array or None
        Wind at the hub in the record [m/s]. Without it the record begins where InflowWind does: a
        field that does not repeat is half its width before the rotor then.
    step : float
        Time step of the record [s].
    heading : float
        Direction that the wind goes [rad]. `hub` is the component along the global x axis.

    Returns
    -------
    start : float
        Time in the field at the first sample of the record [s].
    correlation : float
        Correlation coefficient of the hub winds of field and record; 0 if `hub` is None.
    """
    if hub is None:
        return field.lead, 0.0
    # Compare the components along the global x axis, at the time step of the field.
    field_wind = hub_wind(field) @ [np.cos(heading), -np.sin(heading), 0.0]
    field_step = float(field.time[1])
    time = np.arange(len(hub)) * step
    count = min(int(time[-1] / field_step), len(field_wind))  # at most the length of the field
    recorded = np.interp(np.arange(count) * field_step, time, hub)
    recorded = recorded - recorded.mean()

    # The record begins at the peak of the circular cross-correlation, which is found by FFT.
    padded = np.pad(recorded, (0, len(field_wind) - len(recorded)))
    # Correlating is filtering with the conjugate DFT of the record, which is N/2 times its
    # amplitudes for N samples.
    cross_correlation = fourier.filtered(
        field_wind - field_wind.mean(), fourier.amplitudes(padded).conj() * len(field_wind) / 2
    )
    lag = int(np.argmax(cross_correlation))
    aligned = np.roll(field_wind, -lag)[: len(recorded)]
    return lag * field_step, float(np.corrcoef(aligned, recorded)[0, 1])
