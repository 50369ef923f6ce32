"""Names of OpenFAST's input files in the order in which OpenFAST reads them.

The form is that of `fowtio.formats.openfast.input.by_position`: a question mark marks a name that
only some versions have, an equals sign an alias. Versions: FAST 8.08 to 8.17 and OpenFAST 1 to 5.
Names behind the last one that a model needs are left out.
"""

import re
from collections import Counter

from fowtio.formats.openfast.input import InputFile, input_of_lines, named_value, tokens

PRIMARY = """
Echo AbortLevel TMax DT ModCoupling? InterpOrder NumCrctn RhoInf? ConvTol? MaxConvIter? DT_UJac
UJacSclFact NRotors? CompElast CompInflow? CompAero CompServo CompSeaState=CompSeaSt? CompHydro
CompSub CompMooring CompIce CompUserPtfmLd? CompUserTwrLd? CompSoil? MHK? MirrorRotor? Gravity?
AirDens? WtrDens? KinVisc? SpdSound? Patm? Pvap? WtrDpth? MSL2SWL? EDFile BDBldFile(1) BDBldFile(2)
BDBldFile(3) InflowFile? AeroFile ServoFile SeaStateFile=SeaStFile? HydroFile SubFile MooringFile
IceFile
"""
ELASTODYN_MAIN = """
Echo Method DT Gravity? FlapDOF1 FlapDOF2 EdgeDOF PitchDOF? TeetDOF DrTrDOF GenDOF YawDOF TwFADOF1
TwFADOF2 TwSSDOF1 TwSSDOF2 PtfmSgDOF PtfmSwDOF PtfmHvDOF PtfmRDOF PtfmPDOF PtfmYDOF OoPDefl IPDefl
BlPitch(1) BlPitch(2) BlPitch(3) TeetDefl Azimuth RotSpeed NacYaw TTDspFA TTDspSS PtfmSurge PtfmSway
PtfmHeave PtfmRoll PtfmPitch PtfmYaw NumBl TipRad HubRad PreCone(1) PreCone(2) PreCone(3) HubCM
UndSling Delta3 AzimB1Up OverHang ShftGagL ShftTilt NacCMxn NacCMyn NacCMzn NcIMUxn NcIMUyn NcIMUzn
Twr2Shft TowerHt TowerBsHt PtfmCMxt PtfmCMyt PtfmCMzt PtfmRefxt? PtfmRefyt? PtfmRefzt TipMass(1)
TipMass(2) TipMass(3) PBrIner(1)? PBrIner(2)? PBrIner(3)? BlPIner(1)? BlPIner(2)? BlPIner(3)?
HubMass HubIner HubIner_Teeter? GenIner NacMass NacYIner YawBrMass PtfmMass PtfmRIner PtfmPIner
PtfmYIner PtfmXYIner? PtfmYZIner? PtfmXZIner? BldNodes? BldFile1=BldFile(1) BldFile2=BldFile(2)
BldFile3=BldFile(3) TeetMod TeetDmpP TeetDmp TeetCDmp TeetSStP TeetHStP TeetSSSp TeetHSSp
YawFrctMod? GBoxEff GBRatio DTTorSpr DTTorDmp Furling FurlFile TwrNodes TwrFile SumPrint
"""
TOWER = """
NTwInpSt TwrFADmp1=TwrFADmp(1) TwrFADmp2=TwrFADmp(2) TwrSSDmp1=TwrSSDmp(1) TwrSSDmp2=TwrSSDmp(2)
FAStTunr1=FAStTunr(1) FAStTunr2=FAStTunr(2) SSStTunr1=SSStTunr(1) SSStTunr2=SSStTunr(2) AdjTwMa
AdjFASt AdjSSSt TMassDen TwFAM1Sh(2) TwFAM1Sh(3) TwFAM1Sh(4) TwFAM1Sh(5) TwFAM1Sh(6) TwFAM2Sh(2)
TwFAM2Sh(3) TwFAM2Sh(4) TwFAM2Sh(5) TwFAM2Sh(6) TwSSM1Sh(2) TwSSM1Sh(3) TwSSM1Sh(4) TwSSM1Sh(5)
TwSSM1Sh(6) TwSSM2Sh(2) TwSSM2Sh(3) TwSSM2Sh(4) TwSSM2Sh(5) TwSSM2Sh(6)
"""
BLADE = """
NBlInpSt BldFlDmp1=BldFlDmp(1) BldFlDmp2=BldFlDmp(2) BldEdDmp1=BldEdDmp(1) FlStTunr1=FlStTunr(1)
FlStTunr2=FlStTunr(2) AdjBlMs AdjFlSt AdjEdSt
"""

_WAVES = """
WtrDens? WtrDpth? MSL2SWL? X_HalfWidth? Y_HalfWidth? Z_Depth? NX? NY? NZ? WaveMod? WaveStMod?
WaveTMax? WaveDT? WaveHs? WaveTp? WavePkShp? WvLowCOff? WvHiCOff? WaveDir? WaveDirMod?
WaveDirSpread? WaveNDir? WaveDirRange? WaveSeed(1)? WaveSeed(2)? WaveNDAmp? GHWvFile=WvKinFile?
NWaveElev? WaveElevxi? WaveElevyi? WvMnDrift? WvDiffQTF? WvSumQTF? WvLowCOffD? WvHiCOffD?
WvLowCOffS? WvHiCOffS? ConstWaveMod? CrestHmax? CrestTime? CrestXi? CrestYi? CurrMod? CurrSSV0?
CurrSSDir? CurrNSRef? CurrNSV0? CurrNSDir? CurrDIV? CurrDIDir? CurrFile?
"""
SEASTATE_FILE = f"Echo {_WAVES} MCFD?"
HYDRODYN_FILE = f"""
Echo {_WAVES} PotMod? ExctnMod? ExctnDisp? ExctnCutOff? PtfmYMod? PtfmRefY? PtfmYCutOff? NExctnHdg?
HasWAMIT? RdtnMod RdtnTMax RdtnDT NBody? NBodyMod? WAMITFile=PotFile WAMITULEN PtfmRefxt? PtfmRefyt?
PtfmRefzt? PtfmRefztRot? PtfmVol0 PtfmCOBxt PtfmCOByt MnDrift? NewmanApp? DiffQTF? SumQTF? PtfmSgF?
PtfmSwF? PtfmHvF? PtfmRF? PtfmPF? PtfmYF? NAddDOF? AddF0 AddCLin AddBLin AddBQuad WaveDisp? AMMod?
NAxCoef NJoints NPropSetsCyl=NPropSets NPropSetsRec? NCoefDpthCyl=NCoefDpth NCoefDpthRec?
NCoefMembersCyl=NCoefMembers NCoefMembersRec? NMembers NFillGroups NMGDepths NMOutputs
"""
INFLOW = """
Echo WindType PropagationDir VFlowAng? VelInterpCubic? NWindVel WindVxiList WindVyiList WindVziList
HWindSpeed RefHt PLexp
"""
SERVO = """
NumBStC? BStCfiles? NumNStC? NStCfiles? NumTStC? TStCfiles? NumSStC? SStCfiles? CCmode?
"""

# columns of HydroDyn's tables
AXIAL = "AxCoefID AxCd AxCa AxCp AxFDMod? AxVnCOff? AxFDLoFSc?"
JOINTS = "JointID Jointxi Jointyi Jointzi JointAxID JointOvrlp"
SECTIONS = "PropSetID PropD PropThck"
RECTANGLES = "MPropSetID PropA PropB PropThck"
GROWTH = "MGDpth MGThck MGDens"
MEMBERS = """
MemberID MJointID1 MJointID2 MPropSetID1 MPropSetID2 MSecGeom? MSpinOrient? MDivSize MCoefMod
MHstLMod? PropWAMIT=PropPot FDMod? VnCOffA? VnCOffB? FDLoFScA? FDLoFScB?
"""
_COEFFICIENTS = ("Cp", "AxCd?", "AxCa", "AxCp", "Cb?")


def coefficient_columns(prefix: str, ends: bool = False, rectangular: bool = False) -> str:
    """Return the column names of a HydroDyn table of coefficients, separated by blanks.

    Each coefficient has a second version for marine growth (MG). A question mark follows the
    columns that only some versions of HydroDyn have.

    Parameters
    ----------
    prefix : str
        "Simpl", "Dpth" or "Member".
    ends : bool
        Whether the table has a column for each end of a member.
    """
    names = []
    transverse = ("CdA", "CdB", "CaA", "CaB") if rectangular else ("Cd", "Ca")
    for name in (*transverse, *_COEFFICIENTS):
        mark = "?" if name.endswith("?") else ""
        for growth in ("", "MG"):
            base = f"{prefix}{name.strip('?')}{growth}"
            names += [f"{base}{k}{mark}" for k in ((1, 2) if ends else ("",))]
    return " ".join(names)


STRUCTURAL_CONTROL = """
Echo StC_DOF_MODE StC_X_DOF StC_Y_DOF StC_Z_DOF StC_P_X StC_P_Y StC_P_Z StC_X_DSP StC_Y_DSP
StC_Z_DSP? StC_Z_PreLd? StC_X_PSP StC_X_NSP StC_Y_PSP StC_Y_NSP StC_Z_PSP? StC_Z_NSP? StC_X_M
StC_Y_M StC_Z_M? StC_Omni_M=StC_XY_M StC_X_K StC_Y_K StC_Z_K? StC_X_C StC_Y_C StC_Z_C?
"""

_REPEATED = {  # SubDyn, and InflowWind before OpenFAST 2.5, may use one name in several sections
    "filename": ("Filename_Uni", "FileName_BTS"),
    "refht": ("RefHt", "RefHt_Uni", "RefHt_Hawc"),
    "plexp": ("PLexp", "PLExp_Hawc"),
    "npropsets": ("NPropSets", "NPropSetsRec"),
}


def with_distinct_names(source: InputFile) -> InputFile:
    """Return a file in which inputs that share a name have the distinct names of OpenFAST 5.

    For example, the second RefHt becomes RefHt_Uni.
    """
    seen: Counter[str] = Counter()
    lines = []
    for line in source.lines:
        line = re.sub(r"^(\s*\S+\s+[A-Za-z]\w+)- ", r"\1 - ", line)  # "Name- " to "Name - "
        _, name = named_value(tokens(line)) or ([], "")
        new_names = _REPEATED.get(name.lower(), ())
        occurrence = seen[name.lower()]
        if occurrence < len(new_names):
            line = re.sub(rf"(?<=\s){name}\b", new_names[occurrence], line, count=1)
        seen[name.lower()] += 1
        lines.append(line)
    return source if lines == source.lines else input_of_lines(source.path, lines)
