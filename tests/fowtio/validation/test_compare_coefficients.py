"""Coefficient files beside each other: equivalent files agree, and planted errors are named."""

import json
from dataclasses import replace

import numpy as np
import pytest
import xarray as xr
from typer.testing import CliRunner

import fowtio
from fowtio.cli import app
from fowtio.formats.hydro.capytaine import write_capytaine
from fowtio.formats.hydro.read import read_hydro
from fowtio.formats.hydro.wamit import write_wamit
from fowtio_model.conventions import weight_stiffness
from fowtio_model.hydro.differences import coefficient_differences
from tests.support import ROOT
from tests.support.hydro_samples import synthetic
from tests.support.hydro_writers import ah1_text, orcaflex_text, seen_from
from validation.tools.third_party import SHARED

DIGITS = 1e-5  # WAMIT's files have seven digits, and moving them adds up several entries
HULL = synthetic(n=9, density=1000.0, gravity=9.81)
TARGETS = [("copy.1", {}), ("copy.1", {"target_length": 7.0}), ("copy.nc", {})]


def differences(reference, other, read=None):
    """Return the differences by name, the largest first, and the kinds of the warnings."""
    comparison = fowtio.compare([reference, other], read=[{}, read or {}])
    (found,) = comparison.differences.values()
    warnings = [a.kind.split()[0] for a in comparison.alerts if a.severity == "warning"]
    return {d.name: d for d in found}, warnings


def largest(found):
    return max(abs(difference.largest) for difference in found.values())


@pytest.fixture
def original(tmp_path):
    return write_capytaine(HULL, tmp_path / "hull.nc")


@pytest.mark.parametrize(("target", "options"), TARGETS)
def test_a_conversion_shows_no_difference(tmp_path, target, options):
    source = tmp_path / "hull.AH1"  # about a centre of gravity off the origin, with phase lags
    source.write_text(ah1_text(HULL, centre=(3.0, -2.0, -8.0)), "utf-8")
    fowtio.convert(source, tmp_path / target, **options)
    read = {"length": options["target_length"]} if options else {}
    found, warnings = differences(source, tmp_path / target, read)
    assert {"A11", "A15", "B33", "X1", "X5", "C33", "C55"} <= found.keys()
    assert largest(found) < DIGITS
    assert not warnings


@pytest.mark.reference("formats")
@pytest.mark.parametrize("target", ["copy.1", "copy.nc"])
@pytest.mark.parametrize(
    "name",
    [
        *("aqwa/box1.LIS", "aqwa/cylinder.AH1", "capytaine/sphere.nc", "nemoh/ellipsoid"),
        *("wamit/sphere.out", "wamit/oc3_spar.1"),
    ],
)
def test_conversions_of_the_files_of_other_programs(tmp_path, name, target):
    fowtio.convert(SHARED / "formats" / name, tmp_path / target)
    found, warnings = differences(SHARED / "formats" / name, tmp_path / target)
    assert largest(found) < DIGITS
    assert not warnings


@pytest.mark.parametrize("suffix", [".1", ".nc"])
@pytest.mark.parametrize(
    "motion", [2, *(pytest.param(k, marks=pytest.mark.extended) for k in (0, 4))]
)
def test_a_planted_error_in_one_added_mass_is_named(original, tmp_path, suffix, motion):
    mass = HULL.added_mass.copy()
    mass[:, motion, motion] *= 1.1
    wrong = replace(HULL, added_mass=mass)
    write_wamit(wrong, tmp_path / "wrong")
    write_capytaine(wrong, tmp_path / "wrong.nc")
    found, _ = differences(original, tmp_path / f"wrong{suffix}")
    planted = found.pop(f"A{motion + 1}{motion + 1}")
    assert planted.largest == pytest.approx(0.1, abs=DIGITS)
    assert planted.value / planted.reference == pytest.approx(1.1, abs=DIGITS)
    assert largest(found) < DIGITS


@pytest.mark.extended
def test_a_spike_is_named_but_its_repair_by_convert_is_no_difference(tmp_path):
    right = ROOT / "validation/oc3_spar/input/hydro"
    (path,) = right.glob("*.1")
    hydro = read_hydro(path)
    mass = hydro.added_mass.copy()
    mass[len(mass) // 4, 0, 0] *= 1.1
    (wrong, *_) = write_wamit(replace(hydro, added_mass=mass), tmp_path / "wrong")
    (name, worst), *_ = differences(path, wrong)[0].items()
    assert (name, worst.value / worst.reference) == ("A11", pytest.approx(1.1, abs=DIGITS))

    fowtio.convert(wrong, tmp_path / "copy.1")
    comparison = fowtio.compare([wrong, tmp_path / "copy.1"])
    assert abs(comparison.differences["copy.1"][0].largest) < DIGITS
    assert [alert.code for alert in comparison.alerts] == ["coefficient_repair"]


@pytest.mark.extended
def test_a_file_about_another_point_and_crest(original, tmp_path):
    point = (6.0, -4.0, -12.0)
    moved, excitation = seen_from(HULL, point)
    (path, *_) = write_wamit(replace(moved, excitation=excitation), tmp_path / "moved")
    found, warnings = differences(original, path, {"point": point, "crest": point[:2]})
    assert "C55" in found  # with the volume of the other file
    assert largest(found) < DIGITS
    assert not warnings

    found, _ = differences(original, path, {"point": point})
    assert {name[0] for name, d in found.items() if abs(d.largest) > DIGITS} == {"X"}
    assert found["X3"].value == pytest.approx(found["X3"].reference, rel=DIGITS)  # only the phase


@pytest.mark.extended
def test_the_depth_of_an_orcaflex_file_is_its_own(tmp_path):
    source = tmp_path / "hull.yml"
    source.write_text(orcaflex_text(synthetic()), "utf-8")
    fowtio.convert(source, tmp_path / "copy.1")
    comparison = fowtio.compare([source, tmp_path / "copy.1"])
    assert comparison.coefficients["copy.1"].depth == 80
    assert not comparison.alerts


@pytest.mark.extended
def test_another_density_is_no_difference(original, tmp_path):
    (path, *_) = write_wamit(HULL, tmp_path / "plain")
    found, _ = differences(original, path, {"density": 1025.0})
    assert largest(found) < DIGITS


@pytest.mark.extended
def test_a_forgotten_length_point_or_weight_is_suggested(original, tmp_path):
    write_wamit(HULL, tmp_path / "scaled", length=7.0)
    (alert,) = fowtio.compare([original, tmp_path / "scaled.1"]).alerts
    assert alert.remedy.endswith("2:length=7")

    write_wamit(seen_from(HULL, (0.0, 0.0, -12.0))[0], tmp_path / "deep")
    (alert,) = fowtio.compare([original, tmp_path / "deep.1"]).alerts
    assert alert.remedy.endswith("2:point=0,0,-12")

    weight = 1e7, [0.0, 0.0, -5.0]
    stiffness = HULL.hydrostatic_stiffness + weight_stiffness(*weight, HULL.gravity)
    (path, *_) = write_wamit(replace(HULL, hydrostatic_stiffness=stiffness), tmp_path / "heavy")
    assert differences(original, path)[1] == ["weight"]
    assert largest(differences(original, path, {"weight": weight})[0]) < DIGITS


@pytest.mark.parametrize("order", [1, -1])
def test_other_frequencies_and_headings(order):
    other = synthetic(n=38, headings=(0.0, 20.0, 270.0), density=1000.0, gravity=9.81)
    found = coefficient_differences(*[other, HULL][::order])
    assert {d.frequency for d in found} <= {None, *HULL.omega}
    assert {round(np.degrees(d.heading)) % 360 for d in found if d.heading is not None} <= {0, 270}
    assert abs(found[0].largest) < 1e-3  # a spline of the finer set, against the same formulas


def test_noise_is_left_out_unless_one_set_has_more():
    diagonal = np.array([1e6, 1e6, 3e4, 1e9, 1e9, 0.0])  # a spar, which moves no water in yaw
    generator = np.random.default_rng(0)

    def spar(yaw=0.0):
        mass = np.diag(diagonal + yaw * np.eye(6)[5]) + generator.normal(size=(9, 6, 6))
        return replace(HULL, added_mass=mass, added_mass_zero=None, added_mass_infinite=None)

    def of_mass(*pair):
        return {d.name: d.largest for d in coefficient_differences(*pair) if d.name[0] == "A"}

    assert of_mass(spar(), spar()).keys() == {"A11", "A22", "A33", "A44", "A55"}
    assert of_mass(spar(yaw=1e8), spar())["A66"] == pytest.approx(1.0)


@pytest.mark.extended
def test_missing_parts_are_reported(original, tmp_path):
    bare = replace(HULL, heading=None, excitation=None, hydrostatic_stiffness=None)
    comparison = fowtio.compare([original, *write_wamit(bare, tmp_path / "bare")])
    assert [alert.code for alert in comparison.alerts] == ["not_compared"] * 2
    assert {d.name[0] for d in comparison.differences["bare.1"]} == {"A", "B"}


@pytest.mark.extended
def test_the_command_with_three_files(original, tmp_path):
    (same, *_) = write_wamit(HULL, tmp_path / "hull", length=2.0)
    damping = HULL.radiation_damping.copy()
    damping[:, 2, 2] *= 0.8
    wrong = write_capytaine(replace(HULL, radiation_damping=damping), tmp_path / "wrong.nc")
    arguments = ["compare", original, same, wrong, "--read", "2:length=2", "-o", tmp_path / "out"]
    result = CliRunner().invoke(app, [*map(str, arguments), "--json"])
    assert result.exit_code == 0, result.output
    found = json.loads(result.stdout)["differences"]
    assert abs(found["hull.1"][0]["largest"]) < DIGITS
    assert (found["wrong.nc"][0]["name"], found["wrong.nc"][0]["largest"]) == (
        "B33",
        pytest.approx(-0.2),
    )
    page = (tmp_path / "out/comparison.html").read_text("utf-8")
    for shown in ('id="added_mass"', 'id="damping"', 'id="excitation_1"', "C55", "hull.hst"):
        assert shown in page


@pytest.mark.parametrize(
    "option", ["length=2", "3:length=2", "2:lenght=2", "2:length=0", "2:point=a", "2:mass=1"]
)
@pytest.mark.extended
def test_a_wrong_option_is_a_usage_error(original, option):
    result = CliRunner().invoke(app, ["compare", str(original), str(original), "--read", option])
    assert result.exit_code == 2


def test_coefficients_are_compared_only_with_each_other(original):
    with pytest.raises(fowtio.ModelError, match="HydroFile"):
        fowtio.compare([original, ROOT / "README.md"])


def test_a_capytaine_file_without_its_centre_is_suspected_before_a_wamit_set(tmp_path):
    write_wamit(HULL, tmp_path / "hull")
    moved, _ = seen_from(HULL, (0.0, 0.0, -9.0))
    data = xr.load_dataset(write_capytaine(moved, tmp_path / "moved.nc"))
    data.drop_vars("rotation_center").to_netcdf(tmp_path / "old.nc", engine="h5netcdf")
    comparison = fowtio.compare([tmp_path / "hull.1", tmp_path / "old.nc"])
    assert any("--read 2:point=0,0,-9" in alert.remedy for alert in comparison.alerts)
    assert "--read 2:point=" in " ".join(comparison.sources[1].notes)
