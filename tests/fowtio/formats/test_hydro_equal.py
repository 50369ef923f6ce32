"""One floater in six formats is one set of coefficients; and any of them is found by its
content.
"""

from dataclasses import replace

import numpy as np
import pytest

from fowtio.errors import FormatError
from fowtio.formats.hydro.capytaine import write_capytaine
from fowtio.formats.hydro.read import HYDRO_FORMATS, read_hydro
from fowtio.formats.hydro.wamit import read_wamit, write_wamit
from fowtio_model.hydro.coefficients import HydroCoefficients
from tests.support import ROOT
from tests.support.hydro_formats import TOLERANCE, written
from tests.support.hydro_samples import assert_equal, put, synthetic

OC4 = ROOT / "validation/oc4_deepcwind/input/hydro/oc4"


def oc4(gravity=9.81) -> HydroCoefficients:
    """Return the committed coefficients on nine of their frequencies, which four decimals hold."""
    h = read_wamit(OC4, density=1025.0, gravity=gravity, depth=200.0)
    some = np.linspace(0, len(h.omega) - 1, 9).astype(int)
    return replace(
        h,
        omega=np.round(h.omega[some], 4),
        added_mass=h.added_mass[some],
        radiation_damping=h.radiation_damping[some],
        excitation=h.excitation[:, some],
        volume=13917.0,
        centre_of_buoyancy=(0.0, 0.0, -13.125),
    )


def made_up(gravity=9.81) -> HydroCoefficients:
    return synthetic(gravity=gravity)


BODIES = {"synthetic": made_up, "oc4": oc4}


@pytest.mark.parametrize("kind", TOLERANCE)
@pytest.mark.parametrize("body", BODIES)
def test_one_body_in_every_format(tmp_path, body, kind):
    # OrcaFlex has its own; AQWA prints three decimals
    want = BODIES[body](9.80665 if kind == "orcaflex" else 9.81)
    path, options = written(kind, want, tmp_path)
    got = read_hydro(path, **options)
    tolerance = dict(TOLERANCE[kind])
    default = tolerance.pop("default")
    fields = [
        "omega",
        "heading",
        "added_mass",
        "radiation_damping",
        "excitation",
        "hydrostatic_stiffness",
    ]
    # Nemoh's files have no limits
    fields += [] if kind == "nemoh" else ["added_mass_zero", "added_mass_infinite"]
    assert_equal(got, want, default, fields, **tolerance)
    for name in ("density", "gravity", "depth"):
        assert getattr(got, name) == pytest.approx(getattr(want, name), rel=1e-12)


@pytest.mark.parametrize("kind", [k for k in TOLERANCE if k != "wamit"])
def test_content_tells_the_format_whatever_the_others_say(tmp_path, kind):
    path, _ = written(kind, synthetic(gravity=9.81), tmp_path)
    head = path.read_bytes()[:65536] if path.is_file() else b""
    assert sum(f.recognises(path, head) for f in HYDRO_FORMATS) == 1
    own = next(f for f in HYDRO_FORMATS if f.recognises(path, head))
    rows = dict(own.describe(own.read(path)))
    assert rows["frequencies"].startswith("5, 0.3 to 1.5 rad/s")


def test_options_that_a_format_does_not_know_are_refused(tmp_path):
    path, _ = written("ah1", synthetic(gravity=9.81), tmp_path)
    with pytest.raises(FormatError, match="no option density"):
        read_hydro(path, density=1000.0)


def test_files_that_are_none_of_these(tmp_path):
    with pytest.raises(FormatError, match="expected one of"):
        read_hydro(put(tmp_path / "a.txt", "hello\n"))
    with pytest.raises(FormatError, match="nor a WAMIT set"):
        read_hydro(tmp_path / "nothing")


@pytest.mark.parametrize("body", BODIES)
def test_wamit_and_capytaine_to_and_fro(tmp_path, body):
    """Writing what was read changes nothing more: the second generation equals the first."""
    first = BODIES[body]()
    write_wamit(first, tmp_path / "a")
    water = {"density": first.density, "gravity": first.gravity, "depth": first.depth}
    second = read_hydro(tmp_path / "a", **water)
    third = read_hydro(write_capytaine(second, tmp_path / "b.nc"))
    assert_equal(third, second, 0.0)  # double precision throughout
    write_wamit(third, tmp_path / "c")
    # seven digits of seven digits: the same but for ties of rounding in the derived period and the
    # modulus
    assert_equal(read_hydro(tmp_path / "c", **water), second, 1e-6)
