"""What the commands `bem`, `database build` and `database info` write and print."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

import numpy as np
from matplotlib.figure import Figure
from mpl_toolkits.mplot3d.art3d import Poly3DCollection

from fowtio.atomic import atomic_folder, output_folder, safe_name
from fowtio.floater.bem.compare import Difference, compare
from fowtio.floater.bem.database import read_plan, write_database
from fowtio.floater.bem.family import DatabasePlan, solve_plan
from fowtio.floater.bem.mesh import whole
from fowtio.floater.bem.shapes import closed_form, hull_meshes
from fowtio.floater.bem.solution import BemSolution, solve_hull
from fowtio.formats.hydro.capytaine import write_capytaine
from fowtio.formats.hydro.read import hydro_options, read_hydro
from fowtio.formats.hydro.wamit import write_wamit
from fowtio.formats.hydro.wamit_qtf import write_wamit_drift
from fowtio.progress import log
from fowtio.report.chart import HALF, INK, Chart, Curve, linear_axis, single_panel
from fowtio.report.document import Document, Rows, Verbatim
from fowtio.report.plot import save_figure
from fowtio.study.hull import HullFile, read_hull
from model.hydro.coefficients import HydroCoefficients

COEFFICIENT_TITLES = {  # of surge, heave and pitch, in 10⁶ SI units
    "added_mass": ("A11 [10³ t]", "A33 [10³ t]", "A55 [10³ t m²]"),
    "damping": ("B11 [MN s/m]", "B33 [MN s/m]", "B55 [MN m s]"),
    "excitation": ("|X1| [MN/m]", "|X3| [MN/m]", "|X5| [MN m/m]"),
}


def solve_hull_file(
    path: Path,
    folder: Path | None = None,
    *,
    jobs: int = 2,
    reference: Path | None = None,
    figures: bool = True,
) -> tuple[BemSolution, list[Difference], list[Path]]:
    """Solve a hull and write netCDF, WAMIT files (.1, .3, .hst) and figures.

    Parameters
    ----------
    path : Path
        Hull file or mesh file.
    folder : Path, optional
        By default results/NAME_bem.
    reference : Path, optional
        Coefficients of the same hull to compare with: file, folder or stem.
    figures : bool
        Draw the mesh, and the comparison.

    Returns
    -------
    BemSolution
    list of Difference
        From the reference.
    list of Path
        Files written.
    """
    hull, folder = read_hull(path), output_folder(folder, f"{path.stem}_bem")
    other = None if reference is None else _reference_hydro(hull, reference)
    solution = solve_hull(hull, folder, jobs=jobs)
    pictures = [folder / "mesh.png", folder / "comparison.png"]
    with atomic_folder(folder, lambda: pictures) as temporary:
        files = write_hull_hydro(solution, temporary)
        if figures:
            files.append(_draw_mesh(hull, temporary / "mesh.png"))
            if other is not None:
                files.append(_draw_comparison(solution, other, temporary / "comparison.png"))
    written = [folder / file.name for file in files]
    return solution, [] if other is None else compare(solution.hydro, other), written


def write_hull_hydro(solution: BemSolution, folder: Path) -> list[Path]:
    """Write the coefficients of a hull as netCDF and WAMIT files."""
    stem, name = folder / safe_name(solution.hull.path.stem), solution.hull.path.stem
    return [
        write_capytaine(solution.hydro, stem.with_suffix(".nc"), body_name=name),
        *write_wamit(solution.hydro, stem),
        write_wamit_drift(
            stem.with_suffix(".8"),
            solution.hydro.omega,
            np.asarray(solution.hydro.heading),
            solution.drift / (solution.hydro.density * solution.hydro.gravity),
        ),
    ]


def _reference_hydro(hull: HullFile, path: Path) -> HydroCoefficients:
    """Return coefficients to compare with; water that their file lacks is the hull's."""
    stated = hydro_options(path)
    water = {name: hull.bem[name] for name in ("density", "gravity", "depth") if name in stated}
    return read_hydro(path, **water)


def bem_document(
    solution: BemSolution, differences: Sequence[Difference], files: Sequence[Path]
) -> Document:
    """Return meshes, hydrostatics and convergence of a solution, and its differences."""
    hydro = solution.hydro
    entries = {"comparison": differences} if differences else {}
    assert hydro.hydrostatic_stiffness is not None  # `solve_hull` computes it
    data = {
        "title": solution.hull.title,
        "volume": hydro.volume,
        "heave_stiffness": hydro.hydrostatic_stiffness[2, 2],
        "pitch_stiffness": hydro.hydrostatic_stiffness[4, 4],
        "closed_form": closed_form(solution.hull),
        "quality": solution.quality,
        "files": files,
        "units": {"volume": "m3", "heave_stiffness": "N/m", "pitch_stiffness": "N m/rad"},
        **entries,
    }
    return Document(
        title=solution.hull.title,
        summary=[
            Rows("", [*_summary(solution), ("files", ", ".join(map(str, files)))]),
            Rows("Differences from the reference", [(d.name, str(d)) for d in differences]),
        ],
        data=data,
    )


def _summary(solution: BemSolution) -> list[tuple[str, str]]:
    hydro, quality, exact = solution.hydro, solution.quality, closed_form(solution.hull)
    stiffness, gap = hydro.hydrostatic_stiffness, quality["zero_frequency_gap"]
    bottom = quality["bottom_at_infinite_frequency"]

    def with_exact(text: str, name: str, digits: str) -> str:
        return f"{text} (closed form {exact[name]:{digits}})" if exact else text

    pressure = ", ".join(
        f"{100 * quality['pressure_damping_gap'][k]:.1f} % in B{k + 1}{k + 1}" for k in (0, 2, 4)
    )
    assert stiffness is not None
    rows = [
        ("panels", " and ".join(map(str, quality["panels"]))),
        ("volume", with_exact(f"{hydro.volume:.2f} m³", "volume", ".2f")),
        ("heave stiffness", with_exact(f"{stiffness[2, 2]:.5g} N/m", "C33", ".5g")),
        (
            "pitch stiffness",
            with_exact(f"{stiffness[4, 4]:.5g} N m/rad, buoyancy alone", "C55", ".5g"),
        ),
        (
            "asymmetry of A",
            f"{100 * quality['asymmetry']:.2f} % of its largest element, coarse mesh",
        ),
        (
            "zero frequency",
            "deep water; the added mass of the lowest frequency differs by "
            f"{100 * gap[0]:.2f} % in surge, {100 * gap[2]:.2f} % in heave",
        ),
        (
            "infinite frequency",
            f"deep water; the bottom would change heave by about {100 * bottom:.2g} %",
        ),
        (
            "damping",
            "from the excitation (Haskind); that from the pressure on the hull differs by "
            f"{pressure} of the peak",
        ),
    ]
    largest, held = np.abs(solution.drift).max(), solution.hull.bem["gyration"] is None
    rows.append(
        (
            "mean drift",
            f"up to {largest / 1e3:.3g} kN/m² of the hull {'held in' if held else 'floating in'} "
            "waves; HydroDyn's NewmanApp 8 uses it",
        )
    )
    for name, (coarse, fine, limit) in quality.get("mesh_change", {}).items():
        if name in ("A11", "A33", "A55", "B11", "B33", "B55"):
            where = "infinite frequency" if name[0] == "A" else "peak"
            rows.append(
                (name, f"{where}: coarse {coarse:.5g}, fine {fine:.5g}, extrapolated {limit:.5g}")
            )
    return rows


def _draw_comparison(solution: BemSolution, reference: HydroCoefficients, path: Path) -> Path:
    """Draw added mass and damping of a solution and of its reference; return the path."""
    hydro, panels = solution.hydro, []
    shown = reference.omega <= hydro.omega[-1]
    for part, expected, solved in (
        ("added_mass", reference.added_mass, hydro.added_mass),
        ("damping", reference.radiation_damping, hydro.radiation_damping),
    ):
        for k, title in zip((0, 2, 4), COEFFICIENT_TITLES[part], strict=True):
            line, dots = 1e-6 * expected[shown, k, k], 1e-6 * solved[:, k, k]
            curves = [
                Curve(x=reference.omega[shown], y=line, label="reference", colour=INK, width=1.2),
                Curve(x=hydro.omega, y=dots, label="fowtio", marker="circle", width=3),
            ]
            y = linear_axis([*line, *dots], zero=False)
            panels.append(
                single_panel(title, curves, "Frequency [rad/s]", y, width=HALF, height=190)
            )
    return save_figure(Chart(panels=panels, columns=3), path)


def _draw_mesh(hull: HullFile, path: Path) -> Path:
    """Draw the fine mesh of a hull; return the path."""
    panels = whole(hull_meshes(hull)[-1])
    figure = Figure(figsize=(6, 5))
    axes = figure.add_subplot(projection="3d", proj_type="ortho")
    axes.add_collection3d(
        Poly3DCollection(panels, facecolors="#d8c46a", edgecolors="#6b6130", linewidths=0.2)
    )
    low, high = panels.reshape(-1, 3).min(axis=0), panels.reshape(-1, 3).max(axis=0)
    axes.set(xlim=(low[0], high[0]), ylim=(low[1], high[1]), zlim=(low[2], high[2]))
    axes.set_title(hull.title, fontsize=9)
    axes.tick_params(labelsize=7)
    axes.locator_params(axis="z", nbins=4)
    axes.set_box_aspect(high - low)
    return save_figure(figure, path)


def build_database(
    path: Path, folder: Path, *, plan: Path | None = None, jobs: int = 2, dask: str | None = None
) -> Document:
    """Solve a family of hulls and write its database.

    Parameters
    ----------
    folder : Path
        Keeps the solutions.
    plan : Path, optional
        TOML file of another plan than the standard one.
    jobs, dask
        As in `solve_plan`.
    """
    family = DatabasePlan() if plan is None else read_plan(plan)
    log.info("loading the Green function (its table is computed once, for a minute or more)")
    database, spent = solve_plan(family, folder, jobs=jobs, dask=dask)
    write_database(database, path, family)
    size, units = path.stat().st_size, {"size": "byte", "processor_time": "s"}
    return Document(
        summary=[Verbatim(f"{path} ({size / 1e6:.1f} MB, {spent:.0f} s of processor time)")],
        closing=[Verbatim(f"next: fowtio database check {path}")],
        data={"database": path, "size": size, "processor_time": spent, "units": units},
    )
