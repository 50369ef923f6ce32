"""The exported state space, and its conversion for other programs."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, fields
from pathlib import Path
from typing import TYPE_CHECKING, Any

import numpy as np
import scipy
from numpy.typing import ArrayLike

from fowtio.alerts import Alert
from fowtio.errors import ModelError, install_hint
from fowtio.export.state_space.check import ResponseCheck
from fowtio.formats.matlab import write_mat
from fowtio_model.blocks import Block
from fowtio_model.triangular import TriangularForm

if TYPE_CHECKING:
    import control


@dataclass(frozen=True, eq=False, kw_only=True, repr=False)
class LinearModel:
    """The continuous-time model x' = A x + B u, y = C x + D u, in SI units and radians.

    States, inputs and outputs are deviations from the operating point.

    Attributes
    ----------
    A, B, C, D : (n, n), (n, m), (p, n), (p, m) array
    states, inputs, outputs : tuple of str
        Names.
    state_units, input_units, output_units : tuple of str
    x0, u0, y0 : (n,), (m,), (p,) array
        The operating point. `x0` is zero for states of filters, wake and controller.
    time_advance : float
        A wave input at the time t is the elevation at the origin at t + `time_advance` [s].
    headings : tuple of float
        Directions of propagation [rad] of the wave inputs, which are the first inputs.
    description : str
        Load case, loop and the forces that the model contains.
    controller : LinearModel or None
        Of an open loop: the linearised controller that closes it, with matching signal names.
    check : ResponseCheck or None
        Comparison with the frequency-domain model; `check.to_pandas()` lists the errors.
    alerts : tuple of Alert
        What the model omits, failed checks, and the warnings of its load case.
    """

    A: np.ndarray
    B: np.ndarray
    C: np.ndarray
    D: np.ndarray
    states: tuple[str, ...]
    inputs: tuple[str, ...]
    outputs: tuple[str, ...]
    state_units: tuple[str, ...]
    input_units: tuple[str, ...]
    output_units: tuple[str, ...]
    x0: np.ndarray
    u0: np.ndarray
    y0: np.ndarray
    description: str
    time_advance: float = 0.0
    headings: tuple[float, ...] = ()
    controller: LinearModel | None = None
    check: ResponseCheck | None = None
    alerts: tuple[Alert, ...] = ()

    def __repr__(self) -> str:
        sizes = f"{len(self.states)} states, {len(self.outputs)} outputs"
        head = f"LinearModel({sizes}, inputs {', '.join(self.inputs)})"
        return "\n".join([head, self.description, *(f"{a.severity}: {a}" for a in self.alerts)])

    def frequency_response(self, omega: ArrayLike) -> np.ndarray:
        """Return the transfer functions (frequencies, outputs, inputs) at `omega` [rad/s].

        They are C (iω - A)⁻¹ B + D. The first inputs are the wave elevations, which the model takes
        `time_advance` ahead; a factor exp(iω `time_advance`) gives them the phases of RAOs.
        """
        response = self.D + TriangularForm(self.A, self.B, self.C)(omega)
        advance = np.exp(1j * np.atleast_1d(omega) * self.time_advance)
        response[..., : len(self.headings)] *= advance[:, None, None]
        return response

    def to_control(self) -> control.StateSpace:
        """Return the system for python-control. Dots in names, which it reserves, become `_`.

        Raises
        ------
        ModelError
            The package `control` is not installed.
        """
        try:
            import control
        except ImportError:
            raise ModelError(
                f"to_control needs python-control: {install_hint('control')}"
            ) from None
        names = {
            kind: [name.replace(".", "_") for name in getattr(self, kind)]
            for kind in ("states", "inputs", "outputs")
        }
        return control.ss(self.A, self.B, self.C, self.D, **names)

    def to_scipy(self) -> scipy.signal.StateSpace:
        """Return the system for `scipy.signal.lsim`; SciPy does not keep the names."""
        return scipy.signal.StateSpace(self.A, self.B, self.C, self.D)

    def to_mat(self, path: str | Path) -> Path:
        """Write a MATLAB file with a variable for each attribute, and return its path."""
        write_mat(Path(path), variables(self))
        return Path(path)


def variables(model: LinearModel) -> dict[str, Any]:
    """Return the attributes of a model for MATLAB and JSON files, without those that are None."""
    values = {item.name: getattr(model, item.name) for item in fields(model)}
    values |= {
        "headings": np.array(model.headings),
        "alerts": tuple(f"{alert.severity}: {alert}" for alert in model.alerts),
        "controller": model.controller and variables(model.controller),
        "check": model.check and {**model.check.errors, "passed": model.check.passed},
    }
    return {name: value for name, value in values.items() if value is not None}


def about_point(block: Block, point: Mapping[str, float], description: str) -> LinearModel:
    """Return the state space `block` as a `LinearModel` with an operating point.

    `point` gives the values of states, inputs and outputs by name; all others are zero.
    """
    x0, u0, y0 = (
        np.array([point.get(name, 0.0) for name in names])
        for names in (block.states, block.inputs, block.outputs)
    )
    return LinearModel(
        A=block.a,
        B=block.b,
        C=block.c,
        D=block.d,
        states=tuple(block.states),
        inputs=tuple(block.inputs),
        outputs=tuple(block.outputs),
        state_units=tuple(block.states.values()),
        input_units=tuple(block.inputs.values()),
        output_units=tuple(block.outputs.values()),
        x0=x0,
        u0=u0,
        y0=y0,
        description=description,
    )
