"""Input files of one run: those of the deck with the state's sea and wind.

Values are changed by name in the deck's own files, which keep their layout and so their version of
OpenFAST. Files without a change stay where they are.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

import numpy as np

from fowtio.analysis.system import OperatingPoint
from fowtio.deck.deck import Deck
from fowtio.deck.layouts import ELASTODYN_MAIN, HYDRODYN_FILE, INFLOW, PRIMARY, SEASTATE_FILE
from fowtio.errors import ModelError
from fowtio.formats.openfast_edit import moved, set_channels, set_values
from fowtio.formats.openfast_input import InputFile, read_input
from fowtio.formats.text import find_file
from fowtio.openfast.turbsim import CLEARANCE, turbsim_input
from fowtio.resources import case_folder
from fowtio.study.states import StateEntry
from model.conventions import PLATFORM_DOFS
from model.environment.sea import SeaState

MAIN, WIND, WIND_FIELD, WIND_LOG = "main.fst", "wind.inp", "wind.bts", "turbsim.log"
STEP = 0.25  # s, default output step
_MINIMUM_PERIOD = 200.0  # s; shorter realisations do not resolve the wave spectrum
_FASTEST_WAVE = 3.0  # rad/s; shorter waves have less than 0.5 % of a sea's variance at Tp 8 s
_MOTIONS = ("PtfmSurge", "PtfmSway", "PtfmHeave", "PtfmRoll", "PtfmPitch", "PtfmYaw")
_FREE = dict(
    zip(PLATFORM_DOFS, (f"Ptfm{n}DOF" for n in ("Sg", "Sw", "Hv", "R", "P", "Y")), strict=True)
)
_FREE |= {
    "tower_fa1": "TwFADOF1",
    "tower_fa2": "TwFADOF2",
    "tower_ss1": "TwSSDOF1",
    "tower_ss2": "TwSSDOF2",
}
_STRUCTURE = (
    *_MOTIONS,
    *("TTDspFA", "TTDspSS", "NcIMUTAxs", "NcIMUTAys", "NcIMUTAzs"),
    *("TwrBsFxt", "TwrBsFyt", "TwrBsFzt", "TwrBsMxt", "TwrBsMyt", "TwrBsMzt"),
    *("YawBrMxp", "YawBrMyp", "YawBrMzp", "RootMxb1", "RootMyb1", "RotSpeed", "BldPitch1"),
)
_CHANNELS = {
    "EDFile": _STRUCTURE,
    "AeroFile": ("RtAeroFxh", "RtAeroMxh"),
    "ServoFile": ("GenTq", "GenPwr"),
    "InflowFile": ("Wind1VelX",),
}
_SPECTRA = {"still": "0", "jonswap": "2", "pierson_moskowitz": "2", "white_noise": "3"}
_LAYOUTS = {
    "EDFile": ELASTODYN_MAIN,
    "InflowFile": INFLOW,
    "HydroFile": HYDRODYN_FILE,
    "SeaStFile": SEASTATE_FILE,
    "SeaStateFile": SEASTATE_FILE,
}


@dataclass(frozen=True, kw_only=True)
class Run:
    """One run of OpenFAST.

    Attributes
    ----------
    state : StateEntry
    seed : int
        Of waves and turbulence.
    duration : float
        With the transient [s].
    transient, step : float
        Discarded initial part and output step [s].
    clearance : float
        Width of the wind field on each side of the rotor [m].
    shear : float
        Power-law exponent of the wind profile.
    intensity : float
        Of the turbulence at the hub [-]; 0 in steady wind.
    """

    state: StateEntry
    seed: int
    duration: float
    transient: float = 0.0
    step: float = STEP
    clearance: float = CLEARANCE
    shear: float = 0.0
    intensity: float = 0.0

    @property
    def period(self) -> float:
        """Repeat period of waves and wind [s].

        A record of exactly one period contains the full variance of every Fourier component.
        """
        return max(self.duration - self.transient, _MINIMUM_PERIOD)

    @property
    def name(self) -> str:
        """Name of its files."""
        return f"{self.state.name.replace(' ', '_')}_s{self.seed}"


def write_input(
    run: Run, deck: Deck, point: OperatingPoint, pitch: float, folder: Path, library: Path | None
) -> None:
    """Write the input files of a run.

    Parameters
    ----------
    run : Run
    deck : Deck
    point : OperatingPoint
        The model there, for the start.
    pitch : float
        Blade pitch without a controller [rad].
    folder : Path
        Receives the main file `MAIN` and the changed files beside it.
    library : Path or None
        Of the controller, where the deck's is not there.

    Raises
    ------
    ModelError
        OpenFAST cannot run the state.
    """
    folder.mkdir(parents=True, exist_ok=True)
    primary = read_input(deck.path, PRIMARY)
    wind, controlled = run.state.wind_speed > 0, point.controlled is not None
    changes = {"EDFile": _structure(run, point, pitch)}
    if wind:
        inflow = _wind(run, deck)
        changes |= {"AeroFile": _air(run.state, primary), "InflowFile": inflow}
    if deck.servodyn is not None:
        control = _control(controlled, library, pitch) | {"YawNeut": _yaw(run.state)}
        servodyn = read_input(deck.servodyn.path)
        changes["ServoFile"] = {k: v for k, v in control.items() if servodyn.has(k)}
    values = _length(run, primary.positive("DT")) | {
        "CompInflow": str(int(wind)),
        "CompAero": ("2" if primary.text("CompAero") == "0" else primary.text("CompAero"))
        if wind
        else "0",
        "CompServo": str(int("ServoFile" in changes)),
    }
    for name, own in changes.items():
        source = read_input(_source(primary, name))
        values[name] = _changed(source, name, own, _CHANNELS[name], folder)
    if deck.sea is not None:
        old = deck.hydrodyn is not None and deck.sea.input.path == deck.hydrodyn.path
        name = "HydroFile" if old else "SeaStFile" if primary.has("SeaStFile") else "SeaStateFile"
        own = {k: v for k, v in _waves(run, deck).items() if deck.sea.input.has(k)}
        values[name] = _changed(deck.sea.input, name, own, ("Wave1Elev",), folder)
    if run.intensity:
        _write_wind(run, deck, folder / WIND)
    values = {k: v for k, v in values.items() if primary.has(k)}
    text = moved("\n".join(primary.lines), primary.path.parent, folder)
    (folder / MAIN).write_text(set_values(text, values, PRIMARY), encoding="utf-8")


def _changed(
    source: InputFile, name: str, values: Mapping[str, str], channels: Sequence[str], folder: Path
) -> str:
    """Write the file of a module with other values and return its quoted name."""
    text = moved("\n".join(source.lines), source.path.parent, folder)
    text = set_channels(set_values(text, values, _LAYOUTS.get(name, "")), channels)
    file = f"{name.removesuffix('File')}.dat"
    (folder / file).write_text(text, encoding="utf-8")
    return f'"{file}"'


def _write_wind(run: Run, deck: Deck, path: Path) -> None:
    """Write the input of TurbSim; a field of another input is made again."""
    text = turbsim_input(run.state, deck.elastodyn.structure, run)
    if not path.exists() or path.read_text(encoding="utf-8") != text:
        path.with_name(WIND_LOG).unlink(missing_ok=True)
    path.write_text(text, encoding="utf-8")


def _source(primary: InputFile, name: str) -> Path:
    """Return the deck's file of a module; without one of the wind, a steady one."""
    path = find_file(primary.path.parent, primary.text(name, ""))
    if name == "InflowFile" and (path is None or not read_input(path).has("FileName_BTS")):
        return case_folder("oc4_deepcwind") / "input" / "InflowWind.dat"
    return path if path is not None else primary.file(name)


def _length(run: Run, step: float) -> dict[str, str]:
    """Values of the main file for the length of a run and a small binary record.

    OpenFAST writes at whole time steps.
    """
    return {
        "TMax": f"{run.duration:g}",
        "DT_Out": f"{max(round(run.step / step), 1) * step:g}",
        "TStart": "0",
        "OutFileFmt": "2",
        "Linearize": "False",
        "WrVTK": "0",
        "SumPrint": "False",
        "ChkptTime": "1E+6",
    }


def _structure(run: Run, point: OperatingPoint, pitch: float) -> dict[str, str]:
    """Values of ElastoDyn: free motions, and a start near the mean position."""
    mean = dict(zip(point.outputs.names, point.outputs.mean, strict=True))
    controlled, parked = point.controlled is not None, run.state.parked
    pitch = float(mean["BldPitch1"]) if controlled else pitch
    values = {_FREE[d]: "True" for d in point.system.dofs if d in _FREE}
    values |= {
        "GenDOF": str(controlled or (parked is not None and parked.idling)),
        "RotSpeed": f"{point.turbine.rotor_speed * 30 / np.pi:.2f}",
    }
    if parked is not None:
        azimuth = parked.azimuth if point.blade_root is None else point.blade_root.azimuth
        values["Azimuth"] = f"{np.degrees(azimuth or 0.0) % 360:.2f}"
    values |= {f"BlPitch({k})": f"{np.degrees(pitch):.2f}" for k in (1, 2, 3)}
    values |= {"NacYaw": _yaw(run.state), "TTDspFA": "0", "TTDspSS": "0"}
    for name in _MOTIONS:
        value = mean.get(name, 0.0)
        values[name] = f"{value if name in _MOTIONS[:3] else np.degrees(value):.2f}"
    return values


def _yaw(state: StateEntry) -> str:
    """Return the nacelle yaw angle in the range that OpenFAST accepts, (-180, 180] deg."""
    yaw = np.degrees(state.wind_heading - (state.parked or state).yaw_error)
    return f"{180 - (180 - yaw) % 360:.2f}"


def _control(controlled: bool, library: Path | None, pitch: float) -> dict[str, str]:
    """Values of ServoDyn: the library by its whole path, or no control."""
    if not controlled:
        # Without pitch control, ServoDyn of OpenFAST 5 moves the blades to PitNeut.
        held = {f"PitNeut({k})": f"{np.degrees(pitch):.2f}" for k in (1, 2, 3)}
        generator_off = {"GenModel": "3", "GenTiStr": "True", "TimGenOn": "1E+6"}
        return {"PCMode": "0", "VSContrl": "0"} | held | generator_off
    return {} if library is None else {"DLL_FileName": f'"{library}"'}


def _air(state: StateEntry, primary: InputFile) -> dict[str, str]:
    """Values of AeroDyn: a rotor at rest has no wake, and steady polars at all angles of attack."""
    if state.parked is None:
        return {}
    still = {"Wake_Mod": "0", "WakeMod": "0", "UA_Mod": "0", "AFAeroMod": "1"}
    source = read_input(_source(primary, "AeroFile"))
    return {name: value for name, value in still.items() if source.has(name)}


def _wind(run: Run, deck: Deck) -> dict[str, str]:
    """Values of InflowWind: steady wind, or the field of TurbSim."""
    state, hub = run.state, f"{deck.elastodyn.structure.hub_height:.2f}"
    return {
        "WindType": "3" if run.intensity else "1",
        "PropagationDir": f"{0.0 - np.degrees(state.wind_heading):g}",
        "NWindVel": "1",
        "WindVxiList": "0",
        "WindVyiList": "0",
        "WindVziList": hub,
        "HWindSpeed": f"{state.wind_speed:g}",
        "RefHt": hub,
        "PLexp": f"{run.shear:g}",
        "FileName_BTS": f'"{WIND_FIELD}"',
    }


def _waves(run: Run, deck: Deck) -> Mapping[str, str]:
    """Values of the waves section."""
    sea = run.state.sea
    if run.state.more_seas or sea.kind not in _SPECTRA:
        what = "several seas at a time" if run.state.more_seas else f"a {sea.kind} spectrum"
        raise ModelError(f"state {run.state.name!r}: OpenFAST has no waves of {what}")
    values = {"WaveMod": _SPECTRA[sea.kind], "NWaveElev": "1", "WaveElevxi": "0", "WaveElevyi": "0"}
    values |= {"WaveTMax": f"{run.period:g}", "WaveSeed(1)": str(run.seed)}
    values |= {"WaveDir": f"{np.degrees(sea.heading):g}", "WaveDirMod": "0", "ConstWaveMod": "0"}
    if sea.kind != "still":
        values |= _spectrum(sea)
    if sea.spreading is not None:
        values |= {"WaveDirMod": "1", "WaveDirSpread": f"{sea.spreading:g}"}
        values |= {"WaveNDir": "31", "WaveDirRange": "360"}
    if sea.heading or sea.spreading is not None:
        values |= _square_grid(deck)
    if run.state.current is not None:
        current = run.state.current
        values |= {"CurrMod": "1", "CurrSSV0": f"{current.sub_surface:g}"}
        values["CurrSSDir"] = f"{np.degrees(current.sub_surface_heading):g}"
    return values


def _spectrum(sea: SeaState) -> dict[str, str]:
    low, high = (0.0, _FASTEST_WAVE) if sea.band is None else 2 * np.pi * np.array(sea.band)
    values = {"WaveHs": f"{sea.significant_height:g}", "WvLowCOff": f"{low:.6g}"}
    values["WvHiCOff"] = f"{high:.6g}"
    if sea.peak_period is not None:
        gamma = 1.0 if sea.kind == "pierson_moskowitz" else sea.gamma
        values["WaveTp"] = f"{sea.peak_period:g}"
        values["WavePkShp"] = '"DEFAULT"' if gamma is None else f"{gamma:g}"
    return values


def _square_grid(deck: Deck) -> dict[str, str]:
    """Grid of the kinematics for waves that do not run along x."""
    source = deck.sea.input
    if not source.has("NY") or source.integer("NY") >= source.integer("NX"):
        return {}
    width = source.text("X_HalfWidth")
    return {"Y_HalfWidth": width, "NX": "7", "NY": "7", "NZ": "8", "WaveDT": f"{STEP:g}"}
