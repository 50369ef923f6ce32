"""Controllers with a Bladed interface (ROSCO and others) beside an FMU.

References
----------
DNV, Bladed user manual, appendix A (the array avrSWAP). ROSCO (Abbas et al., Wind Energy Science 7,
2022) uses the same places.
"""

from __future__ import annotations

import ctypes
import os
import sys
import tempfile
from pathlib import Path

import numpy as np

from fowtio.atomic import copy_path
from fowtio.errors import ModelError

SIZE, TEXT = 2000, 1025  # of avrSWAP and of the messages
READS = {
    "Rotor.BladePitch": (4, 33, 34),
    "Generator.Torque": (23,),
    "Generator.Power": (14, 15),
    "Generator.Speed": (20,),
    "Rotor.Speed": (21,),
    "Wind.RelativeSpeed": (27,),
    "Nacelle.AccelerationFA": (53,),
    "Nacelle.AccelerationSS": (54,),
    "Rotor.Azimuth": (60,),
    "Platform.PitchAcceleration": (83,),
}  # places in avrSWAP, from 1, that hold each signal of the FMU
PITCH, TORQUE = 45, 47  # demanded collective blade pitch and generator torque


class Discon:
    """A controller library, called once a time step.

    Parameters
    ----------
    parameters : str or Path
        Input file of the controller, such as DISCON.IN.
    library : str or Path, optional
        By default that of the package rosco.

    Raises
    ------
    ModelError
        There is no library, or it is none of this interface.
    """

    def __init__(self, parameters: str | Path, library: str | Path | None = None):
        self.parameters = Path(parameters).absolute()
        if not self.parameters.is_file():
            raise ModelError(f"{parameters}: no such controller input file")
        self.path = Path(library) if library is not None else rosco_library()
        self._folder = tempfile.TemporaryDirectory()  # a controller's variables belong to its file
        try:
            ctypes.CDLL(str(self.path.absolute()))  # brings the libraries beside it
            copy = copy_path(self.path, Path(self._folder.name, self.path.name))
            self.function = ctypes.CDLL(str(copy)).DISCON
        except (OSError, AttributeError) as error:
            raise ModelError(
                f"{self.path}: no controller with a Bladed interface: {error}"
            ) from None
        # A relative name would let the controller write its logs into the working directory.
        self._log_root = os.fsencode(Path(self._folder.name, "fowtio")) + b"\0\0"
        self.swap = np.zeros(SIZE, dtype=np.float32)
        self.failed, self.message = ctypes.c_int(0), ctypes.create_string_buffer(TEXT)

    def __call__(self, time: float, step: float, signals: dict[str, float]) -> tuple[float, float]:
        """Return blade pitch [rad] and generator torque [N m] for the next step.

        Parameters
        ----------
        time, step : float
            [s]; at time 0 the controller starts anew.
        signals : dict of str to float
            Outputs of the FMU by name, of READS.
        """
        swap, file = self.swap, str(self.parameters).encode()
        if time == 0:
            swap[:] = 0
        for place, value in {
            1: float(time > 0),  # 0: first call
            2: time,
            3: step,
            49: TEXT,  # most characters of the message
            50: len(file),
            51: len(self._log_root),
            61: 3,  # blades
            62: SIZE,  # most values to log
            64: TEXT,  # most characters of the output name
        }.items():
            swap[place - 1] = value
        for name, value in signals.items():
            for place in READS[name]:
                swap[place - 1] = value
        self.function(
            swap.ctypes.data_as(ctypes.POINTER(ctypes.c_float)),
            ctypes.byref(self.failed),
            file,
            self._log_root,
            self.message,
        )
        if self.failed.value < 0:
            raise ModelError(f"{self.path.name}: {self.message.value.decode(errors='replace')}")
        return float(swap[PITCH - 1]), float(swap[TORQUE - 1])


def rosco_library() -> Path:
    """Return the library of the installed package rosco.

    Raises
    ------
    ModelError
        It is not installed.
    """
    name = {"win32": "libdiscon.dll", "darwin": "libdiscon.dylib"}.get(sys.platform, "libdiscon.so")
    for folder in sys.path:
        path = Path(folder or os.curdir) / "rosco" / "lib" / name
        if path.is_file():
            return path
    raise ModelError("ROSCO is not installed: pip install rosco, or name the controller's library")
