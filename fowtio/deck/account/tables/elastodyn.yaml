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
- not_modelled: FlapDOF1
  when: x and CompElast != 2 and NumBl == 3
  minor: true
  part: rigid rotor
  also: true
  text: The blades are rigid, which shifts the tower frequencies slightly.
- used: FlapDOF1
  when: CompElast != 2 and NumBl == 3
  part: closed loop
- not_modelled: DrTrDOF
  when: x and DTTorSpr < 10 * GenIner * GBRatio ** 2  # torsional frequency below 0.5 Hz
  part: operation
  text: The shaft is rigid. One that is so soft interacts with the controller.
- not_modelled: FlapDOF1 FlapDOF2 EdgeDOF DrTrDOF
  neutral: false
  minor: true
  part: structure
  text: The mode is rigid. Its resonance is missing from blade and shaft loads.
- not_modelled: YawDOF
  neutral: false
  minor: YawSpr > 40 * NacYIner  # the nacelle alone has a yaw frequency above 1 Hz
  part: structure
  text: The nacelle is fixed to the tower top, which is accurate only for a stiff yaw spring.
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
  text: The rotor speed follows the controller and is not fixed.
- {used: GenDOF, part: condition}
- not_modelled: Furling
  neutral: false
  text: The geometry, masses and motions of the furling file are missing.
- not_modelled: TeetMod TeetDmpP TeetDmp TeetCDmp Teet{S,H}StP Teet{S,H}SSp Delta3
  of: TeetDOF
- not_modelled: DTTorSpr DTTorDmp
  of: DrTrDOF
- not_modelled: YawFrctMod M_{,F,M}CSmax M_{,F,M}CD sig_v sig_v2 OmgCut
  of: YawDOF
- not_modelled: PBrIner({1,2,3}) BlPIner({1,2,3})
  of: PitchDOF
- not_modelled: FurlFile
  of: Furling

# Operating condition
- used: RotSpeed
  when: not GenDOF
- not_modelled: RotSpeed
  when: x and not CompAero and (not CompServo or TimGenOn >= TMax)
  part: condition
  text: Nothing brakes the rotor, but it is taken to be at rest. The gyroscopic coupling of pitch
    and yaw is missing.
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
  text: The rotor is averaged over a revolution, so its periodic inertia is missing.
- not_modelled: PreCone({2,3})
  when: x != PreCone1
  text: All blades have the mean cone angle, so the 1P loads of the imbalance are missing.
- not_modelled: TipMass({2,3})
  when: x != TipMass1
  part: structure
  text: All blades have the mean mass, so the 1P loads of the imbalance are missing, as is its static
    moment on a rotor at rest.
- not_modelled: BldFile({2,3})
  when: CompElast != 2 and differs
  part: structure
  opens: elastodyn_blade
  text: All blades have the mean mass and the same modes. The 1P loads of
    the imbalance are missing, as is its static moment on a rotor at rest.
- no_effect: BldFile({2,3})
  when: CompElast != 2 and x != BldFile1
  text: The file is a copy of that of blade 1.
- used: BldFile({1,2,3})
  when: CompElast != 2
  opens: elastodyn_blade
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
  part: operation
- used: GBoxEff
  part: closed loop
