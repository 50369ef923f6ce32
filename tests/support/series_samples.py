"""Small results in the layouts of HAWC2 and Bladed. Other tests read files of both programs."""

import numpy as np

VALUES = np.array([[1.5, -2.0], [2.5, 4.0], [3.5, 8.0]])


def hawc2(folder, binary=True):
    """Write VALUES at 100.5, 101 and 101.5 s."""
    channels = (("Time", "s"), ("State pos y  coo: global", "m"), ("Mx coo: tower", "kNm"))
    lines = ["  Version ID : HAWC2MB", f"   3   3   1.500   {'BINARY' if binary else 'ASCII'}"]
    lines += [f"{k:6}      {n:31}{u:11}remark" for k, (n, u) in enumerate(channels, 1)]
    (folder / "run.sel").write_text("\n".join(lines + ["Scale factors:", *["0.5"] * 3] * binary))
    table = np.column_stack([[100.5, 101, 101.5], VALUES])
    if binary:
        (2 * table.T).astype("<i2").tofile(folder / "run.dat")
    else:
        np.savetxt(folder / "run.dat", table)
    return folder / "run.sel"


def bladed(folder, group="05", label="Nacelle"):
    """Write VALUES at 10, 10.5 and 11 s as one output group."""
    (folder / f"run.%{group}").write_text(
        f"ACCESS\tD\nFORMAT\tR*8\nNDIMENS\t2\nDIMENS\t2\t3\nGENLAB\t'{label}'\n"
        f"VARIAB\t'{label} x' 'Moment'\nVARUNIT\tL/TT FL\n"
        "AXISLAB\t'Time'\nAXIMETH\t2\nMIN \t1.0E+001\nSTEP\t5.0E-001\n"
    )
    VALUES.tofile(folder / f"run.${group}")
    return folder / f"run.%{group}"
