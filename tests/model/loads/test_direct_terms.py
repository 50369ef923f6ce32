"""Loads that reach a channel without any motion."""

from dataclasses import replace
from types import SimpleNamespace

import numpy as np
import pytest

from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.loads.channels import make_outputs
from fowtio_model.loads.tower_forces import TowerForce
from fowtio_model.turbine.structure.frame import Frame


def test_sampled_wind_loads_replace_the_constant_ones_only_in_the_channels_of_the_turbine():
    outputs = make_outputs(["turbine", "other"], ["N", "N"], ["surge"], wind=[[5.0], [7.0]])
    outputs = replace(outputs, turbine_weights=np.array([[2.0], [0.0]]))
    sampled = SimpleNamespace(wind_loads=np.full((3, 1, outputs.wind.shape[1]), 1.0 + 1.0j))
    turbine, other = outputs.to_wind(sampled)
    assert turbine == pytest.approx(np.full(turbine.shape, 2.0 + 2.0j))
    assert other == pytest.approx(np.full(other.shape, 7.0))


def test_an_inclined_force_on_a_tower_off_the_centre_has_its_height(oc4):
    point, force = np.array([20.0, -9.0, 50.0]), np.array([3.0, 2.0, -4.0])
    load = [*force, *np.cross(point, force), 1.0]
    system = oc4.points[0].system
    aside = SimpleNamespace(
        linear_turbine=system.linear_turbine,
        turbine=SimpleNamespace(frame=Frame((*point[:2], 0.0))),
    )
    pull = ConstantMatrices("pull", (*PLATFORM_DOFS, "tower_fa1"), force=load)
    assert TowerForce(pull, aside, np.zeros(7)).height == pytest.approx(point[2])
