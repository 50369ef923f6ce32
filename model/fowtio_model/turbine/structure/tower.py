"""The tower as ElastoDyn describes it: distributed properties and polynomial modes.

It is discretised as in ElastoDyn (equal elements, values at their midpoints), so that the matrices
agree with its linearisation.

Theory: docs/theory/turbine.md#aeroelastic-turbine
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.conventions import freeze

TOWER_MODES = ("tower_fa1", "tower_fa2", "tower_ss1", "tower_ss2")


@dataclass(frozen=True, eq=False, kw_only=True)
class Tower:
    """Distributed properties and mode shapes of a tower.

    Attributes
    ----------
    base_height, top_height : float
        Above still water [m].
    station : (stations,) array
        Ascending fractions of the height [-].
    mass_density : (stations,) array
        Mass per length [kg/m].
    stiffness_fa, stiffness_ss : (stations,) array
        Fore-aft and side-side bending stiffness [N m²].
    modes : (4, 5) array
        Coefficients of x² ... x⁶ in the order of TOWER_MODES.
    damping_ratio : (4,) array
        Fraction of critical damping of each mode of the tower without its top mass [-].
    stiffness_tuner : (4,) array
        Factors on the modal stiffness [-].
    nodes : int
        Number of elements.
    material : (float, float) or None
        Density [kg/m³] and Young's modulus [Pa], if the tower was made from its diameter and wall.
    point_station, point_mass : (points,) array
        Fractions of the height [-] and masses [kg] of parts that add no stiffness.

    Raises
    ------
    ValueError
        If the top is not above the base or the stations do not ascend.
    """

    base_height: float
    top_height: float
    station: np.ndarray
    mass_density: np.ndarray
    stiffness_fa: np.ndarray
    stiffness_ss: np.ndarray
    modes: np.ndarray
    damping_ratio: np.ndarray
    stiffness_tuner: np.ndarray = field(default_factory=lambda: np.ones(4))
    nodes: int = 20
    material: tuple[float, float] | None = None
    point_station: np.ndarray = field(default_factory=lambda: np.zeros(0))
    point_mass: np.ndarray = field(default_factory=lambda: np.zeros(0))

    def __post_init__(self) -> None:
        freeze(
            self,
            station=("s",),
            mass_density=("s",),
            stiffness_fa=("s",),
            stiffness_ss=("s",),
            modes=(4, 5),
            damping_ratio=(4,),
            stiffness_tuner=(4,),
            point_station=("p",),
            point_mass=("p",),
        )
        if self.top_height <= self.base_height:
            raise ValueError(
                f"tower top at {self.top_height} m is not above its base at {self.base_height} m"
            )
        if self.nodes < 1 or np.any(np.diff(self.station) <= 0):
            raise ValueError("the tower needs at least one node and stations that ascend")

    @property
    def length(self) -> float:
        """Flexible length [m]."""
        return self.top_height - self.base_height

    @property
    def mass(self) -> float:
        """Integral of the mass per length, and the point masses [kg]."""
        distributed = np.trapezoid(self.mass_density, self.station) * self.length
        return float(distributed + self.point_mass.sum())

    def point_mass_of(self, elements: int) -> np.ndarray:
        """Return the point masses (elements,) [kg] that lie in each of some equal elements."""
        element = np.clip(self.point_station * elements, 0, elements - 1).astype(int)
        return np.bincount(element, self.point_mass, elements)

    def point_mass_above(self, station: ArrayLike) -> np.ndarray:
        """Return the point masses (...) [kg] above fractions of the height (...)."""
        return np.less.outer(station, self.point_station) @ self.point_mass

    @property
    def highest_deck(self) -> float:
        """The height [m] above which a structure is taken to be tower, and not floater."""
        return 0.3 * self.top_height  # the reference floaters reach about 0.1

    @property
    def is_upper_part(self) -> bool:
        """Whether it begins far above the deck of any floater."""
        return self.base_height > self.highest_deck


@dataclass(frozen=True, eq=False, kw_only=True)
class TowerModes:
    """Modal quantities of a tower, on the nodes at the midpoints of its elements.

    Attributes
    ----------
    names : tuple of str
        The modes, a selection of TOWER_MODES.
    height : (nodes,) array
        Above still water [m].
    mass : (nodes,) array
        Mass of each element [kg].
    stiffness, damping : (modes, modes) array
        Elastic stiffness [N/m] and structural damping [N s/m].
    shortening : (nodes, modes, modes) array
        Integral of the product of slopes up to the node [1/m], by which the bent axis shortens.
    top_shortening : (modes, modes) array
        The same up to the top.
    """

    names: tuple[str, ...]
    height: np.ndarray
    mass: np.ndarray
    stiffness: np.ndarray
    damping: np.ndarray
    shortening: np.ndarray
    top_shortening: np.ndarray


def polynomial(coefficients: ArrayLike, x: ArrayLike, derivative: int = 0) -> np.ndarray:
    """Return mode shapes sum c_k x^k, k = 2..6, or a derivative of them.

    Parameters
    ----------
    coefficients : (modes, 5) array
        The coefficients c_2 to c_6 of each mode.
    x : (points,) array
        Fractions of the flexible length.
    derivative : int
        Order of the derivative with respect to x.

    Returns
    -------
    (points, modes) array
    """
    powers = np.arange(2, 7)
    factor = np.ones(5)
    for d in range(derivative):
        factor = factor * (powers - d)
    exponents = np.maximum(powers - derivative, 0)
    return (np.asarray(x)[:, None] ** exponents) @ (np.asarray(coefficients) * factor).T


def tower_modes(tower: Tower, names: Sequence[str]) -> TowerModes:
    """Return the modal quantities of tower modes.

    The modal stiffness is the integral of EI times the product of curvatures. The damping follows
    ElastoDyn: 2 zeta / omega times the stiffness, with omega of the tower without top mass and
    gravity.

    Source: Jonkman (2003).

    Parameters
    ----------
    tower : Tower
        Distributed properties and mode shapes.
    names : sequence of str
        The modes, a selection of TOWER_MODES.

    Raises
    ------
    ValueError
        If a name is unknown.
    """
    unknown = [n for n in names if n not in TOWER_MODES]
    if unknown:
        raise ValueError(f"unknown tower mode {unknown[0]!r}, known are {', '.join(TOWER_MODES)}")
    index = [TOWER_MODES.index(n) for n in names]
    coefficients = tower.modes[index]

    length = tower.length
    step = tower.length / tower.nodes
    x = (np.arange(tower.nodes) + 0.5) / tower.nodes
    mass = np.interp(x, tower.station, tower.mass_density) * step
    mass += tower.point_mass_of(tower.nodes)
    shape = polynomial(coefficients, x)
    slope = polynomial(coefficients, x, derivative=1) / length
    curvature = polynomial(coefficients, x, derivative=2) / length**2

    # Modes in different planes are not coupled.
    fore_aft = np.array([n.startswith("tower_fa") for n in names], dtype=bool)
    same_plane = fore_aft[:, None] == fore_aft[None, :]
    rigidity = np.where(
        fore_aft,
        np.interp(x, tower.station, tower.stiffness_fa)[:, None],
        np.interp(x, tower.station, tower.stiffness_ss)[:, None],
    )
    tuner = np.sqrt(tower.stiffness_tuner[index])
    stiffness = np.einsum("ni,ni,nj->ij", rigidity, curvature, curvature) * step * same_plane
    stiffness = stiffness * np.outer(tuner, tuner)
    frequency = np.sqrt(np.diag(stiffness) / (mass @ shape**2))

    # The shortening is ∫ φ_i' φ_j' dz up to a node, which lies halfway along its element.
    element_shortening = np.einsum("ni,nj->nij", slope, slope) * step * same_plane
    total = np.cumsum(element_shortening, axis=0)
    return TowerModes(
        names=tuple(names),
        height=tower.base_height + x * length,
        mass=mass,
        stiffness=stiffness,
        damping=stiffness * (2 * tower.damping_ratio[index] / frequency),
        shortening=total - element_shortening / 2,
        top_shortening=total[-1],
    )
