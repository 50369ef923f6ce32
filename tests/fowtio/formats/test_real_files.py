"""Files of other programs and public decks, compared with results that are independent of
fowtio.
"""

import json

import numpy as np
import pytest
from scipy.io import loadmat

import fowtio
from fowtio.formats.hydro.read import read_hydro
from fowtio.formats.openfast.fast7 import read_fast7_lin
from fowtio_model.hydro.coefficients import excitation_at, radiation_at
from fowtio_model.hydro.evidence import from_long_waves
from fowtio_model.turbine.linearisation.mbc import azimuth_average
from tests.support.hydro_samples import assert_equal
from validation.tools.third_party import SHARED


@pytest.mark.reference("formats")
def test_fast7_linearisation_against_the_matlab_toolbox():
    """NREL's toolbox read the same file and applied the multi-blade coordinate transformation."""
    root = SHARED / "formats/fast7"
    records, reference = read_fast7_lin(root / "test01.lin"), loadmat(root / "test01_mbc.mat")
    matrices = np.stack([record.A for record in records], axis=-1)
    np.testing.assert_allclose(matrices, reference["AMat"], rtol=1e-12)  # the same decimal text
    found = np.sort_complex(np.linalg.eigvals(azimuth_average(records, 3).A))
    expected = np.sort_complex(reference["MBC_Evals"].ravel())
    # The file has four digits. The absolute tolerance is for the rigid rotation, near zero.
    np.testing.assert_allclose(found, expected, rtol=1e-4, atol=1e-4)


@pytest.mark.reference("formats")
def test_both_aqwa_files_of_one_run_agree():
    root = SHARED / "formats/aqwa"
    listing, database = read_hydro(root / "cylinder.LIS"), read_hydro(root / "cylinder.AH1")
    fields = ("added_mass", "radiation_damping", "excitation")
    assert_equal(listing, database, 5e-3, fields)  # the listing has amplitudes of three digits


@pytest.mark.reference("decks")
@pytest.mark.slow
def test_public_decks_run(cli, tmp_path, subtests):
    """Every wind turbine gives finite statistics, and marine turbines are refused as such."""
    root = SHARED / "decks"
    names = (root / "decks.txt").read_text().split()
    assert names
    for k, name in enumerate(names):
        with subtests.test(name):
            done = cli("run", root / name, "--json", "--no-figures", "-o", tmp_path / str(k))
            if "MHK" in name:
                assert done.code == 1
                assert "expected MHK" in done.err
                continue
            assert done.code == 0, done.err
            pitch = json.loads(done.out)["statistics"]["PtfmPitch"]
            assert np.isfinite([pitch["mean"], pitch["std"]]).all()


def main_terms(hydro) -> np.ndarray:
    """Surge and pitch terms at 1 rad/s and the stiffness, over the density."""
    (added,), (damping,) = radiation_at(hydro, [1.0])
    force, stiffness = excitation_at(hydro, [1.0], 0.0)[0], hydro.hydrostatic_stiffness
    terms = added[0, 0], damping[0, 0], force[0], stiffness[2, 2], added[4, 4], stiffness[4, 4]
    return np.array(terms) / hydro.density


@pytest.mark.parametrize(
    ("name", "options"),
    [("capytaine/rm3.nc", {"point": (0, 0, -0.72, 0, 0, -21.29)}), ("aqwa/rm3.AH1", {})],
)
@pytest.mark.reference("formats")
def test_solvers_agree_on_rigidly_joined_bodies(name, options):
    """Without the coupling, the surge added mass of AQWA's float alone is twice the total.

    Meshes and depths differ, hence 10 %. Heave is not compared: the solvers differ by up to 31 %
    on this hull with a thin heave plate. Capytaine's points are those of the WAMIT run.
    """
    root = SHARED / "formats"
    got = main_terms(read_hydro(root / name, body="all", **options))
    np.testing.assert_allclose(
        got, main_terms(read_hydro(root / "wamit/rm3.out", body="all")), rtol=0.1
    )


@pytest.mark.reference("formats")
def test_capytaine_sphere_about_its_centre_has_no_moments():
    """The run rotates about z = -2 m, and the sphere of radius 5 m is centred at the origin."""
    root = SHARED / "formats"
    hydro = read_hydro(root / "capytaine/sphere.nc", point=(0, 0, -2))
    got, want = main_terms(hydro), main_terms(read_hydro(root / "wamit/sphere.out"))
    np.testing.assert_allclose(got[:4], want[:4], rtol=0.05)  # different meshes
    assert np.all(np.abs(got[4:]) < 1e-3 * 5**2 * np.abs(got[[0, 3]]))  # flat panels
    assert hydro.notes[-1].text.startswith("at 0.02, 0.04, 0.06 rad/s")


@pytest.mark.reference("decks")
def test_long_waves_of_a_run_in_deep_water_give_the_stiffness():
    """The barge floats in 150 m of water. Its .hst file is independent of its excitation."""
    hydro = fowtio.build(SHARED / "decks/fastv8_certtest/Test22.fst").hydro
    stated = hydro.hydrostatic_stiffness[4, 4]
    assert from_long_waves(hydro).tilt[1] == pytest.approx(stated, rel=0.01)  # error of the panels


@pytest.mark.reference("decks")
def test_a_deck_without_wave_forces_gets_a_report(cli, tmp_path):
    cli("run", SHARED / "decks/snl13/SNLOffshrBsline13pt2MW.fst", "-o", tmp_path)
    assert (tmp_path / "report.html").is_file()
