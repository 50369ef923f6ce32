"""Moving mooring lines against closed forms, a line in two parts, and OpenFAST's MoorDyn."""

from dataclasses import replace

import moordyn
import numpy as np
import pytest
from scipy.linalg import eigh
from scipy.optimize import brentq
from scipy.stats import foldnorm

from fowtio.formats.deck.deck import read_deck
from fowtio.formats.mooring.moordyn import moordyn_mooring, read_moordyn
from fowtio.resources import case_folder
from fowtio_model.environment.airy import wavenumber
from fowtio_model.mooring.coupling import lines_and_shapes, platform_lines
from fowtio_model.mooring.dynamic import (
    _axial_coefficient,
    at_frequencies,
    line_response,
    nonlinear_variance_factor,
)
from fowtio_model.mooring.line_model import axial_stiffness, leg_matrices, mesh_response
from fowtio_model.mooring.system import mooring_state
from tests.support.dynamic_lines import catenary, moorings, narrow_sea


def only_leg(system, state):
    """Return the shapes of a system with one leg, and their stiffness and mass."""
    (leg,) = lines_and_shapes(system, state)[1][0]
    stiffness, _, mass = leg_matrices(system, leg.mesh, leg.shapes, leg.shapes)
    return leg, stiffness, mass


def natural_frequencies(system, state):
    """Return the lowest natural frequencies of one leg with fixed ends [rad/s]."""
    leg, stiffness, mass = only_leg(system, state)
    r = sum(leg.blocks)
    return np.sqrt(eigh(stiffness[:r, :r], mass[:r, :r])[0])


@pytest.mark.parametrize("bending", [0.0, 1e8])
def test_taut_string(bending):
    """ω = k sqrt((T + k² EI) / m) with k = π / L and the added mass, of a beam that turns at its
    ends.

    20 elements are within 0.1 %. The larger stiffness adds as much as the tension.
    """
    length, stretch = 100.0, 1e-3
    ends = {"a": ("fixed", (0, 0, -50)), "b": ("vessel", (length * (1 + stretch), 0, -50))}
    line = {"mass": 1025 * np.pi / 4 * 0.1**2, "diameter": 0.1, "stiffness": 1e8}  # without sag
    system = moorings(ends, [("a", "b", length)], **line)
    dynamics = replace(system.dynamics, bending_stiffness=np.array([bending]))
    system = replace(system, dynamics=dynamics)
    state = mooring_state(system, np.zeros(6))
    mass, wave = 2 * line["mass"], np.pi / length
    wanted = wave * np.sqrt((1e8 * stretch + wave**2 * bending) / mass)
    assert natural_frequencies(system, state)[0] == pytest.approx(wanted, rel=0.005)


def test_heavy_cable():
    """First symmetric mode of a shallow cable, Irvine and Caughey, Proc. R. Soc. A 341 (1974) 299.

    tan x = x - 4 x³ / λ² with x = ω L / 2 sqrt(m / H). Terms of the order (sag / span)² are left
    out there, here 0.1 %.
    """
    span, mass = 200.0, 50.0
    ends = {"a": ("fixed", (0, 0, -50)), "b": ("vessel", (span, 0, -50))}
    line = {"mass": mass, "diameter": 1e-3, "stiffness": 5e7}
    system = moorings(ends, [("a", "b", span * 1.001)], depth=np.inf, **line)
    state = mooring_state(system, np.zeros(6))
    pull, weight = state.fairlead_horizontal[0], system.weight_per_length[0]
    long = span * (1 + (weight * span / pull) ** 2 / 8)
    parameter = (weight * span / pull) ** 2 * span * 5e7 / (pull * long)
    x = brentq(lambda x: np.sin(x) - (x - 4 * x**3 / parameter) * np.cos(x), np.pi / 2 + 1e-6, 4.0)
    wanted = 2 * x / span * np.sqrt(pull / mass)
    found = natural_frequencies(system, state)
    assert np.abs(found / wanted - 1).min() < 0.01


@pytest.mark.extended
def test_drag_at_the_moving_end_of_a_taut_line():
    """A stiff line turns about its anchor: ½ ρ Cd D sqrt(8/π) σ L / 4 damps the end, and no
    more.
    """
    length, sigma, omega = 100.0, 0.8, 0.4
    ends = {"a": ("fixed", (0, 0, -150)), "b": ("vessel", (0, 0, -50 + 0.05))}
    system = moorings(ends, [("a", "b", length)], mass=9.0, diameter=0.1, stiffness=2e10, drag=1.2)
    lines = platform_lines(system, mooring_state(system, np.zeros(6)))
    spectra = narrow_sea(lines, [0, sigma / omega, 0, 0, 0, 0], omega)
    found = line_response(lines, spectra)
    damping = found.force[0, 1, 1].imag[5] / 0.4  # at 0.4 rad/s
    wanted = 0.5 * 1025 * 1.2 * 0.1 * np.sqrt(8 / np.pi) * sigma * length / 4
    assert damping == pytest.approx(wanted, rel=0.01)


def test_static_limit():
    """The reduced line has the analytic stiffness of the catenary, and nothing is added to it."""
    system = catenary()
    state = mooring_state(system, np.zeros(6))
    found = only_leg(system, state)[1][-3:-1, -3:-1]  # the fairlead moves along and up
    np.testing.assert_allclose(found, state.stiffness[:3:2, :3:2], rtol=0.01)  # 20 elements
    lines = platform_lines(system, state)
    response = line_response(lines, narrow_sea(lines, [1, 0, 1, 0, 0, 0]))
    assert not np.any(response.force @ at_frequencies(response.omega, np.zeros(1)))
    assert not np.any(response.tension @ at_frequencies(response.omega, np.zeros(1)))


@pytest.mark.parametrize(
    ("period", "stiffness", "damping"), [(113.0, 70.3e3, 28.7e3), (13.0, 37.0e3, 259e3)]
)
def test_harmonic_surge_against_moordyn(period, stiffness, damping):
    """Force of the three lines of the OC4 semisubmersible in phase and out of phase with surge.

    Amplitude 3 m; MoorDyn 2.7.2 (MoorDyn-C), third cycle, extrapolated to a time step of zero.
    """
    mooring = read_deck(case_folder("oc4_deepcwind") / "input" / "moordyn.fst").mooring
    state, omega = mooring_state(mooring, np.zeros(6)), 2 * np.pi / period
    lines = platform_lines(mooring, state)
    size = 3.0 * 8 / (3 * np.pi) / np.sqrt(8 / np.pi)  # Gaussian motion with the drag of a sine
    response = line_response(lines, narrow_sea(lines, [1, 0, 0, 0, 0, 0], omega, size))
    force = (response.force[0, 0, 0] @ at_frequencies(response.omega, np.array([omega])))[0]
    assert state.stiffness[0, 0] + force.real == pytest.approx(stiffness, rel=0.05)
    assert force.imag / omega == pytest.approx(damping, rel=0.03)


HEAVY_CHAIN = """--- MoorDyn ---
A leeward line of VolturnUS-S (Allen et al. 2020, NREL/TP-5000-76773)
--- LINE TYPES ---
Name Diam MassDen EA BA EI Cd Ca CdAx CaAx
(-) (m) (kg/m) (N) (N-s) (-) (-) (-) (-) (-)
chain 0.333 685 3.27e9 2.5e7 0 2.0 0.82 0.4 0.27
--- POINTS ---
ID Type X Y Z M V CdA Ca
(-) (-) (m) (m) (m) (kg) (m^3) (m^2) (-)
1 Fixed -771 0 -200 0 0 0 0
2 Coupled 0 0 -14 0 0 0 0
--- LINES ---
ID LineType AttachA AttachB UnstrLen NumSegs Outputs
(-) (-) (-) (-) (m) (-) (-)
1 chain 1 2 850 100 -
--- OPTIONS ---
0.0005 dtM
200 WtrDpth
5 TmaxIC
--- END ---
"""


@pytest.mark.slow
def test_a_slack_chain_at_a_tower_frequency_against_moordyn(tmp_path):
    """The chain has its stretching mode at 0.63 Hz, so the tension at 0.5 Hz is sensitive to it.

    A motion at wave frequency provides the drag. It also moves MoorDyn's touchdown point, which
    is fixed here; hence the tolerance.
    """
    path = tmp_path / "chain.dat"
    path.write_text(HEAVY_CHAIN, encoding="utf-8")
    omega, amplitude = 2 * np.pi * np.array([0.11, 0.5]), np.array([0.3, 0.01])
    step, transient, period = 0.01, 30.0, 100.0
    time = np.arange(0, transient + period, step)
    surge = np.sin(np.outer(np.r_[time, time[-1] + step], omega)) @ amplitude
    solver = moordyn.Create(str(path))
    moordyn.Init(solver, [0.0, 0.0, -14.0], [0.0] * 3)
    tension = []
    for t, x, speed in zip(time, surge, np.diff(surge) / step, strict=False):
        moordyn.Step(solver, [x, 0.0, -14.0], [speed, 0.0, 0.0], t, step)
        tension.append(np.linalg.norm(moordyn.GetLineNodeTen(moordyn.GetLine(solver, 1), 0)))
    moordyn.Close(solver)
    harmonic = (tension * np.exp(-1j * omega[1] * time))[-round(period / step) :]
    expected = 2 * abs(harmonic.mean()) / amplitude[1]

    system = moordyn_mooring(read_moordyn(path))
    state = mooring_state(system, np.zeros(6))
    lines = platform_lines(system, state)
    waves, tower = (
        narrow_sea(lines, np.eye(6)[0], w, a / np.sqrt(2))
        for w, a in zip(omega, amplitude, strict=True)
    )
    response = line_response(lines, waves + tower)
    (dynamic,) = response.tension[0, 1, 0, 0] @ at_frequencies(response.omega, omega[1:])
    assert abs(state.stiffness[0, 0] + dynamic) == pytest.approx(expected, rel=0.15)


@pytest.mark.parametrize("in_waves", [False, True])
def test_a_line_of_two_parts(in_waves):
    """A connect point in the middle changes nothing but the elements, which are finer with it."""
    whole = catenary(in_waves=in_waves)
    points = {
        "a": ("fixed", (-837.6, 0, -200)),
        "b": ("vessel", (-40.868, 0, -14)),
        "c": ("connect", (-300, 0, -150)),
    }
    parts = moorings(points, [("a", "c", 500.0), ("c", "b", 335.35)], in_waves=in_waves)
    found = []
    for system in (whole, parts):
        lines = platform_lines(system, mooring_state(system, np.zeros(6)), [0.3])
        motion = [1, 0.3, 0.7, 0, 0.01, 0] + [1] * in_waves
        found.append(line_response(lines, narrow_sea(lines, motion)))
    for name, last in (
        ("force", (0, slice(0, 3), slice(0, 3))),
        ("tension", (0, 0, -1, slice(0, 3))),
    ):
        one, other = (getattr(r, name)[last][..., 1:14] for r in found)  # to 1 rad/s
        assert np.abs(one - other).max() < 0.05 * np.abs(one).max()
    np.testing.assert_allclose(
        found[0].nonlinearity[0, :, 0], found[1].nonlinearity[0, [0, 1], [-1, 0]], rtol=0.02
    )


def bridles():
    """Return three lines that split into two bridles each, mirror images about the x axis."""
    points, lines = {}, []
    for k, angle in enumerate(np.radians([60, 180, 300])):
        out = np.array([np.cos(angle), np.sin(angle), 0])
        side = np.array([-out[1], out[0], 0])
        points |= {
            f"anchor{k}": ("fixed", 600 * out - [0, 0, 200]),
            f"junction{k}": ("connect", 50 * out - [0, 0, 114]),
            f"left{k}": ("vessel", 5 * out + 8 * side - [0, 0, 90]),
            f"right{k}": ("vessel", 5 * out - 8 * side - [0, 0, 90]),
        }
        lines.append((f"anchor{k}", f"junction{k}", 565.0))
        lines += [(f"junction{k}", f"{side}{k}", 50.0) for side in ("left", "right")]
    return moorings(points, lines, mass=561.0, diameter=0.16, stiffness=2.3e9, drag=2.0)


def test_tension_of_bridles():
    """In small motions it is that of their last elements, 2.5 m long, and mirrored lines agree."""
    system = bridles()
    lines, shapes = lines_and_shapes(system, mooring_state(system, np.zeros(6)))
    leg = shapes[0][0]
    mesh, fairleads = leg.mesh, lines.legs[0].fairleads[0, 0]
    pitch, place = np.array([0, 0, 0, 0, 0.02, 0]), 7  # 0.56 rad/s
    for size in (0.01, 0.05, 0.2):
        response = line_response(lines, narrow_sea(lines, pitch, lines.omega[place], size))
        found = (lines.gradient[0, 0, :, 0] + response.tension[0, 0, ..., place]) @ pitch
        drag, omega = response.coefficients[0][0, 0], lines.omega[[place]]
        still = np.zeros((1, *drag.shape, 1))
        moved = mesh_response(system, leg, omega, drag, fairleads @ pitch[:, None], still)[..., 0]
        strain = mesh.element_motion(moved)[2, :, 0] / mesh.unstretched
        along = axial_stiffness(system, mesh, omega)[:, 0] * strain
        np.testing.assert_allclose(found[[1, 2]], along[[39, 59]], rtol=0.01)
        np.testing.assert_allclose(found[[0, 1, 2]], found[[6, 8, 7]], rtol=1e-3)


def test_a_line_that_moves_with_the_water():
    """A neutrally buoyant line between two points that drift with a long wave feels no force."""
    ends = {"a": ("vessel", (-10, 0, -10)), "b": ("vessel", (10, 0, -10))}
    line = {"mass": 1025 * np.pi / 4 * 0.2**2, "diameter": 0.2, "stiffness": 1e7}
    system = moorings(ends, [("a", "b", 19.9)], depth=20.0, in_waves=True, **line)
    lines = platform_lines(system, mooring_state(system, np.zeros(6)), [np.pi / 2])
    omega, place = lines.omega[1], 1  # 0.25 rad/s
    k = wavenumber(omega, 20.0, 9.81)
    water = -1j * np.cosh(10 * k) / np.sinh(20 * k)  # displacement per metre of the wave
    response = line_response(lines, narrow_sea(lines, [0, water, 0, 0, 0, 0, 1], omega))
    moved, still = response.force[0, 1, [1, 6], place]
    assert abs(moved * water + still) < 0.03 * abs(still)  # the wave is 18 line lengths long


def test_nonlinearity():
    """A linear tension has its own variance; one that is all drag that of |u| u but for 4 %."""
    assert nonlinear_variance_factor(np.array(1.0)) == pytest.approx(1.0)
    gaussian = 3 / (8 / np.pi)  # E[u⁴] over the square of the linear coefficient
    assert nonlinear_variance_factor(np.array(2.0)) == pytest.approx(gaussian, rel=0.04)
    # In a regular wave, the first harmonic of |u| u has the coefficient 8 a / 3π, with a = √2 σ.
    harmonic = (8 * np.sqrt(2) / (3 * np.pi)) ** 2 / (8 / np.pi)
    assert nonlinear_variance_factor(np.array(2.0), regular=True) == pytest.approx(harmonic)


@pytest.mark.parametrize("current", [0.0, 0.2, -0.5, 3.0])
def test_the_axial_drag_in_a_current_has_the_mean_slope_of_a_folded_normal_distribution(current):
    std = 0.4
    expected = 2 * foldnorm.mean(abs(current) / std, scale=std)
    assert _axial_coefficient(np.array(current), np.array(std**2)) == pytest.approx(expected)
