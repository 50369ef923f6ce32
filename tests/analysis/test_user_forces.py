"""The examples of docs/extending.md, against the built-in drag and against closed forms."""

import re
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import numpy as np
import pytest

import fowtio

PAGE = Path(__file__).parents[2] / "docs" / "extending.md"


@pytest.fixture(scope="module")
def page(oc4_folder):
    code = "".join(re.findall(r"^```python\n(.*?)^```", PAGE.read_text("utf-8"), re.M | re.S))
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
    omega, channels = result.omega, result.channels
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
    spring = fowtio.ConstantMatrices("spring", [dof], stiffness=[[1e5]])
    with pytest.raises(fowtio.ModelError, match=message):
        fowtio.analyse(replace(page.model, forces=(spring,)), [page.swell])
