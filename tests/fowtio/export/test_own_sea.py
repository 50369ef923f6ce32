"""The internal sea of an FMU is that of its load case, whatever its spectrum."""

import numpy as np
import pytest

import fowtio
from fowtio import SeaState
from fowtio.export.fmu.simulation.runner import Runner
from fowtio_model.environment.sea import regular_wave, wave_spectrum
from tests.support.models import shared_model

pytestmark = pytest.mark.extended
TRIANGLE = SeaState(kind="table", omega=np.array([0.4, 0.5, 0.7]), spectrum=np.array([0, 4.0, 0]))
SEAS = {
    "three": [
        TRIANGLE,
        SeaState(kind="white_noise", significant_height=2.0, band=(0.13, 0.17), heading=0.5),
        regular_wave(1.0, 5.0),
    ],
    "two_peaks": [SeaState(kind="torsethaugen", significant_height=4.0, peak_period=14.0)],
    "regular": [regular_wave(2.0, 10.0)],
}
OMEGA = 2 * np.pi * np.fft.rfftfreq(7200, 0.5)
EDGES = np.array([0.0, 0.5, 0.75, 1.15, 3.0])  # rad/s


def recorded_variances(runner, **start):
    """Return the variances between the `EDGES` in one period of the internal waves."""
    start = {name.replace("_", "."): value for name, value in start.items()}
    elevation = runner.run(7199, 0.5, {}, ["Sea.Elevation"], start)[:, 0]
    variance = 2 * np.abs(np.fft.rfft(elevation, norm="forward")) ** 2
    return np.histogram(OMEGA, EDGES, weights=variance)[0]


def variances_of(*seas):
    omega = np.arange(0, 3, 1e-5)
    weights = 1e-5 * sum(wave_spectrum(sea, omega) for sea in seas)
    # An edge may fall beside a harmonic, which has up to 2 % of the variance of a band.
    return pytest.approx(np.histogram(omega, EDGES, weights=weights)[0], rel=0.02, abs=1e-4)


@pytest.mark.slow
@pytest.mark.parametrize("name", SEAS)
def test_the_binary_has_the_seas_of_its_load_case(name, oc4_folder, tmp_path):
    first, *others = SEAS[name]
    case = fowtio.LoadCase(
        name=name, wind_speed=0, turbulence=None, sea=first, more_seas=(*others,)
    )
    results = fowtio.analyse(shared_model(oc4_folder / "input/oc4.fst"), [case])
    exported = fowtio.export_fmu(results, tmp_path, inputs=["sea"])
    (trial,) = (finding for finding in exported.findings if finding.name == "load case")
    assert trial.passed, trial.text

    with Runner(exported.files["2.0"], silent=True) as runner:
        assert recorded_variances(runner) == variances_of(*SEAS[name])
        alone = {"Swell_Hs": 0, "Sea3_Hs": 0} if others else {}
        doubled = recorded_variances(runner, Sea_Hs=2 * first.height, **alone)
        assert doubled / 4 == variances_of(first)
        changed = recorded_variances(runner, Sea_Hs=3, Sea_Tp=8, Sea_Gamma=2, **alone)
        assert changed == variances_of(SeaState(significant_height=3, peak_period=8, gamma=2))


def test_a_tabulated_sea_has_a_height_and_a_period():
    assert TRIANGLE.height == pytest.approx(4 * np.sqrt(0.3 * 4.0 / 2))
    assert TRIANGLE.period == pytest.approx(2 * np.pi / 0.5)
