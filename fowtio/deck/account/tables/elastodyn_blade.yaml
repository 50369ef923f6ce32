title: ElastoDyn blade
part: always
rows:
- used: NBlInpSt AdjBlMs BlFract BMassDen
- used: BldFlDmp(1) FlStTunr(1) AdjFlSt StrcTwst FlpStff BldFl1Sh({2,3,4,5,6})
  when: FlapDOF1 and NumBl == 3 and BldFile1 == BldFile2 == BldFile3
  part: closed loop
- not_modelled: BldFlDmp(2) FlStTunr(2) BldFl2Sh({2,3,4,5,6})
  of: FlapDOF2
- not_modelled: BldEdDmp(1) AdjEdSt EdgStff BldEdgSh({2,3,4,5,6})
  of: EdgeDOF
- no_effect: PitchAxis
  text: Only AeroDyn 14 uses it.
- no_effect: CalcBMode AeroCent GJStff EAStff Alpha {Flp,Edg}Iner Pre{crv,swp}Ref {Flp,Edg}{cg,EA}Of
  text: Input of FAST v7 that ElastoDyn ignores.
