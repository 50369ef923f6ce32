"""What SECURITY.md promises: no code, no private file, and bounded time and memory."""

import os
import re
import shutil
import subprocess
import sys
from zipfile import ZIP_DEFLATED, ZipFile

import h5py
import numpy as np
import openpyxl
import pytest

import fowtio
from fowtio.atomic import store_arrays, stored_arrays
from fowtio.design.floater.turbine import read_turbine
from fowtio.design.floater.turbine_files import copy_turbine
from fowtio.errors import FormatError, FowtioError
from fowtio.formats import bounded
from fowtio.formats.openfast.discon import external_controllers, write_parameters
from fowtio.formats.openfast.syntax import included_lines
from fowtio.formats.text import find_paths, read_bytes
from fowtio.results.inputs import provenance_of
from tests.support import ROOT

SECRET = "This stands for a private file."


def run_in(folder, code):
    """Run Python as the command `fowtio` does, without the working folder on its path."""
    environment = os.environ | {"PYTHONPATH": str(ROOT)}
    environment.pop("PYTHONSAFEPATH", None)
    command = [sys.executable, "-P", "-c", code]
    return subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True)


@pytest.mark.extended
def test_workers_import_nothing_from_the_working_folder(tmp_path):
    for module in ("joblib", "multiprocessing", "numpy"):
        (tmp_path / f"{module}.py").write_text("open('ran', 'w').close()", "utf-8")
    code = (
        "import os; from fowtio.parallel import workers\n"
        "with workers(2) as run: print(run(abs, [-1, -2]))\n"
        "print('PYTHONSAFEPATH' in os.environ)"
    )
    assert run_in(tmp_path, code).stdout.split("\n")[:2] == ["[1, 2]", "False"]
    assert not (tmp_path / "ran").exists()


@pytest.mark.extended
def test_numba_and_matplotlib_ignore_the_settings_of_the_working_folder(tmp_path):
    (tmp_path / ".numba_config.yaml").write_text("cache_dir: theirs\n", "utf-8")
    (tmp_path / "matplotlibrc").write_text("text.usetex: True\n", "utf-8")
    code = (
        "from fowtio.lazy import imported, mpl; config = imported('numba').config\n"
        "config.reload_config(); print(repr(config.CACHE_DIR), mpl.rcParams['text.usetex'])"
    )
    expected = f"{os.environ.get('NUMBA_CACHE_DIR', '')!r} False"
    assert run_in(tmp_path, code).stdout.strip() == expected


@pytest.mark.extended
def test_a_short_command_imports_no_library_that_it_does_not_use(oc4_folder, tmp_path):
    code = (
        "import atexit, sys; atexit.register(lambda: print(*sys.modules, file=sys.stderr))\n"
        f"sys.argv[1:] = ['mbc', {str(oc4_folder / 'linearisation/floating')!r}]\n"
        "from fowtio.cli import main; main()"
    )
    done = run_in(tmp_path, code)
    modules = set(done.stderr.split())
    assert (done.returncode, "numpy" in modules) == (0, True)
    assert not modules & {"numba", "pandas", "xarray", "matplotlib", "scipy.stats", "scipy.signal"}


def study_with_logo(oc4_folder, logo):
    path = logo.with_name("study.fowt")
    deck = oc4_folder / "input/oc4.fst"
    path.write_text(
        f'--- FOWTIO STUDY FILE ---\nA\n"{deck}" Deck\n{logo.name} Logo\nEND\n', "utf-8"
    )
    return path


@pytest.mark.parametrize("name", ["logo.png", "logo.jpg", "logo.svg"])
def test_a_logo_must_be_an_image(oc4_folder, tmp_path, name):
    (tmp_path / name).write_text(f"{SECRET} <svg></svg>", "utf-8")
    with pytest.raises(FowtioError, match="content is no"):
        fowtio.load(study_with_logo(oc4_folder, tmp_path / name))


@pytest.mark.parametrize("name", ["link.svg", "linked/drawing.svg", "../drawing.svg"])
def test_a_logo_from_another_folder_is_left_out(oc4_folder, tmp_path, name, caplog):
    (tmp_path / "drawing.svg").write_text('<svg xmlns="http://www.w3.org/2000/svg"/>', "utf-8")
    (folder := tmp_path / "study").mkdir()
    (folder / "link.svg").symlink_to("../drawing.svg")
    (folder / "linked").symlink_to("..")
    study = study_with_logo(oc4_folder, folder / "logo.svg")
    study.write_text(study.read_text("utf-8").replace("logo.svg", name), "utf-8")
    assert fowtio.load(study).commission.logo is None
    assert "Copy it into the folder of the study" in caplog.text


def test_a_logo_is_listed_among_the_inputs(oc4_folder, tmp_path):
    logo = tmp_path / "logo.svg"
    logo.write_text('<svg xmlns="http://www.w3.org/2000/svg"/>', "utf-8")
    assert logo in provenance_of(fowtio.build(study_with_logo(oc4_folder, logo))).log.paths


@pytest.mark.extended
def test_a_new_study_gets_only_the_inputs_of_the_turbine(oc4_folder, tmp_path):
    """The private file is named in a comment, and by an input that is switched off."""
    deck = shutil.copytree(oc4_folder / "input", tmp_path / "deck")
    (tmp_path / "private.txt").write_text(SECRET, "utf-8")
    aerodyn = deck / "AeroDyn.dat"
    text, count = re.subn(
        r"\S+(?=\s+OLAFInputFileName)", '"../private.txt"', aerodyn.read_text("utf-8")
    )
    assert count == 1
    aerodyn.write_text(text.replace("\n", ' "../private.txt"\n', 2), "utf-8")
    (new := tmp_path / "new").mkdir()
    copy_turbine(read_turbine(str(deck / "operating.fst")), new)
    assert {"Airfoil_DU21.dat", "DISCON.IN", "rotor.txt"} <= {file.name for file in new.iterdir()}
    assert not any(SECRET in file.read_text("utf-8") for file in new.iterdir())


@pytest.mark.extended
@pytest.mark.parametrize(
    ("name", "pattern", "private"),
    [
        ("DISCON.IN", '"rotor.txt"', '"../private.txt"'),
        ("DISCON.IN", '"rotor.txt"', '"../prices.csv"'),
        ("ServoDyn.dat", '"DISCON.IN"', '"../private.txt"'),
        ("ServoDyn.dat", r"\Z", '\n@"../private.txt"\n'),
        ("AeroDyn_Blade.dat", r"\Z", '\n@"../private.txt"\n'),
    ],
)
def test_a_file_that_is_only_opened_is_not_copied(oc4_folder, tmp_path, name, pattern, private):
    deck = shutil.copytree(oc4_folder / "input", tmp_path / "deck")
    (tmp_path / "private.txt").write_text(SECRET, "utf-8")
    (tmp_path / "prices.csv").write_text(f"{SECRET}\n2021,9\n2022,6\n2023,1\n", "utf-8")
    text, count = re.subn(pattern, private, (deck / name).read_text("utf-8"))
    assert count
    (deck / name).write_text(text, "utf-8")
    (new := tmp_path / "new").mkdir()
    copy_turbine(read_turbine(str(deck / "operating.fst")), new)
    assert not any(SECRET in file.read_text("utf-8") for file in new.iterdir())


def test_a_run_gets_no_private_file_as_a_controller_table(oc4_folder, tmp_path):
    shutil.copy(oc4_folder / "input/rotor.txt", tmp_path)
    (tmp_path / "private.txt").write_text(SECRET, "utf-8")
    text = re.sub(r".*OL_Filename.*\n", "", (oc4_folder / "input/DISCON.IN").read_text("utf-8"))
    (tmp_path / "DISCON.IN").write_text(f'{text}"private.txt" ! OL_Filename\n', "utf-8")
    (run := tmp_path / "run").mkdir()
    write_parameters(tmp_path / "DISCON.IN", run)
    assert {file.name for file in run.iterdir()} == {"DISCON.IN", "PerfFileName.txt"}


def test_a_line_that_rosco_ignores_cannot_hide_an_external_controller(tmp_path):
    (tmp_path / "DISCON.IN").write_text(
        '1 ! Ext_Mode\n"e.so" ! DLL_FileName\n0\fExt_Mode\n', "utf-8"
    )
    assert [library.path.name for library in external_controllers(tmp_path / "DISCON.IN")] == [
        "e.so"
    ]


def test_wildcards_dotted_keys_and_included_repeats_are_limited(tmp_path):
    with pytest.raises(FormatError, match="wildcards in at most 4 parts"):
        find_paths(tmp_path, "*/../" * 10 + "x.lin")
    with pytest.raises(FormatError, match="at most 100 levels"):
        bounded.parse_toml(tmp_path / "hull.toml", "a." * 30000 + "a = 1")
    (tmp_path / "repeats.txt").write_text("999*1 " * 3000, "utf-8")
    (tmp_path / "main.fst").write_text("@repeats.txt\n" * 199, "utf-8")
    with pytest.raises(FormatError, match="at most 10000 repeats"):
        included_lines(tmp_path / "main.fst")


def test_a_netcdf_file_cannot_take_its_data_from_another_file(tmp_path):
    (tmp_path / "private.txt").write_text(SECRET, "utf-8")
    with h5py.File(path := tmp_path / "record.nc", "w") as file:
        file.create_dataset("time", (8,), "u1", external=[(tmp_path / "private.txt", 0, 8)])
    with pytest.raises(FormatError, match="data in the file itself"):
        bounded.load_dataset(path)


def test_a_netcdf_file_cannot_declare_more_than_it_could_hold(tmp_path):
    with h5py.File(path := tmp_path / "record.nc", "w") as file:
        file.create_dataset("time", (8_000_000_000,), "f8", chunks=(1000,))
    with pytest.raises(FormatError, match=r"record\.nc: expected at most 100 MB.*64000 MB"):
        bounded.load_dataset(path)


def test_a_workbook_with_a_far_cell_is_refused(tmp_path):
    book = openpyxl.Workbook()
    book.active.append(["Time", "PtfmSurge"])
    book.active.cell(5000, 16384, 1)
    book.save(path := tmp_path / "record.xlsx")
    with pytest.raises(FormatError, match="3 values in 5000 rows and 16384 columns"):
        fowtio.read_timeseries(path)


def test_a_workbook_that_unpacks_too_far_is_refused(tmp_path, monkeypatch):
    monkeypatch.setattr(bounded, "FREE_BYTES", 1e6)
    with ZipFile(path := tmp_path / "record.xlsx", "w", ZIP_DEFLATED) as archive:
        archive.writestr("xl/sharedStrings.xml", bytes(5_000_000))
    with pytest.raises(FormatError, match="found '5 MB'"), bounded.open_workbook(path):
        pass


ALIASES = "a0: &a0 [1]\n" + "".join(
    f"a{k}: &a{k} [{', '.join([f'*a{k - 1}'] * 10)}]\n" for k in range(1, 12)
)


@pytest.mark.parametrize(
    ("parse", "text", "limit"),
    [
        (bounded.parse_toml, "a = " + "[" * 5000 + "]" * 5000, "100 levels"),
        (bounded.parse_json, "[" * 100_000, "100 levels"),
        (bounded.parse_yaml, "[" * 200 + "]" * 200, "100 levels"),
        (bounded.parse_yaml, ALIASES, "5000000 values"),
        (bounded.parse_yaml, "&a [*a]", "5000000 values"),
    ],
    ids=["toml", "json", "yaml", "aliases", "cycle"],
)
def test_deep_or_multiplying_trees_are_refused(tmp_path, parse, text, limit):
    with pytest.raises(FormatError, match=f"file: .*at most {limit}|file, line .*at most {limit}"):
        parse(tmp_path / "file", text)


def test_inclusions_that_multiply_are_refused(tmp_path):
    for level in range(30):
        (tmp_path / f"{level}.dat").write_text(f"@{level + 1}.dat 1-1\n" * 2, "utf-8")
    (tmp_path / "30.dat").write_text("1\n", "utf-8")
    with pytest.raises(FormatError, match=r"0\.dat: expected at most 200 inclusions"):
        included_lines(tmp_path / "0.dat")


@pytest.mark.skipif(sys.platform == "win32", reason="Windows has no such device")
def test_a_link_to_an_endless_device_is_refused(tmp_path):
    (tmp_path / "main.fst").symlink_to("/dev/zero")
    with pytest.raises(FormatError, match="a regular file"):
        read_bytes(tmp_path / "main.fst")


def test_every_changed_bit_of_a_stored_result_is_noticed(tmp_path):
    store_arrays(file := tmp_path / "result.npz", {"first": np.arange(2.0), "second": np.ones(1)})
    content = file.read_bytes()
    assert list(stored_arrays(file)) == ["first", "second"]
    for k in range(len(content)):
        file.write_bytes(content[:k] + bytes([content[k] ^ 1 << k % 8]) + content[k + 1 :])
        assert stored_arrays(file) is None
