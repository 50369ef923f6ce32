title: ElastoDyn
part: always
rows:
- no_effect: Echo SumPrint OutFile TabDelim OutFmt TStart DecFact NTwGages TwrGagNd NBlGages BldGagNd
    BldNd_BladesOut BldNd_BlOutNd ShftGagL
  text: Output option.
- no_effect: Method DT
  text: Option of the time integration.
- no_effect: OoPDefl IPDefl TeetDefl TTDspFA TTDspSS
  text: Initial condition.
- {used: PtfmSurge, when: not PtfmSgDOF}
- {used: PtfmSway, when: not PtfmSwDOF}
- {used: PtfmHeave, when: not PtfmHvDOF}
- not_modelled: PtfmYaw
  when: abs(x) > 5 and not (PtfmYDOF and (CompMooring or AddCLin))
  text: The floater keeps this heading, but waves, wind and current act on it as at zero yaw.
- {used: PtfmRoll, when: not PtfmRDOF}
- {used: PtfmPitch, when: not PtfmPDOF}
- {used: PtfmYaw, when: not PtfmYDOF}
- no_effect: BlPitch(3) PreCone(3) TipMass(3) BldFile(3)
  when: NumBl < 3
  text: The rotor has no third blade.
- no_effect: BlPitch(2) PreCone(2) TipMass(2) BldFile(2)
  when: NumBl < 2
  text: The rotor has no second blade.

# Degrees of freedom
- used: Tw{FA,SS}DOF{1,2} Ptfm{Sg,Sw,Hv,R,P,Y}DOF
  part: dofs
- no_effect: FlapDOF1 FlapDOF2 EdgeDOF
  when: CompElast == 2
  text: It does not apply to the blades of BeamDyn.
- not_modelled: FlapDOF1 FlapDOF2 EdgeDOF
  when: x and NumBl < 3
  part: structure
  text: The blades are rigid unless there are three. The tower frequencies and the nacelle
    accelerations differ.
- not_modelled: YawDOF
  when: x and YawSpr <= 0
  minor: not CompAero
  part: structure
  text: Without a yaw spring in ServoDyn or the study (YawSpr), the nacelle is locked to the tower top. This
    can halve the DEL of its side-side acceleration (NcIMUTAys). Without any spring, it turns freely in OpenFAST.
- not_modelled: DrTrDOF
  when: x and DTTorSpr <= 0
  part: structure
  text: Without a torsional spring (DTTorSpr), the shaft is rigid.
- &locked
  not_modelled: FlapDOF2
  when: x
  minor: true
  part: locked flap2
  also: true
  text: The mode is rigid. This shifts the tower frequencies, and changes blade loads and nacelle
    accelerations.
- {<<: *locked, not_modelled: FlapDOF1, part: locked flap1, alert: missing_modes}
- {<<: *locked, not_modelled: EdgeDOF, part: locked edge1, alert: missing_modes}
- not_modelled: DrTrDOF
  when: x
  minor: DTTorSpr > 10 * GenIner * GBRatio ** 2  # torsional frequency above 0.5 Hz
  part: locked drivetrain
  also: true
  text: The shaft is rigid. A soft one interacts with the controller.
- not_modelled: YawDOF
  when: x
  minor: YawSpr > 40 * NacYIner  # the nacelle alone has a yaw frequency above 1 Hz
  part: locked nacelle_yaw
  also: true
  text: The nacelle is fixed to the tower top, which is accurate only for a stiff yaw spring.
- {used: FlapDOF1 FlapDOF2 EdgeDOF, part: elastic blades}
- {used: DrTrDOF DTTorSpr DTTorDmp, part: free drivetrain}
- {used: YawDOF, part: free nacelle_yaw}
- not_modelled: YawFrctMod
  when: YawDOF
  neutral: 0
  minor: YawSpr > 40 * NacYIner
  part: structure
  text: The yaw bearing has no friction, which matters for a soft yaw spring.
- not_modelled: PitchDOF
  neutral: false
  part: closed loop
  text: The lag of ServoDyn's pitch actuator is missing, which changes the closed-loop damping.
- not_modelled: TeetDOF
  when: NumBl == 2
  neutral: false
  text: The hub is rigid, so it transmits moments that a teetering hub does not.
- not_modelled: GenDOF
  when: not x and RotSpeed
  also: true
  part: closed loop
  text: The study frees the generator or names a controller, so the rotor speed is not fixed.
- {used: GenDOF, part: condition}
- not_modelled: Furling
  neutral: false
  text: The geometry, masses and motions of the furling file are missing.
- not_modelled: TeetMod TeetDmpP TeetDmp TeetCDmp Teet{S,H}StP Teet{S,H}SSp Delta3
  of: TeetDOF
- not_modelled: M_{,F,M}CSmax M_{,F,M}CD sig_v sig_v2 OmgCut
  of: YawFrctMod
- not_modelled: PBrIner({1,2,3}) BlPIner({1,2,3})
  of: PitchDOF
- not_modelled: FurlFile
  of: Furling

# Operating condition
- used: RotSpeed
  when: not GenDOF
- used: RotSpeed
  when: x and not CompAero and (not CompServo or GenTiStr and TimGenOn > TMax / 2)
  part: condition
- not_modelled: RotSpeed
  when: x and not CompAero
  minor: not WaveMod
  part: condition
  text: The generator changes the speed of the rotor, which is taken to be at rest. While it turns,
    it couples pitch and yaw. Give its mean speed as RotSpeed in the load cases of a study.
- no_effect: RotSpeed
  text: Initial condition.
- used: BlPitch(1) NacYaw
  part: condition
- used: Azimuth AzimB1Up
  when: not GenDOF and not RotSpeed
  neutral: 0
- not_modelled: BlPitch({2,3})
  when: x != BlPitch1 and (not PCMode or TPCOn > 0.1 * TMax)
  part: wind
  text: All blades have the pitch of blade 1, so the aerodynamic imbalance is missing.

# Geometry and masses
- not_modelled: NumBl
  when: x < 3
  text: The rotor is averaged over a revolution, so its periodic inertia is missing. Its blades are
    rigid, and their root moments are not among the results.
- not_modelled: PreCone({2,3})
  when: x != PreCone1
  text: All blades have the mean cone angle, so the 1P loads of this imbalance are missing.
- &imbalance
  not_modelled: TipMass({2,3})
  when: x != TipMass1
  part: no rotation
  also: true
  text: All blades have the mean mass. The static moment of the imbalance on a rotor at rest is missing,
    and so are its 1P loads with a rotor table or linearisations.
- <<: *imbalance
  not_modelled: BldFile({2,3})
  when: CompElast != 2 and differs
  minor: imbalance < 0.02
  opens: elastodyn_blade
- not_modelled: BldFile({2,3})
  when: CompElast != 2 and other_stiffness
  part: elastic blades
  also: true
  text: All blades have the stiffness, damping and mode shapes of blade 1, so the loads of this
    imbalance are missing.
- no_effect: BldFile({2,3})
  when: CompElast != 2 and x != BldFile1 and not differs
  text: The file is a copy of that of blade 1.
- used: BldFile({1,2,3})
  when: CompElast != 2
  opens: elastodyn_blade
- used: BldFile(1)
  when: exists
  part: elastic blades
  opens: elastodyn_blade
  text: It gives the stiffness and the modes of BeamDyn's blades.
- used: TwrFile
  opens: elastodyn_tower
- used: Gravity
  optional: true
  text: A value in the main file or the study takes precedence.
- used: NumBl TipRad HubRad PreCone({1,2,3}) HubCM OverHang ShftTilt NacCM{x,y,z}n NcIMU{x,y,z}n
    Twr2Shft TowerHt TowerBsHt TipMass({1,2,3}) HubMass HubIner NacMass NacYIner YawBrMass BldNodes TwrNodes
- used: PtfmCM{x,y,z}t PtfmMass Ptfm{R,P,Y,XY,YZ,XZ}Iner
  part: platform
- used: PtfmRef{x,y,z}t
- not_modelled: UndSling HubIner_Teeter
  when: NumBl == 2
  neutral: 0
  minor: true
  text: The position and inertia of the hub differ slightly.
- used: GenIner GBRatio
  part: structure
- used: GBoxEff
  part: closed loop
