"""Moorings linearised over the motion of a floater.

Moorings that stiffen with the offset hold a moving floater otherwise than one at rest. Their mean
force and their stiffness are means over a Gaussian motion (statistical linearisation), and the mean
position is where the mean forces balance.

References
----------
Roberts and Spanos, Random Vibration and Statistical Linearization, Wiley 1990, chapter 5.
"""

from __future__ import annotations

from dataclasses import dataclass, fields, replace

import numpy as np

from model.conventions import platform_indices
from model.describe import brief_repr
from model.dynamics.equilibrium import MeanPosition
from model.mooring.system import MooringState, MooringSystem, mooring_state

_STEPS = 8  # largest number of Newton steps to the mean position
_NEAR = 0.03  # Newton step over the standard deviation of the motion after which it is the last one
_STILL = 5e-5  # of the depth, minimum standard deviation that it is compared with
_NOTHING = 5e-6  # of the depth; smaller motions do not change the moorings
_ORDER = 0, 4, 1, 5  # surge, pitch, sway, yaw: motions that moorings stiffen with
_APART, _WEIGHT = np.sqrt(3.0), 1 / 6  # outer points of the Gauss-Hermite rule with three


@dataclass(frozen=True, eq=False, kw_only=True)
class MeanRestoring:
    """Moorings of s moving floaters, averaged over the motion.

    Attributes
    ----------
    offset : (s, p) array
        Change of the mean position of p platform motions [m, rad].
    stiffening : (s, p, p) array
        Mean stiffness less that at the mean position of the operating point.
    tension : (s, 2 l) array
        Mean tension at fairleads, then at anchors [N].
    gradient : (s, 2 l, p) array
        Its mean derivative [N/m, N/rad].
    residual : (s,) array
        Relative change of the stiffness in the last iteration.
    """

    offset: np.ndarray
    stiffening: np.ndarray
    tension: np.ndarray
    gradient: np.ndarray
    residual: np.ndarray

    def take(self, index: int | np.ndarray | slice) -> MeanRestoring:
        """Return the moorings of some floaters."""
        return MeanRestoring(**{f.name: getattr(self, f.name)[index] for f in fields(self)})

    def at(self, line: np.ndarray) -> MeanRestoring:
        """Return the moorings with the fairlead tension of one line (s,) of each floater alone."""
        items = np.arange(len(line))
        tension, gradient = self.tension[items, line], self.gradient[items, line]
        return replace(self, tension=tension[:, None], gradient=gradient[:, None])

    def put(self, index: np.ndarray, new: MeanRestoring) -> MeanRestoring:
        """Return the moorings with those of some floaters replaced."""
        out = {f.name: getattr(self, f.name).copy() for f in fields(self)}
        for name, values in out.items():
            values[index] = getattr(new, name)
        return MeanRestoring(**out)


def joined_restoring(parts: list[MeanRestoring]) -> MeanRestoring | None:
    """Return the moorings of several parts as one, None without any."""
    if not parts:
        return None
    names = [f.name for f in fields(MeanRestoring)]
    return MeanRestoring(**{n: np.concatenate([getattr(p, n) for p in parts]) for n in names})


@dataclass(frozen=True, eq=False, kw_only=True)
class MooringsInMotion:
    """Moorings that hold floaters which move about a mean position.

    Those of s states, or of s designs with leading axes (s, 1) of the system. An axis of one is
    shared by all.

    Attributes
    ----------
    rest : MooringState
        At the mean position of the operating point, with a leading axis s or 1.
    rows : (p,) int array
        Platform motions that are not locked.
    stiffness : (p, p) or (s, p, p) array
        Of the platform without moorings, all other degrees of freedom following.
    force : (s, p) array
        Mean forces beyond those of the operating point.
    """

    system: MooringSystem
    rest: MooringState
    rows: np.ndarray
    stiffness: np.ndarray
    force: np.ndarray

    __repr__ = brief_repr

    def take(self, index: np.ndarray | slice) -> MooringsInMotion:
        """Return the moorings of some items."""
        if len(self.force) == 1:
            return self
        return replace(
            self,
            system=self.system.take(index),
            rest=self.rest.take(index),
            stiffness=self.stiffness if self.stiffness.ndim == 2 else self.stiffness[index],
            force=self.force[index],
        )

    def averaged(
        self, covariance: np.ndarray, before: MeanRestoring | None = None
    ) -> MeanRestoring:
        """Return the moorings for motions with a covariance (s, p, p).

        The search for the mean position starts from that of a similar motion, by default from that
        with the stiffness at rest. Each item is searched for by itself.
        """
        if before is None:
            first = np.linalg.solve(self.stiffness + self._own, self.force[..., None])[..., 0]
        else:
            first = before.offset
        moves = self._moves(covariance)
        moves = moves[:, np.any(np.abs(moves) > _NOTHING * self._scale, axis=(0, 2))]
        offset = np.array(np.broadcast_to(first, (len(moves), len(self.rows))))
        size = _NEAR * (np.abs(moves).max(axis=1, initial=0.0) + _STILL * self._scale)
        index, some, found = np.arange(len(moves)), self, None
        for _ in range(_STEPS):
            new = some._step(offset[index], moves[index])
            found = new if found is None else found.put(index, new)
            near = np.all(np.abs(new.offset - offset[index]) < size[index], axis=1)
            offset[index] = new.offset
            if near.all():
                break
            index, some = index[~near], some.take(~near)
        assert found is not None
        return found

    def change(self, before: MeanRestoring | None, now: MeanRestoring) -> np.ndarray:
        """Return the largest change (s,) of a diagonal stiffness over the total one."""
        change = now.stiffening if before is None else now.stiffening - before.stiffening
        change, size = (
            np.abs(np.diagonal(a, axis1=1, axis2=2))
            for a in (change, self.stiffness + self._own + now.stiffening)
        )
        return np.max(change / size, axis=1)

    @property
    def _own(self) -> np.ndarray:
        """Stiffness ((s,) p, p) of the moorings at rest."""
        return self.rest.stiffness[..., self.rows[:, None], self.rows]

    @property
    def _scale(self) -> np.ndarray:
        """Platform motions (p,) that move the fairleads by up to the length scale."""
        vessel = np.array(self.system.point_kind) == "vessel"
        length = self.system.length_scale
        lever = np.abs(self.system.position[..., vessel, :]).max(initial=length / 200)
        return np.where(self.rows < 3, length, length / lever)

    def _moves(self, covariance: np.ndarray) -> np.ndarray:
        """Return independent offsets (s, d, p) of one standard deviation.

        Columns of the Cholesky factor: surge with all that follows it, then what is left of others.
        """
        left, out = covariance, []
        order = [k for row in _ORDER for k in np.flatnonzero(self.rows == row)]
        for k in order:
            variance = np.maximum(left[:, k, k], 1e-12 * covariance[:, k, k])
            move = left[:, k] / np.sqrt(np.where(variance > 0, variance, 1.0))[:, None]
            left = left - move[:, :, None] * move[:, None]
            out.append(move)
        return np.stack(out, axis=1)

    def _step(self, offset: np.ndarray, moves: np.ndarray) -> MeanRestoring:
        """Return the moorings averaged about offsets (s, p), and a Newton step to the mean
        position.

        By three points of a Gauss-Hermite rule in each direction.
        """
        count, directions, p = moves.shape
        apart = _APART * np.concatenate([np.zeros((count, 1, p)), moves, -moves], axis=1)
        at = np.tile(self.rest.offset[..., None, :], (1, apart.shape[1], 1))
        at = np.repeat(at, count // len(at), axis=0)
        at[..., self.rows] += offset[:, None] + apart
        state = mooring_state(self.system, at)
        weights = np.full(apart.shape[1], _WEIGHT)
        weights[0] = 1 - 2 * directions * _WEIGHT

        def mean(values: np.ndarray) -> np.ndarray:
            return np.tensordot(weights, values, (0, 1))

        stiffness = mean(state.stiffness[..., self.rows[:, None], self.rows])
        ends = np.concatenate([state.fairlead_tension, state.anchor_tension], axis=-1)
        rates = np.concatenate([state.tension_gradient, state.anchor_tension_gradient], axis=-2)
        gradient = mean(rates[..., self.rows])
        left = mean(state.force[..., self.rows]) - self.rest.force[..., self.rows] + self.force
        left -= (self.stiffness @ offset[..., None])[..., 0]
        step = np.linalg.solve(self.stiffness + stiffness, left[..., None])
        return MeanRestoring(
            residual=np.zeros(len(step)),
            offset=offset + step[..., 0],
            stiffening=stiffness - self._own,
            tension=mean(ends) + (gradient @ step)[..., 0],
            gradient=gradient,
        )


def moorings_in_motion(
    system: MooringSystem,
    mean: MeanPosition,
    dofs: tuple[str, ...],
    force: np.ndarray | None = None,
) -> MooringsInMotion:
    """Return the moorings of floaters about their mean positions.

    Parameters
    ----------
    system : MooringSystem
        Of one floater, or of s designs.
    mean : MeanPosition
        With moorings; of one floater, or of s designs.
    dofs : tuple of str
        The q degrees of freedom.
    force : (..., 6) array, optional
        Mean forces on the platform in states, beyond those of the mean position.
    """
    assert mean.mooring is not None
    places, rows = platform_indices(dofs)
    total = np.linalg.inv(np.linalg.inv(mean.stiffness)[..., places[:, None], places])
    rest = mean.mooring
    if mean.offset.ndim == 1:
        rest = MooringState(**{name: value[None] for name, value in vars(rest).items()})
    force = np.zeros((len(rest.offset), 6)) if force is None else force.reshape(-1, 6)
    return MooringsInMotion(
        system=system.apart(),
        rest=rest,
        rows=rows,
        stiffness=total - mean.mooring.stiffness[..., rows[:, None], rows],
        force=force[:, rows],
    )
