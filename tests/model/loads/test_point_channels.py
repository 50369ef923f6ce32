"""Channels of named points against rigid-body kinematics, wave theory and OpenFAST."""

import numpy as np
import pytest
from scipy.signal import csd, welch
from scipy.spatial.transform import Rotation

import fowtio
from fowtio.analysis.simulation import Realisation, simulate_channels
from fowtio.export.fmu.simulation.runner import Runner
from fowtio_model.loads.channels import channel_response
from fowtio_model.loads.point_channels import point_outputs
from fowtio_model.system.points import MovingPoint, Point
from tests.support import ROOT
from tests.support.models import shared_model

OC4 = ROOT / "validation/oc4_deepcwind"
CRANE = Point("crane", (20.0, -15.0, 25.0))
# From ElastoDyn's file: NcIMUxn and TowerHt + NcIMUzn, and ShftTilt, which lowers the shaft's x
IMU = Point("imu", (-3.09528, 0.0, 87.6 + 2.23336))
TILT = Rotation.from_euler("y", 5.0, degrees=True)
TRANSLATIONS = ("PtfmSurge", "PtfmSway", "PtfmHeave")
ANGLES = ("PtfmYaw", "PtfmPitch", "PtfmRoll")  # OpenFAST's Euler angles, in the order ZYX


def along_axes(motion, point):
    return [f"{motion}{axis}i@{point.name}" for axis in "xyz"]


def raos(channels, names):
    """Return the RAOs (frequencies, names) in the first heading."""
    return channels.to_wave[0][:, [channels.index(name) for name in names]]


def of_point(result, point):
    outputs = point_outputs(result.point.system, result.point.mean, point)
    return channel_response(outputs, result.response)


def with_points(study, *points):
    return shared_model(study).with_value("options.extras.points", list(points))


def error_of_peak(found, expected):
    return (np.abs(found - expected).max(axis=0) / np.abs(expected).max(axis=0)).max()


@pytest.mark.parametrize("case", ["storm", "operating"])
def test_a_point_on_the_hull_follows_rigid_body_kinematics(oc4_loads, case):
    """a = a₀ + α × R r within 0.1 %, in oblique waves and at a mean heel of 3°."""
    result = oc4_loads[case]
    omega = result.omega[:, None]
    mean = result.point.outputs.select([*TRANSLATIONS, *ANGLES]).mean
    attitude = Rotation.from_euler("ZYX", mean[3:])
    arm = attitude.apply(CRANE.position)
    # Yaw turns about the global z axis, pitch about the yawed y axis, and roll about the hull's x.
    axes = [
        [0, 0, 1],
        Rotation.from_euler("z", mean[3]).apply([0, 1, 0]),
        attitude.apply([1, 0, 0]),
    ]
    rotation = raos(result.channels, ANGLES) @ axes
    displacement = raos(result.channels, TRANSLATIONS) + np.cross(rotation, arm)

    found = of_point(result, CRANE)
    for motion, factor in (("TD", 1), ("TV", 1j * omega), ("TA", -(omega**2))):
        assert error_of_peak(raos(found, along_axes(motion, CRANE)), factor * displacement) < 1e-3
    outputs = point_outputs(result.point.system, result.point.mean, CRANE)
    np.testing.assert_allclose(outputs.mean[:3], mean[:3] + arm - CRANE.position, atol=1e-9)
    assert not outputs.select(along_axes("TA", CRANE)).mean.any()  # there is no gravity in them


def test_a_point_on_the_tower_follows_its_mode_shape(oc4):
    """The polynomial of ElastoDyn's file gives the deflection, and its slope tilts the section."""
    system = oc4.at(0.0).system
    shape = np.polynomial.Polynomial([0, 0, *oc4.model.tower.modes[0]])
    rest, mode = np.zeros(len(system.dofs)), system.dofs.index("tower_fa1")
    for height in (10.0, 50.0, 87.6):
        slopes = MovingPoint(Point("p", (3.0, 0.0, height), "tower"), system).slopes(rest)
        x = (height - 10.0) / 77.6
        expected = [shape(x), 0.0, -3.0 * shape.deriv()(x) / 77.6]
        np.testing.assert_allclose(slopes[:, mode], expected, atol=1e-3)  # the file's rounding


def test_relative_elevation_has_the_phase_of_the_wave_at_the_point(oc4_loads):
    """η = exp(-i k (x cos β + y sin β)) at β = 30°, with ω² = g k tanh(k h) (Airy)."""
    result = oc4_loads["storm"]
    k = np.geomspace(1e-6, 1e2, 200_001)
    k = np.interp(result.omega, np.sqrt(9.80665 * k * np.tanh(200.0 * k)), k)
    wave = np.exp(-1j * k * (20.0 * np.cos(np.pi / 6) - 15.0 * np.sin(np.pi / 6)))
    relative, rise = raos(of_point(result, CRANE), ["RelElev@crane", "TDzi@crane"]).T
    np.testing.assert_allclose(relative + rise, wave, atol=1e-5)  # the interpolation of k
    # The floater rides waves of 80 s; its heave RAO is 0.97 there.
    assert abs(relative[np.abs(result.omega - 0.08).argmin()]) < 0.1


def test_a_point_at_the_nacelle_has_the_accelerations_of_openfast(oc4_loads):
    """RAOs from six records in white noise, within the 3 % that the study allows its channels."""
    result = oc4_loads["white_noise"]
    in_shaft_axes = raos(of_point(result, IMU), along_axes("TA", IMU)) @ TILT.as_matrix()
    origin = Point("origin", (0.0, 0.0, 0.0))
    surge, _, heave = raos(of_point(result, origin), along_axes("TA", origin)).T
    predicted = {"NcIMUTAxs": in_shaft_axes[:, 0], "PtfmTAxi": surge, "PtfmTAzi": heave}

    records = [fowtio.read_timeseries(path) for path in OC4.glob("reference/wn7_s*.outb")]
    steady = records[0].time >= 2000.0
    waves = np.array([record.channel("Wave1Elev")[steady] for record in records])
    hertz, spectrum = welch(waves, fs=2.0, nperseg=2000)
    band = (hertz > 0.07) & (hertz < 0.19)  # between the heave resonance and the end of the noise
    for name, rao in predicted.items():
        series = np.array([record.channel(name)[steady] for record in records])
        recorded = csd(waves, series, fs=2.0, nperseg=2000)[1].mean(axis=0) / spectrum.mean(axis=0)
        difference = np.interp(2 * np.pi * hertz, result.omega, rao) - recorded
        error = np.linalg.norm(difference[band]) / np.linalg.norm(recorded[band])
        assert error < 0.03


def test_large_motions_of_openfast_give_its_nacelle_acceleration(oc4):
    """A release in wind: the recorded motions move the point as OpenFAST's accelerometer moves."""
    record = fowtio.read_timeseries(ROOT / "validation/short_records/pitch_release_in_wind.outb")
    system = oc4.at(11.0).system
    names = (*TRANSLATIONS, *ANGLES[::-1], "TTDspFA")  # roll and yaw are small
    offsets = np.column_stack([record.channel(name) for name in names]).astype(float)
    offsets[:, 3:6] = np.radians(offsets[:, 3:6])
    position = MovingPoint(IMU, system).positions(offsets)
    acceleration = np.diff(position, 2, axis=0) / 0.2**2
    shaft = (Rotation.from_euler("ZYX", offsets[1:-1, 5:2:-1]) * TILT).apply([1, 0, 0])

    # A mean over 4 s removes the rounding noise of the file, which differences amplify.
    window = np.hanning(21)
    found = np.convolve(np.vecdot(acceleration, shaft), window, "valid")
    expected = np.convolve(record.channel("NcIMUTAxs")[1:-1], window, "valid")
    assert np.std(found - expected) < 0.01 * np.std(expected)


@pytest.fixture(scope="module")
def in_oblique_wind():
    """The turbine with blades, yawed to a wind from 40°, in high waves from another direction."""
    sea = fowtio.SeaState(significant_height=8.0, peak_period=16.0, heading=-0.5)
    case = fowtio.LoadCase(
        name="oblique", wind_speed=9.0, turbulence=None, wind_heading=np.radians(40.0), sea=sea
    )
    return fowtio.analyse(with_points(OC4 / "oc4_operating.fowt", CRANE, IMU), [case])[0]


@pytest.mark.extended
def test_a_point_on_the_nacelle_yaws_with_it(in_oblique_wind):
    """The magnitude of the acceleration does not depend on the axes, so it is that of NcIMUTA."""
    channels = in_oblique_wind.solution.channels
    found = np.linalg.norm(raos(channels, along_axes("TA", IMU)), axis=1)
    expected = np.linalg.norm(raos(channels, [f"NcIMUTA{axis}s" for axis in "xyz"]), axis=1)
    assert error_of_peak(found, expected) < 1e-3


@pytest.mark.extended
def test_simulated_points_follow_finite_rotations(in_oblique_wind):
    """r = r₀ + R p with the record's own Euler angles, and its derivatives, within 0.1 % of σ.

    The linear channels alone are wrong by up to 0.9 %.
    """
    count, step = 4000, 0.1
    series = simulate_channels(in_oblique_wind.solution, Realisation(count=count, step=step))

    def columns(names):
        return np.column_stack([series[name] for name in names])

    arm = Rotation.from_euler("ZYX", columns(ANGLES)).apply(CRANE.position)
    displacement = columns(TRANSLATIONS) + arm - CRANE.position
    rate = 2j * np.pi * np.fft.rfftfreq(count, step)[:, None]
    for order, motion in enumerate(("TD", "TV", "TA")):
        expected = np.fft.irfft(rate**order * np.fft.rfft(displacement, axis=0), axis=0)
        error = np.sqrt(np.mean((columns(along_axes(motion, CRANE)) - expected) ** 2, axis=0))
        assert (error < 1e-3 * expected.std(axis=0)).all()


@pytest.mark.slow
def test_simulate_and_the_fmu_agree_with_run(tmp_path):
    """In a low sea, the records of both are the RAOs times their own waves."""
    model = with_points(OC4 / "oc4.fowt", CRANE, IMU)
    sea = fowtio.SeaState(significant_height=0.2, peak_period=10.0, heading=0.5)
    case = fowtio.LoadCase(name="sea", wind_speed=0.0, turbulence=None, sea=sea)
    results = fowtio.analyse(model, [case])
    result = results[0]
    names = [name for name in result.solution.channels.names if "@" in name]
    assert len(names) == 20

    def rao_errors(elevation, series):
        """Compare periodic records in steps of 0.25 s with the RAOs, weighted by the waves."""
        omega = 2 * np.pi * np.fft.rfftfreq(len(elevation), 0.25)
        waves = np.fft.rfft(elevation)
        of_run = [
            np.interp(omega, result.solution.omega, rao)
            for rao in raos(result.solution.channels, names).T
        ]
        band = omega > 0.4  # the drag excites the slow motions incoherently
        expected = (np.array(of_run) * waves)[:, band]
        found = np.fft.rfft(series)[:, band]
        return np.linalg.norm(found - expected, axis=1) / np.linalg.norm(expected, axis=1)

    simulated = simulate_channels(result.solution, Realisation(count=4000, step=0.25))
    errors = rao_errors(simulated["Wave1Elev"], [simulated[name] for name in names])
    assert errors.max() < 0.02  # the limit of the FMU's self-test for RAOs

    exported = fowtio.export_fmu(results, tmp_path / "points.fmu", inputs=["sea"], check=None)
    quantities = ("Displacement", "Velocity", "Acceleration")
    roles = [*(q + axis for q in quantities for axis in "XYZ"), "RelativeElevation"]
    variables = [f"Point.{point.name}.{role}" for point in (CRANE, IMU) for role in roles]
    with Runner(exported.files["2.0"]) as runner:
        outputs = ["Sea.Elevation", "Point.crane.PositionZ", *variables]
        elevation, height, *series = runner.run(42000, 0.25, {}, outputs)[2001:].T
    # The window must be long beside the memory of the tower mode, or its resonance leaks.
    window = np.hanning(len(elevation))
    series = np.array(series)
    errors = rao_errors(window * elevation, window * (series - series.mean(axis=1)[:, None]))
    assert errors.max() < 0.02
    np.testing.assert_allclose(height - series[2], CRANE.position[2])


@pytest.mark.extended
def test_a_point_at_the_tower_base_of_an_elastic_hull_is_on_both():
    """The frame and the tower are joined there, so hull and tower must give one motion."""
    points = [Point(part, (0.0, 0.0, 10.0), part) for part in ("hull", "tower")]
    model = shared_model(ROOT / "validation/oc4_elastic/oc4_elastic.fowt")
    still = fowtio.SeaState(kind="still")
    case = fowtio.LoadCase(name="still", wind_speed=0.0, turbulence=None, sea=still)
    system = fowtio.analyse(model, [case])[0].point.system
    rest = np.zeros(len(system.dofs))
    on_hull, on_tower = (MovingPoint(point, system).slopes(rest) for point in points)
    assert np.abs(on_hull[:, system.dofs.index("hull1") :]).max() > 0.01
    np.testing.assert_allclose(on_hull, on_tower, atol=1e-6)
