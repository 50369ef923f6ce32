title: AeroDyn blade
part: wind
rows:
- not_modelled: BlCrvAng  # at the tip, it differs from the slope by more than 0.1 rad
  when: BlSpn == column.BlSpn[-1]
    and abs(x / 57.3 - (BlCrvAC - column.BlCrvAC[-2]) / (BlSpn - column.BlSpn[-2])) > 0.1
  part: blades
  text: It contradicts the slope of BlCrvAC. fowtio uses the angle, but OpenFAST 5 may not.
- used: NumBlNds BlSpn BlCrvAC BlCrvAng BlTwist BlChord BlAFID
- not_modelled: BlSwpAC
  neutral: 0
  minor: abs(x) < 0.05 * TipRad
  text: The blade is not swept. A sweep of 1 % of the radius changes loads by up to 2 %.
- not_modelled: t_c BlCb BlCenB{n,t} BlCp{n,t} BlCa{n,t,m}
  of: Buoyancy MHK
