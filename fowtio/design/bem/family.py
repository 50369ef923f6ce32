"""The semisubmersibles of the coefficient database, solved in parallel on a Chebyshev grid.

Diameter, radius and draft vary. Every hull is solved at the same scaled frequencies
(`fowtio_model.hydro.database`): the phases of the waves between the columns and the resonances
between them are then at the same position on all hulls, and what remains varies smoothly with the
geometry.
"""

from __future__ import annotations

import json
import time
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from functools import partial
from hashlib import sha256
from pathlib import Path

import numpy as np

from fowtio.design.bem.solver import (
    DEEP,
    BemSettings,
    capytaine_body,
    extrapolated,
    far_field,
    green_function,
    solve_frequency,
)
from fowtio.design.hull.meshes import semi_mesh
from fowtio.parallel import claim_folder, workers
from fowtio_model.conventions import STANDARD_GRAVITY
from fowtio_model.hydro.database import HydroDatabase, hull_frequency, lagrange
from fowtio_model.sizing.families import semisubmersible

DIMENSIONS = ("diameter", "radius", "draft")
RESONANCES = (2.175, 2.225, 2.275, 2.425, 4.175, 4.225, 4.575)  # steeper than steps of 0.05 follow


@dataclass(frozen=True, kw_only=True)
class DatabasePlan:
    """What a database holds and how it is solved.

    Attributes
    ----------
    diameter, radius, draft : (float, float, int)
        Bounds [m] and number of Chebyshev points.
    depths : tuple of float
        Water depths [m], deep water (inf) first.
    depth_points : (int, int, int)
        Numbers of points on which the change from deep water is solved.
    scaled_frequency : tuple of float
        [-]
    stretch : float
        Of the scaled frequencies with diameter / radius [-].
    headings_deg : tuple of float
        [deg]
    central_diameter, plate_thickness : float
        Diameter of the central column and height of the heave plates [m].
    plate_ratio : float
        Diameter of the heave plates over that of the columns [-].
    panels : tuple of int
        Numbers of panels along column, plate top, plate side and bottom.
    around : int
        Number of panels around a column.
    waterline_power : float
        How fine the panels are near still water. Coarse panels there cause spurious resonances in
        waves shorter than 3 s.
    density : float
        [kg/m³]
    method : {"direct", "indirect"}
    """

    diameter: tuple[float, float, int] = (14.0, 20.0, 5)
    radius: tuple[float, float, int] = (30.0, 45.0, 6)
    draft: tuple[float, float, int] = (20.0, 32.0, 5)
    depths: tuple[float, ...] = (np.inf, 370.0, 200.0)
    depth_points: tuple[int, int, int] = (3, 3, 3)
    scaled_frequency: tuple[float, ...] = tuple(
        np.round(
            np.sort(np.r_[0.1, 0.2, 0.3, 0.4, np.arange(10, 95) * 0.05, RESONANCES]), 3
        ).tolist()
    )
    stretch: float = 0.05
    headings_deg: tuple[float, ...] = tuple(np.arange(0.0, 61.0, 5.0).tolist())
    central_diameter: float = 8.3
    plate_ratio: float = 2.0
    plate_thickness: float = 6.0
    panels: tuple[int, ...] = (4, 2, 1, 3)
    around: int = 14
    waterline_power: float = 1.7
    density: float = 1025.0
    method: str = "direct"


def _chebyshev_points(low: float, high: float, count: int) -> np.ndarray:
    """Return ascending Chebyshev points of the second kind on [low, high]; one is the midpoint."""
    if count == 1:
        return np.array([(low + high) / 2])
    return (low + high) / 2 - (high - low) / 2 * np.cos(np.pi * np.arange(count) / (count - 1))


def plan_axes(plan: DatabasePlan, counts: Sequence[int] | None = None) -> list[np.ndarray]:
    """Return the three axes of the database's grid of semisubmersibles, as Chebyshev points.

    Parameters
    ----------
    counts : (3) sequence of int, optional
        Number of points on each axis, by default that of the plan.

    Returns
    -------
    list of array
        Column diameters, radii of the column axes from the centre, and drafts [m].
    """
    bounds = [getattr(plan, name) for name in DIMENSIONS]
    counts = counts or [count for *_, count in bounds]
    return [
        _chebyshev_points(low, high, n) for (low, high, _), n in zip(bounds, counts, strict=True)
    ]


def plan_sizes(plan: DatabasePlan, counts: Sequence[int] | None = None) -> np.ndarray:
    """Return the dimensions of every semisubmersible on the grid of a coefficient database.

    Parameters
    ----------
    counts : (3) sequence of int, optional
        Number of values of each dimension, by default that of the plan.

    Returns
    -------
    (k, 3) array
        Column diameter, radius of the column axes and draft [m]; the draft varies fastest.
    """
    return np.stack(np.meshgrid(*plan_axes(plan, counts), indexing="ij"), axis=-1).reshape(-1, 3)


def plan_frequencies(plan: DatabasePlan, size: np.ndarray) -> np.ndarray:
    """Return the frequencies at which a hull is solved.

    All hulls share the plan's non-dimensional frequencies, which are about ω √(radius / g).
    `plan.stretch` adjusts them so that the resonances between the columns coincide.

    Parameters
    ----------
    size : sequence
        Column diameter, radius of the column axes and draft [m].

    Returns
    -------
    (n) array
        Angular frequencies [rad/s].
    """
    diameter, radius = size[0], size[1]
    return hull_frequency(
        np.array(plan.scaled_frequency), diameter, radius, plan.stretch, STANDARD_GRAVITY
    )


def low_rows(plan: DatabasePlan) -> int:
    """Return how many frequencies reach the shallowest seabed on some hull (k h < 5)."""
    longest = np.array([plan.diameter[0], plan.radius[1]])
    return int(
        np.sum(plan_frequencies(plan, longest) ** 2 / STANDARD_GRAVITY * min(plan.depths) <= DEEP)
    )


def fingerprint(plan: DatabasePlan) -> str:
    """Return a checksum of a plan."""
    return sha256(json.dumps(asdict(plan), sort_keys=True, default=str).encode()).hexdigest()[:16]


def solve_plan(
    plan: DatabasePlan, folder: str | Path, *, jobs: int = 2, dask: str | None = None
) -> tuple[HydroDatabase, float]:
    """Solve a grid of semisubmersibles with Capytaine, and return their coefficient database.

    Parameters
    ----------
    folder : path
        Keeps the solution of every hull; a run in the same folder continues from there.
    dask : str, optional
        Address of a Dask scheduler (host:port) whose workers see the folder.

    Returns
    -------
    HydroDatabase
    float
        Processor time of all solutions, over all runs and processes [s].

    Raises
    ------
    ModelError
        When Capytaine is not installed, or the folder holds solutions of another plan.
    """
    folder = Path(folder)
    text = json.dumps({"fingerprint": fingerprint(plan), **asdict(plan)}, indent=1, default=str)
    claim_folder(folder, "plan.json", text + "\n")

    # All hulls are solved in deep water, and a coarser grid at the lowest frequencies in each
    # finite depth. A task holds the arguments of `solve_size`, and has a file for its result.
    tasks: list[tuple] = []
    files = []
    for k, size in enumerate(plan_sizes(plan)):
        tasks.append((size, np.inf, None))
        files.append(folder / f"hull{k:04d}_depthinf.npz")
    deep_count = len(tasks)
    for depth in plan.depths[1:]:
        for k, size in enumerate(plan_sizes(plan, plan.depth_points)):
            tasks.append((size, depth, low_rows(plan)))
            files.append(folder / f"depth{k:04d}_depth{depth:g}.npz")

    green_function()  # computes its table once, before the workers need it
    with workers(jobs, dask) as run:
        solved = run(partial(_solve_task, plan), tasks, files, "hull %d of %d")

    hulls_per_depth = int(np.prod(plan.depth_points))
    shallow = [  # one array (hulls, frequencies, quantities) for each finite depth
        np.array([s["values"] for s in solved[k : k + hulls_per_depth]])
        for k in range(deep_count, len(solved), hulls_per_depth)
    ]
    processor_time = float(sum(s["processor_time"] for s in solved))
    return assemble_database(plan, solved[:deep_count], shallow), processor_time


def _solve_task(plan: DatabasePlan, task: tuple) -> dict[str, np.ndarray]:
    start = time.process_time()
    return solve_size(plan, *task) | {"processor_time": np.array(time.process_time() - start)}


def solve_size(
    plan: DatabasePlan, size: np.ndarray, depth: float, rows: int | None = None
) -> dict[str, np.ndarray]:
    """Solve one semisubmersible on two meshes, and return its extrapolated coefficients.

    Parameters
    ----------
    size : (3) array
        Column diameter, radius of the column axes and draft [m].
    depth : float
        Water depth [m].
    rows : int, optional
        Number of frequencies, the lowest first; by default all, and zero and infinity too.

    Returns
    -------
    dict
        "omega" (frequencies,) [rad/s], and "values" (frequencies, quantities): the added mass 11,
        33, 55, 66 and 15, the same entries of the damping, then the real and the imaginary
        excitation (headings, 6), flattened. Without `rows`, "zero" and "infinite" (5,) hold the
        added mass in deep water at these two frequencies.
    """
    settings = BemSettings(
        depth=depth,
        density=plan.density,
        gravity=STANDARD_GRAVITY,
        method=plan.method,
        headings=tuple(np.radians(plan.headings_deg)),
    )
    hull = semisubmersible(
        **dict(zip(DIMENSIONS, size, strict=True)),
        plate_ratio=plan.plate_ratio,
        plate_height=plan.plate_thickness,
        central_diameter=plan.central_diameter,
    )
    make_mesh = partial(
        semi_mesh, hull, size=plan.panels, around=plan.around, power=plan.waterline_power
    )
    meshes = [make_mesh(refine=refine) for refine in (1, 2)]
    bodies = [capytaine_body(mesh) for mesh in meshes]

    def solution(omega: float) -> dict[str, np.ndarray]:
        """Return the coefficients at one frequency, extrapolated from the two meshes.

        "circle" is the excitation at evenly spaced headings, from which the damping follows.
        """
        coarse, fine = [solve_frequency(body, omega, settings) for body in bodies]
        return {
            name: extrapolated(coarse[name], fine[name])
            for name in ("added_mass", "excitation", "circle")
        }

    omega = plan_frequencies(plan, size)[:rows]
    out = {"omega": omega, "values": np.array([_packed(solution(w), w, settings) for w in omega])}
    if rows is None:
        out["zero"], out["infinite"] = (reduced(solution(w)["added_mass"]) for w in (0.0, np.inf))
    return out


def _packed(solution: dict, omega: float, settings: BemSettings) -> np.ndarray:
    """Return one row of values of `solve_size`."""
    damping = far_field(solution["circle"], "three-fold xz", omega, settings)
    force = solution["excitation"]
    return np.concatenate(
        [reduced(solution["added_mass"]), reduced(damping), force.real.ravel(), force.imag.ravel()]
    )


def reduced(matrix: np.ndarray) -> np.ndarray:
    """Return the distinct elements of matrices with three-fold symmetry.

    Parameters
    ----------
    matrix : (..., 6, 6) array
        Added mass or radiation damping, from surge (1) to yaw (6).

    Returns
    -------
    (..., 5) array
        11 = 22, 33, 55 = 44, 66 and 15 = -24.
    """
    m = np.moveaxis(matrix, (-2, -1), (0, 1))
    coupling = (m[0, 4] + m[4, 0] - m[1, 3] - m[3, 1]) / 4
    surge = (m[0, 0] + m[1, 1]) / 2
    pitch = (m[3, 3] + m[4, 4]) / 2
    heave, yaw = m[2, 2], m[5, 5]
    return np.stack([surge, heave, pitch, yaw, coupling], axis=-1)


def assemble_database(
    plan: DatabasePlan, solved: Sequence[dict], shallow: Sequence[np.ndarray] = ()
) -> HydroDatabase:
    """Return the database of solved hulls.

    Parameters
    ----------
    solved : sequence of dict
        Every hull of the plan in deep water, from `solve_size`. Each has its "values" (frequencies,
        quantities), and the five distinct added masses at "zero" and at "infinite" frequency.
    shallow : sequence of (hull, row, quantity) array
        Values of the lowest frequencies in each of the plan's other depths, on its coarser grid of
        hulls.
    """
    headings = np.radians(plan.headings_deg)
    axes = plan_axes(plan)
    deep = np.array([hull["values"] for hull in solved])
    infinite = np.array([hull["infinite"] for hull in solved])
    zero_frequency = [
        _still_row(plan, size, s["zero"], len(headings))
        for size, s in zip(plan_sizes(plan), solved, strict=True)
    ]

    # `values` is (depths, hulls, frequencies, quantities). Every depth starts from deep water; its
    # effect on the lowest frequencies is interpolated from the coarser grid of hulls.
    deep_from_zero = np.insert(deep, 0, zero_frequency, axis=1)
    values = np.repeat(deep_from_zero[None], 1 + len(shallow), axis=0)
    coarse = plan_axes(plan, plan.depth_points)
    for k, in_depth in enumerate(shallow, start=1):
        rows = in_depth.shape[1]
        change = in_depth - _between_grids(deep[:, :rows], axes, coarse)
        # Row 0 is the zero frequency, which keeps its deep-water values.
        values[k, :, 1 : 1 + rows] += _between_grids(change, coarse, axes)

    # The axis of the hulls is unfolded into their grid of diameters, radii and drafts.
    shape = tuple(len(a) for a in axes)
    return HydroDatabase(
        **dict(zip(DIMENSIONS, axes, strict=True)),
        inverse_depth=1 / np.array(plan.depths[: 1 + len(shallow)]),
        heading=headings,
        scaled_frequency=np.concatenate([[0.0], plan.scaled_frequency]),
        values=values.reshape(len(values), *shape, *values.shape[2:]),
        infinite=infinite.reshape(*shape, 5),
        density=plan.density,
        gravity=STANDARD_GRAVITY,
        stretch=plan.stretch,
    )


def _between_grids(
    values: np.ndarray, known: list[np.ndarray], wanted: list[np.ndarray]
) -> np.ndarray:
    """Interpolate values (hull, ...) to another hull grid, as polynomials of value / diameter².

    `known` and `wanted` hold the diameters, radii and drafts of the two grids, in this order.
    """
    weights = [lagrange(k, w) for k, w in zip(known, wanted, strict=True)]
    tail = values.shape[1:]
    # Unfold the hulls into the axes diameter, radius and draft, and interpolate along each.
    values = values.reshape(*map(len, known), -1) / known[0][:, None, None, None] ** 2
    values = np.einsum("ai,bj,ck,ijkq->abcq", *weights, values)
    return (values * wanted[0][:, None, None, None] ** 2).reshape(-1, *tail)


def _still_row(plan: DatabasePlan, size: np.ndarray, zero: np.ndarray, headings: int) -> np.ndarray:
    """Return the zero-frequency row: deep-water added mass, no damping, hydrostatic excitation."""
    area = np.pi / 4 * (3 * size[0] ** 2 + plan.central_diameter**2)
    force = np.zeros((headings, 6))
    force[:, 2] = plan.density * STANDARD_GRAVITY * area
    return np.concatenate([zero, np.zeros(5), force.ravel(), np.zeros(6 * headings)])
