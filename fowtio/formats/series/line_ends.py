"""The tensions at the ends of mooring lines, under the names that MoorDyn gives its outputs.

MoorDyn labels an output as the user wrote it, cut to ten characters. It reads only the first letter
of the object, the numbers and the quantity, so L1N30T and Line1N30Ten are one channel.

Source: MoorDyn_IO.f90 of OpenFAST, and the outputs of OpenFAST 5.0.0.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from fowtio.errors import FormatError
from fowtio.formats.deck.fast7_input import read_module
from fowtio.formats.deck.layouts import PRIMARY
from fowtio.formats.format import read_head
from fowtio.formats.mooring.moordyn import MOORDYN, LineEnds, line_ends, read_moordyn
from fowtio.formats.openfast.output import primary_file
from fowtio.formats.series.channels import NOTE, ChannelFinding, ChannelName
from fowtio.formats.timeseries import TimeSeries

_LINE, _TENSION = r"L(?:INE)?(\d+)", "T(?:EN?)?"
_AT_END = re.compile(rf"{_LINE}(?:N([AB]){_TENSION}|T(?:EN)?([AB]))", re.IGNORECASE)
_AT_NODE = re.compile(rf"{_LINE}N(?:ODE)?(\d+){_TENSION}", re.IGNORECASE)
_WITHOUT_NODE = re.compile(_LINE + _TENSION, re.IGNORECASE)
_AT_POINT = re.compile(rf"(?:C|CON|CONNECT|P|POINT)(\d+){_TENSION}", re.IGNORECASE)
_CHANNELS = {"A": "T_a[{}]", "B": "T[{}]"}  # by the end of a line


def end_tensions(
    series: TimeSeries, mooring_file: Path | None, given: Sequence[ChannelName] = ()
) -> tuple[list[ChannelName], list[ChannelFinding]]:
    """Return the columns of a series that hold the tension at an end of a line, and remarks.

    The last node of a line and the points at its ends follow from the MoorDyn file of the run, if
    its input files lie beside the series, and otherwise from `mooring_file`. Columns that the
    study's table CHANNELS (`given`) assigns are left to it.
    """
    names = [name for name in series.names if not any(row.assigns(name) for row in given)]
    needs_lines = any(_AT_NODE.fullmatch(n) or _AT_POINT.fullmatch(n) for n in names)
    lines = _lines_of_run(Path(series.source), mooring_file) if needs_lines else ()
    rows = [
        ChannelName(_CHANNELS[end].format(line), name)
        for name in names
        for line, end in _ends_of(name, lines, by_moordyn="MoorDyn" in series.description)
    ]
    at_nodes = [n for n in names if (found := _AT_NODE.fullmatch(n)) and int(found[2])]
    if lines or not at_nodes:
        return rows, []
    text = (
        "it is not compared, because no MoorDyn file says whether that node ends the line. If it"
        " does, assign it to T[#] in table CHANNELS"
    )
    return rows, [ChannelFinding(NOTE, name, text) for name in at_nodes]


def _ends_of(
    name: str, lines: Sequence[LineEnds], *, by_moordyn: bool
) -> Iterator[tuple[int, str]]:
    """Yield the number of the line and the end, "A" or "B", whose tension an output is."""
    if found := _AT_END.fullmatch(name):
        yield int(found[1]), (found[2] or found[3]).upper()
    elif found := _AT_NODE.fullmatch(name):
        number, node = int(found[1]), int(found[2])
        if node == 0:
            yield number, "A"
        elif 1 <= number <= len(lines) and node == lines[number - 1].last_node:
            yield number, "B"
    elif (found := _WITHOUT_NODE.fullmatch(name)) and by_moordyn:
        yield int(found[1]), "A"  # in other records, such a name means the fairlead
    elif found := _AT_POINT.fullmatch(name):
        for number, line in enumerate(lines, start=1):
            ends = {"A": line.point_a, "B": line.point_b}
            yield from ((number, end) for end, point in ends.items() if point == int(found[1]))


def _lines_of_run(record: Path, mooring_file: Path | None) -> tuple[LineEnds, ...]:
    """Return the lines of the MoorDyn file that made a record; none if there is no such file."""
    if primary := primary_file(record) if record.is_file() else None:
        with suppress(FormatError):  # a copied folder of results often lacks shared files
            mooring_file = read_module(primary, PRIMARY).file("MooringFile")
    with suppress(FormatError):
        if mooring_file and MOORDYN.recognises(mooring_file, read_head(mooring_file)):
            return line_ends(read_moordyn(mooring_file))
    return ()
