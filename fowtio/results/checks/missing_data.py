"""Checks of the gaps in hydrodynamic data, which are judged by their effect on the response."""

from __future__ import annotations

from collections.abc import Iterator

import numpy as np

from fowtio.alerts import INFO, WARNING
from fowtio.analysis.frequencies import ALERT_TOLERANCE
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.results import CaseSolution
from fowtio.analysis.validity import waterplane_area
from fowtio.report.quantities import channel_phrase, compared_channels
from fowtio.results.checks.registry import Finding, check
from fowtio_model.catalogue import design_channels
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.environment.sea import moments, wave_spectrum
from fowtio_model.frequencies import integration_weights
from fowtio_model.hydro.coefficients import excitation_at, extrapolation_error
from fowtio_model.hydro.qtf import QTF
from fowtio_model.hydro.scales import largest_of_kind
from fowtio_model.loads.channels import MOTION_CHANNELS, ROTOR_CHANNELS
from fowtio_model.loads.resultants import COMPONENTS, OFFSET

_EXTEND = "Compute the coefficients for these frequencies too."
_EXTEND_QTF = "Extend the file, and check that its first columns are periods in seconds."
_WAVES = np.geomspace(0.03, 15.0, 200)  # of the frequency scale; 0.02 to 10 rad/s for OC4
NOTICEABLE = 0.1  # share of the pairs of waves; σ changes by about half of it
SAME_HEADING = 1.0  # degrees


@check("point", "data_range", _EXTEND)
def _data_cover_resonances(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report natural frequencies in heave, roll or pitch outside the hydrodynamic data.

    Beyond the data the added mass goes to its value at infinite frequency, if that is known.
    """
    omega = model.hydro.omega
    has_infinite_limit = model.hydro.added_mass_infinite is not None
    for name, w in zip(point.modes.names, point.modes.frequency, strict=True):
        if name not in ("heave", "roll", "pitch"):
            continue
        if w > omega[-1] * (1.5 if has_infinite_limit else 1.0) or w < 0.7 * omega[0]:
            yield Finding(
                f"resonance_in_{name}",
                f"The resonance in {name} is uncertain, because its frequency of {w:.3g} rad/s"
                f" lies outside the hydrodynamic data ({omega[0]:.3g} to {omega[-1]:.3g} rad/s).",
            )


@check("loads", "data_range", _EXTEND)
def _data_cover_response(model: Model, item: CaseSolution) -> Iterator[Finding]:
    """Report the design channel whose DEL depends most on the excitation outside the data.

    A resonance can make that response large even if those waves have little energy. The DEL of a
    narrow band is proportional to σ ν^(1/m), with the rate ν = √(m₂ / m₀) of its cycles and the
    Wöhler exponent m.
    """
    hydro, omega, outputs = model.hydro, item.omega, item.point.outputs
    in_gap = _in_gaps(model, hydro.omega, omega)
    outside = (omega < hydro.omega[0]) | (omega > hydro.omega[-1]) | in_gap
    waves = item.response.excitation.wave_spectrum * outside  # (headings, frequencies)
    if not (waves.any() and hydro.radiation_damping.any()):  # members need no table
        return
    known = item.statistics.select(outputs.names)
    compared = compared_channels(outputs.names, outputs.units, known.std)
    wanted = set(design_channels(outputs.names)) - set(ROTOR_CHANNELS)
    channels = [k for k in compared if outputs.names[k] in wanted]
    extrapolated = item.fixed_frame_spectra.of_waves[channels] * outside
    total = known.moments[channels][:, [0, 2]] * [1, (2 * np.pi) ** 2]  # m₀ and m₂, in rad/s

    def change_without(spectra: np.ndarray) -> np.ndarray:
        left = np.clip(1 - moments(spectra, omega, (0, 2)) / total, 1e-12, 1.0)
        rate = np.sqrt(left[:, 1] / left[:, 0])
        return np.nan_to_num(1 - np.sqrt(left[:, 0]) * rate ** (1 / known.exponent[channels]))

    if change_without(extrapolated).max(initial=0.0) <= ALERT_TOLERANCE:
        return
    change = change_without(extrapolated * (1 - (1 - _excitation_error(model, item)) ** 2))
    if change.max() > ALERT_TOLERANCE:
        gap = f", with a gap near {np.median(omega[in_gap]):.2g} rad/s" if in_gap.any() else ""
        name = outputs.names[channels[change.argmax()]]
        yield Finding(
            "excitation",
            f"The fatigue load (DEL) of the {channel_phrase(name)} in {item.case.name!r} is"
            f" uncertain by about {100 * change.max():.0f} %. The hydrodynamic coefficients reach"
            f" from {hydro.omega[0]:.3g} to {hydro.omega[-1]:.3g} rad/s{gap}, so the wave forces"
            " at the other frequencies are estimated.",
            effect=change.max(),
            channels=[name],
        )


def _in_gaps(model: Model, data: np.ndarray, omega: np.ndarray) -> np.ndarray:
    """Return which frequencies lie between two of the `data` [rad/s] that are too far apart.

    The waves that the columns of a hull scatter interfere within half of its frequency scale.
    A narrower step counts if it stands out from its neighbours, because rows were then lost. A grid
    that only becomes coarser has no step that stands out in both frequency and period.
    """
    ratio = data[1:] / data[:-1]
    is_wide = (np.diff(data) > model.hydro.frequency_scale / 2) & (ratio > 1.4)
    is_hole = _stands_out(data, 2.5) & _stands_out(1 / data, 1.1) & (ratio > 1.15)
    return np.concatenate([[False], is_wide | is_hole, [False]])[np.searchsorted(data, omega)]


def _stands_out(grid: np.ndarray, factor: float) -> np.ndarray:
    """Return which steps of a grid exceed both of their neighbours by a factor."""
    steps = np.pad(np.abs(np.diff(grid)), 1, constant_values=np.inf)
    return steps[1:-1] > factor * np.maximum(steps[:-2], steps[2:])


def _excitation_error(model: Model, item: CaseSolution) -> np.ndarray:
    """Return the relative error (frequencies,) of the extrapolated excitation, at most 1.

    Above the data, the error of each load counts with its share in the work of the waves.
    """
    hydro, omega, response = model.hydro, item.omega, item.response
    main = response.excitation.wave_spectrum.sum(axis=1).argmax()
    heading = response.excitation.heading[main]
    motion = reindex(response.to_wave[main], response.dofs, PLATFORM_DOFS, 1)
    work = np.abs(excitation_at(hydro, omega, heading) * motion)
    error = work @ extrapolation_error(hydro, heading) / np.maximum(work.sum(axis=1), 1e-300)
    return np.where(omega > hydro.omega[-1], error, 1.0)


@check("case", "drift_heading", "Compute the second-order forces for this heading too.")
def _drift_heading(model: Model, case: LoadCase) -> Iterator[Finding]:
    """Report a wave heading that the second-order forces do not cover.

    Hulls of three or four columns have nearly the same mean drift from every side.
    """
    if model.drift is None or model.drift_members is not None:
        return
    for sea in case.seas:
        if sea.kind == "still" or model.drift.covers(sea.heading):
            continue
        # The force is taken to change by at most its own size over a quarter of a turn.
        to_nearest = np.abs(np.angle(np.exp(1j * (model.drift.heading - sea.heading)))).min()
        if to_nearest > np.radians(SAME_HEADING):
            yield Finding(
                "rotated",
                f"The wave drift in {case.name!r} is approximate, because there are no"
                f" second-order wave forces for its heading of {np.degrees(sea.heading):.3g}°. The"
                " forces of the nearest heading are rotated.",
                effect=to_nearest / (np.pi / 2),
            )


def _variances(case: LoadCase, omega: np.ndarray) -> np.ndarray:
    """Return the variances [m²] of the waves in the bands about some frequencies [rad/s]."""
    spectrum = np.sum([wave_spectrum(sea, omega) for sea in case.seas], axis=0)
    return spectrum * integration_weights(omega)


@check("loads", "drift_range", _EXTEND_QTF)
def _drift_covers_waves(model: Model, item: CaseSolution) -> Iterator[Finding]:
    """Report an offset that lacks the mean drift of the waves outside the second-order data.

    As in HydroDyn, those waves exert no force. The estimate continues the force at each end of the
    data. It is at least that on a column of the radius R with the hull's waterplane area, which
    tends to 2/3 ρ g R in short waves (Faltinsen, Sea Loads on Ships and Offshore Structures, 1990,
    chapter 5) and falls as (k R)³ in long ones.
    """
    drift, hydro, dofs = model.drift, model.hydro, item.point.system.dofs
    if drift is None or model.drift_members is not None or "surge" not in dofs:
        return
    omega = _WAVES * hydro.frequency_scale
    ends = np.linalg.norm(drift.at_heading(drift.mean, item.case.sea.heading)[[0, -1], :2], axis=1)
    radius = np.sqrt(max(waterplane_area(hydro), 0.0) / np.pi)
    reflection = np.minimum(omega**2 / hydro.gravity * radius, 1.0) ** 3
    of_column = 2 / 3 * hydro.density * hydro.gravity * radius * reflection
    below, above = omega < drift.omega[0], omega > drift.omega[-1]
    force = np.select([below, above], [ends[0], np.maximum(ends[1], of_column)])
    missing = 2 * force @ _variances(item.case, omega)  # a wave has the variance a² / 2

    surge = dofs.index("surge")
    offset = missing / item.point.mean.stiffness[surge, surge]
    known = item.statistics.select(
        [n for n in ("PtfmSurge", "PtfmSway") if n in item.statistics.names]
    )
    effect = offset / (np.linalg.norm([known.mean, known.std]) + offset)
    if effect > ALERT_TOLERANCE:
        yield Finding(
            "mean_drift",
            f"The mean offset in {item.case.name!r} is an estimated {offset:.2g} m too small, and"
            " the slow drift is too small too. The file of second-order forces covers only"
            f" {drift.omega[0]:.3g} to {drift.omega[-1]:.3g} rad/s, so the drift force of other"
            " waves is missing.",
            effect=effect,
            channels=COMPONENTS[OFFSET],
        )


@check("case", "drift_range", "Compute the second-order forces for these waves too.")
def _drift_has_no_gap(model: Model, case: LoadCase) -> Iterator[Finding]:
    """Report waves between distant periods of the drift forces, and a missing horizontal force.

    The drift is proportional to the variance of the waves.
    """
    drift, omega = model.drift, _WAVES * model.hydro.frequency_scale
    variances = _variances(case, omega)
    if drift is None or not variances.any():
        return
    in_gap = _in_gaps(model, drift.omega, omega)
    if (share := variances[in_gap].sum() / variances.sum()) > ALERT_TOLERANCE:
        yield Finding(
            "gap",
            f"The wave drift in {case.name!r} is uncertain, because the second-order forces have"
            f" no data near {np.median(omega[in_gap]):.2g} rad/s. They are interpolated for"
            f" {100 * share:.0f} % of the variance of the waves.",
            effect=share,
        )
    for k, direction in enumerate((np.cos(drift.heading), np.sin(drift.heading))):
        if np.abs(direction).max() > 0.1 and not drift.mean[..., k].any():
            yield Finding(
                f"none_in_{PLATFORM_DOFS[k]}",
                "The mean offset is too small, because the second-order forces have no mean drift"
                f" in {PLATFORM_DOFS[k]}.",
            )


@check("case", "drift_range", _EXTEND_QTF)
def _sum_forces_cover_waves(model: Model, case: LoadCase) -> Iterator[Finding]:
    """Report a sea with much of its variance outside the data of the sum-frequency forces.

    The σ of a second-order response is proportional to the variance of the waves.
    """
    if (forces := model.sum_forces) is None:
        return
    omega = _WAVES * model.hydro.frequency_scale
    variances = _variances(case, omega)
    share = (
        variances[(omega < forces.omega[0]) | (omega > forces.omega[-1])].sum() / variances.sum()
    )
    if share > ALERT_TOLERANCE:
        yield Finding(
            "sum_frequencies",
            f"The high-frequency response in {case.name!r} is too small, because the sum-frequency"
            f" forces lack {100 * share:.0f} % of the variance of the waves. They reach from"
            f" {forces.omega[0]:.3g} to {forces.omega[-1]:.3g} rad/s.",
            effect=share,
        )


@check("loads", "drift_pairs", "Compute the second-order forces for all pairs of periods.")
def _missing_pairs(model: Model, item: CaseSolution) -> Iterator[Finding]:
    """Report slow resonances that pairs of waves with Newman's approximation excite.

    It suits the long periods of the horizontal motions, but can underestimate the forces in heave,
    roll and pitch greatly (DNV-RP-C205, section 9.2).
    """
    drift = model.drift
    if drift is None or drift.filled is None:
        return
    # These are the nodes of the data that are nearest to the uniform frequencies.
    node = np.abs(drift.grid[:, None] - drift.omega).argmin(axis=1)
    filled = drift.filled[np.ix_(node, node)]
    variances = _variances(item.case, drift.grid)
    if not variances.any():
        return
    peak = drift.grid[variances.argmax()]
    affected = []
    for name, omega in zip(item.point.modes.names, item.point.modes.frequency, strict=True):
        if name in PLATFORM_DOFS and omega < min(drift.band[1], 0.7 * peak):  # below the waves
            steps = round(omega / drift.step)
            pairs = np.diagonal(np.outer(variances, variances), steps)
            if pairs @ np.diagonal(filled, steps) > NOTICEABLE * pairs.sum():
                affected.append(name)
    if affected:
        is_vertical = not {"heave", "roll", "pitch"}.isdisjoint(affected)
        outcome = "can be much too small" if is_vertical else "are approximate"
        yield Finding(
            "newman",
            f"The slow motions in {', '.join(affected)} {outcome}, because the second-order file"
            " lacks the pairs of periods that excite them. Newman's approximation replaces these"
            " pairs, and suits only surge, sway and yaw.",
            severity=WARNING if is_vertical else INFO,
            size=len(affected),
            channels=[MOTION_CHANNELS[dof][0] for dof in affected],
        )


@check(
    "case",
    "drift_symmetry",
    "Check the sign of the phases, or keep only the triangle that the diffraction program wrote.",
)
def _triangles_agree(model: Model, case: LoadCase) -> Iterator[Finding]:
    """Report second-order forces that change when the two waves of a pair are exchanged."""
    for forces in (model.drift, model.sum_forces):
        if forces is None or forces.transfer is None:
            continue
        errors = _exchange_errors(forces, case)
        if errors.max() > ALERT_TOLERANCE:
            yield Finding(
                "sums" if forces.sums else "differences",
                f"The second-order force in {PLATFORM_DOFS[errors.argmax()]} is uncertain by"
                f" {100 * errors.max():.0f} % in {case.name!r}. It changes by this much when the"
                f" two periods of each pair are exchanged, so the two triangles of {forces.source}"
                " contradict each other.",
                effect=errors.max(),
            )


def _exchange_errors(forces: QTF, case: LoadCase) -> np.ndarray:
    """Return the RMS difference (6,) of the two triangles of a QTF, over the RMS force."""
    assert forces.transfer is not None
    transfer = forces.transfer[np.cos(forces.heading - case.sea.heading).argmax()]
    exchanged = transfer.swapaxes(0, 1) if forces.sums else transfer.swapaxes(0, 1).conj()
    variances = _variances(case, forces.omega)
    difference, size = np.einsum(
        "i,j,kijd->kd", variances, variances, np.abs([transfer - exchanged, transfer]) ** 2
    )
    # A load that vanishes by symmetry is compared with a tenth of the largest force or moment.
    return np.sqrt(difference / np.maximum(size, 0.01 * largest_of_kind(size) + 1e-300))
