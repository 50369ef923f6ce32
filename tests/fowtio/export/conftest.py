"""FMUs that several tests use: a mass on a spring with closed-form answers, and the embedded OC4
case.
"""

from __future__ import annotations

import shutil
from dataclasses import replace
from pathlib import Path

import pytest

import fowtio
from fowtio.export.fmu.archive import write_fmu
from tests.support.fmu_samples import make, oscillator
from tests.support.models import shared_model

pytest.importorskip("fmpy")
if shutil.which("gcc") is None:
    pytest.skip("no C compiler is installed", allow_module_level=True)


@pytest.fixture(scope="session")
def spring(tmp_path_factory) -> dict[str, Path]:
    """FMUs of the oscillator by FMI version."""
    folder = tmp_path_factory.mktemp("spring")
    description = make(oscillator(), "Spring")
    return {
        v: write_fmu(description, folder / f"spring{v[0]}.fmu", version=v) for v in ("2.0", "3.0")
    }


@pytest.fixture(scope="session")
def parked(oc4, tmp_path_factory):
    """The embedded case, parked in its white-noise sea, as FMUs of both versions with all inputs
    and two connection points. Its drag has no third-order part, whose random force would disturb
    the RAOs of the internal sea.
    """
    return fowtio.export_fmu(
        replace(oc4, model=oc4.model.with_value("options.drag_model", "relative")),
        tmp_path_factory.mktemp("oc4") / "oc4.fmu",
        case="white_noise",
        points={"crane": (20.0, 5.0, 15.0), "gangway": (0.0, -3.0, 20.0)},
        versions=("2.0", "3.0"),
    )


@pytest.fixture(scope="session")
def drifting(oc4_folder, tmp_path_factory):
    """The embedded case in a storm, with a QTF and dynamic lines."""
    return fowtio.export_fmu(
        shared_model(oc4_folder / "oc4_drift.fowt"),
        tmp_path_factory.mktemp("drift"),
        inputs=["elevation", "sea", "platform_force"],
    )
