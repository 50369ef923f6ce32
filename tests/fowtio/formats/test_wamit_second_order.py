"""WAMIT .8, .9, .12d, .12s and .out."""

import numpy as np
import pytest

from fowtio.errors import FormatError
from fowtio.formats.hydro.wamit import read_wamit
from fowtio.formats.hydro.wamit_out import WAMIT_OUTPUT, read_wamit_out
from fowtio.formats.hydro.wamit_qtf import (
    WAMIT_DRIFT,
    WAMIT_SECOND_ORDER,
    read_wamit_drift,
    read_wamit_second_order,
    write_wamit_second_order,
)
from tests.support.hydro_samples import assert_equal, flips, put, synthetic, truncations, unnoticed
from tests.support.qtf_samples import out_text, polar
from validation.tools.third_party import SHARED


@pytest.fixture
def numbers():
    rng = np.random.default_rng(5)
    return lambda *shape: rng.normal(size=shape) + 1j * rng.normal(size=shape)


def test_mean_drift(tmp_path, numbers):
    values = numbers(3, 2, 2)
    pairs = [(0.0, 0.0), (0.0, 90.0), (90.0, 90.0)]
    rows = [(p, n, k) for n in range(2) for p in range(3) for k in range(2)]
    text = "".join(
        f" {(8.0, 4.0)[n]} {pairs[p][0]} {pairs[p][1]} {(1, 6)[k]}{polar(values[p, n, k])}"
        for p, n, k in rows
    )
    for suffix in (".8", ".9"):
        path = put(tmp_path / f"a{suffix}", text)
        data = read_wamit_drift(path)
        assert data.modes == (1, 6)
        np.testing.assert_allclose(data.headings, pairs)
        np.testing.assert_allclose(data.force, values[:, ::-1], atol=1e-6)
        assert WAMIT_DRIFT.recognises(path, path.read_bytes())
    with pytest.raises(FormatError, match="1 fewer"):
        read_wamit_drift(put(tmp_path / "a.8", "".join(text.splitlines(keepends=True)[:-1])))


@pytest.mark.parametrize("kind", ["difference", "sum"])
def test_second_order_forces_and_their_mirrors(tmp_path, numbers, kind):
    """Half of the pairs of periods is in the file; the definition of the transfer functions gives
    the other half.
    """
    periods, full = [5.0, 7.0, 9.0], numbers(3, 3, 2)
    full = (
        full + np.swapaxes(full, 0, 1).conj()
        if kind == "difference"
        else full + np.swapaxes(full, 0, 1)
    )
    rows = [(i, j, k) for i in range(3) for j in range(i, 3) for k in range(2)]
    text = "".join(
        f" {periods[i]} {periods[j]} 0.0 0.0 {k + 1}{polar(full[i, j, k])}" for i, j, k in rows
    )
    path = put(tmp_path / f"a.12{kind[0]}", text)
    data = read_wamit_second_order(path)
    assert data.kind == kind
    np.testing.assert_allclose(data.force[0], full, atol=2e-6)  # seven digits of numbers up to 10
    assert WAMIT_SECOND_ORDER.recognises(path, path.read_bytes())
    assert (
        dict(WAMIT_SECOND_ORDER.describe(data))["frequencies"]
        == f"{kind}, 100 % of the pairs of periods"
    )


def test_written_forces_are_read_back(tmp_path, numbers):
    """Of two headings, in surge and pitch; five digits are written."""
    omega, full = np.array([0.5, 0.7, 1.0]), np.zeros((2, 3, 3, 6), dtype=complex)
    full[..., [0, 4]] = numbers(2, 3, 3, 2)
    full += full.conj().swapaxes(1, 2)
    path = write_wamit_second_order(tmp_path / "a.12d", omega, np.radians([0.0, 30.0]), full)
    data = read_wamit_second_order(path)
    assert data.modes == (1, 5)
    np.testing.assert_allclose(data.force, full[:, ::-1, ::-1][..., [0, 4]], atol=1e-4)


def test_second_order_of_two_headings(tmp_path):
    """The mirror of element (i, j) of headings (0, 30) is element (j, i) of headings (30, 0)."""
    path = put(tmp_path / "a.12d", f" 5 7 0 30 1{polar(1 + 2j)} 7 5 0 30 1{polar(3j)}")
    data = read_wamit_second_order(path)
    assert np.isnan(data.force).sum() == 2
    path = put(
        tmp_path / "a.12d",
        f" 5 7 0 30 1{polar(1 + 2j)} 7 5 0 30 1{polar(3j)} 5 5 30 0 1{polar(4j)}",
    )
    data = read_wamit_second_order(path)
    np.testing.assert_allclose(data.force[1, 1, 0, 0], 1 - 2j)
    np.testing.assert_allclose(data.force[1, 0, 1, 0], -3j)
    np.testing.assert_allclose(data.force[0, 0, 0, 0], -4j)


def test_other_suffixes_are_refused(tmp_path):
    with pytest.raises(FormatError, match=r"\.12d"):
        read_wamit_second_order(put(tmp_path / "a.12", " 5 7 0 30 1 1 0 1 0\n"))


# whole degrees: half a degree is 0.0087 rad, of the modulus
DEGREE = {"excitation": 0.009}


@pytest.mark.parametrize("excitation", ["DIFFRACTION", "HASKIND"])
@pytest.mark.parametrize(("centre", "length"), [((0.0, 0.0, 0.0), 1.0), ((1.0, -2.0, -13.0), 5.0)])
def test_out(tmp_path, centre, length, excitation):
    want = synthetic()
    path = put(tmp_path / "a.out", out_text(want, centre, excitation=excitation, length=length))
    got = read_wamit_out(path)
    # seven digits; the stiffness is left when the weight is taken off, of about its size, with six
    # decimals of centres
    assert_equal(got, want, 1e-6, hydrostatic_stiffness=1e-4, **DEGREE)
    assert got.depth == 80.0
    assert got.volume == pytest.approx(want.volume)
    assert WAMIT_OUTPUT.recognises(path, path.read_bytes())


def test_out_of_several_bodies(tmp_path):
    want = synthetic()
    path = put(tmp_path / "a.out", out_text(want, bodies=2))
    with pytest.raises(FormatError, match=r"one body.*2: 1, 2.*body="):
        read_wamit_out(path)
    for body in (1, 2):
        assert_equal(
            read_wamit_out(path, body=body), want, 1e-6, hydrostatic_stiffness=1e-4, **DEGREE
        )
    with pytest.raises(FormatError, match="body 3"):
        read_wamit_out(path, body=3)


def test_out_infinite_depth_and_turned_body(tmp_path):
    want = synthetic(depth=np.inf)
    assert read_wamit_out(put(tmp_path / "a.out", out_text(want))).depth == np.inf
    turned = out_text(want).replace("PHIBODY =   0.0", "PHIBODY =  90.0")
    got = read_wamit_out(put(tmp_path / "a.out", turned))
    # The body's x axis is the global y axis; phases are whole degrees.
    np.testing.assert_allclose(got.excitation[1, :, 1], want.excitation[1, :, 0], rtol=0.009)
    np.testing.assert_allclose(got.centre_of_buoyancy, (0.25, 0.5, -9.0))


@pytest.mark.extended
def test_damaged_out(tmp_path):
    text = out_text(synthetic(n=3))
    whole = read_wamit_out(put(tmp_path / "a.out", text))
    for _, cut in truncations(text.rstrip() + "\n"):
        assert not unnoticed(read_wamit_out, put(tmp_path / "a.out", cut))
    for _, bent in flips(text, 150):
        if (got := unnoticed(read_wamit_out, put(tmp_path / "a.out", bent))) is None:
            continue
        assert got.added_mass.shape == whole.added_mass.shape


@pytest.mark.reference("formats")
def test_real_out_equals_its_numeric_files():
    folder = SHARED / "formats/wamit"
    got = read_wamit_out(folder / "ellipsoid.out", density=1000.0)
    want = read_wamit(folder / "ellipsoid", density=1000.0, gravity=9.81)
    assert_equal(got, want, 1e-9, hydrostatic_stiffness=1e-4, **DEGREE)  # five digits in the .out
