"""Co-simulation of one FMU of either FMI version, through FMPy."""

from __future__ import annotations

import json
import shutil
import tempfile
import threading
import zipfile
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from ctypes import c_double, c_uint32
from difflib import get_close_matches
from itertools import pairwise
from pathlib import Path
from types import ModuleType
from typing import Any, Self

import numpy as np

from fowtio.errors import FormatError, ModelError, install_hint
from fowtio.export.fmu.blade_pitch import OFFSET_NAMES
from fowtio.export.fmu.runtime.binary import this_platform
from fowtio.export.fmu.simulation.discon import BladedController, signal_sources
from fowtio.formats.openfast.native import NativeLibrary
from fowtio.formats.version import check_metadata
from fowtio.progress import log

CONTROLLED = ("Rotor.BladePitch", "Generator.Torque")
INTERPOLATION = "Settings.InputInterpolation"
_LONGEST_STEP = 600.0  # s
_FmpyInstance = Any  # FMPy's FMU2Slave or FMU3Slave, which have no type annotations
_LOADING = threading.Lock()  # FMPy changes the working directory while it loads a binary


def need_fmpy() -> ModuleType:
    """Import the package fmpy.

    Raises
    ------
    ModelError
        It is not installed.
    """
    try:
        import fmpy
    except ModuleNotFoundError:
        raise ModelError(
            f"simulating and checking an FMU needs FMPy: {install_hint('fmu')}"
        ) from None
    return fmpy


def _metadata(path: Path) -> dict[str, Any]:
    """Return the metadata of an FMU of fowtio; raise FormatError for an unknown format version."""
    with zipfile.ZipFile(path) as archive:
        file = zipfile.Path(archive, "resources/fowtio.json")
        metadata = json.loads(file.read_text(encoding="utf-8")) if file.is_file() else {}
    check_metadata(path, metadata)
    return metadata


class Runner:
    """An unpacked FMU, used as a context manager.

    Each message of the FMU is logged once as a warning, unless it is `silent`.

    Attributes
    ----------
    metadata : dict
        What fowtio wrote into the FMU beside its description; empty for other FMUs.

    Raises
    ------
    FormatError
        The file is no FMU, or has the format of a later release of fowtio.
    """

    def __init__(self, path: str | Path, *, silent: bool = False) -> None:
        fmpy = need_fmpy()
        self._silent = silent
        self._logged: set[str] = set()
        self._idle: list[tuple[_FmpyInstance, list[str]]] = []  # instances, each with its log
        self.path = Path(path)
        if not self.path.exists():
            raise FormatError(path, hint="The file does not exist; check its name and folder")
        try:
            self.description = fmpy.read_model_description(str(path))
            self.metadata = _metadata(self.path)
            self.folder = fmpy.extract(str(path))
        except FormatError:
            raise
        except Exception as error:
            if isinstance(error, OSError) and error.errno and self.path.is_file():  # no space
                raise OSError(error.errno, error.strerror, tempfile.gettempdir()) from None
            raise FormatError(path, expected="an FMU of FMI 2.0 or 3.0", found=str(error)) from None
        self.variables = {v.name: v for v in self.description.modelVariables}

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exception: object) -> None:
        while self._idle:
            instance, _ = self._idle.pop()
            instance.freeInstance()
        shutil.rmtree(self.folder, ignore_errors=True)

    @property
    def library(self) -> NativeLibrary:
        """The binary for this computer, as a path that leads through the FMU archive."""
        fmpy, model = need_fmpy(), self.description
        platform = fmpy.platform_tuple if model.fmiVersion.startswith("3") else fmpy.platform
        name = (model.coSimulation or model.modelExchange).modelIdentifier
        file = self.path / "binaries" / platform / f"{name}{fmpy.sharedLibraryExtension}"
        return NativeLibrary(file, "inside the FMU that you named")

    @property
    def notes(self) -> dict:
        """Notes on the model behind an FMU of fowtio."""
        return self.metadata.get("notes", {})

    def largest(self, name: str) -> float:
        """Return the upper limit of a variable."""
        return float(self.variables[name].max or np.inf)

    @property
    def version(self) -> str:
        """FMI version, "2.0" or "3.0"."""
        return self.description.fmiVersion

    def names(self, causality: str) -> list[str]:
        """Return the names of the variables of one causality."""
        return [v.name for v in self.description.modelVariables if v.causality == causality]

    @property
    def commanded(self) -> list[str]:
        """The inputs that an external controller sets."""
        return [*CONTROLLED, *(name for name in OFFSET_NAMES if name in self.variables)]

    def varies(self, name: str) -> bool:
        """Whether a variable is not constant."""
        return self.variables[name].variability != "constant"

    def constant(self, name: str) -> float:
        """Return the start value of a variable, or 0 when there is none of that name."""
        return float(self.variables[name].start) if name in self.variables else 0.0

    def run(
        self,
        steps: int,
        step: float,
        inputs: Mapping[str, np.ndarray | float],
        outputs: Sequence[str],
        start: Mapping[str, float] | None = None,
        controller: BladedController | None = None,
        *,
        settling: float = 0.0,
        first: int = 0,
    ) -> np.ndarray:
        """Simulate from the initial state of the FMU.

        Parameters
        ----------
        step : float
            Communication step size [s].
        inputs : mapping of str to (steps + 1,) array or float
            Time series of each input, interpolated linearly if the FMU supports that.
        outputs : sequence of str
            Names of the variables to record.
        start : mapping of str to float, optional
            Values of the FMU's parameters, by name.
        controller : BladedController, optional
            Gives blade pitch and generator torque at every step.
        settling : float
            Time [s] for which the FMU runs with the first inputs before these steps begin.
        first : int
            The first instant that is recorded.

        Returns
        -------
        (steps + 1 - first, outputs) array

        Raises
        ------
        FormatError
            The FMU has no variable of one of the names.
        """
        start = dict(start or {})
        driven = (*inputs, *(CONTROLLED if controller else ()))
        for name in (*driven, *outputs, *start):
            if name not in self.variables:
                similar = get_close_matches(name, self.variables, cutoff=0.8)
                hint = f"Did you mean {' or '.join(similar)}? " if similar else ""
                hint += "documentation/index.html inside the FMU lists its variables"
                raise FormatError(self.path, expected=f"a variable named {name}", hint=hint)
        with self._instance() as instance:
            table = np.zeros((steps + 1, len(inputs)))
            for k, values in enumerate(inputs.values()):
                table[:, k] = values
            if INTERPOLATION in self.variables:
                start[INTERPOLATION] = 1
            self._begin_initialisation(instance, start)
            set_inputs = self._access(instance, inputs, "Set")
            set_inputs(table[0])
            instance.exitInitializationMode()

            # No input changes and nothing is recorded while it settles, so the steps are long.
            times = np.linspace(0.0, settling, 1 + int(np.ceil(settling / _LONGEST_STEP))).tolist()
            for begin, end in pairwise(times):
                instance.doStep(currentCommunicationPoint=begin, communicationStepSize=end - begin)
            record = self._march(
                instance, settling, step, table, set_inputs, outputs, controller, first
            )
            instance.terminate()
            return record

    def matrices(
        self,
        inputs: Sequence[str],
        outputs: Sequence[str],
        start: Mapping[str, float] | None = None,
    ) -> tuple[np.ndarray, np.ndarray, np.ndarray, np.ndarray]:
        """Return the FMU's matrices A, B, C, D at its start, from its directional derivatives.

        `inputs` and `outputs` name the variables of u and y. `start` has values of parameters.
        """
        rates = [v for v in self.description.modelVariables if v.derivative is not None]
        # In FMI, the attribute `derivative` of a rate refers to its state.
        known = [v.derivative for v in rates] + [self.variables[n] for n in inputs]
        unknown = [v.valueReference for v in rates + [self.variables[n] for n in outputs]]
        with self._instance() as instance:
            self._begin_initialisation(instance, start or {})
            columns = [
                instance.getDirectionalDerivative(unknown, [v.valueReference], [1.0]) for v in known
            ]
        jacobian = np.array(columns).T  # [[A, B], [C, D]]
        n = len(rates)
        return jacobian[:n, :n], jacobian[:n, n:], jacobian[n:, :n], jacobian[n:, n:]

    @contextmanager
    def _instance(self) -> Iterator[_FmpyInstance]:
        """Yield an instance for co-simulation; its failures are a ModelError with its messages."""
        from fmpy.fmi1 import FMICallException

        with _LOADING:
            is_reused = bool(self._idle)
            instance, messages = self._idle.pop() if is_reused else self._new_instance()
        with ExitStack() as after_failure:
            after_failure.callback(instance.freeInstance)
            try:
                if is_reused:
                    instance.reset()
                yield instance
            except FMICallException as error:
                raise ModelError(f"{self.path}: {error} {''.join(messages[-1:])}") from None
            after_failure.pop_all()

        for message in messages:
            if message not in self._logged:
                self._logged.add(message)
                log.warning(f"{self.path.name}: {message}")
        messages.clear()
        # A new instance reads and verifies the whole model, which takes longer than most trials.
        self._idle.append((instance, messages))

    def _new_instance(self) -> tuple[_FmpyInstance, list[str]]:
        """Return an instance for co-simulation, and the list that receives its messages."""
        if not Path(self.folder, self.library.path.relative_to(self.path)).is_file():
            raise ModelError(
                f"{self.path} has no binary for this computer; export it with"
                f" fowtio fmu --platform {this_platform() or 'all'}"
            )
        messages: list[str] = []

        def record(*arguments: Any) -> None:  # the text is the last argument in FMI 2 and 3
            messages.append(arguments[-1].decode(errors="replace"))

        try:
            return self._instantiated(record), messages
        except Exception as error:  # FMPy has no narrower class
            raise ModelError(f"{self.path}: {' '.join(messages) or error}") from None

    def _instantiated(self, logger: Callable[..., None]) -> _FmpyInstance:
        """Return an instance for co-simulation that passes its messages to `logger`.

        For FMI 2, FMPy's `instantiate_fmu` is avoided, because it installs the logger for all FMUs
        of the process. Once this instance and its logger were freed, a message of another FMU would
        call freed memory.
        """
        from fmpy import fmi2
        from fmpy.simulation import instantiate_fmu

        model = self.description
        if self.version != "2.0":
            return instantiate_fmu(
                self.folder, model, "CoSimulation", debug_logging=not self._silent, logger=logger
            )
        callbacks = fmi2.fmi2CallbackFunctions.from_buffer_copy(fmi2.defaultCallbacks)
        callbacks.logger = fmi2.fmi2CallbackLoggerTYPE(logger)
        instance = fmi2.FMU2Slave(
            guid=model.guid,
            unzipDirectory=self.folder,
            modelIdentifier=model.coSimulation.modelIdentifier,
        )
        instance.instantiate(callbacks=callbacks, loggingOn=not self._silent)
        return instance

    def _begin_initialisation(self, instance: _FmpyInstance, start: Mapping[str, float]) -> None:
        """Enter the initialisation mode at time zero, and set the parameters in `start`."""
        if self.version == "2.0":
            instance.setupExperiment(startTime=0.0)
            instance.enterInitializationMode()
            set_integer, set_real = instance.setInteger, instance.setReal
        else:
            instance.enterInitializationMode(startTime=0.0)
            set_integer, set_real = instance.setInt32, instance.setFloat64
        for name, value in start.items():
            self._set_parameter(name, value, set_integer, set_real)

    def _march(
        self,
        instance: _FmpyInstance,
        begin: float,
        step: float,
        table: np.ndarray,
        set_inputs: Callable[[np.ndarray], None],
        outputs: Sequence[str],
        control: BladedController | None,
        first: int,
    ) -> np.ndarray:
        """Step from a time [s] through the rows of a table of inputs, and return the outputs.

        The other arguments are as in `run`. At each step, an external controller `control` reads
        its signals and sets the inputs that are `commanded`.
        """
        # An FMU that interpolates its inputs needs their values at the end of each step.
        rows = table[1:] if INTERPOLATION in self.variables else table[:-1]
        get_outputs = self._access(instance, outputs, "Get")
        record = np.empty((len(table) - first, len(outputs)))
        get_outputs(record[0])
        if control is not None:
            sources = signal_sources(self.variables)
            signals, demand = np.empty(len(sources)), np.empty(len(self.commanded))
            sense = self._access(instance, sources.values(), "Get")
            command = self._access(instance, self.commanded, "Set")
        for k, row in enumerate(rows):
            time = begin + k * step
            if control is not None:
                sense(signals)
                demand[:] = control(time, step, dict(zip(sources, signals.tolist(), strict=True)))
                command(demand)
            set_inputs(row)
            instance.doStep(currentCommunicationPoint=time, communicationStepSize=step)
            if k + 1 >= first:
                get_outputs(record[k + 1 - first])
        return record

    def _set_parameter(
        self,
        name: str,
        value: float,
        set_integer: Callable[[list[int], list[int]], None],
        set_real: Callable[[list[int], list[float]], None],
    ) -> None:
        """Set a parameter; raise ModelError with its limits when the FMU refuses the value."""
        from fmpy.fmi1 import FMICallException

        variable = self.variables[name]
        try:
            if variable.type not in ("Integer", "Int32"):
                set_real([variable.valueReference], [float(value)])
            elif abs(value) < 2**31:
                set_integer([variable.valueReference], [int(value)])
            else:
                raise OverflowError
        except FMICallException, OverflowError:
            kind = "whole number" if variable.variability == "discrete" else "number"
            limits = f"from {variable.min or '-inf'} to {variable.max or 'inf'}"
            unit = f" {variable.unit}" if variable.unit not in (None, "1") else ""
            reason = f"expected a {kind} {limits}{unit}"
            if variable.causality not in ("input", "parameter"):
                reason = "it is an output or a state, which cannot be set"
            raise ModelError(f"{self.path}: {name} cannot be {value:g}; {reason}") from None

    def _access(
        self, instance: _FmpyInstance, names: Collection[str], action: str
    ) -> Callable[[np.ndarray], None]:
        """Return a fast function that exchanges the values of named variables with an array.

        With the `action` "Set", it writes the array into the FMU; with "Get", it fills the array.
        """
        count = len(names)
        references = (c_uint32 * count)(*(self.variables[n].valueReference for n in names))
        is_fmi2 = self.version == "2.0"
        function = getattr(instance, f"fmi2{action}Real" if is_fmi2 else f"fmi3{action}Float64")
        size = () if is_fmi2 else (count,)  # FMI 3 also takes the number of values

        # Copying through one buffer is several times faster than taking a pointer to each row.
        buffer = (c_double * count)()
        values = np.ctypeslib.as_array(buffer)
        arguments = instance.component, references, count, buffer, *size

        def put(row: np.ndarray) -> None:
            if count:
                values[:] = row
                function(*arguments)

        def get(row: np.ndarray) -> None:
            if count:
                function(*arguments)
                row[:] = values

        return put if action == "Set" else get
