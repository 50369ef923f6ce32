"""windIO files: both versions of a small floater with closed forms, and the IEA 22 MW example."""

import copy
from importlib.metadata import distribution

import numpy as np
import pytest
import yaml

import fowtio
from fowtio.design.hull.file import read_hull
from fowtio.errors import FowtioError
from fowtio.study.building.operating_points import assemble_study
from validation.tools.third_party import SHARED


def example(name):
    """Return a file of the package windIO, which `make test` installs."""
    return distribution("windIO").locate_file(f"windIO/examples/turbine/{name}.yaml")


def curve(*values):
    return {"grid": np.linspace(0, 1, len(values)).tolist(), "values": list(values)}


def floater(version):
    """Return a column with one arm at an azimuth of 90°, in the words of a version of windIO."""
    structure, ballast = (
        ("internal_structure", "ballasts") if version == 1 else ("structure", "ballast")
    )
    walls = {"layers": [{"material": "steel", "thickness": curve(0.05, 0.05)}]}
    column = {
        "name": "column",
        "joint1": "keel",
        "joint2": "deck",
        "outer_shape": {"shape": "circular", "outer_diameter": curve(10.0, 10.0)},
        structure: walls | {ballast: [{"variable_flag": True, "grid": [0.0, 0.5]}]},
        "axial_joints": [{"name": "root", "grid": 0.25}],
    }
    box = {"side_length_a": curve(0.5, 0.5), "side_length_b": curve(2.0, 2.0)}
    arm = {"name": "arm", "joint1": "root", "joint2": "tip", structure: walls, "Ca": [1.0, 1.0]}
    arm["outer_shape"] = {"shape": "rectangular", **box}
    azimuth = np.pi / 2 if version == 1 else 90.0
    joints = [
        {"name": "keel", "location": [0, 0, -70]},
        {"name": "deck", "location": [0, 0, 80], "relative": "keel", "transition": True},
        {"name": "tip", "location": [25, azimuth, -50], "cylindrical": True},
    ]
    mooring = {
        "nodes": [
            {"name": "anchor", "node_type": "fixed", "location": [0, 800, -250]},
            {"name": "fairlead", "node_type": "vessel", "joint": "tip"},
        ],
        "lines": [
            {
                "name": "a",
                "node1": "fairlead",
                "node2": "anchor",
                "line_type": "main",
                "unstretched_length": 850,
            }
        ],
        "line_types": [{"name": "main", "type": "chain", "diameter": 0.185}],
    }
    axis, shape = {"reference_axis": {"z": curve(10.0, 90.0)}}, {"outer_diameter": curve(6.0, 6.0)}
    walls = walls | {"outfitting_factor": 1.1}
    if version == 1:
        tower = {"outer_shape_bem": shape | axis, "internal_structure_2d_fem": walls}
    else:
        tower = axis | {"outer_shape": shape, "structure": walls}
    platform = {"joints": joints, "members": [column, arm], "transition_piece_mass": 1e5}
    data = {
        "components": {
            "floating_platform": platform,
            "mooring": mooring,
            "tower": tower,
            "hub": {},
        },
        "materials": [{"name": "steel", "rho": 7800.0, "E": 2e11}],
    }
    return copy.deepcopy(data | ({} if version == 1 else {"windIO_version": "2.0"}))


def read(tmp_path, data):
    (tmp_path / "turbine.yaml").write_text(yaml.safe_dump(data), encoding="utf-8")
    return read_hull(tmp_path / "turbine.yaml")


@pytest.mark.parametrize("version", [1, 2])
def test_both_versions_give_the_closed_forms(tmp_path, version):
    file = read(tmp_path, floater(version))
    volume = 70 * np.pi * 25 + 20 * 1.0
    # The curved wall of the column lengthens the arm by 2 mm.
    assert file.hull.volume == pytest.approx(volume, rel=1e-4)
    assert file.hull.centre_of_buoyancy[:2] == pytest.approx([0, 20 * 15 / volume], abs=1e-4)
    steel = np.pi * (25 * 80 - 4.95**2 * 79.9) + 20 * 1.0 - 0.4 * 1.9 * 19.95
    assert file.hull.steel_mass == pytest.approx(7800 * steel + 1e5, rel=1e-4)
    assert (file.bem["depth"], file.tower.density) == (250, pytest.approx(1.1 * 7800))
    assert file.lines.system.point_kind[file.lines.system.end_a[0]] == "fixed"
    assert "Ca of members; hub" in file.notes[-1]
    # The study keeps an extract, which describes the same floater.
    assert read(tmp_path, yaml.safe_load(file.text)).hull.steel_mass == file.hull.steel_mass


@pytest.mark.parametrize(
    ("line", "meaning"),
    [
        ({"diameter": 0.185}, "as the nominal diameter"),
        ({"diameter": 0.333}, "the nominal diameter is 185 mm"),
        (
            {"diameter": 0.333, "type": "custom", "mass_density": 685, "stiffness": 3.27e9},
            "the given mass",
        ),
    ],
)
def test_a_note_gives_the_meaning_of_the_diameter_of_a_chain(tmp_path, line, meaning):
    """The chain of VolturnUS-S has 185 mm and 685 kg/m (NREL/TP-5000-76773)."""
    data = floater(2)
    data["components"]["mooring"]["line_types"][0] |= line
    file = read(tmp_path, data)
    assert meaning in file.notes[0]
    assert file.lines.system.mass_per_length == pytest.approx(685, rel=2e-3)
    assert file.lines.system.diameter == pytest.approx(0.333)


@pytest.mark.parametrize(
    ("change", "words"),
    [
        ({"joint2": "tipp"}, r"line \d+: member 'arm': there is no joint 'tipp'; did you mean tip"),
        ({"joint2": "root"}, "member 'arm': it has no length"),
        ({"outer_shape": {"shape": "polygonal"}}, "member 'arm': its shape is polygonal"),
        ({"outer_shape": {"shape": "circular"}}, "member 'arm': outer_diameter is missing"),
        ({"outer_shape": 3}, "member 'arm': an input does not have the form"),
    ],
)
def test_a_wrong_member_is_named(tmp_path, change, words):
    data = floater(2)
    data["components"]["floating_platform"]["members"][1] |= change
    with pytest.raises(FowtioError, match=words):
        read(tmp_path, data)


@pytest.mark.extended
def test_a_turbine_on_a_monopile_is_refused():
    with pytest.raises(FowtioError, match="floating_platform"):
        read_hull(example("IEA-15-240-RWT"))


@pytest.mark.slow
@pytest.mark.reference("decks")
def test_the_iea_22_mw_floater_is_that_of_its_deck(tmp_path):
    (deck,) = (SHARED / "decks" / "iea22_semi").glob("*/*.fst")
    new = fowtio.new_study(
        example("IEA-22-280-RWT_Floater"), tmp_path / "new", turbine=deck, tune=False
    )
    ours = assemble_study(fowtio.load(new.study), speeds=(0.0,))
    published = fowtio.read_deck(deck).elastodyn.structure
    assert ours.model.hydro.volume == pytest.approx(24_727, rel=0.005)  # of the published WAMIT run
    assert ours.model.platform.mass == pytest.approx(published.platform.mass, rel=0.03)
    assert ours.model.platform.centre[2] == pytest.approx(published.platform.centre[2], abs=0.3)
    assert ours.model.tower.mass == pytest.approx(published.tower.mass, rel=0.01)
    (point,) = ours.points
    assert abs(np.degrees(point.mean_offset["pitch"])) < 0.15
    # The periods of the deck with the published WAMIT files, which it does not include
    for mode, period in {"surge": 114.4, "heave": 17.94, "pitch": 28.53}.items():
        frequency = point.modes.frequency[point.modes.names.index(mode)]
        assert 2 * np.pi / frequency == pytest.approx(period, rel=0.04)


def test_a_flooded_member_is_full_of_sea_water(tmp_path):
    data = floater(2)
    column, arm = data["components"]["floating_platform"]["members"]
    arm["structure"] = arm["structure"] | {"flooded": True}
    tanks = read(tmp_path, data).hull.filled(2e6, np.zeros(2)).tanks
    (flooded,) = (tank for tank in tanks if tank.member == "arm")
    # The tolerance is the thickness of a wall over the length of the arm.
    assert flooded.mass == pytest.approx(1025 * 0.4 * 1.9 * 19.95, rel=0.0025)
    column["structure"]["flooded"] = True
    with pytest.raises(FowtioError, match="must lie below still water"):
        read(tmp_path, data)
