"""The release of every initial value of an FMU, in still water and steady wind.

Each release is repeated with linear drag. The wave forces then replace that drag by Morison's drag
of all members, computed here from the velocities of the first simulation. If the binary has the
right drag, both simulations have the same motion, whatever its rotor and controller do.
"""

from __future__ import annotations

from collections.abc import Iterator

import numpy as np

from fowtio.export.fmu.build_tables import drag_of
from fowtio.export.fmu.names import FROUDE_POWERS, initial_name, input_name
from fowtio.export.fmu.trials.bench import STEADY, STILL, Bench, TrialFinding
from fowtio.parallel import in_threads
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.froude import frequency_factor
from fowtio_model.state_space.equations import motion_signals
from fowtio_model.state_space.ports import DRAG_VELOCITIES, WAVE_FORCES

RELEASE_TOLERANCE = 0.05  # of the largest velocity; a few times the error of the reduced elements
_STEP, _STEPS = 0.025, 2400  # s at full scale; a minute holds some periods of heave and pitch
_SIZES = {"m": 1.0, "rad": 0.03, "m/s": 0.2, "rad/s": 0.005}  # of the releases at full scale


def release_trial(bench: Bench) -> Iterator[TrialFinding]:
    """Start the FMU from each initial value (`Initial.*`) in turn, and yield the largest error."""
    errors = release_errors(bench)
    if not errors:  # all motions are locked
        return
    worst = max(errors, key=errors.__getitem__)
    text = f"The largest error is {100 * errors[worst]:.1f} % ({worst});"
    text += f" the limit is {100 * RELEASE_TOLERANCE:g} %."
    if not _checks_drag(bench):
        text += " Only the start is compared: a decay needs a rigid hull with drag, and wave_force."
    passed = errors[worst] <= RELEASE_TOLERANCE
    yield TrialFinding(name="release of each initial value", passed=passed, text=text)


def _checks_drag(bench: Bench) -> bool:
    """Return whether an FMU has quadratic drag, and the inputs and outputs that check it."""
    linearised = bench.linearised
    if linearised.point.system.hull is not None:
        return False  # the velocity outputs include elastic motion, on which drag does not act
    return linearised.tables.drag is not None and "wave_force" in linearised.groups


def release_errors(bench: Bench) -> dict[str, float]:
    """Check each initial condition `Initial.*` of an FMU by a free decay; return relative errors.

    The first displacements and velocities are compared with the state space. If the FMU's quadratic
    drag can be checked, the `decay_error` is found too, and the larger error counts.
    """
    releases = _Releases(bench)
    space = releases.space
    names = [initial_name(state) for state in space.initial_names]

    def error_of(k: int) -> float:
        # Column k of `initial` is the state vector per unit of this initial condition.
        size = releases.sizes[space.initial_units[k]]
        release = {names[k]: size}
        error = releases.start_error(release, size * space.initial[:, k])
        return max(error, releases.decay_error(release)) if _checks_drag(bench) else error

    return dict(zip(names, in_threads(error_of, range(len(names))), strict=True))


class _Releases:
    def __init__(self, bench: Bench) -> None:
        """Prepare releases in still water, with step and sizes scaled to the model by Froude."""
        linearised = bench.linearised
        scale = frequency_factor(linearised.result.model.time_scale)
        self.runner = bench.runner
        self.space = linearised.spaces[linearised.case_index]
        self.drag = drag_of([linearised.result])
        self.step = _STEP / scale
        # `sizes` has the initial displacement or velocity for each unit. The parameters in `calm`
        # switch off waves, turbulence and periodic rotor loads.
        self.sizes = {unit: size * scale ** FROUDE_POWERS[unit] for unit, size in _SIZES.items()}
        self.calm = bench.available(STEADY | STILL)
        # `names` has the FMU's name for each output index (row) of the state space. `kinematic`
        # lists the rows of the displacements and velocities that depend on the states alone.
        kinematic = np.isin(self.space.output_units, list(_SIZES)) & ~self.space.d.any(axis=1)
        names = {v.index: v.name for v in bench.description.of_kind("output")}
        self.kinematic = [row for row in np.flatnonzero(kinematic).tolist() if row in names]
        self.names = names
        self.unreleased = self._run(0, self.kinematic, {}, {})[0]

    def start_error(self, release: dict[str, float], state: np.ndarray) -> float:
        """Compare the first outputs with those of a state (n,) of the state space."""
        rows = self.kinematic
        change = self._run(0, rows, release, {})[0] - self.unreleased
        return self._largest(change - self.space.c[rows] @ state, rows)

    def decay_error(self, release: dict[str, float]) -> float:
        """Return the relative error of the platform velocities in the decay after a release.

        The decay is repeated with linear drag and with force inputs that replace that drag by
        Morison's drag of all members. Both decays should be equal.

        `release` has the values of the FMU's parameters `Initial.*` by name.
        """
        assert self.drag is not None
        space = self.space
        velocity_names = motion_signals(PLATFORM_DOFS, 1)
        rows = [space.outputs.index(name) for name in velocity_names]
        decay = self._run(_STEPS, rows, release, inputs={})

        # The outputs are velocities of the platform's reference point, but the drag needs those of
        # the origin. Both are linear in the states, y = C x and v = C₀ x, so v = C₀ C⁺ y.
        at_origin = space.c[[space.outputs.index(name) for name in DRAG_VELOCITIES]]
        velocity = decay @ (at_origin @ np.linalg.pinv(space.c[rows])).T
        # The first term is the quadratic drag; the second cancels the FMU's linear drag, -B v.
        force = self.drag.element_forces(velocity).sum(axis=1) + velocity @ self.drag.damping[0].T
        inputs = {input_name(name)[0]: force[:, k] for k, name in enumerate(WAVE_FORCES)}
        repeated = self._run(_STEPS, rows, release | {"Settings.LinearDrag": 1}, inputs)
        # Both sizes are relative to a usual release. The floor of 0.01 is for the release of a
        # blade, which hardly moves the platform.
        return self._largest(repeated - decay, rows) / max(self._largest(decay, rows), 0.01)

    def _run(self, steps: int, rows: list[int], start: dict, inputs: dict) -> np.ndarray:
        outputs = [self.names[row] for row in rows]
        return self.runner.run(steps, self.step, inputs, outputs, self.calm | start)

    def _largest(self, values: np.ndarray, rows: list[int]) -> float:
        """Return the largest of the values (..., r) of some rows, over the size of a release."""
        sizes = [self.sizes[self.space.output_units[row]] for row in rows]
        return float(np.abs(values / sizes).max(initial=0.0))
