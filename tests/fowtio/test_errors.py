"""The advice for a missing extra works without a clone, and never names fowtio as a package."""

import shlex
import tomllib
from importlib import metadata
from pathlib import Path

import pytest
from packaging.requirements import Requirement

from fowtio.errors import install_hint

PROJECT = tomllib.loads((Path(__file__).parents[2] / "pyproject.toml").read_text(encoding="utf-8"))


@pytest.mark.parametrize("extra", ["bem", "cluster", "control", "design", "fmu"])
def test_the_advice_names_the_packages_of_the_extra(extra):
    advised = shlex.split(install_hint(extra).removeprefix("run pip install "))
    declared = PROJECT["project"]["optional-dependencies"][extra]
    assert {Requirement(text).name for text in advised} == {Requirement(t).name for t in declared}


def test_without_an_installation_the_advice_names_the_list_of_packages(monkeypatch):
    def not_installed(name):
        raise metadata.PackageNotFoundError(name)

    monkeypatch.setattr(metadata, "requires", not_installed)
    assert "pyproject.toml" in install_hint("fmu")
