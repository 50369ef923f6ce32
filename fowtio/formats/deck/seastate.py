"""Waves and current of a deck: SeaState's file, or HydroDyn's in decks older than SeaState."""

from __future__ import annotations

import re
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.errors import FormatError, Problem
from fowtio.formats.deck.layouts import SEASTATE_FILE
from fowtio.formats.format import Format
from fowtio.formats.openfast.input import InputFile, gives, read_input
from fowtio.formats.openfast.wave_files import read_elevation, read_wave_rows
from fowtio.formats.text import find_file
from fowtio_model.environment.current import Current, WavesOnCurrent, current_velocity
from fowtio_model.environment.sea import SeaState, default_gamma, regular_wave, seas_of_components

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


@dataclass(frozen=True, eq=False, kw_only=True)
class DeckSea:
    """Water of a deck.

    Attributes
    ----------
    sea : SeaState or None
        None for waves that have no spectrum.
    more_seas : tuple of SeaState
        Further components or directions of a wave file.
    interaction : int
        WvCrntMod: 1 for the Doppler shift, 2 if the current also changes the amplitudes.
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
    more_seas: tuple[SeaState, ...]
    interaction: int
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
        The file cannot be read, or an input of the waves or the current is missing or invalid.
    """
    return deck_sea(read_input(path, SEASTATE_FILE))


def deck_sea(deck: InputFile) -> DeckSea:
    """Return waves, current, depth and density of a file that has OpenFAST's waves section.

    A regular wave becomes a narrow band with the same variance, a wave file its spectrum.

    Parameters
    ----------
    deck : InputFile
        SeaState's file, or HydroDyn's.

    Raises
    ------
    FormatError
        An input of the waves or the current is missing or invalid.
    """
    text = deck.text("WaveMod")
    digits = re.match(r"\d+", text)  # a phase may follow, as in 1P30
    if digits is None:
        raise deck.error("WaveMod", "a number for WaveMod")
    notes: list[Problem] = []
    readers = {0: _still, 1: _regular, 2: _jonswap, 3: _white_noise, 5: _elevation, 7: _components}
    wave_mod = int(digits[0])
    # WaveMod 4 (a user's routine) and 6 (kinematics from files) give no sea state.
    seas = readers[wave_mod](deck, notes) if wave_mod in readers else []
    interaction = deck.choice("WvCrntMod", (0, 1, 2), "WvCrntMod 0, 1 or 2", 0)
    return DeckSea(
        sea=seas[0] if seas else None,
        more_seas=tuple(seas[1:]),
        interaction=interaction,
        wave_model=text,
        density=deck.positive("WtrDens", None),
        depth=deck.positive("WtrDpth", None),
        current=_current(deck),
        input=deck,
        notes=tuple(notes),
    )


def on_current(sea: DeckSea, depth: float, gravity: float) -> DeckSea:
    """Return the waves as the current of the deck changes them (WvCrntMod)."""
    # `interaction` is WvCrntMod, and `sea.sea` the first sea state of the deck.
    if not (sea.interaction and sea.current and sea.sea):
        return sea
    u, v, _ = current_velocity(sea.current, 0.0)  # at the still-water level
    changes_amplitudes = sea.interaction == 2  # 1 is the Doppler shift alone
    seas = []
    for waves in (sea.sea, *sea.more_seas):
        speed = float(u * np.cos(waves.heading) + v * np.sin(waves.heading))
        effect = WavesOnCurrent(speed, depth, gravity, scaled=changes_amplitudes)
        seas.append(replace(waves, on_current=effect))
    return replace(sea, sea=seas[0], more_seas=tuple(seas[1:]))


def _still(deck: InputFile, notes: list[Problem]) -> list[SeaState]:
    return [SeaState(kind="still")]


def _regular(deck: InputFile, notes: list[Problem]) -> list[SeaState]:
    """Return the regular wave of WaveMod 1.

    SeaState rounds the frequency, so that the wave repeats after WaveTMax. A noticeable change is
    appended to `notes`.
    """
    if deck.number("WaveHs") == 0:
        return _still(deck, notes)
    period, duration = deck.positive("WaveTp"), deck.number("WaveTMax", 0.0)
    rounded = duration / round(duration / period) if duration >= period else period
    if abs(rounded / period - 1) > 1e-3:
        text = f"the wave period is {rounded:.4g} s as in OpenFAST, so that it divides WaveTMax"
        notes.append(deck.note("WaveTp", text))
    return [regular_wave(deck.positive("WaveHs"), rounded, _heading(deck))]


def _jonswap(deck: InputFile, notes: list[Problem]) -> list[SeaState]:
    height, period = deck.number("WaveHs"), deck.number("WaveTp")
    default = default_gamma(height, period) if height > 0 and period > 0 else None
    gamma, (low, high) = deck.number("WavePkShp", default), _cutoffs(deck)
    return [_sea(deck, "WaveHs", peak_period=period, gamma=gamma, low_cutoff=low, high_cutoff=high)]


def _white_noise(deck: InputFile, notes: list[Problem]) -> list[SeaState]:
    band = tuple(limit / (2 * np.pi) for limit in _cutoffs(deck))
    return [_sea(deck, "WvHiCOff", kind="white_noise", band=band)]


def _cutoffs(deck: InputFile) -> tuple[float, float]:
    """Return the range of the waves [rad/s], which ends at the Nyquist frequency of WaveDT."""
    step = deck.number("WaveDT", 0.0)
    nyquist = np.pi / step if step > 0 else np.inf
    return deck.number("WvLowCOff"), min(deck.number("WvHiCOff"), nyquist)


def _elevation(deck: InputFile, notes: list[Problem]) -> list[SeaState]:
    """Return the spectrum of the elevation record of WaveMod 5, up to WaveTMax, as sea states."""
    if (path := _wave_file(deck, ".Elev", notes)) is None:
        return []
    record = read_elevation(path)
    step = record.time[1] - record.time[0]
    samples = max(round(deck.positive("WaveTMax") / step), 2)
    elevation = record.data[:samples, 0]
    amplitude = 2 * np.abs(np.fft.rfft(elevation, norm="forward"))
    omega = 2 * np.pi * np.fft.rfftfreq(len(elevation), step)
    return _within_cutoffs(deck, omega, amplitude, np.full(len(omega), _heading(deck)))


def _components(deck: InputFile, notes: list[Problem]) -> list[SeaState]:
    """Return the seas of rows of frequency [rad/s], height [m], heading [deg] and phase."""
    if (path := _wave_file(deck, "", notes)) is None:
        return []
    omega, height, heading, _ = read_wave_rows(path, 4).T
    return _within_cutoffs(deck, omega, np.abs(height) / 2, np.radians(heading))


def _within_cutoffs(deck: InputFile, omega: np.ndarray, *columns: np.ndarray) -> list[SeaState]:
    low, high = _cutoffs(deck)
    inside = (omega > 0) & (omega >= low) & (omega <= high)
    return seas_of_components(*(column[inside] for column in (omega, *columns)))


def _wave_file(deck: InputFile, suffix: str, notes: list[Problem]) -> Path | None:
    """Return the wave file, None (with a note) when it is not there."""
    name = deck.text("WvKinFile")
    path = find_file(deck.path.parent, name + suffix) or find_file(deck.path.parent, name)
    if path is None:
        text = f"wave file {name}{suffix} not found: the deck gives no sea state"
        notes.append(deck.note("WvKinFile", text))
    return path


def _heading(deck: InputFile) -> float:
    return float(np.radians(deck.number("WaveDir", 0.0)))


def _current(deck: InputFile) -> Current | None:
    """Return the standard (CurrMod 1) or the tabulated (3) current profile, None for others."""
    model = deck.integer("CurrMod", 0)
    if model == 3:
        return _tabulated_current(deck.file("CurrFile"))
    if model != 1:
        return None
    default = _heading(deck) if deck.text("WaveMod") != "0" else 0.0  # as SeaState resets WaveDir
    current = Current(
        sub_surface=deck.number("CurrSSV0"),
        sub_surface_heading=np.radians(deck.number("CurrSSDir", np.degrees(default))),
        near_surface=deck.number("CurrNSV0"),
        near_surface_depth=deck.number("CurrNSRef"),
        near_surface_heading=np.radians(deck.number("CurrNSDir")),
        depth_independent=deck.number("CurrDIV"),
        depth_independent_heading=np.radians(deck.number("CurrDIDir")),
    )
    if current.near_surface and current.near_surface_depth <= 0:
        raise deck.error("CurrNSRef", "a depth above zero")
    return None if current.still else current


def _tabulated_current(path: Path) -> Current:
    """Return the current of rows of height [m] and velocities along x and y [m/s].

    Source of the format: OpenFAST's pull request 3390, for version 5.1.
    """
    rows = read_wave_rows(path, 3)
    heights = rows[:, 0]
    if not len(rows) or heights[0] > 0 or np.any(np.diff(heights) >= 0):
        found = " ".join(f"{height:g}" for height in heights) or "no row"
        raise FormatError(path, None, "heights that descend from still water, as in 0, -10", found)
    return Current(table=tuple((z, u, v) for z, u, v in rows.tolist()))


def _spreading(deck: InputFile) -> dict[str, float]:
    """Return the directional spreading as fields of `SeaState`; none for long-crested waves.

    SeaState spreads the waves only with WaveDirMod 1 and more than one direction.
    """
    if deck.integer("WaveDirMod", 0) != 1 or deck.integer("WaveNDir", 0) == 1:
        return {}
    exponent, span = deck.number("WaveDirSpread"), np.radians(deck.number("WaveDirRange", 360.0))
    for name, wrong in (
        ("WaveDirSpread", exponent <= 0),
        ("WaveDirRange", not 0 < span <= 2 * np.pi),
    ):
        if wrong:
            expected = f"{name} above zero (and up to 360 degrees)"
            raise deck.error(name, expected)
    return {"spreading": exponent, "spreading_range": span}


def _sea(deck: InputFile, name: str, **values: Any) -> SeaState:
    """Return a sea with the deck's height, heading and spreading; errors point to input `name`."""
    values |= {"significant_height": deck.number("WaveHs"), **_spreading(deck)}
    heading = _heading(deck)
    try:
        return SeaState(heading=heading, **values)
    except ValueError as error:
        raise deck.error(name, "a possible sea", actual="", hint=str(error)) from None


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
