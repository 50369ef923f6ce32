title: AeroDyn blade
part: wind
rows:
- used: NumBlNds BlSpn BlCrvAC BlCrvAng BlTwist BlChord BlAFID
- not_modelled: BlSwpAC
  neutral: 0
  minor: abs(x) < 0.05 * TipRad
  text: The blade is not swept, which changes the inflow of the outer sections.
- not_modelled: t_c BlCb BlCenB{n,t} BlCp{n,t} BlCa{n,t,m}
  of: Buoyancy MHK
