"""Controllers with a Bladed interface (ROSCO and others) beside an FMU.

References
----------
DNV, Bladed user manual, appendix A (the array avrSWAP). ROSCO (Abbas et al., Wind Energy Science 7,
2022) uses the same positions.
"""

from __future__ import annotations

import ctypes
import locale
import math
import os
import sys
import sysconfig
import tempfile
from collections.abc import Callable, Collection
from pathlib import Path

import numpy as np

from fowtio.atomic import copy_path, write_file
from fowtio.errors import ModelError
from fowtio.export.fmu.blade_pitch import MOMENT_NAMES, OFFSET_NAMES
from fowtio.formats.openfast.discon import external_controllers, write_parameters
from fowtio.formats.openfast.native import NativeLibrary, require_permission
from fowtio.progress import log
from fowtio_model.conventions import PLATFORM_DOFS

SIZE, TEXT = 2000, 1025  # of avrSWAP and of the messages
_PLATFORM = [
    f"Platform.{dof.capitalize()}{rate}"
    for rate in ("", "Velocity", "Acceleration")
    for dof in PLATFORM_DOFS
]
READS = {
    "Rotor.BladePitch": (4, 33, 34),
    "Generator.Power": (15,),
    "Generator.Speed": (20,),
    "Rotor.Speed": (21,),
    "Generator.Torque": (23,),
    "Nacelle.YawError": (24,),
    "Wind.HubSpeed": (27,),
    "Nacelle.Heading": (37,),
    "Tower.TopAccelerationX": (53,),
    "Tower.TopAccelerationY": (54,),
    "Rotor.Azimuth": (60,),
    "Nacelle.RollAcceleration": (82,),
    "Nacelle.PitchAcceleration": (83,),
    "Nacelle.YawAcceleration": (84,),
    "Drivetrain.ShaftTorque": (109,),
    **{name: (record,) for record, name in enumerate(_PLATFORM, start=1001)},
}  # indices in avrSWAP, from 1, that hold each signal of the FMU, as in OpenFAST's ServoDyn
_SHAFT_POWER, _HUB_WIND = 14, 27
_SHAFT = "Drivetrain.ShaftTorque", "Rotor.Speed"
_POINT_WIND = "Wind.PointSpeed"
# FMUs of fowtio 1.1.0 and earlier have only these similar signals.
_SUBSTITUTES = {
    "Tower.TopAccelerationX": "Nacelle.AccelerationFA",
    "Tower.TopAccelerationY": "Nacelle.AccelerationSS",
    "Nacelle.PitchAcceleration": "Platform.PitchAcceleration",
}
_COLLECTIVE = "The FMU has only the collective pitch; export it with --inputs individual_pitch."
_PADDED_LINES = 300  # more than an input file of ROSCO has
PITCH, TORQUE = 45, 47  # demanded collective blade pitch and generator torque
# The entries of the three blades, as indices from 0
_PITCHES = np.array(READS["Rotor.BladePitch"]) - 1
_OUT_OF_PLANE, _IN_PLANE, _PITCH_DEMANDS = slice(29, 32), slice(68, 71), slice(41, 44)


class BladedController:
    """A controller library, called once a time step.

    Parameters
    ----------
    parameters : str or Path
        Input file of the controller, such as DISCON.IN.
    library : str or Path, optional
        By default that of the package rosco.
    allowed : bool
        Whether ROSCO may load an external controller that the input file names.
    announce : callable
        Receives every library before it is loaded.

    Raises
    ------
    ModelError
        The library is missing or has another interface, or an external controller is not allowed.
    """

    def __init__(
        self,
        parameters: str | Path,
        library: str | Path | None = None,
        *,
        allowed: bool = False,
        announce: Callable[[NativeLibrary], None] = lambda library: None,
    ) -> None:
        """Load the `library`, by default ROSCO, for the controller input file `parameters`.

        That file may name a further library for ROSCO to load, which must be `allowed`. `announce`
        is called with each library before it is loaded.
        """
        self.parameters = Path(parameters).absolute()
        if not self.parameters.is_file():
            raise ModelError(f"{parameters}: no such controller input file")
        chosen = given_or_rosco(library)
        self.path = chosen.path
        # A controller's variables belong to its file, so each instance loads a copy. Windows cannot
        # delete a loaded library, and the copy stays in the temporary folder there.
        self._folder = tempfile.TemporaryDirectory(ignore_cleanup_errors=True)
        if is_current_rosco(self.path):
            self.parameters = write_parameters(self.parameters, Path(self._folder.name))
            pad_parameters(self.parameters)

        external = external_controllers(self.parameters)
        require_permission(external, allowed)
        for loaded in (chosen, *external):
            announce(loaded)
        try:
            # Loading the original also loads the libraries beside it, which the copy needs.
            ctypes.CDLL(str(self.path.absolute()))
            copy = copy_path(self.path, Path(self._folder.name, self.path.name))
            self.function = ctypes.CDLL(str(copy)).DISCON
        except (OSError, AttributeError) as error:
            raise ModelError(
                f"{self.path}: no controller with a Bladed interface: {error}"
            ) from None

        # A relative name would let the controller write its logs into the working directory. ROSCO
        # cuts the name at its suffix; without one, all its logs would have the same name.
        self._log_root = _native_path(Path(self._folder.name, "fowtio.SrvD")) + b"\0\0"
        # These are the arguments avrSWAP, aviFAIL and avcMSG of the Bladed interface.
        self.swap = np.zeros(SIZE, dtype=np.float32)
        self.failed, self.message = ctypes.c_int(0), ctypes.create_string_buffer(TEXT)
        self._has_warned = False

    def __call__(self, time: float, step: float, signals: dict[str, float]) -> tuple[float, ...]:
        """Call DISCON, and return its demands of blade pitch [rad] and generator torque [N m].

        At `time` 0 the controller starts anew; `step` is the time step [s]. `signals` holds outputs
        of the FMU by name, and `READS` their positions in avrSWAP, which count from 1. If they
        include the blades' pitch offsets and root moments, the demanded offsets follow the torque.
        """
        swap = self.swap
        file = _native_path(self.parameters)
        is_individual = OFFSET_NAMES[0] in signals
        if time == 0:
            swap[:] = 0
            swap[_PITCH_DEMANDS] = np.nan  # shows whether the controller ever sets them
        header = {
            1: float(time > 0),  # 0: first call
            2: time,
            3: step,
            28: float(is_individual),  # the kind of pitch control
            49: TEXT,  # most characters of the message
            50: len(file),
            51: len(self._log_root),
            61: 3,  # blades
            62: SIZE,  # most values to log
            64: TEXT,  # most characters of the output name
        }
        for index, value in header.items():
            swap[index - 1] = value
        for name, value in signals.items():
            for index in READS.get(name, ()):
                swap[index - 1] = value
        swap[_SHAFT_POWER - 1] = math.prod(signals.get(name, 0.0) for name in _SHAFT)
        if signals.get(_POINT_WIND):
            swap[_HUB_WIND - 1] = signals[_POINT_WIND]
        if is_individual:
            self._pass_blades(signals)
        self.function(
            swap.ctypes.data_as(ctypes.POINTER(ctypes.c_float)),
            ctypes.byref(self.failed),
            file,
            self._log_root,
            self.message,
        )
        if self.failed.value < 0:
            message = self.message.value.decode(errors="replace").strip()
            if "Ptch_Cntrl" in message:  # ROSCO asks for record 28 by its name in ServoDyn
                message = f"{self.parameters.name} has individual pitch control. {_COLLECTIVE}"
            raise ModelError(f"{self.path.name}: {message}")
        collective, torque = float(swap[PITCH - 1]), float(swap[TORQUE - 1])
        offsets = np.nan_to_num(swap[_PITCH_DEMANDS].astype(float) - collective)
        if is_individual:
            # The collective pitch is the mean of the blades, whatever the controller calls so.
            return collective + offsets.mean(), torque, *(offsets - offsets.mean())
        if np.ptp(offsets) > 0 and not self._has_warned:
            log.warning(f"The pitch demands of the single blades are ignored. {_COLLECTIVE}")
            self._has_warned = True
        return collective, torque

    def _pass_blades(self, signals: dict[str, float]) -> None:
        """Write the pitch of each blade, and its root moments in the axes that do not pitch."""
        pitch = signals["Rotor.BladePitch"] + np.array([signals[name] for name in OFFSET_NAMES])
        edge, flap = np.reshape([signals[name] for name in MOMENT_NAMES], (-1, 2)).T
        self.swap[_PITCHES] = pitch
        self.swap[_OUT_OF_PLANE] = flap * np.cos(pitch) - edge * np.sin(pitch)
        self.swap[_IN_PLANE] = flap * np.sin(pitch) + edge * np.cos(pitch)


def signal_sources(variables: Collection[str]) -> dict[str, str]:
    """Return the signals that a controller receives, each with the variable of an FMU behind it."""
    wanted = (*READS, _POINT_WIND, *OFFSET_NAMES, *MOMENT_NAMES)
    sources = {name: name for name in wanted if name in variables}
    substitutes = {name: other for name, other in _SUBSTITUTES.items() if other in variables}
    if substitutes.keys() - sources.keys():
        log.warning(
            "A feedback that shakes the tower can look stable, because this FMU gives the"
            " controller the platform's rotation instead of the nacelle's. Export it again."
        )
    return substitutes | sources


def pad_parameters(path: Path) -> None:
    """Fill an input file of ROSCO with blank lines to a fixed length.

    ROSCO reserves one line more than it reads, and lets what that memory holds override an input
    (ReadControlParameterFileSub). It can be a line of a longer file that the process read before.
    """
    text = path.read_text(encoding="utf-8")
    write_file(path, text + "\n" * (_PADDED_LINES - text.count("\n")))


def _native_path(path: Path) -> bytes:
    """Return a path as C and Fortran open it: on Windows in the code page, not in UTF-8."""
    if sys.platform != "win32":
        return os.fsencode(path)
    try:
        return str(path).encode(locale.getencoding())
    except UnicodeEncodeError:
        raise ModelError(
            f"{path}: a controller cannot open a path with letters outside the code page"
            f" {locale.getencoding()}. Use another folder; TEMP sets the temporary one."
        ) from None


def given_or_rosco(library: str | Path | None) -> NativeLibrary:
    """Return the library that the user named, by default that of the installed package rosco.

    Raises
    ------
    ModelError
        The file does not exist, or no file was named and ROSCO is not installed.
    """
    if library is not None:
        if not Path(library).is_file():
            raise ModelError(f"{library}: no controller with a Bladed interface: no such file")
        return NativeLibrary(Path(library).resolve(), "given with --library")
    path = installed_rosco()
    if path is None:
        raise ModelError(
            "ROSCO is not installed: run pip install --no-deps --python-version 3.13 --target"
            f' "{sysconfig.get_path("platlib")}" rosco==2.10.6, or name the controller\'s library'
            " with --library"
        )
    return NativeLibrary(path, "installed package rosco")


def installed_rosco() -> Path | None:
    """Return the library of the package rosco; the working folder may be a deck and is left out."""
    name = {"win32": "libdiscon.dll", "darwin": "libdiscon.dylib"}.get(sys.platform, "libdiscon.so")
    folders = [folder for entry in sys.path if (folder := Path(entry).resolve()) != Path.cwd()]
    paths = (folder / "rosco" / "lib" / name for folder in folders)
    return next((path.resolve() for path in paths if path.is_file()), None)


def is_current_rosco(library: Path) -> bool:
    """Tell, without loading it, whether a library reads an input that ROSCO 2.10 introduced."""
    return b"F_VSRefSpdCornerFreq" in library.read_bytes()
