"""fowtio's controller against ROSCO's libraries, in every torque mode and with every estimator.

A rigid rotor on a fixed foundation meets gusts about mean wind speeds in each control region. It is
controlled by the library, by fowtio's model of the same input file, and by the installed ROSCO 2.10
with the file that fowtio converts for it. The table has the largest errors over the wind speeds.

Without arguments, only the installed ROSCO is compared. Each version takes about half a minute.

pip install --no-deps --python-version 3.12 --target rosco29 rosco==2.9.5
python -m validation.scripts.rosco_versions 2.9=rosco29/rosco/lib/libdiscon.so
"""

import itertools
import re
import shutil
import sys
import tempfile
from collections.abc import Iterator, Mapping
from dataclasses import replace
from pathlib import Path

import numpy as np

import fowtio
from fowtio.export.fmu.simulation.discon import BladedController, given_or_rosco, pad_parameters
from fowtio.formats.openfast.discon import read_discon
from fowtio_model.turbine.control.simulation import ControlledRotor, RotorStep

VALIDATION = Path(__file__).parents[1]
TURBINES = {  # deck, folder of its DISCON.IN, and mean wind speeds [m/s]
    "5 MW": ("oc4_deepcwind/input/operating.fst", "oc4_deepcwind/input", (7.5, 11.4, 16.0)),
    "15 MW": ("scorecard/semi_15mw/main.fst", "iea15mw/input", (4.0, 7.0, 10.5)),
}
STEP, DURATION, TRANSIENT = 0.05, 420.0, 180.0  # s
GUSTS = ((0.12, 60.0), (0.05, 24.0), (0.03, 8.0))  # share of the mean wind speed, and period [s]
TORQUE_MODES = {"2.8": (1, 2), "2.9": (1, 2, 3), "2.10": (1, 2, 3, 4)}  # as numbered since 2.9
SIGNALS = ("speed", "pitch", "torque")


def inputs_of(version: str, mode: int, constant_power: int, estimator: int) -> dict[str, object]:
    """Return the changes that make a bundled file one for a version; None removes an input."""
    values: dict[str, object] = {
        "VS_ControlMode": mode,
        "VS_ConstPower": constant_power,
        "WE_Mode": estimator,
        "WE_Gamma": 20.0,
        "Fl_Mode": 0,
    }
    if version != "2.10":
        values |= {"F_VSRefSpdCornerFreq": None, "VS_PwrFiltF": 0.314}
    if version == "2.8":
        values |= {"VS_ControlMode": 2 * (mode - 1) + constant_power, "VS_ConstPower": None}
        values |= {"VS_PwrFiltF": None, "F_NotchType": 0}
    return values


def write_file(turbine: str, values: Mapping[str, object], folder: Path) -> Path:
    """Write the DISCON.IN of a turbine with other values, beside its rotor table."""
    source = VALIDATION / TURBINES[turbine][1]
    shutil.copy(source / "rotor.txt", folder)
    text = (source / "DISCON.IN").read_text(encoding="utf-8")
    for name, value in values.items():
        text = re.sub(rf"(?m)^[^!\n]*! {name}\b.*\n", "", text)
        text += "" if value is None else f"{value}   ! {name}\n"
    path = folder / "DISCON.IN"
    path.write_text(text, encoding="utf-8")
    pad_parameters(path)
    return path


def rigid_rotor(turbine: str) -> ControlledRotor:
    """Return the rotor of a turbine, with a wake in equilibrium."""
    model = fowtio.build(VALIDATION / TURBINES[turbine][0])
    return replace(model.turbines[0].rotor(model), inflow=None, control_step=STEP)


def gusts(mean: float) -> np.ndarray:
    """Return the wind speed [m/s] at each time step."""
    time = np.arange(0.0, DURATION, STEP)
    return mean * (1 + sum(share * np.sin(2 * np.pi * time / period) for share, period in GUSTS))


def with_model(rotor: ControlledRotor, path: Path, wind: np.ndarray) -> np.ndarray:
    """Return the `SIGNALS` (times, 3) after the transient, with fowtio's controller of a file."""
    step = RotorStep(replace(rotor, controller=read_discon(path).controller), STEP)
    inputs = np.multiply.outer(wind, [[1.0], [0.0], [0.0]])
    _, outputs = step.integrate(step.start(wind[0]), inputs)
    return outputs[round(TRANSIENT / STEP) :, : len(SIGNALS), 0]


def with_library(rotor: ControlledRotor, path: Path, wind: np.ndarray, library: Path) -> np.ndarray:
    """Return the `SIGNALS` (times, 3) after the transient, with a library as the controller."""
    controller = BladedController(path, library)
    air, ratio = rotor.performance, rotor.gear_ratio
    speed, pitch, torque = map(float, rotor.approximate_state(wind[0]))
    signals = []
    for k, wind_speed in enumerate(wind):
        signals.append((speed, pitch, torque))
        coefficient = air.torque_spline.ev(speed * air.radius / wind_speed, pitch)
        driving = coefficient * air.pressure_area * air.radius * wind_speed**2
        speed += STEP * (driving - torque / rotor.gearbox_efficiency) / rotor.inertia
        measured = {
            "Rotor.BladePitch": pitch,
            "Rotor.Speed": speed,
            "Generator.Speed": speed * ratio,
            "Generator.Torque": torque / ratio,
            "Generator.Power": torque * speed * rotor.controller.torque.efficiency,
            "Wind.HubSpeed": wind_speed,
        }
        pitch, generator_torque = controller(k * STEP, STEP, measured)
        torque = generator_torque * ratio
    return np.array(signals)[round(TRANSIENT / STEP) :]


def errors(found: np.ndarray, reference: np.ndarray) -> np.ndarray:
    """Return the relative errors of the mean speed, and of σ of the `SIGNALS`.

    A signal that rests at a limit has no σ to speak of, so that one below 0.1° or 0.1 % counts as
    that much.
    """
    speed, _, torque = reference.mean(axis=0)
    size = np.maximum(reference.std(axis=0), [1e-3 * speed, np.radians(0.1), 1e-3 * torque])
    of_std = (found.std(axis=0) - reference.std(axis=0)) / size
    return np.append(found[:, 0].mean() / speed - 1, of_std)


def compare(version: str, library: Path, turbine: str) -> Iterator[str]:
    """Yield one line of the table for each torque mode and estimator."""
    rotor = rigid_rotor(turbine)
    installed = given_or_rosco(None).path
    for mode, estimator in itertools.product(TORQUE_MODES[version], range(3)):
        found: dict[str, list[np.ndarray]] = {"model": [], "converted": []}
        for constant_power, mean in itertools.product((0, 1), TURBINES[turbine][2]):
            if constant_power and mean < 10:  # it acts only near and above rated wind speed
                continue
            with tempfile.TemporaryDirectory() as folder:
                values = inputs_of(version, mode, constant_power, estimator)
                path, wind = write_file(turbine, values, Path(folder)), gusts(mean)
                reference = with_library(rotor, path, wind, library)
                found["model"].append(errors(with_model(rotor, path, wind), reference))
                if version != "2.10":
                    converted = with_library(rotor, path, wind, installed)
                    found["converted"].append(errors(converted, reference))
        cells = [f"{version:5} {turbine:6} {mode:4} {estimator:9}"]
        for by_wind in filter(None, found.values()):
            worst = [max(column, key=abs) for column in np.transpose(by_wind)]
            cells.append(" ".join(f"{100 * error:+7.1f}" for error in worst))
        yield " | ".join(cells)


def main(arguments: list[str]) -> None:
    """Print the table for libraries that are given as VERSION=PATH."""
    libraries = dict(argument.split("=", 1) for argument in arguments)
    libraries = libraries or {"2.10": str(given_or_rosco(None).path)}
    lines = [
        line
        for (version, library), turbine in itertools.product(libraries.items(), TURBINES)
        for line in compare(version, Path(library), turbine)
    ]
    # The libraries print at every start, so the table follows at the end.
    print("Errors [%] of the mean speed, and of σ of speed, pitch and torque")
    print("ROSCO rotor  mode estimator | fowtio's model                  | converted for 2.10")
    print("\n".join(lines))


if __name__ == "__main__":
    main(sys.argv[1:])
