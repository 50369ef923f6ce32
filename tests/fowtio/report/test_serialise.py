"""Results as JSON documents: keys, units, and numbers that JSON does not have."""

import json
from dataclasses import dataclass
from pathlib import Path

import numpy as np
import pytest

from fowtio.report.document import Document
from fowtio.report.serialise import plain
from fowtio_model.describe import internal, quantity, reported


@dataclass(frozen=True, kw_only=True)
class Mode:
    name: str
    frequency: float = quantity("Hz")
    shape: np.ndarray = internal()

    @reported
    def period(self):
        return 1 / self.frequency


@dataclass(frozen=True, kw_only=True)
class Modes:
    path: Path
    modes: tuple[Mode, ...]
    damping: np.ndarray = quantity("-", key="damping_ratio")


MODES = Modes(
    path=Path("a") / "b.fowt",
    modes=(Mode(name="heave", frequency=0.5, shape=np.zeros(1000)),),
    damping=np.array([0.25, np.nan]),
)


def test_document_of_nested_dataclasses():
    found = plain(Document(data={"result": MODES, "notes": ["one"], "units": {"period": "s"}}))
    found |= found.pop("result")
    assert found.pop("alerts") == found.pop("files") == []
    assert found.pop("version")
    assert found == {
        "path": str(Path("a") / "b.fowt"),
        "modes": [{"name": "heave", "frequency": 0.5, "period": 2.0}],
        "damping_ratio": [0.25, None],
        "notes": ["one"],
        "units": {"damping_ratio": "-", "frequency": "Hz", "period": "s"},
    }
    json.dumps(found, allow_nan=False)


def test_same_key_with_two_units():
    @dataclass(frozen=True)
    class Angle:
        frequency: float = quantity("rad/s", default=1.0)

    found = plain(Document(data={"first": MODES.modes[0], "second": Angle()}))
    assert found["units"] == {"frequency": "Hz", "second.frequency": "rad/s"}


def test_numbers_of_numpy():
    assert plain({1: np.float64(np.inf), "b": np.int32(3), "c": np.bool_(True)}) == {
        "1": None,
        "b": 3,
        "c": True,
    }


def test_what_has_no_form_in_json():
    with pytest.raises(TypeError, match="object has no form in JSON"):
        plain(object())
