"""Table POINTS of a study: named points whose motions become output channels."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from fowtio.errors import Problem
from fowtio.study.schemas.kinds import TEXT, choice, number
from fowtio.study.schemas.schema import Contents, TableSchema, Value
from fowtio_model.system.points import PARTS, Point, name_clashes
from fowtio_model.turbine.structure.turbine import TurbineStructure

POINTS = TableSchema(
    "NPoints",
    "points",
    "POINTS",
    (
        Value(
            "Name", "name", TEXT, "name of letters, digits and underscores, beginning with a letter"
        ),
        Value("X", "x", number("m"), "position at rest, from the origin"),
        Value("Y", "y", number("m"), "position at rest, from the origin"),
        Value("Z", "z", number("m"), "height above still water"),
        Value("Part", "part", choice(PARTS), "what carries the point; -: by its position", None),
    ),
)


def read_points(contents: Contents) -> tuple[tuple[Point, ...], dict[str, int]]:
    """Return the points and their lines by name, and note the rows whose name cannot be used."""
    points, lines = [], []
    for row in contents[POINTS.key]:
        try:
            points.append(Point(row["name"], (row["x"], row["y"], row["z"]), row["part"]))
        except ValueError as error:
            contents.problem(POINTS.key, str(error), row["line"])
        else:
            lines.append(row["line"])
    for k, text in name_clashes(points):
        contents.problem(POINTS.key, text, lines[k])
    return tuple(points), {point.name: line for point, line in zip(points, lines, strict=True)}


def misplaced_points(
    points: Sequence[Point], structure: TurbineStructure, path: Path, lines: Mapping[str, int]
) -> Iterator[Problem]:
    """Yield a problem of a study for each point that is not at the height of its part."""
    for point in points:
        try:
            point.part_of(structure)
        except ValueError as error:
            yield Problem(str(error), path, lines.get(point.name))
