"""Drag models and definitions of the tower-base loads against the references of a study.

python validation/scripts/model_options.py STUDY
"""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from fowtio.analysis.load_case_points import OperatingPoints, assemble_model
from fowtio.errors import ModelError
from fowtio.progress import log
from fowtio.report.document import Document
from fowtio.report.table import Table, table_of
from fowtio.report.terminal import print_document
from fowtio.study.building.operating_points import assemble_study
from fowtio.study.references import Reference
from fowtio.study.study_file import load
from fowtio.validation.against_reference import validate_reference
from fowtio.validation.results import WAVES, SpectralValidation, Validation
from fowtio_model.timeseries.errors import amplitude_error, rao_error

DRAG_MODELS = {
    "third_order": "relative velocity, to third order",
    "relative": "relative velocity, element by element",
    "body": "body velocity, element by element",
    "global": "body velocity, one for all strips and one for all plates",
}
TOWER_BANDS = (
    (0.002, 0.006),
    (0.006, 0.02),
    (0.02, 0.05),
    (0.05, 0.1),
    (0.1, 0.2),
    (0.2, 0.5),
    (0.5, 0.8),
)  # Hz
TOWER_LOADS = ("TwrBsFxt", "TwrBsMyt")
MIN_FRACTION = 1e-5  # of the variance, from which a band is compared


@dataclass(frozen=True, kw_only=True)
class DragComparison:
    """RAO errors of one channel by drag model.

    Attributes
    ----------
    frequency : float
        Resonance of the channel [Hz].
    whole : dict of str to float
        Error over the whole band.
    resonance : dict of str to float
        Error within 15 % of the resonance.
    """

    channel: str
    frequency: float
    whole: dict[str, float]
    resonance: dict[str, float]


@dataclass(frozen=True, kw_only=True)
class TowerComparison:
    """Errors of a tower-base load in one frequency band.

    Attributes
    ----------
    band : tuple of float
        [Hz]
    full : float
        Error with inertia, gravity and air loads above the section.
    modal : float
        Error with the stiffness of the tower mode alone (option ModalTowerLoads).
    fraction : float
        Fraction of the variance of the load.
    """

    load_case: str
    channel: str
    band: tuple[float, float]
    full: float
    modal: float
    fraction: float


def compare_drag_models(
    operating_points: OperatingPoints, reference: Reference
) -> tuple[DragComparison, ...]:
    """Compare all drag models with time series in waves.

    Parameters
    ----------
    reference : Reference
        Time series of one long-crested sea without wind.

    Returns
    -------
    tuple of DragComparison
        One for each channel.

    Raises
    ------
    ModelError, FormatError
        As `fowtio.validation.against_reference.validate_reference`.
    """
    cases = [operating_points.named_case(reference.case)]
    comparisons = {}
    for drag in DRAG_MODELS:
        log.info(f"drag model {drag}")
        model = operating_points.model.with_value("options.drag_model", drag)
        changed = assemble_model(model, cases, operating_points.settings)
        comparison = validate_reference(changed, reference, quadratic_drag=False)
        if not isinstance(comparison, SpectralValidation) or comparison.replay.rao is None:
            raise ModelError(f"the records of load case {reference.case!r} give no RAOs")
        comparisons[drag] = comparison
    return tuple(
        DragComparison(
            channel=channel.name,
            frequency=channel.peak_frequency,
            whole={drag: c.channels[index].rao_error for drag, c in comparisons.items()},
            resonance={
                drag: _error_near(c, index, channel.peak_frequency)
                for drag, c in comparisons.items()
            },
        )
        for index, channel in enumerate(comparisons["relative"].channels)
    )


def _error_near(comparison: SpectralValidation, channel: int, frequency: float) -> float:
    """Return the RAO error of the channel with this index, within 15 % of a frequency [Hz]."""
    estimate = comparison.estimate
    computed = comparison.replay.rao.magnitude[:, [channel]]
    recorded = estimate.energy_rao[:, [channel]]
    band = (0.85 * frequency, 1.15 * frequency)
    errors = rao_error(computed, recorded, estimate.input_spectrum, estimate.frequency, band)
    return float(errors[0])


def compare_tower_loads(
    operating_points: OperatingPoints, comparison: Validation
) -> tuple[TowerComparison, ...]:
    """Compare two ways to the tower-base loads with a reference.

    The modal shear force is the stiffness of the first fore-aft mode times its deflection. The
    modal moment is that force times the length of the tower. These are eq. 5.7 and 5.8 of the
    thesis from which the method comes; see docs/validation/thesis.md.

    Returns
    -------
    tuple of TowerComparison
        Empty without a tower deflection in the records.
    """
    names = [c.name for c in comparison.channels]
    if not isinstance(comparison, SpectralValidation) or "TTDspFA" not in names:
        return ()
    system = operating_points.point_of(operating_points.named_case(comparison.case)).system
    mode = system.dofs.index("tower_fa1")
    stiffness = system.stiffness[mode, mode]
    length = operating_points.model.tower.length
    frequency = comparison.estimate.frequency
    spectrum = comparison.replay.spectrum
    deflection = np.sqrt(spectrum[:, names.index("TTDspFA")])
    rows = []
    for name in (n for n in TOWER_LOADS if n in names):
        reference = np.sqrt(comparison.estimate.output_spectrum[:, names.index(name)])
        full = np.sqrt(spectrum[:, names.index(name)])
        modal = deflection * stiffness * (length if name == "TwrBsMyt" else 1.0)
        for band in map(tuple, np.divide(TOWER_BANDS, comparison.time_scale).tolist()):
            inside = (frequency >= band[0]) & (frequency <= band[1])
            fraction = float((reference[inside] ** 2).sum() / (reference**2).sum())
            if fraction < MIN_FRACTION:
                continue
            rows.append(
                TowerComparison(
                    load_case=comparison.case,
                    channel=name,
                    band=band,
                    full=_band_error(full, reference, frequency, band),
                    modal=_band_error(modal, reference, frequency, band),
                    fraction=fraction,
                )
            )
    return tuple(rows)


def _band_error(
    computed: np.ndarray, recorded: np.ndarray, frequency: np.ndarray, band: tuple[float, float]
) -> float:
    """Return the error of one amplitude spectrum in a band [Hz]."""
    return float(amplitude_error(computed[:, None], recorded[:, None], frequency, band)[0])


def _drag_table(rows: Sequence[DragComparison]) -> Table:
    cells: dict[str, list] = {
        "Channel": [row.channel for row in rows],
        "Resonance [Hz]": [row.frequency for row in rows],
    }
    for drag in DRAG_MODELS:
        cells[f"{drag}, whole band [%:.1f]"] = [100 * row.whole[drag] for row in rows]
    for drag in DRAG_MODELS:
        cells[f"{drag}, at resonance [%:.1f]"] = [100 * row.resonance[drag] for row in rows]
    title = "RAO error by drag model (option DragModel)"
    note = "; ".join(f"{drag}: {text}" for drag, text in DRAG_MODELS.items())
    return table_of("drag_models", title, cells, note)


def _tower_table(rows: Sequence[TowerComparison]) -> Table:
    cells: dict[str, list] = {
        "Load case": [r.load_case for r in rows],
        "Load": [r.channel for r in rows],
        "From [Hz:.3f]": [r.band[0] for r in rows],
        "To [Hz:.3f]": [r.band[1] for r in rows],
        "Fraction of variance [%:.1f]": [100 * r.fraction for r in rows],
        "Integrated [%:.1f]": [100 * r.full for r in rows],
        "Modal stiffness [%:.1f]": [100 * r.modal for r in rows],
    }
    note = (
        "Integrated: inertia, gravity and air loads above the section. Modal stiffness: the "
        "stiffness of the tower mode alone (option ModalTowerLoads)."
    )
    title = "Error of the tower-base loads by frequency band"
    return table_of("tower_loads", title, cells, note)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("study", help="study file that names reference time series")
    study = load(parser.parse_args().study)
    if not study.references:
        parser.error(f"{study.path} names no reference time series")
    operating_points = assemble_study(study)
    drag: Sequence[DragComparison] = ()
    tower: list[TowerComparison] = []
    for reference in study.references:
        comparison = validate_reference(operating_points, reference, quadratic_drag=False)
        tower += compare_tower_loads(operating_points, comparison)
        if comparison.kind == WAVES and not drag:
            drag = compare_drag_models(operating_points, reference)
    print_document(Document(summary=[_drag_table(drag), _tower_table(tower)]), details=True)


if __name__ == "__main__":
    main()
