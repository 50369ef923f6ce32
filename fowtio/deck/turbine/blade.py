"""ElastoDyn's blades and drivetrain as a linearisation with flexible parts needs them."""

from __future__ import annotations

import numpy as np

from fowtio.deck.layouts import BLADE, ELASTODYN_MAIN
from fowtio.deck.turbine.elastodyn import ElastoDyn
from fowtio.formats.openfast.input import read_input
from model.aero.edgewise import EdgeMode
from model.aero.flap import FlapMode
from model.structure.flexible import FlexibleStructure, blade_modes
from model.structure.tower import polynomial


def edge_mode(elastodyn: ElastoDyn) -> EdgeMode:
    """Return the first edgewise mode of a blade at rest.

    Raises
    ------
    FormatError
        When the blade file lacks the mode.
    """
    shape = flexible_structure(elastodyn, pitch=0.0).blade.shape[:, :, 2]
    blade = read_input(elastodyn.files[-1], BLADE)
    stiffness = blade.number("AdjEdSt") * _modal_stiffness(elastodyn, "BldEdgSh", "EdgStff")
    mass = float(elastodyn.own_structure.rotor.node_mass @ (shape**2).sum(axis=1))
    return EdgeMode(
        shape=shape,
        frequency=float(np.sqrt(stiffness / mass)),
        damping_ratio=blade.number("BldEdDmp(1)") / 100,
    )


def _modal_stiffness(elastodyn: ElastoDyn, mode: str, rigidity: str) -> float:
    """Bending stiffness of the blade file integrated over the squared curvature of a mode [N/m]."""
    deck, blade = read_input(elastodyn.path, ELASTODYN_MAIN), read_input(elastodyn.files[-1], BLADE)
    stations = blade.table(header="BlFract", rows=blade.integer("NBlInpSt"))
    length = deck.number("TipRad") - deck.number("HubRad")
    elements = len(elastodyn.own_structure.rotor.node_mass) - 1
    position = (np.arange(elements) + 0.5) / elements
    coefficients = [[blade.number(f"{mode}({k})") for k in range(2, 7)]]
    curvature = polynomial(coefficients, position, 2)[:, 0] / length**2
    known = np.interp(position, stations.numbers("BlFract"), stations.numbers(rigidity))
    return float(known @ curvature**2) * length / elements


def flexible_structure(elastodyn: ElastoDyn, pitch: float) -> FlexibleStructure:
    """Return a turbine's structure with blade modes and generator.

    The platform is that of ElastoDyn's file alone, without the ballast that HydroDyn carries.

    Parameters
    ----------
    pitch : float
        Blade pitch [rad].

    Raises
    ------
    FormatError
        When the blade file lacks a mode.
    """
    deck, blade = read_input(elastodyn.path, ELASTODYN_MAIN), read_input(elastodyn.files[-1], BLADE)
    structure = elastodyn.own_structure
    stations = blade.table(header="BlFract", rows=blade.integer("NBlInpSt"))
    elements = len(structure.rotor.node_radius) - 1
    twist = np.interp(
        (np.arange(elements) + 0.5) / elements,
        stations.numbers("BlFract"),
        stations.numbers("StrcTwst"),
    )
    coefficients = [
        [blade.number(f"{mode}({k})") for k in range(2, 7)]
        for mode in ("BldFl1Sh", "BldFl2Sh", "BldEdgSh")
    ]
    return FlexibleStructure(
        structure=structure,
        blade=blade_modes(
            coefficients, np.radians(twist), deck.number("TipRad") - deck.number("HubRad")
        ),
        generator_inertia=deck.number("GenIner", 0.0) * deck.number("GBRatio", 1.0) ** 2,
        pitch=pitch,
    )


def flap_mode(elastodyn: ElastoDyn) -> FlapMode | None:
    """Return the first flap mode of the blades.

    Returns
    -------
    FlapMode or None
        None when the deck leaves it out (FlapDOF1), or has BeamDyn's blades or fewer than three.

    Raises
    ------
    FormatError
        When the blade file lacks a mode.
    """
    deck, blade = read_input(elastodyn.path, ELASTODYN_MAIN), read_input(elastodyn.files[-1], BLADE)
    rotor = elastodyn.own_structure.rotor
    if rotor.blades < 3 or not deck.flag("FlapDOF1") or not blade.has("BldFl1Sh(2)"):
        return None
    modes = flexible_structure(elastodyn, pitch=0.0).blade
    stiffness = _modal_stiffness(elastodyn, "BldFl1Sh", "FlpStff")
    stiffness *= blade.number("AdjFlSt") * blade.number("FlStTunr(1)")
    shape = modes.shape[:, :, 0]
    alone = np.sqrt(stiffness / (rotor.node_mass[:-1] @ (shape[:-1] ** 2).sum(axis=1)))
    return FlapMode(
        shape=shape,
        shortening=modes.shortening[:, 0, 0],
        stiffness=stiffness,
        damping=2 * blade.number("BldFlDmp(1)") / 100 / alone * stiffness,
    )
