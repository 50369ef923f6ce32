"""Geometry and operating condition of changed decks against results of OpenFAST 5.0.0."""

import json
import re
import shutil
import subprocess
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.formats.deck.subdyn import read_subdyn
from fowtio.study.building.operating_points import assemble_study
from fowtio.study.study_file import LinearisationEntry, load
from tests.support.deck_variants import (
    MOTIONS,
    OFF_CENTRE,
    PERIOD,
    REFERENCES,
    STILL,
    TOWER,
    VARIANTS,
    change,
    write_deck,
)

pytestmark = pytest.mark.extended

STORED = json.loads(REFERENCES.read_text())
DEGREE = np.pi / 180
# By the start of a name: OpenFAST's unit in SI, and a negligible mean in that unit
UNITS = {
    ("PtfmRoll", "PtfmPitch", "PtfmYaw", "BldPitch"): (DEGREE, 0.03),
    ("Ptfm",): (1.0, 0.05),
    ("TTDsp", "NcIMU"): (1.0, 0.002),
    ("TwrBsF", "GenPwr"): (1e3, 3.0),
    ("TwrBsM",): (1e3, 200.0),
    ("RotSpeed",): (np.pi / 30, 0.0),
    ("T[",): (1.0, 0.0),
}


def unit(channel):
    return next(value for starts, value in UNITS.items() if channel.startswith(starts))


def solved(folder, variant):
    model = fowtio.build(write_deck(folder, **VARIANTS[variant]))
    return fowtio.analyse(model, model.source.load_cases)[0]


def assert_means(result, variant, channels, tolerance):
    means = dict(zip(result.solution.channels.names, result.solution.channels.mean, strict=True))
    assert {c: means.get(c, 0.0) / unit(c)[0] for c in channels} == {
        c: pytest.approx(STORED[variant][c][0], rel=tolerance, abs=unit(c)[1]) for c in channels
    }


@pytest.mark.parametrize("variant", ["off_centre", "nacelle_yaw", "locked"])
def test_regular_waves(tmp_path, variant):
    """The waves have an amplitude of 1 m. The tolerance is the project's target of 5 %."""
    result, channels = solved(tmp_path, variant), [*MOTIONS, *TOWER, "T[1]", "T[2]", "T[3]"]
    raos, omega = np.abs(result.solution.channels.to_wave[0].T), result.response.excitation.omega
    amplitude = {
        c: np.interp(2 * np.pi / PERIOD, omega, rao)
        for c, rao in zip(result.solution.channels.names, raos, strict=True)
    }
    found = {c: amplitude.get(c, 0.0) / unit(c)[0] for c in channels}
    assert found == pytest.approx({c: STORED[variant][c][1] for c in channels}, rel=0.05, abs=1e-4)
    # The runs of 100 s end before the transient of a free surge or sway has decayed.
    transient = {"nacelle_yaw": MOTIONS[:2], "locked": ["PtfmSway"]}.get(variant, [])
    assert_means(result, variant, [c for c in channels if c not in transient], 0.05)


@pytest.mark.parametrize(
    ("variant", "channel", "to_si"),
    [("turning_rotor", "PtfmYaw", DEGREE), ("coasting_rotor", "YawBrMxp", 1e3)],
)
def test_a_rotor_that_turns_in_calm_air(tmp_path, variant, channel, to_si):
    """Its gyroscopic moment yaws the floater in head seas. If free, it does not follow the roll."""
    result = solved(tmp_path, variant)
    rao = np.abs(
        result.solution.channels.to_wave[0].T[result.solution.channels.names.index(channel)]
    )
    found = np.interp(2 * np.pi / PERIOD, result.response.excitation.omega, rao)
    assert found / to_si == pytest.approx(STORED[variant][channel][1], rel=0.05)


@pytest.mark.parametrize(
    ("variant", "channels"),
    [
        ("wind_direction", [*MOTIONS, *TOWER, "GenPwr", "T[1]", "T[2]", "T[3]"]),
        ("efficiencies", ["GenPwr", "RotSpeed", "BldPitch1", "TwrBsFxt", "TwrBsMxt"]),
        ("held_pitch", ["GenPwr", "BldPitch1", "TwrBsFxt"]),  # RotSpeed has a warning
        ("fixed_speed", ["TwrBsFxt", "TwrBsMyt", "TwrBsMxt"]),
        ("feathered_turning", ["TwrBsFxt", "TwrBsMyt", "TwrBsMxt"]),
        ("parked", ["GenPwr", "RotSpeed", *TOWER]),
    ],
)
def test_steady_wind(tmp_path, variant, channels):
    assert_means(solved(tmp_path, variant), variant, channels, 0.05)


@pytest.mark.parametrize("count", [r"\g<0>", "NPropSets"])
def test_subdyn_mass(tmp_path, count):
    """M_G of `subdyn_driver SubDyn.dvr`, summed in single precision about another point."""
    text = REFERENCES.with_name("SubDyn.dat").read_text()
    (tmp_path / "SubDyn.dat").write_text(re.sub("NPropSets(Cyl|Rec)", count, text))
    body = read_subdyn(tmp_path / "SubDyn.dat").body
    assert body.mass == pytest.approx(5.753290e5, rel=1e-6)
    inertia = [2.021765e7, 4.594102e5, 1.255108e6, 1.683788e7, 5.910442e6, 1.345098e7]
    assert body.inertia[np.triu_indices(3)] == pytest.approx(inertia, abs=1e-5 * max(inertia))


@pytest.mark.skipif(not shutil.which("openfast"), reason="needs OpenFAST")
def test_linearisation_about_the_reference_point(tmp_path):
    """The turbine of a .lin file gives the periods and the offset of its structural data."""
    main = {"TMax": 0, "Linearize": True, "LinTimes": 0}
    path = write_deck(tmp_path, main=main, damped=True, ed=OFF_CENTRE, sea=STILL)
    (expected,) = assemble_study(load(path)).points
    start = expected.outputs.select([*MOTIONS, "TTDspFA"])
    change(
        tmp_path / "ElastoDyn.dat",
        {c: x / unit(c)[0] for c, x in zip(start.names, start.mean, strict=True)},
    )
    change(tmp_path / "HydroDyn.dat", {"RdtnMod": 0, "ExctnMod": 0})
    sea = tmp_path / "SeaState.dat"
    sea.write_text(sea.read_text().replace('"Wave1Elev"\n', ""))  # it is NaN in a run of 0 s
    subprocess.run(["openfast", path.name], cwd=tmp_path, check=True)
    for mass in ("auto", "deck"):
        entry = LinearisationEntry(
            wind_speed=0.0, files=(tmp_path / "oc4.1.lin",), deck=path, mass=mass
        )
        (found,) = assemble_study(replace(load(path), linearisations=(entry,))).points
        assert "oc4.1.lin" in found.turbine.source
        assert found.modes.frequency_infinite == pytest.approx(
            expected.modes.frequency_infinite, rel=0.01
        )
        assert found.mean_offset == pytest.approx(expected.mean_offset, abs=1e-3)
