"""A file with a former spelling, or with OpenFAST's habits, says the same as the present form."""

import re

import pytest

from fowtio.design.optimisation.file import OPTIMISATION_FILE
from fowtio.study.schemas.migrations import MIGRATIONS
from fowtio.study.schemas.reading import read_by_schema
from fowtio.study.study_file import STUDY_FILE

CASES = "--- LOAD CASES ---\nName WindSpeed Turbulence Spectrum Hs Tp\nsea 0 none jonswap 2 8\n"
# The schema, and a text with a place for the spelling, for each of the `MIGRATIONS`.
EXAMPLES = {
    "DirectLin": (STUDY_FILE, '"DEFAULT" {}\n60 NFreq\n'),
    "State": (STUDY_FILE, "--- TOLERANCES ---\n{} Channel Std\nsea PtfmPitch 5\n"),
    "- or %": (STUDY_FILE, "Name WindSpeed Turbulence\n(-) (m/s) ({})\nsea 8 14\n"),
    "cobyla": (OPTIMISATION_FILE, "--- STAGES ---\nStage Method\nlocal {}\n"),
}


@pytest.fixture
def read(tmp_path):
    def read(schema, body):
        path = tmp_path / "file.txt"
        path.write_text(f"--- {schema.title} ---\ntitle\n{body}")
        contents = read_by_schema(schema, path)
        return contents.values, contents.problems

    return read


@pytest.mark.parametrize("case", [str, str.upper])
@pytest.mark.parametrize("migration", MIGRATIONS, ids=lambda migration: migration.former)
def test_a_former_spelling_reads_as_the_present_one(read, migration, case):
    schema, text = EXAMPLES[migration.former]
    present = text.format(migration.present) if migration.present else f"! {text}"
    assert read(schema, text.format(case(migration.former))) == read(schema, present)
    assert read(schema, text.format("misspelt")) != read(schema, present)


def test_a_retired_entry_gets_a_warning(read, caplog):
    read(STUDY_FILE, '"DEFAULT" DirectLin\n')
    assert "line 3: DirectLin" in caplog.text


def test_a_former_word_stays_as_it_is_in_another_place(read):
    values, _ = read(OPTIMISATION_FILE, "--- STAGES ---\nStage Method\ncobyla cobyla\n")
    assert [(row["name"], row["method"]) for row in values["stages"]] == [("cobyla", "slopes")]


def test_the_schemas_have_only_the_present_spellings():
    """The manual, the written files and the error messages take their words from the schemas."""
    words = set(re.findall(r"\w+|%", repr((STUDY_FILE, OPTIMISATION_FILE))))
    assert words >= {migration.present for migration in MIGRATIONS if migration.present}
    assert not words & {migration.former for migration in MIGRATIONS}


def test_a_row_count_and_words_after_end_change_nothing(read):
    counted = CASES.replace("--- LOAD CASES ---", "1 NStates - rows") + "END (the last line)\n"
    values, problems = read(STUDY_FILE, counted)
    assert not problems
    assert values == read(STUDY_FILE, CASES)[0]
