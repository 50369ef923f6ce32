"""The comparison of two decks, and filled members for a deck."""

import re

import numpy as np

from fowtio_model.conventions import rigid_mass
from fowtio_model.hydro.strip.drag import drag_members
from fowtio_model.values import differences


def same_deck(old, new):
    """Two decks of one case carry equal numbers."""
    for key in ("depth", "density", "gravity"):
        assert getattr(old, key) == getattr(new, key)
    for key in ("station", "mass_density", "stiffness_fa", "modes", "damping_ratio"):
        np.testing.assert_array_equal(
            getattr(old.elastodyn.structure.tower, key), getattr(new.elastodyn.structure.tower, key)
        )
    for body in ("platform", "nacelle"):
        pair = [getattr(d.elastodyn.structure, body) for d in (old, new)]
        np.testing.assert_array_equal(*(rigid_mass(b.mass, b.centre, b.inertia) for b in pair))
    np.testing.assert_array_equal(
        old.elastodyn.structure.rotor.node_mass, new.elastodyn.structure.rotor.node_mass
    )
    for key in ("preload", "stiffness", "damping", "quadratic_damping"):
        np.testing.assert_array_equal(getattr(old.hydrodyn, key), getattr(new.hydrodyn, key))
    drag = (drag_members(deck.hydrodyn.members, 1025.0) for deck in (old, new))
    assert not differences(*drag)
    np.testing.assert_array_equal(old.mooring.position, new.mooring.position)
    for key in ("kind", "significant_height", "peak_period", "gamma", "heading", "high_cutoff"):
        assert getattr(old.sea.sea, key) == getattr(new.sea.sea, key)


def filled(fst, rows):
    """Put rows into the table of filled members."""
    path = fst.parent / "HydroDyn.dat"
    table = (
        f"{len(rows)}  NFillGroups - groups\nFillNumM FillMList FillFSLoc FillDens\n(-) (-) (m)"
        " (kg/m^3)\n"
    )
    new, count = re.subn(
        r"0 +NFillGroups.*\n.*\n.*\n", table + "".join(f"{row}\n" for row in rows), path.read_text()
    )
    assert count == 1
    path.write_text(new)
    return path
