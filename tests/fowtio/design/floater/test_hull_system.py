"""The 10 MW turbine's matrices, complete systems from the database, and the decks written from
them.
"""

import json

import numpy as np
import pytest

import fowtio
from fowtio.design.bem.database import bundled_path, read_database
from fowtio.design.bem.sources import database_coefficients
from fowtio.design.floater.deck_writer import write_study
from fowtio.design.floater.examples import start_study
from fowtio.design.floater.model import model_of
from fowtio.design.floater.turbine import (
    MATRICES,
    read_turbine,
    tabulated_turbine,
    ten_megawatt,
    ten_megawatt_floater,
    turbine_folder,
    turbine_mass,
)
from fowtio.errors import CaseError, FowtioError, ModelError
from fowtio.formats.deck.turbine.elastodyn import read_elastodyn
from fowtio.formats.openfast.edit import set_values
from fowtio.study.building.operating_points import assemble_study
from fowtio_model.conventions import PLATFORM_DOFS, STANDARD_GRAVITY, TOWER_FORE_AFT
from fowtio_model.environment.airy import wavenumber
from fowtio_model.hydro.database import interpolate
from fowtio_model.hydro.strip.drag import drag_members
from fowtio_model.sizing.families import oc4, semisubmersible
from fowtio_model.sizing.hull import morison_members
from fowtio_model.sizing.lines import LineType, length_for_stiffness
from fowtio_model.system.assemble import assemble, equilibrium, natural_modes
from fowtio_model.turbine.structure.contributions import (
    hydrostatic_contribution,
    platform_contribution,
    turbine_contribution,
)
from fowtio_model.turbine.structure.matrices import structural_matrices

pytestmark = pytest.mark.extended

# OC4's chain with twice its section, as the thrust is twice that of 5 MW
CHAIN = LineType(mass_per_length=226.7, diameter=0.1083, axial_stiffness=1.507e9)
# Studless chain of 0.102 m, which gives the mean offsets of table 32 of the thesis
TUSCANY_CHAIN = LineType(mass_per_length=207.0, diameter=0.1832, axial_stiffness=9.364e8)
WIRE = LineType(mass_per_length=76.5, diameter=0.1215, axial_stiffness=1.353e9)  # its table 22
OPTIMA = {  # diameter, radius and draft; anchor radius; line length; water depth
    "table31": ((20.0, 45.0, 31.5), 840.0, 825.0, 200.0, TUSCANY_CHAIN),
    "table34": ((14.5, 44.5, 24.0), 850.0, 845.0, 200.0, TUSCANY_CHAIN),
    "table38": ((14.0, 45.0, 24.5), 810.0, 850.0, 370.0, WIRE),
}


@pytest.fixture(scope="module")
def database():
    return read_database()


def design(diameter=17.0):
    hull = semisubmersible(diameter=diameter, radius=40.0, draft=26.0)
    return ten_megawatt_floater(hull, 837.6, 835.0, line=CHAIN, depth=200.0)


def upscaled_semi():
    """OC4 for 10 MW, with OC4's anchor radius and surge stiffness."""
    hull = oc4(2.0, central_diameter=8.3)
    length = length_for_stiffness(hull.fairleads, 837.6, 7.08e4, line=CHAIN, depth=200.0)
    return ten_megawatt_floater(hull, 837.6, float(length), line=CHAIN, depth=200.0)


def optimum(name):
    size, anchor_radius, length, depth, line = OPTIMA[name]
    hull = semisubmersible(*size)
    return ten_megawatt_floater(hull, anchor_radius, length, line=line, depth=depth)


def write_semi(semi, folder, hydro, wind_speeds=(11.4, 25.0)):
    sea = {"spectrum": "jonswap", "significant_height": 4.0, "peak_period": 9.0}
    cases = [{"name": f"U{u:g}", "wind_speed": u, "turbulence": "B", **sea} for u in wind_speeds]
    model = model_of(semi, hydro, tabulated_turbine(STANDARD_GRAVITY))
    values = {"turbine": turbine_folder() / MATRICES, "dofs": "7", "cases": cases}
    study = folder / "semi.fowt"
    turbine = read_turbine("dtu10mw")
    write_study(model, semi.hull, turbine, study, title="a test", hull_text="", values=values)
    return study


def semi_hydro(semi, database=None):
    return database_coefficients(semi.hull, depth=semi.mooring.depth, database=database)


def semi_system(semi, wind_speed, hydro=None):
    """The assembled model of a semisubmersible with the 10 MW turbine, without a deck."""
    turbine, hydro = ten_megawatt(wind_speed), hydro or semi_hydro(semi)
    parts = [
        turbine_contribution(turbine),
        platform_contribution(semi.body, STANDARD_GRAVITY, "parametric hull"),
        hydrostatic_contribution(hydro, "parametric hull"),
    ]
    dofs = (*PLATFORM_DOFS, TOWER_FORE_AFT)
    return assemble(
        dofs,
        turbine,
        parts,
        hydro,
        drag_members(morison_members(semi.hull.members), 1025.0),
        semi.mooring,
    )


def test_thrust_follows_the_tabulated_operating_points():
    table = json.loads((turbine_folder() / MATRICES).read_text(encoding="utf-8"))
    points = [p for p in table["operating_points"] if p["wind_speed"] > 0]
    assert [p["wind_speed"] for p in points] == list(range(4, 26))
    for p in points:
        # the thesis's FAST 7 with other induction models: 1.1 % to 12 m/s, growing to 7 % at cut-
        # out
        limit = 0.011 if p["wind_speed"] <= 12 else 0.075
        assert p["rotor_thrust_kN"] == pytest.approx(p["thrust_table_kN"], rel=limit)


def test_parked_matrices_equal_those_of_the_structural_deck():
    # 17 and 20 nodes in the linearisation against 51 and 79 in the deck: 2e-4 of the largest
    elastodyn = read_elastodyn(turbine_folder() / "input" / "ElastoDyn.dat", STANDARD_GRAVITY)
    deck, table = structural_matrices(elastodyn.structure), ten_megawatt(0.0)
    for name in ("mass", "stiffness"):
        a, b = getattr(deck, name), getattr(table, name)
        scale = np.sqrt(np.abs(np.outer(np.diag(b), np.diag(b)))) + 1e-9
        rows = [0, 1, 2, 4, 6] if name == "mass" else [4, 6]
        assert np.abs((a - b)[np.ix_(rows, rows)] / scale[np.ix_(rows, rows)]).max() < 1e-3
    assert turbine_mass(table).mass == pytest.approx(turbine_mass(deck).mass, rel=2e-4)


def test_between_operating_points_matrices_lie_between():
    low, middle, high = (ten_megawatt(u) for u in (8.0, 8.5, 9.0))
    assert middle.damping == pytest.approx((low.damping + high.damping) / 2)
    assert middle.rotor_speed == pytest.approx((low.rotor_speed + high.rotor_speed) / 2)
    for speed in (3.0, 26.0):
        with pytest.raises(ModelError, match="has data at 0"):
            ten_megawatt(speed)


@pytest.mark.slow
def test_optima_of_the_source_have_their_mean_position():
    # at 11 m/s, tables 31, 34 and 38. Walls and ballast density are not in the source: 3 % of
    # pitch. The chain was chosen by table 32: 2 % of surge; the wire's weight in water follows from
    # a cylinder of its nominal diameter: 8 %
    for name, pitch, surge, within in (
        ("table31", 0.837, 19.87, 0.02),
        ("table34", 1.967, 21.39, 0.02),
        ("table38", 2.00, 20.26, 0.08),
    ):
        mean = equilibrium(semi_system(optimum(name), 11.0))
        assert np.degrees(mean.offset[4]) == pytest.approx(pitch, rel=0.03)
        assert mean.offset[0] == pytest.approx(surge, rel=within)


def test_upscaled_semi_has_oc4s_surge_stiffness():
    # what the line length was sought for
    assert upscaled_semi().at_rest.stiffness[0, 0] == pytest.approx(7.08e4, rel=1e-6)


@pytest.mark.slow
def test_a_written_study_is_the_same_system(tmp_path, database):
    semi = design()
    hydro = semi_hydro(semi, database=database)
    model = assemble_study(fowtio.load(write_semi(semi, tmp_path, hydro)), speeds=[0.0])
    ours = semi_system(semi, 0.0, hydro=hydro)
    mean = equilibrium(ours)
    modes, deck = natural_modes(ours, mean), model.at(0.0).modes
    # WAMIT's seven digits, the deck's six, and the turbine of the structural deck instead of its
    # linearisation: 0.3 %
    for name in ("surge", "heave", "pitch", "tower_fa1"):
        k, j = modes.names.index(name), deck.names.index(name)
        assert deck.frequency[j] == pytest.approx(modes.frequency[k], rel=3e-3), name
    assert model.at(0.0).system.drag.factor.sum() == pytest.approx(ours.drag.factor.sum(), rel=1e-3)


@pytest.mark.parametrize("speed", [11.4, 25.0])
def test_a_written_study_runs_in_wind(tmp_path, database, speed):
    semi = design()
    hydro = semi_hydro(semi, database=database)
    study = write_semi(semi, tmp_path / "study", hydro)
    case = fowtio.load(study)
    assert {s.wind_speed for s in case.cases} == {0.0, 11.4, 25.0}
    point = assemble_study(case, speeds=[speed]).at(speed)
    assert np.array_equal(point.turbine.damping, ten_megawatt(speed).damping)
    mean = equilibrium(semi_system(semi, speed, hydro=hydro))
    # the deck's digits (six) and its strips of other length: 1e-3 of surge and pitch
    for k in (0, 4):
        assert point.mean.offset[k] == pytest.approx(mean.offset[k], rel=1e-3)
    # thrust times its height over the restoring moment: pitch follows the thrust of table 27 (1.66
    # and 0.69 MN) within its nonlinearity
    assert np.degrees(point.mean.offset[4]) == pytest.approx(
        {11.4: 1.65, 25.0: 0.6}[speed], rel=0.2
    )


def test_wind_outside_the_turbines_table_is_refused(tmp_path, database):
    semi = design()
    hydro = semi_hydro(semi, database=database)
    study = write_semi(semi, tmp_path / "study", hydro, wind_speeds=(26.0, 2.0))
    with pytest.raises(CaseError, match=r"26 m/s(.|\n)*2 m/s"):
        fowtio.load(study)


@pytest.mark.slow
@pytest.mark.parametrize("name", ["oc3_spar", "iti_barge", "mit_tlp"])
def test_reference_studies_have_the_published_periods(tmp_path, name):
    case = fowtio.load(start_study(tmp_path / "study", name)[0])
    modes = assemble_study(case, speeds=[0.0]).at(0.0).modes
    periods = dict(zip(modes.names, 2 * np.pi / modes.frequency, strict=True))
    assert case.published
    for mode, published in case.published:
        # published for another tower and with the added mass of infinite frequency: up to 7 %
        assert periods[mode] == pytest.approx(published, rel=0.08), mode


@pytest.mark.ci_cases("semi_10mw", "table38")
@pytest.mark.parametrize("name", ["oc3_spar", "semi_10mw", "table38"])
def test_a_copied_study_has_the_files_that_it_shares_with_other_examples(tmp_path, name):
    study = start_study(tmp_path / "study", name)[0]
    assert "../" not in study.read_text()
    assert fowtio.build(study).can_operate


def test_a_study_needs_an_empty_folder_and_a_known_name(tmp_path):
    with pytest.raises(FowtioError, match="there are oc4, oc4_files, oc3_fast7, oc4_elastic"):
        start_study(tmp_path / "study", "oc5")
    (tmp_path / "file").write_text("")
    with pytest.raises(FowtioError, match="not empty"):
        start_study(tmp_path, "mit_tlp")


def test_coefficients_of_the_database_are_physical(database):
    hydro = semi_hydro(design(), database=database)
    scaled = hydro.radiation_damping / np.sqrt(
        np.outer(d := np.abs(hydro.radiation_damping[:, range(6), range(6)]).max(axis=0), d)
    )
    assert np.linalg.eigvalsh(scaled).min() > -1e-9
    assert np.array_equal(hydro.added_mass, np.swapaxes(hydro.added_mass, 1, 2))
    # long waves lift the waterplane: X3 -> C33 (columns alone: braces' share 0.1 %)
    assert hydro.excitation[6, 0, 2].real == pytest.approx(
        hydro.hydrostatic_stiffness[2, 2], rel=0.02
    )
    # the bottom matters to surge in long waves only: at 200 m and 0.05 rad/s, k is 4.4 times that
    # of deep water
    deep = interpolate(database, [17.0, 40.0, 26.0], hydro.omega, hydro.heading, depth=np.inf)
    head = np.argmin(np.abs(hydro.heading))
    ratio = np.abs(hydro.excitation[head, :, 0] / deep.excitation[0, head, :, 0])
    # e^{kz}-weighted over the hull, the shallow wave's k is 4.47 times the deep one's; diffraction
    # follows: 10 %
    assert ratio[np.argmin(np.abs(hydro.omega - 0.05))] == pytest.approx(4.47, rel=0.10)
    assert ratio[hydro.omega > 0.6] == pytest.approx(1.0, abs=2e-3)


@pytest.mark.parametrize("depth", [200.0, 300.0, 370.0, np.inf])
def test_long_waves_push_with_their_acceleration(database, depth):
    hull, omega = [16.0, 41.0, 24.0], np.array([0.05, 0.07])
    got = interpolate(database, hull, omega, depth=depth)
    volume = np.pi / 4 * (3 * (16.0**2 * 18.0 + 32.0**2 * 6.0) + 8.3**2 * 24.0)
    k = omega**2 / 9.80665 if np.isinf(depth) else wavenumber(omega, depth, 9.80665)
    push = (1025.0 * volume + got.added_mass[0, :, 0, 0]) * 9.80665 * k
    # G. I. Taylor's body in a uniform acceleration; waves decay over the draft and differ along the
    # hull by k r = 0.04 to 0.06 and k z = 0.02: 2 %. The coarse mesh alone errs by 3.5 % here
    assert np.abs(got.excitation[0, 0, :, 0]) == pytest.approx(push, rel=0.02)


def test_hulls_outside_the_family_are_sent_to_bem(database):
    semi = upscaled_semi()
    with pytest.raises(ModelError, match="solve this one with fowtio bem"):
        semi_hydro(semi, database=database)
    with pytest.raises(ModelError, match="diameter 13 m lies outside"):
        semi_hydro(design(diameter=13.0), database=database)


def test_values_are_replaced_by_name():
    text = '   12.5   PtfmMass    - mass\n"a b"   PotFile  - root\n'
    assert set_values(text, {"PtfmMass": "7", "PotFile": '"x"'}).split() == [
        "7",
        "PtfmMass",
        "-",
        "mass",
        '"x"',
        "PotFile",
        "-",
        "root",
    ]
    with pytest.raises(KeyError, match="Draft"):
        set_values(text, {"Draft": "1"})


def test_the_database_fits_the_package():
    assert bundled_path().stat().st_size < 10e6
