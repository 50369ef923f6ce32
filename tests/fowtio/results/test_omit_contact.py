"""The warning on a line that MAP++ lays on an imaginary seabed."""

import pytest

import fowtio
from fowtio.analysis.load_case_points import as_operating_points
from fowtio.results.checks import operating_point_alerts
from tests.support.deck_variants import FIXED, write_deck

LEG = """--- LINE DICTIONARY ---
LineType Diam MassDenInAir EA CB CIntDamp Ca Cdn Cdt
(-) (m) (kg/m) (N) (-) (Pa-s) (-) (-) (-)
chain 0.0766 113.35 7.536E8 1.0 0 0 0 0
--- NODE PROPERTIES ---
Node Type X Y Z M B FX FY FZ
(-) (-) (m) (m) (m) (kg) (m^3) (N) (N) (N)
1 fix -837.6 0 depth 0 0 # # #
2 connect #-330.3 #0 #-{depth} 0 {volume} 0 0 0
3 vessel -40.868 0 -14.0 0 0 # # #
--- LINE PROPERTIES ---
Line LineType UnstrLen NodeAnch NodeFair Flags
(-) (-) (m) (-) (-) (-)
1 chain 540 1 2 tension_fair
2 chain 300 2 3 tension_fair {flag}
--- SOLVER OPTIONS ---
Option
(-)
repeat 240 120
outer_max_its 3000
outer_tol 1e-2
"""


def leg_deck(folder, volume, flag):
    """Write a deck whose platform is held, and whose legs have a buoy of a volume [m³]."""
    deck = write_deck(folder, ed=FIXED)
    (folder / "MAP.dat").write_text(LEG.format(volume=volume, depth=150 - 1.8 * volume, flag=flag))
    return deck


@pytest.mark.parametrize(
    ("volume", "flag", "of_openfast"),
    [(45, "", 671.9e3), (45, "omit_contact", 512.9e3), (30, "", 485.7e3), (25, "", 501.4e3)],
)
@pytest.mark.extended
def test_the_warning_comes_where_the_tension_differs(tmp_path, volume, flag, of_openfast):
    """`of_openfast` is T[2] of OpenFAST 5.0.0 with the same file [N]."""
    points = as_operating_points(fowtio.build(leg_deck(tmp_path, volume, flag)))
    tension = points.points[0].mean.mooring.fairlead_tension[1]
    warnings = [alert for alert in operating_point_alerts(points) if alert.code == "omit_contact"]
    assert bool(warnings) == (tension != pytest.approx(of_openfast, rel=0.01))
    assert all("T[2]" in alert.channels and "T[1]" not in alert.channels for alert in warnings)
