"""The boundary-element driver against closed forms and published values; resuming; files; the
database's packing.
"""

import json
import os
import re
import subprocess
import sys
import zipfile

import numpy as np
import pytest
from scipy.special import h1vp

from tests.support import ROOT

pytest.importorskip("capytaine", reason="Capytaine is not installed")

from fowtio.design.bem.database import database_plan, read_database, read_plan, write_database
from fowtio.design.bem.family import DatabasePlan, solve_plan
from fowtio.design.bem.report import write_hull_hydro
from fowtio.design.bem.solution import full_circle, solve_hull
from fowtio.design.bem.solver import (
    BemSettings,
    capytaine_body,
    extrapolated,
    far_field,
    solve_frequency,
)
from fowtio.design.hull.file import read_hull
from fowtio.design.hull.meshes import (
    barge_mesh,
    closed_form,
    hull_meshes,
    panel_mesh,
    semi_mesh,
    spar_mesh,
)
from fowtio.design.hull.panels import HullMesh, mesh_hydrostatics, revolved
from fowtio.errors import FormatError, ModelError
from fowtio.formats.hydro.wamit import read_wamit
from fowtio.formats.hydro.wamit_qtf import read_wamit_drift
from fowtio.progress import sent_to
from fowtio_model.environment.airy import wavenumber
from fowtio_model.sizing.families import oc4, semisubmersible, tension_leg_platform

HEMISPHERE = [(10 * np.sin(a), -10 * np.cos(a)) for a in np.linspace(np.pi / 2, 0.0, 9)]
SPAR = """title = "small spar"
kind = "spar"
profile = [[4.0, 0.0], [4.0, -20.0]]
[bem]
depth = 60.0
frequency_low = 0.4
frequency_high = 1.2
frequency_count = 3
headings = [0.0, 90.0, 180.0]
panel_size = 5.0
around = 8
"""


def solved(meshes, omega, **settings):
    settings = BemSettings(**settings)
    found = [solve_frequency(capytaine_body(m), omega, settings) for m in meshes]
    out = {
        n: extrapolated(found[0][n], found[1][n])
        for n in ("added_mass", "pressure_damping", "excitation", "circle")
    }
    return out | {
        "radiation_damping": far_field(out["circle"], meshes[0].symmetry, omega, settings)
    }


def volume(mesh):
    return mesh_hydrostatics(mesh)[1]


def hemisphere():
    return [spar_mesh(HEMISPHERE, size=(1,) * 8, around=16, refine=k) for k in (1, 2)]


@pytest.mark.extended
def test_floating_hemisphere_has_hulmes_added_mass():
    # Hulme (1982): over the mass of displaced water, heave 0.8310 at zero, 0.5 at infinite
    # frequency; surge 0.5 and 0.2732.
    # The hemisphere is a polygon of revolution of 8 pieces: its volume is 1 % small, and so is its
    # added mass; 2 %
    displaced_mass = 1000.0 * volume(hemisphere()[1])
    zero, infinite = (solved(hemisphere(), w, density=1000.0)["added_mass"] for w in (0.0, np.inf))
    assert zero[2, 2] / displaced_mass == pytest.approx(0.8310, rel=0.02)
    assert zero[0, 0] / displaced_mass == pytest.approx(0.5, rel=0.02)
    assert infinite[2, 2] / displaced_mass == pytest.approx(0.5, rel=0.02)
    assert infinite[0, 0] / displaced_mass == pytest.approx(0.2732, rel=0.02)


@pytest.mark.slow
def test_haskind_relation_and_signs_hold():
    omega = 1.0
    got = solved(hemisphere(), omega, density=1000.0, gravity=9.81, headings=(0.0,))
    # damping from the pressure on the hull against that from the excitation all around (Haskind):
    # both are approximations of one number, on two meshes extrapolated: 1 %
    for k in (0, 2):
        assert got["pressure_damping"][k, k] == pytest.approx(
            got["radiation_damping"][k, k], rel=0.01
        )
    assert np.allclose(got["added_mass"], got["added_mass"].T)
    # e^{+i omega t} and a crest at the origin at time zero: heave force in phase with the crest in
    # long waves, surge a quarter ahead
    low = solved(hemisphere(), 0.15, density=1000.0, gravity=9.81)["excitation"][0]
    assert abs(np.degrees(np.angle(low[2]))) < 3
    assert np.degrees(np.angle(low[0])) == pytest.approx(90, abs=3)


@pytest.mark.slow
def test_the_far_field_is_nearer_to_the_limit_than_the_pressure_on_the_hull():
    # heave of columns on heave plates: damping is 3 % of the added mass times omega, the difference
    # of two large numbers.
    # Against the extrapolated value the coarse mesh errs by 40 % from the pressure, 25 % from the
    # far field
    settings, omega = BemSettings(), 0.9
    hull = semisubmersible(diameter=16.0, radius=36.0, draft=24.0)
    bodies = [
        capytaine_body(semi_mesh(hull, size=(4, 2, 1, 3), around=14, refine=k)) for k in (1, 2)
    ]
    found = [solve_frequency(b, omega, settings) for b in bodies]
    limit = far_field(
        extrapolated(*(r["circle"] for r in found)), bodies[0].symmetry, omega, settings
    )[2, 2]
    far = abs(far_field(found[0]["circle"], bodies[0].symmetry, omega, settings)[2, 2] / limit - 1)
    near = abs(found[0]["pressure_damping"][2, 2] / limit - 1)
    assert far < 0.8 * near


@pytest.mark.parametrize("omega", [0.5, 0.9])
@pytest.mark.slow
def test_bottom_mounted_cylinder_has_mccamy_and_fuchs_force(omega):
    radius, depth, rho, g = 8.0, 40.0, 1025.0, 9.80665
    quarter = [
        revolved([(radius, 0.0), (radius, -depth)], (8,), 16, refine=k, sector=(0.0, np.pi / 2))
        for k in (1, 2)
    ]
    meshes = [HullMesh(part=p, lid=np.zeros((0, 4, 3)), symmetry="xz yz") for p in quarter]
    force = solved(meshes, omega, depth=depth)["excitation"][0, 0]
    k = float(np.asarray(wavenumber(np.array([omega]), depth, g))[0])
    exact = 4 * rho * g / k**2 * np.tanh(k * depth) / abs(h1vp(1, k * radius))
    # two meshes of 128 and 512 panels, extrapolated: 1 %
    assert abs(force) == pytest.approx(exact, rel=0.01)


@pytest.mark.slow
def test_lid_removes_the_irregular_frequency():
    # inside a box of 40 x 40 m, draft 4 m, water between lid and bottom resonates at k = pi sqrt(2)
    # / 40:
    # omega = sqrt(g k coth(4 k)) = 1.62 rad/s
    mesh = barge_mesh(40.0, 40.0, 4.0, size=5.0)
    omegas = np.linspace(1.5, 1.75, 11)
    with_lid, without = (
        [
            solve_frequency(capytaine_body(mesh, lid=lid), w, BemSettings())["added_mass"][2, 2]
            for w in omegas
        ]
        for lid in (True, False)
    )
    spread = [np.ptp(v) / np.mean(v) for v in (with_lid, without)]
    assert spread[0] < 0.08  # the true added mass grows by some 5 per cent over this band
    assert spread[1] > 0.15  # a resonance that no wave outside has


def test_meshes_have_the_volume_of_their_shapes():
    assert volume(barge_mesh(40.0, 30.0, 4.0, moonpool=10.0)) == pytest.approx(
        40 * 30 * 4 - 400, rel=1e-12
    )
    capped = barge_mesh(40.0, 40.0, 4.0, moonpool=10.0, cap=1.0)
    assert volume(capped) == pytest.approx(1600 * 4 - 100 * 3, rel=1e-12)
    closed = barge_mesh(40.0, 40.0, 4.0, moonpool=10.0, cap=0.0)
    assert volume(closed) == pytest.approx(6000, rel=1e-12)
    semi = panel_mesh(oc4())
    assert volume(semi) == pytest.approx(oc4().volume, rel=5e-4)  # joints' curved ends
    tlp = panel_mesh(tension_leg_platform(18.0, 47.89, pontoon_length=18.0, pontoon_diameter=2.4))
    assert volume(tlp) == pytest.approx(np.pi * 81 * 47.89 + 4 * np.pi * 1.44 * 18, rel=5e-4)
    assert np.abs(mesh_hydrostatics(semi)[2][:2]).max() < 1e-9


@pytest.mark.parametrize(("pontoon_depth", "underside"), [(None, -40.0), (25.0, -27.0)])
def test_tendons_are_attached_to_the_pontoons(pontoon_depth, underside):
    hull = tension_leg_platform(
        18.0, 40.0, pontoon_length=20.0, pontoon_diameter=4.0, pontoon_depth=pontoon_depth
    )
    assert hull.fairleads[0] == pytest.approx([-29.0, 0.0, underside])


@pytest.mark.parametrize("count", [3, 4, 5, 6])
def test_every_pontoon_has_a_tendon_at_its_end(count):
    hull = tension_leg_platform(
        10.0, 30.0, pontoon_length=20.0, pontoon_diameter=4.0, pontoons=count
    )
    for pontoon in hull.members[1:]:
        assert np.linalg.norm(hull.fairleads[:, :2] - pontoon.end[:2], axis=1).min() < 1e-9


def test_hydrostatics_of_meshes_equal_closed_forms(tmp_path):
    (tmp_path / "spar.toml").write_text(SPAR)
    (tmp_path / "barge.toml").write_text(
        'kind = "barge"\nlength = 40.0\nwidth = 30.0\ndraft = 4.0\nmoonpool = 10.0\n'
    )
    for name in ("spar", "barge"):
        hull = read_hull(tmp_path / f"{name}.toml")
        stiffness, size, centre = mesh_hydrostatics(hull_meshes(hull)[0])
        exact = closed_form(hull)
        assert size == pytest.approx(exact["volume"], rel=1e-12)
        assert stiffness[2, 2] == pytest.approx(exact["C33"], rel=1e-12)
        # the polygon of a circle has its area, and a second moment that differs by (pi/8)^4: small
        # beside the volume's part
        assert stiffness[4, 4] == pytest.approx(exact["C55"], rel=1e-3)
        assert np.allclose(centre[:2], 0, atol=1e-9)


@pytest.mark.slow
def test_a_stopped_run_goes_on_and_files_read_back(tmp_path):
    (tmp_path / "spar.toml").write_text(SPAR)
    hull, steps = read_hull(tmp_path / "spar.toml"), []
    first = solve_hull(hull, tmp_path / "out")
    hydro = first.hydro
    (tmp_path / "out" / "solved" / "omega_0.800000.npz").unlink()
    with sent_to(steps.append):
        second = solve_hull(hull, tmp_path / "out").hydro
    assert steps[1:] == ["frequency 4 of 5", "frequency 5 of 5"]
    # the fit of the finite-depth Green function is not the same to the last digit
    assert np.allclose(
        second.added_mass, hydro.added_mass, rtol=1e-5, atol=1e-5 * np.abs(hydro.added_mass).max()
    )
    files = write_hull_hydro(first, tmp_path / "out")
    assert {f.suffix for f in files} == {".nc", ".1", ".3", ".hst", ".8"}
    drift = read_wamit_drift(tmp_path / "out" / "spar.8").force.real * 1025.0 * 9.80665
    assert np.allclose(drift[:, ::-1], first.drift, atol=1e-5 * np.abs(first.drift).max())
    back = read_wamit(tmp_path / "out" / "spar", density=1025.0, gravity=9.80665)
    scale = np.abs(hydro.excitation).max()
    assert np.allclose(back.excitation, hydro.excitation, atol=1e-5 * scale)  # WAMIT's digits
    assert (
        np.linalg.eigvalsh(hydro.radiation_damping).min()
        >= -1e-9 * np.abs(hydro.radiation_damping).max()
    )
    assert first.quality["zero_frequency_gap"][0] < 0.2
    (tmp_path / "spar.toml").write_text(SPAR.replace("4.0, -20.0", "4.0, -21.0"))
    with pytest.raises(ModelError, match="other input"):
        solve_hull(read_hull(tmp_path / "spar.toml"), tmp_path / "out")


SMALL_TABLE = """
from fowtio.design.bem.solver import green_function
function = green_function(tabulation_nr=30, tabulation_nz=20, tabulation_nb_integration_points=21)
print(function.tabulated_integrals.sum())
"""


@pytest.mark.slow
def test_processes_share_an_empty_or_a_damaged_cache(tmp_path):
    """Several processes build the table of the Green function at once, and a damaged one is
    replaced.
    """

    def ask(count):
        command = [sys.executable, "-c", SMALL_TABLE]
        cache = os.environ | {"CAPYTAINE_CACHE_DIR": str(tmp_path)}
        started = [
            subprocess.Popen(command, env=cache, stdout=subprocess.PIPE, text=True)
            for _ in range(count)
        ]
        return {process.communicate()[0] for process in started}

    first = ask(3)
    (file,) = (p for p in tmp_path.rglob("*") if p.is_file())  # nothing else stays there
    whole = file.read_bytes()
    file.write_bytes(whole[: len(whole) // 2])
    assert first == ask(2)
    assert len(first) == 1
    assert float(first.pop())
    assert zipfile.ZipFile(file).testzip() is None


def test_mirror_headings_follow_from_symmetry():
    heading = np.radians([0.0, 90.0, 180.0])
    force = np.arange(18.0).reshape(3, 1, 6) + 1
    full, values = full_circle(heading, force, "xz")
    assert np.degrees(full) == pytest.approx([-180, -90, 0, 90, 180])
    assert values[1, 0].tolist() == [7, -8, 9, -10, 11, -12]


@pytest.mark.extended
def test_database_is_built_resumed_packed_and_its_damage_found(tmp_path):
    plan = DatabasePlan(
        diameter=(14.0, 20.0, 2),
        radius=(30.0, 45.0, 2),
        draft=(20.0, 32.0, 1),
        depths=(np.inf, 200.0),
        depth_points=(1, 1, 1),
        scaled_frequency=(0.5, 1.5, 2.5),
        headings_deg=(0.0, 60.0),
        panels=(1, 1, 1, 1),
        around=6,
    )
    counts = []
    for _ in range(2):
        with sent_to(counts.append):
            database, _ = solve_plan(plan, tmp_path / "work", jobs=1)
    assert counts == [f"hull {k} of 5" for k in (*range(6), 5)]
    path = write_database(database, tmp_path / "family.nc", plan)
    back = read_database(path)
    # 18 binary digits are kept of deep water and of the change from it: each is rounded by 2^-18 of
    # itself or less
    assert np.allclose(back.values[0], database.values[0], rtol=2.0**-18, atol=0)
    assert np.allclose(
        back.values,
        database.values,
        rtol=0,
        atol=2.0**-17 * np.abs(database.values).max(axis=(0, 1, 2, 3, 4)),
    )
    assert np.any(back.values[0] != back.values[1])  # the bottom is felt
    raw = bytearray(path.read_bytes())
    import h5py

    with h5py.File(path, "r+") as file:
        file["infinite"][0, 0, 0, 0] *= 1.001
    with pytest.raises(FormatError, match="checksum"):
        read_database(path)
    path.write_bytes(raw)
    with pytest.raises(ModelError, match="other input"):
        solve_plan(DatabasePlan(), tmp_path / "work", jobs=1)


TINY_PLAN = """
diameter = [14.0, 20.0, 2]
radius = [40.0, 40.0, 1]
draft = [26.0, 26.0, 1]
depths = [inf]
scaled_frequency = [0.5, 1.5, 2.0, 2.5]
panels = [1, 1, 1, 1]
around = 6
"""


@pytest.mark.slow
def test_a_database_of_any_plan_is_built_and_checked(tmp_path, monkeypatch):
    from typer.testing import CliRunner

    from fowtio.cli import app

    monkeypatch.chdir(tmp_path)
    (tmp_path / "plan.toml").write_text(TINY_PLAN)
    built = CliRunner().invoke(
        app, ["bem", "--database", "plan.toml", "-o", "tiny", "--jobs", "1", "--json"]
    )
    assert built.exit_code == 0, built.output
    assert database_plan("tiny/semi_database.nc") == read_plan("plan.toml")
    script = ROOT / "validation" / "scripts" / "database_accuracy.py"
    options = ["--hulls", "1", "--depth", "inf", "--jobs", "1"]
    done = subprocess.run(
        [sys.executable, script, "tiny/semi_database.nc", *options], capture_output=True, text=True
    )
    assert done.returncode == 3, done.stderr  # two hulls and four frequencies cannot hold 1 %
    largest = re.findall(r"[ABX]\d+\s+([\d.]+)", done.stdout.partition("largest")[2])
    assert max(map(float, largest)) > 1.0


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("panles = [1]", "panles"),
        ("around = [6]", "around like 14"),
        ("diameter = [14.0, 20.0]", "diameter like"),
        ("around = ", "TOML"),
    ],
)
def test_a_wrong_plan_is_refused(tmp_path, text, words):
    (tmp_path / "plan.toml").write_text(text)
    with pytest.raises(FormatError, match=words):
        read_plan(tmp_path / "plan.toml")


@pytest.mark.slow
def test_bem_command_reports_as_json(tmp_path):
    from typer.testing import CliRunner

    from fowtio.cli import app

    (tmp_path / "spar.toml").write_text(SPAR)
    result = CliRunner().invoke(
        app,
        ["bem", str(tmp_path / "spar.toml"), "-o", str(tmp_path / "o"), "--jobs", "1", "--json"],
    )
    assert result.exit_code == 0, result.output
    document = json.loads(result.stdout)
    assert document["volume"] == pytest.approx(np.pi * 16 * 20, rel=1e-9)
    suffixes = {f.rsplit(".", 1)[1] for f in document["files"]}
    assert suffixes == {"nc", "1", "3", "hst", "8", "html"}


@pytest.mark.slow
def test_a_dask_cluster_gives_the_same_file_to_the_bit(tmp_path):
    distributed = pytest.importorskip("distributed", reason="Dask is not installed")
    plan = DatabasePlan(
        diameter=(14.0, 20.0, 2),
        radius=(30.0, 45.0, 1),
        draft=(20.0, 32.0, 1),
        depths=(np.inf,),
        scaled_frequency=(0.5, 1.5, 2.0, 2.5),
        headings_deg=(0.0, 60.0),
        panels=(1, 1, 1, 1),
        around=6,
    )
    files = []
    with distributed.LocalCluster(
        n_workers=2, threads_per_worker=1, dashboard_address=None
    ) as cluster:
        for name, options in (
            ("joblib", {"jobs": 2}),
            ("dask", {"dask": cluster.scheduler_address}),
        ):
            counts = []
            with sent_to(counts.append):
                database, _ = solve_plan(plan, tmp_path / name, **options)
            files.append(write_database(database, tmp_path / f"{name}.nc", plan).read_bytes())
            assert counts[-1] == "hull 2 of 2"
    # deep water: the Green function is tabulated, not fitted, and both ways run the same code;
    # nothing may differ
    assert files[0] == files[1]
