"""Labelled arrays of xarray as netCDF-4 files."""

from __future__ import annotations

import io
from collections.abc import Container, Hashable, Iterable
from itertools import chain, islice
from pathlib import Path
from typing import Any

from fowtio.atomic import atomic_file
from fowtio.formats.version import FORMAT_KEY, FORMAT_VERSION
from fowtio.lazy import h5py, xr

_ONLY_DIMENSION = "This is a netCDF dimension but not a netCDF variable.{:10}"


class _GuardedFile(io.FileIO):
    """A new file that hides failed writes from HDF5, which a full disk can crash.

    The first failure is raised when the `with` block ends.
    """

    def __init__(self, path: Path) -> None:
        super().__init__(path, "x+")
        self.failure: OSError | None = None

    def write(self, data: Any, /) -> int:
        """Write all of the data, or else note the failure."""
        rest = whole = memoryview(data).cast("B")
        try:
            while rest and self.failure is None:
                rest = rest[super().write(rest) :]
        except OSError as error:
            self.failure = error
        return len(whole)

    def readinto(self, buffer: Any, /) -> int:
        """Fill a buffer, with zeros for what was never written; HDF5 would use what it held."""
        whole = memoryview(buffer).cast("B")
        count = super().readinto(whole)
        whole[count:] = bytes(len(whole) - count)
        return len(whole)

    def truncate(self, size: int | None = None, /) -> int:
        """Set the size of the file, or else note the failure."""
        try:
            return super().truncate(size)
        except OSError as error:
            self.failure = self.failure or error
            return 0

    def __exit__(self, *exception: Any) -> None:
        super().__exit__(*exception)
        if self.failure is not None:
            raise self.failure


def write_dataset(
    path: str | Path, data: xr.Dataset, rows: Iterable[xr.Dataset] = (), **storage: Any
) -> Path:
    """Write numbers and texts as a netCDF-4 file with its format version, whole or not at all.

    Such a file is HDF5 with a dimension scale for each dimension (netCDF User's Guide, "File Format
    Specifications"). h5py writes it five times as fast as xarray's backends do.

    Parameters
    ----------
    rows : iterable of xarray.Dataset
        The values of variables that are too large for the memory, for one index of their first
        dimension after another. Of these variables, `data` gives only shape, type and attributes.
    storage
        Compression of the variables, as of `h5py.Group.create_dataset`.
    """
    with (
        atomic_file(path) as temporary,
        _GuardedFile(temporary) as stream,
        h5py.File(stream, "w", track_order=True) as file,
    ):
        rows = iter(rows)
        first = list(islice(rows, 1))
        _write_variables(file, data, [name for row in first for name in row], storage)
        for index, row in enumerate(chain(first, rows)):
            for name, item in row.variables.items():
                file[name][index] = item.values
    return Path(path)


def _write_variables(
    file: h5py.File, data: xr.Dataset, unfilled: Container[Hashable], storage: dict[str, Any]
) -> None:
    """Write a dataset into an empty file, without the values of the `unfilled` variables."""
    variables, attributes = xr.conventions.encode_dataset_coordinates(data)
    file.attrs.update({**attributes, FORMAT_KEY: FORMAT_VERSION})
    datasets = {}
    for name, item in variables.items():
        values = item.values
        if values.dtype.kind in "UO":
            values = values.astype(h5py.string_dtype())
        # A variable that has the name of a dimension without being its scale needs a prefix.
        is_homonym = name in data.dims and item.dims != (name,)
        key = f"_nc4_non_coord_{name}" if is_homonym else name
        if name in unfilled:
            dataset = file.create_dataset(key, values.shape, values.dtype, **storage)
        else:
            dataset = file.create_dataset(key, data=values, **storage)
        dataset.attrs.update(item.attrs)
        datasets[name] = dataset

    # The scale of a dimension is its coordinate, or else an empty placeholder.
    for name, size in data.sizes.items():
        if name in file:
            file[name].make_scale(name)
        else:
            file.create_dataset(name, (size,), "f4").make_scale(_ONLY_DIMENSION.format(size))

    for name, dataset in datasets.items():
        if not dataset.is_scale:
            for axis, dimension in zip(dataset.dims, data[name].dims, strict=True):
                axis.attach_scale(file[dimension])
