"""The floater that the files of OpenFAST's modules describe, with or without a primary file."""

from __future__ import annotations

from dataclasses import dataclass, replace
from pathlib import Path

import numpy as np

from fowtio.errors import FormatError, Problem
from fowtio.formats.deck.fast7_platform import read_platform_water
from fowtio.formats.deck.hydrodyn import HydroDyn, read_hydrodyn
from fowtio.formats.deck.masses import from_origin, with_controls
from fowtio.formats.deck.seastate import DeckSea, deck_sea, on_current
from fowtio.formats.deck.subdyn import SubDyn
from fowtio.formats.deck.turbine.elastodyn import ElastoDyn
from fowtio.formats.deck.turbine.servodyn import ServoDyn
from fowtio.formats.openfast.input import read_input
from fowtio_model.conventions import weight_stiffness
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.rigid_body import RigidBody, joined
from fowtio_model.hull.elastic import AttachedMass, ElasticHull
from fowtio_model.hydro.strip.drag import drag_members
from fowtio_model.hydro.strip.inertia import inertia_elements
from fowtio_model.hydro.strip.members import ballast_slices, growth_slices
from fowtio_model.turbine.structure.turbine import YawBearing
from fowtio_model.values import changed


@dataclass(frozen=True, eq=False, kw_only=True)
class Modules:
    """The contents of the modules of a floater; a module without a file is None.

    Attributes
    ----------
    path : Path
        The primary file or the study that names the files.
    gravity, density, depth : float
        Acceleration of gravity [m/s²], and density [kg/m³] and depth [m] of the water.
    is_linearised : bool
        Whether the files are set up for a linearisation, which forces some values on them.
    elastodyn : ElastoDyn or None
        Its structure has the `platform_masses` and the masses of structural control.
    hull : ElasticHull or None
        SubDyn's frame with all these masses, but without the water.
    platform_masses : tuple of RigidBody
        The `hydrodyn_masses`, and the frame of SubDyn.
    hydrodyn_masses : tuple of RigidBody
        The ballast and marine growth of HydroDyn.
    notes : tuple of Problem
        What was noticed, assumed or simplified while reading.
    """

    path: Path
    gravity: float
    density: float
    depth: float
    is_linearised: bool
    elastodyn: ElastoDyn | None
    hydrodyn: HydroDyn | None
    sea: DeckSea | None
    servodyn: ServoDyn | None
    hull: ElasticHull | None = None
    platform_masses: tuple[RigidBody, ...] = ()
    hydrodyn_masses: tuple[RigidBody, ...] = ()
    notes: tuple[Problem, ...] = ()

    __repr__ = brief_repr

    @property
    def yaw_bearing(self) -> YawBearing:
        """Spring and damper of ServoDyn's yaw drive; none without ServoDyn."""
        if self.servodyn is None:
            return YawBearing()
        servo = read_input(self.servodyn.path)
        return YawBearing(
            stiffness=servo.number("YawSpr", 0.0), damping=servo.number("YawDamp", 0.0)
        )

    @property
    def has_drag(self) -> bool:
        """Whether HydroDyn has quadratic drag: of members, end plates or AddBQuad."""
        if self.hydrodyn is None:
            return False
        elements = drag_members(self.hydrodyn.members, self.density)
        return bool(len(elements) or np.any(self.hydrodyn.quadratic_damping))


def read_hydrodynamics(path: Path) -> tuple[HydroDyn, DeckSea | None]:
    """Return HydroDyn's file or FAST v7's platform file, and its sea if it precedes SeaState.

    Raises
    ------
    FormatError
        An input is missing or invalid.
    """
    if read_input(path).has("PtfmLdMod"):
        return read_platform_water(path)
    hydrodyn = read_hydrodyn(path)
    return hydrodyn, deck_sea(hydrodyn.input) if hydrodyn.input.has("WaveMod") else None


def coupled(separate: Modules, subdyn: SubDyn | None, water_level: float = 0.0) -> Modules:
    """Return modules that were read one by one, with what each contributes to the others.

    `water_level` is MSL2SWL of the primary file [m], which that of the sea's file replaces.

    Raises
    ------
    FormatError
        Members have the keyword MCF, but no file gives their diameter.
    """
    elastodyn, servodyn = separate.elastodyn, separate.servodyn
    hydrodyn, sea = separate.hydrodyn, separate.sea
    density, gravity = separate.density, separate.gravity
    notes = list(separate.notes)

    # The masses of structural controls belong to the structure.
    if elastodyn and servodyn and servodyn.controls:
        controls = from_origin(servodyn.controls, elastodyn.structure.reference_point)
        servodyn = replace(servodyn, controls=controls)
        elastodyn = replace(elastodyn, structure=with_controls(elastodyn.structure, controls))

    if sea is not None:
        sea = on_current(sea, separate.depth, gravity)
        water_level = sea.input.number("MSL2SWL", water_level)
    carried: list[RigidBody] = []  # marine growth and ballast
    if hydrodyn is not None:
        hydrodyn = _with_diffraction(hydrodyn, sea)
        hydrodyn = _with_water_level(hydrodyn, water_level, density, gravity)
        carried, hydrodyn = _carried_masses(hydrodyn, density, gravity, notes)

    # The platform is one rigid body with the masses of ElastoDyn, HydroDyn and SubDyn.
    hull = None
    if elastodyn and subdyn:
        hull = _with_masses(subdyn.hull, elastodyn.structure.platform, carried)
    masses = (*carried, *([subdyn.body] if subdyn else []))
    if elastodyn and masses:
        elastodyn = changed(elastodyn, "structure.platform", lambda own: joined([own, *masses]))

    for module in (elastodyn, servodyn, hydrodyn and hydrodyn.input, sea, sea and sea.input):
        notes += module.notes if module else ()
    return replace(
        separate,
        elastodyn=elastodyn,
        hydrodyn=hydrodyn,
        sea=sea,
        servodyn=servodyn,
        hull=hull,
        platform_masses=masses,
        hydrodyn_masses=tuple(carried),
        notes=tuple(dict.fromkeys(notes)),
    )


def _with_diffraction(hydrodyn: HydroDyn, sea: DeckSea | None) -> HydroDyn:
    """Give members with the keyword MCF the diameter MCFD of the sea's file."""
    if not any(member.diffracts for member in hydrodyn.members.segments):
        return hydrodyn
    if sea is None:
        hint = "Their diameter MCFD is an input of SeaState, so name its file as SeaStFile"
        raise FormatError(hydrodyn.path, None, "members without the keyword MCF", "others", hint)
    members = replace(hydrodyn.members, diffraction_diameter=sea.input.positive("MCFD"))
    return replace(hydrodyn, members=members)


def _with_water_level(hydrodyn: HydroDyn, level: float, density: float, gravity: float) -> HydroDyn:
    """Add the buoyancy of still water above mean sea level, so that the floater rises with it."""
    if not level or hydrodyn.potential_flow:  # OpenFAST refuses the combination
        return hydrodyn
    members = inertia_elements(hydrodyn.members, density, gravity)
    # A rise of the water acts like a downward heave, so the heave column gives the load.
    lift = level * members.stiffness[:, 2] if members else 0.0
    return replace(hydrodyn, preload=hydrodyn.preload + lift)


def _carried_masses(
    hydrodyn: HydroDyn, density: float, gravity: float, notes: list[Problem]
) -> tuple[list[RigidBody], HydroDyn]:
    """Return slices of marine growth and ballast as rigid bodies, and the adjusted HydroDyn.

    Old files have the restoring moment of the ballast in AddCLin. It is subtracted there, so that
    it does not count twice. The masses are reported in `notes`.
    """
    if growth := growth_slices(hydrodyn.members):
        text = f"marine growth of {joined(growth).mass:.6g} kg is part of the platform"
        notes.append(hydrodyn.input.note("NMGDepths", text))
    if ballast := ballast_slices(hydrodyn.fillings, density):
        body = joined(ballast)
        text = f"ballast of filled members, {body.mass:.6g} kg, is part of the platform"
        if not hydrodyn.restores_ballast:
            text += "; its restoring moment is in AddCLin (HydroDyn before OpenFAST 2.6)"
            weight = weight_stiffness(body.mass, body.centre, gravity)
            hydrodyn = replace(
                hydrodyn, stiffness=hydrodyn.stiffness - weight, ballast_stiffness=weight
            )
        notes.append(hydrodyn.input.note("NFillGroups", text))
    return growth + ballast, hydrodyn


def _with_masses(hull: ElasticHull, platform: RigidBody, carried: list[RigidBody]) -> ElasticHull:
    """Fix ElastoDyn's platform to the tower base, and HydroDyn's masses to their members."""
    at_base = (AttachedMass(hull.frame.joints[joint], platform) for joint in hull.frame.base[:1])
    on_members = (AttachedMass(body.centre, body) for body in carried)
    return replace(hull, masses=(*hull.masses, *at_base, *on_members))
