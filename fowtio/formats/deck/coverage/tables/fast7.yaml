title: FAST v7 primary file (other inputs as in ElastoDyn and ServoDyn)
part: always
shares: [elastodyn, servodyn]
rows:
- no_effect: Echo SumPrint OutFileFmt TabDelim OutFmt TStart DecFact SttsTime CompNoise NoiseFile
    ADAMSPrep ADAMSFile
  text: Output option.
- no_effect: AnalMode LinFile
  text: Option of FAST's linearisation.
- used: TMax
  text: It decides which events happen, and over what time a uniform wind file is averaged.
- used: DT
  optional: true
  text: It is the time step of the controller.
- used: Gravity CompAero PtfmModel TwrRBHt
- used: PtfmFile
  opens: fast7_platform
- not_modelled: ADFile
  when: CompAero and not exists
  code: no_aerodynamics
  part: aerodynamics
  text: The file does not exist. Without a rotor performance table, all aerodynamic loads are missing.
- used: ADFile
  when: exists
  part: wind
  opens: aerodyn
- no_effect: PSpnElN TiDynBrk DynBrkFi
  text: FAST ignores it.
- no_effect: TYawManE TPitManE({1,2,3}) TpBrDT
  text: It affects only the transient of an event.
- not_modelled: GBRevers
  neutral: false
  minor: true
  part: operation
  text: The generator turns with the rotor, so its gyroscopic moment has the wrong sign.
- not_modelled: TBDrConN TBDrConD
  neutral: 0
  part: wind
  text: The drag of the tip brakes is missing.
- not_modelled: TTpBrDp({1,2,3}) TBDepISp({1,2,3})
  of: TBDrConD
