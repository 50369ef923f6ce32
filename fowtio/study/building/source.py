"""The files and the study from which a model was built."""

from __future__ import annotations

from dataclasses import dataclass, field
from pathlib import Path

import numpy as np

from fowtio.alerts import Alert
from fowtio.analysis.farm.model import Farm
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.formats.deck.coverage.entries import Entry
from fowtio.formats.deck.deck import Deck
from fowtio.formats.deck.hydrodyn import HydroDyn
from fowtio.formats.deck.modules import Modules
from fowtio.formats.file_log import FileLog
from fowtio.study.operability import why_no_operation
from fowtio.study.study_file import Study
from fowtio.study.turbine.choice import TurbineOrigin
from fowtio.study.turbine.linearised.system import LinearisedSystem
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.rigid_body import RigidBody, joined
from fowtio_model.hydro.strip.members import Members


@dataclass(frozen=True, eq=False, kw_only=True)
class Source:
    """Provenance of a model, for reports and checks of the files. No result depends on it.

    Attributes
    ----------
    deck : Deck or None
        None for a study of single files.
    modules : Modules or None
        Those of the deck or of the single files; None for a floater that has no files.
    members : Members
        From which the drag elements were computed.
    original : Model
        The model as it was read.
    load_cases : tuple of LoadCase
        Those of the study or, if it has none, the sea and wind of the deck.
    turbine_origin : TurbineOrigin or None
        Which model the turbine is, and what the linearisation files gave it.
    linearised : tuple of LinearisedSystem
        What the linearisation files contain, in ascending order of wind speed.
    notes : tuple of str or Alert
        Assumptions that were made when the files were read.
    inputs : tuple of Entry
        The state of every input of the deck and of the mooring file.
    log : FileLog
        The study and the files that the readers opened, with their checksums.
    """

    study: Study
    deck: Deck | None
    modules: Modules | None = None
    members: Members
    original: Model
    load_cases: tuple[LoadCase, ...]
    turbine_origin: TurbineOrigin | None = None
    linearised: tuple[LinearisedSystem, ...] = ()
    notes: tuple[str | Alert, ...] = ()
    inputs: tuple[Entry, ...] = ()
    log: FileLog = field(default_factory=FileLog)

    __repr__ = brief_repr

    @property
    def study_cases(self) -> tuple[LoadCase, ...]:
        """The `load_cases` if the study gives them; empty if it has none."""
        return self.load_cases if self.study.cases else ()

    @property
    def obstacles(self) -> str:
        """Why the deck cannot operate in wind; empty if it can, or the study gives the turbine."""
        operates = self.original.controller is not None or self.original.wind_speeds
        return "" if operates or self.deck is None else why_no_operation(self.deck)

    @property
    def excitation_error(self) -> str:
        """Which input names the coefficients, for a model without wave excitation."""
        return why_no_excitation(self.study, self.hydrodyn)

    @property
    def mooring_path(self) -> Path | None:
        """The mooring file of the study, or else that of the deck."""
        return self.study.parts.mooring or (self.deck.mooring_path if self.deck else None)

    @property
    def tower_base_tube(self) -> np.ndarray | None:
        """Diameter and wall at the tower base [m], if the study gives them."""
        return self.study.parts.tower_tube

    @property
    def ballast_stiffness(self) -> np.ndarray | float:
        """The restoring moment of the ballast that AddCLin of an old HydroDyn file includes."""
        hydrodyn = self.hydrodyn if self.study.parts.stiffness is None else None
        stiffness = hydrodyn.ballast_stiffness if hydrodyn else None
        return 0.0 if stiffness is None else stiffness

    @property
    def hydrodyn_mass(self) -> RigidBody | None:
        """The ballast and the marine growth that HydroDyn adds to ElastoDyn's platform."""
        if self.modules is None or not (self.modules.elastodyn and self.modules.hydrodyn_masses):
            return None
        return joined(self.modules.hydrodyn_masses)

    @property
    def body_points(self) -> list[np.ndarray]:
        """The reference points (3,) of HydroDyn's potential-flow bodies, or else the origin [m]."""
        bodies = self.hydrodyn.bodies if self.hydrodyn else ()
        return [np.asarray(body.position, float) for body in bodies] or [np.zeros(3)]

    def stated_body(self, part: str) -> RigidBody | None:
        """Return platform or nacelle as ElastoDyn states it, if the model adds masses to it."""
        if self.modules is None or (elastodyn := self.modules.elastodyn) is None:
            return None
        bodies = {"nacelle": elastodyn.nacelle_alone}
        if self.study.parts.platform_mass is None:  # that of a study includes all ballast
            bodies["platform"] = elastodyn.own_structure.platform
        body = bodies.get(part)
        return body if body and body.mass != getattr(elastodyn.structure, part).mass else None

    @property
    def has_subdyn(self) -> bool:
        """Whether SubDyn gives a hull."""
        return bool(self.modules and self.modules.hull)

    @property
    def hydrodyn(self) -> HydroDyn | None:
        """HydroDyn's file, whether the deck or the study names it."""
        return self.modules.hydrodyn if self.modules else None


@dataclass(frozen=True, eq=False, kw_only=True)
class FarmSource:
    """Provenance of a farm, as `Source` is of a model; `inputs` are those of its moorings."""

    study: Study
    load_cases: tuple[LoadCase, ...]
    linearised: tuple[LinearisedSystem, ...] = ()
    notes: tuple[str | Alert, ...] = ()
    inputs: tuple[Entry, ...] = ()
    log: FileLog = field(default_factory=FileLog)

    __repr__ = brief_repr


def why_no_excitation(study: Study, hydrodyn: HydroDyn | None) -> str:
    """Return the input and the file that lack the wave excitation, with a remedy."""
    if study.hydro is not None:
        return f"HydroFile {study.hydro} in {study.path} has none; is its .3 file missing?"
    error = hydrodyn.missing_file(".3", ".2") if hydrodyn else None
    return str(error or "is the .3 file missing?")


def source_of(model: Model) -> Source | None:
    """Return the files of a model, of which the analysis knows only a part; None without any."""
    return model.source if isinstance(model.source, Source) else None


def source_of_farm(farm: Farm) -> FarmSource | None:
    """Return the files of a farm, as `source_of` does those of a model."""
    return farm.source if isinstance(farm.source, FarmSource) else None
