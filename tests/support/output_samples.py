"""A small output file of OpenFAST."""

import numpy as np

NAMES, UNITS = ("PtfmSurge", "TwrBsMyt", "T[1]"), ("m", "kN-m", "N")
TIME = np.arange(200) * 0.05
DATA = np.stack([2 * np.sin(TIME), 3e4 * np.cos(3 * TIME) + 1e4, np.full(200, 7.5)], axis=1)


def text(delimiter="\t", units=True, title=True):
    rows = [
        f"{t:10.4f}{delimiter}" + delimiter.join(f"{v:15.7E}" for v in row)
        for t, row in zip(TIME, DATA, strict=True)
    ]
    head = ["", "Predictions were made by the tests", ""] if title else []
    head += [delimiter.join(("Time", *NAMES))] + (
        [delimiter.join(f"({u})" for u in ("s", *UNITS))] if units else []
    )
    return "\n".join([*head, *rows]) + "\n"
