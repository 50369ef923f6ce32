"""Commands with an off-centre tower, a wind direction and locked platform motions."""

import json
from dataclasses import replace

import fmpy
import numpy as np
import pytest

import fowtio
from fowtio.analysis.load_case_points import as_operating_points
from fowtio.export.fmu.build_tables import incoherent_forces, spectral_factor
from fowtio.export.fmu.linear_model import linearise
from fowtio.study.building.operating_points import check_study
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.hydro.coefficients import infinite_added_mass
from fowtio_model.state_space.ports import force_ports
from fowtio_model.turbine.structure.dampers import Damper
from tests.support.deck_variants import OFF_CENTRE, VARIANTS, write_deck
from validation.tools.third_party import SHARED

pytestmark = pytest.mark.extended

OBLIQUE = {
    "primary": "operating.fst",
    "ed": OFF_CENTRE | {"NacYaw": 90},
    "wind": {"PropagationDir": -90, "HWindSpeed": 9},
}


def test_locked_motions_have_their_initial_values_and_no_modes(tmp_path, cli):
    path = write_deck(tmp_path, **VARIANTS["locked"])
    data = json.loads(cli("run", path, "--json", "--no-figures", "-o", tmp_path / "out").out)
    assert (data["mean_offset"]["surge"], data["mean_offset"]["heave"]) == (6, 0)
    assert not [alert for alert in data["alerts"] if alert["severity"] == "error"]
    modes = check_study(path).points[0].modes
    assert set(modes.names) == {"sway", "roll", "pitch", "tower_fa1", "tower_ss1"}


def test_hub_motion_from_recorded_channels(tmp_path):
    """The wind is along y. The hub is 90 m above still water and 98 m above the reference point."""
    operating_points = check_study(write_deck(tmp_path, **OBLIQUE))
    names = ["PtfmSurge", "PtfmSway", "PtfmRoll", "TTDspFA", "GenPwr"]
    arms = operating_points.points[0].hub_displacement(operating_points.model.structure, names)
    assert arms == pytest.approx(
        [0, 1, -98, 0, 0], rel=0.02, abs=1e-9
    )  # 25 m × 3° of heel is 1.3 m


@pytest.mark.slow
def test_fmu_ports_are_on_the_tower(tmp_path):
    operating_points = check_study(write_deck(tmp_path, **OBLIQUE))
    found = linearise(operating_points, inputs=("tower_force",), points={"top": (14.43, 25, 87.6)})
    (space,), equations, point = found.spaces, found.reduction.equations, found.point
    ports = force_ports(
        equations, point.structure, point.turbine_channels, found.groups, [], point.mean
    )
    force = list(ports[1].acts.values())
    # The lever arm is that of the mean attitude, to first order. The tolerance is the sideways
    # deflection of the tower, a few centimetres.
    top = np.array([14.43, 25, 87.6])
    arm = top + np.cross(point.mean.offset[3:6], top)
    assert force[:7] == pytest.approx([0, 1, 0, -arm[2], 0, arm[0], 1], abs=0.05)
    columns = dict(zip(space.inputs, space.b.T, strict=True))
    assert columns["point_top_y"] == pytest.approx(columns["tower_force_y"])
    rows = dict(zip(space.outputs, space.c, strict=True))
    assert rows["heave_velocity"] == pytest.approx(rows["PtfmHeave"] @ space.a)


def test_period_with_infinite_frequency_added_mass(tmp_path):
    """Without radiation memory both periods are equal, also with a controller and a damper."""
    model = fowtio.build(write_deck(tmp_path, "operating.fst", wind={"HWindSpeed": 13}))
    damper = Damper(
        name="tuned",
        part="platform",
        position=np.zeros(3),
        axis=np.eye(3)[2:],
        free_mass=[1e5],
        stiffness=[1e6],
        damping=[1e5],
    )
    hydro = model.hydro
    constant = infinite_added_mass(hydro)
    hydro = replace(
        hydro,
        added_mass=0 * hydro.added_mass + constant,
        radiation_damping=0 * hydro.radiation_damping,
        added_mass_zero=constant,
    )
    modes = as_operating_points(replace(model, hydro=hydro, dampers=(damper,))).points[0].modes
    assert modes.frequency_infinite == pytest.approx(modes.frequency, rel=1e-6)


@pytest.mark.slow
def test_fmu_with_locked_motions(tmp_path, cli):
    cli("fmu", write_deck(tmp_path, ed=VARIANTS["locked"]["ed"]), "-o", tmp_path / "locked.fmu")
    series = fmpy.simulate_fmu(
        str(tmp_path / "locked.fmu"), stop_time=50.0, start_values={"Sea.Hs": 2.0}
    )
    assert series["Platform.Surge"] == pytest.approx(6.0)
    assert not series["Platform.YawVelocity"].any()
    assert 0 < series["Platform.Pitch"].std() < np.radians(1)


def test_random_forces_of_the_fmu_reproduce_the_motion_of_a_locked_platform(tmp_path):
    """The stiff springs that lock the motions must not magnify rounding errors into forces."""
    model = fowtio.build(write_deck(tmp_path, ed=VARIANTS["locked"]["ed"]))
    sea = fowtio.SeaState(significant_height=2.0, peak_period=10.0)
    case = fowtio.LoadCase(name="sea", wind_speed=0.0, turbulence=None, sea=sea)
    response = fowtio.analyse(model, [case])[0].response
    spectra = incoherent_forces(response)
    assert np.einsum("nii->ni", spectra).real.min() >= 0

    factor = spectral_factor(spectra, model.hydro.length_scale)
    forces = reindex(factor, PLATFORM_DOFS, response.dofs, 1)
    pitch = response.dofs.index("pitch")
    motion = np.linalg.solve(response.dynamic_stiffness, forces)[:, pitch]
    expected = response.incoherent[:, pitch, pitch].real
    tolerance = 1e-4 * float(expected.max())  # both spectra are stored in single precision
    assert (np.abs(motion) ** 2).sum(axis=1) == pytest.approx(expected, abs=tolerance)


@pytest.mark.reference("reference/external/focal_c4")
def test_modes_of_focal():
    """The deck has dampers, and its controller brings the pitch mode close to that of yaw."""
    modes = check_study(SHARED / "reference/external/focal_c4/deck/FOCAL_C4.fst").points[0].modes
    assert modes.frequency_infinite == pytest.approx(modes.frequency, rel=0.2)  # added mass only
    pitch, yaw = (modes.frequency[modes.names.index(name)] for name in ("pitch", "yaw"))
    assert abs(pitch / yaw - 1) > 0.02  # two eigenvalues, not the same one twice


def test_yaw_in_calm_air_does_not_change_the_tower_base_loads(tmp_path):
    """The moment of the overhanging rotor turns with the platform, as do the axes of the loads."""
    (point,) = check_study(write_deck(tmp_path, ed=OFF_CENTRE | {"NacYaw": 40})).points
    loads = point.outputs.select(["TwrBsMxt", "TwrBsMyt"])
    roll, pitch = point.mean.offset[3:5]  # about fixed axes; the heel turns with the platform
    assert loads.position[:, 3:6] @ [-pitch, roll, 1.0] == pytest.approx(0, abs=1.0)  # of 1e6
