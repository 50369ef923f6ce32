"""No solved load case exceeds the design extremes, and a known deficit prevents a pass."""

from dataclasses import replace
from types import SimpleNamespace

import numpy as np
import pandas as pd
import pytest

import fowtio
from fowtio.alerts import ATTENTION, FAILED, INFO, PASSED, WARNING, Alert
from fowtio.analysis.load_case import Shutdown
from fowtio.lifetime.design_cases import site_load_cases
from fowtio.lifetime.extremes.fatigue_extremes import missing_design_cases
from fowtio.lifetime.fatigue.tower import has_other_stiffness, tower_stations
from fowtio.lifetime.handover import hand_over
from fowtio.lifetime.moorings.strength import line_strengths, strength_alerts
from fowtio.lifetime.verdict.bounds import at_worst
from fowtio.lifetime.verdict.deficits import CORRECTION, DEFICITS, OPENFAST
from fowtio.lifetime.verdict.report import fatigue_document
from fowtio.study.line_strength import LineSpecification
from fowtio_model.loads.fatigue import TubeSection
from fowtio_model.loads.resultants import COMPONENTS
from tests.support import ROOT
from tests.support.models import shared_model


def case(name, wind_speed, height, **values):
    sea = fowtio.SeaState(significant_height=height, peak_period=10.0)
    turbulence = "B" if wind_speed else None
    return fowtio.LoadCase(
        name=name, wind_speed=wind_speed, turbulence=turbulence, sea=sea, **values
    )


RATED = case("rated", 11.0, 2.0, hours=8766.0, safety=0.0, design_case="1.2")
SEVERE = case("severe", 11.0, 1.0, safety=1.35, design_case="1.6")
STORM = case("storm", 0.0, 8.0, safety=1.35, design_case="6.1")
HS_9 = replace(
    STORM,
    sea=fowtio.SeaState(significant_height=9.0, peak_period=13.0, gamma=3.3),
    current=fowtio.Current(),  # the water of the records is still
)
LIMITS = fowtio.FatigueSettings(offset_limit=40.0, heel_limit=0.3, acceleration_limit=5.0)


@pytest.fixture(scope="module")
def model(oc4_folder):
    return shared_model(oc4_folder / "oc4.fowt")


@pytest.fixture(scope="module")
def lifetime(model):
    return fowtio.fatigue_study(model, cases=[RATED, STORM], settings=LIMITS)


@pytest.mark.ci_cases("design_cases0")
@pytest.mark.parametrize("design_cases", [[STORM], [SEVERE], [SEVERE, STORM]])
@pytest.mark.extended
def test_no_statistic_exceeds_its_design_extreme(model, design_cases):
    found = fowtio.fatigue_study(model, cases=[RATED, *design_cases])
    statistics = found.loads.statistics
    for name, extreme in found.design.governing_extremes.items():
        assert abs(extreme.value) >= np.abs(statistics.largest[:, statistics.index(name)]).max()
    offset = statistics.largest[:, statistics.index("PtfmOffset")].max()
    assert found.criteria["Offset"].value == offset
    radius = max(extremes.radius for extremes in found.moorings.extremes.values())
    assert radius == pytest.approx(offset, rel=2e-4)  # the worst direction is found within 1°
    # The rows of the table of extremes have their contemporaneous loads, whichever case governs.
    assert all(row.contemporaneous for row in found.extreme_table if row.channel not in COMPONENTS)
    warned = any(alert.code == "missing_design_case" for alert in found.alerts)
    assert warned == (SEVERE not in design_cases)


@pytest.mark.slow
def test_a_fatigue_load_case_governs_as_if_it_had_the_normal_factor(model, lifetime):
    factored = fowtio.fatigue_study(model, cases=[replace(RATED, safety=1.35), STORM])
    moment = lifetime.design.governing_extremes["TwrBsMyt"]
    assert (moment.case, moment.safety, moment.design_case) == (RATED, pytest.approx(1.35), "1.2")
    values = [[row.value for row in found.extreme_table] for found in (lifetime, factored)]
    assert values[0] == pytest.approx(values[1])
    tensions = [found.criteria["Line tension"].value for found in (lifetime, factored)]
    assert tensions[0] == pytest.approx(tensions[1])
    assert "DLC 1.3 and 1.6" in fatigue_document(lifetime).cover.tables[0]


def warned(lifetime, code, state, **settings):
    """Return the lifetime as if one of its load cases had a warning."""
    alert = Alert(severity=WARNING, code=code, message="", states=(state,))
    loads = replace(lifetime.loads, alerts=(*lifetime.loads.alerts, alert))
    return replace(lifetime, loads=loads, settings=replace(lifetime.settings, **settings))


@pytest.fixture(scope="module")
def storm(oc4_folder):
    """The deck with MAP++ in the storm of the records with MoorDyn."""
    chain = LineSpecification(lines=("1", "2", "3"), breaking_load=6e6)
    settings = replace(LIMITS, line_strength=(chain,))
    return fowtio.fatigue_study(
        shared_model(oc4_folder / "input/oc4.fst"), cases=[HS_9], settings=settings
    )


def test_a_deck_gets_line_dynamics_and_wave_drift(storm):
    """With both, one hour of OpenFAST 5.0 gives 3255 kN and 7.3 m; it scatters by about 10 %."""
    tension, offset = storm.criteria["Line tension"], storm.criteria["Offset"]
    assert (tension.value, offset.value) == pytest.approx((3255e3, 7.3), rel=0.15)
    assert offset.result == PASSED
    assert not storm.loads.model.physical_changes


@pytest.mark.ci_cases("options0-True-still_open0")
@pytest.mark.extended
@pytest.mark.parametrize(
    ("options", "as_is", "still_open"),
    [
        ({}, True, {"Line tension", "Offset", "Tower stress"}),
        ({"line_dynamics": "quasi_static"}, False, {"Line tension"}),
        ({"wave_drift": "none"}, False, {"Line tension", "Offset"}),
    ],
)
def test_criteria_cannot_pass_without_their_physics(storm, options, as_is, still_open):
    study = replace(storm.source, options=replace(storm.source.options, **options))
    found = fowtio.fatigue_study(study, cases=[HS_9], settings=replace(storm.settings, as_is=as_is))
    names = "Line tension", "Offset", "Tower stress"
    assert {name for name in names if found.criteria[name].result != PASSED} == still_open


@pytest.mark.parametrize(
    ("diameter", "load", "is_used", "warns"),
    [
        (0.076, 6.5e6, True, False),
        (0.12, 7e6, False, True),
        (0.076, 12e6, False, True),
        (0.12, 3e6, True, True),
    ],
)
def test_a_study_cannot_overstate_the_strength_of_a_chain(storm, diameter, load, is_used, warns):
    """The chain of OC4 has a diameter of 76.6 mm, which breaks at 6.1 MN in grade R4."""
    row = LineSpecification(
        lines=("1",), component="studless_chain", diameter=diameter, breaking_load=load
    )
    lines = storm.loads.model.mooring
    factor = replace(LIMITS, line_strength=(LineSpecification(lines=("1",), fatigue_factor=4.0),))
    for settings in (LIMITS, factor):
        assert (line_strengths(lines, settings, [row])[0].breaking_load == load) == is_used
    assert bool(strength_alerts(lines, [row])) == warns
    assert line_strengths(lines, storm.settings, [row])[0].breaking_load == 6e6


@pytest.mark.parametrize(("wall", "differs"), [(0.027, False), (0.054, True), (0.02, True)])
def test_a_given_tube_must_be_that_of_the_tower(model, wall, differs):
    """OC4's tower base is 6.5 m by 27 mm (NREL/TP-5000-60601)."""
    assert has_other_stiffness(TubeSection(diameter=6.5, thickness=wall), model) == differs


def test_an_operating_turbine_cannot_pass_without_a_controller(lifetime):
    assert "no controller" in lifetime.criteria["Offset"].doubt
    assert lifetime.criteria["Offset"].result == ATTENTION


def test_a_deficit_prevents_a_pass_only_if_it_can_change_the_verdict(storm):
    far, near = (warned(storm, "large_motion", "storm", offset_limit=m) for m in (40.0, 12.0))
    assert far.criteria["Offset"].result == PASSED
    assert far.criteria["Offset"].doubt == "lower bound: large motions"
    assert near.criteria["Offset"].result == ATTENTION


def test_large_motions_make_every_load_a_lower_bound(storm):
    """In the barge's storm, OpenFAST has twice the tower moment of the linear model."""
    study = warned(storm, "large_motion", "storm")
    (bounds,) = (b for b in study.lower_bounds if b.deficit.name == "large motions")
    assert {"TwrBsMxt", "TwrBsMyt", "YawBrMyp"} <= set(bounds.extremes)


@pytest.mark.parametrize(
    ("code", "name", "has_records", "remedy"),
    [
        ("slack_line", "Line tension", False, OPENFAST),
        ("edgewise", "Nacelle acceleration", False, OPENFAST),
        ("large_motion", "Offset", True, OPENFAST),
        ("large_motion", "Offset", False, CORRECTION),
    ],
)
def test_what_no_correction_settles_is_handed_over(storm, code, name, has_records, remedy):
    limit = 1.1 * storm.criteria["Nacelle acceleration"].value
    flagged = warned(storm, code, "storm", offset_limit=12.0, acceleration_limit=limit)
    settings = replace(storm.loads.settings, nonlinear_records=has_records)
    flagged = replace(flagged, loads=replace(flagged.loads, settings=settings))
    assert flagged.criteria[name].result == ATTENTION
    assert remedy in flagged.criteria[name].advice
    assert flagged.criteria[name].for_openfast == (HS_9 if remedy == OPENFAST else None)
    assert remedy != OPENFAST or hand_over(flagged).unsettled == ("storm",)


@pytest.mark.parametrize(("code", "load"), [("taut_line", "T[2]"), ("edgewise", "TwrBsMxyt")])
def test_the_stress_of_a_member_may_grow_like_the_load_that_it_carries(storm, code, load):
    loads = warned(storm, code, "storm").loads
    worst = at_worst(replace(loads, members=loads.statistics.select([load])))
    carried = worst.statistics.select([load]).largest
    assert carried > loads.statistics.select([load]).largest
    assert carried * (1 - 1e-9) <= worst.members.largest < 1.5 * carried


def test_a_deficit_does_not_excuse_a_failure(storm):
    flagged = warned(storm, "edgewise", "storm", acceleration_limit=0.01)
    row = flagged.criteria["Nacelle acceleration"]
    assert (row.result, row.doubt) == (FAILED, "lower bound: blades stall")


def test_the_report_explains_its_lower_bounds(storm):
    sections = fatigue_document(warned(storm, "slack_line", "storm")).sections
    (deficits, *_) = next(s.content for s in sections if s.title == "Design loads")
    (sentence,) = (text for text in deficits.items if text.startswith("A line goes slack"))
    assert all(words in sentence for words in ("storm", "Snap loads", OPENFAST))


@pytest.mark.parametrize(
    ("channels", "has_tower_note"), [(("T[1]", "T_a[1]"), False), (("T[1]", "TwrBsMxyt"), True)]
)
def test_the_tables_of_corrected_channels_name_their_load_cases(storm, channels, has_tower_note):
    alert = Alert(severity=INFO, code="corrected", message="", states=("storm",), channels=channels)
    loads = replace(storm.loads, alerts=(alert,))
    document = fatigue_document(replace(storm, loads=loads))
    named = {
        name for name, tables in document.sheets if any("in 'storm'" in t.note for t in tables)
    }
    assert {"Design loads", "Contemporaneous loads", "Mooring lines", "Anchors"} <= named
    assert ("Tower" in named) == has_tower_note
    assert any("in 'storm'" in text for text in document.summary if isinstance(text, str))
    assert document.data["corrected"] == [{"load_case": "storm", "channels": channels}]


def test_the_advised_wall_bears_the_stress(storm):
    """The stress of a thin tube is inversely proportional to its wall, to within t / D."""
    base = storm.stations[0]
    weak = replace(storm.settings, tower_strength=base.stress / 2)
    needed = tower_stations(storm.loads, weak)[0].yield_wall
    assert needed == pytest.approx(2 * base.section.thickness, rel=0.02)


@pytest.mark.parametrize(("state", "is_marked"), [("rated", True), ("storm", False)])
@pytest.mark.parametrize(("code", "channel"), [("edgewise", "TwrBsMyt"), ("line_shape", "T[2]")])
def test_a_deficit_marks_the_damage_only_of_load_cases_with_hours(
    lifetime, code, channel, state, is_marked
):
    bounds = warned(lifetime, code, state).lower_bounds
    of_code = (bound for bound in bounds if code in bound.deficit.codes)
    assert any(channel in bound.damages for bound in of_code) == is_marked


@pytest.mark.parametrize(
    ("code", "load_case"), [("taut_line", "barge_5mw_low"), ("taut_line", "semi_10mw_storm")]
)
def test_the_factor_on_a_del_covers_the_error_against_openfast(code, load_case):
    (deficit,) = (deficit for deficit in DEFICITS if code in deficit.codes)
    errors = pd.read_csv(ROOT / "docs/validation/accuracy_by_load_case.csv")
    concerned = errors[
        (errors["Load case"] == load_case) & errors["Channel"].map(deficit.in_damage)
    ]
    assert deficit.del_factor * (1 + concerned["DEL [%]"].astype(float).min() / 100) > 1


@pytest.mark.parametrize(("hours", "speed", "std"), [(1.0, 47.5, 5.7), (1 / 6, 50.0, 5.5)])
def test_the_storm_of_a_wind_class_fits_its_averaging_time(hours, speed, std):
    """IEC 61400-1 gives 50 m/s and 11 % for ten minutes; the BSH gives 12 % for an hour."""
    site = replace(fowtio.load_site("sardinia"), wind_class="i", state_duration=hours, shear=0.1)
    storm = site_load_cases(site, design_cases=["6.1"])[0]
    assert (storm.wind_speed, storm.wind_speed * storm.turbulence) == pytest.approx((speed, std))
    assert storm.shear == 0.1


@pytest.mark.extended
def test_a_record_without_times_is_fitted(cli, tmp_path):
    random = np.random.default_rng(1)
    height = 0.3 + 2 * random.weibull(1.7, 3000)
    period = random.lognormal(1.7 + 0.3 * np.sqrt(height), 0.15)
    rows = np.column_stack([period, height])
    np.savetxt(tmp_path / "waves.csv", rows, "%.2f", ",", header="Tp,Hs", comments="")
    site = "--weibull", "10", "2", "--hub-height", "150", "--depth", "200"
    result = cli("contour", tmp_path / "waves.csv", *site, "--json", "-o", tmp_path / "out")
    assert result.code == 0
    assert "the record has no time step" in result.out


@pytest.mark.parametrize(
    ("design_case", "is_missing"), [(STORM, False), (replace(SEVERE, shutdown=Shutdown(0.1)), True)]
)
def test_a_shutdown_does_not_stand_for_the_parked_turbine_in_a_storm(design_case, is_missing):
    parked = replace(STORM, hours=100.0, safety=0.0)
    loads = SimpleNamespace(has_design_cases=True, cases=[parked, design_case])
    design = SimpleNamespace(governing_extremes={"TwrBsMyt": SimpleNamespace(case=parked)})
    assert bool(list(missing_design_cases(loads, design))) == is_missing


def test_the_drag_of_the_tower_reaches_lines_and_air_gap_through_the_offset():
    (deficit,) = (deficit for deficit in DEFICITS if deficit.name == "no tower drag")
    channels = ("PtfmSurge", "T[1]", "RelElev1", "TwrBsMyt", "RootMyb1")
    assert list(map(deficit.in_extreme, channels)) == [True, True, True, True, False]
