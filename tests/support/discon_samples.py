"""A small input file of ROSCO."""

RATIO = 97.0
_COMMON = {
    "F_LPFType": "2",
    "F_LPFCornerFreq": "1.5",
    "F_LPFDamping": "0.7",
    "F_SSCornerFreq": "0.6283",
    "F_WECornerFreq": "0.21",
    "F_FlCornerFreq": "0.2 1.0",
    "F_FlHighPassFreq": "0.01",
    "PC_ControlMode": "1",
    "PC_GS_angles": "0.05 0.2 0.4",
    "PC_GS_KP": "-0.006 -0.003 -0.001",
    "PC_GS_KI": "-0.0008 -0.0004 -0.0002",
    "PC_MaxPit": "1.57",
    "PC_MinPit": "0.0",
    "PC_MaxRat": "0.14",
    "PC_RefSpd": "122.9",
    "PC_FinePit": "0.0",
    "PC_Switch": "0.0175",
    "VS_GenEff": "94.4",
    "VS_ArSatTq": "43093.5",
    "VS_MaxRat": "15000.0",
    "VS_MaxTq": "47402.9",
    "VS_MinTq": "0.0",
    "VS_MinOMSpd": "70.0",
    "VS_Rgn2K": "2.3",
    "VS_RtPwr": "5.0E+06",
    "VS_RtTq": "43093.5",
    "VS_RefSpd": "122.9",
    "VS_KP": "-700.0",
    "VS_KI": "-100.0",
    "VS_TSRopt": "7.5",
    "SS_Mode": "1",
    "SS_VSGain": "1.0",
    "SS_PCGain": "0.001",
    "WE_Mode": "2",
    "WE_GearboxRatio": f"{RATIO}",
    "PerfFileName": '"rotor.txt"',
    "PS_Mode": "0",
    "Fl_Mode": "2",
    "Fl_Kp": "-9.0",
}
_NEW = {
    "VS_ControlMode": "2",
    "VS_ConstPower": "1",
    "F_NumNotchFilts": "2",
    "F_NotchFreqs": "1.0 3.0",
    "F_NotchBetaNum": "0.0 0.1",
    "F_NotchBetaDen": "0.25 0.5",
    "F_GenSpdNotch_N": "1",
    "F_GenSpdNotch_Ind": "2",
    "F_TwrTopNotch_N": "0",
}
_OLD = {
    "VS_ControlMode": "3",
    "F_NotchType": "1",
    "F_NotchCornerFreq": "3.0",
    "F_NotchBetaNumDen": "0.1 0.5",
}


def discon_text(old=False, **changes):
    """A DISCON.IN of version 2.10 or (old) 2.5."""
    values = _COMMON | (_OLD if old else _NEW) | changes
    head = "! Controller parameter input file, made by the tests\n!------- FLAGS -------\n"
    return head + "".join(
        f"{value:24s}! {name}\t- text\n" for name, value in values.items() if value is not None
    )
