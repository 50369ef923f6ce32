title: MoorDyn
part: mooring
rows:
# Line types
- used: EA
  when: "'|' in str(x)"
  part: line dynamics
  text: A viscoelastic rope has a complex stiffness over frequency.
- not_modelled: BA EI
  when: x == str(x) and '|' not in x
  part: line dynamics
  text: Only constants are supported, and a curve is omitted.
- not_modelled: EI
  when: x != str(x) and x > 9810 * abs(MassDen - 805 * Diam ** 2)  # (EI / w)^(1/3) above 10 m
  text: The bending stiffness acts in the line dynamics and in the curvature, but not in the mean forces
    on the platform.
- {used: Name Diam MassDen EA, table: line types}
- used: BA EI Cd Ca CdAx CaAx
  table: line types
  when: Name in column.LineType
  part: line dynamics
- not_modelled: Cl
  neutral: 0
  text: Vortex-induced vibration and its fatigue loads are missing.
- not_modelled: dF cF
  of: Cl

# Points and lines
- {used: ID Attachment X Y Z Mass Volume FX FY FZ, table: points}
- not_modelled: CdA Ca
  table: points
  when: on_floater
  neutral: 0
  part: line dynamics
  text: The drag and added mass of a fairlead are missing from the loads on the platform.
- {used: CdA Ca, table: points, when: is_free, part: line dynamics}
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
  when: x and on_floater
  text: fowtio rotates a coupled body as MoorDyn rotates a fixed one. OpenFAST 5.0 applies the inverse
    rotation, so its fairleads are elsewhere. Give the points in the axes of the platform.
- used: ID Attachment X0 Y0 Z0 r0 p0 y0
  table: bodies
  text: Pinned bodies are refused.
- not_modelled: CdA Ca
  table: bodies
  when: on_floater
  neutral: [0, 0|0|0]
  text: The drag and added mass of the body are missing from the loads on the platform.
- not_modelled: Mass
  table: bodies
  when: on_floater and x > 0.01 * PtfmMass and not inertialF
  text: fowtio includes the inertia of the body. Without inertialF, OpenFAST applies only its weight.
- used: Mass CG I Volume
  table: bodies
  when: on_floater
  optional: true
  text: The body is fully submerged.
- not_modelled: CdA Ca
  table: bodies
  when: is_free and '|' in str(x)
  part: line dynamics
  text: The values along x and y are replaced by their mean, and rotational drag is omitted.
- used: Mass CG I Volume CdA Ca
  table: bodies
  when: is_free
  text: A free body is fully submerged. It has no rotational drag apart from that of its points and rods.
- not_modelled: CG Ca
  table: bodies
  of: Mass Volume
- not_modelled: RodType
  when: NumSegs and on_floater
  text: The weight, buoyancy and hydrodynamic loads of a rod on the platform are missing.
- {used: RodType, when: NumSegs and is_free, text: A free rod is fully submerged.}
- used: ID Attachment Xa Ya Za Xb Yb Zb NumSegs
  table: rods
  text: A rod without segments is a connector that turns freely. Other rods clamp the ends of cables.
    Pinned rods are refused.
- used: Name Diam MassDen Cd Ca CdEnd CaEnd
  table: rod types
  optional: true
  text: They act on free rods with segments.
- not_modelled: '*'
  table: rod types
  of: RodType
- not_modelled: FailureID
  text: The lines remain intact, so offset and tensions after the failure are missing. To break a
    line, run fowtio simulate --fail-line.
- not_modelled: FailTime FailTen *
  table: failure
  of: FailureID
- {not_modelled: Object Fext Blin Bquad CSys *, table: loads, text: External loads are refused.}

# Options
- used: WtrDpth depth WaterDepth SeafloorFile BathymetryFile
  when: x == str(x)
  text: The seabed under each line is straight between the depths at its ends.
- used: WtrDpth depth WaterDepth g gravity rhoW rho WtrDens WtrDnsty
- not_modelled: WaterKin WaveKin
  when: x not in (0, 'none', 'seastate', '')
  text: The lines are loaded by the waves and the current of the load case. Those that this option
    selects are not read.
- not_modelled: WaterKin  # the grid ends within a wavelength, or has fewer than 8 points in one
  when: x == 'seastate' and WaveMod in (1, 2) and not 1.56 < X_HalfWidth / WaveTp ** 2 < 0.2 * (NX - 1)
  part: condition
  text: OpenFAST's wave grid (X_HalfWidth, NX) is too small or too coarse for the lines. fowtio uses
    the exact kinematics, so the dynamic tension differs.
- {used: WaterKin WaveKin, part: line dynamics}
- not_modelled: Currents
  neutral: 0
  text: This current is not read. With WaterKin, the current of the load case loads the lines.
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
- no_effect: dtM tScheme CFL dtIC TmaxIC CdScaleIC ICDfac threshIC ICgenDynamic fileIC dtWave
    inertialF_rampT
  text: Option of the time integration or of the initial condition.
- no_effect: inertialF
  text: fowtio always includes the inertia of a coupled body, as OpenFAST does with 1 or 2.
- no_effect: Echo writeLog dtOut OutSwitch WriteUnits disableOutput disableOutTime
  text: Output option.
