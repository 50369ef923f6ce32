"""Folders of input files as people leave them, and the models of their studies."""

import re
import shutil
from pathlib import Path

import fowtio
from fowtio.formats.openfast.edit import set_values, with_paths
from fowtio.formats.openfast.input import read_input
from fowtio.formats.text import read_text


def flat_copy(source: Path, folder: Path) -> Path:
    """Copy an input file and all that it names into one folder, and return the copy."""
    folder.mkdir(parents=True, exist_ok=True)
    target = folder / source.name
    if not source.is_file():  # the stem of WAMIT's files
        for file in source.parent.glob(f"{source.name}.*"):
            shutil.copyfile(file, folder / file.name)
    elif source.suffix in (".bts", ".so", ".dll"):
        shutil.copyfile(source, target)
    elif not target.exists():
        text = with_paths(read_text(source), source.parent, lambda p: flat_copy(p, folder).name)
        target.write_text(text, "utf-8")
    return target


def change(path: Path, **values: object) -> Path:
    """Set those of some inputs that a file has."""
    source = read_input(path)
    known = {name: str(value) for name, value in values.items() if source.has(name)}
    path.write_text(set_values(read_text(path), known), "utf-8")
    return path


def with_load_cases(study: Path, table: str) -> fowtio.Model:
    """Return the model of a study whose load cases are replaced, and which has no references."""
    sections = r"(?ms)^-+ (LOAD CASES|REFERENCES)[^\n]*\n.*?(?=^---|^END|\Z)|^END.*"
    text = re.sub(sections, "", study.read_text("utf-8"))
    study.write_text(f"{text}--- LOAD CASES ---\n{table}\n", "utf-8")
    return fowtio.build(study)
