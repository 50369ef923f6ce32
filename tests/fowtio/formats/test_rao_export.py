"""RAOs for other programs, read back without fowtio's readers and compared with outside values."""

import re
import shutil
from dataclasses import replace

import numpy as np
import pandas as pd
import pytest
import yaml
from scipy.optimize import brentq
from typer.testing import CliRunner

import fowtio
from fowtio.cli import app
from fowtio.errors import FormatError
from fowtio.formats.hydro.read import read_hydro
from fowtio.formats.results import read_results, write_netcdf
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.hydro.coefficients import HydroCoefficients
from tests.support.bare_hull import bare_hull
from validation.tools.third_party import SHARED

G, RHO = 9.80665, 1025.0
MOTIONS = [f"Ptfm{dof.title()}" for dof in PLATFORM_DOFS]
DEGREES = np.array([1, 1, 1, *[180 / np.pi] * 3])
POINT = np.array([0.0, 0.0, 3.0])
OMEGA = np.linspace(0.02, 0.2, 10)
HEADINGS = (0.0, -60.0)
USED = [
    *("rao", "mean", "hydro_frequency", "case_wind_speed", "case_turbulence"),
    *("sea_kind", "significant_height", "wave_peak_period"),
]


def solve(model, headings, omega, path):
    """Write the results of a load case for each heading [deg], and return their file."""
    sea = fowtio.SeaState(significant_height=0.01, peak_period=20.0)
    cases = [
        fowtio.LoadCase(
            name=f"to {heading:g}",
            wind_speed=0.0,
            turbulence=None,
            sea=replace(sea, heading=np.radians(heading)),
        )
        for heading in headings
    ]
    settings = fowtio.Settings(frequencies=tuple(omega / (2 * np.pi)))
    data = fowtio.analyse(model, cases, settings=settings).to_xarray()
    write_netcdf(path, data[USED])  # every further variable makes each reading slower
    return path


def from_csv(path):
    """Return complex RAOs [m/m, deg/m] by heading and period, as the convention column says."""
    table = pd.read_csv(path).set_index(["Heading [deg]", "Period [s]"])
    units = ["m/m"] * 3 + ["deg/m"] * 3
    amplitude = table[[f"{n} amplitude [{u}]" for n, u in zip(MOTIONS, units, strict=True)]]
    lead = table[[f"{name} phase lead [deg]" for name in MOTIONS]]
    values = amplitude.to_numpy() * np.exp(1j * np.radians(lead.to_numpy()))
    return dict(zip(table.index, values, strict=True))


def from_orcaflex(path):
    """Return the same from a vessel type, by the conventions that it declares."""
    (vessel,) = yaml.safe_load(path.read_text("utf-8"))["VesselTypes"]
    assert (vessel["RAOResponseUnits"], vessel["RAOWaveUnit"]) == ("degrees", "amplitude")
    assert vessel["WavesReferredToBy"] == "period (s)"
    sign = {"leads": 1, "lags": -1}[vessel["RAOPhaseConvention"]]
    raos = {}
    for table in vessel["Draughts"][0]["DisplacementRAOs"]["RAOs"]:
        heading, rows = table.values()
        for period, *row in rows:
            phase = sign * np.radians(row[1::2])
            raos[heading, period] = np.array(row[::2]) * np.exp(1j * phase)
    return raos


def from_wamit(path, length, point):
    """Return the same from a .4 file, moved from the origin to a point (WAMIT's manual, 3.4)."""
    rows = np.loadtxt(path, skiprows=1).reshape(-1, 6, 7)
    assert np.all(rows[..., 2] == np.arange(1, 7))
    values = rows[..., 3] * np.exp(1j * np.radians(rows[..., 4]))
    assert values == pytest.approx(rows[..., 5] + 1j * rows[..., 6], rel=1e-5)
    values[:, 3:] /= length
    values[:, :3] += np.cross(values[:, 3:], point)
    return dict(zip(map(tuple, rows[:, 0, [1, 0]]), values * DEGREES, strict=True))


def exported(results, suffix, point, **options):
    """Convert results, and return the RAOs at a point by heading [deg] and frequency [rad/s]."""
    path = results.with_suffix(suffix)
    if suffix == ".4":
        fowtio.convert(results, path, target_length=7.0, **options)
        raos = from_wamit(path, 7.0, point)
    else:
        fowtio.convert(results, path, **options)
        raos = from_csv(path) if suffix == ".csv" else from_orcaflex(path)
    return {(h % 360, round(2 * np.pi / period, 3)): v for (h, period), v in raos.items()}


@pytest.fixture(scope="module")
def raft(tmp_path_factory):
    """The results of a thin, light raft, whose excitation is the undisturbed wave's pressure."""
    side, mass = 10.0, RHO * 10.0
    heave, tilt = RHO * G * side**2, RHO * G * side**4 / 12
    heading = np.radians(np.arange(-180.0, 181.0, 30.0))
    # The wave exp(-i k (x cos β + y sin β)) has the slopes -i k cos β and -i k sin β.
    k = OMEGA**2 / G
    slope_x, slope_y = (-1j * np.outer(f(heading), k) for f in (np.cos, np.sin))
    forces = [-mass * G * slope_x, -mass * G * slope_y, heave + 0 * slope_x]
    moments = [tilt * slope_y, -tilt * slope_x, 0 * slope_x]
    hydro = HydroCoefficients(
        omega=OMEGA,
        added_mass=np.zeros((10, 6, 6)),
        radiation_damping=np.zeros((10, 6, 6)),
        heading=heading,
        excitation=np.stack([*forces, *moments], axis=-1),
        hydrostatic_stiffness=np.diag([0, 0, heave, tilt, tilt, 0]),
        volume=mass / RHO,
    )
    model = bare_hull(hydro, mass, np.zeros(3), mass * side**2 / 12 * np.eye(3), POINT)
    return solve(model, HEADINGS, OMEGA, tmp_path_factory.mktemp("raft") / "results.nc")


@pytest.mark.parametrize("suffix", [".csv", ".4", ".yml"])
def test_a_raft_follows_the_water_in_long_waves(raft, suffix):
    """Newman (1977), section 6.19: a small free body moves like the surface that it replaces."""
    raos = exported(raft, suffix, POINT)
    assert len(raos) == len(HEADINGS) * len(OMEGA)
    for (heading, omega), found in raos.items():
        cos, sin, k = np.cos(np.radians(heading)), np.sin(np.radians(heading)), omega**2 / G
        # A particle moves forward a quarter period after the crest, and the raft takes its slope.
        rotations = np.array([-1j * k * sin, 1j * k * cos, 0])
        translations = np.array([-1j * cos, -1j * sin, 1]) + np.cross(rotations, POINT)
        # The raft's inertia adds k times its draft of 0.1 m, which is below 0.05 %.
        assert found[:3] == pytest.approx(translations, abs=1e-3)
        assert found[3:] == pytest.approx(rotations * DEGREES[3:], abs=1e-3 * np.degrees(k))


@pytest.fixture(scope="module")
def box(tmp_path_factory):
    """The results of AQWA's box, its centre of gravity, and the RAOs as the listing prints them."""
    listing = SHARED / "formats/aqwa/box1.LIS"
    page = listing.read_text("latin-1").split("R.A.O.S-VARIATION WITH WAVE PERIOD")[1]
    printed, heading = {}, None
    for line in re.findall(r"(?m)^ +\d[-\d. ]+$", page):
        _, omega, *row = map(float, line.split())
        if len(row) == 13:  # only the first row of a heading has it
            heading = row.pop(0)
        # AQWA's phases are lags, and its rotations are in degrees.
        printed[heading % 360, omega] = np.array(row[::2]) * np.exp(-1j * np.radians(row[1::2]))

    hydro = read_hydro(listing)
    mass = hydro.contents.motions.mass
    centre = np.array([0.0, 2.0, -1.0])  # as listed
    model = bare_hull(hydro, mass[0, 0], centre, mass[3:, 3:], centre)
    path = tmp_path_factory.mktemp("box") / "results.nc"
    return solve(model, (-90.0, 0.0, 90.0, 180.0), np.linspace(0.1, 1.0, 10), path), centre, printed


@pytest.mark.reference("formats")
@pytest.mark.parametrize("suffix", [".csv", ".4", ".yml"])
def test_the_raos_that_aqwa_printed(box, suffix):
    results, centre, printed = box
    raos = exported(results, suffix, centre, periods=[2 * np.pi / omega for _, omega in printed])
    assert raos.keys() == printed.keys()
    for (heading, omega), expected in printed.items():
        # AQWA's phases refer to a crest at the centre of gravity. The water is 70 m deep.
        k = brentq(lambda k, omega=omega: 9.81 * k * np.tanh(70 * k) - omega**2, 1e-6, 1.0)
        expected = expected * np.exp(-1j * k * centre[1] * np.sin(np.radians(heading)))
        error = np.abs(raos[heading, omega] - expected)
        # The listing has forces of three digits. Yaw is the noise of its panels, and is left out.
        assert error[:3].max() < 0.005 * np.abs(expected[:3]).max()
        assert error[3:5].max() < 0.005 * np.abs(expected[3:5]).max()


@pytest.mark.reference("formats")
def test_rows_have_the_columns_of_a_file_of_wamit(raft, tmp_path):
    def ends(line):
        return [word.end() for word in re.finditer(r"\S+", line)]

    fowtio.convert(raft, tmp_path / "raft.4")
    theirs = (SHARED / "formats/wamit/only_RAO.4").read_text("ascii").splitlines()
    ours = (tmp_path / "raft.4").read_text("ascii").splitlines()[1:]
    assert {tuple(ends(line)) for line in ours} == {tuple(ends(line)) for line in theirs}
    # The phase is the argument of the last two columns, as `from_wamit` requires of our file.
    rows = np.loadtxt(theirs)
    polar = rows[:, 3] * np.exp(1j * np.radians(rows[:, 4]))
    assert polar == pytest.approx(rows[:, 5] + 1j * rows[:, 6], rel=1e-5)


@pytest.mark.reference("formats")
def test_names_are_those_of_a_file_of_orcaflex(raft, tmp_path):
    def names(text):
        """Return the keys with their indentation."""
        return set(re.findall(r"(?m)^[ -]*[A-Z][\w, ]*:", text))

    fowtio.convert(raft, tmp_path / "raft.yml")
    theirs = (SHARED / "formats/orcaflex/orcawave_result.yml").read_text("utf-8-sig")
    assert names((tmp_path / "raft.yml").read_text("utf-8")) <= names(theirs)


def changed(raft, folder, change):
    write_netcdf(folder / "results.nc", change(read_results(raft)))
    return folder / "results.nc"


@pytest.mark.extended
def test_every_file_states_its_facts_and_keeps_text_as_text(raft, tmp_path):
    def with_odd_texts(data):
        data = data.assign_coords(case=["=1+1", 'a: "b"\n- c'])
        return data.assign_attrs(title="two\nlines\u2028", study="odd: #1.fowt")

    results = changed(raft, tmp_path, with_odd_texts)
    for suffix in (".csv", ".4", ".yml"):
        assert len(exported(results, suffix, POINT)) == 20
        text = results.with_suffix(suffix).read_text("utf-8")
        for fact in (fowtio.__version__, "odd: #1.fowt", "=1+1", "leads", "Hs 0.01 m", "+x"):
            assert fact in text
    table = pd.read_csv(tmp_path / "results.csv")
    assert table["Load case"][0] == "'=1+1"
    assert "z = 3 m" in table["Origin"][0]
    vessel = yaml.safe_load((tmp_path / "results.yml").read_text("utf-8"))["VesselTypes"][0]
    assert vessel["Draughts"][0]["DisplacementRAOs"]["RAOOrigin"] == POINT.tolist()
    assert fowtio.read(tmp_path / "results.4").raos.shape == (2, 10, 6)
    with pytest.raises(FormatError, match="load RAOs"):
        fowtio.read(tmp_path / "results.yml")


@pytest.mark.extended
def test_load_cases_with_the_same_heading_need_a_choice(raft, tmp_path):
    def in_one_direction(data):
        return data.assign_coords(heading=data["heading"].copy(data=[[0.0], [360.0]]))

    results = changed(raft, tmp_path, in_one_direction)
    with pytest.raises(FormatError, match="--case"):
        fowtio.convert(results, tmp_path / "a.yml")
    assert not (tmp_path / "a.yml").exists()
    assert len(exported(results, ".yml", POINT, case="to 0")) == 10
    fowtio.convert(results, tmp_path / "all.csv")
    assert len(pd.read_csv(tmp_path / "all.csv")) == 20


@pytest.mark.extended
def test_results_without_the_reference_point_need_it_for_motions(raft, tmp_path):
    def as_of_1_0_0(data):
        del data.attrs["reference_point"]
        return data

    results = changed(raft, tmp_path, as_of_1_0_0)
    assert "PtfmRefzt" in fowtio.convert(results, tmp_path / "a.csv").notes[-1]
    with pytest.raises(FormatError, match="--point"):
        fowtio.convert(results, tmp_path / "a.4")
    fowtio.convert(results, tmp_path / "a.4", point=POINT)
    fowtio.convert(raft, tmp_path / "b.4")
    assert (tmp_path / "a.4").read_bytes() == (tmp_path / "b.4").read_bytes()


@pytest.mark.extended
def test_the_command_takes_a_folder_with_cases_channels_and_periods(raft, tmp_path):
    shutil.copy(raft, tmp_path)
    options = ["--case", "to -60", "--channel", "PtfmHeave", "--periods", "40:60:10"]
    result = CliRunner().invoke(app, ["convert", str(tmp_path), str(tmp_path / "a.csv"), *options])
    assert result.exit_code == 0, result.output
    table = pd.read_csv(tmp_path / "a.csv")
    assert table["Period [s]"].tolist() == [40, 50, 60]
    assert set(table["Heading [deg]"]) == {-60}
    assert table.filter(like="amplitude").to_numpy() == pytest.approx(np.ones((3, 1)), abs=1e-3)


@pytest.mark.parametrize(
    ("target", "options", "named"),
    [
        ("a.csv", {"periods": [5.0, 50.0]}, "5 s"),
        ("a.csv", {"periods": []}, "--periods"),
        ("a.csv", {"case": "to 1"}, "to 0"),
        ("a.csv", {"channel": "PtfmHeav"}, "PtfmHeave"),
        ("a.csv", {"target_length": 2.0}, "--target-length"),
        ("a.4", {"channel": "PtfmHeave"}, "--channel"),
        ("a.4", {"point": (0, 0, 0)}, "0 0 3"),
        ("folder", {"case": "to 0"}, "--case"),
    ],
)
@pytest.mark.extended
def test_what_is_refused(raft, tmp_path, target, options, named):
    with pytest.raises(FormatError, match=named):
        fowtio.convert(raft, tmp_path / target, **options)
    assert not list(tmp_path.iterdir())
