"""The solver with forces that it does not know, against closed forms."""

from dataclasses import dataclass, replace

import numpy as np
import pytest
from scipy.optimize import brentq

from fowtio_model.dynamics.dofs import RigidMotion
from fowtio_model.dynamics.equilibrium import NoEquilibrium, equilibrium
from fowtio_model.dynamics.excitation import calm
from fowtio_model.dynamics.force import ConstantMatrices, Force, LinearisedForce, LinearTerms
from fowtio_model.dynamics.settings import Settings
from fowtio_model.dynamics.solve import solve
from fowtio_model.hydro.drag.forces import MorisonDrag

X = ("mass.x",)
M, C, K = 2.0, 0.5, 3.0
OSCILLATOR = ConstantMatrices("oscillator", X, mass=[[M]], damping=[[C]], stiffness=[[K]])
OMEGA = np.geomspace(1e-5, 100, 1500)  # integrates the variance of the oscillator to 1e-4
TIGHT = Settings(tolerance=1e-10)


def white_noise(*levels):
    cases = calm(OMEGA, [0.0]).batched().take(np.zeros(len(levels), dtype=int))
    return replace(cases, wave_spectrum=cases.wave_spectrum + np.array(levels)[:, None, None])


class Given(Force):
    def __init__(self, dofs=X, name="given", **terms):
        self.name, self.dofs, self.given = name, dofs, LinearTerms(**terms)

    def linearise(self, position, excitation):
        return self.given


@dataclass(frozen=True)
class CubicSpring(Force, LinearisedForce):
    """The force -x³, with the mean and the variance of x as coefficients."""

    stage: int = 1
    position: float = 0.0
    name, dofs = "cubic spring", X

    def static(self, position):
        return -(position**3), 3 * position[..., None] ** 2

    def linearise(self, position, excitation):
        return replace(self, position=position)

    def update(self, motion, coefficients):
        return np.stack([motion.mean, motion.covariance[:, 0]], axis=1)

    def terms(self, coefficients):
        mean, variance = coefficients.swapaxes(0, 1)
        stiffness, force = 3 * (mean**2 + variance), -(mean**3) - 3 * mean * variance
        added = force + stiffness * (mean - self.position) + self.position**3
        return LinearTerms(stiffness=stiffness[..., None], mean_force=added)


@pytest.mark.parametrize("stage", [1, 2])
def test_duffing_oscillator(stage):
    """σ² (K + 3 σ²) = π S / (2 C), for load cases that converge at different rates."""
    levels = np.array([0.0, 0.1, 5.0])
    forces = [OSCILLATOR, Given(excitation=[[1.0]]), CubicSpring(stage)]
    found = solve(forces, white_noise(*levels), TIGHT)
    exact = (np.sqrt(K**2 + 6 * np.pi * levels / C) - K) / 6
    assert found.covariance[:, 0, 0] == pytest.approx(exact, rel=1e-4)
    assert found.converged.all()
    assert list(found.iterations) == [
        solve(forces, white_noise(s), TIGHT).iterations[0] for s in levels
    ]


def test_mean_position_under_a_mean_and_an_incoherent_force():
    """The expected spring force K μ + μ³ + 3 μ σ² balances the mean force."""
    forces = [OSCILLATOR, Given(residual_psd=[[1.0]], mean_force=[4.0]), CubicSpring()]
    found = solve(forces, white_noise(0.0), TIGHT)

    def variance(mean):
        return brentq(lambda v: v * (K + 3 * mean**2 + 3 * v) - np.pi / (2 * C), 0, 10)

    mean = brentq(lambda x: K * x + x**3 + 3 * x * variance(x) - 4.0, 0, 10)
    assert found.offset[0, 0] == pytest.approx(mean, rel=1e-4)
    assert found.covariance[0, 0, 0] == pytest.approx(variance(mean), rel=1e-4)


def test_absorber_stops_the_main_mass():
    """At the tuning frequency of an undamped absorber, its spring carries the whole force."""
    tuned, spring = OMEGA[1100] * (1 + 1e-9), 0.7
    absorber = ConstantMatrices(
        "absorber",
        ("absorber.x", *X),
        mass=np.diag([spring / tuned**2, 0.0]),
        stiffness=spring * np.array([[1, -1], [-1, 1]]),
    )
    found = solve([absorber, OSCILLATOR, Given(excitation=[[1.0]]), CubicSpring()], white_noise(1))
    assert found.retained == X
    assert found.to_wave[0, 0, 1100] == pytest.approx([-1 / spring, 0.0], abs=1e-7)  # detuning


def test_drag_on_another_body_acts_about_its_origin(plate):
    """A plate at the lever a damps a rotation by K a³ sqrt(8 / π) σ."""
    flap = RigidMotion("flap", origin=(50.0, 0.0, -3.0), motions=("pitch",))
    drag = MorisonDrag(plate(0.1, position=(52.0, 0.0, -3.0)), 100.0, flap, model="body")
    forces = [replace(OSCILLATOR, dofs=flap.dofs), Given(flap.dofs, excitation=[[1.0]]), drag]
    exact = brentq(lambda b: b - 0.1 * 2**3 * np.sqrt(4 / (M * (C + b))), 0, 10)
    # The grid omits 0.5 % of the variance of the velocity.
    assert solve(forces, white_noise(1)).forces[drag.name].item() == pytest.approx(exact, rel=3e-3)


@pytest.mark.parametrize("stage", [1, 2])
def test_failure_names_the_force_and_its_residual(stage):
    class Switch(CubicSpring):
        """It is stiff in large motions and soft in small ones, so it has no fixed point."""

        name = "switch"

        def update(self, motion, coefficients):
            return np.where(motion.covariance > 0.2, 50.0, 0.0)

        def terms(self, coefficients):
            return LinearTerms(stiffness=coefficients)

    forces = [OSCILLATOR, Given(excitation=[[1.0]]), Switch(stage)]
    found = solve(forces, white_noise(0.01, 1.0), Settings(max_iterations=12))
    assert found.converged.tolist() == [True, False]
    assert not found.take(0).failure
    assert "'switch' did not converge in 12 iterations (relative residual" in found.failure


@pytest.mark.parametrize(
    ("force", "message"),
    [
        (Given(damping=np.eye(2)), r"'given': damping has shape \(2, 2\)"),
        (Given(excitation=OMEGA), "'given': excitation has shape"),
        (Given(stiffness=[[np.nan]]), "'given': stiffness is not finite"),
        (Given(stiffness=[[1j]]), "use dynamic_stiffness"),
        (Given(name="oscillator"), "repeated: oscillator"),
    ],
)
def test_invalid_forces_are_named(force, message):
    with pytest.raises(ValueError, match=message):
        solve([OSCILLATOR, force], white_noise(1))


def test_no_equilibrium_names_the_degree_of_freedom():
    with pytest.raises(NoEquilibrium, match=r"no stiffness resists the mean force in mass\.x"):
        equilibrium([ConstantMatrices("thrust", X, force=[1.0])], X)


@dataclass(frozen=True)
class Notch(Force):
    """A force that jumps at x = 1, as one from a table does between two cells."""

    jump: float
    name, dofs = "notch", X

    def static(self, position):
        return np.where(position < 1, self.jump, -self.jump), np.zeros((len(position), 1, 1))

    def linearise(self, position, excitation):
        return LinearTerms()


def test_the_equilibrium_lies_at_a_slight_jump_of_a_force():
    spring = ConstantMatrices("spring", X, stiffness=[[K]], force=[K])
    assert equilibrium([spring, Notch(1e-6)], X) == pytest.approx(1, abs=1e-6)
    with pytest.raises(NoEquilibrium, match="after 50 steps"):
        equilibrium([spring, Notch(0.1)], X)
