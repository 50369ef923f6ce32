"""Comparisons adopt the wind grid of their records, and find a wave grid that was too coarse."""

import shutil
from dataclasses import replace

import numpy as np
import pytest
from scipy.interpolate import CubicHermiteSpline

import fowtio
from fowtio.analysis.wind import wind_grid
from fowtio.formats.openfast.edit import set_values
from fowtio.formats.openfast.turbsim_text import read_nominal_wind
from fowtio.openfast.runs import Plan, write_runs
from fowtio.validation.reference.wind_field import record_settings
from fowtio.validation.wave_grid import interpolation_gain
from fowtio_model.environment.wind_grid import POINTS
from tests.support.models import shared_model
from validation.tools.third_party import SHARED


@pytest.mark.ci_cases("9-9")
@pytest.mark.extended
@pytest.mark.parametrize(("of_study", "of_turbsim"), [(None, 17), (9, 9), (24, 24)])
def test_a_comparison_has_the_wind_grid_of_turbsim(oc4_folder, tmp_path, of_study, of_turbsim):
    model = shared_model(oc4_folder / "oc4_operating.fowt")
    study = fowtio.load(oc4_folder / "oc4_operating.fowt")
    case, default = study.cases[0], study.settings
    study = replace(study, cases=(case,), settings=replace(default, wind_grid=of_study))
    written, (run,) = write_runs(study, tmp_path, Plan(duration=600.0))
    (reference,) = written.references
    spacing = read_nominal_wind(tmp_path / run.name / "wind.inp").spacing
    assert reference.grid_spacing == pytest.approx(spacing, rel=2e-3)  # both are rounded
    assert record_settings(model, case, reference, default).wind_grid == of_turbsim

    unknown = replace(reference, grid_spacing=None, wind_fields=())
    settings = record_settings(model, case, unknown, default)
    assert wind_grid(model, settings).points == POINTS


@pytest.mark.parametrize("cells", [0.1, 0.25, 0.4])
def test_the_gain_is_that_of_a_spline_with_central_differences(cells):
    nodes, between = np.arange(-2.0, 4.0), np.linspace(0, 1, 1000, endpoint=False)
    wave = np.exp(2j * np.pi * cells * nodes)
    interpolated = CubicHermiteSpline(nodes, wave, np.gradient(wave))(between)
    kept = np.mean(interpolated * np.exp(-2j * np.pi * cells * between))
    assert interpolation_gain(np.array(cells)) == pytest.approx(kept.real, abs=1e-5)  # quadrature


@pytest.mark.reference("decks", "reference/public_decks")
@pytest.mark.ci_cases("coarse")
@pytest.mark.parametrize("inputs", ["coarse", "fine", "absent"])
def test_a_coarse_wave_grid_is_recognised(tmp_path, inputs):
    """The record had a spacing of 12.5 m, at which HydroDyn keeps a fifth of the tower's waves."""
    study = fowtio.load(SHARED / "reference/public_decks/iea22_mis90.fowt")
    study = replace(study, settings=replace(study.settings, wind_grid=17, realisations=32))
    (reference,) = study.references
    record = shutil.copy(reference.files[0], tmp_path / "s_s1.outb")
    if inputs != "absent":
        write_runs(study, tmp_path, Plan(duration=1200.0))
    if inputs == "coarse":
        sea = tmp_path / "s_s1" / "SeaSt.dat"
        sea.write_text(set_values(sea.read_text(), {"NY": "7"}))

    found = fowtio.validate(fowtio.build(study), replace(reference, files=(record,)))
    proven = {f.subject for f in found.findings if f.severity == "error"}
    suspected = {name for a in found.alerts if a.code == "reference_data" for name in a.channels}
    assert ("TwrBsMxt" in proven) == (inputs == "coarse")
    assert ("TwrBsMxt" in suspected) == (inputs == "absent")
    assert "PtfmSway" not in proven | suspected
