"""Conversion of a file to an equivalent format."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.atomic import atomic_folder, safe_name
from fowtio.errors import FormatError
from fowtio.formats.csv_file import write_csv
from fowtio.formats.deck.coverage.entries import file_coverage, omissions
from fowtio.formats.hydro.capytaine import write_capytaine
from fowtio.formats.hydro.read import hydro_options, is_hydro, read_hydro
from fowtio.formats.hydro.wamit import wamit_stem, write_wamit
from fowtio.formats.metocean.record import METOCEAN, metocean_problems, write_metocean
from fowtio.formats.mooring.map import MAP, map_mooring, read_map, write_map
from fowtio.formats.mooring.moordyn import MOORDYN, moordyn_mooring, read_moordyn, write_moordyn
from fowtio.formats.openfast.output import write_out, write_outb
from fowtio.formats.raos.table import rao_table
from fowtio.formats.raos.writers import write_orcaflex_motions, write_rao_csv, write_wamit_motions
from fowtio.formats.registry import recognise
from fowtio.formats.results import RESULTS, without_complex
from fowtio.formats.series.netcdf import write_series_netcdf
from fowtio.formats.series.read import SERIES_FORMATS, read_timeseries
from fowtio.formats.series.table import write_series_csv
from fowtio.formats.timeseries import series_problems
from fowtio_model.hydro.coefficients import HydroCoefficients
from fowtio_model.mooring.network import MooringSystem

_WATER = {"density": (1025.0, "kg/m3"), "gravity": (9.80665, "m/s2"), "depth": (np.inf, "m")}
_Written = tuple[list[Path], list[str]]
_RESULT_OPTIONS = {  # by what is written
    "folder": (),
    "csv": ("case", "periods", "point", "channel"),
    "wamit": ("case", "periods", "point", "target_length"),
    "orcaflex": ("case", "periods", "point"),
}


@dataclass(frozen=True, kw_only=True)
class Conversion:
    """Result of a conversion.

    Attributes
    ----------
    read_as, written_as : str
        Names of the formats.
    notes : tuple of str
        What was assumed or left out.
    """

    source: Path
    read_as: str
    written_as: str
    files: tuple[Path, ...]
    notes: tuple[str, ...] = ()


@dataclass(frozen=True, kw_only=True)
class _FormatFamily:
    """Equivalent formats: options that apply, format to write by suffix, names of all of them."""

    name: str
    options: tuple[str, ...]
    suffixes: Mapping[str, str]
    targets: tuple[str, ...]
    convert: Callable[[Path, Path, str, dict[str, Any]], _Written]


def convert(
    source: str | Path, target: str | Path, *, to: str | None = None, **options: Any
) -> Conversion:
    """Write the content of a file in another, equivalent format.

    Every file appears whole or not at all.

    Parameters
    ----------
    source : path
        File, folder or stem of a file set.
    target : path
        File, stem of a WAMIT set, or folder to write; its suffix tells the format.
    to : str, optional
        The format where the suffix does not tell it: wamit, capytaine; map, moordyn (version 2),
        moordyn1; outb, out, csv, netcdf; orcaflex.
    **options
        Those of `read_hydro` and `target_length` (WAMIT's ULEN to write) for
        coefficients; `depth`, `gravity`, `density` for moorings. The RAOs of a results.nc, as a
        .csv, .4 or .yml file, take `case` and `channel` (one name or several), `periods` [s],
        `target_length`, and `point` (ElastoDyn's reference point [m], for results of 1.0.0).

    Returns
    -------
    Conversion
        The `files` that were written, the names of both formats, and `notes`.

    Raises
    ------
    FormatError
        The source cannot be read, has no such equivalent, or does not take an option.
    ModelError
        The format to write cannot express the content.

    Examples
    --------
    >>> fowtio.convert("my_study/reference/decay_heave.outb", "decay_heave.csv").files
    >>> fowtio.convert("results.nc", "storm.4", case="storm", periods=[8, 12])  # doctest: +SKIP
    """
    source, target = Path(source), Path(target)
    options = {name: value for name, value in options.items() if value is not None}
    if (source / "results.nc").is_file():
        source /= "results.nc"
    read_as = recognise(source).name
    family = _HYDRO if is_hydro(source) else _FAMILIES.get(read_as)
    if family is None:
        expected = "coefficients, moorings, a time series, a metocean record or fowtio's results"
        raise FormatError(
            source, None, expected, read_as, "There is no equivalent format to convert it to"
        )
    written_as = _target_format(family, source, target, to)
    for option in options:
        if option not in family.options:
            expected = f"options of {family.name}: {', '.join(family.options) or 'none'}"
            raise FormatError(source, None, expected, option, f"{read_as} has no {option}")
    if not 0 < (length := options.get("target_length", 1.0)) < np.inf:
        raise FormatError(target, None, "a --target-length above 0", f"{length:g}")
    # files of a WAMIT set belong together whatever their suffix
    stem = wamit_stem if written_as == "wamit" else Path
    if stem(source).resolve() == stem(target).resolve():
        raise FormatError(target, None, "another file to write than the one to read", str(source))
    files, notes = family.convert(source, target, written_as, options)
    return Conversion(
        source=source,
        read_as=read_as,
        written_as=written_as,
        files=tuple(files),
        notes=tuple(notes),
    )


def _target_format(family: _FormatFamily, source: Path, target: Path, to: str | None) -> str:
    """Return the name of the format to write: `to`, or else the one of the target's suffix."""
    known = ", ".join(family.targets)
    if to is not None:
        if to not in family.targets:
            raise FormatError(source, None, f"an output format for {family.name}: {known}", to)
        return to
    # Mooring files have no distinctive suffix, so the default is the other program's format.
    if family is _MOORING:
        return "moordyn" if recognise(source) is MAP else "map"
    suffix = target.suffix.lower()
    if suffix not in family.suffixes:
        ends = ", ".join(f"{s or 'no suffix'} ({t})" for s, t in family.suffixes.items())
        expected = f"the suffix of an output format for {family.name}: {ends}"
        hint = f"Or name the format with --to: {known}"
        raise FormatError(target, None, expected, suffix or "no suffix", hint)
    return family.suffixes[suffix]


def _assumption(name: str, value: float) -> str:
    return f"{name} taken as {value:g} {_WATER[name][1]}, because the file does not give it"


def _convert_hydro(source: Path, target: Path, to: str, options: dict[str, Any]) -> _Written:
    """Convert hydrodynamic coefficients to a Capytaine file or a set of WAMIT files (`to`).

    Return the files that were written, and notes on what was assumed or could not be written.
    """
    length = options.pop("target_length", None)
    if to == "capytaine" and length is not None:
        raise FormatError(target, None, "no length scale for a Capytaine file", "--target-length")
    hydro = read_hydro(source, **options)

    assumed = [name for name in hydro_options(source) if name not in options]
    notes = [_assumption(name, getattr(hydro, name)) for name in assumed if name in _WATER]
    notes += [note.text for note in hydro.notes]
    if "length" in assumed:
        notes.append("length scale (ULEN) taken as 1 m, because the file does not give it")
    if hydro.contents.may_include:
        notes.append(f"hydrostatics: {hydro.contents.stiffness}")
    if to == "capytaine":
        return [write_capytaine(hydro, target)], notes

    files, wamit_notes = _write_wamit_set(hydro, wamit_stem(target), length or 1.0)
    return files, [*notes, *wamit_notes]


def _write_wamit_set(hydro: HydroCoefficients, stem: Path, length: float) -> _Written:
    """Write WAMIT files with the length scale ULEN [m]; return them and notes on what they lack."""
    notes = [f"the run's additional {name} is not written" for name in hydro.contents.additional]
    notes.append(
        f"non-dimensional by density {hydro.density:g} kg/m3, gravity {hydro.gravity:g} m/s2 "
        f"and length (ULEN) {length:g} m"
    )
    # An optional file that is not written must not remain from an earlier set of this name.
    for suffix, part in {".3": hydro.excitation, ".hst": hydro.hydrostatic_stiffness}.items():
        if part is not None:
            continue
        notes.append(f"no {suffix}: the source has none of it")
        if (old := stem.with_name(stem.name + suffix)).exists():
            older_file = "one, for which the source has no data"
            hint = "Remove it, or choose another name: old and new would be read together"
            raise FormatError(old, None, "no older file of the set", older_file, hint)
    if hydro.volume is not None:
        notes.append(
            f"WAMIT files do not hold the displaced volume, {hydro.volume:.8g} m3 "
            "(HydroDyn's PtfmVol0)"
        )
    if hydro.centre_of_buoyancy is not None and hydro.centre_of_buoyancy[:2].round(3).any():
        x, y, _ = hydro.centre_of_buoyancy
        notes.append(
            f"WAMIT files do not state the centre of buoyancy, x = {x:.3f} m and y = {y:.3f} m "
            "(HydroDyn's PtfmCOBxt and PtfmCOByt)"
        )
    return write_wamit(hydro, stem, length=length), notes


def _convert_mooring(source: Path, target: Path, to: str, options: dict[str, Any]) -> _Written:
    """Write a mooring system in the format `to`; return the file and notes on what was changed.

    A MAP++ file, and a MoorDyn file without WtrDpth, needs the option `depth`.
    """
    defaults = {name: value for name, (value, _unit) in _WATER.items()}
    water = {name: options.get(name, defaults[name]) for name in ("density", "gravity")}
    if recognise(source) is MAP:
        if "depth" not in options:
            expected = "the water depth, which MAP++ files do not hold"
            raise FormatError(source, None, expected, "none", "Give --depth")
        system = map_mooring(read_map(source), depth=options["depth"], **water)
        notes = [_assumption(name, water[name]) for name in water if name not in options]
    else:
        system = moordyn_mooring(read_moordyn(source), depth=options.get("depth"), **water)
        notes = list(_lost_line_dynamics(system, to))
        for name, value in options.items():
            if not np.isclose(stated := getattr(system, name), value):
                _, unit = _WATER[name]
                notes.append(f"--{name} is not used, because the file states {stated:g} {unit}")
    notes += map(str, omissions(file_coverage(source, recognise(source))))

    if to == "map":
        notes.append(
            f"MAP++ takes depth {system.depth:g} m, density {system.density:g} kg/m3 and gravity "
            f"{system.gravity:g} m/s2 from the deck that names it"
        )
        return [write_map(system, target)], notes
    if system.dynamics is None:
        notes.append(
            "drag, added mass and damping of the lines are typical values of a chain; check them"
            " before a dynamic simulation"
        )
    if np.any(system.seabed_offset):
        notes.append(f"all lines meet the seabed at {system.depth:g} m, unlike those of MAP++")
    if to == "moordyn1" and np.any(system.seabed_friction):
        system = replace(system, seabed_friction=np.zeros_like(system.seabed_friction))
        notes.append("MoorDyn 1 has no seabed friction: it is left out")
    return [write_moordyn(system, target, version=1 if to == "moordyn1" else 2)], notes


def _lost_line_dynamics(system: MooringSystem, to: str) -> Iterator[str]:
    """Yield a note for each dynamic property of a MoorDyn file that is not written to `to`."""
    assert system.dynamics is not None
    if to == "map":
        yield "drag, added mass and damping of the lines are left out"
        if system.point_load[system.points["vessel"]].any():
            yield "MAP++ ignores the masses and forces at fairleads; add them to the platform"
        if system.dynamics.viscoelastic.any():
            yield "the dynamic stiffness of the ropes is left out; they keep their static stiffness"
    elif system.dynamics.in_waves:
        yield "WaterKin is left out, so the lines are in still water; add it to the options again"


def _convert_series(source: Path, target: Path, to: str, options: dict[str, Any]) -> _Written:
    """Write a time series in the format `to`; return the file and notes on doubtful data."""
    series = read_timeseries(source)
    write = {
        "outb": write_outb,
        "out": write_out,
        "csv": write_series_csv,
        "netcdf": write_series_netcdf,
    }
    path = write[to](series, target)
    notes = series_problems(series)
    # An .outb file begins with its FileFmtID, and only FileFmtID 3 stores doubles.
    if to == "outb" and not path.read_bytes().startswith(b"\x03\x00"):
        notes.append("16-bit integers: each channel keeps 1/65535 of its range")
    return [path], notes


def _convert_metocean(source: Path, target: Path, to: str, options: dict[str, Any]) -> _Written:
    record = METOCEAN.read(source)
    return [write_metocean(record, target)], [*metocean_problems(record), *record.report.notes]


def _convert_results(source: Path, target: Path, to: str, options: dict[str, Any]) -> _Written:
    """Write the RAOs of results as one file, or all their variables as a folder of tables."""
    is_folder = to == "csv" and target.suffix.lower() != ".csv"
    kind = "folder" if is_folder else to
    for option in options:
        if option not in _RESULT_OPTIONS[kind]:
            name = f"--{option.replace('_', '-')}"
            hint = "The RAOs go to a .csv, .4 or .yml file; --channel is for .csv, and ULEN for .4"
            raise FormatError(target, None, f"no {name} for this target", hint=hint)
    return (
        _write_variables(source, target) if is_folder else _write_raos(source, target, to, options)
    )


def _write_raos(source: Path, target: Path, to: str, options: dict[str, Any]) -> _Written:
    """Write the RAOs of results in the format `to`; return the file and notes on its grid."""
    length = options.pop("target_length", 1.0)
    if to == "csv":
        table = rao_table(source, **options)
        files, notes = write_rao_csv(table, target)
    else:
        table = rao_table(source, motions_only=True, **options)
        if to == "wamit":
            files, notes = write_wamit_motions(table, target, length)
        else:
            files, notes = write_orcaflex_motions(table, target)
    return files, [table.extent, *table.notes, *notes]


def _write_variables(source: Path, target: Path) -> _Written:
    """Write every variable of results as a long table, one CSV file each."""
    if target.is_file():
        raise FormatError(target, None, "a folder to write tables into", "a file")
    data = without_complex(RESULTS.read(source))
    with atomic_folder(target) as folder:
        for name in data.data_vars:
            values = data[name] if data[name].ndim else data[name].expand_dims("value")
            frame = values.to_dataframe()
            # The table has one column for each dimension, followed by the values. The dimensions
            # come from the index of the frame, unless it has a column of that name. This is so for
            # `frequency` if the load cases have different frequency grids.
            table = frame.index.to_frame().assign(**frame)[[*values.dims, name]]
            write_csv(table, folder / f"{safe_name(str(name))}.csv")
        names = sorted(p.name for p in folder.iterdir())
    return [target / name for name in names], []


_HYDRO = _FormatFamily(
    name="coefficients",
    options=(
        *("body", "length", "target_length", "density", "gravity", "depth"),
        *("frequency", "weight", "volume", "point", "repair"),
    ),
    suffixes={"": "wamit", ".1": "wamit", ".3": "wamit", ".hst": "wamit", ".nc": "capytaine"},
    targets=("wamit", "capytaine"),
    convert=_convert_hydro,
)
_MOORING = _FormatFamily(
    name="moorings",
    options=("depth", "gravity", "density"),
    suffixes={},
    targets=("map", "moordyn", "moordyn1"),
    convert=_convert_mooring,
)
_SERIES = _FormatFamily(
    name="time series",
    options=(),
    suffixes={".outb": "outb", ".out": "out", ".csv": "csv", ".nc": "netcdf"},
    targets=("outb", "out", "csv", "netcdf"),
    convert=_convert_series,
)
_FAMILIES = {
    MAP.name: _MOORING,
    MOORDYN.name: _MOORING,
    **{known.name: _SERIES for known in SERIES_FORMATS},
    METOCEAN.name: _FormatFamily(
        name="a metocean record",
        options=(),
        suffixes={".csv": "csv"},
        targets=("csv",),
        convert=_convert_metocean,
    ),
    RESULTS.name: _FormatFamily(
        name="results",
        options=("case", "channel", "periods", "point", "target_length"),
        suffixes={"": "csv", ".csv": "csv", ".4": "wamit", ".yml": "orcaflex", ".yaml": "orcaflex"},
        targets=("csv", "wamit", "orcaflex"),
        convert=_convert_results,
    ),
}
