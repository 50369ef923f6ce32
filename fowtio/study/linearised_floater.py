"""The values of a study that only linearisations of the whole floater give.

Such files contain the hull, the moorings and HydroDyn's additional matrices. What remains without
the study's hull and moorings is AddCLin and AddBLin, and the vertical balance gives the displaced
volume or corrects the mass.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from itertools import pairwise

import numpy as np
import scipy

from fowtio.analysis.model import Model
from fowtio.errors import FowtioError
from fowtio.study.building.model import build
from fowtio.study.building.parts import study_modules, study_mooring, study_turbine
from fowtio.study.estimates import Sourced
from fowtio.study.study_file import Study
from fowtio.study.turbine.lin_deck import model_parts
from fowtio.study.turbine.lin_files import LinFiles
from fowtio.study.turbine.linearised import (
    FLOATER_RTOL,
    Candidates,
    LinearisedTurbine,
    UnexplainedSupport,
)
from fowtio.study.turbine.structure import ROUNDING
from model.mooring.system import MooringState, MooringSystem, mooring_state

_SURGE, _HEAVE = 0, 2
_DEPTHS = np.geomspace(10.0, 4000.0, 64)  # m, among which the depth of the files is sought
_LEAST_STIFFNESS = 0.05  # of the system's; the finite steps of a linearisation leave up to 0.03
_LEAST_DAMPING = 0.001  # of the critical damping
_MASS_ROUNDING = 2 * ROUNDING  # of a mass matrix with four digits, less the added mass
_TENSION = re.compile(r"(?:MAP T\[|MD FAIRTEN)(\d+)", re.IGNORECASE)  # an output in N
_DRAG_NOTE = (
    "AddBLin is taken from the .lin files; keep it when you add the hull's drag. If the linearised"
    " hull had drag, AddBLin is slightly too large, because it includes a linear part of that drag"
)


def linearised_floater(
    study: Study, files: Sequence[LinFiles], *, has_volume: bool, adjusts_mass: bool
) -> tuple[dict[str, Sourced], list[str]]:
    """Return values of a study by their keys, and notes on them; none if the files do not tell.

    The study must be complete but for the water depth and, unless it `has_volume`, the displaced
    volume. `adjusts_mass` says that its platform mass has only the digits of the files.
    """
    moored = [row for row in files if row.has_mooring_module and row.links("HydroDyn")]
    if not (moored and study.parts.mooring):
        return {}, []
    # The calmest files separate the floater best from the turbine.
    calmest = min(moored, key=lambda row: row.entry.wind_speed)
    try:
        return _values(study, files, calmest, has_volume, adjusts_mass)
    except (FowtioError, ValueError) as error:
        if study.parts.hydrodyn:
            return {}, []
        return {}, [
            f"water depth, displaced volume, AddCLin and AddBLin are not taken from {calmest.name};"
            f" give AddCLin and AddBLin if the platform has any. The reason is: {error}"
        ]


def _values(
    study: Study, files: Sequence[LinFiles], row: LinFiles, has_volume: bool, adjusts_mass: bool
) -> tuple[dict[str, Sourced], list[str]]:
    """Return the results of `linearised_floater` from the files `row`, or raise ValueError."""
    values: dict[str, Sourced] = {}
    modules = study_modules(study)
    if not has_volume:  # a first guess, which the balance corrects
        platform = modules.elastodyn.structure.platform.mass if modules.elastodyn else 0.0
        study = _with_volume(study, (study.parts.platform_mass or platform) / modules.density)

    depth, is_depth_known = modules.depth, np.isfinite(modules.depth)
    if not is_depth_known:
        of_moorings, _ = _unexplained(study, files, row, mooring=None)
        depth, is_depth_known = _linearised_depth(study, row, of_moorings)
        source = f"the tensions in {row.name}, with which its stiffness in surge agrees"
        values |= {"depth": Sourced(depth, source)} if is_depth_known else {}
    mooring = _mooring_at(study, depth)
    rest, floater = _unexplained(study, files, row, mooring)

    balance = f"the vertical balance of {row.name}"
    excess_mass = rest.lift / floater.gravity
    if not has_volume:
        volume = (floater.hydro.volume or 0.0) + excess_mass / floater.density
        values |= {"hydro_volume": Sourced((round(volume, 2),), balance)} if is_depth_known else {}
        # The volume tells whether the hydrostatic stiffness of a file includes a weight.
        rest, _ = _unexplained(_with_volume(study, volume), files, row, mooring)
    elif adjusts_mass and is_depth_known:
        mass = float(np.round(floater.platform.mass - excess_mass))
        is_rounding = abs(excess_mass) < _MASS_ROUNDING * rest.whole.mass[_SURGE, _SURGE]
        values |= {"platform_mass": Sourced(mass, balance)} if is_rounding else {}

    # Another stiffness in heave means another hull or mass, such as ballast that only HydroDyn has.
    if _relative_stiffness(rest)[_HEAVE, _HEAVE] > FLOATER_RTOL:
        raise ValueError("the files have another stiffness in heave than the study's floater")
    if not study.parts.hydrodyn:  # which has the additional matrices
        values |= dict(_additional_matrices(rest, row))
    return values, [_DRAG_NOTE] if "damping" in values else []


def _with_volume(study: Study, volume: float) -> Study:
    if not volume > 0:  # it is NaN if heave was locked
        raise ValueError("the files do not give the displaced volume")
    return replace(study, hydro_options=study.hydro_options | {"volume": (volume,)})


def _unexplained(
    study: Study, files: Sequence[LinFiles], row: LinFiles, mooring: MooringSystem | None
) -> tuple[UnexplainedSupport, Model]:
    """Return what the files `row` have beyond the study's hull on some moorings, and that floater.

    Raises ValueError unless these files contain a floater with the mass of the study's.
    """
    modules = study_modules(study)
    # The hull is built alone. Any depth serves that purpose, and AddCLin stands for the moorings.
    parts = replace(
        study.parts,
        depth=min(modules.depth, _DEPTHS[-1]),
        stiffness=modules.hydrodyn.stiffness if modules.hydrodyn else np.zeros((6, 6)),
        mooring=None,
        controller=None,
        aerodyn=None,
        inflowwind=None,
    )
    # Without ElastoDyn's file, the linearisations must give the turbine's mass.
    entries = () if modules.elastodyn else study.linearisations
    hull = replace(study, parts=parts, linearisations=entries, thrust_table=None)
    floater = replace(build(hull), mooring=mooring)

    turbine = study_turbine(hull, study_modules(hull), files, floater.hydro)
    candidates = Candidates(turbine, partial(model_parts, floater))
    if (unexplained := LinearisedTurbine(row, candidates).unexplained_support) is None:
        raise ValueError(
            "the masses in the files are not those of the study's platform and turbine"
        )
    return unexplained, floater


def _mooring_at(study: Study, depth: float) -> MooringSystem:
    mooring = study_mooring(study, None, replace(study_modules(study), depth=depth))
    assert mooring is not None
    return mooring


def _linearised_depth(
    study: Study, row: LinFiles, of_moorings: UnexplainedSupport
) -> tuple[float, bool]:
    """Return the water depth [m] of linearised moorings, and whether two findings agree on it.

    The tensions among the outputs give the depth to their digits. Without them, the stiffness in
    surge gives it well enough to separate the moorings from AddCLin. Raises ValueError if no depth
    gives these values.
    """
    stiffness = of_moorings.excess.stiffness[_SURGE, _SURGE]

    def state_at(depth: float) -> MooringState:
        return mooring_state(_mooring_at(study, depth), of_moorings.offset)

    def stiffness_error(depth: float) -> float:
        return state_at(depth).stiffness[_SURGE, _SURGE] / stiffness - 1

    if not (tensions := _tension_outputs(row)):
        return _root(stiffness_error), False

    def tension_error(depth: float) -> float:
        found = state_at(depth).fairlead_tension
        return sum(found[line] - tension for line, tension in tensions.items() if line < len(found))

    depth = float(f"{_root(tension_error):.4g}")
    return depth, abs(stiffness_error(depth)) < _LEAST_STIFFNESS


def _tension_outputs(row: LinFiles) -> dict[int, float]:
    """Return the mean fairlead tensions [N] among the outputs, by the index of their line."""
    tensions = {}
    for index, name in enumerate(row.records[0].output_names):
        if match := _TENSION.match(name):
            mean = np.mean([record.output_point[index] for record in row.records])
            tensions[int(match[1]) - 1] = float(mean)
    return tensions


def _root(error: Callable[[float], float]) -> float:
    """Return the least depth [m] at which an error of the moorings vanishes; raise ValueError."""
    errors = {}
    for depth in _DEPTHS:
        with suppress(FowtioError, ValueError):  # the lines are too short or too long for it
            errors[depth] = error(depth)
    for (shallow, first), (deep, second) in pairwise(errors.items()):
        if first < 0 <= second:
            return scipy.optimize.brentq(error, shallow, deep, xtol=1e-3)
    raise ValueError("the moorings are not the linearised ones at any depth")


def _relative_stiffness(rest: UnexplainedSupport) -> np.ndarray:
    """Return the magnitude (6, 6) of the unexplained stiffness over that of the whole system."""
    return _relative(rest.excess.stiffness, np.abs(np.diag(rest.whole.stiffness)))


def _relative(matrix: np.ndarray, diagonal: np.ndarray) -> np.ndarray:
    """Return the magnitudes (6, 6) of a matrix over a scale (6,); zero where that is zero."""
    scale = np.sqrt(np.outer(diagonal, diagonal))
    return np.divide(np.abs(matrix), scale, out=np.zeros((6, 6)), where=scale > 0)


def _additional_matrices(rest: UnexplainedSupport, row: LinFiles) -> Iterator[tuple[str, Sourced]]:
    """Yield the keys and values of AddCLin and AddBLin, unless they are negligible."""
    whole, excess = rest.whole, rest.excess
    stiffness = _without_noise(excess.stiffness, _relative_stiffness(rest) > _LEAST_STIFFNESS)
    if stiffness.any():
        source = f"the stiffness of {row.name}, less turbine, hydrostatics and moorings"
        yield "stiffness", Sourced(stiffness, source)

    # Only the symmetric part of a damping matrix takes energy from the motion.
    symmetric = (excess.damping + excess.damping.T) / 2
    critical = 2 * np.sqrt(np.abs(np.diag(whole.mass) * np.diag(whole.stiffness)))
    is_significant = _relative(symmetric, critical) > _LEAST_DAMPING
    is_significant[np.diag_indices(6)] &= np.diag(symmetric) > 0
    if (damping := _without_noise(symmetric, is_significant)).any():
        yield "damping", Sourced(damping, f"the damping of {row.name}, less the turbine's")


def _without_noise(matrix: np.ndarray, is_significant: np.ndarray) -> np.ndarray:
    """Return the significant terms (6, 6) with three digits.

    A coupling counts only between motions that have terms of their own, because the finite
    rotations of a linearisation leave couplings that do not exist.
    """
    has_own_term = np.diag(is_significant)
    kept = matrix * is_significant * np.outer(has_own_term, has_own_term)
    return np.array([[float(f"{value:z.3g}") for value in row] for row in kept])
