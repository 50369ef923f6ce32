"""Packed values come back as they were, and only the allowed classes are built."""

from dataclasses import dataclass, field
from typing import NamedTuple

import numpy as np
import pytest

from fowtio.packing import DAMAGED, NOT_STORED, by_name, pack, unpack


class Pair(NamedTuple):
    name: str
    values: np.ndarray


@dataclass
class Holder:
    parts: dict
    handle: object = field(default=None, metadata=NOT_STORED)


def test_a_value_keeps_its_types_numbers_and_order_in_memory():
    matrix = np.asfortranarray(np.random.default_rng(1).normal(size=(2, 3)) + 1j)
    plain = {"class": [1, (2.5, None)], "array": (True, np.inf), "é": "ü"}
    parts = {"pair": Pair("a", matrix), "flag": np.bool_(True), "none": np.zeros((0, 2)), **plain}
    found = unpack(pack(Holder(parts, handle=print)), by_name(Holder, Pair))
    assert found.handle is None
    assert {key: found.parts[key] for key in plain} == plain
    assert found.parts["flag"] is np.True_
    assert found.parts["none"].shape == (0, 2)
    np.testing.assert_array_equal(found.parts["pair"].values, matrix, strict=True)
    assert found.parts["pair"].values.flags.f_contiguous


def test_a_class_that_is_not_allowed_is_not_built():
    with pytest.raises(DAMAGED):
        unpack(pack(Holder({})), by_name(Pair))


def test_a_field_of_a_later_release_is_ignored():
    later = NamedTuple("Pair", [("name", str), ("values", int), ("added", Holder)])  # noqa: UP014
    assert unpack(pack(later("a", 1, Holder({}))), by_name(Pair)) == Pair("a", 1)
