"""The parts of the response in `analyse` that an FMU does not reach.

They are resonances that take days to build up, and for the elevation inputs the waves above the
band of the wave filter.
"""

from __future__ import annotations

from collections.abc import Iterator

import numpy as np

from fowtio.alerts import Alert, severity_of, with_count
from fowtio.export.fmu.linear_model import Linearised
from fowtio.export.fmu.omissions import has_waves
from fowtio.export.fmu.trials.bench import TOLERANCE
from fowtio.export.state_space.check import UNDAMPED, beside_resonances, undamped_frequencies
from fowtio.report.quantities import channel_phrase, compared_channels
from fowtio_model.frequencies import integration_weights
from fowtio_model.loads.channels import spectra_by_cause
from fowtio_model.loads.fatigue import wohler_exponents
from fowtio_model.state_space.excitation import fading

_LISTED = 4  # channels in an alert


def unreached_alerts(linearised: Linearised) -> Iterator[Alert]:
    """Yield an alert for each such part that exceeds the tolerance of σ or the DEL in a channel."""
    if not has_waves(linearised.case):
        return
    solved = linearised.solved[linearised.case_index]
    omega, channels = solved.result.omega, solved.channels
    of_waves, of_wind = spectra_by_cause(channels, solved.result.response)
    # The weights (2, frequencies, channels) integrate spectra plainly, and like a DEL by the
    # single-moment method.
    power = np.outer([0.0, 2.0], 1 / wohler_exponents(channels.names))[:, None]
    weights = integration_weights(omega)[:, None] * omega[:, None] ** power

    def rms(spectra: np.ndarray) -> np.ndarray:
        return np.sqrt((weights * np.maximum(spectra, 0.0)).sum(axis=1))

    def alerts(whole: np.ndarray, rest: np.ndarray, part: str, remedy: str) -> Iterator[Alert]:
        """Yield the alert on a part, without which the spectra `whole` become `rest`."""
        before, after = rms(whole), rms(rest)
        moving = compared_channels(channels.names, channels.units, before[0])
        shares = {channels.names[c]: float(1 - np.min(after[:, c] / before[:, c])) for c in moving}
        names = sorted((n for n in shares if shares[n] > TOLERANCE), key=lambda n: -shares[n])
        if names:
            listed = ", ".join(
                f"{channel_phrase(name)} by {100 * shares[name]:.0f} %" for name in names[:_LISTED]
            )
            yield Alert(
                severity=severity_of(shares[names[0]]),
                code="fmu_omission",
                message="The FMU underestimates the standard deviation or the fatigue load of"
                f" {with_count(len(names), 'channel')} by more than {100 * TOLERANCE:g} %,"
                f" compared with fowtio run: {listed}. It omits {part}, and so do its self-tests.",
                remedy=remedy,
                effect=shares[names[0]],
                channels=tuple(names),
            )

    undamped = undamped_frequencies(linearised.spaces[linearised.case_index].a, omega[[0, -1]])
    is_damped = beside_resonances(omega, undamped)[:, None]
    damped = is_damped * (of_waves + of_wind)
    yield from alerts(
        of_waves + of_wind,
        damped,
        f"the resonance of a mode whose damping ratio is below {100 * UNDAMPED:g} %",
        "Give the mode its physical damping; fowtio modes lists the damping ratios.",
    )
    if "elevation" in linearised.groups:
        _, band_top = solved.equations.band
        yield from alerts(
            damped,
            is_damped * (of_waves * fading(omega, band_top)[:, None] ** 2 + of_wind),
            "waves above 0.5 Hz (at full scale) in the input Wave.Elevation",
            "Use the internal sea or the wave force inputs for these channels.",
        )
