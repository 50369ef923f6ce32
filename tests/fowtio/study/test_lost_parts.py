"""Files that are missing or have lost lines: each message says where, and whole files get none."""

import shutil

import numpy as np
import pytest

import fowtio
from fowtio.errors import CaseError, FormatError
from fowtio.formats.deck.inflowwind import read_inflowwind
from fowtio.formats.hydro.wamit import read_wamit
from fowtio.formats.openfast.input import read_input
from fowtio.study.building.source import source_of
from tests.support import ROOT
from tests.support.deck_variants import change

SHORT = '--- FOWTIO STUDY FILE ---\nTitle\n"input/oc4.fst" Deck\n'
LONG = '------- FOWTIO STUDY FILE -------\nTitle\n------- MODEL -------\n"input/oc4.fst" Deck\n'
TITLE = "--- LOAD CASES ---\n"
HEADINGS = "Name WindSpeed Hs Tp\n(-) (m/s) (m) (s)\n"
ROW = "sea 0 4 10.5\n"
CUT, EMPTY = "incomplete_study", "no_load_cases"


@pytest.fixture
def deck(oc4_folder, tmp_path):
    return shutil.copytree(oc4_folder / "input", tmp_path / "input")


def load(deck, text):
    (deck.parent / "a.fowt").write_text(text)
    return fowtio.load(deck.parent / "a.fowt")


# --- missing files --------------------------------------------------------------------------------


@pytest.mark.parametrize("stem", ["/author/semi", r"D:\author\semi", "../semi"])
def test_a_wrong_potfile_is_reported_at_its_line(deck, stem):
    path = deck / "HydroDyn.dat"
    path.write_text(path.read_text().replace("hydro/oc4", stem))
    with pytest.raises(FormatError, match=r"for PotFile.*semi\.1.*HydroFile") as error:
        fowtio.build(fowtio.load(deck / "oc4.fst"))
    assert (error.value.path, error.value.line) == (path, read_input(path).line("PotFile"))
    assert ("another computer" in error.value.hint) == ("author" in stem)


@pytest.mark.parametrize("suffix", [".1", ".3", ".hst"])
def test_each_missing_wamit_file_is_reported_at_potfile(deck, suffix):
    (deck / f"hydro/oc4{suffix}").unlink()
    line = read_input(deck / "HydroDyn.dat").line("PotFile")
    message = rf"HydroDyn\.dat, line {line}: .*PotFile.*oc4\{suffix}"
    with pytest.raises(fowtio.FowtioError, match=message):
        fowtio.analyse(fowtio.build(load(deck, SHORT + HEADINGS + ROW)))


@pytest.mark.parametrize("suffix", [".1", ".hst"])
def test_a_missing_file_of_a_hydrofile_is_reported_in_the_study(deck, suffix):
    (deck / f"hydro/oc4{suffix}").unlink()
    with pytest.raises(CaseError, match=rf"a\.fowt, line 4: HydroFile.*oc4\{suffix} does not"):
        load(deck, SHORT + '"input/hydro/oc4" HydroFile\n')


@pytest.mark.parametrize(
    ("kind", "name", "missing"), [(3, "FileName_BTS", "field"), (4, "FileNameRoot", "field.sum")]
)
def test_a_missing_wind_field_is_reported_at_its_input(deck, kind, name, missing):
    path = deck / "InflowWind.dat"
    change(path, {"WindType": kind, name: '"field"'})
    (deck / "field.wnd").touch()
    with pytest.raises(FormatError, match=f"for {name}") as error:
        read_inflowwind(path).at_hub(90.0, 600.0)
    assert (error.value.line, error.value.found) == (read_input(path).line(name), missing)


# --- lost periods ---------------------------------------------------------------------------------


def remove_periods(file, is_lost):
    rows = file.read_text().splitlines(keepends=True)
    file.write_text("".join(row for row in rows if not is_lost(float(row.split()[0]))))


@pytest.mark.parametrize(("suffix", "subject"), [(".1", "added mass"), (".3", "the excitation")])
@pytest.mark.parametrize("shortest", [8.0, 3.0])  # the second gap has half of all periods
def test_periods_that_one_wamit_file_has_lost_are_noted(deck, suffix, subject, shortest):
    omega = read_wamit(deck / "hydro/oc4").omega
    remove_periods(deck / f"hydro/oc4{suffix}", lambda period: shortest < period < 12)
    (note,) = (note for note in read_wamit(deck / "hydro/oc4").notes if "missing" in note.text)
    assert subject in note.text
    assert note.omega == omega[omega > 2 * np.pi / 12][0]


@pytest.mark.parametrize("suffix", [".1", ".3"])
def test_an_evenly_coarser_wamit_file_has_lost_nothing(deck, suffix):
    omega = read_wamit(deck / "hydro/oc4").omega
    periods = 2 * np.pi / omega[1:-1:2]
    remove_periods(deck / f"hydro/oc4{suffix}", lambda period: np.isclose(period, periods).any())
    assert not [note for note in read_wamit(deck / "hydro/oc4").notes if "missing" in note.text]


@pytest.mark.parametrize("is_lost", [lambda period: period > 12, lambda period: 0 < period < 5])
def test_a_radiation_file_that_stops_before_the_excitation_is_refused(deck, is_lost):
    remove_periods(deck / "hydro/oc4.1", is_lost)
    with pytest.raises(FormatError, match="Are both files complete"):
        read_wamit(deck / "hydro/oc4")


@pytest.mark.extended
@pytest.mark.parametrize(
    ("suffixes", "codes"),
    [("", set()), ("1", {"coefficient_repair", "data_range"}), ("13", {"data_range"})],
)
def test_a_gap_at_the_peak_of_the_sea_gives_a_warning(deck, suffixes, codes):
    for suffix in suffixes:
        remove_periods(deck / f"hydro/oc4.{suffix}", lambda period: 8 < period < 12)
    alerts = fowtio.analyse(fowtio.build(load(deck, SHORT + HEADINGS + ROW))).alerts
    warnings = {alert.code for alert in alerts if alert.severity == "warning"}
    assert warnings & {"coefficient_repair", "data_range"} == codes


# --- lost parts of a study ------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("text", "codes"),
    [
        (SHORT, []),
        (SHORT.rstrip(), []),
        (SHORT + TITLE + HEADINGS + ROW, []),
        (SHORT + "0 NStates\n" + HEADINGS + "END", []),
        (LONG + TITLE + HEADINGS + ROW + "END", []),
        (LONG, [CUT]),
        (LONG + TITLE + HEADINGS + ROW, [CUT]),
        (LONG + TITLE + HEADINGS + "endurance 0 4 10\n", [CUT]),
        (SHORT + HEADINGS + ROW[:-4], [CUT]),
        (SHORT + HEADINGS + ROW + "--- OPTIONS ---\n", [CUT]),
        (SHORT + HEADINGS, [CUT, EMPTY]),
        (LONG + TITLE + "END\n", [EMPTY]),
        (LONG + TITLE + HEADINGS + "END\n", [EMPTY]),
    ],
)
def test_only_signs_of_a_loss_give_a_warning(deck, text, codes):
    alerts = load(deck, text).alerts
    assert [alert.code for alert in alerts] == codes
    if CUT in codes:
        assert f"line {len(text.splitlines())}:" in alerts[0].message


@pytest.mark.slow
def test_no_bundled_study_seems_incomplete():
    studies = sorted((ROOT / "validation").rglob("*.fowt"))
    assert studies
    assert [path for path in studies if fowtio.load(path).alerts] == []


@pytest.mark.extended
def test_still_water_for_lack_of_deck_and_load_cases_is_a_warning(deck):
    files = {"EDFile": "ElastoDyn", "HydroDynFile": "HydroDyn", "SeaStFile": "SeaState"}
    files["MooringFile"] = "MAP"
    lines = "".join(f'"input/{file}.dat" {name}\n' for name, file in files.items())
    model = fowtio.build(load(deck, f"--- FOWTIO STUDY FILE ---\nTitle\n200 WtrDpth\n{lines}"))
    (alert,) = (note for note in source_of(model).notes if getattr(note, "code", "") == EMPTY)
    assert (alert.severity, alert.states) == ("warning", ("still",))


@pytest.mark.extended
@pytest.mark.parametrize("command", ["check", "run", "validate", "validate records"])
def test_the_warning_reaches_terminal_and_report(deck, oc4_folder, cli, command):
    record = oc4_folder / "reference/decay_heave.outb"
    decay = f'--- DECAY TESTS ---\nChannel DecayFile\nPtfmHeave "{record}"\n'
    study = load(deck, LONG + HEADINGS + ROW + decay)
    name, *records = command.split()
    options = [] if name == "check" else ["-o", deck.parent / "out"]
    shown = cli(name, study.path, *([record] if records else []), *options)
    assert "seems to be cut short" in " ".join(shown.out.split())
    if options:
        report = deck.parent / "out" / ("report.html" if name == "run" else "validation.html")
        assert "seems to be cut short" in report.read_text(encoding="utf-8")
