"""The documents of the command `bem`: of one hull, and of a database."""

from __future__ import annotations

from pathlib import Path

import numpy as np

from fowtio.atomic import path_inside, safe_name
from fowtio.design.bem.database import read_plan, write_database
from fowtio.design.bem.family import DatabasePlan, solve_plan
from fowtio.design.bem.solution import BemSolution, solve_hull
from fowtio.design.hull.file import HullFile, read_hull
from fowtio.design.hull.meshes import closed_form, hull_meshes
from fowtio.design.hull.panels import whole
from fowtio.formats.hydro.capytaine import write_capytaine
from fowtio.formats.hydro.read import hydro_options, read_hydro
from fowtio.formats.hydro.wamit import write_wamit
from fowtio.formats.hydro.wamit_qtf import write_wamit_drift
from fowtio.lazy import mpl
from fowtio.progress import log
from fowtio.report.chart import INK
from fowtio.report.document import Bullets, Card, Cover, Document, Figures, Rows, Section, Verbatim
from fowtio.report.drawing import Drawing
from fowtio.report.plot import HULL, styled, view_axes
from fowtio.report.table import ROW, Table, columns, number, table_of
from fowtio.results.report.coefficients import coefficient_drawing
from fowtio.validation.compare.coefficient_report import difference_data, difference_table
from fowtio_model.hydro.coefficients import HydroCoefficients
from fowtio_model.hydro.differences import coefficient_differences

_MESH_CHANGE = {  # quantity, and unit of 10³ SI units
    "A11": ("Surge added mass", "t"),
    "A33": ("Heave added mass", "t"),
    "A55": ("Pitch added mass", "t m²"),
    "B11": ("Surge damping", "kN s/m"),
    "B33": ("Heave damping", "kN s/m"),
    "B55": ("Pitch damping", "kN m s"),
}


def solve_hull_file(
    path: Path, folder: Path, *, jobs: int = 2, reference: Path | None = None
) -> Document:
    """Solve a hull file or a mesh file, and return its coefficients with their accuracy.

    `folder` keeps the solution of every frequency. `reference` names coefficients of the same hull
    to compare with: a file, a folder or a stem.
    """
    hull = read_hull(path)
    other = None if reference is None else _reference_hydro(hull, reference)
    return _document(solve_hull(hull, folder, jobs=jobs), other)


def write_hull_hydro(solution: BemSolution, folder: Path) -> list[Path]:
    """Write the coefficients of a hull as netCDF and WAMIT files."""
    stem, name = folder / safe_name(solution.hull.path.stem), solution.hull.path.stem
    return [
        write_capytaine(solution.hydro, Path(f"{stem}.nc"), body_name=name),
        *write_wamit(solution.hydro, stem),
        write_wamit_drift(
            Path(f"{stem}.8"),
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


def _document(solution: BemSolution, reference: HydroCoefficients | None) -> Document:
    """Return the report of a solved hull, compared with `reference` if there is one."""
    hull, hydro = solution.hull, solution.hydro
    differences = [] if reference is None else coefficient_differences(hydro, reference)
    hydrostatics = _hydrostatic_table(solution)
    convergence = _convergence_table(solution)
    compared = difference_table("Differences from the reference", differences)
    checks = Rows("Numerical checks", _checks(solution))
    return Document(
        name="bem",
        title=hull.title,
        cover=Cover(
            kind="Hydrodynamic coefficients by the boundary-element method",
            origin=f"Hull {hull.path.name}",
            cards=_cards(solution),
            tables=[hydrostatics],
        ),
        summary=[hydrostatics, convergence, checks, compared],
        sections=[
            Section("Panel mesh", [Figures(["mesh"]), convergence, checks]),
            Section("Coefficients", [Figures(group="hull"), compared]),
            Section("Assumptions and limits", [Bullets("", _limits(solution))]),
        ],
        drawings=lambda: [_mesh_drawing(hull), coefficient_drawing(hydro, reference)],
        attachments={"coefficients": lambda path: write_hull_hydro(solution, path.parent)},
        data=_data(solution)
        | ({"comparison": difference_data(differences)} if differences else {}),
    )


def _data(solution: BemSolution) -> dict:
    """Return the hydrostatics and the measures of accuracy, for the JSON file."""
    stiffness = solution.hydro.hydrostatic_stiffness
    assert stiffness is not None  # `solve_hull` computes it
    return {
        "title": solution.hull.title,
        "volume": solution.hydro.volume,
        "heave_stiffness": stiffness[2, 2],
        "pitch_stiffness": stiffness[4, 4],
        "closed_form": closed_form(solution.hull),
        "quality": solution.quality,
        "units": {"volume": "m3", "heave_stiffness": "N/m", "pitch_stiffness": "N m/rad"},
    }


def _cards(solution: BemSolution) -> list[Card]:
    """Return the key figures on the cover of the report."""
    hydro = solution.hydro
    *coarse, fine = solution.quality["panels"]  # a mesh file has no coarse mesh
    depth = float(solution.hull.bem["depth"])
    return [
        Card(
            label="Panels",
            value=number(fine, decimals=0),
            note=f"coarse mesh: {number(coarse[0], decimals=0)}" if coarse else "from the file",
        ),
        Card(
            label="Frequencies",
            value=str(len(hydro.omega)),
            note=f"{hydro.omega[0]:g} to {hydro.omega[-1]:g} rad/s",
        ),
        Card(label="Water depth", value=f"{depth:g} m" if np.isfinite(depth) else "infinite"),
        Card(
            label="Mean drift force",
            value=f"{np.abs(solution.drift).max() / 1e3:.3g} kN/m²",
            note="maximum, per wave amplitude squared",
        ),
    ]


def _hydrostatic_table(solution: BemSolution) -> Table:
    """Return volume and stiffness of the mesh, beside their exact values if these are known."""
    data, exact = _data(solution), closed_form(solution.hull)
    factors = np.array([1.0, 1e-3, 1e-6])  # from SI to the units below
    of_mesh = [data["volume"], data["heave_stiffness"], data["pitch_stiffness"]]
    cells = {
        "Quantity": ["Displaced volume", "Heave stiffness", "Pitch stiffness"],
        "Unit": ["m³", "kN/m", "MN m/rad"],
        f"Mesh [{ROW}:.1f]": (factors * of_mesh).tolist(),
    }
    if exact:
        of_hull = [exact["volume"], exact["C33"], exact["C55"]]
        cells[f"Closed form [{ROW}:.1f]"] = (factors * of_hull).tolist()
    note = "The stiffness is that of the buoyancy alone, about the origin; it excludes the weight."
    return table_of("hydrostatics", "Hydrostatics", cells, note)


def _convergence_table(solution: BemSolution) -> Table | None:
    """Return coefficients on both meshes and their extrapolation; None for a single mesh."""
    if not (change := solution.quality.get("mesh_change")):
        return None
    rows = []
    for name, (label, unit) in _MESH_CHANGE.items():
        coarse, fine, limit = (value / 1e3 for value in change[name])
        correction = 100 * (limit / fine - 1) if fine else None
        rows.append((f"{label} {name}", unit, coarse, fine, limit, correction))
    meshes = (f"{name} [{ROW}]" for name in ("Coarse mesh", "Fine mesh", "Extrapolated"))
    return Table(
        name="mesh_convergence",
        title="Mesh convergence",
        columns=columns("Coefficient | Unit", *meshes, "Correction [%:.1f]"),
        rows=tuple(rows),
        note="Added mass at infinite frequency, and the peak of the radiation damping. The "
        "correction is the change from the fine mesh to the extrapolated value.",
    )


def _checks(solution: BemSolution) -> list[tuple[str, str]]:
    """Return label and result of each numerical check of a solution."""
    quality = solution.quality
    surge, heave, pitch = 0, 2, 4
    zero = quality["zero_frequency_gap"]
    pressure = quality["pressure_damping_gap"]
    damping = ", ".join(
        f"{100 * pressure[k]:.1f} % in B{k + 1}{k + 1}" for k in (surge, heave, pitch)
    )
    return [
        ("Asymmetry of the added mass", f"{100 * quality['asymmetry']:.2f} % of its largest entry"),
        (
            "Added mass, zero against lowest frequency",
            f"{100 * zero[surge]:.2f} % in surge, {100 * zero[heave]:.2f} % in heave",
        ),
        (
            "Seabed effect at infinite frequency, estimated",
            f"{100 * quality['bottom_at_infinite_frequency']:.2g} % in heave",
        ),
        ("Damping, hull pressure against Haskind", f"{damping}, of the peak"),
    ]


def _limits(solution: BemSolution) -> list[str]:
    """Return the assumptions and limits of a solution, as sentences for the report."""
    bem, extrapolated = solution.hull.bem, "mesh_change" in solution.quality
    return [
        "The coefficients are those of linear potential flow about a rigid hull, solved with "
        "Capytaine. Viscous drag and current are not included.",
        "The results of two meshes are extrapolated. A sharp resonance, such as that of a "
        "moonpool, shifts with the mesh and needs a finer one."
        if extrapolated
        else "The mesh file is solved as it is. Its discretisation error is not estimated.",
        "A lid removes irregular frequencies."
        if bem["lid"]
        else "The mesh has no lid, so irregular frequencies can occur.",
        "The radiation damping follows from the excitation by Haskind's relation. The added mass "
        "at zero and infinite frequency is that of deep water.",
        "The mean drift forces in surge and sway are those of the "
        f"{'fixed' if bem['gyration'] is None else 'freely floating'} hull, by the far-field "
        "method; HydroDyn uses them with NewmanApp 8. No quadratic transfer function is computed.",
    ]


@styled
def _mesh_drawing(hull: HullFile) -> Drawing:
    """Draw the finest mesh of a hull in three parallel projections."""
    panels = whole(hull_meshes(hull)[-1])
    figure = mpl.figure.Figure(figsize=(9.0, 3.4), layout="constrained")
    views = (
        ("Oblique view from below", view_axes(-28.0, -20.0), ""),
        ("Side view", view_axes(-90.0, 0.0), "z [m]"),
        ("Plan view", np.eye(3), "y [m]"),
    )
    for axes, (title, view, label) in zip(figure.subplots(1, 3), views, strict=True):
        # The third coordinate points to the viewer; the farthest panels are drawn first.
        seen = panels @ view
        from_back = seen[np.argsort(seen[..., 2].mean(axis=1)), :, :2]
        faces = mpl.collections.PolyCollection(
            from_back, facecolors=HULL, edgecolors=INK, linewidths=0.2
        )
        axes.add_collection(faces).set_rasterized(True)
        axes.autoscale_view()
        axes.set_aspect("equal", adjustable="datalim")
        axes.set(title=title, xlabel="x [m]", ylabel=label)
        axes.xaxis.set_major_locator(mpl.ticker.MaxNLocator(5, steps=[1, 2, 5, 10]))
        axes.grid(False)
        axes.axis("on" if label else "off")
    caption = f"The wetted hull with {number(len(panels), decimals=0)} panels, to scale."
    return Drawing(name="mesh", group="bem", title="Panel mesh", caption=caption, figure=figure)


def build_database(
    folder: Path, *, plan: Path | None = None, jobs: int = 2, dask: str | None = None
) -> Document:
    """Solve a family of hulls and write its database.

    Parameters
    ----------
    folder : Path
        Receives semi_database.nc, and keeps the solution of every hull in its subfolder `solved`.
    plan : Path, optional
        TOML file of another plan than the standard one.
    jobs, dask
        As in `solve_plan`.
    """
    family = DatabasePlan() if plan is None else read_plan(plan)
    log.info("loading the Green function (its table is computed once, for a minute or more)")
    database, spent = solve_plan(family, path_inside(folder, "solved"), jobs=jobs, dask=dask)
    path = write_database(database, path_inside(folder, "semi_database.nc"), family)
    size, units = path.stat().st_size, {"size": "byte", "processor_time": "s"}
    return Document(
        summary=[Verbatim(f"{path} ({size / 1e6:.1f} MB, {spent:.0f} s of processor time)")],
        data={"database": path, "size": size, "processor_time": spent, "units": units},
    )
