"""The outputs of an FMU against a record, for harmonic signals with known errors."""

from pathlib import Path

import numpy as np
import pandas as pd
import pytest

import fowtio
from fowtio.export.fmu.simulation.simulate import Simulation
from fowtio.validation.fmu.comparison import compare_simulation
from fowtio.validation.fmu.report import simulation_document, write_simulation


def _simulation(duration: float) -> Simulation:
    """After a transient of 100 s, the tension has 5 % more mean and 10 % more amplitude."""
    time = np.arange(0, 400, 0.5)
    record = {
        "Time (s)": 33 + time,
        "FAIRTEN1 (kN)": 1000 + 100 * np.sin(0.2 * np.pi * time),
        "Sway (mm)": 0.0,
    }
    time = np.arange(0, duration, 0.125)
    tension = np.where(time < 100, 0.0, 1050e3 + 110e3 * np.sin(0.2 * np.pi * time))
    return Simulation(
        path=Path("a.fmu"),
        time=time,
        names=("Platform.Sway", "Mooring.FairleadTension[1]"),
        units=("m", "N"),
        values=np.column_stack([np.sin(time), tension]),
        reference=fowtio.read_timeseries(pd.DataFrame(record)),
        channels={"PtfmSway": 0, "T[1]": 1},
        driven_by={},
    )


@pytest.mark.parametrize("duration", [300.0, 600.0], ids=["shorter", "longer than the record"])
def test_errors_against_the_names_and_units_of_another_program(duration, tmp_path):
    write_simulation(compare_simulation(_simulation(duration), discard=100.0), tmp_path)
    table = pd.read_csv(tmp_path / "comparison.csv", index_col="channel")
    assert list(table.index) == ["T[1]"]
    expected = {
        "mean_reference": 1e6,
        "mean_error": 0.05,
        "std_error": 0.1,
        "equivalent_error": 0.1,
        "correlation": 1.0,
        "difference": 0.1,
    }
    assert table.loc["T[1]", list(expected)].to_dict() == pytest.approx(expected)


def test_a_short_simulation_is_kept_with_a_warning():
    document = simulation_document(compare_simulation(_simulation(20.0), discard=10.0), [])
    assert not document.data["comparison"]
    assert [alert.code for alert in document.alerts] == ["reference_data"]
