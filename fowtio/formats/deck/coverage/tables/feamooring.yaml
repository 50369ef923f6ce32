title: FEAMooring
part: mooring
rows:
- no_effect: Echo SumPrint OutFile TabDelim OutFmt TStart
  text: Output option.
- no_effect: DT NumElem NumElems MaxIter Eps Tension
  text: Discretisation, solver option or initial condition.
- no_effect: NumLines
  text: The sections of the file are counted.
- used: LEAStiff LMassDen LDMassDen LUnstrLen L{Rad,Ang,Dpth}Anch L{Rad,Ang,Drft}Fair
- not_modelled: Gravity WtrDens
  neutral: default
  minor: true
  text: The value of the deck is used.
- not_modelled: LineCI LineCD
  neutral: 0
  text: The lines are quasi-static, without drag damping or dynamic tension. LineDynamics in a study
    adds these with standard coefficients.
- not_modelled: BottmStiff
  minor: true
  text: The seabed is rigid.
- not_modelled: GSL2{1,2,3}
  minor: x > 20 * LEAStiff / LUnstrLen
  text: The line is attached rigidly, so the mooring is too stiff.
