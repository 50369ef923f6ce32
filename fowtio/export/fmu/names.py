"""Names, units and descriptions of the variables of an FMU."""

from __future__ import annotations

from fowtio.export.fmu.blade_pitch import BLADE_MOMENTS, PITCH_OFFSETS
from fowtio.formats.units import from_si
from fowtio_model.catalogue import Location, definition

MEASURED_WIND = "measured_wind"  # column of the wind as a sensor on the hub measures it
COMMAND_MODE = "command_mode"
COMMANDS = {COMMAND_MODE: "1", "torque_command": "N m", "power_command": "W"}  # columns
COMMAND_MODES = ("controller", "torque", "set-point", "forced power")  # as in controller.h
LINE_FAILURE = "line_failure_"  # columns, with the number of a line
STATUS = "in_range"  # row
BASE_UNITS = {  # exponents
    "m": {"m": 1},
    "s": {"s": 1},
    "rad": {"rad": 1},
    "m/s": {"m": 1, "s": -1},
    "m/s2": {"m": 1, "s": -2},
    "rad/s": {"rad": 1, "s": -1},
    "rad/s2": {"rad": 1, "s": -2},
    "N": {"kg": 1, "m": 1, "s": -2},
    "N/s": {"kg": 1, "m": 1, "s": -3},
    "N.m": {"kg": 1, "m": 2, "s": -2},
    "1/s": {"s": -1},
    "W": {"kg": 1, "m": 2, "s": -3},
    "1": {},
}
DISPLAY = {"rad": "deg", "rad/s": "deg/s", "rad/s2": "deg/s2", "N": "kN", "N.m": "kN.m", "W": "kW"}
NOMINAL = {"rad": 0.1, "rad/s": 0.1, "rad/s2": 0.1, "N": 1e6, "N.m": 1e8, "W": 1e6}
# Sizes in a basin model are those at full scale times these powers of `frequency_factor`.
FROUDE_POWERS = {"m": -2, "m/s": -1, "rad": 0, "rad/s": 1, "N": -6, "N.m": -8}
_SI = {"m/s^2": "m/s2", "rad/s^2": "rad/s2", "N m": "N.m"}
_SIGNALS = {  # outputs that are no channels
    "relative_wind": ("Wind.RelativeSpeed", "wind speed over the rotor, less the hub velocity"),
    "hub_wind": ("Wind.HubSpeed", "wind speed averaged over the rotor, turbulence included"),
    "nacelle_heading": ("Nacelle.Heading", "direction of the shaft, with the platform's yaw"),
    "yaw_error": ("Nacelle.YawError", "direction of the wind less that of the shaft"),
    "sea_elevation": ("Sea.Elevation", "elevation of the internal sea at the origin"),
    STATUS: (
        "Status.InRange",
        "1: wind, rotor and motions lie in the range that the model was made for; 0: they do not",
    ),
}
_AXES = {
    "x": "ForceX",
    "y": "ForceY",
    "z": "ForceZ",
    "xx": "MomentX",
    "yy": "MomentY",
    "zz": "MomentZ",
}
_FORCES = {
    "wave_force": ("Wave.", "wave {} at the origin"),
    "platform_force": ("Platform.External", "external {} at the platform reference point"),
    "tower_force": ("Tower.Top", "external {} at the tower top"),
    "turbine_force": ("Turbine.", "{} that the turbine exerts at the platform reference point"),
}
_INITIAL = {"fa1": "FA1", "fa2": "FA2", "ss1": "SS1", "ss2": "SS2"}
_INPUTS = {
    "elevation": ("Wave.Elevation", "wave elevation at the origin, advanced by Wave.TimeShift"),
    "blade_pitch": ("Rotor.BladePitch", "collective blade pitch"),
    **PITCH_OFFSETS,
    "generator_torque": ("Generator.Torque", "torque on the generator's shaft"),
    COMMAND_MODE: (
        "Generator.CommandMode",
        ", ".join(f"{value}: {meaning}" for value, meaning in enumerate(COMMAND_MODES)),
    ),
    "torque_command": ("Generator.TorqueCommand", "torque on the generator's shaft in mode 1"),
    "power_command": (
        "Generator.PowerCommand",
        "electrical power: its upper limit in mode 2, and its forced value in mode 3",
    ),
    "wind": ("Wind.Speed", "wind speed of the whole rotor, at hub height"),
    "wind_lateral": (
        "Wind.LateralSpeed",
        "lateral wind speed of the whole rotor and the tower, deviation from the mean",
    ),
    "shear_vertical": (
        "Wind.VerticalGradient",
        "vertical gradient of the wind speed over the rotor, deviation from the mean",
    ),
    MEASURED_WIND: (
        "Wind.PointSpeed",
        "wind speed at the hub, which the FMU averages over the rotor; 0: Wind.Speed is used",
    ),
    "shear_lateral": (
        "Wind.LateralGradient",
        "lateral gradient of the wind speed over the rotor, deviation from the mean",
    ),
}


def si_unit(unit: str) -> str:
    """Unit of FMI for a unit of the model; raise ValueError when there is none."""
    out = _SI.get(unit, unit)
    if out not in BASE_UNITS:
        raise ValueError(f"unit {unit!r} is none of {', '.join(BASE_UNITS)}")
    return out


def unit_definition(unit: str) -> tuple[dict[str, int], dict[str, float]]:
    """Return the exponents of the base units of an FMI unit, and its display unit's factor."""
    display = {DISPLAY[unit]: from_si(DISPLAY[unit])} if unit in DISPLAY else {}
    return BASE_UNITS[unit], display


def input_name(name: str) -> tuple[str, str]:
    """Return the FMU's name and description for an input of the state space.

    For example, "wave_force_x" becomes "Wave.ForceX", and "wave_force_xx" becomes "Wave.MomentX".
    """

    if name.startswith("elevation_"):
        text = "wave elevation of another heading, advanced by Wave.TimeShift"
        return f"Wave.Elevation{name.removeprefix('elevation_')}", text
    if name.startswith(LINE_FAILURE):
        line = name.removeprefix(LINE_FAILURE)
        return f"Mooring.Failed[{line}]", f"0: line {line} holds; 1: it has failed"
    if name in _INPUTS:
        return _INPUTS[name]
    if name.startswith("base_"):  # it has the name of the floater's output
        dof, _, quantity = name.removeprefix("base_").partition("_")
        text = f"prescribed {dof} {quantity}".strip() + " of the platform"
        return f"Platform.{dof.capitalize()}{quantity.capitalize()}", text
    stem, _, axis = name.rpartition("_")
    if stem in _FORCES:
        return _load_name(name)
    if name.startswith("point_"):
        point = stem[len("point_") :]
        return f"Point.{point}.{_AXES[axis]}", f"external force at the point {point}"
    return name, name


def _load_name(name: str) -> tuple[str, str]:
    """Return the FMU's name and description for a component of one of the `_FORCES`."""
    stem, _, axis = name.rpartition("_")
    prefix, text = _FORCES[stem]
    load = f"force along {axis}" if len(axis) == 1 else f"moment about {axis[0]}"
    return prefix + _AXES[axis], text.format(load)


def output_name(name: str) -> tuple[str, str, str]:
    """Return the FMU's name, the description and the OpenFAST channel of a state-space output.

    The channel is empty if OpenFAST has no such output.
    """
    if name in _SIGNALS:
        return *_SIGNALS[name], ""
    if name.startswith("turbine_force_"):
        return *_load_name(name), ""
    if name in BLADE_MOMENTS:
        return BLADE_MOMENTS[name]
    channel = definition(name)
    if channel.location is Location.POINT:
        return channel.fmu_name, f"{channel.label}, in global axes (channel {name})", name
    if channel.fmu_name:
        return channel.fmu_name, f"{channel.label} (OpenFAST's {name})", name
    if name.startswith(("fairlead_", "point_", "tower_top_")):
        # Such as fairlead_<line>_x, tower_top_velocity_x or point_<name>_position_x.
        *words, axis = name.split("_")
        if words[0] == "fairlead":
            text = f"force of line {words[1]} on its fairlead"
            return f"Mooring.FairleadForce{axis.upper()}[{words[1]}]", text, ""
        if words[0] == "tower":
            return (
                f"Tower.Top{words[2].capitalize()}{axis.upper()}",
                f"{words[2]} of the tower top",
                "",
            )
        point = "_".join(words[1:-1])
        return f"Point.{point}.Position{axis.upper()}", f"position of the point {point}", ""
    dof, _, quantity = name.rpartition("_")
    if dof.startswith("nacelle_") and quantity in ("velocity", "acceleration"):
        angle = dof.removeprefix("nacelle_")
        text = f"{angle} {quantity} of the nacelle, about the axes of the shaft"
        return f"Nacelle.{angle.capitalize()}{quantity.capitalize()}", text, ""
    if quantity in ("velocity", "acceleration"):
        return (
            f"Platform.{dof.capitalize()}{quantity.capitalize()}",
            f"{dof} {quantity} of the platform",
            "",
        )
    return name, name, ""


def initial_name(state: str) -> str:
    """Name of the parameter that holds a state of the system at the start."""
    return "Initial." + "".join(_INITIAL.get(part, part.capitalize()) for part in state.split("_"))
