title: AeroDyn aerofoil
part: wind
rows:
- used: NumAlf
  text: The columns of the polar are those of InCol_Alfa, InCol_Cl and InCol_Cd.
- not_modelled: InterpOrd
  neutral: [1, default]
  minor: true
  text: The polar is interpolated linearly.
- no_effect: NonDimArea NumCoords BL_file
  text: It serves visualisation or the noise calculation.
- not_modelled: NumTabs Re UserProp Ctrl
  of: AFTabMod
- not_modelled: InclUAdata RelThickness alpha{0,1,2,Upper,Lower} eta_e C_nalpha C_lalpha T_f0 T_V0
    T_p T_VL b{1,2,5} A{1,2,5} S{1,2,3,4} Cn{1,2} St_sh Cd0 Cm0 k{0,1,2,3} k1_hat x_cp_bar UACutout
    UACutout_delta filtCutOff
  of: UA_Mod AFAeroMod
