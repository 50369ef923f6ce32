"""The designs of an optimisation study: from dimensions to a `Design`, and to a study on disk."""

from __future__ import annotations

import hashlib
from abc import ABC, abstractmethod
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, ClassVar

import numpy as np

from fowtio import __version__
from fowtio.analysis.load_case import LoadCase
from fowtio.atomic import atomic_folder, safe_name, write_file
from fowtio.design.bem.sources import HEADINGS
from fowtio.design.floater.deck_writer import write_study
from fowtio.design.floater.from_hull import APPROXIMATE
from fowtio.design.floater.model import HULL_OPTIONS
from fowtio.design.floater.turbine import Turbine, read_turbine
from fowtio.design.optimisation.criteria import SearchBasis
from fowtio.design.optimisation.design import Design, Foundation, fatigue_settings
from fowtio.design.optimisation.file import SEARCH_SETTINGS, OptimisationStudy
from fowtio.errors import ModelError
from fowtio.study.load_cases import load_case_row
from fowtio.study.study_file import Options
from fowtio_model.dynamics.excitation import wave_headings
from fowtio_model.dynamics.settings import Settings
from fowtio_model.reuse import cached_property
from fowtio_model.sizing.hull import Hull
from fowtio_model.sizing.quantities import Constraint
from fowtio_model.sizing.space import DesignSpace, DesignVariable
from fowtio_model.values import fingerprint


@dataclass(frozen=True, kw_only=True)
class SearchEffort:
    """How many designs a search evaluates, and in which portions.

    Attributes
    ----------
    chunk : int
        Designs in one task. It is constant, so results do not depend on the number of processes.
    changed : int
        Variables in which a neighbour of the local search differs.
    steps : int
        Grid steps of the sensitivity study to either side of the optimum.
    keeps_sensitivity : bool
        Whether the designs of the sensitivity study are kept in the history.
    starts_at_reference : bool
        Whether the search starts from the reference design.
    """

    chunk: int
    changed: int
    steps: int
    keeps_sensitivity: bool
    starts_at_reference: bool


@dataclass(frozen=True, eq=False)
class DesignModel(ABC):
    """Makes the designs of a study; see `designs_of`. It can be sent to other processes.

    A subclass says how dimensions become a `Foundation`. From there on, all designs are the same.

    Attributes
    ----------
    effort : SearchEffort
        Suits the time that one design takes.
    """

    effort: ClassVar[SearchEffort]
    study: OptimisationStudy

    def __post_init__(self) -> None:
        try:
            fatigue_settings(self.study)
        except ModelError as error:
            raise ModelError(f"{self.study.path}: {error}") from None

    @property
    @abstractmethod
    def names(self) -> tuple[str, ...]:
        """The d dimensions of a design."""

    @property
    @abstractmethod
    def settings(self) -> Settings:
        """Numerical settings of every analysis."""

    @cached_property
    def options(self) -> Options:
        """Physical options of every analysis, and of the exported studies."""
        return replace(HULL_OPTIONS, **self._chosen_options)

    @cached_property
    def turbine(self) -> Turbine:
        """The turbine of the study, before it stands on a hull."""
        return read_turbine(self.study.turbine)

    @cached_property
    def basis(self) -> SearchBasis:
        """The load cases in which the search judges designs."""
        return SearchBasis(cases=tuple(self.study.named_cases.values()), is_complete=True)

    @property
    def constraints(self) -> tuple[Constraint, ...]:
        """Those that hold beside the constraints of the optimisation file."""
        return ()

    def parts_of(self, constraint: Constraint) -> tuple[Constraint, ...]:
        """Return constraints with smooth slopes that all hold exactly if a given one holds."""
        return (constraint,)

    @cached_property
    def digest(self) -> str:
        """Digest of everything on which the quantities of a design depend."""
        study = self.study
        inputs = fingerprint(
            __version__,
            self._hull_inputs(),
            (self.turbine.structure, self.options, self.settings, fatigue_settings(study)),
            # Line numbers, and the path, title and designs of the cost file, change no result.
            [replace(case, line=0) for case in study.named_cases.values()],
            replace(study.cost, path=Path(), title="", designs=()),
            (self.names, study.cost_case, study.reference),
        )
        return hashlib.sha256(repr(inputs).encode()).hexdigest()[:16]

    def design(self, dimensions: np.ndarray) -> Design:
        """Return the design of dimensions (d,); raise FowtioError if it cannot be built."""
        return self._design(dimensions, self._foundation(dimensions, self._headings))

    def reference(self) -> Design:
        """Return the design with which the optima are compared."""
        return self._design(*self._reference)

    def space(self, name: str) -> DesignSpace:
        """Return a space of the study. Dimensions that it does not vary follow the reference."""
        variables = self.study.spaces[name]
        return DesignSpace(variables=variables, fixed=self._fixed(variables), names=self.names)

    def export(self, name: str, dimensions: np.ndarray, folder: Path) -> Path:
        """Write a design as hull file, deck and study with the load cases; return the study."""
        name = safe_name(name)
        # The deck has wave headings every 30°, and those of the load cases.
        foundation = self._foundation(dimensions, np.union1d(HEADINGS[::3], self._headings))
        hull = foundation.floater.hull
        has_bem = foundation.proposal and foundation.proposal.source
        title = f"the design {name!r}, found by fowtio optimise" + (
            "" if has_bem else f" {APPROXIMATE}"
        )
        # The decks of the thesis have MAP++ in any case; the study file selects line dynamics.
        model = foundation.model(self.options if foundation.proposal else HULL_OPTIONS)
        study = f"{name}.fowt"
        with atomic_folder(folder) as temporary:
            values = self._study_values(temporary)
            if anchors := foundation.anchors(self.study):
                values["anchors"] = anchors
            write_study(
                model,
                hull,
                self.turbine,
                temporary / study,
                title=title,
                hull_text=self._hull_text(dimensions, hull, title),
                values=values,
                sections=foundation.sections,
                # Without a site, the load cases of this study give the verdict.
                white_noise=self.study.hull is None or self.study.site is not None,
            )
        return folder / study

    @abstractmethod
    def _foundation(self, dimensions: np.ndarray, headings: np.ndarray) -> Foundation:
        """Return the floater of dimensions (d,), for waves of these headings [rad]."""

    @property
    @abstractmethod
    def _reference(self) -> tuple[np.ndarray, Foundation]:
        """Dimensions (d,) and floater of the reference design."""

    @abstractmethod
    def _hull_inputs(self) -> tuple:
        """Return the inputs of `_foundation` that are not part of the study, for the `digest`."""

    @abstractmethod
    def _hull_text(self, dimensions: np.ndarray, hull: Hull, title: str) -> str:
        """Return the hull file of a design."""

    def _named(self, dimensions: np.ndarray) -> dict[str, float]:
        return dict(zip(self.names, map(float, dimensions), strict=True))

    def _fixed(self, variables: Sequence[DesignVariable]) -> dict[str, float]:
        """Return the dimensions of the reference that are not among the variables."""
        varied = {variable.name for variable in variables}
        reference = self._named(self._reference[0])
        return {name: value for name, value in reference.items() if name not in varied}

    def _design(self, dimensions: np.ndarray, foundation: Foundation) -> Design:
        return Design(
            study=self.study,
            dimensions=self._named(dimensions),
            foundation=foundation,
            turbine=self.turbine,
            options=self.options,
            settings=self.settings,
            basis=self.basis,
        )

    @cached_property
    def _headings(self) -> np.ndarray:
        """The wave headings of all load cases [rad], so that none is interpolated."""
        headings = np.array([h for case in self.study.cases for h in wave_headings(case.seas)])
        return np.radians(
            np.union1d(np.angle(np.exp(1j * headings), deg=True).round(3), [-180, 180])
        )

    @property
    def _chosen_options(self) -> dict[str, Any]:
        """The fields of `Options` that the optimisation file sets."""
        return {
            **self.study.options,
            "drag_model": self.study.drag_model,
            "line_dynamics": "dynamic" if self.study.line_dynamics else "deck",
        }

    def _study_values(self, folder: Path) -> dict[str, Any]:
        """Return the values of an exported study file, and write the files that they name."""
        cases = list(self.study.named_cases.values())
        values = {
            **self._chosen_options,
            **{value.key: getattr(self.study.settings, value.key) for value in SEARCH_SETTINGS},
            **self.study.limits.given_limits,
            **self.study.design_basis,
            "cases": _rows(cases, folder),
        }
        if values["duration"] == Settings.duration:  # a site may then give that of its sea states
            del values["duration"]
        if bands := [
            sea.band for case in cases for sea in case.seas if sea.band and not sea.regular
        ]:
            values["noise_low"], values["noise_high"] = bands[0]
        return values


def _rows(cases: Sequence[LoadCase], folder: Path) -> list[dict[str, Any]]:
    """Return the rows of a study file, one per sea, and write tabulated spectra beside it."""
    rows: list[dict[str, Any]] = []
    for case in cases:
        for k, sea in enumerate(case.seas):
            row = load_case_row(replace(case, sea=sea)) | ({"name": f"+{case.name}"} if k else {})
            if sea.omega is not None and sea.spectrum is not None:
                row["spectrum"] = f"input/spectrum{len(rows) + 1}.txt"
                # The file is in Hz and m²/Hz.
                pairs = zip(sea.omega / (2 * np.pi), 2 * np.pi * sea.spectrum, strict=True)
                write_file(folder / row["spectrum"], "".join(f"{f} {s}\n" for f, s in pairs))
            rows.append(row | {"hours": case.hours, "safety": case.safety})
    return rows
