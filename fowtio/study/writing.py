"""Text of fowtio's input files, and their reference pages, from the forms."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from fowtio.study.form import REQUIRED, Form, Table, Value


def form_text(form: Form, title: str, values: Mapping[str, Any]) -> str:
    """Text of an input file.

    Parameters
    ----------
    title : str
        Second line of the file.
    values : mapping
        Values by key, in SI; tables as sequences of mappings. Values that are absent are left out.

    Returns
    -------
    str
        Reading it gives the values to 15 digits.
    """
    lines = [_rule(form.title), title]
    for section, items in form.sections.items():
        chosen = [item for item in items if item.key in values]
        lines += [_rule(section)] if chosen else []
        for item in chosen:
            if isinstance(item, Table):
                lines += _table(item, values[item.key])
            else:
                text = _written(item, values[item.key], "DEFAULT", quote=True)
                lines.append(_line(text, item.name, item.help, item.kind.unit))
    return "\n".join([*lines, f"END of {form.what}", ""])


def reference_page(form: Form) -> str:
    """Reference of an input file as Markdown tables.

    Returns
    -------
    str
        One table of the named values, and one for the columns of every table.
    """
    items = form.items().values()
    rows = [_reference_row(i) for i in items if isinstance(i, Value)]
    parts = [_markdown(("name", "value", "default", "meaning"), rows)] if rows else []
    for table in (i for i in items if isinstance(i, Table)):
        columns = _markdown(
            ("column", "value", "default", "meaning"), [_reference_row(c) for c in table.columns]
        )
        parts.append(f"Table of {table.help}, below `{table.name}`:\n\n{columns}")
    return "\n\n".join(parts) + "\n"


def _rule(text: str) -> str:
    return f"------- {text} ".ljust(80, "-")


def _line(text: str, name: str, words: str, unit: str = "") -> str:
    return f"{text:<12} {name:<14} - {words}" + (f" ({unit})" if unit else "")


def _written(item: Value, value: Any, blank: str, *, quote: bool) -> str:
    """Text of a value, in quotation marks where they are needed."""
    text = blank if value is None else item.kind.write(value)
    bare = not isinstance(value, (str, tuple)) and not (quote and value is None)
    return text if " " not in text and (bare or not quote) else f'"{text}"'


def _table(table: Table, rows: Sequence[Mapping[str, Any]]) -> list[str]:
    """Lines of a table: number of rows, names and units of the columns, aligned rows."""
    columns = [c for c in table.columns if any(c.key in row for row in rows) or not rows]
    cells = [[c.name for c in columns], [f"({c.kind.unit or '-'})" for c in columns]]
    cells += [[_written(c, row.get(c.key), "-", quote=False) for c in columns] for row in rows]
    widths = [max(len(row[k]) for row in cells) + 2 for k in range(len(columns))]
    return [
        _line(str(len(rows)), table.name, f"rows of the table of {table.help}"),
        *("".join(c.ljust(w) for c, w in zip(row, widths, strict=True)).rstrip() for row in cells),
    ]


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
