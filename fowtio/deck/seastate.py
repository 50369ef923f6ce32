"""Waves and current of a deck: SeaState's file, or HydroDyn's in decks older than SeaState."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from pathlib import Path

import numpy as np

from fowtio.deck.layouts import SEASTATE_FILE
from fowtio.errors import FormatError, Problem
from fowtio.formats.format import Format
from fowtio.formats.openfast.input import InputFile, gives, read_input
from fowtio.formats.text import find_file, number_rows, read_lines
from model.environment.current import Current
from model.environment.sea import SeaState, default_gamma

WAVE_MODELS = {
    0: "still water",
    1: "regular waves",
    2: "JONSWAP spectrum",
    3: "white noise",
    4: "spectrum of a user's routine",
    5: "wave elevation from a file",
    6: "wave kinematics from files",
    7: "wave components from a file",
}
_REGULAR_WIDTH = 0.005  # half width of the band of a regular wave, of its frequency
_ELEVATION_BINS = 200  # at most, of the spectrum of a wave record


@dataclass(frozen=True, eq=False, kw_only=True)
class DeckSea:
    """Water of a deck.

    Attributes
    ----------
    sea : SeaState or None
        None for waves that have no spectrum.
    wave_model : str
        WaveMod as written.
    density, depth : float or None
        [kg/m³], [m]; None when left to the primary file.
    current : Current or None
        Without its depth, which is that of the deck.
    notes : tuple of Problem
        What was assumed.
    """

    sea: SeaState | None
    wave_model: str
    density: float | None
    depth: float | None
    current: Current | None
    input: InputFile
    notes: tuple[Problem, ...] = field(default=())


def read_seastate(path: str | Path) -> DeckSea:
    """Return the water of a SeaState file; see `deck_sea`.

    Raises
    ------
    FormatError
    """
    return deck_sea(read_input(path, SEASTATE_FILE))


def deck_sea(deck: InputFile) -> DeckSea:
    """Return the water of an input file that has OpenFAST's waves section.

    A regular wave becomes a narrow band with the same variance, a wave file its spectrum.

    Parameters
    ----------
    deck : InputFile
        SeaState's file, or HydroDyn's.

    Raises
    ------
    FormatError
    """
    text = deck.text("WaveMod")
    kind = re.match(r"\d+", text)
    if kind is None:
        raise FormatError(deck.path, deck.line("WaveMod"), "a number for WaveMod", text)
    notes: list[Problem] = []
    read = {0: _still, 1: _regular, 2: _jonswap, 3: _white_noise, 5: _elevation, 7: _components}
    sea = read[int(kind[0])](deck, notes) if int(kind[0]) in read else None
    return DeckSea(
        sea=sea,
        wave_model=text,
        density=deck.positive("WtrDens", None),
        depth=deck.positive("WtrDpth", None),
        current=_current(deck),
        input=deck,
        notes=tuple(notes),
    )


def _still(deck: InputFile, notes: list[Problem]) -> SeaState:
    return SeaState(kind="still")


def _regular(deck: InputFile, notes: list[Problem]) -> SeaState:
    """Return a narrow band with the variance H²/8 of a regular wave of height H."""
    height, period = deck.number("WaveHs"), deck.number("WaveTp")
    if height == 0:
        return SeaState(kind="still")
    if period <= 0:
        raise FormatError(deck.path, deck.line("WaveTp"), "a period above zero", f"{period:g}")
    text = f"regular wave of {height:g} m and {period:g} s: a narrow band of the same variance"
    notes.append(Problem(text, deck.path, deck.line("WaveMod")))
    band = ((1 - _REGULAR_WIDTH) / period, (1 + _REGULAR_WIDTH) / period)
    return _sea(
        deck,
        "WaveHs",
        kind="white_noise",
        significant_height=np.sqrt(2) * height,
        band=band,
        heading=_heading(deck),
    )


def _jonswap(deck: InputFile, notes: list[Problem]) -> SeaState:
    height, period = deck.number("WaveHs"), deck.number("WaveTp")
    default = default_gamma(height, period) if height > 0 and period > 0 else None
    return _sea(
        deck,
        "WaveHs",
        kind="jonswap",
        significant_height=height,
        peak_period=period,
        gamma=deck.number("WavePkShp", default),
        heading=_heading(deck),
        spreading=_spreading(deck),
        low_cutoff=deck.number("WvLowCOff"),
        high_cutoff=deck.number("WvHiCOff"),
    )


def _white_noise(deck: InputFile, notes: list[Problem]) -> SeaState:
    band = (deck.number("WvLowCOff") / (2 * np.pi), deck.number("WvHiCOff") / (2 * np.pi))
    return _sea(
        deck,
        "WvHiCOff",
        kind="white_noise",
        significant_height=deck.number("WaveHs"),
        band=band,
        heading=_heading(deck),
        spreading=_spreading(deck),
    )


def _elevation(deck: InputFile, notes: list[Problem]) -> SeaState | None:
    """Return the spectrum of a wave record (.Elev: time [s], elevation [m]), None without it."""
    table = _wave_file(deck, ".Elev", 2, notes)
    if table is None or len(table) < 16:
        return None
    time, elevation = table[:, 0], table[:, 1] - table[:, 1].mean()
    amplitude = np.abs(np.fft.rfft(elevation)[1:]) * 2 / len(elevation)
    omega = 2 * np.pi * np.arange(1, len(amplitude) + 1) / (len(time) * (time[1] - time[0]))
    return _sum_of_components(deck, omega, amplitude, _heading(deck))


def _components(deck: InputFile, notes: list[Problem]) -> SeaState | None:
    """Return the spectrum of components: omega [rad/s], height [m], heading [deg], phase [rad]."""
    table = _wave_file(deck, "", 4, notes)
    if table is None:
        return None
    order = np.argsort(table[:, 0])
    omega, height, heading = table[order, :3].T
    mean = np.angle(np.sum(height**2 * np.exp(1j * np.radians(heading))))
    return _sum_of_components(deck, omega, height / 2, float(mean))


def _wave_file(deck: InputFile, suffix: str, columns: int, notes) -> np.ndarray | None:
    """Return the numbers of a wave file, None (with a note) when it is not there."""
    name = deck.text("WvKinFile")
    path = find_file(deck.path.parent, name + suffix) or find_file(deck.path.parent, name)
    if path is None:
        text = f"wave file {name}{suffix} not found: the deck gives no sea state"
        notes.append(Problem(text, deck.path, deck.line("WvKinFile")))
        return None
    lines = read_lines(path)
    start = next((i for i, line in enumerate(lines) if re.match(r"\s*[-+.\d]", line)), 0)
    rows = [line for line in lines[start:] if not line.lstrip().startswith(("!", "#", "%"))]
    row_text = f"a row of {columns} numbers"
    return np.array(number_rows(path, rows, start + 1, (columns,), row_text))


def _sum_of_components(deck: InputFile, omega, amplitude, heading: float) -> SeaState:
    """Return the spectrum of wave components, averaged over bands of frequency."""
    inside = (omega > 0) & (omega < 2 * np.pi)  # periods above 1 s
    omega, variance = omega[inside], amplitude[inside] ** 2 / 2
    count = int(np.clip(len(omega) // 4, 2, _ELEVATION_BINS))
    edges = np.linspace(omega.min() * 0.99, omega.max() * 1.01, count + 1)
    level = np.histogram(omega, edges, weights=variance)[0] / np.diff(edges)
    ends = np.stack([edges[:-1] * (1 + 1e-9), edges[1:] * (1 - 1e-9)], axis=1)  # constant between
    return _sea(
        deck,
        "WvKinFile",
        kind="table",
        omega=ends.ravel(),
        spectrum=np.repeat(level, 2),
        heading=heading,
    )


def _heading(deck: InputFile) -> float:
    return float(np.radians(deck.number("WaveDir", 0.0)))


def _current(deck: InputFile) -> Current | None:
    """Return the standard current profile (CurrMod 1), None for others."""
    if deck.integer("CurrMod", 0) != 1:
        return None
    current = Current(
        sub_surface=deck.number("CurrSSV0"),
        sub_surface_heading=np.radians(deck.number("CurrSSDir", deck.number("WaveDir", 0.0))),
        near_surface=deck.number("CurrNSV0"),
        near_surface_depth=deck.number("CurrNSRef"),
        near_surface_heading=np.radians(deck.number("CurrNSDir")),
        depth_independent=deck.number("CurrDIV"),
        depth_independent_heading=np.radians(deck.number("CurrDIDir")),
    )
    if current.near_surface and current.near_surface_depth <= 0:
        line, text = deck.line("CurrNSRef"), deck.text("CurrNSRef")
        raise FormatError(deck.path, line, "a depth above zero", text)
    return None if current.still else current


def _spreading(deck: InputFile) -> float | None:
    """Return the exponent s of cos^2s(x/2) that spreads as OpenFAST's cos^2S(pi x/R) does.

    Both have the same mean of cos x, which is s/(s + 1) for the first; at a range R of 360 degrees
    s is S. Source: OpenFAST, HydroDyn theory, directional spreading.
    """
    if deck.integer("WaveDirMod", 0) != 1:
        return None
    exponent, span = deck.number("WaveDirSpread"), np.radians(deck.number("WaveDirRange", 360.0))
    for name, wrong in (
        ("WaveDirSpread", exponent <= 0),
        ("WaveDirRange", not 0 < span <= 2 * np.pi + 1e-9),
    ):
        if wrong:
            expected = f"{name} above zero (and up to 360 degrees)"
            raise FormatError(deck.path, deck.line(name), expected, deck.text(name))
    x = (np.arange(2000) + 0.5) / 2000 * span - span / 2
    weight = np.cos(np.pi * x / span) ** (2 * exponent)
    mean = float((weight * np.cos(x)).sum() / weight.sum())
    return mean / (1 - mean)


def _sea(deck: InputFile, name: str, **values) -> SeaState:
    try:
        return SeaState(**values)
    except ValueError as error:
        raise FormatError(deck.path, deck.line(name), "a possible sea", hint=str(error)) from None


def _describe(sea: DeckSea) -> list[tuple[str, str]]:
    kind = WAVE_MODELS.get(int(re.split(r"\D", sea.wave_model)[0]), "unknown")
    if sea.sea is not None and sea.sea.peak_period is not None:
        kind += f", Hs {sea.sea.significant_height:g} m, Tp {sea.sea.peak_period:g} s"
    return [
        ("sea", f"WaveMod {sea.wave_model}: {kind}" + ("" if sea.sea else ", no sea state")),
        ("current", "steady" if sea.current else "none"),
        ("depth", f"{sea.depth:g} m" if sea.depth else "of the primary file"),
    ]


SEASTATE = Format(
    name="SeaState input file",
    recognises=gives("WaveMod", "WaveHs"),
    read=read_seastate,
    describe=_describe,
    problems=lambda sea: [str(note) for note in (*sea.input.notes, *sea.notes)],
)
