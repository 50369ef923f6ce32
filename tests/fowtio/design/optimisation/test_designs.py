"""The quantities of a design are those of `run` and `loads` on its exported study."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.variants import analyse_designs, can_batch
from fowtio.design.optimisation.evaluate import evaluate
from fowtio.design.optimisation.labels import name_in_sentence, violation_text
from fowtio.design.optimisation.run import designs_of
from fowtio_model.environment.current import Current
from fowtio_model.environment.sea import SeaState
from fowtio_model.sizing.quantities import QUANTITIES, RESPONSE, VERDICT, Constraint, check_name
from fowtio_model.sizing.space import DesignSpace, DesignVariable
from fowtio_model.turbine.aero.aerodynamics import Parked
from tests.support import SEARCHES

pytestmark = pytest.mark.extended

DESIGNS = np.array(
    [
        [14.0, 39.0, 22.5, 837.6, 830.0],
        [20.0, 45.0, 31.5, 840.0, 825.0],
        [16.5, 33.0, 20.0, 800.0, 795.0],
    ]
)
SEA = SeaState(significant_height=4.93, peak_period=8.68, heading=np.radians(40.0))
RATED = LoadCase(name="rated", wind_speed=11.0, turbulence="B", sea=SEA)
STORM = LoadCase(
    name="storm",
    wind_speed=40.0,
    turbulence=0.11,
    parked=Parked(),
    wind_heading=np.radians(20.0),
    sea=SeaState(significant_height=10.0, peak_period=13.5, heading=np.radians(-70.0)),
)
CALM = LoadCase(name="calm", wind_speed=0.0, turbulence=None, sea=STORM.sea)
SWELL = SeaState(kind="table", omega=np.array([0.3, 0.4, 0.5]), spectrum=np.array([0.0, 3.0, 0.0]))
CROSSING = replace(RATED, sea=replace(SEA, spreading=4.0), more_seas=(SWELL,))
SETTINGS = fowtio.Settings(duration=10800.0, realisations=16, seed=3)
REPORTED = {  # quantity: channel, and attribute of the statistics
    "mean_surge": ("PtfmOffset", "mean"),
    "mean_pitch": ("PtfmHeel", "mean"),
    "tower_moment_mean": ("TwrBsMxyt", "mean"),
    "mean_tension": ("T[1] T[2] T[3]", "mean"),
    "surge_std": ("PtfmOffset", "std"),
    "heave_std": ("PtfmHeave", "std"),
    "nacelle_acceleration_std": ("NcIMUTAxys", "std"),
    "tower_moment_std": ("TwrBsMxyt", "std"),
    "tension_std": ("T[1] T[2] T[3]", "std"),
    "extreme_surge": ("PtfmOffset", "maximum"),
    "extreme_pitch": ("PtfmHeel", "maximum"),
    "extreme_tower_moment": ("TwrBsMxyt", "maximum"),
    "extreme_tension": ("T[1] T[2] T[3]", "maximum"),
}


def design_model(name="tuscany", **changes):
    """Return the designs of a study in an operating case and a storm."""
    cases = {
        "cases": (RATED, STORM),
        "probabilities": {"rated": 0.9, "storm": 0.1},
        "settings": SETTINGS,
    }
    path = SEARCHES / f"{name}.opt"
    return designs_of(
        replace(fowtio.load_optimisation(path if path.is_file() else name), **cases | changes)
    )


@pytest.fixture(scope="module")
def model():
    return design_model()


@pytest.mark.parametrize(
    ("name", "changes"),
    [
        ("tuscany", {}),
        ("sardinia", {"cases": (CROSSING, replace(STORM, current=Current(sub_surface=0.8)))}),
        ("tuscany", {"options": {"wave_drift": "members", "surface_drag": "yes"}}),
        ("controller", {}),
        ("spar", {}),
        ("barge", {}),
    ],
)
@pytest.mark.slow
def test_the_search_equals_run_and_loads_on_the_exported_study(tmp_path, name, changes):
    model = design_model(name, **changes)
    # The first design is compared; a second one makes the search use a batch where it can.
    designs = DESIGNS[:2] + [0, 0, 0, 0, 40 * (name == "sardinia")]
    if model.study.hull is not None:
        sizes = model.reference().dimensions
        designs = np.array([list((sizes | {"draft": 1.1 * sizes["draft"]}).values())])
    study = fowtio.load(model.export("best", designs[0], tmp_path / "best"))
    assert study.settings.linear == model.settings
    study = replace(study, settings=model.settings)
    exported = fowtio.build(study)
    results = fowtio.analyse(exported, study.cases[1:], study.settings)
    expected = {
        f"{quantity}:{result.case.name}": getattr(
            result.all_statistics.select(names.split()), kind
        ).max()
        for quantity, (names, kind) in REPORTED.items()
        for result in results
    }
    as_is = fowtio.FatigueSettings(
        as_is=model.study.hull is None, thesis_weld=model.study.hull is None
    )
    lifetime = fowtio.fatigue_study(exported, cases=study.cases[1:], settings=as_is)
    dels = dict(zip(lifetime.design.channels, lifetime.design.equivalent_range, strict=True))
    # The source thesis knows only the tower base.
    stations = lifetime.stations if model.study.hull else lifetime.stations[:1]
    expected["damage"] = max(station.damage.total.max() for station in stations)
    expected["equivalent_moment"] = dels["TwrBsMxyt"]
    expected["equivalent_tension"] = max(v for n, v in dels.items() if n.startswith("T["))
    found = evaluate(model, designs, list(expected))
    assert found.reason[0] == ""
    factors = [QUANTITIES[quantity.split(":")[0]].factor for quantity in found.names]
    reported = dict(zip(found.names, found.values[0] / factors, strict=True))
    # The commands must agree within 0.5 %. Only the digits of the exported files differ.
    assert reported == pytest.approx(expected, rel=1e-3)


@pytest.mark.slow
@pytest.mark.parametrize(("case", "line_dynamics"), [(RATED, True), (CALM, False)])
def test_a_design_in_a_batch_equals_the_design_alone(case, line_dynamics):
    model = design_model(line_dynamics=line_dynamics)
    models = [model.design(design).model for design in DESIGNS]
    for result in analyse_designs(models, case, model.settings):
        alone = fowtio.analyse(result.model, [case], model.settings)[0].all_statistics
        for kind in ("mean", "std", "equivalent_range", "maximum", "minimum"):
            # The tolerance of the iteration is 1e-4 of the response, also where a mean vanishes.
            found, expected = getattr(result.all_statistics, kind), getattr(alone, kind)
            assert (abs(found - expected) <= 1e-4 * np.fmax(abs(expected), alone.std) + 1e-9).all()


def test_a_parked_rotor_in_wind_is_not_batched(model):
    """Its wind loads depend on the heel of each design."""
    floater = model.design(DESIGNS[0]).model
    assert can_batch(floater, RATED, model.settings)
    assert not can_batch(floater, STORM, model.settings)


def test_the_studies_of_the_source_use_dirlik():
    assert fowtio.load_optimisation("tuscany").settings.del_method == "dirlik"
    assert fowtio.load_optimisation("three_columns").settings.del_method == "rainflow"


def test_every_quantity_has_a_value(model):
    design = model.design(DESIGNS[0])
    for name, quantity in QUANTITIES.items():
        if (
            quantity.level == VERDICT
        ):  # these need a controller and limits; see test_verified_search.py
            continue
        assert np.isfinite(design.value(name + ":rated" * (quantity.level == RESPONSE))), name


def test_the_first_optimum_of_the_thesis_breaks_a_constraint_on_the_frequency_margin(model):
    """Its tower mode lies just below 3P at 11 m/s, so the blades pass it at a lower speed."""
    limit = Constraint(quantity="frequency_margin:rated", relation=">=", limit=0.05)
    evaluation = evaluate(model, DESIGNS[1:2], [], [limit])
    assert evaluation.reason[0] == violation_text(limit, 0.0)
    design = model.design(DESIGNS[1])
    passing = 3 * design.result("rated").point.turbine.rotor_speed
    tower = design.natural_frequency("rated", "tower_fa1")
    assert tower < passing
    assert evaluation.values[0, 0] == 0


def test_the_use_of_the_anchors_of_the_source_thesis(model):
    design = model.design(DESIGNS[1])
    maximum = design.statistics("rated").select(["T_a[1]", "T_a[2]", "T_a[3]"]).maximum.max()
    sufficient = maximum / design.moorings("rated").anchor_tension.max()
    for factor in (0.99, 1.01):
        cost = replace(design.study.cost, safety=factor * sufficient)
        sized = replace(design, study=replace(design.study, cost=cost))
        assert sized.value("anchor_use:rated") == pytest.approx(1 / factor)


def test_infeasible_designs_carry_the_reason_and_are_not_analysed_further(model):
    impossible = [[14.0, 30.0, 20.0, 837.6, 700.0], [13.0, 40.0, 20.0, 837.6, 830.0]]
    limits = [
        Constraint(quantity="mean_pitch:rated", relation="<=", limit=2.0),
        Constraint(quantity="platform_mass", relation="<=", limit=4e4),
    ]
    found = evaluate(model, np.concatenate([DESIGNS, impossible]), ["tower_moment:storm"], limits)
    assert found.reason[0].startswith(name_in_sentence("mean_pitch:rated"))
    assert found.reason[1].startswith(name_in_sentence("platform_mass"))
    assert "straight distance" in found.reason[3]
    assert "outside the database" in found.reason[4]  # which the rest of its batch survives
    assert np.isnan(found.values[1, found.names.index("mean_pitch:rated")])
    assert np.isnan(found.values[[0, 1, 3], found.names.index("tower_moment:storm")]).all()
    # The earlier a design fails, the larger is its violation.
    assert found.violation[3] > found.violation[1] > found.violation[0] > 0


def test_names_of_quantities_are_checked():
    assert check_name("mean_pitch:rated", ["rated"]) is None
    assert "did you mean mean_pitch" in check_name("mean_pich:rated", ["rated"])
    assert "needs a load case" in check_name("mean_pitch", ["rated"])
    assert "there are rated" in check_name("mean_pitch:storm", ["rated"])
    assert "takes no load case" in check_name("steel_mass:rated", ["rated"])


def test_the_space_of_designs_and_back():
    space = DesignSpace(
        variables=(
            DesignVariable(
                name="line_length", lower=-20, upper=20, spacing=5, relative_to="anchor_radius"
            ),
            DesignVariable(name="diameter", lower=14, upper=20, spacing=0.5),
            DesignVariable(name="anchor_radius", lower=570, upper=950, spacing=10),
        ),
        fixed={"radius": 40.0, "draft": 25.0},
    )
    assert space.size == 9 * 13 * 39
    indices = np.array([[0, 0, 0], [8, 12, 38], [4, 3, 20]])
    designs = space.designs(indices)
    assert designs[0] == pytest.approx([14.0, 40.0, 25.0, 570.0, 550.0])
    assert designs[1] == pytest.approx([20.0, 40.0, 25.0, 950.0, 970.0])
    assert (space.indices(designs) == indices).all()
    smaller = space.reduced(designs[1:])
    assert smaller.size == 5 * 10 * 19
    assert (smaller.designs(smaller.indices(designs[1:])) == designs[1:]).all()
    assert len(space.every()) == space.size
