"""One set of hydrodynamic coefficients, written in the format of each program."""

from pathlib import Path

from fowtio.formats.hydro.capytaine import write_capytaine
from fowtio.formats.hydro.wamit import write_wamit
from fowtio_model.hydro.coefficients import HydroCoefficients
from tests.support.hydro_samples import put
from tests.support.hydro_writers import ah1_text, lis_text, orcaflex_text, write_nemoh

CENTRE = (1.5, -2.5, -8.25)  # of gravity: exact in the digits of every format
MASS = 1.1e7
# what each format keeps of a number, relative to the largest: seven digits (WAMIT, Nemoh), five
# digits with phases to a hundredth of a degree, 0.9e-4 rad (AH1), three digits of forces, up to
# 5e-3 (LIS), double precision (netCDF, OrcaFlex); moving the point adds (force x arm) to the
# moments, which are of that size. WAMIT's damping and omega go through the period, the centres in
# Nemoh and AQWA have three decimals (exact here)
TOLERANCE = {
    "wamit": {"default": 1e-6},
    "capytaine": {"default": 0.0},
    "ah1": {"default": 1e-4, "excitation": 2e-4},
    "lis": {"default": 1e-4, "excitation": 8e-3},
    "nemoh": {"default": 2e-7},
    "orcaflex": {"default": 1e-13},
}


def written(kind: str, hydro: HydroCoefficients, folder: Path) -> tuple[Path, dict]:
    """Write the body in one format and return what read_hydro needs."""
    water = {"density": hydro.density, "gravity": hydro.gravity, "depth": hydro.depth}
    if kind == "wamit":
        write_wamit(hydro, folder / "body", length=2.0)
        return folder / "body", water | {"length": 2.0}
    if kind == "capytaine":
        return write_capytaine(hydro, folder / "body.nc"), {}
    if kind == "ah1":
        return put(folder / "body.AH1", ah1_text(hydro, CENTRE)), {}
    if kind == "lis":
        return put(folder / "body.LIS", lis_text(hydro, CENTRE)), {}
    if kind == "nemoh":
        return write_nemoh(
            folder, hydro, point=(0.5, 0.25, -3.0), centre=CENTRE, wave_point=(4.0, -1.0)
        ), {}
    path = folder / "body.yml"
    path.write_text(
        orcaflex_text(hydro, point=(0.5, 0.25, -3.0), mass=MASS, centre=CENTRE), encoding="utf-8"
    )
    return path, {}
