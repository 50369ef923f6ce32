"""ElastoDyn's blades and drivetrain as a linearisation with flexible parts needs them."""

from __future__ import annotations

import numpy as np

from fowtio.deck.layouts import BLADE, ELASTODYN_MAIN
from fowtio.deck.turbine.elastodyn import ElastoDyn
from fowtio.formats.openfast.input import read_input
from model.structure.flexible import FlexibleStructure, blade_modes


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
