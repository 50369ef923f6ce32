"""The blade data of a study: those of its deck, or of its AeroFile."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path

import numpy as np

from fowtio.alerts import WARNING, Alert
from fowtio.analysis.load_case import Operation
from fowtio.analysis.model import Model
from fowtio.analysis.turbine.held import HeldTurbine
from fowtio.analysis.turbine_point import TurbinePoint
from fowtio.errors import CaseError, FormatError, Problem
from fowtio.formats.deck.aerodyn import (
    air_density_of,
    dynamic_inflow_of,
    read_aerodyn,
    read_tower_drag,
)
from fowtio.formats.deck.deck import Deck
from fowtio.formats.deck.inflowwind import read_inflowwind
from fowtio.formats.openfast.input import read_input
from fowtio.study.study_file import Study
from fowtio.study.turbine.lin_files import LinFiles
from fowtio.study.turbine.structure import KnownTurbine
from fowtio_model.turbine.aero.dynamic_inflow import DynamicInflow
from fowtio_model.turbine.aero.generic_blade import generic_tower

_SAME_SHEAR = 0.005


def with_blade_data(
    model: Model, study: Study, deck: Deck | None, known: KnownTurbine
) -> tuple[Model, list[str | Alert]]:
    """Return a model with the blades, the tower drag and the air of AeroDyn's file, with notes.

    Raises
    ------
    FormatError
        The study's AeroFile cannot be read. For that of a deck, there is only a note.
    """
    if deck is not None:
        try:
            return replace(model, aerodynamics=deck.read_aerodynamics()), _moved_blade(deck.aerodyn)
        except FormatError as error:
            needed = deck.aerodynamics or any(case.parked for case in study.cases)
            return model, [f"AeroDyn's blades and tower are not used: {error}"] if needed else []
    if study.parts.aerodyn is None:
        return model, []
    assert known.elastodyn is not None  # see missing_inputs
    model = replace(
        model,
        aerodynamics=read_aerodyn(study.parts.aerodyn, known.elastodyn.path),
        air_density=air_density_of(read_input(study.parts.aerodyn), model.air_density),
    )
    return model, _moved_blade(study.parts.aerodyn)


def with_mean_wind(
    model: Model, study: Study, files: Sequence[LinFiles]
) -> tuple[Model, list[str | Alert]]:
    """Return a model without a deck in the wind of InflowFile or of the .lin files, with notes."""
    if study.parts.inflowwind:
        inflow = read_inflowwind(study.parts.inflowwind)
        shear = inflow.shear(model.structure.hub_height, study.settings.duration)
        return replace(model, shear=shear, upflow=inflow.upflow), []
    shear, notes = _linearised_shear(study, files)
    return replace(model, shear=shear), notes


def _moved_blade(aerodyn: Path | None) -> list[str | Alert]:
    """Return a note if the blade file is not where AeroDyn's file says."""
    source, name = read_input(aerodyn) if aerodyn else None, "ADBlFile(1)"
    if source is None or not source.has(name) or source.optional_file(name):
        return []
    return [f"{source.text(name)} does not exist, so {source.moved_file(name)} is used"]


def with_tower_drag(model: Model, study: Study, deck: Deck | None) -> Model:
    """Return a model with the wind loads on the tower that TowerDrag selects.

    Raises
    ------
    CaseError, FormatError
        The study gives no blade data, or AeroDyn's file has no tower.
    """
    wanted = study.options.tower_drag
    if wanted == "deck":
        return model
    if (aerodynamics := model.aerodynamics) is None:
        text = f"TowerDrag {wanted} needs AeroDyn's files; name a Deck with them, or an AeroFile"
        raise CaseError([Problem(text, study.path)])
    if wanted == "no":
        tower = None
    elif aerodynamics.is_generic:
        tower = aerodynamics.tower or generic_tower(model.tower)
    else:
        path = deck.aerodyn if deck else study.parts.aerodyn
        assert path is not None
        tower = read_tower_drag(path)
    return replace(model, aerodynamics=replace(aerodynamics, tower=tower))


def _linearised_shear(study: Study, files: Sequence[LinFiles]) -> tuple[float, list[str | Alert]]:
    """Return the median shear exponent of the linearisations in wind, with a note.

    It applies to the load cases that give no Shear.
    """
    exponents = [row.shear for row in files if row.entry.wind_speed > 0]
    if not any(exponents):
        return 0.0, []
    shear = float(np.median(exponents))
    text = f"load cases without Shear have the exponent {shear:g}"
    if np.ptp(exponents) < _SAME_SHEAR:
        return shear, [f"{text} of the linearisations"]

    # Differing exponents need a warning only if a load case in wind relies on the median.
    text = (
        "The wind shear may not be the intended one, because it differs between the"
        f" linearisations. The {text}, which is their median."
    )
    if not any(case.wind_speed and case.shear is None for case in study.cases):
        return shear, [text]
    remedy = "Give Shear in table LOAD CASES."
    return shear, [Alert(severity=WARNING, code="inflow", message=text, remedy=remedy)]


def dynamic_inflow(study: Study, deck: Deck | None) -> DynamicInflow | None:
    """Return the delay of the wake that Inflow selects; None for a wake in equilibrium."""
    wanted = study.options.inflow
    if wanted != "equilibrium" and study.options.inflow_time:
        return DynamicInflow(time_constant=study.options.inflow_time)
    if wanted == "deck" and (deck or study.parts.aerodyn):
        path = deck.aerodyn if deck else study.parts.aerodyn
        return dynamic_inflow_of(read_input(path)) if path else None
    return None if wanted == "equilibrium" else DynamicInflow()


def held_turbine(
    study: Study,
    deck: Deck | None,
    pitches: Mapping[LinFiles, float],
    points: Mapping[LinFiles, TurbinePoint],
) -> HeldTurbine:
    """Return a blade-element turbine whose rotor speed and pitch are held as linearised.

    `pitches` has the blade pitch [rad] of each linearisation in wind, and `points` has the turbines
    that these files determine.
    """
    files = list(pitches)
    return HeldTurbine(
        wind_speeds=tuple(row.entry.wind_speed for row in files),
        rotor_speeds=tuple(row.rotor_speed for row in files),
        blade_pitches=tuple(pitches.values()),
        surge_forces=tuple(_surge_force(points[row]) if row in points else np.nan for row in files),
        inflow=dynamic_inflow(study, deck),
    )


def blade_data_alerts(
    model: Model,
    study: Study,
    pitches: Mapping[LinFiles, float],
    points: Mapping[LinFiles, TurbinePoint],
) -> tuple[Alert, ...]:
    """Warn if the blade data do not give the largest mean wind load of the linearisations."""
    rows = [row for row, pitch in pitches.items() if row in points and np.isfinite(pitch)]
    if not rows:
        return ()
    row = max(rows, key=lambda row: _surge_force(points[row]))
    held = held_turbine(study, None, {row: pitches[row]}, points)
    return held.force_alerts(model, Operation(row.entry.wind_speed), study.settings)


def _surge_force(point: TurbinePoint) -> float:
    return float(point.matrices.with_dofs(("surge",)).force[0])
