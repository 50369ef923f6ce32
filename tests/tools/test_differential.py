"""Changed inputs against stored OpenFAST results, and the method that compares them."""

import json
import shutil
import tomllib
from dataclasses import replace

import numpy as np
import pytest
from typer.testing import CliRunner

from fowtio.errors import ModelError
from fowtio.openfast.runs import find_program
from tests.support import ROOT
from validation.tools.differential import compare as comparison
from validation.tools.differential.__main__ import app
from validation.tools.differential.compare import (
    AGREES,
    REPORTED,
    TOLERANCE,
    WRONG,
    Prediction,
    compare,
)
from validation.tools.differential.draw import combinations_text
from validation.tools.differential.edits import edited
from validation.tools.differential.references import (
    QUANTITIES,
    complete_references,
    read_references,
)
from validation.tools.differential.report import (
    CHANGES,
    PAGE,
    RESULTS,
    changes_csv,
    generated_page,
    read_results,
)
from validation.tools.differential.variants import (
    BASE,
    COMBINATION,
    FOLDER,
    Edit,
    deck_texts,
    read_variants,
    write_deck,
)

pytestmark = pytest.mark.extended

VARIANTS, REFERENCES = read_variants(ROOT / FOLDER), read_references(ROOT / FOLDER)
PUBLISHED = read_results(ROOT / FOLDER / RESULTS)
INERTIA = VARIANTS["floater/ElastoDyn/PtfmPIner"]
SAMPLE = (
    "damper/StC/StC_X_M",
    "damper/StC/StC_DOF_MODE horizontal",
    "damper/ServoDyn/NumSStC with another reference point",
    "below_rated/DISCON/VS_KP",
    "below_rated/DISCON/WE_RhoAir",
    "strip/SeaState/Z_Depth",
    "floater/SeaState/WaveDir between headings",
)


def assert_as_published(variants, folder):
    found = compare(variants, REFERENCES, folder)
    wrong = found[found.verdict == WRONG]
    assert wrong.empty, wrong.to_string()
    # An input that is modelled must not fall back to a warning unnoticed.
    expected = PUBLISHED.verdict[found.index].to_dict()
    assert found.verdict.to_dict() == expected, "if intended: make differential ACCEPT=1"


@pytest.mark.slow
def test_a_sample_of_changes(tmp_path):
    assert_as_published([VARIANTS[name] for name in SAMPLE], tmp_path)


@pytest.mark.ci_cases("long_record-4", "strip-4", "damper-4")
@pytest.mark.parametrize("stride", [4, pytest.param(1, marks=pytest.mark.slow)])
@pytest.mark.parametrize("base", [v.name for v in VARIANTS.values() if v.module == BASE])
def test_no_change_is_silently_wrong(base, stride, tmp_path):
    changes = [v for v in VARIANTS.values() if v.module != BASE and v.base.name == base]
    assert_as_published([VARIANTS[base], *changes[::stride]], tmp_path)


def test_the_page_is_current_and_has_enough_changes_with_an_effect():
    assert list(PUBLISHED.index) == list(VARIANTS)
    effective = PUBLISHED.module[PUBLISHED.effect > TOLERANCE]
    assert sum(effective != COMBINATION) >= 200
    assert sum(effective == COMBINATION) >= 30
    page = (ROOT / PAGE).read_text(encoding="utf-8")
    assert generated_page(page, PUBLISHED) == page
    assert changes_csv(PUBLISHED, VARIANTS) == (ROOT / CHANGES).read_text(encoding="utf-8")


@pytest.mark.parametrize(("ignored", "status", "verdict"), [(False, 0, AGREES), (True, 3, WRONG)])
def test_the_command_detects_an_ignored_input(ignored, status, verdict, tmp_path, monkeypatch):
    monkeypatch.chdir(ROOT)
    if ignored:
        monkeypatch.setattr(comparison, "write_deck", lambda _, out: write_deck(INERTIA.base, out))
    done = CliRunner().invoke(app, ["compare", INERTIA.name, "-o", str(tmp_path), "--json"])
    assert done.exit_code == status, done.output
    assert [row["verdict"] for row in json.loads(done.stdout)["changes"]] == [verdict]
    assert list(read_results(tmp_path / RESULTS).verdict) == [verdict]


@pytest.mark.parametrize(
    ("factor", "message", "verdict"),
    [
        (1.07, "", AGREES),  # the base deck is 3 % high
        (1.09, "", WRONG),
        (0.94, "", WRONG),
        (1.5, "Not modelled: Cd = 2", REPORTED),
        (1.5, "Not modelled: CdAx = 2", WRONG),
        (1.5, "Cd of the base deck", WRONG),
        (np.nan, "no equilibrium", WRONG),
    ],
)
def test_verdicts(factor, message, verdict):
    reference = REFERENCES[QUANTITIES].loc["floater"].to_numpy()
    base = Prediction(1.03 * reference, ("Cd of the base deck",)), reference
    changed = Prediction(2 * factor * reference, (message,)), 2 * reference
    assert comparison.evaluate(["Cd"], changed, base)["verdict"] == verdict


def test_the_folder_name_in_an_error_does_not_report_an_input(tmp_path):
    (message,) = comparison.predict(tmp_path / "PtfmMass" / "main.fst").messages
    assert "PtfmMass" not in message


def test_a_changed_edit_or_file_needs_a_new_reference(tmp_path):
    files = dict(INERTIA.files)
    files["MAP.dat"] = edited(files["MAP.dat"], "EA", "*2")
    for variant in (
        replace(INERTIA, edits=(Edit("ElastoDyn", "PtfmPIner", 1e10),)),
        replace(INERTIA, base=replace(INERTIA.base, files=files)),
    ):
        with pytest.raises(ModelError, match=r"have changed.*PtfmPIner"):
            compare([variant], REFERENCES, tmp_path)


@pytest.mark.parametrize(
    ("name", "value"), [("Dia", 1), ("Diam[2]", 1), ("NRows", ["1"]), ("replace", {"rope": ""})]
)
def test_an_edit_that_changes_nothing_is_an_error(name, value):
    with pytest.raises(ModelError, match=r"cannot set .* in MAP\.dat"):
        deck_texts(replace(INERTIA, edits=(Edit("MAP", name, value),)))


def test_a_seed_draws_combinations_of_changes_that_agree():
    first, again, other = (
        tomllib.loads(combinations_text(VARIANTS, PUBLISHED, seed, 5)) for seed in (1, 1, 2)
    )
    assert first == again != other
    for parts in first.values():
        assert list(PUBLISHED.verdict[list(set(parts))]) == 4 * [AGREES]


@pytest.mark.skipif(not shutil.which("openfast"), reason="OpenFAST is not installed")
@pytest.mark.slow
def test_openfast_reproduces_a_reference(tmp_path):
    complete_references([INERTIA], VARIANTS, tmp_path, tmp_path, find_program(None))
    new, old = (
        table[QUANTITIES].loc[INERTIA.name].to_numpy()
        for table in (read_references(tmp_path), REFERENCES)
    )
    assert np.all(np.abs(new - old) < 0.002 * comparison.scales(old))  # four digits are stored
