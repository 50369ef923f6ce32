title: ElastoDyn tower
part: always
rows:
- used: NTwInpSt Twr{FA,SS}Dmp({1,2}) {FA,SS}StTunr({1,2}) AdjTwMa Adj{FA,SS}St HtFract TMassDen
    Tw{FA,SS}Stif Tw{FA,SS}M{1,2}Sh({2,3,4,5,6}) NTwCMass TwCMassHtFract TwCMass
- no_effect: CalcTMode TwGJStif TwEAStif Tw{FA,SS}Iner Tw{FA,SS}cgOf
  text: Input of FAST v7 that ElastoDyn ignores.
