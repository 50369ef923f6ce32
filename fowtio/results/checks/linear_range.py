"""Checks of load cases beyond the linear range: what was corrected, and what was not."""

from collections.abc import Iterator
from itertools import compress

from fowtio.alerts import INFO
from fowtio.analysis.linear_range import LARGE_OFFSETS, ROTATION, SHAPE, TAUT, nonlinearities
from fowtio.analysis.model import Model
from fowtio.analysis.results import CaseSolution
from fowtio.results.checks.registry import Finding, check
from fowtio.results.corrections import corrected_subject
from fowtio_model.mooring.channels import is_tension

_SIMULATE = "Simulate the load case with fowtio openfast."
_CORRECT = "fowtio run and fowtio loads correct this, unless NonlinearRecords is false."
_ERRORS = {  # by kind: the affected results, and how wrong they can be
    ROTATION: ("The extremes of all motions and loads", "wrong by tens of per cent"),
    LARGE_OFFSETS: ("The offsets and tensions", "wrong by tens of per cent"),
    TAUT: ("The maxima and fatigue loads (DELs) of the tensions", "a third too low"),
    SHAPE: ("The fatigue loads (DELs) of the tensions", "a fifth too low"),
}


@check("loads", "corrected", "", INFO)
def _corrected(model: Model, item: CaseSolution) -> Iterator[Finding]:
    if (correction := item.correction) is None:
        return
    yield Finding(
        correction.effects[0].kind,
        f"In {item.case.name!r}, the statistics of {corrected_subject(correction.channels)} come"
        f" from {correction.duration / 3600:.2g} hours of nonlinear records, because"
        f" {correction.effects[0].cause}. Spectra and RAOs remain linear.",
        size=correction.effects[0].size,
        channels=correction.channels,
    )


@check("loads", "large_motion", _SIMULATE)
def _large_motions(model: Model, item: CaseSolution) -> Iterator[Finding]:
    yield from _uncorrected(item, ROTATION, LARGE_OFFSETS)


@check("loads", "taut_line", _SIMULATE)
def _taut_lines(model: Model, item: CaseSolution) -> Iterator[Finding]:
    yield from _uncorrected(item, TAUT)


@check("loads", "line_shape", _SIMULATE)
def _changing_shapes(model: Model, item: CaseSolution) -> Iterator[Finding]:
    yield from _uncorrected(item, SHAPE)


def _uncorrected(item: CaseSolution, *kinds: str) -> Iterator[Finding]:
    """Report the effects of some kinds that the statistics of a load case lack."""
    for effect in nonlinearities(item, kinds):
        results, error = _ERRORS[effect.kind]
        channels = effect.channels
        if effect.kind == TAUT:  # the offsets are corrected too, but hardly change
            channels = tuple(compress(channels, is_tension(channels)))
        why = f"They are not fully corrected, because {effect.obstacle}."
        yield Finding(
            effect.kind,
            f"{results} in {item.case.name!r} can be {error}, because {effect.cause}."
            f" {why if effect.obstacle else 'They are those of the linear model.'}",
            size=effect.size,
            channels=channels,
            remedy=None if effect.obstacle else _CORRECT,
        )
