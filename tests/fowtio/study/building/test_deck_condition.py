"""The load case of a deck: its wind at the hub, and the state of the turbine."""

import shutil
import subprocess
from dataclasses import asdict, replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.load_case_points import assemble_model
from fowtio.formats.deck.deck import read_deck
from fowtio.openfast.turbsim import turbsim_input
from fowtio.results.checks import operating_point_alerts
from fowtio.study.deck_case import deck_load_case
from fowtio.study.from_deck import write_deck_study
from fowtio.study.study_file import load
from fowtio_model.values import differences
from tests.support.deck_variants import VARIANTS, change, each_blade, write_deck

HAWC = {"WindType": 5, "RefHt_Hawc": 66, "URef": 12, "dx": 11.25, "ny": 33, "nz": 33, "dz": 4}
HAWC |= {f"FileName_{c}": '"box.bin"' for c in "uvw"}
WINDS = {
    "steady": {"HWindSpeed": 8, "RefHt": 10, "PLexp": 0.14},
    "uniform": {"WindType": 2, "Filename_Uni": '"uniform.wnd"', "RefHt_Uni": 40},
    "turbsim": {"WindType": 3, "FileName_BTS": '"field.bts"'},
    "bladed": {"WindType": 4, "FileNameRoot": '"field"'},
    "hawc_power": HAWC | {"SFx": 2},
    "hawc_log": HAWC | {"WindProfile": 1, "ScaleMethod": 2, "SigmaFx": 1.5},
    "native": {"WindType": 7, "FileNameRoot": '"native.ipt"'},
}


def load_case(path):
    return deck_load_case(read_deck(path), lambda operation: True, waves=True)


def wind_deck(folder, name):
    (folder / "uniform.wnd").write_text("! comment\n0 9 15 0 0 0.2 0.1 1\n60 9 15 0 0 0.2 0.1 1\n")
    (folder / "native.ipt").write_text(
        "UBAR 10\nREFHT 80\nTI 0.1\nTI_V 0.08\nTI_W 0.05\nWDIR 0.2\n"
        'FLINC 0\nWINDF "field.wnd"\nWSHEAR 0.2\nXOFFSET 0\n'
    )
    np.repeat(np.sin(np.arange(64) * np.pi / 32), 33 * 33).astype("<f4").tofile(folder / "box.bin")
    return write_deck(
        folder, "operating.fst", {"TMax": 60}, wind=WINDS[name] | {"PropagationDir": 20}
    )


@pytest.mark.parametrize(
    ("name", "speed", "degrees"),
    [
        ("steady", 10.88, -20),
        ("uniform", 9 * (2.25**0.2 + 0.1 * 50 / 125.88) + 1, -35),
        ("hawc_power", 12 * (90 / 66) ** 0.2, -20),
    ],
)
def test_wind_at_the_hub(tmp_path, name, speed, degrees):
    case, alerts = load_case(wind_deck(tmp_path, name))
    assert case.wind_speed == pytest.approx(speed, abs=0.005)
    assert np.degrees([case.wind_heading, case.yaw_error]) == pytest.approx(degrees)
    assert not alerts


@pytest.mark.skipif(not shutil.which("openfast"), reason="needs OpenFAST")
@pytest.mark.parametrize("name", WINDS)
@pytest.mark.extended
@pytest.mark.ci_cases("bladed", "hawc_log", "native")
def test_wind_of_openfast(tmp_path, name):
    """OpenFAST interpolates in time, which removes up to 3 % of the standard deviation."""
    path = wind_deck(tmp_path, name)
    if name in ("turbsim", "bladed", "native"):
        case = fowtio.LoadCase(
            name="field", wind_speed=10, turbulence=0.1, sea=fowtio.SeaState(kind="still")
        )
        structure, field = read_deck(path).elastodyn.structure, tmp_path / "field.inp"
        field.write_text(
            turbsim_input(
                case,
                structure,
                intensity=0.1,
                shear=0.2,
                seed=1,
                period=60,
                step=0.1,
                clearance=10,
                grid_points=17,
            )
        )
        grid = {"NumGrid_Z": 5, "NumGrid_Y": 5, "HubHt": 80, "GridHeight": 40, "GridWidth": 30}
        inclined = {"HFlowAng": 10} if name != "native" else {"GridWidth": 40, "PLExp": 0}
        change(field, grid | {"WrBLFF": True, "WrADTWR": False, "ScaleIEC": 2} | inclined)
        subprocess.run(["turbsim", field.name], cwd=tmp_path, check=True)
    wind = read_deck(path).wind
    off = dict.fromkeys(("CompAero", "CompServo", "CompSeaSt", "CompHydro", "CompMooring"), 0)
    change(path, off | {"EDFile": '"ElastoDyn.dat"', "DT_Out": 0.05, "ConvTol": 1e-2})
    change(tmp_path / "ElastoDyn.dat", VARIANTS["held_pitch"]["ed"] | {"TipRad": 8})
    subprocess.run(["openfast", path.name], cwd=tmp_path, check=True)
    series = fowtio.read_timeseries(path.with_suffix(".outb"))
    along = (series.channel("Wind1VelX") + 1j * series.channel("Wind1VelY")) / np.exp(
        1j * wind.heading
    )
    assert wind.speed == pytest.approx(along.mean(), rel=0.003)
    assert wind.std == pytest.approx(along.real.std(), rel=0.03, abs=1e-3)


@pytest.mark.parametrize(
    ("text", "message"),
    [("0 8 0 0 0 0 0 0\n50 12 0 0 0 0 0 0", "8 to 12 m/s"), ("0 8 0", "8 or 9 numbers")],
)
def test_unsteady_or_unreadable_wind_is_reported(tmp_path, text, message):
    path = wind_deck(tmp_path, "uniform")
    (tmp_path / "uniform.wnd").write_text(text)
    assert message in load_case(path)[1][0].message


@pytest.mark.extended
def test_an_unreadable_wind_concerns_only_the_load_case_of_the_deck(tmp_path):
    path = wind_deck(tmp_path, "uniform")
    (tmp_path / "uniform.wnd").write_text("0 8 0")
    model = fowtio.build(path)
    for name, expected in (("deck", True), ("own", False)):
        points = assemble_model(model, [replace(model.cases[0], name=name)], fowtio.Settings())
        assert (
            "deck_condition" in [alert.code for alert in operating_point_alerts(points)]
        ) is expected


@pytest.mark.parametrize(
    ("ed", "servo", "expected"),
    [
        ({}, {"TimGenOf": 300}, {"state": "operating", "generating": True}),
        ({}, {"TimGenOf": 100}, {"state": "operating", "generating": False}),
        ({"GenDOF": False, "RotSpeed": 0}, {}, {"state": "parked"}),
        ({}, {"PCMode": 0} | each_blade("PitNeut", 90), {"state": "idling"}),
        ({}, each_blade("TPitManS", 20) | each_blade("BlPitchF", 90), {"state": "idling"}),
        (
            {},
            {"HSSBrMode": 1, "THSSBrDp": 0, "HSSBrTqF": 1e6},
            {"state": "parked", "azimuth": None},
        ),
        ({"YawDOF": True}, {"YawSpr": 9e9, "YawNeut": 90}, {"nacelle_yaw": np.pi / 2}),
        ({}, {"YawSpr": 9e9, "YawNeut": 90}, {"nacelle_yaw": 0}),
    ],
)
def test_switches(tmp_path, ed, servo, expected):
    condition = read_deck(write_deck(tmp_path, "operating.fst", ed=ed, servo=servo)).condition
    assert {name: getattr(condition, name) for name in expected} == expected


@pytest.mark.parametrize(
    "variant", ["nacelle_yaw", "wind_direction", "fixed_speed", "parked", "coasting_rotor"]
)
@pytest.mark.extended
def test_init_writes_the_load_case_of_the_deck(tmp_path, variant):
    """A study file has 15 digits."""
    path = write_deck(tmp_path, **VARIANTS[variant])
    (expected,) = fowtio.build(path).source.load_cases
    found = next(c for c in load(write_deck_study(path, tmp_path)[0]).cases if c.name == "deck")
    assert not differences(found.sea, expected.sea)
    for name in ("wind_speed", "turbulence", "wind_heading", "yaw_error"):
        assert getattr(found, name) == pytest.approx(getattr(expected, name), abs=1e-13)
    assert (found.parked is None) == (expected.parked is None)
    assert not found.parked or asdict(found.parked) == pytest.approx(asdict(expected.parked))


@pytest.mark.extended
def test_a_large_yaw_error_and_a_one_sided_tower_are_reported(tmp_path):
    path = write_deck(
        tmp_path, "operating.fst", ed={"TwSSDOF1": False}, wind={"PropagationDir": 30}
    )
    alerts = {a.code: a.message for a in fowtio.run_study(path).alerts if a.severity == "warning"}
    assert "yaw error is -30°" in alerts["inflow"]
    assert "PropagationDir" in alerts["tower_direction"]


def test_wind_estimate_with_a_held_pitch_is_reported(tmp_path):
    assert "PCMode" in load_case(write_deck(tmp_path, **VARIANTS["held_pitch"]))[1][0].message


def test_a_study_says_that_the_wind_of_its_deck_was_not_read(tmp_path):
    deck = write_deck(tmp_path, "operating.fst", wind={"WindType": 3, "FileName_BTS": '"no.bts"'})
    study, _ = write_deck_study(deck, tmp_path)
    assert next(case for case in load(study).cases if case.name == "deck").wind_speed == 0
    last_line = study.read_text("utf-8").splitlines()[-1]
    assert last_line.startswith("! Load case deck:")
    assert "no.bts" in last_line
