"""`run` measures what quasi-static lines and missing drift cost in a storm."""

import re
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.alerts import WARNING, Alert
from fowtio.analysis.load_case_points import steady_case
from fowtio.report.serialise import plain
from fowtio.results.omitted_physics import OMITTED_PHYSICS
from fowtio.results.report.run import run_document
from fowtio.results.runner import solve_jobs
from fowtio.study.design_physics import with_design_physics
from fowtio_model.loads.resultants import OFFSET
from validation.tools.third_party import SHARED


@pytest.mark.slow
def test_a_storm_is_marked_until_the_advised_lines_are_added(oc4_folder, tmp_path):
    def run(height, lines=()):
        text = [f'--- FOWTIO STUDY FILE ---\nStorm\n"{oc4_folder}/input/oc4.fst" Deck', *lines]
        text += [f"--- LOAD CASES ---\nName Spectrum Hs Tp\nsea jonswap {height} 13\n"]
        (tmp_path / "study.fowt").write_text("\n".join(text))
        results = fowtio.run_study(tmp_path / "study.fowt")
        return results, [alert for alert in results.alerts if alert.code == OMITTED_PHYSICS]

    assert not run(1)[1]
    results, (alert,) = run(9)
    marked = [card.label for card in run_document(results).cover.cards if "too low" in card.note]
    assert marked == ["Expected maximum offset", "Expected maximum tension"]

    advised, alerts = run(9, re.findall("'(.*?)'", alert.remedy))
    assert not alerts
    assert not advised.omitted_physics
    (storm,) = results.omitted_physics
    assert (storm.case, storm.physics) == ("sea", ("line dynamics", "wave drift"))
    for channel, stated, full in (
        ("T[2]", storm.tension, storm.tension_with_physics),
        (OFFSET, storm.offset, storm.offset_with_physics),
    ):
        assert stated == results[0].largest[channel]
        assert full == pytest.approx(advised[0].largest[channel], rel=5e-3)


@pytest.mark.slow
def test_both_values_reach_every_output_and_analyse_waits_for_the_question(
    oc4, tmp_path, monkeypatch
):
    solved = []

    def counted(jobs, *arguments):
        solved.extend(case.name for job in jobs for case in job.cases)
        return solve_jobs(jobs, *arguments)

    monkeypatch.setattr("fowtio.results.omitted_physics.solve_jobs", counted)
    calm = steady_case(0.0)
    seas = {"mild": (1.0, 9.0), "storm": (9.0, 13.0)}
    cases = [
        replace(calm, name=name, sea=fowtio.SeaState(significant_height=hs, peak_period=tp))
        for name, (hs, tp) in seas.items()
    ]
    results = fowtio.analyse(oc4.model, cases)
    assert results.rao.size
    assert not solved
    (warning,) = (alert for alert in results.alerts if alert.code == OMITTED_PHYSICS)
    assert (warning.severity, warning.states) == (WARNING, ("storm",))
    assert warning in results["storm"].alerts
    assert warning not in results["mild"].alerts

    (storm,) = results.omitted_physics
    document = run_document(results)
    fowtio.write_results(results, tmp_path, figures=False)
    assert solved == ["storm"]
    row = ("storm", storm.tension / 1e3, storm.tension_with_physics / 1e3)
    row += (storm.offset, storm.offset_with_physics)
    for blocks in (document.summary, document.cover.tables):
        assert [b.rows for b in blocks if b and b.name == OMITTED_PHYSICS] == [(row,)]
    assert dict(document.sheets)["Omitted physics"][0].rows == (row,)
    assert re.sub(r"\D", "", document.cover.cards[-1].value) == f"{row[2]:.0f}"
    assert plain(document.data["omitted_physics"]) == [plain(storm)]

    saved = fowtio.load_results(tmp_path)
    assert saved.omitted_physics == (saved["storm"].omitted_physics,) == (storm,)
    assert not saved["mild"].omitted_physics
    assert [a.states for a in saved.alerts if a.code == OMITTED_PHYSICS] == [("storm",)]
    assert results.to_xarray().attrs["alerts"] == saved.data.attrs["alerts"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("rows", "governing"),
    [
        ("steep jonswap 4.9 8 0\n", ("steep",)),
        # The current gives the larger quasi-static tension.
        ("storm jonswap 10 14 0\nswell jonswap 5 18 1.1\n", ("storm", "swell")),
    ],
)
def test_the_governing_severe_sea_is_named(oc4_folder, tmp_path, rows, governing):
    (tmp_path / "study.fowt").write_text(
        f'--- FOWTIO STUDY FILE ---\nSeas\n"{oc4_folder}/input/oc4.fst" Deck\n'
        f"--- LOAD CASES ---\nName Spectrum Hs Tp Current\n{rows}"
    )
    alerts = fowtio.run_study(tmp_path / "study.fowt").alerts
    assert [alert.states for alert in alerts if alert.code == OMITTED_PHYSICS] == [governing]


@pytest.fixture
def run_seas(oc4_folder, tmp_path):
    """A function that analyses OC4 in load cases, given as rows of a study."""

    def run(rows):
        (tmp_path / "study.fowt").write_text(
            f'--- FOWTIO STUDY FILE ---\nSeas\n"{oc4_folder}/input/oc4.fst" Deck\n'
            f"--- LOAD CASES ---\nName Spectrum Hs Tp Current\n{rows}"
        )
        return fowtio.run_study(tmp_path / "study.fowt")

    return run


@pytest.mark.slow
def test_a_card_names_the_load_cases_that_may_have_a_higher_maximum(run_seas):
    """The current has the largest quasi-static tension, and the flood has no valid result."""
    results = run_seas("storm jonswap 10 14 0\ncurrent jonswap 1 8 1.4\nflood jonswap 60 17 0\n")
    cards = run_document(results).cover.cards
    (tension,) = (card for card in cards if card.label == "Expected maximum tension")
    assert tension.note.split("; ") == [
        "line 2, current",
        "may be higher in storm, see the warning",
        "without flood, see the error",
    ]


@pytest.mark.extended
def test_the_cards_name_the_current_and_the_warnings_that_concern_them(run_seas):
    results = run_seas("stream jonswap 3 9 0.5\ncalm jonswap 1 9 0\n")

    def notes(**fields):
        alert = Alert(severity=WARNING, code="planted", message="", **fields)
        cover = run_document(replace(results, alerts=(alert,))).cover
        return {card.label.removeprefix("Expected maximum "): card.note for card in cover.cards}

    of_moment = notes(states=("calm",), channels=("TwrBsMyt",))
    assert of_moment["Surge, natural period"].endswith("current 0.5 m/s")
    assert of_moment["tower-base moment"].startswith("stream; may be higher in calm")
    assert of_moment["offset"] == "stream"
    assert notes(states=("stream",))["offset"] == "stream; see the warnings"
    conditions = results.description.conditions
    assert [row[-1] for row in conditions.rows] == ["current 0.5 m/s", None]


@pytest.mark.extended
def test_the_cards_say_when_nothing_excites_the_floater(oc4):
    cards = run_document(fowtio.analyse(oc4.model, [steady_case(0.0)])).cover.cards
    assert cards[-1].note.endswith("no waves or turbulence")


@pytest.mark.reference("decks")
def test_the_warning_on_thick_columns_has_the_size_of_their_diffraction():
    model = fowtio.build(SHARED / "decks/iea22_semi/IEA-22-280-RWT-Semi/IEA-22-280-RWT-Semi.fst")
    sea = fowtio.SeaState(significant_height=3.0, peak_period=8.0, heading=np.pi / 2)
    case = fowtio.LoadCase(name="beam", wind_speed=0.0, turbulence=None, sea=sea)
    both = [fowtio.analyse(one, [case]) for one in (model, with_design_physics(model)[0])]
    (alert,), remaining = ([a for a in one.alerts if a.code == "no_diffraction"] for one in both)
    assert not remaining
    plain, diffracted = (one[0].statistics["TwrBsMxt"].equivalent_range for one in both)
    assert plain / diffracted == pytest.approx(1 + alert.effect, rel=0.15)  # one radius for all
