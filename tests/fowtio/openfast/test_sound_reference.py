"""The default settings of a run add no error of their own to OpenFAST's record."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.formats.openfast.input import read_input
from fowtio.openfast.runs import Plan, record, reference_table, write_runs
from fowtio.resources import case_folder
from validation.tools.reference_runs import stored_plan
from validation.tools.third_party import SHARED

IEA22 = SHARED / "decks/iea22_semi/IEA-22-280-RWT-Semi/IEA-22-280-RWT-Semi.fst"


def in_oblique_sea(deck, heading, **values):
    sea = fowtio.SeaState(
        significant_height=3.0, peak_period=8.0, heading=np.radians(heading), **values
    )
    case = fowtio.LoadCase(name="s", wind_speed=0.0, turbulence=None, sea=sea)
    return replace(fowtio.load(deck), cases=(case,))


def cells(sea):
    return np.array([sea.number(f"{a}_HalfWidth") / (sea.number(f"N{a}") - 1) for a in "XY"])


@pytest.fixture(scope="module")
def nrel5mw(tmp_path_factory):
    """A function that writes a load case, and returns the main file and AeroDyn's."""
    study = fowtio.load(case_folder("scorecard/semi_5mw") / "study.fowt")

    def write(case, plan):
        folder = tmp_path_factory.mktemp("runs")
        _, (run,) = write_runs(study, folder, replace(plan, cases=(case,)))
        return [read_input(folder / run.name / name) for name in ("main.fst", "Aero.dat")]

    return write


@pytest.mark.slow
def test_an_operating_rotor_has_the_continuous_inflow_and_resolved_outputs(nrel5mw):
    main, aerodyn = nrel5mw("high", Plan())
    assert aerodyn.integer("DBEMT_Mod") == 3
    # At 14 m/s the rotor thrust is about 460 kN (NREL/TP-500-38060, figure 9-1, less the weight).
    induction = (1 - np.sqrt(1 - 460e3 / (1.225 / 2 * np.pi * 63**2 * 14**2))) / 2
    expected = 1.1 / (1 - 1.3 * induction) * 63 / 14
    assert aerodyn.number("tau1_const") == pytest.approx(expected, rel=0.1)
    # Table 9-1 of that report has 1.09 Hz for the edgewise and 2.94 Hz for the second tower mode.
    assert main.number("DT_Out") <= min(1 / (12 * 1.09), 1 / (4 * 2.94))


@pytest.mark.slow
@pytest.mark.parametrize(("name", "tolerance"), [("semi_15mw", 1e-6), ("barge_5mw", 1e-4)])
def test_only_floating_feedback_gets_a_finer_tolerance(name, tolerance, tmp_path):
    study = fowtio.load(case_folder(f"scorecard/{name}") / "study.fowt")
    _, (run,) = write_runs(study, tmp_path, Plan(cases=("low",)))
    assert read_input(tmp_path / run.name / "main.fst").number("ConvTol") == tolerance


@pytest.mark.slow
def test_a_parked_rotor_keeps_its_aerofoils_except_in_the_stored_references(nrel5mw):
    assert nrel5mw("storm", Plan())[1].integer("UA_Mod") == 3
    assert nrel5mw("storm", stored_plan())[1].integer("UA_Mod") == 0
    main, aerodyn = nrel5mw("high", stored_plan())
    assert (main.number("DT_Out"), aerodyn.integer("DBEMT_Mod")) == (0.25, 2)


@pytest.mark.ci_cases("0-600-2.0")
@pytest.mark.reference("decks")
@pytest.mark.parametrize(
    ("heading", "duration", "spreading"),
    [(90, 600, None), (40, 60, None), (40, 3600, None), (0, 600, 2.0)],
)
def test_the_grid_resolves_the_waves_at_the_tower_frequency(tmp_path, heading, duration, spreading):
    """They are 14.6 m long, and need four points."""
    study = in_oblique_sea(IEA22, heading, spreading=spreading)
    _, runs = write_runs(study, tmp_path, Plan(duration=duration))
    assert sum(run.duration - run.transient for run in runs) >= duration
    along = 1.0 if spreading else [np.cos(np.radians(heading)), np.sin(np.radians(heading))]
    for run in runs:
        assert max(cells(read_input(tmp_path / run.name / "SeaSt.dat")) * along) < 14.6 / 4


@pytest.mark.slow
def test_a_long_oblique_sea_keeps_the_resolution_of_the_deck_in_several_seeds(oc4_folder, tmp_path):
    """The deck has cells of 5 m along x, 12 layers and a wave step of 0.1 s."""
    study = in_oblique_sea(oc4_folder / "input" / "oc4.fst", 45)
    written, runs = write_runs(study, tmp_path, Plan(seeds=2))
    seas = [read_input(tmp_path / run.name / "SeaSt.dat") for run in runs]
    assert sum(sea.number("WaveTMax") for sea in seas) == pytest.approx(2 * 3600, abs=len(runs))
    assert len({sea.integer("WaveSeed(1)") for sea in seas}) == len(runs)
    assert len(written.references[0].files) == len(runs)
    for sea in seas:
        assert [*cells(sea), sea.number("WaveDT")] == [5.0, 5.0, 0.1]
        assert 25 * 25 * 12 * sea.number("WaveTMax") / 0.1 < 1e8


@pytest.mark.slow
def test_the_printed_table_names_all_seeds_of_a_split_run(oc4_folder, tmp_path):
    path = tmp_path / "s.fowt"
    text = f'--- FOWTIO STUDY FILE ---\nSea\n"{oc4_folder}/input/oc4.fst" Deck\n'
    text += "--- LOAD CASES ---\nName Hs Tp WaveDir\nsea 3 8 45\n"
    path.write_text(text)
    study, runs = write_runs(fowtio.load(path), tmp_path, Plan())
    records = [record(tmp_path, run) for run in runs]
    for file in records:
        file.touch()
    path.write_text(text + reference_table(study, tmp_path))
    assert len(records) > 1
    assert list(fowtio.load(path).references[0].files) == records
