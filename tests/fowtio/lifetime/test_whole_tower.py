"""Fatigue and stress at every station of the tower, and the cycles that a designer takes away."""

import json
from dataclasses import replace

import fatpack
import numpy as np
import openpyxl
import pytest

import fowtio
from fowtio.alerts import ATTENTION, FAILED, PASSED
from fowtio.errors import CaseError, ModelError
from fowtio.lifetime.fatigue.tower import tower_stations
from fowtio.study.study_file import DESIGN_BASIS
from fowtio_model.loads.fatigue import TubeSection, stress_moments
from fowtio_model.loads.markov import markov_matrix
from fowtio_model.loads.periodic import Harmonics
from fowtio_model.loads.statistics import moment_statistics, stack, with_periodic, with_range_factor
from fowtio_model.loads.synthesis import range_factor
from fowtio_model.loads.tower_profile import equal_tube, evaluated_stations, interpolated_loads
from tests.support.models import shared_model
from validation.scripts import hawc2, tower_sections
from validation.tools.gaussian import gaussian_histories

STEP = 0.5  # of the tower's length; above it, the wall has half its thickness
HEIGHT = 10.0 + STEP * 77.6


def case(name, wind_speed, height, **values):
    sea = fowtio.SeaState(significant_height=height, peak_period=9.0, heading=0.3)
    return fowtio.LoadCase(name=name, wind_speed=wind_speed, turbulence="B", sea=sea, **values)


CASES = [
    case("low", 9.0, 1.5, hours=5766.0, safety=0.0),
    case("rated", 11.0, 2.5, hours=3000.0, safety=0.0),
    case("severe", 11.0, 7.0, safety=1.35, current=fowtio.Current()),
]


@pytest.fixture(scope="module")
def stepped(oc4_folder):
    """The lifetime of OC4 with a tube of 6 m whose wall steps from 40 to 16 mm."""
    model = shared_model(oc4_folder / "oc4.fowt")
    tubes = [TubeSection(diameter=6.0, thickness=wall) for wall in (0.04, 0.04, 0.016, 0.016)]
    stiffness = np.array([210e9 * tube.second_moment for tube in tubes])
    tower = replace(
        model.tower,
        station=np.array([0.0, STEP, STEP + 1e-5, 1.0]),
        mass_density=np.array([8500.0 * tube.area for tube in tubes]),
        stiffness_fa=stiffness,
        stiffness_ss=stiffness,
    )
    model = replace(model, tower=tower).with_value("options.extras.tower_sections", (HEIGHT,))
    return fowtio.fatigue_study(model, cases=CASES)


@pytest.mark.slow
def test_the_thin_side_of_a_step_governs(stepped):
    station = stepped.weakest_station
    assert stepped.criteria["Tower fatigue life"].where == "above the step at 48.8 m"
    assert stepped.criteria["Tower stress"].where == "above the step at 48.8 m"
    assert (station.section.diameter, station.section.thickness) == pytest.approx((6, 0.016), 1e-4)
    assert all(row.where for row in stepped.criteria.values() if row.value is not None)


@pytest.mark.slow
def test_the_stress_is_that_of_the_section_s_own_channels(stepped):
    """The 3 % are the error of interpolating the moment over the height."""
    severe = stepped.loads.statistics.take(2)
    moment, force, torsion = (
        abs(severe.largest[severe.index(f"Twr{load}@{HEIGHT:g}m")]) for load in ("Mxy", "Fz", "Mz")
    )
    area, modulus = np.pi * 5.984 * 0.016, np.pi / 32 * (6.0**4 - 5.968**4) / 6.0
    von_mises = np.hypot(moment / modulus + force / area, np.sqrt(3) * torsion / (2 * modulus))
    row = stepped.criteria["Tower stress"]
    assert (row.value, row.case) == (pytest.approx(1.35 * von_mises, rel=0.03), CASES[2])
    assert row.limit == pytest.approx(355e6 / 1.1, rel=0.03)  # the wall lies at a limit of EN 10025


@pytest.mark.slow
def test_the_stress_ranges_are_those_of_the_section_s_own_channels(stepped):
    """Curve B1 has the slope 4 of the channels' DELs. The 2 % are those of the interpolation."""
    stations = tower_stations(stepped.loads, replace(stepped.settings, detail="B1"))
    (damage,) = [s.damage for s in stations if s.label == "above the step at 48.8 m"]
    design = stepped.design
    moment_del = design.equivalent_range[design.channels.index(f"TwrMxy@{HEIGHT:g}m")]
    expected = moment_del * (25 * 8766 * 3600 / 1e7) ** 0.25 / stepped.section.modulus
    assert damage.equivalent_range.max() == pytest.approx(expected, rel=0.02)


@pytest.mark.parametrize(("margin", "result"), [(1.01, PASSED), (0.99, FAILED)])
@pytest.mark.slow
def test_the_stress_is_judged_against_the_given_strength(stepped, margin, result):
    settings = replace(stepped.settings, tower_strength=margin * stepped.weakest_station.stress)
    stations = tower_stations(stepped.loads, settings)
    row = replace(stepped, stations=stations).criteria["Tower stress"]
    assert row.utilisation == pytest.approx(1 / margin)
    assert replace(row, doubt="").result == result  # the study has no controller


@pytest.mark.slow
def test_a_tower_that_is_known_at_its_base_only_cannot_pass(stepped):
    lenient = replace(stepped.settings, design_factor=1e-3)
    found = replace(stepped, stations=stepped.stations[:1], settings=lenient)
    row = found.criteria["Tower fatigue life"]
    assert (row.result, row.doubt) == (ATTENTION, "base only")


@pytest.mark.parametrize(("quantity", "factor"), [("mass_density", 3.0), ("stiffness_ss", 0.5)])
@pytest.mark.slow
def test_a_tower_that_is_no_steel_tube_cannot_pass(stepped, quantity, factor):
    model = stepped.loads.model
    tower = replace(model.tower, **{quantity: factor * getattr(model.tower, quantity)})
    loads = replace(stepped.loads, model=replace(model, tower=tower), alerts=())
    found = replace(stepped, loads=loads, stations=tower_stations(loads, stepped.settings))
    assert found.criteria["Tower stress"].doubt == "not a steel tube"


@pytest.mark.slow
def test_a_given_base_sets_the_material_of_all_stations(stepped):
    """A base with half the wall has the same mass only if the material is twice as dense."""
    tower = stepped.loads.model.tower
    top = equal_tube(tower, 1.0, base=TubeSection(diameter=6.0, thickness=0.02))
    assert (top.diameter, top.thickness) == pytest.approx((6.0, 0.008), rel=0.005)  # thin walls


@pytest.mark.slow
def test_wide_gaps_between_stations_are_filled(stepped):
    stations = evaluated_stations(stepped.loads.model.tower)
    assert set(stepped.loads.model.tower.station) <= set(stations)
    assert np.diff(stations).max() <= 0.125


def test_the_interpolation_is_exact_for_a_uniform_load():
    def std(x):  # of independent top moment, top force and load per length
        return np.sqrt(1 + (8 * (1 - x)) ** 2 + (5 * (1 - x) ** 2) ** 2)

    known, wanted = np.array([0, 0.4, 0.7, 0.9, 1]), np.linspace(0, 1, 23)
    assert interpolated_loads(known, std(known), wanted) == pytest.approx(std(wanted))


@pytest.mark.parametrize("rows", [[0], [0, 1], [1, 2]])
@pytest.mark.slow
def test_the_markov_matrices_give_the_stated_dels(stepped, rows):
    loads = stepped.loads.take(lambda load_case: CASES.index(load_case) in rows)
    found = replace(stepped, loads=loads)
    assert {"TwrBsMyt", "YawBrMyp", "T[2]", "T_a[2]"} <= set(found.markov_matrices)
    for name, matrix in found.markov_matrices.items():
        dels = loads.statistics.equivalent_range[:, loads.statistics.index(name)]
        stated = np.average(dels**matrix.exponent, weights=loads.hours)
        counted = matrix.cycles.sum(axis=1) @ matrix.ranges**matrix.exponent
        assert counted / (25 * 3600 * loads.hours.sum()) == pytest.approx(stated, rel=1e-6)


@pytest.mark.parametrize("weight", [0.0, 1.0, 6.0])
def test_a_markov_matrix_is_that_of_a_rainflow_count(weight):
    """A blade's moment: slow turbulence, a resonance, and its weight at 1P.

    The matrix is scaled to the DEL of the exponent 10, so other exponents test its shape. Dirlik's
    ranges are known to be within a tenth for such spectra.
    """
    omega, duration, step = np.linspace(0.01, 8.0, 800), 20000.0, 0.1
    spectrum = 3 / (1 + (omega / 0.3) ** 2) + 0.3 * np.exp(-(((omega - 5) / 0.3) ** 2))
    periodic = Harmonics(fundamental=1.0, orders=np.array([1]), amplitude=np.array([[weight + 0j]]))
    moments = stress_moments(spectrum[None], omega)
    dirlik = with_periodic(moment_statistics(["RootMxb1"], ["N m"], 5.0, moments, 600), periodic)
    load = with_range_factor(dirlik, range_factor(spectrum[None], omega, 10.0, periodic))
    matrix = markov_matrix(stack([load]), "RootMxb1", np.array([duration]))

    (series,) = gaussian_histories(spectrum, omega, duration, step, np.random.default_rng(1))
    series += 5.0 + weight * np.cos(step * np.arange(len(series)))
    ranges, means = fatpack.find_rainflow_ranges(series, k=1024, return_means=True)
    for exponent in (4, 6, 14):
        ratio = matrix.cycles.sum(axis=1) @ matrix.ranges**exponent / (ranges**exponent).sum()
        assert ratio ** (1 / exponent) == pytest.approx(1, abs=0.1)
    assert load.minimum < matrix.means.min() < matrix.means.max() < load.maximum
    # Goodman's correction, with a strength of twice the largest load, tests the means.
    strength = 2 * series.max()
    corrected = matrix.ranges[:, None] / (1 - matrix.means / strength)
    ratio = (matrix.cycles * corrected**10).sum() / ((ranges / (1 - means / strength)) ** 10).sum()
    assert ratio**0.1 == pytest.approx(1, abs=0.05)


def study_with(basis, oc4_folder, tmp_path):
    path = tmp_path / "basis.fowt"
    deck = (oc4_folder / "input" / "oc4.fst").as_posix()
    path.write_text(f'--- FOWTIO STUDY FILE ---\nBasis\n"{deck}" Deck\n{basis}\n', encoding="utf-8")
    return path


def test_the_design_basis_of_a_study_supplies_what_the_settings_omit(oc4_folder, tmp_path):
    basis = '30 Life\n"e" Detail\n300 TowerStrength\n"1.5 2.2" ULSFactors\n8 FrequencyMargin'
    study = fowtio.load(study_with(basis, oc4_folder, tmp_path))
    found = fowtio.FatigueSettings(years=20.0).with_basis_of(study)
    assert (found.years, found.detail, found.uls_factors) == (20.0, "E", (1.5, 2.2))
    assert (found.tower_strength, found.frequency_margin) == pytest.approx((3e8, 0.08))
    # A value that is given prevails even if it is the default, also in a copy of the settings.
    found = replace(fowtio.FatigueSettings(years=25.0, detail="D"), as_is=True).with_basis_of(study)
    assert (found.years, found.detail, found.uls_factors) == (25.0, "D", (1.5, 2.2))


@pytest.mark.parametrize(
    ("line", "is_requirement"),
    [("25 Life", True), ("150 TowerStrength", True), ("9 HeelLimit", True), ('"E" Detail', False)],
)
def test_a_stated_limit_is_a_requirement(oc4_folder, tmp_path, line, is_requirement):
    study = fowtio.load(study_with(line, oc4_folder, tmp_path))
    assert fowtio.FatigueSettings().with_basis_of(study).has_requirement == is_requirement


@pytest.mark.parametrize(
    "line",
    ["2 (deg) HeelLimit", "Life: 30", "3 HeelLimit! of the client", "10 design-factor", "Life 30"],
)
def test_a_malformed_line_is_not_ignored_silently(oc4_folder, tmp_path, line, caplog):
    with pytest.raises(CaseError, match=r"line 4.*the value before the name"):
        fowtio.load(study_with(line, oc4_folder, tmp_path))
    with pytest.raises(CaseError, match="line 5: this line is below END"):
        fowtio.load(study_with(f"END\n{line}", oc4_folder, tmp_path))
    notes = "END\nIt was checked in 2026 by us.\nThis note is about the Deck."
    fowtio.load(study_with(notes, oc4_folder, tmp_path))
    assert "line 5 is below END" in caplog.text
    assert "line 6" not in caplog.text


@pytest.mark.parametrize("setting", [{"air_gap_limit": np.nan}, {"uls_factors": (1.3, np.nan)}])
def test_a_setting_must_be_a_number(setting):
    with pytest.raises(ModelError, match="nan"):
        fowtio.FatigueSettings(**setting)


@pytest.mark.parametrize("line", ['"1.5" ULSFactors', "3e8 TowerStrength", '"X" Detail', "0 Life"])
def test_a_wrong_design_basis_is_refused_with_its_line(oc4_folder, tmp_path, line):
    with pytest.raises(CaseError, match=f"line 4.*{line.split()[-1]}"):
        fowtio.load(study_with(line, oc4_folder, tmp_path))


def test_the_manual_states_the_defaults_of_the_design_basis():
    for value in DESIGN_BASIS:
        default = getattr(fowtio.FatigueSettings(), value.key)
        if default is not None and value.name != "MemberStrength":  # that is given as a quotient
            assert value.kind.read(value.help.partition("DEFAULT: ")[2], None) == default


@pytest.mark.slow
def test_an_option_replaces_the_design_basis_even_by_a_default(cli, oc4_folder, tmp_path):
    study = study_with("30 Life\n10 TowerDFF\n7 MooringDFF", oc4_folder, tmp_path)
    table = tmp_path / "cases.csv"
    table.write_text("WindSpeed,Hs,Tp,Safety\n0,6,11,1.35\n")
    options = "--cases", table, "--design-factor", "3", "--as-is", "--no-figures", "--json"
    found = json.loads(cli("loads", study, *options, "-o", tmp_path / "out").out)
    assert (found["design_factor"], found["mooring_factor"]) == (3, 7)
    assert (found["design_basis"]["years"], found["design_basis"]["design_factor"]) == (30, 3)


@pytest.mark.slow
def test_the_workbook_gives_its_dels_from_its_own_cycles(cli, oc4_folder, tmp_path):
    table = tmp_path / "cases.csv"
    table.write_text("WindSpeed,Turbulence,Hs,Tp,Hours\n9,B,1.5,9,5766\n11,B,2.5,9,3000\n")
    options = "--cases", table, "--life", "20", "--no-figures", "-o", tmp_path / "out"
    cli("loads", oc4_folder / "oc4.fowt", *options)
    workbook = openpyxl.load_workbook(tmp_path / "out" / "loads.xlsx")
    design = list(workbook["Design loads"].values)
    (stated,) = [row[3] for row in design if row[0] == "TwrBsMyt"]
    assert "6.312e+08 cycles" in str(design)  # 20 years of 8766 hours at 1 Hz

    rows = list(workbook["Markov matrices"].values)
    start = next(k for k, row in enumerate(rows) if str(row[0]).startswith("TwrBsMyt"))
    matrix = np.array([row for row in rows[start:] if isinstance(row[0], int | float)][:40], float)
    damage = matrix[:, 2] ** 4 @ matrix[:, 3:].sum(axis=1)
    assert (damage / 6.312e8) ** 0.25 == pytest.approx(stated, rel=1e-3)


@pytest.mark.slow
def test_the_moments_along_the_tower_are_those_of_openfast():
    """The limit is half the scorecard's 10 %, because waves and wind are the same."""
    errors = tower_sections.simulate_against_openfast()
    assert errors[["mean", "std", "del"]].abs().max(axis=None) < 0.05


@pytest.mark.slow
@pytest.mark.reference("decks", "reference/iea22_hawc2")
def test_the_lifetime_dels_are_near_those_of_hawc2():
    """Lifetime DELs of established codes differ by up to 14 % (Wind Energ. Sci. 9, 981, 2024)."""
    ratio = hawc2.fowtio_dels(hawc2.VARIANTS["aligned"]) / hawc2.hawc2_dels()
    assert ratio[["TwrBsMyt", "RootMyb1", "RootMxb1"]].to_numpy() == pytest.approx(1, abs=0.15)
