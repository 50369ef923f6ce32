"""MoorDyn files of versions 1 and 2 as static mooring systems, and the way back."""

import numpy as np
import pytest

from fowtio.errors import FormatError, ModelError
from fowtio.formats.deck.coverage.entries import input_coverage, omissions
from fowtio.formats.mooring.common import DYNAMICS
from fowtio.formats.mooring.moordyn import moordyn_mooring, read_moordyn, write_moordyn
from fowtio.resources import case_folder
from fowtio_model.mooring.system import MooringSystem, line_profiles, mooring_state
from tests.support.map_samples import WATER, equal
from tests.support.map_samples import mooring as map_sample
from tests.support.moordyn_samples import V1, V2
from validation.tools.third_party import SHARED


def omitted(path):
    return {entry.name: entry for entry in omissions(input_coverage("moordyn", path))}


def mooring(tmp_path, text, **keywords):
    path = tmp_path / "md.dat"
    path.write_text(text)
    return moordyn_mooring(read_moordyn(path), **keywords)


def test_version_1(tmp_path):
    system = mooring(tmp_path, V1)
    assert system.point_kind == ("fixed", "connect", "vessel")
    np.testing.assert_array_equal(system.position, [[800, 0, -200], [400, 0, -150], [40, 0, -14]])
    assert (system.point_mass[1], system.point_volume[1]) == (2000, 1.5)
    np.testing.assert_array_equal(system.point_force[1], [10, 0, -20])
    assert system.length.tolist() == [450, 370]
    assert system.axial_stiffness.tolist() == [8e8, 1e8]
    assert (system.end_a.tolist(), system.end_b.tolist()) == ([0, 1], [1, 2])
    assert system.seabed_friction.tolist() == [0, 0]
    assert (system.depth, system.density, system.gravity) == (200, 1025, 9.80665)


def test_version_2_with_a_body(tmp_path):
    system = mooring(tmp_path, V2, gravity=9.81, density=1000.0)
    assert system.point_kind == ("fixed", "connect", "vessel")
    # (0, -10, -4) on a body turned 90 degrees about z at (30, 0, -10): (10, 0, -4) further;
    # rounding of a rotation
    np.testing.assert_allclose(system.position[2], [40, 0, -14], atol=1e-12)
    assert system.seabed_friction.tolist() == [0.7, 0.7]
    assert (system.gravity, system.density) == (9.81, 1000)


def test_both_versions_give_one_equilibrium(tmp_path):
    # the same mooring but for the friction and the constant force
    one = mooring(tmp_path, V1.replace("1.5  10   0 -20", "1.5  0   0 0"))
    two = mooring(tmp_path, V2.replace("0.7    MU_KA", "0.0    MU_KA"), gravity=9.80665)
    a, b = (mooring_state(s, np.zeros(6)) for s in (one, two))
    # same equations, same solver
    np.testing.assert_allclose(a.fairlead_tension, b.fairlead_tension, rtol=1e-9)


@pytest.mark.parametrize("word", ["Vessel", "Coupled", "Fairlead", "Turbine1", "T1"])
def test_words_for_a_fairlead(tmp_path, word):
    assert mooring(tmp_path, V1.replace("3     Vessel", f"3     {word}")).point_kind[2] == "vessel"


@pytest.mark.parametrize(
    ("text", "old", "new", "line", "words"),
    [
        (V1, "8.0E+08", "table.txt", 8, "a file of strain and tension"),
        (V1, "2        NTypes", "3        NTypes", 5, "3 rows"),
        (V1, "200      WtrDpth", "sea.txt  WtrDpth", 26, "bathymetry"),
        (V1, "1     chain", "1     wire", 21, "a line type"),
        (V1, "100       1         2", "100       1         7", 21, "a point"),
        (V1, "100       1         2", "0       1         2", 21, "NumSegs of 1 or more"),
        (V1, "1     Fixed", "1     Turbine2", 14, "one turbine"),
        (V1, "3     Vessel", "3     Rod1", 16, "a body"),
        (V1, "3     Vessel", "3     Body4", 16, "a body"),
        (V1, "3     Vessel", "1     Vessel", 16, "every entry of the section of points once"),
        (V1, "(kg)  (m^3) (N)", "(kg)  (m^3) (kN)", 15, "newtons"),
        (V1, "120.5", "NaN", 8, "a number"),
        (V1, "(-)    (m)    (kg/m)", "1    (m)    (kg/m)", 7, "units"),
        (V2, "coupled    30", "pinned    30", 14, "Pinned rods and bodies"),
        (V2, "1.0e8   -1.0", "1e8|0.9e8  4e9|1e6", 7, "above the static one"),
        (V2, "1.0e8   -1.0", "1e8  4e9|1e6", 7, "BA_s|BA_d"),
        (V2, "0.7    MU_KA", "x    MU_KA", 28, "a number"),
    ],
)
def test_what_is_refused_with_its_line(tmp_path, text, old, new, line, words):
    assert old in text
    with pytest.raises(FormatError) as error:
        mooring(tmp_path, text.replace(old, new, 1))
    assert error.value.line == line, str(error.value)
    assert words in str(error.value)


def test_external_loads_are_refused(tmp_path):
    rows = "---------------------- EXTERNAL LOADS ------------\nID A B\n(#) (-) (-)\n1 a b\n"
    with pytest.raises(FormatError, match="without"):
        mooring(
            tmp_path,
            V2.replace("---------------------- OPTIONS", rows + "---------------------- OPTIONS"),
        )


def test_fairlead_on_a_coupled_rod(tmp_path):
    """The rod's end takes the place of point 3."""
    rod = """---------------------- RODS -------------------------------------------------
ID  RodType  Attachment  Xa  Ya  Za  Xb  Yb  Zb  NumSegs  RodOutputs
(#) (name)   (#/key)     (m) (m) (m) (m) (m) (m) (-)      (-)
1   stub     Coupled     38  0   -14 40  0  -14  2        -
---------------------- POINTS"""
    text = V2.replace("---------------------- POINTS", rod, 1)
    text = text.replace("rope     2        3  ", "rope     2        R1B")
    path = tmp_path / "md.dat"
    path.write_text(text)
    assert "RodType" in omitted(path)
    found, want = (mooring_state(mooring(tmp_path, t), np.zeros(6)) for t in (text, V2))
    np.testing.assert_allclose(found.fairlead_tension, want.fairlead_tension, rtol=1e-9)
    with pytest.raises(FormatError, match="a rod type of the list"):
        mooring(tmp_path, text.replace("stub     Coupled", "stub     Free"))


BUOY = """--- MoorDyn ---
A tethered buoy, which tilts because its centre of mass is off its axis
--- LINE TYPES ---
Name Diam MassDen EA BA EI Cd Ca CdAx CaAx
(-) (m) (kg/m) (N) (N-s) (-) (-) (-) (-) (-)
wire 0.1 30 1e7 -1 0 1.2 1 0.2 0
--- BODIES ---
ID Attachment X0 Y0 Z0 r0 p0 y0 Mass CG I Volume CdA Ca
(#) (-) (m) (m) (m) (deg) (deg) (deg) (kg) (m) (kg-m^2) (m^3) (m^2) (-)
1 Free 0 0 -50 0 0 0 1e4 1.5|0|-0.5 3e4|4e4|5e4 30 8|12|6 0.5
--- POINTS ---
ID Type X Y Z M V CdA Ca
(-) (-) (m) (m) (m) (kg) (m^3) (m^2) (-)
1 Fixed 0 0 -100 0 0 0 0
2 Body1 0 0 -2 0 0 0 0
3 Body1 0 0 1 0 0 0 0
4 Coupled 50 0 -20 0 0 0 0
--- LINES ---
ID LineType AttachA AttachB UnstrLen NumSegs Outputs
(-) (-) (-) (-) (m) (-) (-)
1 wire 1 2 47 10 -
2 wire 3 4 54 10 -
--- OPTIONS ---
0.002 dtM
100 WtrDpth
200 TmaxIC
1e-5 threshIC
--- END ---
"""


def test_a_free_body_has_the_mass_inertia_and_drag_of_its_row(tmp_path):
    system = mooring(tmp_path, BUOY)
    mass, centre = system.point_mass, np.array([1.5, 0.0, -50.5])
    arms = system.position - centre
    inertia = mass @ (arms**2).sum(axis=1) * np.eye(3) - (mass * arms.T) @ arms
    assert mass.sum() == pytest.approx(1e4)
    assert mass @ arms == pytest.approx(np.zeros(3), abs=1e-6)  # rounding
    assert inertia == pytest.approx(np.diag([3e4, 4e4, 5e4]), abs=1e-6)
    assert system.point_drag.sum(axis=0) == pytest.approx([10, 6])
    assert system.point_added_mass.sum(axis=0) == pytest.approx([0.5 * 1025 * 30] * 2)


def test_a_free_body_rests_where_moordyn_puts_it(tmp_path):
    """The values are those of moordyn_driver of OpenFAST 5.0.0 after 40 s, with 10 segments a line.

    They still creep by 2 mm and 0.1 % in the next six minutes.
    """
    state = mooring_state(mooring(tmp_path, BUOY), np.zeros(6))
    on_body = [[6.5966, 0.0, -52.4479], [5.0062, 0.0, -49.9042]]
    np.testing.assert_allclose(state.point_position[1:3], on_body, atol=0.005)
    np.testing.assert_allclose(state.fairlead_tension, [219378, 38955], rtol=0.002)


@pytest.mark.parametrize(
    ("old", "new", "words"),
    [("3e4|4e4|5e4", "1e4|1e4|5e4", "sum of the others"), ("1.5|0|-0.5", "1.5|0", "1 or 3 values")],
)
def test_an_impossible_free_body_is_refused_with_its_line(tmp_path, old, new, words):
    with pytest.raises(FormatError, match=f"line 10.*{words}"):
        mooring(tmp_path, BUOY.replace(old, new))


@pytest.mark.extended
def test_tabulated_stiffness(tmp_path):
    """A straight table is a constant stiffness; a bent one is followed at any offset."""
    table, text = tmp_path / "rope.dat", V1.replace("1.0D+08", '"rope.dat"')
    table.write_text("strain and tension\n(-) (N)\n0.0 0.0\n0.1 1.0e7\n0.2 2.0e7\n")
    found, want = (mooring_state(mooring(tmp_path, t), np.zeros(6)) for t in (text, V1))
    np.testing.assert_allclose(found.stiffness, want.stiffness, rtol=1e-6, atol=1.0)
    table.write_text("5e-5 5e3\n1e-3 1.95e5\n")  # 1e8 N up to 5 kN, then 2e8 N
    system = mooring(tmp_path, text)
    for surge in (0.0, -30.0):
        state = mooring_state(system, np.eye(6)[0] * surge)
        shape, tension = (values[1] for values in line_profiles(system, state, 2001))
        strain = np.trapezoid(5e-5 + (tension - 5e3) / 2e8) / 2000
        assert tension.min() > 5e3
        stretched = np.linalg.norm(np.diff(shape, axis=0), axis=1).sum()
        assert stretched == pytest.approx(370 * (1 + strain), rel=1e-6)  # of 2000 chords


def test_failures_are_noted(tmp_path):
    rows = (
        "---------------------- FAILURE ------------\nID Point Lines Time\n(#) (-) (-) (s)\n1 2 1"
        " 50\n"
    )
    path = tmp_path / "md.dat"
    path.write_text(V2.replace("---------------------- OPT", rows + "---------------------- OPT"))
    assert "FailureID" in omitted(path)


def test_bathymetry(tmp_path):
    """Without a deck, the waves have the depth at the origin. `seabed` is the local depth."""
    text = V2.replace("200    WtrDpth", "sea.txt WtrDpth").replace("0   -200 ", "0 seabed ")
    grid = "title\nnGridX 3\nnGridY 2\n-100 0 1000\n-10 170 180 200\n30 190 200 260\n"
    (tmp_path / "sea.txt").write_text(grid)
    system = mooring(tmp_path, text)
    assert (system.depth, system.position[0, 2]) == pytest.approx((185, -209))
    assert not omitted(tmp_path / "md.dat").keys() - {"MU_KA", "r0", "p0", "y0"}
    with pytest.raises(ModelError, match="a bathymetry cannot be written"):
        write_moordyn(system, tmp_path / "again.dat")
    for old, new, words in ((" 260", "", "4 numbers"), ("-100 0", "0 0", "ascending")):
        (tmp_path / "sea.txt").write_text(grid.replace(old, new))
        with pytest.raises(FormatError, match=words):
            mooring(tmp_path, text)


@pytest.mark.parametrize(("stiffness", "slope"), [("1e8|2e8", 0.0), ("1e8|2e8|30", 30.0)])
def test_viscoelastic_ropes_are_read_and_written(tmp_path, stiffness, slope):
    system = mooring(tmp_path, V2.replace("1.0e8   -1.0", f"{stiffness}  4e9|5e6"))
    again = moordyn_mooring(read_moordyn(write_moordyn(system, tmp_path / "again.dat")))
    names = "dynamic_stiffness", "stiffness_per_tension", "creep_damping", "damping"
    for found in (system, again):
        assert [getattr(found.dynamics, name)[1] for name in names] == [2e8, slope, 4e9, 5e6]
        assert found.dynamics.viscoelastic.tolist() == [False, True]
    assert not {"EA", "BA"} & omitted(tmp_path / "md.dat").keys()


def test_depth_of_the_deck(tmp_path):
    without = V1.replace("200      WtrDpth   - depth\n", "")
    assert mooring(tmp_path, without, depth=200.0).depth == 200
    with pytest.raises(FormatError, match="WtrDpth"):
        mooring(tmp_path, without)
    assert mooring(tmp_path, V1, depth=190.0).depth == 200  # the file's own


def test_mass_at_a_fairlead_is_read(tmp_path):
    path = tmp_path / "md.dat"
    path.write_text(V1.replace("40.0    0    -14       0", "40.0    0    -14       5"))
    assert "Mass" not in omitted(path)
    system = mooring(tmp_path, path.read_text())
    assert system.point_mass[system.points["vessel"]].sum() == 5


@pytest.mark.parametrize("dress", ["crlf", "tabs", "latin-1"])
def test_other_dress(tmp_path, dress):
    text = {
        "crlf": V1.replace("\n", "\r\n"),
        "tabs": V1.replace("  ", "\t"),
        "latin-1": V1.replace("time step", "größe"),
    }
    path = tmp_path / "other.dat"
    path.write_bytes(text[dress].encode("latin-1"))
    equal(moordyn_mooring(read_moordyn(path)), mooring(tmp_path, V1))


@pytest.mark.parametrize("version", [1, 2])
def test_round_trip(tmp_path, version):
    system = mooring(tmp_path, V1 if version == 1 else V2)
    path = write_moordyn(system, tmp_path / "again.dat", version=version)
    again = moordyn_mooring(read_moordyn(path))
    equal(again, system)
    for name in DYNAMICS:
        want = getattr(system.dynamics, name)
        np.testing.assert_allclose(getattr(again.dynamics, name), want, err_msg=name)


def test_map_to_moordyn_keeps_the_system(tmp_path):
    system = map_sample(tmp_path)
    values = {n: getattr(system, n) for n in system.__dataclass_fields__}
    plain = MooringSystem(**(values | {"seabed_friction": np.full(6, 0.3), "point_force": None}))
    path = write_moordyn(plain, tmp_path / "md.dat")
    equal(moordyn_mooring(read_moordyn(path), depth=WATER["depth"]), plain)


def test_what_a_version_cannot_say(tmp_path):
    system = map_sample(tmp_path)
    with pytest.raises(ModelError, match="friction"):
        write_moordyn(system, tmp_path / "a.dat")
    values = {n: getattr(system, n) for n in system.__dataclass_fields__}
    with pytest.raises(ModelError, match="forces"):
        write_moordyn(
            MooringSystem(**(values | {"seabed_friction": np.zeros(6)})), tmp_path / "a.dat"
        )
    with pytest.raises(ModelError, match="friction"):
        write_moordyn(
            MooringSystem(**(values | {"seabed_friction": np.ones(6)})),
            tmp_path / "a.dat",
            version=1,
        )
    with pytest.raises(ModelError, match="versions 1 and 2"):
        write_moordyn(system, tmp_path / "a.dat", version=3)


@pytest.mark.reference("formats")
def test_real_files():
    folder = SHARED / "formats/moordyn"
    system = moordyn_mooring(read_moordyn(folder / "nautilus_moordyn_v1.dat"), depth=130.0)
    tension = mooring_state(system, np.zeros(6)).fairlead_tension
    assert np.ptp(tension) < 1e-6 * tension.mean()  # four equal lines on a square
    semi_taut = read_moordyn(folder / "semi_taut_v2.dat")
    # Line 7 of the file gives the rope a static and a dynamic stiffness, 1.424e8|1.586e8 N.
    assert moordyn_mooring(semi_taut).axial_stiffness.tolist() == [2.058e9, 1.424e8] * 3
    assert moordyn_mooring(semi_taut).dynamics.dynamic_stiffness.tolist() == [0, 1.586e8] * 3
    with pytest.raises(FormatError, match="one turbine"):
        moordyn_mooring(read_moordyn(folder / "shared_mooring.dat"))


@pytest.mark.parametrize(("water", "moves"), [("", False), ("SEASTATE  WaterKin  - waves\n", True)])
def test_dynamics_of_lines(tmp_path, water, moves):
    """A negative damping is a ratio to that of the segments, length times sqrt(EA m)."""
    text = (case_folder("oc4_deepcwind") / "input" / "MoorDyn.dat").read_text(encoding="utf-8")
    path = tmp_path / "moordyn.dat"
    path.write_text(text.replace("0.002    dtM", f"{water}0.002    dtM"), encoding="utf-8")
    found = moordyn_mooring(read_moordyn(path), depth=200.0).dynamics
    assert found.in_waves == moves
    values = [getattr(found, name)[1] for name in DYNAMICS]
    assert values[:4] + values[5:] == [1.6, 0.1, 1.0] + [0.0] * 5
    assert values[4] == pytest.approx(0.8 * 835.35 / 30 * np.sqrt(7.536e8 * 113.35))


def test_bending_stiffness(tmp_path):
    """It moves with the line. On the mean shape it acts over (EI / w)^(1/3), w the weight in water:
    13 m for 27 kN m² and 12 N/m.
    """
    path = tmp_path / "md.dat"
    rope = "rope      0.2   30      1.0e8   -1.0      "
    path.write_text(V2.replace(rope + "0.0", "rope  0.2  33.425  1.0e8  -1.0  2.7e4"))
    file = read_moordyn(path)
    assert not omitted(path)["EI"].minor
    assert moordyn_mooring(file, depth=200.0).dynamics.bending_stiffness.max() == 2.7e4
