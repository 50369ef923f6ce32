"""The reference of the input files in the documentation is that of the forms."""

from validation.tools.pages import BLOCK, INPUTS, PAGE, data_files, with_inputs, written


def test_the_reference_of_input_files_is_current():
    page = PAGE.read_text(encoding="utf-8")
    assert len(BLOCK.findall(page)) == 15
    assert written(page) == page, "run python -m validation.tools.pages"


def test_the_data_files_are_current():
    for path, text in data_files().items():
        assert path.read_text(encoding="utf-8") == text, "run python -m validation.tools.pages"


def test_the_reference_of_deck_inputs_is_current():
    page = INPUTS.read_text(encoding="utf-8")
    assert with_inputs(page) == page, "run python -m validation.tools.pages"
