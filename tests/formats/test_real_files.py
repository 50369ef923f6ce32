"""Files of other programs and public decks, compared with results that are independent of
fowtio.
"""

import json
import os
from pathlib import Path

import numpy as np
import pytest
from hydro_samples import assert_equal
from scipy.io import loadmat

from fowtio.errors import FormatError
from fowtio.formats.hydro.read import read_hydro
from fowtio.formats.openfast.fast7 import read_fast7_lin
from model.linearisation.mbc import azimuth_average

pytestmark = pytest.mark.reference


def folder(variable: str) -> Path:
    if variable not in os.environ:
        pytest.skip(f"{variable} names no folder of third-party files")
    return Path(os.environ[variable])


def test_fast7_linearisation_against_the_matlab_toolbox():
    """NREL's toolbox read the same file and applied the multi-blade coordinate transformation."""
    root = folder("FOWTIO_FORMATS") / "fast7"
    records, reference = read_fast7_lin(root / "test01.lin"), loadmat(root / "test01_mbc.mat")
    matrices = np.stack([record.A for record in records], axis=-1)
    np.testing.assert_allclose(matrices, reference["AMat"], rtol=1e-12)  # the same decimal text
    found = np.sort_complex(np.linalg.eigvals(azimuth_average(records, 3).A))
    expected = np.sort_complex(reference["MBC_Evals"].ravel())
    # The file has four digits. The absolute tolerance is for the rigid rotation, near zero.
    np.testing.assert_allclose(found, expected, rtol=1e-4, atol=1e-4)


@pytest.mark.xfail(
    strict=True,
    raises=FormatError,
    reason="wave directions on a page of their own are not read yet",
)
def test_both_aqwa_files_of_one_run_agree():
    root = folder("FOWTIO_FORMATS") / "aqwa"
    listing, database = read_hydro(root / "cylinder.LIS"), read_hydro(root / "cylinder.AH1")
    fields = ("added_mass", "radiation_damping", "excitation")
    assert_equal(listing, database, 5e-3, fields)  # the listing has amplitudes of three digits


def test_public_decks_run(cli, tmp_path, subtests):
    """Every wind turbine gives finite statistics, and marine turbines are refused as such."""
    root = folder("FOWTIO_DECKS")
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
