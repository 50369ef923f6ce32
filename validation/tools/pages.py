"""Write the generated parts of the reference: `python -m validation.tools.pages`.

A comment in a page names the block that follows it, up to `<!-- end -->`:

- `<!-- section: TITLE -->`: the entries of one section of the study file;
- `<!-- reference: module.SCHEMA -->`: all entries of a schema;
- `<!-- alerts: all -->`: the alert codes.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from importlib import import_module
from pathlib import Path

from fowtio.atomic import write_file
from fowtio.design.cost_entries import COST_FILE
from fowtio.design.optimisation.file import OPTIMISATION_FILE
from fowtio.study.schemas.kinds import FILE, FILES, Kind
from fowtio.study.schemas.schema import REQUIRED, Schema, TableSchema, Value
from fowtio.study.study_file import STUDY_FILE
from validation.tools.alert_codes import MEANINGS
from validation.tools.data_files import csv_text
from validation.tools.deck_inputs import inputs_csv

REFERENCE = Path(__file__).resolve().parents[2] / "docs" / "reference"
ENTRIES, ALERTS = REFERENCE / "study_file.md", REFERENCE / "alerts.md"
BLOCK = re.compile(r"(<!-- (section|reference|alerts): (.+?) -->\n).*?(<!-- end -->)", re.DOTALL)
_EXPLAINED = {FILE.expected: "file", FILES.expected: "files"}  # once, at the top of the page


def schema_of(name: str) -> Schema:
    """Return the schema of a dotted name; behind a mapping stands a key."""
    module, constant, key = re.split(r"\.([A-Z_]+)\.?", name)
    schema = getattr(import_module(module), constant)
    return schema[key] if key else schema


def written(page: str) -> str:
    """Return a page with the current text of every generated block."""
    return BLOCK.sub(lambda m: f"{m[1]}\n{_block(m[2], m[3])}\n\n{m[4]}", page)


def _block(kind: str, name: str) -> str:
    if kind == "alerts":
        return _alert_list()
    if kind == "section":
        return entry_list(STUDY_FILE.sections[name])
    return entry_list(schema_of(name).items().values())


def _alert_list() -> str:
    parts = []
    for subject, meanings in MEANINGS.items():
        lines = (f"- `{code}`: {meaning}" for code, meaning in meanings.items())
        parts += [f"## {subject}", "\n".join(lines)]
    return "\n\n".join(parts)


def entry_list(entries: Iterable[Value | TableSchema]) -> str:
    """Return Markdown with one line for each named value, and for each column of a table."""
    items = list(entries)
    parts = ["\n".join(_entry_line(item) for item in items if isinstance(item, Value))]
    for table in (item for item in items if isinstance(item, TableSchema)):
        parts += [f"Columns of table `{table.title}`:", "\n".join(map(_entry_line, table.columns))]
    return "\n\n".join(filter(None, parts))


def _entry_line(item: Value) -> str:
    """Return the name, the unit and allowed values, the meaning and the default."""
    allowed, default = _allowed(item.kind), _default(item)
    meaning = item.help.replace("; DEFAULT: ", ". Default: ")
    if item.default is REQUIRED:
        allowed += "; required"
    elif default != "-":
        meaning += f". Default: {default}"
    elif "no column" not in meaning:  # otherwise a dash differs from the default
        meaning = meaning.replace("; -: ", ". Default: ")
    line = f"- `{item.name}` ({allowed}): {meaning.removesuffix('.')}."
    return line.replace("; -: ", "; `-`: ").replace("*", r"\*")


def _allowed(kind: Kind) -> str:
    """Return the unit and the allowed values, such as "m, above 0"."""
    text = _EXPLAINED.get(kind.expected) or _without_article(kind.expected).removeprefix("one of ")
    if kind.unit:  # it implies a number
        text = re.sub(r"^number\b( of)? ?", "", text)
    return ", ".join(filter(None, (kind.unit, text)))


def _without_article(text: str) -> str:
    return text.removeprefix("a ").removeprefix("an ")


def _default(item: Value) -> str:
    """Return the text of a default, "required", or "-" if there is no fixed one."""
    if item.default is REQUIRED:
        return "required"
    if item.default in (None, (), "", {}) or item.default != item.default:
        return "-"
    return item.kind.write(item.default)


def data_files() -> dict[Path, str]:
    """Return the text of each CSV file to which the reference links."""
    return {
        REFERENCE / "deck_inputs.csv": inputs_csv(),
        REFERENCE / "cost_file.csv": _reference_csv(COST_FILE),
        REFERENCE / "optimisation_file.csv": _reference_csv(OPTIMISATION_FILE),
    }


def _reference_csv(schema: Schema) -> str:
    rows = []
    for item in schema.items().values():
        if isinstance(item, TableSchema):
            rows += [(item.title, *_reference_row(column)) for column in item.columns]
        else:
            rows.append(("", *_reference_row(item)))
    return csv_text(("table", "name", "value", "default", "meaning"), rows)


def _reference_row(item: Value) -> tuple[str, ...]:
    """Name, kind of value, default and meaning."""
    unit = f" ({item.kind.unit})" if item.kind.unit else ""
    return item.name, _without_article(item.kind.expected) + unit, _default(item), item.help


if __name__ == "__main__":
    for path, text in data_files().items():
        write_file(path, text)
    for path in (ENTRIES, ALERTS):
        write_file(path, written(path.read_text(encoding="utf-8")))
