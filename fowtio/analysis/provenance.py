"""What the analysis knows of the study behind a model or a farm, without importing its readers."""

from __future__ import annotations

from pathlib import Path
from typing import Protocol

from fowtio.analysis.load_case import LoadCase
from fowtio_model.dynamics.settings import Settings


class StudyHeader(Protocol):
    """The parts of a study that name it and set its defaults."""

    @property
    def title(self) -> str:
        """Its description."""

    @property
    def path(self) -> Path:
        """Its file."""

    @property
    def deck(self) -> Path | None:
        """The primary file of its deck."""

    @property
    def settings(self) -> Settings:
        """Its numerical settings."""


class StudyProvenance(Protocol):
    """The study from which a model or a farm was built."""

    @property
    def study(self) -> StudyHeader:
        """The study itself."""

    @property
    def load_cases(self) -> tuple[LoadCase, ...]:
        """Those of the study or, if it has none, the sea and wind of the deck."""
