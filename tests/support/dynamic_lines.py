"""Moorings of dynamic lines, and a narrow sea that excites them."""

import numpy as np

from fowtio_model.mooring.dynamic import in_bands
from fowtio_model.mooring.system import LineDynamics, MooringSystem

CHAIN = {"mass": 113.35, "diameter": 0.0766, "stiffness": 7.536e8}  # of the OC4 semisubmersible


def moorings(points, lines, *, depth=200.0, in_waves=False, drag=1.6, added=1.0, **line):
    """Return lines (end a, end b, length) between points {name: (kind, position)}."""
    line = CHAIN | line
    names, one = list(points), np.ones(len(lines))
    dynamics = LineDynamics(
        drag=drag * one,
        axial_drag=0.1 * one,
        added_mass=added * one,
        axial_added_mass=0 * one,
        damping=0 * one,
        in_waves=in_waves,
    )
    return MooringSystem(
        point_names=names,
        point_kind=[kind for kind, _ in points.values()],
        position=[place for _, place in points.values()],
        line_names=[str(k) for k in range(len(lines))],
        end_a=[names.index(a) for a, _, _ in lines],
        end_b=[names.index(b) for _, b, _ in lines],
        length=[length for *_, length in lines],
        mass_per_length=line["mass"] * one,
        diameter=line["diameter"] * one,
        axial_stiffness=line["stiffness"] * one,
        seabed_friction=0 * one,
        depth=depth,
        gravity=9.81,
        density=1025.0,
        dynamics=dynamics,
    )


def narrow_sea(lines, motion, omega=0.5, size=1.0):
    """Return spectra in which platform and waves move together around one frequency."""
    weights = in_bands(lines, np.array([omega]))[:, 0]
    drive = np.asarray(motion, dtype=complex)
    assert len(drive) == lines.gradient.shape[-1]
    spectra = size**2 * weights[None, :, None, None] * np.outer(drive, drive.conj())
    return np.stack([spectra, omega**2 * spectra])


def catenary(**options):
    """Return one mooring line of the OC4 semisubmersible."""
    ends = {"a": ("fixed", (-837.6, 0, -200)), "b": ("vessel", (-40.868, 0, -14))}
    return moorings(ends, [("a", "b", 835.35)], **options)
