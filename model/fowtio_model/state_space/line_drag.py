"""The amplitude nonlinearity of dynamic line tensions, as filters of a state space.

With quadratic drag, the amplitude of the dynamic tension grows faster than that of the motion.

Theory: docs/theory/methods.md#moorings-in-the-fmu
"""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np

from fowtio_model.conventions import point_motion
from fowtio_model.frequencies import integration_weights
from fowtio_model.mooring.dynamic import nonlinear_variance_factor
from fowtio_model.mooring.spans import solve_spans
from fowtio_model.mooring.system import MooringForces, MooringSystem
from fowtio_model.state_space.state_space import StateSpace

DYNAMIC_FORCES = tuple(f"dynamic_line_force_{k}" for k in range(1, 7))
"""Outputs: the six forces that the dynamics of the lines exert on the platform."""
HIGH_PASS = 0.1  # rad/s at full scale, between the surge mode of a catenary mooring and the waves
_REFERENCE = 1.5 * np.sqrt(np.pi / 2)  # E[A³] / E[A²] of Rayleigh amplitudes, over σ


@dataclass(frozen=True, eq=False, kw_only=True)
class LineDrag:
    """The amplitude nonlinearity of the line tensions at one operating point.

    A high-pass filter gives the fast part x of a linear tension, and an all-pass filter its
    quadrature. With their envelope A, the tension gains growth (A / amplitude - 1) x. This is the
    tangent of the power law of `fowtio_model.loads.extremes.nonlinear_amplitude`, and it leaves the
    best linear approximation in the load case unchanged.

    Attributes
    ----------
    outputs : (tensions,) tuple of str
    growth : (tensions,) array
        The power of the amplitude, less 1.
    amplitude : (tensions,) array
        At which the tension is linear [N].
    centre : (tensions,) array
        Median frequency of x, at which the all-pass filter turns the phase by 90° [rad/s].
    corner : float
        Corner frequency of the high-pass filter [rad/s].
    regular : bool
        Whether the load case has a regular wave.
    """

    outputs: tuple[str, ...]
    growth: np.ndarray
    amplitude: np.ndarray
    centre: np.ndarray
    corner: float
    regular: bool = False

    @property
    def filtered_names(self) -> tuple[str, ...]:
        """Names (3 tensions,) of the fast parts, of their quadratures, and of the surpluses."""
        return tuple(
            f"{name}_{part}" for part in ("fast", "quadrature", "surplus") for name in self.outputs
        )

    def filtered(self, space: StateSpace) -> StateSpace:
        """Append the fast parts of the tensions and their quadratures to a state space.

        Each tension T gets two states. The high-pass filter is fast = T − slow, with
        slow' = corner fast. The all-pass filter is quadrature = fast − 2 lag, with
        lag' = centre (fast − lag). The linear T includes the variance that the nonlinearity adds.
        That share of it is the surplus, which is subtracted only while the nonlinearity acts.

        The fast part and its quadrature give the envelope of T, which the quadratic drag of the
        line raises to the power 1 + `growth`.
        """
        added = 2 * len(self.outputs)
        tensions = [space.outputs.index(name) for name in self.outputs]

        # The columns of all these matrices are the old states, the added states and the inputs.
        old_rates = np.hstack([space.a, np.zeros((space.order, added)), space.b])
        outputs = np.hstack([space.c, np.zeros((len(space.c), added)), space.d])
        variance_factor = nonlinear_variance_factor(1 + self.growth, self.regular)
        plain = outputs[tensions] / np.sqrt(variance_factor)[:, None]
        surplus = outputs[tensions] - plain
        added_states = np.eye(added, outputs.shape[1], k=space.order)
        slow, lag = np.split(added_states, 2)
        fast = plain - slow
        quadrature = fast - 2 * lag
        rates = np.vstack([old_rates, self.corner * fast, self.centre[:, None] * (fast - lag)])

        a, b = np.hsplit(rates, [space.order + added])
        c, d = np.hsplit(np.vstack([outputs, fast, quadrature, surplus]), [space.order + added])
        return replace(
            space,
            a=a,
            b=b,
            c=c,
            d=d,
            mean=np.pad(space.mean, (0, len(self.filtered_names))),
            outputs=(*space.outputs, *self.filtered_names),
            output_units=(*space.output_units, *["N"] * len(self.filtered_names)),
            initial=np.pad(space.initial, ((0, added), (0, 0))),
            shared=np.pad(space.shared, ((0, 0), (0, added))),
        )


def with_dynamic_forces(
    space: StateSpace, lines: LineDrag | None, mooring: MooringSystem, state: MooringForces
) -> StateSpace:
    """Append the `DYNAMIC_FORCES`, which are zero without dynamic `lines`.

    The fit of the state space does not separate them from other forces. They are therefore taken
    as the dynamic part of each tension on the floater, along its line in the mean `state`. The
    state space must have the outputs of `LineDrag.filtered` and `MooringTable.with_linear_loads`.
    """
    forces = np.zeros((6, space.order))
    if lines is not None:
        row = dict(zip(space.outputs, space.c, strict=True))
        end_forces = solve_spans(mooring, state.point_position).force
        for line, end in np.argwhere(np.isin(mooring.ends, mooring.points["vessel"])):
            name = f"{('T_a', 'T')[end]}[{line + 1}]"
            dynamic = row[name] - row[f"{name}_surplus"] - row[f"linearised_{name}"]
            pull = end_forces[line, end] / (np.linalg.norm(end_forces[line, end]) or 1.0)
            arm = state.point_position[mooring.ends[line, end]] - state.offset[:3]
            forces += np.outer(pull @ point_motion(arm), dynamic)
    return replace(
        space,
        c=np.vstack([space.c, forces]),
        d=np.pad(space.d, ((0, 6), (0, 0))),
        mean=np.pad(space.mean, (0, 6)),
        outputs=(*space.outputs, *DYNAMIC_FORCES),
        output_units=(*space.output_units, *["N"] * 3, *["N m"] * 3),
    )


def line_drag(
    outputs: tuple[str, ...],
    nonlinearity: np.ndarray,
    omega: np.ndarray,
    spectra: np.ndarray,
    corner: float,
    regular: bool,
) -> LineDrag:
    """Return the parameters by which quadratic line drag amplifies large cycles of the tensions.

    The amplitude of a tension grows as that of the motion to the power `nonlinearity` (tensions,).
    In time, this is approximated by adding growth (A / amplitude - 1) x to the linear tension. x is
    its wave-frequency part, from a high-pass filter with the `corner` [rad/s], and A the envelope
    of x. The filter that gives A is tuned to the median frequency of x, its `centre`.

    `outputs` names the tensions. Their `spectra` (frequencies, tensions) at omega [rad/s] include
    the variance that the nonlinearity adds in a sea or a `regular` wave, which is divided out here.
    """
    # The variance of x in each frequency band is |H|² S Δω, with the high-pass filter H.
    high_pass = integration_weights(omega) * omega**2 / (omega**2 + corner**2)
    linear_bands = high_pass[:, None] * spectra / nonlinear_variance_factor(nonlinearity, regular)
    cumulative = np.cumsum(linear_bands, axis=0)
    variance = cumulative[-1]
    median_frequency = omega[np.argmax(cumulative >= variance / 2, axis=0)]
    varies = variance > 0  # a constant tension gets no growth, and a dummy amplitude of 1
    return LineDrag(
        outputs=outputs,
        growth=(nonlinearity - 1) * varies,
        # At this amplitude, the nonlinear and the linear tension are equal.
        amplitude=np.where(varies, _REFERENCE * np.sqrt(variance), 1.0),
        centre=np.maximum(median_frequency, 2 * corner),
        corner=corner,
        regular=regular,
    )
