title: Main file
part: always
rows:
- no_effect: Echo AbortLevel SumPrint SttsTime ChkptTime DT_Out TStart OutFileFmt TabDelim OutFmt
    WrVTK VTK_type VTK_fields VTK_fps
  text: Output option.
- used: TMax
  text: It decides which events of ServoDyn happen, and over what time a uniform wind file is averaged.
- used: DT
  optional: true
  text: It is the default time step of the controller.
- no_effect: ModCoupling InterpOrder NumCrctn RhoInf ConvTol MaxConvIter DT_UJac UJacSclFact
    AutoRelax RelaxFactor
  text: Option of the time integration.
- no_effect: Linearize CalcSteady TrimCase TrimTol TrimGain Twr_Kdmp Bld_Kdmp NLinTimes LinTimes
    LinInputs LinOutputs LinOutJac LinOutMod
  text: Option of OpenFAST's linearisation.
- no_effect: Patm Pvap
  text: Only the cavitation check uses it.
- {not_modelled: KinVisc, of: AFTabMod}
- used: SpdSound
  when: CompAero and (UA_Mod or AFAeroMod == 2)
  part: blades
- not_modelled: NRotors
  neutral: 1
  text: A deck with several rotors is refused.
- not_modelled: MHK
  neutral: 0
  text: A marine turbine is refused.
- not_modelled: CompElast
  when: x == 2
  text: Only the blade mass is taken from BeamDyn. The blades bend in the modes of ElastoDyn's blade
    file, and are rigid without it. They do not twist, which changes the thrust and the blade loads.
- not_modelled: CompElast
  when: x == 3
  text: Simplified ElastoDyn is refused.
- not_modelled: CompInflow
  when: x == 2 and CompAero
  part: condition
  text: The wind of an external flow solver is missing.
- not_modelled: CompAero
  when: x not in (0, 2) and not NumFoil
  code: no_aerodynamics
  part: aerodynamics
  text: AeroDisk and external loads are not read. Without a rotor performance table,
    all aerodynamic loads are missing.
- not_modelled: CompSub
  when: x > 1
  text: ExtPtfm is refused.
- not_modelled: CompMooring
  when: x == 2
  part: mooring
  minor: true
  text: Catenaries replace the finite elements of FEAMooring.
- not_modelled: CompMooring
  when: x == 4
  part: mooring
  text: The OrcaFlex interface is refused.
- used: CompElast CompInflow CompAero CompServo CompHydro CompSub CompMooring Gravity AirDens
- used: CompSeaSt CompSeaState
  when: CompHydro
  neutral: 0
- used: WtrDens WtrDpth
  optional: true
  text: A value in SeaState or HydroDyn takes precedence.
- not_modelled: CompIce CompSoil CompUserPtfmLd CompUserTwrLd
  neutral: 0
  text: The loads of this module are missing.
- not_modelled: IceFile
  of: CompIce
- not_modelled: SoilFile
  of: CompSoil
- not_modelled: MirrorRotor
  neutral: false
  part: operation
  text: The rotor turns clockwise, so mean roll and side-side loads have the wrong sign.
- not_modelled: MSL2SWL
  neutral: 0
  text: Without potential flow the floater rises with the water, but its wave loads and the depth
    are those at mean sea level. With potential flow the level is ignored, and OpenFAST refuses it.
- used: EDFile
  opens: elastodyn
- used: BDBldFile({1,2,3})
  when: CompElast == 2
- used: InflowFile
  when: CompInflow == 1
  opens: inflowwind
- not_modelled: AeroFile
  when: CompAero in (1, 2) and not exists
  code: no_aerodynamics
  part: aerodynamics
  text: The file does not exist. Without a rotor performance table, all aerodynamic loads are missing.
- used: AeroFile
  when: exists and (CompAero in (0, 2) or aerodyn14)
  part: wind
  opens: aerodyn
- not_modelled: ServoFile
  when: CompServo and not exists
  code: no_controller
  text: The file does not exist, so the controller and any structural control are missing.
- used: ServoFile
  when: CompServo
  opens: servodyn
- used: SeaStFile SeaStateFile
  when: CompHydro and (CompSeaSt or CompSeaState)
  opens: seastate
- used: HydroFile
  when: CompHydro
  opens: hydrodyn
- used: SubFile
  when: CompSub == 1
  opens: subdyn
- {used: MooringFile, when: CompMooring == 1, part: mooring, opens: map}
- {used: MooringFile, when: CompMooring == 2, part: mooring, opens: feamooring}
- {used: MooringFile, when: CompMooring == 3, part: mooring, opens: moordyn}
