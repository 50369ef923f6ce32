title: SeaState (part of HydroDyn before OpenFAST 4)
part: always
rows:
- no_effect: Echo SeaStSum OutSwtch OutFmt OutSFmt NWaveElev WaveElev{x,y}i NWaveKin WaveKin{x,y,z}i
  text: Output option.
- not_modelled: WaveNDir
  when: WaveMod in (2, 3) and WaveDirMod == 1 and 1 < x < 11
  part: condition
  text: The spreading is continuous. So few directions give smaller responses across the waves.
- {used: WaveNDir, when: "WaveMod in (2, 3) and WaveDirMod == 1", part: condition}
- {used: WaveTMax, when: WaveMod == 5 or WaveMod == 1 and WaveHs, part: condition}
- {used: WaveDT, when: "WaveMod in (2, 3, 5, 7)", part: condition}
- not_modelled: Z_Depth
  when: NMembers and WaveMod and x != 'default' and x < min(-min(column.Jointzi), 0.8 * WaveTp ** 2)
  <<: &grid
    minor: 0 not in column.PropPot
    part: condition
    text: OpenFAST's wave grid is too shallow or too coarse for the members. fowtio uses the exact
      kinematics, so the strip-theory loads differ.
- not_modelled: NX  # fewer than 8 points per peak wavelength
  when: NMembers and WaveMod in (1, 2) and X_HalfWidth / (x - 1) > 0.2 * WaveTp ** 2
  <<: *grid
- not_modelled: NY
  when: NMembers and WaveMod in (1, 2) and (WaveDir % 180 or WaveDirMod)
    and Y_HalfWidth / (x - 1) > 0.2 * WaveTp ** 2
  <<: *grid
- no_effect: X_HalfWidth Y_HalfWidth Z_Depth NX NY NZ WaveTMax WaveDT WaveNDir
  text: Discretisation of OpenFAST's wave field. fowtio evaluates the kinematics at each member.
- no_effect: WaveSeed({1,2}) WaveNDAmp
  text: It selects a realisation. The results are expected values.
- used: WtrDens WtrDpth
- not_modelled: MSL2SWL
  neutral: [0, default]
  text: Without potential flow the floater rises with the water, but its wave loads and the depth
    are those at mean sea level. With potential flow the level is ignored, and OpenFAST refuses it.

# Waves
- not_modelled: WaveMod
  when: x not in (0, 1, 2, 3, 5, 7)
  part: condition
  text: These waves have no known spectrum, so the water is still. Give the sea state in a study.
- {used: WaveMod, part: condition}
- {used: WaveHs, when: "WaveMod in (1, 2, 3)", part: condition}
- {used: WaveTp, when: WaveMod == 2 or WaveMod == 1 and WaveHs, part: condition}
- {used: WavePkShp, when: WaveMod == 2, part: condition}
- {used: WvLowCOff WvHiCOff, when: "WaveMod in (2, 3, 5, 7)", neutral: 0, part: condition}
- not_modelled: WaveDir
  when: x and 10 < (WaveDir + PropagationDir) % 180 < 170 and WaveMod
    and WindType
  minor: WindType > 2  # turbulence dominates the variation of the rotor speed
  part: table in closed loop
  also: true
  text: The direction is used, but waves across the wind roll the nacelle, and the rotor speed lacks
    this roll rate. In steady wind, the standard deviations of rotor speed and power differ.
- {used: WaveDir, when: "WaveMod in (1, 2, 3, 5)", neutral: 0, part: condition}
- {used: WaveDirMod, when: "WaveMod in (2, 3)", part: condition}
- {used: WaveDirSpread WaveDirRange, when: "WaveMod in (2, 3) and WaveDirMod == 1 and WaveNDir != 1", part: condition}
- {used: WvKinFile GHWvFile, when: "WaveMod in (5, 7)", part: condition}
- not_modelled: WaveStMod
  neutral: 0
  minor: PotMod == 1 and 0 not in column.PropPot
  part: waves
  text: Above still water, the drag is included up to its slowly varying part, with the velocity at
    still water. Inertia loads and sum frequencies are missing there.
- not_modelled: WvDiffQTF WvSumQTF WvMnDrift
  neutral: false
  minor: PotMod == 1 and 0 not in column.PropPot or HasWAMIT
  part: waves
  text: The wave kinematics are linear, so strip-theory members lack these second-order loads.
- not_modelled: WvLowCOffD
  when: PotMod and (MnDrift or DiffQTF) and x > 0
  part: second order
  text: The mean drift force is included. OpenFAST 5 omits it unless this cut-off frequency is 0.
- {used: WvLowCOffD WvHiCOffD, when: DiffQTF and PotMod, part: second order}
- {used: WvLowCOffS WvHiCOffS, when: SumQTF and PotMod, part: sum frequencies}
- not_modelled: ConstWaveMod
  when: WaveMod == 2
  neutral: 0
  part: condition
  text: The sea has no constrained wave, so the extremes are those of the random sea.
- not_modelled: CrestHmax CrestTime CrestXi CrestYi
  of: ConstWaveMod
- {used: MCFD, optional: true, text: It acts on members whose Cp is the keyword MCF.}

# Current
- not_modelled: CurrMod
  when: x not in (0, 1, 3)
  text: The current of a user routine is missing, with its mean drag and damping.
- used: CurrMod
- used: CurrSSV0 CurrSSDir CurrNSRef CurrNSV0 CurrNSDir CurrDIV CurrDIDir
  when: CurrMod == 1
- {used: CurrFile, when: CurrMod == 3}
- {used: WvCrntMod, text: It changes the kinematics at the members and the spectrum of the deck.}
