"""Input of TurbSim, which makes turbulent wind over a rotor."""

from __future__ import annotations

from fowtio.study.load_cases import LoadCase
from model.structure.turbine import TurbineStructure

_POINTS = 17  # along each side of the field
_MARGIN = 1.15  # height of the field over the rotor's diameter
CLEARANCE = 30.0  # m; default width of the field on each side of the rotor, for sway and roll
_HEAVE = 7.0  # m; downward motion of the tower base that the field must allow
_STEP = 0.25  # s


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
) -> str:
    """Return the input of TurbSim for the wind of a load case.

    Kaimal's spectrum and the coherence of IEC 61400-1. The standard has no coherence
    of lateral and vertical turbulence, which would then cancel over a rotor; that of the
    longitudinal component is used. The keywords are the attributes of `Run`.
    """
    hub = structure.hub_height
    height = _field_height(structure)
    lateral = abs(structure.frame(case.wind_heading).inverse.position[1])  # of the tower axis
    width = structure.rotor.diameter + 2 * (clearance + lateral)
    widening = width / (structure.rotor.diameter + 2 * CLEARANCE)
    scale = 8.1 * 0.7 * min(hub, 60.0)  # m, IEC 61400-1, equation 5 and annex B
    return _FORM.format(
        title=f"{case.name}: {case.wind_speed:g} m/s, turbulence {intensity:.2%}",
        seed=seed,
        points=_POINTS,
        lateral_points=2 * round(_POINTS // 2 * widening) + 1,
        step=min(_STEP, 2 * step),
        duration=f"{period:g}",
        shear=f"{shear:g}",
        hub=f"{hub:.2f}",
        height=f"{height:.1f}",
        width=f"{width:.1f}",
        intensity=f"{100 * intensity:.3f}",
        speed=f"{case.wind_speed:g}",
        decay=f'"12 {0.12 / scale:.3g}"',
    )


def _field_height(structure: TurbineStructure) -> float:
    """Return the height [m] of a field that is centred on the hub.

    TurbSim adds tower points below the field only if a whole grid step fits there. Without them,
    OpenFAST aborts when the tower base leaves the field, so the field is extended downwards.
    """
    height, maximum = _MARGIN * structure.rotor.diameter, 1.98 * structure.hub_height
    bottom = structure.hub_height - height / 2
    if structure.tower.base_height - _HEAVE < bottom <= height / (_POINTS - 1):
        return maximum
    return min(height, maximum)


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
