"""From a hull's dimensions to a study, against the published platforms."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.operating_point import solve_operating_points
from fowtio.design.bem.quick import quick_coefficients
from fowtio.design.floater.from_hull import new_study
from fowtio.design.floater.report import write_examples
from fowtio.design.floater.turbine import TURBINES as TURBINE_NAMES
from fowtio.design.floater.turbine import read_turbine
from fowtio.design.hull.file import read_hull
from fowtio.errors import CaseError, ModelError
from fowtio.formats.deck.deck import read_deck
from fowtio.formats.deck.hydro import deck_hydro
from fowtio.formats.openfast.rotor_table import read_rotor_table
from fowtio.resources import case_folder
from fowtio.results.checks import operating_point_alerts
from fowtio.results.scene.of_model import model_scene
from fowtio.results.scene.panels import normals
from fowtio.study.building.operating_points import assemble_study, check_study
from fowtio_model.hydro.coefficients import excitation_at, radiation_at
from fowtio_model.sizing.lines import state_under_thrust
from fowtio_model.sizing.station_keeping import DYNAMICS, catenary_mooring
from fowtio_model.turbine.aero.performance import rotor_derivatives, rotor_performance
from fowtio_model.values import differences, fingerprint

pytestmark = pytest.mark.extended

DEPTHS = {"spar": 320.0, "semi": 200.0, "semi_pontoons": 200.0, "barge": 150.0, "tlp": 200.0}
TURBINES = {"semi_pontoons": "iea15mw"}


@pytest.fixture(scope="module")
def made(tmp_path_factory):
    """The studies of the examples, whose dimensions are those of published platforms."""
    folder = tmp_path_factory.mktemp("new")
    write_examples(folder)
    return {
        kind: new_study(
            folder / f"{kind}.toml",
            folder / kind,
            depth=depth,
            turbine=TURBINES.get(kind, "nrel5mw"),
            tune=False,
        )
        for kind, depth in DEPTHS.items()
    }


@pytest.mark.parametrize(
    ("kind", "mass", "centre", "inertia"),
    [  # kg, m, kg m2: NREL/TP-500-47535, -5000-60601, -5000-76773, -500-41958, SR-500-45891
        ("spar", 7.466e6, -89.92, 4.229e9),
        ("semi", 1.3473e7, -13.46, 6.827e9),
        ("semi_pontoons", 1.7839e7, -14.94, 1.251e10),
        ("barge", 5.452e6, -0.28, 7.269e8),
        ("tlp", 8.6e6, -40.61, 5.716e8),
    ],
)
def test_ballast_reproduces_the_published_platforms(made, kind, mass, centre, inertia):
    """The mass follows from the draft; the reports do not say where within the hull it lies."""
    platform = made[kind].platform
    draft = platform.hull.draft
    assert platform.body.mass == pytest.approx(mass, rel=0.03)  # pull of our lines, not theirs
    assert platform.body.centre[2] == pytest.approx(centre, abs=0.05 * draft + 1.5)
    assert platform.body.inertia[1, 1] == pytest.approx(inertia, rel=0.2)


@pytest.mark.parametrize(
    ("kind", "mode", "period", "tolerance"),
    [  # as reported in the READMEs of the reference studies
        ("spar", "heave", 31.0, 0.03),
        ("spar", "pitch", 29.4, 0.06),  # inertia, see above
        ("semi", "heave", 17.5, 0.03),
        ("semi", "pitch", 26.8, 0.1),  # the reported one is in waves and wind, 25.6 s at rest
        ("semi_pontoons", "heave", 20.4, 0.05),  # pontoons by Morison's equation
        ("semi_pontoons", "pitch", 27.8, 0.06),
        ("barge", "heave", 7.8, 0.1),  # quick coefficients of a wide hull
        ("barge", "pitch", 11.9, 0.05),
        ("tlp", "surge", 60.6, 0.05),
        ("tlp", "pitch", 4.5, 0.12),  # other tendons
    ],
)
def test_natural_periods_are_those_reported(made, kind, mode, period, tolerance):
    model = assemble_study(fowtio.load(made[kind].study), speeds=(0.0,))
    assert not [a for a in operating_point_alerts(model) if a.severity == "error"]
    modes = model.points[0].modes
    found = 2 * np.pi / modes.frequency[modes.names.index(mode)]
    assert found == pytest.approx(period, rel=tolerance)


@pytest.mark.parametrize("kind", DEPTHS)
@pytest.mark.slow
def test_the_deck_gives_the_periods_and_statistics_of_its_model(made, kind):
    """The files have at least six digits, and the drag is iterated to 1e-4."""
    models = made[kind].model(), fowtio.build(made[kind].study)
    sea = fowtio.SeaState(significant_height=4.0, peak_period=9.0, heading=np.radians(30.0))
    case = fowtio.LoadCase(name="waves", wind_speed=0.0, turbulence=None, sea=sea)
    direct, read = (fowtio.analyse(model, [case], fowtio.Settings())[0] for model in models)
    assert read.point.modes.names == direct.point.modes.names
    assert read.point.modes.frequency == pytest.approx(direct.point.modes.frequency, rel=1e-4)
    assert read.statistics.names == direct.statistics.names
    assert read.statistics.std == pytest.approx(direct.statistics.std, rel=1e-3)
    size = np.abs(direct.statistics.mean) + direct.statistics.std
    assert (np.abs(read.statistics.mean - direct.statistics.mean) <= 1e-3 * size).all()


@pytest.mark.slow
@pytest.mark.parametrize("name", TURBINE_NAMES)
def test_the_deck_has_the_turbine_of_its_model(tmp_path, name):
    """`read_turbine` reads single files, and assumes what the rest of an exported deck says."""
    write_examples(tmp_path)
    new = new_study(
        tmp_path / "semi_pontoons.toml", tmp_path / "study", turbine=name, depth=200.0, tune=False
    )
    direct, read = new.model(), fowtio.build(new.study)
    parts = ("nacelle", "rotor", "blade", "drivetrain", "yaw_bearing", "aerodynamics", "dampers")
    conditions = ("dofs", "standstill", "locked_offset", "air_density", "shear", "options")
    for part in (*parts, *conditions):
        assert differences(getattr(direct, part), getattr(read, part), part) == []
    assert read.tower.modes == pytest.approx(direct.tower.modes, abs=1e-9)
    # Only the paths of the copied files differ.
    assert differences(*direct.turbines, *read.turbines) == ["table.source"]
    controller = replace(read.controller, source=direct.controller.source)
    assert fingerprint(controller) == fingerprint(direct.controller)


@pytest.mark.slow
def test_check_has_the_turbine_in_operation_as_it_runs(made):
    """In the turbulence of the states; the new study also has a storm of 40 m/s, where it is
    parked.
    """
    states = fowtio.load(made["semi"].study).cases
    model = check_study(made["semi"].study)
    assert model.at(40.0).operation.parked
    assert {s.operation for s in states} == {p.operation for p in model.points}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("hull", "deck", "columns"),
    [("oc3_spar", "oc3_spar/input/oc3.fst", 1), ("oc4_bem", "oc4_deepcwind/input/oc4.fst", 4)],
)
def test_quick_coefficients_against_the_boundary_element_method(hull, deck, columns):
    """Errors over the largest value, up to waves of 9 s: those of coarse panels for one column.

    Several columns reflect waves towards each other, which is left out and matters most beyond.
    This tests the panel method. With the braces, the heave damping errs more.
    """
    file = read_hull(case_folder(hull) / "hull.toml")
    upright = tuple(m for m in file.hull.members if m.upright)
    quick = quick_coefficients(replace(file.hull, members=upright), **file.water)
    solved = deck_hydro(read_deck(case_folder("") / deck))
    omega = np.linspace(0.1, 0.7, 13)
    for ours, theirs in zip(radiation_at(quick, omega), radiation_at(solved, omega), strict=True):
        scale = np.abs(theirs).max(axis=0)
        for k in (0, 2, 4):
            gap = np.abs(ours[:, k, k] - theirs[:, k, k]).max() / scale[k, k]
            assert gap < (0.05 if columns == 1 else 0.12)
    ours, theirs = (excitation_at(h, omega, 0.0)[:, [0, 2, 4]] for h in (quick, solved))
    gap = np.abs(ours - theirs).max(axis=0) / np.abs(theirs).max(axis=0)
    assert gap.max() < (0.05 if columns == 1 else 0.12)


@pytest.mark.parametrize(
    (
        "name",
        "pitch",
    ),  # NREL/TP-500-38060, table 7-1; the others: operating points of the definitions
    [("nrel5mw", 23.47), ("dtu10mw", 22.67), ("iea15mw", 22.57), ("iea22mw", 23.66)],
)
def test_turbines_pitch_as_published(name, pitch):
    """At 25 m/s; blades are rigid here."""
    assert np.degrees(read_turbine(name).schedule.pitch[-1]) == pytest.approx(pitch, rel=0.03)


@pytest.mark.parametrize(
    ("name", "ratio", "pitch", "power"),
    [  # tables that come with the definitions, by WISDEM's blade-element code
        ("iea15mw", 6.0, 5.0, 0.3109),
        ("iea15mw", 6.0, 10.0, 0.2085),
        ("iea22mw", 9.0, 0.0, 0.474),
        ("iea22mw", 9.0, 5.0, 0.422),
    ],
)
def test_rotors_are_those_of_another_code(name, ratio, pitch, power):
    table = read_rotor_table(case_folder(name) / "input" / "rotor.txt")
    rotor = rotor_performance(table, 1.0, 1.0)
    ours = ratio * rotor.torque_spline.ev(ratio, np.radians(pitch))
    assert ours == pytest.approx(power, rel=0.02)  # loss at the tip, fewer aerofoils


@pytest.mark.parametrize(
    ("wind", "speed", "pitch", "thrust"),  # OpenFAST 5.0 with rigid blades, kN
    [(8.0, 6.318, 0.0, 766.4), (11.0, 8.712, 0.0, 1451.7), (18.0, 9.597, 15.9, 646.7)],
)
def test_thrust_of_the_dtu_turbine_is_that_of_openfast(wind, speed, pitch, thrust):
    table = read_rotor_table(case_folder("dtu10mw") / "input" / "rotor.txt")
    rotor = rotor_performance(table, 89.2, 1.225)
    found = rotor_derivatives(rotor, wind, speed * np.pi / 30, np.radians(pitch)).thrust
    assert found / 1e3 == pytest.approx(thrust, rel=0.01)  # interpolation in the table


@pytest.mark.parametrize(("depth", "load"), [(60.0, 1e6), (200.0, 1e6), (320.0, 3e6)])
def test_proposed_chains_hold_the_load(depth, load):
    angle = np.radians([180.0, 60.0, -60.0])
    fairleads = np.column_stack([30 * np.cos(angle), 30 * np.sin(angle), np.full(3, -14.0)])
    found = catenary_mooring(fairleads, load, depth=depth, offset=0.06 * depth)
    assert found.offset == pytest.approx(0.06 * depth, rel=1e-3)
    hard = state_under_thrust(found.mooring, DYNAMICS * load)
    assert hard.fairlead_tension.max() < found.breaking_load / 1.6
    assert hard.anchor_vertical.max() < 1e-3 * load  # rounding of a line that rests


SLIM = (
    'kind = "spar"\nprofile = [[5.0, 0.0], [5.0, -4.0], [9.0, -12.0], [9.0, -100.0]]\n'
    "[mooring]\nfairlead_depth = 50.0\n"
)


def test_close_modes_of_a_spar_in_operation_are_all_found(made):
    """Heave, roll and pitch lie within 6 %, so the search for one mode can end at another root."""
    model = fowtio.build(made["spar"].study)
    case = next(case for case in model.source.load_cases if case.name == "below_rated")
    (point,) = solve_operating_points(model, [case], fowtio.Settings())
    index = [point.modes.names.index(name) for name in ("heave", "roll", "pitch")]
    # The added mass of a slender spar hardly depends on the frequency.
    assert point.modes.frequency[index] == pytest.approx(
        point.modes.frequency_infinite[index], rel=0.02
    )
    assert (point.modes.damping_ratio[index] > 0).all()


@pytest.mark.slow
def test_legs_of_a_spar_keep_roll_stable_in_wind(tmp_path):
    """By the model of `fowtio run`, with another rotor (blades) than the legs are sized by.

    With legs of 100 m its damping of roll is -0.6 %.
    """
    file = tmp_path / "slim.toml"
    file.write_text(SLIM)
    new = new_study(file, tmp_path / "study", turbine="iea15mw", depth=280.0, tune=False)
    modes = assemble_study(fowtio.load(new.study), speeds=(10.5,)).points[0].modes
    assert modes.damping_ratio[modes.names.index("roll")] > 0
    file.write_text(SLIM + "delta = 100.0")
    short = new_study(file, tmp_path / "short", turbine="iea15mw", depth=280.0, tune=False)
    (note,) = set(short.notes) - set(new.notes)
    assert f"unstable with legs (delta) of 100 m; {new.legs:g} m suffice" in note


def test_rectangular_pontoons_are_drawn_with_their_flat_tops(made):
    """The example's pontoons are 12.5 m wide and 7 m high, and span 40.5 m at a draft of 20 m."""
    panels = model_scene(fowtio.build(made["semi_pontoons"].study)).shape.panels
    areas = normals(panels[np.isclose(panels[..., 2], -13.0).all(axis=1)])[:, 2]
    assert areas.sum() == pytest.approx(3 * 12.5 * 40.5)


def test_errors_of_a_hull_file_are_reported_together(tmp_path):
    file = tmp_path / "hull.toml"
    file.write_text(
        'kind = "spar"\nprofile = [[3.0, 0.0], [3.0, -80.0]]\n\n[platform]\nwall = -1\n\n'
        "[mooring]\nlines = 2\nchain = 3\n"
    )
    with pytest.raises(CaseError) as error:
        new_study(file, tmp_path / "study")
    lines = [problem.line for problem in error.value.problems]
    assert sorted(lines) == [5, 8, 9]


@pytest.mark.parametrize(
    ("table", "words"),
    [("[moorings]", "did you mean mooring?"), ("[[platform]]", "platform is a table; write")],
)
def test_wrong_tables_of_a_hull_file_are_named(tmp_path, table, words):
    file = tmp_path / "hull.toml"
    file.write_text(f'kind = "spar"\nprofile = [[3.0, 0.0], [3.0, -80.0]]\n{table}\nwall = 1\n')
    with pytest.raises(CaseError, match=words) as error:
        read_hull(file)
    assert error.value.problems[0].line == 3


@pytest.mark.parametrize(
    ("change", "words"),
    [
        ({"depth": 100.0}, "below the keel"),
        ({"turbine": "nrel7mw"}, "no turbine"),
        ({"platform": "wall = 0.5"}, "exceed the displacement"),
        ({"platform": "ballast_density = 500.0"}, "do not fit"),
    ],
)
def test_what_cannot_float_is_refused_with_the_reason(tmp_path, change, words):
    platform = change.pop("platform", "")
    file = tmp_path / "hull.toml"
    file.write_text(f'kind = "spar"\nprofile = [[4.0, 0.0], [4.0, -100.0]]\n[platform]\n{platform}')
    with pytest.raises(ModelError, match=words):
        new_study(file, tmp_path / "study", **change)
    assert not (tmp_path / "study").exists()


@pytest.mark.slow
def test_capytaine_and_the_quick_coefficients_agree_on_a_slender_spar(tmp_path):
    """The long-wave approximation holds for it; a circle of 16 panels lacks 2.5 % of its area."""
    hull = 'kind = "spar"\ndiameter = 9.4\ndraft = 120\n[bem]\nfrequency_count = 6\n'
    (tmp_path / "hull.toml").write_text(f"{hull}headings = [0, 90]\npanel_size = 5\naround = 16\n")
    periods = {}
    for source in ("quick", "bem"):
        options = {"depth": 320.0, "coefficients": source, "jobs": 1, "tune": False}
        made = new_study(tmp_path / "hull.toml", tmp_path / source, **options)
        periods[source] = fowtio.build(made.study).modes().to_pandas().period
    for mode in ("surge", "heave", "pitch"):
        assert periods["bem"][mode] == pytest.approx(periods["quick"][mode], rel=0.025), mode
