"""TurbSim wind fields: what is packed comes back; hub and rotor averages of fields known in closed
form.
"""

import numpy as np
import pytest

from fowtio.errors import FormatError
from fowtio.formats.openfast.turbsim import hub_wind, read_turbsim
from tests.support.openfast_samples import bts_bytes
from validation.tools.third_party import SHARED

RNG = np.random.default_rng(3)


def read(tmp_path, content):
    path = tmp_path / "a.bts"
    path.write_bytes(content)
    return read_turbsim(path)


def linear(steps=20, ny=7, nz=9, slope=0.05):
    """A field that grows linearly with height and side, and with time."""
    y = (np.arange(ny) - (ny - 1) / 2) * 10
    z = 60 + np.arange(nz) * 10
    t = np.arange(steps) * 0.1
    u = 12 + slope * (z[None, :, None] - 90) + 0.02 * y[None, None, :] + t[:, None, None]
    return np.stack([u, 0 * u + 1, 0.5 * u], axis=-1)


@pytest.mark.parametrize("tower", [0, 3])
@pytest.mark.parametrize("ident", [7, 8])
def test_what_is_packed_comes_back(tmp_path, tower, ident):
    velocity = RNG.normal(size=(15, 4, 5, 3)) * [2, 1, 0.5] + [12, 0, 0]
    field = read(tmp_path, bts_bytes(velocity, tower=tower, ident=ident))
    # half a step of 65534 over the range, plus single precision (2^-23 of the value through slope
    # and offset)
    step = np.ptp(velocity, axis=(0, 1, 2)) / 65534
    assert np.all(np.abs(field.velocity - velocity) <= 0.51 * step + 2e-6 * np.abs(velocity).max())
    np.testing.assert_allclose(field.y, [-20, -10, 0, 10, 20])
    np.testing.assert_allclose(field.z, [60, 70, 80, 90])
    # the step is stored in single precision
    np.testing.assert_allclose(np.diff(field.time), 0.1, rtol=1e-6)
    assert field.periodic == (ident == 8)
    assert (field.mean_speed, field.hub_height) == (12, 90)
    assert field.description == "made by the tests"


@pytest.mark.parametrize(("ny", "dz"), [(7, 10.0), (6, 10.0), (7, 8.0)])
def test_wind_at_the_hub_of_a_linear_field(tmp_path, ny, dz):
    """The hub lies on a grid point, between two sides, or between two heights."""
    y, z, t = (np.arange(ny) - (ny - 1) / 2) * 10, 60 + np.arange(9) * dz, np.arange(20) * 0.1
    u = 12 + 0.05 * (z[:, None] - 90) + 0.02 * y + t[:, None, None]
    field = read(tmp_path, bts_bytes(np.stack([u, 0 * u, 0 * u], axis=-1), dz=dz))
    # linear interpolation is exact, so only the packing remains (a step is 5 m/s / 65534)
    np.testing.assert_allclose(hub_wind(field)[:, 0], 12 + t, atol=1e-4)


def test_a_field_of_three_hours(tmp_path):
    velocity = linear(steps=1, ny=1, nz=2) + np.sin(np.arange(108_000) / 100)[:, None, None, None]
    field = read(tmp_path, bts_bytes(velocity))
    assert field.time[-1] == pytest.approx(10_799.9)
    np.testing.assert_allclose(field.velocity[-5:], velocity[-5:], atol=1e-4)


def test_files_cut_short_or_damaged_are_refused(tmp_path):
    content = bts_bytes(linear(steps=4))
    for length in [*range(0, 80, 3), *range(80, len(content), 101), len(content) - 1]:
        with pytest.raises(FormatError):
            read(tmp_path, content[:length])
    for at in range(18):  # each byte of identifier and counts
        bad = bytearray(content)
        bad[at] ^= 0x15
        with pytest.raises(FormatError):
            read(tmp_path, bytes(bad))


@pytest.mark.reference("formats")
def test_real_file_has_the_statistics_of_its_summary():
    field = read_turbsim(SHARED / "formats/turbsim" / "TurbSim.bts")
    hub = hub_wind(field)
    # TurbSim.sum: mean 11.40, 0, 0 and sigma 1.404, 1.333, 1.008 m/s of the 476 steps before 472
    # were written
    np.testing.assert_allclose(hub.mean(axis=0), [11.40, 0, 0], atol=0.03)
    np.testing.assert_allclose(hub.std(axis=0), [1.404, 1.333, 1.008], rtol=0.02)
