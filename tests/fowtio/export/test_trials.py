"""What every export measures on its binary, and what it does about the result."""

import sys
import zipfile
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.errors import CheckError
from fowtio.export.fmu import build_tables, export
from fowtio.export.fmu.build_tables import spectral_factor
from fowtio.export.fmu.report import export_document
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.export.fmu.trials.bench import ChannelError
from fowtio.export.fmu.trials.load_case import accuracy_statement
from fowtio_model.state_space.mooring_table import mooring_table
from tests.support.models import shared_model


@pytest.mark.parametrize("variance", [0.0, 1e-43, -1e-20])
def test_rounding_errors_do_not_inflate_the_random_forces(variance):
    """Sway is at rest, but its cross spectra hold more than its variance allows."""
    spectra = np.diag([1e8, variance, 4e7, 0.0, 9e10, 0.0]).astype(complex)
    spectra[1, [0, 2, 4]] = spectra[[0, 2, 4], 1] = 1e-9
    spectra[0, 4] = spectra[4, 0] = 2e9
    (factor,) = spectral_factor(spectra[None], lever=24.0)
    assert factor @ factor.conj().T == pytest.approx(spectra, rel=1e-9, abs=1e-3)
    assert not factor[[1, 3, 5]].any()


def test_the_factor_of_the_random_forces_is_the_unique_square_root():
    """Other factors give the same spectra, but their phases depend on the processor."""
    mixing = np.random.default_rng(0).normal(size=(6, 6, 2)) @ [1, 1j]
    root = mixing @ mixing.conj().T  # Hermitian and positive definite
    (factor,) = spectral_factor((root @ root)[None], lever=1.0)
    assert factor == pytest.approx(root, abs=1e-9)  # rounding


def test_only_resolved_channels_are_quoted():
    common = {"source": "load case", "wind_speed": 18.0, "statistic": "σ", "limit": 0.03}
    heave = ChannelError(channel="PtfmHeave", error=-0.012, standard_error=0.004, **common)
    sway = ChannelError(channel="PtfmSway", error=0.296, standard_error=0.17, **common)
    text = accuracy_statement([heave, sway, replace(sway, channel="PtfmYaw")], hours=1)
    assert "1.2 % in the median, and at most by 1.2 % (PtfmHeave" in text
    assert "2 further channels" in text
    assert "29.6" not in text + accuracy_statement([sway], hours=1)


@pytest.mark.extended
@pytest.mark.parametrize("version", ["2.0", "3.0"])
def test_a_reused_instance_forgets_its_earlier_runs(parked, version):
    outputs = ["Platform.Surge", "Platform.Heave"]
    with Runner(parked.files[version], silent=True) as runner:
        first = runner.run(200, 0.1, {}, outputs)
        for inputs in ({}, {"Wave.Elevation": 1.0}):
            other = runner.run(200, 0.1, inputs, outputs, {"Sea.Seed": 7, "Initial.Heave": 1.0})
            assert not np.allclose(other, first)
            assert np.array_equal(runner.run(200, 0.1, {}, outputs), first)
        with pytest.raises(fowtio.FowtioError, match="cannot be -1"):
            runner.run(200, 0.1, {}, outputs, {"Sea.Hs": -1.0})
        assert np.array_equal(runner.run(200, 0.1, {}, outputs), first)


@pytest.fixture(scope="module")
def storm(oc4):
    return fowtio.analyse(oc4.model, [oc4.named_case("storm")])


def _with_noise(monkeypatch, factor):
    """Make the random forces of the internal sea too large, which no state space shows."""
    monkeypatch.setattr(build_tables, "spectral_factor", lambda *a: factor * spectral_factor(*a))


@pytest.mark.slow
def test_the_stated_error_is_that_of_the_binary(storm, tmp_path):
    exported = fowtio.export_fmu(storm, tmp_path, inputs=["sea"])
    (finding,) = (each for each in exported.findings if each.name == "load case")
    assert finding.passed
    settled = 3600.0  # the yaw outlasts the estimated transient, so the trial waits as long
    simulation = fowtio.simulate_fmu(
        exported.files["2.0"], duration=settled + 3600, discard=settled
    )
    std = simulation.settled_values.std(axis=0)
    for error in finding.errors:
        measured = std[simulation.channels[error.channel]] / storm[0].statistics[error.channel].std
        assert error.error == pytest.approx(measured - 1, abs=1e-3)  # the samples differ
    with zipfile.ZipFile(exported.files["2.0"]) as archive:
        assert finding.text in archive.read("documentation/accuracy.txt").decode()


@pytest.mark.extended
def test_a_gross_error_ends_the_export(storm, tmp_path, monkeypatch):
    _with_noise(monkeypatch, 100.0)
    (tmp_path / "old.fmu").write_text("an earlier export")
    with pytest.raises(CheckError, match=r"factor of 2 .* σ of Ptfm") as raised:
        fowtio.export_fmu(storm, tmp_path / "old.fmu", inputs=["sea"])
    assert [alert.code for alert in raised.value.alerts] == ["fmu_error"]
    assert [path.read_text() for path in tmp_path.iterdir()] == ["an earlier export"]


@pytest.mark.slow
def test_a_moderate_error_is_a_warning_and_keeps_the_file(storm, tmp_path, monkeypatch):
    _with_noise(monkeypatch, 5.0)
    exported = fowtio.export_fmu(storm, tmp_path, inputs=["sea"])
    assert exported.files["2.0"].is_file()
    assert [a.severity for a in exported.alerts if a.code == "fmu_error"] == ["warning"]
    assert not export_document(exported).passed


@pytest.mark.slow
def test_a_wrong_state_space_shows_in_the_supplied_waves(storm, tmp_path, monkeypatch):
    """A factor of 1.04 on the response is an error of 4 %, up to that of the fits, 0.5 %."""
    linearise = export.linearise

    def too_large(*arguments, **options):
        linearised = linearise(*arguments, **options)
        (space,) = linearised.spaces
        return replace(linearised, spaces=(replace(space, b=1.04 * space.b, d=1.04 * space.d),))

    monkeypatch.setattr(export, "linearise", too_large)
    exported = fowtio.export_fmu(storm, tmp_path, inputs=["wave_force"])
    errors = [error.error for error in exported.errors]
    assert errors == pytest.approx([0.04] * len(errors), abs=0.006)
    assert [finding.passed for finding in exported.findings] == [False, None, True]


@pytest.mark.extended
def test_an_export_that_cannot_be_run_says_so(storm, tmp_path, monkeypatch):
    monkeypatch.setitem(sys.modules, "fmpy", None)
    exported = fowtio.export_fmu(storm, tmp_path, inputs=["sea"])
    assert [(finding.name, finding.passed) for finding in exported.findings] == [("binary", None)]
    assert exported.files["2.0"].is_file()
    assert not exported.errors


@pytest.mark.slow
def test_the_binary_of_another_platform_is_not_claimed_to_be_measured(storm, tmp_path):
    pytest.importorskip("ziglang")
    exported = fowtio.export_fmu(storm, tmp_path, inputs=["sea"], platform="darwin_arm")
    verdicts = {finding.name: finding.passed for finding in exported.findings}
    assert verdicts == {"load case": True, "large offsets": True, "other platforms": None}


@pytest.mark.extended
def test_the_undamped_tendons_of_a_tension_leg_platform_are_not_blamed(oc4_folder, tmp_path):
    """Their resonance falls between the harmonics of the internal sea, and the finding says so."""
    model = shared_model(oc4_folder.parent / "mit_tlp/tlp.fowt")
    exported = fowtio.export_fmu(model, tmp_path, case="storm", inputs=["sea"])
    load_case, offsets = exported.findings
    assert load_case.passed
    assert offsets.passed
    assert "undamped resonance prevents the comparison of NcIMUTAzs" in load_case.text


@pytest.mark.extended
def test_a_wrong_table_is_not_excused_as_nonlinear_moorings(storm, tmp_path, monkeypatch):
    """The load case finds that the table causes its errors, and the exact lines refute it."""

    def with_larger_tensions(*arguments):
        table = mooring_table(*arguments)
        factor = np.r_[np.ones(6), np.full(len(table.outputs), 1.3)]
        return replace(table, coefficients=factor[:, None] * table.coefficients)

    monkeypatch.setattr(build_tables, "mooring_table", with_larger_tensions)
    exported = fowtio.export_fmu(storm, tmp_path, inputs=["sea"])
    load_case, offsets = exported.findings
    assert "vanish with Settings.LinearMooring=1" in load_case.text
    assert offsets.passed is False
    assert [a.severity for a in exported.alerts if a.code == "fmu_error"] == ["warning"]
