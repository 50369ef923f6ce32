"""The input files of FAST v7, which also answer to the names of OpenFAST's inputs.

The primary file of FAST v7 holds what OpenFAST divides among its primary file, ElastoDyn and
ServoDyn. The platform file adds the platform, the hydrodynamics, the lines and the waves. Most
values kept their names, so the readers of OpenFAST's modules read them once the others are defined.

References
----------
J. M. Jonkman and M. L. Buhl, FAST User's Guide, NREL/EL-500-38230, 2005.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from pathlib import Path

from fowtio.errors import FormatError, Problem
from fowtio.formats.format import read_head
from fowtio.formats.openfast.input import InputFile, read_input
from fowtio.formats.text import find_file

_FLOATING = 3  # PtfmModel
_OF_PLATFORM = """
PtfmSgDOF PtfmSwDOF PtfmHvDOF PtfmRDOF PtfmPDOF PtfmYDOF PtfmSurge PtfmSway PtfmHeave PtfmRoll
PtfmPitch PtfmYaw PtfmMass PtfmRIner PtfmPIner PtfmYIner
"""


@dataclass
class TranslatedInput(InputFile):
    """An input file with further names, whose values follow from the inputs of FAST v7.

    `origins` has the file and the name of the input behind each such name. Errors, notes and the
    record of the values that were taken refer to that input.
    """

    origins: dict[str, tuple[InputFile, str]] = field(default_factory=dict)

    @classmethod
    def of(cls, source: InputFile) -> TranslatedInput:
        """Return a copy of a file, to which names can be added."""
        return cls(source.path, source.lines, dict(source.entries), dict(source.repeated))

    def define(self, name: str, source: InputFile, origin: str, value: object = None) -> None:
        """Add a name for the input `origin` of `source`, with its value or another one."""
        line = source.line(origin)
        _, written, _ = source.entries[origin.lower()]
        self.entries[name.lower()] = (line, written if value is None else [f'"{value}"'], name)
        self.origins[name.lower()] = (source, origin)

    def values(self, name: str) -> list[str]:
        """Return the value tokens of a name."""
        if name.lower() not in self.origins:
            return super().values(name)
        source, origin = self.origins[name.lower()]
        source.values(origin)  # records the input as used
        _, value_tokens, _ = self.entries[name.lower()]
        return list(value_tokens)

    def error(
        self, name: str, expected: str, actual: str | None = None, hint: str = ""
    ) -> FormatError:
        """Return an error at the line that gives a name."""
        if name.lower() not in self.origins:
            return super().error(name, expected, actual, hint)
        source, origin = self.origins[name.lower()]
        return source.error(origin, expected.replace(name, origin), actual, hint)

    def note(self, name: str, text: str) -> Problem:
        """Return a note at the line that gives a name."""
        source, _ = self.origins.get(name.lower(), (self, name))
        return Problem(text, source.path, self.line(name))


def is_fast7(source: InputFile) -> bool:
    """Return whether a file is the primary file of FAST v7 or v6."""
    return source.has("ADAMSPrep") and source.has("AnalMode")


def read_module(path: str | Path, layout: str) -> InputFile:
    """Return OpenFAST's primary or ElastoDyn file, or the FAST v7 file that stands for both.

    Raises
    ------
    FormatError
        A file cannot be read, or the turbine of FAST v7 is not on a floating platform.
    """
    source = read_input(path)
    return _as_openfast(source) if is_fast7(source) else read_input(path, layout)


def _as_openfast(primary: InputFile) -> TranslatedInput:
    """Return the primary file of FAST v7 with the inputs of OpenFAST's and of ElastoDyn's."""
    primary.choice("PtfmModel", (_FLOATING,), "PtfmModel 3, a floating platform")
    platform = read_input(primary.file("PtfmFile"))
    deck = TranslatedInput.of(primary)
    for name in ("EDFile", "ServoFile"):
        deck.define(name, primary, "PtfmModel", primary.path.name)
    for name in ("CompElast", "CompServo", "CompHydro"):
        deck.define(name, primary, "PtfmModel", 1)
    for name in ("CompAero", "CompInflow"):
        deck.define(name, primary, "CompAero", int(primary.flag("CompAero")))
    deck.define("AeroFile", primary, "ADFile")
    deck.define("HydroFile", primary, "PtfmFile")

    for name in _OF_PLATFORM.split():
        deck.define(name, platform, name)
    # FAST v7 measures these distances downwards. The rigid base of its tower has no mass.
    base = primary.number("TwrRBHt", 0.0) - platform.number("TwrDraft")
    deck.define("TowerBsHt", platform, "TwrDraft", base)
    deck.define("PtfmRefzt", platform, "PtfmRef", 0.0 - platform.number("PtfmRef"))
    deck.define("PtfmCMzt", platform, "PtfmCM", 0.0 - platform.number("PtfmCM"))
    for name in ("PtfmCMxt", "PtfmCMyt"):
        deck.define(name, platform, "PtfmCM", 0.0)
    return deck


def inflow_input(primary: InputFile) -> InputFile | None:
    """Return the wind of a FAST v7 deck with the names of InflowWind; None without AeroDyn's file.

    The kind of the wind file follows from its name and content, as in AeroDyn 13.
    """
    if (path := primary.optional_file("AeroFile")) is None:
        return None
    aerodyn = read_input(path)
    name = aerodyn.text("WindFile")
    root = name[:-4] if name.lower().endswith(".wnd") else name
    bladed = find_file(path.parent, f"{root}.wnd")
    wind = TranslatedInput.of(aerodyn)
    if name.lower().endswith(".bts"):
        wind.define("WindType", aerodyn, "WindFile", 3)
        wind.define("FileName_BTS", aerodyn, "WindFile")
    elif bladed is not None and b"\0" in read_head(bladed):
        wind.define("WindType", aerodyn, "WindFile", 4)
        wind.define("FileNameRoot", aerodyn, "WindFile", root)
    else:
        wind.define("WindType", aerodyn, "WindFile", 2)
        wind.define("FileName_Uni", aerodyn, "WindFile")
        wind.define("RefHt_Uni", aerodyn, "HH")
        wind.define("RefLength", primary, "TipRad", 2 * primary.number("TipRad"))
    return wind
