"""Alerts about the accuracy and stability of a state space, and about what it omits."""

from __future__ import annotations

from collections.abc import Iterator

import numpy as np
import scipy

from fowtio.alerts import INFO, WARNING, Alert, severity_of
from fowtio.analysis.results import CaseSolution
from fowtio.export.state_space.check import AROUND_UNDAMPED, TOLERANCE, UNDAMPED, ResponseCheck
from fowtio.export.state_space.fit import separation
from fowtio.export.state_space.loops import operates
from fowtio.export.state_space.model import LinearModel
from fowtio.report.quantities import channel_phrase, compared_channels
from fowtio_model.dynamics.modes import DRIFT
from fowtio_model.environment.sea import moments
from fowtio_model.state_space.equations import WINDS
from fowtio_model.turbine.control.tangent import CONTROLS

_LISTED = 4  # channels in one alert
_NEUTRAL = 1e-3 * DRIFT  # 1/s; rounding moves the poles of unrestrained motions this far from zero
_STEADY = "Use --steady-wind for the exact linearisation of the controller."


def check_alerts(check: ResponseCheck, result: CaseSolution) -> Iterator[Alert]:
    """Yield a warning if a frequency response is outside the tolerance or was not compared."""
    if len(check.undamped):
        hertz = ", ".join(f"{omega / 2 / np.pi:.3g}" for omega in check.undamped)
        yield Alert(
            severity=WARNING,
            code="state_space_undamped",
            message=f"The state space is not checked within {100 * AROUND_UNDAMPED:g} % of the"
            f" modes at {hertz} Hz, because they have less than {100 * UNDAMPED:g} % of critical"
            " damping.",
            remedy="Add the damping that the structure has, for example with AddBLin.",
        )
    if check.passed:
        return
    errors = check.to_pandas().sort_values("error", ascending=False)
    failed = errors[errors.error > TOLERANCE].reset_index()
    listed = "; ".join(
        f"{row.input} to {row.channel} by {100 * row.error:.1f} % at {row.frequency_hz:.3g} Hz"
        for row in failed[:_LISTED].itertuples()
    )
    yield Alert(
        severity=WARNING,
        code="state_space_error",
        message=f"{len(failed)} of {len(errors)} frequency responses of the state space differ "
        f"from the frequency-domain model by more than {100 * TOLERANCE:g} %: {listed}.",
        remedy=f"No stable fit follows the rotor response in turbulence. {_STEADY}"
        if result.rotor_simulation
        else "Check the damping of the modes and the hydrodynamic coefficients there.",
    )


def _poles(a: np.ndarray) -> Iterator[complex]:
    """Yield the eigenvalues of a matrix loop by loop; most of its states are in small filters."""
    _, loops = scipy.sparse.csgraph.connected_components(a != 0, connection="strong")
    for loop in np.unique(loops):
        states = loops == loop
        yield from np.linalg.eigvals(a[states][:, states])


def stability_alerts(*matrices: np.ndarray) -> Iterator[Alert]:
    """Yield a warning if a pole of some state matrices lies in the right half-plane."""
    poles = (pole for a in matrices for pole in _poles(a))
    pole = max(poles, key=lambda pole: pole.real, default=0j)  # a locked, rigid turbine has none
    if pole.real > _NEUTRAL:
        yield Alert(
            severity=WARNING,
            code="state_space_unstable",
            message=f"The state space is unstable: a pole at {abs(pole.imag) / 2 / np.pi:.3g} Hz "
            f"has the real part {pole.real:.2g} 1/s.",
            remedy="Its frequency response is valid, but a linear simulation diverges. Compare "
            "with the damping in fowtio modes; drag adds damping in a higher sea.",
        )


def input_alerts(model: LinearModel, result: CaseSolution) -> Iterator[Alert]:
    """Yield a note if the state space of an operating turbine lacks the pitch or torque input."""
    missing = " or ".join(name for name in CONTROLS if name not in model.inputs)
    if missing and operates(result.case):
        yield Alert(
            severity=INFO,
            code="state_space_omission",
            message=f"The state space has no input {missing}.",
            remedy=_STEADY
            if result.rotor_simulation
            else "Both controls need a deck with its controller, or a RotorTable with "
            "generator_azimuth among the DOFs. Blade pitch alone needs .lin files with that input.",
        )


def omission_alerts(model: LinearModel, result: CaseSolution, waves: bool) -> Iterator[Alert]:
    """Yield an alert that lists what the state space omits from the load case.

    `waves` says whether every sea of the load case has a wave input.
    """
    spectra = result.response.excitation
    terms = ["the nonlinear part of drag and mooring forces"]
    if result.model.moving_base:
        terms = ["products of the platform's rotations"]
    if waves:
        terms.append("waves above the frequency range of its check")
    if spectra.added_force is not None:
        terms.append("slow-drift and sum-frequency wave forces")
    if result.rotor_simulation is not None:
        terms.append("the nonlinear part of the rotor response, which analyse adds to wind RAOs")
    turbine = result.point.system.linear_turbine
    if turbine.rotates:
        terms.append("periodic loads and the root moments of a single blade")
    if turbine.turbulence is not None:
        terms.append("turbulence other than uniform wind and linear shear")
    if turbine.has_lag and result.point.controlled is None:
        terms.append("unsteady aerodynamics in the response to blade pitch")
    if any(sea.spreading for sea in result.case.seas):
        terms.append("directional spreading")

    # The effect is known only for the closed loop with all wave headings of the load case.
    text = f"The state space omits {'; '.join(terms)}."
    severity = INFO if spectra.added_force is None else WARNING
    changes = _std_changes(model, result) if waves and model.controller is None else {}
    if changes:
        names = sorted(changes, key=lambda name: -abs(changes[name]))[:_LISTED]
        listed = ", ".join(
            f"{channel_phrase(name)} by {100 * changes[name]:+.1f} %" for name in names
        )
        text = (
            "The state space's standard deviations differ from those of fowtio run, most in"
            f" {listed}. {text}"
        )
        severity = severity_of(abs(changes[names[0]]))
    remedy = "Take design loads from fowtio run."
    yield Alert(severity=severity, code="state_space_omission", message=text, remedy=remedy)


def _std_changes(model: LinearModel, result: CaseSolution) -> dict[str, float]:
    """Return, by channel, the relative error in σ of the state space against the load case.

    All waves are assigned to the input of the nearest heading. The inputs of the state space begin
    with the waves, followed by the wind.
    """
    spectra = result.response.excitation
    wave_inputs = len(model.headings)
    wind_inputs = sum(name in WINDS for name in model.inputs)
    nearest = separation(model.headings, spectra.heading).argmin(axis=0)
    assignment = np.eye(wave_inputs)[:, nearest]  # (wave inputs, headings of the sea), 1 or 0
    wave_psd = assignment @ spectra.wave_spectrum
    # The spectra of the four wind inputs (two speeds, two gradients) follow those of the waves.
    all_wind_psd = spectra.stacked(len(spectra.heading) + 4)[-4:]
    wind_psd = all_wind_psd[:wind_inputs]
    psd = np.vstack([wave_psd, wind_psd])

    # The spectrum of a channel c is Σ |H|² S over the inputs m, at each frequency n.
    gain = np.abs(model.frequency_response(result.omega)[..., : len(psd)]) ** 2
    std = np.sqrt(moments(np.einsum("ncm,mn->cn", gain, psd), result.omega, 0))

    # Blade channels have other names in the state space, where they are collective.
    reference = result.statistics.select(result.point.outputs.names)
    moving = compared_channels(reference.names, reference.units, reference.std)
    same_name = (k for k in moving if reference.names[k] == model.outputs[k])
    return {reference.names[k]: std[k] / reference.std[k] - 1 for k in same_name}
