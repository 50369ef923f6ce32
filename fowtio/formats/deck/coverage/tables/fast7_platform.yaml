title: FAST v7 platform file (other inputs as in ElastoDyn and SeaState)
part: always
shares: [elastodyn, seastate]
rows:
- no_effect: NWaveKin WaveKinNd
  text: Output option.
- no_effect: RdtnDT LTenTol
  text: Option of the time integration.
- used: TwrDraft PtfmRef PtfmLdMod PtfmNodes PtfmDraft PtfmDiam PtfmCD
- used: PtfmCM
  part: platform
- used: WAMITFile PtfmVol0 RdtnTMax
  part: potential flow
- used: NumLines
  part: mooring
- used: LineMod LRadAnch LAngAnch LDpthAnch LRadFair LAngFair LDrftFair LUnstrLen LDiam LMassDen
    LEAStff LSeabedCD
  when: NumLines
  part: mooring
- not_modelled: WaveMod
  when: x > 2
  part: condition
  text: These waves have no known spectrum, so the water is still. Give the sea state in a study.
- {used: WaveMod, part: condition}
