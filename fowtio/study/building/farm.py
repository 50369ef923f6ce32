"""Reading the files of a study with several floaters into a `Farm`."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from math import degrees, remainder, tau
from pathlib import Path

import numpy as np

from fowtio.alerts import WARNING, Alert
from fowtio.analysis.farm.model import Farm, Floater, placement
from fowtio.analysis.load_case import LoadCase, Operation
from fowtio.analysis.model import Model
from fowtio.errors import FormatError, ModelError
from fowtio.formats.deck.coverage.entries import Entry, file_coverage
from fowtio.formats.deck.farm import FarmDeck
from fowtio.formats.file_log import logged_files
from fowtio.formats.mooring.moordyn import MOORDYN, moordyn_mooring
from fowtio.formats.openfast.input import read_input
from fowtio.formats.recording import recording
from fowtio.formats.registry import recognise
from fowtio.study.building.model import read_model, with_line_dynamics
from fowtio.study.building.source import FarmSource, source_of
from fowtio.study.deck_case import deck_load_case
from fowtio.study.farm import FarmLayout, FloaterEntry, WindEntry
from fowtio.study.study_file import Study, load
from fowtio_model.mooring.network import MooringSystem
from fowtio_model.values import differences

_MAX_INITIAL_YAW = 15.0  # deg; more is a turned floater and not an initial displacement


def build_farm(study: Study | str | Path) -> Farm:
    """Read a study with several floaters, or a FAST.Farm deck (.fstf).

    Parameters
    ----------
    study : Study, str or Path
        A study with the table FLOATERS, or its file (.fowt, .fstf).

    Returns
    -------
    Farm
        The floaters with their models and positions, and the shared moorings.

    Raises
    ------
    FowtioError
        As `fowtio.build`, or if the study has a single floater without a table of floaters.

    Examples
    --------
    >>> farm = fowtio.build_farm("validation/shared_mooring/input/pair.fstf")
    """
    study = study if isinstance(study, Study) else load(study)
    with logged_files() as files:
        farm = _read_farm(study)
    assert isinstance(farm.source, FarmSource)
    return replace(farm, source=replace(farm.source, log=study.log | files))


def _read_farm(study: Study) -> Farm:
    layout = study.farm
    if layout is None:
        raise ModelError(f"{study.path} has no table FLOATERS; use fowtio.build")
    if study.options.extras.hydro_loads:
        raise ModelError(
            f"{study.path}: HydroLoads are not available for a farm. Remove that line, or analyse"
            " one floater by itself"
        )

    # A floater has its own OpenFAST deck (.fst), or else that of the study. Floaters with the same
    # deck share one model. `layout.deck` is the FAST.Farm deck, if the farm comes from one.
    decks = dict.fromkeys(entry.deck or study.deck for entry in layout.floaters)
    models = {deck: read_model(replace(study, deck=deck, farm=None)) for deck in decks}
    notes = list[str | Alert](_deck_alerts(layout.deck, models) if layout.deck else ())

    # A study without load cases takes the one load case that its first deck describes. The waves
    # of that deck then act on all floaters.
    deck_cases = {deck: _own_cases(model, layout, notes) for deck, model in models.items()}
    cases = study.cases or next(iter(deck_cases.values()))
    if any(differences(cases[0].seas, other[0].seas) for other in deck_cases.values()):
        text = (
            "The decks of the floaters have different waves; all floaters get those of the first."
        )
        notes.append(_alert(text, "Give the sea as a load case of a study."))
    if layout.mooring and any(model.hull for model in models.values()):
        text = "The section loads of an elastic hull lack the forces of shared mooring lines."
        notes.append(_alert(text, "Use them for the motions only, or set HullModes to 0."))

    floaters = []
    for entry in layout.floaters:
        deck = entry.deck or study.deck
        # `winds` maps the name of a load case to this floater's own wind and turbine state in it.
        # If the load case comes from the decks, each floater keeps those of its own deck. Rows of
        # table WINDS take precedence.
        winds = {} if study.cases else {cases[0].name: _operation(deck_cases[deck][0])}
        winds |= dict(_winds(entry, layout.winds, cases))
        floaters.append(
            Floater(
                name=entry.name,
                model=models[deck],
                winds=winds,
                position=(entry.x, entry.y),
                heading=entry.heading,
            )
        )

    # `coverage` tells for each input of the shared MoorDyn file whether fowtio models it.
    mooring, coverage = _shared_mooring(layout.mooring, floaters)
    mooring, line_notes = with_line_dynamics(mooring, study.options.line_dynamics)
    source = FarmSource(study=study, load_cases=cases, notes=(*notes, *line_notes), inputs=coverage)
    return Farm(floaters=tuple(floaters), mooring=mooring, source=source)


def _operation(case: LoadCase) -> Operation:
    return Operation(*(getattr(case, name) for name in Operation._fields))


def _winds(
    floater: FloaterEntry, rows: Sequence[WindEntry], cases: Sequence[LoadCase]
) -> Iterator[tuple[str, Operation]]:
    """Yield the name of each load case in which table WINDS lists a floater, with its wind.

    Empty cells of the table keep the values of the load case.
    """
    by_name = {case.name: case for case in cases}
    for row in (row for row in rows if row.floater == floater.name and row.case in by_name):
        values = {key: getattr(row, key) for key in ("wind_speed", "turbulence", "wind_heading")}
        operation = _operation(by_name[row.case])._replace(
            **{key: value for key, value in values.items() if value is not None}
        )
        # A turbulence of 0 in the table means steady wind, which is None in a load case.
        yield row.case, operation._replace(turbulence=operation.turbulence or None)


def _own_cases(model: Model, layout: FarmLayout, notes: list[str | Alert]) -> tuple[LoadCase, ...]:
    """Return the load cases of a floater; FAST.Farm's ambient wind replaces that of its deck.

    Alerts about that wind are appended to `notes`.
    """
    source = source_of(model)
    assert source is not None
    if source.study.cases:  # the floater's study has a table of load cases, which takes precedence
        return source.load_cases
    ambient_wind = layout.deck.inflow if layout.deck else None
    if not (ambient_wind and source.deck):
        return source.load_cases

    deck = replace(source.deck, inflow=ambient_wind)
    case, alerts = deck_load_case(deck, model.can_operate, waves=True)
    notes += alerts
    return (replace(case, shear=deck.shear) if deck.shear != model.shear else case,)


def _deck_alerts(deck: FarmDeck, models: Mapping[Path | None, Model]) -> Iterator[Alert]:
    """Yield warnings for the features of a FAST.Farm deck, other than wakes, that are omitted.

    Raises FormatError if the deck of a floater turns it by PtfmYaw.
    """
    for path, model in models.items():
        source = source_of(model)
        assert source is not None
        assert source.deck is not None
        elastodyn = read_input(source.deck.elastodyn.path)
        yaw = elastodyn.number("PtfmYaw", 0.0)
        if abs(degrees(remainder(np.radians(yaw), tau))) > _MAX_INITIAL_YAW:
            hint = (
                f"To turn a floater, set PtfmYaw, NacYaw and PtfmRefY of {path} to 0, and give its "
                "Heading in table FLOATERS of a study"
            )
            raise elastodyn.error("PtfmYaw", "PtfmYaw near 0", f"{yaw:g}", hint)

    name = deck.path.name
    if not deck.common_waves:
        yield _alert(
            f"Mod_WaveField of {name} is not 2, so FAST.Farm does not shift the waves to each "
            "turbine. The model does, which changes the tension of shared lines.",
            "Set Mod_WaveField to 2 before you compare the two.",
        )
    if deck.inflow is None:
        yield _alert(
            f"The ambient wind of {name} comes from a precursor simulation (Mod_AmbWind), which is "
            "not read. Without load cases, each turbine has the wind of its own deck.",
            "Give the wind in the tables LOAD CASES and WINDS of a study.",
        )
    if deck.super_controller:
        yield _alert(f"The super controller of {name} (UseSC) is not modelled.", "")


def _alert(message: str, remedy: str) -> Alert:
    return Alert(severity=WARNING, code="farm_deck", message=message, remedy=remedy)


def _shared_mooring(
    path: Path | None, floaters: Sequence[Floater]
) -> tuple[MooringSystem | None, tuple[Entry, ...]]:
    """Return the moorings of a MoorDyn file, and the input coverage."""
    if path is None:
        return None, ()
    if (kind := recognise(path)) is not MOORDYN:
        raise FormatError(path, None, "a MoorDyn file as shared moorings", kind.name)
    water = {name: getattr(floaters[0].model, name) for name in ("depth", "density", "gravity")}
    with recording() as record:
        mooring = moordyn_mooring(MOORDYN.read(path), **water, **placement(floaters))
    return mooring, file_coverage(path, MOORDYN, record)
