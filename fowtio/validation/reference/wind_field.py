"""The wind field of a record: its resolution, and the wind over a turning rotor in it."""

from __future__ import annotations

from dataclasses import replace

import numpy as np
import scipy

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import OperatingPoints, assemble_model
from fowtio.analysis.model import Model
from fowtio.analysis.results import CaseSolution
from fowtio.analysis.turbine.selection import is_aeroelastic
from fowtio.analysis.wind import wind_grid
from fowtio.formats.openfast.turbsim import hub_wind
from fowtio.formats.openfast.wind_files import read_wind_field
from fowtio.formats.series.channels import NOTE, ChannelFinding
from fowtio.study.building.source import source_of
from fowtio.study.references import Reference
from fowtio_model import fourier
from fowtio_model.conventions import even_angles
from fowtio_model.dynamics.settings import MINIMUM_COUNTS, Settings
from fowtio_model.environment.rotor_wind import RotorSensitivity
from fowtio_model.environment.wind_field import WindField
from fowtio_model.environment.wind_grid import POINTS

SAME = 0.99  # minimum correlation of the winds at the hub when a record was made with a field
_FINEST_GRID = 49  # points along each side; the loads have converged before


def record_settings(
    model: Model, case: LoadCase, reference: Reference, settings: Settings
) -> Settings:
    """Return the settings with the wind grid whose cells are closest to those of the records.

    A coarse field lacks the small eddies, and so has other DELs than the converged default. The
    settings are unchanged in steady wind, and if the field of the records is unknown.
    """
    if not (case.wind_speed and case.turbulence):
        return settings
    if not (spacing := reference.grid_spacing or _field_spacing(model, reference)):
        return settings
    counts = range(MINIMUM_COUNTS["wind_grid"], _FINEST_GRID + 1)
    return min(
        (replace(settings, wind_grid=count) for count in counts),
        key=lambda trial: abs(np.log(wind_grid(model, trial).mean_spacing / spacing)),
    )


def on_grid_of_records(points: OperatingPoints, reference: Reference) -> OperatingPoints:
    """Return the model at the load case of a reference, with the `record_settings`."""
    case = points.named_case(reference.case)
    settings = record_settings(points.model, case, reference, points.settings)
    if settings == points.settings:
        return points.with_cases([case])
    return assemble_model(points.model, [case], settings)


def wind_grid_findings(prediction: CaseSolution) -> tuple[ChannelFinding, ...]:
    """Return a note on the wind grid of a comparison in which blade elements meet turbulence."""
    model, settings = prediction.model, prediction.settings
    if prediction.point.wind is None or not is_aeroelastic(model, prediction.case.operation):
        return ()
    grid = wind_grid(model, settings)
    text = f"the model has a spacing of {grid.mean_spacing:.3g} m (WindGrid {grid.points})"
    if settings.wind_grid is None:
        text += (
            ", and that of the records is unknown; a coarser field has other DELs, so give it as"
            " GridSpacing in table REFERENCES"
        )
    elif grid.points < POINTS:
        text += ", which is coarser than the converged default of fowtio run"
    return (ChannelFinding(NOTE, "wind grid", text),)


def _field_spacing(model: Model, reference: Reference) -> float | None:
    """Return the spacing [m] of the first wind field of a reference, or else of the deck's."""
    if reference.wind_fields:
        return read_wind_field(reference.wind_fields[0], model.structure.hub_height).mean_spacing
    source = source_of(model)
    field = source.deck.wind.grid if source and source.deck else None
    return field.mean_spacing if field else None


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
    wind = scipy.ndimage.map_coordinates(
        field.velocity[..., 0], index, float, order=1, mode="nearest"
    )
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
