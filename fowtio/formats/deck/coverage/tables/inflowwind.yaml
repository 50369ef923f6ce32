title: InflowWind
part: condition
rows:
- no_effect: Echo SumPrint NWindVel WindV{x,y,z}iList
  text: Output option.
- no_effect: VelInterpCubic
  text: Option of the interpolation in time.
- no_effect: SensorType NumPulseGate PulseSpacing NumBeam FocalDistance{X,Y,Z} RotorApexOffsetPos URefLid
    MeasurementInterval LidRadialVel ConsiderHubMotion
  text: The supported controllers use no lidar.
- used: RefHt PLexp
  when: repeated
  optional: true
  text: Before OpenFAST 2.5, other wind types have inputs of the same name.
- not_modelled: WindType
  when: x == 6 and CompAero
  alert: deck_condition
  text: The wind of a user routine is missing. Give the wind in a study.
- used: WindType
- used: HWindSpeed RefHt
  when: WindType == 1
- not_modelled: PLexp
  when: x and WindType == 1
  part: matrices in wind
  also: true
  alert: inflow
  text: It gives the wind speed at the hub, but the loads are those of a uniform wind.
- used: PLexp
  when: WindType == 1
  part: elements
- not_modelled: PropagationDir
  when: x and 10 < (WaveDir + PropagationDir) % 180 < 170 and WaveMod and WindType
  minor: WindType > 2  # turbulence dominates the variation of the rotor speed
  part: table in closed loop
  also: true
  text: The direction is used, but waves across the wind roll the nacelle, and the rotor speed lacks
    this roll rate. In steady wind, the standard deviations of rotor speed and power differ.
- used: PropagationDir
  optional: true
  text: With NacYaw, it gives the yaw error.
- not_modelled: VFlowAng
  when: x
  minor: abs(x) <= 2
  part: matrices in wind
  also: true
  text: The wind is horizontal, or that of the linearisations, which changes thrust and yaw moment.
- used: VFlowAng
  part: elements
- used: Filename FileName_{Uni,BTS,u} RefHt_Uni RefLength FileNameRoot n{x,y,z} RefHt_Hawc ScaleMethod
    SFx SigmaFx URef WindProfile PLExp_Hawc Z0
  optional: true
  text: The selected wind type gives mean speed, direction, shear and turbulence intensity at the hub.
- not_modelled: FileName_{v,w} d{x,y,z} SF{y,z} SigmaF{y,z}
  when: WindType == 5 and CompAero
  text: The spectra, and the ratios of the three turbulence components, are those of IEC 61400-1.
- no_effect: TowerFile XOffset InitPosition(x)
  text: It changes the realisation of the turbulence, but not its statistics at the hub.
