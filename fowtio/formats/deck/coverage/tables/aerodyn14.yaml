title: AeroDyn 13 and 14
part: wind
rows:
- no_effect: SysUnits AToler DTAero PrnElm
  text: Option of FAST's solver or outputs. FAST accepts only SI units.
- no_effect: KinVisc
  text: Each aerofoil has one polar for all Reynolds numbers.
- used: AirDens Rho
  when: CompAero
- used: WindFile HH
  when: ADAMSPrep
  optional: true
  part: condition
  text: It gives the wind of a FAST v7 deck.
- not_modelled: WindFile
  part: condition
  text: The wind of this file is missing. Give the wind in the load cases of a study.
- not_modelled: HH
  of: WindFile
- not_modelled: UseCm
  neutral: no_cm
  minor: true
  part: elements
  text: The pitching moment of the aerofoils is missing.
- not_modelled: InfModel
  neutral: equil
  part: blades
  text: Blade-element momentum theory with dynamic inflow replaces the generalised dynamic wake,
    which changes thrust and power below rated wind speed.
- not_modelled: IndModel
  when: x == 'none'
  part: operation
  text: The operating rotor has the induction of blade-element momentum theory, so thrust and torque
    are lower than without induction.
- not_modelled: TLModel
  when: x == 'gtech'
  minor: true
  part: blades
  text: Prandtl's tip loss is used.
- used: StallMod IndModel TLModel HLModel
  part: blades
- not_modelled: TwrShad
  neutral: [0, newtower]
  part: blades
  text: &tower The tower does not disturb the wind at the blades, so the loads at the blade-passing
    frequency are too low.
- not_modelled: ShadHWid T_Shad_Refpt
  of: TwrShad
- not_modelled: TwrPotent TwrShadow
  neutral: false
  part: blades
  text: *tower
- not_modelled: CalcTwrAero
  neutral: false
  text: The drag of the tower is missing, which matters most for a parked turbine in a storm.
- not_modelled: TwrFile
  of: TwrPotent TwrShadow CalcTwrAero
- used: NumFoil FoilNm BldNodes RNodes AeroTwst DRNodes Chord NFoil
  part: elements
