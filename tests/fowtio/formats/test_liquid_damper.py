"""The mass of a liquid-column damper, from a structural-control file that OpenFAST has run."""

import pytest

from fowtio.errors import FormatError
from fowtio.formats.deck.turbine.servodyn import read_structural_control
from fowtio.formats.openfast.edit import set_values
from tests.support import ROOT

SOURCE = ROOT / "validation/differential/files/StC.dat"


def liquid_damper(folder, **values):
    path = folder / "StC.dat"
    text = set_values(SOURCE.read_text("utf-8"), {"StC_DOF_MODE": "5", **values})
    path.write_text(text, encoding="utf-8")
    return read_structural_control(path)


def test_a_direction_without_a_column_has_no_mass(tmp_path):
    damper = liquid_damper(tmp_path, area_Y="0", area_ratio_Y="0")
    assert damper.mass == pytest.approx(1000 * 2 * 30)  # rho_X area_X L_X, with a uniform section


def test_a_column_without_a_ratio_of_areas_is_refused(tmp_path):
    with pytest.raises(FormatError, match="line 75"):
        liquid_damper(tmp_path, area_ratio_Y="0")
