"""Mass matrix and geometry of a turbine from the load inputs of a linearisation (LinInputs 2).

A unit load with the generalised force f causes the accelerations M⁻¹ f. Loads on the platform
therefore give columns of M⁻¹. Once M is known, the generalised force of any other load gives the
position of its node and the mode shapes there.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

import numpy as np
from numpy.typing import NDArray

from model.conventions import PLATFORM_DOFS, move_force, rigid_mass, rotation, skew
from model.dynamics.dofs import reindex
from model.reuse import cached_property
from model.turbine.linearisation.state_space import Linearisation
from model.turbine.linearisation.turbine import input_columns, mechanical_dofs, output_index
from model.turbine.structure.tower import TOWER_MODES, polynomial

TOWER_BASE_LOADS = tuple(f"TwrBs{kind}{axis}t" for kind in "FM" for axis in "xyz")
KILO = 1e3  # ElastoDyn writes loads in kN and kN m
_DRIVES = {"nacelle_yaw": "ED Yaw moment", "generator_azimuth": "ED Generator torque"}


@dataclass(frozen=True, eq=False)
class LoadInputs:
    """A record in the model's axes.

    Of its q degrees of freedom, the first r are platform motions and tower modes if the record is
    `complete`. Positions are measured from the reference point of the platform, in its axes.
    """

    record: Linearisation

    @cached_property
    def dofs(self) -> tuple[str, ...]:
        """All q degrees of freedom."""
        return mechanical_dofs(self.record)[0]

    @cached_property
    def modes(self) -> tuple[str, ...]:
        """The tower modes among them."""
        return tuple(dof for dof in self.dofs if dof in TOWER_MODES)

    @cached_property
    def point(self) -> NDArray:
        """Operating point (r,) of all six platform motions and the tower modes."""
        point = self.record.state_point[mechanical_dofs(self.record)[1]]
        return reindex(point, self.dofs, PLATFORM_DOFS + self.modes)

    @cached_property
    def axes(self) -> NDArray:
        """Axes of the platform as columns (3, 3)."""
        return rotation(self.point[3:6])

    @cached_property
    def complete(self) -> bool:
        """Whether the record has six platform motions, and the loads that give its mass matrix."""
        needed = [_DRIVES[dof] for dof in self.dofs if dof in _DRIVES]
        needed += ["ED Platform Z moment", "ED Nacelle Y moment"]
        if {"tower_fa2", "tower_ss2"} & set(self.modes):
            needed.append("ED Tower Y moment")
        if len(self.dofs) > len(self.point):
            needed.append("ED Blade 1 Y moment")
        return self.dofs[:6] == PLATFORM_DOFS and all(map(self.columns, needed))

    def columns(self, pattern: str) -> list[int]:
        """Return the inputs whose description begins with a regular expression."""
        return input_columns(self.record, pattern)

    def accelerations(self, pattern: str) -> NDArray:
        """Return the accelerations (q, u) per unit of the inputs that `columns` selects."""
        return self.record.B[mechanical_dofs(self.record)[2]][:, self.columns(pattern)]

    def _couples(self, body: str, reaction: str) -> NDArray:
        """Return the accelerations (q, 3 n) by moments at n nodes that another body reacts."""
        moments = self.accelerations(f"ED {body} [XYZ] moment")
        opposite = self.accelerations(f"ED {reaction} [XYZ] moment")
        return moments - np.tile(opposite, moments.shape[1] // 3)

    @cached_property
    def inverse_mass(self) -> NDArray:
        """M⁻¹ (q, q), with the equations beyond the first r scaled to unit inertia.

        Couples between tower and platform act on the tower modes alone, in proportion to their
        slopes. The slopes follow from the symmetry of M⁻¹, whose platform columns are known.
        """
        out, tower = np.eye(len(self.dofs)), slice(6, len(self.point))
        out[:, :6] = self.accelerations("ED Platform [XYZ] (force|moment)")
        if self.modes:
            couples = self._couples("Tower" if self.columns("ED Tower") else "Nacelle", "Platform")
            weights = np.abs(np.diag(out))[:6, None] ** -0.5
            slopes = np.linalg.pinv(weights * out[tower, :6].T) @ (weights * couples[:6])
            out[:, tower] = couples @ np.linalg.pinv(slopes)
        for dof in _DRIVES.keys() & set(self.dofs):
            k, column = self.dofs.index(dof), self.accelerations(_DRIVES[dof])[:, 0]
            out[:, k] = column / column[k]
        return out

    @cached_property
    def mass_rows(self) -> NDArray:
        """The first r rows (r, q) of M, on which loads within the rotor and nacelle do no work."""
        r = len(self.point)
        known = self.inverse_mass[:, :r]
        if len(self.dofs) > r:
            drives = [self.accelerations(_DRIVES[dof]) for dof in self.dofs if dof in _DRIVES]
            known = np.hstack([known, self._couples(r"(Blade \d|Hub)", "Nacelle"), *drives])
        return np.linalg.pinv(known)[:r]

    @cached_property
    def mass(self) -> NDArray:
        """M (q, q), whose rows beyond the first r are combinations of the rotor's equations."""
        rotor_rows = np.linalg.inv(self.inverse_mass)[len(self.point) :]
        return np.vstack([self.mass_rows, rotor_rows])

    @cached_property
    def added_mass(self) -> NDArray | None:
        """HydroDyn's infinite-frequency added mass (6, 6).

        It is None if members contribute, or unless one potential-flow body lies at the reference
        point of the platform, which makes the matrix symmetric.
        """
        if not self.complete:
            return None
        body, members = (
            -self.mass_rows[:6] @ self.accelerations(rf"HD {mesh} [XYZ] \w+ acceleration")
            for mesh in ("WAMIT", "Morison")
        )
        size = np.sqrt(np.diag(self.mass_rows)[:6])
        if body.shape != (6, 6) or np.abs(members[:3]).sum() > 1e-5 * size[0] ** 2:
            return None
        return body if np.abs((body - body.T) / np.outer(size, size)).max() < 0.01 else None

    def mass_above(self, base_height: float) -> NDArray:
        """Return the mass matrix (6, 6) of the upright turbine, whatever its support is.

        The tower-base loads measure its inertia. It is NaN without those of surge and pitch,
        and so are the moments of inertia for which they are not outputs.
        """
        loads, inverse = self.columns("ED Platform [XYZ] (force|moment)"), self.inverse_mass[:, :6]
        outputs = np.full((6, 6), np.nan)
        for k, channel in enumerate(TOWER_BASE_LOADS):
            if (index := output_index(self.record, channel)) is not None:
                outputs[k] = KILO * self.record.D[index, loads]
        outputs[3:5] += base_height * np.array([-outputs[1], outputs[0]])
        turn = np.kron(np.eye(2), self.axes)
        flexible = turn.T @ self.mass_rows[:6, 6:] @ inverse[6:]
        rows = -(outputs + flexible) @ np.linalg.inv(inverse[:6]) @ turn
        # Heave hardly couples with the tower modes, so its column has the least rounding error.
        centre = np.nan_to_num([-rows[4, 2], rows[3, 2], rows[0, 4]]) / rows[0, 0]
        mass = rigid_mass(rows[2, 2] if np.isfinite(rows[2, 2]) else rows[0, 0], centre)
        mass[3:, 3:] = rows[3:, 3:]
        return mass

    def geometry(self) -> dict[str, Any]:
        """Return what the inputs reveal of the fields of `TurbineGeometry`."""
        if not self.complete or len(self.columns("ED Tower X force")) < 5:
            return {}
        position, shapes = self._nodes("Tower")
        x = (np.arange(len(position)) + 0.5) / len(position)  # ElastoDyn's element midpoints
        length = len(position) * np.linalg.norm(np.diff(position, axis=0), axis=1).mean()
        base = position[0, 2] - x[0] * length
        found = {"base_height": base, "top_height": base + length}
        for k, mode in enumerate(self.modes):
            shape = shapes[:, k, int(mode.startswith("tower_ss"))]
            found[mode] = np.linalg.lstsq(polynomial(np.eye(5), x), shape)[0]
        return found | self._rotor() | self._accelerometer()

    def _nodes(self, body: str) -> tuple[NDArray, NDArray]:
        """Return the positions (n, 3) of a body's nodes and their motion (n, k, 3) in k modes."""
        forces = self.mass_rows @ self.accelerations(f"ED {body} [XYZ] force")
        forces = forces.reshape(len(forces), -1, 3).swapaxes(0, 1)
        position = forces[:, [5, 3, 4], [1, 2, 0]]  # the moment of a force f is position × f
        return position @ self.axes, forces[:, 6:] @ self.axes

    def _on_nacelle(self, position: NDArray) -> NDArray:
        """Return positions (..., 3) from the deflected tower top, in the axes of the nacelle."""
        slopes = self.mass_rows[6:] @ self.accelerations("ED Nacelle [XYZ] moment") @ self.axes
        return (position - self._nodes("Nacelle")[0][0]) @ rotation(self.point[6:] @ slopes)

    def _rotor(self) -> dict[str, Any]:
        """Return the geometry of a three-bladed rotor; the roots deflect least."""
        count = len(self.columns(r"ED Blade \d X force, node 1,"))
        if count != 3:
            return {"blades": count} if count else {}
        nodes = np.stack([self._on_nacelle(self._nodes(f"Blade {k}")[0]) for k in (1, 2, 3)])
        centre = nodes.mean(axis=0)
        radius = np.linalg.norm(nodes - centre, axis=-1).mean(axis=0)
        shaft = np.cross(nodes[1, 1] - nodes[0, 1], nodes[2, 1] - nodes[0, 1])
        shaft *= np.sign(shaft[0]) / np.linalg.norm(shaft)
        slope = (centre[1] - centre[0]) / (radius[1] - radius[0])
        apex, cone = centre[0] - radius[0] * slope, np.arctan(slope @ shaft)
        return {
            "blades": count,
            "tip_radius": (1.5 * radius[-1] - 0.5 * radius[-2]) / np.cos(cone),
            "tilt": np.arcsin(shaft[2]),
            "cone": cone,
            "overhang": apex[0] / shaft[0],
            "shaft_height": apex[2] - apex[0] * shaft[2] / shaft[0],
        }

    def _accelerometer(self) -> dict[str, Any]:
        """Return the point nearest to the tower top that has the NcIMUTA outputs of the record."""
        indices = [output_index(self.record, f"NcIMUTA{axis}s") for axis in "xyz"]
        if not (known := [index for index in indices if index is not None]):
            return {}
        loads, top = "ED (Platform|Tower) [XYZ] (force|moment)", self._nodes("Nacelle")[0][0]
        outputs = self.record.D[known][:, self.columns(loads)]
        rows = outputs @ np.linalg.pinv(self.accelerations(loads)[: len(self.point)])
        rows = move_force(rows[:, :6] @ np.kron(np.eye(2), self.axes), top)
        arm = np.linalg.lstsq(-skew(rows[:, :3]).reshape(-1, 3), rows[:, 3:].ravel(), 1e-3)[0]
        return {"accelerometer": self._on_nacelle(top + arm)}
