"""σ of the disk-averaged wind speed in the references of the scorecard, against its expected value.

The fields are generated again with the seeds of the references. This needs TurbSim (make openfast)
and takes a few minutes per field.

python -m validation.scripts.wind_samples FLOATER/CASE ...
"""

import sys
import tempfile
from dataclasses import replace
from pathlib import Path

import numpy as np
import scipy

import fowtio
from fowtio.analysis.load_case_points import named_case
from fowtio.formats.openfast.turbsim import WindField, read_turbsim
from fowtio.openfast.input_files import WIND, WIND_FIELD
from fowtio.openfast.runs import find_program, run_program, write_runs
from fowtio.study.study_file import load
from model.environment.wind import WindState, coherence_rate, wind_spectrum
from validation.tools.scorecard.references import read_reference
from validation.tools.scorecard.simulate import reference_plan

FOLDER = Path(__file__).parents[1] / "scorecard"


def deviations(field: WindField, wind: WindState, radius: float) -> tuple[float, float]:
    """Return σ [m/s] of the mean over the nodes in the rotor disk, and its expected value."""
    nodes = np.stack(np.meshgrid(field.y, field.z - field.hub_height), axis=-1)
    inside = np.linalg.norm(nodes, axis=-1) < radius
    step = 2 * np.pi / (len(field.time) * (field.time[1] - field.time[0]))
    omega = step * np.arange(1, len(field.time) // 20)
    distance = scipy.spatial.distance.cdist(nodes[inside], nodes[inside])
    coherence = [np.exp(-rate * distance).mean() for rate in coherence_rate(wind, omega)]
    expected = np.sqrt(step * wind_spectrum(wind, omega) @ coherence)
    return field.velocity[:, inside, 0].mean(axis=1).std(), expected


turbsim = find_program(None).with_name("turbsim")
for name in sys.argv[1:]:
    floater, label = name.split("/")
    study = load(FOLDER / floater / "study.fowt")
    model, case = fowtio.build(study), named_case(study.cases, label)
    turbine = fowtio.analyse(model, [case], study.settings)[0].point.system.linear_turbine
    radius = turbine.kinematics.structure.rotor.diameter / 2
    plan = reference_plan(floater, case, 0, read_reference(study, case).seed.size)
    with tempfile.TemporaryDirectory() as folder:
        for run in write_runs(replace(study, cases=(case,)), Path(folder), plan)[1]:
            if error := run_program(turbsim, WIND, Path(folder, run.name)):
                sys.exit(error)
            field = read_turbsim(Path(folder, run.name, WIND_FIELD))
            found, expected = deviations(field, turbine.turbulence, radius)
            print(f"{name}, seed {run.seed}: {found:.3f} m/s, expected {expected:.3f}", flush=True)
