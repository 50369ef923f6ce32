"""From a site to a loads report: the plan, water levels, shutdowns and the table of extremes."""

import hashlib
import json
import sys
from dataclasses import replace
from pathlib import Path

import numpy as np
import pytest

import fowtio
from fowtio.analysis.locked_rotors import locked_rotors
from fowtio.analysis.operating_point import solve_operating_points
from fowtio.errors import CaseError, ModelError
from fowtio.events import event_case
from fowtio.lifetime.design_cases import BinWidths, site_load_cases
from fowtio.lifetime.sections import contemporaneous_loads
from fowtio.lifetime.site import write_site
from fowtio.lifetime.verdict.plan import coverage
from fowtio.lifetime.verdict.report import fatigue_document
from fowtio.results.inputs import provenance_of
from fowtio.study.load_case_table import load_cases_text, read_load_cases
from fowtio_model.loads.contemporaneous import channel_covariance
from fowtio_model.values import leaves
from tests.support.models import shared_model
from validation.scripts.events import IN_GUST

SITE = replace(
    fowtio.load_site("fino1"),
    normal_current=0.3,
    one_year_current=0.8,
    extreme_current=1.2,
    low_tide=-1.0,
    high_tide=1.5,
    highest_water=3.0,
    directions=((0.5, 1.0, 0.25),),
)
SEA = fowtio.SeaState(significant_height=3.0, peak_period=9.0, heading=0.5)


@pytest.fixture(scope="module")
def operating(oc4_folder):
    return shared_model(oc4_folder / "input" / "operating.fst")


@pytest.fixture(scope="module")
def planned(operating):
    return site_load_cases(SITE, model=operating, bins=BinWidths(6, 3, 6))


@pytest.mark.parametrize(
    ("name", "current", "levels", "safety"),
    [
        ("1.2", 0.0, {0}, 0.0),
        ("1.3", 0.3, {0}, 1.35),
        ("1.6", 0.3, {-1, 1.5}, 1.35),
        ("2.3", 0.3, {0}, 1.1),
        ("4.2", 0.3, {0}, 1.35),
        ("5.1", 0.3, {0}, 1.35),
        ("6.1", 1.2, {-1, 3}, 1.35),
        ("6.3", 0.8, {-1, 1.5}, 1.35),
    ],
)
def test_each_dlc_has_its_current_water_levels_and_factor(planned, name, current, levels, safety):
    cases = [case for case in planned if name in case.design_cases]
    assert {case.water_level for case in cases} == levels
    assert {(case.current.sub_surface, case.safety) for case in cases} == {(current, safety)}
    assert cases[0].current.sub_surface_heading == pytest.approx(0.75)


def test_shutdowns_surround_the_published_rated_wind_speed(planned):
    """It is 11.4 m/s (Jonkman et al. 2009), with an older aerodynamic model."""
    speeds = [case.wind_speed for case in planned if case.design_case == "5.1"]
    assert speeds == pytest.approx([9.4, 11.4, 13.4, 25.0], abs=0.3)


def test_the_written_plan_is_read_as_it_was(planned, tmp_path):
    (tmp_path / "plan.csv").write_text(load_cases_text(planned), encoding="utf-8")
    for read, case in zip(read_load_cases(tmp_path / "plan.csv"), planned, strict=True):
        if case.current.still:  # it has no direction
            case = replace(case, current=fowtio.Current())
        assert dict(leaves(replace(read, line=0), "")) == pytest.approx(dict(leaves(case, "")))


@pytest.mark.extended
def test_a_plan_keeps_an_edited_table(cli, oc4_folder, tmp_path):
    words = "loads", oc4_folder / "oc4.fowt", "--site", "fino1", "--plan", "-o", tmp_path, "--json"
    plan = json.loads(cli(*words, "--dlc", "1.2,6.1").out)
    assert [row["name"] for row in plan["design_load_cases"]] == ["1.2", "6.1"]
    assert len(read_load_cases(plan["table"])) == plan["load_cases"]
    Path(plan["table"]).write_text("edited", encoding="utf-8")
    coarse = json.loads(cli(*words, "--dlc", "1.2,6.1", "--bins", 4, 2, 4).out)
    assert coarse["load_cases"] < plan["load_cases"] / 3
    assert Path(plan["table"]).read_text(encoding="utf-8") == "edited"
    for name in ("3.1", "5.1"):  # fowtio lacks the first, and this study the second
        refused = cli(*words, "--dlc", name)
        assert refused.code == 1
        assert name in refused.out + refused.err


def test_an_extreme_level_below_the_tide_is_refused(tmp_path):
    with pytest.raises(CaseError, match="HighestWater"):
        fowtio.load_site(write_site(replace(SITE, highest_water=1.0), tmp_path / "a.site"))


@pytest.mark.parametrize("row", ["8,,,,B", "8,B,,4,B", "8,,100,4,", "0,,,4,"])
def test_an_impossible_shutdown_is_refused(tmp_path, row):
    text = f"WindSpeed,Turbulence,Hours,PitchRate,Gust,Hs,Tp\n{row},2,8\n"
    (tmp_path / "a.csv").write_text(text, encoding="utf-8")
    with pytest.raises(CaseError, match=r"shutdown|gust"):
        read_load_cases(tmp_path / "a.csv")


@pytest.mark.extended
def test_tendons_carry_the_buoyancy_of_the_tide(oc4_folder):
    """Waterplane and tendons are springs in series. The thrust-free platform hardly tilts."""
    model = shared_model(oc4_folder.parent / "mit_tlp" / "input" / "tlp.fst")
    still = fowtio.SeaState(kind="still")
    mean = fowtio.LoadCase(name="mean", wind_speed=0.0, turbulence=None, sea=still)
    results = fowtio.analyse(model, [mean, replace(mean, name="high", water_level=2.0)])
    assert "balance" not in [alert.code for alert in results.alerts]
    low, high = results.case_results
    waterplane = model.hydro.hydrostatic_stiffness[2, 2]
    tendons = (model.mooring.axial_stiffness / model.mooring.length).sum()
    added = (high.solution.mooring.fairlead_tension - low.solution.mooring.fairlead_tension).sum()
    assert added == pytest.approx(2.0 / (1 / waterplane + 1 / tendons), rel=1e-3)


def test_the_checksums_cover_every_file_that_is_opened(oc4_folder):
    opened, listening = set(), [True]
    sys.addaudithook(lambda event, args: listening and event == "open" and opened.add(str(args[0])))
    model = fowtio.build(oc4_folder / "input" / "operating.fst")
    listening.clear()
    of_deck = {
        p for p in (Path(name).resolve() for name in opened) if oc4_folder.parent in p.parents
    }
    assert len(of_deck) > 15
    assert of_deck <= {path.resolve() for path in provenance_of(model).log.paths}


@pytest.mark.slow
def test_the_report_has_the_checksums_of_its_tables(cli, oc4_folder, tmp_path):
    files = {"sea.txt": "0.05 0\n0.1 9\n0.2 0\n", "cases.csv": "WindSpeed,Spectrum\n0,sea.txt\n"}
    for name, text in files.items():
        (tmp_path / name).write_bytes(text.encode())
    table = tmp_path / "cases.csv"
    cli("loads", oc4_folder / "oc4.fowt", "--cases", table, "--no-figures", "-o", tmp_path / "out")
    page = (tmp_path / "out" / "loads.html").read_text(encoding="utf-8")
    assert all(hashlib.sha256(text.encode()).hexdigest() in page for text in files.values())


@pytest.mark.extended
def test_the_covariance_agrees_with_the_spectra(oc4_folder):
    """The spectral moments have single precision."""
    case = fowtio.LoadCase(name="a", wind_speed=11.0, turbulence="B", sea=SEA)
    (result,) = fowtio.analyse(shared_model(oc4_folder / "oc4.fowt"), [case]).case_results
    names = ["TwrBsMxt", "TwrBsMyt"]
    covariance = channel_covariance(result.point.outputs.select(names), result.response)
    assert covariance == pytest.approx(
        result.all_statistics.cross_moments["TwrBsMxyt"][0], rel=1e-4
    )
    largest = result.all_statistics["TwrBsMxyt"].expected_maximum
    loads = contemporaneous_loads(result).at("TwrBsMxyt", 0, largest)
    assert np.hypot(*map(loads.get, names)) == pytest.approx(largest, rel=1e-3)  # steps of 1°


@pytest.fixture(scope="module")
def lifetime(operating):
    below = fowtio.LoadCase(
        name="below", wind_speed=7, turbulence="B", sea=SEA, design_case="1.1/1.2", safety=0.0
    )
    storm = replace(below, name="storm", wind_speed=40.0, parked=fowtio.Parked(idling=True))
    cases = [
        replace(below, hours=5000.0),
        replace(below, name="above", wind_speed=20, hours=3000.0),
        replace(storm, design_case="6.1", safety=1.35),
    ]
    return fowtio.fatigue_study(operating, cases=cases)


@pytest.mark.slow
def test_the_table_of_extremes_has_the_design_loads(lifetime):
    rows = fatigue_document(lifetime).data["extreme_table"]
    sections = dict.fromkeys(row["section"] for row in rows)
    assert list(sections) == ["Tower base", "Yaw bearing", "Blade root", "Fairleads", "Anchors"]
    ends = {(row["channel"], row["kind"]): row["value"] for row in rows}
    for name in {row["channel"] for row in rows}:
        largest = max(ends[name, "maximum"], ends.get((name, "minimum"), 0.0), key=abs)
        assert largest == lifetime.design.governing_extremes[name].value
    storm = lifetime.loads.statistics.take(2)
    assert ends["YawBrFxp", "minimum"] == pytest.approx(1.35 * storm["YawBrFxp"].expected_minimum)
    assert ends["T[1]", "minimum"] == pytest.approx(storm["T[1]"].expected_minimum)
    # The weight hardly varies, so it shows the factor on the contemporaneous loads.
    torsion = next(row for row in rows if row["channel"] == "TwrBsMzt")
    index = [case.name for case in lifetime.loads.cases].index(torsion["case"])
    weight = lifetime.loads.statistics["TwrBsFzt"].mean[index]
    assert torsion["contemporaneous"]["TwrBsFzt"] == pytest.approx(1.35 * weight, rel=0.02)


@pytest.mark.slow
def test_annual_energy_and_coverage(lifetime):
    """The published power curve has 1.19 and 5 MW; turbulence adds a tenth to the first."""
    assert lifetime.annual_energy == pytest.approx(3600e6 * (1.3 * 5000 + 5 * 3000), rel=0.03)
    rows = fatigue_document(lifetime).data["design_load_cases"]
    assert [row["name"] for row in rows if row["status"] != "not analysed"] == ["1.1", "1.2", "6.1"]


@pytest.mark.extended
def test_a_shutdown_in_a_gust_against_openfast(oc4_folder):
    """As for the other events, the limit is 10 % of OpenFAST's range."""
    folder = oc4_folder.parent / "events"
    model = fowtio.build(folder / "oc4.fowt")
    case = replace(event_case(model, None, IN_GUST), shutdown=IN_GUST, safety=1.0)
    design = fowtio.fatigue_study(model, cases=[case]).design
    record = fowtio.read_timeseries(folder / "oc4_gust_shutdown.outb")
    for name, to_si in (("TwrBsMyt", 1e3), ("PtfmPitch", np.pi / 180), ("RotSpeed", np.pi / 30)):
        values = to_si * record.channel(name)
        extremes = design.minima[name].value, design.maxima[name].value
        assert extremes == pytest.approx((values.min(), values.max()), abs=0.1 * np.ptp(values))
    assert "PtfmYaw" not in design.maxima
    with pytest.raises(ModelError, match="transient"):
        fowtio.analyse(model, [case])


@pytest.mark.extended
def test_both_ends_of_a_line_without_friction_have_the_same_peak(oc4_folder):
    """They differ by the weight over the height of the fairlead, which hardly moves in wind."""
    model = shared_model(oc4_folder / "oc4.fowt").with_value("mooring.seabed_friction", 0.0)
    still = fowtio.SeaState(kind="still")
    case = fowtio.LoadCase(name="gusty", wind_speed=11.0, turbulence="A", sea=still)
    ends = fowtio.analyse(model, [case])[0].statistics.select(["T[2]", "T_a[2]"])
    assert ends.skewness[0] > 0.1
    assert ends.extreme[1] == pytest.approx(ends.extreme[0], rel=0.02)


@pytest.mark.slow
def test_an_unknown_azimuth_has_the_rows_of_its_worst_position(operating):
    parked = fowtio.Parked(yaw_error=np.radians(8))
    storm = fowtio.LoadCase(name="any", wind_speed=42, turbulence=0.11, sea=SEA, parked=parked)
    unknown = fowtio.fatigue_study(operating, cases=[storm])
    (point,) = solve_operating_points(unknown.loads.model, [storm], operating.settings)
    azimuths = locked_rotors(point)[0].azimuth + np.radians(np.arange(0, 360, 30))
    cases = [replace(storm, name=f"{a:.2f}", parked=replace(parked, azimuth=a)) for a in azimuths]
    first, second = (
        next(row for row in study.extreme_table if row.channel == "RootMxb1").contemporaneous
        for study in (unknown, fowtio.fatigue_study(operating, cases=cases))
    )
    # The wind inputs are truncated differently for each blade.
    assert first["RootMyb1"] == pytest.approx(second["RootMyb1"], rel=0.02)


def test_a_label_alone_analyses_no_dlc():
    case = fowtio.LoadCase(name="a", wind_speed=17, turbulence="B", sea=SEA)
    rows = coverage([replace(case, design_case=label) for label in ("5.1", "6.1", "DLC 1,6")])
    assert [row.name for row in rows if row.status != "not analysed"] == ["1.6"]


@pytest.mark.slow
def test_a_limit_that_a_fatigue_load_case_exceeds_fails(lifetime):
    _, in_operation, in_storm = lifetime.loads.statistics["PtfmHeel"].expected_maximum
    settings = replace(lifetime.settings, heel_limit=(in_operation + in_storm) / 2)
    assert in_operation > in_storm
    assert replace(lifetime, settings=settings).criteria["Heel"].result == "failed"
