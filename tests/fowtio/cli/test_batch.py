"""Several studies in one command."""

from __future__ import annotations

import json

import pytest


@pytest.mark.extended
def test_one_bad_study_does_not_stop_the_others(cli, trial, tmp_path):
    first = trial()
    second = first.with_name("second.fowt")
    second.write_text(first.read_text().replace("2.0  ", "3.0  ", 1))
    (first.parent / "input" / "broken.fst").write_text("nothing\n")
    broken = first.with_name("broken.fowt")
    broken.write_text(first.read_text().replace("oc4.fst", "broken.fst"))
    arguments = ["run", first, broken, second, "--no-figures", "-o", tmp_path / "out"]
    found = cli(*arguments, "--json")
    assert found.code == 1
    assert "broken.fst" in found.err
    studies = json.loads(found.out)["studies"]
    assert list(studies) == ["trial", "second"]
    heave = [s["statistics"]["PtfmHeave"]["std"] for s in studies.values()]
    assert heave[1] > heave[0]  # the higher sea
    assert {p.name for p in (tmp_path / "out").iterdir()} == {"trial", "second"}


def test_errors_of_all_study_files_come_first(cli, tmp_path):
    for name in "ab":
        (tmp_path / f"{name}.fowt").write_text("nothing\n")
    found = cli("run", tmp_path / "a.fowt", tmp_path / "b.fowt")
    assert found.code == 1
    assert "a.fowt" in found.err
    assert "b.fowt" in found.err
