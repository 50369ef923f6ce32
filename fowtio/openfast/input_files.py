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

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import OperatingPoint
from fowtio.atomic import path_inside, remove_file, safe_name, write_file
from fowtio.errors import ModelError
from fowtio.events import FEATHER, Event, LineFailure, Release, Shutdown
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
from fowtio.formats.deck.turbine.elastodyn import STRUCTURE_FLAGS
from fowtio.formats.deck.turbine.servodyn import ServoDyn
from fowtio.formats.mooring.map import read_map
from fowtio.formats.mooring.moordyn import read_moordyn
from fowtio.formats.openfast.edit import moved, set_channels, set_values
from fowtio.formats.openfast.input import InputFile, read_input, unquote
from fowtio.formats.openfast.native import NativeLibrary
from fowtio.formats.openfast.syntax import included_lines
from fowtio.formats.text import find_file
from fowtio.openfast.angles import wrapped_degrees
from fowtio.openfast.controller import ControllerChoice
from fowtio.openfast.convert_floater import tension_outputs, without_outputs
from fowtio.openfast.forms import FORMS
from fowtio.openfast.line_failure import moordyn_with_failure
from fowtio.openfast.missing import LIBRARY_MODE, active_controls, missing_hydrodynamics
from fowtio.openfast.turbsim import GRID_POINTS, WIND_STEP, turbsim_input
from fowtio.openfast.waves import RunWaves
from fowtio_model.catalogue import (
    CHANNELS,
    FIRST_ORDER,
    HYDRO_LOADS,
    HYDROSTATICS,
    RADIATION,
    SECOND_ORDER,
    TOTAL_LOAD,
)
from fowtio_model.environment.wind_grid import CLEARANCE
from fowtio_model.loads.channels import MOTION_CHANNELS
from fowtio_model.turbine.structure.channels import YAW_BEARING_FORCES
from fowtio_model.turbine.structure.kinematics import BLADE_CHANNELS

MAIN, WIND, WIND_FIELD, WIND_LOG = "main.fst", "wind.inp", "wind.bts", "turbsim.log"
MINIMUM_PERIOD = 200.0  # s; shorter realisations do not resolve the wave spectrum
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
_NO_WAKE = {"Wake_Mod": "0", "WakeMod": "0"}  # of a parked or idling rotor
_STEADY_POLARS = {"UA_Mod": "0", "AFAeroMod": "1"}
_FEEDBACK_TOLERANCE = 1e-6
_LIBRARY_SWITCHES = ("YCMode", "HSSBrMode", "AfCmode", "CCmode")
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
    inflow_time : float or None
        Time constant of a continuous dynamic inflow that replaces the deck's discrete one [s].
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
    step: float = 0.25
    wind_field_step: float | None = None
    unsteady_aerofoils: bool = True
    inflow_time: float | None = None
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
        return max(self.duration - self.transient, MINIMUM_PERIOD)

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
        waves = RunWaves(case=run.case, deck_sea=deck.sea, point=point, keeps_waves=run.keeps_waves)
        modules[name] = modules.get(name, {}) | waves.values(run.seed, run.period)
        channels[name] = ("Wave1Elev",)
    if deck.hydrodyn is not None:
        modules.setdefault("HydroFile", {})
        channels["HydroFile"] = (*channels.get("HydroFile", ()), *_hydro_channels(deck.hydrodyn))

    # `values` has the values to change in the main file.
    values = _duration_and_output(run, primary.positive("DT")) | {"ServoFile": '"unused"'}
    values |= _module_switches(primary, modules) | _coupling_tolerance(primary, point)

    for name, module_values in modules.items():
        source = _source(primary, name)
        text = _changed(source, module_values, folder, _LAYOUTS.get(name, ""))
        text = set_channels(text, channels[name]) if name in channels else text
        values[name] = _write(folder, f"{name.removesuffix('File')}.dat", text)
    if isinstance(run.event, LineFailure):
        text = moordyn_with_failure(primary, point, run.event, run.transient, folder)
        values["MooringFile"] = _write(folder, "Mooring.dat", text)
    else:
        values |= _recorded_tensions(primary, folder)
    if run.intensity:
        _write_wind(run, deck, folder)
    _write(folder, MAIN, _changed(primary, values, folder, PRIMARY))


def _coupling_tolerance(primary: InputFile, point: OperatingPoint) -> dict[str, str]:
    """Return a finer ConvTol, if the blade pitch follows the acceleration of the nacelle.

    At 1e-4 that acceleration has a false mean, which the controller integrates to 0.3° of pitch.
    """
    has_feedback = point.controlled is not None and point.rotor_in_wind.rotor.controller.feedback
    if not has_feedback or primary.number("ConvTol", 0.0) <= _FEEDBACK_TOLERANCE:
        return {}
    return {"ConvTol": f"{_FEEDBACK_TOLERANCE:g}"}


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
    modules = {"EDFile": _structure(run, point, mean_pitch(point, pitch))}
    if run.case.wind_speed > 0:
        modules["AeroFile"] = _aerodynamics(run)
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


def _aerodynamics(run: Run) -> dict[str, str]:
    """Values of AeroDyn for the wake and the aerofoils."""
    if run.case.parked:
        return _NO_WAKE | ({} if run.unsteady_aerofoils else _STEADY_POLARS)
    return {"DBEMT_Mod": "3", "tau1_const": f"{run.inflow_time:.4g}"} if run.inflow_time else {}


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

    The output step is rounded down to a multiple of `step`, the time step DT of the deck [s].
    """
    steps_per_output = max(int(run.step / step + 1e-6), 1)
    return {
        "TMax": f"{run.duration:g}",
        "DT_Out": f"{steps_per_output * step:g}",
        "TStart": "0",
        "OutFileFmt": "2",
        "Linearize": "False",
        "WrVTK": "0",
        "SumPrint": "False",
        "ChkptTime": "1E+6",
    }


def mean_pitch(point: OperatingPoint, held: float) -> float:
    """Return the mean blade pitch [rad] of the controller, or without one the `held` pitch."""
    if point.controlled is None:
        return held
    return float(point.outputs.mean[point.outputs.names.index("BldPitch1")])


def _structure(run: Run, point: OperatingPoint, pitch: float) -> dict[str, str]:
    """Return ElastoDyn's values: the free DOFs, and initial conditions near the mean position.

    `pitch` is the mean blade pitch [rad].
    """
    mean = dict(zip(point.outputs.names, point.outputs.mean, strict=True))
    controlled = point.controlled is not None
    parked = run.case.parked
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
        values["Azimuth"] = f"{wrapped_degrees(parked.azimuth or 0.0) % 360:.2f}"
    values |= {f"BlPitch({k})": f"{wrapped_degrees(pitch):.2f}" for k in (1, 2, 3)}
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
    return f"{wrapped_degrees(case.wind_heading - (case.parked or case).yaw_error):.2f}"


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
        "PropagationDir": f"{wrapped_degrees(-case.wind_heading):g}",
        "NWindVel": "1",
        "WindVxiList": f"{x:g}",
        "WindVyiList": f"{y:g}",
        "WindVziList": hub_height,
        "HWindSpeed": f"{case.wind_speed:g}",
        "RefHt": hub_height,
        "PLexp": f"{run.shear:g}",
    } | ({"FileName_BTS": f'"{WIND_FIELD}"'} if run.intensity else {})
