"""The least mean wall with which a steel member bears the pressure of the water.

It is an estimate for concept design. All of its values are our assumptions.

Theory: docs/how-to/new_floaters.md#how-fowtio-completes-the-design
"""

from __future__ import annotations

from dataclasses import replace
from typing import NamedTuple

import numpy as np

from fowtio_model.sizing.hull import Hull, Member

WAVE_HEAD = 10.0  # m of water that waves and motions add to the depth
_LEAST_HEAD = 2.0  # m, of green water on the members above the waves
_LOAD_FACTOR = 1.35
_SPACING = 0.8  # m between stiffeners
_STIFFENED = 1.5  # area of the plating with its stiffeners, over that of the plating
_PLATE_MODULUS = 210e9 / (1 - 0.3**2)  # Pa, E / (1 - ν²)


class WallCheck(NamedTuple):
    """A segment of a member, and the mean wall [m] that it needs."""

    member: Member
    needed: float

    @property
    def utilisation(self) -> float:
        """The needed wall over the present one."""
        return self.needed / self.member.wall


def wall_checks(hull: Hull, specific_weight: float, strength: float) -> list[WallCheck]:
    """Check the hollow steel members in water of a `specific_weight` ρ g [N/m³]."""
    checks = []
    for member in hull.members:
        if member.interior is not None and not (member.is_concrete or member.hole):
            ends = (_check_at(member, fraction, specific_weight, strength) for fraction in (0, 1))
            checks.append(max(ends, key=lambda check: check.utilisation))
    return checks


def _check_at(
    member: Member, fraction: float, specific_weight: float, strength: float
) -> WallCheck:
    """Check a member as if it had everywhere the wall and the pressure of one section."""
    rise = member.points(fraction)[2] - min(member.start[2], member.end[2])
    head = max(WAVE_HEAD - member.bottom - rise, _LEAST_HEAD)
    needed = least_wall(member, _LOAD_FACTOR * specific_weight * head, strength)
    return WallCheck(replace(member, wall=member.wall_at(fraction), wall_taper=0.0), needed)


def least_wall(member: Member, pressure: float, strength: float) -> float:
    """Return the mean wall [m] for a pressure and a design strength [Pa], stiffeners included."""
    width = float(member.size.max())
    # A strip between two stiffeners forms three plastic hinges at p s² / 16 = σ t² / 4.
    plating = min(_SPACING, width) / 2 * np.sqrt(pressure / strength)
    if member.sides:
        # Frames of the depth L / 8 bear the moment p L² / 12. The plating is their other flange.
        return _STIFFENED * plating + 2 / 3 * pressure * width / strength
    hoop = pressure * width / (2 * strength)
    # A slender tube needs no stiffeners. A long one buckles at p = 2 E / (1 - ν²) (t / D)³.
    plain = width * np.cbrt(pressure / (2 * _PLATE_MODULUS))
    return float(min(_STIFFENED * plating + hoop, max(plain, hoop)))
