"""The generated reference is current, and has every entry of a study and every alert code."""

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from fowtio.design.hull.file import HULLS, TABLES
from fowtio.design.hull.members import PARTS
from fowtio.results.checks.inputs import _WARNINGS
from fowtio.study.study_file import STUDY_FILE
from tests.support import ROOT
from validation.tools.alert_codes import MEANINGS
from validation.tools.pages import ALERTS, BLOCK, ENTRIES, data_files, schema_of, written

# Where a code is not a text, a constant or a parameter, it is passed on from a checked place.
PASSED_ON = {"self.code", "switch.code", "own_code or code"}


@pytest.mark.parametrize("path", [ENTRIES, ALERTS], ids=lambda path: path.stem)
def test_the_page_is_current(path):
    page = path.read_text(encoding="utf-8")
    assert BLOCK.search(page)
    assert written(page) == page, "run python -m validation.tools.pages"


def test_the_data_files_are_current():
    for path, text in data_files().items():
        assert path.read_text(encoding="utf-8") == text, "run python -m validation.tools.pages"


def test_the_page_has_every_section_of_study_and_hull():
    blocks = [match.group(2, 3) for match in BLOCK.finditer(ENTRIES.read_text(encoding="utf-8"))]
    assert sorted(name for kind, name in blocks if kind == "section") == sorted(STUDY_FILE.sections)
    schemas = [schema_of(name) for kind, name in blocks if kind == "reference"]
    for schema in (*HULLS.values(), *TABLES.values(), *PARTS.values()):
        assert schema in schemas, schema.what


def test_every_alert_code_has_one_line_and_every_line_a_code():
    listed = [code for meanings in MEANINGS.values() for code in meanings]
    assert len(listed) == len(set(listed))
    assert set(listed) == codes_in_source(), "edit validation/tools/alert_codes.py"


def codes_in_source() -> set[str]:
    """Return the codes of the deck's rules, and every value that a parameter `code` receives."""
    rules = (ROOT / "fowtio/formats/deck/coverage/tables").glob("*.yaml")
    codes = {code for path in rules for code in re.findall(r"(?m)^ +code: (\w+)", read(path))}
    codes |= {code for code, _, _ in _WARNINGS.values()}

    texts = (read(path) for path in (ROOT / "fowtio").rglob("*.py"))
    trees = (ast.parse(text) for text in texts if re.search(r"\bcode\b|@check|no_verdict", text))
    modules = [list(ast.walk(tree)) for tree in trees]
    public = {
        name: index
        for nodes in modules
        for name, index in code_positions(nodes).items()
        if not name.startswith("_")
    }
    for nodes in modules:
        codes |= set(codes_of_module(nodes, public | code_positions(nodes)))
    return codes - {""}  # results of old files have alerts without a code


def read(path: Path) -> str:
    return path.read_text(encoding="utf-8")


def code_positions(nodes: list[ast.AST]) -> dict[str, int]:
    """Return the position of the parameter `code` in each function that has one."""
    return {
        node.name: index
        for node in nodes
        if isinstance(node, ast.FunctionDef)
        for index, parameter in enumerate(node.args.args)
        if parameter.arg == "code"
    }


def codes_of_module(nodes: list[ast.AST], positions: dict[str, int]) -> Iterator[str]:
    constants, values = {}, []
    for node in nodes:
        match node:
            case ast.Assign([ast.Name(name)], ast.Constant(str(text))):
                constants[name] = text
            case ast.keyword("code", value):
                values.append(value)
            case ast.Call(ast.Name(name), arguments) if name in positions:
                values += arguments[positions[name] :][:1]
            case ast.arguments(kwonlyargs=names, kw_defaults=defaults):
                values += [d for n, d in zip(names, defaults, strict=True) if n.arg == "code" and d]
    for value in values:
        match value:
            case ast.Constant(str(text)):
                yield text
            case ast.Name(name) if name in constants:
                yield constants[name]
            case _:
                assert ast.unparse(value) in {"code", *PASSED_ON}, "this test cannot find the code"
