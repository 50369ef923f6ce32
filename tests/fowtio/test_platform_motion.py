"""The defects of a recorded motion are bridged and reported, or refused."""

import numpy as np
import pytest

from fowtio.errors import FormatError
from fowtio.events import PlatformMotion

TIME = np.arange(2400) / 20
OMEGA, AMPLITUDE = 2 * np.pi / np.array([7.0, 11.0, 27.0]), np.array([0.5, 1.0, 2.0])


def pitch(time, derivative=0):
    """Three sinusoids [deg], or their second derivative."""
    return (AMPLITUDE * (-(OMEGA**2)) ** (derivative // 2)) @ np.sin(OMEGA[:, None] * time + 1)


def motion(tmp_path, missing, cell="", heading="PtfmPitch (deg)"):
    """Return the motion of a record with `cell` in the missing rows, or without these rows."""
    rows = [
        f"{t:.2f},{cell if gone else f'{value:.5f}'},1"
        for t, value, gone in zip(TIME, pitch(TIME), missing, strict=True)
        if not (gone and cell is None)
    ]
    (tmp_path / "a.csv").write_text("\n".join([f"Time (s),{heading},PtfmSurge (m)", *rows]))
    return PlatformMotion(tmp_path / "a.csv")


def between(start, end):
    return (start <= TIME) & (end > TIME)


@pytest.mark.parametrize(
    ("missing", "cell"),
    [
        (between(41.5, 43.5), ""),
        (between(41.5, 43.5), None),
        (between(41.5, 43.5), "-9999"),
        (between(41.5, 43.5), "0"),
        (between(30, 30.05) | between(50, 51) | between(53, 53.5), "NaN"),
        (between(0, 1) | between(119.5, 121), ""),
        (np.arange(len(TIME)) % 5 > 0, ""),
    ],
    ids=["empty", "no rows", "code", "zeros", "several", "ends", "sampled more rarely"],
)
def test_a_short_gap_keeps_the_acceleration(tmp_path, missing, cell):
    """A straight line through the gap of 2 s gives ten times the true acceleration."""
    found = motion(tmp_path, missing, cell)
    acceleration = np.degrees(found.at(TIME, np.zeros(6))[2, 4])
    exact = pitch(TIME, 2)
    np.testing.assert_allclose(acceleration, exact, atol=0.1 * np.abs(exact).max())
    assert "bridged" in found.alerts[-1].message


@pytest.mark.parametrize("cell", ["", None, "0"])
@pytest.mark.parametrize("missing", [between(40, 50), TIME % 4 < 1.5])
def test_too_much_of_a_gap_is_refused(tmp_path, missing, cell):
    with pytest.raises(FormatError, match=r"gaps of at most 2 s.*The longest is from"):
        motion(tmp_path, missing, cell).at(TIME[:10], np.zeros(6))


@pytest.mark.parametrize("heading", ["pitch_deg", "PtfmPitch_deg", "Pitch [deg]"])
def test_a_sound_record_has_no_alert(tmp_path, heading):
    found = motion(tmp_path, between(0, 0), heading=heading)
    assert (found.dofs, found.alerts) == (["surge", "pitch"], ())


def test_a_misspelt_motion_among_many_channels_is_reported(tmp_path):
    names = ["surge_m", "PtfmPtich (deg)", "BldPitch1 (deg)", "NacYaw (deg)", "a", "b", "c"]
    rows = "".join(f"\n{k}" + ",1" * len(names) for k in range(3))
    (tmp_path / "a.csv").write_text(f"Time (s),{','.join(names)}{rows}")
    (alert,) = PlatformMotion(tmp_path / "a.csv").alerts
    assert "omits PtfmPtich, because" in alert.message
