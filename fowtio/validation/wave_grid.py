"""Records whose wave grid was too coarse for a hull that strip theory loads.

SeaState computes the wave kinematics on a grid, and HydroDyn interpolates them at its members.
Waves that span fewer than four cells lose much of their force, although they excite the tower.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import numpy as np

from fowtio.alerts import FAIL, WARNING, Alert, first_few
from fowtio.errors import FormatError
from fowtio.formats.deck.deck import read_deck_sea
from fowtio.formats.openfast.output import primary_file
from fowtio.formats.series.channels import ERROR, ChannelFinding
from fowtio.study.design_physics import major_strips
from fowtio.validation.reference.records import Records
from fowtio.validation.replay.transfer import TransferModel
from fowtio.validation.results import SpectralValidation
from fowtio_model.environment.airy import wavenumber
from fowtio_model.loads.fatigue import single_moment_del, wohler_exponents
from fowtio_model.timeseries.estimation import Estimate

_NOTICEABLE = 0.05  # change of a DEL; half of the default tolerance
_SHORT_WAVE = 40.0  # m at full scale; four cells of the usual grids
_SAME_RESPONSE, _LOST_RESPONSE = 0.2, 0.4  # relative differences in long and in short waves


def with_wave_grid_check(
    comparison: SpectralValidation, model: TransferModel, records: Records, spectra: Estimate
) -> SpectralValidation:
    """Return a comparison that names the channels whose DEL the records' wave grid lowers.

    The input files beside a record prove that, and these channels then cannot pass. Without them,
    the `spectra` can only suggest it for channels that do not pass anyway.
    """
    if major_strips(model.point.system.hydro) is None or not np.any(model.waves):
        return comparison
    if spacings := [
        spacing for spacing in map(_grid_spacing, records.files) if spacing is not None
    ]:
        judged = {check.channel for check in comparison.checks if not check.negligible}
        found = (f for f in _of_grid(model, np.max(spacings, axis=0)) if f.subject in judged)
        return replace(comparison, findings=(*comparison.findings, *found))

    doubtful = {check.channel for check in comparison.checks if check.verdict == FAIL}
    shares = {name: share for name, share in _lost_responses(model, spectra) if name in doubtful}
    if not shares:
        return comparison
    alert = Alert(
        severity=WARNING,
        code="reference_data",
        message=f"The records of {first_few(shares)} in {comparison.case!r} may come from too"
        " coarse a wave grid. They agree with the model in long waves, but have only"
        f" {100 * min(shares.values()):.0f} % of its response to waves shorter than"
        f" {_SHORT_WAVE * model.time_scale**2:.2g} m.",
        remedy="Check NX and NY of SeaState, or keep the input files beside the records.",
        states=(comparison.case,),
        channels=tuple(shares),
    )
    return replace(comparison, alerts=(*comparison.alerts, alert))


def interpolation_gain(cells: np.ndarray) -> np.ndarray:
    """Return the mean amplitude that cubic interpolation keeps of a wave.

    `cells` is the spacing of the grid over the wavelength. This is the Fourier transform of the
    kernel of R. G. Keys, Cubic convolution interpolation for digital image processing (1981).
    OpenFAST 4 interpolates linearly, and loses more.
    """
    return np.sinc(cells) ** 3 * (3 * np.sinc(cells) - 2 * np.cos(np.pi * cells))


def _grid_spacing(record: str | Path) -> np.ndarray | None:
    """Return SeaState's spacing [m] in x and y; zero without a grid, and None if it is unknown."""
    primary = primary_file(Path(record)) if Path(record).is_file() else None
    if primary is None:
        return None
    try:
        sea = read_deck_sea(primary).input
        if not sea.has("NY"):  # before OpenFAST 4, the kinematics are computed at the members
            return np.zeros(2)
        widths, counts = ([sea.number(n.format(a)) for a in "XY"] for n in ("{}_HalfWidth", "N{}"))
    except FormatError:
        return None
    return np.divide(widths, np.maximum(np.subtract(counts, 1), 1))


def _of_grid(model: TransferModel, spacing: np.ndarray) -> Iterator[ChannelFinding]:
    """Yield an error for each channel whose DEL a grid with this spacing (2,) [m] changes."""
    hydro = model.point.system.hydro
    heading = model.response.excitation.heading
    along_axes = np.abs([np.cos(heading), np.sin(heading)]).T * spacing  # (headings, 2)
    gain = interpolation_gain(along_axes[..., None] / _wavelengths(model)).prod(axis=1)
    assert hydro.members is not None
    by_strips = min(hydro.members.volume / (hydro.volume or hydro.members.volume), 1.0)
    losses = _del_losses(model, 1 - by_strips * (1 - gain))
    for name, loss in zip(model.names, losses, strict=True):
        if loss > _NOTICEABLE:
            text = (
                f"SeaState's grid of {along_axes.max():.3g} m is too coarse for the short waves,"
                f" and lowers the recorded DEL by an estimated {100 * loss:.0f} %; increase NX and"
                " NY, as fowtio openfast does"
            )
            yield ChannelFinding(ERROR, name, text)


def _lost_responses(model: TransferModel, spectra: Estimate) -> Iterator[tuple[str, float]]:
    """Yield the channels that agree in long waves only, with their share of the model's response.

    A wrong resonance of the model can have the same effect, so this proves nothing.
    """
    is_short = _wavelengths(model) < _SHORT_WAVE * model.time_scale**2
    if is_short.all() or not is_short.any():
        return
    depends = _del_losses(model, np.where(is_short, 0.0, 1.0)) > 2 * _NOTICEABLE

    # In each range, the best factor on the model's RAO is Σ H* S_xy / Σ |H|² S_xx.
    waves = model.waves[model.main_heading][:, None]
    smoothed = model.through_window(model.to_wave[model.main_heading] * waves)
    rao = np.nan_to_num(smoothed / np.maximum(model.through_window(waves), 1e-300))
    above = spectra.frequency > model.frequency[is_short][0]
    recorded = np.array([~above, above]) @ (rao.conj() * spectra.cross_spectrum)
    expected = np.array([~above, above]) @ (np.abs(rao) ** 2 * spectra.input_spectrum[:, None])
    in_long, in_short = recorded.real / np.maximum(expected, 1e-300)

    is_lost = depends & (np.abs(in_long - 1) < _SAME_RESPONSE) & (in_short < 1 - _LOST_RESPONSE)
    for k in np.flatnonzero(is_lost):
        yield model.names[k], max(in_short[k], 0.0)


def _wavelengths(model: TransferModel) -> np.ndarray:
    hydro = model.point.system.hydro
    return 2 * np.pi / wavenumber(2 * np.pi * model.frequency, hydro.depth, hydro.gravity)


def _del_losses(model: TransferModel, gain: np.ndarray) -> np.ndarray:
    """Return the share (channels,) of each DEL that a factor on the wave amplitudes removes."""
    exponents = wohler_exponents(model.names)
    full, reduced = (
        single_moment_del(np.add(*model.response_spectra(waves)).T, model.frequency, exponents)
        for waves in (model.waves, model.waves * gain**2)
    )
    return 1 - np.divide(reduced, full, out=np.ones_like(full), where=full > 0)
