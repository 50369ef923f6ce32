"""Small files of MoorDyn 1 and 2."""

V1 = """\
--------------------- MoorDyn sample of version 1 --------------------------
made by the tests
FALSE    Echo      - echo
----------------------- LINE TYPES ------------------------------------------
2        NTypes    - number of types
Name   Diam   MassDen   EA        BA/-zeta  Can  Cat  Cdn  Cdt
(-)    (m)    (kg/m)    (N)       (N-s/-)   (-)  (-)  (-)  (-)
Chain  0.08   120.5     8.0E+08   -1.0      1.0  0.5  2.4  1.5
rope   0.2    30        1.0D+08   -1.0      1.0  0.5  2.4  1.5
---------------------- CONNECTION PROPERTIES --------------------------------
3        NConnects - number of connections
Node  Type     X      Y     Z       M     V    FX  FY  FZ  CdA CA
(-)   (-)     (m)    (m)   (m)     (kg)  (m^3) (N) (N) (N) (m^2) (-)
1     Fixed   800     0    -200      0     0    0   0   0   0   0
2     Connect 400     0    -150   2000    1.5  10   0 -20   0   0
3     Vessel  40.0    0    -14       0     0    0   0   0   0   0
---------------------- LINE PROPERTIES --------------------------------------
2        NLines    - number of lines
Line  LineType  UnstrLen  NumSegs   NodeAnch  NodeFair  Outputs  CtrlChan
(-)   (-)       (m)       (-)       (-)       (-)       (-)      (-)
1     chain     450       100       1         2         -        0
2     ROPE      370       50        2         3         pt       0
---------------------- SOLVER OPTIONS ---------------------------------------
0.001    dtM       - time step
3e6      kbot      - bottom stiffness
200      WtrDpth   - depth
1025.0   rhoW
9.80665  g
------------------------ OUTPUTS --------------------------------------------
FairTen1
END
------------------------- need this line --------------------------------------
"""
V2 = """\
MoorDyn sample of version 2
made by the tests
---------------------- LINE TYPES -------------------------------------------
TypeName  Diam  Mass/m  EA      BA/-zeta  EI   Cd   Ca   CdAx  CaAx
(name)    (m)   (kg/m)  (N)     (N-s/-)   (N-m^2) (-) (-) (-) (-)
Chain     0.08  120.5   8.0e8   -1.0      0.0  1.2  1.0  0.2  0.0
rope      0.2   30      1.0e8   -1.0      0.0  1.2  1.0  0.2  0.0   # a comment
---------------------- ROD TYPES --------------------------------------------
TypeName  Diam  Mass/m  Cd  Ca  CdEnd CaEnd
(name)    (m)   (kg/m)  (-) (-) (-)   (-)
---------------------- BODIES -----------------------------------------------
ID  Attachment  X0  Y0  Z0  r0  p0  y0  Mass  CG*  I*  Volume  CdA*  Ca*
(#)  (-)        (m) (m) (m) (deg) (deg) (deg) (kg) (m) (kg-m^2) (m^3) (m^2) (-)
1    coupled    30  0   -10  0  0  90  0  0|0|1  0  0  0  0
---------------------- POINTS -----------------------------------------------
ID  Attachment  X    Y    Z    Mass  Volume  CdA  Ca
(#)  (-)       (m)  (m)  (m)   (kg)  (m^3)  (m^2) (-)
1    Fixed     800   0   -200    0     0     0     0
2    Free      400   0   -150  2000   1.5    0     0
3    Body1     0   -10   -4      0     0     0     0   ! on the body
---------------------- LINES ------------------------------------------------
ID  LineType  AttachA  AttachB  UnstrLen  NumSegs  LineOutputs
(#)  (name)   (#)      (#)      (m)       (-)      (-)
1    Chain    1        2        450       20       p
2    rope     2        3        370       20       -
---------------------- OPTIONS ----------------------------------------------
200    WtrDpth   - depth
0.7    MU_KA     - axial friction
---------------------- OUTPUTS ----------------------------------------------
FAIRTEN1
---------------------- need this line ---------------------------------------
"""
