"""The forces of docs/how-to/python.md, against the built-in drag and against closed forms."""

import re
from dataclasses import replace
from types import SimpleNamespace

import numpy as np
import pytest

import fowtio
from fowtio.forces import Channel, ConstantMatrices, Force, LinearisedForce, LinearTerms, PointForce
from tests.support import ROOT

pytestmark = pytest.mark.extended

PAGE = ROOT / "docs" / "how-to" / "python.md"


@pytest.fixture(scope="module")
def page(oc4_folder):
    _, section = PAGE.read_text("utf-8").split("## Add forces and bodies")
    code = "".join(re.findall(r"^```python\n(.*?)^```", section, re.M | re.S))
    exec(code.replace("my_study", oc4_folder.as_posix()), names := {})
    return SimpleNamespace(**names)


def test_a_damper_of_exponent_two_is_quadratic_damping(page):
    """Both iterations stop at a residual of 1e-4."""
    model = page.model.with_value("options.drag_model", "relative")
    own = replace(model, forces=(page.HeaveDamper(5e6, 2.0),))
    matrix = replace(model, quadratic_damping=np.diag([0, 0, 5e6, 0, 0, 0]))
    found, expected, without = (
        fowtio.analyse(m, [page.swell])[0].statistics.select(["PtfmHeave"]).std
        for m in (own, matrix, model)
    )
    assert found == pytest.approx(expected, rel=2e-4)
    assert found < 0.9 * without


def test_the_buoy_obeys_its_equation_and_loads_the_platform(page):
    result = page.coupled["swell"]
    omega, channels = result.solution.omega, result.solution.channels
    rao = dict(zip(channels.names, channels.to_wave[0].T, strict=True))
    stroke = rao["buoy.heave"] - (rao["PtfmHeave"] - 60.0 * rao["PtfmPitch"])
    link = 1e5 + 2e5j * omega
    waves = page.waterplane * np.exp(-60j * omega**2 / 9.80665)
    assert rao["Stroke"] == pytest.approx(stroke)
    assert (page.waterplane - 3e5 * omega**2) * rao["buoy.heave"] + link * stroke == pytest.approx(
        waves
    )
    alone, modes = page.damped["swell"].point, result.point.modes
    pitch = [np.linalg.inv(p.mean.stiffness)[4, 4] for p in (result.point, alone)]
    series = 60.0**2 / (1 / 1e5 + 1 / page.waterplane + 1 / alone.mean.stiffness[2, 2])
    assert 1 / pitch[0] - 1 / pitch[1] == pytest.approx(series, rel=0.01)  # the mean pitch changes
    uncoupled = np.sqrt((page.waterplane + 1e5) / 3e5)
    # At the boom, the platform has more than ten times the mass of the buoy.
    assert modes.frequency[modes.names.index("buoy.heave")] == pytest.approx(uncoupled, rel=0.02)


def test_a_failed_iteration_names_load_case_force_and_residual(page):
    model = replace(page.model, forces=(page.HeaveDamper(3e7, 2.0),))
    with pytest.raises(fowtio.ModelError, match=r"'swell'.*'heave damper'.*residual \d"):
        fowtio.analyse(model, [page.swell], fowtio.Settings(max_iterations=1))


@pytest.mark.parametrize(("dof", "message"), [("haeve", "unknown degrees"), ("buoy.x", "mass")])
def test_wrong_degrees_of_freedom(page, dof, message):
    spring = ConstantMatrices("spring", [dof], stiffness=[[1e5]])
    with pytest.raises(fowtio.ModelError, match=message):
        fowtio.analyse(replace(page.model, forces=(spring,)), [page.swell])


class Spring(Force):
    """A spring whose linear terms omit its stiffness."""

    name, dofs = "spring", ("surge",)

    def __init__(self, **terms):
        self.given = LinearTerms(**terms)

    def static(self, position):
        return 1e6 - 3e5 * position, [[3e5]]

    def linearise(self, position, excitation):
        return self.given


class IteratedSpring(Spring, LinearisedForce):
    linearise = Force.linearise

    def update(self, motion, coefficients):
        return np.ones(len(motion.mean))

    def terms(self, coefficients):
        return self.given


def with_force(page, force):
    return fowtio.analyse(replace(page.model, forces=(force,)), [page.swell])


@pytest.mark.parametrize("kind", [Spring, IteratedSpring])
def test_the_static_stiffness_acts_on_modes_and_response(page, kind):
    """The grids differ with the initial damping; each is accurate to 0.2 %."""
    matrices = ConstantMatrices(
        "spring", ["surge"], stiffness=[[3e5]], damping=[[1e6]], force=[1e6]
    )
    found, expected = (with_force(page, f)[0] for f in (kind(damping=[[1e6]]), matrices))
    assert found.statistics.std[0] == pytest.approx(expected.statistics.std[0], rel=2e-3)
    assert found.point.modes.frequency_infinite == pytest.approx(
        expected.point.modes.frequency_infinite
    )
    with pytest.raises(fowtio.ModelError, match="give the static part as stiffness"):
        with_force(page, kind(dynamic_stiffness=[[3e5 + 1e4j]]))


@pytest.mark.parametrize(
    ("force", "text"),
    [
        (ConstantMatrices("stay", ["tower_ss2"], stiffness=[[1e6]]), "No result includes"),
        (ConstantMatrices("pull", ["tower_fa1"], force=[1e5]), "not one load at one height"),
        (IteratedSpring(damping=[[-3e6]]), "Surge is unstable"),
        (IteratedSpring(stiffness=[[-3e5]]), "statically unstable in surge"),
    ],
)
def test_alerts_of_forces(page, force, text):
    assert any(text in alert.message for alert in with_force(page, force).alerts)
    documented = (*page.damped.alerts, *page.coupled.alerts)
    assert not {"user_force", "unstable"} & {alert.code for alert in documented}


@pytest.mark.slow
def test_a_copy_of_the_floater_responds_like_the_floater(page):
    """Motions differ by the iteration's residual, tensions by the averaging (2 %)."""
    found = page.pair["swell"].statistics
    twin = found.select(["twin.surge", "twin.heave", "twin.pitch", "lines.T[2]"])
    first = found.select(["PtfmSurge", "PtfmHeave", "PtfmPitch", "T[2]"])
    assert twin.std[:3] == pytest.approx(first.std[:3], rel=1e-3)
    assert (twin.mean[3], twin.std[3]) == pytest.approx((first.mean[3], first.std[3]), rel=0.02)
    assert page.pair.to_xarray().dof_unit.sel(dof="twin.pitch") == "rad"


def surge_force(**members):
    return type("Mine", (Force,), {"name": "mine", "dofs": ("surge",)} | members)()


@pytest.mark.parametrize(
    ("static", "warns"),
    [
        (lambda _, x: (-1e4 * x, 1e4), False),
        (lambda _, x: (-1e4 * x, -1e4), True),
        (lambda _, x: (-1e6 * np.maximum(x - 1, 0), 1e6 * (x[..., None] > 1)), True),
        (lambda _, x: (-1e6 * np.maximum(x - 20, 0), 1e6 * (x[..., None] > 20)), False),
    ],
    ids=["spring", "wrong sign", "fender in reach", "fender out of reach"],
)
def test_a_tangent_that_does_not_represent_its_force(page, static, warns):
    results = fowtio.analyse(replace(page.model, forces=surge_force(static=static)), [page.swell])
    assert any(alert.code == "force_tangent" for alert in results.alerts) == warns


@pytest.mark.parametrize(
    ("force", "message"),
    [
        (surge_force(), "has no effect"),
        (surge_force(linearize=None), "rename its method"),
        (surge_force(dofs="surge"), "expected a tuple"),
        (surge_force(static=lambda _, x: -x), "static must return"),
        (surge_force(channels=lambda *_: [Channel("F", "N", 0, [1, 2])]), "one coefficient"),
    ],
)
def test_a_wrong_force_is_named_instead_of_an_input_file(page, force, message):
    with pytest.raises(fowtio.ModelError, match=f"^force 'mine'.*{message}"):
        fowtio.analyse(replace(page.model, forces=(force,)), [page.swell])


def test_the_lever_arm_of_a_tug_turns_with_the_platform(page):
    """MoorPy gives -5.25° in surge, sway and yaw alone, and -7.11° with a fixed arm."""
    tug = PointForce("tug", point=(-40.868, 0, -14), force=(-1.4e6, 5e5, 0))
    position = fowtio.analyse(replace(page.model, forces=(tug,)), [page.swell])[0].point.mean.offset
    assert np.degrees(position[5]) == pytest.approx(-5.25, rel=0.03)
    loads, stiffness = tug.static(position[:6] + 1e-7 * np.eye(7, 6, -1))
    assert stiffness[0] == pytest.approx((loads[0] - loads[1:]).T / 1e-7, abs=100)  # of 6e7
