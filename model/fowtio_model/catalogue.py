"""The definition of every output channel: its unit, location, labels and other names.

No other module draws a conclusion from the spelling of a channel. Names, axes and signs are those
of OpenFAST, of MAP++ for tensions, and of SubDyn for members. See docs/reference/channels.md.

Source: FAST user's guide, "Output files".
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from enum import Enum, auto
from itertools import chain

from fowtio_model.names import suggestion
from fowtio_model.reuse import shared_results

STEEL_EXPONENT, BLADE_EXPONENT = 4.0, 10.0  # Wöhler, of welded steel and of glass fibre
_DESIGN_CHANNELS = (
    *("PtfmSurge", "PtfmSway", "PtfmRoll", "PtfmPitch", "NcIMUTAxs", "NcIMUTAys"),
    *("TwrBsMxt", "TwrBsMyt", "YawBrMxp", "YawBrMyp", "YawBrMzp", "RootMxb1", "RootMyb1"),
    *("RotSpeed", "GenPwr"),
)
MEMBER_LOADS = {
    "FKxe": "shear x",
    "FKye": "shear y",
    "FKze": "axial force",
    "MKxe": "moment x",
    "MKye": "moment y",
    "MKze": "torsion",
}
"""The loads in a section of a member, as SubDyn names them, and their labels."""
MEMBER_CHANNEL = re.compile(rf"M(\d+)([NJ])(\d)({'|'.join(MEMBER_LOADS)})", re.IGNORECASE)
"""The name of a section load: member, N and a node of SubDyn's list or J and a joint, component."""


class Location(Enum):
    """The section of the floating turbine to which a channel belongs."""

    PLATFORM = auto()
    MEMBER = auto()
    HYDRODYNAMICS = auto()  # the loads of the water on the whole hull
    FAIRLEAD = auto()
    ANCHOR = auto()
    TOWER_BASE = auto()
    TOWER_SECTION = auto()
    TOWER_TOP = auto()  # its deflections; the loads there are those of the yaw bearing
    YAW_BEARING = auto()
    NACELLE = auto()
    DRIVETRAIN = auto()
    ROTOR = auto()  # aerodynamic loads
    BLADE_ROOT = auto()
    BLADE_TIP = auto()
    AIR_GAP = auto()
    POINT = auto()  # one that the user has named
    ENVIRONMENT = auto()
    UNKNOWN = auto()


@dataclass(frozen=True)
class ChannelDefinition:
    """What a channel is.

    Attributes
    ----------
    unit : str
        In SI; empty for an unknown channel.
    short_label : str
        For the panel of a figure; empty if the `label` is short enough.
    fmu_name : str
        Of the variable of an FMU; empty if that has the channel's name.
    aliases : str
        A regular expression of its names in other modules, versions and programs.
    lateral : bool
        Whether it lies out of the plane of symmetry of a floater in head seas and wind.
    components : tuple of str
        For a resultant, the channels along x and y.
    place : str
        The number of a mooring line, the height of a tower section [m], the name of a point, or a
        key of `HYDRO_LOADS`.
    """

    name: str
    unit: str
    location: Location
    label: str
    short_label: str = ""
    fmu_name: str = ""
    aliases: str = ""
    lateral: bool = False
    components: tuple[str, ...] = ()
    place: str = ""

    @property
    def wohler_exponent(self) -> float:
        """That of glass fibre for the loads of a blade, and otherwise that of welded steel."""
        return BLADE_EXPONENT if self.location is Location.BLADE_ROOT else STEEL_EXPONENT


def _platform(
    motion: str, unit: str, *, elastodyn: str, lateral: bool = False
) -> ChannelDefinition:
    """Define a motion of the platform, of which `elastodyn` is ElastoDyn's other name."""
    return ChannelDefinition(
        f"Ptfm{motion}",
        unit,
        Location.PLATFORM,
        motion,
        fmu_name=f"Platform.{motion}",
        aliases=rf"Ptfm{elastodyn}i?|(?:B1|PRP){motion}|(?:Ptfm)?{motion}(?:_(?:[cm]?m|ft|deg|rad))?",
        lateral=lateral,
    )


_DEFINITIONS = (
    _platform("Surge", "m", elastodyn="TDx"),
    _platform("Sway", "m", elastodyn="TDy", lateral=True),
    _platform("Heave", "m", elastodyn="TDz"),
    _platform("Roll", "rad", elastodyn="RDx", lateral=True),
    _platform("Pitch", "rad", elastodyn="RDy"),
    _platform("Yaw", "rad", elastodyn="RDz", lateral=True),
    ChannelDefinition("PtfmTAxi", "m/s^2", Location.PLATFORM, "Surge acceleration"),
    ChannelDefinition("PtfmTAyi", "m/s^2", Location.PLATFORM, "Sway acceleration", lateral=True),
    ChannelDefinition("PtfmTAzi", "m/s^2", Location.PLATFORM, "Heave acceleration"),
    ChannelDefinition(
        "PtfmOffset", "m", Location.PLATFORM, "Offset", components=("PtfmSurge", "PtfmSway")
    ),
    ChannelDefinition(
        "PtfmHeel", "rad", Location.PLATFORM, "Heel", components=("PtfmRoll", "PtfmPitch")
    ),
    ChannelDefinition(
        "TwrBsFxt",
        "N",
        Location.TOWER_BASE,
        "Tower-base shear fore-aft",
        short_label="Base shear x",
        fmu_name="Tower.BaseShearFA",
        aliases=r"TwrBsFxt1|TwrBsShrFA|TwrBsFx",
    ),
    ChannelDefinition(
        "TwrBsFyt",
        "N",
        Location.TOWER_BASE,
        "Tower-base shear side-side",
        short_label="Base shear y",
        fmu_name="Tower.BaseShearSS",
        aliases=r"TwrBsFyt1|TwrBsFy",
        lateral=True,
    ),
    ChannelDefinition(
        "TwrBsFzt",
        "N",
        Location.TOWER_BASE,
        "Tower-base axial force",
        short_label="Base force z",
        fmu_name="Tower.BaseAxialForce",
    ),
    ChannelDefinition(
        "TwrBsMyt",
        "N m",
        Location.TOWER_BASE,
        "Tower-base moment fore-aft",
        short_label="Base moment y",
        fmu_name="Tower.BaseMomentFA",
        aliases=r"TwrBsMyt1|TwrBsMomFA|TwrBsMy",
    ),
    ChannelDefinition(
        "TwrBsMxt",
        "N m",
        Location.TOWER_BASE,
        "Tower-base moment side-side",
        short_label="Base moment x",
        fmu_name="Tower.BaseMomentSS",
        aliases=r"TwrBsMxt1|TwrBsMx",
        lateral=True,
    ),
    ChannelDefinition(
        "TwrBsMzt",
        "N m",
        Location.TOWER_BASE,
        "Tower-base torsion",
        short_label="Base moment z",
        fmu_name="Tower.BaseTorsion",
        lateral=True,
    ),
    ChannelDefinition(
        "TwrBsFxyt",
        "N",
        Location.TOWER_BASE,
        "Tower-base shear",
        short_label="Base shear",
        components=("TwrBsFxt", "TwrBsFyt"),
    ),
    ChannelDefinition(
        "TwrBsMxyt",
        "N m",
        Location.TOWER_BASE,
        "Tower-base moment",
        short_label="Base moment",
        components=("TwrBsMxt", "TwrBsMyt"),
    ),
    ChannelDefinition(
        "TTDspFA",
        "m",
        Location.TOWER_TOP,
        "Tower-top fore-aft",
        short_label="Tower top x",
        fmu_name="Tower.TopDeflectionFA",
        aliases=r"YawBrTDxt|TwrTpTDxt",
    ),
    ChannelDefinition(
        "TTDspSS",
        "m",
        Location.TOWER_TOP,
        "Tower-top side-side",
        short_label="Tower top y",
        fmu_name="Tower.TopDeflectionSS",
        aliases=r"YawBrTDyt|TwrTpTDyt",
        lateral=True,
    ),
    ChannelDefinition(
        "YawBrFxp",
        "N",
        Location.YAW_BEARING,
        "Yaw-bearing shear fore-aft",
        short_label="Bearing shear x",
    ),
    ChannelDefinition(
        "YawBrFyp",
        "N",
        Location.YAW_BEARING,
        "Yaw-bearing shear side-side",
        short_label="Bearing shear y",
        lateral=True,
    ),
    ChannelDefinition(
        "YawBrFzp",
        "N",
        Location.YAW_BEARING,
        "Yaw-bearing axial force",
        short_label="Bearing force z",
        aliases=r"YawBrFzn",
    ),
    ChannelDefinition(
        "YawBrMxp",
        "N m",
        Location.YAW_BEARING,
        "Yaw-bearing roll moment",
        short_label="Yaw bearing x",
        fmu_name="YawBearing.MomentX",
        lateral=True,
    ),
    ChannelDefinition(
        "YawBrMyp",
        "N m",
        Location.YAW_BEARING,
        "Yaw-bearing tilt moment",
        short_label="Yaw bearing y",
        fmu_name="YawBearing.MomentY",
    ),
    ChannelDefinition(
        "YawBrMzp",
        "N m",
        Location.YAW_BEARING,
        "Yaw-bearing yaw moment",
        short_label="Yaw bearing z",
        fmu_name="YawBearing.MomentZ",
        aliases=r"YawBrMzn",
        lateral=True,
    ),
    ChannelDefinition(
        "YawBrMxyp",
        "N m",
        Location.YAW_BEARING,
        "Yaw-bearing bending moment",
        short_label="Bearing moment",
        components=("YawBrMxp", "YawBrMyp"),
    ),
    ChannelDefinition(
        "NcIMUTAxs",
        "m/s^2",
        Location.NACELLE,
        "Nacelle acceleration fore-aft",
        short_label="Nacelle acc. x",
        fmu_name="Nacelle.AccelerationFA",
        aliases=r"NacIMUTAxs",
    ),
    ChannelDefinition(
        "NcIMUTAys",
        "m/s^2",
        Location.NACELLE,
        "Nacelle acceleration side-side",
        short_label="Nacelle acc. y",
        fmu_name="Nacelle.AccelerationSS",
        aliases=r"NacIMUTAys",
        lateral=True,
    ),
    ChannelDefinition(
        "NcIMUTAzs",
        "m/s^2",
        Location.NACELLE,
        "Nacelle acceleration vertical",
        short_label="Nacelle acc. z",
        fmu_name="Nacelle.AccelerationUp",
    ),
    ChannelDefinition(
        "NcIMUTAxys",
        "m/s^2",
        Location.NACELLE,
        "Nacelle acceleration",
        short_label="Nacelle acc.",
        components=("NcIMUTAxs", "NcIMUTAys"),
    ),
    ChannelDefinition(
        "RotSpeed",
        "rad/s",
        Location.DRIVETRAIN,
        "Rotor speed",
        fmu_name="Rotor.Speed",
        aliases=r"LSSTipV(?:x[as])?",
    ),
    ChannelDefinition(
        "BldPitch1",
        "rad",
        Location.DRIVETRAIN,
        "Blade pitch",
        fmu_name="Rotor.BladePitch",
        aliases=r"PtchPMz[bc]1|BlPitchC?1",
    ),
    ChannelDefinition(
        "GenTq",
        "N m",
        Location.DRIVETRAIN,
        "Generator torque",
        short_label="Torque",
        fmu_name="Generator.Torque",
    ),
    ChannelDefinition(
        "GenPwr",
        "W",
        Location.DRIVETRAIN,
        "Generator power",
        short_label="Power",
        fmu_name="Generator.Power",
    ),
    ChannelDefinition(
        "LSShftTq",
        "N m",
        Location.DRIVETRAIN,
        "Low-speed shaft torque",
        fmu_name="Drivetrain.ShaftTorque",
        aliases=r"RotTorq|LSShftMx[as]|LSSGagMx[as]",
    ),
    ChannelDefinition(
        "GenSpeed",
        "rad/s",
        Location.DRIVETRAIN,
        "Generator speed",
        fmu_name="Generator.Speed",
        aliases=r"HSShftV",
    ),
    ChannelDefinition(
        "Azimuth",
        "rad",
        Location.DRIVETRAIN,
        "Azimuth",
        fmu_name="Rotor.Azimuth",
        aliases=r"LSSTipP(?:x[as])?",
    ),
    ChannelDefinition(
        "RtAeroFxh",
        "N",
        Location.ROTOR,
        "Rotor thrust",
        short_label="Thrust",
        fmu_name="Rotor.Thrust",
        aliases=r"RtFldFxh|RtAeroFxhub|RotAeroThrust",
    ),
    ChannelDefinition(
        "RtAeroMxh",
        "N m",
        Location.ROTOR,
        "Rotor torque",
        fmu_name="Rotor.Torque",
        aliases=r"RtFldMxh|RtAeroMxhub",
    ),
    ChannelDefinition(
        "RootFxb1",
        "N",
        Location.BLADE_ROOT,
        "Blade-root shear flapwise",
        short_label="Root shear x",
    ),
    ChannelDefinition(
        "RootFyb1",
        "N",
        Location.BLADE_ROOT,
        "Blade-root shear edgewise",
        short_label="Root shear y",
    ),
    ChannelDefinition(
        "RootFzb1",
        "N",
        Location.BLADE_ROOT,
        "Blade-root axial force",
        short_label="Root force z",
        aliases=r"RootFzc1",
    ),
    ChannelDefinition(
        "RootMxb1",
        "N m",
        Location.BLADE_ROOT,
        "Blade-root moment edgewise",
        short_label="Blade root x",
        fmu_name="Blade.RootMomentEdge",
        aliases=r"RootMEdg1",
    ),
    ChannelDefinition(
        "RootMyb1",
        "N m",
        Location.BLADE_ROOT,
        "Blade-root moment flapwise",
        short_label="Blade root y",
        fmu_name="Blade.RootMomentFlap",
        aliases=r"RootMFlp1",
    ),
    ChannelDefinition(
        "OoPDefl1",
        "m",
        Location.BLADE_TIP,
        "Blade-tip deflection out of plane",
        short_label="Blade tip x",
        aliases=r"TipDxc1",
    ),
    ChannelDefinition(
        "IPDefl1",
        "m",
        Location.BLADE_TIP,
        "Blade-tip deflection in plane",
        short_label="Blade tip y",
        aliases=r"TipDyc1",
    ),
    ChannelDefinition(
        "Wave1Elev",
        "m",
        Location.ENVIRONMENT,
        "Wave elevation",
        aliases=r"WaveElev1?|Wave1Elv|Waves1Elev|Wave[ _]?Elevation|Sea surface elevation",
    ),
    ChannelDefinition(
        "Wind1VelX",
        "m/s",
        Location.ENVIRONMENT,
        "Wind speed along x",
        aliases=r"WindVxi|uWind|Wind1VelXi|WindHubVelX|HubWindX",
    ),
    ChannelDefinition(
        "Wind1VelY",
        "m/s",
        Location.ENVIRONMENT,
        "Wind speed along y",
        aliases=r"WindVyi|vWind|Wind1VelYi|WindHubVelY|HubWindY",
    ),
)
TOTAL_LOAD, WAVE_EXCITATION = "Hydrodynamic", "Wave"
FIRST_ORDER, SECOND_ORDER = "First-order wave", "Second-order wave"
RADIATION, HYDROSTATICS = "Radiation", "Hydrostatic"


def _hydro_load(load: str, name: str, old_name: str = "") -> list[ChannelDefinition]:
    """Define three forces and three moments; # stands for F or M in HydroDyn's names."""
    return [
        ChannelDefinition(
            f"{name.replace('#', letter)}{axis}i",
            unit,
            Location.HYDRODYNAMICS,
            f"{load} {kind} {axis}",
            aliases=old_name and f"{old_name.replace('#', letter)}{axis}i",
            lateral=(axis == "y") == (letter == "F"),
            place=load,
        )
        for letter, kind, unit in (("F", "force", "N"), ("M", "moment", "N m"))
        for axis in "xyz"
    ]


_HYDRO_DEFINITIONS = (  # the old names are those up to OpenFAST 2.5
    _hydro_load(TOTAL_LOAD, "Hydro#"),
    _hydro_load(FIRST_ORDER, "B1Wvs#1", "Waves#1"),
    _hydro_load(SECOND_ORDER, "B1Wvs#2", "Waves#2"),
    _hydro_load(WAVE_EXCITATION, "B1Wvs#", "Waves#"),
    _hydro_load(RADIATION, "B1Rdt#", "Rdtn#"),
    _hydro_load(HYDROSTATICS, "B1HdS#", "HdrStc#"),
)
HYDRO_LOADS = {six[0].place: tuple(c.name for c in six) for six in _HYDRO_DEFINITIONS}
"""The six channels of the total load of the water, and of each load on a potential-flow body."""
OF_MOTION = (*HYDRO_LOADS[RADIATION], *HYDRO_LOADS[HYDROSTATICS])
"""The channels of the loads that follow from the motion alone."""
CHANNELS = {channel.name: channel for channel in chain(_DEFINITIONS, *_HYDRO_DEFINITIONS)}
"""The channels with fixed names. `definition` also knows those with a number or a height."""

_TENSION = re.compile(r"T(_a)?\[(\d+)\]")
_AT_HEIGHT = re.compile(r"Twr([FM][xyz]|Mxy)@(.+)m")
_AIR_GAP = re.compile(r"RelElev(\d+)")
POINT_NAME = r"[A-Za-z][A-Za-z0-9_]*"
"""A regular expression of the names of points, which FMI, netCDF and record files all accept."""
_POINT_MOTIONS = {  # by ElastoDyn's letters for a translation
    "TD": ("displacement", "m"),
    "TV": ("velocity", "m/s"),
    "TA": ("acceleration", "m/s^2"),
}
_AT_POINT = re.compile(rf"(?:({'|'.join(_POINT_MOTIONS)})([xyz])i|RelElev)@({POINT_NAME})")
_ROOT_LOAD = re.compile(r"Root([FM])[xyz][bc][123]")  # in pitched or in coned axes
_OF_OTHER_BLADE = re.compile(r"(.+)[23]")
_PART = re.compile(r"(.+)[ _](?:collective|cosine|sine|modal)")
_FAIRLEAD_ALIASES = (  # with # for the number of the line
    r"T_?#|FairTen#|FairT#|(?:L|Line)_?#_?FairT(?:en|ension)?|Line#(?:_?Fair)?_?T(?:en|ension)?"
    r"|(?:L|Line)#_?Fairlead_?Tension|Fair#Ten"
)
_ANCHOR_ALIASES = r"T_?a\[?#\]?|AnchTen#|Anch#Ten|AnchT#|(?:L|Line)_?#_?AnchT(?:en|ension)?"


@shared_results(4096)
def definition(name: str) -> ChannelDefinition:
    """Return what a channel is. One that a user has added has `Location.UNKNOWN` and no unit."""
    if name in CHANNELS:
        return CHANNELS[name]
    if found := _TENSION.fullmatch(name):
        return _tension(name, line=found[2], at_anchor=bool(found[1]))
    if found := _AT_HEIGHT.fullmatch(name):
        return _tower_section(name, load=found[1], height=found[2])
    if found := _AIR_GAP.fullmatch(name):
        return ChannelDefinition(name, "m", Location.AIR_GAP, f"Relative wave elevation {found[1]}")
    if found := _AT_POINT.fullmatch(name):
        return _of_point(name, motion=found[1], axis=found[2], point=found[3])
    if found := MEMBER_CHANNEL.fullmatch(name):
        load = found[4][:2].upper() + found[4][2:].lower()
        unit = "N" if list(MEMBER_LOADS).index(load) < 3 else "N m"
        label = f"{name[: found.start(4)]} {MEMBER_LOADS[load]}"
        return ChannelDefinition(name, unit, Location.MEMBER, label, fmu_name=f"Hull.{name}")

    # Blades 2 and 3, and the parts of a channel, have its unit and location.
    whole = None
    if found := _PART.fullmatch(name):
        whole = CHANNELS.get(found[1])
    elif found := _OF_OTHER_BLADE.fullmatch(name):
        whole = CHANNELS.get(f"{found[1]}1")
    if whole is not None:
        return ChannelDefinition(name, whole.unit, whole.location, name)
    if found := _ROOT_LOAD.fullmatch(name):
        return ChannelDefinition(name, "N" if found[1] == "F" else "N m", Location.BLADE_ROOT, name)
    return ChannelDefinition(name, "", Location.UNKNOWN, name)


def channel_index(name: str, names: Sequence[str]) -> int:
    """Return the index of a channel by its name, or by one of another program, such as FAIRTEN1.

    Raises
    ------
    KeyError
        With a suggestion.
    """
    if name in names:
        return names.index(name)
    for k, known in enumerate(names):
        patterns = filter(None, (re.escape(known), definition(known).aliases))
        if any(re.fullmatch(pattern, str(name), re.IGNORECASE) for pattern in patterns):
            return k
    if known_channel := CHANNELS.get(name):
        hint = "the option AllComponents or a rotor with blades may add it"
        if known_channel.location is Location.HYDRODYNAMICS:
            hint = "analyse model.with_hydro_loads(True), or set HydroLoads in the study"
        elif known_channel.components:
            hint = "it is one of the resultants"
        raise KeyError(f"these results lack {name}; {hint}")
    raise KeyError(f"no channel {name}; {suggestion(name, names)}")


def si_units(*names: str) -> dict[str, str]:
    """Return the SI units of channels by their names."""
    return {name: definition(name).unit for name in names}


def design_channels(names: Iterable[str]) -> list[str]:
    """Return the channels among `names` that size a floating turbine and its moorings."""
    return [
        n for n in names if n in _DESIGN_CHANNELS or definition(n).location is Location.FAIRLEAD
    ]


def located_at(names: Iterable[str], *locations: Location) -> list[str]:
    """Return the channels among `names` that belong to one of the locations, in their order."""
    return [name for name in names if definition(name).location in locations]


def is_horizontal_motion(name: str) -> bool:
    """Return whether a channel is a translation of the platform or of a point along x or y.

    That may be a displacement, a velocity or an acceleration, or the resultant offset.
    """
    if found := _AT_POINT.fullmatch(name):
        return found[2] in ("x", "y")
    return name in ("PtfmSurge", "PtfmSway", "PtfmOffset", "PtfmTAxi", "PtfmTAyi")


def point_channels(point: str) -> tuple[tuple[str, ...], ...]:
    """Return the channels of a point: displacements, velocities, accelerations and elevation."""
    motions = (tuple(f"{motion}{axis}i@{point}" for axis in "xyz") for motion in _POINT_MOTIONS)
    return (*motions, (f"RelElev@{point}",))


def _of_point(name: str, motion: str | None, axis: str, point: str) -> ChannelDefinition:
    """Define a `motion` of a point along a global axis, or without one its relative elevation."""
    if motion is None:
        label, variable, unit = "Relative wave elevation", "RelativeElevation", "m"
    else:
        quantity, unit = _POINT_MOTIONS[motion]
        label = f"{quantity.capitalize()} {axis}"
        variable = quantity.capitalize() + axis.upper()
    return ChannelDefinition(
        name,
        unit,
        Location.POINT,
        f"{label} at {point}",
        fmu_name=f"Point.{point}.{variable}",
        lateral=axis == "y",
        place=point,
    )


def _tension(name: str, line: str, *, at_anchor: bool) -> ChannelDefinition:
    return ChannelDefinition(
        name,
        "N",
        Location.ANCHOR if at_anchor else Location.FAIRLEAD,
        f"{'Anchor' if at_anchor else 'Line'} tension {line}",
        fmu_name=f"Mooring.{'Anchor' if at_anchor else 'Fairlead'}Tension[{line}]",
        aliases=(_ANCHOR_ALIASES if at_anchor else _FAIRLEAD_ALIASES).replace("#", line),
        place=line,
    )


def _tower_section(name: str, load: str, height: str) -> ChannelDefinition:
    """Define a load such as "My" at a height of the tower after the same load at its base."""
    base = CHANNELS[f"TwrBs{load}t"]
    components = (f"TwrMx@{height}m", f"TwrMy@{height}m") if base.components else ()
    label = f"{base.label.replace('-base', '')} at {height} m"
    channel = ChannelDefinition(name, base.unit, Location.TOWER_SECTION, label, place=height)
    return replace(channel, components=components)
