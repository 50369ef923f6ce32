"""The public function `simulate`."""

from __future__ import annotations

from pathlib import Path

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.errors import ModelError, require_type
from fowtio.events import Event
from fowtio.formats.series.read import SeriesSource
from fowtio.formats.timeseries import TimeSeries
from fowtio.progress import Progress, entry_point
from fowtio.results.simulation import analysed_case, simulated_series
from fowtio.simulation.engines import simulate_event


@entry_point
def simulate(
    model: Model,
    case: LoadCase | str | None = None,
    *,
    duration: float | None = None,
    step: float | None = None,
    seed: int = 1,
    waves: SeriesSource | None = None,
    wind: str | Path | None = None,
    event: Event | None = None,
    progress: Progress | None = None,
) -> TimeSeries:
    """Return time series of all channels of a load case, with its nonlinear forces.

    These are the drag of hull and lines, the catenaries, the controller, large rotations, and the
    loads of a turbulent wind on the blade elements. The response is periodic. Unless given waves
    and wind repeat, its first 200 s are a transient, as they are in OpenFAST.

    Parameters
    ----------
    model : Model
        The floating turbine, from `build`.
    case : LoadCase or str, optional
        A load case or the name of one of the study's; by default the first.
    duration, step : float, optional
        Length and time step of the series [s]. By default one hour, with a step that resolves the
        peaks of all channels. Given waves have their own duration and step, and a given wind field
        has its own duration.
    seed : int
        Seed of the random phases of the waves and the wind that are not given.
    waves : path, TimeSeries or DataFrame, optional
        OpenFAST's wave file (.Elev), or a time series with the channel Wave1Elev. If that has
        Azimuth, the rotor follows that.
    wind : path, optional
        A wind field of TurbSim (.bts, or .wnd with its .sum) that covers the rotor, and has the
        mean wind speed of the load case at the hub.
    event : an event of `fowtio.events`, optional
        Release, OperatingGust, WindStep, UniformWind, Shutdown, LineFailure or PlatformMotion.
        It begins at time zero, in the random waves and the mean wind of the
        load case, or in still water if `case` is omitted. The default duration suits the event,
        and nothing is to be discarded.
    progress : callable, optional
        A function, such as `print`, that receives a message at each step.

    Returns
    -------
    TimeSeries
        Wave1Elev, RotorWind (the rotor-effective wind speed about its mean) and the channels, in
        OpenFAST's units. An event lacks RotorWind; one of the wind has Wind1VelX instead.

    Raises
    ------
    ModelError
        The inputs do not suit the load case, the record is too long for this computer's memory, or
        the iteration does not converge.

    Examples
    --------
    >>> model = fowtio.build("my_study/oc4.fowt")
    >>> fowtio.simulate(model, "storm", duration=600.0, seed=2).to_pandas()["PtfmPitch"].max()
    """
    require_type("model", model, Model, "the Model that fowtio.build(study) returns")
    if event is None:
        return simulated_series(analysed_case(model, case), duration, step, seed, waves, wind)
    if waves is not None or wind is not None:
        raise ModelError("an event has the sea and mean wind of its load case; omit waves and wind")
    return simulate_event(model, case, event, duration, step, seed).series
