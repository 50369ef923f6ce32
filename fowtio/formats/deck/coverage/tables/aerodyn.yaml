title: AeroDyn
part: wind
rows:
- no_effect: Echo SumPrint NBlOuts BlOutNd NTwOuts TwOutNd BldNd_BladesOut BldNd_BlOutNd CavitCheck
    Patm Pvap FluidDepth InCol_Cpmin CompAA AA_InputFile
  text: Option of the outputs, the cavitation check or the noise calculation.
- no_effect: DTAero IndToler MaxIter FrozenWake
  text: Option of OpenFAST's solver or linearisation.
- used: AirDens
  when: CompAero

# Wake
- not_modelled: Wake_Mod WakeMod
  when: x == 0
  part: operation
  text: The operating rotor has the induction of blade-element momentum theory, so thrust and torque
    are lower than without induction.
- not_modelled: Wake_Mod WakeMod
  when: x % 10 == 3
  part: operation
  text: Blade-element momentum theory replaces the free vortex wake, which changes thrust and power.
- not_modelled: WakeMod
  when: x > 10
  minor: true
  part: blades
  text: The polar form of the momentum balance is not used. With 12, the inflow is dynamic.
- not_modelled: DBEMT_Mod
  when: x == -1
  minor: true
  part: inflow
  text: The wake is in equilibrium. OpenFAST freezes it in linearisations.
- used: Wake_Mod WakeMod DBEMT_Mod
  part: inflow
- used: tau1_const
  when: DBEMT_Mod in (1, 3) and (Wake_Mod == 1 or WakeMod % 10 == 2)
  part: inflow
- used: TipLoss HubLoss TanInd AIDrag TIDrag
  part: blades
- not_modelled: BEM_Mod
  neutral: 1
  minor: true
  part: blades
  text: The polar form of the momentum balance is not used, which matters for strongly coned blades.
- not_modelled: Skew_Mod SkewMod
  when: Skew_Mod == 1 or SkewMod > 1
  minor: true
  part: matrices in operation
  also: true
  text: The skewed wake is missing, unless the linearisations have it.
- not_modelled: Skew_Mod SkewMod
  when: x in (-1, 3)
  minor: true
  part: blades
  text: The induction is that without a skew model, which changes the 1P blade loads.
- used: Skew_Mod SkewMod
  part: blades
- used: SkewRedistr_Mod SkewRedistrFactor SkewModFactor
  when: Skew_Mod == 1 or SkewMod == 2
  part: blades
- not_modelled: SkewMomCorr SectAvg
  neutral: 0
  minor: true
  part: blades
  text: The momentum balance is not corrected for skewed or sheared inflow, which changes the 1P
    blade loads.
- not_modelled: SectAvg{Weighting,NPoints,PsiBwd,PsiFwd}
  of: SectAvg
- not_modelled: OLAFInputFileName
  when: 3 in (Wake_Mod, WakeMod % 10)
  of: Wake_Mod WakeMod

# Aerofoils and blades
- no_effect: UAMod
  when: AFAeroMod != 2
  text: The polars are steady.
- not_modelled: UA_Mod UAMod
  when: x in (1, 7, 8)
  minor: true
  part: blades
  text: The nearest model replaces it, which is 3 for 1, 6 for 7, and 5 for 8.
- used: UA_Mod UAMod AFAeroMod
  part: blades
  text: The leading-edge vortex is omitted.
- used: UAStartRad UAEndRad SpdSound
  when: UA_Mod or AFAeroMod == 2
  part: blades
- not_modelled: FLookup
  when: UA_Mod in (2, 3) or (AFAeroMod == 2 and UAMod in (2, 3))
  neutral: true
  minor: true
  part: blades
  text: The separation point always follows from the polar.
- no_effect: IntegrationMethod
  text: Option of the time integration.
- not_modelled: KinVisc
  of: AFTabMod
- no_effect: AoA34
  text: It concerns the torsional motion of the blades, which ElastoDyn does not have.
- not_modelled: UseBlCm
  when: InCol_Cm
  neutral: false
  minor: true
  part: elements
  text: The pitching moments of the blade sections are missing. They change loads by up to 2 %.
- not_modelled: InCol_Cm
  of: UseBlCm
- not_modelled: AFTabMod
  neutral: 1
  text: Only the first polar of each aerofoil is used. If there are several, thrust and torque differ.
- used: InCol_Alfa InCol_Cl InCol_Cd NumAFfiles
- used: AFNames
  opens: aerofoil
- used: ADBlFile(1)
  opens: aerodyn_blade
- no_effect: ADBlFile(3)
  when: NumBl < 3
  text: The rotor has no third blade.
- not_modelled: ADBlFile({2,3})
  when: NumBl > 1 and differs
  text: All blades have the shape of blade 1, so an aerodynamic imbalance is missing.

# Tower, nacelle and tail fin
- used: TwrAero
- used: NumTwrNds TwrElev TwrDiam TwrCd
  when: TwrAero or TwrPotent or TwrShadow
- not_modelled: TwrPotent TwrShadow
  when: x
  minor: OverHang <= 0
  part: matrices in operation
  also: true
  text: The 3P loads due to the tower are missing. They are large for a downwind rotor.
- not_modelled: TwrShadow
  when: x == 2
  minor: OverHang <= 0
  part: elements
  text: The tower shadow of Eames is replaced by that of Powles, which changes the 3P loads of a
    downwind rotor.
- used: TwrPotent TwrShadow
  part: elements
- not_modelled: NacelleDrag
  neutral: false
  part: matrices in operation
  minor: true
  also: true
  text: The drag of the nacelle is missing, which is small beside the thrust.
- used: NacelleDrag
- not_modelled: GSPotent GSShadow GSAero
  neutral: 0
  text: The support structure beside the tower has no drag, and does not disturb the wind.
- not_modelled: NumGSJoints NumGSMembers
  of: GSPotent GSShadow GSAero
- not_modelled: TFinAero
  neutral: false
  text: The aerodynamic load on this part is missing, which matters most for a parked turbine.
- not_modelled: Buoyancy
  neutral: false
  minor: true
  text: The buoyancy of the turbine in air is missing.
- not_modelled: TwrTI
  of: TwrShadow
- not_modelled: TwrCb TwrCp TwrCa VolHub HubCenBx VolNac NacCenB
  of: Buoyancy MHK
- used: NacArea NacCd NacDragAC
  when: NacelleDrag
- not_modelled: TFinFile
  of: TFinAero
