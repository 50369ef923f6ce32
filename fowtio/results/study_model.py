"""The public `build`, whose model keeps the attributes that version 0.3 documented."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import fields, replace
from functools import cached_property
from pathlib import Path
from typing import Any

from fowtio.analysis.assembly import Assembly, as_assembly, cases_at_speeds
from fowtio.analysis.build import build as read_model
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.checks import assembly_alerts
from fowtio.errors import require_type
from fowtio.progress import entry_point
from fowtio.study.case import Study, load


class StudyModel(Model):
    """A `Model` with read-only views of its study. They are no part of its value."""

    @cached_property
    def _assembly(self) -> Assembly:
        return as_assembly(self)

    case = property(lambda self: self.source.study)
    deck = property(lambda self: self.source.deck)
    states = property(lambda self: self.source.load_cases)
    points = property(lambda self: self._assembly.points)
    at = property(lambda self: self._assembly.at)
    at_state = property(lambda self: self._assembly.point_of)
    alerts = property(lambda self: assembly_alerts(self._assembly))


@entry_point
def build(
    case: Study | str | Path,
    *,
    states: Sequence[LoadCase] | None = None,
    speeds: Sequence[float] | None = None,
    controlled: bool = True,
) -> StudyModel:
    """Read all files that a study names and return its floating turbine as a `Model`.

    Parameters
    ----------
    case : Study, str or Path
        A study, or its file (.fowt, .fst).
    states, speeds : optional
        Load cases, or wind speeds [m/s], in place of the study's as the default of `analyse`.
    controlled : bool
        False omits the controller of the deck.

    Raises
    ------
    FormatError
        A file cannot be read.
    ModelError, CheckError
        The files describe a turbine that is physically impossible.

    Examples
    --------
    >>> model = fowtio.build(fowtio.load("my_study/oc4.fowt"))
    """
    require_type("case", case, Study | str | Path, "a study or its file; analyse takes a Model")
    case = case if isinstance(case, Study) else load(case)
    model = read_model(case if states is None else replace(case, states=tuple(states)))
    values: dict[str, Any] = {field.name: getattr(model, field.name) for field in fields(model)}
    if speeds is not None and (source := model.source):
        values["source"] = replace(source, load_cases=cases_at_speeds(source.load_cases, speeds))
    if model.closed_loop and not controlled:
        open_loop = tuple(turbine for turbine in model.turbines if not turbine.uses_controller)
        values |= {"controller": None, "turbines": open_loop}
    return StudyModel(**values)
