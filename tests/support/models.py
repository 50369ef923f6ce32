"""The models of the bundled studies and decks, which a process builds only once."""

from dataclasses import replace
from functools import cache
from pathlib import Path

import fowtio
from fowtio_model.reuse import read_only
from tests.support import ROOT


@cache
def shared_model(path: Path) -> fowtio.Model:
    """Return the model of a bundled file. A test that patches the code must build its own."""
    assert path.is_relative_to(ROOT / "validation"), f"{path} could change between two tests."
    return read_only(fowtio.build(path))


def with_matrices(study: fowtio.Study) -> fowtio.Study:
    """Return a study whose operating turbine has the matrices of its linearisations."""
    return replace(study, options=replace(study.options, turbine_model="matrices"))
