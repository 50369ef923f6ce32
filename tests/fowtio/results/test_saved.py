"""Saved results are the values that were solved, and give the same report without the solver.

results_1_2.tar.xz is a folder of fowtio 1.2, with a storm, a point, a variant and a failed load
case. Never write it again with later code: later releases must open it, and report the same.
"""

import pickle
import re
import tarfile

import numpy as np
import openpyxl
import pytest

import fowtio
from fowtio.errors import FormatError, ModelError
from fowtio.lazy import h5py
from fowtio.results import runner
from fowtio.results.case_result import CaseResult
from tests.support import ROOT


@pytest.fixture
def folder(tmp_path):
    with tarfile.open(ROOT / "tests/support/data/results_1_2.tar.xz") as archive:
        archive.extractall(tmp_path, filter="data")
    return tmp_path / "results"


@pytest.fixture(autouse=True)
def no_solver(request, monkeypatch):
    if "oc4_results" not in request.fixturenames:
        monkeypatch.setattr(runner, "_solve_task", pytest.fail)
        monkeypatch.setattr("fowtio.results.case_values.solve_model", pytest.fail)


def sheet_numbers(folder):
    sheets = openpyxl.load_workbook(folder / "results.xlsx", read_only=True)
    return {
        sheet.title: [x for row in sheet.values for x in row if isinstance(x, int | float)]
        for sheet in sheets
    }


def html_tables(folder):
    return re.findall("<table.*?</table>", (folder / "report.html").read_text("utf-8"), re.DOTALL)


def test_stored_results_have_load_cases_resultants_alerts_and_variants(folder):
    saved = fowtio.load_results(folder)
    storm = saved["storm"]
    assert (type(saved), type(storm)) == (fowtio.StudyResults, CaseResult)
    assert [case.name for case in saved.cases] == ["storm", "gale"]
    assert (storm.case.sea.significant_height, saved.settings.frequency_count) == (9, 50)
    assert storm.case.sea.heading == pytest.approx(np.radians(30))
    heel = saved.data["resultant_expected_maximum"].sel(case="storm", resultant="PtfmHeel")
    assert storm.resultants["PtfmHeel"].expected_maximum == heel
    assert storm.omitted_physics.tension_with_physics > storm.omitted_physics.tension
    assert "failed_load_case" in {a.code for a in saved.alerts} - {a.code for a in storm.alerts}
    heave = [r["storm"].statistics["PtfmHeave"].mean for r in (saved, saved.variants["heavy"])]
    assert heave[1] < heave[0] - 0.05
    assert pickle.loads(pickle.dumps(saved))["storm"].rao.equals(storm.rao)
    for needs_model in (lambda: storm.point, storm.time_series, lambda: fowtio.validate(saved)):
        with pytest.raises(ModelError, match="analyse the study again"):
            needs_model()


@pytest.mark.extended
def test_stored_results_give_their_workbook_again_and_lose_no_file(folder):
    numbers, files = sheet_numbers(folder), set(folder.rglob("*"))
    fowtio.write_results(fowtio.load_results(folder), folder, figures=False)
    assert sheet_numbers(folder) == numbers
    assert set(folder.rglob("*")) == files | {folder / "report.html"}
    assert fowtio.load_results(folder).variants["heavy"]["storm"].psd.size


@pytest.mark.slow
def test_solved_and_loaded_results_give_the_same_tables_and_curves(oc4_results, tmp_path):
    solved, loaded = tmp_path / "solved", tmp_path / "loaded"
    fowtio.write_results(oc4_results, solved, figures=False)
    saved = fowtio.load_results(solved)
    fowtio.write_results(saved, loaded, figures=False)
    assert len(html_tables(solved)) > 10
    assert html_tables(loaded) == html_tables(solved)
    assert sheet_numbers(loaded) == sheet_numbers(solved)
    for item in saved:
        for name, values in vars(oc4_results[item.name].spectral).items():
            if values is not None:
                found = getattr(item.spectral, name)
                np.testing.assert_allclose(found, values, rtol=1e-10, err_msg=name)


def test_an_edited_file_gives_its_variables(folder, caplog):
    with h5py.File(folder / "results.nc", "a") as file:
        file["std"][...] = 2.0
    storm = fowtio.load_results(folder)["storm"]
    assert storm.statistics["PtfmHeave"].std == 2.0
    assert "only its variables" in caplog.text
    with pytest.raises(ModelError):
        storm.to_pandas(resultants=True)


def test_the_file_of_another_variant_is_refused(folder):
    saved = fowtio.load_results(folder)
    (folder / "results.nc").replace(folder / "variants/heavy/results.nc")
    with pytest.raises(FormatError, match="another run"):
        saved.variants["heavy"].to_xarray()
