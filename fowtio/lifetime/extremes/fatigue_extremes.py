"""Fatigue load cases that exceed the design load cases, and so govern an extreme."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from fowtio.alerts import WARNING, Alert, first_few
from fowtio.errors import ModelError
from fowtio.lifetime.extremes.design_loads import DesignLoads
from fowtio.lifetime.extremes.extreme_table import listed_extremes
from fowtio.lifetime.load_cases import NORMAL, for_extremes, produces_power
from fowtio.lifetime.load_table import LoadTable
from fowtio.lifetime.sections import section_channels
from fowtio.lifetime.streaming import solve_rows
from fowtio.results.runner import Work
from fowtio_model.loads.resultants import OFFSET
from fowtio_model.mooring.channels import is_tension


def with_loads_at_extremes(
    loads: LoadTable, design: DesignLoads, ropes: Sequence[int], work: Work | None
) -> LoadTable:
    """Add contemporaneous loads and mooring extremes to the fatigue load cases that need them.

    Only a few of thousands govern a section load, a tension or the offset, so these are solved
    again. `ropes` are the indices of the fibre ropes.

    Raises
    ------
    ModelError
        Such a load case fails with the azimuths of a locked rotor that extremes require.
    """
    if not loads.has_design_cases:
        return loads
    sections = section_channels(loads.model, design.maxima).values()
    in_sections = [name for channels in sections for name in channels]
    listed = (extreme for name in in_sections for _, _, extreme in listed_extremes(design, name))
    needed = [extreme.case for extreme in listed if extreme.case not in loads.contemporaneous]
    if loads.moorings:
        of_moorings = (name for name in design.maxima if name == OFFSET or is_tension([name]))
        governing = (design.maxima[name].case for name in of_moorings)
        needed += [c for c in governing if not loads.moorings[loads.cases.index(c)].extremes]

    cases = [case for case in dict.fromkeys(needed) if not case.safety]
    rows = solve_rows(loads.model, list(map(for_extremes, cases)), loads.settings, ropes, work)
    for case, row in zip(cases, rows, strict=True):
        if row.statistics is None:
            raise ModelError(f"the extremes of load case {case.name!r} fail: {row.failure}")
        loads = loads.with_loads_at_extremes(case, row)
    return loads


def missing_design_cases(loads: LoadTable, design: DesignLoads) -> Iterator[Alert]:
    """Warn if fatigue load cases govern because no design load case has their situation."""
    if not loads.has_design_cases:
        return
    stationary = (case for case in loads.cases if case.safety and not case.shutdown)
    covered = {produces_power(case) for case in stationary}
    for operates, missing in (
        (True, "DLC 1.3 and 1.6 (power production) are"),
        (False, "DLC 6.1 (the parked turbine in a storm) is"),
    ):
        governed = {
            name: extreme.case
            for name, extreme in design.governing_extremes.items()
            if not extreme.case.safety and produces_power(extreme.case) == operates
        }
        if governed and operates not in covered:
            yield Alert(
                severity=WARNING,
                code="missing_design_case",
                kind="operating" if operates else "parked",
                message=f"The design extremes of {first_few(governed)} are too low, because"
                f" {missing} missing. Fatigue load cases govern instead, with the safety factor"
                f" {NORMAL:g}.",
                remedy="Add these load cases with a Safety, or use a site.",
                states=tuple(dict.fromkeys(case.name for case in governed.values())),
            )
