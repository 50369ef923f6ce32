"""Accuracy of the database: interpolated coefficients and RAOs against direct solutions.

    python validation/scripts/database_accuracy.py [DATABASE] --hulls 6 --seed 2 --figure FILE.png

Needs the extra "bem". The exit status is 3 if an error exceeds the tolerance.
"""

from __future__ import annotations

import argparse
import sys
from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import pairwise
from pathlib import Path

import numpy as np

from fowtio.design.bem.database import database_plan, read_database
from fowtio.design.bem.family import (
    DIMENSIONS,
    DatabasePlan,
    fingerprint,
    low_rows,
    plan_frequencies,
    reduced,
    solve_size,
)
from fowtio.design.bem.solver import green_function
from fowtio.design.floater.turbine import ten_megawatt, ten_megawatt_floater
from fowtio.parallel import workers
from fowtio.report.chart import COLOURS, HALF, INK, Chart, Curve, single_panel
from fowtio.report.document import Document, Rows
from fowtio.report.plot import save_figure
from fowtio.report.terminal import print_document
from fowtio.results.report.coefficients import COEFFICIENT_TITLES
from fowtio_model.describe import internal, quantity, reported
from fowtio_model.hydro.database import HydroDatabase, full_matrix, interpolate
from fowtio_model.sizing.families import semisubmersible
from fowtio_model.sizing.lines import LineType
from fowtio_model.turbine.structure.contributions import platform_contribution, turbine_contribution

CHAIN = LineType(mass_per_length=226.7, diameter=0.1083, axial_stiffness=1.507e9)
IN_PLANE = [0, 2, 4]  # surge, heave and pitch
NAMES = (
    *("A11", "A33", "A55", "A66", "A15", "B11", "B33", "B55", "B66", "B15"),
    *("X1", "X2", "X3", "X4", "X5", "X6"),
)


@dataclass(frozen=True, eq=False, kw_only=True)
class ComparedCoefficients:
    """Coefficients of one hull at n frequencies and m headings.

    Attributes
    ----------
    added_mass, damping : (n, 5) array
        Elements 11, 33, 55, 66 and 15.
    excitation : (n, m, 6) array
    """

    added_mass: np.ndarray
    damping: np.ndarray
    excitation: np.ndarray


@dataclass(frozen=True, eq=False, kw_only=True)
class HullErrors:
    """Errors of interpolation for one hull that the database does not hold.

    Attributes
    ----------
    diameter, radius, draft : float
        [m]
    errors : dict
        Largest error of each coefficient over all frequencies and headings, over its largest value
        on the hull.
    rao : (3) array
        Errors of the peaks of the surge, heave and pitch RAO.
    omega : (n) array
        Frequencies of the curves [rad/s].
    """

    diameter: float = quantity("m")
    radius: float = quantity("m")
    draft: float = quantity("m")
    errors: dict[str, float] = quantity("fraction of the maximum")
    rao: np.ndarray
    omega: np.ndarray = internal()
    solved: ComparedCoefficients = internal()
    interpolated: ComparedCoefficients = internal()

    @reported
    def worst(self) -> float:
        """The largest of all errors."""
        return float(max(*self.errors.values(), *self.rao))


def check_database(
    path: Path | None = None,
    *,
    hulls: int = 4,
    seed: int = 1,
    depth: float = np.inf,
    jobs: int = 2,
    folder: Path | None = None,
) -> list[HullErrors]:
    """Return the errors of a database on random hulls, solved afresh.

    They are solved half-way between the plan's frequencies and headings (and at heading 0), where
    interpolation is worst.

    Parameters
    ----------
    path : Path, optional
        By default the database that comes with fowtio.
    depth : float
        Water depth [m] that is checked beside deep water.
    folder : Path, optional
        Keeps the solutions.

    Returns
    -------
    list of HullErrors
        The larger errors of both depths; RAOs and curves in deep water.
    """
    database = read_database(path)
    plan = plan_between(database_plan(path))
    sizes = random_sizes(database, hulls, seed)
    # A task is a hull, a water depth, and the number of frequencies at which the depth matters.
    tasks: list[tuple] = [(size, np.inf, None) for size in sizes]
    if np.isfinite(depth):
        tasks += [(size, depth, low_rows(plan)) for size in sizes]
    files = None
    if folder is not None:
        names = ("_".join(f"{x:.4f}" for x in size) + f"_{water:g}" for size, water, _ in tasks)
        files = [folder / f"test_{fingerprint(plan)}_{name}.npz" for name in names]
    green_function()  # tabulated once, before the processes need it
    with workers(jobs) as run:
        solved = run(partial(_solve_task, plan), tasks, files, "hull %d of %d")
    rows = [
        interpolation_errors(database, plan, size, solution, water)
        for (size, water, _), solution in zip(tasks, solved, strict=True)
    ]
    in_deep_water = rows[:hulls]
    if not np.isfinite(depth):
        return in_deep_water
    return [_larger(*pair) for pair in zip(in_deep_water, rows[hulls:], strict=True)]


def _solve_task(plan: DatabasePlan, task: tuple) -> dict[str, np.ndarray]:
    return solve_size(plan, *task)


def _larger(deep: HullErrors, shallow: HullErrors) -> HullErrors:
    """Return the results of deep water, with the larger errors of both depths."""
    errors = {name: max(value, shallow.errors[name]) for name, value in deep.errors.items()}
    return replace(deep, errors=errors, rao=np.maximum(deep.rao, shallow.rao))


def random_sizes(database: HydroDatabase, count: int, seed: int) -> np.ndarray:
    """Return hulls drawn evenly from the space of a database.

    Returns
    -------
    (count, 3) array
        Diameter, radius and draft [m].
    """
    low = np.array([getattr(database, name)[0] for name in DIMENSIONS])
    high = np.array([getattr(database, name)[-1] for name in DIMENSIONS])
    return low + np.random.default_rng(seed).random((count, 3)) * (high - low)


def plan_between(plan: DatabasePlan) -> DatabasePlan:
    """Return a plan with heading 0 and the midpoints of another's frequencies and headings."""
    return replace(
        plan,
        scaled_frequency=_midpoints(plan.scaled_frequency),
        headings_deg=(0.0, *_midpoints(plan.headings_deg)),
    )


def _midpoints(values: Sequence[float]) -> tuple[float, ...]:
    return tuple((low + high) / 2 for low, high in pairwise(values))


def interpolation_errors(
    database: HydroDatabase, plan: DatabasePlan, size, solution: dict, depth: float
) -> HullErrors:
    """Return the errors of one hull.

    Parameters
    ----------
    size : (3) array
        Diameter, radius and draft [m].
    solution : dict
        From `solve_size`.
    depth : float
        Of the water [m].
    """
    omega = solution["omega"]
    values = solution["values"]  # see `solve_size` for the order of the columns
    headings = np.radians(plan.headings_deg)
    real, imaginary = np.split(values[:, 10:], 2, axis=1)
    solved = ComparedCoefficients(
        added_mass=values[:, :5],
        damping=values[:, 5:10],
        excitation=(real + 1j * imaginary).reshape(-1, len(headings), 6),
    )
    interpolated = _interpolated(database, size, omega, headings, depth)
    # A finite depth is solved at the lowest frequencies only, but its errors refer to the maxima
    # over all frequencies too.
    whole_band = _interpolated(database, size, plan_frequencies(plan, size), headings, depth)
    errors = []
    for name in ("added_mass", "damping", "excitation"):
        gap = _maxima(getattr(interpolated, name) - getattr(solved, name))
        errors += (gap / _maxima(getattr(whole_band, name))).tolist()
    solved_peaks = _rao_peaks(size, database.gravity, omega, solved)
    interpolated_peaks = _rao_peaks(size, database.gravity, omega, interpolated)
    return HullErrors(
        **dict(zip(DIMENSIONS, map(float, size), strict=True)),
        errors=dict(zip(NAMES, errors, strict=True)),
        rao=np.abs(interpolated_peaks / solved_peaks - 1),
        omega=omega,
        solved=solved,
        interpolated=interpolated,
    )


def _maxima(values: np.ndarray) -> np.ndarray:
    """Return the largest magnitude of each coefficient, which is the last axis."""
    return np.abs(values).reshape(-1, values.shape[-1]).max(axis=0)


def _interpolated(
    database: HydroDatabase, size, omega, heading, depth: float
) -> ComparedCoefficients:
    batch = interpolate(database, size, omega, heading, depth=depth)
    return ComparedCoefficients(
        added_mass=reduced(batch.added_mass[0]),
        damping=reduced(batch.radiation_damping[0]),
        excitation=np.moveaxis(batch.excitation[0], 0, 1),
    )


def _rao_peaks(size, gravity: float, omega: np.ndarray, curves: ComparedCoefficients) -> np.ndarray:
    """Return the peaks of the surge, heave and pitch RAO at wave periods of 4 to 60 s, heading 0.

    The hull carries the parked 10 MW turbine on three lines and has 5 % of critical damping besides
    radiation.
    """
    floater = ten_megawatt_floater(semisubmersible(*size), 837.6, 835.0, line=CHAIN, depth=200.0)
    turbine = turbine_contribution(ten_megawatt(0.0))
    body = platform_contribution(floater.body, gravity, "")
    stiffness = floater.stiffness + turbine.stiffness[:6, :6]
    in_waves = (omega > 2 * np.pi / 60) & (omega < 2 * np.pi / 4)
    w = omega[in_waves, None, None]
    mass = body.mass + turbine.mass[:6, :6] + full_matrix(curves.added_mass[in_waves])
    central_mass = mass[len(mass) // 2]
    critical = 2 * np.sqrt(np.abs(np.diag(stiffness) * np.diag(central_mass)))
    damping = full_matrix(curves.damping[in_waves]) + 0.05 * np.diag(critical)
    impedance = (stiffness - w**2 * mass + 1j * w * damping)[:, *np.ix_(IN_PLANE, IN_PLANE)]
    force = curves.excitation[in_waves, 0][:, IN_PLANE, None]
    return np.abs(np.linalg.solve(impedance, force)[..., 0]).max(axis=0)


def accuracy_document(rows: Sequence[HullErrors], tolerance: float) -> Document:
    """Return the errors of each hull and their maxima; the tolerance is a fraction."""

    def line(errors: dict[str, float]) -> str:
        return "  ".join(f"{name} {100 * value:.2f}" for name, value in errors.items())

    texts = []
    for row in rows:
        rao = ", ".join(f"{100 * v:.2f}" for v in row.rao)
        size = f"d {row.diameter:.2f} r {row.radius:.2f} draft {row.draft:.2f} m"
        texts.append((size, f"{line(row.errors)}; RAO surge, heave, pitch {rao}"))
    texts.append(("largest", line({name: max(r.errors[name] for r in rows) for name in NAMES})))
    title = "Interpolated coefficients against solutions (% of each coefficient's maximum)"
    passed = max(row.worst for row in rows) <= tolerance
    return Document(summary=[Rows(title, texts)], data={"hulls": rows}, passed=passed)


def draw_accuracy(rows: Sequence[HullErrors], path: Path) -> Path:
    """Draw solved and interpolated coefficients of up to four hulls (deep water, heading 0)."""
    panels = []
    for part, titles in COEFFICIENT_TITLES.items():
        for k, title in enumerate(titles):
            curves = []
            for row, colour in zip(rows[:4], COLOURS, strict=False):
                values = np.array([getattr(c, part) for c in (row.solved, row.interpolated)])
                if part == "excitation":
                    values = np.abs(values[:, :, 0][..., IN_PLANE])
                solved, interpolated = 1e-6 * values[..., k]
                label = f"d {row.diameter:.1f}, r {row.radius:.1f}, draft {row.draft:.1f} m"
                curves += [
                    Curve(x=row.omega, y=interpolated, label=label, colour=colour),
                    Curve(
                        x=row.omega,
                        y=solved,
                        label="solved",
                        colour=INK,
                        marker="circle",
                        width=1.5,
                    ),
                ]
            panels.append(single_panel(title, curves, "Frequency [rad/s]", width=HALF, height=170))
    return save_figure(Chart(panels=panels, columns=3), path)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("database", nargs="?", type=Path, help="default: the bundled one")
    parser.add_argument("--hulls", type=int, default=4, help="number of random hulls")
    parser.add_argument("--seed", type=int, default=1, help="seed of the random hulls")
    parser.add_argument("--depth", type=float, default=200.0, help="water depth [m], or inf")
    parser.add_argument("--tolerance", type=float, default=1.0, help="per cent of the maximum")
    parser.add_argument("--folder", type=Path, help="keeps the solutions")
    parser.add_argument("--figure", type=Path, help="figure of the coefficients to write")
    parser.add_argument("--jobs", type=int, default=2, help="number of processes")
    options = parser.parse_args()
    errors = check_database(
        options.database,
        hulls=options.hulls,
        seed=options.seed,
        depth=options.depth,
        jobs=options.jobs,
        folder=options.folder,
    )
    if options.figure:
        draw_accuracy(errors, options.figure)
    document = accuracy_document(errors, options.tolerance / 100)
    print_document(document, details=True)
    return 0 if document.passed else 3


if __name__ == "__main__":
    sys.exit(main())
