"""σ of the spar's yaw motion in the scorecard's storm, with a second-order moment of OpenFAST.

HydroDyn applies the potential-flow moments about axes that do not tilt with the hull. Their product
with roll and pitch is a moment about the hull's axis, which pressure on a body of revolution cannot
have. The script forms this product from the linear response, and adds the resulting yaw motion.

python -m validation.scripts.spar_yaw
"""

from pathlib import Path

import numpy as np

import fowtio
from fowtio.analysis.load_case_points import named_case
from fowtio.study.study_file import load
from model import fourier
from model.hydro.coefficients import excitation_at, radiation_at
from validation.tools.scorecard.references import pooled_statistics, read_reference

COUNT, STEP = 2**16, 0.5  # nine hours

study = load(Path(__file__).parents[1] / "scorecard" / "spar_5mw" / "study.fowt")
case = named_case(study.cases, "storm")
result = fowtio.analyse(fowtio.build(study), [case], study.settings)[0]
response, omega, hydro = result.response, result.omega, result.point.system.hydro

motion = response.motion[:6].transpose(2, 0, 1)  # frequencies, platform DOFs, inputs
added_mass, damping = radiation_at(hydro, omega)
each = omega[:, None, None]
load_per_input = (each**2 * added_mass - 1j * each * damping) @ motion
load_per_input[..., 0] += excitation_at(hydro, omega, case.sea.heading)

lines, rng = fourier.harmonics(COUNT, STEP), np.random.default_rng(0)
inputs = np.array(
    [fourier.spectral_amplitudes(lines, omega, s) for s in response.excitation.stacked()]
).T
inputs = inputs * fourier.random_phasors(rng, inputs.shape)
(roll, pitch, yaw), (roll_moment, pitch_moment, _) = (
    fourier.series(
        (fourier.interpolated(lines, omega, x[:, 3:]) @ inputs[..., None])[..., 0], COUNT
    ).T
    for x in (motion, load_per_input)
)
receptance = np.linalg.inv(response.stiffness_at(np.arange(len(omega))))[:, 5, 5]
second_order = fourier.filtered(
    pitch * roll_moment - roll * pitch_moment, fourier.interpolated(lines, omega, receptance)
)
reference = pooled_statistics(read_reference(study, case), study.settings.duration)
for label, std in (
    ("linear", yaw.std()),
    ("with the second-order moment", (yaw + second_order).std()),
    ("OpenFAST", reference.loc["PtfmYaw", "std"]),
):
    print(f"{label}: {np.degrees(std):.2f} deg")
