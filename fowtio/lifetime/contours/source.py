"""Where contours come from: a site file, or a metocean record and the distribution fitted to it."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

from fowtio.errors import FormatError, ModelError
from fowtio.formats.metocean.record import Metocean, read_metocean
from fowtio.lifetime.contours.record_fit import RecordFit, measured_variables, site_of_record
from fowtio.lifetime.site import SITE_FILE, Site, load_site
from fowtio.study.load_case_table import Conditions
from fowtio.study.schemas.schema import shipped_files
from fowtio_model.environment.metocean.joint_distribution import HEIGHT, PERIOD, WIND

_ZERO_CROSSING = "zero_crossing_period"


def open_site(
    name: str | Path,
    *,
    hub_height: float | None = None,
    depth: float | None = None,
    wind_height: float | None = None,
    shear: float | None = None,
    weibull: tuple[float, float] | None = None,
    wind: str = "exponentiated",
    method: str = "likelihood",
) -> tuple[Site, RecordFit | None]:
    """Read a site, or fit one to a metocean record.

    Parameters
    ----------
    name : str or Path
        Site file, name of a site that comes with fowtio, or metocean record.
    hub_height, depth, wind_height : float, optional
        Hub height, water depth and height of the wind data [m]. They replace those of a site file;
        a record needs the first two.
    shear : float, optional
        Exponent of the wind profile.
    weibull : (float, float), optional
        Scale [m/s] and shape of the wind speed at the hub, for a record without wind.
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

    # A site file, or a name that stands for a bundled one.
    if path.suffix.lower() == SITE_FILE.suffix or (
        not path.is_file() and (str(name) in shipped_files(SITE_FILE.suffix) or not path.suffix)
    ):
        if weibull:
            raise ModelError(f"the site {name} has its own wind; remove --weibull")
        return replace(load_site(name), **options), None

    # Anything else must be a metocean record.
    if not path.is_file():
        raise FormatError(
            path,
            expected="a site file, a metocean record or the name of a site",
            found=str(name),
            hint=f"Sites: {', '.join(shipped_files(SITE_FILE.suffix))}",
        )
    height = wind_height or hub_height or Site.wind_height
    record = read_metocean(path, wind_height=height, needs_time=False)
    _require_waves(record)
    missing = [
        f"--{key.replace('_', '-')}" for key in ("hub_height", "depth") if key not in options
    ]
    if WIND not in record.values and weibull is None:
        missing.append("--weibull SCALE SHAPE of the wind at the hub, which the record lacks")
    if missing:
        raise ModelError(f"{path} is a metocean record; a site also needs {' and '.join(missing)}")
    if weibull and WIND in record.values:
        raise ModelError(f"{path} has its own wind; remove --weibull")
    if weibull and wind_height:
        raise ModelError("--weibull gives the wind at the hub; remove --wind-height")
    Conditions(weibull=weibull)  # refuses a scale or a shape that no site has
    return site_of_record(record, weibull=weibull, wind=wind, method=method, **options)


def pair_record(name: str | Path) -> tuple[Metocean, tuple[str, str]] | None:
    """Return a record and its quantities if it has only two of wind speed, Hs and period.

    The result is None for any other record, and for a site.
    """
    path = Path(name)
    if not path.is_file() or path.suffix.lower() == SITE_FILE.suffix:
        return None
    record = read_metocean(path, needs_time=False)
    _require_waves(record)
    names = measured_variables(record)
    if len(names) != 2:
        return None
    if _ZERO_CROSSING in record.values and PERIOD not in record.values:
        return record, (HEIGHT, _ZERO_CROSSING)
    return record, (names[0], names[1])


def _require_waves(record: Metocean) -> None:
    if HEIGHT not in record.values:
        headings = [*map(record.column_name, record.values), *record.report.unused]
        hint = "Contours and site files need waves: add a column Hs, and one of Tp or Tz"
        expected = "a column of the significant wave height"
        raise FormatError(record.source, None, expected, ", ".join(headings), hint)
