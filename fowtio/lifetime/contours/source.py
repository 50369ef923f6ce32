"""Where contours come from: a site file, or a metocean record and the distribution fitted to it."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

from fowtio.errors import FormatError, ModelError
from fowtio.formats.metocean.columns import measurement_height
from fowtio.formats.metocean.record import Metocean, read_metocean
from fowtio.lifetime.contours.record_fit import RecordFit, site_of_record
from fowtio.study.forms.form import shipped_files
from fowtio.study.site import SITE_FILE, Site, load_site
from model.environment.metocean.joint_distribution import HEIGHT, PERIOD, WIND

PAIRS = ((WIND, HEIGHT), (HEIGHT, PERIOD), (HEIGHT, "zero_crossing_period"))


def open_site(
    name: str | Path,
    *,
    hub_height: float | None = None,
    depth: float | None = None,
    wind_height: float | None = None,
    shear: float | None = None,
    wind: str = "exponentiated",
    method: str = "likelihood",
) -> tuple[Site, RecordFit | None]:
    """Read a site, or fit one to a metocean record.

    Parameters
    ----------
    name : str or Path
        Site file, name of a site that comes with fowtio, or metocean record.
    hub_height, depth, wind_height : float, optional
        [m]. They replace those of a site file; a record needs the first two.
    shear : float, optional
        Exponent of the wind profile.
    wind, method : str
        Distribution of the wind speed of a record, and method of the fit.

    Raises
    ------
    FormatError, CaseError, ModelError
        There is no such site, the file has errors, or the record cannot be fitted.
    """
    path = Path(name)
    given = {"hub_height": hub_height, "depth": depth, "wind_height": wind_height, "shear": shear}
    options: dict = {key: value for key, value in given.items() if value is not None}
    if path.suffix.lower() == SITE_FILE.suffix or (
        not path.is_file() and (str(name) in shipped_files(SITE_FILE.suffix) or not path.suffix)
    ):
        return replace(load_site(name), **options), None
    if not path.is_file():
        raise FormatError(
            path,
            expected="a site file, a metocean record or the name of a site",
            found=str(name),
            hint=f"Sites: {', '.join(shipped_files(SITE_FILE.suffix))}",
        )
    missing = [
        f"--{key.replace('_', '-')}" for key in ("hub_height", "depth") if key not in options
    ]
    if missing:
        raise ModelError(f"{path} is a metocean record; a site also needs {' and '.join(missing)}")
    record = read_metocean(path, wind_height=wind_height or options["hub_height"])
    if measured_at := measurement_height(record.column_name(WIND)):
        options.setdefault("wind_height", measured_at)
    return site_of_record(record, wind=wind, method=method, **options)


def pair_record(name: str | Path) -> tuple[Metocean, tuple[str, str]] | None:
    """Read a record that has two quantities but not the three of a site."""
    path = Path(name)
    if not path.is_file() or path.suffix.lower() == SITE_FILE.suffix:
        return None
    record = read_metocean(path)
    if {WIND, HEIGHT, PERIOD} <= set(record.values):
        return None
    pair = next((p for p in PAIRS if set(p) <= set(record.values)), None)
    return None if pair is None else (record, pair)
