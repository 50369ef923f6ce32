"""A table of load cases with the controller at work, from the file to the summary."""

import csv
import json
import re
from dataclasses import replace

import numpy as np
import openpyxl
import pytest
from scipy.stats import kurtosis
from typer.testing import CliRunner

import fowtio
from fowtio.alerts import Alert
from fowtio.cli import app
from fowtio.errors import CaseError, ModelError
from fowtio.lifetime.extremes.design_loads import design_loads
from fowtio.lifetime.fatigue.settings import FatigueSettings
from fowtio.lifetime.fatigue.tower import base_station
from fowtio.lifetime.interpolation.results import Interpolation
from fowtio.lifetime.load_cases import conditions_label, dominant_sea
from fowtio.lifetime.load_table import Failure, load_table
from fowtio.lifetime.moorings.settings import LineSpecification
from fowtio.lifetime.verdict.governing import governing_cases, merged_alerts
from fowtio.lifetime.verdict.report import fatigue_document
from fowtio.lifetime.verdict.study import fatigue_study
from fowtio.lifetime.verdict.tables import design_table
from fowtio.report.folder import write_document
from fowtio.report.quantities import channel_label
from fowtio.report.serialise import plain
from fowtio.report.terminal import print_document
from fowtio.study.building.operating_points import assemble_study
from fowtio.study.load_case_table import read_load_cases
from fowtio.study.study_file import DesignLimits
from fowtio_model.rainflow import rainflow_del
from fowtio_model.turbine.structure.kinematics import BLADE_CHANNELS
from tests.support import ROOT
from tests.support.models import shared_model

pytestmark = pytest.mark.extended

TABLE = """Name,DLC,WindSpeed,Turbulence,Hs,Tp,Gamma,Hours,Safety,Turbine
op12,1.2,12,B,2.1,9,1.5,6570,0,
op18,1.2,18,B,3.6,10.5,1.5,2190,0,
gusts,1.3,12,ETM-B,2.1,9,1.5,,1.35,
storm,6.1,42,11,9.9,13.6,,,1.35,parked
"""


@pytest.fixture(scope="module")
def table(tmp_path_factory):
    path = tmp_path_factory.mktemp("table") / "cases.csv"
    path.write_text(TABLE)
    return path


@pytest.fixture(scope="module")
def study(oc4_folder, table):
    case = fowtio.load(oc4_folder / "oc4_operating.fowt")
    case = replace(case, settings=fowtio.Settings(realisations=16))
    return fatigue_study(case, cases=read_load_cases(table))


@pytest.fixture(scope="module")
def linear(oc4_folder):
    """The turbine from linearisation files, which needs no simulation."""
    return fowtio.load(oc4_folder / "oc4.fowt")


def test_equivalent_loads_of_the_life_weigh_the_hours(study):
    k = study.loads.statistics.index("TwrBsMyt")
    hours, ranges = np.array([6570, 2190]), study.loads.statistics.equivalent_range[:2, k]
    assert study.design.exponent[k] == 4
    assert study.design.equivalent_range[k] == pytest.approx(
        np.average(ranges**4, weights=hours) ** 0.25
    )
    assert study.design.damage_fraction[:, k].sum() == pytest.approx(1)
    assert study.design.damage_fraction[2:, k].sum() == 0


def test_extremes_carry_their_safety_factor_and_case(study):
    design, loads = study.design, study.loads
    assert design.design_cases == ("1.2", "1.3", "6.1")
    k, surge = loads.statistics.index("TwrBsMyt"), loads.statistics.index("PtfmSurge")
    assert design.extreme[1, k] == pytest.approx(1.35 * loads.statistics.largest[2, k])
    # no load: no factor
    assert design.extreme[1, surge] == pytest.approx(loads.statistics.largest[2, surge])
    for line in map(loads.statistics.index, ("T[1]", "T_a[1]")):
        mean, rest = loads.statistics.mean[2, line], loads.statistics.extreme[2, line]
        assert design.extreme[1, line] == pytest.approx(1.3 * mean + 1.75 * rest)
    assert design.cases[1][k].name == "gusts"
    governing = design.governing[k]
    assert abs(design.extreme[governing, k]) == np.abs(design.extreme[:, k]).max()


def test_only_the_blade_is_extrapolated(study):
    """Once in 50 years is more than in an hour; everything else has the extremes of an hour."""
    marked = [replace(s, design_case="1.1", safety=1.25) for s in study.loads.cases[:2]]
    loads = replace(study.loads.take(lambda s: s.hours > 0), cases=tuple(marked))
    design, root = design_loads(loads), np.isin(loads.statistics.names, ["RootMxb1", "RootMyb1"])
    assert design.design_cases == ("1.1",)
    hour = np.abs(loads.statistics.largest).max(axis=0) * design.safety[0]
    assert (abs(design.extreme[0, root]) > 1.1 * hour[root]).tolist() == [True, True]
    others = ~np.isin(loads.statistics.names, BLADE_CHANNELS)
    assert np.abs(design.extreme[0, others]) == pytest.approx(hour[others])


def test_the_headlines_have_the_rotor_loads_and_each_line_once(study):
    shown = set(fatigue_document(study).summary[-1].column("Quantity"))
    assert {"Blade-root moment edgewise", "Tower-base torsion", "Yaw-bearing tilt moment"} <= shown
    assert [each.line.channel for each in study.lines] == ["T[1]", "T[2]", "T[3]"]
    assert "T_a[1]" in study.design.channels


def test_every_channel_has_a_label_and_is_in_the_manual(study):
    text = (ROOT / "docs/reference/channels.md").read_text("utf-8")
    for name in study.design.channels:
        example = re.sub("@.+", "@50m", name.replace("[3]", "[1]"))
        assert f"`{example}`" in text
        assert channel_label(name) != name
    assert channel_label("TwrMz@42.5m") == "Tower torsion at 42.5 m"


@pytest.mark.slow
def test_dirlik_in_the_settings_applies_to_dels_and_damage(linear, study):
    states = [replace(study.loads.cases[0], hours=8760)]
    dirlik = replace(linear, settings=replace(linear.settings, del_method="dirlik"))
    found = fatigue_study(dirlik, cases=states)
    counted = fatigue_study(linear, cases=states, settings=FatigueSettings(method="dirlik"))
    assert found.settings.method == "dirlik"
    assert found.tower.total == pytest.approx(counted.tower.total)
    k, other = found.design.channels.index("TwrBsMyt"), counted.loads.statistics
    assert found.design.equivalent_range[k] != pytest.approx(
        counted.design.equivalent_range[k], rel=1e-3
    )
    assert found.design.equivalent_range[k] == pytest.approx(
        other.equivalent_range[0, k] / other.range_factor[0, k]
    )


@pytest.mark.slow
def test_histories_have_the_periodic_loads_and_the_dels_of_the_analysis(study):
    """Gravity gives the edgewise moment the kurtosis of a sine, 1.5, not that of noise, 3."""
    (item,) = fowtio.analyse(study.loads.model, study.loads.cases[1:2], study.loads.settings)
    series = item.time_series(duration=1200.0, step=0.04)
    found = item.statistics.select(["RootMxb1", "RootMyb1", "YawBrMyp", "TwrBsMzt", "TwrBsMyt"])
    data = 1e3 * np.column_stack([series.channel(name) for name in found.names])
    assert series.names[2:] == item.statistics.names
    assert kurtosis(data[:, 0], fisher=False) < 2
    # the sampling errors of 20 minutes: about 0.1 σ for the mean and 4 % for a DEL
    assert (abs(data.mean(axis=0) - found.mean) < 0.2 * found.std).all()
    assert rainflow_del([data], 0.04, found.exponent) == pytest.approx(
        found.equivalent_range, rel=0.08
    )


def test_states_for_fatigue_only_have_no_extremes(study):
    design = design_loads(study.loads.take(lambda s: s.safety == 0))
    assert design.design_cases == ()
    assert "Design extreme" not in str(design_table(design).columns)
    parked = design_loads(study.loads.take(lambda s: s.parked is not None))
    assert design_table(parked).column("Design extreme")[parked.channels.index("GenTq")] is None


def test_an_overspeed_fails_the_design_in_place_of_its_warning(study):
    """Extreme turbulence at rated wind drives the rotor beyond the speed at which turbines shut
    down.
    """
    assert not [a for a in study.alerts if a.severity == "warning" and "gusts" in a.states]
    row = study.criteria["Overspeed"]
    assert (row.result, row.case.name) == ("failed", "gusts")
    of_run = (alert for alert in study.loads.alerts if alert.code == "overspeed")
    (alert,) = merged_alerts(of_run, governing_cases(study))
    rpm = study.loads.statistics.select(["RotSpeed"]).maximum[:, 0] * 30 / np.pi
    too_fast = {study.loads.cases[k].name for k in np.flatnonzero(rpm > 1.2 * 12.1)}  # of rated
    assert set(alert.states) == too_fast
    assert "governing load case gusts" in alert.message


def test_a_safety_factor_below_one_gets_a_warning(study):
    states = tuple(replace(s, safety=0.35) for s in study.loads.cases)
    reduced = replace(study, loads=replace(study.loads, cases=states))
    assert "safety_factor" in [alert.code for alert in reduced.alerts]


def test_alike_warnings_are_one(study):
    gusts, storm = study.loads.cases[2:]

    def alert(angle, *states):
        text = f"A blade vibrates at {angle}° in {states[0]!r}."
        return Alert(severity="warning", code="unstable", message=text, states=states)

    found = [alert(10, "a", "b"), alert(30, "storm"), alert(20, "gusts")]
    (one,) = merged_alerts(found, {s.name: s for s in (gusts, storm)})
    assert one.states == ("a", "b", "storm", "gusts")
    assert one.message.startswith("A blade vibrates at 30° in 'storm'.")
    assert one.message.endswith("storm and 1 other.")
    (other,) = merged_alerts(found[:2], {"gusts": gusts})
    assert other.severity == "warning"
    assert "governing" not in other.message


@pytest.mark.parametrize(("hours", "severity"), [(1.0, "info"), (8000.0, "warning")])
def test_a_warning_on_a_negligible_part_of_the_damage_is_a_note(study, hours, severity):
    """A second copy of op12 with more hours keeps the first from governing."""
    loads = study.loads
    rows = [0, *range(len(loads.cases))]
    first, copy = (replace(loads.cases[0], name=n, hours=h) for n, h in (("a", hours), ("b", 9000)))
    alert = Alert(severity="warning", code="test", message="", states=("a",))
    cases = (copy, first, *loads.cases[1:])
    loads = replace(
        loads, cases=cases, statistics=loads.statistics.take(rows), alerts=(alert,), moorings=()
    )
    stations = (base_station(loads, study.settings),)
    found = replace(study, loads=loads, design=design_loads(loads), stations=stations, lines=())
    assert [a.severity for a in found.alerts if a.code == "test"] == [severity]


def tower_row(study, utilisation):
    """The criterion of the tower with the design fatigue factor that gives a utilisation."""
    settings = FatigueSettings(design_factor=utilisation / study.tower.total.max())
    return replace(study, settings=settings).criteria["Tower fatigue life"]


def test_a_life_below_the_design_life_fails(study):
    for utilisation, result in ((0.99, "passed"), (1.01, "failed")):
        row = tower_row(study, utilisation)
        assert (row.result, row.limit) == (result, 25)
        assert (row.utilisation, row.value) == pytest.approx((utilisation, 25 / utilisation))
        assert row.case is study.loads.cases[study.tower.by_case[:, study.worst].argmax()]


def test_a_part_does_not_pass_by_less_than_the_error_of_the_interpolation(study):
    bound = Interpolation(rows=9, solved=4, errors={}, damage_error=0.04, alerts=())
    rows = [tower_row(replace(study, interpolation=bound), 25 / x) for x in (24.9, 25.9, 26.1)]
    assert [row.result for row in rows] == ["failed", "attention", "passed"]


@pytest.mark.slow
def test_the_verdict_of_a_line_says_that_its_strength_is_assumed(linear, study):
    """With component and diameter given, nothing is assumed."""
    assert study.criteria["Line fatigue life"].doubt == "strength assumed"
    assert not study.criteria["Tower fatigue life"].doubt
    diameter, rows = study.strengths[0].diameter, []
    for size in (diameter, 2 * diameter):
        given = FatigueSettings(mooring="studless_chain", mooring_diameter=size)
        found = fatigue_study(linear, cases=study.loads.cases[:2], settings=given)
        rows.append(found.criteria["Line fatigue life"])
    assert [row.doubt for row in rows] == 2 * ["upper bound: no controller"]
    # stress over the area, slope 3 of chains
    assert rows[1].value == pytest.approx(4**3 * rows[0].value)
    damage = found.lines[1].damage.total.max()
    assert rows[1].utilisation == pytest.approx(found.settings.mooring_factor * damage)


def test_the_design_passes_only_if_every_criterion_is_judged_and_met(study):
    """The limits of the study apply unless the settings have their own."""
    chain = LineSpecification(
        lines=("1", "2", "3"), component="studless_chain", diameter=0.2, breaking_load=3e7
    )
    limits = DesignLimits(offset_limit=30.0, heel_limit=1e-3, acceleration_limit=5.0)
    settings = FatigueSettings(
        years=0.1, line_strength=(chain,), heel_limit=0.2, air_gap_limit=1.0, overspeed_limit=1.4
    )
    # In the table's own storm, a line goes slack.
    *operating, storm = study.loads.cases
    cases = [*operating, replace(storm, sea=replace(storm.sea, significant_height=6.0))]
    found = fatigue_study(replace(study.source, limits=limits), cases=cases, settings=settings)
    results = [row.result for row in found.criteria.values()]
    assert results == [*9 * ["passed"], "attention", "failed"]
    assert found.criteria["Intact stability"].doubt == "not checked"
    assert found.criteria["Frequency margin"].doubt == "part-load resonance"
    found = replace(found, settings=replace(found.settings, frequency_margin=0.0))
    assert found.verdict.result == "passed"
    offset, gap = found.criteria["Offset"], found.criteria["Air gap"]
    extremes = found.loads.statistics.select(["PtfmOffset", "RelElev1"]).maximum[2:].max(axis=0)
    assert offset.utilisation == pytest.approx(extremes[0] / 30)
    assert (gap.value, gap.case.name) == (pytest.approx(10 - extremes[1]), "storm")
    for change, result in (
        ({"offset_limit": None}, "passed"),
        ({"offset_limit": 0.99 * offset.value}, "failed"),
        ({"air_gap_limit": 1.01 * gap.value}, "failed"),
    ):
        assert replace(found, settings=replace(found.settings, **change)).verdict.result == result
    unlimited = replace(found, settings=replace(found.settings, offset_limit=None))
    assert unlimited.criteria["Offset"].result == "attention"
    assert "offset" in unlimited.verdict.reason
    failure = Failure(replace(found.loads.cases[-1], name="yawed"), "unstable")
    wrong = replace(found, loads=replace(found.loads, failed=(failure,)))
    assert [row.result for row in wrong.criteria.values()][2:9] == 7 * ["attention"]
    with pytest.raises(ModelError, match="heel limit is 0"):
        FatigueSettings(heel_limit=0.0)


def with_states(study, **changes):
    """The study with changed fatigue load cases, without solving again."""
    states = tuple(replace(s, **changes) if s.hours else s for s in study.loads.cases)
    return replace(study, loads=replace(study.loads, cases=states))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("changes", "stated"), [({"hours": 0.5}, "1 h"), ({"turbulence": None}, "none in 2 load cases")]
)
def test_no_output_has_a_life_without_a_verdict(study, changes, stated, tmp_path, capsys):
    # The tower is made to yield, because its stress can pass without a lifetime.
    weak = tuple(replace(station, strength=1e6) for station in study.stations)
    wrong = replace(with_states(study, **changes), stations=weak)
    write_document(fatigue_document(wrong), tmp_path, figures=False)
    print_document(fatigue_document(wrong), details=True)
    book = str([list(sheet.values) for sheet in openpyxl.load_workbook(tmp_path / "loads.xlsx")])
    for text in (capsys.readouterr().out, (tmp_path / "loads.html").read_text("utf-8"), book):
        assert "no valid lifetime" in text
        assert stated in text
        assert not re.search(r"Fatigue life|fatigue life is|✓ pass", text)
    document = plain(fatigue_document(wrong))
    lives = [(row["value"], row["result"]) for row in document["criteria"][:2]]
    assert lives == 2 * [(None, "attention")]
    assert document["tower"]["fatigue_life_years"] is None


def test_an_unstable_load_case_enters_no_table(oc4_folder):
    """Stalled blades drive the tower in the second load case."""
    model = shared_model(oc4_folder.parent / "iea15_semi" / "semi.fowt")
    calm = replace(model.cases[0], name="calm", wind_speed=0.0, turbulence=None, design_case="6.3")
    parked = fowtio.Parked(yaw_error=np.radians(20), azimuth=0.5)
    unstable = replace(calm, name="stalled", wind_speed=50.0, parked=parked, safety=1.35)
    data = fatigue_document(fowtio.fatigue_study(model, cases=[calm, unstable])).data
    assert [row["load_case"] for row in data["failed"]] == ["stalled"]
    assert {row["case"] for row in data["extreme_table"]} == {"calm"}
    in_verdict = {row["name"]: row["value"] for row in data["criteria"]}["Nacelle acceleration"]
    assert in_verdict == data["design"]["NcIMUTAxys"]["extreme"]
    assert {"name": "6.3", "status": "in part", "load_cases": 1} in data["design_load_cases"]


def test_no_verdict_ignores_a_failed_load_case(study):
    """A pass becomes inconclusive; a failure remains, because more damage cannot undo it."""
    lost = replace(study.loads.cases[0], name="lost", hours=6.0)
    wrong = replace(study, loads=replace(study.loads, failed=(Failure(lost, "Diverged."),)))
    rows = [tower_row(wrong, utilisation) for utilisation in (0.5, 1.01)]
    assert [row.result for row in rows] == ["attention", "failed"]
    assert "1 load case, with a probability of 0.0684 %" in wrong.alerts[0].message


def test_a_pass_must_not_depend_on_missing_hours(study):
    """The hours cover 85 % of the year."""
    short = with_states(study, hours=0.85 * 8760 / 2)
    rows = [tower_row(short, utilisation) for utilisation in (0.84, 0.86, 1.01)]
    assert [row.result for row in rows] == ["passed", "attention", "failed"]


def test_unconservative_settings_are_named(oc4_folder, study):
    case = fowtio.load(oc4_folder / "oc4.fowt")
    year = study.loads.cases[:2]
    found = fatigue_study(
        replace(case, dofs=case.dofs[:6]),
        cases=[*year, replace(year[1], name="blank", hours=0)],
        settings=FatigueSettings(concentration=0.5, member_concentration=0.8),
    )
    text = " ".join(
        a.message for a in found.alerts if a.code in ("safety_factor", "fatigue_assumption")
    )
    assert re.search(r"TowerSCF is 0.5.*tower is rigid.*\(blank\)", text)
    assert "MemberSCF is 0.8" in text
    assert found.criteria["Tower fatigue life"].doubt == "no tower resonance"


@pytest.mark.slow
def test_the_command_names_the_governing_case(oc4_folder, table, tmp_path):
    case = str(oc4_folder / "oc4.fowt")
    arguments = [
        "loads",
        case,
        "--cases",
        str(table),
        "--no-figures",
        "--json",
        "-o",
        str(tmp_path),
    ]
    result = CliRunner().invoke(app, arguments)
    assert result.exit_code == 0, result.output
    moment = json.loads(result.stdout)["design"]["TwrBsMyt"]
    assert moment["design_case"] in ("1.3", "6.1")
    assert moment["extreme"] == max(moment["extreme_by_design_case"].values(), key=abs)
    assert (tmp_path / "loads.xlsx").is_file()


def test_the_shipped_table_can_be_read(oc4_folder):
    with (oc4_folder / "load_cases.csv").open() as stream:
        count = len(list(csv.reader(stream))) - 1
    assert len(read_load_cases(oc4_folder / "load_cases.csv")) == count


def test_all_problems_of_a_table_come_at_once(tmp_path):
    path = tmp_path / "cases.csv"
    path.write_text("WindSpeed [bft],Hs [s],Tp [s],Turb\n20,6,9,B\n12,2,-1,B\n-4,2,9,B\n")
    with pytest.raises(CaseError) as error:
        read_load_cases(path)
    text = str(error.value)
    assert "WindSpeed is in [bft], expected [m/s]" in text
    assert "Hs is in [s], expected [m]" in text
    assert "unknown column 'Turb'" in text
    assert "Tp is -1" in text
    assert "WindSpeed is -4" in text


def test_a_factor_may_be_in_per_cent_and_comments_have_no_separator(tmp_path):
    path = tmp_path / "cases.csv"
    path.write_text("# a, b\nWindSpeed;Hs;Tp;Safety [%]\n12;2,5;9;135\n")
    assert read_load_cases(path)[0].safety == pytest.approx(1.35)
    path.write_text("# a, b\nWindSpeed;Hs;Tp;Turbulence [%]\n12;2,5;9;15\n")
    assert read_load_cases(path)[0].sea.significant_height == 2.5


def test_a_turbine_above_cut_out_names_the_line(oc4_folder, tmp_path):
    path = tmp_path / "cases.csv"
    path.write_text("Name,WindSpeed,Hs,Tp,Turbine\nop,12,2,8,\nstorm,80,8,12,operating\n")
    case = fowtio.load(oc4_folder / "oc4_operating.fowt")
    with pytest.raises(ModelError, match=r"line 3, load case 'storm': .* set Turbine to parked"):
        assemble_study(case, cases=read_load_cases(path))


@pytest.mark.slow
def test_a_current_pushes_the_floater(oc4_folder, tmp_path):
    """Its drag in still water over the stiffness of the moorings, which a small offset leaves."""
    path = tmp_path / "cases.csv"
    path.write_text("WindSpeed,Hs,Tp,Current,CurrentDir\n0,2,9,,\n0,2,9,0.3,0\n0,2,9,0.3,180\n")
    model = assemble_study(fowtio.load(oc4_folder / "oc4.fowt"), cases=read_load_cases(path))
    still, ahead, back = (model.point_of(state) for state in model.cases)
    drag = next(p.force for p in ahead.system.parts if p.name == "steady current")
    offset = np.linalg.solve(still.mean.stiffness, drag)
    assert ahead.mean.offset[0] - still.mean.offset[0] == pytest.approx(offset[0], rel=0.05)
    assert back.mean.offset[0] < still.mean.offset[0]


@pytest.mark.slow
def test_wind_and_waves_from_another_side_of_a_symmetric_floater(oc4_folder, tmp_path):
    """OC4 has three equal columns and lines: turned by 120 degrees, the lines change places."""
    path = tmp_path / "cases.csv"
    path.write_text(
        "WindSpeed,Turbulence,Hs,Tp,WaveDir,WindDir\n12,B,2,9,0,0\n12,B,2,9,120,120\n12,B,2,9,0,120\n"
    )
    case = fowtio.load(oc4_folder / "oc4_operating.fowt")
    loads = load_table(fowtio.build(case), read_load_cases(path), fowtio.Settings(realisations=16))

    def values(table, *names):
        return table[:, [loads.statistics.index(name) for name in names]]

    ahead, turned, across = values(loads.statistics.mean, "PtfmSurge", "PtfmSway") @ [1, 1j]
    # 1 %: panels and drag elements of the hull are not quite symmetric
    assert turned == pytest.approx(ahead * np.exp(2j * np.pi / 3), rel=0.01)
    assert across == pytest.approx(turned, rel=0.01)
    for table in (loads.statistics.mean, loads.statistics.std):
        lines = values(table, "T[1]", "T[2]", "T[3]")
        np.testing.assert_allclose(lines[1], np.roll(lines[0], 1), rtol=0.02)
        same = values(table, "PtfmHeave", "RotSpeed", "NcIMUTAxs", "RootMyb1")
        deflection = np.hypot(*values(table, "TTDspFA", "TTDspSS").T)  # in the platform's axes
        assert deflection[1] == pytest.approx(deflection[0], rel=0.02)
        np.testing.assert_allclose(same[1], same[0], rtol=0.02, atol=0.01 * np.abs(same[0]).min())
    moments = np.trace(loads.tower[:, 0], axis1=1, axis2=2)
    assert moments[1] == pytest.approx(moments[0], rel=0.03)


def test_only_a_site_has_a_plan(oc4_folder, table):
    case = str(oc4_folder / "oc4.fowt")
    both = CliRunner().invoke(app, ["loads", case, "--plan", "--cases", str(table)])
    assert both.exit_code == 2
    assert "--site" in both.output


def test_a_load_case_with_wind_sea_and_swell_is_described_by_both():
    wind_sea = fowtio.SeaState(significant_height=3.0, peak_period=7.0)
    swell = fowtio.SeaState(significant_height=4.0, peak_period=13.0, heading=np.pi / 6)
    case = fowtio.LoadCase(
        name="both", wind_speed=12.0, turbulence="B", sea=wind_sea, more_seas=(swell,)
    )
    label = "12.0 m/s, Hs 3.00 and 4.00 m, Tp 7.0 and 13.0 s, waves 0° and 30°"
    assert conditions_label(case) == label
    assert (case.wave_height, dominant_sea(case)) == (pytest.approx(5.0), swell)
