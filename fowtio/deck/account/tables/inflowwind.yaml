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
- no_effect: RefHt PLexp
  when: repeated
  text: Before OpenFAST 2.5, other wind types have inputs of the same name.
- not_modelled: WindType
  when: x not in (1, 3) and CompAero
  text: This kind of wind file is not read, so there is no wind. Give the wind in a study.
- used: WindType
- not_modelled: HWindSpeed
  when: WindType == 1 and CompAero and not has_controller
  neutral: 0
  text: Without a supported controller, the load case has no wind.
- used: HWindSpeed
  when: WindType == 1
- not_modelled: RefHt
  when: WindType == 1 and PLexp and CompAero and abs(x / (TowerHt + Twr2Shft) - 1) > 0.02
  text: HWindSpeed is taken as the wind speed at the hub.
- not_modelled: PLexp
  when: WindType == 1
  neutral: 0
  part: wind
  alert: inflow
  text: The mean tower moments and the 1P blade loads are those of a uniform wind.
- not_modelled: PropagationDir
  when: CompAero
  neutral: 0
  text: The wind blows along the x axis.
- not_modelled: VFlowAng
  neutral: 0
  minor: abs(x) <= 2
  part: wind
  text: The wind is horizontal, which changes thrust, yaw moment and 1P blade loads.
- not_modelled: FileName_BTS
  when: WindType == 3 and CompAero and not (exists and has_controller)
  text: The file or a supported controller is missing, so there is no wind. Give the wind in a study.
- used: FileName_BTS
  when: WindType == 3
  text: The field gives the mean wind speed and the turbulence intensity at the hub.
- not_modelled: Filename FileName_Uni RefHt_Uni RefLength FileNameRoot TowerFile FileName_{u,v,w}
    n{x,y,z} d{x,y,z} RefHt_Hawc ScaleMethod SF{x,y,z} SigmaF{x,y,z} URef WindProfile PLExp_Hawc Z0
    XOffset InitPosition(x)
  of: WindType
