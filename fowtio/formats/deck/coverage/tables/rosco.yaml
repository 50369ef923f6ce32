title: ROSCO
part: closed loop
rows:
- no_effect: LoggingLevel DT_Out Echo Ext_Interface
  text: Option of the outputs or of the library interface.
- used: F_LPFType F_LPFCornerFreq F_NotchType F_WECornerFreq F_VSRefSpdCornerFreq F_GenSpdNotch_N
    {PC,VS}_ControlMode VS_ConstPower {SS,WE,PS,Fl,TD,PA}_Mode

# Filters
- {used: F_LPFDamping, when: F_LPFType == 2}
- {used: F_NotchCornerFreq F_NotchBetaNumDen, when: F_NotchType and F_NotchCornerFreq > 0}
- used: F_NumNotchFilts F_NotchFreqs F_NotchBeta{Num,Den} F_GenSpdNotch_Ind
  when: F_NumNotchFilts
- not_modelled: F_TwrTopNotch_N
  when: TD_Mode
  neutral: 0
  text: The notch filters act on the floating feedback, but not on the tower damper.
- {used: F_TwrTopNotch_N F_TwrTopNotch_Ind F_FlCornerFreq F_FlHighPassFreq Fl_n Fl_Kp Fl_U, when: Fl_Mode}
- {used: F_SSCornerFreq SS_VSGain SS_PCGain, when: SS_Mode}

# Pitch control
- used: PC_GS_{n,angles,KP,KI} PC_{MaxPit,MinPit,MaxRat,RefSpd,FinePit,Switch}
- no_effect: PC_GS_KD PC_GS_TF
  text: ROSCO's pitch controller has no derivative term.
- not_modelled: PC_MinRat
  when: abs(x + PC_MaxRat) > 0.01 * PC_MaxRat
  text: PC_MaxRat limits the pitch rate in both directions.
- {used: PS_BldPitchMin_N PS_WindSpeeds PS_BldPitchMin, when: PS_Mode}
- {used: PA_CornerFreq, when: PA_Mode}
- {used: PA_Damping, when: PA_Mode == 2}
- used: FA_KI FA_HPFCornerFreq FA_HPF_CornerFreq
  when: &damper TD_Mode or (not given.TD_Mode and given.F_NotchType and FA_KI > 0)
- not_modelled: FA_IntSat
  when: *damper
  minor: x >= 0.05
  text: The pitch command of the tower damper is not limited.

# Torque control
- used: VS_{GenEff,ArSatTq,MaxRat,MaxTq,MinTq,MinOMSpd,Rgn2K,RtPwr,RtTq,RefSpd,KP,KI,TSRopt}
- no_effect: VS_n
  text: ROSCO uses the first pair of gains only.
- {used: VS_PwrFiltF, when: VS_ControlMode == 3 and not given.F_VSRefSpdCornerFreq}

# Wind speed estimator
- not_modelled: WE_GearboxRatio
  when: GBRatio and abs(x / GBRatio - 1) > 0.001
  text: It differs from GBRatio, but converts all speeds and torques of the controller to the rotor.
- not_modelled: PerfFileName
  when: WE_Mode and not exists
  minor: true
  text: The file does not exist. The estimator uses the performance of AeroDyn's blades.
- used: WE_BladeRadius WE_GearboxRatio PerfFileName
- {used: WE_Gamma, when: WE_Mode == 1}
- {used: WE_FOPoles_N WE_FOPoles_v WE_FOPoles, when: WE_Mode == 2}
- {used: WE_RhoAir WE_Jtot, when: WE_Mode}
- no_effect: WE_CP_n WE_CP PerfTableSize
  text: The rotor performance table gives the power coefficient and its own size.

# Further modes
- not_modelled: IPC_ControlMode
  neutral: 0
  text: Individual pitch control is missing, so the 1P blade loads are too high.
- not_modelled: Y_ControlMode
  when: x == 2 or YCMode
  neutral: 0
  text: The nacelle does not follow the wind.
- not_modelled: PRC_Mode VS_FBP TRA_Mode Twr_Mode
  neutral: 0
  text: The turbine follows its normal speed and power schedule, so thrust and rotor speed differ.
- not_modelled: Flp_Mode OL_Mode PF_Mode AWC_Mode Ext_Mode ZMQ_Mode CC_Mode StC_Mode Z_EnableSine
  neutral: 0
  text: The commands of this mode and the loads that they cause are missing.
- not_modelled: SD_Mode
  neutral: 0
  text: The turbine never shuts down. The results hold only while no shutdown is triggered.
- no_effect: SU_{Mode,StartTime,FW_MinDuration,RotorSpeedThresh,RotorSpeedCornerFreq,LoadStages_N}
    SU_Load{Stages,RampDuration,HoldDuration}
  text: The start-up precedes stationary operation.
- not_modelled: IPC_{Vramp,SatMode,IntSat,KP,KI,aziOffset,CornerFreqAct}
  of: IPC_ControlMode
- not_modelled: F_YawErr Y_{uSwitch,ErrThresh,Rate,MErrSet,omegaLPFast,omegaLPSlow}
    Y_IPC_{IntSat,n,KP,KI,omegaLP,zetaLP}
  of: Y_ControlMode
- not_modelled: PRC_{Comm,R_Torque,R_Speed,R_Pitch,Table_n,R_Table,Pitch_Table}
    PRC_{n,LPF_Freq,WindSpeeds,GenSpeeds}
  of: PRC_Mode
- not_modelled: VS_FBP_{n,U,Omega,Tau}
  of: VS_FBP
- not_modelled: TRA_{ExclSpeed,ExclBand,RateLimit}
  of: TRA_Mode
- not_modelled: F_FlpCornerFreq Flp_{Angle,Kp,Ki,MaxPit}
  of: Flp_Mode
- not_modelled: OL_{Filename,BP_Mode,BP_FiltFreq} RP_Gains Ind_R_{Speed,Torque,Pitch}
    Ind_{Breakpoint,BldPitch,GenTq,YawRate,Azimuth,CableControl,StructControl}
  of: OL_Mode
- not_modelled: PF_{Offsets,TimeStuck}
  of: PF_Mode
- not_modelled: Z_Pitch{Amplitude,Frequency}
  of: Z_EnableSine
- not_modelled: AWC_{NumModes,n,harmonic,freq,amp,clockangle,phaseoffset,CntrGains}
  of: AWC_Mode
- not_modelled: DLL_{FileName,InFile,ProcName}
  of: Ext_Mode
- not_modelled: ZMQ_{CommAddress,UpdatePeriod,ID}
  of: ZMQ_Mode
- not_modelled: CC_{Group_N,GroupIndex,ActTau}
  of: CC_Mode
- not_modelled: StC_{Group_N,GroupIndex,Z_K,Z_C}
  of: StC_Mode
- used: SD_MaxGenSpd SD_EnableGenSpeed
  optional: true
  text: It gives the limit of the rotor speed, if SD_Mode and SD_EnableGenSpeed are on.
- not_modelled: SD_{TimeActivate,MaxPit,MaxYawError,Time,Method} SD_Stage{_N,Time,Pitch}
    SD_Enable{Pitch,YawError,Time} SD_{,Pitch,YawError,GenSpd}CornerFreq
    SD_Max{Torque,Pitch}Rate
  of: SD_Mode
