"""The hydrodynamics and the waves in the platform file of FAST v7.

References
----------
J. M. Jonkman, Dynamics modeling and loads analysis of an offshore floating wind turbine,
NREL/TP-500-41958, 2007, chapter 2.
"""

from __future__ import annotations

from pathlib import Path

import numpy as np

from fowtio.formats.deck.fast7_input import TranslatedInput
from fowtio.formats.deck.hydrodyn import HydroDyn, PotentialFile, coefficient_stem
from fowtio.formats.deck.seastate import DeckSea, deck_sea
from fowtio.formats.openfast.input import InputFile, read_input
from fowtio_model.hydro.bodies import HydroBody
from fowtio_model.hydro.strip.members import Members, StripMember

_WAVE_MODELS = {0: 0, 1: 1, 2: 2, 3: 4, 4: 6}  # WaveMod of OpenFAST by that of FAST v7
_CUT_OFF = 3.0  # of the peak frequency; FAST v7 ends the JONSWAP spectrum there


def read_platform_water(path: Path) -> tuple[HydroDyn, DeckSea]:
    """Return the hydrodynamics and the sea of a platform file.

    Raises
    ------
    FormatError
        An input is missing or invalid, or the loads are those of a user's routine.
    """
    source = read_input(path)
    if source.text("PtfmLdMod").lower() != "fltngptfmld":
        hint = "Other values mean no loads, or those of a routine that fowtio cannot read"
        raise source.error("PtfmLdMod", "PtfmLdMod FltngPtfmLd", hint=hint)
    platform = TranslatedInput.of(source)
    platform.define("PotMod", source, "PtfmLdMod", 1)
    platform.define("PotFile", source, "WAMITFile")
    wave_model = source.choice("WaveMod", _WAVE_MODELS, "a WaveMod from 0 to 4")
    platform.define("WaveMod", source, "WaveMod", _WAVE_MODELS[wave_model])
    if wave_model == 2:
        highest = _CUT_OFF * 2 * np.pi / source.positive("WaveTp")
        platform.define("WvLowCOff", source, "WaveMod", 0.0)
        platform.define("WvHiCOff", source, "WaveTp", highest)
    return _hydrodynamics(platform), deck_sea(platform)


def _hydrodynamics(platform: InputFile) -> HydroDyn:
    """Return the potential flow, whose files have a length scale of 1 m, and the drag."""
    body = HydroBody(volume=platform.positive("PtfmVol0"), centre_of_buoyancy=np.zeros(3))
    file = PotentialFile(
        coefficients=coefficient_stem(platform, platform.text("PotFile")),
        length_scale=1.0,
        bodies=(body,),
        waves=HydroBody(),
    )
    zero = np.zeros((6, 6))
    return HydroDyn(
        path=platform.path,
        potential_flow=bool(platform.integer("PotMod")),
        files=(file,),
        yaw=0.0,
        excitation_model=1,
        radiation_model=1 if platform.number("RdtnTMax") > 0 else 0,
        preload=np.zeros(6),
        stiffness=zero,
        damping=zero,
        quadratic_damping=zero,
        quadratic_motion=np.eye(6),
        members=_drag_cylinder(platform),
        input=platform,
    )


def _drag_cylinder(platform: InputFile) -> Members:
    """Return the cylinder that gives the transverse drag; no member if its drag is zero."""
    nodes, draft, diameter, drag = platform.vector("PtfmNodes", "PtfmDraft", "PtfmDiam", "PtfmCD")
    if min(nodes, draft, diameter) <= 0 or drag == 0:
        return Members()
    cylinder = StripMember(
        name="platform",
        start=np.array([0.0, 0.0, -draft]),
        end=np.zeros(3),
        diameter=diameter,
        drag=np.full((2, 2), drag),
        potential=True,
    )
    return Members((cylinder,))
