"""The conditions that OpenFAST's input files give.

Each module is read by itself, because a copied folder of results often lacks shared files.
"""

from __future__ import annotations

from dataclasses import replace
from math import isclose, remainder, tau
from pathlib import Path

import numpy as np

from fowtio.analysis.model import Model
from fowtio.errors import FormatError, FowtioError, ModelError
from fowtio.formats.deck.deck import deck_inflow, read_deck_condition, read_deck_sea
from fowtio.formats.deck.fast7_input import read_module
from fowtio.formats.deck.inflowwind import HubWind
from fowtio.formats.deck.layouts import PRIMARY
from fowtio.study.building.source import source_of
from fowtio.validation.inference.conditions import (
    CHANNELS,
    INPUT_FILES,
    IRREGULAR,
    REGULAR,
    WHITE_NOISE,
    WIND_FIELD,
    RecordConditions,
    SeaOfRecord,
    WindOfRecord,
)
from fowtio.validation.inference.from_turbsim import with_turbsim
from fowtio.validation.reference.missing_parts import deck_switches
from fowtio_model.environment.current import Current
from fowtio_model.environment.sea import SeaState, wave_spectrum
from fowtio_model.turbine.aero.aerodynamics import Parked

_SEA_MISMATCH = 0.1  # relative, at least; second-order waves and cut-offs change a sea by less
_HEADING_MISMATCH = np.radians(25.0)  # a floater in a cross wind yaws by less
_SPEED_ROUNDING = 0.1 * np.pi / 30  # rad/s, of a recorded rotor speed
_AT_HUB = 0.03  # of the hub height; the mean wind speed then differs by 0.5 %


def with_inputs(conditions: RecordConditions, primary: Path, model: Model) -> RecordConditions:
    """Replace the conditions inferred from a record's channels by those of its OpenFAST deck.

    `primary` is the .fst file. A part of the deck that cannot be read, or that contradicts the
    record, is skipped with a remark.
    """
    parts = {"waves": _with_sea, "wind": _with_wind, "rotor": _with_rotor, "model": _with_switches}
    for subject, with_part in parts.items():
        try:
            conditions = with_part(conditions, primary, model)
        except FowtioError as error:
            remark = f"The input files are not used for the {subject}: {error}"
            remark += "" if remark.endswith((".", "?")) else "."
            conditions = replace(conditions, remarks=(*conditions.remarks, remark))
    return conditions


def _mark_from_inputs(conditions: RecordConditions, *names: str) -> RecordConditions:
    return replace(conditions, origins={**conditions.origins, **dict.fromkeys(names, INPUT_FILES)})


def _with_sea(conditions: RecordConditions, primary: Path, model: Model) -> RecordConditions:
    """Return the conditions with the waves, current and wave probe of the deck `primary`.

    ModelError is raised if the recorded height, period or heading of the waves contradicts the
    deck.
    """
    water = read_deck_sea(primary)
    recorded = conditions.sea
    conditions = _mark_from_inputs(
        replace(conditions, current=water.current or Current()), "current"
    )
    probe = water.input.number("WaveElevxi", 0.0), water.input.number("WaveElevyi", 0.0)
    conditions = replace(conditions, probe=probe)
    if water.sea is None:  # the waves came from a routine, or from a file that is missing
        return conditions

    sea = replace(_described([water.sea, *water.more_seas], model.time_scale), deck=primary)
    # `origins` says where each condition comes from. Only one that was inferred from the recorded
    # CHANNELS, and not assumed, can contradict the deck.
    if recorded is not None and conditions.origins["waves"] == CHANNELS:
        _require_same_waves(recorded, sea, water.input.path)
        # The heading is checked only in one long-crested sea with the wave probe at the origin.
        has_one_heading = not (sea.spreading or water.more_seas)
        is_evident = conditions.origins.get("wave heading") == CHANNELS and not any(probe)
        if has_one_heading and is_evident:
            _require_same_heading(recorded, sea, water.input.path)

    conditions = replace(conditions, sea=sea)
    return _mark_from_inputs(conditions, "waves", "wave heading", "wave spreading")


def _require_same_waves(recorded: SeaOfRecord, sea: SeaOfRecord, file: Path) -> None:
    """Raise ModelError if the recorded wave height or period contradicts the sea of a file."""
    # `scatter` is the relative difference in wave height that two seeds can have.
    allowed = max(_SEA_MISMATCH, 1.5 * recorded.scatter)
    pairs = (sea.height, recorded.height), (sea.period, recorded.period)
    if not all(isclose(*pair, rel_tol=allowed) for pair in pairs):
        raise ModelError(
            f"{file.name} gives 4σ = {sea.height:.3g} m and a median period of"
            f" {sea.period:.3g} s, but the record has {recorded.height:.3g} m and"
            f" {recorded.period:.3g} s"
        )


def _require_same_heading(recorded: SeaOfRecord, sea: SeaOfRecord, file: Path) -> None:
    """Raise ModelError if the recorded wave heading contradicts the sea of a file."""
    heading_difference = abs(remainder(sea.heading - recorded.heading, tau))
    if heading_difference > _HEADING_MISMATCH:
        raise ModelError(
            f"{file.name} gives a heading of {np.degrees(sea.heading):.0f}°, but"
            f" surge and sway show {np.degrees(recorded.heading):.0f}°"
        )


def _described(seas: list[SeaState], time_scale: float) -> SeaOfRecord:
    """Return the height 4 σ and the median period of simultaneous seas, as a record would show."""
    main = seas[0]
    # A regular wave is a spectrum in a band [Hz] that is narrower than the spacing of any grid.
    # Each band therefore gets frequencies of its own, and one just outside each of its edges.
    bands = [2 * np.pi * np.linspace(*sea.band, 50) for sea in seas if sea.band]
    edges = [band[[0, -1]] * (1 - 1e-9, 1 + 1e-9) for band in bands]
    omega = np.unique(np.concatenate([np.linspace(0.005, 10.0, 4000) / time_scale, *bands, *edges]))
    # This is the variance below each frequency, which reaches half its total at the median.
    variance = np.cumsum(sum(wave_spectrum(sea, omega) for sea in seas) * np.gradient(omega))
    if not variance[-1]:
        return SeaOfRecord()

    kind = IRREGULAR
    if main.band and len(seas) == 1:
        kind = REGULAR if main.regular else WHITE_NOISE
    return SeaOfRecord(
        kind=kind,
        height=4 * np.sqrt(variance[-1]),
        period=2 * np.pi / np.interp(variance[-1] / 2, variance, omega),
        heading=main.heading,
        spreading=main.spreading,
    )


def _with_wind(conditions: RecordConditions, primary: Path, model: Model) -> RecordConditions:
    """Return the conditions with the hub wind of the deck `primary`.

    ModelError is raised if the recorded wind contradicts the deck. If the wind file cannot be read,
    TurbSim's files give the wind, or else the recorded wind is extrapolated to the hub.
    """
    main = read_module(primary, PRIMARY)
    is_recorded = conditions.origins["wind"] == CHANNELS  # and not merely assumed
    recorded = conditions.wind if is_recorded else None
    if not (main.integer("CompInflow") and main.integer("CompAero")):
        if recorded and recorded.speed and not main.integer("CompInflow"):
            speed = f"{recorded.speed:.3g} m/s"
            raise ModelError(f"{primary.name} has no wind, but the record has {speed}")
        return _with_hub_wind(conditions, HubWind(), None)

    inflow = deck_inflow(main)
    if inflow is None:
        raise ModelError(f"{primary.name} names no wind that can be read")
    hub_height = model.structure.hub_height
    height = inflow.input.number("WindVziList", hub_height)  # of InflowWind's wind output
    if is_recorded and height > 0 and not isclose(height, hub_height, rel_tol=_AT_HUB):
        conditions = replace(conditions, wind_height=height)  # it was not recorded at the hub
    height_ratio = hub_height / (conditions.wind_height or hub_height)
    try:
        hub = inflow.at_hub(hub_height, main.number("TMax"))
    except FormatError:  # wind files are large, and often deleted
        if recorded:
            at_hub = replace(recorded, speed=recorded.speed * height_ratio**model.shear)
            conditions = _with_direction(conditions, at_hub, inflow.heading)
        conditions = with_turbsim(conditions, hub_height, inflow)
        if not recorded and conditions.origins["wind"] != INPUT_FILES:
            raise
        return conditions
    if recorded:
        _require_same_wind(recorded, hub, height_ratio, inflow.path)
    return with_turbsim(_with_hub_wind(conditions, hub, inflow.field), hub_height, inflow)


def _with_hub_wind(
    conditions: RecordConditions, hub: HubWind, field: Path | None
) -> RecordConditions:
    """Return the conditions with the wind of an InflowWind file, and of the `field` it names."""
    wind = WindOfRecord(
        speed=hub.speed,
        nominal_speed=hub.nominal_speed,
        std=hub.grid_std or hub.std,
        duration=hub.grid_duration or conditions.duration,
        heading=hub.heading,
        shear=hub.shear,
        field=field,
        spacing=hub.grid.mean_spacing if hub.grid else None,
    )
    origins = {**conditions.origins, "turbulence": WIND_FIELD if field else INPUT_FILES}
    conditions = replace(conditions, wind=wind, origins=origins)
    return _mark_from_inputs(conditions, "wind", "wind direction", "wind shear")


def _require_same_wind(
    recorded: WindOfRecord, hub: HubWind, height_ratio: float, file: Path
) -> None:
    """Raise ModelError if a recorded wind contradicts the hub wind of an InflowWind file.

    The x components are compared at the height of the record. `height_ratio` is the hub height
    divided by that height.
    """
    expected_x = hub.speed / height_ratio**hub.shear * np.cos(hub.heading)
    recorded_x = recorded.speed * np.cos(recorded.heading)
    has_mean = abs(recorded_x - expected_x) <= recorded.mean_scatter(hub.speed)
    if not (has_mean and recorded.can_have_std(hub.std)):
        raise ModelError(
            f"{file.name} gives {hub.speed:.3g} m/s with σ = {hub.std:.2g} m/s, but"
            f" the record has {recorded.speed:.3g} and {recorded.std:.2g} m/s"
        )


def _with_direction(
    conditions: RecordConditions, recorded: WindOfRecord, heading: float
) -> RecordConditions:
    """Complete a wind of which only the component along x may have been recorded.

    `heading` is the deck's wind direction [rad]. More than 60° from the x axis, the wind is
    unknown.
    """
    if conditions.origins["wind direction"] == CHANNELS:
        return replace(conditions, wind=recorded)
    cosine = abs(np.cos(heading))
    if cosine < 0.5:
        return replace(conditions, wind=None)
    # `excess` is the mean speed after the transient less that of the whole record.
    wind = replace(
        recorded, speed=recorded.speed / cosine, excess=recorded.excess / cosine, heading=heading
    )
    return _mark_from_inputs(replace(conditions, wind=wind), "wind direction")


def _with_rotor(conditions: RecordConditions, primary: Path, model: Model) -> RecordConditions:
    """Complete nacelle yaw, rotor state and blade pitch from the deck `primary`.

    What was inferred from the recorded channels (origin CHANNELS) takes precedence, because a
    controller can keep the rotor feathered.
    """
    turbine = read_deck_condition(primary)
    origins = conditions.origins
    if origins["yaw error"] != CHANNELS:
        conditions = _mark_from_inputs(
            replace(conditions, nacelle_yaw=turbine.nacelle_yaw), "yaw error"
        )

    parked = conditions.parked
    recorded_speed = parked.rotor_speed if parked and origins["rotor state"] == CHANNELS else None
    is_calm = conditions.wind is not None and not conditions.wind.speed
    if is_calm:
        parked = parked or model.standstill
    if origins["rotor state"] != CHANNELS:
        conditions = _mark_from_inputs(conditions, "rotor state")
        if turbine.is_stopped:
            parked = parked or Parked()
        elif conditions.wind and conditions.wind.speed:
            parked = None
    if parked is None:
        return replace(conditions, parked=None)

    of_deck = turbine.parked(parked.yaw_error)
    has_pitch = turbine.is_stopped or turbine.held_pitch is not None
    pitch = parked.blade_pitch
    if has_pitch and origins["blade pitch"] != CHANNELS:
        pitch = of_deck.blade_pitch
        conditions = _mark_from_inputs(conditions, "blade pitch")
    parked = replace(of_deck if turbine.is_stopped else parked, blade_pitch=pitch)
    if is_calm:
        aerodynamics = read_module(primary, PRIMARY).integer("CompAero", 0) != 0
        rotor = turbine.in_calm_air(aerodynamics=aerodynamics)
        speed = rotor.rotor_speed
        if recorded_speed is not None and abs(recorded_speed - speed) > _SPEED_ROUNDING:
            speed = recorded_speed  # such as that to which the generator has slowed the rotor
        azimuth = None if speed else parked.azimuth
        coasts = rotor.idling and speed != 0
        parked = replace(parked, idling=coasts, rotor_speed=speed, azimuth=azimuth)
    return replace(conditions, parked=parked)


def _with_switches(conditions: RecordConditions, primary: Path, model: Model) -> RecordConditions:
    """Add the modules and DOFs of the deck `primary`, and a remark if the model's deck differs."""
    try:
        of_run = deck_switches(primary)
    except FormatError:
        return conditions  # the remark on the rotor names the file
    conditions = replace(conditions, switches=of_run)
    source = source_of(model)
    if source is None or source.deck is None:
        return conditions
    of_model = deck_switches(source.deck.path)
    differing = [f"{name} {value}" for name, value in of_run.items() if value != of_model[name]]
    if not differing:
        return conditions
    remark = f"Unlike the deck of the model, the run has {', '.join(differing)}."
    return replace(conditions, remarks=(*conditions.remarks, remark))
