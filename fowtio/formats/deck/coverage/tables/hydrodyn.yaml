title: HydroDyn
part: always
rows:
- no_effect: Echo HDSum OutAll OutSwtch OutFmt OutSFmt NMOutputs NJOutputs JOutLst
  text: Output option.
- no_effect: MemberID NOutLoc NodeLocs *
  table: NOutLoc
  text: Output option.
- not_modelled: WtrDens WtrDpth MSL2SWL
  neutral: default
  text: In a deck with SeaState, the value of SeaState or of the main file is used.
- no_effect: "*"
  table: SimplCd
  when: not NMembers
  text: There are no members.

# Potential flow
- not_modelled: PotMod
  when: x > 1
  text: Fluid-impulse theory is refused.
- used: PotMod HasWAMIT
- not_modelled: WAMITULEN
  when: PotMod and NBody > 1 and NBodyMod == 1 and x != 1 and (MnDrift or NewmanApp or DiffQTF or SumQTF)
  part: second order
  text: HydroDyn 5.0 scales the second-order forces on further bodies like moments; fowtio does not.
- not_modelled: PtfmRefztRot
  when: PotMod and NewmanApp and x
  part: second order
  text: fowtio rotates the drift force of Newman's approximation as a vector; HydroDyn 5.0 does not.
- used: NBody NBodyMod PotFile WAMITFile WAMITULEN PtfmRef{x,y,z}t PtfmRefztRot PtfmVol0 PtfmCOB{x,y}t
  when: PotMod or HasWAMIT
  part: potential flow
- not_modelled: FKMod
  when: PotMod
  neutral: 0
  part: potential flow
  text: The Froude-Krylov and hydrostatic loads are linear, and need the .3 and .hst files.
- not_modelled: GeoFile
  of: FKMod
- not_modelled: ExctnMod
  when: PotMod and Linearize and x == 0
  part: excitation
  minor: true
  text: The deck is set up for linearisation, so the wave excitation is included nevertheless.
- not_modelled: RdtnMod
  when: PotMod and Linearize and x == 0
  part: potential flow
  minor: true
  text: The deck is set up for linearisation, so the radiation memory is included nevertheless.
- not_modelled: ExctnMod RdtnMod
  when: (PotMod or HasWAMIT) and x == 2
  minor: true
  part: potential flow
  text: The coefficients of the .1 and .3 files are used in place of the fitted state-space model.
- used: ExctnMod RdtnMod
  when: PotMod or HasWAMIT
  part: potential flow
- not_modelled: RdtnTMax
  when: (PotMod or HasWAMIT) and RdtnMod == 1 and x < 2 * TowerHt ** 0.5  # 19 s for OC4
  part: potential flow
  text: The radiation memory is not truncated, so added mass and damping differ.
- no_effect: RdtnTMax RdtnDT
  text: Discretisation of the radiation memory. fowtio uses the coefficients directly.
- not_modelled: ExctnDisp
  when: PotMod and ExctnMod
  neutral: 0
  minor: x == 2
  part: excitation
  text: The waves act at the undisplaced position, so the drift force due to the motion is missing.
- not_modelled: PtfmYMod
  neutral: 0
  minor: true
  part: waves
  text: The wave loads are those at zero yaw, which is accurate for a small yaw offset.
- not_modelled: PtfmRefY
  when: not PtfmYMod and x and (NMembers or NBodyMod == 2)
  text: The potential-flow loads are rotated, but those of members are not. With NBodyMod 2, the
    phases of QTFs differ from those of HydroDyn 5.0.
- not_modelled: PtfmRefY
  when: PotMod and not PtfmYMod and x and abs(PtfmYaw) > 5
  part: potential flow
  text: The potential-flow loads are rotated, but the structure is linearised at zero yaw, so the
    response is divided differently between roll and pitch.
- used: PtfmRefY
  when: not PtfmYMod
  part: potential flow
- not_modelled: ExctnCutOff
  of: ExctnDisp
- not_modelled: PtfmYCutOff NExctnHdg
  of: PtfmYMod
- not_modelled: NAddDOF
  when: PotMod
  neutral: 0
  text: Generalised modes are refused.
- used: MnDrift NewmanApp DiffQTF
  when: PotMod or HasWAMIT
  neutral: 0
  part: second order
- used: SumQTF
  when: PotMod or HasWAMIT
  neutral: 0
  part: sum frequencies
- not_modelled: Ptfm{Sg,Sw,Hv,R,P,Y}F
  when: MnDrift or NewmanApp or DiffQTF or SumQTF
  neutral: true
  part: second order
  text: All six components of the second-order force are included.
- not_modelled: AddF0 AddCLin AddBLin AddBQuad
  when: given.NBody and not PotMod
  neutral: 0
  text: It is ignored, because OpenFAST applies it only with potential flow (PotMod 1).
- used: AddF0 AddCLin AddBLin AddBQuad

# Strip theory
- not_modelled: WaveDisp AMMod HstMod
  when: NMembers
  neutral: 0
  minor: PotMod == 1 and 0 not in column.PropPot
  part: waves
  text: The members are loaded at their undisplaced position up to still water, so some second-order
    loads are missing.
- not_modelled: MHstLMod
  when: x == 2 and MSecGeom != 2 and not PropPot and WaveMod
  part: condition
  text: The buoyancy of a cylinder is that of MHstLMod 1. With 2, upright columns have a small
    additional side force in OpenFAST 5.0 (single precision), which changes the mean sway.
- used: NAxCoef NJoints NPropSets NPropSetsCyl NMembers NFillGroups NMGDepths AxCoefID JointID JointAxID
    MJointID{1,2} MPropSetID{1,2} MCoefMod MHstLMod MSecGeom MSpinOrient
  when: NMembers
- {used: MemberID PropPot PropWAMIT, table: MJointID1}
- {used: FillNumM FillMList FillFSLoc FillDens *, table: FillNumM}
- not_modelled: MDivSize  # fewer than 12 nodes per peak wavelength
  when: WaveMod in (1, 2) and x > 0.13 * WaveTp ** 2
  minor: PropPot
  part: condition
  text: fowtio divides the members more finely. With such long elements, the wave loads of OpenFAST
    have not converged.
- no_effect: MDivSize
  text: Discretisation of OpenFAST. fowtio divides the members itself.
- no_effect: JointOvrlp
  text: HydroDyn does not compute overlaps.
- {no_effect: "*", table: PropA, when: 2 not in column.MSecGeom, text: No member is rectangular.}
- {no_effect: "*", table: SimplCdA, when: 2 not in column.MSecGeom, text: No member is rectangular.}
- {no_effect: "*", table: DpthCdA, when: 2 not in column.MSecGeom, text: No member is rectangular.}
- {no_effect: "*", table: MemberCdA1, when: 2 not in column.MSecGeom, text: No member is rectangular.}
- used: Joint{x,y,z}i Ax{Cd,Ca,Cp,FDMod,VnCOff,FDLoFSc} {,M}PropSetID Prop{D,A,B,Thck} NPropSetsRec
    NCoef{Dpth,Members}{,Cyl,Rec} Dpth MemberID MG{Dpth,Thck,Dens} FDMod {VnCOff,FDLoFSc}{A,B}
    {Simpl,Dpth}{Cd,CdA,CdB,Ca,CaA,CaB,Cp,AxCd,AxCa,AxCp,Cb}{,MG}
    Member{Cd,CdA,CdB,Ca,CaA,CaB,Cp,AxCd,AxCa,AxCp,Cb}{,MG}{1,2}
  optional: true
  text: It acts only where a member refers to it. Members of the potential flow have only drag and ballast.
