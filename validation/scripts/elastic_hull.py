"""The figures of floater_validation.md: `python -m validation.scripts.elastic_hull PART`.

modes          natural frequencies against OpenFAST's linearisation
waves          motions and section loads against the stored record, in its waves
distribution   the strip-theory distribution of one potential-flow body against Capytaine's pressure
converge DIR   OpenFAST with finer settings; needs OpenFAST and half an hour
record DIR     the stored record again; needs OpenFAST and half an hour
"""

import re
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import numpy as np
import pandas as pd

import fowtio
from fowtio.design.hull.meshes import load_capytaine
from fowtio.formats.openfast.edit import set_values
from fowtio.formats.openfast.linearisation import read_linearisation
from fowtio.formats.openfast.output import write_outb
from fowtio.formats.timeseries import TimeSeries
from fowtio_model.conventions import point_motion
from fowtio_model.hull.elastic import PotentialBody
from fowtio_model.hydro.coefficients import HydroCoefficients, with_members
from fowtio_model.hydro.strip.inertia import inertia_elements
from fowtio_model.hydro.strip.members import Members
from fowtio_model.hydro.strip.shape import buoyancy
from validation.tools.tables import print_table

CASE = Path(__file__).parents[1] / "oc4_elastic"
DECK = CASE / "input" / "main.fst"
MOTIONS = ("PtfmSurge", "PtfmHeave", "PtfmPitch", "TwrBsMyt")
# The load with the largest σ of stress in each member of SubDyn's output list
GOVERNING = ("M1N1MKye", "M2N1MKxe", "M3N1FKze", "M4N1FKze", "M5N1FKze", "M6N1FKze", "M7N1FKze")
OMEGA = np.arange(0.2, 2.65, 0.1)  # rad/s, of Capytaine's solutions
PANEL_LENGTH, PANELS_AROUND = 1.7, 24  # m along a column, and their number around it
SEAS = ((2, 6, 0), (3, 8, 0), (6, 10, 0), (6, 10, 30), (10, 14, 0))  # Hs [m], Tp [s], heading [deg]
VARIANT_DURATION = 100  # s
VARIANTS = {
    "reference": {},
    "DT / 2, ConvTol / 10": {"main.fst": {"DT": "0.0125", "ConvTol": "1e-4"}},
    "waves and strips finer": {"SeaState.dat": {"NX": "121", "NZ": "36"}, "strips": 0.5},
    "NDiv 6": {"SubDyn.dat": {"NDiv": "6"}},
    "Nmodes 24": {"SubDyn.dat": {"Nmodes": "24"}},
    "waves and strips coarser": {"SeaState.dat": {"NX": "16", "NZ": "12"}, "strips": 4.0},
}


def modes() -> pd.DataFrame:
    """Return the tower modes and the first six hull modes."""
    values = np.linalg.eigvals(read_linearisation(CASE / "reference" / "elastic.lin").A)
    values = np.array(sorted(values[values.imag > 1.0], key=abs)[:8])
    own = fowtio.analyse(fowtio.build(DECK))[0].point.modes
    table = {
        "OpenFAST [Hz]": np.abs(values) / (2 * np.pi),
        "fowtio [Hz]": own.frequency[6:14] / (2 * np.pi),
        "error [%]": 100 * (own.frequency[6:14] / np.abs(values) - 1),
        "damping, OpenFAST [%]": -100 * values.real / np.abs(values),
        "damping, fowtio [%]": 100 * own.damping_ratio[6:14],
    }
    return pd.DataFrame(table, index=own.names[6:14])


def waves() -> pd.DataFrame:
    """Return σ in the stored record and in its simulation, in OpenFAST's units."""
    record = fowtio.read_timeseries(CASE / "reference" / "waves.outb")
    own = fowtio.simulate(fowtio.build(DECK), waves=record)
    names = [name for name in record.names if name in own.names and name != "Wave1Elev"]
    theirs, ours = (
        pd.DataFrame(series.data, columns=series.names)[names] for series in (record, own)
    )
    table = {
        "σ, OpenFAST": theirs.std(),
        "σ, fowtio": ours.std(),
        "error [%]": 100 * (ours.std() / theirs.std() - 1),
        "correlation": ours.corrwith(theirs),
    }
    return pd.DataFrame(table)


def _column_coefficients(model, columns: list[list]) -> list[HydroCoefficients]:
    """Return the loads on each column of the rigid hull, from the pressure on its panels."""
    capytaine = load_capytaine()
    meshes = []
    for members in columns:
        corners = [(0.0, members[0].start[2])]
        for member in (member.wetted() for member in members):
            corners += [(member.diameter / 2, point[2]) for point in (member.start, member.end)]
        steps = np.r_[0, np.hypot(*np.diff(corners, axis=0).T).cumsum()]
        along = np.union1d(steps, np.arange(0.0, steps[-1], PANEL_LENGTH))
        along = along[np.diff(along, prepend=-1.0) > 0.01]
        profile = [np.interp(along, steps, values) for values in np.transpose(corners)]
        points = np.column_stack([profile[0], 0 * along, profile[1]])
        mesh = capytaine.RotationSymmetricMesh.from_profile_points(points, n=PANELS_AROUND).merged()
        meshes.append(mesh.translated([*members[0].start[:2], 0.0]))
    whole = meshes[0].join_meshes(*meshes[1:])
    axes = np.array([members[0].start[:2] for members in columns])
    owner = np.linalg.norm(whole.faces_centers[:, None, :2] - axes, axis=2).argmin(axis=1)
    rigid = point_motion(whole.faces_centers)
    dofs = {f"all {i}": rigid[..., i] for i in range(6)}
    for k in range(len(columns)):
        dofs |= {f"{k} {i}": rigid[..., i] * (owner == k)[:, None] for i in range(6)}
    body, solver = capytaine.FloatingBody(whole, dofs), capytaine.BEMSolver()
    omega, heading = OMEGA, np.radians([0.0, 30.0])
    water = {"body": body, "rho": model.density, "g": model.gravity}
    radiation, excitation = [], []
    for w in omega:
        moving = [capytaine.RadiationProblem(omega=w, radiating_dof=d, **water) for d in dofs][:6]
        radiation.append([list(solver.solve(p).forces.values())[6:] for p in moving])
        excitation.append([])
        for angle in heading:
            problem = capytaine.DiffractionProblem(omega=w, wave_direction=angle, **water)
            incident = capytaine.bem.airy_waves.froude_krylov_force(problem)
            scattered = solver.solve(problem).forces
            excitation[-1].append([incident[d] + scattered[d] for d in list(dofs)[6:]])
    by_column = np.split(np.swapaxes(radiation, 1, 2), len(columns), axis=1)
    forces = np.split(np.conj(excitation).swapaxes(0, 1), len(columns), axis=2)  # to e^(+iωt)
    coefficients = []
    for members, own, force in zip(columns, by_column, forces, strict=True):
        volume, centre, stiffness = buoyancy(members, density=model.density, gravity=model.gravity)
        hydro = HydroCoefficients(
            omega=omega,
            added_mass=own.real / omega[:, None, None] ** 2,
            radiation_damping=own.imag / omega[:, None, None],
            heading=heading,
            excitation=force,
            hydrostatic_stiffness=stiffness,
            volume=volume,
            centre_of_buoyancy=centre,
            depth=model.depth,
        )
        coefficients.append(hydro)
    return coefficients


def distribution() -> pd.DataFrame:
    """Return the errors of σ [%] if only the sum of the loads on the four columns is known."""
    model = fowtio.build(DECK)
    members = model.hull.members
    flagged = {member: replace(member, potential=member.upright) for member in members.segments}
    joints = (replace(j, ends=tuple((flagged[m], k) for m, k in j.ends)) for j in members.joints)
    members = Members(tuple(flagged.values()), tuple(joints))
    columns = {}
    for member in sorted(members.segments, key=lambda member: member.start[2]):
        if member.potential:
            columns.setdefault(tuple(member.start[:2].round()), []).append(member)
    parts = _column_coefficients(model, list(columns.values()))
    summed = ("added_mass", "radiation_damping", "excitation", "hydrostatic_stiffness", "volume")
    total = replace(parts[0], **{name: sum(getattr(p, name) for p in parts) for name in summed})
    total = replace(total, centre_of_buoyancy=np.zeros(3))
    hydro = with_members(total, inertia_elements(members, model.density, model.gravity))
    one_body = replace(model, hydro=hydro, hull=replace(model.hull, members=members))
    anchors = (column[-1].start for column in columns.values())
    bodies = tuple(map(PotentialBody, anchors, parts, strict=True))
    separate = replace(one_body, hull=replace(one_body.hull, bodies=bodies))
    errors = {}
    for height, period, heading in SEAS:
        sea = fowtio.SeaState(
            significant_height=height, peak_period=period, heading=np.radians(heading)
        )
        case = fowtio.LoadCase(name="sea", wind_speed=0.0, turbulence=None, sea=sea)
        estimate, known = (
            fowtio.analyse(each, [case])[0].statistics.select(("TwrBsMyt", *GOVERNING)).std
            for each in (one_body, separate)
        )
        errors[f"Tp {period} s, {heading} deg"] = 100 * (estimate / known - 1)
    return pd.DataFrame(errors, index=("TwrBsMyt", *GOVERNING))


def _openfast(folder: Path, changes: dict) -> TimeSeries:
    """Run the deck with other values, and other strips on the columns, unless that was done."""
    if not (folder / "main.outb").exists():
        folder.mkdir(parents=True, exist_ok=True)
        for path in DECK.parent.iterdir():
            text = set_values(path.read_text(), changes.get(path.name, {}))
            if size := changes.get("strips"):
                text = re.sub(r"1\.0(?= +3 +1 +FALSE +! (main|upper) column)", str(size), text)
            (folder / path.name).write_text(text)
        subprocess.run(["openfast", "main.fst"], cwd=folder, check=True, capture_output=True)
    return fowtio.read_timeseries(folder / "main.outb")


def converge(folder: str) -> pd.DataFrame:
    """Return the change of σ [%] of each variant from that with the settings of the deck."""
    std = {}
    for k, (name, changes) in enumerate(VARIANTS.items()):
        main = changes.get("main.fst", {}) | {"TMax": str(VARIANT_DURATION)}
        series = _openfast(Path(folder, str(k)), changes | {"main.fst": main})
        std[name] = pd.DataFrame(
            series.data[series.time < VARIANT_DURATION + 0.01], columns=series.names
        ).std()
    table = pd.DataFrame(std).loc[[*MOTIONS, *GOVERNING]]
    return 100 * table.div(table.pop("reference"), axis=0) - 100


def record(folder: str) -> pd.DataFrame:
    """Store the last period of the waves in a run of the deck."""
    series = _openfast(Path(folder), {})
    names = ("Wave1Elev", *MOTIONS, "NcIMUTAxs", *GOVERNING, "M2N1FKze", "M3N1MKxe", "M4N1MKxe")
    columns = [series.names.index(name) for name in names]
    last = replace(
        series,
        time=series.time[-6001:],
        data=series.data[-6001:, columns],
        names=names,
        units=tuple(series.units[k] for k in columns),
    )
    write_outb(last, CASE / "reference" / "waves.outb")
    return waves()


if __name__ == "__main__":
    parts = {f.__name__: f for f in (modes, waves, distribution, converge, record)}
    decimals = 3 if sys.argv[1] == "modes" else 2
    table = pd.DataFrame(parts[sys.argv[1]](*sys.argv[2:]))
    print_table(table.drop(columns=["σ, OpenFAST", "σ, fowtio"], errors="ignore"), decimals)
