title: ServoDyn
part: closed loop
rows:
- no_effect: Echo SumPrint OutFile TabDelim OutFmt TStart
  text: Output option.
- used: DT
  optional: true
  text: DLL_DT, or else this time step, sets the gain of ROSCO's wind speed estimator.
- no_effect: DLL_Ramp DLL_ProcName EXavrSWAP
  text: Option of the time integration or of the library interface.

# Pitch and torque control
- not_modelled: PCMode VSContrl
  when: x in (3, 4) or (x == 5 and not has_controller)
  code: no_controller
  part: aerodynamics
  text: The controller is neither a readable ROSCO file nor the NREL 5 MW baseline, or its rotor data
    are missing. Its effect on thrust and on surge and pitch damping is missing.
- &routine
  not_modelled: PCMode
  when: ADAMSPrep and x
  code: no_controller
  part: aerodynamics
  text: The controller of FAST v7 is a library or a routine, which cannot be read. The turbine cannot
    operate, so the deck's wind is omitted. A study can use the generic controller (GenericController).
- {<<: *routine, not_modelled: VSContrl, when: ADAMSPrep and x > 1}
- not_modelled: VSContrl
  when: x == 0 and PCMode == 5 and TimGenOn < TMax
  text: The library controls both blade pitch and generator torque.
- used: PCMode VSContrl
- used: VS_RtGnSp VS_RtTq VS_Rgn2K VS_SlPc
  when: VSContrl == 1
- used: GenEff
- not_modelled: GenModel
  when: VSContrl == 0 and GenDOF and CompAero and TimGenOn < TMax
  part: condition
  text: The torque of an induction generator or a user routine is missing.
- not_modelled: SIG_{SlPc,SySp,RtTq,PORt} TEC_{Freq,NPol,SRes,RRes,VLL,SLR,RLR,MR}
  of: GenModel
- not_modelled: DLL_FileName
  when: 5 in (PCMode, VSContrl) and has_controller and not PC_RefSpd
  minor: true
  alert: baseline_controller
  text: The library is not run. From its name, it is taken to be the published NREL 5 MW controller.
- no_effect: DLL_FileName
  text: The library is not run. Its input file defines the controller.
- used: DLL_InFile
  when: 5 in (PCMode, VSContrl) and has_controller
  opens: rosco
- not_modelled: DLL_DT
  when: 5 in (PCMode, VSContrl)
  neutral: default
  minor: x <= 0.1
  text: The sampling delay of the controller is missing, which changes the closed-loop damping.
- not_modelled: BPCutoff
  when: PCMode == 5 and x < 100
  minor: x >= 2
  text: The lag of this pitch filter is missing, which changes the closed-loop damping.
- no_effect: NacYaw_North Ptch_{Cntrl,SetPnt,Min,Max} PtchRate_{Min,Max} Gain_OM GenSpd_{MinOM,MaxOM,Dem}
    GenTrq_Dem GenPwr_Dem DLL_NumTrq GenSpd_TLU GenTrq_TLU
  text: It is passed to the library, and the supported controllers do not use it.
- not_modelled: PitSpr({1,2,3}) PitDamp({1,2,3})
  of: PitchDOF
- not_modelled: PitNeut({2,3})
  when: x != PitNeut1 and (not PCMode or TPCOn > 0.1 * TMax)
  part: wind
  text: &imbalance All blades have the pitch of blade 1, so the aerodynamic imbalance is missing.

# Events
- not_modelled: BlPitchF({2,3})
  when: TPitManS1 < TMax and x != BlPitchF1
  part: wind
  text: *imbalance
- not_modelled: TPitManS({2,3})
  when: (x < TMax) != (TPitManS1 < TMax)
  part: wind
  text: *imbalance
- &event
  not_modelled: TPitManS({1,2,3})
  when: 0 < x < TMax
  minor: x < 0.1 * TMax
  part: aerodynamics
  text: The analysis is stationary. It has the state at TMax / 2, without the transient of the event.
- {<<: *event, not_modelled: TPCOn, when: PCMode and 0 < x < TMax}
- {<<: *event, not_modelled: TimGenOn, when: GenTiStr and 0 < x < TMax}
- {<<: *event, not_modelled: TimGenOf, when: GenTiStp and 0 < x < TMax}
- {<<: *event, not_modelled: THSSBrDp, when: HSSBrMode and 0 < x < TMax}
- {<<: *event, not_modelled: TYawManS, when: YawDOF and 0 < x < TMax}
- not_modelled: SpdGenOn
  when: not GenTiStr and x > RotSpeed * GBRatio
  part: aerodynamics
  text: The generator is connected at every speed.
- not_modelled: GenTiStp
  neutral: true
  minor: true
  text: The generator remains connected if its power falls to zero.
- not_modelled: HSSBrMode HSSBrTqF
  when: HSSBrMode and THSSBrDp < TMax and GenDOF
  part: aerodynamics
  text: The brake of HSSBrMode 1 is taken to hold the rotor at any torque. Other brakes are not applied.
- used: TPCOn TimGenOn TimGenOf GenTiStr TPitManS(1) BlPitchF(1) PitNeut(1) THSSBrDp TYawManS NacYawF
    YawNeut
  optional: true
  part: aerodynamics
  text: They decide whether the turbine operates, idles or is parked, and its fixed pitch and yaw.
- no_effect: PitManRat({1,2,3}) HSSBrDT YawManRat
  text: It affects only the transient of an event.

# Yaw, flaps and cables
- not_modelled: YCMode
  when: YawDOF and TYCOn < TMax and (x != 5 or Y_ControlMode)
  neutral: 0
  part: wind
  text: The nacelle does not follow the wind.
- not_modelled: AfCmode
  neutral: 0
  text: The flow control devices of the blades are fixed.
- not_modelled: CCmode
  neutral: 0
  part: mooring
  text: The lengths of lines and cables are constant.
- not_modelled: TYCOn
  of: YCMode
- used: YawSpr YawDamp
  part: free nacelle_yaw
- not_modelled: AfC_{Mean,Amp,Phase}
  of: AfCmode

# Structural control
- not_modelled: NumBStC
  neutral: 0
  part: always
  text: The mass is fixed to the blade, so its damping and any prescribed force are missing.
- {used: NumNStC NumTStC NumSStC CompNTMD CompTTMD, part: always}
- {used: BStCfiles, when: NumBStC, part: always, opens: structural_control}
- {used: NStCfiles, when: NumNStC, part: always, opens: structural_control}
- {used: TStCfiles, when: NumTStC, part: always, opens: structural_control}
- {used: SStCfiles, when: NumSStC, part: always, opens: structural_control}
- {used: NTMDfile, when: CompNTMD, part: always, opens: structural_control}
- {used: TTMDfile, when: CompTTMD, part: always, opens: structural_control}
