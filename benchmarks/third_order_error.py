"""Numerical error of third-order drag in the standard deviations of the platform motions.

The reference has every drag element by itself, many more time lags, five times as many frequencies
and is iterated further. Compared is how much the third order changes linear drag, so that the
grid's own integration error does not count.
"""

from __future__ import annotations

import numpy as np

from fowtio.analysis.analyse import state_spectra
from fowtio.analysis.assembly import Assembly, OperatingPoint, build
from fowtio.resources import case_folder
from fowtio.study.case import load
from fowtio.study.load_cases import LoadCase
from model.drag import third_order as third_order_drag
from model.dynamics.excitation import Excitation, input_spectra
from model.environment.sea import SeaState
from model.system import drag_iteration
from model.system.response import prepare, solve

STUDIES = ("oc4_deepcwind/oc4", "semi_10mw/semi_10mw", "oc3_spar/oc3", "mit_tlp/tlp")
SEAS = ((1.0, 5.0), (8.0, 7.0), (3.0, 9.0), (7.0, 12.0), (5.0, 15.0))  # Hs [m], Tp [s]


def change(point: OperatingPoint, spectra: Excitation) -> tuple[np.ndarray, np.ndarray]:
    """Return the deviations with third-order over those with linear drag, and whether a motion
    counts.
    """
    grid = prepare(point.system, spectra.omega, spectra.heading)
    linear, third = (
        np.sqrt(np.diag(solve(point.system, point.mean, spectra, grid=grid, drag=d).covariance))
        for d in ("relative", "third_order")
    )
    size = linear[:6] * np.repeat([1.0, 50.0], 3)
    return third[:6] / np.maximum(linear[:6], 1e-30), size > 0.01 * size.max()


def error(model: Assembly, point: OperatingPoint, entry: LoadCase | SeaState) -> float:
    """Return the largest error of a motion in a state."""

    def spectra(omega: np.ndarray) -> Excitation:
        if isinstance(entry, SeaState):
            return input_spectra(omega, entry)
        drive = state_spectra(model, entry)
        names = ("wave_spectrum", "wind_spectrum", "lateral_spectrum", "gradient_spectrum")
        arrays = {
            n: np.apply_along_axis(
                lambda a: np.interp(omega, drive.omega, a), -1, getattr(drive, n)
            )
            for n in names
        }
        return Excitation(omega=omega, heading=drive.heading, **arrays)

    found, counts = change(point, spectra(model.omega))
    places = np.arange(5 * len(model.omega) - 4) / 5
    fine = spectra(np.interp(places, np.arange(len(model.omega)), model.omega))
    exact = {"_GROUPS": 1000, "_LAGS": 4096, "_ENERGY": 0.999}
    usual = {name: getattr(third_order_drag, name) for name in exact}
    settled = drag_iteration._SETTLED
    try:
        vars(third_order_drag).update(exact)
        drag_iteration._SETTLED = 1e-6
        reference, _ = change(point, fine)
    finally:
        vars(third_order_drag).update(usual)
        drag_iteration._SETTLED = settled
    return float(np.abs(found / reference - 1)[counts].max())


def main() -> None:
    """Print the errors."""
    for study in STUDIES:
        folder, name = study.split("/")
        model = build(load(case_folder(folder) / f"{name}.fowt"))
        for state in model.states:
            print(
                f"{name:10} {state.name:14}"
                f" {100 * error(model, model.at_state(state), state):6.2f} %"
            )
        for height, period in SEAS:
            sea = SeaState(kind="jonswap", significant_height=height, peak_period=period)
            label = f"{height:g} m, {period:g} s"
            print(f"{name:10} {label:14} {100 * error(model, model.points[0], sea):6.2f} %")


if __name__ == "__main__":
    main()
