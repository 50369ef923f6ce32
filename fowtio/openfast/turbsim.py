"""Input of TurbSim, which makes turbulent wind over a rotor."""

from __future__ import annotations

from fowtio.analysis.load_case import LoadCase
from fowtio_model.environment.wind_grid import CLEARANCE, WindGrid
from fowtio_model.turbine.structure.turbine import TurbineStructure

GRID_POINTS = 17
"""Along each side, by default. TurbSim's time grows with the sixth power of this number."""
WIND_STEP = 0.25  # s; the longest default time step of a wind field


def turbsim_input(
    case: LoadCase,
    structure: TurbineStructure,
    *,
    intensity: float,
    shear: float,
    seed: int,
    period: float,
    step: float,
    clearance: float,
    grid_points: int,
) -> str:
    """Return the input of TurbSim for the wind of a load case.

    The wind has Kaimal's spectrum and the coherence of IEC 61400-1. The standard has no coherence
    of lateral and vertical turbulence, which would then cancel over a rotor; that of the
    longitudinal component is used. The grid is the model's `WindGrid`; a wider field has more
    columns. `period` is the duration of the field [s], `step` its time step [s], and
    `clearance` the width of the field on each side of the rotor [m].
    """
    hub_height, diameter = structure.hub_height, structure.rotor.diameter
    grid = WindGrid.around(diameter, hub_height, structure.tower.base_height, grid_points)
    tower_offset = abs(structure.frame(case.wind_heading).inverse.position[1])  # across the wind
    if diameter < CLEARANCE:  # a rotor smaller than the default clearance is a basin model
        clearance = min(clearance, diameter)
    width = diameter + 2 * (clearance + tower_offset)
    more_columns = 2 * round((width - grid.width) / 2 / grid.spacing[0])  # as many on each side
    # At a distance r, the coherence is exp(-12 √((f r / U)² + (0.12 r / L)²)), with the scale L.
    # TurbSim takes 12 and 0.12 / L as the parameters of its decay.
    coherence_scale = 8.1 * 0.7 * min(hub_height, 60.0)  # m, IEC 61400-1, equation 5 and annex B
    return _FORM.format(
        title=f"{case.name}: {case.wind_speed:g} m/s, turbulence {intensity:.2%}",
        seed=seed,
        points=grid.points,
        lateral_points=grid.points + more_columns,
        step=f"{step:g}",
        duration=f"{period:g}",
        shear=f"{shear:g}",
        hub=f"{hub_height:.2f}",
        height=f"{grid.height:.1f}",
        width=f"{width:.1f}",
        intensity=f"{100 * intensity:.3f}",
        speed=f"{case.wind_speed:g}",
        decay=f'"12 {0.12 / coherence_scale:.3g}"',
    )


_FORM = """---------TurbSim input (version 2)-----------------------------------------------
{title}
---------Run---------------------------------------------------------------------
False         Echo            - write an echo file
{seed}        RandSeed1       - random seed
RANLUX        RandSeed2       - random generator
False         WrBHHTP         - other files of the wind at the hub
False         WrFHHTP         - the same as text
False         WrADHH          - the same for AeroDyn
True          WrADFF          - field for InflowWind (.bts)
False         WrBLFF          - field for Bladed
True          WrADTWR         - wind at the tower too
False         WrHAWCFF        - field for HAWC
False         WrFMTFF         - field as text
False         WrACT           - coherent events
0             ScaleIEC        - 0 = standard deviation as the seed gives it

---------Field-------------------------------------------------------------------
{points}      NumGrid_Z       - points in z
{lateral_points}      NumGrid_Y       - points in y
{step}        TimeStep        - time step (s)
{duration}    AnalysisTime    - length (s)
"ALL"         UsableTime      - all of it is used, periodically
{hub}         HubHt           - height of the hub (m)
{height}        GridHeight      - height of the field (m)
{width}        GridWidth       - width of the field (m)
0             VFlowAng        - upflow (deg)
0             HFlowAng        - lateral flow (deg)

---------Wind--------------------------------------------------------------------
"IECKAI"      TurbModel       - spectrum of Kaimal
"unused"      UserFile        - spectrum from a file
"1-ED3"       IECstandard     - IEC 61400-1, edition 3
"{intensity}" IECturbc        - turbulence intensity (%)
"NTM"         IEC_WindType    - normal turbulence
"default"     ETMc            - constant of extreme turbulence
"PL"          WindProfileType - power law
"unused"      ProfileFile     - profile from a file
{hub}         RefHt           - height of the mean speed (m)
{speed}       URef            - mean speed (m/s)
"default"     ZJetMax         - height of a jet (m)
{shear}       PLExp           - exponent of the power law
"default"     Z0              - roughness length (m)

---------Wind of other models (unused)-------------------------------------------
"default"     Latitude        - latitude (deg)
0.05          RICH_NO         - Richardson number
"default"     UStar           - friction velocity (m/s)
"default"     ZI              - mixing layer depth (m)
"default"     PC_UW           - Reynolds stress u'w'
"default"     PC_UV           - Reynolds stress u'v'
"default"     PC_VW           - Reynolds stress v'w'

---------Coherence---------------------------------------------------------------
"default"     SCMod1          - model for u
"IEC"         SCMod2          - model for v
"IEC"         SCMod3          - model for w
"default"     InCDec1         - parameters for u
{decay}     InCDec2         - parameters for v
{decay}     InCDec3         - parameters for w
"default"     CohExp          - exponent

---------Coherent events (unused)------------------------------------------------
"unused"      CTEventPath     - folder of the events
"random"      CTEventFile     - their files
true          Randomize       - random place
1             DistScl         - scale
0.5           CTLy            - place of the tower
0.5           CTLz            - place of the hub
30            CTStartTime     - earliest time (s)
"""
