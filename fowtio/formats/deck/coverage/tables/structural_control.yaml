# OpenFAST 5, whose files have StC_Omni_M, inserted mode 3 and moved modes 3 to 5 up by two.
title: Structural control (TMD before OpenFAST 3)
part: always
rows:
- no_effect: Echo
  text: Output option.
- no_effect: StC_{X,Y,Z}_DSP TMD_{X,Y}_DSP
  text: Initial condition.
- not_modelled: StC_DOF_MODE TMD_DOF_MODE
  when: x == (5 if given.StC_Omni_M else 3)
  text: The liquid of the column damper is a fixed mass, so its damping is missing.
- not_modelled: StC_DOF_MODE TMD_DOF_MODE
  when: x > (6 if given.StC_Omni_M else 4)
  text: The commanded force is missing.
- used: StC_DOF_MODE TMD_DOF_MODE
- used: StC_{X,Y,Z}_DOF TMD_{X,Y}_DOF
  when: 1 in (StC_DOF_MODE, TMD_DOF_MODE)
- not_modelled: StC_P_{X,Y} TMD_P_{X,Y}
  when: (NumTStC or CompTTMD) and StC_DOF_MODE + TMD_DOF_MODE
  neutral: 0
  minor: abs(x) < 0.2 * TowerHt
  text: The inertia of a tower damper is taken on the tower axis. Its weight has the exact lever.
- used: StC_P_{X,Y,Z} TMD_P_{X,Y,Z}
  when: 0 < StC_DOF_MODE + TMD_DOF_MODE <= (6 if given.StC_Omni_M else 4)
- not_modelled: StC_X_M TMD_X_M
  when: 1 in (StC_DOF_MODE, TMD_DOF_MODE) and not (StC_X_DOF or TMD_X_DOF)
  <<: &locked
    neutral: 0
    minor: x < 0.05 * NacMass
    text: The mass of a disabled direction is fixed to its part. In OpenFAST it exerts no force
      along that direction.
- not_modelled: StC_Y_M TMD_Y_M
  when: 1 in (StC_DOF_MODE, TMD_DOF_MODE) and not (StC_Y_DOF or TMD_Y_DOF)
  <<: *locked
- not_modelled: StC_Z_M
  when: StC_DOF_MODE == 1 and not StC_Z_DOF
  <<: *locked
- used: StC_{X,Y,Z}_M TMD_{X,Y}_M
  when: 1 in (StC_DOF_MODE, TMD_DOF_MODE)
- used: StC_XY_M StC_Omni_M TMD_XY_M
  when: 1 < StC_DOF_MODE + TMD_DOF_MODE <= 2 + given.StC_Omni_M
- used: StC_{X,Y,Z}_{K,C} TMD_{X,Y}_{K,C}
  when: &moving 0 < StC_DOF_MODE + TMD_DOF_MODE <= 2 + given.StC_Omni_M
  optional: true
  text: It acts in the directions in which the mass is free.
- not_modelled: StC_Z_PreLd
  when: (StC_DOF_MODE == 1 and StC_Z_DOF) or (StC_DOF_MODE == 3 and given.StC_Omni_M)
  neutral: gravity
  minor: true
  text: The mass oscillates about StC_P_Z, without its static deflection.
- not_modelled: StC_{X,Y,Z}_{KS,CS} TMD_{X,Y}_{KS,CS}
  when: *moving
  neutral: 0
  text: The damper has no end stops. The results hold only while its stroke stays between them.
- not_modelled: Use_F_TBL
  when: *moving
  neutral: false
  text: The linear stiffness replaces the table of spring forces, which changes the tuning.
- not_modelled: StC_CMODE TMD_CMODE
  when: *moving
  neutral: 0
  text: The damper is passive, so the control forces are missing.
- used: L_{X,Y} B_{X,Y} area_{X,Y} area_ratio_{X,Y} rho_{X,Y}
  when: StC_DOF_MODE + TMD_DOF_MODE == (5 if given.StC_Omni_M else 3)
  text: It gives the mass of the liquid.
- not_modelled: StC_{X,Y,Z}_{PSP,NSP} TMD_X_{DWSP,UWSP} TMD_Y_{PLSP,NLSP}
  neutral: 0
  of: StC_{X,Y,Z}_KS TMD_{X,Y}_KS
- not_modelled: NKInpSt X Y Z F_{X,Y,Z}
  of: Use_F_TBL
- not_modelled: StC_CChan {StC,TMD}_SA_MODE StC_{X,Y,Z}_C_{HIGH,LOW,BRAKE}
    TMD_{X,Y}_C_{HIGH,LOW,BRAKE}
  neutral: 0
  of: StC_CMODE TMD_CMODE
- not_modelled: headLossCoeff_{X,Y}
  when: StC_DOF_MODE == (5 if given.StC_Omni_M else 3)
  of: StC_DOF_MODE
- not_modelled: PrescribedForcesFile
  when: StC_DOF_MODE == (6 if given.StC_Omni_M else 4) and varies
  text: The load is the mean of this series in the second half of the run. Its variation is missing.
- used: PrescribedForces{Coord,CoordSys,File}
  when: StC_DOF_MODE == (6 if given.StC_Omni_M else 4)
