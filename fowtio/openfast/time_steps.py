"""What keeps the time steps of OpenFAST from changing the statistics of a run."""

from __future__ import annotations

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import OperatingPoint
from fowtio.formats.deck.aerodyn import dynamic_inflow_of
from fowtio.formats.deck.deck import Deck
from fowtio.formats.openfast.input import read_input
from fowtio.results.simulation import step_for_peaks
from fowtio.study.design_physics import FIRST_TOWER_MODES
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.turbine.aero.blade_element import rotor_loads
from fowtio_model.turbine.structure.blade import BLADE_MODES
from fowtio_model.turbine.structure.tower import TOWER_MODES

_FIRST_MODES = (*PLATFORM_DOFS, *FIRST_TOWER_MODES, "flap1", "edge1", "hull1")
_HIGHER_MODE_SHARE = 1 / 3  # of its frequency; four samples in a period keep a mode from aliasing
_WAVE_OVER_PEAK = 2.0  # the accelerations of a sea have their peaks at about this frequency ratio
_DISCRETE_INFLOW = (1, 2)  # DBEMT_Mod


def output_step(case: LoadCase, point: OperatingPoint, blades: int) -> float:
    """Return a round output step [s] that resolves the response in a load case.

    It resolves the peaks of the waves, the blade passage and the first modes, which make the
    rainflow cycles. The higher modes of tower and blades are only kept from aliasing.
    """
    modes = point.modes

    def frequencies(*names: str) -> np.ndarray:
        return modes.frequency[[mode.startswith(names) for mode in modes.names]]

    # A blade mode appears three times. The drivetrain can shift the collective one far upwards.
    first = [np.median(found) for name in _FIRST_MODES if (found := frequencies(name)).size]
    higher = _HIGHER_MODE_SHARE * frequencies(*TOWER_MODES, *BLADE_MODES)
    waves = [_WAVE_OVER_PEAK * 2 * np.pi / sea.peak_period for sea in case.seas if sea.peak_period]
    blade_passage = blades * abs(point.turbine.rotor_speed)
    return step_for_peaks(max([*first, *higher, *waves, blade_passage]) / (2 * np.pi))


def inflow_time(deck: Deck, point: OperatingPoint, pitch: float) -> float | None:
    """Return τ₁ [s] of a continuous dynamic inflow that equals the deck's discrete one.

    With DBEMT_Mod 1 and 2, the mean thrust and torque in fluctuating wind grow with DT; see
    validation/scripts/inflow_time_step.py. DBEMT_Mod 3 has the same equations without that error,
    but needs a constant τ₁. `pitch` is the mean blade pitch [rad].

    The result is None if the deck has no such inflow, or the files of an AeroDyn before OpenFAST 4.
    """
    if deck.aerodyn is None or deck.blades is None:
        return None
    source = read_input(deck.aerodyn)
    has_momentum_wake = source.integer("Wake_Mod", 0) == 1
    if not has_momentum_wake or source.integer("DBEMT_Mod", 0) not in _DISCRETE_INFLOW:
        return None
    inflow = dynamic_inflow_of(source)
    assert inflow is not None
    if inflow.time_constant:
        return inflow.time_constant

    # DBEMT_Mod 2 takes τ₁ from the induction and the wind (Snel and Schepers 1995).
    radius = deck.elastodyn.structure.rotor.diameter / 2
    induction = min(_induction(deck, point, pitch), 0.5)
    return 1.1 / (1 - 1.3 * induction) * radius / point.wind_speed


def _induction(deck: Deck, point: OperatingPoint, pitch: float) -> float:
    """Return the mean axial induction [-]; that of an ideal rotor if the blades cannot be read."""
    if deck.blade_error:
        return 1 / 3
    rotor = deck.read_aerodynamics().blade_elements(deck.elastodyn.structure.rotor)
    return float(rotor_loads(rotor, point.wind_speed, point.turbine.rotor_speed, pitch).induction)
