"""The parts of the turbine that move in the records, but are rigid or absent in the model."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

from fowtio.analysis.results import CaseSolution
from fowtio.errors import FormatError
from fowtio.formats.deck.fast7_input import read_module
from fowtio.formats.deck.layouts import ELASTODYN_MAIN, PRIMARY
from fowtio.formats.openfast.output import primary_file
from fowtio.formats.series.channels import find_channel
from fowtio.formats.series.read import SeriesSource
from fowtio.formats.series.record import Record, read_record
from fowtio.report.quantities import SECONDARY, at_rest, display_unit, main_component
from fowtio.study.references import Reference
from fowtio.validation.criteria import RESOLUTION, group_of
from fowtio_model.catalogue import definition, si_units

_MODULES = ("CompElast", "CompSub", "CompMooring")
_MAP = 1  # of CompMooring; the modules with higher numbers have line dynamics
_SHAFT_TWIST = 0.01  # of the mean speed; a flexible shaft alone gives the rotor speed a smaller σ


@dataclass(frozen=True)
class Lack:
    """A `part` of the records that the model lacks, its `group`, and the `evidence` for it."""

    group: str
    part: str
    evidence: str

    def __str__(self) -> str:
        return f"{self.part} ({self.evidence})"


class _Part(NamedTuple):
    """A part with the channel that shows it, and its DOFs in the model by ElastoDyn's switches."""

    name: str
    channel: str
    dofs: dict[str, str]


_PARTS = (
    _Part("surge", "PtfmSurge", {"PtfmSgDOF": "surge"}),
    _Part("sway", "PtfmSway", {"PtfmSwDOF": "sway"}),
    _Part("heave", "PtfmHeave", {"PtfmHvDOF": "heave"}),
    _Part("roll", "PtfmRoll", {"PtfmRDOF": "roll"}),
    _Part("pitch", "PtfmPitch", {"PtfmPDOF": "pitch"}),
    _Part("yaw", "PtfmYaw", {"PtfmYDOF": "yaw"}),
    _Part(
        "fore-aft tower flexibility", "TTDspFA", {"TwFADOF1": "tower_fa1", "TwFADOF2": "tower_fa2"}
    ),
    _Part(
        "side-side tower flexibility", "TTDspSS", {"TwSSDOF1": "tower_ss1", "TwSSDOF2": "tower_ss2"}
    ),
    _Part(
        "blade flexibility",
        "OoPDefl1",
        {
            "FlapDOF1": "flap1_collective",
            "FlapDOF2": "flap2_collective",
            "EdgeDOF": "edge1_collective",
        },
    ),
)


def deck_switches(primary: Path) -> dict[str, int | bool]:
    """Return the structural modules and the degrees of freedom of an OpenFAST deck, by input."""
    main = read_module(primary, PRIMARY)
    elastodyn = read_module(main.file("EDFile"), ELASTODYN_MAIN)
    modules = {name: main.integer(name, 0) for name in _MODULES}
    return modules | {name: elastodyn.flag(name, False) for part in _PARTS for name in part.dofs}


def lacking_parts(
    result: CaseSolution, reference: Reference, source: SeriesSource, record: Record
) -> tuple[Lack, ...]:
    """Return what a record has and the model lacks, unless the study excludes its channel.

    `record` has the compared channels of the `source`. Its other channels are the first evidence,
    and the input files beside it tell of the parts whose channels were not recorded.
    """
    absent = dict(_absent_parts(result))
    values = dict(record.values)
    found = []
    for channel in sorted(absent.keys() - values.keys()):
        if find_channel(channel, record.names_in_file, reference.channels):
            try:
                values |= read_record(source, reference, si_units(channel)).values
            except FormatError:  # a channel that is not compared must not stop the validation
                found.append((channel, absent[channel], f"{channel} is recorded, but unreadable"))
    start = round(reference.discard / record.step)
    std = {name: float(series[start:].std()) for name, series in values.items()}

    def varies(channel: str) -> bool:
        unit, factor = display_unit(definition(channel).unit)
        share = _SHAFT_TWIST if channel == "RotSpeed" else RESOLUTION
        smallest = max(
            SECONDARY * main_component(channel, std), share * abs(values[channel].mean())
        )
        return std[channel] > smallest and not at_rest(factor * std[channel], unit)

    found += [(c, part, f"{c} varies") for c, part in absent.items() if c in std and varies(c)]
    switches = _switches_of_run(Path(record.source))
    for part in _PARTS:
        on = [name for name in part.dofs if switches.get(name)]
        if on and part.channel in absent and part.channel not in std:
            found.append((part.channel, part.name, f"the run has {on[0]}"))
    mooring, module = result.model.mooring, switches.get("CompMooring", 0)
    if module > _MAP and mooring is not None and mooring.dynamics is None:
        found.append(("T[1]", "line dynamics", f"the run has CompMooring {module}"))
    return tuple(
        Lack(group_of(channel), part, evidence)
        for channel, part, evidence in found
        if reference.tolerance_of(channel).std is not None
    )


def _absent_parts(result: CaseSolution) -> Iterator[tuple[str, str]]:
    """Yield each channel that cannot vary in the model, with the part that it would need."""
    point = result.point
    free = set(point.system.dofs) - set(point.system.constrained)
    yield from ((p.channel, p.name) for p in _PARTS if free.isdisjoint(p.dofs.values()))
    if point.controlled is None and point.operation.parked is None and point.wind_speed:
        yield "RotSpeed", "a variable rotor speed"
        yield "BldPitch1", "pitch control"
    if result.model.mooring is None:
        yield "T[1]", "mooring lines"


def _switches_of_run(record: Path) -> dict[str, int | bool]:
    """Return the `deck_switches` of the input files beside a record, if they can be read."""
    primary = primary_file(record) if record.is_file() else None
    try:
        return deck_switches(primary) if primary else {}
    except FormatError:
        return {}
