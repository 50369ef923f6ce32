"""The search under the design verdict, and the verification of its winner."""

import json
import re
from dataclasses import replace

import numpy as np
import pytest
from openpyxl import load_workbook

import fowtio
from fowtio.design.optimisation.archive import Archive
from fowtio.design.optimisation.criteria import first_basis
from fowtio.design.optimisation.run import optimise_study
from fowtio.design.optimisation.slopes import descend
from fowtio.lifetime.design_cases import site_load_cases
from fowtio.lifetime.directions import Directions
from fowtio.results import runner
from fowtio_model.sizing.cost import Prices, tower_cost
from fowtio_model.sizing.quantities import CRITERIA, QUANTITIES, Constraint, Evaluation
from fowtio_model.sizing.space import DesignSpace, DesignVariable
from fowtio_model.sizing.tanks import Ballast, Tank

HULL = """kind = "semi"
diameter = 12.0
radius = 32.0
draft = 20.0
central_diameter = 9.5
[parameters]
wall = 0.06
[tower]
height = [10.0, 87.6]
diameter = [9.5, 4.5]
wall = ["= wall", 0.03]
[mooring]
line_diameter = 0.16
"""
SEARCH = """--- FOWTIO OPTIMISATION FILE ---
Few designs
"hull.toml" HullFile
"nrel5mw" Turbine
False Tune
16 NRealisations
12 HeelLimit
--- LOAD CASES ---
Name WindSpeed Turbulence Spectrum Hs Tp Share Safety
low 8 B jonswap 1.2 7 0.8 0
high 16 B jonswap 3 8 0.2 1.35
--- DESIGN VARIABLES ---
Variable Lower Upper Spacing
wall 0 {thickest} {spacing}
--- STAGES ---
Stage Method
best grid
"""


def search_file(thickest=0.055):
    """Return a search of three tower walls, of which the first has no thickness."""
    return SEARCH.format(thickest=thickest, spacing=thickest / 2)


def hyperbola(path=None, spacing=0.005):
    """Return the problem of the least x + 4 y with x y ≥ 4; no design has x y < 3.5."""

    def evaluate(designs):
        x, y = designs.T
        values = np.where(x * y < 3.5, np.nan, [x + 4 * y, 4 / (x * y)]).T
        violation = np.maximum(4 - x * y, 0.0)
        return Evaluation(names=names, values=values, violation=violation, reason=("",) * len(x))

    names = ("cost", "stress_utilisation")
    variables = tuple(
        DesignVariable(name=n, lower=0.5, upper=5.5, spacing=spacing, is_continuous=spacing < 0.1)
        for n in "xy"
    )
    space = DesignSpace(variables=variables, fixed={}, names=("x", "y"))
    return Archive(space=space, names=names, evaluate=evaluate, path=path)


def least_cost(archive, start, allowed=1.0):
    limit = Constraint(quantity="stress_utilisation", relation="<=", limit=allowed)
    descend(archive, "cost", [limit], archive.space.indices(start)[0], 0.4, budget=20)
    return archive.value("cost", archive.best("cost"))


@pytest.mark.parametrize("start", [(5.5, 5.5), (1.9, 1.9), (1.0, 5.0), (1.8, 1.8)])
def test_the_descent_ends_within_one_per_cent_of_the_closed_form(start):
    assert 8 <= least_cost(hyperbola(), start) < 8.08  # at x = 4, y = 1


def test_a_descent_on_a_coarse_grid_ends_at_a_best_point_of_that_grid():
    # That point is (4, 1). The cheaper neighbour (3.5, 1) has the utilisation 1.14.
    assert least_cost(hyperbola(spacing=0.5), (5.5, 5.5), allowed=1.05) == 8


def test_known_slopes_save_the_differences():
    limit = [Constraint(quantity="stress_utilisation", relation="<=", limit=0.9)]
    first, second = hyperbola(), hyperbola()
    start = first.space.indices((4.5, 1.2))[0]
    slopes = descend(first, "cost", limit, start, 0.4, budget=20)
    descend(second, "cost", limit, start, 0.4, budget=2, known=slopes)
    assert second.evaluated == 2
    assert np.count_nonzero(second.indices[1] - start) == 2  # a step, and no difference


@pytest.mark.parametrize(("most", "takes_differences"), [(20.0, False), (8.0, True)])
def test_a_new_constraint_needs_differences_only_if_it_is_violated(most, takes_differences):
    limit = [Constraint(quantity="stress_utilisation", relation="<=", limit=0.9)]
    first, second = hyperbola(), hyperbola()
    start = first.space.indices((4.5, 1.2))[0]  # its cost is 9.3
    slopes = descend(first, "cost", limit, start, 0.4, budget=20)
    limit.append(Constraint(quantity="cost", relation="<=", limit=most))
    descend(second, "cost", limit, start, 0.4, budget=2, known=slopes)
    assert (np.count_nonzero(second.indices[1] - start) == 1) == takes_differences


@pytest.mark.extended
def test_a_descent_resumes_from_its_history(tmp_path):
    first = least_cost(hyperbola(tmp_path / "history.nc"), (3, 3))
    again = hyperbola(tmp_path / "history.nc")
    assert (least_cost(again, (3, 3)), again.evaluated) == (first, 0)


def test_few_load_cases_have_all_hours_the_largest_thrust_and_the_storm():
    cases = site_load_cases(fowtio.load_site("sardinia"))
    *fatigue, thrust, storm, mirrored = first_basis(cases, 11.0, Directions()).cases
    assert len(fatigue) == 3
    assert storm.parked.yaw_error == -mirrored.parked.yaw_error != 0
    assert sum(case.hours for case in fatigue) == pytest.approx(sum(case.hours for case in cases))
    assert (thrust.design_case, round(thrust.wind_speed), storm.design_case) == ("1.6", 11, "6.1")


@pytest.mark.parametrize(("second", "reserve"), [((10.0, 0.0), 0.1), ((-10.0, 0.0), 0.4)])
def test_only_tanks_in_one_place_can_share_their_ballast(second, reserve):
    tanks = tuple(
        Tank(member="", density=1025, mass=mass, capacity=10, level=0, centre=centre)
        for mass, centre in ((1, (-10.0, 0.0)), (7, second))
    )
    assert Ballast(moments=np.zeros((4, 4)), tanks=tanks).reserve == pytest.approx(reserve)


def test_a_tower_costs_its_steel_and_its_paint():
    tube = fowtio.TowerTube(height=[10, 110], diameter=[8.05, 4.05], wall=[0.05, 0.05])
    cost = tower_cost(tube, Prices(steel=2.0, labour=0.0, paint=10.0)).cost
    assert cost == pytest.approx(np.pi * 6 * 100 * (0.05 * 8500 * 2.0 + 10.0))


def test_designs_have_wave_drift_in_the_depth_of_the_site(tmp_path):
    (tmp_path / "hull.toml").write_text(HULL)
    text = search_file().replace(" 0.8 ", " - ").replace(" 0.2 ", " - ")
    (tmp_path / "a.opt").write_text(text.replace("False Tune", "sardinia Site\ntuscany CostFile"))
    study = fowtio.load_optimisation(tmp_path / "a.opt")
    assert (study.options["wave_drift"], study.cost.depth) == ("members", 370)


@pytest.mark.parametrize(
    ("in_hull", "in_search", "message"),
    [
        ("[platform]\ncentre_of_mass = -10", "", "would not follow"),
        ("", "9.5 TowerDiameter\n0.09 TowerWall", "gives the tower"),
        ("", "sardinia Site", "all hours"),
    ],
)
def test_inputs_that_would_give_a_false_pass_are_refused(tmp_path, in_hull, in_search, message):
    (tmp_path / "hull.toml").write_text(HULL + in_hull)
    (tmp_path / "a.opt").write_text(search_file().replace("False Tune", in_search))
    with pytest.raises(fowtio.FowtioError, match=message):
        fowtio.load_optimisation(tmp_path / "a.opt")


def optimise(cli, folder, thickest):
    (folder / "hull.toml").write_text(HULL)
    (folder / "few.opt").write_text(search_file(thickest))
    return cli("optimise", folder / "few.opt", "-o", folder / "out", "--jobs", 1, "--json")


def search(cli, folder, thickest):
    done = optimise(cli, folder, thickest)
    assert done.code in (0, 3), done.err
    return done.code, json.loads(done.out)


def interrupt(*_, **__):
    raise KeyboardInterrupt


def reported(folder):
    """Return the results of the verdicts in a report, its text, and the cells of its workbook."""
    page = (folder / "optimisation.html").read_text(encoding="utf-8")
    book = load_workbook(folder / "optimisation.xlsx")
    cells = {sheet.title: [cell for row in sheet.values for cell in row] for sheet in book}
    return re.findall(r'class="verdict (\w+)"', page), page, cells


@pytest.mark.slow
def test_a_search_that_is_interrupted_at_once_has_a_report(cli, small_study, tmp_path, monkeypatch):
    monkeypatch.setattr("fowtio.design.optimisation.rounds.evaluate", interrupt)
    assert cli("optimise", small_study, "-o", tmp_path / "out", "--jobs", 1).code == 130
    verdicts, _, cells = reported(tmp_path / "out")
    assert (verdicts, next(iter(cells))) == ([fowtio.alerts.ATTENTION], "Unfinished")


@pytest.mark.extended
def test_search_loads_and_sweep_have_one_verdict(cli, tmp_path):
    """Of three towers, one cannot be built, and one is cheaper than the winner but too weak.

    The search is interrupted in the verdict of the winner, and continued.
    """
    with pytest.MonkeyPatch.context() as patch:  # unlike the fixture, this keeps cached values
        patch.setattr("fowtio.design.optimisation.rounds.verify", interrupt)
        assert optimise(cli, tmp_path, thickest=0.055).code == 130
    verdicts, _, cells = reported(tmp_path / "out")
    assert verdicts == [fowtio.alerts.ATTENTION]
    assert 0.055 in cells["Unfinished"]
    assert not (tmp_path / "out" / "designs").exists()

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("fowtio.design.optimisation.rounds.evaluate", interrupt)  # all are stored
        status, found = search(cli, tmp_path, thickest=0.055)
    stage = found["stages"]["best"]
    assert (status, stage["optimum"], stage["feasible"]) == (0, {"parameters.wall": 0.055}, 1)
    assert len(stage["failures"]) == 2
    verdicts, page, cells = reported(tmp_path / "out")
    assert (verdicts, "Unfinished" in cells) == ([fowtio.alerts.PASSED], False)
    for_people = f"{page} {cells} {stage['failures']} {stage['active']}"
    assert not [name for name in QUANTITIES if "_" in name and name in for_people]

    model = fowtio.build(found["designs"]["best"])
    loads = fowtio.fatigue_study(model)
    assert loads.verdict.result == stage["verdict"]["result"] == fowtio.alerts.PASSED
    # Equation 8.1 of the source thesis gives the capacity of an anchor from its mass in tonnes.
    anchor_mass = stage["cost_quantities"]["Anchors (drag)"]["quantity"] / 3e3
    assert 392.28e3 * anchor_mass**0.92 == pytest.approx(1.3 * loads.anchor_tension, rel=1e-3)
    assert loads.weakest_station is not loads.stations[0]
    grid = fowtio.sweep(model, model.cases, hull={"wall": [0.0, 0.055]})
    assert grid["verdict"].values.tolist() == [fowtio.alerts.FAILED, fowtio.alerts.PASSED]
    # The digits of the deck differ, and a life goes with up to the fifth power of a load.
    assert grid["cost"][1] == pytest.approx(stage["values"]["cost"], rel=1e-3)
    for name in ("tower_life", "line_life", "stress", "tension", "heel"):
        row = loads.criteria[CRITERIA[f"{name}_utilisation"]]
        searched = stage["values"][f"{name}_utilisation"]
        assert searched == pytest.approx(row.at_most or row.utilisation, rel=5e-3), name
        swept = grid["utilisation"].sel(criterion=row.name)[1]
        assert swept == pytest.approx(row.utilisation, rel=5e-3), name


@pytest.mark.slow
def test_without_a_passing_design_the_status_is_3(cli, tmp_path):
    status, found = search(cli, tmp_path, thickest=0.025)
    assert (status, found["stages"]["best"]["verdict"]["result"]) == (3, fowtio.alerts.FAILED)
    assert "no design is feasible" in (tmp_path / "out" / "optimisation.html").read_text()


@pytest.mark.slow
def test_the_rounds_end_when_a_design_wins_again(cli, tmp_path, monkeypatch):
    """The strongest tower misses its life, but is taken to be close enough for another round."""
    monkeypatch.setattr("fowtio.design.optimisation.rounds._ROOM", 1e3)
    monkeypatch.delenv("FOWTIO_REUSE")  # the constant enters no stored value
    status, found = search(cli, tmp_path, thickest=0.025)
    assert (status, found["stages"]["best"]["verdict"]["result"]) == (3, fowtio.alerts.FAILED)
    assert len(list((tmp_path / "out" / "history").glob("best*.nc"))) == 2  # of four allowed rounds


@pytest.mark.slow
def test_a_descent_without_a_folder_finds_a_lighter_tower_with_a_stable_controller(tmp_path):
    (tmp_path / "hull.toml").write_text(HULL)
    text = SEARCH.replace("wall 0 {thickest} {spacing}", "wall 0.03 0.08 0.005")
    constraint = "--- CONSTRAINTS ---\nQuantity Relation Limit\nloop_margin >= 0.05\n"
    text = text.replace("best grid", "best slopes").replace("--- STAGES", f"{constraint}--- STAGES")
    (tmp_path / "descent.opt").write_text(text)
    result = optimise_study(fowtio.load_optimisation(tmp_path / "descent.opt"))
    best = result.stages["best"]
    assert best.passes
    assert best.value("cost") < result.reference_values["cost"]
    assert 0.05 <= best.value("loop_margin") < 1


@pytest.mark.slow
def test_the_shutdowns_come_last_and_no_load_case_is_solved_again(tmp_path, monkeypatch):
    solved, solve = [], runner._solve_task

    def counting(reduction, for_file, task):
        solved.extend(case for group in task.groups for case in group)
        return solve(reduction, for_file, task)

    monkeypatch.setattr(runner, "_solve_task", counting)
    (tmp_path / "hull.toml").write_text(HULL)
    site = 'sardinia Site\n"1.2 5.1 6.1 6.4" DLCs\n"12 6 12" Bins\n1 Rounds\n'
    site += "1.3 OverspeedLimit\n"  # the controller is not tuned
    variables = "--- DESIGN VARIABLES ---\nVariable Lower Upper Spacing\nwall 0 0.06 0.06\n"
    (tmp_path / "a.opt").write_text(SEARCH.partition("12 HeelLimit")[0] + site + variables)
    stage = optimise_study(fowtio.load_optimisation(tmp_path / "a.opt")).stages["best"]
    check = stage.verification
    assert (stage.passes, check.lacks_shutdowns) == (True, False)
    shutdowns = [case for case in check.loads.loads.cases if case.shutdown]
    assert solved[-4:] == shutdowns

    # A later verdict without shutdowns keeps their effect on the search.
    name = "stress_utilisation:1"
    plain, raised = (
        replace(check, lacks_shutdowns=lacks).corrected_designs({name: 1.5}).basis.factors[name]
        for lacks in (False, True)
    )
    assert raised == pytest.approx(1.5 * plain, rel=1e-4)  # factors have five digits
