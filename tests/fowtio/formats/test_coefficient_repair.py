"""Coefficient files with faults, several bodies, or conventions that the user must state."""

import json
import re
import shutil
from dataclasses import replace

import numpy as np
import pytest
import xarray as xr

import fowtio
from fowtio.errors import CaseError, FormatError
from fowtio.formats.hydro.aqwa_qtf import read_aqwa_qtf
from fowtio.formats.hydro.capytaine import write_capytaine
from fowtio.formats.hydro.read import read_hydro
from fowtio.formats.registry import inspect
from fowtio_model.conventions import rigid_mass, weight_stiffness
from tests.support import ROOT
from tests.support import openfast_samples as samples
from tests.support.hydro_cases import move_coefficients
from tests.support.hydro_formats import CENTRE, TOLERANCE, written
from tests.support.hydro_samples import FIELDS, assert_equal, put, synthetic
from tests.support.hydro_writers import ah1_text, lis_text, qtf_text, write_hams, write_nemoh

BODY = synthetic(n=25, headings=(0.0, 45.0), gravity=9.81)  # steps of 0.05 rad/s; [8] is 0.7 rad/s
TABLES = ("omega", "added_mass", "radiation_damping", "excitation")
INTERPOLATED = 1e-2  # a gap of 0.1 rad/s; the listing has forces of three digits
SPAR = ROOT / "validation/oc3_spar/input/hydro/oc3"


def through(kind, hydro, folder, **options):
    path, needed = written(kind, hydro, folder)
    return read_hydro(path, **needed, **options)


def scaled(hydro, name, index, factor):
    values = getattr(hydro, name).copy()
    values[index] *= factor
    return replace(hydro, **{name: values})


@pytest.mark.parametrize("kind", TOLERANCE)
def test_faults_at_single_frequencies_are_repaired_in_every_format(tmp_path, kind):
    faulty = scaled(BODY, "radiation_damping", 3, -0.5)
    faulty = scaled(faulty, "added_mass", 18, 4.0)
    got = through(kind, scaled(faulty, "excitation", (0, 8), 30.0), tmp_path)
    kept = ~np.isin(np.arange(25), (3, 18))
    want = {
        name: np.compress(kept, getattr(BODY, name), int(name == "excitation")) for name in TABLES
    }
    assert_equal(got, replace(BODY, **want), INTERPOLATED, TABLES)
    assert sorted(note.omega for note in got.notes) == pytest.approx([0.45, 0.7, 1.2], rel=1e-5)


@pytest.mark.parametrize(
    ("name", "index", "factor", "words"),
    [
        ("radiation_damping", (8, 2, 2), -0.3, "damping in heave is negative"),
        ("radiation_damping", (8, 4, 4), 5.0, "spike"),
        ("added_mass", (8, 0, 0), 1.3, "spike"),
        ("added_mass", (8, 0, 4), -9.0, "not symmetric; (1,5)"),
        ("excitation", (1, 8, 2), 4.0, "excitation in heave"),
    ],
)
def test_one_wrong_value(tmp_path, name, index, factor, words):
    faulty = scaled(BODY, name, index, factor)
    got = through("wamit", faulty, tmp_path)
    assert_equal(got, BODY, INTERPOLATED)
    assert [n.text.startswith("at 0.7 rad/s") and words in n.text for n in got.notes] == [True]
    assert_equal(through("wamit", faulty, tmp_path, repair=False), faulty, 1e-6)


def test_a_frequency_without_any_excitation_is_left_out(tmp_path):
    got = through("wamit", scaled(BODY, "excitation", np.s_[:, 8], 0.0), tmp_path)
    assert got.omega == pytest.approx(np.delete(BODY.omega, 8), rel=1e-5)
    assert "all values are zero" in got.notes[0].text


@pytest.mark.parametrize("width", [2.0, 0.5, 0.1, 0.03])
@pytest.mark.parametrize("offset", [0.0, 0.02, 0.3])
def test_a_resonance_is_kept(tmp_path, width, offset):
    """A damped oscillator in heave, like a moonpool; width and offset are in frequency steps."""
    w, natural, gamma = BODY.omega, 0.9 + 0.05 * offset, 0.05 * width
    pole = 4 * gamma / (natural**2 - w**2 + 2j * gamma * w)
    added, damping = BODY.added_mass.copy(), BODY.radiation_damping.copy()
    added[:, 2, 2] += BODY.added_mass[0, 2, 2] * pole.real
    damping[:, 2, 2] -= BODY.added_mass[0, 2, 2] * pole.imag * w
    want = replace(BODY, added_mass=added, radiation_damping=damping)
    want = scaled(want, "excitation", (..., 2), 1 + pole)
    assert_equal(through("wamit", want, tmp_path), want, 1e-6)  # seven digits


@pytest.mark.parametrize("token", [None, "NaN", "*************", "-Infinity"])
@pytest.mark.parametrize(
    ("suffix", "line", "words"), [(".1", 360, "(1,1)"), (".1", 364, "(1,5)"), (".3", 98, "heave")]
)
def test_an_entry_missing_at_one_frequency(tmp_path, suffix, line, words, token):
    stem, options = written("wamit", BODY, tmp_path)
    lines = stem.with_suffix(suffix).read_text().splitlines()
    lines[line] = lines[line][:-13] + token if token else ""
    put(stem.with_suffix(suffix), "\n".join(lines))
    assert_equal(read_hydro(stem, **options), BODY, INTERPOLATED)
    (problem,) = inspect(stem.with_suffix(suffix)).problems
    assert problem.startswith("at 0.7 rad/s")
    assert words in problem


def test_a_motion_without_excitation_is_reported(tmp_path):
    (note,) = through("wamit", scaled(BODY, "excitation", (..., 4), 0.0), tmp_path).notes
    assert "no excitation in pitch" in note.text


def capytaine_2(hydro, path, point, mass, centre):
    """Write a file as Capytaine 2.3 does: without point and volume, with NaN in long waves."""
    data = xr.load_dataset(write_capytaine(move_coefficients(hydro, point), path))
    dims, arm = ("influenced_dof", "radiating_dof"), np.subtract(centre, point)
    stiffness = data.hydrostatic_stiffness.values + weight_stiffness(mass, arm, hydro.gravity)
    data = data.assign(
        hydrostatic_stiffness=(dims, stiffness), inertia_matrix=(dims, rigid_mass(mass, arm))
    )
    data.added_mass[1] = np.nan
    data.drop_vars(["rotation_center", "disp_volume"]).to_netcdf(path, engine="h5netcdf")
    return path


@pytest.mark.extended
def test_reference_point_in_check_and_convert(tmp_path, cli):
    spar = read_hydro(SPAR, volume=8029.0)
    path = capytaine_2(spar, tmp_path / "a.nc", (0, 0, -70), 1025 * 8029.0, (1, 2, -78))
    for options, assumed in (((), True), (("--point", 0, 0, -70), False)):
        problems = " ".join(json.loads(cli("check", path, "--json", *options).out)["problems"])
        assert ("no rotation centre" in problems) == assumed
        assert f"at {spar.omega[0]:.4g} rad/s" in problems
    assert cli("convert", path, tmp_path / "b.1", "--points", "0 0 -70").code == 0
    limits = ("added_mass_infinite", "hydrostatic_stiffness")
    assert_equal(read_hydro(tmp_path / "b.1"), spar, 1e-6, limits)  # seven digits


@pytest.mark.extended
def test_settings_and_alerts_of_a_study(tmp_path):
    deck = samples.copy_deck(tmp_path / "deck")
    want = fowtio.build(fowtio.load(deck)).hydro
    faulty = scaled(move_coefficients(want, CENTRE), "radiation_damping", (20, 0, 0), -1.0)
    write_hams(tmp_path, faulty, 3)
    (tmp_path / "Input/ControlFile.in").unlink()
    text = f'--- FOWTIO STUDY FILE ---\ntest\n"{deck}" Deck\n"1.5 -2.5 -8.25" HydroRefPoint\n'
    with pytest.raises(CaseError, match="line 4: HydroRefPoint describes a HydroFile"):
        fowtio.load(put(tmp_path / "a.fowt", text))
    text += '"Output/Wamit_format/AmssDamp.1" HydroFile\n'
    with pytest.raises(FormatError, match="HydroFrequency"):
        fowtio.build(fowtio.load(put(tmp_path / "a.fowt", text)))
    model = fowtio.build(fowtio.load(put(tmp_path / "a.fowt", text + "omega HydroFrequency\n")))
    assert_equal(model.hydro, want, 1e-5, ("omega", "excitation", "hydrostatic_stiffness"))
    (alert,) = (a for a in fowtio.analyse(model).alerts if a.code == "coefficient_repair")
    assert alert.severity == "warning"
    assert f"{want.omega[20]:.4g} rad/s" in alert.message


@pytest.mark.parametrize("kind", [1, 2, 3, 4, 5])
def test_hams_folder_states_its_conventions(tmp_path, kind):
    folder = write_hams(tmp_path, synthetic(), kind, CENTRE)
    for path in (folder, folder / "Output/Wamit_format/ExcForce.3"):
        assert_equal(read_hydro(path, volume=12345.0), synthetic(), 1e-5)  # seven digits, moved


def test_frequencies_read_as_periods_are_reported(tmp_path):
    write_hams(tmp_path, replace(read_hydro(SPAR), added_mass_zero=None), 3)
    assert not read_hydro(tmp_path).notes
    assert "HAMS often writes omega" in read_hydro(tmp_path, frequency="period").notes[0].text


@pytest.mark.parametrize(("kind", "radiation"), [("AH1", 2.2), ("LIS", 2.0), ("Nemoh", 2.2)])
def test_bodies_joined_rigidly(tmp_path, kind, radiation):
    """Two equal bodies, coupled by a tenth of their own matrices except in the listing."""
    one = synthetic(gravity=9.81)
    if kind == "Nemoh":
        path = write_nemoh(tmp_path, one, point=CENTRE, bodies=2)
    else:
        path = put(tmp_path / "a", {"AH1": ah1_text, "LIS": lis_text}[kind](one, CENTRE, 2))
    factors = dict.fromkeys(TABLES[1:3], radiation) | {"excitation": 2, "hydrostatic_stiffness": 2}
    want = replace(one, **{name: factor * getattr(one, name) for name, factor in factors.items()})
    got = read_hydro(path, body="all")
    assert_equal(got, want, 1e-4, factors, excitation=8e-3)  # five and three digits
    assert got.volume == 2 * one.volume


def test_aqwa_database_of_2015(tmp_path):
    """One header with the number of structures, one row of water, no displacement."""
    one = synthetic(gravity=9.81)
    text = ah1_text(one, CENTRE, structures=2)
    header = text[text.index("  2  4   5") : text.index("GENERAL")]
    rest = text[text.index("COG") : text.index("COB")] + text[text.index("MASS") :]
    path = put(tmp_path / "a", f"* DATE\n{header}GENERAL\n  80.000 1025.000 9.810 1\n{rest}")
    got = read_hydro(path, body=1)
    assert_equal(got, one, 2e-4)  # five digits
    assert "displace its mass" in got.notes[0].text


@pytest.mark.parametrize("text", [ah1_text, lis_text])
def test_full_size_aqwa_files_in_tonnes(tmp_path, text):
    """A hundred frequencies fill two pages; periods of two decimals are then inexact."""
    want = synthetic(n=100, headings=(0.0,), gravity=9.81)
    want = replace(want, omega=np.round(12 * want.omega, 4))
    tonnes = replace(want, **{name: getattr(want, name) / 1e3 for name in (*FIELDS[2:], "density")})
    assert_equal(read_hydro(put(tmp_path / "a", text(tonnes))), want, 1e-4, excitation=8e-3)
    with pytest.raises(FormatError, match="metres with kilograms or tonnes"):
        read_hydro(put(tmp_path / "a", text(replace(synthetic(), gravity=32.17))))


def test_aqwa_qtf_repeats_its_header(tmp_path):
    first, second = (qtf_text(np.full((1, 2, 2, 6), v), [0.0], [0.5, 0.8]) for v in (1e3, 2e3))
    path = put(tmp_path / "a.QTF", first + second.replace("\n  1 ", "\n  2 ").partition("\n")[2])
    for body in (1, 2):
        assert np.all(read_aqwa_qtf(path, body=body).difference == 1e3 * body)


@pytest.mark.extended
def test_a_missing_limit_of_the_added_mass_is_only_a_note(oc4_folder, tmp_path):
    deck = shutil.copytree(oc4_folder / "input", tmp_path / "deck")
    path = deck / "hydro" / "oc4.1"
    text, count = re.subn(r"(?m)^( *-[\d.E+]+ +1 +1 +)\S+", r"\1NaN", path.read_text())
    assert count == 1
    path.write_text(text)
    model = fowtio.build(deck / "oc4.fst")
    repairs = [a for a in fowtio.analyse(model).alerts if a.code == "coefficient_repair"]
    assert [alert.severity for alert in repairs] == ["info"]
