"""Forms of OpenFAST 5 input files, filled with the values of an earlier version.

The files of the bundled OC4 example are the forms. An input that the earlier version does not have
keeps the value of the form, which switches the new feature off.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from pathlib import Path

from fowtio.atomic import path_inside, write_file
from fowtio.formats.deck.layouts import with_distinct_names
from fowtio.formats.openfast.edit import moved, set_table, set_values
from fowtio.formats.openfast.input import InputFile, InputTable, input_of_lines
from fowtio.resources import case_folder

FORMS = case_folder("oc4_deepcwind") / "input"
OUTPUT_SETTINGS = re.compile(
    r"Echo|SumPrint|HDSum|SeaStSum|Out\w+|TabDelim|TStart|DT_Out|DecFact|SttsTime|ChkptTime"
    r"|N?Wave(Elev|Kin)([xyz]i)?|NWindVel|WindV[xyz]iList|N\w*Out(put)?s|\w*OutNd|JOutLst"
    r"|N\w+Gages|\w+GagNd|BldNd_\w+|WrVTK|VTK_\w+",
    re.IGNORECASE,
)
"""Inputs that select what OpenFAST writes and have no effect on the solution."""
_ROW_COUNTS = re.compile(
    r"Num(AFfiles|TwrNds)|N(AxCoef|Joints|PropSets|Coef|Members|FillGroups|MGDepths)\w*"
    r"|DLL_NumTrq|NKInpSt"
)
_RENAMED = {
    r"BldFile(\d)": r"BldFile(\1)",
    r"(Comp)?SeaState(File)?": r"\1SeaSt\2",
    r"(TMD|StC)_XY_M": "StC_Omni_M",
    r"TMD_([XY])_(DW|PL)SP": r"StC_\1_PSP",
    r"TMD_([XY])_(UW|NL)SP": r"StC_\1_NSP",
    r"TMD_(\w+)": r"StC_\1",
    r"([NT])TMDfile": r"\1StCfiles",
    r"(NPropSets|NCoefDpth|NCoefMembers)": r"\1Cyl",
    r"(Wake|Skew|UA)Mod": r"\1_Mod",
    "SkewModFactor": "SkewRedistrFactor",
    "InitPosition\\(x\\)": "XOffset",
    "WAMITFile": "PotFile",
    "GHWvFile": "WvKinFile",
    "PropWAMIT": "PropPot",
    "MemberID_HydC": "MemberID",
}
_NEW_COLUMNS = re.compile(r"\w+(Cb|AxCp)(MG)?[12]?|AxCp|MSecGeom|MHstLMod|AxFDLoFSc")  # neutral: 1
_NEW_TOWER_COLUMNS = {"TwrTI": "0.1", "TwrCb": "0"}


def current_name(name: str) -> str:
    """Return the name that an input or a table column has in OpenFAST 5."""
    for old, new in _RENAMED.items():
        if match := re.fullmatch(old, name, re.IGNORECASE):
            return match.expand(new)
    return name


def form(name: str) -> str:
    """Return the text of a bundled input file, such as "HydroDyn.dat"."""
    return (FORMS / name).read_text(encoding="utf-8")


def filled(text: str, source: InputFile, values: Mapping[str, str] | None = None) -> str:
    """Fill the `text` of a form, a bundled OpenFAST 5 input file, with the values of `source`.

    `values` overrides single inputs. Output settings and tables stay those of the form.
    """
    header, _, *lines = text.split("\n")
    # Older inputs are matched by their names in OpenFAST 5. An entry is (line, tokens, name).
    entries = with_distinct_names(source).entries | source.entries
    source_values = {current_name(name).lower(): value for _, value, name in entries.values()}

    # Only the lines "value  Name  - description" of the form are inputs.
    copied = {
        name: " ".join(source_values[key])
        for key, (line, _, name) in input_of_lines(Path(), lines).entries.items()
        if source_values.get(key) and " - " in lines[line - 1]
        if not OUTPUT_SETTINGS.fullmatch(name) and not _ROW_COUNTS.fullmatch(name)
    }
    for name in ("InflowFile", "DLL_InFile"):  # FAST 8.08 has neither; the form names its own files
        if f" {name} " in text and name not in copied:
            copied[name] = '"unused"'
    title = source.lines[1].strip(" \t!#%@") or source.path.name
    return set_values("\n".join([header, title, *lines]), copied | dict(values or {}))


def with_rows(text: str, count: str, table: InputTable, columns: Sequence[str] = ()) -> str:
    """Fill the table below the input `count`, such as "NJoints", in the text of a form.

    The rows of `table` are rearranged into the form's columns, or into `columns` if given.
    """
    lines = text.split("\n")
    # Line numbers count from 1, so that of the count is the index of the heading below it.
    heading = input_of_lines(Path(), lines).line(count)
    if columns and table.rows:
        lines[heading : heading + 2] = [" ".join(columns), " ".join("(-)" for _ in columns)]
    rows = [row_text(lines[heading].split(), table, row) for row in table.rows]
    return set_table("\n".join(lines), count, rows)


def row_text(columns: Sequence[str], table: InputTable, row: Sequence[str]) -> str:
    """Return a table row in other columns; a new column gets its neutral value."""
    known = {current_name(n).lower(): v for n, v in zip(table.columns, row, strict=False)}
    neutral = {n: "1" if _NEW_COLUMNS.fullmatch(n) else "0" for n in columns} | _NEW_TOWER_COLUMNS
    return " ".join(known.get(name.lower(), neutral[name]) for name in columns)


def write_moved(text: str, source: Path, folder: Path, name: str) -> str:
    """Write the new text of the file `source` into a folder; return its quoted absolute path.

    The paths in the text are adapted, so that they lead to the same files.
    """
    path = write_file(path_inside(folder, name), moved(text, source.parent, folder).rstrip() + "\n")
    return f'"{path.resolve().as_posix()}"'
