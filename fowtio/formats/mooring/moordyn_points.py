"""The points, rods and bodies of a MoorDyn file, all as points of a mooring system.

A free rod is a rigid row of points that carry its mass, volume, drag and added mass. A free body
has one point for its drag and added mass, and six for its mass, inertia and volume. A rod without
segments is a single point, which transmits the bending moment between cables if it is free.
"""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from typing import Any, NamedTuple

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.mooring.common import MooringFile
from fowtio.formats.text import number_at
from fowtio_model.conventions import about_axis
from fowtio_model.mooring.network import BATHYMETRY_TOLERANCE
from fowtio_model.mooring.seabed import Bathymetry

_KINDS = {
    "fixed": ("fixed", "fix", "anchor"),
    "vessel": ("vessel", "ves", "coupled", "cpld", "fairlead"),
    "connect": ("connect", "con", "free", "point", "p"),
}
_KIND_OF_WORD = {word: kind for kind, words in _KINDS.items() for word in words}
_TURBINE = r"t(?:urbine)?(\d+)"
_ROD_SEGMENTS = 10  # lumped at their ends, they overestimate the moment of inertia by 2 %


class _Carrier(NamedTuple):
    """What a point is attached to, and the frame in which its position is given."""

    kind: str
    floater: int = 0
    body: int = 0
    origin: np.ndarray = np.zeros(3)
    turn: np.ndarray = np.eye(3)


@dataclass
class Points:
    """The points of a mooring system.

    Attributes
    ----------
    rows : list of dict
        Of each point, the values of the fields of `MooringSystem`.
    ends : dict of (int, (3,) array)
        By the upper-case name of an attachment of lines: its point, and the direction in which a
        line leaves a rod. The direction is zero for other attachments.
    """

    rows: list[dict[str, Any]] = field(default_factory=list)
    ends: dict[str, tuple[int, np.ndarray]] = field(default_factory=dict)

    def add(self, name: str, carrier: _Carrier, position: np.ndarray, **loads: Any) -> int:
        """Add a point at a position in the frame of what it is attached to; return its index.

        `loads` overrides the defaults below. Drag and added mass are pairs: across and along
        "axis".
        """
        row = {"names": name, "kind": carrier.kind, "floater": carrier.floater}
        row |= {"body": carrier.body, "mass": 0.0, "volume": 0.0, "force": np.zeros(3)}
        row |= {"drag": np.zeros(2), "added_mass": np.zeros(2), "axis": np.eye(3)[2]} | loads
        self.rows.append({f"point_{key}": value for key, value in row.items()})
        self.rows[-1]["position"] = carrier.origin + carrier.turn @ position
        return len(self.rows) - 1

    def fields(self) -> dict[str, Any]:
        """Return the arguments of `MooringSystem` that describe points."""
        return {name: [row[name] for row in self.rows] for name in self.rows[0]}


def attachment_kind(word: str) -> str | None:
    """Return the kind of point of an attachment other than a body, or None."""
    return "vessel" if re.fullmatch(_TURBINE, word.lower()) else _KIND_OF_WORD.get(word.lower())


def read_points(
    file: MooringFile, depth: float, bathymetry: Bathymetry | None, density: float, floaters: int
) -> Points:
    """Return the listed points, followed by those of rods and bodies.

    `depth` [m] and `density` [kg/m³] are those of the water; `floaters` counts the turbines.

    Raises
    ------
    FormatError
        A row is invalid or names an unknown attachment, or an anchor lies below the seabed.
    """
    reader = _Reader(file, depth, bathymetry, density, floaters)
    for i, row in file.rows.get("bodies", []):
        reader.bodies[row[0]] = reader.body_frame(i, row)
    file.identifiers("points")  # raises an error for a repeated ID
    for i, row in file.rows["points"]:
        reader.point(i, row)
    for i, row in file.rows.get("rods", []):
        reader.rod(i, row)
    for i, row in file.rows.get("bodies", []):
        reader.body(i, row)
    return reader.points


@dataclass
class _Reader:
    file: MooringFile
    depth: float
    bathymetry: Bathymetry | None
    density: float
    floaters: int
    points: Points = field(default_factory=Points)
    bodies: dict[str, _Carrier] = field(default_factory=dict)

    def numbers(self, i: int, cells: list[str]) -> np.ndarray:
        return np.array([number_at(self.file.path, i, text) for text in cells])

    def carrier(self, i: int, attachment: str) -> _Carrier:
        """Return what the attachment in line `i` names, such as Body1, Turbine2, Fixed or Free."""
        word, path = attachment.lower(), self.file.path
        if on_body := re.fullmatch(r"b(?:ody)?(\d+)", word):
            if on_body[1] not in self.bodies:
                raise FormatError(path, i, "a body of the list of bodies", attachment)
            return self.bodies[on_body[1]]
        if turbine := re.fullmatch(_TURBINE, word):
            if 1 <= int(turbine[1]) <= self.floaters:
                return _Carrier("vessel", floater=int(turbine[1]) - 1)
            if self.floaters > 1:
                raise FormatError(path, i, f"one of {self.floaters} turbines", attachment)
            hint = "Name the file as SharedMooring of a study with a table of floaters"
            raise FormatError(path, i, "one turbine", attachment, hint)
        if word not in _KIND_OF_WORD:
            hint = "Pinned rods and bodies are not modelled" if "pin" in word else ""
            expected = "Fixed, Vessel (Coupled), Connect (Free) or a body"
            raise FormatError(path, i, expected, attachment, hint)
        return _Carrier(_KIND_OF_WORD[word])

    def body_frame(self, i: int, row: list[str]) -> _Carrier:
        self.file.require_columns(i, row, 9, "position, orientation and mass of a body")
        carrier, values = self.carrier(i, row[1]), self.numbers(i, row[2:9])
        roll, pitch, yaw = (about_axis(np.radians(values[3 + k]), k) for k in range(3))
        number = i if carrier.kind == "connect" else 0
        return carrier._replace(body=number, origin=values[:3], turn=roll @ pitch @ yaw)

    def point(self, i: int, row: list[str]) -> None:
        """Add the point in line `i` of the file: ID, attachment, X, Y, Z, M, V and so on."""
        # The carrier is what the point is attached to; its kind "connect" means free.
        carrier = self.carrier(i, row[1])
        position = np.append(self.numbers(i, row[2:4]), 0.0)
        on_seabed = row[4].lower() in ("seabed", "ground", "floor", "depth")
        position[2] = -self.depth_at(position) if on_seabed else self.numbers(i, [row[4]])[0]

        mass, volume = self.numbers(i, row[5:7])
        loads = {"mass": mass, "volume": volume}
        loads["force"] = self.force(i, row) * (carrier.kind != "fixed")
        if carrier.kind == "connect":  # only free points get drag and added mass
            k = self.file.columns["points"].index("cda")
            # The row may end before CdA and Ca, which are then zero.
            drag, added = np.append(self.numbers(i, row[k : k + 2]), [0.0, 0.0])[:2]
            loads["drag"] = [drag] * 2  # across and along the axis
            loads["added_mass"] = [added * self.density * volume] * 2
        index = self.points.add(row[0], carrier, position, **loads)
        self.points.ends[row[0].upper()] = index, np.zeros(3)  # only a rod sets a direction

        # An anchor, now in global coordinates, must not lie below the seabed.
        position = self.points.rows[index]["position"]
        depth = self.depth_at(position)
        margin = BATHYMETRY_TOLERANCE if self.bathymetry else 1e-3
        if carrier.kind == "fixed" and position[2] < -depth - margin * self.depth:
            expected = f"Z of at least {-depth:g} m"
            hint = "The point is below the seabed; correct Z or WtrDpth"
            raise FormatError(self.file.path, i, expected, f"{position[2]:g}", hint)

    def depth_at(self, position: np.ndarray) -> float:
        return float(self.bathymetry.at(position)[0]) if self.bathymetry else self.depth

    def force(self, i: int, row: list[str]) -> np.ndarray:
        """Return the constant force [N] on the point in file line `i`; only MoorDyn 1 has one."""
        columns, units = self.file.columns["points"], self.file.units["points"]
        if "fx" not in columns:
            return np.zeros(3)
        k = columns.index("fx")
        force = self.numbers(i, row[k : k + 3])
        self.file.require_columns(i, row, k + 3, "FX, FY and FZ")
        if np.any(force) and len(units) > k and "kn" in units[k]:
            hint = "MoorDyn takes newtons; the heading says kN"
            raise FormatError(self.file.path, i, "forces in N", " ".join(row[k : k + 3]), hint)
        return force

    def rod(self, i: int, row: list[str]) -> None:
        """Add the points of the rod in line `i`, and register its ends A and B as attachments.

        The row has ID, rod type, attachment, the coordinates of A and of B, and NumSegs. These
        coordinates are in the frame of the `carrier`, to which the rod is attached; its kind is
        "connect" if it moves freely. Each end is registered with the index of its point and the
        direction in which a line leaves it; a zero vector leaves that direction open.
        """
        self.file.require_columns(i, row, 10, "attachment, both ends and NumSegs of a rod")
        carrier = self.carrier(i, row[2])
        a, b = self.numbers(i, row[3:9]).reshape(2, 3)
        length = float(np.linalg.norm(b - a))
        (segments,) = self.numbers(i, [row[9]])
        if not length and segments:
            raise FormatError(self.file.path, i, "a rod with two different ends", " ".join(row))
        axis = carrier.turn @ (b - a) / (length or 1.0)
        name = f"R{row[0]}"

        first = len(self.points.rows)
        if not segments:
            # Such a rod is a single point. If it is free, it only aligns the cables at its two
            # ends, and the z axis stands for their common direction. Otherwise the axis is zero.
            is_free = carrier.kind == "connect" and not carrier.body
            axis = np.eye(3)[2] * is_free
            self.points.add(f"{name}A", carrier, a)
        elif carrier.kind != "connect":  # fixed, or on the floater
            self.points.add(f"{name}A", carrier, a)
            self.points.add(f"{name}B", carrier, b)
        else:
            # A free rod is a rigid row of points. Unless it belongs to a body, it becomes a body of
            # its own, identified by the line number.
            carrier = carrier._replace(body=carrier.body or i)
            labels = ["A", *(f".{k}" for k in range(1, _ROD_SEGMENTS)), "B"]
            positions: np.ndarray = np.linspace(a, b, len(labels))
            loads = self.rod_loads(i, row[1], length)
            for label, position, load in zip(labels, positions, loads, strict=True):
                self.points.add(name + label, carrier, position, axis=axis, **load)
        self.points.ends[f"{name}A"] = first, -axis
        self.points.ends[f"{name}B"] = len(self.points.rows) - 1, axis

    def rod_loads(self, i: int, name: str, length: float) -> list[dict[str, Any]]:
        """Return mass, volume, drag area and added mass of each node of a rod of the type `name`.

        Drag area and added mass are pairs: across and along the rod. The axial added mass of each
        end is based on the volume of a hemisphere. `i` is the rod's line number, for messages.
        """
        types = {row[0].lower(): (k, row) for k, row in self.file.rows.get("rod types", [])}
        if name.lower() not in types:
            raise FormatError(self.file.path, i, "a rod type of the list", name)
        i, row = types[name.lower()]
        self.file.require_columns(i, row, 7, "7 columns of a rod type")
        diameter, mass, drag, added, end_drag, end_added = self.numbers(i, row[1:7])

        area = np.pi / 4 * diameter**2
        is_end = np.r_[1.0, np.zeros(_ROD_SEGMENTS - 1), 1.0]
        node_lengths = (1 - is_end / 2) * length / _ROD_SEGMENTS  # half a segment at the ends
        return [
            {
                "mass": mass * node_length,
                "volume": area * node_length,
                "drag": [drag * diameter * node_length, at_end * end_drag * area],
                "added_mass": self.density
                * area
                * np.r_[added * node_length, at_end * end_added * diameter / 3],
            }
            for node_length, at_end in zip(node_lengths, is_end, strict=True)
        ]

    def body(self, i: int, row: list[str]) -> None:
        """Add the body of line `i`: one point for drag and added mass, and six masses.

        A fixed body adds nothing, and neither does one on the floater without mass and volume.
        """
        carrier = self.bodies[row[0]]
        is_empty = not self.numbers(i, row[8:12:3]).any()
        if carrier.kind == "fixed" or (carrier.kind == "vessel" and is_empty):
            return
        self.file.require_columns(i, row, 14, "14 columns of a body")
        mass_text, centre_text, inertia_text, volume_text, drag_text, added_text = row[8:14]
        mass, volume = self.numbers(i, [mass_text, volume_text])

        # The number of values in a cell decides which of them are x, y and z.
        z_only, isotropic, xyz = [None, None, 0], [0, 0, 0], [0, 1, 2]
        centre = self.components(i, centre_text, {1: z_only, 3: xyz})
        inertia = self.components(i, inertia_text, {1: isotropic, 3: xyz})
        added = self.components(i, added_text, {1: isotropic, 3: xyz})
        drag = self.components(i, drag_text, {1: isotropic, 2: isotropic, 3: xyz, 6: xyz})
        second_moments = inertia.sum() / 2 - inertia  # ∫ x² dm, ∫ y² dm and ∫ z² dm
        if mass < 0 or second_moments.min() < -1e-9 * inertia.sum() or (inertia.any() and not mass):
            expected = "a mass, and moments of inertia of which none exceeds the sum of the others"
            raise FormatError(self.file.path, i, expected, f"{mass_text} {inertia_text}")

        # A point has a pair of coefficients: across its axis (mean of x and y) and along it (z).
        to_pair = np.array([[0.5, 0.5, 0.0], [0.0, 0.0, 1.0]])
        loads = {"drag": to_pair @ drag, "added_mass": self.density * volume * to_pair @ added}
        name = f"Body{row[0]}"
        if carrier.kind == "connect":
            self.points.add(name, carrier, np.zeros(3), axis=carrier.turn[:, 2], **loads)

        # Masses of m/6 at ±arm on each axis reproduce the inertia: m arm² / 3 = ∫ x² dm.
        # They share the volume too, because MoorDyn applies the buoyancy at the centre of mass.
        arms = np.diag(np.sqrt(3 * np.maximum(second_moments, 0.0) / (mass or 1.0)))
        for k, arm in enumerate([*arms, *-arms], 1):
            self.points.add(f"{name}.{k}", carrier, centre + arm, mass=mass / 6, volume=volume / 6)

    def components(self, i: int, text: str, layouts: dict[int, list[Any]]) -> np.ndarray:
        """Return x, y and z from values between bars; `layouts` holds their indices by count."""
        values = self.numbers(i, text.split("|"))
        if len(values) not in layouts:
            counts = " or ".join(map(str, layouts))
            raise FormatError(self.file.path, i, f"{counts} values separated by |", text)
        return np.array([0.0 if k is None else values[k] for k in layouts[len(values)]])
