"""The waves and the current of a run, as inputs of SeaState or, up to OpenFAST 3, of HydroDyn."""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np
import scipy

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import OperatingPoint
from fowtio.errors import ModelError
from fowtio.formats.deck.seastate import DeckSea
from fowtio.openfast.angles import wrapped_degrees
from fowtio.study.design_physics import FIRST_TOWER_MODES, major_strips
from fowtio_model.environment.airy import wavenumber
from fowtio_model.environment.current import Current
from fowtio_model.environment.sea import SeaState
from fowtio_model.reuse import cached_property

_WAVE_STEP = 0.25  # s; the longest that replaces the deck's WaveDT
_FASTEST_WAVE = 3.0  # rad/s; shorter waves have less than 0.5 % of a sea's variance at Tp 8 s
_CUT_OFF_OVER_PEAK = 2.5  # higher frequencies have at most 3.2 % of a sea's variance
_POINTS_PER_WAVE = 5  # the cubic interpolation needs four, also on the flank of the resonance
_BYTES_PER_SAMPLE = 83  # per point and instant; the measured peak of OpenFAST 5.0 as it starts
_WAVE_DIRECTIONS = 31  # at least, in a short-crested sea
_REGULAR_WAVES = 16  # periods in WaveTMax, after which SeaState repeats its waves
_FEWEST_STEPS = 64  # per regular wave; linear interpolation then loses at most 0.12 % of it
_SPECTRA = {"still": "0", "jonswap": "2", "pierson_moskowitz": "2", "white_noise": "3"}


@dataclass(frozen=True, eq=False, kw_only=True)
class RunWaves:
    """The sea of a load case in the file of a deck.

    Attributes
    ----------
    point : OperatingPoint
        The model in the load case. Its hull and tower decide which waves the grid must resolve.
    keeps_waves : bool
        Whether the sea state stays as the deck has it.
    """

    case: LoadCase
    deck_sea: DeckSea
    point: OperatingPoint
    keeps_waves: bool

    def values(self, seed: int, period: float) -> dict[str, str]:
        """Return the inputs of a realisation that repeats after a period [s].

        They include one wave probe at the origin.
        """
        values = {"NWaveElev": "1", "WaveElevxi": "0", "WaveElevyi": "0"}
        values |= self._sea_state | self._grid
        # The deck's table (CurrMod 3) stays as it is, and with the deck's waves its routine (2).
        kept = (2, 3) if self.keeps_waves else (3,)
        if self.case.current or self.deck_sea.input.integer("CurrMod", 0) not in kept:
            values |= _current(self.case.current or self.deck_sea.current)
        # Regular waves (WaveMod 1) and a deck's wave files (5 to 7) keep their duration and seed.
        if self._wave_model not in "1567":
            values |= {"WaveTMax": f"{period:g}", "WaveSeed(1)": str(seed)}
        if self.case.sea.kind != "still" and self.case.sea.spreading is not None:
            source = self.deck_sea.input
            count = source.integer("WaveNDir") if self.keeps_waves else _WAVE_DIRECTIONS
            values |= _directions(count, period, self._number("WaveDT"))
        return values

    @property
    def bytes_per_second(self) -> float:
        """The memory of SeaState's grid per second of random waves; 0 without either."""
        if self._wave_model not in "234" or not self.deck_sea.input.has("NY"):
            return 0.0
        nx, ny, nz = (
            int(self._grid.get(name) or self._number(name)) for name in ("NX", "NY", "NZ")
        )
        return _BYTES_PER_SAMPLE * (2 * nx - 1) * (2 * ny - 1) * nz / self._number("WaveDT")

    @cached_property
    def _sea_state(self) -> dict[str, str]:
        return {} if self.keeps_waves else _sea_state(self.case, self.deck_sea)

    @property
    def _wave_model(self) -> str:
        """The digit of WaveMod."""
        return self._sea_state.get("WaveMod", self.deck_sea.wave_model)[0]

    def _number(self, name: str) -> float:
        """Return an input of the load case's sea state, or else that of the deck."""
        return float(self._sea_state.get(name) or self.deck_sea.input.number(name))

    @cached_property
    def _grid(self) -> dict[str, str]:
        """The inputs of a kinematics grid that resolves the waves; empty if the deck's does."""
        sea = self.case.sea
        if self._wave_model == _SPECTRA["still"] or not self.deck_sea.input.has("NY"):
            return {}
        # These arrays have one value for x and one for y.
        deck_counts = np.array([self._number("NX"), self._number("NY")])
        widths = np.array([self._number("X_HalfWidth"), self._number("Y_HalfWidth")])
        counts = deck_counts.copy()

        # A grid with fewer points in y than in x was made for waves along x.
        if (sea.heading or sea.spreading is not None) and counts[1] < counts[0]:
            counts[1], widths[1] = counts[0], widths.max()

        if self._wave_model in "23457" or not self.keeps_waves:  # irregular or new waves
            counts = np.maximum(counts, self._counts(self._tower_frequency, widths))
            shortest_wave = min(self._number("WvHiCOff"), np.pi / self._number("WaveDT"))
            counts = np.minimum(counts, self._counts(shortest_wave, widths))
        if (counts <= deck_counts).all() and widths[1] == self._number("Y_HalfWidth"):
            return {}
        return {"NX": f"{counts[0]:.0f}", "NY": f"{counts[1]:.0f}", "Y_HalfWidth": f"{widths[1]:g}"}

    @property
    def _tower_frequency(self) -> float:
        """The frequency [rad/s] at which strip theory's inertia forces excite the tower, or 0."""
        modes = self.point.modes
        towers = modes.frequency[np.isin(modes.names, FIRST_TOWER_MODES)]
        return towers.max(initial=0.0) if major_strips(self.point.system.hydro) else 0.0

    def _counts(self, omega: float, widths: np.ndarray) -> np.ndarray:
        """Return NX and NY that resolve waves of a frequency [rad/s] over half widths (2,) [m]."""
        sea, hydro = self.case.sea, self.point.system.hydro
        along = np.abs([np.cos(sea.heading), np.sin(sea.heading)]) if sea.spreading is None else 1.0
        waves_per_metre = wavenumber(np.array([omega]), hydro.depth, hydro.gravity) / (2 * np.pi)
        return 1 + np.ceil(_POINTS_PER_WAVE * waves_per_metre * along * widths).clip(min=1)


def _directions(minimum: int, period: float, step: float) -> dict[str, str]:
    """Return WaveNDir and WaveTMax for a short-crested sea that lasts at least a `period`.

    SeaState needs an odd number of directions that divides the number of frequencies. It rounds
    the latter up to a product of small primes. `minimum` is the least number of directions,
    `period` the repeat period of the waves [s], and `step` is WaveDT [s].
    """
    needed_frequencies = round(period / step / 2)
    candidates = range(minimum | 1, 2 * minimum + 1, 2)  # odd numbers
    frequencies = scipy.fft.next_fast_len(needed_frequencies)
    while not (counts := [n for n in candidates if frequencies % n == 0]):
        frequencies = scipy.fft.next_fast_len(frequencies + 1)
    # WaveTMax is half a step short of 2 × frequencies steps, so that rounding up gives that number.
    return {"WaveNDir": str(counts[0]), "WaveTMax": f"{(2 * frequencies - 0.5) * step:.10g}"}


def _sea_state(case: LoadCase, deck_sea: DeckSea) -> dict[str, str]:
    """Values of the waves of a load case."""
    sea = case.sea
    if case.more_seas or sea.kind not in _SPECTRA:
        what = "several seas at a time" if case.more_seas else f"a {sea.kind} spectrum"
        raise ModelError(f"load case {case.name!r}: OpenFAST has no waves of {what}")
    values = {"WaveMod": _SPECTRA[sea.kind]}
    values |= {
        "WaveDir": f"{wrapped_degrees(sea.heading):g}",
        "WaveDirMod": "0",
        "ConstWaveMod": "0",
    }
    if sea.kind != "still":
        values |= _spectrum(sea, deck_sea)
    if sea.regular:
        values |= _regular_wave(sea)
    if sea.spreading is not None:
        values |= {"WaveDirMod": "1", "WaveDirSpread": f"{sea.spreading:g}"}
        values["WaveDirRange"] = f"{np.degrees(sea.spreading_range):g}"
    # A current changes the amplitudes (WvCrntMod 2) only of the deck's own sea, as in fowtio.
    # SeaState refuses even the Doppler shift (1) in a short-crested sea.
    if sea.on_current is None:
        has_shift = deck_sea.interaction and sea.spreading is None
        values["WvCrntMod"] = "1" if has_shift else "0"
    return values


def _current(current: Current | None) -> dict[str, str]:
    """Values of a current, in the form that SeaState accepts with any waves.

    SeaState refuses negative speeds. It takes the direction DEFAULT from the waves, and refuses it
    in still water. Before OpenFAST 5.0.1, CurrNSRef must be positive even if that part is at rest.
    """
    if current is None or current.still:
        return {"CurrMod": "0"}
    if current.table:
        raise ModelError(
            "OpenFAST takes a tabulated current only from the deck (CurrMod 3, CurrFile); give the"
            " load case no current of its own"
        )
    if current.near_surface_depth <= 0:
        current = replace(current, near_surface=0.0, near_surface_depth=Current.near_surface_depth)
    values = {"CurrMod": "1", "CurrNSRef": f"{current.near_surface_depth:g}"}
    for speed_name, heading_name, speed, heading in (
        ("CurrSSV0", "CurrSSDir", current.sub_surface, current.sub_surface_heading),
        ("CurrNSV0", "CurrNSDir", current.near_surface, current.near_surface_heading),
        ("CurrDIV", "CurrDIDir", current.depth_independent, current.depth_independent_heading),
    ):
        towards = heading + np.pi if speed < 0 else heading
        values |= {speed_name: f"{abs(speed):g}", heading_name: f"{wrapped_degrees(towards):g}"}
    return values


def _new_cut_offs(sea: SeaState, deck_sea: DeckSea) -> tuple[float, float] | None:
    """Return the range of the waves [rad/s], or None if that of a JONSWAP deck suits the sea."""
    if sea.band is not None:
        return 2 * np.pi * sea.band[0], 2 * np.pi * sea.band[1]
    needed = _CUT_OFF_OVER_PEAK * 2 * np.pi / (sea.peak_period or np.inf)
    if deck_sea.wave_model != _SPECTRA["jonswap"]:
        return 0.0, max(_FASTEST_WAVE, needed)
    if deck_sea.input.number("WvHiCOff") < needed:
        return deck_sea.input.number("WvLowCOff"), needed
    return None


def _spectrum(sea: SeaState, deck_sea: DeckSea) -> dict[str, str]:
    """Values of the wave spectrum."""
    values = {"WaveHs": f"{sea.significant_height:g}"}
    if cut_offs := _new_cut_offs(sea, deck_sea):
        low, high = cut_offs
        values |= {"WvLowCOff": f"{low:.6g}", "WvHiCOff": f"{high:.6g}"}
        if deck_sea.input.number("WaveDT") * high > np.pi:  # the step would cut the spectrum off
            values["WaveDT"] = f"{min(_WAVE_STEP, np.pi / high):g}"
    if sea.peak_period is not None:
        gamma = 1.0 if sea.kind == "pierson_moskowitz" else sea.gamma
        values["WaveTp"] = f"{sea.peak_period:g}"
        values["WavePkShp"] = '"DEFAULT"' if gamma is None else f"{gamma:g}"
    return values


def _regular_wave(sea: SeaState) -> dict[str, str]:
    """Values of a regular wave, whose period SeaState keeps.

    SeaState rounds the number of steps in WaveTMax up to a product of small primes, and the period
    to a divisor of that time. Powers of two for the steps and the waves need neither.
    """
    assert sea.band is not None
    period = 2 / sum(sea.band)
    steps = max(_FEWEST_STEPS, 2 ** np.ceil(np.log2(period / _WAVE_STEP)))
    return {
        "WaveMod": "1",
        "WaveHs": f"{sea.significant_height / np.sqrt(2):g}",
        "WaveTp": f"{period:g}",
        "WaveDT": f"{period / steps:.10g}",
        "WaveTMax": f"{_REGULAR_WAVES * period * (1 - 1e-6):.10g}",  # so that no step is added
    }
