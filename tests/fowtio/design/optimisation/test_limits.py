"""The limits of an optimum and their savings, against problems with a closed form."""

from dataclasses import replace
from types import SimpleNamespace

import numpy as np
import pytest

from fowtio.design.optimisation import tables
from fowtio.design.optimisation.archive import Archive
from fowtio.design.optimisation.file import Stage
from fowtio.design.optimisation.limits import Bound, explain
from fowtio.design.optimisation.results import StageResult
from fowtio.design.optimisation.slopes import descend
from fowtio.study.study_file import DesignLimits
from fowtio_model.sizing.quantities import Constraint, Evaluation, split_name
from fowtio_model.sizing.space import DesignSpace, DesignVariable


def at_most(quantity, limit=1.0):
    return Constraint(quantity=quantity, relation="<=", limit=limit)


def searched(quantities, constraints, x=(0.5, 5.5), y=(0.5, 5.5), budget=30):
    """Return the stage that minimises the "cost" among the `quantities` of x and y."""
    names = tuple(quantities(1.0, 1.0))

    def parts_of(constraint):
        places = [name for name in names if name.startswith(f"{constraint.quantity}:")]
        return [replace(constraint, quantity=name) for name in places] or [constraint]

    def evaluate(designs):
        found = quantities(*designs.T)
        violation = sum(c.excess(found[c.quantity]) for c in constraints)
        values = np.transpose(list(found.values()))
        return Evaluation(
            names=names, values=values, violation=violation, reason=("",) * len(values)
        )

    variables = tuple(
        DesignVariable(name=name, lower=lower, upper=upper, spacing=0.002, is_continuous=True)
        for name, (lower, upper) in {"x": x, "y": y}.items()
    )
    space = DesignSpace(variables=variables, fixed={}, names=("x", "y"))
    archive = Archive(space=space, names=names, evaluate=evaluate)
    parts = [part for constraint in constraints for part in parts_of(constraint)]
    slopes = descend(archive, "cost", parts, space.indices((2.5, 2.5))[0], 0.4, budget)
    best, none = archive.best("cost"), np.zeros(0, dtype=int)
    return StageResult(
        stage=Stage(name="best", line=0),
        space=space,
        constraints=tuple(constraints),
        archive=archive,
        found=best,
        best=best,
        front=none,
        picks=none,
        seconds=0.0,
        model=SimpleNamespace(parts_of=parts_of),
        slopes=slopes,
    )


def held(relaxation):
    return ["".join(v.name for v in side) for side in (relaxation.holds_up, relaxation.holds_down)]


def hyperbola(quantity):
    return lambda x, y: {"cost": x + 4 * y, quantity: 4 / (x * y), "heel_utilisation": x / 20}


@pytest.mark.parametrize("quantity", ["offset_utilisation", "line_life_utilisation", "damage"])
def test_a_saving_does_not_depend_on_the_scale_of_the_slack(quantity):
    """The least x + 4 y with 4 / (x y) ≤ u is 8 / √u."""
    stage = searched(hyperbola(quantity), [at_most(quantity), at_most("heel_utilisation")])
    explanation = explain(stage)
    (relaxation,) = explanation.relaxations
    assert (relaxation.of.quantity, held(relaxation)) == (quantity, ["xy", ""])
    assert relaxation.saving == pytest.approx(8 - 8 / np.sqrt(1.01), rel=0.05)
    assert explanation.unexplained < 0.1


@pytest.mark.parametrize(
    ("ranges", "sides", "savings"),
    [  # the cost is x + 16 / (x u), or 4 / (y u) + 4 y
        ({"x": (0.5, 3.0)}, ["", "x"], [0.01 * 16 / 3, 0.03 * (16 / 9 - 1)]),
        ({"y": (2.0, 5.5)}, ["y", ""], [0.01 * 2, 0.02 * (4 - 1)]),
    ],
)
def test_a_bound_saves_what_its_variable_gains_along_the_constraint(ranges, sides, savings):
    stage = searched(hyperbola("offset_utilisation"), [at_most("offset_utilisation")], **ranges)
    constraint, bound = explain(stage).relaxations
    assert isinstance(bound.of, Bound)
    assert held(bound) == sides
    assert [constraint.saving, bound.saving] == pytest.approx(savings, rel=0.1)


def test_the_parts_of_a_constraint_add_up_and_a_lower_limit_falls():
    """The least x² y / 2 with 3 / x ≤ u, 2 / y ≤ u is 9 / u³; with x y ≥ 8 too, it is 12 / u."""

    def quantities(x, y):
        stations = {"stress_utilisation:1": 3 / x, "stress_utilisation:2": 2 / y}
        stations["stress_utilisation:3"] = 1 / x
        whole = np.max(list(stations.values()), axis=0)
        return {"cost": x**2 * y / 2, "stress_utilisation": whole, "hull_mass": x * y, **stations}

    stress = at_most("stress_utilisation")
    (both,) = explain(searched(quantities, [stress])).relaxations
    assert [split_name(part.quantity)[1] for part in both.parts] == ["1", "2"]
    assert both.saving == pytest.approx(0.03 * 9, rel=0.02)

    heavy = Constraint(quantity="hull_mass", relation=">=", limit=8.0)
    one, mass = explain(searched(quantities, [stress, heavy])).relaxations
    assert (held(one), held(mass), mass.step) == (["x", ""], ["xy", ""], 0.08)
    # The slack of the mass is not logarithmic, so its slopes change on the way to the optimum.
    assert [one.saving, mass.saving] == pytest.approx([0.12, 0.12], rel=0.15)


def test_the_table_gives_the_cost_of_a_metre_of_offset():
    stage = searched(hyperbola("offset_utilisation"), [at_most("offset_utilisation")])
    study = SimpleNamespace(limits=DesignLimits(offset_limit=40.0))
    result = SimpleNamespace(stages={"best": stage}, study=study)
    ((*_, in_thousands, in_per_cent),) = tables.limits_table(result, "best", explain(stage)).rows
    assert (in_thousands, in_per_cent) == pytest.approx((8e3 / 80, 100 / 80), rel=0.05)


def test_a_design_that_no_limit_holds_is_not_explained():
    stage = searched(hyperbola("offset_utilisation"), [at_most("offset_utilisation")], budget=3)
    assert explain(stage) is None
