"""The files of AeroDyn 13 and 14, written from the bundled rotor in AeroDyn 15."""

import numpy as np
import pytest

from fowtio.errors import FormatError
from fowtio.formats.deck.aerodyn import air_density_of, dynamic_inflow_of, read_aerodyn
from fowtio.formats.deck.coverage.entries import input_coverage, omissions
from fowtio.formats.openfast.input import read_input
from tests.support import ROOT

INPUT = ROOT / "validation/oc4_deepcwind/input"
ELASTODYN = INPUT / "ElastoDyn_Operation.dat"
LENGTHS = [2.7333] * 3 + [4.1] * 11 + [2.7333] * 3  # NREL/TP-500-38060, table 3-1
HEAD = """A rotor for FAST v7
SI SysUnits - units
BEDDOES StallMod - stall
NO_CM UseCm - moment
EQUIL InfModel - inflow
SWIRL IndModel - induction
PRANDtl TLModel - tip
NONE HLModel - hub
0.0 TwrShad - shadow
1.1 Rho - air
17 NumFoil - aerofoils
"1.dat" FoilNm - files"""


@pytest.fixture(scope="module")
def blade():
    return read_aerodyn(INPUT / "AeroDyn.dat", ELASTODYN).blade


@pytest.fixture
def path(blade, tmp_path):
    lines = [HEAD, *(f'"{k}.dat"' for k in range(2, 18)), "17 BldNodes - elements"]
    lines.append("RNodes AeroTwst DRNodes Chord NFoil PrnElm")
    constants = "\n".join(f"{v} constant" for v in (1, 0, 9, 0, 0, 0, -4, 6.4, 1.4, -1, 0, 0.007))
    for k, length in enumerate(LENGTHS, 1):
        twist = np.degrees(blade.twist[k])
        lines.append(f"{blade.radius[k]} {twist} {length} {blade.chord[k]} {k} NOPRINT")
        polar = np.transpose([np.degrees(blade.angle), blade.lift[k], blade.drag[k]])
        np.savetxt(tmp_path / f"{k}.dat", polar, "%.7f", header=f"a\nb\n{constants}", comments="")
    (tmp_path / "rotor.ipt").write_text("\n".join(lines))
    return tmp_path / "rotor.ipt"


def edit(path, old, new):
    path.write_text(path.read_text().replace(old, new, 1))


def test_elements_give_the_blade_of_aerodyn_15(path, blade):
    rotor = read_aerodyn(path, ELASTODYN)
    for name in ("radius", "chord", "twist", "lift", "drag"):  # the radii have four decimals
        np.testing.assert_allclose(getattr(rotor.blade, name), getattr(blade, name), atol=2e-4)
    assert (rotor.wake.tip_loss, rotor.wake.hub_loss, rotor.wake.rotation) == (True, False, True)
    assert rotor.unsteady.slope[5] == 6.4
    assert rotor.unsteady.zero_lift_angle[5] == np.radians(-4)
    assert rotor.unsteady.zero_lift_drag[5] == 0.007
    assert air_density_of(read_input(path), 1.225) == 1.1
    assert dynamic_inflow_of(read_input(path)) is None


def test_what_is_not_modelled_is_reported(path):
    assert not omissions(input_coverage("aerodyn", path))
    edit(path, "EQUIL", "DYNIN")
    edit(path, "0.0 TwrShad", "0.1 TwrShad")
    assert {entry.name for entry in omissions(input_coverage("aerodyn", path))} == {
        "InfModel",
        "TwrShad",
    }
    assert dynamic_inflow_of(read_input(path)) is not None


@pytest.mark.parametrize(
    ("file", "old", "new", "message"),
    [
        ("rotor.ipt", "SWIRL", "WHIRL", "IndModel"),
        ("rotor.ipt", " 1 NOPRINT", " 0 NOPRINT", "NFoil"),
        ("rotor.ipt", " 2.7333 ", " 5 ", "HubRad"),
        ("5.dat", "1 constant", "2 constant", "one aerofoil table"),
        ("5.dat", "\n180.0", "\n179.9", "up to 180"),
    ],
)
def test_wrong_files_are_refused(path, file, old, new, message):
    edit(path.with_name(file), old, new)
    with pytest.raises(FormatError, match=message):
        read_aerodyn(path, ELASTODYN)
