"""Files that a deck names but does not contain, and what a run uses in their place."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from fowtio.errors import ModelError
from fowtio.formats.deck.deck import Deck
from fowtio.formats.deck.turbine.servodyn import control_files
from fowtio.formats.openfast.input import read_input
from fowtio.formats.text import find_file
from fowtio.openfast.controller import deck_library

LIBRARY_MODE = 5  # of the control switches of ServoDyn and of structural control
_SECOND_ORDER = {"MnDrift": "d", "NewmanApp": "d", "DiffQTF": "d", "SumQTF": "s"}
_FIRST_QTF = 10  # WAMIT files .7 to .9 have no letter in their suffix


@dataclass(frozen=True)
class Missing:
    """A missing file.

    Attributes
    ----------
    file, name : str
        The file, and the input that requires it.
    effect : str
        On the run, as a sentence.
    value : str
        That a HydroDyn switch gets instead.
    """

    file: str
    name: str
    effect: str
    value: str = ""


def require_coefficients(deck: Deck) -> None:
    """Raise ModelError for missing first-order WAMIT files; HydroDyn always reads them."""
    if deck.hydrodyn is None:
        return
    stems = [body.coefficients for body in deck.hydrodyn.files]
    names = [
        f"{stem.name}.{suffix}"
        for stem in stems
        for suffix in ("1", "3", "hst")
        if not _exists(stem, suffix)
    ]
    if names:
        raise ModelError(
            f"{deck.hydrodyn.path}, line {deck.hydrodyn.input.line('PotFile')}: the deck lacks "
            f"{', '.join(names)} (PotFile). OpenFAST needs the .1, .3 and .hst files; add them to "
            f"{stems[0].parent}."
        )


def missing_files(deck: Deck) -> Iterator[Missing]:
    """Yield the missing files without which OpenFAST can still run."""
    yield from missing_hydrodynamics(deck)
    field = deck.inflow and deck.inflow.field
    if field and not field.is_file():
        named_by = "FileNameRoot" if field.suffix == ".wnd" else "FileName_BTS"
        yield Missing(field.name, named_by, "Only load cases of a study file have wind.")
    if deck.servodyn is None or deck_library(deck.servodyn) is not None:
        return
    name = Path(read_input(deck.servodyn.path).text("DLL_FileName", "").replace("\\", "/")).name
    if deck.servodyn.controller == "Bladed-style library":
        yield Missing(name, "DLL_FileName", "Operating load cases, if any, use a substitute.")
    elif active_controls(deck):
        yield Missing(name, "StC_CMODE", "The structural control is passive.")


def missing_hydrodynamics(deck: Deck) -> Iterator[Missing]:
    """Yield the potential-flow files that HydroDyn's switches require and the deck lacks."""
    if deck.hydrodyn is None:
        return
    for body in deck.hydrodyn.files:
        stem, source = body.coefficients, deck.hydrodyn.input
        needs = []  # file suffix, switch, effect of a missing file, substitute value
        if deck.hydrodyn.radiation_model == 2:
            needs.append(("ss", "RdtnMod", "Radiation is computed by convolution.", "1"))
        if deck.hydrodyn.excitation_model == 2:
            needs.append(("ssexctn", "ExctnMod", "Wave excitation comes from the .3 file.", "1"))
        for name, letter in _SECOND_ORDER.items():
            # The value of such a switch is the number of WAMIT's file, as in .8 or .12d.
            if number := source.integer(name, 0):
                suffix = f"{number}{letter if number >= _FIRST_QTF else ''}"
                needs.append((suffix, name, "These second-order loads are switched off.", "0"))
        for suffix, *consequence in needs:
            if not _exists(stem, suffix):
                yield Missing(f"{stem.name}.{suffix}", *consequence)


def active_controls(deck: Deck) -> list[Path]:
    """Return the structural-control files that take commands from the controller library."""
    files = control_files(read_input(deck.servodyn.path)) if deck.servodyn else []
    return [f for f, _ in files if read_input(f).integer("StC_CMODE", 0) == LIBRARY_MODE]


def _exists(stem: Path, suffix: str) -> bool:
    return find_file(stem.parent, f"{stem.name}.{suffix}") is not None
