"""The direct route on the embedded full-system linearisation (turbine, floater, moorings,
infinite-frequency added mass), to which HydroDyn's states of radiation and excitation are added as
HydroDyn adds them: state spaces fitted to the same coefficients.
"""

from dataclasses import replace

import numpy as np
import pytest

from fowtio.analysis.analyse import solve_cases
from fowtio.export.fmu.linear_model import linearise
from fowtio.formats.openfast.linearisation import read_linearisation
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.loads.channels import channel_response
from tests.support.whole_linearisation import direct_transfer, wave_input

pytestmark = pytest.mark.extended

WAVE = "HD Extended input: wave elevation at platform ref point, m"
COMPARED = ("PtfmSurge", "PtfmHeave", "PtfmPitch", "TTDspFA")


@pytest.fixture(scope="module")
def still(oc4):
    """The embedded study without drag, which a linearisation does not have, in white noise with the
    turbine parked.
    """
    return replace(oc4, model=oc4.model.with_value("options.drag_model", "none"))


@pytest.fixture(scope="module")
def full(still, oc4_folder):
    """Return the linearisation with radiation and excitation states, and the fit of the waves."""
    base = read_linearisation(oc4_folder / "linearisation" / "parked" / "main.1.lin")
    with pytest.MonkeyPatch.context() as patch:  # fit the channels that are compared
        patch.setattr(
            "fowtio.export.fmu.linear_model.fitted_channels", lambda p: p.outputs.select(COMPARED)
        )
        fits = linearise(still, "white_noise", inputs=["elevation"], moorings=False).reduction
    radiation, waves = fits.radiation, fits.excitation["elevation"]
    names = [f"ED Platform {axis} {kind}, node 1" for kind in ("force", "moment") for axis in "XYZ"]
    push = base.B[
        :, [next(k for k, n in enumerate(base.input_names) if n.startswith(name)) for name in names]
    ]
    speed = np.zeros((6, len(base.A)))
    for k, dof in enumerate(PLATFORM_DOFS):
        speed[
            k,
            next(
                j
                for j, (d, r) in enumerate(zip(base.state_dof, base.state_rate, strict=True))
                if d == dof and r
            ),
        ] = 1
    r, e, n = len(radiation.a), len(waves.a), len(base.A)
    a = np.block(
        [
            [base.A, -push @ radiation.c, push @ waves.c[:6]],
            [radiation.b @ speed, radiation.a, np.zeros((r, e))],
            [np.zeros((e, n + r)), waves.a],
        ]
    )
    grown = np.zeros(r + e)
    return (
        replace(
            base,
            A=a,
            state_derivative=None,
            B=np.concatenate([np.zeros(n + r), waves.b])[:, None],
            C=np.hstack([base.C, np.zeros((len(base.C), r + e))]),
            D=np.zeros((len(base.C), 1)),
            input_names=(WAVE,),
            input_point=(0.0,),
            input_rotating=[0],
            state_names=(
                *base.state_names,
                *[f"HD Rdtn{k}" for k in range(r)],
                *[f"HD Exctn{k}" for k in range(e)],
            ),
            state_point=np.append(base.state_point, grown),
            state_rotating=np.append(base.state_rotating, grown),
            state_order=np.append(base.state_order, grown + 1),
            state_dof=(*base.state_dof, *[""] * (r + e)),
            state_rate=[*base.state_rate, *[0] * (r + e)],
        ),
        waves,
    )


@pytest.mark.slow
def test_the_wave_fit_of_a_floater_without_drag_is_within_two_and_a_half_per_cent(full):
    """The fit aims at 2 %. Its poles depend on rounding, and some processors end at 2.3 %."""
    _, waves = full
    assert waves.worst < 0.025


@pytest.mark.slow
def test_direct_route_is_the_assembled_model(still, full):
    record, waves = full
    state = next(s for s in still.cases if s.wind_speed == 0 and s.sea.kind == "white_noise")
    calm = replace(state, sea=replace(state.sea, significant_height=0.1))  # linear moorings
    item = solve_cases(still, [calm])[0]
    channels = channel_response(item.point.outputs, item.response)
    omega = item.response.excitation.omega
    away = np.abs(np.log(omega[:, None] / item.point.modes.frequency_infinite)).min(axis=1) > 0.08
    band = (omega > 0.06) & (omega < 1.2) & away
    # The fits aim at 2 %, and the finite rotation step of the linearisation adds 0.5 % of C55. The
    # limit is fixed, because the error that a fit states depends on the processor's rounding.
    # Frequencies within 8 % of a resonance are left out, because only radiation damps it here.
    for name, unit in zip(COMPARED, (1.0, 1.0, np.pi / 180, 1.0), strict=True):
        row = next(k for k, n in enumerate(record.output_names) if n.split()[1].rstrip(",") == name)
        direct = (
            direct_transfer(record, omega, wave_input(record), [row])[:, 0]
            * unit
            * np.exp(1j * omega * waves.shift)
        )
        own = channels.to_wave[0][:, channels.index(name)]
        weight = np.gradient(omega) * band
        error = np.sqrt(
            (np.abs(direct - own) ** 2 * weight).sum() / (np.abs(own) ** 2 * weight).sum()
        )
        assert error < 0.02, (name, error)
