title: MoorDyn
part: mooring
rows:
# Line types
- not_modelled: EA
  when: "'|' in str(x)"
  text: The viscoelastic rope has its static stiffness at all frequencies. The dynamic tension is too
    low by up to the ratio of dynamic to static stiffness.
- not_modelled: EA
  when: x == str(x)
  text: The tension-strain curve is linearised at the pretension, so the stiffness at an offset differs.
- not_modelled: BA EI
  when: x == str(x)
  part: line dynamics
  text: Only a constant is supported. Of two damping values the second is used, and a curve is omitted.
- not_modelled: EI
  neutral: 0
  minor: x < 9810 * abs(MassDen - 805 * Diam ** 2)  # bending length (EI / w)^(1/3) below 10 m
  text: The bending stiffness acts in the line dynamics, but not in the mean shape.
- {used: Name Diam MassDen EA, table: line types}
- used: BA Cd Ca CdAx CaAx
  table: line types
  when: Name in column.LineType
  part: line dynamics
- not_modelled: Cl
  neutral: 0
  text: Vortex-induced vibration and its fatigue loads are missing.
- not_modelled: dF cF
  of: Cl

# Points and lines
- not_modelled: Mass Volume FX FY FZ
  table: points
  when: str(Attachment)[:3] not in ('fix', 'anc', 'con', 'fre', 'poi', 'p')
  neutral: 0
  text: The weight, buoyancy and force of a fairlead are missing. Include them in the platform.
- {used: ID Attachment X Y Z Mass Volume FX FY FZ, table: points}
- not_modelled: CdA Ca
  table: points
  when: str(Attachment)[:3] not in ('fix', 'anc')
  neutral: 0
  part: line dynamics
  text: The drag and added mass of the point are missing from the dynamic tension and from the loads on
    the platform.
- {used: ID LineType AttachA AttachB UnstrLen, table: lines}
- not_modelled: NumSegs
  table: lines
  when: x < 10 and UnstrLen / x > 0.4 * WtrDpth > 0
  part: line dynamics
  text: fowtio divides the lines more finely. With so few segments, the tensions of MoorDyn have not
    converged.
- used: NumSegs
  table: lines
  part: line dynamics
  text: It converts a damping ratio to BA. fowtio divides the lines itself.
- no_effect: Outputs
  text: Output option.
- not_modelled: CtrlChan
  of: CCmode
- not_modelled: ChannelID *
  table: control
  of: CCmode

# Bodies and rods
- not_modelled: r0 p0 y0
  table: bodies
  when: x and str(Attachment)[:3] not in ('fix', 'anc')
  text: fowtio rotates a coupled body as MoorDyn rotates a fixed one. OpenFAST 5.0 applies the inverse
    rotation, so its fairleads are elsewhere. Give the points in the axes of the platform.
- used: ID Attachment X0 Y0 Z0 r0 p0 y0
  table: bodies
  text: Free and pinned bodies are refused.
- not_modelled: Mass I Volume CdA
  table: bodies
  when: str(Attachment)[:3] not in ('fix', 'anc')
  neutral: [0, 0|0|0]
  text: The loads on the body itself are missing. Include them in the platform.
- not_modelled: CG Ca
  table: bodies
  of: Mass Volume
- not_modelled: Attachment
  table: rods
  when: x == 'free'
  text: A free rod without segments is a point that transmits no bending moment. Other free rods are
    refused.
- not_modelled: RodType
  when: NumSegs and str(Attachment)[:3] not in ('fix', 'anc')
  text: The weight, buoyancy and hydrodynamic loads of the rod are missing.
- {used: ID Attachment Xa Ya Za Xb Yb Zb, table: rods}
- not_modelled: NumSegs
  table: rods
  of: RodType
- not_modelled: Name Diam MassDen Cd Ca CdEnd CaEnd *
  table: rod types
  of: RodType
- not_modelled: FailureID
  text: The lines remain intact, so offset and tensions after the failure are missing.
- not_modelled: FailTime FailTen *
  table: failure
  of: FailureID
- {not_modelled: Object Fext Blin Bquad CSys *, table: loads, text: External loads are refused.}

# Options
- not_modelled: WtrDpth depth WaterDepth SeafloorFile BathymetryFile
  when: x == str(x)
  text: The bathymetry is replaced by a flat seabed at the water depth of the platform, and the anchors
    are moved vertically onto it. Pretension and mooring stiffness differ.
- used: WtrDpth depth WaterDepth g gravity rhoW rho WtrDens WtrDnsty
- not_modelled: WaterKin WaveKin
  when: x not in (0, 'none', 'seastate', '')
  text: The lines are loaded by the waves of the load case. The waves and current that this option
    selects are not read.
- not_modelled: WaterKin
  when: x == 'seastate' and CurrMod
  text: The current does not load the lines, so the mean offset is too small.
- not_modelled: WaterKin  # the grid ends within a wavelength, or has fewer than 8 points in one
  when: x == 'seastate' and WaveMod in (1, 2) and not 1.56 < X_HalfWidth / WaveTp ** 2 < 0.2 * (NX - 1)
  part: condition
  text: OpenFAST's wave grid (X_HalfWidth, NX) is too small or too coarse for the lines. fowtio uses
    the exact kinematics, so the dynamic tension differs.
- {used: WaterKin WaveKin, part: line dynamics}
- not_modelled: Currents
  neutral: 0
  text: The current does not load the lines, so the mean offset is too small.
- not_modelled: MU_KA FrictionCoefficient MU_KT
  neutral: 0
  text: Only axial seabed friction is included, in the mean tension. Its damping and its effect on the
    dynamic tension are missing.
- not_modelled: MC CV FricDamp StatDynFricScale
  of: MU_KA MU_KT FrictionCoefficient
- not_modelled: kBot kb
  when: x < 100000  # a chain sinks in by more than 0.1 m
  minor: x >= 10000
  text: The seabed is stiff, so the lines do not sink in.
- no_effect: kBot kb cBot cb
  text: Parameter of the contact with a seabed that is practically rigid.
- no_effect: dtM tScheme CFL dtIC TmaxIC CdScaleIC ICDfac threshIC ICgenDynamic fileIC dtWave inertialF
    inertialF_rampT
  text: Option of the time integration or of the initial condition.
- no_effect: Echo writeLog dtOut OutSwitch WriteUnits disableOutput disableOutTime
  text: Output option.
