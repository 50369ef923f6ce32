"""The floating platform, moorings and tower of a turbine in windIO's format, versions 1 and 2.

Where the schema and the published files differ, the files are read as WISDEM, which wrote them,
reads them.

Theory: docs/how-to/new_floaters.md#standard-hulls-and-windio-files
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.design.hull.members import SEA_WATER, GivenLines, member_line, sound_hull
from fowtio.errors import CaseError, FormatError, Problem
from fowtio.formats.bounded import parse_yaml
from fowtio.formats.text import read_text
from fowtio.lazy import yaml
from fowtio_model.conventions import about_axis
from fowtio_model.hydro.strip.shape import between
from fowtio_model.loads.line_components import COMPONENTS
from fowtio_model.mooring.system import MooringSystem
from fowtio_model.names import nearest
from fowtio_model.reuse import cached_property
from fowtio_model.sizing.joined_hull import JoinedHull
from fowtio_model.sizing.lines import LineType, Water
from fowtio_model.sizing.members import SAME_POINT, MemberLayout
from fowtio_model.sizing.rope_moorings import polyester
from fowtio_model.sizing.station_keeping import LineSection, chain, likely_section, strand
from fowtio_model.sizing.tanks import TankLayout
from fowtio_model.turbine.structure.tube import TowerTube

SUFFIXES = (".yaml", ".yml")
_READ = ("floating_platform", "mooring", "tower")
_THICKEST_CHAIN = 0.25  # m, nominal; the thickest that is made has 0.22 m
_LINES = {"chain": chain, "wire": strand, "polyester": polyester}
_MATERIALS = {"chain": "chain", "chain_stud": "chain", "polyester": "polyester"}
_MATERIALS |= dict.fromkeys(("wire", "wire_wire", "iwrc"), "wire")
_NODES = {"fixed": "fixed", "fix": "fixed", "vessel": "vessel"}
_NODES |= dict.fromkeys(("connection", "connect", "free"), "connect")
# The inputs that are used, or that cannot change a result. All others are reported as ignored.
_KNOWN = {
    "the platform": "joints members rigid_bodies transition_piece_mass",
    "joints": "name location transition cylindrical relative relative_dims",
    "members": "name joint1 joint2 outer_shape structure internal_structure axial_joints Cd",
    "the structure of members": "layers bulkhead ballast ballasts outfitting_factor flooded"
    " ring_stiffeners longitudinal_stiffeners",
    "rigid bodies": "joint1 mass cm_offset moments_of_inertia",
    "mooring nodes": "name node_type joint location node_mass node_volume fairlead_type",
    "line types": "name diameter type mass_density stiffness breaking_load",
    "the tower": "outer_shape outer_shape_bem structure internal_structure_2d_fem reference_axis",
    "the structure of the tower": "layers outfitting_factor reference_axis",
}


@dataclass(frozen=True, eq=False, kw_only=True)
class WindioFloater:
    """What a windIO file says about the floater.

    Attributes
    ----------
    notes : tuple of str
        What was ignored, and which meaning was given to ambiguous inputs.
    text : str
        A windIO file with only the parts that were read.
    """

    title: str
    hull: JoinedHull
    tower: TowerTube | None
    lines: GivenLines | None
    water: Water
    notes: tuple[str, ...]
    text: str


def read_windio(path: Path) -> WindioFloater:
    """Return the floater of a windIO file.

    Raises
    ------
    FormatError
        The file is no windIO turbine with a floating platform.
    CaseError
        A joint, a member, the moorings or the tower cannot be used.
    """
    text = read_text(path)
    data = parse_yaml(path, text)
    components = data.get("components") if isinstance(data, dict) else None
    if not isinstance(components, dict) or not isinstance(components.get(_READ[0]), dict):
        expected = "a windIO turbine with components: floating_platform"
        raise FormatError(path, expected=expected, found="no such component")
    return _WindioReader(path, text, data).floater()


def _curve(table: Mapping[str, Any]) -> tuple[np.ndarray, np.ndarray]:
    """Return the grid and the values of a distributed property; raise ValueError."""
    grid, values = (np.array(table[key], dtype=float) for key in ("grid", "values"))
    if grid.shape != values.shape or (np.diff(grid) < 0).any():
        raise ValueError("a grid must ascend, and have as many points as it has values")
    return grid, values


def _on_common_grid(*tables: Mapping[str, Any]) -> tuple[np.ndarray, np.ndarray]:
    """Return all stations of some properties, and their values (properties, stations) there.

    A station that one grid has twice is a step, and is returned twice.
    """
    curves = [_curve(table) for table in tables]
    distinct = np.unique(np.concatenate([[0.0, 1.0], *(grid for grid, _ in curves)]).round(9))
    steps = np.concatenate([grid[1:][np.diff(grid) == 0] for grid, _ in curves]).round(9)
    stations = np.sort(np.concatenate([distinct, np.unique(steps)]))
    side = np.where(np.diff(stations, append=np.inf) == 0, -1e-9, 1e-9)
    side *= np.isin(stations, steps)
    return stations, np.array([np.interp(stations + side, *curve) for curve in curves])


@dataclass(frozen=True, eq=False)
class _WindioReader:
    """The parsed `data` of a file, with the notes and the ignored inputs found so far."""

    path: Path
    text: str
    data: dict[str, Any]
    notes: list[str] = field(default_factory=list)
    ignored: dict[str, dict[str, None]] = field(default_factory=lambda: defaultdict(dict))

    @property
    def components(self) -> dict[str, Any]:
        return self.data["components"]

    @property
    def platform(self) -> dict[str, Any]:
        return self.components["floating_platform"]

    def floater(self) -> WindioFloater:
        with self._reading("the floating platform"):
            self._ignore("the platform", self.platform)
            layouts = [self._layout(member) for member in self.platform["members"]]
            base = self._tower_base()
            outfit = self._outfit(base)
        with self._reading("the mooring"):
            lines = self._lines() if self.components.get("mooring") else None
            water = self._water(lines.system.depth if lines else np.inf)
        with self._reading("the tower"):
            tower = self._tower(base[2]) if self.components.get("tower") else None
        fairleads = (
            lines.system.position[lines.system.points["vessel"]] if lines else np.zeros((0, 3))
        )
        hull = sound_hull(
            self.path, self.text, layouts, fairleads=fairleads, tower_base=base, outfit=outfit
        )
        return WindioFloater(
            title=" ".join(str(self.data.get("name") or self.path.stem).split()),
            hull=hull,
            tower=tower,
            lines=lines,
            water=water,
            notes=(*self.notes, self._ignored_note()),
            text=self._extract(),
        )

    @contextmanager
    def _reading(self, what: str, name: str = "") -> Iterator[None]:
        """Turn the errors of a missing or malformed input into a CaseError that names its owner."""
        try:
            yield
        except (KeyError, ValueError, TypeError, IndexError, AttributeError) as error:
            words = f"{error.args[0]} is missing" if isinstance(error, KeyError) else str(error)
            if isinstance(error, TypeError | IndexError | AttributeError):
                words = f"an input does not have the form of windIO's schema ({error})"
            label = f"{what} {name!r}" if name else what
            line = member_line(name, self.text) if name else None
            raise CaseError([Problem(f"{label}: {words}", self.path, line)]) from None

    def _ignore(self, owner: str, table: Mapping[str, Any]) -> None:
        """Record the inputs of a table that have a value, but are not used."""
        for key, value in table.items():
            if value and value not in ("none", -1, [-1]) and key not in _KNOWN[owner].split():
                self.ignored[owner][key] = None

    def _ignored_note(self) -> str:
        others = [name for name in self.components if name not in _READ]
        others += [name for name in ("assembly", "airfoils", "control") if name in self.data]
        parts = [f"{', '.join(keys)} of {owner}" for owner, keys in self.ignored.items()]
        parts += [f"{', '.join(others)}, because a deck gives the turbine"] if others else []
        return f"ignored in {self.path.name}: {'; '.join(parts) or 'nothing'}"

    def _extract(self) -> str:
        kept: dict[str, Any] = {
            key: self.data[key]
            for key in ("windIO_version", "name", "environment")
            if key in self.data
        }
        kept["components"] = {key: self.components[key] for key in _READ if key in self.components}
        kept["materials"] = [
            {key: material[key] for key in ("name", "rho", "E") if key in material}
            for material in self.data["materials"]
        ]
        return yaml.safe_dump(kept, default_flow_style=None, sort_keys=False, allow_unicode=True)

    def _angle(self, value: float) -> float:
        """Return an angle in radians; version 2 has degrees."""
        is_version_1 = str(self.data.get("windIO_version", "1")).startswith("1")
        return float(value) if is_version_1 else np.radians(float(value))

    def _material(self, name: str, key: str = "rho") -> float:
        materials = {material["name"]: material for material in self.data["materials"]}
        if name not in materials:
            raise ValueError(f"there is no material {name!r} in the list of materials")
        return float(np.ravel(materials[name][key])[0])

    @cached_property
    def _definitions(self) -> dict[str, tuple[dict, dict | None]]:
        """Each joint by name, with the member on whose axis it lies, if any."""
        definitions: dict = {joint["name"]: (joint, None) for joint in self.platform["joints"]}
        for member in self.platform["members"]:
            definitions |= {j["name"]: (j, member) for j in member.get("axial_joints") or ()}
        return definitions

    def _joint_position(self, name: str, dependants: tuple[str, ...] = ()) -> np.ndarray:
        """Return the position (3,) of a joint [m]; raise ValueError.

        A joint may be placed by others. `dependants` are those that wait for this one.
        """
        if name not in self._definitions:
            hint = nearest(str(name), self._definitions) or "define it among the joints"
            raise ValueError(f"there is no joint {name!r}; {hint}")
        if name in dependants:
            raise ValueError(f"the position of the joint {name!r} depends on itself")
        dependants = (*dependants, name)

        joint, member = self._definitions[name]
        if member is not None:  # an axial joint lies at a fraction of its member's length
            ends = [self._joint_position(member[end], dependants) for end in ("joint1", "joint2")]
            return between(ends, float(joint["grid"]))

        self._ignore("joints", {k: v for k, v in joint.items() if not _is_all_zero(v)})
        if joint.get("cylindrical"):
            radius, azimuth, z = map(float, joint["location"])
            return about_axis(self._angle(azimuth), 2) @ [radius, 0.0, z]
        x, y, z = map(float, joint["location"])
        origin = np.zeros(3)
        if (other := joint.get("relative", "origin")) != "origin":
            is_relative = joint.get("relative_dims", 1.0)  # for each of x, y and z
            origin = self._joint_position(other, dependants) * is_relative
        return origin + [x, y, z]

    def _tower_base(self) -> np.ndarray:
        names = [joint["name"] for joint in self.platform["joints"] if joint.get("transition")]
        if len(names) != 1:
            raise ValueError(f"{len(names)} joints have transition: true; the tower needs one")
        return self._joint_position(names[0]).round(6)

    def _outfit(self, tower_base: np.ndarray) -> np.ndarray:
        """Return the mass moments (masses, 4, 4) of the transition piece and the rigid bodies."""
        point = np.append(tower_base, 1.0)
        moments = [float(self.platform.get("transition_piece_mass", 0.0)) * np.outer(point, point)]
        for body in self.platform.get("rigid_bodies") or ():
            self._ignore("rigid bodies", body)
            offset = np.array(body.get("cm_offset", 0.0), dtype=float)
            point = np.append(self._joint_position(body["joint1"]) + offset, 1.0)
            inertia = np.array(body.get("moments_of_inertia", np.zeros(3)), dtype=float)
            spread = np.diag([*(inertia.sum() / 2 - inertia), 0.0])
            moments.append(float(body["mass"]) * np.outer(point, point) + spread)
        return np.array(moments)

    def _walls(
        self, structure: dict, *others: dict
    ) -> tuple[np.ndarray, np.ndarray, np.ndarray, float]:
        """Return the stations, the values of other properties, the total wall and its density."""
        layers = structure["layers"]
        stations, values = _on_common_grid(*others, *(layer["thickness"] for layer in layers))
        thickness = values[len(others) :]
        densities = [self._material(layer["material"]) for layer in layers]
        density = np.average(densities, weights=thickness.mean(axis=1) + 1e-12)
        return stations, values[: len(others)], thickness.sum(axis=0), float(density)

    def _layout(self, member: dict) -> MemberLayout:
        with self._reading("member", member["name"]):
            shape = member["outer_shape"]
            structure = member.get("internal_structure") or member["structure"]
            self._ignore("members", member)
            self._ignore("the structure of members", structure)
            if shape["shape"] not in ("circular", "rectangular"):
                raise ValueError(f"its shape is {shape['shape']}; expected circular or rectangular")
            is_round = shape["shape"] == "circular"
            sides = ("outer_diameter",) * 2 if is_round else ("side_length_a", "side_length_b")
            stations, size, wall, density = self._walls(structure, *(shape[key] for key in sides))
            drag = np.array(member.get("Cd", -1.0), dtype=float)
            layout = MemberLayout(
                name=str(member["name"]),
                joints=np.array(
                    [self._joint_position(member[key]) for key in ("joint1", "joint2")]
                ),
                stations=stations,
                size=size.T,
                wall=wall,
                rectangular=not is_round,
                rotation=self._angle(shape.get("rotation", 0.0)),
                density=density,
                bulkheads=tuple(self._bulkheads(structure, density)),
                tanks=tuple(self._tanks(structure)),
                drag=float(drag.mean()) if (drag >= 0).all() else None,
            )
            if structure.get("flooded"):
                layout = _flooded(layout)
            outfitting = float(structure.get("outfitting_factor", 1.0))
            return replace(layout, outfitting=outfitting + self._stiffeners(structure, layout))

    def _bulkheads(self, structure: dict, density: float) -> Iterator[tuple[float, float]]:
        """Yield position and thickness of each bulkhead, as a plate as dense as the wall."""
        if bulkhead := structure.get("bulkhead"):
            positions, thickness = _curve(bulkhead["thickness"])
            thickness *= self._material(bulkhead["material"]) / density
            yield from zip(positions.tolist(), thickness.tolist(), strict=True)

    def _tanks(self, structure: dict) -> Iterator[TankLayout]:
        for ballast in structure.get("ballast") or structure.get("ballasts") or ():
            first, last = map(float, ballast["grid"])
            water = TankLayout(span=(first, last), density=SEA_WATER, along_axis=True)
            if ballast["variable_flag"]:
                yield water
            else:
                density = self._material(ballast["material"])
                yield replace(water, density=density, mass=density * float(ballast["volume"]))

    def _stiffeners(self, structure: dict, layout: MemberLayout) -> float:
        """Return the mass of the stiffeners of a member over that of its shell."""
        girth = (2 if layout.rectangular else np.pi / 2) * layout.size.sum(axis=1)
        shell = layout.density * np.trapezoid(girth * layout.wall, layout.stations) * layout.length
        mass = 0.0
        for kind in ("ring_stiffeners", "longitudinal_stiffeners"):
            if not (profile := structure.get(kind)) or not (spacing := float(profile["spacing"])):
                continue
            web, flange = (
                float(profile[f"{part}_{extent}"]) * float(profile[f"{part}_thickness"])
                for part, extent in (("web", "height"), ("flange", "width"))
            )
            if kind == "ring_stiffeners":
                length = int(1 / spacing) * np.trapezoid(girth, layout.stations)
            else:
                # The schema of version 2 has degrees, but its examples have kept their radians.
                angle = spacing if spacing < np.pi / 2 + 1e-3 else self._angle(spacing)
                length = round(2 * np.pi / angle) * layout.length
            mass += self._material(profile["material"]) * (web + flange) * length
        return float(mass / shell)

    def _water(self, anchor_depth: float) -> Water:
        """Return the water; version 2 has no environment, so the anchors give the depth."""
        environment = self.data.get("environment") or {}
        stated = float(environment.get("water_depth") or np.inf)
        return Water(
            depth=anchor_depth if np.isfinite(anchor_depth) else stated,
            density=float(environment.get("water_density", SEA_WATER)),
            gravity=float(environment.get("gravity", 9.80665)),
        )

    def _lines(self) -> GivenLines:
        mooring = self.components["mooring"]
        nodes = {node["name"]: node for node in mooring["nodes"]}
        types = {kind["name"]: self._line_type(kind) for kind in mooring["line_types"]}
        kinds, positions = {}, {}
        for name, node in nodes.items():
            with self._reading("mooring node", name):
                self._ignore("mooring nodes", node)
                if (kind := str(node["node_type"]).lower()) not in _NODES:
                    raise ValueError(f"node_type is {kind}; expected one of {', '.join(_NODES)}")
                kinds[name] = _NODES[kind]
                has_joint = node.get("joint", "none") != "none"
                positions[name] = (
                    self._joint_position(node["joint"]) if has_joint else node["location"]
                )

        ends, line_types, sections = [], [], []
        for line in mooring["lines"]:
            with self._reading("mooring line", line["name"]):
                for key, known in (("node1", nodes), ("node2", nodes), ("line_type", types)):
                    if line[key] not in known:
                        raise ValueError(f"its {key} {line[key]!r} is not defined")
                # A line leads from the anchor to the fairlead.
                order = ("fixed", "connect", "vessel")
                ends.append(
                    sorted((line["node1"], line["node2"]), key=lambda n: order.index(kinds[n]))
                )
                line_type, section = types[line["line_type"]]
                line_types.append(line_type)
                sections.append(replace(section, length=float(line["unstretched_length"])))

        names = list(dict.fromkeys(name for pair in ends for name in pair))
        position = np.array([positions[name] for name in names], dtype=float)
        is_free = np.array([kinds[name] == "connect" for name in names])
        is_anchor = np.array([kinds[name] == "fixed" for name in names])
        if not is_anchor.any():
            raise ValueError("no line ends at a fixed node")
        seabed = round(float(position[is_anchor, 2].min()), 6)
        position[:, 2] = np.maximum(position[:, 2], seabed)  # that of a free node is a guess
        end_a, end_b = np.array([[names.index(name) for name in pair] for pair in ends]).T
        properties: dict[str, Any] = {
            key: np.array([vars(line)[key] for line in line_types]) for key in vars(line_types[0])
        }
        system = MooringSystem(
            point_names=tuple(map(str, names)),
            point_kind=tuple(kinds[name] for name in names),
            position=position.round(6),
            point_mass=is_free * [float(nodes[name].get("node_mass", 0.0)) for name in names],
            point_volume=is_free * [float(nodes[name].get("node_volume", 0.0)) for name in names],
            line_names=tuple(str(k + 1) for k in range(len(ends))),
            end_a=end_a,
            end_b=end_b,
            length=np.array([section.length for section in sections]),
            **properties,
            **self._water(anchor_depth=-seabed),
        )
        return GivenLines(system, tuple(sections))

    def _line_type(self, given: dict) -> tuple[LineType, LineSection]:
        """Return the properties of a type of line and its section, and note how it was read."""
        with self._reading("line type", given["name"]):
            self._ignore("line types", given)
            diameter, kind = float(given["diameter"]), str(given.get("type", "custom")).lower()
            if given.get("mass_density") and given.get("stiffness"):
                mass, stiffness = float(given["mass_density"]), float(given["stiffness"])
                line = LineType(mass_per_length=mass, diameter=diameter, axial_stiffness=stiffness)
                section = likely_section(line, length=0.0)
                meaning = "as volume-equivalent, with the given mass and stiffness"
            elif kind in _MATERIALS:
                material = _MATERIALS[kind]
                # The schema means the volume-equivalent diameter, but most files have the nominal.
                is_nominal = material != "chain" or diameter <= _THICKEST_CHAIN
                nominal = diameter if is_nominal else diameter / chain(1.0)[0].diameter
                line, strength = _LINES[material](nominal)
                section = LineSection(
                    kind=material, diameter=nominal, length=0.0, breaking_load=strength
                )
                if kind == "chain_stud":
                    mass = COMPONENTS["studlink_chain"].mass * nominal**2
                    line = replace(line, mass_per_length=mass)
                meaning = (
                    f"as the nominal diameter of a {material} line, as WISDEM does, although the"
                    " schema defines it as volume-equivalent"
                    if is_nominal
                    else "as volume-equivalent, because no chain is that thick; the nominal"
                    f" diameter is {1e3 * nominal:.0f} mm"
                )
                meaning += (
                    f". This gives {line.mass_per_length:.0f} kg/m and EA ="
                    f" {line.axial_stiffness / 1e6:.0f} MN; give mass_density and stiffness for"
                    " other values"
                )
            else:
                raise ValueError(f"a line of the type {kind} needs mass_density and stiffness")
        self.notes.append(
            f"the diameter {diameter:g} m of the line type {given['name']!r} is taken {meaning}"
        )
        strength = float(given.get("breaking_load") or section.breaking_load)
        return line, replace(section, breaking_load=strength)

    def _tower(self, base_height: float) -> TowerTube:
        tower = self.components["tower"]
        shape = tower.get("outer_shape_bem") or tower["outer_shape"]
        structure = tower.get("internal_structure_2d_fem") or tower["structure"]
        self._ignore("the tower", tower)
        self._ignore("the structure of the tower", structure)
        axis = (tower.get("reference_axis") or shape["reference_axis"])["z"]
        _, (height, diameter), wall, density = self._walls(structure, axis, shape["outer_diameter"])
        if abs(rise := base_height - height[0]) > SAME_POINT:
            self.notes.append(
                f"the tower begins at {height[0]:g} m, and is moved by {rise:+g} m onto the joint"
                " of the transition piece"
            )
        return TowerTube(
            height=height + rise,
            diameter=diameter,
            wall=wall,
            density=density * float(structure.get("outfitting_factor", 1.0)),
            modulus=self._material(structure["layers"][0]["material"], "E"),
        )


def _is_all_zero(value: Any) -> bool:
    """Return whether a value is a table of defaults, such as the axial coefficients of a joint."""
    return isinstance(value, dict) and not any(value.values())


def _flooded(layout: MemberLayout) -> MemberLayout:
    """Return a member that is full of sea water; raise ValueError unless it is submerged."""
    if layout.joints[:, 2].max() > 0:
        raise ValueError("a flooded member must lie below still water; divide it there")
    return replace(layout, tanks=(TankLayout(density=SEA_WATER, fill=1.0),))
