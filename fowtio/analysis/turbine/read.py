"""Aerodynamic data, controller and turbine models from the files of a study."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import fields, replace
from functools import partial
from pathlib import Path

import numpy as np

from fowtio.alerts import Alert
from fowtio.analysis.model import Model, TurbineModel
from fowtio.analysis.turbine.controlled import ControlledTurbine
from fowtio.analysis.turbine.identified import Separator
from fowtio.analysis.turbine.lin_files import LinFiles, deck_beside
from fowtio.analysis.turbine.linearised import linearised_rotor, linearised_turbine
from fowtio.analysis.turbine.structure import KnownTurbine
from fowtio.analysis.turbine.subtracted_parts import model_parts, subtracted_parts
from fowtio.analysis.turbine.tabulated import TabulatedTurbine
from fowtio.analysis.turbine_point import TurbinePoint
from fowtio.deck.aerodyn import read_aerodynamics, read_dynamic_inflow
from fowtio.deck.deck import Deck, read_deck
from fowtio.deck.turbine.controller import deck_controller
from fowtio.errors import CaseError, FormatError, ModelError, Problem
from fowtio.formats.openfast.input import read_input
from fowtio.formats.openfast.rotor_table import read_rotor_table
from fowtio.study.case import ALL_DOFS, Study
from model.aero.dynamic_inflow import DynamicInflow
from model.linearisation.load_inputs import has_free_platform
from model.rotor.controller import RotorController
from model.rotor.linear_controller import ROTOR_AZIMUTH, RotorSchedule

_OPEN_LOOP = "rotor speed and blade pitch are held at the values of the turbine's matrices"


def with_turbine(
    model: Model, study: Study, deck: Deck | None, known: KnownTurbine, files: Sequence[LinFiles]
) -> tuple[Model, list[str | Alert]]:
    """Return a model with the turbine of a study, and notes on what could not be read."""
    if study.thrust_table:
        model = replace(model, thrust_table=read_rotor_table(study.thrust_table))
    if deck is None:
        if study.rotor is not None:
            study.require_deck("a RotorTable")
        tabulated = _tabulated(model, study, None, known, files)
        return replace(model, turbines=tabulated), [_OPEN_LOOP] if study.wind_speeds else []
    notes, air = list[str | Alert](), None
    try:
        air = read_aerodynamics(deck)
    except FormatError as error:
        if deck.aerodynamics or any(case.parked for case in study.states):
            notes.append(f"AeroDyn's blades and tower are not used: {error}")
    model = replace(model, aerodynamics=air)
    controller, table = _controller(study, deck)
    closed_loop = isinstance(controller, RotorController)
    in_loop = [e for e in study.linearisations if closed_loop and e.wind_speed > 0]
    tabulated = _tabulated(
        model, study, deck, known, [each for each in files if each.entry not in in_loop]
    )
    if study.dofs in (None, ALL_DOFS) and not tabulated:
        elastic = (dof for dof in deck.elastodyn.rotor_dofs if dof in model.structure.rotor_dofs)
        model = replace(model, dofs=(*deck.elastodyn.dofs, *elastic))
    if controller is None:
        if deck.aerodynamics and not tabulated:
            notes.append("the turbine cannot operate in wind; see fowtio init --deck")
        elif deck.has_controller or deck.has_torque_curve:
            notes.append(f"the deck's controller is not used: {_OPEN_LOOP}")
        return replace(model, turbines=tabulated), notes
    rotors = [linearised_rotor(entry, deck) for entry in in_loop]
    notes += [note for _, more in rotors for note in more]
    controlled = ControlledTurbine(
        table=read_rotor_table(table) if table else None,
        loads=study.options.rotor_loads if closed_loop or study.rotor is None else "table",
        linearised=tuple(rotor for rotor, _ in rotors),
        inflow=_dynamic_inflow(deck, study.options.inflow),
        control_step=_control_step(deck),
    )
    turbines: tuple[TurbineModel, ...] = (*tabulated, controlled)
    return replace(model, turbines=turbines, controller=controller), notes


def _control_step(deck: Deck) -> float:
    """Return the interval at which OpenFAST calls the controller library [s]."""
    step = read_input(deck.path).positive("DT", ControlledTurbine.control_step)
    if deck.servodyn is None:
        return step
    servodyn = read_input(deck.servodyn.path)
    return servodyn.number("DLL_DT", 0.0) or servodyn.positive("DT", step)


def _tabulated(
    model: Model, study: Study, deck: Deck | None, known: KnownTurbine, files: Sequence[LinFiles]
) -> tuple[TabulatedTurbine, ...]:
    """Return the turbine models of the linearisation files and of the TurbineFile."""
    by_blades = study.options.wind_inputs == "blades"
    if by_blades and (study.turbine or study.rotor):
        raise ModelError(
            "WindInputs blades needs linearisations with node inputs (LinInputs = 2); a "
            "TurbineFile or RotorTable has none"
        )
    floater = partial(subtracted_parts, deck) if deck else partial(model_parts, model)
    separator, points, problems = Separator(known, floater), [], []
    for each in files:
        entry, blades = each.entry, by_blades and each.entry.wind_speed > 0
        if own := _deck_for(each, deck, known):
            points.append(linearised_turbine(entry, own, blades))
            continue
        try:
            points.append(separator.turbine(each, blades))
        except ValueError as error:
            problems.append(Problem(str(error), study.path, entry.line))
    if problems:
        raise CaseError(problems)
    tables = [points]
    if study.turbine is not None:
        tables.append([TurbinePoint(matrices=t) for t in study.turbine.table.turbines])
    return tuple(TabulatedTurbine.of(model, points) for points in tables if points)


def _deck_for(files: LinFiles, deck: Deck | None, known: KnownTurbine) -> Deck | None:
    """Return the deck for `linearised_turbine`; None if the files' contents must be identified."""
    entry = files.entry
    if deck is None:
        if entry.deck is None or known.elastodyn is None:
            return None
        return replace(read_deck(entry.deck), elastodyn=known.elastodyn)
    if entry.deck or deck_beside(entry.files[0]) or not has_free_platform(files.inputs.dofs):
        return deck
    return None


def _controller(
    study: Study, deck: Deck
) -> tuple[RotorController | RotorSchedule | None, Path | None]:
    """Return the controller of a study and the path of its rotor table.

    Matrices of the turbine in wind replace the deck's controller. A RotorTable does not replace
    OpenFAST's simple variable-speed control, unless the study asks for the linear speed loop.
    """
    servodyn = None if study.wind_speeds else deck.servodyn
    condition, ratio = deck.condition, read_input(deck.elastodyn.path).number("GBRatio", 1.0)
    if study.rotor is None:
        if study.wind_speeds or not deck.can_operate:
            return None, None
        table = servodyn.discon.performance_file if servodyn and servodyn.discon else None
        if condition.state == "fixed speed" and (speed := condition.fixed_speed):
            fixed = RotorSchedule(
                rated_power=np.inf,
                rated_speed=speed,
                minimum_speed=speed,
                fine_pitch=condition.held_pitch,
            )
            return fixed, table
        assert servodyn is not None
        return deck_controller(servodyn, condition, ratio), table
    if servodyn and deck.has_torque_curve and ROTOR_AZIMUTH not in (study.dofs or ()):
        return deck_controller(servodyn, condition, ratio), study.rotor.path
    values = {item.name: getattr(study.rotor, item.name) for item in fields(RotorSchedule)}
    return RotorSchedule(**values), study.rotor.path


def _dynamic_inflow(deck: Deck, wanted: str) -> DynamicInflow | None:
    if wanted == "deck":
        return read_dynamic_inflow(deck)
    return DynamicInflow() if wanted == "dynamic" else None
