"""Rotor performance tables: what is written comes back, and contradictions are noticed."""

import numpy as np
import pytest

from fowtio.errors import FormatError
from fowtio.formats.openfast.rotor_table import read_rotor_table
from tests.support.rotor_table_samples import PITCH, RATIO, coefficients, text
from validation.tools.third_party import SHARED


def read(tmp_path, content):
    path = tmp_path / "Cp_Ct_Cq.txt"
    path.write_bytes(content.encode("latin-1"))
    return read_rotor_table(path)


@pytest.mark.parametrize("winds", [1, 3])
@pytest.mark.parametrize("entries", [True, False])
def test_what_is_written_comes_back(tmp_path, winds, entries):
    table = read(tmp_path, text(winds, entries))
    for name, values in zip(("power", "thrust", "torque"), coefficients(winds), strict=True):
        # six decimals were written
        np.testing.assert_allclose(getattr(table, name), values, atol=5e-7)
    np.testing.assert_allclose(table.pitch, np.radians(PITCH), rtol=1e-12)
    np.testing.assert_array_equal(table.tip_speed_ratio, RATIO)
    assert table.wind_speed.tolist() == [8.0 + k for k in range(winds)]


def test_sections_in_another_order(tmp_path):
    head, *parts = text().split("\n# ")
    other = "\n# ".join([head, *parts[3:], *parts[:3]])
    np.testing.assert_array_equal(read(tmp_path, other).power, read(tmp_path, text()).power)


def test_every_line_cut_off_is_noticed(tmp_path):
    lines = text().rstrip().split("\n")
    for k in range(len(lines)):
        with pytest.raises(FormatError):
            read(tmp_path, "\n".join(lines[:k]) + "\n")


@pytest.mark.parametrize(
    ("old", "new", "words"),
    [
        ("8 entries", "9 entries", "9 entries"),
        ("-1.0000", "-3.0000", "ascending"),
        ("# Power coefficient", "# Something", "names what follows"),
        ("# Torque coefficient", "#  Thrust coefficient", "once"),
        ("-1.0000", "NaN", "numbers of the pitch"),
        ("# Pitch angle vector", "Pitch", "names what follows"),
    ],
)
def test_what_does_not_fit_is_refused(tmp_path, old, new, words):
    assert old in text()
    with pytest.raises(FormatError) as error:
        read(tmp_path, text().replace(old, new, 1))
    assert words in str(error.value), str(error.value)


def test_a_digit_that_changed_is_noticed(tmp_path):
    """Power is tip speed ratio times torque: a wrong leading digit of either shows, with its
    line.
    """
    lines = text().split("\n")
    at = lines.index("# Power coefficient") + 12
    value = lines[at].split()[3]
    assert value.startswith("0.4")
    lines[at] = lines[at].replace(value, value.replace("0.4", "0.1", 1), 1)
    with pytest.raises(FormatError, match="torque coefficient") as error:
        read(tmp_path, "\n".join(lines))
    assert error.value.line == at + 1


@pytest.mark.reference("formats")
@pytest.mark.parametrize(("name", "peak"), [("NREL5MW", 0.466), ("DTU10MW", 0.470)])
def test_real_files(name, peak):
    table = read_rotor_table(SHARED / "formats/rotor_tables" / f"Cp_Ct_Cq.{name}.txt")
    # the largest number in the file, to three digits
    assert table.power.max() == pytest.approx(peak, abs=0.001)
