"""The passes of the harmonic balance for an oscillator that gusts make unstable for a while."""

import numpy as np
import pytest
from scipy.integrate import solve_ivp

from fowtio_model.dynamics import harmonic_balance
from fowtio_model.dynamics.force import ConstantMatrices, Force, LinearTerms, NonlinearForce
from fowtio_model.dynamics.periodic_record import PeriodicRecord

DOFS = ("heave",)
PERIOD = 2000.0  # s
DAMPING = 0.1  # mass and stiffness are 1
OMEGA = 2 * np.pi / PERIOD * np.array([290, 311, 320, 337])  # of the load, about the resonance
PHASE = np.array([0.0, 2.0, 4.5, 1.0])


def load(time):
    return 0.01 * np.cos(np.multiply.outer(time, OMEGA) + PHASE).sum(axis=-1)


def stall_force(time, velocity):
    """In three gusts, a force cancels 2.5 times the damping. It saturates at a velocity of 1."""
    from_centres = np.subtract.outer(time, [400, 950, 1500]) / [80, 140, 110]
    gusts = np.exp(-(from_centres**4)).sum(axis=-1)
    return 2.5 * DAMPING * gusts * np.tanh(velocity)


class Stall(Force, NonlinearForce):
    name = "stall"
    dofs = DOFS
    weak = True
    repeated = True

    def __init__(self, record):
        self.record = record
        zero = np.zeros((len(record.grid.omega), 1, 1))
        self.linear_part = LinearTerms(dynamic_stiffness=zero, excitation=zero)

    def residual(self, motion):
        time = self.record.time()
        velocity = self.record.series(self.record.rate(motion))[:, 0]
        return self.record.amplitudes((load(time) + stall_force(time, velocity))[:, None])


class StallAtInstants(Stall):
    """The same force, which can be evaluated again at single instants."""

    def residual(self, motion):
        time = self.record.time()
        self.instants = len(time)
        self.last = stall_force(time, self.record.series(self.record.rate(motion))[:, 0])
        return super().residual(motion)

    def change_at(self, instants, position, velocity):
        change = stall_force(self.record.time()[instants], velocity[:, 0]) - self.last[instants]
        self.last[instants] += change
        return change[:, None]


def periodic_solution(force=Stall):
    record = PeriodicRecord(PERIOD, np.zeros(1), np.zeros((2000, 1), complex))
    oscillator = ConstantMatrices(
        "mode", DOFS, mass=[[1.0]], damping=[[DAMPING]], stiffness=[[1.0]]
    )
    forces = [oscillator, force(record)]
    solved = harmonic_balance.solve_periodic(forces, DOFS, np.zeros(1), record, {})
    return record.time(), record.series(solved.motion)[:, 0]


@pytest.mark.slow
@pytest.mark.parametrize(("force", "passes"), [(Stall, 60), (StallAtInstants, 4)])
def test_a_vibration_that_grows_in_gusts_is_that_of_a_time_integration(force, passes, monkeypatch):
    monkeypatch.setattr(harmonic_balance, "MAX_PASSES", passes)
    time, motion = periodic_solution(force)

    def rates(t, state):
        position, velocity = state
        return velocity, load(t) + stall_force(t, velocity) - DAMPING * velocity - position

    # The start from rest has decayed by exp(-12) before the first gust.
    expected = solve_ivp(rates, (0.0, PERIOD), [0.0, 0.0], t_eval=time, rtol=1e-8, atol=1e-10).y[0]
    assert np.abs(expected).max() > 5 * np.abs(expected[time < 250]).max()
    tolerance = harmonic_balance.PASS_TOLERANCE
    assert motion.std() == pytest.approx(expected.std(), rel=tolerance)
    assert motion.max() == pytest.approx(expected.max(), rel=tolerance)


def test_andersons_method_alone_stagnates_in_these_gusts(monkeypatch):
    """With the plain steps, about 30 passes suffice."""
    monkeypatch.setattr(harmonic_balance, "MAX_PASSES", 60)
    periodic_solution()
    monkeypatch.setattr(harmonic_balance, "_PATIENCE", 60)
    with pytest.raises(ValueError, match="does not converge"):
        periodic_solution()


def test_a_force_without_a_value_is_not_blamed_for_the_motion(monkeypatch):
    def out_of_range(self, motion):
        raise ValueError("the line cannot reach")

    monkeypatch.setattr(Stall, "residual", out_of_range)
    with pytest.raises(ValueError, match=r"the iteration diverges"):
        periodic_solution()


@pytest.mark.filterwarnings("error")
@pytest.mark.parametrize("growth", [1.0, 1e30], ids=["stagnation", "overflow"])
def test_a_hopeless_iteration_ends_early_and_without_warnings(growth):
    sizes, random = [1.0], np.random.default_rng(0)

    class Erratic(Stall):
        weak = repeated = False

        def residual(self, motion):
            sizes.append(growth * sizes[-1])
            return sizes[-1] * random.normal(size=motion.shape)

    with pytest.raises(ValueError, match="does not converge"):
        periodic_solution(Erratic)
    assert len(sizes) < harmonic_balance.MAX_ITERATIONS / 2


def test_a_vibration_without_bound_is_left_to_a_time_integration():
    class Undamped(StallAtInstants):
        def change_at(self, instants, position, velocity):
            return velocity

    with pytest.raises(ValueError, match="does not decay between gusts"):
        periodic_solution(Undamped)
