"""What earlier releases stored still opens, and what a later release stores is never misread.

The archive has files of fowtio 1.0.0 (commit 94e128cc) and the results of 0.9.0 (commit 3bb2ea81)
for the same study, small.fowt. Never write them again with later code; add a folder instead. The
expected values are those that the releases themselves read. Of the FMU, the archive has only the
description and the metadata, because its binary and its matrices take 2.4 MB.
"""

import json
import shutil
import tarfile
from pathlib import Path
from types import SimpleNamespace

import numpy as np
import pytest

import fowtio
from fowtio.design.cost_entries import read_cost
from fowtio.design.floater.report import write_examples
from fowtio.design.hull.file import read_hull, write_hull_file
from fowtio.errors import FormatError
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.export.fmu.simulation.simulate import _hub_displacement, _wind
from fowtio.formats.hydro.read import read_hydro
from fowtio.lazy import h5py, xr
from fowtio.lifetime.site import site_text
from fowtio.study.load_case_table import read_load_cases
from fowtio.study.schemas.writing import EditedFile
from fowtio.study.study_file import STUDY_FILE

ROOT = Path(__file__).resolve().parents[2]
SPAR = ROOT / "validation/oc3_spar/input"  # the deck of the stored studies
PITCH_STD = 0.00921888671019491  # rad, in the storm
LATER = "format 2.*Upgrade fowtio"


@pytest.fixture(scope="module")
def releases(tmp_path_factory):
    """The folder that has a folder for each release. Tests must not change its files."""
    folder = tmp_path_factory.mktemp("releases")
    with tarfile.open(ROOT / "tests/support/data/earlier_releases.tar.xz") as archive:
        archive.extractall(folder, filter="data")
    shutil.copytree(SPAR, folder / "1.0.0/input")
    return folder


@pytest.fixture
def stored(releases):
    return releases / "1.0.0"


def with_attributes(source, folder, **attributes):
    """Return a copy of a netCDF file with further attributes."""
    path = Path(shutil.copy(source, folder))
    with h5py.File(path, "a") as file:
        file.attrs.update(attributes)
    return path


def packed_fmu(stored, folder, **keys):
    """Return the stored parts of the FMU as an archive, with further keys in its metadata."""
    parts = shutil.copytree(stored / "fmu", folder / "parts")
    metadata = parts / "resources/fowtio.json"
    metadata.write_text(json.dumps(json.loads(metadata.read_text()) | keys))
    return Path(shutil.make_archive(folder / "spar", "zip", parts)).rename(folder / "spar.fmu")


# --- files of earlier releases --------------------------------------------------------------------


@pytest.mark.parametrize("name", ["small.fowt", "loads/handover.fowt"])
def test_a_study_keeps_its_load_cases(stored, name):
    cases = fowtio.load(stored / name).cases
    found = [(c.name, c.sea.significant_height, c.hours, c.safety) for c in cases]
    assert found == [("daily", 2, 8000, 0), ("storm", 7, 0, 1.35)]


def test_the_study_of_a_deck_and_a_planned_table_open(stored):
    assert fowtio.load(stored / "oc3.fowt").deck == stored / "input/oc3.fst"
    cases = read_load_cases(stored / "plan/load_cases.csv")
    assert [(c.wind_speed, c.safety) for c in cases] == [(34.06142, 1.35)] * 3


def test_site_cost_and_hull_files_open(stored):
    site = fowtio.load_site(stored / "tuscany.site")
    assert (site.hub_height, site.cut_in, site.cut_out) == (119, 4, 25)
    assert "Tuscany" in read_cost(stored / "tuscany.cost").title
    assert read_hull(stored / "hulls/barge.toml").hull.draft == pytest.approx(4.0)


@pytest.mark.extended
def test_every_kind_of_hull_file_and_an_optimisation_file_open(stored):
    kinds = {read_hull(path).kind for path in (stored / "hulls").iterdir()}
    assert kinds == {"barge", "members", "semi", "spar", "tlp"}
    assert len(fowtio.load_optimisation(stored / "rao_peaks.opt").stages) == 9


def test_results_of_1_0_0_keep_their_values_and_alerts(stored):
    saved = fowtio.load_results(stored / "results")
    storm = saved["storm"]
    assert storm.statistics["PtfmPitch"].std == PITCH_STD
    assert storm.statistics["TwrBsMyt"].expected_maximum == 95964328.44252275
    assert abs(storm.rao.sel(channel="PtfmPitch")).max() == pytest.approx(0.06109603077026573)
    assert [alert.code for alert in saved.alerts] == ["assumption", "assumption", "data_range"]
    assert len(storm.alerts) == 2  # the third concerns the other load case
    assert saved.omitted_physics == ()


def test_results_of_0_9_0_have_alerts_without_codes(releases):
    saved = fowtio.load_results(releases / "0.9.0")
    assert saved["storm"].statistics["PtfmPitch"].std == PITCH_STD
    assert [(alert.severity, alert.code) for alert in saved.alerts] == [("info", "")] * 3
    assert saved.alerts[0].message == "Mooring lines are quasi-static."


@pytest.mark.extended
def test_an_error_in_results_of_0_9_0_is_reported_with_their_raos(releases, tmp_path):
    path = with_attributes(releases / "0.9.0/results.nc", tmp_path, notes="error: It sinks.")
    assert any("It sinks." in str(n) for n in fowtio.convert(path, tmp_path / "raos.csv").notes)


@pytest.mark.extended
def test_results_of_both_releases_can_be_compared(releases, stored, cli, tmp_path):
    files = releases / "0.9.0/results.nc", stored / "results/results.nc"
    assert cli("compare", *files, "--no-figures", "-o", tmp_path).code == 0


@pytest.mark.extended
def test_results_of_1_0_0_need_their_reference_point_for_wamits_raos(stored, tmp_path):
    source, target = stored / "results/results.nc", tmp_path / "spar.4"
    with pytest.raises(FormatError, match="--point"):
        fowtio.convert(source, target, case="storm")
    fowtio.convert(source, target, case="storm", point=(0, 0, 0))
    assert "fowtio 1.0.0" in target.read_text()


def test_results_with_the_layout_of_0_4_get_advice(tmp_path):
    """They have the coordinate state in place of case."""
    data = xr.Dataset(coords={"state": ["storm"], "channel": ["PtfmSurge"], "frequency": [0.1]})
    data.to_netcdf(tmp_path / "results.nc", engine="h5netcdf")
    with pytest.raises(FormatError, match="run its study again"):
        fowtio.load_results(tmp_path)


def test_time_series_keep_their_values(stored):
    series = fowtio.read_timeseries(stored / "series.nc").to_pandas()
    assert series["PtfmSurge"].tolist() == [0, 1, 2, 3] * 3


@pytest.mark.extended
def test_coefficients_are_those_from_which_they_were_converted(stored):
    converted, source = read_hydro(stored / "coefficients.nc"), read_hydro(SPAR / "hydro/oc3.1")
    assert converted.added_mass == pytest.approx(source.added_mass, rel=1e-9)  # rounding


@pytest.mark.extended
def test_an_fmu_of_1_0_0_has_its_channels_and_notes(stored, tmp_path):
    with Runner(packed_fmu(stored, tmp_path)) as runner:
        assert runner.metadata["openfast_channels"]["Platform.Pitch"] == "PtfmPitch"
        assert runner.notes["hub_height_m"] == pytest.approx(90.0)


def test_an_fmu_without_the_arms_of_its_hub_takes_those_of_a_straight_tower():
    values = {"PtfmSurge": 2.0, "PtfmPitch": 0.1, "TTDspFA": 0.5, "RotSpeed": 1.0}
    record = SimpleNamespace(values=values)
    assert _hub_displacement(record, {"hub_height_m": 90.0}) == pytest.approx(2 + 9 + 0.5)


def test_an_fmu_without_notes_on_its_rotor_takes_the_recorded_wind():
    wind = np.array([10.0, 12.0, 9.0, 11.0, 10.0])
    values, origins = {"Wind1VelX": wind}, {"Wind1VelX": SimpleNamespace(name="Wind1VelX")}
    record = SimpleNamespace(time=np.arange(5.0), step=1.0, values=values, origins=origins)
    assert _wind(record, {})[1] == pytest.approx(wind)


# --- format versions ------------------------------------------------------------------------------


def test_written_text_files_state_their_format_once(stored, tmp_path):
    site = site_text(fowtio.load_site(stored / "tuscany.site"))
    assert "FOWTIO SITE FILE (format 1)" in site.splitlines()[0]

    copy = tmp_path / "copy.fowt"
    copy.write_text(EditedFile.for_folder(STUDY_FILE, stored / "small.fowt", tmp_path).text())
    again = EditedFile.for_folder(STUDY_FILE, copy, tmp_path).text()
    assert again.splitlines()[0].strip("- ") == "FOWTIO STUDY FILE (format 1)"
    assert len(fowtio.load(copy).cases) == 2

    hull, text = tmp_path / "barge.toml", (stored / "hulls/barge.toml").read_text()
    write_hull_file(hull, text)
    write_hull_file(hull, read_hull(hull).text)
    assert hull.read_text() == f"# FOWTIO HULL FILE (format 1)\n{text}"


@pytest.mark.extended
def test_copies_of_the_examples_state_their_format(tmp_path):
    study, _ = fowtio.start_study(tmp_path / "spar", "oc3_spar")
    for path in (study, study.with_name("hull.toml"), *write_examples(tmp_path / "hulls")):
        assert "FILE (format 1)" in path.read_text().splitlines()[0]


@pytest.mark.parametrize(
    ("read", "title"),
    [
        (fowtio.load, "--- FOWTIO STUDY FILE"),
        (fowtio.load_site, "--- FOWTIO SITE FILE"),
        (fowtio.load_optimisation, "--- FOWTIO OPTIMISATION FILE"),
        (read_cost, "--- FOWTIO COST FILE"),
        (read_hull, "# FOWTIO HULL FILE"),
    ],
)
def test_a_later_text_format_is_refused_before_its_entries(read, title, tmp_path):
    path = tmp_path / ("later.toml" if read is read_hull else "later.txt")
    path.write_text(f"{title} (format 2)\ntitle\n3 Unheard - of\n")
    with pytest.raises(FormatError, match=f"line 1.*{LATER}"):
        read(path)


@pytest.mark.parametrize(
    ("read", "name"),
    [
        (fowtio.load_results, "results/results.nc"),
        (fowtio.read_timeseries, "series.nc"),
        (read_hydro, "coefficients.nc"),
    ],
)
def test_a_later_netcdf_format_is_refused(stored, read, name, tmp_path):
    with pytest.raises(FormatError, match=LATER):
        read(with_attributes(stored / name, tmp_path, fowtio_format=2))


@pytest.mark.parametrize("version", [0, 1.5, "new", [1, 2]])
def test_a_damaged_version_is_not_taken_for_a_later_one(stored, version, tmp_path):
    with pytest.raises(FormatError, match="Restore the file"):
        fowtio.read_timeseries(
            with_attributes(stored / "series.nc", tmp_path, fowtio_format=version)
        )


@pytest.mark.extended
def test_a_later_fmu_is_refused(stored, tmp_path):
    with pytest.raises(FormatError, match=LATER):
        fowtio.simulate_fmu(packed_fmu(stored, tmp_path, fowtio_format=2), duration=1.0)


def test_unknown_keys_in_results_are_ignored(stored, tmp_path):
    alert = {"severity": "warning", "code": "offset", "message": "Far.", "states": ["storm"]}
    storm = {"case": "storm", "physics": ["wave drift"], "tension": 1.0, "offset": 3.0}
    storm |= {"tension_with_physics": 2.0, "offset_with_physics": 4.0}
    texts = {
        name: json.dumps([known | {"unheard": [1]}])
        for name, known in (("alerts", alert), ("omitted_physics", storm))
    }
    path = with_attributes(stored / "results/results.nc", tmp_path, unheard="of", **texts)
    saved = fowtio.load_results(path)
    assert [(found.code, found.states) for found in saved.alerts] == [("offset", ("storm",))]
    assert [found.offset_with_physics for found in saved.omitted_physics] == [4.0]
