"""Values and channels under the names of OpenFAST's files."""

import numpy as np
import pytest

import fowtio
from fowtio.analysis.input_names import INPUT_PATHS
from fowtio.formats.openfast.edit import set_table
from fowtio.formats.openfast.input import read_input
from tests.support.folders import change, flat_copy


def test_channels_have_the_names_of_other_modules(oc4_loads):
    statistics = oc4_loads["storm"].statistics
    assert statistics["FAIRTEN2"].std == statistics["T[2]"].std
    assert statistics["ptfmpitch"].std == statistics["PtfmPitch"].std
    with pytest.raises(KeyError):
        statistics["FAIRTEN22"]


def test_every_name_has_a_value(oc4):
    for name in INPUT_PATHS:
        value = oc4.model.value(name)
        assert oc4.model.scaled(name, 1.001).value(name) == pytest.approx(np.multiply(value, 1.001))


@pytest.mark.extended
def test_a_change_equals_that_in_the_file(oc4_folder, tmp_path):
    """Ballast and yaw bearing are part of the model's bodies, but not of these inputs."""
    deck = flat_copy(oc4_folder / "input/oc4.fst", tmp_path)
    hydrodyn = tmp_path / "HydroDyn.dat"
    hydrodyn.write_text(set_table(hydrodyn.read_text(), "NFillGroups", ["1 1 -5 1025"]))
    elastodyn = change(tmp_path / "ElastoDyn.dat", YawBrMass=5e4)
    model = fowtio.build(deck)
    assert model.platform.mass > 1.01 * model.value("PtfmMass")
    for name in ("PtfmMass", "PtfmCMzt", "PtfmPIner", "NacMass", "NacCMxn", "NacCMzn", "HubMass"):
        model = model.scaled(name, 0.9)
        change(elastodyn, **{name: 0.9 * read_input(elastodyn).number(name)})
    assert model.rigid_mass == pytest.approx(fowtio.build(deck).rigid_mass, rel=1e-9, abs=1e-3)
