"""The registry: every reader is in it, every file finds its own format and no other."""

import inspect
import re
from pathlib import Path

import pytest

import fowtio
from fowtio.errors import FormatError
from fowtio.formats.format import Format
from fowtio.formats.registry import FORMATS, read, recognise
from fowtio.formats.registry import inspect as inspect_file
from tests.support.every_format import every_format
from validation.tools.third_party import SHARED

ROOT = Path(fowtio.__file__).parent
FOLDERS = (ROOT / "formats", ROOT / "deck")


@pytest.fixture(scope="module")
def sample_files(tmp_path_factory):
    return every_format(tmp_path_factory.mktemp("formats"))


def constants() -> dict[str, Format]:
    """Return every format by the name of its constant."""
    return {
        name: v
        for name, v in vars(fowtio.formats.registry).items()
        if isinstance(v, Format) and v in FORMATS
    }


def test_every_format_is_listed():
    written = {
        name
        for folder in FOLDERS
        for path in folder.rglob("*.py")
        for name in re.findall(r"(?m)^([A-Z0-9_]+) = (?:Format|series_format)\(", path.read_text())
    }
    assert written == set(constants())


def test_formats_have_different_names():
    assert len({f.name for f in constants().values()}) == len(FORMATS)


def test_every_format_has_a_sample(sample_files):
    assert {name.split()[0] for name in sample_files} == set(constants())


@pytest.mark.extended
def test_every_sample_finds_its_format_and_gives_a_description(sample_files):
    known = constants()
    for name, path in sample_files.items():
        assert recognise(path) is known[name.split()[0]], name
        found = inspect_file(path)
        rows = found.rows
        assert found.format == known[name.split()[0]].name
        assert rows
        assert all(
            isinstance(label, str) and isinstance(text, str) and label and text
            for label, text in rows
        ), rows
        assert read(path) is not None


@pytest.mark.slow
def test_no_other_format_takes_a_sample(sample_files):
    """All but the general ones, tried last (any OpenFAST-style input file, any netCDF), tell their
    own files only.
    """
    known = constants()
    for name, path in sample_files.items():
        head = path.read_bytes()[:65536] if path.is_file() else b""
        general = {"OPENFAST_INPUT"} | ({"METOCEAN"} if path.suffix == ".nc" else set())
        taken = {other for other, f in known.items() if f.recognises(path, head)} - general
        assert taken <= {name.split()[0]}, name


@pytest.mark.parametrize(
    "content",
    [
        b"",
        b"hello\n",
        bytes(range(256)) * 20,
        b"1 2 3\n" * 100,
        "é".encode() * 300,
        b"\x01\x00" * 400,
    ],
)
def test_other_files_are_of_no_format(tmp_path, content):
    path = tmp_path / "other.xyz"
    path.write_bytes(content)
    with pytest.raises(FormatError):
        read(path)


def test_missing_files_and_folders(tmp_path):
    with pytest.raises(FormatError, match="does not exist"):
        recognise(tmp_path / "no.dat")
    with pytest.raises(FormatError, match="known format"):
        recognise(tmp_path)


def test_readers_take_a_path_first():
    for own in constants().values():
        first = next(iter(inspect.signature(own.read).parameters))
        assert first in ("path", "stem"), own.name


@pytest.mark.reference("formats")
def test_real_files_find_their_formats():
    folder = SHARED / "formats"
    expected = {
        "openfast_lin/*.lin": "OPENFAST_LIN",
        "openfast_out/*.outb": "OPENFAST_OUT",
        "moordyn/*.dat": "MOORDYN",
        "rotor_tables/*.txt": "ROTOR_TABLE",
        "turbsim/*.bts": "TURBSIM",
        "wamit/*.1": "WAMIT_RADIATION",
        "wamit/*.3": "WAMIT_EXCITATION",
        "wamit/*.out": "WAMIT_OUTPUT",
        "aqwa/*.LIS": "AQWA_LIS",
        "capytaine/*.nc": "CAPYTAINE",
        "orcaflex/*.yml": "ORCAFLEX",
        "nemoh/*": "NEMOH",
    }
    known = constants()
    for pattern, name in expected.items():
        for path in folder.glob(pattern):
            assert recognise(path) is known[name], path


# --- what no format recognises --------------------------------------------------------------------


@pytest.mark.parametrize(
    ("name", "content", "words"),
    [
        ("a.lin", "hello\n", ("a.lin, line 1", "'Linearized model", "because of its suffix")),
        ("a.1", "x\n", ("because of its suffix",)),
        ("a.outb", "Time is up\n", ("because of its suffix",)),
        ("a.csv", "hello\nworld\n", ("line 1", "headings", "because of its suffix")),
        ("a.gdf", "a mesh\n", ("'a mesh'", "not read")),
        (
            "a.xyz",
            "hello world\n",
            ("'hello world'", "Tried by content", "WAMIT", "MoorDyn", "Metocean"),
        ),
        ("a.xyz", "", ("an empty file",)),
    ],
)
def test_errors_say_what_was_tried(tmp_path, name, content, words):
    path = tmp_path / name
    path.write_text(content)
    with pytest.raises(FormatError) as error:
        read(path)
    for word in words:
        assert word in str(error.value), str(error.value)


def test_every_bad_line_is_named(tmp_path):
    rows = [
        " 5.0 1 1 1.0 1.0",
        " 5.0 1 2 ? 1.0",
        " 5.0 1 3 1.0 1.0",
        " 5.0 2 2 none 1.0",
        " 5.0 2 3 x 1.0",
    ]
    path = tmp_path / "a.1"
    path.write_text("\n".join(rows) + "\n")
    with pytest.raises(FormatError, match=r"line 2: .*2 more such lines: 4, 5") as error:
        read(path)
    assert error.value.line == 2


def test_every_body_is_inspected(tmp_path):
    path = tmp_path / "two.1"
    rows = [
        f" {t} {i + 6 * b} {j + 6 * b} {1.0 * (i == j)} 0.1"
        for t in (5.0, 9.0)
        for b in (0, 1)
        for i in range(1, 7)
        for j in range(1, 7)
    ]
    path.write_text("\n".join(rows) + "\n")
    found = inspect_file(path)
    labels = [label for label, _ in found.rows]
    assert labels[0] == "bodies"
    assert "body 1: frequencies" in labels
    assert "body 2: frequencies" in labels


def test_every_format_is_in_the_page_of_formats():
    """By the first word of its name and every suffix in it."""
    page = (ROOT.parent / "docs" / "reference" / "formats.md").read_text(encoding="utf-8").lower()
    for own in constants().values():
        for word in [own.name.split()[0], *re.findall(r"(?<!\w)\.\w+", own.name)]:
            assert word.lower() in page, (own.name, word)
