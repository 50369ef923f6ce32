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
- used: InclUAdata alpha{0,Upper,Lower} C_nalpha C_lalpha T_f0 T_p b{1,2} A{1,2} Cd0 UACutout
    UACutout_delta filtCutOff
  optional: true
  part: blades
  text: It applies if the unsteady aerofoil model (UA_Mod) needs it, and only in the first table.
- no_effect: T_V0 T_VL Cn{1,2} St_sh
  text: It concerns the leading-edge vortex, which is omitted (see UA_Mod).
- no_effect: b5 A5 Cm0 k{0,1,2,3} x_cp_bar
  text: It concerns the pitching moment, which is omitted (see UseBlCm).
- no_effect: RelThickness alpha{1,2} eta_e S{1,2,3,4} k1_hat
  text: It belongs to a model that is replaced (see UA_Mod and FLookup).
