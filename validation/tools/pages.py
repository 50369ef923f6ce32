"""Write the reference pages of the input files: `python -m validation.tools.pages`."""

from __future__ import annotations

import re
from collections.abc import Sequence
from importlib import import_module
from pathlib import Path

from fowtio.atomic import write_file
from fowtio.design.cost_entries import COST_FILE
from fowtio.design.optimisation.file import OPTIMISATION_FILE
from fowtio.study.schemas.schema import REQUIRED, Schema, TableSchema, Value
from validation.tools.data_files import csv_text
from validation.tools.deck_inputs import inputs_csv, inputs_page

PAGE = Path(__file__).resolve().parents[2] / "docs" / "reference" / "study_file.md"
INPUTS = PAGE.with_name("deck_inputs.md")
BLOCK = re.compile(r"(<!-- reference: (.+?) -->\n).*?(<!-- end -->)", re.DOTALL)


def schema_of(name: str) -> Schema:
    """Return the schema of a dotted name; behind a mapping stands a key."""
    module, constant, key = re.split(r"\.([A-Z_]+)\.?", name)
    schema = getattr(import_module(module), constant)
    return schema[key] if key else schema


def written(page: str) -> str:
    """Return the page with the reference of every schema that it names."""
    return BLOCK.sub(lambda m: f"{m[1]}\n{reference_page(schema_of(m[2]))}\n{m[3]}", page)


def with_inputs(page: str) -> str:
    """Return the page of deck inputs with the current counts after its comment."""
    return f"{page.partition('-->')[0]}-->\n\n{inputs_page()}"


def data_files() -> dict[Path, str]:
    """Return the text of each CSV file to which the two pages link."""
    return {
        INPUTS.with_suffix(".csv"): inputs_csv(),
        PAGE.with_name("cost_file.csv"): _reference_csv(COST_FILE),
        PAGE.with_name("optimisation_file.csv"): _reference_csv(OPTIMISATION_FILE),
    }


def _reference_csv(schema: Schema) -> str:
    rows = []
    for item in schema.items().values():
        if isinstance(item, TableSchema):
            rows += [(item.title, *_reference_row(column)) for column in item.columns]
        else:
            rows.append(("", *_reference_row(item)))
    return csv_text(("table", "name", "value", "default", "meaning"), rows)


def reference_page(schema: Schema) -> str:
    """Reference of an input file as Markdown tables.

    Returns
    -------
    str
        One table of the named values, and one for the columns of every table.
    """
    items = schema.items().values()
    rows = [_reference_row(i) for i in items if isinstance(i, Value)]
    parts = [_markdown(("name", "value", "default", "meaning"), rows)] if rows else []
    for table in (i for i in items if isinstance(i, TableSchema)):
        columns = _markdown(
            ("column", "value", "default", "meaning"), [_reference_row(c) for c in table.columns]
        )
        parts.append(f"Table `{table.title}`:\n\n{columns}")
    return "\n\n".join(parts) + "\n"


def _reference_row(item: Value) -> tuple[str, ...]:
    """Name, kind of value, default and meaning."""
    kind = item.kind.expected.removeprefix("a ").removeprefix("an ")
    unit = f" ({item.kind.unit})" if item.kind.unit else ""
    if item.default is REQUIRED:
        default = "required"
    elif item.default in (None, (), "") or item.default != item.default:
        default = "-"
    else:
        default = item.kind.write(item.default)
    return item.name, kind + unit, default, item.help


def _markdown(header: Sequence[str], rows: Sequence[Sequence[str]]) -> str:
    lines = [header, ["---"] * len(header), *rows]
    return "\n".join(f"| {' | '.join(cell.replace('|', '/') for cell in row)} |" for row in lines)


if __name__ == "__main__":
    for path, text in data_files().items():
        write_file(path, text)
    write_file(INPUTS, with_inputs(INPUTS.read_text(encoding="utf-8")))
    write_file(PAGE, written(PAGE.read_text(encoding="utf-8")))
