"""fowtio's own results file (results.nc): labelled arrays."""

from __future__ import annotations

import json
from collections.abc import Iterable
from pathlib import Path
from typing import Any

import numpy as np
from numpy.typing import ArrayLike

from fowtio.errors import FormatError
from fowtio.formats.bounded import load_dataset
from fowtio.formats.format import Format, span
from fowtio.formats.netcdf import write_dataset
from fowtio.lazy import h5py, xr

COMPLEX = "Re{X e^(+i omega t)}"
RECORD = {"tree": "record_tree", "numbers": "record_numbers"}  # the arrays of `fowtio.packing`


def variable(dims: str, values: ArrayLike, long_name: str = "", units: str = "") -> xr.Variable:
    """Return numbers or texts with their description; blanks separate the names of dimensions."""
    convention = COMPLEX if np.iscomplexobj(values) else ""
    texts = {"long_name": long_name, "units": units, "convention": convention}
    attributes = {key: text for key, text in texts.items() if text}
    # Without the fast path, xarray imports Dask to find out that the array is not one of Dask's.
    return xr.Variable(dims.split(), np.asarray(values), attributes, fastpath=True)


def write_netcdf(path: str | Path, data: xr.Dataset, rows: Iterable[xr.Dataset] = ()) -> None:
    """Write results as a netCDF-4 file; see `write_dataset` for the `rows`."""
    write_dataset(path, without_complex(data), map(without_complex, rows))


def read_results(path: str | Path, *, with_record: bool = False) -> xr.Dataset:
    """Return the results of a study as labelled arrays, on request with the variables `RECORD`.

    Returns
    -------
    xarray.Dataset
        Complex variables, which the file holds as `<name>_real` and `<name>_imag`, are complex.

    Raises
    ------
    FormatError
        The file is not netCDF, has the format of a later release, or lacks the coordinates case,
        channel and frequency.
    """
    path = Path(path)
    data = load_dataset(path)
    if not {"case", "channel", "frequency"} <= set(data.coords):
        raise FormatError(
            path,
            expected="results of fowtio with load cases, channels and frequencies",
            found=", ".join(map(str, data.coords)),
            hint="If fowtio 0.4 or earlier wrote the file, run its study again",
        )
    if "alerts" not in data.attrs:
        data.attrs["alerts"] = json.dumps(_alerts_of_notes(data.attrs.get("notes", "")))
    return _with_complex(data if with_record else data.drop_vars(RECORD.values(), errors="ignore"))


def _alerts_of_notes(notes: str) -> list[dict[str, Any]]:
    """Return the alerts of a file from before version 1.0, which has them only as lines of text."""
    lines = (line.partition(": ") for line in notes.splitlines())
    return [
        {"severity": rank, "code": "", "message": text, "states": []} for rank, _, text in lines
    ]


def without_complex(data: xr.Dataset) -> xr.Dataset:
    """Split complex variables into `<name>_real` and `<name>_imag`; netCDF has no complex type."""
    complex_variables = {
        name: item.variable for name, item in data.items() if item.dtype.kind == "c"
    }
    parts = {}
    for name, item in complex_variables.items():
        for part, values in (("real", item.values.real), ("imaginary", item.values.imag)):
            text = f"{item.attrs.get('long_name', '')}, {part} part"
            attributes = item.attrs | {"long_name": text}
            suffix = part[:4]  # "real" or "imag"
            parts[f"{name}_{suffix}"] = xr.Variable(item.dims, values, attributes, fastpath=True)
    return data.drop_vars(complex_variables).assign(parts)


def _with_complex(data: xr.Dataset) -> xr.Dataset:
    """Return results with every pair of real and imaginary part as one variable."""
    for name in [str(n).removesuffix("_real") for n in data.data_vars if str(n).endswith("_real")]:
        real, imag = data[f"{name}_real"], data[f"{name}_imag"]
        text = str(real.attrs.get("long_name", "")).removesuffix(", real part")
        whole = (real + 1j * imag).assign_attrs({**real.attrs, "long_name": text})
        data = data.drop_vars([f"{name}_real", f"{name}_imag"]).assign({name: whole})
    return data


def _recognises(path: Path, head: bytes) -> bool:
    """Return whether a file is HDF5, was written by fowtio, and has channels."""
    if not head.startswith(b"\x89HDF"):
        return False
    try:
        with h5py.File(path) as file:
            source = file.attrs.get("source", b"")
            return (
                str(source.decode() if isinstance(source, bytes) else source).startswith("fowtio ")
                and "channel" in file
            )
    except OSError, RuntimeError, KeyError, UnicodeDecodeError:
        return False


def _describe(data: xr.Dataset) -> list[tuple[str, str]]:
    return [
        ("title", str(data.attrs.get("title", "none"))),
        ("written by", str(data.attrs.get("source", "not said"))),
        ("load cases", ", ".join(map(str, data["case"].values))),
        (
            "channels",
            f"{data.sizes['channel']}: {', '.join(map(str, data['channel'].values[:12]))}",
        ),
        ("frequencies", f"{data.sizes['frequency']}, {span(np.unique(data['frequency']), 'Hz')}"),
        (
            "variables",
            f"{len(data.data_vars)}: {', '.join(map(str, list(data.data_vars)[:12]))}, ...",
        ),
        (
            "convention",
            "SI, radians, Re{X e^{+i omega t}}, crest at the origin, one-sided spectra per Hz",
        ),
    ]


RESULTS = Format(
    name="fowtio results (.nc)", recognises=_recognises, read=read_results, describe=_describe
)
