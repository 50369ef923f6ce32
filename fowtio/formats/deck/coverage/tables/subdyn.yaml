title: SubDyn
part: platform
rows:
- no_effect: Echo SumPrint SSSum SDSum OutCBModes OutFEMModes OutCOSM OutSwtch TabDelim OutDec OutFmt OutSFmt
  text: Output option.
- {used: OutAll NMOutputs, optional: true, text: It selects the section loads of an elastic hull.}
- {no_effect: MemberID NOutCnt NodeCnt *, table: NOutCnt, text: It selects the section loads of an elastic hull.}
- no_effect: SDdeltaT IntMethod
  text: Option of the time integration.
- no_effect: RB{Surge,Sway,Heave,Roll,Pitch,Yaw}
  text: Initial condition.
- not_modelled: SttcSolve
  when: x and Nmodes == 0
  minor: true
  text: Without modes the hull is rigid, so its static deflection and its section loads are missing.
- no_effect: SttcSolve GuyanLoadCorrection ExtraMoment
  text: The section loads of an elastic hull always include the static response of all modes.
- no_effect: TPID Itf{T,R}D{X,Y,Z}ss
  text: All interface joints move with the tower base.
- not_modelled: MType
  when: Nmodes != 0 and x == 5
  also: true
  text: Springs have no stiffness in the elastic hull.
- not_modelled: CtrlChannel
  neutral: 0
  text: The controller does not change the length of the cable.
- not_modelled: NSpringPropSets
  of: MType
- not_modelled: PropSetID k11 *
  table: k11
  of: MType
- not_modelled: GuyanDampMod
  neutral: 0
  text: This damping of the platform motions is missing.
- not_modelled: NReact
  neutral: 0
  text: A substructure that is fixed to the seabed is refused.
- not_modelled: RayleighDamp GuyanDampSize
  of: GuyanDampMod
- used: JointDir{X,Y,Z} JointStiff
  optional: true
  text: It acts at a joint that turns.
- not_modelled: RJointID Rct{T,R}D{X,Y,Z}ss SSIfile
  of: NReact
- used: FEMMod CBMod Nmodes JDampings NInterf IJointID MemberID NDiv
    NJoints JointID JointType Joint{X,Y,Z}ss NMembers MJointID{1,2} MPropSetID{1,2} MType NCmass CMJointID JMass
    JM{XX,YY,ZZ,XY,XZ,YZ} MCG{X,Y,Z}
- used: NPropSets{,Cyl,Rec,BC,BR} N{X,Cable,Rigid}PropSets PropSetID YoungE ShearG MatDens
    Xsec{D,T,Sa,Sb,A,Asx,Asy} XsecJ{xx,yy,0,t} EA T0 MSpin COSMID MSpin/COSMID NCOSMs COSM{1,2,3}{1,2,3}
  optional: true
  text: It acts if a member has this type of section.
