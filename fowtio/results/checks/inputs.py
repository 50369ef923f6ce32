"""Alerts for the inputs that do not reach the results; see `fowtio.formats.deck.coverage`."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from fowtio.alerts import INFO, WARNING, Alert, first_few
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import ALL_DOFS, Model
from fowtio.analysis.turbine.controlled import ControlledTurbine
from fowtio.analysis.turbine.held import HeldTurbine
from fowtio.analysis.turbine.selection import is_aeroelastic, turbine_model, turbine_table
from fowtio.formats.deck.coverage.entries import UNKNOWN, UNREAD, Entry
from fowtio.formats.deck.coverage.rules import NO_EFFECT, NOT_MODELLED, PARTS, ROTOR_MODES, USED
from fowtio.study.building.source import Source
from model.turbine.structure.blade import BLADE_MODES

_WARNINGS = {  # by state: code, start of the message, remedy
    NOT_MODELLED: ("not_modelled", "Not modelled", ""),
    UNKNOWN: ("unknown_input", "Unknown input", "Check its spelling and the OpenFAST version."),
    UNREAD: ("unread_input", "Not read", "Check the file and the notes."),
}


def applied_coverage(model: Model, cases: Sequence[LoadCase]) -> list[Entry]:
    """Return all inputs of a model; those of a part that no load case uses have no effect."""
    if model.source is None:
        return []
    parts = {part for case in cases for part in _parts(model, model.source, case)}
    inputs = model.source.inputs
    applied = {(entry.path, entry.line, entry.name) for entry in inputs if entry.part in parts}
    return [
        entry
        if entry.part in parts or entry.state == NO_EFFECT
        else entry._replace(state=NO_EFFECT, effect=f"It applies {PARTS[entry.part]}.")
        for entry in inputs
        if entry.part in parts or (entry.path, entry.line, entry.name) not in applied
    ]


def input_alerts(model: Model, cases: Sequence[LoadCase]) -> Iterator[Alert]:
    """Yield the alerts for the inputs of the parts that the load cases use."""
    if model.source is None:
        return
    parts = [(case.name, _parts(model, model.source, case)) for case in cases]
    names = {part: tuple(name for name, used in parts if part in used) for part in PARTS}
    concerned = {
        part: case_names if len(case_names) < len(cases) else ()
        for part, case_names in names.items()
        if case_names
    }
    yield from entry_alerts(model.source.inputs, concerned)
    for problem in model.source.deck.misplaced if model.source.deck else ():
        remedy = "Restore the order of the lines."
        yield Alert(severity=WARNING, code="input_order", message=str(problem), remedy=remedy)


def entry_alerts(inputs: Sequence[Entry], cases: Mapping[str, tuple[str, ...]]) -> Iterator[Alert]:
    """Yield one warning for each effect, and one note for each module with small effects.

    `cases` gives `Alert.states` for each part that is in use.
    """
    warnings: dict[tuple[str, str, str, tuple[str, ...]], list[Entry]] = {}
    notes: dict[str, list[Entry]] = {}
    for entry in inputs:
        if entry.state in (USED, NO_EFFECT) or entry.alert or entry.part not in cases:
            continue
        if not entry.minor:
            key = entry.code, entry.state, entry.effect, cases[entry.part]
            warnings.setdefault(key, []).append(entry)
        elif not entry.of:
            notes.setdefault(entry.module, []).append(entry)
    for (whole_part, state, effect, states), entries in warnings.items():
        code, start, remedy = _WARNINGS[state]
        message = f"{start}: {_listed([e for e in entries if not e.of])}. {effect}"
        if parameters := dict.fromkeys(entry.name for entry in entries if entry.of):
            message += f" Also ignored: {', '.join(parameters)}."
        yield Alert(
            severity=WARNING,
            code=whole_part or code,
            message=message,
            remedy=remedy,
            states=states,
            effect=1.0 if whole_part else None,
        )
    for k, entries in enumerate(notes.values(), 1):
        message = f"Not modelled, with a small effect: {_listed(entries)}."
        remedy = "For the effects, see fowtio check --inputs." if k == len(notes) else ""
        yield Alert(severity=INFO, code="not_modelled", message=message, remedy=remedy)


def _listed(entries: Sequence[Entry]) -> str:
    """Return inputs with their lines by file. An input in several files is listed for the first."""
    first = {entry.name: entry.path for entry in reversed(entries)}
    shown = dict.fromkeys(entry.path for entry in entries if first[entry.name] == entry.path)
    texts = [
        ", ".join(f"{e.setting} (line {e.line})" for e in entries if e.path == path)
        + f" in {path.name}"
        for path in shown
    ]
    others = list(dict.fromkeys(e.path.name for e in entries if e.path not in shown))
    if others:
        texts.append(f"also in {first_few(others)}")
    return "; ".join(texts)


def _parts(model: Model, source: Source, case: LoadCase) -> set[str]:
    """Return the keys of `PARTS` that a load case uses."""
    study, turbine = source.study, turbine_model(model, case.operation)
    is_deck_case = case.name == "deck" and any(
        case.name == known.name for known in source.load_cases
    )
    waves = any(sea.kind != "still" for sea in case.seas)
    structure = turbine_table(model, case.operation) is None
    wind = structure and case.wind_speed > 0
    operation = isinstance(turbine, ControlledTurbine | HeldTurbine)
    rotor = operation and source.original.closed_loop
    second_order = waves and study.drift_file is None and study.options.wave_drift == "full"
    elastic = is_aeroelastic(model, case.operation)
    dofs = [d for d in model.structure.rotor_dofs if model.dofs == ALL_DOFS or d in model.dofs]
    free = {m: elastic and any(dof.startswith(m) for dof in dofs) for m in ROTOR_MODES}
    operating = case.wind_speed > 0 and case.parked is None
    turning = case.wind_speed > 0 and (case.parked is None or case.parked.idling)
    used = {
        "always": True,
        "dofs": not study.dofs,
        "condition": is_deck_case,
        "platform": study.parts.platform_mass is None,
        "structure": structure,
        "elastic blades": any(free[mode] for mode in BLADE_MODES),
        "no rotation": not (elastic and turning),
        "potential flow": study.hydro is None,
        "excitation": waves and study.hydro is None,
        "waves": waves,
        "second order": second_order and source.original.drift is not None,
        "sum frequencies": second_order and source.original.sum_forces is not None,
        "mooring": model.mooring is not None,
        "line dynamics": model.mooring is not None and model.mooring.dynamics is not None,
        "aerodynamics": (is_deck_case or wind)
        and not (operation and study.rotor and study.rotor.path),
        "wind": wind,
        "operation": operation,
        "closed loop": rotor,
        "elements": wind and elastic,
        "blades": operation and elastic,
        "inflow": (rotor or (operation and elastic)) and study.options.inflow == "deck",
        "matrices in wind": case.wind_speed > 0 and not elastic,
        "matrices in operation": operating and not elastic,
        "table in closed loop": rotor and not elastic,
        **{f"free {mode}": free[mode] for mode in ROTOR_MODES},
        **{f"locked {mode}": structure and not free[mode] for mode in ROTOR_MODES},
    }
    return {part for part in PARTS if used[part]}
