"""The elastic hull from its files to the results of every command, against OpenFAST."""

import shutil
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.wind import wind_grid
from fowtio.errors import CaseError, FormatError
from fowtio.export.fmu.build_tables import nominal_wind
from fowtio.formats.deck.hydro import deck_bodies, deck_hydro
from fowtio.formats.openfast.edit import set_values
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.force import Force, NonlinearForce
from fowtio_model.hydro.coefficients import excitation_at
from fowtio_model.turbine.structure.elastic_base import ResidualOnHull, TowerBase, TurbineOnHull
from tests.support import ROOT, SEARCHES, deck_builder, potential_cases
from tests.support.models import shared_model
from validation.scripts import elastic_hull
from validation.scripts.elastic_hull import CASE, DECK, GOVERNING

STUDY = CASE / "oc4_elastic.fowt"


@pytest.fixture(scope="module")
def model():
    return fowtio.build(DECK)


def stiffened(model, factor=1e4):
    """Return the model with stiffer members."""
    frame = model.hull.frame
    beams = tuple(
        replace(b, sections=tuple(replace(s, rigidity=factor * s.rigidity) for s in b.sections))
        for b in frame.beams
    )
    return replace(model, hull=replace(model.hull, frame=replace(frame, beams=beams)))


def changed_deck(folder, name, change):
    """Copy the deck, change the text of one file, and return the primary file."""
    shutil.copytree(DECK.parent, folder / "input")
    path = folder / "input" / name
    path.write_text(change(path.read_text()))
    return folder / "input" / DECK.name


def with_options(study, **options):
    return replace(study, options=replace(study.options, **options))


def assert_same_statistics(one, other, tolerance):
    """Compare the channels that are not zero by symmetry."""
    for name, unit, std in zip(one.names, one.units, one.std, strict=True):
        if std > 1e-3 * one.std[np.array(one.units) == unit].max():
            assert other[name].std == pytest.approx(std, rel=tolerance), name
            assert other[name].mean == pytest.approx(one[name].mean, abs=tolerance * std), name


@pytest.mark.slow
def test_tower_and_hull_modes_are_those_of_openfast():
    """Within 2 %; a rigid hull gives the tower 13 % more."""
    table = elastic_hull.modes()
    assert list(table.index[2:]) == [f"hull{k}" for k in range(1, 7)]
    assert table["error [%]"].abs().max() < 2
    damping = table["damping, fowtio [%]"] / table["damping, OpenFAST [%]"]
    assert damping[2:].to_numpy() == pytest.approx(1, abs=0.02)


@pytest.mark.extended
def test_loads_in_the_waves_of_a_record_are_those_of_openfast():
    """σ within 10 %. The tower, with 0.5 % of damping, lowers the correlation of its loads."""
    table = elastic_hull.waves()
    assert {"TwrBsMyt", *GOVERNING} < set(table.index)
    assert table["error [%]"].abs().max() < 10
    assert table["correlation"].min() > 0.9


@pytest.mark.slow
def test_mean_loads_under_a_heeling_moment_are_those_of_openfast(tmp_path):
    """Means of 102 s of OpenFAST 5.0.0 in still water, weighted by a Hann window.

    With NDiv 4, SubDyn's element loads lack the weight of half an element: 5 % in these members.
    """
    values = {"NacCMxn": "25", "NacYIner": "1.6e8"}
    deck = changed_deck(tmp_path, "ElastoDyn.dat", lambda text: set_values(text, values))
    found = fowtio.analyse(fowtio.build(deck))[0].statistics
    openfast = {"M1N1MKye": 6.956e7, "M2N1FKze": 1.907e6, "M2N1MKxe": -2.140e6}
    openfast |= {"M3N1FKze": -7.791e5, "M4N1FKze": -2.051e6, "M6N1MKxe": 7.816e5}
    assert {name: found[name].mean for name in openfast} == pytest.approx(openfast, rel=0.05)


@pytest.mark.slow
def test_a_very_stiff_frame_gives_the_rigid_results(model):
    rigid = fowtio.build(with_options(model.source.study, hull_modes=0))
    assert rigid.hull is None
    one, other = (fowtio.analyse(each)[0] for each in (rigid, stiffened(model)))
    assert other.point.modes.frequency[:8] == pytest.approx(one.point.modes.frequency, rel=1e-3)
    assert_same_statistics(one.statistics, other.statistics, 0.005)


@pytest.mark.slow
def test_a_tower_damper_acts_on_a_very_stiff_frame_as_on_a_rigid_hull(tmp_path):
    """The damper of 20 t is tuned to the tower's mode."""
    deck = shutil.copytree(DECK.parent, tmp_path / "input") / DECK.name
    damper = deck_builder.damper_text(
        free="x", place=(0.0, 0.0, 70.0), masses=(2e4, 0.0, 0.0), stiffness=1.4e5, damping=1e4
    )
    deck_builder.add_control(deck, tower={"tmd.dat": damper})
    elastic = fowtio.build(deck)
    rigid = fowtio.build(with_options(elastic.source.study, hull_modes=0))
    one, other = (fowtio.analyse(each)[0] for each in (rigid, stiffened(elastic)))
    assert {"damper1_x", "hull1"} <= set(other.point.system.dofs)
    assert other.point.modes.frequency[:9] == pytest.approx(one.point.modes.frequency, rel=1e-3)
    assert_same_statistics(one.statistics, other.statistics, 0.005)


@pytest.mark.extended
def test_a_hull_mode_that_only_tilts_the_tower_base_has_the_unsteady_loads_of_pitch():
    model = shared_model(ROOT / "validation/scorecard/semi_15mw/study.fowt")
    turbine = model.modes(16.0).point.system.linear_turbine
    on_hull = TurbineOnHull(turbine, TowerBase(modes=("hull1",), motion=np.eye(6)[:, [4]]))
    pitch, mode = (on_hull.dofs.index(name) for name in ("pitch", "hull1"))
    omega = np.array([0.3, 2.0])
    lag, wind_lag = on_hull.lag(omega), on_hull.wind_lag(omega)
    assert np.all(lag[:, pitch, pitch] != 0)
    np.testing.assert_allclose(lag[:, pitch, :mode], turbine.lag(omega)[:, pitch])
    np.testing.assert_allclose(lag[..., mode], lag[..., pitch])
    np.testing.assert_allclose(lag[:, mode], lag[:, pitch])
    np.testing.assert_allclose(wind_lag[:, mode], turbine.wind_lag(omega)[:, pitch])

    wind = nominal_wind(model, 16.0)
    turbulent = on_hull.in_turbulence(wind, wind_grid(model, model.settings))
    assert (turbulent.dofs, turbulent.turbulence) == (on_hull.dofs, wind)


def test_a_nonlinear_force_on_the_tower_base_does_its_work_in_the_hull_modes():
    class CubicSpring(Force, NonlinearForce):
        name, dofs = "spring", PLATFORM_DOFS

        def change_at(self, instants, position, velocity):
            return -(position**3)

    # The mode tilts the tower base by 0.5 rad, which adds to a pitch of 0.1 rad.
    on_hull = ResidualOnHull(CubicSpring(), TowerBase(("hull1",), 0.5 * np.eye(6)[:, [4]]))
    position = np.array([[0, 0, 0, 0, 0.1, 0, 0.2]])
    (change,) = on_hull.change_at(np.zeros(1, int), position, 0 * position)
    assert change == pytest.approx([0, 0, 0, 0, -(0.2**3), 0, -0.5 * 0.2**3])


@pytest.fixture(scope="module")
def spar(tmp_path_factory):
    """The study of a hull file, with the frame of its members."""
    folder = tmp_path_factory.mktemp("spar") / "study"
    made = fowtio.new_study(SEARCHES / "spar_15mw.toml", folder, turbine="iea15mw", tune=False)
    study = replace(fowtio.load(made.study), hull=folder / "hull.toml")
    return fowtio.build(with_options(study, hull_modes=15, member_loads=(1,)))


@pytest.mark.slow
def test_a_stiff_frame_of_a_hull_file_gives_the_rigid_results_in_operation(spar):
    """With controller, turbulence and potential flow, in the frequency domain and in time."""
    models = replace(spar, hull=None), stiffened(spar)
    case = next(case for case in spar.source.load_cases if case.name == "rated")
    rigid, stiff = (fowtio.analyse(each, [case])[0].statistics for each in models)
    assert_same_statistics(rigid, stiff, 0.005)
    rigid, stiff = (fowtio.simulate(each, case, duration=300.0) for each in models)
    for name in ("PtfmPitch", "TwrBsMyt", "RotSpeed"):
        expected = rigid.data[:, rigid.names.index(name)]
        own = stiff.data[:, stiff.names.index(name)]
        assert own.std() == pytest.approx(expected.std(), rel=0.005), name


@pytest.mark.slow
def test_the_top_of_a_spar_carries_the_loads_of_the_tower_base(spar):
    """Nothing but an end plate lies between them, whatever wind and controller do."""
    case = next(case for case in spar.source.load_cases if case.name == "rated")
    result = fowtio.analyse(spar, [case])[0]
    found = result.statistics
    assert spar.hull_loads.modes.weight.sum() == pytest.approx(spar.platform.mass * spar.gravity)
    for section, base in (("M1J2MKye", "TwrBsMyt"), ("M1J2FKxe", "TwrBsFxt")):
        assert found[section].mean == pytest.approx(found[base].mean, rel=0.02), section
        assert found[section].std == pytest.approx(found[base].std, rel=0.02), section


@pytest.mark.parametrize("name", ["coupled", "computed_at_the_origin", "yawed_first_order"])
def test_the_wave_loads_on_separate_bodies_add_up_to_those_on_the_hull(tmp_path, name):
    """Those on the hull are tested against hydrodyn_driver."""
    deck = fowtio.read_deck(potential_cases.write_deck(tmp_path, potential_cases.CASES[name]))
    bodies, whole = deck_bodies(deck), deck_hydro(deck)
    wave = whole.omega, np.radians(60.0)
    assert [tuple(body.anchor[:2]) for body in bodies] == [(12, -7), (-25, 16)]
    total = sum(excitation_at(body.hydro, *wave) for body in bodies)
    assert total == pytest.approx(excitation_at(whole, *wave), rel=1e-6)


@pytest.mark.extended
def test_a_frame_that_needs_a_spring_is_rigid_and_reported(tmp_path):
    def with_spring(text):
        return text.replace("22 6 21 1 1 3 0", "22 6 21 1 1 5 0").replace(
            "2 2 3 4 4 3 0", "2 21 3 4 4 1c 0"
        )

    results = fowtio.analyse(fowtio.build(changed_deck(tmp_path, "SubDyn.dat", with_spring)))
    assert results.model.hull is None
    assert {"rigid_hull", "not_modelled"} <= {alert.code for alert in results.alerts}


@pytest.mark.parametrize(
    ("old", "new", "words"),
    [
        ("1 2.1e11", "1 0", "line 94.*positive stiffness"),
        ("1.6 0.0175", "1.6 1.0", "line 101.*a wall that fits"),
        ("31 27 28", "28 27 28", "line 124.*each MemberID once"),
        ("\n3 -0.00000", "\n2 -0.00000", "line 32.*each JointID once"),
    ],
)
def test_an_impossible_frame_is_refused_with_its_line(tmp_path, old, new, words):
    deck = changed_deck(tmp_path, "SubDyn.dat", lambda text: text.replace(old, new))
    with pytest.raises(FormatError, match=words):
        fowtio.build(deck)


@pytest.mark.extended
def test_the_stress_of_a_tapered_member_is_that_at_its_joint(tmp_path):
    """The main column widens from 6.5 m by 30 mm, and bends fore-aft at its top."""
    deck = changed_deck(tmp_path, "SubDyn.dat", lambda t: t.replace("1 1 2 1 1 1c", "1 1 2 1 2 1c"))
    result = fowtio.analyse(fowtio.build(deck))[0]
    modulus = np.pi / 32 * (6.5**4 - 6.44**4) / 6.5
    by_hand = result.statistics["M1N1MKye"].std / modulus
    # The axial force adds up to 0.4 %.
    assert result.member_stresses["M1J1Stress1"].std == pytest.approx(by_hand, rel=0.005)


@pytest.mark.slow
def test_drag_with_a_filter_below_the_waves_gives_the_loads_of_plain_drag(model, tmp_path):
    def filtered(text):
        return text.replace(
            "0.67     1.00      0        0.00       1.00", "0.67 1.00 0 1e-4 0.5", 1
        )

    other = fowtio.build(changed_deck(tmp_path, "HydroDyn.dat", filtered))
    assert other.drag.cutoff.any()
    plain, other = (
        fowtio.analyse(each.with_value("options.drag_model", "relative"))[0].statistics
        for each in (model, other)
    )
    assert_same_statistics(plain, other, 0.005)


@pytest.mark.extended
def test_a_tension_leg_platform_keeps_its_mass_if_that_of_its_frame_differs():
    """The ballast of the hull file lies 2.6 m above that of the deck."""
    study = fowtio.load(CASE.parent / "mit_tlp" / "tlp.fowt")
    study = replace(study, hull=study.path.with_name("hull.toml"))
    tlp = fowtio.build(with_options(study, hull_modes=15))
    rigid, stiff = (
        fowtio.analyse(each, tlp.cases[:1]) for each in (replace(tlp, hull=None), stiffened(tlp))
    )
    assert "hull_loads" in {alert.code for alert in stiff.alerts}
    assert_same_statistics(rigid[0].statistics, stiff[0].statistics, 0.005)


@pytest.mark.parametrize(
    ("options", "words"),
    [
        ({"hull_modes": 3}, "HullModes is 3"),
        ({"member_loads": (2,)}, "2 is no beam"),
        ({"hull_modes": 0, "member_loads": (1,)}, "needs an elastic hull"),
    ],
)
def test_impossible_options_are_refused(model, options, words):
    with pytest.raises(CaseError, match=words):
        fowtio.build(with_options(model.source.study, **options))


@pytest.mark.slow
def test_the_verdict_has_the_stress_and_the_fatigue_of_the_members(cli, tmp_path):
    """The stress of the main column follows by hand from its section loads in waves along x."""
    study = with_options(fowtio.load(STUDY), member_loads=(1,))
    *mild, severe = study.cases
    cases = [*mild, replace(severe, sea=replace(severe.sea, heading=0.0))]
    settings = fowtio.FatigueSettings(member_concentration=2.0)
    life = fowtio.fatigue_study(study, cases=cases, settings=settings)
    column = next(check for check in life.members.checks if check.end.name == "M1J1")
    loads = life.loads.statistics.take(2)
    area, modulus = np.pi * 6.47 * 0.03, np.pi / 32 * (6.5**4 - 6.44**4) / 6.5
    by_hand = -loads["M1J1FKze"].mean / area + loads.largest[loads.index("M1J1MKye")] / modulus
    # The axial force varies by 1 % of this stress.
    assert column.stress == pytest.approx(1.35 * by_hand, rel=0.02)
    assert life.criteria["Member stress"].value == max(c.stress for c in life.members.checks)
    assert life.criteria["Member fatigue life"].value == min(c.life for c in life.members.checks)

    run = cli("loads", STUDY, "-o", tmp_path)
    page = (tmp_path / "loads.html").read_text()
    assert "no stress concentration" in " ".join(run.out.split())
    assert 'id="hull_modes"' in page
    assert 'id="member_utilisation"' in page


@pytest.mark.slow
def test_the_state_space_and_the_fmu_have_the_modes_and_the_section_loads(cli, model, tmp_path):
    """The check of the FMU compares its simulation with the frequency domain."""
    space = fowtio.state_space(model)
    hertz = np.abs(np.linalg.eigvals(space.A)) / (2 * np.pi)
    assert np.abs(hertz - 0.8046).min() < 0.005  # OpenFAST's first hull mode
    assert set(GOVERNING) < set(space.outputs)
    assert space.check.passed
    run = cli("fmu", DECK, "--check", "--details", "-o", tmp_path / "elastic.fmu")
    assert run.code == 0
    assert "M5N1FKze" in run.out
