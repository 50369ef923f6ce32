"""Co-simulation with a second FMU that damps the first, in every importer that is installed."""

import subprocess
from pathlib import Path

import numpy as np
import pandas as pd
import pytest

import fowtio
from tests.support import ROOT
from tests.support.fmu_samples import OMEGA, ZETA
from tests.support.importers import IMPORTERS, STEP, STOP, installed, together, write_pair
from tests.support.models import shared_model

TOLERANCE = 0.02  # m: forces come a step late, h w / 2 of the coupling a cycle, over five cycles
# All that an imported FMU needs of the Modelica Standard Library, which conda's package lacks.
CONNECTORS = """package Modelica package Blocks package Interfaces
connector RealInput = input Real; connector RealOutput = output Real;
end Interfaces; end Blocks; end Modelica;"""


@pytest.fixture(scope="module")
def pairs(tmp_path_factory):
    """Paths of the oscillator and a tuned mass, by FMI version."""
    folder = tmp_path_factory.mktemp("pair")
    return {v: write_pair(folder, v) for v in ("2.0", "3.0")}


@pytest.mark.parametrize(
    ("name", "version"), [(n, v) for n, (_, versions) in IMPORTERS.items() for v in versions]
)
@pytest.mark.extended
def test_a_tuned_mass(pairs, tmp_path, name, version):
    """The coupled equations, to first order in the step."""
    if not installed(name):
        pytest.skip(f"{name} is not installed")
    time, position = IMPORTERS[name][0](pairs[version], tmp_path, version)
    assert np.abs(position - 2.0 - together(time, 1.0)).max() < TOLERANCE


def test_the_tuned_mass_matters():
    """By more than ten times the tolerance."""
    time = np.arange(0, STOP, STEP)
    alone = np.exp(-ZETA * OMEGA * time) * np.cos(OMEGA * time)
    assert np.abs(together(time, 1.0) - alone).max() > 10 * TOLERANCE


@pytest.mark.slow
@pytest.mark.skipif(not installed("OMSimulator"), reason="OpenModelica is not installed")
def test_the_turbine_in_openmodelica(oc4_folder, tmp_path):
    """The commands of docs/how-to/fmu.md give the result of FMPy, in waves and
    turbulence."""
    model = shared_model(oc4_folder / "oc4_operating.fowt")
    options = {"case": "op12", "wind_speeds": [], "inputs": ["sea", "turbulence"]}
    fowtio.export_fmu(model, tmp_path / "turbine.fmu", **options)
    arguments = "turbine.fmu --stopTime=600 --stepSize=0.1 --resultFile=turbine.csv"
    subprocess.run(["OMSimulator", *arguments.split()], cwd=tmp_path, check=True)
    assert _difference(tmp_path / "turbine.fmu", tmp_path / "turbine.csv", "Platform.Pitch") < 1e-4


@pytest.mark.slow
@pytest.mark.skipif(not installed("omc"), reason="OpenModelica is not installed")
def test_model_exchange_in_openmodelica(oc4, tmp_path):
    """The script of docs/how-to/fmu.md with the parked turbine in its sea."""
    fowtio.export_fmu(oc4, tmp_path / "turbine.fmu", case="white_noise", inputs=["sea"])
    page = (ROOT / "docs" / "how-to" / "fmu.md").read_text(encoding="utf-8")
    script = page.split("```modelica")[1].split("```")[0]
    (tmp_path / "import.mos").write_text(f'loadString("{CONNECTORS}");{script}')
    subprocess.run(["omc", "import.mos"], cwd=tmp_path, check=True)
    result = tmp_path / "turbine_me_FMU_res.csv"
    # Co-Simulation has loads that are linear within 0.1 s: (ω h)² / 12 is 0.3 % at 2 rad/s.
    assert _difference(tmp_path / "turbine.fmu", result, "Platform_Pitch") < 0.01


def _difference(fmu: Path, result: Path, column: str) -> float:
    """Return the largest difference of the pitch from that in FMPy, over its range."""
    table = pd.read_csv(result).filter(regex=f"time|{column}$")
    time, pitch = table.iloc[:, 0], table.iloc[:, -1]
    known = fowtio.simulate_fmu(fmu, duration=time.iloc[-1], outputs=["Platform.Pitch"])
    found = np.interp(known.time, time, pitch)
    print(difference := np.abs(found - known.values[:, 0]).max() / np.ptp(known.values))
    return difference
