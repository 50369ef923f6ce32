"""Where the turbine's matrices have no wind shear or yaw error, every command says so."""

import json
from dataclasses import replace

import pytest

from fowtio.report.serialise import plain
from fowtio.report.terminal import print_document
from fowtio.validation.report import validation_document
from fowtio.validation.study import StudyValidation

pytestmark = pytest.mark.extended


def add_column(study, name, unit, value):
    lines = study.read_text().split("\n")
    start = next(k for k, line in enumerate(lines) if line.startswith("Name "))  # of the load cases
    end = next(k for k in range(start, len(lines)) if lines[k].startswith("---"))
    for k, cell in enumerate([name, unit, *[value] * (end - start - 2)], start):
        lines[k] += f"  {cell}"
    study.write_text("\n".join(lines))


@pytest.mark.parametrize("command", ["simulate --duration 100", "fmu --inputs wind"])
def test_shear_is_reported(cli, trial, oc4_folder, tmp_path, command):
    files = oc4_folder / "linearisation/turbine/U11"
    row = f'11.0 "{files}/m.*.lin" "{files}/turbine.fst" auto'
    add_column(study := trial(rows=[row], wind=11.0), "Shear", "(-)", 0.2)
    result = cli(*command.split(), study, "-o", tmp_path / "out", "--json")
    assert result.code == 0, result.err
    assert "inflow" in [alert["code"] for alert in json.loads(result.out)["alerts"]]


@pytest.mark.parametrize("compared", ["operating", "storm"])
def test_validate_warns_about_the_compared_load_cases(oc4, oc4_validation, capsys, compared):
    states = [replace(s, yaw_error=0.3) if s.wind_speed else s for s in oc4.cases]
    model = oc4.with_cases(states)
    study = StudyValidation(
        operating_points=model, comparisons=(replace(oc4_validation, case=compared),)
    )
    print_document(validation_document(study))
    for text in (capsys.readouterr().out, str(plain(validation_document(study))["alerts"])):
        assert ("yaw error" in text) == (compared == "operating")


@pytest.mark.parametrize("column", [("YawError", "(deg)", 20), ("Shear", "(-)", 0.2)])
def test_optimise_refuses_it(cli, small_study, tmp_path, column):
    add_column(small_study, *column)
    result = cli("optimise", small_study, "-o", tmp_path / "out")
    assert result.code == 1
    assert "neither Shear nor" in result.err
