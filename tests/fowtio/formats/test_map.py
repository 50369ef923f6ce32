"""MAP++ files: what they say, the way `repeat` turns, and what is refused."""

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from fowtio.errors import FormatError, ModelError
from fowtio.formats.deck.coverage.entries import file_coverage, omissions
from fowtio.formats.mooring.map import MAP, map_mooring, read_map, write_map
from fowtio.formats.recording import recording
from fowtio.formats.registry import recognise
from fowtio_model.mooring.system import MooringSystem, mooring_state
from tests.support import openfast_samples as samples
from tests.support.map_samples import SAMPLE, WATER, equal, mooring


def test_what_a_file_says(tmp_path):
    system = mooring(tmp_path)
    assert system.point_kind[:3] == ("fixed", "connect", "vessel")
    np.testing.assert_array_equal(
        system.position[:3], [[800, 0, -200], [400, 0, -150], [40, 0, -14]]
    )
    assert system.point_mass[1] == 2000
    assert system.point_volume[1] == 1.5
    np.testing.assert_array_equal(system.point_force[1], [10, 0, -20])
    assert system.length[:2].tolist() == [450, 370]
    assert system.mass_per_length[:2].tolist() == [113.35, 30]
    assert system.axial_stiffness[:2].tolist() == [7.536e8, 1e8]
    assert system.seabed_friction[:2].tolist() == [1.0, 0.1]
    assert len(system.line_names) == 6
    assert (system.end_a[2], system.end_b[2]) == (3, 4)


def test_repeat_turns_clockwise(tmp_path):
    # OpenFAST 5 with MAP++: a line towards 60 degrees with `repeat 240 120` has T[2] along 180 and
    # T[3] towards 300 degrees
    x, y = float(800 * np.cos(np.pi / 3)), float(800 * np.sin(np.pi / 3))
    text = SAMPLE.replace("1 Fix     800   0", f"1 Fix {x!r} {y!r}").replace(
        "repeat 120\nrepeat 240", "repeat 240 120"
    )
    system = mooring(tmp_path, text)
    anchors = system.position[[0, 3, 6]]
    towards = np.degrees(np.arctan2(anchors[:, 1], anchors[:, 0])) % 360
    np.testing.assert_allclose(towards, [60, 180, 300], atol=1e-9)  # rounding of a rotation


def test_repeat_turns_forces_too(tmp_path):
    forces = mooring(tmp_path).point_force[[1, 4, 7]]
    # (10, 0) turned clockwise by 120 and 240 degrees
    np.testing.assert_allclose(
        forces, [[10, 0, -20], [-5, -8.660254, -20], [-5, 8.660254, -20]], rtol=1e-6
    )


def test_axial_stiffness_in_kilonewtons(tmp_path):
    """The first versions of MAP took kN; later files have newtons under the same heading."""
    heading = SAMPLE.replace("(kg/m)        (N)", "(kg/m)        (kN)")
    assert mooring(tmp_path, heading).axial_stiffness[0] == 7.536e8
    text = heading.replace("7.536E8", "7.536E5")
    assert mooring(tmp_path, text).axial_stiffness[0] == pytest.approx(7.536e8, rel=1e-12)


def test_embedded_file(tmp_path):
    path = samples.OC4 / "input" / "MAP.dat"
    system = map_mooring(read_map(path), **WATER)
    anchor = system.position[[0, 2, 4]]
    # README of the case: anchors at (418.8, 725.4), (-837.6, 0), (418.8, -725.4) m, given to a
    # decimetre
    np.testing.assert_allclose(
        anchor[:, :2], [[418.8, 725.4], [-837.6, 0], [418.8, -725.4]], atol=0.05
    )


@pytest.mark.parametrize(
    ("old", "new", "line", "words"),
    [
        ("2 ROPE ", "2 wire ", 17, "a line type"),
        ("370  2 3", "370  2 9", 17, "a node"),
        ("450  1 2 tension_fair gx_pos", "450  1", 16, "5 columns"),
        ("2 Connect", "2 Conect", 11, "Fix, Vessel or Connect"),
        ("rope      0.2", "CHAIN   0.2", 5, "every entry of the section of line types once"),
        ("113.35", "NaN", 4, "a number"),
        ("1.0D8", "*****", 5, "a number"),
        ("(-)       (m)", "x   0.1   (m)", 3, "units"),
        ("(-)\n help\n", "", 20, "units"),
        ("repeat 240", "repeat x", 25, "a number"),
        ("1 chain 450", "1 chain -450", None, "length"),
    ],
)
def test_what_is_refused_with_its_line(tmp_path, old, new, line, words):
    assert old in SAMPLE
    with pytest.raises(FormatError) as error:
        mooring(tmp_path, SAMPLE.replace(old, new, 1))
    assert error.value.line == line, str(error.value)
    assert words in str(error.value)


@pytest.mark.parametrize("title", ["NODE PROPERTIES", "LINE PROPERTIES"])
def test_a_missing_section(tmp_path, title):
    with pytest.raises(FormatError, match="none"):
        mooring(tmp_path, SAMPLE[: SAMPLE.index(title)])


ANCHOR = "1 fix -853.87 0 depth 0 0 # # #"
FAIRLEAD = "vessel -5.2 0 -70 0 0 # # #"


def spar_file(folder, nodes, lines, options="repeat 120 240"):
    """Write the chain of the OC3 spar in a file whose titles and headings mean nothing."""
    sections = (["chain 0.09 77.707 3.84243E8 1.0 0 0 0 0"], nodes, lines, [options])
    path = folder / "spar.dat"
    path.write_text("".join("- legs\nnames\nunits\n" + "\n".join(rows) + "\n" for rows in sections))
    return path


@pytest.mark.parametrize(
    ("nodes", "lines", "tensions"),
    [  # T[1], T[2] of OpenFAST 5.0.0 with these files, with the platform held in 320 m of water
        ([ANCHOR, f"2 {FAIRLEAD}"], ["1 chain #902.2 1 2 damage_time 0.1"], [911531.25]),
        ([ANCHOR, f"2 {FAIRLEAD}"], ["1 chain 902.2 1 2 OMIT_CONTACT"], [961536.19]),
        ([ANCHOR, f"2 {FAIRLEAD}"], ["1 chain 882 1 2 linear_spring"], [1187747.0]),
        ([ANCHOR, "1 vessel -5.2 0 -70 5e4 0 # # #"], ["7 chain 902.2 1 2"], [911531.25]),
        (["1 fix -853.87 0 -150 0 0 # # #", f"2 {FAIRLEAD}"], ["1 chain 870 1 2"], [211560.23]),
        (
            [ANCHOR, f"2 {FAIRLEAD}", "3 fix 800 0 -280 0 0 # # #"],
            ["1 chain 902.2 1 2", "2 chain 870 3 2"],
            [911531.25, 439153.12],
        ),
        (
            [ANCHOR, "2 connect -500 0 -200 0 0 0 0 0", f"3 {FAIRLEAD}"],
            ["1 chain 402.2 1 2 omit_contact", "2 chain 500 2 3"],
            [811030.62, 961536.19],
        ),
        (
            [ANCHOR, "2 connect -300 0 -200 0 0 0 0 0", f"3 {FAIRLEAD}"],
            ["1 chain 600 1 2", "2 chain 300 2 3 linear_spring"],
            [671041.06, 671041.06],
        ),
    ],
)
def test_tensions_are_those_of_openfast(tmp_path, nodes, lines, tensions):
    path = spar_file(tmp_path, nodes, lines)
    assert recognise(path) is MAP
    system = map_mooring(read_map(path), **WATER | {"depth": 320.0})
    again = map_mooring(read_map(write_map(system, path)), **WATER | {"depth": 320.0})
    for read in (system, again):
        computed = mooring_state(read, np.zeros(6)).fairlead_tension[: len(tensions)]
        assert computed == pytest.approx(tensions, rel=1e-6)  # OpenFAST writes single precision


def test_a_node_between_lines_without_contact_hangs_below_the_seabed(tmp_path):
    """The two segments are the undivided line, whose tension OpenFAST gives as 961536 N."""
    nodes = [ANCHOR, "2 connect -750 0 -300 0 0 0 0 0", f"3 {FAIRLEAD}"]
    lines = ["1 chain 102.2 1 2 omit_contact", "2 chain 800 2 3 omit_contact"]
    system = map_mooring(read_map(spar_file(tmp_path, nodes, lines)), **WATER | {"depth": 320.0})
    state = mooring_state(system, np.zeros(6))
    assert state.point_position[1, 2] < -320
    assert state.fairlead_tension[1] == pytest.approx(961536.19, rel=1e-6)  # single precision


def test_an_indented_option_is_skipped_and_reported(tmp_path):
    """OpenFAST 5.0.0 has one line with this file."""
    path = spar_file(tmp_path, [ANCHOR, f"2 {FAIRLEAD}"], ["1 chain 902.2 1 2"], " repeat 120 240")
    assert map_mooring(read_map(path), **WATER).line_names == ("1",)
    assert [entry.name for entry in omissions(file_coverage(path, MAP))] == ["repeat"]


@pytest.mark.parametrize("dress", ["crlf", "tabs", "latin-1"])
def test_other_dress(tmp_path, dress):
    text = {
        "crlf": SAMPLE.replace("\n", "\r\n"),
        "tabs": SAMPLE.replace("  ", "\t"),
        "latin-1": SAMPLE.replace("a comment", "Länge"),
    }
    path = tmp_path / "map.dat"
    path.write_bytes(text[dress].encode("latin-1"))
    np.testing.assert_array_equal(
        map_mooring(read_map(path), **WATER).position, mooring(tmp_path).position
    )


def test_round_trip(tmp_path):
    system = mooring(tmp_path)
    again = map_mooring(read_map(write_map(system, tmp_path / "again.dat")), **WATER)
    equal(again, system)
    first, second = (write_map(s, tmp_path / f"{k}.dat") for k, s in enumerate((system, again)))
    assert first.read_text() == second.read_text()


@given(
    st.floats(1e-3, 1),
    st.floats(1, 2000),
    st.floats(1e6, 1e10),
    st.floats(0, 2),
    st.floats(10, 3000),
    st.floats(-1e3, 1e3),
)
@pytest.mark.extended
def test_round_trip_of_any_numbers(
    tmp_path_factory, diameter, mass, stiffness, friction, length, x
):
    system = MooringSystem(
        point_names=("a", "f"),
        point_kind=("fixed", "vessel"),
        position=[[x, 1 / 3, -200], [x / 7, 0, -14.1]],
        line_names=("l",),
        end_a=[0],
        end_b=[1],
        length=[length],
        mass_per_length=[mass],
        diameter=[diameter],
        axial_stiffness=[stiffness],
        seabed_friction=[friction],
        **WATER,
    )
    path = tmp_path_factory.mktemp("map") / "any.dat"
    equal(map_mooring(read_map(write_map(system, path)), **WATER), system)


def test_a_stack_of_designs_is_not_a_file(tmp_path):
    system = mooring(tmp_path)
    values = {n: getattr(system, n) for n in system.__dataclass_fields__}
    stack = MooringSystem(**(values | {"length": np.stack([system.length, system.length])}))
    with pytest.raises(ModelError, match="stack"):
        write_map(stack, tmp_path / "stack.dat")


@pytest.mark.parametrize("flag", ["linear_spring", "omit_contact"])
def test_a_flag_that_acts_is_accounted_as_used(tmp_path, flag):
    with recording() as record:
        mooring(tmp_path, SAMPLE.replace("gx_pos", flag))
    entries = file_coverage(tmp_path / "map.dat", MAP, record)
    assert [entry.state for entry in entries if entry.name == flag] == ["used"]


def test_negative_friction_is_none_and_reported(tmp_path):
    assert mooring(tmp_path, SAMPLE.replace("E8  1.0", "E8  -1")).seabed_friction[0] == 0
    assert [entry.name for entry in omissions(file_coverage(tmp_path / "map.dat", MAP))] == ["CB"]


@pytest.mark.parametrize("angle", ["1e-30", "360", "-240"])
def test_a_copy_on_top_of_another_is_refused_with_its_line(tmp_path, angle):
    with pytest.raises(FormatError, match=r"line 25.*2 sets of lines"):
        mooring(tmp_path, SAMPLE.replace("repeat 240", f"repeat {angle}"))
