"""Alerts for the inputs that do not reach the results; see `fowtio.formats.deck.coverage`."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from fowtio.alerts import INFO, WARNING, Alert, first_few
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import ALL_DOFS, Model
from fowtio.analysis.turbine.selection import is_aeroelastic, turbine_kind, turbine_table
from fowtio.formats.deck.coverage.entries import UNKNOWN, UNREAD, Entry
from fowtio.formats.deck.coverage.rules import NO_EFFECT, NOT_MODELLED, PARTS, ROTOR_MODES, USED
from fowtio.study.building.source import Source, source_of
from fowtio_model.turbine.structure.blade import BLADE_MODES

_WARNINGS = {  # by state: code, start of the message, remedy
    NOT_MODELLED: (
        "not_modelled",
        "The results lack the effect of inputs that fowtio does not model",
        "",
    ),
    UNKNOWN: (
        "unknown_input",
        "The results lack any effect of inputs that fowtio does not know",
        "Check their spelling and the OpenFAST version.",
    ),
    UNREAD: (
        "unread_input",
        "The results lack any effect of inputs that fowtio could not read",
        "Check the file and the notes.",
    ),
}


def applied_coverage(model: Model, cases: Sequence[LoadCase]) -> list[Entry]:
    """Return every input of the deck with its state, such as used or not modelled.

    An input has no effect if no load case uses its part of the model, such as the moorings.
    """
    source = source_of(model)
    if source is None:
        return []
    used_parts = {part for case in cases for part in _parts(model, source, case)}
    inputs = source.inputs
    # An input can be listed under several parts. If one is used, its unused entries are dropped.
    applied = {(entry.path, entry.line, entry.name) for entry in inputs if entry.part in used_parts}
    entries = []
    for entry in inputs:
        if entry.part in used_parts:
            entries.append(entry)
        elif (entry.path, entry.line, entry.name) not in applied:
            if entry.state != NO_EFFECT:
                # PARTS words when a part is used, such as "if the blades are elastic".
                entry = entry._replace(state=NO_EFFECT, effect=f"It applies {PARTS[entry.part]}.")
            entries.append(entry)
    return entries


def input_alerts(model: Model, cases: Sequence[LoadCase]) -> Iterator[Alert]:
    """Yield alerts on the OpenFAST inputs that are ignored or stand in the wrong line.

    An ignored input is reported only if a load case uses its part of the model, such as the waves.
    """
    source = source_of(model)
    if source is None:
        return
    parts_by_case = [(case.name, _parts(model, source, case)) for case in cases]
    cases_by_part = {
        part: tuple(name for name, used in parts_by_case if part in used) for part in PARTS
    }
    # The alerts of a part name its load cases, unless all load cases use it.
    concerned = {
        part: case_names if len(case_names) < len(cases) else ()
        for part, case_names in cases_by_part.items()
        if case_names
    }
    yield from entry_alerts(source.inputs, concerned)
    for problem in source.deck.misplaced if source.deck else ():
        yield Alert(
            severity=WARNING,
            code="input_order",
            message=str(problem),
            remedy="Restore the order of the lines.",
        )


def deck_run_alerts(model: Model, case: LoadCase, inputs: Sequence[Entry]) -> Iterator[Alert]:
    """Yield alerts on the ignored `inputs` of a deck whose simulation a load case repeats."""
    if source := source_of(model):
        parts = _parts(model, source, case, repeats_deck=True)
        yield from entry_alerts(inputs, dict.fromkeys(parts, (case.name,)))


def entry_alerts(inputs: Sequence[Entry], cases: Mapping[str, tuple[str, ...]]) -> Iterator[Alert]:
    """Yield alerts on ignored inputs: a warning per effect, and a note per module for minor ones.

    `cases` maps each part of the model that is in use to the names of its load cases; no names mean
    all. Each `Entry` is one input of the deck. Its `state` says whether fowtio uses it, and its
    `effect` is a sentence on the consequence if not. An entry with `of` is a parameter of another
    input, and one with `alert` is reported elsewhere.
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

    # An entry has a code of its own if all loads of a part of the turbine are missing. The alert
    # then has an estimated effect of 100 %.
    for (own_code, state, effect, case_names), entries in warnings.items():
        code, start, remedy = _WARNINGS[state]
        inputs_of_effect = [entry for entry in entries if not entry.of]
        message = f"{start}: {_listed(inputs_of_effect)}. {effect}"
        if parameters := dict.fromkeys(entry.name for entry in entries if entry.of):
            message += f" These related inputs are ignored too: {', '.join(parameters)}."
        yield Alert(
            severity=WARNING,
            code=own_code or code,
            kind=(inputs_of_effect or entries)[0].name,
            message=message,
            remedy=remedy,
            states=case_names,
            effect=1.0 if own_code else None,
        )

    for k, entries in enumerate(notes.values(), 1):
        message = (
            "fowtio ignores these inputs, whose effect on the results is small:"
            f" {_listed(entries)}."
        )
        remedy = "For the effects, see fowtio check --inputs." if k == len(notes) else ""
        yield Alert(severity=INFO, code="not_modelled", message=message, remedy=remedy)


def _listed(entries: Sequence[Entry]) -> str:
    """Return a text such as "setting (line 3), setting (line 7) in file" for deck inputs.

    Files that only repeat the inputs of earlier ones are just named at the end, after "also in".
    """
    first_path = {entry.name: entry.path for entry in reversed(entries)}  # the earliest one wins
    listed_paths = dict.fromkeys(
        entry.path for entry in entries if first_path[entry.name] == entry.path
    )
    texts = [
        ", ".join(f"{e.setting} (line {e.line})" for e in entries if e.path == path)
        + f" in {path.name}"
        for path in listed_paths
    ]
    other_files = list(dict.fromkeys(e.path.name for e in entries if e.path not in listed_paths))
    if other_files:
        texts.append(f"also in {first_few(other_files)}")
    return "; ".join(texts)


def _parts(model: Model, source: Source, case: LoadCase, *, repeats_deck: bool = False) -> set[str]:
    """Return the parts of the model (keys of `PARTS`) that a load case uses.

    Each OpenFAST input belongs to such a part, and causes an alert only if that part is in use.
    `PARTS` says in words when each part applies; the functions below have these conditions as code.
    """
    # In a study, the load case that repeats the deck's own simulation is named "deck".
    is_named = case.name == "deck" and any(case.name == known.name for known in source.load_cases)
    is_deck_case = repeats_deck or is_named
    used = {
        "always": True,
        "dofs": not source.study.dofs,
        "condition": is_deck_case,
        **_floater_parts(model, source, case),
        **_structural_parts(model, case),
        **_aerodynamic_parts(model, source, case, is_deck_case),
    }
    return {part for part in PARTS if used[part]}


def _floater_parts(model: Model, source: Source, case: LoadCase) -> dict[str, bool]:
    study = source.study
    has_waves = any(sea.kind != "still" for sea in case.seas)
    second_order = has_waves and study.drift_file is None and study.options.wave_drift == "full"
    return {
        "platform": study.parts.platform_mass is None,
        "potential flow": study.hydro is None,
        "excitation": has_waves and study.hydro is None,
        "waves": has_waves,
        "second order": second_order and source.original.drift is not None,
        "sum frequencies": second_order and source.original.sum_forces is not None,
        "mooring": model.mooring is not None,
        "line dynamics": model.mooring is not None and model.mooring.dynamics is not None,
    }


def _structural_parts(model: Model, case: LoadCase) -> dict[str, bool]:
    from_structure = turbine_table(model, case.operation) is None  # not from tabulated matrices
    aeroelastic = is_aeroelastic(model, case.operation)
    # A rotor mode is free if the model has one of its DOFs, whose names begin with the mode's.
    dofs = [d for d in model.structure.rotor_dofs if model.dofs == ALL_DOFS or d in model.dofs]
    is_free = {m: aeroelastic and any(dof.startswith(m) for dof in dofs) for m in ROTOR_MODES}
    turns_in_wind = case.wind_speed > 0 and (case.parked is None or case.parked.idling)
    turning = turns_in_wind or (case.parked is not None and case.parked.rotor_speed != 0)
    return {
        "structure": from_structure,
        "elastic blades": any(is_free[mode] for mode in BLADE_MODES),
        "no rotation": not (aeroelastic and turning),
        **{f"free {mode}": is_free[mode] for mode in ROTOR_MODES},
        **{f"locked {mode}": from_structure and not is_free[mode] for mode in ROTOR_MODES},
    }


def _aerodynamic_parts(
    model: Model, source: Source, case: LoadCase, is_deck_case: bool
) -> dict[str, bool]:
    study = source.study
    in_wind = case.wind_speed > 0
    has_wind_loads = in_wind and turbine_table(model, case.operation) is None
    # Matrices in open loop contain the operation of the rotor, and need no model of it.
    kind = turbine_kind(model, case.operation)
    has_rotor_model = kind is not None and (
        kind.rotor == "controlled" or (kind.rotor == "held" and kind.loads != "matrices")
    )
    has_rotor_table = bool(has_rotor_model and study.rotor and study.rotor.path)
    closed_loop = has_rotor_model and source.original.closed_loop
    aeroelastic = is_aeroelastic(model, case.operation)
    has_blades = has_rotor_model and aeroelastic
    follows_inflow = study.options.inflow == "deck" and study.options.inflow_time is None
    return {
        "aerodynamics": (is_deck_case or has_wind_loads) and not has_rotor_table,
        "wind": has_wind_loads,
        "operation": has_rotor_model,
        "closed loop": closed_loop,
        "elements": has_wind_loads and aeroelastic,
        "blades": has_blades,
        "inflow": (closed_loop or has_blades) and follows_inflow,
        "matrices in wind": in_wind and not aeroelastic,
        "matrices in operation": in_wind and case.parked is None and not aeroelastic,
        "table in closed loop": closed_loop and not aeroelastic,
    }
