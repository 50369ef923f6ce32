"""The default frequency grid gives converged statistics, or an alert."""

import runpy
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.load_case_points import steady_case
from fowtio_model.environment.current import Current
from fowtio_model.environment.sea import SeaState, moments, wave_spectrum
from fowtio_model.hydro.coefficients import excitation_at
from fowtio_model.system.undamped import SEA_STATE
from tests.support import ROOT

pytestmark = pytest.mark.extended

BENCHMARK = runpy.run_path(str(ROOT / "benchmarks/convergence.py"))
DEFAULT = fowtio.Settings()
SCORECARD = sorted(path.parent.name for path in ROOT.glob("validation/scorecard/*/study.fowt"))


def bundled(study, *names):
    model = fowtio.build(fowtio.load(ROOT / f"validation/{study}.fowt"))
    return model, [case for case in model.source.load_cases if case.name in names]


def messages(model, cases, code, **changes):
    settings = replace(DEFAULT, **changes)
    alerts = fowtio.analyse(model, cases, settings).alerts
    return " ".join(alert.message for alert in alerts if alert.code == code)


@pytest.fixture(scope="module")
def tlp():
    return bundled("mit_tlp/tlp", "operating", "storm")


@pytest.mark.parametrize(
    ("study", "names"),
    [
        ("mit_tlp/tlp", "white_noise operating storm"),  # heave damping ratio 3e-8
        ("oc4_deepcwind/oc4_drift", "storm"),
        *(  # in the barge's storm, the moorings shift an undamped sway resonance
            (f"scorecard/{name}/study", "high" if "taut" in name else "low high storm")
            for name in SCORECARD
        ),
    ],
)
@pytest.mark.ci_cases("oc4_deepcwind/oc4_drift-storm")
def test_four_times_the_frequencies(study, names):
    settings = replace(DEFAULT, realisations=16)  # the same records on both grids
    if study == "scorecard/tlp_5mw/study":  # it is chance which records of its storm converge
        settings = replace(settings, nonlinear_records=False)
    table = BENCHMARK["changes"](*bundled(study, *names.split()), settings, realisations=False)
    assert set(table.index.levels[0]) == set(names.split())
    assert not table.pop("alert").any()
    assert (table <= BENCHMARK["LIMITS"]).all(axis=None), table.max()


@pytest.mark.slow
def test_the_harmonics_of_a_steady_rotor_are_resolved():
    """3P lies beside the tower's modes. Without frequencies at it, σ is 2.6 % off."""
    model = fowtio.build(ROOT / "validation/oc4_deepcwind/input/operating.fst")
    sea = SeaState(significant_height=1.0, peak_period=8.0)
    case = fowtio.LoadCase(name="steady", wind_speed=8.0, turbulence=None, sea=sea)
    table = BENCHMARK["changes"](model, [case], DEFAULT, realisations=False)
    assert not table.pop("alert").any()
    assert (table <= BENCHMARK["LIMITS"]).all(axis=None), table.max()


@pytest.mark.slow
def test_load_cases_with_grids_of_different_lengths_are_saved_whole(tlp, tmp_path):
    model, cases = tlp
    results = fowtio.analyse(model, cases)
    assert len({len(result.solution.omega) for result in results}) == 2
    fowtio.write_results(results, tmp_path)
    saved = fowtio.load_results(tmp_path / "results.nc")
    for result in results:
        psd = saved[result.case.name].psd.sel(channel="PtfmSurge")
        variance = result.statistics["PtfmSurge"].std ** 2
        assert float(psd.integrate("frequency")) == pytest.approx(variance, rel=0.02)


@pytest.mark.slow
def test_tlp_heave_against_the_variance_of_an_oscillator(tlp):
    """A narrow resonance has the variance π S / (2 B C), with the force PSD S at its frequency."""
    model, (_, storm) = tlp
    (item,) = fowtio.analyse(replace(model, dofs=("heave",)), [storm], DEFAULT)
    psd = item.solution.spectra[:, item.solution.channels.index("PtfmHeave")]
    k, impedance = psd.argmax(), item.response.dynamic_stiffness[:, 0, 0]
    force, damping = psd[k] * abs(impedance[k]) ** 2, impedance[k].imag / item.solution.omega[k]
    resonant = moments(
        psd * (item.solution.omega > 0.9 * item.solution.omega[k]), item.solution.omega, 0
    )
    expected = np.pi * force / (2 * damping * impedance[0].real)
    assert resonant == pytest.approx(expected, rel=0.01)  # the added mass varies with frequency


@pytest.mark.slow
@pytest.mark.parametrize(
    "sea",
    [
        SeaState(kind="white_noise", significant_height=2.0, band=(0.0700, 0.0703)),
        SeaState(kind="table", omega=[0.1, 0.4, 0.402, 0.404, 2.0], spectrum=[0, 0, 125, 0, 0]),
        SeaState(kind="ochi_hubble", systems=[[2.0, 15.0, 2000.0], [0.0, 6.0, 1.0]]),
    ],
    ids=lambda sea: sea.kind,
)
def test_a_narrow_swell_keeps_its_height(tlp, sea):
    (item,) = fowtio.analyse(tlp[0], [replace(steady_case(0.0), sea=sea)], DEFAULT)
    variance = moments(item.response.excitation.wave_spectrum[0], item.solution.omega, 0)
    assert 4 * np.sqrt(variance) == pytest.approx(2.0, rel=0.015)  # the requirement for σ


@pytest.mark.slow
def test_alerts_of_a_range_that_is_too_narrow(tlp):
    assert not messages(*tlp, "frequency_grid")
    text = messages(*tlp, "frequency_grid", frequency_high=0.5)
    assert "tower_fa1" in text
    assert "3P" in text
    assert "variance" in messages(*tlp, "frequency_grid", frequency_low=0.005)
    with pytest.raises(fowtio.ModelError, match="FreqMin"):
        fowtio.analyse(*tlp, replace(DEFAULT, frequency_low=20.0))


@pytest.mark.slow
def test_alerts_of_unresolved_resonances(tlp):
    assert messages(*tlp, "unresolved_resonance", frequencies=np.linspace(0.0003, 2, 150))
    coarse = {"frequencies": np.linspace(0.0003, 2, 150), "max_iterations": 1}
    assert "did not converge" in messages(*tlp, "unresolved_resonance", **coarse)


@pytest.mark.slow
def test_undamped_surge_has_its_mean_variance_over_a_sea_state():
    """σ² = π S T / (4 m k); the 3 % allow for the response away from the resonance."""
    model, (case,) = bundled("iti_barge/iti", "white_noise")
    case = replace(case, sea=replace(case.sea, significant_height=0.01))  # linear moorings
    results = fowtio.analyse(replace(model, dofs=("surge",)), [case])
    result, duration = results[0], SEA_STATE / model.hydro.frequency_scale
    omega, stiffness = result.point.modes.frequency, result.point.mean.stiffness.item()
    force = excitation_at(
        result.point.system.hydro, omega, 0.0, low_frequency=model.options.low_frequency_excitation
    )[..., 0]
    exact = (
        np.pi
        * abs(force) ** 2
        * wave_spectrum(case.sea, omega)
        * duration
        * omega**2
        / (4 * stiffness**2)
    )
    assert result.statistics.std[0] ** 2 == pytest.approx(exact.item(), rel=0.03)
    assert any("its resonance is undamped" in alert.message for alert in results.alerts)


@pytest.mark.slow
def test_the_tlp_converges_in_oblique_waves(tlp):
    """They excite the undamped yaw. The limit is that of `benchmarks/convergence.py`."""
    model, (_, storm) = tlp
    case = replace(steady_case(0.0), sea=replace(storm.sea, heading=0.5))
    default, fine = (
        fowtio.analyse(model, [case], replace(DEFAULT, frequency_count=n))[0] for n in (400, 1600)
    )
    assert default.statistics.std == pytest.approx(fine.statistics.std, rel=0.015)


@pytest.mark.slow
def test_alert_of_a_resonance_that_does_not_become_stationary(tlp):
    model, cases = tlp
    assert "0.44 Hz" in messages(model, cases, "undamped")  # heave
    damped = replace(model, quadratic_damping=np.diag([0, 0, 1e6, 0, 0, 0]))
    assert not messages(damped, cases[1:], "undamped")


@pytest.mark.slow
def test_alert_of_a_response_that_depends_on_a_small_damping(tlp):
    model, cases = tlp
    assert "0.44 Hz" in messages(model, cases, "light_damping")  # heave
    damped = replace(model, quadratic_damping=np.diag([0, 0, 1e9, 0, 0, 0]))
    assert "0.44 Hz" not in messages(damped, cases[1:], "light_damping")


def test_slow_drift_extremes_do_not_depend_on_the_step_of_the_qtf():
    """With the longer step, a difference frequency coincides with the surge resonance."""
    model, (storm,) = bundled("oc4_deepcwind/oc4_drift", "storm")
    case = replace(storm, sea=replace(storm.sea, significant_height=4.0, peak_period=9.0))
    coarse, fine = (
        fowtio.analyse(replace(model, drift=replace(model.drift, step=step)), [case], DEFAULT)
        .statistics.select(["PtfmSurge", "PtfmPitch", "T[2]"])
        .extreme
        for step in (0.0141, 0.004)
    )
    np.testing.assert_allclose(coarse, fine, rtol=0.03)  # the requirement for maxima


@pytest.mark.slow
def test_an_unresolved_load_case_is_independent_of_the_table(tlp):
    """The undamped yaw resonance amplifies rounding errors to tens of per cent."""
    model, (_, storm) = tlp
    current = Current(depth_independent=1.2, depth_independent_heading=1.0)
    case = replace(steady_case(0.0), sea=storm.sea, current=current)
    mild = replace(case, name="mild", sea=replace(storm.sea, significant_height=0.01))
    settings = replace(DEFAULT.linear, frequency_count=200, max_iterations=30)
    alone, among = (fowtio.analyse(model, cases, settings)[0] for cases in ([case], [case, mild]))
    assert alone.solution.unresolved_peaks
    assert among.statistics.std == pytest.approx(alone.statistics.std, rel=2e-3)


@pytest.mark.slow
def test_lobes_of_a_spectrum_are_no_resonance():
    """Lobes that are about one step wide, as in the short-wave excitation of a large hull."""
    model, _ = bundled("oc4_deepcwind/oc4")
    omega = np.linspace(0.2, 3.0, 3000)
    spectrum = np.exp(-(((omega - 0.7) / 0.15) ** 2)) + 4e-3 * np.sin(70 * omega) ** 2
    case = replace(steady_case(0.0), sea=SeaState(kind="table", omega=omega, spectrum=spectrum))
    table = BENCHMARK["changes"](model, [case], DEFAULT)
    assert not table.pop("alert").any()
    assert (table <= BENCHMARK["LIMITS"]).all(axis=None), table.max()
