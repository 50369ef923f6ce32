"""Retardation functions and Ogilvie's relations on damping with closed forms, decays against modes,
the embedded hull.
"""

from dataclasses import replace
from itertools import pairwise

import numpy as np
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from scipy.integrate import quad

from fowtio_model.hydro.coefficients import HydroCoefficients
from fowtio_model.hydro.radiation import (
    added_mass_of_damping,
    consistency_text,
    radiation_consistency,
    zero_added_mass_of_damping,
)

C1, C2 = 0.4, 1.1  # 1/s


def memory(size=1.0, count=4000, top=60.0) -> HydroCoefficients:
    """A body whose surge radiation has the retardation function (e^{-c1 t} c1 - e^{-c2 t} c2) / (c1
    - c2), up to a factor.

    Its transforms: integral K cos = B = s w2 / ((w2 + c1^2)(w2 + c2^2)), which vanishes at zero as
    w2 and falls as w-2.
    """
    omega = np.linspace(top / count, top, count)
    damping = np.zeros((count, 6, 6))
    damping[:, 0, 0] = size * omega**2 / ((omega**2 + C1**2) * (omega**2 + C2**2))
    added = np.zeros((count, 6, 6))
    added[:, 0, 0] = 2.0 + size * _added(omega)
    infinite = np.diag([2.0, 0, 0, 0, 0, 0])
    return HydroCoefficients(
        omega=omega, added_mass=added, radiation_damping=damping, added_mass_infinite=infinite
    )


def _added(w):
    """Ogilvie: -1/w integral K sin(w t), with integral e^{-a t} sin(w t) = w / (w2 + a2)."""
    return -(C2 / (w**2 + C2**2) - C1 / (w**2 + C1**2)) / (C2**2 - C1**2)


def test_added_mass_of_damping_in_closed_form():
    """The line from zero to the first frequency, 0.015 rad/s, in place of a parabola: 2/pi B1 w1 /
    (6 w2) at w, 7e-4 at 0.2 rad/s.
    """
    hydro = memory()
    w = np.array([0.2, 1.0, 3.0, hydro.omega[100], 15.0])
    assert np.allclose(added_mass_of_damping(hydro, w)[:, 0, 0], _added(w), atol=1e-3)
    # lines through a parabola: 2/pi h b / 6 times the sum of 1/k2 is at most 0.014 for b = 1 / (c1
    # c2)2 and h = 0.015 rad/s
    assert np.isclose(zero_added_mass_of_damping(hydro)[0, 0], _added(0.0), atol=0.014)
    assert np.isclose(_added(0.0), 1 / (C1 * C2 * (C1 + C2)))


@settings(max_examples=20)
@given(st.floats(0.05, 8.0))
def test_principal_value(omega):
    """Against quadrature with a Cauchy weight, coarse data, frequencies inside and beyond them."""
    hydro = memory(count=9, top=4.0)
    w = np.concatenate([[0.0], hydro.omega])
    if (
        np.min(np.abs(w - omega)) < 1e-3
    ):  # the quadrature, not the closed form, fails next to a corner
        omega += 2e-3
    b = np.concatenate([[0.0], hydro.radiation_damping[:, 0, 0]])

    def damping(x):
        return np.interp(x, w, b) if x < 4.0 else b[-1] * (4.0 / x) ** 4

    edges = [*w, 20.0]
    total = 0.0
    for low, high in pairwise(edges):
        if low < omega < high:
            total += quad(
                lambda x: damping(x) / (x + omega), low, high, weight="cauchy", wvar=omega
            )[0]
        else:
            total += quad(lambda x: damping(x) / (x**2 - omega**2), low, high, limit=200)[0]
    total += quad(lambda x: damping(x) / (x**2 - omega**2), 20.0, np.inf)[0]
    assert np.isclose(
        added_mass_of_damping(hydro, [omega])[0, 0, 0], 2 / np.pi * total, rtol=1e-5, atol=1e-6
    )


def test_frequencies_are_above_zero():
    with pytest.raises(ValueError, match="above zero"):
        added_mass_of_damping(memory(), [0.0])


def test_consistency_finds_what_is_wrong():
    """A consistent body, the same with a constant 10 % of its variation added to A, and with a
    wrong infinite value.
    """
    good = memory(count=600, top=30.0)
    found = radiation_consistency(good)
    assert found.misfit[0, 0] < 0.01
    assert np.isclose(found.infinite[0, 0], 2.0, atol=2e-3)
    assert np.isclose(found.zero[0, 0], 2.0 + _added(0.0), rtol=5e-3)  # steps of 0.05 rad/s
    assert np.isnan(found.misfit[1, 1])
    doubled = replace(good, radiation_damping=2 * good.radiation_damping)
    # the implied variation is twice the one there is
    assert np.isclose(radiation_consistency(doubled).misfit[0, 0], 1.0, atol=0.1)
    lifted = replace(good, added_mass=good.added_mass + np.diag([0.3, 0, 0, 0, 0, 0]))
    assert np.isclose(radiation_consistency(lifted).infinite[0, 0], 2.3, atol=2e-3)
    assert radiation_consistency(lifted).misfit[0, 0] > 1
    assert consistency_text(good).endswith("(surge); that is within the usual 12 %")
    assert "(surge); up to 12 % is usual" in consistency_text(lifted)


def test_embedded_hull_agrees_with_itself(oc4):
    """Boundary-element coefficients of the OC4 semisubmersible: infinite-frequency added mass from
    damping within 0.3 % of the one that was solved for, zero-frequency within 0.3 % but in heave,
    whose added mass has no limit in water of finite depth.
    """
    hydro = oc4.model.hydro
    found = radiation_consistency(hydro)
    for k in range(6):
        assert np.isclose(found.infinite[k, k], hydro.added_mass_infinite[k, k], rtol=3e-3)
        if k != 2:
            assert np.isclose(found.zero[k, k], hydro.added_mass_zero[k, k], rtol=3e-3)
        assert found.misfit[k, k] < 0.05
    pairs = np.isfinite(found.misfit) & (np.tri(6).T > 0)
    assert pairs.sum() == 8  # six motions, surge with pitch, sway with roll


def test_modes_have_the_periods_of_openfasts_decays(oc4):
    """Free decays in still water, read to tenths of a per cent; drag moves their periods as
    much.
    """
    modes = oc4.points[0].modes
    for name, period in (("surge", 113.0), ("heave", 17.07), ("pitch", 25.6), ("tower_fa1", 2.309)):
        k = modes.names.index(name)
        damped = modes.frequency[k] * np.sqrt(1 - modes.damping_ratio[k] ** 2)
        assert np.isclose(2 * np.pi / damped, period, rtol=7e-3), name
