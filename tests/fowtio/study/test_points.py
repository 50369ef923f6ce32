"""Table POINTS: reading, bad rows, copies of the study, and the channels in what `run` writes."""

import openpyxl
import pytest

import fowtio
from fowtio.errors import CaseError, ModelError
from fowtio.study.schemas.writing import EditedFile
from fowtio.study.study_file import STUDY_FILE
from tests.support import ROOT
from tests.support.models import shared_model

OC4 = ROOT / "validation/oc4_deepcwind"
FIRST_ROW = 6  # its line in the file


def write(folder, *rows, heading="Name X Y Z Part"):
    path = folder / "points.fowt"
    lines = ["--- FOWTIO STUDY FILE ---", "points", f'"{OC4 / "input/oc4.fst"}" Deck']
    path.write_text("\n".join([*lines, "--- POINTS ---", heading, *rows, "END", ""]))
    return path


def test_rows_become_points_and_survive_a_copy(tmp_path):
    path = write(tmp_path, "crane 20 -15 25 -", "Deck 0 3 50 tower")
    expected = (fowtio.Point("crane", (20, -15, 25)), fowtio.Point("Deck", (0, 3, 50), "tower"))
    assert fowtio.load(path).options.extras.points == expected

    copy = EditedFile.for_folder(STUDY_FILE, path, tmp_path)
    copy.set_values({"duration": 600.0})
    path.write_text(copy.text())
    assert fowtio.load(path).options.extras.points == expected


@pytest.mark.parametrize(
    ("row", "words"),
    [
        ("Crane 1 2 3 -", "two points are named Crane"),
        ("PtfmPitch 1 2 3 -", "name of a channel"),
        ("=1+1 1 2 3 -", "cannot name a point"),
        ('"<b>a b</b>" 1 2 3 -', "cannot name a point"),
        ("hook 1 - 3 -", "Y is '-'"),
        ("hook 1 2", "expected 5 columns"),
        ("hook 1 2 3 blade", "one of hull, tower, nacelle"),
    ],
)
def test_a_bad_row_is_reported_with_its_line(tmp_path, row, words):
    with pytest.raises(CaseError, match=rf"line {FIRST_ROW + 1}\b.*{words}"):
        fowtio.load(write(tmp_path, "crane 20 0 25 -", row))


def test_a_missing_column_is_named(tmp_path):
    with pytest.raises(CaseError, match="table POINTS has no column Z"):
        fowtio.load(write(tmp_path, "crane 20 0", heading="Name X Y"))


def test_points_beside_the_ends_of_the_tower_are_refused(tmp_path):
    path = write(tmp_path, "lamp 0 0 90 tower", "door 0 0 2 tower")
    with pytest.raises(CaseError) as error:
        fowtio.build(path)
    error.match(rf"line {FIRST_ROW}\b.*lamp.*above the tower top at 87.6 m")
    error.match(rf"line {FIRST_ROW + 1}\b.*door.*below the tower base at 10 m")


@pytest.mark.parametrize(
    ("position", "part"),
    [((0, 0, 10), "hull"), ((6, 0, 30), "hull"), ((4, 0, 30), "tower"), ((-8, 0, 90), "nacelle")],
)
def test_the_position_tells_the_part(oc4, position, part):
    assert fowtio.Point("p", position).part_of(oc4.model.structure) == part


def test_bad_points_from_python_are_refused(oc4):
    crane = fowtio.Point("crane", (20, 0, 25))
    for points, words in (([crane, crane], "two points"), ({"crane": (1, 2, 3)}, "fowtio.Point")):
        with pytest.raises(ModelError, match=words):
            oc4.model.with_value("options.extras.points", points)
    high = oc4.model.with_value("options.extras.points", [fowtio.Point("p", (0, 0, 90), "tower")])
    with pytest.raises(ModelError, match="above the tower top"):
        fowtio.analyse(high, oc4.cases[:1])


@pytest.mark.extended
def test_the_channels_are_in_every_result_file(oc4, tmp_path):
    points = [fowtio.Point("crane", (20, -15, 25))]
    model = shared_model(OC4 / "oc4.fowt").with_value("options.extras.points", points)
    results = fowtio.analyse(model, oc4.cases[2:])
    fowtio.write_results(results, tmp_path)

    assert "TAzi@crane" in fowtio.load_results(tmp_path / "results.nc").to_pandas().index.levels[1]
    sheet = openpyxl.load_workbook(tmp_path / "results.xlsx")["Statistics"]
    assert any("RelElev@crane" in row for row in sheet.iter_rows(values_only=True))
    assert "operators of point crane" in (tmp_path / "report.html").read_text(encoding="utf-8")
    with pytest.raises(ModelError, match="already has the point crane"):
        fowtio.export_fmu(results, tmp_path / "a.fmu", points={"crane": (1, 2, 3)})
