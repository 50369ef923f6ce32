title: MAP++
part: mooring
rows:
- not_modelled: CB
  when: x < 0
  minor: true
  text: A negative friction coefficient is taken as 0. It only affects a line that rests on the seabed.
- {used: LineType Diam MassDenInAir EA CB, table: line types, when: column.LineType.count(LineType) > 1}
- no_effect: CIntDamp Ca Cdn Cdt
  text: MAP++ is quasi-static and ignores it.
- no_effect: M V FX FY FZ
  when: Type != "connect"
  text: MAP++ applies mass, volume and force to Connect nodes only.
- {used: Type X Y Z M V FX FY FZ, table: nodes}
- {used: LineType UnstrLen NodeAnch NodeFair, table: lines}
- no_effect: Node Line
  text: Label. MAP++ numbers nodes and lines by their rows.
- used: LINEAR_SPRING OMIT_CONTACT
- no_effect: DAMAGE_TIME
  text: MAP++ reads it, but does not break the line.
- no_effect: G{X,Y,Z}_{POS,A_POS,FORCE} {X,Y,Z}_FORCE {H,V,TENSION}_{FAIR,ANCH} {X,Z}_EXCURSION AZIMUTH ALTITUDE
    ALTITUDE_ANCH {FAIR,ANCH}_TENSION LAY_LENGTH LINE_TENSION SEG_SIZE DIAGNOSTIC PLOT
  text: Output flag of a line.
- not_modelled: REPEAT
  table: indented options
  text: MAP++ skips an option whose line begins with a blank, so the lines are not repeated. Remove the blank.
- used: REPEAT
- no_effect: REF_POSITION
  text: In OpenFAST, MAP++ measures the fairlead positions from the origin.
- no_effect: HELP INNER_{FTOL,GTOL,XTOL,MAX_ITS} OUTER_{MAX_ITS,TOL,BD,CD,FD,EPSILON} PG_COOKED POWELL
    KRYLOV_ACCELERATOR msqs_fd_jacobian snes_{type,atol,rtol,stol,max_it} ksp_type pc_type
    pc_factor_nonzeros_along_diagonal
  text: Option of the MAP++ solver.
- no_effect: INTEGRATION_DT KB_DEFAULT CB_DEFAULT WAVE_KINEMATICS LM_MODEL
  text: Option of a lumped-mass model that MAP++ does not implement.
