"""The response to a cyclic blade pitch against OpenFAST.

python -m validation.scripts.cyclic_pitch         # prints the table
python -m validation.scripts.cyclic_pitch FOLDER  # renews the reference; OpenFAST runs there
"""

from __future__ import annotations

import sys
from collections.abc import Mapping
from pathlib import Path
from tempfile import TemporaryDirectory

import numpy as np
import pandas as pd
import scipy

import fowtio
from fowtio.atomic import write_file
from fowtio.export.fmu.runtime.binary import compile_library, find_compiler, this_platform
from fowtio.export.state_space.model import LinearModel
from fowtio.formats.deck.turbine.elastodyn import STRUCTURE_FLAGS
from fowtio.formats.openfast.edit import set_channels, set_values
from fowtio.formats.units import channel_unit
from fowtio.openfast.runs import find_program, record, run_all, write_runs
from fowtio_model.conventions import even_angles
from validation.tools.reference_runs import stored_plan
from validation.tools.tables import print_table

FOLDER = Path(__file__).resolve().parents[1] / "cyclic_pitch"
REFERENCE = FOLDER / "openfast.csv"
STUDIES = ("5mw", "15mw", "5mw_unsteady", "15mw_unsteady", "5mw_rigid", "15mw_rigid")
AMPLITUDE = float(np.radians(1.0))
STAGE = 100.0  # s without cyclic pitch, then with its cosine part, then with its sine part
RAMP = 40.0  # s at the start of a stage
STEP = 0.1  # s
PARTS = ("cosine", "sine")
ROTOR, YAW_BEARING = ["tilt_moment", "yaw_moment"], ["YawBrMyp", "YawBrMzp"]
_BLADES = (1, 2, 3)
_NO_WATER = dict.fromkeys(("CompSeaSt", "CompHydro", "CompMooring"), "0")
_CYCLIC_PITCH = [f"blade_pitch_{part}" for part in PARTS]
_MULTI_BLADE = {  # the state space's names of the cosine and sine parts of OpenFAST's channels
    "BldPitch": _CYCLIC_PITCH,
    "RootMyc": ROTOR,
    **{name: [f"{name}1_{part}" for part in PARTS] for name in ("RootMyb", "RootMxb")},
}


def stage_changes(time: np.ndarray, signals: Mapping[str, np.ndarray]) -> pd.DataFrame:
    """Return how the means of signals change with a cosine and a sine pitch of `AMPLITUDE`.

    A Hann window over each stage after its ramp suppresses the oscillations of the floater. The
    changes refer to the pitch that the blades had, so that a delay of the demand does not count.
    """
    fraction = ((time - STAGE * np.arange(3)[:, None] - RAMP) / (STAGE - RAMP)).clip(0, 1)
    window = np.sin(np.pi * fraction) ** 2
    means = window / window.sum(axis=1, keepdims=True) @ np.column_stack(list(signals.values()))
    changes = pd.DataFrame(means[1:] - means[0], pd.Index(PARTS, name="part"), list(signals))
    changes[:] = AMPLITUDE * np.linalg.solve(changes[_CYCLIC_PITCH], changes)
    return changes.drop(columns=_CYCLIC_PITCH)


def in_fixed_frame(channels: Mapping[str, np.ndarray]) -> dict[str, np.ndarray]:
    """Return the signals of the state space, given OpenFAST's channels in SI units."""
    angle = channels["Azimuth"] + even_angles(3)[:, None]
    signals = {name: channels[name] for name in YAW_BEARING}
    for channel, (cosine, sine) in _MULTI_BLADE.items():
        of_blades = np.array([channels[f"{channel}{k}"] for k in _BLADES])
        signals[cosine] = 2 * (of_blades * np.cos(angle)).mean(axis=0)
        signals[sine] = 2 * (of_blades * np.sin(angle)).mean(axis=0)
    return signals


def compiled_controller(folder: Path) -> Path:
    """Return the library of the controller that applies the stages."""
    folder.mkdir(parents=True, exist_ok=True)
    library = folder.resolve() / "controller.so"
    macros = f"-DSTAGE={STAGE}", f"-DRAMP={RAMP}", f"-DAMPLITUDE={AMPLITUDE!r}"
    compile_library(FOLDER / "controller.c", library, find_compiler(this_platform()), macros)
    return library


def run_openfast(study: str, folder: Path) -> pd.DataFrame:
    """Run the load cases of a study at constant rotor speed, and return their `stage_changes`."""
    library = compiled_controller(folder)
    plan = stored_plan(transient=0.0, duration=3 * STAGE, step=STEP, library=library)
    source = fowtio.load(FOLDER / f"{study}.fowt")
    _, runs = write_runs(source, folder, plan)
    switches = {"GenDOF": "False"}
    if source.dofs is not None:  # OpenFAST also locks the heave, and so runs without water
        switches |= {flag: str(dof in source.dofs) for dof, flag in STRUCTURE_FLAGS.items()}
        switches["PtfmHvDOF"] = "False"
    of_blades = [f"{name}{k}" for name in _MULTI_BLADE for k in _BLADES]
    for run in runs:
        main_file, elastodyn = folder / run.name / "main.fst", folder / run.name / "ED.dat"
        if source.dofs is not None:
            write_file(main_file, set_values(main_file.read_text("utf-8"), _NO_WATER))
        text = set_values(elastodyn.read_text("utf-8"), switches)
        write_file(elastodyn, set_channels(text, ["Azimuth", *YAW_BEARING, *of_blades]))
    run_all(runs, folder, find_program(None), jobs=1)
    changes = {run.case.name: recorded_changes(record(folder, run)) for run in runs}
    return pd.concat(changes, names=["case"])


def recorded_changes(path: Path) -> pd.DataFrame:
    """Return the `stage_changes` in a record of OpenFAST."""
    series = fowtio.read_timeseries(path)
    channels = {}
    for name in series.names:
        _, to_si = channel_unit(series.unit(name)) or ("", 1.0)
        channels[name] = to_si * series.channel(name)
    return stage_changes(series.time, in_fixed_frame(channels))


def write_reference(folder: Path) -> None:
    """Run all studies in OpenFAST, and store the changes of the means in SI units."""
    changes = {study: run_openfast(study, folder / study) for study in STUDIES}
    write_file(REFERENCE, pd.concat(changes, names=["study"]).to_csv(float_format="%.5g"))


def reference(study: str, case: str) -> pd.DataFrame:
    """Return the stored `stage_changes` of OpenFAST."""
    return pd.read_csv(REFERENCE, index_col=["study", "case", "part"]).loc[study].loc[case]


def state_space_changes(model: LinearModel) -> pd.DataFrame:
    """Return the `stage_changes` of a state space, with the schedule of controller.c."""
    time = np.arange(0.0, 3 * STAGE, 10 * STEP)
    first, second = (1 - np.cos(np.pi * ((time - STAGE * np.c_[1:3]) / RAMP).clip(0, 1))) / 2
    pitch = dict(zip(_CYCLIC_PITCH, AMPLITUDE * np.array([first - second, second]), strict=True))
    inputs = np.column_stack([pitch.get(name, 0 * time) for name in model.inputs])
    _, outputs, _ = scipy.signal.lsim(model.to_scipy(), inputs, time)
    return stage_changes(time, pitch | dict(zip(model.outputs, outputs.T, strict=True)))


def fmu_changes(fmu: Path, folder: Path) -> pd.DataFrame:
    """Return the `stage_changes` of an FMU under the controller of the OpenFAST runs."""
    names = {"Azimuth": "Rotor.Azimuth", "mean": "Rotor.BladePitch"}
    names |= {"YawBrMyp": "YawBearing.MomentY", "YawBrMzp": "YawBearing.MomentZ"}
    for k in _BLADES:
        names[f"offset{k}"] = f"Blade{k}.PitchOffset"
        names[f"RootMyb{k}"] = f"Blade{k}.RootMomentFlap"
        names[f"RootMxb{k}"] = f"Blade{k}.RootMomentEdge"
    simulation = fowtio.simulate_fmu(
        fmu,
        duration=3 * STAGE,
        step=STEP,
        controller=FOLDER / "controller.c",  # it reads no input file
        library=compiled_controller(folder),
        outputs=list(names.values()),
        note=str,
    )
    channels = dict(zip(names, simulation.values.T, strict=True))
    for k in _BLADES:
        pitch = channels[f"BldPitch{k}"] = channels["mean"] + channels[f"offset{k}"]
        flap, edge = channels[f"RootMyb{k}"], channels[f"RootMxb{k}"]
        channels[f"RootMyc{k}"] = flap * np.cos(pitch) - edge * np.sin(pitch)
    return stage_changes(simulation.time, in_fixed_frame(channels))


def vector_errors(changes: pd.DataFrame, expected: pd.DataFrame, names: list[str]) -> np.ndarray:
    """Return the errors in size [%] and direction [°] of a pair of moments, in the worse stage."""
    ratio = (changes[names].to_numpy() @ [1, 1j]) / (expected[names].to_numpy() @ [1, 1j])
    errors = np.array([100 * (np.abs(ratio) - 1), np.angle(ratio, deg=True)])
    return errors[[0, 1], np.abs(errors).argmax(axis=1)]


def main() -> None:
    """Print the errors of the state space and of the FMU in all load cases."""
    rows = {}
    for study in STUDIES:
        source = fowtio.load(FOLDER / f"{study}.fowt")
        model = fowtio.build(source)
        for case in model.source.load_cases:
            expected = reference(study, case.name)
            linear = fowtio.state_space(model, case, headings=[], inputs=["individual_pitch"])
            with TemporaryDirectory() as scratch:
                exported = fowtio.export_fmu(
                    model,
                    scratch,
                    case=case.name,
                    inputs=["rotor", "individual_pitch"],
                    controller="none",
                    wind_speeds=[],
                    check=None,
                )
                of_fmu = fmu_changes(exported.files["2.0"], Path(scratch))
            rows[study.replace("mw", " MW").replace("_", ", "), f"{case.wind_speed:g}"] = [
                np.hypot(*expected.loc["cosine", ROTOR]) / 1e6,
                *vector_errors(state_space_changes(linear), expected, ROTOR),
                *vector_errors(of_fmu, expected, ROTOR),
                *vector_errors(of_fmu, expected, YAW_BEARING),
            ]
    compared = ("state space", "FMU", "FMU, yaw bearing")
    errors = [f"{name}: {error}" for name in compared for error in ("size [%]", "direction [°]")]
    table = pd.DataFrame.from_dict(rows, "index", columns=["OpenFAST [MN m]", *errors])
    print_table(table.set_axis(pd.MultiIndex.from_tuples(rows, names=["turbine", "wind [m/s]"])))


if __name__ == "__main__":
    if sys.argv[1:]:
        write_reference(Path(sys.argv[1]))
    else:
        main()
