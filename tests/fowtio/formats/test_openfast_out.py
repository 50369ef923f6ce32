"""Time series of OpenFAST: binary forms 1 to 4 and text give back what was put in; damaged files
are refused.
"""

import struct

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from fowtio.errors import FormatError
from fowtio.formats.openfast.output import read_output
from fowtio.formats.series.channels import ChannelName, file_channels, find_channel
from tests.support.openfast_samples import outb_bytes
from tests.support.output_samples import DATA, NAMES, TIME, UNITS, text
from validation.tools.third_party import SHARED


def read(tmp_path, content):
    path = tmp_path / "a.outb"
    path.write_bytes(content if isinstance(content, bytes) else content.encode("latin-1"))
    return read_output(path)


@pytest.mark.parametrize("form", [1, 2, 3, 4])
def test_binary_forms(tmp_path, form):
    series = read(tmp_path, outb_bytes(TIME, DATA, NAMES, UNITS, form))
    assert series.names == NAMES
    assert series.units == UNITS
    assert series.description == "made by the tests"
    assert series.trailing_bytes == 0
    # packed: half a step of 65535 over the channel's range, and single-precision slopes (2^-24 of
    # the offset, which is large for a channel far from zero); plain doubles: exact
    tolerance = (
        0 if form == 3 else np.ptp(DATA, axis=0) / 65535 * 0.6 + 1e-6 * np.abs(DATA).max(axis=0)
    )
    assert np.all(np.abs(series.data - DATA) <= tolerance)
    # packed time: 2^31 steps over the record; else first time plus steps
    np.testing.assert_allclose(series.time, TIME, atol=1e-8)
    assert series.unit("ptfmsurge") == "m"
    np.testing.assert_array_equal(series.channel("twrbsmyt"), series.data[:, 1])


def test_long_names(tmp_path):
    names = ("B1N001_FieldForceX", "x", "y")
    series = read(tmp_path, outb_bytes(TIME, DATA, names, UNITS, 4, width=20))
    assert series.names == names


@given(
    st.integers(1, 4),
    st.lists(st.floats(-1e6, 1e6).map(lambda v: round(v, 3)), min_size=2, max_size=20),
)
@pytest.mark.extended
def test_any_channel_within_its_quantisation(tmp_path_factory, form, values):
    data = np.array(values)[:, None]
    series = read(
        tmp_path_factory.mktemp("out"),
        outb_bytes(np.arange(len(values)) * 0.1, data, ("x",), ("m",), form),
    )
    # half of a step of the range, plus single-precision slope and offset
    assert np.all(
        np.abs(series.data - data) <= np.ptp(data) / 65535 + 1e-6 * np.abs(data).max() + 1e-6
    )


@pytest.mark.parametrize("form", [1, 2, 3, 4])
def test_a_binary_file_cut_short_is_refused_anywhere(tmp_path, form):
    content = outb_bytes(TIME[:20], DATA[:20], NAMES, UNITS, form)
    for length in range(2, len(content), 7):
        with pytest.raises(FormatError):
            read(tmp_path, content[:length])


def test_bytes_behind_the_last_step_are_counted(tmp_path):
    assert read(tmp_path, outb_bytes(TIME, DATA, NAMES, UNITS, 2) + b"old run").trailing_bytes == 7


def test_damaged_binary_headers(tmp_path):
    good = bytearray(outb_bytes(TIME, DATA, NAMES, UNITS, 2))
    for at, kind, value, words in (
        (2, "<i", -1, "counts"),
        (6, "<i", 0, "counts"),
        (2, "<i", 2000, "values of"),
        (18, "<d", np.nan, "finite"),
        (18, "<d", -0.05, "ascends"),
        (50, "<i", -5, "values of"),
    ):
        bad = bytearray(good)
        struct.pack_into(kind, bad, at, value)
        with pytest.raises(FormatError, match=words):
            read(tmp_path, bytes(bad))


@pytest.mark.parametrize("slope", [0.0, np.nan, np.inf])
def test_a_channel_without_a_valid_scale_is_left_out(tmp_path, slope):
    content = bytearray(outb_bytes(TIME, DATA, NAMES, UNITS, 2))
    whole = read(tmp_path, bytes(content))
    struct.pack_into("<f", content, 26, slope)
    series = read(tmp_path, bytes(content))
    assert (series.invalid, series.names) == (whole.names[:1], whole.names[1:])
    np.testing.assert_array_equal(series.data, whole.data[:, 1:])


def test_nan_in_doubles_names_the_channel(tmp_path):
    data = DATA.copy()
    data[17, 1] = np.nan
    series = read(tmp_path, outb_bytes(TIME, data, NAMES, UNITS, 3))
    with pytest.raises(FormatError, match="NaN or infinity in TwrBsMyt"):
        series.channel("TwrBsMyt")


@pytest.mark.parametrize("delimiter", ["\t", "   "])
@pytest.mark.parametrize(("units", "title"), [(True, True), (True, False), (False, False)])
def test_text_of_openfast_and_its_modules(tmp_path, delimiter, units, title):
    series = read(tmp_path, text(delimiter, units, title))
    assert series.names == NAMES
    assert series.units == (UNITS if units else ("", "", ""))
    # eight digits of the data, four decimals of the time were written
    np.testing.assert_allclose(series.data, DATA, rtol=1e-7, atol=1e-12)
    np.testing.assert_allclose(series.time, TIME, atol=5e-5)


@pytest.mark.parametrize("dress", ["crlf", "merged", "d exponents", "latin-1"])
def test_text_in_other_dress(tmp_path, dress):
    plain = text("   ")
    body = plain.replace("   -", "-") if dress == "merged" else plain
    body = {
        "crlf": body.replace("\n", "\r\n"),
        "d exponents": body.replace("E+", "D+"),
        "latin-1": body.replace("tests", "Prüfung"),
    }.get(dress, body)
    np.testing.assert_array_equal(read(tmp_path, body).data, read(tmp_path, plain).data)


@pytest.mark.parametrize("bad", ["none", "1.5E", "1 2"])
def test_text_names_the_bad_line(tmp_path, bad):
    lines = text().split("\n")
    lines[30] = lines[30].rsplit("\t", 1)[0] + "\t" + bad
    with pytest.raises(FormatError) as error:
        read(tmp_path, "\n".join(lines))
    assert error.value.line == 31


def test_text_without_data_or_heading(tmp_path):
    for content in ("", "x y\n1 2\n", "\n".join(text().split("\n")[:5])):
        with pytest.raises(FormatError):
            read(tmp_path, content)


def test_time_must_ascend(tmp_path):
    lines = text().split("\n")
    lines[20], lines[21] = lines[21], lines[20]
    with pytest.raises(FormatError, match="ascends"):
        read(tmp_path, "\n".join(lines))


def test_unknown_channel(tmp_path):
    series = read(tmp_path, text())
    for ask in (series.channel, series.unit):
        with pytest.raises(FormatError, match="PtfmSurge"):
            ask("Nothing")


def test_channels_that_differ_in_case_stay_apart(tmp_path):
    series = read(tmp_path, text().replace("PtfmSurge", "Ha[1]").replace("TwrBsMyt", "ha[1]"))
    for name, original in (("Ha[1]", "PtfmSurge"), ("ha[1]", "TwrBsMyt")):
        column = NAMES.index(original)
        assert series.channel(name) == pytest.approx(DATA[:, column], rel=1e-3)
        assert series.unit(name) == UNITS[column]
        assert find_channel("Own", series.names, [ChannelName("Own", name)]).name == name
    with pytest.raises(FormatError, match=r"Ha\[1\] and ha\[1\]"):
        series.channel("HA[1]")


def test_names_that_are_cut_to_the_same_ten_characters_are_numbered(tmp_path):
    names = ("PtfmSurge", *["LINE10N10P"] * (len(NAMES) - 1))
    series = read(tmp_path, outb_bytes(TIME, DATA, names, UNITS, 3))
    assert series.repeated == ("LINE10N10P",)
    np.testing.assert_array_equal(series.channel("PtfmSurge"), DATA[:, 0])
    for number in range(1, len(NAMES)):
        np.testing.assert_array_equal(series.channel(f"LINE10N10P:{number}"), DATA[:, number])


def test_a_compared_channel_is_not_chosen_among_two_of_its_name(tmp_path):
    series = read(tmp_path, text().replace("TwrBsMyt", "PtfmSurge"))
    with pytest.raises(FormatError, match="PtfmSurge:1 and PtfmSurge:2"):
        file_channels(series, {"PtfmSurge": "m"})
    chosen, _ = file_channels(series, {"PtfmSurge": "m"}, [ChannelName("PtfmSurge", "PtfmSurge:1")])
    assert chosen["PtfmSurge"].name == "PtfmSurge:1"


@pytest.mark.reference("formats")
def test_real_files():
    folder = SHARED / "formats/openfast_out"
    series = read_output(folder / "fastout_allnodes.outb")
    assert series.data.shape == (101, 258)
    assert len(read_output(folder / "demo.outb").names) == 131
