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
- used: NBody NBodyMod PotFile WAMITFile WAMITULEN PtfmRef{x,y,z}t PtfmRefztRot PtfmVol0 PtfmCOB{x,y}t
  when: PotMod or HasWAMIT
  part: potential flow
- not_modelled: ExctnMod
  when: PotMod
  neutral: [1, 2]
  part: excitation
  text: The wave excitation is included, although the deck switches it off.
- not_modelled: RdtnMod
  when: PotMod or HasWAMIT
  neutral: [1, 2]
  part: potential flow
  text: Radiation damping and frequency-dependent added mass are included, although the deck
    switches them off.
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
  when: not PtfmYMod
  neutral: 0
  text: The hydrodynamic loads are those at zero yaw.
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
- used: AddF0 AddCLin AddBLin AddBQuad

# Strip theory
- not_modelled: WaveDisp AMMod HstMod
  when: NMembers
  neutral: 0
  minor: PotMod == 1
  part: waves
  text: The members are loaded at their undisplaced position up to still water, so some second-order
    loads are missing.
- used: NAxCoef NJoints NPropSets NPropSetsCyl NMembers NFillGroups NMGDepths AxCoefID JointID JointAxID
    MJointID{1,2} MPropSetID{1,2} MCoefMod MHstLMod MSecGeom MSpinOrient
  when: NMembers
- {used: MemberID PropPot PropWAMIT, table: MJointID1}
- {used: FillNumM FillMList FillFSLoc FillDens *, table: FillNumM}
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
