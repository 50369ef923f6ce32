"""The flexible blade as ElastoDyn describes it: distributed stiffness and polynomial modes.

Source: Jonkman (2003), section 3.2 (twisted shape functions).

Theory: docs/theory/turbine.md#aeroelastic-turbine
"""

from __future__ import annotations

from dataclasses import dataclass, field

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.conventions import freeze
from fowtio_model.interpolation import interpolate
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.structure.tower import polynomial

BLADE_MODES = ("flap1", "flap2", "edge1")
MBC_COMPONENTS = ("collective", "cosine", "sine")
BLADE_DOFS = tuple(f"{mode}_{part}" for mode in BLADE_MODES for part in MBC_COMPONENTS)
"""A blade at the azimuth ψ has the modal deflection collective + cosine cos ψ + sine sin ψ."""


@dataclass(frozen=True, eq=False, kw_only=True)
class BladeModes:
    """The three `BLADE_MODES` at points of a blade, in axes that pitch with it.

    Attributes
    ----------
    shape, slope : (points, 2, modes) array
        Deflection [-] and its slope [1/m], out of the rotor plane and in it at zero pitch.
    shortening : (points, modes, modes) array
        Integral of the product of slopes up to the point, by which the axis shortens [1/m].
    """

    shape: np.ndarray
    slope: np.ndarray
    shortening: np.ndarray

    @classmethod
    def rigid(cls, count: int) -> BladeModes:
        """Return modes that do not move any of `count` points."""
        shape = np.zeros((count, 2, 3))
        return cls(shape=shape, slope=shape, shortening=np.zeros((count, 3, 3)))


@dataclass(frozen=True, eq=False, kw_only=True)
class Blade:
    """Stiffness and mode shapes of a blade of equal elements. `Rotor` has its mass.

    Attributes
    ----------
    root_radius, length : float
        Distance of the root from the rotor apex, and flexible length [m].
    twist : (elements,) array
        Structural twist at the midpoints of the elements [rad].
    stiffness_flap, stiffness_edge : (elements,) array
        Bending stiffness there [N m²].
    modes : (3, 5) array
        Coefficients of x² ... x⁶ in the order of `BLADE_MODES`.
    damping_ratio, stiffness_tuner : (3,) array
        Fraction of critical damping of each mode of the blade at rest without its tip mass, and
        factor on its modal stiffness [-].
    modes_with_data : tuple of str
        The `BLADE_MODES` that have data. The others cannot be free, and their values are arbitrary.
    """

    root_radius: float
    length: float
    twist: np.ndarray
    stiffness_flap: np.ndarray
    stiffness_edge: np.ndarray
    modes: np.ndarray
    damping_ratio: np.ndarray
    stiffness_tuner: np.ndarray = field(default_factory=lambda: np.ones(3))
    modes_with_data: tuple[str, ...] = BLADE_MODES

    def __post_init__(self) -> None:
        freeze(self, twist=("n",), stiffness_flap=("n",), stiffness_edge=("n",), modes=(3, 5))
        freeze(self, damping_ratio=(3,), stiffness_tuner=(3,))

    @cached_property
    def _curvature(self) -> np.ndarray:
        """Curvature (elements, modes) of the untwisted modes at the midpoints [1/m²]."""
        count = len(self.twist)
        return polynomial(self.modes, (np.arange(count) + 0.5) / count, 2) / self.length**2

    def modes_at(self, radius: ArrayLike) -> BladeModes:
        """Return the modes of the twisted blade at distances (points,) from the apex [m].

        The curvature of each mode is rotated by the structural twist and integrated twice along the
        blade (Jonkman 2003, section 3.2). The result is linear between the nodes.
        """
        count = len(self.twist)
        step = self.length / count

        # The principal directions of each section, out of the rotor plane and in it
        cos, sin = np.cos(self.twist), np.sin(self.twist)
        flap = np.stack([cos, -sin], axis=1)
        edge = np.stack([sin, cos], axis=1)
        curvature = np.stack([flap, flap, edge], axis=2) * self._curvature[:, None]

        def integral(values: np.ndarray) -> np.ndarray:
            """Integrate midpoint values from the root to the root, each midpoint and the tip."""
            total = np.cumsum(values * step, axis=0)
            return np.concatenate([0 * total[:1], total - values * step / 2, total[-1:]])

        slope = integral(curvature)
        nodes = self.root_radius + step * np.r_[0.0, np.arange(count) + 0.5, count]
        midpoint_slope = slope[1:-1]
        products = np.einsum("nij,nik->njk", midpoint_slope, midpoint_slope)
        return BladeModes(
            shape=interpolate(radius, nodes, integral(midpoint_slope)),
            slope=interpolate(radius, nodes, slope),
            shortening=interpolate(radius, nodes, integral(products)),
        )

    def clamped_frequencies(
        self, radius: np.ndarray, mass: np.ndarray
    ) -> tuple[np.ndarray, np.ndarray]:
        """Return the natural frequencies (modes,) [rad/s] of the polynomials, and the true ones.

        Both hold for the untwisted blade at rest, without tuners. The true ones follow from the
        flexibility f_ij = ∫ (r_i - r) (r_j - r) / EI dr at the `mass` (points,) [kg], which lies at
        a `radius` (points,) [m] from the apex. Rayleigh's principle makes them the lower ones.
        """
        span = radius - self.root_radius
        step = self.length / len(self.twist)
        lever = np.maximum(span[:, None] - step * (np.arange(len(self.twist)) + 0.5), 0.0)
        weighted_lever = np.sqrt(mass)[:, None] * lever
        shape = polynomial(self.modes, span / self.length)

        assumed, true = [], []
        for rigidity, modes in ((self.stiffness_flap, [0, 1]), (self.stiffness_edge, [2])):
            flexibility = (weighted_lever * step / rigidity) @ weighted_lever.T
            true += list(np.linalg.eigvalsh(flexibility)[::-1][: len(modes)] ** -0.5)
            curvature = self._curvature[:, modes]
            stiffness = (rigidity * step * curvature.T) @ curvature
            modal_mass = (mass * shape[:, modes].T) @ shape[:, modes]
            squares = np.linalg.eigvals(np.linalg.pinv(modal_mass) @ stiffness).real
            assumed += list(np.sqrt(np.sort(squares).clip(0.0)))
        return np.array(assumed), np.array(true)

    def elastic_matrices(
        self, radius: np.ndarray, mass: np.ndarray
    ) -> tuple[np.ndarray, np.ndarray]:
        """Return stiffness [N/m] and damping [N s/m] (modes, modes) of the blade at rest.

        K_ij = ∫ EI φ_i'' φ_j'' dr, without coupling between flapwise and edgewise modes. As in
        ElastoDyn, B_ij = K_ij 2 ζ_j / ω_j. The uncoupled frequencies ω are those with the `mass`
        (points,) [kg] at a `radius` (points,) [m] from the apex.
        """
        is_flap = np.array([True, True, False])
        rigidity = np.where(is_flap, self.stiffness_flap[:, None], self.stiffness_edge[:, None])
        stiffness = (rigidity * self._curvature).T @ self._curvature * self.length / len(self.twist)
        tuner = np.sqrt(self.stiffness_tuner)
        stiffness *= np.equal.outer(is_flap, is_flap) * np.outer(tuner, tuner)

        shape = polynomial(self.modes, (radius - self.root_radius) / self.length)
        inverse_frequency = np.sqrt(mass @ shape**2 / np.diag(stiffness))
        return stiffness, stiffness * 2 * self.damping_ratio * inverse_frequency
