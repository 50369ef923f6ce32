"""Panel meshes: WAMIT's low-order GDF, the input mesh of Nemoh, and STL (text or binary)."""

from __future__ import annotations

import re
from collections.abc import Callable
from pathlib import Path

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.format import head_lines, read_head
from fowtio.formats.text import LARGEST, is_number, number_at, read_bytes, read_lines

_STL_HEADER = 84  # bytes, of which the last four are the number of facets
_FACET = np.dtype([("normal", "<f4", 3), ("corners", "<f4", (3, 3)), ("attributes", "<u2")])
_NEMOH_START = re.compile(r"2 [01]\n1( \S+){3}")


def is_mesh(path: Path) -> bool:
    """Return whether `read_mesh` is the reader of a file."""
    return _reader(path) is not None


def read_mesh(path: Path) -> np.ndarray:
    """Return all panels (p, 4, 3) of a mesh file, including those that its symmetries imply.

    The corners are counter-clockwise as seen from the water, and a triangle repeats its last one.

    Raises
    ------
    FormatError
        The file is of another format, is damaged, or has no panels.
    """
    if (read := _reader(path)) is None:
        raise FormatError(path, expected="a mesh file (GDF, Nemoh or STL)", found="none")
    panels = read(path)
    if not len(panels) or not np.all(np.abs(panels) < LARGEST):
        raise FormatError(path, expected="panels with finite coordinates", found="none")
    return panels


def mirrored(panels: np.ndarray, axis: int) -> np.ndarray:
    """Return panels mirrored along an axis (0 or 1) about the origin, still facing the water."""
    out = panels[:, ::-1].copy()
    out[..., axis] *= -1
    return out


def _reader(path: Path) -> Callable[[Path], np.ndarray] | None:
    suffix = path.suffix.lower()
    if suffix in (".dat", ".mar", ".nemoh"):
        start = "\n".join(" ".join(line.split()) for line in head_lines(read_head(path))[:2])
        return _nemoh if _NEMOH_START.fullmatch(start) else None
    return {".gdf": _gdf, ".stl": _stl}.get(suffix)


def _leading(line: str) -> list[str]:
    """Return the numbers before the comment of a line, as texts."""
    words = line.replace(",", " ").split()
    return words[: next((k for k, word in enumerate(words) if not is_number(word)), None)]


def _row(path: Path, lines: list[str], k: int, count: int, expected: str) -> list[float]:
    """Return the first numbers of the line with index k."""
    words = _leading(lines[k]) if k < len(lines) else []
    if len(words) < count:
        line = lines[k] if k < len(lines) else "the end of the file"
        raise FormatError(path, k + 1, expected, line)
    return [number_at(path, k + 1, word) for word in words[:count]]


def _gdf(path: Path) -> np.ndarray:
    """Read a GDF file. As in WAMIT, what follows the 12 coordinates of a panel is ignored.

    The result is the corners (panels, 4, 3). The panels follow a header of four lines: title, ULEN
    and GRAV, the symmetry flags, and the number of panels.
    """
    lines = read_lines(path)
    symmetries = _row(path, lines, k=2, count=2, expected="ISX and ISY")
    count = int(_row(path, lines, k=3, count=1, expected="the number of panels")[0])
    if "IGDEF" in lines[3].upper() or len(_leading(lines[3])) == 2:
        hint = "Export the hull as a low-order GDF file or as STL"
        raise FormatError(path, 4, "low-order panels", "higher-order patches", hint)

    panels: list[list[float]] = []
    corners: list[float] = []
    for k, line in enumerate(lines[4:], start=5):
        if len(panels) == count:
            break
        # The first word must be a number. Any later text begins a comment.
        corners += [number_at(path, k, word) for word in line.replace(",", " ").split()[:1]]
        corners += [number_at(path, k, word) for word in _leading(line)[1:]]
        if len(corners) >= 12:
            panels.append(corners[:12])
            corners = []
    if len(panels) != count:
        raise FormatError(path, len(lines), f"{count} panels", str(len(panels)))

    # ISX = 1 and ISY = 1 mean that the file has one side of x = 0 and of y = 0 only.
    mesh = np.reshape(panels, (-1, 4, 3))
    for axis in np.flatnonzero(np.equal(symmetries, 1)):
        mesh = np.concatenate([mesh, mirrored(mesh, int(axis))])
    return mesh


def _nemoh(path: Path) -> np.ndarray:
    """Return the corners (panels, 4, 3) of a Nemoh mesh, including a mirrored half.

    The file has a table of nodes and then one of panels. Each ends with a row of zeros.
    """
    lines = read_lines(path)
    k = 0  # index of the line that was read last
    nodes = {}
    while True:
        k += 1
        node, *position = _row(path, lines, k, 4, "a node with its number, x, y and z")
        if node == 0:
            break
        nodes[node] = position

    panels = []
    while True:
        k += 1
        row = _row(path, lines, k, 4, "the four nodes of a panel, or 0 0 0 0")
        if not any(row):
            break
        if not nodes.keys() >= set(row):
            raise FormatError(path, k + 1, "the numbers of listed nodes", lines[k])
        panels.append([nodes[node] for node in row])

    corners = np.reshape(panels, (-1, 4, 3))
    is_half = lines[0].split()[1] == "1"  # of a hull that is symmetric about y = 0
    return np.concatenate([corners, mirrored(corners, 1)]) if is_half else corners


def _stl(path: Path) -> np.ndarray:
    """Read an STL file. A binary one is known by its size, because it may begin with "solid"."""
    data = read_bytes(path)
    count = int.from_bytes(data[_STL_HEADER - 4 : _STL_HEADER], "little")
    if len(data) == _STL_HEADER + count * _FACET.itemsize:
        corners = np.frombuffer(data, _FACET, offset=_STL_HEADER)["corners"].astype(float)
    else:
        try:
            vertices = re.findall(rb"vertex\s+(\S+)\s+(\S+)\s+(\S+)", data, re.IGNORECASE)
            corners = np.array(vertices, dtype=float).reshape(-1, 3, 3)
        except ValueError as error:
            raise FormatError(path, None, "facets of three vertices", str(error)) from None
    return corners[:, [0, 1, 2, 2]]  # a triangular panel repeats its last corner
