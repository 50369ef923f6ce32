"""The grid on which a turbulent wind field is defined, in the model and for TurbSim.

Theory: docs/theory/turbine.md#wind
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
import scipy

from fowtio_model.environment.wind import WindState, coherence_rate, wind_spectrum
from fowtio_model.reuse import cached_property

POINTS = 33  # along each side; validation/scripts/wind_grid.py shows the convergence
CLEARANCE = 30.0  # m; width of the field on each side of the rotor, for sway and roll
STEP = 0.1  # s at full scale
_MARGIN = 1.15  # height of the field over the rotor diameter
_HEAVE = 7.0  # m; downward motion of the tower base that the field must allow


@dataclass(frozen=True)
class WindGrid:
    """A square number of nodes in the plane across the wind, centred on the hub.

    Attributes
    ----------
    points : int
        Number of nodes along each side.
    width, height : float
        Extent of the field [m].
    below : int
        Further rows of nodes below the field, for the tower.
    step : float
        Time step, over which the wind is interpolated linearly [s].
    """

    points: int
    width: float
    height: float
    below: int = 0
    step: float = STEP

    @classmethod
    def around(
        cls,
        diameter: float,
        hub_height: float,
        tower_base: float,
        points: int,
        time_scale: float = 1.0,
    ) -> WindGrid:
        """Return a grid of `points` × `points` nodes that covers a rotor, with rows for the tower.

        The rotor `diameter` and the heights of hub and tower base are in m. `time_scale` is the
        Froude factor on the time step.

        TurbSim adds tower points below the field only if a whole grid step fits there. Without
        them, OpenFAST aborts when the tower base leaves the field, so it is extended downwards.
        """
        width = diameter + 2 * min(CLEARANCE, diameter)
        height = _MARGIN * diameter
        max_height = 1.98 * hub_height  # the field is centred on the hub, and must stay above z = 0
        bottom = hub_height - height / 2
        base_may_leave = tower_base - _HEAVE < bottom
        has_tower_points = bottom > height / (points - 1)
        if base_may_leave and not has_tower_points:
            height = max_height
        height = min(height, max_height)

        # The tower gets one row for each whole grid step between the field and z = 0.
        tower_rows = int((hub_height - height / 2) * (points - 1) / height)
        return cls(points, width, height, tower_rows, STEP * time_scale)

    @property
    def spacing(self) -> tuple[float, float]:
        """Lateral and vertical distance of the nodes [m]."""
        return self.width / (self.points - 1), self.height / (self.points - 1)

    @property
    def mean_spacing(self) -> float:
        """Side [m] of a square with the area of one cell."""
        return float(np.sqrt(np.prod(self.spacing)))

    @property
    def size(self) -> int:
        """Number of nodes."""
        return self.points * (self.points + self.below)

    @cached_property
    def nodes(self) -> np.ndarray:
        """Lateral and vertical positions (size, 2) from the hub [m]."""
        index = np.indices((self.points, self.points + self.below)).reshape(2, -1).T
        return (index - [0, self.below] - (self.points - 1) / 2) * self.spacing

    def attenuation(self, omega: np.ndarray) -> np.ndarray:
        """Return the factor of the interpolation in time on a spectrum at frequencies [rad/s]."""
        return np.sinc(omega * self.step / (2 * np.pi)) ** 4

    def retained(self, wind: WindState, rate: np.ndarray) -> np.ndarray:
        """Return the fraction of the wind's variance that bilinear interpolation keeps on average.

        The coherence exp(-rate distance) has the `rate` (...) [1/m]. The result is 1 unless the
        `wind` is averaged over the rotor.
        """
        # Two corners of a cell coincide, or are lateral, vertical or diagonal neighbours. Over the
        # cell, the products of their bilinear weights sum on average to 4/9, 2/9, 2/9 and 1/9.
        distance = np.array([0.0, *self.spacing, np.hypot(*self.spacing)])
        decay = rate[..., None] * distance * (wind.averaging == "rotor")
        return np.exp(-decay) @ [4, 2, 2, 1] / 9

    def variance(self, wind: WindState, omega: np.ndarray) -> float:
        """Return the mean variance [m²/s²] of the interpolated wind over frequencies [rad/s]."""
        retained = self.retained(wind, coherence_rate(wind, omega))
        return float(
            np.trapezoid(wind_spectrum(wind, omega) * retained * self.attenuation(omega), omega)
        )

    def weights(self, position: np.ndarray) -> scipy.sparse.csr_array:
        """Return the weights (nodes, points) of bilinear interpolation.

        `position` (points, 2) is lateral and vertical, from the hub [m]. Points outside the grid
        take the values at its edge.
        """
        shape = np.array([self.points, self.points + self.below])
        index = np.clip((position - self.nodes[0]) / self.spacing, 0.0, shape - 1 - 1e-9)
        cell = index.astype(int)
        fraction = index % 1

        # The arrays (4, points) describe the corners of each point's cell.
        corner = np.array([[0, 0], [0, 1], [1, 0], [1, 1]])[:, None]
        weight = np.where(corner, fraction, 1 - fraction).prod(axis=-1)
        node = (cell + corner) @ [shape[1], 1]  # the vertical index runs fastest
        point = np.broadcast_to(np.arange(len(position)), node.shape)
        entries = weight.ravel(), (node.ravel(), point.ravel())
        return scipy.sparse.csr_array(entries, shape=(self.size, len(position)))
