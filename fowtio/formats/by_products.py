"""What a run leaves beside its inputs and records: summaries, echoes and logs.

Summaries and echoes repeat the inputs of a module, and may have tables over time, such as
HydroDyn's radiation kernel. By these contents they would pass for input files or records.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from pathlib import Path

from fowtio.errors import FormatError
from fowtio.formats.file_log import note_opened, unlogged
from fowtio.formats.format import head_lines, read_head

_SUMMARY_NAME = re.compile(r"\.(sum|fsm|ech|echo)(\.ya?ml)?$", re.IGNORECASE)
_SUMMARY_HEADING = re.compile(
    r"""\W*(
        (\w+\ -\ )?this\ (summary|file\ of\ echoed\ input)\b  # also "TurbSim - This summary file"
        | (\S+\ )?(summary|echo)\ file\b  # "OpenFAST Summary File", "Echo file for HydroDyn"
        | data\ from\ .*\ input\ file\b  # the echo of ElastoDyn
    )""",
    re.IGNORECASE | re.VERBOSE,
)
# FAST v7 echoes AeroDyn's input in an .opt file, and controllers write .dbg files.
_OTHER_NAME = re.compile(r"\.(opt|log|chkp|dbg\d?|vt[kp])$", re.IGNORECASE)


def is_summary(path: Path) -> bool:
    """Return whether a file is a summary or an echo, by its suffix or its first line of text."""
    if _SUMMARY_NAME.search(path.name):
        return True
    try:
        with unlogged():  # a study names large records that most commands do not read
            heading = next(filter(str.strip, head_lines(read_head(path)[:1024])), "")
    except FormatError:  # the caller reports a file that cannot be opened, if it needs that file
        return False
    if _SUMMARY_HEADING.match(heading) is None:
        return False
    note_opened(path)  # its contents keep it out of a pattern
    return True


def is_by_product(path: Path) -> bool:
    """Return whether the search of a folder skips a file.

    Unlike a summary, a log is read if the user names it, because data loggers use that suffix too.
    """
    return _OTHER_NAME.search(path.name) is not None or is_summary(path)


def without_summaries(paths: Sequence[Path]) -> list[Path]:
    """Return the matches of a pattern without summaries, unless there is nothing else to report."""
    return [path for path in paths if not is_summary(path)] or list(paths)


def refuse_summary(path: Path) -> None:
    """Raise FormatError if a file is a summary or an echo."""
    if path.is_file() and is_summary(path):
        hint = "Summary files are not read; give the file that the summary describes"
        raise FormatError(path, None, "an input file or a result", "a summary or an echo", hint)
