"""HDF5 files of other programs, which are recognised only to say how to export them."""

from __future__ import annotations

from pathlib import Path

from fowtio.errors import FormatError
from fowtio.lazy import h5py

_EXPORTS = {
    "HAWC2": "Set data_format to hawc_binary and name the .sel file, or save the channels as CSV"
    " with DTU's Wind Energy Toolbox (wetb.gtsdf.load)",
    "BEMIO": "Name the output of WAMIT, AQWA, Nemoh or Capytaine from which it was made",
    "SIMA": "Export the time series as CSV or text columns, in SIMA's post-processor or with QATS",
}


def refuse_foreign_hdf5(path: Path, head: bytes) -> None:
    """Raise FormatError for an HDF5 file of HAWC2, BEMIO or SIMA; `head` is its beginning."""
    if head.startswith(b"\x89HDF") and (program := _program(path)):
        found = f"an HDF5 file of {program}"
        raise FormatError(path, None, "a format that fowtio reads", found, _EXPORTS[program])


def _program(path: Path) -> str | None:

    def of_signal(name: str, item: h5py.HLObject) -> str | None:
        # SIMA stores the time axis of each signal as its attributes.
        return "SIMA" if "start" in item.attrs and "delta" in item.attrs else None

    try:
        with h5py.File(path) as file:
            if "block0000" in file or "no_blocks" in file.attrs:
                return "HAWC2"
            if "simulation_parameters" in file or "bem_data" in file:
                return "BEMIO"
            return file.visititems(of_signal)
    except OSError, RuntimeError, KeyError, ValueError:  # its reader reports a damaged file
        return None
