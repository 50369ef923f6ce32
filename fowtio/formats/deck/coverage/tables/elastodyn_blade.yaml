title: ElastoDyn blade
part: always
rows:
- no_effect: AdjBlMs BMassDen
  when: CompElast == 2
  text: BeamDyn gives the mass.
- {used: NBlInpSt AdjBlMs BlFract BMassDen, when: CompElast != 2}
- used: NBlInpSt BlFract StrcTwst AdjFlSt FlpStff BldFlDmp({1,2}) FlStTunr({1,2}) BldFl{1,2}Sh({2,3,4,5,6})
    AdjEdSt EdgStff BldEdDmp(1) BldEdgSh({2,3,4,5,6})
  optional: true
  part: elastic blades
  text: Only the values of blade 1 apply, and only to the modes that are free.
- no_effect: PitchAxis
  text: Only AeroDyn 14 uses it.
- no_effect: CalcBMode AeroCent GJStff EAStff Alpha {Flp,Edg}Iner Pre{crv,swp}Ref {Flp,Edg}{cg,EA}Of
  text: Input of FAST v7 that ElastoDyn ignores.
