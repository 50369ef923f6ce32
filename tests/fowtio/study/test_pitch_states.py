"""Linearisations with OpenFAST 5's pitch states, against those of the same deck without them."""

import json
import shutil
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.study.from_files import write_files_study
from tests.support import ROOT
from tests.support.folders import flat_copy, with_load_cases

pytestmark = pytest.mark.extended
ACTUATOR = {"PBrIner": 200, "BlPIner": 28_600, "PitSpr": 7.4e7, "PitDamp": 2.0e6}  # 8 Hz


@pytest.fixture
def stored(tmp_path):
    """The bundled floater at 18 m/s with rigid blades and the `ACTUATOR`, by OpenFAST 5.0."""
    shutil.unpack_archive(ROOT / "tests/support/data/pitch_states.tar.xz", tmp_path / "stored")
    return tmp_path / "stored"


def closed_loop(folder):
    study, _ = write_files_study(folder, folder)
    model = with_load_cases(study, "Name WindSpeed Turbulence Hs Tp\nc 18 B 3 9")
    assert model.source.study.linearisations
    return model


def assert_same_statistics(found, expected, tolerance):
    found, expected = (fowtio.analyse(model)["c"].statistics for model in (found, expected))
    for name in ("RotSpeed", "BldPitch1", "PtfmPitch", "TwrBsMyt"):
        assert found[name].std == pytest.approx(expected[name].std, rel=tolerance), name


def test_mbc_transforms_the_pitch_states(stored, cli, tmp_path):
    (point,) = json.loads(cli("mbc", stored, "--json", "-o", tmp_path).out)["operating_points"]
    hertz = {mode["name"]: mode["frequency_hz"] for mode in point["modes"]}
    assert hertz["tower_fa1"] == pytest.approx(0.4322, rel=0.001)  # OpenFAST with PitchDOF False


def test_the_closed_loop_has_the_pitch_derivatives_and_the_actuator(stored, oc4_folder):
    deck = flat_copy(oc4_folder / "input/operating.fst", stored)
    model = closed_loop(stored)
    of_deck = fowtio.build(replace(fowtio.load(deck), dofs=model.dofs, cases=model.cases))
    assert_same_statistics(model, of_deck, 0.05)  # the limit between linearisations and their deck

    added = [m.controller.pitch.actuator.numerator for m in (model, of_deck)]
    expected = np.array([ACTUATOR["PitDamp"], ACTUATOR["PitSpr"]]) / 28_800
    assert np.polydiv(*added)[0] == pytest.approx(expected, rel=0.001)  # the air adds a little


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("openfast"), reason="OpenFAST is not installed")
def test_a_stiff_actuator_leaves_flexible_blades_unchanged(oc4_folder, tmp_path):
    settings = {f"{name}({k})": value for name, value in ACTUATOR.items() for k in (1, 2, 3)}
    models = []
    for has_states in (True, False):
        deck = flat_copy(oc4_folder / "input/operating.fst", tmp_path / str(has_states))
        overrides = settings | {"PitchDOF": has_states, "DT": 0.005}
        fowtio.linearise(deck, deck.parent / "lin", [18.0], overrides=overrides)
        models.append(closed_loop(deck.parent))
    assert_same_statistics(*models, 0.02)  # it allows for two trims
