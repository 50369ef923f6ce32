"""Fatigue: closed forms, published S-N values, rainflow of synthesised histories, phases around a
tower.
"""

from dataclasses import replace

import fatpack
import numpy as np
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from scipy.integrate import quad
from scipy.special import gamma

from fowtio_model.environment.sea import SeaState, wave_spectrum
from fowtio_model.loads.fatigue import (
    RANGE_METHODS,
    TubeSection,
    bending_directions,
    damage_equivalent_load,
    damage_rate,
    moments_around,
    range_distribution,
    range_moment,
    stress_moments,
)
from fowtio_model.loads.sn_curves import (
    ENVIRONMENTS,
    SNCurve,
    effective_thickness,
    mooring_area,
    mooring_stress_curve,
    sn_curve,
    thickness_factor,
    weld_concentration,
)
from validation.tools.gaussian import cross_moments, gaussian_histories

OMEGA = np.linspace(0.002, 6.0, 6000)


def resonance(frequency, damping, variance):
    shape = 1 / ((frequency**2 - OMEGA**2) ** 2 + (2 * damping * frequency * OMEGA) ** 2)
    return variance * shape / np.trapezoid(shape, OMEGA)


def sea(height, period):
    return wave_spectrum(SeaState(significant_height=height, peak_period=period, gamma=2.2), OMEGA)


# stress spectra [MPa2/(rad/s)] of what a tower base sees: turbulence below 0.05 Hz, waves, the
# tower or the pitch mode
SPECTRA = {
    "wind and waves": 60 * np.exp(-OMEGA / 0.05) / 0.05 + 80 * sea(4.0, 10.0),
    "waves and tower": 30 * np.exp(-OMEGA / 0.05) / 0.05
    + 80 * sea(2.0, 8.0)
    + resonance(2.6, 0.01, 5.0),
    "pitch and waves": resonance(0.25, 0.1, 50.0) + 80 * sea(3.0, 9.0),
}


@pytest.mark.parametrize("power", [3, 4, 5])
@pytest.mark.parametrize("method", RANGE_METHODS)
def test_a_narrow_band_has_rayleigh_ranges(method, power):
    """E[S^m] = (2 sqrt(2 m0))^m Gamma(1 + m/2) at the rate of upcrossings."""
    frequency, width, variance = 0.1, 2e-4, 3.0
    m = variance * np.array(
        [1.0, frequency, frequency**2 * (1 + width**2), frequency**4 * (1 + 6 * width**2)]
    )
    ranges = range_distribution(m, method)
    closed = np.sqrt(m[2] / m[0]) * (2 * np.sqrt(2 * variance)) ** power * gamma(1 + power / 2)
    # a relative band width of 2e-4 departs from the limit by its square, 4e-8 times a factor of
    # about 4
    assert ranges.rate * range_moment(ranges, power) == pytest.approx(closed, rel=1e-6)


@pytest.mark.parametrize("name", SPECTRA)
@pytest.mark.extended
def test_dirlik_agrees_with_rainflow_of_50_hours(name):
    spectrum = SPECTRA[name]
    m = stress_moments(spectrum, OMEGA)
    histories = gaussian_histories(spectrum, OMEGA, 3600.0, 0.125, np.random.default_rng(7), 50)
    counted = [fatpack.find_rainflow_ranges(x, k=256) for x in histories]
    for power in (3, 4, 5):
        counted_range = (sum((r**power).sum() for r in counted) / (50 * 3600)) ** (1 / power)
        # Dirlik's own scatter is 5 to 10 % in the equivalent range; 50 hours scatter by 1 % at m =
        # 5
        assert damage_equivalent_load(range_distribution(m), power) == pytest.approx(
            counted_range, rel=0.10
        )
        assert damage_equivalent_load(
            range_distribution(m, "tovo_benasciutti"), power
        ) == pytest.approx(counted_range, rel=0.10)
        # narrow-band damage is an upper bound for Gaussian stresses (Rychlik 1993); 1 % scatter of
        # the sample
        assert (
            damage_equivalent_load(range_distribution(m, "narrow_band"), power)
            > 0.99 * counted_range
        )


def test_synthesised_histories_have_the_spectrum():
    spectrum = SPECTRA["waves and tower"]
    x = gaussian_histories(spectrum, OMEGA, 3600.0, 0.125, np.random.default_rng(3), 50)
    inside = np.pi / 3600 < OMEGA  # what half a harmonic cannot hold is left out
    # 50 hours, slow wind
    assert x.var() == pytest.approx(np.trapezoid(spectrum[inside], OMEGA[inside]), rel=0.02)
    rate = np.diff(x, axis=1) / 0.125
    # chord of 0.125 s instead of the derivative: at the tower's 2.6 rad/s (0.125 * 2.6)^2 / 12 =
    # 0.9 %
    assert rate.var() == pytest.approx(np.trapezoid(spectrum * OMEGA**2, OMEGA), rel=0.02)
    kurtosis = np.mean(x**4) / x.var() ** 2
    assert kurtosis == pytest.approx(3.0, abs=0.1)  # Gaussian


@given(
    st.floats(1e-3, 1e9),
    st.floats(0.01, 10.0),
    st.floats(0.05, 0.98),
    st.floats(0.0, 1.0),
    st.sampled_from(RANGE_METHODS),
)
@settings(max_examples=80)
def test_stress_and_time_scale_as_they_must(variance, frequency, irregularity, share, method):
    """Moments of any process: m1 lies between m0 m2 bounds; scaling stress by a and time by b
    scales E[S^m] and rates.
    """
    m2, m4 = 1.0, 1 / irregularity**2
    m1 = irregularity + share * (1 - irregularity)  # sqrt(m2 / m4) m2 <= m1 <= sqrt(m0 m2), Schwarz
    m = np.array([1.0, m1, m2, m4])
    one = range_distribution(m, method)
    other = range_distribution(variance * m * frequency ** np.array([0, 1, 2, 4]), method)
    assert other.rate == pytest.approx(frequency * one.rate)
    for power in (3.0, 5.0):
        expected = variance ** (power / 2) * range_moment(one, power)
        assert range_moment(other, power) == pytest.approx(expected, rel=1e-6)


@pytest.mark.parametrize("method", RANGE_METHODS)
def test_partial_moments_are_integrals_of_the_density(method):
    ranges = range_distribution(stress_moments(SPECTRA["waves and tower"], OMEGA), method)
    value, _ = quad(lambda s: s**3 * density(ranges, s), 0.0, 20.0)
    assert range_moment(ranges, 3.0, 20.0) == pytest.approx(value, rel=1e-8)  # quadrature


def density(ranges, s):
    """Probability density of a stress range s (...) of one process."""
    z = np.asarray(s)[..., None] / ranges.scale
    parts = ranges.weight * ranges.shape / ranges.scale * z ** (ranges.shape - 1)
    return np.sum(parts * np.exp(-(z**ranges.shape)), axis=-1)


def cycles_to_failure(curve, stress_range):
    """N(S) of the two lines of a curve."""
    s = np.asarray(stress_range) / 1e6
    steep = 10**curve.intercept * s**-curve.slope
    if not curve.knee:
        return steep
    flat = 10**curve.second_intercept * s**-curve.second_slope
    return np.where(s < curve.knee / 1e6, flat, steep)


# DNV-RP-C203 (2016), table 2-1: stress range [MPa] at 1e7 cycles
FATIGUE_LIMIT = {
    "B1": 106.97,
    "B2": 93.59,
    "C": 73.10,
    "C1": 65.50,
    "C2": 58.48,
    "D": 52.63,
    "E": 46.78,
    "F": 41.52,
    "F1": 36.84,
    "F3": 32.75,
    "G": 29.24,
    "W1": 26.32,
    "W2": 23.39,
    "W3": 21.05,
}


@pytest.mark.parametrize("detail", FATIGUE_LIMIT)
@pytest.mark.parametrize("environment", ENVIRONMENTS[:2])
def test_the_curves_of_dnv(detail, environment):
    """The published fatigue limits lie on both lines in air, on the second at sea, where the lines
    meet at 1e6 cycles.
    """
    curve, limit = sn_curve(detail, environment), FATIGUE_LIMIT[detail] * 1e6
    # log a has three decimals: 0.0005 ln 10 is 0.12 % in cycles, of two intercepts and the limit's
    # rounding
    for side in (0.9999, 1.0001) if environment == "air" else (1.0,):
        assert cycles_to_failure(curve, limit * side) == pytest.approx(1e7, rel=0.008)
    meets = 1e7 if environment == "air" else 1e6
    for side in (0.9999, 1.0001):
        # of the slopes' difference
        assert cycles_to_failure(curve, curve.knee * side) == pytest.approx(meets, rel=0.02)


def test_free_corrosion_has_one_slope_and_a_third_of_the_life():
    # DNV-RP-C203: log a of table 2-4 lies 0.477 (a factor of 3) below the first line in air
    for detail in ("C", "D", "W2"):
        air, free = sn_curve(detail), sn_curve(detail, "free_corrosion")
        assert air.intercept - free.intercept == pytest.approx(np.log10(3), abs=2e-3)
        assert free.knee == 0.0


@pytest.mark.parametrize(("detail", "in_air"), [("C", 0.05), ("C1", 0.10), ("C2", 0.15)])
def test_free_corrosion_has_its_own_thickness_exponents(detail, in_air):
    # DNV-RP-C203 (2016), tables 2-1 and 2-4
    assert sn_curve(detail).thickness_exponent == in_air
    assert sn_curve(detail, "free_corrosion").thickness_exponent == 0.15


def test_mooring_curves_have_their_constants():
    # DNV-OS-E301: studless chain 6.0e10 at s^3
    chain = mooring_stress_curve("studless_chain")
    assert cycles_to_failure(chain, 50e6) == pytest.approx(6.0e10 / 50**3)
    assert mooring_area("studless_chain", 0.1) == pytest.approx(
        2 * mooring_area("spiral_strand_wire", 0.1)
    )


def test_two_slopes_integrate_to_the_sum_over_ranges():
    """Closed form against the plain integral of p(S) / N(S)."""
    ranges = range_distribution(1e12 * stress_moments(SPECTRA["wind and waves"], OMEGA) * 4)
    curve = sn_curve("F", "air")
    s = np.linspace(0, 4e8, 400_001)[1:]
    direct = np.trapezoid(density(ranges, s) / cycles_to_failure(curve, 1.3 * s), s)
    # the lines meet at 41.52 MPa within 3 decimals of log a; trapezoids of 1 kPa
    assert damage_rate(ranges, curve, 1.3) == pytest.approx(ranges.rate * direct, rel=1e-3)


def test_one_slope_is_the_textbook_formula():
    ranges = range_distribution(
        stress_moments(1e12 * SPECTRA["pitch and waves"], OMEGA), "narrow_band"
    )
    curve = replace(sn_curve("D"), second_slope=None, second_intercept=None)
    m0 = 1e12 * np.trapezoid(SPECTRA["pitch and waves"], OMEGA)
    closed = ranges.rate * (2 * np.sqrt(2 * m0) / 1e6) ** 3 * gamma(2.5) / 10**12.164
    assert damage_rate(ranges, curve) == pytest.approx(closed, rel=1e-9)
    assert damage_rate(ranges, curve, 2.0) == pytest.approx(8 * closed, rel=1e-9)


def test_thickness_and_misalignment():
    curve = sn_curve("F")
    assert thickness_factor(curve, 0.020) == 1.0  # errata 8.7: above the reference thickness only
    assert thickness_factor(curve, 0.050) == pytest.approx(2**0.25)
    # equation 8.8 by hand: t 27 mm, D 6 m, weld 30 mm, 0.15 t out of line
    by_hand = 1 + 0.45 * np.exp(-0.91 * 0.03 / np.sqrt((6.0 - 0.027) * 0.027))
    assert weld_concentration(0.027, 6.0, 0.03) == pytest.approx(by_hand)
    assert weld_concentration(0.027, 6.0, 0.03, misalignment=0.0) == 1.0
    # 14 mm + 0.66 weld widths, as in OWI-Lab's implementation of DNV-RP-C203
    assert effective_thickness(0.09, weld_width=0.05) == pytest.approx(0.047)
    assert effective_thickness(0.03, weld_width=0.05) == 0.03


def test_a_tube_is_a_tube():
    tube = TubeSection(diameter=6.0, thickness=0.027)
    # thin wall, (t/D)^2
    assert tube.second_moment == pytest.approx(np.pi / 8 * 5.973**3 * 0.027, rel=1e-4)
    assert tube.modulus == pytest.approx(tube.second_moment / 3)
    with pytest.raises(ValueError, match=r"cannot have a wall of 4 m"):
        TubeSection(diameter=6.0, thickness=4.0)


def test_stress_signs_around_the_tower():
    """Thrust downwind (My > 0) presses the downwind side; a moment about +x stretches the side of
    +y.
    """
    rows = (
        bending_directions(np.radians([0.0, 90.0, 180.0]))
        / TubeSection(diameter=6.0, thickness=0.027).modulus
    )
    assert rows[0] @ [0.0, 1.0] < 0 < rows[2] @ [0.0, 1.0]
    assert rows[1] @ [1.0, 0.0] > 0
    assert rows[0] @ [1.0, 0.0] == pytest.approx(0.0)


def test_phases_decide_where_a_tower_breaks():
    """In phase, fore-aft and sideways moments of one size leave one diameter free; a quarter period
    apart they load all alike.
    """
    tube = TubeSection(diameter=6.0, thickness=0.027)
    angles = np.radians(np.arange(0, 360, 45))
    rows, spectrum = bending_directions(angles) / tube.modulus, SPECTRA["wind and waves"][None]
    for phase, spread in ((1.0, "line"), (1j, "circle")):
        transfer = np.stack([np.ones(len(OMEGA), dtype=complex), np.full(len(OMEGA), phase)])[
            :, None
        ]
        m = moments_around(rows, cross_moments(transfer, spectrum, OMEGA))
        stress = rows @ transfer[:, 0]
        direct = stress_moments(np.abs(stress) ** 2 * spectrum, OMEGA)
        assert m == pytest.approx(direct, rel=1e-9, abs=1e-12 * direct.max())
        if spread == "line":
            # at 45 degrees (sin - cos) vanishes
            assert m[1, 0] == pytest.approx(0.0, abs=1e-9 * m[3, 0])
        else:
            assert m[:, 0] == pytest.approx(m[0, 0])


def test_many_states_at_once_are_the_same_as_one_by_one():
    rng = np.random.default_rng(2)
    transfer = rng.normal(size=(2, 3, 50)) + 1j * rng.normal(size=(2, 3, 50))
    omega, spectra = np.linspace(0.1, 2, 50), rng.uniform(size=(4, 3, 50))
    rows = (
        bending_directions(np.linspace(0, 2 * np.pi, 7))
        / TubeSection(diameter=6.0, thickness=0.027).modulus
    )
    together = moments_around(rows, cross_moments(transfer, spectra, omega))
    for k in range(4):
        assert together[k] == pytest.approx(
            moments_around(rows, cross_moments(transfer, spectra[k], omega))
        )
    curve = sn_curve("D", "seawater")
    all_damage = damage_rate(range_distribution(together * 1e24), curve)
    assert all_damage[2, 3] == pytest.approx(
        float(damage_rate(range_distribution(together[2, 3] * 1e24), curve))
    )


@pytest.mark.parametrize("nonlinearity", [0.8, 1.0, 1.9])
def test_amplitudes_that_are_powers(nonlinearity):
    """Ranges against sampled powers of Rayleigh amplitudes; the variance stays."""
    amplitude = np.sqrt(-2 * np.log((np.arange(200000) + 0.5) / 200000)) ** nonlinearity
    ranges = 2 * 3.0 * amplitude / np.sqrt((amplitude**2).mean() / 2)
    moments = np.array([9.0, 0.9, 0.09, 0.0009])  # 0.1 Hz
    found = range_distribution(moments, "narrow_band", nonlinearity)
    assert damage_equivalent_load(found, 4) == pytest.approx(
        (0.1 * (ranges**4).mean()) ** 0.25, rel=5e-3
    )
    assert damage_equivalent_load(found, 2) == pytest.approx((0.1 * 8 * 9.0) ** 0.5)


def test_a_process_at_rest_does_no_damage():
    ranges = range_distribution(np.zeros((2, 4)))
    assert damage_rate(ranges, sn_curve("D")) == pytest.approx([0.0, 0.0])
    assert damage_equivalent_load(ranges, 4) == pytest.approx([0.0, 0.0])


def test_unknown_names_are_refused_with_the_known_ones():
    with pytest.raises(ValueError, match="B1, B2, C"):
        sn_curve("X")
    with pytest.raises(ValueError, match="air, seawater"):
        sn_curve("D", "vacuum")
    with pytest.raises(ValueError, match="studless_chain"):
        mooring_stress_curve("polyester")
    with pytest.raises(ValueError, match="dirlik"):
        range_distribution(np.ones(4), "rainflow")
    with pytest.raises(ValueError, match="other way round"):
        SNCurve(name="half", slope=3.0, intercept=12.0, second_slope=5.0)
    with pytest.raises(ValueError, match="must be positive"):
        SNCurve(name="flat", slope=0.0, intercept=12.0)


@pytest.mark.parametrize("slope", [0.5, 1.0, 2.0])
def test_dirlik_s_ranges_add_up_to_the_total_variation(slope):
    """Every cycle rises once, so the ranges per second are half the mean speed, √(2π m2).

    Dirlik's Q provides for this. He rounded √(π/2) to 1.25, which leaves 0.1 %.
    """
    omega = np.linspace(0.05, 6.0, 2000)
    moments = stress_moments(omega**-slope, omega)
    total = damage_equivalent_load(range_distribution(moments), 1.0)
    assert total == pytest.approx(np.sqrt(2 * np.pi * moments[2]), rel=1e-3)
