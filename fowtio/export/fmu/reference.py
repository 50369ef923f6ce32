"""Reference result that an FMU brings with it: its default experiment in co-simulation.

Importers compare their own result with it. Names and contents of the files follow the FMI
Cross-Check.

References
----------
Modelica Association, FMI Cross-Check Rules 4.1, sections 9.1.4 and 10.
"""

from __future__ import annotations

import _ctypes
import csv
import ctypes
import io
import os
import sys
from collections.abc import Sequence
from ctypes import byref, c_bool, c_double, c_size_t, c_uint32, c_void_p
from pathlib import Path

import numpy as np

from fowtio.errors import ModelError
from fowtio.export.fmu.description import DEFAULT_STOP, MAX_SUBSTEP, Description
from fowtio.export.fmu.names import FROUDE_POWERS, NOMINAL

INTERVAL = 5.0  # s between the values in the file
COLUMNS = 8  # outputs in the file, those of the description that move first
DIGITS = 7
OPTIONS = f"""StartTime, 0.0
StopTime, {DEFAULT_STOP}
StepSize, {MAX_SUBSTEP}
RelTol, 0.001
SolverType, FixedStep
OutputIntervalLength, {INTERVAL}
"""


def reference_files(
    d: Description, version: str, library: Path, resources: Path
) -> dict[str, bytes]:
    """Return NAME_ref.csv, NAME_ref.opt and, with a driven input, NAME_in.csv of documentation/.

    An FMU without a sea inside is driven by a constant value of its first input.

    Parameters
    ----------
    library, resources : Path
        The binary for this computer, and the folder of the data file.
    """
    inputs = d.of_kind("input")[:1] if d.tables.sea is None else ()
    input_values = {d.reference(v.name): (v.start or 0.0) + _drive(d, v.unit) for v in inputs}
    outputs = d.of_kind("output")
    fmu = _Instance(library, resources, version, d.token)
    table = _simulate(fmu, input_values, [d.reference(v.name) for v in outputs])

    # The reference holds the first outputs that are not constant.
    moving = np.flatnonzero(np.ptp(table, axis=0) > 1e-9 * np.abs(table).max(axis=0, initial=0.0))
    names = [outputs[k].name for k in moving[:COLUMNS]]
    time = np.arange(len(table)) * INTERVAL
    files = {"ref.csv": _csv(names, time, table[:, moving[:COLUMNS]]), "ref.opt": OPTIONS.encode()}
    if inputs:
        drive = np.tile(list(input_values.values()), (2, 1))
        files["in.csv"] = _csv([inputs[0].name], [0.0, DEFAULT_STOP], drive)
    return {f"documentation/{d.identifier}_{name}": text for name, text in files.items()}


def _drive(d: Description, unit: str) -> float:
    """Size of the driving input. Under a full-scale force, the drag of a basin model diverges."""
    return NOMINAL.get(unit, 1.0) * d.notes.get("froude_factor", 1.0) ** FROUDE_POWERS.get(unit, 0)


def _csv(names: list[str], time: np.ndarray | list[float], values: np.ndarray) -> bytes:
    """Return a table with quoted names and bare numbers, as in the Cross-Check."""
    stream = io.StringIO()
    writer = csv.writer(stream, quoting=csv.QUOTE_NONNUMERIC, lineterminator="\n")
    writer.writerow(["time", *names])
    for row in np.column_stack([time, values]):
        writer.writerow(float(f"{value:.{DIGITS}g}") for value in row)
    return stream.getvalue().encode()


def _simulate(fmu: _Instance, inputs: dict[int, float], outputs: Sequence[int]) -> np.ndarray:
    """Run the default experiment, and return the values (times, outputs) every `INTERVAL`.

    The constant `inputs` and the `outputs` are identified by their value references. The time
    step is `MAX_SUBSTEP` [s].
    """
    rows = []
    try:
        fmu.initialise(inputs)
        for k in range(round(DEFAULT_STOP / MAX_SUBSTEP) + 1):
            if k % round(INTERVAL / MAX_SUBSTEP) == 0:
                rows.append(fmu.get(outputs))
            fmu.step(k * MAX_SUBSTEP)
        return np.array(rows)
    finally:
        fmu.free()


class _Instance:
    """An instance for co-simulation, without FMPy: the export needs the standard library only."""

    def __init__(self, library: Path, resources: Path, version: str, token: str) -> None:
        self.library = ctypes.CDLL(str(library.absolute()))
        self.is_fmi2 = version == "2.0"
        name = b"reference"
        key = token.encode()
        # All flags are off, and all callbacks are null pointers.
        off = c_bool(False)
        arguments: tuple[object, ...]
        if self.is_fmi2:
            make = "fmi2Instantiate"
            uri = resources.absolute().as_uri().encode()
            self.callbacks = (c_void_p * 5)()  # must live as long as the instance
            co_simulation = 1
            # The last two arguments are the flags visible and loggingOn.
            arguments = (name, co_simulation, key, uri, self.callbacks, 0, 0)
        else:
            make = "fmi3InstantiateCoSimulation"
            folder = os.fsencode(resources.absolute())
            # The flags are visible, loggingOn, eventModeUsed and earlyReturnAllowed. An empty list
            # of intermediate variables with its length follows, then the instance environment, and
            # the callbacks logMessage and intermediateUpdate.
            arguments = (name, key, folder, *[off] * 4, None, c_size_t(0), None, None, None)
        function = getattr(self.library, make)
        function.restype = c_void_p
        self.address = c_void_p(function(*arguments))

    def call(self, name: str, *arguments: object) -> None:
        """Call a function of the FMU; raise ModelError when it fails."""
        name = f"fmi{2 if self.is_fmi2 else 3}{name}"
        if getattr(self.library, name)(self.address, *arguments) != 0:
            raise ModelError(f"the FMU fails in its default experiment: {name}")

    def access(self, action: str, references: Sequence[int], values: ctypes.Array) -> None:
        """Set or get values by their references."""
        count, indices = c_size_t(len(references)), (c_uint32 * len(references))(*references)
        kind, more = ("Real", ()) if self.is_fmi2 else ("Float64", (count,))
        self.call(action + kind, indices, count, values, *more)

    def initialise(self, inputs: dict[int, float]) -> None:
        """Initialise at time zero with values of inputs."""
        zero, off = c_double(0), c_bool(False)
        # The arguments are toleranceDefined, tolerance, startTime, stopTimeDefined and stopTime.
        if self.is_fmi2:
            self.call("SetupExperiment", 0, zero, zero, 0, zero)
            self.call("EnterInitializationMode")
        else:
            self.call("EnterInitializationMode", off, zero, zero, off, zero)
        self.access("Set", list(inputs), (c_double * len(inputs))(*inputs.values()))
        self.call("ExitInitializationMode")

    def get(self, references: Sequence[int]) -> list[float]:
        """Return values by their references."""
        values = (c_double * len(references))()
        self.access("Get", references, values)
        return list(values)

    def step(self, time: float) -> None:
        """Advance the FMU by `MAX_SUBSTEP`."""
        flags, last = [byref(c_bool()) for _ in range(3)], byref(c_double())
        more = (1,) if self.is_fmi2 else (c_bool(True), *flags, last)
        self.call("DoStep", c_double(time), c_double(MAX_SUBSTEP), *more)

    def free(self) -> None:
        """Free the instance and unload the library."""
        free = getattr(self.library, f"fmi{2 if self.is_fmi2 else 3}FreeInstance")
        free.restype = None
        free(self.address)
        if sys.platform == "win32":
            _ctypes.FreeLibrary(self.library._handle)
        else:
            _ctypes.dlclose(self.library._handle)
