"""Second-order forces of a deck: HydroDyn's rules, WAMIT's and AQWA's files."""

import numpy as np
import pytest

import fowtio
from fowtio.errors import FormatError
from fowtio.formats.deck.deck import read_deck
from fowtio.formats.deck.qtf import deck_drift, deck_sum_forces, file_forces
from fowtio.formats.hydro.aqwa_qtf import read_aqwa_qtf
from fowtio_model.hydro.qtf import QTF
from tests.support import openfast_samples as samples
from tests.support.hydro_samples import put, synthetic
from tests.support.hydro_writers import ah1_text, lis_text, qtf_text
from tests.support.qtf_samples import polar

PERIODS = (12.0, 9.0, 6.0)


@pytest.fixture
def fst(tmp_path):
    return samples.copy_deck(tmp_path / "deck")


def full() -> np.ndarray:
    """Transfer functions (3, 3, 2) of surge and pitch, Hermitian."""
    values = np.arange(1.0, 19.0).reshape(3, 3, 2) * (1 + 0.3j)
    return values + values.conj().swapaxes(0, 1)


def write(fst, suffix: str, name: str, kind: str, headings=(0.0,)) -> QTF:
    """Write a WAMIT file beside the coefficients, ask for it and return what the deck gives."""
    values, whole = full(), suffix[-1] in "ds"
    rows = [
        f"{PERIODS[i]} " + f"{PERIODS[j]} " * whole + f"{h} {h} {(1, 5)[k]}{polar(values[i, j, k])}"
        for h in headings
        for i in range(3)
        for j in (range(i, 3) if whole else [i])
        for k in range(2)
    ]
    put(fst.parent / "hydro" / f"oc4{suffix}", "".join(rows))
    samples.set_value(fst.parent / "HydroDyn.dat", name, kind)
    return deck_drift(read_deck(fst))


def test_full_transfer_functions(fst):
    """Dimensional, in ascending frequencies, with the band of the deck."""
    samples.set_value(fst.parent / "SeaState.dat", "WvHiCOffD", "0.6")
    drift = write(fst, ".12d", "DiffQTF", "12")
    assert drift.omega == pytest.approx(2 * np.pi / np.array(PERIODS))
    assert np.allclose(drift.transfer[0][..., [0, 4]], 1025 * 9.80665 * full(), rtol=1e-5)
    assert not drift.transfer[..., [1, 2, 3, 5]].any()
    assert np.allclose(drift.mean, np.einsum("pnnk->pnk", drift.transfer))
    assert drift.band == (0.0, 0.6)


@pytest.mark.parametrize(
    ("name", "suffix", "band"),
    [("NewmanApp", ".8", np.inf), ("NewmanApp", ".12d", np.inf), ("MnDrift", ".9", 0.0)],
)
def test_mean_forces_are_enough(fst, name, suffix, band):
    """For Newman's approximation and for mean drift, of any file that has the diagonal."""
    drift = write(fst, suffix, name, suffix.strip(".d"))
    expected = 1025 * 9.80665 * np.einsum("nnk->nk", full()).real
    assert drift.transfer is None
    assert np.allclose(drift.mean[0][:, [0, 4]], expected, rtol=1e-5)
    assert drift.band == (0.0, band)


def test_sum_frequencies(fst):
    """The mirror half is equal, not conjugate; there is no mean force."""
    write(fst, ".12s", "SumQTF", "12")
    forces = deck_sum_forces(read_deck(fst))
    surge = forces.transfer[0, ..., 0] / (1025 * 9.80665)
    assert np.allclose(np.triu(surge), np.triu(full()[..., 0]), rtol=1e-5)
    assert np.allclose(surge, surge.T)
    assert not forces.mean.any()
    assert forces.sums
    assert deck_drift(read_deck(fst)) is None
    assert deck_sum_forces(read_deck(fst), use="newman") is None


@pytest.mark.extended
def test_what_a_study_leaves_out(fst):
    write(fst, ".12d", "DiffQTF", "12")
    deck = read_deck(fst)
    assert deck_drift(deck, use="none") is None
    assert deck_drift(deck, use="newman").transfer is None
    assert deck_drift(deck, use="mean").band == (0.0, 0.0)
    assert not [item for item in deck.not_modelled if "QTF" in item.name]


def test_wrong_choices_are_refused(fst):
    assert deck_drift(read_deck(fst)) is None
    hydrodyn = fst.parent / "HydroDyn.dat"
    samples.set_value(hydrodyn, "DiffQTF", "12")
    with pytest.raises(FormatError, match=r"a file oc4\.12d") as error:
        deck_drift(read_deck(fst))
    assert error.value.line == samples.line_of(hydrodyn, "DiffQTF")
    samples.set_value(hydrodyn, "MnDrift", "8")
    with pytest.raises(FormatError, match="MnDrift 8, DiffQTF 12"):
        deck_drift(read_deck(fst))


@pytest.mark.parametrize(("name", "text"), [("body.LIS", lis_text), ("body.AH1", ah1_text)])
def test_aqwa_forces_about_the_origin(tmp_path, name, text):
    """A surge force at the centre of gravity, 8 m below the origin, has a moment about the
    origin.
    """
    values = np.zeros((2, 3, 3, 6), dtype=complex)
    values[..., 0] = 100 * (np.arange(9).reshape(3, 3) + 1j)
    path = put(tmp_path / "body.QTF", qtf_text(values, (0.0, 90.0), (0.4, 0.6, 0.8)))
    assert np.allclose(read_aqwa_qtf(path).difference, values)
    with pytest.raises(FormatError, match=r"body\.LIS or body\.AH1"):
        file_forces(path, synthetic(), "full", {}, None)[0]
    put(tmp_path / name, text(synthetic(), centre=(0.0, 0.0, -8.0)))
    drift = file_forces(path, synthetic(), "full", {}, None)[0]
    assert np.allclose(drift.transfer[..., 4], -8 * values[..., 0])
    with pytest.raises(FormatError, match="18 blocks"):
        read_aqwa_qtf(put(tmp_path / "cut.QTF", "\n".join(path.read_text().splitlines()[:-4])))


def test_a_drift_file_has_the_conventions_of_the_hydro_file(tmp_path):
    """Body 2 has a surge force of 3 at z = -8 m, and the first column is ω."""
    rows = [f"{w} 0 0 {mode} {f} 0 {f} 0" for w in (0.5, 0.8) for mode, f in ((1, 1), (7, 3))]
    options = {"body": "2", "point": (0, 0, -8), "frequency": "omega", "length": 2.0}
    drift, _ = file_forces(
        put(tmp_path / "a.8", "\n".join(rows)), synthetic(), "full", options, None
    )
    np.testing.assert_allclose(drift.omega, (0.5, 0.8))
    np.testing.assert_allclose(drift.mean[0, 0] / (1025 * 9.80665 * 2), (3, 0, 0, 0, -24, 0))


@pytest.mark.parametrize(("hydro_file", "length"), [("", 1.01), ("hydro/oc4 HydroFile", 1.0)])
def test_a_drift_file_has_the_length_scale_of_the_coefficients_in_use(fst, hydro_file, length):
    samples.set_value(fst.parent / "HydroDyn.dat", "WAMITULEN", "1.01")
    put(fst.parent / "a.8", "\n".join(f"{period} 0 0 1 3 0 3 0" for period in PERIODS))
    text = f'--- FOWTIO STUDY FILE ---\ntest\n"{fst}" Deck\na.8 DriftFile\n{hydro_file}\n'
    drift = fowtio.build(put(fst.parent / "study.fowt", text)).drift
    assert drift.mean[0, 0, 0] == pytest.approx(3 * 1025 * 9.80665 * length)


@pytest.mark.extended
def test_naming_the_drift_file_of_the_deck_changes_nothing(fst):
    samples.set_value(fst.parent / "HydroDyn.dat", "PtfmRefzt", "-0.5")
    write(fst, ".12s", "SumQTF", "12")
    expected = write(fst, ".12d", "DiffQTF", "12")
    text = f'--- FOWTIO STUDY FILE ---\ntest\n"{fst}" Deck\nhydro/oc4.12d DriftFile\n'
    model = fowtio.build(put(fst.parent / "study.fowt", text))
    np.testing.assert_array_equal(model.drift.transfer, expected.transfer)
    assert model.sum_forces is not None
