"""No array that two analyses share can be changed in place."""

import copy
import functools
import inspect
from contextlib import suppress
from dataclasses import dataclass

import numpy as np
import pytest

import fowtio
from fowtio.resources import case_folder
from fowtio_model.reuse import cached_property, read_only

SETTINGS = fowtio.Settings(frequency_count=100, realisations=16, wind_grid=5, del_method="dirlik")
MAX_PROPERTIES = 3  # in one path, because a property can return a new object without end


def reachable_arrays(root: object) -> dict[str, np.ndarray]:
    """Return, by path, the arrays in all containers, attributes and public properties."""
    arrays, visited = {}, {}
    pending = [("result", root, 0)]
    for path, item, properties in pending:
        if id(item) in visited or inspect.isclass(item) or inspect.ismodule(item):
            continue
        visited[id(item)] = item
        if isinstance(item, np.ndarray):
            arrays[path] = item
        elif isinstance(item, dict | tuple | list):
            values = item.values() if isinstance(item, dict) else item
            pending += [(f"{path}[{k}]", value, properties) for k, value in enumerate(values)]
        elif hasattr(item, "data_vars"):
            pending.append((path, [array.values for array in item.variables.values()], properties))
        else:
            attributes = getattr(item, "__dict__", {})
            pending += [(f"{path}.{name}", value, properties) for name, value in attributes.items()]
            for name in public_properties(type(item)) if properties < MAX_PROPERTIES else ():
                with suppress(Exception):  # not every property applies to every model
                    pending.append((f"{path}.{name}", getattr(item, name), properties + 1))
    return arrays


@functools.cache
def public_properties(kind: type) -> list[str]:
    if not kind.__module__.startswith(("fowtio.", "model.")):
        return []
    members = inspect.getmembers(
        kind, lambda m: isinstance(m, property | functools.cached_property)
    )
    return [name for name, _ in members if not name.startswith("_")]


def memory(array: np.ndarray) -> int:
    """Return the id of the array that owns the memory."""
    return memory(array.base) if isinstance(array.base, np.ndarray) else id(array)


@pytest.mark.filterwarnings("ignore")
@pytest.mark.parametrize(
    ("study", "case"),
    [
        ("oc4_deepcwind/oc4_operating.fowt", 2),
        ("oc4_deepcwind/oc4_files.fowt", 1),
        pytest.param("oc4_deepcwind/oc4_parked.fowt", 0, marks=pytest.mark.extended),
        pytest.param("oc4_deepcwind/oc4_drift.fowt", 0, marks=pytest.mark.extended),
        pytest.param("oc4_elastic/oc4_elastic.fowt", -1, marks=pytest.mark.extended),
        pytest.param("semi_10mw/semi_10mw.fowt", -1, marks=pytest.mark.extended),
    ],
)
@pytest.mark.slow
def test_two_analyses_share_no_writable_array(study, case):
    model = fowtio.build(case_folder() / study)

    def arrays_of_an_analysis() -> dict[str, np.ndarray]:
        results = fowtio.analyse(model, [model.source.load_cases[case]], SETTINGS)
        return reachable_arrays([results, results.to_xarray(), model.gains])

    first, second = arrays_of_an_analysis(), arrays_of_an_analysis()
    of_second = set(map(memory, second.values()))
    shared = {path: array for path, array in first.items() if memory(array) in of_second}
    assert len(shared) > 50
    assert [path for path, array in shared.items() if array.flags.writeable] == []


def test_a_property_is_protected_only_with_its_owner():
    @dataclass
    class Grid:
        __module__ = "fowtio_model.frequencies"

        @cached_property
        def omega(self) -> np.ndarray:
            return np.ones(3)

    assert Grid().omega.flags.writeable
    assert not read_only(Grid()).omega.flags.writeable


def test_the_arrays_of_a_users_class_stay_writable():
    @dataclass
    class Force:
        history: np.ndarray

    (force,) = read_only([Force(np.zeros(3))])
    assert force.history.flags.writeable


def test_a_deep_copy_of_a_model_is_protected(oc4):
    assert not copy.deepcopy(oc4.model).hydro.added_mass.flags.writeable
