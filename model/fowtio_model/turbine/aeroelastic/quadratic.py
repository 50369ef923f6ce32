"""The forces on parked and idling blades that are quadratic in the turbulence.

Lift is proportional to the angle of attack and turns with the flow, so its component along the
chord grows with the square of that angle. On a feathered blade this force has almost no slope, and
statistical linearisation misses most of what excites the edgewise modes.

The next term of the Hermite series is therefore kept, for the lateral and the vertical wind speed v
and w, which turn the flow. It is a sum of v²/√2, v w and w²/√2, less their means. These three
products are uncorrelated with each other and with the wind, so they act as further components of
the wind field. The covariance of each is the product of the covariances of its two factors.

Products with the longitudinal turbulence add only the square of its intensity to a relative
variance, and are left out. Of the motions, only the flapping of the blades enters the products.

Source: Isserlis (1918); Donley and Spanos (1990).

Theory: docs/theory/turbine.md#parked-and-idling-rotors
"""

from __future__ import annotations

import numpy as np
import scipy

from fowtio_model.cumulants import quadratic_cumulants
from fowtio_model.environment.wind import COMPONENT_RATIOS, WindState, coherence_rate, side_spectra
from fowtio_model.environment.wind_grid import WindGrid
from fowtio_model.frequencies import integration_weights
from fowtio_model.turbine.aero.blade_element import section_forces
from fowtio_model.turbine.aeroelastic.aerodynamics import ATTITUDE, VELOCITY, AerodynamicLoads
from fowtio_model.turbine.aeroelastic.stability import gust_relief

_FIRST, _SECOND = [0, 0, 1], [0, 1, 1]  # the factors of the three products, among v and w
_V_AND_W = slice(1, 3)  # among the components of the wind
_CHORDWISE = ("RootFyb1", "RootMxb1")
_NODES = 11  # of the Gauss-Hermite rule along v and w
_CELLS = 60  # of a convolution
_REACH = 10.0  # of a convolution beyond its frequency; the integrand falls with the power 10/3


def quadratic_forces(loads: AerodynamicLoads) -> np.ndarray:
    """Return the forces (azimuths, elements, 2, 3) per unit of v²/√2, v w and w²/√2 [N/(m/s)²].

    These are the axial and tangential forces F on the elements of parked or idling blades, which
    have no wake. They are the coefficients E[F H] of the orthonormal Hermite polynomials H of
    second order in the lateral and vertical gusts v and w.
    """
    air = loads.air
    blade = air.aerodynamics.blade

    # A Gauss-Hermite grid over the two gusts, in standard deviations
    nodes, weights = np.polynomial.hermite_e.hermegauss(_NODES)
    levels = np.reshape(np.meshgrid(nodes, nodes), (2, -1))
    probability = np.outer(weights, weights).ravel() / weights.sum() ** 2

    std = air.disk_wind_std * COMPONENT_RATIOS[_V_AND_W]
    gusts = (air.wind.axes[:, _V_AND_W] * std) @ levels
    # The axial and tangential flow (azimuths, elements, 2, gusts) at each point of that grid
    flow = loads.flow[..., VELOCITY, None] + loads.elements.axes[0] @ gusts
    axial, tangential = flow.transpose(2, 3, 0, 1)  # (gusts, azimuths, elements)
    forces = section_forces(blade, axial, tangential, loads.flow[..., ATTITUDE], air.density)

    # E[F H] is a sum over the gusts. Dividing it by their σ makes it a force per (m/s)².
    v, w = levels
    hermite = np.stack([(v**2 - 1) / np.sqrt(2), v * w, (w**2 - 1) / np.sqrt(2)])
    projected = np.tensordot(forces * blade.length[:, None], hermite * probability, (0, 1))
    return projected / (std[_FIRST] * std[_SECOND])  # σ_v², σ_v σ_w and σ_w²


def chordwise_cumulants(
    loads: AerodynamicLoads, wind: WindState, omega: np.ndarray
) -> dict[str, np.ndarray]:
    """Return the third and fourth cumulants (2,) of the chordwise root loads, by channel.

    Gusts from either side pull a feathered blade towards its leading edge, so these loads are
    skewed. Their quasi-static part is a quadratic function of the gusts at the elements, with the
    frequencies omega [rad/s]. Their resonant part is taken as Gaussian. So are the flapwise loads,
    whose tails stall shortens by a cubic term.

    Each blade of a locked rotor has its own cumulants. Otherwise they are means over the azimuth.

    Source: Donley and Spanos (1990).
    """
    kinematics = loads.state.kinematics
    covariance = _gust_covariance(loads, wind, omega)
    flow_per_gust = loads.elements.axes[0] @ loads.air.wind.axes[:, _V_AND_W]
    # Both are (rows, gusts or products, azimuths, elements).
    per_gust = (loads.sensitivity[..., VELOCITY] @ flow_per_gust).transpose(2, 3, 0, 1)
    per_product = (loads.unit_loads @ quadratic_forces(loads)).transpose(2, 3, 0, 1)

    cumulants: dict[str, np.ndarray] = {}
    for name in set(_CHORDWISE).intersection(kinematics.blade_channels):
        # Before its mean over the azimuth, the collective part is the load of a single blade.
        row = kinematics.load_names.index(f"{name} collective")
        vv, vw, ww = per_product[row, ..., None] * np.eye(per_product.shape[-1])
        curvature = np.block([[np.sqrt(2) * vv, vw], [vw, np.sqrt(2) * ww]])
        slope = np.hstack(per_gust[row])
        by_azimuth = np.transpose(quadratic_cumulants(slope, curvature, covariance))
        if kinematics.locked:
            cumulants |= {f"{name[:-1]}{k}": values for k, values in enumerate(by_azimuth, 1)}
        else:
            cumulants[name] = by_azimuth.mean(axis=0)
    return cumulants


def _gust_covariance(loads: AerodynamicLoads, wind: WindState, omega: np.ndarray) -> np.ndarray:
    """Return the covariance [m²/s²] of v and then w at the elements of a flapping blade."""
    radius = loads.air.aerodynamics.blade.radius
    distance = np.abs(radius[:, None] - radius) * (wind.averaging == "rotor")
    coherence = np.exp(-np.multiply.outer(coherence_rate(wind, omega), distance))
    variance = side_spectra(wind, omega) * gust_relief(loads, omega) * integration_weights(omega)
    return scipy.linalg.block_diag(*np.tensordot(variance, coherence, 1))


def product_spectra(
    loads: AerodynamicLoads, wind: WindState, grid: WindGrid, omega: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return the one-sided spectra of v²/√2, v w and w²/√2, as the parts of a convolution.

    v and w are the lateral and the vertical turbulence. Thanks to the √2, each of these products of
    two factors a and b has the same formula for its spectrum at omega ≥ 0 [rad/s]:

        S(ω) = ½ ∫ S_a(|ν|) S_b(|ω - ν|) dν, over positive and negative ν.

    A "part" is one cell of this integral, due to two eddies of the frequencies ν and ω - ν. The
    parts are not summed, because each has its own coherence exp(-rate distance). That is the
    product of the coherences of the two eddies, so their rates add up.

    Source: Isserlis (1918).

    Returns
    -------
    spectra : (3, parts, frequencies) array
        The contribution of each part [(m/s)⁴/(rad/s)].
    rate : (parts, frequencies) array
        Decay rate of its coherence with distance [1/m].
    """
    # The integral is folded at ν = ω / 2, so that ν is the frequency of the slower eddy.
    edges = _convolution_edges(wind, omega)
    slower = (edges[1:] + edges[:-1]) / 2
    eddies = np.stack([slower, omega - slower])  # ν and ω - ν, (2, parts, frequencies)

    # The spectra of v and w relative to the flapping blade. Either can be the slower factor.
    relative = side_spectra(wind, eddies) * grid.attenuation(eddies) * gust_relief(loads, eddies)
    slow, fast = relative.swapaxes(0, 1)  # each (v and w, parts, frequencies)
    # `_FIRST` and `_SECOND` select the factors (v, v), (v, w) and (w, w).
    pairs = (slow[_FIRST] * fast[_SECOND] + slow[_SECOND] * fast[_FIRST]) / 2
    rates = coherence_rate(wind, eddies)
    rate = rates.sum(axis=0)
    # Interpolation between the nodes of the wind grid retains only a fraction of the variance. The
    # blades meet interpolated v and w, so the fractions of both eddies apply. The loads are later
    # computed as if the product were interpolated, so its fraction is divided out here.
    retained = grid.retained(wind, rates).prod(axis=0) / grid.retained(wind, rate)
    return pairs * retained * np.diff(edges, axis=0), rate


def _convolution_edges(wind: WindState, omega: np.ndarray) -> np.ndarray:
    """Return the edges (cells + 1, frequencies) [rad/s] for an integral over ν from -∞ to ω / 2.

    Equal steps in arcsinh(ν / peak_width) make the cells finest at the peak of the wind spectrum,
    ν = 0. The factor `_REACH` sets where the integral is truncated.
    """
    peak_width = coherence_rate(wind, 0.0) * wind.mean_speed
    lowest = -_REACH * (omega + _REACH * peak_width)
    first, last = np.arcsinh(np.array([lowest, omega / 2]) / peak_width)
    return peak_width * np.sinh(np.linspace(first, last, _CELLS + 1))
