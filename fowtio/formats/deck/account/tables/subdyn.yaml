title: SubDyn
part: platform
rows:
- no_effect: Echo SumPrint SSSum SDSum OutCBModes OutFEMModes OutCOSM OutAll OutSwtch TabDelim OutDec OutFmt
    OutSFmt NMOutputs
  text: Output option.
- {no_effect: MemberID NOutCnt NodeCnt *, table: NOutCnt, text: Output option.}
- no_effect: SDdeltaT IntMethod
  text: Option of the time integration.
- no_effect: RB{Surge,Sway,Heave,Roll,Pitch,Yaw}
  text: Initial condition.
- not_modelled: SttcSolve GuyanLoadCorrection ExtraMoment FEMMod CBMod Nmodes JDampings YoungE
    ShearG XsecAs{x,y} XsecJt CtrlChannel NSpringPropSets NInterf IJointID TPID
    Itf{T,R}D{X,Y,Z}ss
  of: CompSub
- not_modelled: PropSetID k11 *
  table: k11
  of: CompSub
- not_modelled: GuyanDampMod
  neutral: 0
  text: This damping of the platform motions is missing.
- not_modelled: JointType
  neutral: 1
  text: The joint is rigid, so the relative motion of its members is missing.
- not_modelled: NReact
  neutral: 0
  text: A substructure that is fixed to the seabed is refused.
- not_modelled: RayleighDamp GuyanDampSize
  of: GuyanDampMod
- not_modelled: JointDir{X,Y,Z} JointStiff
  of: JointType
- not_modelled: RJointID Rct{T,R}D{X,Y,Z}ss SSIfile
  of: NReact
- no_effect: MemberID
  text: Label.
- used: NDiv NJoints JointID Joint{X,Y,Z}ss NMembers MJointID{1,2} MPropSetID{1,2} MType NCmass CMJointID JMass
    JM{XX,YY,ZZ,XY,XZ,YZ} MCG{X,Y,Z}
- used: NPropSets{,Cyl,Rec,BC,BR} N{X,Cable,Rigid}PropSets PropSetID MatDens Xsec{D,T,Sa,Sb,A}
    XsecJ{xx,yy,0} EA T0 MSpin COSMID MSpin/COSMID NCOSMs COSM{1,2,3}{1,2,3}
  optional: true
  text: It acts if a member has this type of section.
