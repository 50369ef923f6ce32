"""Results name what made them, and can be repeated from their folder."""

import hashlib
import json
import os
import shlex
import shutil
import time
import zipfile
from pathlib import Path

import openpyxl
import pytest

import fowtio
from fowtio.errors import OutputError
from fowtio.formats.file_log import logged_command
from fowtio.formats.openfast.edit import set_values
from fowtio.formats.openfast.input import read_input
from fowtio.formats.text import read_bytes
from fowtio.report.provenance import Provenance

CASES = "--- LOAD CASES ---\nName Hs Tp\nsea 3 9\nEND\n"


def digest(path):
    return hashlib.sha256(Path(path).read_bytes()).hexdigest()


def stated(folder):
    return json.loads(fowtio.load_results(folder).data.attrs["provenance"])


def sheet(workbook, name):
    return list(openpyxl.load_workbook(workbook)[name].iter_rows(values_only=True))


def repeating_words(workbook):
    (command,) = (row[1] for row in sheet(workbook, "Provenance") if row[0] == "In this folder")
    return shlex.split(command)[1:]


@pytest.fixture
def study(oc4_folder, tmp_path):
    """A study whose deck lies in another folder, and is named by an absolute path."""
    deck = shutil.copytree(oc4_folder / "input", tmp_path / "original" / "the deck")
    path = tmp_path / "original" / "studies" / "a.fowt"
    path.parent.mkdir()
    path.write_text(f'--- FOWTIO STUDY FILE ---\nA\n"{deck / "oc4.fst"}" Deck\n80 NFreq\n{CASES}')
    return path


def test_files_that_change_after_reading_keep_the_checksums_of_what_was_read(study, tmp_path):
    mooring = study.parents[1] / "the deck" / "MAP.dat"
    used = {"a.fowt": digest(study), "../the deck/MAP.dat": digest(mooring)}
    results = fowtio.analyse(fowtio.build(study).with_value("PtfmMass", 13.5e6))
    study.unlink()
    mooring.write_text("another variant")
    with pytest.raises(OutputError, match=r"MAP\.dat is not copied"):
        fowtio.write_results(results, tmp_path / "all", figures=False, with_inputs=True)
    assert (tmp_path / "all" / "results.nc").exists()

    out = tmp_path / "out"
    fowtio.write_results(results, out, figures=False)
    provenance = stated(out)
    assert used.items() <= {file["path"]: file["sha256"] for file in provenance["files"]}.items()
    assert not any("MoorDyn" in file["path"] for file in provenance["files"])  # it lies beside
    assert provenance["changes"] == {"PtfmMass": "13500000 kg"}
    assert provenance["settings"]["frequency_count"] == "80"
    assert provenance["command"] == ""  # no command changes the mass
    for shown in (
        str(sheet(out / "results.xlsx", "Provenance")),
        (out / "report.html").read_text(),
    ):
        assert all(value in shown for value in (*used.values(), "13500000"))
        assert str(tmp_path) not in shown
    (copy,) = (out / "used_inputs").iterdir()
    again = fowtio.load(copy.rename(study))
    assert again.deck.resolve() == mooring.with_name("oc4.fst")
    assert (again.settings.frequency_count, again.cases[0].wave_height) == (80, 3)


def test_a_moved_folder_repeats_run_without_the_original_files(study, tmp_path, cli, monkeypatch):
    out = tmp_path / "out"
    assert cli("run", study, "--with-inputs", "--no-figures", "-o", out).code == 0
    shutil.rmtree(tmp_path / "original")
    monkeypatch.chdir(out.rename(tmp_path / "moved"))
    assert cli(*repeating_words("results.xlsx")).code == 0
    assert fowtio.load_results("results").to_pandas().equals(fowtio.load_results(".").to_pandas())
    first, second = ([file["sha256"] for file in stated(f)["files"]] for f in (".", "results"))
    assert first[1:] == second[1:]  # only the study had an absolute path


@pytest.mark.slow
def test_a_moved_folder_repeats_loads_with_its_table_and_options(study, tmp_path, cli, monkeypatch):
    table = tmp_path / "original" / "cases.xlsx"
    book = openpyxl.Workbook()
    book.active.append(("Name", "WindSpeed", "Hs", "Tp", "Hours"))
    book.active.append(("low", 0, 2, 8, 8000))
    book.active.append(("high", 0, 5, 11, 766))
    book.save(table)
    options = "--cases", table, "--as-is", "--life", 30, "--no-figures", "--with-inputs"
    assert cli("loads", study, *options, "-o", tmp_path / "out").err == ""
    assert digest(table) in str(sheet(tmp_path / "out" / "loads.xlsx", "Provenance"))
    shutil.rmtree(tmp_path / "original")
    monkeypatch.chdir((tmp_path / "out").rename(tmp_path / "moved"))
    cli(*repeating_words("loads.xlsx"))
    assert sheet("results/loads.xlsx", "Design loads") == sheet("loads.xlsx", "Design loads")
    assert fowtio.load("handover.fowt").deck.resolve().is_relative_to(Path.cwd() / "used_inputs")


@pytest.mark.slow
def test_notes_show_no_absolute_path_and_a_deck_without_blades_is_copied(study, tmp_path, cli):
    deck = study.parents[1] / "the deck"
    last = read_input(deck / "ElastoDyn_Tower.dat").number("TwFAM2Sh(6)")
    edits = {
        "ElastoDyn_Tower.dat": {"TwFAM2Sh(6)": f"{last + 0.001}"},  # this gives a note
        "oc4.fst": {"AeroFile": '"unused"'},
    }
    for name, values in edits.items():
        (deck / name).write_text(set_values((deck / name).read_text(), values))
    out = tmp_path / "out"
    done = cli("run", study, "--with-inputs", "--details", "-o", out)
    assert "sums to" in " ".join(done.out.split())
    texts = [(out / name).read_text() for name in ("report.html", "explorer.html")]
    texts += [str(sheet(out / "results.xlsx", "Notes")), str(fowtio.load_results(out).data.attrs)]
    assert not [text for text in texts if str(tmp_path) in text]
    assert "../the deck/ElastoDyn_Tower.dat, line" in texts[-1]
    assert digest(out / "used_inputs" / "the deck" / "oc4.fst") == digest(deck / "oc4.fst")


@pytest.mark.extended
def test_a_second_report_in_the_folder_keeps_the_study_of_the_first(study, tmp_path, cli):
    first = study.read_bytes()
    fowtio.write_results(fowtio.run_study(study), tmp_path / "out", figures=False)
    study.write_bytes(first.replace(b"sea 3 9", b"sea 4 9"))
    assert cli("modes", study, "-o", tmp_path / "out").code == 0
    copies = sorted((tmp_path / "out" / "used_inputs").iterdir())
    assert [fowtio.load(path.replace(study)).cases[0].wave_height for path in copies] == [3, 4]


@pytest.mark.slow
def test_a_run_into_its_own_folder_keeps_the_copies_that_it_reads(study, tmp_path):
    out = tmp_path / "out"
    fowtio.write_results(fowtio.run_study(study), out, figures=False, with_inputs=True)
    copies = set((out / "used_inputs").rglob("*.*"))
    results = fowtio.run_study(out / "used_inputs" / "studies" / "a.fowt")
    fowtio.write_results(results, out, figures=False)
    assert all(path.exists() for path in copies)


@pytest.mark.slow
def test_the_results_of_one_study_name_nothing_of_another(study, tmp_path, cli):
    other = shutil.copy(study, study.with_name("secret.fowt"))
    assert cli("run", study, other, "--no-figures", "-o", tmp_path / "out").code == 0
    assert stated(tmp_path / "out" / "a")["command"] == "fowtio run a.fowt -o results --no-figures"
    assert "secret" not in json.dumps(stated(tmp_path / "out" / "a"))


@pytest.mark.extended
def test_a_private_file_that_a_deck_names_is_not_copied(study, tmp_path, caplog):
    deck = study.parents[1] / "the deck"
    (deck / "DISCON.IN").write_text("my password")
    study.write_text(study.read_text().replace("oc4.fst", "operating.fst"))
    fowtio.write_results(fowtio.run_study(study), tmp_path / "out", figures=False, with_inputs=True)
    assert "DISCON.IN is not copied" in caplog.text
    copies = [path for path in (tmp_path / "out").rglob("*") if path.is_file()]
    assert "ServoDyn.dat" in {path.name for path in copies}
    assert not any(b"password" in path.read_bytes() for path in copies)


@pytest.mark.slow
def test_an_fmu_names_its_files_and_changes(study, tmp_path):
    model = fowtio.build(study).scaled("NacMass", 1.25)
    fowtio.export_fmu(model, tmp_path / "a.fmu", check=False)
    with zipfile.ZipFile(tmp_path / "a.fmu") as archive:
        metadata = json.loads(archive.read("resources/fowtio.json"))
        page = archive.read("documentation/index.html").decode()
    assert metadata["fowtio_format"] == 1
    provenance = metadata["provenance"]
    assert provenance["changes"] == {"NacMass": "300000 kg"}
    assert provenance["files"][0] == {
        "path": "a.fowt",
        "size": study.stat().st_size,
        "sha256": digest(study),
    }
    assert digest(study) in page


def test_a_command_lists_an_input_once_and_none_of_its_own_files(tmp_path):
    given, own = tmp_path / "given.txt", tmp_path / "own.txt"
    given.write_text("abc")
    with logged_command(["fowtio", "check", given]):
        own.write_text("a result")
        os.utime(own, ns=(now := time.time_ns(), now))  # the clock of files is coarser
        for path in (given, own, given):
            read_bytes(path)
        provenance = Provenance().completed()
    assert [(file.path, file.sha256) for file in provenance.files] == [(given, digest(given))]
    assert provenance.command_line() == "fowtio check given.txt"


def test_neighbours_of_coefficient_files_are_no_inputs(study):
    hydro = study.parents[1] / "the deck" / "hydro"
    (hydro / "oc4.pdf").write_text("a report")
    (hydro / "prices.csv").write_text("1, 2")
    text = study.read_text()
    for name in ("oc4", "*"):
        study.write_text(text.replace(CASES, f'"{hydro / name}" HydroFile\n{CASES}'))
        named = {path.name for path in fowtio.build(study).source.log.named}
        assert "oc4.1" in named
        assert not named & {"oc4.pdf", "prices.csv"}
