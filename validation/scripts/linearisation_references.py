"""Make the OpenFAST references in validation/linearisations; its README describes them.

Usage: linearisation_references.py WORK_FOLDER [semi_5mw semi_15mw semi_22mw periodic]

Runs whose input has not changed are not repeated.
"""

import sys
from dataclasses import dataclass
from pathlib import Path

import numpy as np
import xarray as xr
from scipy.spatial.transform import Rotation

from fowtio.formats.openfast.edit import moved, set_channels, set_matrix
from fowtio.formats.openfast.input import read_input
from fowtio.formats.openfast.linearisation import read_linearisation
from fowtio.formats.series.read import read_timeseries
from fowtio.openfast.input_files import MAIN, MOTIONS
from fowtio.openfast.linearisation.inputs import (
    AERO,
    ED,
    HYDRO,
    INFLOW,
    NEGLIGIBLE,
    NEVER,
    SERVO,
    RunInput,
    set_clamped,
    set_springs,
)
from fowtio.openfast.runs import find_program, run_program
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.turbine.linearisation.mbc import (
    blade_matrices,
    coordinate_labels,
    multi_blade,
    state_pairs,
)

VALIDATION = Path(__file__).parents[1]
SCHEDULES = {  # wind speed [m/s], rotor speed [rpm], blade pitch [deg]
    "semi_5mw": ((6, 7.9, 0), (10, 11.4, 0), (16, 12.1, 12), (24, 12.1, 22)),
    "semi_15mw": ((6, 5.0, 1), (10, 7.1, 1), (16, 7.56, 13), (24, 7.56, 22)),
    "semi_22mw": ((6, 3.7, 1), (10, 6.1, 3), (16, 7.06, 13), (24, 7.06, 22)),
}
ATTITUDES = {"upright": (0.0, 0.0, 0.0), "heeled": (0.14, 2.0, 5.0)}  # shear, roll, pitch [deg]
SUPPORTS = {  # N/m and N m/rad, for platform modes at about 0.4 rad/s
    "semi_5mw": (2e6, 2e9),
    "semi_15mw": (3e6, 6e9),
    "semi_22mw": (4e6, 12e9),
}
SUPPORT_TIME_CONSTANT = 1.0  # s, damping over stiffness: 20 % of critical
AZIMUTHS = 2  # 60 deg apart; three equal blades repeat every 120 deg, so this equals six
# With RhoInf 0, these steps [s] damp the initial vibrations but hardly change 1P.
MAX_STEPS = {"semi_5mw": 0.045, "semi_15mw": 0.08, "semi_22mw": 0.08}
LOCKED_TIME, FREE_TIME = 20.0, 40.0  # s, before the preload and before the linearisation
HARMONICS = 12
STEPS_PER_REVOLUTION, REVOLUTIONS, USED_REVOLUTIONS = 640, 14, 6  # of the periodic reference
RPM = np.pi / 30
TOWER_BASE = tuple(f"TwrBs{kind}{axis}t" for kind in "FM" for axis in "xyz")
COORDINATES = {  # ElastoDyn's channels of the degrees of freedom
    **dict(zip(PLATFORM_DOFS, ("Q_Sg", "Q_Sw", "Q_Hv", "Q_R", "Q_P", "Q_Y"), strict=True)),
    **{f"tower_{mode}": f"Q_T{mode.upper()}" for mode in ("fa1", "ss1", "fa2", "ss2")},
    **{"nacelle_yaw": "Q_Yaw", "drivetrain": "Q_DrTr"},
}
BLADE_MODES = {"flap1": "Q_B#F1", "edge1": "Q_B#E1", "flap2": "Q_B#F2"}
BLADE_CHANNELS = BLADE_MODES | {k: f"{k}#" for k in ("RootMxb", "RootMyb", "OoPDefl", "IPDefl")}
CHANNELS = {
    ED: (
        *TOWER_BASE,
        *(f"YawBrM{axis}p" for axis in "xyz"),
        *(f"NcIMUTA{axis}s" for axis in "xyz"),
        *("TTDspFA", "TTDspSS", "RotSpeed", "RotTorq", "Azimuth"),
        *COORDINATES.values(),
        *(name.replace("#", b) for name in BLADE_CHANNELS.values() for b in "123"),
    ),
    AERO: tuple(f"RtAero{kind}{axis}h" for kind in "FM" for axis in "xyz"),
    HYDRO: tuple(f"Hydro{kind}{axis}i" for kind in "FM" for axis in "xyz"),
    INFLOW: ("Wind1VelX",),
    SERVO: (),
}
INPUTS = {  # parts of their descriptions in a .lin file
    "wind_speed": "IfW Extended input: horizontal wind speed",
    "shear": "IfW Extended input: vertical power-law shear",
    "blade_pitch": "ED Extended input: collective blade-pitch",
    "generator_torque": "ED Generator torque",
    "yaw_moment": "ED Yaw moment",
}
TO_SI = {"kN": 1e3, "kN-m": 1e3, "rpm": RPM, "deg": np.pi / 180}
NOT_STORED = ("Time", "Conv", "NumUJac", "Azimuth", "Wind1VelX", "Wave1Elev", "Q_")


@dataclass(frozen=True)
class Condition:
    """An operating point, in m/s, rpm and degrees."""

    name: str
    wind_speed: float
    rotor_speed: float
    blade_pitch: float
    shear: float = 0.0
    roll: float = 0.0
    pitch: float = 0.0

    @property
    def period(self) -> float:
        """Of the rotor [s]; a nominal value at standstill."""
        return 60 / self.rotor_speed if self.rotor_speed else 10.0


def conditions(deck: str) -> list[Condition]:
    """Return the parked and the operating conditions, upright and then heeled."""
    return [
        Condition(f"{name}_{f'{wind:02}' if wind else 'parked'}", wind, speed, pitch, *attitude)
        for name, attitude in ATTITUDES.items()
        for wind, speed, pitch in ((0, 0, 90), *SCHEDULES[deck])
    ]


def locked_turbine(deck: str, case: Condition, folder: Path) -> RunInput:
    """Return the input of the turbine at fixed speed and pitch, on a locked platform."""
    folder.mkdir(parents=True, exist_ok=True)
    main = read_input(VALIDATION / "scorecard" / deck / MAIN)
    run = RunInput(folder, {MAIN: "\n".join([*main.lines, ""])}, {})
    for file in (ED, SERVO, AERO, INFLOW) if case.wind_speed else (ED, SERVO):
        name = f"{Path(file).stem}File"
        source = read_input(main.file(name))
        text = moved("\n".join([*source.lines, ""]), source.path.parent, folder)
        run.texts[file] = set_channels(text, CHANNELS[file])
        run.set(MAIN, {name: f'"{file}"'})
    set_clamped(run)
    if not case.wind_speed:
        run.set(MAIN, {"CompAero": 0, "CompInflow": 0})
    run.set(MAIN, {"DT_Out": '"DEFAULT"', "OutFileFmt": 1, "SumPrint": False})
    run.set(ED, {"GenDOF": False, "RotSpeed": case.rotor_speed, "NBlGages": 0, "SumPrint": False})
    run.set(ED, {"PtfmRoll": case.roll, "PtfmPitch": case.pitch})
    run.set(ED, {f"BlPitch({b})": case.blade_pitch for b in (1, 2, 3)})
    run.set(SERVO, {f"PitNeut({b})": case.blade_pitch for b in (1, 2, 3)})
    run.set(SERVO, {"PCMode": 0, "VSContrl": 1, "VS_RtGnSp": NEGLIGIBLE, "VS_SlPc": 10})
    run.set(SERVO, {"VS_RtTq": NEGLIGIBLE, "VS_Rgn2K": 0, "TimGenOn": NEVER})
    height = reference_height(run)
    wind = {"WindType": 1, "HWindSpeed": case.wind_speed, "PLexp": case.shear}
    run.set(INFLOW, wind | {"RefHt": height, "WindVziList": height})
    return run


def reference_height(run: RunInput) -> float:
    """Return the height of the undisplaced rotor apex [m]."""
    number = run[ED].number
    rise = number("OverHang") * np.sin(np.radians(number("ShftTilt")))
    return round(number("TowerHt") + number("Twr2Shft") + rise, 3)


def simulate(run: RunInput) -> dict[str, np.ndarray]:
    """Run OpenFAST and return its channels in SI units."""
    stamp, texts = run.folder / "completed.txt", "".join(run.texts.values())
    if not stamp.exists() or stamp.read_text() != texts:
        for file in [stamp, *run.folder.glob("*.lin")]:
            file.unlink(missing_ok=True)
        run.save()
        if error := run_program(find_program(None), MAIN, run.folder):
            raise SystemExit(error)
        stamp.write_text(texts)
    series = read_timeseries((run.folder / MAIN).with_suffix(".out"))
    columns = zip(series.names, series.units, series.data.T, strict=True)
    record = {"Time": series.time} | {n: v * TO_SI.get(u.strip("()"), 1.0) for n, u, v in columns}
    return record | fixed_frame(record)


def fixed_frame(record: dict[str, np.ndarray]) -> dict[str, np.ndarray]:
    """Return the multi-blade coordinates of the blade channels."""
    inverse = np.linalg.inv(blade_matrices(record["Azimuth"], 3)[0])
    channels = {}
    for name, pattern in BLADE_CHANNELS.items():
        values = np.einsum("tcb,bt->ct", inverse, [record[pattern.replace("#", b)] for b in "123"])
        channels |= {f"{name}_{c}": v for c, v in zip(coordinate_labels(3), values, strict=True)}
    return channels


def final_means(record: dict[str, np.ndarray], duration: float) -> dict[str, float]:
    """Return the means over the final `duration`; a Hann window suppresses free vibrations."""
    phase = np.minimum((record["Time"][-1] - record["Time"]) / duration, 1.0)
    weights = np.sin(np.pi * phase) ** 2
    return {name: float(np.average(values, weights=weights)) for name, values in record.items()}


def whole_passages(case: Condition, duration: float) -> float:
    """Round a duration [s] to whole blade passages."""
    return case.period / 3 * round(3 * duration / case.period)


def support_load(run: RunInput, case: Condition, mean: dict[str, float]) -> np.ndarray:
    """Return the load (6,) at the origin that balances tower base and platform weight [N, N m]."""
    number = run[ED].number
    rotation = Rotation.from_euler("xyz", [case.roll, case.pitch, 0], degrees=True)
    force, moment = rotation.apply(np.reshape([mean[name] for name in TOWER_BASE], (2, 3)))
    weight = np.array([0, 0, -number("PtfmMass") * run[MAIN].number("Gravity")])
    base = rotation.apply([0, 0, number("TowerBsHt")])
    centre = rotation.apply([number(f"PtfmCM{axis}t") for axis in "xyz"])
    return -np.r_[force + weight, moment + np.cross(base, force) + np.cross(centre, weight)]


def steady_turbine(deck: str, case: Condition, folder: Path) -> RunInput:
    """Return `locked_turbine` with steady aerodynamics and without the tower in AeroDyn."""
    run = locked_turbine(deck, case, folder)
    run.set(AERO, {"TwrPotent": 0, "TwrShadow": 0, "TwrAero": False, "UA_Mod": 0, "DBEMT_Mod": 0})
    steps = 6 * np.ceil(case.period / 6 / MAX_STEPS[deck])
    run.set(MAIN, {"DT": case.period / steps, "RhoInf": 0})
    return run


def linearise(deck: str, case: Condition, folder: Path) -> xr.Dataset:
    """Find preload and torque on a locked platform, then linearise with the platform on springs."""
    run = steady_turbine(deck, case, folder / "locked")
    run.set(MAIN, {"TMax": LOCKED_TIME})
    locked = final_means(simulate(run), whole_passages(case, 0.6 * LOCKED_TIME))
    stiffness = np.repeat(SUPPORTS[deck], 3)
    damping = SUPPORT_TIME_CONSTANT * stiffness
    position = np.radians([0, 0, 0, case.roll, case.pitch, 0])
    preload = support_load(run, case, locked) + stiffness * position
    torque = locked["RotTorq"] / run[ED].number("GBRatio") if case.rotor_speed else 0.0

    run = steady_turbine(deck, case, folder / "free")
    names = ["PtfmMass", *(f"PtfmCM{a}t" for a in "xyz"), *(f"Ptfm{a}Iner" for a in "RPY")]
    platform = {name: run[ED].text(name) for name in names}
    matrices = {"mass": np.eye(6), "stiffness": np.diag(stiffness), "damping": np.diag(damping)}
    set_springs(run, ConstantMatrices("springs", PLATFORM_DOFS, **matrices))
    run.set(ED, platform)  # set_springs replaced them
    text = set_matrix(run.texts[HYDRO], "AddF0", preload[:, None], digits=8)
    run.texts[HYDRO] = set_channels(text, CHANNELS[HYDRO])
    run.set(ED, {name: round(locked[name], 4) for name in ("TTDspFA", "TTDspSS")})
    run.set(ED, {name: round(locked[f"{name}_collective"], 4) for name in ("OoPDefl", "IPDefl")})
    start = whole_passages(case, FREE_TIME)
    times = [start]
    if case.rotor_speed:
        times = start + case.period / 3 * np.arange(AZIMUTHS) / AZIMUTHS
        run.set(ED, {"GenDOF": True})
        run.set(SERVO, {"VS_RtTq": torque, "TimGenOn": 0})
        run.set(AERO, {"DBEMT_Mod": -1})
    step = run[MAIN].number("DT")
    run.set(MAIN, {"Linearize": True, "CalcSteady": False, "LinInputs": 1, "LinOutputs": 1})
    run.set(MAIN, {"NLinTimes": len(times), "TMax": times[-1] + step})
    run.set(MAIN, {"LinTimes": ", ".join(f"{t - step / 2:.4f}" for t in times)})
    mean = final_means(simulate(run), whole_passages(case, FREE_TIME / 2))

    result = reduced(run.folder, len(times), mean)
    return result.assign(
        wind_speed=float(case.wind_speed),
        shear=case.shear if case.wind_speed else 0.0,
        blade_pitch=np.radians(case.blade_pitch),
        generator_torque=torque,
        generator_free=np.int8(case.rotor_speed > 0),
        reference_height=reference_height(run),
        support_stiffness=("motion", stiffness),
        support_damping=("motion", damping),
        support_preload=("motion", preload),
    ).expand_dims(condition=[case.name])


def reduced(folder: Path, count: int, mean: dict[str, float]) -> xr.Dataset:
    """Return the azimuth average of the .lin files of a run in SI units."""
    records = [read_linearisation(folder / f"main.{k + 1}.lin") for k in range(count)]
    average = multi_blade(records, 3)[0]
    positions, rates = state_pairs(average)
    states = positions + rates
    assert len(states) == len(average.A)
    outputs = {output_name(text): k for k, text in enumerate(average.output_names)}
    outputs = {name: k for name, k in outputs.items() if not name.startswith(NOT_STORED)}
    inputs = {
        name: k
        for name, part in INPUTS.items()
        for k, text in enumerate(average.input_names)
        if part in text
    }
    rows, columns = list(outputs.values()), list(inputs.values())
    units = [average.output_names[k].rsplit(", ", 1)[1].strip("()") for k in rows]
    scale = np.array([TO_SI.get(unit, 1.0) for unit in units])[:, None]
    dofs = [average.state_dof[k] for k in positions]
    point = [0.0 if d == "generator_azimuth" else mean[COORDINATES.get(d, d)] for d in dofs]
    eigenvalues = np.linalg.eigvals(average.A)
    eigenvalues = eigenvalues[np.lexsort((eigenvalues.imag, abs(eigenvalues)))]
    A, B = average.A[np.ix_(rates, states)], average.B[np.ix_(rates, columns)]
    C, D = average.C[np.ix_(rows, states)], average.D[np.ix_(rows, columns)]
    blocks = (len(A), 2, -1), (len(C), 2, -1)
    return xr.Dataset(
        {
            "rotor_speed": average.rotor_speed,
            "displacement": ("dof", point),
            "A": (("row", "derivative", "dof"), A.reshape(blocks[0])),
            "B": (("row", "input"), B),
            "C": (("output", "derivative", "dof"), (scale * C).reshape(blocks[1])),
            "D": (("output", "input"), scale * D),
            "eigenvalue_real": ("mode", eigenvalues.real),
            "eigenvalue_imag": ("mode", eigenvalues.imag),
            "mean": ("output", [mean[name] for name in outputs]),
        },
        coords={
            "dof": dofs,
            "row": dofs,
            "derivative": [0, 1],
            "input": list(inputs),
            "output": list(outputs),
            "mode": np.arange(len(eigenvalues)),
            "motion": list(MOTIONS),
        },
    )


def output_name(description: str) -> str:
    """Return RootMyb_cosine for "ED RootMyb# [cosine], (kN-m)"."""
    return description.split(" ", 1)[1].split(",")[0].replace("# [", "_").rstrip("]")


def linearisations(deck: str, folder: Path) -> xr.Dataset:
    """Return all conditions of a deck; what a parked turbine lacks is NaN."""
    results = []
    for case in conditions(deck):
        results.append(linearise(deck, case, folder / case.name))
        print(deck, case.name, flush=True)
    labels = {name: index for name, index in results[1].indexes.items() if name != "condition"}
    return xr.concat([result.reindex(labels) for result in results], "condition")


def periodic(folder: Path) -> xr.Dataset:
    """Return the harmonics of the 15 MW turbine in sheared and yawed wind."""
    case = Condition("periodic", 14, 7.56, 10, shear=0.2)
    steps, revolutions, used = STEPS_PER_REVOLUTION, REVOLUTIONS, USED_REVOLUTIONS
    results = []
    for model in (3, 0):
        run = locked_turbine("semi_15mw", case, folder / f"ua{model}")
        run.set(AERO, {"UA_Mod": model})
        run.set(INFLOW, {"PropagationDir": -10})
        run.set(ED, {"OoPDefl": 7, "TTDspFA": 0.2})
        run.set(MAIN, {"DT": case.period / steps, "RhoInf": 1, "TMax": revolutions * case.period})
        record = simulate(run)
        names = [name for name in record if not name.startswith(NOT_STORED)]
        names = [name for name in names if "_" not in name and name[-1] not in "23"]
        names += [name.replace("#", "1") for name in BLADE_MODES.values()]
        signals = np.array([record[name] for name in names])
        # A Hann window over whole revolutions separates the harmonics exactly.
        window = np.sin(np.pi * np.arange(used * steps) / (used * steps)) ** 2
        orders = np.arange(HARMONICS + 1)
        basis = np.exp(-1j * record["Azimuth"][:, None] * orders) * np.where(orders, 2, 1)
        last, earlier = (
            (signals[:, part] * window) @ basis[part] / window.sum()
            for part in (slice(-used * steps, None), slice(-(used + 2) * steps, -2 * steps))
        )
        values = {"real": last.real, "imag": last.imag, "change": abs(last - earlier)}
        variables = {f"harmonic_{k}": (("channel", "order"), v) for k, v in values.items()}
        result = xr.Dataset(variables, coords={"channel": names, "order": orders})
        results.append(result.expand_dims(UA_Mod=[model]))
    return xr.concat(results, "UA_Mod").assign(
        wind_speed=float(case.wind_speed),
        shear=case.shear,
        wind_heading=np.radians(10),
        rotor_speed=case.rotor_speed * RPM,
        blade_pitch=np.radians(case.blade_pitch),
        reference_height=reference_height(run),
    )


def write(result: xr.Dataset, name: str) -> None:
    """Store a result; the matrices have single precision, as OpenFAST has."""
    encoding = {k: {"dtype": "float32", "zlib": True} for k in "ABCD" if k in result}
    result.attrs["source"] = "OpenFAST 5.0.0, single precision; SI units; see README.md"
    path = VALIDATION / "linearisations" / f"{name}.nc"
    result.to_netcdf(path, engine="h5netcdf", encoding=encoding)


if __name__ == "__main__":
    work = Path(sys.argv[1]).resolve()
    for name in sys.argv[2:] or [*SCHEDULES, "periodic"]:
        if name == "periodic":
            write(periodic(work / name), "semi_15mw_periodic")
        else:
            write(linearisations(name, work / name), name)
