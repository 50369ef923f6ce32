"""The default design basis: current, air gap, overspeed and anchors, and its list in the report."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.design.tuning.load_cases import severe_cases
from fowtio.errors import ModelError
from fowtio.lifetime.current import with_design_current
from fowtio.lifetime.design_cases import BinWidths, site_load_cases
from fowtio.lifetime.verdict.bounds import utilisations
from fowtio.lifetime.verdict.design_basis import design_basis
from fowtio.lifetime.verdict.report import fatigue_document
from fowtio.resources import case_folder
from tests.support.models import shared_model

SITE = fowtio.load_site("sardinia")
SEA = fowtio.SeaState(significant_height=3.0, peak_period=9.0)
STORM = fowtio.LoadCase(name="storm", wind_speed=0.0, turbulence=None, sea=SEA, safety=1.35)
GUSTS = replace(STORM, name="gusts", wind_speed=16.0, turbulence=0.2)
RATED_SPEED = 12.1 * np.pi / 30  # NREL/TP-500-38060


@pytest.fixture(scope="module")
def model(oc4_folder):
    return shared_model(oc4_folder / "oc4.fowt")


@pytest.fixture(scope="module")
def lifetime(oc4_folder):
    study = fowtio.load(oc4_folder / "oc4_operating.fowt")
    extras = replace(study.options.extras, air_gap_points=((0.0, 0.0, 10.0),))
    options = replace(study.options, extras=extras)
    study = replace(study, options=options, settings=fowtio.Settings(realisations=16))
    settings = fowtio.FatigueSettings(as_is=True)
    return fowtio.fatigue_study(study, cases=[GUSTS, STORM], settings=settings)


def with_settings(lifetime, **values):
    return replace(lifetime, settings=replace(lifetime.settings, **values))


@pytest.mark.parametrize(
    ("of_site", "stated", "in_operation", "in_storm"),
    [
        ({}, None, 0.5, 0.5),
        ({}, 0.8, 0.8, 0.8),
        ({"normal_current": 0.0}, 0.8, 0.0, 0.0),
        ({"extreme_current": 1.2}, None, 0.5, 1.2),
        ({"extreme_current": 0.0}, None, 0.0, 0.0),
    ],
)
def test_a_site_gets_the_currents_that_it_omits(model, of_site, stated, in_operation, in_storm):
    site, settings = replace(SITE, **of_site), fowtio.FatigueSettings(design_current=stated)
    planned = site_load_cases(site, bins=BinWidths(20, 20, 20))
    found = {
        (case.design_cases[-1], case.current.surface_speed if case.current else 0.0)
        for case in with_design_current(planned, model, site, settings)
    }
    expected = {"1.2": 0.0, "6.4": 0.0, "1.3": in_operation, "1.6": in_operation}
    assert found == {*expected.items(), *((name, in_storm) for name in ("6.1", "6.2", "6.3"))}


def test_the_current_follows_the_waves_and_yields_to_rows_and_deck(model):
    oblique = replace(STORM, sea=replace(SEA, heading=0.5))
    kept = replace(STORM, current=fowtio.Current()), replace(STORM, safety=1.0)
    settings = fowtio.FatigueSettings()
    first, *others = with_design_current([oblique, *kept], model, None, settings)
    assert (first.current.sub_surface, first.current.sub_surface_heading) == (0.5, 0.5)
    assert tuple(others) == kept
    flowing = replace(model, current=fowtio.Current(sub_surface=0.2))
    assert with_design_current([STORM], flowing, None, settings) == [STORM]
    (case,) = with_design_current([STORM], flowing, None, replace(settings, design_current=0.7))
    assert case.current.surface_speed == 0.7


@pytest.mark.parametrize(
    "setting", [{"overspeed_limit": 20.0}, {"design_current": -1.0}, {"anchor_factor": 0.0}]
)
def test_a_value_out_of_range_is_refused(setting):
    with pytest.raises(ModelError):
        fowtio.FatigueSettings(**setting)


def test_the_thesis_keeps_its_basis_and_a_search_can_state_its_own(tmp_path):
    thesis = fowtio.load_optimisation("tuscany")
    assert (thesis.design_basis["design_current"], thesis.design_basis["air_gap_limit"]) == (0, 0)
    (tmp_path / "search.opt").write_text(
        f'--- FOWTIO OPTIMISATION FILE ---\nTitle\n"{case_folder("sites") / "passing_5mw.toml"}"'
        " HullFile\nsardinia Site\n1.25 OverspeedLimit\n0 DesignCurrent\n1.5 AnchorFactor\n"
        "--- DESIGN VARIABLES ---\nVariable Lower Upper\ndraft 18 22\n"
    )
    basis = fowtio.load_optimisation(tmp_path / "search.opt").design_basis
    stated = {"overspeed_limit": 1.25, "design_current": 0.0, "anchor_factor": 1.5}
    assert basis == stated | {"directions": "worst"}


@pytest.mark.extended
def test_the_overspeed_is_judged_in_power_production(lifetime):
    highest, _ = lifetime.loads.statistics.select(["RotSpeed"]).maximum[:, 0] / RATED_SPEED
    row = lifetime.criteria["Overspeed"]
    assert (row.value, row.limit) == pytest.approx((highest, 1.2), rel=1e-4)
    assert (row.case.name, row.result) == ("gusts", "failed")
    by_case = utilisations(lifetime.loads, lifetime.settings, lifetime.strengths)["Overspeed"]
    assert by_case == pytest.approx([row.utilisation, 0.0])
    assert "overspeed" not in {alert.code for alert in lifetime.alerts}
    allowed = with_settings(lifetime, overspeed_limit=1.01 * highest)
    assert allowed.criteria["Overspeed"].result == "passed"
    assert allowed.settings.has_requirement
    assert not lifetime.settings.has_requirement


@pytest.mark.extended
def test_a_tuning_for_a_site_has_both_severe_load_cases_at_cut_out(lifetime):
    cases = severe_cases(lifetime.loads.model, SITE, rated=11.4)
    assert {case.design_case for case in cases if case.wind_speed == 25.0} == {"1.3", "1.6"}


@pytest.mark.extended
def test_air_gap_and_anchors_have_their_margins(lifetime):
    crest = lifetime.loads.statistics.select(["RelElev1"]).maximum.max()
    assert lifetime.criteria["Air gap"].utilisation == pytest.approx((crest + 1.5) / 10)
    tension = max(anchor.tension for anchor in lifetime.moorings.anchors)
    assert lifetime.anchor_capacity == pytest.approx(1.3 * tension)


@pytest.mark.extended
def test_the_first_page_lists_the_basis_with_its_sources(lifetime):
    stated = with_settings(lifetime, anchor_factor=1.5)
    basis = design_basis(stated)
    assert {row.entry: (row.text, row.source) for row in basis.values} == {
        "DesignCurrent": ("0.5 m/s", "our assumption"),
        "AirGapLimit": ("1.5 m", "our assumption"),
        "OverspeedLimit": ("1.2", "ROSCO's default"),
        "AnchorFactor": ("1.5", "given by the user"),
    }
    document = fatigue_document(stated)
    assert basis.table.rows in [getattr(block, "rows", None) for block in document.cover.tables]
    assert basis.summary in document.summary
    assert "Design basis" in dict(document.sheets)
    assert "wind on the hull" in document.data["not_checked"]


def test_the_members_have_the_strength_that_the_manual_gives():
    assert fowtio.FatigueSettings().member_strength == pytest.approx(355e6 / 1.15)


@pytest.mark.extended
def test_the_loads_at_a_site_without_current_have_none(model):
    still = replace(SITE, extreme_current=0.0)
    settings = fowtio.FatigueSettings(as_is=True)
    cases = fowtio.fatigue_study(model, still, cases=[STORM], settings=settings).loads.cases
    assert all(case.current is None or case.current.still for case in cases)
