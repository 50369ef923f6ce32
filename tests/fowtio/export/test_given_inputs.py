"""Inputs from a table or a record, and inputs that are not connected."""

from dataclasses import replace

import fmpy
import numpy as np
import pandas as pd
import pytest

from fowtio.errors import FormatError, ModelError
from fowtio.export.fmu.archive import write_fmu
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.export.fmu.tables import FmuTables, ValidRange
from fowtio.validation.fmu.comparison import simulate_fmu
from fowtio_model.environment.sea import SeaState
from tests.support.fmu_samples import (
    DRIFT_PER_WIND,
    MASS,
    OMEGA,
    RADIUS,
    WIND_SPEEDS,
    loaded_oscillator,
    make,
    scheduled,
)

TIME = 0.1 * np.arange(6001)
ROTOR_GAIN, SHIFT = 0.5, 20.0


@pytest.fixture(scope="module")
def turbulent(tmp_path_factory):
    """An oscillator with internal turbulence."""
    return write_fmu(scheduled(), tmp_path_factory.mktemp("inputs") / "turbulent.fmu")


@pytest.fixture(scope="module")
def in_waves(tmp_path_factory):
    """An oscillator whose rotor halves all turbulence. SmallLoad shows its Wave.Elevation."""
    space = loaded_oscillator(WIND_SPEEDS[0])
    columns = tuple("elevation" if name == "Small" else name for name in space.inputs)
    description = make(
        replace(space, inputs=columns, time_shift=SHIFT),
        "Waves",
        inputs=["wind", "elevation"],
        notes={"rotor_gain": [ROTOR_GAIN]},
    )
    return write_fmu(description, tmp_path_factory.mktemp("inputs") / "waves.fmu")


def test_a_wind_of_zero_is_calm_from_the_start(turbulent):
    with Runner(turbulent) as runner:
        untouched = runner.run(100, 0.1, {}, ["Wind.HubSpeed"])
        zeros = runner.run(100, 0.1, dict.fromkeys(runner.names("input"), 0.0), ["Wind.HubSpeed"])
    assert untouched.std() > 0.1
    assert not zeros.any()


def test_a_connected_wind_can_fall_to_zero(turbulent):
    wind = np.linspace(11.0, 0.0, 12)
    with Runner(turbulent) as runner:
        at_hub = runner.run(11, 0.1, {"Wind.Speed": wind}, ["Wind.HubSpeed"])
    assert at_hub[:, 0] == pytest.approx(wind)


@pytest.mark.parametrize(
    ("load_case_std", "amplitude", "at_start", "at_end"),
    [(0.0, 0.2, 1, 1), (0.0, 0.35, 1, 0), (0.25, 0.35, 0, 0), (0.25, 0.0, 0, 1)],
)
def test_the_status_follows_the_variance_of_the_rotations(
    tmp_path, load_case_std, amplitude, at_start, at_end
):
    """Roll and pitch both equal the position, so σ of the heel equals its amplitude.

    The heel stays far below its limit of 1, but a random one would reach that with σ = 1 / 3.75.
    """
    description = scheduled()
    limits = ValidRange(reach=np.ones(6), rotation_std=(load_case_std,) * 3, memory=100.0)
    tables = FmuTables(valid_range=limits)
    path = write_fmu(replace(description, tables=tables), tmp_path / "rotating.fmu")
    slow = 0.2 * OMEGA
    force = amplitude * MASS * (OMEGA**2 - slow**2) * np.sin(slow * TIME)
    with Runner(path) as runner:
        status = runner.run(len(TIME) - 1, 0.1, {"Force": force}, ["Status.InRange"])[:, 0]
    assert (set(status[:100]), set(status[-1000:])) == ({at_start}, {at_end})


@pytest.mark.parametrize(("offset", "in_range"), [(-0.1, 0), (0.1, 1), (1.9, 1), (2.1, 0)])
def test_the_status_falls_beyond_the_table_of_the_moorings(turbulent, offset, in_range):
    """The table covers 0 to 2 m."""
    with Runner(turbulent) as runner:
        status = runner.run(0, 0.1, {}, ["Status.InRange"], {"Initial.Position": offset})
    assert status.item() == in_range


@pytest.mark.parametrize(
    ("inputs", "in_range"),
    [
        ({"Wind.LateralSpeed": -12 * np.tan(np.radians(14))}, 1),
        ({"Wind.LateralSpeed": -12 * np.tan(np.radians(16))}, 0),
        ({"Wind.VerticalGradient": 5.9 / RADIUS}, 1),
        ({"Wind.VerticalGradient": 4.3 / RADIUS, "Wind.LateralGradient": -4.3 / RADIUS}, 0),
    ],
)
def test_the_status_covers_direction_and_gradients_of_the_wind(turbulent, inputs, in_range):
    """Between two operating points, it is still exactly 0 or 1."""
    with Runner(turbulent) as runner:
        assert runner.variables["Status.InRange"].variability == "discrete"
        wind = {"Wind.Speed": 12.0, **inputs}
        status = runner.run(0, 0.1, wind, ["Status.InRange"], {"Initial.Position": 1.0})
    assert status.item() == in_range


def test_the_status_falls_above_the_cut_out_wind_speed(tmp_path):
    with Runner(write_fmu(scheduled(cut_out=12.0), tmp_path / "low.fmu")) as runner:
        status = [
            runner.run(0, 0.1, {"Wind.Speed": wind}, ["Status.InRange"], {"Initial.Position": 1.0})
            for wind in (12.4, 12.6)
        ]
    assert np.ravel(status).tolist() == [1, 0]


def test_model_exchange_changes_the_status_at_events(turbulent):
    """The oscillator swings out of the table of its moorings, which ends at 0, and back."""
    start = {"Initial.Position": 1.0, "Wind.TurbulenceIntensity": 0.0}
    found = fmpy.simulate_fmu(
        turbulent, fmi_type="ModelExchange", stop_time=8.0, output_interval=0.01, start_values=start
    )
    deviation = found["Position"] - DRIFT_PER_WIND * WIND_SPEEDS[0]
    clear = np.abs(deviation) > 0.02  # an event comes at most one output interval late
    assert np.array_equal(found["Status.InRange"][clear], deviation[clear] > 0)
    assert set(found["Status.InRange"]) == {0.0, 1.0}


def test_a_step_that_would_block_the_importer_is_refused(turbulent):
    with Runner(turbulent, silent=True) as runner, pytest.raises(ModelError, match="3600 s"):
        runner.run(1, 1e6, {}, ["Position"])


@pytest.mark.extended
def test_a_table_of_inputs(turbulent, cli, tmp_path):
    """The force rises and then stays, so the position ends at F / k beyond its mean."""
    table = tmp_path / "inputs.csv"
    table.write_text("Time (min),Force (kN),Wind.Speed\n0,0,10\n2,0.2,10\n5,0.2,10\n")
    result = cli("simulate", turbulent, "--inputs", table, "--no-figures", "-o", tmp_path / "out")
    assert result.code == 0, result.err
    position = pd.read_csv(tmp_path / "out" / "series.csv", index_col=0)["Position [m]"]
    assert position.index[-1] == 300.0
    assert position.iloc[-1] - position.iloc[0] == pytest.approx(200 / (MASS * OMEGA**2))


def test_the_elevation_of_a_table_is_advanced(in_waves, tmp_path):
    (tmp_path / "inputs.csv").write_text("Time (s),Wave.Elevation\n0,0\n100,1\n")
    simulation = simulate_fmu(in_waves, inputs=tmp_path / "inputs.csv", outputs=["SmallLoad"])
    assert simulation.values[:, 0] == pytest.approx(np.minimum((simulation.time + SHIFT) / 100, 1))


@pytest.mark.parametrize(
    ("heading", "message"), [("Position (m)", "Wind.Speed"), ("Force (deg)", "Force in N")]
)
def test_a_wrong_column_is_refused(turbulent, tmp_path, heading, message):
    (tmp_path / "inputs.csv").write_text(f"Time (s),{heading}\n0,0\n1,1\n2,1\n")
    with pytest.raises(FormatError, match=message):
        simulate_fmu(turbulent, inputs=tmp_path / "inputs.csv")


def test_a_record_drives_with_its_own_names_and_units(in_waves):
    record = pd.DataFrame({"Time (s)": TIME, "Wave elevation (cm)": 50.0, "WindVxi (m/s)": 11.0})
    simulation = simulate_fmu(in_waves, elevation=record, outputs=["SmallLoad", "Wind.HubSpeed"])
    assert simulation.values[-1] == pytest.approx([0.5, 11.0])


def _rotor_wind(fmu, hub_wind: np.ndarray) -> np.ndarray:
    record = pd.DataFrame({"Time (s)": TIME, "Wave1Elev (m)": 0.0, "Wind1VelX (m/s)": hub_wind})
    simulation = simulate_fmu(fmu, elevation=record, duration=TIME[-1], outputs=["Wind.HubSpeed"])
    return simulation.values[:, 0]


@pytest.mark.parametrize(
    "change",
    [np.exp(-((TIME - 50) ** 2) / 4), TIME // 50, TIME / 100, np.sin(0.1 * TIME)],
    ids=["gust", "steps", "ramp", "sine"],
)
def test_a_coherent_wind_acts_unchanged(in_waves, change):
    assert _rotor_wind(in_waves, 10 + change) == pytest.approx(10 + change)


@pytest.mark.parametrize("speed", [3.0, 25.0])
def test_turbulence_is_averaged_over_the_rotor(in_waves, speed):
    """Kaimal's spectrum with the length scale of IEC 61400-1."""
    hertz = np.fft.rfftfreq(len(TIME), 0.1)
    phases = np.exp(2j * np.pi * np.random.default_rng(1).random(len(hertz)))
    wind = np.fft.irfft(phases * (1 + 6 * hertz * 340.2 / speed) ** (-5 / 6), len(TIME))
    wind = speed * (1 + 0.1 * wind / wind.std())
    # Only the last of the 6001 samples differs: it repeats the first.
    assert _rotor_wind(in_waves, wind).std() == pytest.approx(ROTOR_GAIN * wind.std(), rel=1e-3)


def test_an_importer_that_writes_the_start_value_of_the_wind_keeps_the_turbulence(turbulent):
    with Runner(turbulent) as runner:
        untouched, written = (
            runner.run(100, 0.1, inputs, ["Wind.HubSpeed"])
            for inputs in ({}, {"Wind.Speed": runner.constant("Wind.Speed")})
        )
    np.testing.assert_array_equal(written, untouched)


@pytest.mark.parametrize(
    ("height", "period", "in_range"), [(1.4, 11.0, 1), (1.6, 10.0, 0), (1.0, 12.0, 0)]
)
def test_the_status_allows_a_factor_of_1_5_in_hs_and_1_15_in_tp(tmp_path, height, period, in_range):
    tables = scheduled(any_sea=False).tables
    exported = SeaState(significant_height=1.0, peak_period=10.0)
    sea = replace(tables.sea, start=(exported, tables.sea.start[1]))
    tables = FmuTables(sea=sea, valid_range=tables.valid_range)
    description = make(loaded_oscillator(10.0), "Sea", wind_speed=(10.0,), tables=tables, inputs=[])
    with Runner(write_fmu(description, tmp_path / "sea.fmu")) as runner:
        status = runner.run(0, 0.1, {}, ["Status.InRange"], {"Sea.Hs": height, "Sea.Tp": period})
    assert status.item() == in_range
