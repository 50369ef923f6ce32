"""Input files of one run: those of the deck with the load case's sea and wind.

Values are changed by name in the deck's own files, which keep their layout and so their version of
OpenFAST. Files without a change stay where they are.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

import numpy as np
import scipy

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import OperatingPoint
from fowtio.atomic import path_inside, remove_file, safe_name, write_file
from fowtio.errors import ModelError
from fowtio.events import FEATHER, Event, Release, Shutdown
from fowtio.formats.deck.deck import Deck
from fowtio.formats.deck.hydrodyn import HydroDyn
from fowtio.formats.deck.layouts import (
    ELASTODYN_MAIN,
    HYDRODYN_FILE,
    INFLOW,
    PRIMARY,
    SEASTATE_FILE,
    with_distinct_names,
)
from fowtio.formats.deck.seastate import DeckSea
from fowtio.formats.deck.turbine.elastodyn import STRUCTURE_FLAGS
from fowtio.formats.deck.turbine.servodyn import ServoDyn
from fowtio.formats.mooring.map import read_map
from fowtio.formats.mooring.moordyn import read_moordyn
from fowtio.formats.openfast.edit import moved, set_channels, set_values
from fowtio.formats.openfast.input import InputFile, read_input, unquote
from fowtio.formats.openfast.native import NativeLibrary
from fowtio.formats.openfast.syntax import included_lines
from fowtio.formats.text import find_file
from fowtio.openfast.controller import ControllerChoice
from fowtio.openfast.convert_floater import tension_outputs, without_outputs
from fowtio.openfast.forms import FORMS
from fowtio.openfast.missing import LIBRARY_MODE, active_controls, missing_hydrodynamics
from fowtio.openfast.turbsim import GRID_POINTS, WIND_STEP, turbsim_input
from fowtio.progress import log
from fowtio.study.design_physics import major_strips
from model.catalogue import (
    CHANNELS,
    FIRST_ORDER,
    HYDRO_LOADS,
    HYDROSTATICS,
    RADIATION,
    SECOND_ORDER,
    TOTAL_LOAD,
)
from model.environment.sea import SeaState
from model.environment.wind_grid import CLEARANCE
from model.loads.channels import MOTION_CHANNELS
from model.turbine.structure.channels import YAW_BEARING_FORCES
from model.turbine.structure.kinematics import BLADE_CHANNELS

MAIN, WIND, WIND_FIELD, WIND_LOG = "main.fst", "wind.inp", "wind.bts", "turbsim.log"
STEP = 0.25  # s, default output step
_MINIMUM_PERIOD = 200.0  # s; shorter realisations do not resolve the wave spectrum
_FASTEST_WAVE = 3.0  # rad/s; shorter waves have less than 0.5 % of a sea's variance at Tp 8 s
_CUT_OFF_OVER_PEAK = 2.5  # higher frequencies have at most 3.2 % of a sea's variance
MOTIONS = ("PtfmSurge", "PtfmSway", "PtfmHeave", "PtfmRoll", "PtfmPitch", "PtfmYaw")
STRUCTURAL_CHANNELS = (
    *MOTIONS,
    *("TTDspFA", "TTDspSS", "NcIMUTAxs", "NcIMUTAys", "NcIMUTAzs"),
    *("TwrBsFxt", "TwrBsFyt", "TwrBsFzt", "TwrBsMxt", "TwrBsMyt", "TwrBsMzt"),
    *("YawBrMxp", "YawBrMyp", "YawBrMzp", "RootMxb1", "RootMyb1", "RotSpeed", "BldPitch1"),
)
_ON_REQUEST = [
    name for name in (*YAW_BEARING_FORCES, *BLADE_CHANNELS) if name not in STRUCTURAL_CHANNELS
]
_RELEASED = {  # values of ServoDyn that let the turbine of a parked deck operate
    "TPCOn": "0",
    "GenTiStr": "True",
    "TimGenOn": "0",
    "HSSBrMode": "0",
    **dict.fromkeys(("TimGenOf", "TPitManS(1)", "TPitManS(2)", "TPitManS(3)"), "1E+6"),
}
_CHANNELS = {
    "EDFile": (*STRUCTURAL_CHANNELS, "Azimuth"),
    "AeroFile": ("RtAeroFxh", "RtAeroMxh"),
    "ServoFile": ("GenTq", "GenPwr"),
    "InflowFile": ("Wind1VelX", "Wind1VelY"),
}
# A parked rotor has no wake, and by default the steady polars that the model has too.
_NO_WAKE = {"Wake_Mod": "0", "WakeMod": "0"}
_STEADY_POLARS = {"UA_Mod": "0", "AFAeroMod": "1"}
_LIBRARY_SWITCHES = ("YCMode", "HSSBrMode", "AfCmode", "CCmode")
_MAX_GRID_SAMPLES = 4e7  # points times steps; eight single-precision fields take 1.3 GB
_MAX_FINE_SAMPLES = 1e8  # where the loads of the tower depend on the grid
_POINTS_PER_WAVE = 5  # the cubic interpolation needs four, also on the flank of the resonance
_MIN_GRID_COUNT = 7  # NX and NY: a spacing of 10 m on a semisubmersible
_WAVE_DIRECTIONS = 31  # at least, in a short-crested sea
_SPECTRA = {"still": "0", "jonswap": "2", "pierson_moskowitz": "2", "white_noise": "3"}
_LAYOUTS = {
    "EDFile": ELASTODYN_MAIN,
    "InflowFile": INFLOW,
    "HydroFile": HYDRODYN_FILE,
    "SeaStFile": SEASTATE_FILE,
}


@dataclass(frozen=True, kw_only=True)
class Run:
    """One run of OpenFAST.

    Attributes
    ----------
    seed : int
        Of waves and turbulence.
    duration : float
        With the transient [s].
    transient, step : float
        Discarded initial part and output step [s].
    wind_field_step : float or None
        Time step of the turbulent wind [s]; by default twice `step`, up to `WIND_STEP`.
    unsteady_aerofoils : bool
        Whether a parked or idling rotor keeps the deck's unsteady aerodynamics.
    clearance : float
        Width of the wind field on each side of the rotor [m].
    grid_points : int
        Along each side of the wind field; see `WindGrid`.
    shear : float
        Power-law exponent of the wind profile.
    intensity : float
        Of the turbulence at the hub [-]; 0 in steady wind.
    deck : Path or None
        Main file from which the input is made: the study's, or its conversion to OpenFAST 5.
    keeps_waves, keeps_turbine : bool
        Whether the waves, or the wind and the operation of the turbine, stay as the deck has them.
    switches : tuple of (str, bool)
        The degrees of freedom of ElastoDyn above the tower that differ from those of the deck.
    libraries : tuple of NativeLibrary
        Native code that OpenFAST loads.
    event : Event or None
        It begins after the transient.
    uniform_wind : str
        The text of its uniform wind file, if it has one.
    """

    case: LoadCase
    seed: int
    duration: float
    transient: float = 0.0
    step: float = STEP
    wind_field_step: float | None = None
    unsteady_aerofoils: bool = False
    clearance: float = CLEARANCE
    grid_points: int = GRID_POINTS
    shear: float = 0.0
    intensity: float = 0.0
    deck: Path | None = None
    keeps_waves: bool = False
    keeps_turbine: bool = False
    switches: tuple[tuple[str, bool], ...] = ()
    libraries: tuple[NativeLibrary, ...] = ()
    event: Event | None = None
    uniform_wind: str = ""

    @property
    def period(self) -> float:
        """Repeat period of waves and wind [s].

        A record of exactly one period contains the full variance of every Fourier component.
        """
        return max(self.duration - self.transient, _MINIMUM_PERIOD)

    @property
    def name(self) -> str:
        """Name of its files."""
        name = f"{safe_name(self.case.name.replace(' ', '_'))}_s{self.seed}"
        return f"{self.event.name}_{name}" if self.event else name


def write_input(
    run: Run,
    deck: Deck,
    point: OperatingPoint,
    pitch: float,
    folder: Path,
    controller: ControllerChoice | None,
    hydrodyn: Mapping[str, str] | None = None,
) -> None:
    """Write the input files of a run.

    Parameters
    ----------
    point : OperatingPoint
        Mean state of the model in the load case, from which the run starts.
    pitch : float
        Blade pitch without a controller [rad].
    folder : Path
        Receives the main file `MAIN` and the changed files beside it.
    controller : ControllerChoice or None
        None if the run loads no library.
    hydrodyn : mapping, optional
        Values that replace those of HydroDyn's file.

    Raises
    ------
    ModelError
        OpenFAST cannot run the load case.
    """
    primary = read_input(deck.path, PRIMARY)

    # `modules` has the values to change in each module's file, by its name in the main file.
    if run.keeps_turbine:
        modules: dict[str, dict[str, str]] = {"EDFile": {}, "AeroFile": {}, "InflowFile": {}}
    else:
        modules = _turbine(run, deck, point, pitch)
    if run.uniform_wind:
        modules["InflowFile"] |= {
            "WindType": "2",
            "FileName_Uni": _write(folder, "uniform.wnd", run.uniform_wind),
            "RefHt_Uni": modules["InflowFile"]["RefHt"],
        }
    modules["EDFile"] |= {name: str(free) for name, free in run.switches}
    if deck.servodyn is not None:
        library = (
            controller.servodyn_values(folder)
            if controller
            else _no_library(deck.servodyn, active_controls(deck), folder)
        )
        modules["ServoFile"] = modules.get("ServoFile", {}) | library
    switches = {missing.name: missing.value for missing in missing_hydrodynamics(deck)}
    if switches or hydrodyn:
        modules["HydroFile"] = switches | dict(hydrodyn or {})

    # The output channels by module. Up to OpenFAST 3, the waves are part of HydroDyn's file.
    channels = dict(_CHANNELS)
    channels["EDFile"] += tuple(name for name in _ON_REQUEST if name in point.outputs.names)
    if deck.sea is not None and deck.hydrodyn is not None:
        name = "HydroFile" if deck.sea.input.path == deck.hydrodyn.path else "SeaStFile"
        modules[name] = modules.get(name, {}) | _waves(run, deck.sea)
        modules[name] |= _short_wave_grid(run, deck.sea, point, modules[name])
        channels[name] = ("Wave1Elev",)
    if deck.hydrodyn is not None:
        modules.setdefault("HydroFile", {})
        channels["HydroFile"] = (*channels.get("HydroFile", ()), *_hydro_channels(deck.hydrodyn))

    # `values` has the values to change in the main file.
    values = _duration_and_output(run, primary.positive("DT")) | {"ServoFile": '"unused"'}
    values |= _module_switches(primary, modules)

    for name, module_values in modules.items():
        source = _source(primary, name)
        text = _changed(source, module_values, folder, _LAYOUTS.get(name, ""))
        text = set_channels(text, channels[name]) if name in channels else text
        values[name] = _write(folder, f"{name.removesuffix('File')}.dat", text)
    values |= _recorded_tensions(primary, folder)
    if run.intensity:
        _write_wind(run, deck, folder)
    _write(folder, MAIN, _changed(primary, values, folder, PRIMARY))


def _hydro_channels(hydrodyn: HydroDyn) -> list[str]:
    """Return the names of the total load, and of the loads on a single potential-flow body."""
    loads = [TOTAL_LOAD]
    if hydrodyn.potential_flow and len(hydrodyn.bodies) == 1:
        loads += [FIRST_ORDER, SECOND_ORDER, RADIATION, HYDROSTATICS]
    names = [name for load in loads for name in HYDRO_LOADS[load]]
    has_old_names = not hydrodyn.input.has("NBody")
    return [CHANNELS[name].aliases or name for name in names] if has_old_names else names


def _module_switches(primary: InputFile, modules: Mapping[str, object]) -> dict[str, str]:
    """Return the main file's switches, which are on for the files that `modules` names."""
    aero_module = primary.text("CompAero").replace("0", "2")  # the deck's, or AeroDyn if it is off
    return {
        "CompInflow": "1" if "InflowFile" in modules else "0",
        "CompAero": aero_module if "AeroFile" in modules else "0",
        "CompServo": "1" if "ServoFile" in modules else "0",
    }


def _turbine(
    run: Run, deck: Deck, point: OperatingPoint, pitch: float
) -> dict[str, dict[str, str]]:
    """Return the turbine's input values for a load case, by module file, such as "EDFile".

    `pitch` is the blade pitch without a controller [rad].
    """
    modules = {"EDFile": _structure(run, point, pitch)}
    if run.case.wind_speed > 0:
        at_standstill = _NO_WAKE | ({} if run.unsteady_aerofoils else _STEADY_POLARS)
        modules["AeroFile"] = at_standstill if run.case.parked else {}
        modules["InflowFile"] = _wind(run, deck)
    if deck.servodyn is not None:
        control = _no_control(pitch) if point.controlled is None else {}
        # A deck that parks its turbine needs the generator and the pitch control switched on.
        if point.controlled is not None and deck.condition.is_stopped:
            # PCMode 5 lets the controller library command the blade pitch.
            control = _RELEASED | ({"PCMode": "5"} if deck.has_controller else {})
        modules["ServoFile"] = control | {"YawNeut": _yaw(run.case)}
        if isinstance(run.event, Shutdown):
            modules["ServoFile"] |= _shutdown(run.event, run.transient + run.event.delay)
    return modules


def _shutdown(event: Shutdown, start: float) -> dict[str, str]:
    """Values of ServoDyn that override the controller from a time [s] on."""
    if event.torque_time:
        raise ModelError("ServoDyn switches the generator off at once; set torque_time to 0")
    values = {"GenTiStp": "True", "TimGenOf": f"{start:g}"}
    for blade in (1, 2, 3):
        values[f"TPitManS({blade})"] = f"{start:g}"
        values[f"PitManRat({blade})"] = f"{np.degrees(event.pitch_rate):g}"
        values[f"BlPitchF({blade})"] = f"{np.degrees(FEATHER):g}"
    return values


def _recorded_tensions(primary: InputFile, folder: Path) -> dict[str, str]:
    """Write a mooring file with the tensions as outputs, if the deck's lacks any of them.

    Returns the value for the main file.
    """
    add_outputs = {1: _map_with_tensions, 3: _moordyn_with_tensions}
    module = primary.integer("CompMooring", 0)
    if module not in add_outputs:
        return {}
    path = primary.file("MooringFile")
    lines = add_outputs[module](path, folder)
    return {"MooringFile": _write(folder, "Mooring.dat", "\n".join(lines))} if lines else {}


def _map_with_tensions(path: Path, folder: Path) -> list[str] | None:
    original = included_lines(path)
    lines = list(original)
    for line, row in read_map(path).rows["lines"]:
        flags = {cell.lower() for cell in row}
        if missing := [flag for flag in ("tension_fair", "tension_anch") if flag not in flags]:
            lines[line - 1] = "  ".join([*row[:5], *missing, *row[5:]])
    return None if lines == original else lines


def _moordyn_with_tensions(path: Path, folder: Path) -> list[str] | None:
    file = read_moordyn(path)
    words = set(re.findall(r"\w+", " ".join(included_lines(path)).lower()))
    numbers = [row[0] for _, row in file.rows["lines"]]
    if all(f"{end}ten{number}" in words for end in ("fair", "anch") for number in numbers):
        return None
    lines = [*without_outputs(file, folder), *tension_outputs(file)]
    return moved("\n".join(lines), path.parent, folder).split("\n")


def _changed(source: InputFile, values: Mapping[str, str], folder: Path, layout: str = "") -> str:
    """Return the text of a file for the run folder, with those values that its version has."""
    text = moved("\n".join(source.lines), source.path.parent, folder)
    return set_values(text, {k: v for k, v in values.items() if source.has(k)}, layout)


def _write(folder: Path, name: str, text: str) -> str:
    """Write a file into the run folder and return its quoted name."""
    write_file(path_inside(folder, name), text + "\n")
    return f'"{name}"'


def _write_wind(run: Run, deck: Deck, folder: Path) -> None:
    """Write the input of TurbSim, and mark a wind field from a different input as outdated."""
    text = turbsim_input(
        run.case,
        deck.elastodyn.structure,
        intensity=run.intensity,
        shear=run.shear,
        seed=run.seed,
        period=run.period,
        step=run.wind_field_step or min(WIND_STEP, 2 * run.step),
        clearance=run.clearance,
        grid_points=run.grid_points,
    )
    path = path_inside(folder, WIND)
    if not path.exists() or path.read_text(encoding="utf-8") != text:
        remove_file(folder, WIND_LOG)  # TurbSim runs again if its log is missing
    write_file(path, text)


def _source(primary: InputFile, name: str) -> InputFile:
    """Return the deck's file of a module; a deck without InflowWind gets the bundled file."""
    if name != "InflowFile":
        return read_input(primary.file(name), _LAYOUTS.get(name, ""))
    path = primary.optional_file(name) or FORMS / "InflowWind.dat"
    return with_distinct_names(read_input(path, INFLOW))


def _duration_and_output(run: Run, step: float) -> dict[str, str]:
    """Values of the main file for the length of a run and a small binary record.

    The output step is rounded to a multiple of `step`, the time step DT of the deck [s].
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
    """Return ElastoDyn's values: the free DOFs, and initial conditions near the mean position.

    `pitch` is the blade pitch without a controller [rad].
    """
    mean = dict(zip(point.outputs.names, point.outputs.mean, strict=True))
    controlled = point.controlled is not None
    parked = run.case.parked
    pitch = float(mean["BldPitch1"]) if controlled else pitch
    # The DOFs that are free in the model are switched on.
    values = {
        STRUCTURE_FLAGS[d]: "True"
        for d in point.system.dofs
        if d in STRUCTURE_FLAGS.keys() - point.system.constrained
    }
    values |= {
        "GenDOF": str(controlled or (parked is not None and parked.idling)),
        # OpenFAST refuses a negative start, but lets an idling rotor turn backwards from rest.
        "RotSpeed": f"{max(0.0, point.turbine.rotor_speed) * 30 / np.pi:.2f}",
    }
    if parked is not None and parked.rotor_speed:  # it is no mere start, and needs all digits
        values["RotSpeed"] = f"{parked.rotor_speed * 30 / np.pi:.7g}"
    if parked is not None:
        values["AzimB1Up"] = "0"
        values["Azimuth"] = f"{_degrees(parked.azimuth or 0.0) % 360:.2f}"
    values |= {f"BlPitch({k})": f"{_degrees(pitch):.2f}" for k in (1, 2, 3)}
    values |= {"NacYaw": _yaw(run.case), "TTDspFA": "0", "TTDspSS": "0"}

    decimals = 2
    # A free decay starts from the mean position plus its offsets and the resulting set-down.
    if isinstance(run.event, Release):
        decimals = 5  # a tension-leg platform is released by millimetres
        values |= {name: f"{mean.get(name, 0.0):.5f}" for name in ("TTDspFA", "TTDspSS")}
        for dof, offset in run.event.with_set_down(point).items():
            channel, _ = MOTION_CHANNELS[dof]
            mean[channel] += offset
    for name in MOTIONS:
        value = mean.get(name, 0.0)
        is_translation = name in MOTIONS[:3]
        values[name] = f"{value if is_translation else np.degrees(value):.{decimals}f}"
    return values


def _yaw(case: LoadCase) -> str:
    """Return the nacelle yaw angle."""
    return f"{_degrees(case.wind_heading - (case.parked or case).yaw_error):.2f}"


def _degrees(angle: float) -> float:
    """Return an angle to two decimals in the range that OpenFAST accepts, (-180, 180] deg."""
    return 180 - (180 - round(float(np.degrees(angle)), 2)) % 360


def _no_control(pitch: float) -> dict[str, str]:
    """Values of ServoDyn that hold the blade pitch [rad] and switch the generator off."""
    # Without pitch control, ServoDyn of OpenFAST 5 moves the blades to PitNeut.
    held = {f"PitNeut({k})": f"{np.degrees(pitch):.2f}" for k in (1, 2, 3)}
    generator_off = {"GenModel": "3", "GenTiStr": "True", "TimGenOn": "1E+6"}
    return {"PCMode": "0", "VSContrl": "0"} | held | generator_off


def _no_library(servodyn: ServoDyn, active: list[Path], folder: Path) -> dict[str, str]:
    """Values of ServoDyn that switch off whatever the library commands.

    `active` lists the structural-control files that the library commands. If there are any, all
    structural-control files are copied into `folder`, and the active ones are made passive.
    """
    source = read_input(servodyn.path)
    values = {name: "0" for name in _LIBRARY_SWITCHES if source.integer(name, 0) == LIBRARY_MODE}
    values |= {n: '"unused"' for n in ("DLL_FileName", "DLL_InFile") if source.optional_file(n)}
    if not active:
        return values

    for part in "BNTS":  # blade, nacelle, tower, substructure
        name = f"{part}StCfiles"
        file_names = source.values(name)[: source.integer(f"Num{part}StC")]
        copies = []
        for k, cell in enumerate(file_names, 1):
            file = find_file(source.path.parent, unquote(cell))
            assert file is not None  # it was read with the deck
            text = _changed(read_input(file), {"StC_CMODE": "0"} if file in active else {}, folder)
            copies.append(_write(folder, f"{part}StC{k}.dat", text))
        if copies:
            values[name] = " ".join(copies)
    return values


def _wind(run: Run, deck: Deck) -> dict[str, str]:
    """Values of InflowWind: steady wind, or the field of TurbSim."""
    case = run.case
    hub_height = f"{deck.elastodyn.structure.hub_height:.2f}"
    x, y, _ = deck.elastodyn.structure.reference_point
    # A turbulence intensity above zero selects TurbSim's field. PropagationDir is clockwise.
    return {
        "WindType": "3" if run.intensity else "1",
        "PropagationDir": f"{_degrees(-case.wind_heading):g}",
        "NWindVel": "1",
        "WindVxiList": f"{x:g}",
        "WindVyiList": f"{y:g}",
        "WindVziList": hub_height,
        "HWindSpeed": f"{case.wind_speed:g}",
        "RefHt": hub_height,
        "PLexp": f"{run.shear:g}",
    } | ({"FileName_BTS": f'"{WIND_FIELD}"'} if run.intensity else {})


def _waves(run: Run, deck_sea: DeckSea) -> dict[str, str]:
    """Return the wave and current inputs of a run, with one wave probe at the origin.

    With `run.keeps_waves`, the sea state stays that of the deck. `run.period` is the time after
    which the waves repeat [s].
    """
    sea = run.case.sea
    values = {"NWaveElev": "1", "WaveElevxi": "0", "WaveElevyi": "0"}
    # A deck's regular waves (WaveMod 1) or wave files (5 to 7) keep their duration and seed.
    if not (run.keeps_waves and deck_sea.wave_model[0] in "1567"):
        values |= {"WaveTMax": f"{run.period:g}", "WaveSeed(1)": str(run.seed)}
    if sea.kind != "still" and (sea.heading or sea.spreading is not None):
        values |= _square_grid(deck_sea.input, run.period)
    if not run.keeps_waves:
        values |= _sea_state(run, deck_sea)
    if sea.kind != "still" and sea.spreading is not None:
        step = float(values.get("WaveDT", deck_sea.input.number("WaveDT")))
        count = deck_sea.input.integer("WaveNDir") if run.keeps_waves else _WAVE_DIRECTIONS
        values |= _directions(count, run.period, step)
    return values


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


def _sea_state(run: Run, deck_sea: DeckSea) -> dict[str, str]:
    """Values of the waves and the current of a load case."""
    sea = run.case.sea
    if run.case.more_seas or sea.kind not in _SPECTRA:
        what = "several seas at a time" if run.case.more_seas else f"a {sea.kind} spectrum"
        raise ModelError(f"load case {run.case.name!r}: OpenFAST has no waves of {what}")
    values = {"WaveMod": _SPECTRA[sea.kind]}
    values |= {"WaveDir": f"{_degrees(sea.heading):g}", "WaveDirMod": "0", "ConstWaveMod": "0"}
    if sea.kind != "still":
        values |= _spectrum(sea, deck_sea)
    if sea.spreading is not None:
        values |= {"WaveDirMod": "1", "WaveDirSpread": f"{sea.spreading:g}"}
        values["WaveDirRange"] = f"{np.degrees(sea.spreading_range):g}"
    if run.case.current is not None:
        current = run.case.current
        values |= {"CurrMod": "1", "CurrNSRef": f"{current.near_surface_depth:g}"}
        for speed_name, heading_name, speed, heading in (
            ("CurrSSV0", "CurrSSDir", current.sub_surface, current.sub_surface_heading),
            ("CurrNSV0", "CurrNSDir", current.near_surface, current.near_surface_heading),
            ("CurrDIV", "CurrDIDir", current.depth_independent, current.depth_independent_heading),
        ):
            values |= {speed_name: f"{speed:g}", heading_name: f"{_degrees(heading):g}"}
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
            values["WaveDT"] = f"{min(STEP, np.pi / high):g}"
    if sea.peak_period is not None:
        gamma = 1.0 if sea.kind == "pierson_moskowitz" else sea.gamma
        values["WaveTp"] = f"{sea.peak_period:g}"
        values["WavePkShp"] = '"DEFAULT"' if gamma is None else f"{gamma:g}"
    return values


def _short_wave_grid(
    run: Run, deck_sea: DeckSea, point: OperatingPoint, changed: Mapping[str, str]
) -> dict[str, str]:
    """Return NX and NY that resolve the waves at the tower's frequency, or warn that none can.

    Only the inertia forces of strip theory need them. `changed` has the other new values.
    """
    source, sea, hydro = deck_sea.input, run.case.sea, point.system.hydro
    towers = point.modes.frequency[np.isin(point.modes.names, ("tower_fa1", "tower_ss1"))]
    is_irregular = changed.get("WaveMod", deck_sea.wave_model)[0] in "23457"
    if not (major_strips(hydro) and is_irregular and len(towers) and source.has("NY")):
        return {}

    def values(*names: str) -> np.ndarray:
        return np.array([float(changed.get(name) or source.number(name)) for name in names])

    wavelength = 2 * np.pi * hydro.gravity / min(towers.max(), *values("WvHiCOff")) ** 2
    along = np.abs([np.cos(sea.heading), np.sin(sea.heading)]) if sea.spreading is None else 1.0
    waves = along * values("X_HalfWidth", "Y_HalfWidth") / wavelength
    counts = 1 + np.ceil(_POINTS_PER_WAVE * waves).clip(min=1)
    if (counts <= values("NX", "NY")).all():
        return {}
    layers, period, step = values("NZ", "WaveTMax", "WaveDT")
    longest = _MAX_FINE_SAMPLES * step / (layers * np.prod(2 * counts - 1))
    if period > longest:
        log.warning(
            f"in {run.case.name!r}, SeaState's grid cannot resolve the waves of {wavelength:.3g} m"
            " that excite the tower, so its loads can be much too low. A fine grid fits into"
            f" memory only for runs of up to {longest:.0f} s; shorten them and add seeds"
        )
        return {}
    return {name: f"{count:.0f}" for name, count in zip(("NX", "NY"), counts, strict=True)}


def _square_grid(source: InputFile, period: float) -> dict[str, str]:
    """Return SeaState's inputs for a kinematics grid with as many points in y as in x.

    Waves that do not run along x need it. The result is empty if NY is already as large as NX.
    If the grid exceeds the memory limit, first its time step and then its spacing are increased.

    `source` is the input file of the sea, and `period` is the repeat period of the waves [s].
    """
    if not source.has("NY") or source.integer("NY") >= source.integer("NX"):
        return {}
    count, step = source.integer("NX"), source.positive("WaveDT")
    # The grid has (2 NX - 1) (2 NY - 1) NZ points, at period / WaveDT instants. The limit thus
    # allows `points_per_step` times WaveDT points in a horizontal plane. `count` is NX = NY.
    points_per_step = _MAX_GRID_SAMPLES / (source.integer("NZ") * period)
    if (2 * count - 1) ** 2 > points_per_step * step:
        step = max(step, STEP)
        affordable = int(np.sqrt(points_per_step * step) + 1) // 2  # the largest NX that fits
        count = min(count, max(affordable, source.integer("NY"), _MIN_GRID_COUNT))
    width = max(source.number("X_HalfWidth"), source.number("Y_HalfWidth"))
    return {"Y_HalfWidth": f"{width:g}", "NX": str(count), "NY": str(count), "WaveDT": str(step)}
