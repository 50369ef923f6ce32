"""The mooring checks of `fowtio loads`."""

import json
import runpy
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio import FatigueSettings, LoadCase, SeaState
from fowtio.errors import CaseError, ModelError
from fowtio.lifetime.fatigue.basis import extremes_doubt
from fowtio.lifetime.moorings.broken import broken_lines
from fowtio.lifetime.moorings.settings import LineSpecification, read_line_strength
from fowtio.lifetime.moorings.strength import line_strengths
from fowtio.lifetime.verdict.report import fatigue_document
from fowtio_model.dynamics.equilibrium import FreeDrift
from fowtio_model.loads.fatigue import SECONDS_PER_YEAR
from fowtio_model.mooring.network import subsystem
from tests.support import ROOT
from tests.support.models import shared_model

pytestmark = pytest.mark.extended

VALIDATION = ROOT / "validation"
SEA = SeaState(significant_height=6.0, peak_period=11.0)
SEVERE = LoadCase(name="severe", wind_speed=11.0, turbulence="B", sea=SEA, hours=8760, safety=1.35)
WAVES = replace(SEVERE, wind_speed=0.0, turbulence=None)


@pytest.fixture(scope="module")
def model(oc4_folder):
    return shared_model(oc4_folder / "oc4.fowt")


@pytest.fixture(scope="module")
def study(model):
    return fowtio.fatigue_study(model, cases=[SEVERE])


@pytest.fixture(scope="module")
def taut():
    return shared_model(VALIDATION / "scorecard/taut_5mw/study.fowt")


@pytest.fixture(scope="module")
def taut_study(taut):
    curve = LineSpecification(lines=("5",), breaking_load=8e6, slope=4.0, constant=1000.0)
    return fowtio.fatigue_study(
        taut, cases=[WAVES], settings=FatigueSettings(line_strength=(curve,))
    )


def channel(study, name):
    return study.loads.statistics.select([name]).take(0)


@pytest.mark.slow
def test_utilisation_and_verdict_follow_from_the_factors_and_the_mbl(model):
    found = channel(fowtio.fatigue_study(model, cases=[WAVES]), "T[2]")
    design = (1.2 * found.mean + 2.0 * found.extreme).item()
    for factor, result in ((1.01, "passed"), (0.99, "failed")):
        given = LineSpecification(lines=("1", "2", "3"), breaking_load=factor * design / 0.9)
        settings = FatigueSettings(
            line_strength=(given,), uls_factors=(1.2, 2.0), capacity_factor=0.9
        )
        own = fowtio.fatigue_study(model, cases=[WAVES], settings=settings)
        row = own.criteria["Line tension"]
        assert own.moorings.intact[1].utilisation == pytest.approx(1 / factor)
        assert (row.result, row.where, row.doubt) == (result, "line 2, end B", "")
    assert own.design.extreme[0, own.design.channels.index("T[2]")] == pytest.approx(design)
    assert settings.source("uls_factors") == "given by the user"
    assert settings.source("als_factors").startswith("DNV-ST-0119")


def test_no_line_passes_without_the_factors_of_the_uls(study):
    def checks(safety):
        (found,) = study.moorings.extremes.values()
        return replace(study.moorings, extremes={replace(SEVERE, safety=safety): found})

    everyday = replace(study.loads, cases=(replace(SEVERE, safety=1.0),))
    assert (extremes_doubt(study.loads), extremes_doubt(everyday)) == ("", "no extreme load case")
    larger, normal = (checks(safety).intact[1].utilisation for safety in (1.5, 1.35))
    assert larger == pytest.approx(normal * 1.5 / 1.35)


def test_the_highest_sea_needs_a_safety_factor(study):
    """A storm whose Safety was left empty has the factor 1."""
    storm = replace(SEVERE, sea=replace(SEVERE.sea, significant_height=16.0), safety=1.0)
    assert extremes_doubt(replace(study.loads, cases=(SEVERE, storm)))
    assert not extremes_doubt(replace(study.loads, cases=(SEVERE, replace(storm, safety=1.1))))


def test_a_limit_for_a_broken_line_is_not_ignored_without_that_analysis(study):
    settings = replace(study.settings, broken_offset_limit=1.0)
    limited = replace(study, moorings=replace(study.moorings, settings=settings))
    assert limited.criteria["Offset with a broken line"].result == "attention"


def test_one_assumed_strength_prevents_a_pass(model, study):
    given = LineSpecification(lines=("1", "2"), breaking_load=6e6)
    strengths = line_strengths(model.mooring, FatigueSettings(line_strength=(given,)))
    found = replace(study, moorings=replace(study.moorings, strengths=strengths))
    row = found.criteria["Line tension"]
    assert (row.where, row.result, row.doubt) == ("line 2, end B", "attention", "strength assumed")


def test_an_option_replaces_only_its_own_values_of_the_study(model):
    chain = {"component": "studless_chain", "diameter": 0.062}
    of_study = LineSpecification(
        lines=("1",), **chain, breaking_load=3e6, slope=3.0, constant=30.0, corrosion=0.4
    )

    def first_line(**options):
        return line_strengths(model.mooring, FatigueSettings(**options), [of_study])[0]

    stated = first_line()
    factor = first_line(line_strength=(LineSpecification(lines=("1",), fatigue_factor=3.0),))
    same = first_line(mooring="studless_chain", mooring_diameter=0.062)
    for line in (factor, same):
        assert (line.breaking_load, line.area) == (stated.breaking_load, stated.area)
        assert line.curve.name == stated.curve.name
    assert factor.fatigue_factor == 3
    thicker = first_line(mooring_diameter=0.07)
    assert thicker.strength_assumed
    assert "10 mm of corrosion" in thicker.source
    assert "corrosion" not in first_line(mooring="spiral_strand_wire").source


@pytest.mark.slow
def test_turbulence_as_a_fraction_allows_no_pass(model):
    misread = fowtio.fatigue_study(model, cases=[replace(SEVERE, turbulence=0.0014, hours=0.0)])
    assert misread.criteria["Line tension"].doubt == "no turbulence"


def test_components_are_recognised(taut):
    """DNV-OS-E302 gives 8167 kN for R4 chain of 90 mm; MoorPy's fit is within 1 % of it."""
    lines = line_strengths(taut.mooring, FatigueSettings())
    assert [line.component for line in lines[:3]] == [
        "studless_chain",
        "polyester",
        "studless_chain",
    ]
    assert lines[0].breaking_load == pytest.approx(8.167e6, rel=0.01)
    assert [line.fatigue_factor for line in lines[:2]] == [5, 60]
    with pytest.raises(ModelError, match="both fibre ropes and steel"):
        line_strengths(taut.mooring, FatigueSettings(mooring_diameter=0.1))


def test_the_watch_circle_is_the_expected_maximum_offset(study):
    """The envelope is a polygon with a corner every 5°."""
    assert study.moorings.watch_radius == pytest.approx(
        channel(study, "PtfmOffset").maximum, rel=0.005
    )


def test_chain_on_the_seabed_does_not_lift_its_anchor(study):
    leeward = study.moorings.anchors[0]
    found = channel(study, "T_a[1]")
    assert (leeward.uplift, leeward.vertical) == (False, 0.0)
    assert leeward.horizontal == pytest.approx(1.3 * found.mean + 1.75 * found.extreme)


@pytest.mark.slow
def test_taut_legs_lift_their_anchors_along_their_chord(taut_study):
    """The weight of the chains makes the leg 1 to 3° flatter at the anchor."""
    anchors, chord = taut_study.moorings.anchors, np.arctan2(586.0, 1100.7 - 40.868)
    assert [(a.line, a.uplift) for a in anchors] == [("1", True), ("4", True), ("7", True)]
    assert np.radians(1) < chord - anchors[1].angle < np.radians(4)
    assert anchors[1].vertical == pytest.approx(anchors[1].tension * np.sin(anchors[1].angle))
    assert taut_study.criteria["Rope length on the seabed"].result == "passed"


@pytest.mark.slow
def test_a_slack_rope_on_the_seabed_fails(taut):
    slack = taut.scaled("mooring.length", np.tile([1.0, 1.06, 1.0], 3))
    slack = replace(slack, mooring=replace(slack.mooring, dynamics=None))
    cases = [replace(WAVES, hours=0.0)]
    found = fowtio.fatigue_study(fowtio.analyse(slack, cases, slack.settings.linear), cases=cases)
    row = found.criteria["Rope length on the seabed"]
    assert (row.result, row.value > 0, found.verdict.result) == ("failed", True, "failed")


@pytest.mark.slow
def test_damage_on_a_t_n_curve_is_that_of_the_del(taut_study):
    """The DEL at 1 Hz has the exponent 4, as this curve."""
    rope = next(each for each in taut_study.lines if each.line.name == "5")
    cycles = 25 * SECONDS_PER_YEAR * taut_study.loads.probability[0]
    for end, name in ((0, "T_a[5]"), (-1, "T[5]")):
        damage = cycles * (channel(taut_study, name).equivalent_range / 8e6) ** 4 / 1000
        assert rope.damage.total[end] == pytest.approx(damage, rel=1e-6)


@pytest.mark.slow
def test_damage_is_continuous_along_a_leg(taut_study):
    """Ends and elements are computed in different ways; 2 % in the range is 8 % in the damage."""
    for each in taut_study.lines[3:6]:
        ranges = each.damage.equivalent_range
        assert len(ranges) > 10
        assert ranges[[1, -2]] == pytest.approx(ranges[[0, -1]], rel=0.02)


def test_a_rope_without_a_curve_has_no_fatigue_verdict(model):
    year = [replace(SEVERE, name=f"u{u}", wind_speed=u, hours=4380) for u in (8.0, 11.0)]
    found = fowtio.fatigue_study(model, cases=year, settings=FatigueSettings(mooring="nylon"))
    row = found.criteria["Line fatigue life"]
    assert (row.value, row.result, row.doubt) == (None, "attention", "no fatigue curve")


def test_a_broken_line_agrees_with_moorpy(oc4_folder):
    """Within the 2 % of the requirement, 780 and 290 m away and turned by -17° and 20°."""
    pytest.importorskip("moorpy")
    compare = runpy.run_path(str(VALIDATION / "scripts/broken_line.py"))["compare"]
    rows = list(compare(fowtio.load(oc4_folder / "oc4.fowt"), 20))
    assert [row["offset [m]"] > 250 and abs(row["yaw [deg]"]) > 10 for row in rows] == [0, 1, 1]
    assert max(max(row["position error [%]"], row["tension error [%]"]) for row in rows) < 2


def test_the_floater_drifts_free_without_its_only_line(model, study):
    single = replace(model, mooring=subsystem(model.mooring, [1])[0])
    (broken,) = broken_lines(single, {SEVERE: study.loads.moorings[0]}, study.loads.settings, [])
    found = replace(study, moorings=replace(study.moorings, broken=(broken,)))
    assert found.alerts[0].severity == "error"
    assert "Without line 2, the platform drifts free" in found.alerts[0].message
    assert found.criteria["Tension with a broken line"].result == "failed"
    assert not fatigue_document(found).passed
    assert str(found.verdict) == "✕ fail"


@pytest.mark.parametrize(("cause", "severity"), [(FreeDrift, "error"), (ValueError, "warning")])
def test_a_load_case_without_a_result_is_an_error_only_if_the_floater_drifts(
    model, study, monkeypatch, cause, severity
):
    def fail(*_):
        try:
            raise cause("no equilibrium")
        except cause as error:
            raise ModelError(str(error)) from None

    monkeypatch.setattr("fowtio.lifetime.moorings.broken.analyse_adrift", fail)
    broken, *_ = broken_lines(model, {SEVERE: study.loads.moorings[0]}, study.loads.settings, [])
    assert [(alert.code, alert.severity) for alert in broken.alerts] == [("broken_line", severity)]
    assert not broken.extremes


def test_the_command_checks_broken_lines(cli, oc4_folder, tmp_path):
    cases, lines = tmp_path / "cases.csv", tmp_path / "lines.csv"
    cases.write_text(
        "Name,WindSpeed,Turbulence,Hs,Tp,Hours,Safety\nrated,11,B,2,9,4380,1.35\nlow,8,B,2,9,4380,0\n"
    )
    lines.write_text("Lines,Diameter [m],MBL [kN],Source\n1 2 3,0.076,6001,certificate\n")
    options = "--cases", cases, "--strength", lines, "--broken-lines", "governing", "--json"
    done = cli(
        "loads",
        oc4_folder / "oc4.fowt",
        *options,
        "--als-factors",
        "1",
        "1.25",
        "--images",
        "-o",
        tmp_path / "out",
    )
    assert done.code == 0, done.err
    found = json.loads(done.out)["moorings"]
    assert found["lines"]["2"]["breaking_load"] == 6.001e6
    assert found["lines"]["2"]["source"] == "certificate"
    report = (tmp_path / "out" / "loads.html").read_text("utf-8")
    assert "transient after the failure is left out" in report
    first, upwind, _ = (row for row in found["broken_line"] if row["load_case"] == "rated")
    assert (upwind["broken"], upwind["position"][0] > 700) == ("line 2", True)
    rows = {row["name"]: row for row in json.loads(done.out)["criteria"]}
    tension, offset = rows["Tension with a broken line"], rows["Offset with a broken line"]
    assert offset["value"] == upwind["maximum_offset"]
    assert offset["doubt"] == "no limit, lower bound"  # the study has no controller
    assert (tension["utilisation"] < 1, tension["result"]) == (True, "attention")
    dynamic = first["maximum_tension"] - first["mean_tension"]
    assert first["utilisation"] == pytest.approx(
        (first["mean_tension"] + 1.25 * dynamic) / 0.95 / 6.001e6
    )
    assert {"watch_circle.png", "line_damage.png"} <= {p.name for p in tmp_path.rglob("*.png")}


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("Lines,MBL\n1,6e6", "line 2.*check its unit"),
        ("Lines,MBL [m]\n1,6", r"expected \[kN\]"),
        ("Lines,Diameter\n1,76", "in metres"),
        ("Lines,Slope\n1,3", "both Slope and K"),
        ("Lines,Component\n1,poliester", "did you mean polyester"),
        ("Lines,MBL\n4,6000", "names line 4, but the lines are 1, 2, 3"),
        ("Lines,MBL\n1 2,6000\n2,5000", "names line 2, twice"),
    ],
)
def test_a_wrong_table_of_strengths_is_refused(model, tmp_path, text, words):
    (tmp_path / "lines.csv").write_text(text)
    with pytest.raises((CaseError, ModelError), match=words):
        line_strengths(
            model.mooring, FatigueSettings(line_strength=read_line_strength(tmp_path / "lines.csv"))
        )
