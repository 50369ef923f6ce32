"""The mean position and loads do not depend on the outputs that linearisation files list."""

import re
import shutil
from dataclasses import replace
from itertools import product

import numpy as np
import pytest

import fowtio
from fowtio.errors import CaseError
from fowtio.study.turbine.lin_files import LinFiles
from fowtio_model.turbine.linearisation.mean_load import AERODYNAMIC_THRUST, SHAFT_THRUST
from fowtio_model.turbine.linearisation.turbine import fixed_frame, mechanical_dofs, output_index
from tests.support import ROOT
from tests.support.models import with_matrices

SCORECARD = ROOT / "validation/scorecard"
THRUST, TOWER = f"{AERODYNAMIC_THRUST}|{SHAFT_THRUST}", r"TwrBs\w+|YawBr[FM]\w+"
TURBINES = ("blade data", "generic rotor", "matrices")
TOLERANCE = 0.03  # required of a study; the drag of the tower is a fifth of the load


def mean_errors(floater, files, folder, omitted, turbine, tower_drag=True):
    """Return the errors of surge, pitch and tower moment against OpenFAST's trim, and the codes."""
    blades = turbine == "blade data"
    study = fowtio.load(SCORECARD / floater / ("files_blades.fowt" if blades else "files.fowt"))
    study = with_matrices(study) if turbine == "matrices" else study
    row = study.linearisations[-1]
    row = replace(row, files=tuple(files or row.files))
    record = fixed_frame(LinFiles(row).records)
    surge_and_pitch = record.state_point[mechanical_dofs(record)[1]][[0, 4]]
    expected = [*surge_and_pitch, 1e3 * record.output_point[output_index(record, "TwrBsMyt")]]

    copies = tuple(folder / file.name for file in row.files)
    for file, copy in zip(row.files, copies, strict=True):
        text = file.read_text()
        for pattern in omitted:
            text, count = re.subn(rf"\b({pattern})\b", lambda match: match[0][::-1], text)
            assert count
        copy.write_text(text)
    if blades and not tower_drag:
        study = replace(study, options=replace(study.options, tower_drag="no"))
    sea = fowtio.SeaState(significant_height=0.1, peak_period=8.0)
    case = fowtio.LoadCase(name="steady", wind_speed=row.wind_speed, turbulence=None, sea=sea)
    study = replace(study, linearisations=(replace(row, files=copies),), cases=(case,))
    results = fowtio.analyse(fowtio.build(study))
    mean = results[0].statistics.select(["PtfmSurge", "PtfmPitch", "TwrBsMyt"]).mean
    return np.abs(mean / expected - 1), {alert.code for alert in results.alerts}


@pytest.mark.ci_cases("matrices")
@pytest.mark.extended
@pytest.mark.parametrize("turbine", TURBINES)
def test_the_drag_of_the_tower_acts_once_without_a_thrust_output(tmp_path, turbine):
    errors, codes = mean_errors("spar_5mw", None, tmp_path, [THRUST], turbine)
    assert errors.max() < TOLERANCE
    assert ("thrust_with_drag" in codes) == (turbine == "matrices")


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("openfast"), reason="OpenFAST is missing")
@pytest.mark.parametrize("tower_drag", [True, False])
@pytest.mark.parametrize(("floater", "speed"), [("spar_5mw", 18.0), ("semi_15mw", 20.0)])
def test_every_accepted_study_has_the_equilibrium_of_openfast(tmp_path, floater, speed, tower_drag):
    deck = SCORECARD / floater / "main.fst"
    made = fowtio.linearise(deck, tmp_path / "made", [speed], overrides={"TwrAero": tower_drag})
    errors = {}
    for omitted, turbine in product([(), (THRUST,), (TOWER,), (THRUST, TOWER)], TURBINES):
        try:
            found, _ = mean_errors(floater, made.files, tmp_path, omitted, turbine, tower_drag)
        except CaseError:
            assert (len(omitted), turbine) == (2, "matrices")
        else:
            errors[THRUST in omitted, TOWER in omitted, turbine] = found.max()
    print(floater, tower_drag, {key: f"{error:.1%}" for key, error in errors.items()})
    assert max(errors.values()) < TOLERANCE


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("openfast"), reason="OpenFAST is missing")
def test_blade_data_give_the_wind_loads_of_files_with_locked_surge(tmp_path):
    deck = SCORECARD / "spar_5mw/main.fst"
    made = fowtio.linearise(deck, tmp_path, [18.0], system="clamped")
    study = fowtio.load(deck.with_name("files_blades.fowt"))
    study = replace(study, cases=(replace(study.cases[-1], turbulence=None),))
    locked = replace(study.linearisations[-1], files=tuple(made.files))
    found, expected = (
        fowtio.analyse(fowtio.build(one))[0].statistics.mean
        for one in (replace(study, linearisations=(locked,)), study)
    )
    assert found == pytest.approx(expected)
