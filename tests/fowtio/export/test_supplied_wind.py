"""The turbulence of an FMU when its user changes the wind, and inputs that are taken back."""

from dataclasses import replace

import fmpy
import numpy as np
import pytest
from fmpy.simulation import instantiate_fmu

from fowtio.export.fmu.archive import write_fmu
from fowtio.export.fmu.simulation.runner import Runner
from fowtio_model import fourier
from fowtio_model.environment.rotor_wind import rotor_spectra
from fowtio_model.environment.wind import WindState, operating_gust, wind_spectrum
from fowtio_model.state_space.wind_filter import gust_shares
from tests.support.fmu_samples import INTENSITY, WIND_SPEEDS, scheduled

SPEED, STEP = WIND_SPEEDS[0], 0.25
TIME = STEP * np.arange(14401)
WIND = WindState(mean_speed=SPEED, hub_height=90.0, turbulence_intensity=INTENSITY)
CLASS_B = 0.14 * 5.6, 0.14 * 0.75  # IEC 61400-1: σ = I_ref (0.75 U + 5.6 m/s)


@pytest.fixture(scope="module")
def sampling(oc4):
    return oc4.points[-1].wind_sampling


@pytest.fixture(scope="module")
def path(sampling, tmp_path_factory):
    """An FMU of class B, whose output LargeLoad shows the variation across the rotor."""
    description = scheduled()
    turbulence = replace(
        description.tables.turbulence,
        class_std=CLASS_B,
        gust_share=gust_shares(WIND, sampling, 1.0),
    )
    description = replace(description, tables=replace(description.tables, turbulence=turbulence))
    return write_fmu(description, tmp_path_factory.mktemp("wind") / "wind.fmu")


def std(path, name, inputs, start=None):
    with Runner(path, silent=True) as runner:
        return runner.run(len(TIME) - 1, STEP, inputs, [name], start)[400:].std()


@pytest.mark.extended
@pytest.mark.parametrize(("name", "intensity"), [("Wind.PointSpeed", 0.05), ("Wind.Speed", 0.15)])
def test_a_turbulent_wind_brings_the_variation_of_its_intensity(path, sampling, name, intensity):
    omega = 2 * np.pi * np.fft.rfftfreq(len(TIME) - 1, STEP)[1:]
    wind = replace(WIND, turbulence_intensity=intensity)
    at_hub = name == "Wind.PointSpeed"
    spectrum = wind_spectrum(wind, omega) if at_hub else rotor_spectra(wind, sampling, omega)[0]
    phases = np.exp(2j * np.pi * np.random.default_rng(1).random(len(omega)))
    lines = np.r_[0.0, np.sqrt(2 * spectrum * omega[0]) * phases]
    gusts = SPEED + np.resize(fourier.series(lines, len(TIME) - 1), len(TIME))

    known = std(path, "LargeLoad", {name: gusts}, {"Wind.GradientIntensity": intensity})
    assert std(path, "LargeLoad", {name: gusts}) == pytest.approx(known, rel=0.1)
    assert std(path, "LargeLoad", {name: gusts}, {"Wind.GustGradients": 0.0}) == 0.0


@pytest.mark.extended
@pytest.mark.parametrize(
    "change",
    [
        pytest.param(TIME // 30 % 5, id="steps"),
        pytest.param(np.round(TIME / 700, 2), id="rounded ramp"),
        pytest.param(operating_gust(TIME % 60, 6.0), id="gusts"),
        pytest.param(np.round(3 * np.sin(TIME / 10), 2), id="rounded slow sine"),
        pytest.param(TIME / 900 + np.sin(TIME), id="sine on a ramp"),
    ],
)
def test_a_wind_without_turbulence_stays_uniform(path, change):
    assert std(path, "LargeLoad", {"Wind.PointSpeed": SPEED + 0.5 + change}) == 0.0


@pytest.mark.extended
def test_another_mean_wind_follows_the_class_unless_an_intensity_is_set(path):
    offset, intensity = {"Wind.MeanOffset": 4.0}, "Wind.TurbulenceIntensity"
    of_class = {intensity: np.dot(CLASS_B, [1, SPEED + 4.0]) / (SPEED + 4.0)}
    followed = std(path, "Wind.HubSpeed", {}, offset)
    assert followed == pytest.approx(std(path, "Wind.HubSpeed", {}, offset | of_class), rel=1e-5)
    halved = offset | {intensity: of_class[intensity] / 2}
    assert std(path, "Wind.HubSpeed", {}, halved) == pytest.approx(followed / 2, rel=1e-5)


@pytest.mark.parametrize("interface", ["CoSimulation", "ModelExchange"])
@pytest.mark.parametrize(
    ("name", "output"), [("Wind.Speed", "Wind.HubSpeed"), ("Wave.ForceX", "Sea.Elevation")]
)
def test_an_input_counts_for_good_only_after_a_completed_step(
    path, tmp_path, interface, name, output
):
    """FMI 3.0.2, "State: Initialization Mode" and "State: Continuous-Time Mode"."""
    description = fmpy.read_model_description(path)
    reference = {v.name: [v.valueReference] for v in description.modelVariables}
    fmu = instantiate_fmu(fmpy.extract(path, tmp_path / "unpacked"), description, interface)
    fmu.setReal(reference["Sea.Hs"], [2.0])
    fmu.setupExperiment()
    fmu.enterInitializationMode()
    (start,) = fmu.getReal(reference[name])

    def after_trial():
        fmu.setReal(reference[name], [start + 1.0])
        fmu.setReal(reference[name], [start])
        return fmu.getReal(reference[output])

    untouched = fmu.getReal(reference[output])
    assert after_trial() == untouched != [start]
    fmu.exitInitializationMode()
    if interface == "ModelExchange":
        fmu.enterContinuousTimeMode()
    assert after_trial() == untouched

    fmu.setReal(reference[name], [start + 1.0])
    if interface == "CoSimulation":
        fmu.doStep(0.0, 0.1)
    else:
        needs_event, _ = fmu.completedIntegratorStep()
        assert needs_event
        fmu.enterEventMode()
        fmu.enterContinuousTimeMode()
    assert after_trial() == pytest.approx([start])
    fmu.freeInstance()
