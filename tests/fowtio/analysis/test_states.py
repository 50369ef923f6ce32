"""What the table of states may hold beside the common spectra: a spectrum from a file, the extreme
turbulence model.
"""

import numpy as np
import pytest

import fowtio
from fowtio.analysis.analyse import solve_cases
from fowtio.errors import CaseError
from fowtio.study.building.operating_points import assemble_study
from fowtio_model.environment.sea import SeaState, wave_spectrum
from fowtio_model.environment.wind import standard_deviation


def rewrite(study, old, new):
    text = study.read_text()
    assert old in text
    study.write_text(text.replace(old, new))


@pytest.mark.extended
def test_a_spectrum_from_a_file_is_that_sea(trial):
    study = trial(height=2.0)
    expected = solve_cases(assemble_study(fowtio.load(study)))[0].statistics.std
    hertz = np.linspace(0.02, 0.9, 3000)
    density = (
        wave_spectrum(
            SeaState(kind="jonswap", significant_height=2.0, peak_period=10.0, gamma=3.3),
            2 * np.pi * hertz,
        )
        * 2
        * np.pi
    )
    (study.parent / "buoy.csv").write_text(
        "f (Hz),S (m2/Hz)\n# made by a test\n"
        + "\n".join(f"{f:.8g},{s:.8g}" for f, s in zip(hertz, density, strict=True))
    )
    rewrite(study, "jonswap      2.0       10.0  3.3", '"buoy.csv"   -         -     -')
    model = assemble_study(fowtio.load(study))
    assert model.cases[0].sea.kind == "table"
    found = solve_cases(model)[0].statistics.std
    # cut at 0.02 and 0.9 Hz, drag to 1e-3
    np.testing.assert_allclose(found, expected, rtol=0.01, atol=1e-6 * expected.max())


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("0.1 2\n0.2 x\n", "line 2: expected numbers, found 'x'"),
        ("0.2 1\n0.1 1\n", "must rise"),
        (None, "does not exist"),
    ],
)
def test_a_bad_file_is_named(trial, text, words):
    study = trial()
    if text is not None:
        (study.parent / "buoy.csv").write_text(text)
    rewrite(study, "jonswap      2.0       10.0  3.3", '"buoy.csv"   -         -     -')
    with pytest.raises(CaseError, match=words):
        fowtio.load(study)


@pytest.mark.slow
def test_extreme_turbulence(oc4_folder, tmp_path):
    text = (oc4_folder / "oc4.fowt").read_text()
    for part in ("input", "linearisation", "reference"):
        (tmp_path / part).symlink_to(oc4_folder / part)
    old = "operating     11.0       B           jonswap"
    assert old in text
    (tmp_path / "x.fowt").write_text(text.replace(old, old.replace("B    ", "ETM-B")))
    model = assemble_study(fowtio.load(tmp_path / "x.fowt"), speeds=[11.0])
    state = next(s for s in model.cases if s.name == "operating")
    assert state.turbulence == "ETM-B"
    wind = model.point_of(state).wind
    # IEC 61400-1 ed. 3 eq. 19: sigma1 = c Iref (0.072 (Vave/c + 3)(Vhub/c - 4) + 10), c = 2 m/s,
    # class I: Vave = 10 m/s, Iref = 0.14
    expected = 2 * 0.14 * (0.072 * (10 / 2 + 3) * (11 / 2 - 4) + 10)
    assert standard_deviation(wind) == pytest.approx(expected, rel=1e-12)


@pytest.mark.extended
def test_published_periods_stand_beside_the_models(cli, oc4_folder):
    found = cli("modes", oc4_folder.parent / "mit_tlp" / "tlp.fowt", "--details")
    assert found.code == 0
    table = found.out[found.out.index("Natural periods and published values") :]
    row = (
        next(line for line in table.splitlines() if line.startswith("Surge"))
        .replace("−", "-")
        .split()
    )
    published, own, own_difference, infinite, infinite_difference = map(float, row[1:6])
    assert published == 60.6
    assert own_difference == pytest.approx(100 * (own / published - 1), abs=0.1)
    assert infinite_difference == pytest.approx(100 * (infinite / published - 1), abs=0.1)


def test_a_published_period_of_no_mode_is_named(trial):
    study = trial()
    rewrite(
        study,
        "END of study",
        "------ PUBLISHED\n2  NPub - rows\nMode  Period\n(-)  (s)\nsurge  125\nsurgee  0\nEND of"
        " study",
    )
    with pytest.raises(CaseError, match="Mode is 'surgee', expected one of surge"):
        fowtio.load(study)
