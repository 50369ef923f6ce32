"""`fowtio init --files` writes a study that runs. The bundled decks give the right values."""

import re
import shutil

import numpy as np
import pytest

import fowtio
from fowtio.errors import FowtioError
from fowtio.resources import case_folder
from fowtio.study.from_files import write_files_study
from tests.support.models import shared_model

OC4, SPAR = case_folder("oc4_deepcwind"), case_folder("oc3_spar")
MODULES = ("MAP", "ElastoDyn", "ElastoDyn_Tower", "ElastoDyn_Blade", "HydroDyn", "SeaState")


def folder_of(tmp_path, case, *patterns, modules=MODULES):
    folder = tmp_path / "files"
    folder.mkdir()
    for pattern in (*(f"input/{name}.dat" for name in modules), "input/hydro/*", *patterns):
        for file in case.glob(pattern):
            shutil.copy(file, folder)
    return folder


@pytest.mark.extended
def test_the_files_of_oc4_give_its_floater(tmp_path):
    folder = folder_of(tmp_path, OC4, "linearisation/turbine/parked/*.lin")
    path, _ = write_files_study(folder, tmp_path)
    model, deck = fowtio.build(path), shared_model(OC4 / "input/oc4.fst")
    # No file states the depth. 0.5 m of it changes the tensions by 1 %.
    assert model.depth == pytest.approx(200, abs=0.5)
    assert model.platform.inertia == pytest.approx(deck.platform.inertia)
    assert model.drag.factor == pytest.approx(deck.drag.factor)
    assert re.search(r"PtfmMass .*; from ElastoDyn.dat", path.read_text())


@pytest.mark.extended
def test_a_depth_that_the_balance_contradicts_is_asked_for(tmp_path):
    folder = folder_of(tmp_path, OC4, "linearisation/turbine/parked/*.lin")
    elastodyn = folder / "ElastoDyn.dat"
    elastodyn.write_text(re.sub(r"\S+(?= +PtfmMass )", "1.3e7", elastodyn.read_text()))
    path, _ = write_files_study(folder, tmp_path)
    assert re.findall(r"UNKNOWN +(\w+)", path.read_text()) == ["WtrDpth"]


def test_two_floaters_are_not_mixed(tmp_path):
    folder = folder_of(tmp_path, OC4)
    shutil.copy(SPAR / "input/HydroDyn.dat", folder / "spar.dat")
    with pytest.raises(FowtioError, match="one floater"):
        write_files_study(folder, tmp_path)
    assert not (tmp_path / "study.fowt").exists()


def test_the_platform_follows_from_a_linearisation(tmp_path):
    folder = folder_of(tmp_path, OC4, "linearisation/parked/main.1.lin", modules=["MAP"])
    text = write_files_study(folder, tmp_path)[0].read_text()

    def value(name):
        return np.array(re.search(rf'(?m)^"?([^"\n]*?)"? +{name} ', text)[1].split(), float)

    assert value("PtfmMass") == pytest.approx(1.3473e7, rel=1e-4)
    assert value("PtfmCM") == pytest.approx([0, 0, -13.46], abs=0.02)
    # The file lacks the outputs that give the turbine's inertia in roll and yaw.
    assert value("PtfmIner") == pytest.approx([6.827e9, 6.827e9, 1.226e10], rel=0.005)


@pytest.mark.extended
@pytest.mark.parametrize(
    ("case", "patterns"),
    [
        (OC4, ["linearisation/turbine/parked/*.lin", "reference/wn7_s[12].outb"]),
        (SPAR, ["fast7/without_water/*.lin", "reference/decay_pitch.outb"]),
    ],
    ids=["oc4", "spar"],
)
@pytest.mark.ci_cases("spar")
def test_a_folder_becomes_a_passed_validation(tmp_path, cli, case, patterns):
    assert cli("init", tmp_path, "--files", folder_of(tmp_path, case, *patterns)).code == 0
    found = cli("validate", tmp_path / "study.fowt", "-o", tmp_path / "out", "--no-figures")
    assert found.code == 0
    assert "Validation: pass" in found.out
