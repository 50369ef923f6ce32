"""Mesh files, and the hull and blades that reports and the explorer draw."""

import struct
from dataclasses import replace
from itertools import combinations

import matplotlib as mpl
import numpy as np
import pytest
from matplotlib.text import Text

from fowtio.design.hull.meshes import barge_mesh
from fowtio.design.hull.panels import whole
from fowtio.errors import FormatError
from fowtio.formats.mesh import read_mesh
from fowtio.report.plot import RC
from fowtio.results.scene.drawing import draw_scene
from fowtio.results.scene.hull import mesh_hull
from fowtio.results.scene.of_model import model_scene
from fowtio.results.scene.panels import MAX_PANELS, displaced_volume, normals
from fowtio_model.hydro.strip.members import Members

BARGE = barge_mesh(60.0, 40.0, 6.0, moonpool=10.0, size=10.0)
VOLUME = (60 * 40 - 10 * 10) * 6.0  # m³, 0.8 % less than that of the OC4 floater


def rows(array) -> str:
    return "".join(" ".join(f"{value:g}" for value in row) + "\n" for row in array)


def triangles(scale=1.0):
    panels = scale * whole(BARGE)
    return np.concatenate([panels[:, :3], panels[:, [0, 2, 3]]])


def gdf(scale=1.0) -> bytes:
    """A quarter, with the number of each panel after its last corner, as some programs write."""
    panels = "".join(f"{rows(scale * p)[:-1]} {k}\n" for k, p in enumerate(BARGE.part, 1))
    return f"barge\n1 9.81 ULEN GRAV\n1 1 ISX ISY\n{len(BARGE.part)} NPAN\n{panels}".encode()


def nemoh() -> bytes:
    half = whole(BARGE)[whole(BARGE)[..., 1].mean(axis=1) > 0].reshape(-1, 3)
    numbers = np.arange(1, len(half) + 1)
    nodes, panels = rows(np.column_stack([numbers, half])), rows(numbers.reshape(-1, 4))
    return f"  2  1\n{nodes}0 0. 0. 0.\n{panels}0 0 0 0\n".encode()


def text_stl() -> bytes:
    facets = ("".join(f"vertex {rows([corner])}" for corner in t) for t in triangles())
    body = "".join(f"facet normal 0 0 0\nouter loop\n{f}endloop\nendfacet\n" for f in facets)
    return f"solid barge\n{body}endsolid\n".encode()


def binary_stl() -> bytes:
    facets = [struct.pack("<12fH", 0, 0, 0, *t.ravel(), 0) for t in triangles()]
    return b"solid".ljust(80) + struct.pack("<I", len(facets)) + b"".join(facets)


FILES = {"a.GDF": gdf, "Mesh/a.dat": nemoh, "text.stl": text_stl, "binary.stl": binary_stl}


def written(folder, name, content):
    (folder / name).parent.mkdir(exist_ok=True)
    (folder / name).write_bytes(content)
    return folder / name


def without_members(oc4, **entries):
    source = oc4.model.source
    study = replace(source.study, **entries)
    return replace(oc4.model, source=replace(source, members=Members(), study=study))


@pytest.mark.parametrize("name", FILES)
def test_a_mesh_beside_the_coefficients_is_the_hull(oc4, tmp_path, name):
    """A mesh in millimetres, a damaged one and other files come first, and are passed over."""
    for other, content in {"0.gdf": gdf(1e3), "1.gdf": b"x\n", "2.dat": b"2 1\n"}.items():
        written(tmp_path, other, content)
    path = written(tmp_path, name, FILES[name]())
    scene = model_scene(without_members(oc4, hydro=tmp_path / "semi"))
    assert path.name in scene.shape.source
    assert displaced_volume(scene.hull) == pytest.approx(VOLUME)
    # Walls and deck close the hull up to the tower base at 10 m, and leave the moonpool open.
    assert displaced_volume(scene.hull - [0, 0, 20]) == pytest.approx(VOLUME * 16 / 6)
    assert normals(scene.hull).sum(axis=0) == pytest.approx(0, abs=1e-9)


def test_a_named_mesh_is_drawn_whatever_its_volume(oc4, tmp_path):
    written(tmp_path, "a.gdf", gdf())
    hull = written(tmp_path, "a.toml", b'kind = "mesh"\nfile = "a.gdf"\nscale = 0.5\n')
    scene = model_scene(without_members(oc4, hull=hull))
    assert displaced_volume(scene.hull) == pytest.approx(VOLUME / 8)


@pytest.mark.parametrize(
    ("name", "content", "words"),
    [
        ("a.gdf", gdf()[:300].rpartition(b"\n")[0], f"expected {len(BARGE.part)} panels"),
        ("a.gdf", b"a\n1 9.81\n0 1\n64 1 NPATCH IGDEF\n", "line 4.*higher-order"),
        ("a.gdf", b"a\n1 9.81\n0 0\n1\nx 0 0\n", "line 5: expected a number"),
        ("a.dat", b"2 0\n1 0 0 0\n0 0 0 0\n1 1 1 7\n", "line 4.*listed nodes"),
        ("a.dat", b"2 0\n1 0 0 0\n", "line 3.*end of the file"),
        ("a.stl", binary_stl()[:-7], "expected panels"),
        ("a.stl", b"solid\nvertex 0 0 0\n", "three vertices"),
    ],
    ids=range(7),
)
def test_a_damaged_mesh_is_an_error(tmp_path, name, content, words):
    with pytest.raises(FormatError, match=words):
        read_mesh(written(tmp_path, name, content))


def test_a_fine_mesh_that_faces_inwards_is_coarsened_and_turned():
    """Merging corners rounds the edges by a part of a cell of about 1 m, at a draft of 6 m."""
    fine = whole(barge_mesh(60.0, 40.0, 6.0, moonpool=10.0, size=0.5))[:, ::-1]
    panels = mesh_hull(fine, "", 4.0).panels
    assert len(panels) <= MAX_PANELS < len(fine)
    assert displaced_volume(panels) == pytest.approx(VOLUME, rel=0.05)


def test_members_and_blades_have_their_dimensions(oc4):
    """The members overlap at their joints. The largest chord of the blade is 4.652 m."""
    scene = model_scene(oc4.model)
    assert displaced_volume(scene.hull) == pytest.approx(13917, rel=0.03)
    y, z = (scene.rotor - scene.apex).reshape(-1, 3).T[1:]
    widest = y[(z > 12) & (z < 18)]
    assert np.ptp(widest) == pytest.approx(4.652 * np.cos(np.radians(11.5)), rel=0.03)
    for surface in (scene.rotor, scene.tower):
        assert (
            np.vdot(normals(surface), surface.mean(axis=1) - scene.apex) > 0
        )  # they face outwards


def test_an_unknown_hull_is_a_labelled_outline_and_no_labels_overlap(oc4, tmp_path):
    """The fairleads of the OC4 floater are at a radius of 40.87 m and a depth of 14 m."""
    scene = model_scene(without_members(oc4, hydro=tmp_path / "semi"))
    points = np.concatenate(scene.shape.outline)
    assert np.hypot(*points.T[:2]) == pytest.approx(40.87, abs=0.01)
    assert (points[:, 2].min(), points[:, 2].max()) == pytest.approx((-14.0, 10.0))
    with mpl.rc_context(RC):
        figure = draw_scene(scene).drawn()
        figure.draw_without_rendering()
    side = figure.axes[2]
    texts = [*figure.texts, *(text for axes in figure.axes for text in axes.texts)]
    for axis in (side.xaxis, side.yaxis):
        low, high = axis.get_view_interval()
        ticks = zip(axis.get_ticklocs(), axis.get_ticklabels(), strict=True)
        texts += [axis.label, *(text for value, text in ticks if low <= value <= high)]
    assert sum("unknown" in text.get_text() for text in texts) == 2
    boxes = map(Text.get_window_extent, texts)
    assert not any(a.overlaps(b) for a, b in combinations(boxes, 2))
