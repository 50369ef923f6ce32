"""A small MAP++ file, and the comparison of two mooring systems."""

import numpy as np

from fowtio.formats.mooring.map import map_mooring, read_map
from fowtio_model.mooring.system import MooringSystem

WATER = {"depth": 200.0, "gravity": 9.80665, "density": 1025.0}
SAMPLE = """\
---------------------- LINE DICTIONARY ---------------------------------------
LineType  Diam      MassDenInAir  EA   CB  CIntDamp Ca Cdn Cdt
(-)       (m)       (kg/m)        (N)  (-) (Pa-s) (-) (-) (-)
Chain     0.0766    113.35        7.536E8  1.0  1e8 0.6 -1 0.05
rope      0.2       30            1.0D8    0.1  1e8 0.6 -1 0.05
---------------------- NODE PROPERTIES ---------------------------------------
Node Type X Y Z M B FX FY FZ
(-) (-) (m) (m) (m) (kg) (m^3) (N) (N) (N)
1 Fix     800   0  depth  0 0 # # #
! a comment
2 Connect #400 #0 #-150  2000 1.5 10 0 -20
3 VESSEL  40.0  0  -14    0 0 #0 # #
---------------------- LINE PROPERTIES ---------------------------------------
Line LineType UnstrLen NodeAnch NodeFair Flags
(-) (-) (m) (-) (-) (-)
1 chain 450  1 2 tension_fair gx_pos
2 ROPE  370  2 3 altitude
---------------------- SOLVER OPTIONS ----------------------------------------
Option
(-)
 help
 outer_tol 1e-5
ref_position 0 0 0
repeat 120
repeat 240
"""


def mooring(tmp_path, text=SAMPLE):
    path = tmp_path / "map.dat"
    path.write_text(text)
    return map_mooring(read_map(path), **WATER)


def equal(a: MooringSystem, b: MooringSystem) -> None:
    """Two systems of equal numbers; names may differ."""
    assert a.point_kind == b.point_kind
    for name in (
        "position",
        "point_mass",
        "point_volume",
        "point_force",
        "end_a",
        "end_b",
        "length",
        "mass_per_length",
        "diameter",
        "axial_stiffness",
        "seabed_friction",
        "depth",
    ):
        np.testing.assert_array_equal(getattr(a, name), getattr(b, name), err_msg=name)
