"""Files of hydrodynamic coefficients beside each other, about one point and in one water."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import islice, permutations
from pathlib import Path
from types import MappingProxyType
from typing import Any, NamedTuple

import numpy as np

from fowtio.alerts import INFO, WARNING, Alert
from fowtio.errors import FormatError, ModelError
from fowtio.formats.format import for_comparison
from fowtio.formats.hydro.capytaine import NO_CENTRE
from fowtio.formats.hydro.common import per_body, phase_to_origin, wave_number
from fowtio.formats.hydro.read import hydro_format_name, hydro_options, is_hydro, read_hydro
from fowtio.progress import log
from fowtio.report.quantities import unique_labels
from fowtio.validation.compare.coefficient_report import summary_tables
from fowtio.validation.compare.results import Comparison
from fowtio.validation.compare.sources import ComparedSource
from fowtio_model.hydro.bodies import MATRICES
from fowtio_model.hydro.coefficients import SAME_WATER, HydroCoefficients
from fowtio_model.hydro.contents import WEIGHT
from fowtio_model.hydro.differences import (
    STIFFNESS,
    CoefficientDifference,
    HydroEntry,
    coefficient_differences,
    height_shift,
    length_ratio,
    shared_frequencies,
    shared_headings,
)

_UNITS = {"density": "kg/m³", "gravity": "m/s²", "depth": "m", "volume": "m³"}
_DIGITS = 1e-5  # relative; files have seven digits, and moving them adds up several entries
_WEIGHT_EFFECT = 0.02  # of the stiffness in roll or pitch; two meshes differ by less


class _ComparedFile(NamedTuple):
    """A compared file with its number from 1, and the options of its reader.

    The reader `takes` some options. The user has `given` values, and others are `borrowed` from
    the other files.
    """

    label: str
    number: int
    path: Path
    given: Mapping[str, Any]
    takes: Sequence[str]
    borrowed: Mapping[str, float] = MappingProxyType({})

    def lacks(self, name: str) -> bool:
        """Return whether neither the file nor the user states a value."""
        return name in self.takes and name not in self.given


def are_coefficients(sources: Sequence[object]) -> bool:
    """Return whether the sources are coefficient files; raise ModelError if only some are."""
    paths = [Path(source) for source in sources if isinstance(source, str | Path)]
    files = [path for path in paths if is_hydro(path)]
    if files and len(files) < len(sources):
        other = next((path for path in paths if path not in files), None)
        if other is not None and not other.exists():
            read_hydro(other)  # says that it is missing
        raise ModelError(
            f"{files[0]} holds hydrodynamic coefficients, but {other or 'another source'} does not."
            " Compare coefficient files only with each other, or name the file as the HydroFile of"
            " a study"
        )
    return bool(files)


def file_labels(paths: Sequence[str | Path]) -> list[str]:
    """Return the names of coefficient files, which often differ only in their suffix."""
    names = [Path(path).absolute().name for path in paths]
    return names if len(set(names)) == len(names) else unique_labels(paths)


def compare_coefficients(
    paths: Mapping[str, Path], options: Sequence[Mapping[str, Any]] = ()
) -> Comparison:
    """Compare labelled coefficient files with the first; see `compare` for their `options`."""
    if options and (isinstance(options, Mapping) or len(options) != len(paths)):
        raise ModelError(f"read needs a list with the options of each of the {len(paths)} files")
    options = options or [{}] * len(paths)
    files = [
        _ComparedFile(label, k + 1, path, options[k], hydro_options(path))
        for k, (label, path) in enumerate(paths.items())
    ]
    # Every reader refers its file to the origin. Files may need a value that another one states.
    first_reading = [_read(file) for file in files]
    files = [_with_depth(file, hydro) for file, hydro in zip(files, first_reading, strict=True)]
    sets: dict[str, HydroCoefficients] = {}
    sources = []
    for k, hydro in enumerate(first_reading):
        borrowed, notes = _borrowed(files[k], files, first_reading)
        file = files[k]._replace(borrowed=borrowed)
        files[k] = file
        hydro = _read(file) if borrowed else hydro
        if sets and not np.isclose(hydro.density, density := sets[files[0].label].density):
            notes.append(f"scaled from a density of {hydro.density:g} to {density:g} kg/m³")
            hydro = _in_density(hydro, density)
        sets[file.label] = hydro
        notes += _assumptions(file, hydro)
        kind = hydro_format_name(file.path)
        sources.append(
            ComparedSource(
                label=file.label, path=file.path, kind=kind, sides=(), notes=tuple(notes)
            )
        )

    first, *others = files
    differences = {}
    alerts: list[Alert] = []
    for file in others:
        pair = {item.label: sets[item.label] for item in (file, first)}
        found = coefficient_differences(sets[file.label], sets[first.label])
        if not _agree(found) and _agree(repaired := _after_repairs(file, first)):
            alerts.append(_only_repairs(file, first, found[0]))
            found = repaired
        differences[file.label] = tuple(found)
        alerts += _omissions(pair)
        alerts += _other_water(pair)
        alerts += islice(_likely_causes((file, first), sets, found), 1)
    comparison = Comparison(
        sources=tuple(sources),
        cases=(),
        alerts=tuple(dict.fromkeys(alerts)),
        coefficients=sets,
        differences=differences,
    )
    return replace(comparison, tables=tuple(summary_tables(comparison)))


def _read(file: _ComparedFile, *, repair: bool = False) -> HydroCoefficients:
    """Return the coefficients of a file about the origin, for a wave crest at the origin.

    By default nothing is repaired, because that would hide an error at a single frequency.
    """
    log.info(f"reading {file.path}")
    options = {"repair": repair, **file.borrowed, **file.given}
    crest = options.pop("crest", None)
    try:
        hydro = read_hydro(file.path, **options)
    except FormatError as error:
        hint = for_comparison(error.hint, file.number)
        raise FormatError(error.path, error.line, error.expected, error.found, hint) from None
    if crest is None or hydro.excitation is None or hydro.heading is None:
        return hydro
    (point,) = per_body(file.path, "x and y of the crest", crest, count=1, width=2)
    k = wave_number(file.path, hydro.omega, hydro.depth, hydro.gravity)
    return replace(hydro, excitation=phase_to_origin(hydro.excitation, hydro.heading, k, point))


def _with_depth(file: _ComparedFile, hydro: HydroCoefficients) -> _ComparedFile:
    """Return a file with the depth that it states; OrcaFlex's files also take that option."""
    is_stated = file.lacks("depth") and np.isfinite(hydro.depth)
    return file._replace(given={**file.given, "depth": hydro.depth}) if is_stated else file


def _borrowed(
    file: _ComparedFile, files: Sequence[_ComparedFile], sets: Sequence[HydroCoefficients]
) -> tuple[dict[str, float], list[str]]:
    """Return the values that a file lacks and another one states, and a note on each."""
    names = [name for name in ("density", "gravity", "depth") if file.lacks(name)]
    # The stiffness of a single body moves to the origin only with its displaced volume.
    if np.size(file.given.get("point", ())) == 3 and sets[file.number - 1].volume is None:
        names += ["volume"] if file.lacks("volume") else []
    values, notes = {}, []
    for name in names:
        for other, hydro in zip(files, sets, strict=True):
            value = getattr(hydro, name)
            if value is not None and (name == "volume" or not other.lacks(name)):
                values[name] = value
                notes.append(f"{name} taken as {_amount(name, value)}, as in {other.label}")
                break
    return values, notes


def _amount(name: str, value: float) -> str:
    return f"{value:g} {_UNITS[name]}" if np.isfinite(value) else "infinite"


def _in_density(hydro: HydroCoefficients, density: float) -> HydroCoefficients:
    """Return coefficients for another density [kg/m³], to which all of them are proportional."""
    parts = {name: getattr(hydro, name) for name in (*MATRICES, "excitation")}
    scaled = {name: v * density / hydro.density for name, v in parts.items() if v is not None}
    return replace(hydro, density=density, **scaled)


def _assumptions(file: _ComparedFile, hydro: HydroCoefficients) -> list[str]:
    """Return what was assumed or repaired when a file was read."""
    notes = [
        f"{name} taken as {_amount(name, getattr(hydro, name))}, because no file gives it"
        for name in ("density", "gravity", "depth")
        if file.lacks(name) and name not in file.borrowed
    ]
    if file.lacks("length"):
        notes.append("length scale (ULEN) taken as 1 m, because the file does not give it")
    if hydro.hydrostatic_stiffness is not None:
        notes.append(f"hydrostatics: {hydro.contents.stiffness}")
    return notes + [for_comparison(note.text, file.number) for note in hydro.notes]


def _agree(differences: Sequence[CoefficientDifference]) -> bool:
    """Return whether two sets differ only by the digits of their files."""
    return all(abs(difference.largest) < _DIGITS for difference in differences)


def _after_repairs(file: _ComparedFile, first: _ComparedFile) -> list[CoefficientDifference]:
    """Return the differences of two files after the repairs that `convert` makes."""
    hydro, reference = _read(file, repair=True), _read(first, repair=True)
    return coefficient_differences(_in_density(hydro, reference.density), reference)


def _only_repairs(file: _ComparedFile, first: _ComparedFile, worst: CoefficientDifference) -> Alert:
    """Return the note on two files of which one is a repaired copy of the other."""
    return Alert(
        severity=INFO,
        code="coefficient_repair",
        kind=file.label,
        message=f"{file.label} and {first.label} are compared after the repairs that fowtio convert"
        f" makes, because only these tell them apart. Before, {worst.name} differs by"
        f" {100 * abs(worst.largest):.3g} %.",
        remedy=f"To compare them as they are, add --read {first.number}:repair=false"
        f" --read {file.number}:repair=false",
    )


def _omissions(pair: Mapping[str, HydroCoefficients]) -> Iterator[Alert]:
    """Yield an alert for each part that two labelled sets do not have in common."""
    one, other = pair.values()
    both = " and ".join(pair)
    reasons = {}
    if not len(shared_frequencies(one, other)):
        reasons["Added mass, damping and excitation are"] = f"{both} share no frequency range"
    elif not len(shared_headings(one, other)) and not (
        one.heading is None or other.heading is None
    ):
        reasons["The excitation is"] = f"{both} share no heading"
    for subject, name in (("excitation", "excitation"), ("stiffness", "hydrostatic_stiffness")):
        lacking = [label for label, hydro in pair.items() if getattr(hydro, name) is None]
        if len(lacking) == 1:
            reasons[f"The {subject} is"] = f"{lacking[0]} has none"
    for subject, reason in reasons.items():
        message = f"{subject} not compared, because {reason}."
        yield Alert(severity=WARNING, code="not_compared", kind=reason + subject, message=message)


def _other_water(pair: Mapping[str, HydroCoefficients]) -> Iterator[Alert]:
    """Yield an alert if two labelled sets were computed for another depth or gravity."""
    for name in ("depth", "gravity"):
        one, other = (getattr(hydro, name) for hydro in pair.values())
        if not np.isclose(one, other, rtol=SAME_WATER):
            values = ", ".join(
                f"{label} {_amount(name, getattr(h, name))}" for label, h in pair.items()
            )
            yield Alert(
                severity=WARNING,
                code="conditions_differ",
                kind=f"{name} {values}",
                message=f"A part of the differences may come from the {name} of the two runs:"
                f" {values}.",
            )


def _likely_causes(
    files: tuple[_ComparedFile, _ComparedFile],
    sets: Mapping[str, HydroCoefficients],
    differences: Sequence[CoefficientDifference],
) -> Iterator[Alert]:
    """Yield the unstated values that would explain how two files differ, the likeliest first."""
    # The files that need a ULEN never state their point, so they are suspected first.
    suspects = list(permutations(sorted(files, key=lambda file: "length" not in file.takes)))
    for file, other in suspects:
        factor = length_ratio(sets[file.label], sets[other.label])
        # If both files lack their ULEN, one of 1 m and a larger one are the usual pair.
        if file.lacks("length") and factor and (factor > 1 or not other.lacks("length")):
            message = f"The coefficients differ as if {file.label} had a ULEN of {factor:.3g} m."
            yield _suggestion(file, "length", message, f"length={factor:.3g}")

    # Yet their point is usually the origin, and that of Capytaine the centre of mass.
    suspects.sort(key=lambda pair: NO_CENTRE not in sets[pair[0].label].notes)
    for file, other in suspects:
        if file.lacks("point") and (height := height_shift(sets[file.label], sets[other.label])):
            message = f"Roll and pitch differ as if {file.label} referred to z = {height:.3g} m."
            yield _suggestion(file, "point", message, f"point=0,0,{height:.3g}")

    tilt = (HydroEntry(STIFFNESS, (3, 3)), HydroEntry(STIFFNESS, (4, 4)))
    if any(d.coefficient in tilt and abs(d.largest) > _WEIGHT_EFFECT for d in differences):
        for file in files:
            if file.lacks("weight") and sets[file.label].contents.may_include == WEIGHT:
                message = f"The stiffness in tilt differs, and {file.label} may include a weight."
                yield _suggestion(file, "weight", message, "mass=KG", "centre=X,Y,Z")


def _suggestion(file: _ComparedFile, kind: str, message: str, *settings: str) -> Alert:
    options = " ".join(f"--read {file.number}:{setting}" for setting in settings)
    return Alert(
        severity=WARNING,
        code="coefficient_assumption",
        kind=f"{kind} {file.label}",
        message=message,
        remedy=f"If so, give the exact value of its run, as in {options}",
    )
