"""Linearisations of one floater give one answer, whichever platform motions were locked."""

import shutil
from dataclasses import replace
from functools import cache
from pathlib import Path

import numpy as np
import pytest

import fowtio
from fowtio.resources import case_folder
from fowtio_model.turbine.linearisation.separation import Separation
from tests.support.locked_linearisations import (
    FLOATERS,
    LOCKED,
    copy_deck,
    edit,
    linearise,
    stored_linearisation,
)

pytestmark = pytest.mark.extended

OC4 = """"hydro/oc4" HydroFile
13917 HydroVolume
200 WtrDpth
1.3473e7 PtfmMass
"0 0 -13.46" PtfmCM
"6.827e9 6.827e9 1.226e10" PtfmIner
"4e5 4e5 4e6 4e10 4e10 4e9" AddBQuad
"""
SPAR = """"hydro/oc3" HydroFile
8029.209 HydroVolume
320 WtrDpth
7466330 PtfmMass
"0 0 -89.9155" PtfmCM
"4.22923e9 4.22923e9 1.6423e8" PtfmIner
"0 0 0 0 0 98.34e6" AddCLin
"1e5 1e5 1.3e5 0 0 1.3e7" AddBLin
"""
STUDY = """--- FOWTIO STUDY FILE ---
Equivalent linearisations
{floater}"MAP.dat" MooringFile
"ElastoDyn.dat" EDFile
matrices TurbineModel
--- LINEARISATIONS ---
WindSpeed LinFiles
0 "main.1.lin"
--- LOAD CASES ---
Name WindSpeed Turbulence Hs Tp WaveDir
sea 0 none 3 8 30
"""
MODES = ("surge", "sway", "heave", "roll", "pitch", "yaw", "tower_fa1", "tower_ss1")
CHANNELS = ("PtfmSurge", "PtfmSway", "PtfmHeave", "PtfmRoll", "PtfmPitch", "TwrBsMxt", "TwrBsMyt")


def write_study(folder: Path, floater: str) -> Path:
    path = folder / "study.fowt"
    path.write_text(STUDY.format(floater=OC4 if floater == "oc4" else SPAR), encoding="utf-8")
    return path


@pytest.fixture(scope="module")
def study(tmp_path_factory):
    """Return a maker of the study of a floater that was linearised with some motions locked."""

    @cache
    def make(floater: str, locked: str) -> Path:
        folder = tmp_path_factory.mktemp("linearised")
        copy_deck(folder, floater, locked)
        (folder / "main.1.lin").write_bytes(stored_linearisation(floater, locked))
        return write_study(folder, floater)

    return make


@cache
def figures(path: Path) -> tuple[dict[str, float], dict[str, float], float]:
    """Return the natural frequencies, the σ of some channels, and the mean tower-base moment."""
    results = fowtio.run_study(path)
    assert [alert.message for alert in results.alerts if alert.code == "linearisation"] == []
    modes, statistics = results.points[0].modes, results["sea"].statistics
    frequencies = {name: modes.frequency[modes.names.index(name)] for name in MODES}
    stds = {name: statistics[name].std for name in CHANNELS}
    return frequencies, stds, statistics["TwrBsMyt"].mean


@pytest.mark.parametrize("locked", LOCKED)
@pytest.mark.parametrize("floater", FLOATERS)
def test_locked_motions_change_no_result(study, floater, locked):
    """The tolerances allow for OpenFAST's finite differences in single precision."""
    frequencies, stds, moment = figures(study(floater, locked))
    of_free_platform = figures(study(floater, ""))
    assert frequencies == pytest.approx(of_free_platform[0], rel=0.01)
    assert stds == pytest.approx(of_free_platform[1], rel=0.03)
    assert moment == pytest.approx(of_free_platform[2], rel=0.03)


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("openfast"), reason="OpenFAST is missing")
@pytest.mark.parametrize("floater", FLOATERS)
def test_the_stored_files_are_still_those_of_openfast(study, floater, tmp_path):
    """If this fails, renew them. The tolerance is that of one load case solved in two ways."""
    linearise(copy_deck(tmp_path, floater, "P"))
    renewed, stored = figures(write_study(tmp_path, floater)), figures(study(floater, "P"))
    assert list(renewed) == [pytest.approx(values, rel=2e-3) for values in stored]


def test_without_elastodyn_the_locked_motions_are_asked_for(study):
    given = fowtio.load(study("oc4", "Sg"))
    with pytest.raises(fowtio.FowtioError, match="EDFile is missing"):
        fowtio.build(replace(given, parts=replace(given.parts, elastodyn=None)))


def test_a_wrong_separation_is_found_by_the_eigenvalues(study, monkeypatch):
    right = Separation.stiffness.func
    monkeypatch.setattr(Separation, "stiffness", property(lambda self: 1.2 * right(self)))
    alerts = fowtio.run_study(study("oc4", "")).alerts
    assert any(a.severity == "warning" and "eigenvalue" in a.message for a in alerts)


def test_subdyns_states_give_the_tower_its_frequency(tmp_path):
    """The reference is the file's own state matrix. Its hull has the added mass of strip theory,
    and that of the study has potential flow, which 2 % allow for.
    """
    shutil.copytree(case_folder("oc4_elastic") / "input", tmp_path, dirs_exist_ok=True)
    shutil.copytree(case_folder("oc4_deepcwind") / "input" / "hydro", tmp_path / "hydro")
    shutil.copy(case_folder("oc4_elastic") / "reference" / "parked.1.lin", tmp_path / "main.1.lin")
    eigenvalues = np.linalg.eigvals(fowtio.read(tmp_path / "main.1.lin").A)
    side_side, fore_aft = np.sort(np.abs(eigenvalues[eigenvalues.imag > 1.0]))[:2]

    def frequencies(options: str) -> dict[str, float]:
        (tmp_path / "study.fowt").write_text(STUDY.format(floater=OC4 + options), encoding="utf-8")
        results = fowtio.run_study(tmp_path / "study.fowt")
        assert not any(
            a.severity == "warning" and "eigenvalue" in a.message for a in results.alerts
        )
        modes = results.points[0].modes
        return dict(zip(modes.names, modes.frequency, strict=True))

    elastic = frequencies("")
    assert elastic["tower_fa1"] == pytest.approx(fore_aft, rel=0.02)
    assert elastic["tower_ss1"] == pytest.approx(side_side, rel=0.02)
    assert frequencies("0 HullModes\n")["tower_fa1"] > 1.1 * fore_aft


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("openfast"), reason="OpenFAST is missing")
@pytest.mark.parametrize(
    ("locked", "start"), [("P", {"PtfmPitch": 3}), ("", {"PtfmPitch": 5, "TTDspFA": 0.4})]
)
def test_the_state_of_the_linearisation_changes_no_result(study, locked, start, tmp_path):
    """The tolerances are those of locked motions."""
    deck = copy_deck(tmp_path, "spar", locked)
    edit(tmp_path / "ElastoDyn.dat", **start)
    linearise(deck)
    frequencies, stds, _ = figures(write_study(tmp_path, "spar"))
    at_rest = figures(study("spar", ""))
    assert frequencies == pytest.approx(at_rest[0], rel=0.01)
    assert stds == pytest.approx(at_rest[1], rel=0.03)
