"""Multi-blade coordinate transformation (MBC) and modal analysis of linearisation files."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

import numpy as np

from fowtio.alerts import INFO, WARNING, Alert, with_count
from fowtio.errors import FowtioError, ModelError
from fowtio.formats.openfast.fast7 import read_records
from fowtio.formats.openfast.linearisation import is_numbered, root_name, system_files
from fowtio.formats.text import find_paths
from fowtio.progress import Progress, entry_point, log
from fowtio.report.quantities import dof_label
from fowtio.results.report.campbell import Campbell, campbell_of_modes, condition_label
from fowtio.study.turbine.lin_deck import deck_second_order
from fowtio.study.turbine.lin_files import IDLING, WIND_TOLERANCE, has_euler_angles, have_same_speed
from fowtio_model.describe import brief_repr
from fowtio_model.turbine.linearisation import mbc as transformation
from fowtio_model.turbine.linearisation.load_inputs import LoadInputs
from fowtio_model.turbine.linearisation.modes import (
    STANDSTILL,
    NamedModes,
    named_by_track,
    state_space_modes,
)
from fowtio_model.turbine.linearisation.state_space import Linearisation
from fowtio_model.turbine.linearisation.turbine import SecondOrder, in_model_axes, second_order

_MAX_HARMONIC = 0.06  # remains of 3P if one of two azimuths is a time step (2°) late
MAX_VARIATION = 0.1  # of an eigenvalue; the error of the average is of the order of its square
NEGATIVE_DAMPING = -1e-3  # finite differences give an undamped mode up to 1e-4
_MAX_AZIMUTH_STIFFNESS = 0.003  # 1/s², the square of a surge frequency
_DIVERGENCE = 0.01  # 1/s; a slower divergence may be an error of the finite differences


@dataclass(frozen=True, eq=False, kw_only=True)
class AveragedPoint:
    """The azimuth-averaged model of one operating point.

    Attributes
    ----------
    wind_speed : float
        [m/s]; NaN if the files do not state it.
    azimuths : (n,) array
        [rad]
    state_space : Linearisation
        A, B, C and D with `state_names`, `input_names` and `output_names`.
    second_order : SecondOrder
        `mass`, `damping` and `stiffness` with their `dofs`; `mass_source` tells what they are.
    variation : (k,) array
        Largest relative change with azimuth of the eigenvalue of each mode.
    periodicity : pair of float
        Relative variation of A before and after the transformation; NaN for one azimuth.
    """

    files: tuple[Path, ...]
    wind_speed: float
    blades: int
    azimuths: np.ndarray
    state_space: Linearisation
    second_order: SecondOrder
    mass_source: str
    eigenvalues: np.ndarray
    modes: NamedModes
    variation: np.ndarray
    periodicity: tuple[float, float]

    __repr__ = brief_repr

    @property
    def label(self) -> str:
        """Wind speed and rotor speed."""
        return condition_label(self.wind_speed, self.state_space.rotor_speed)


@dataclass(frozen=True, eq=False, kw_only=True)
class MbcResult:
    """The operating points in ascending order of wind and rotor speed, and their tracked modes."""

    points: tuple[AveragedPoint, ...]
    campbell: Campbell
    alerts: tuple[Alert, ...]


@entry_point
def mbc(files: str | Path | Sequence[str | Path], *, progress: Progress | None = None) -> MbcResult:
    """Transform linearisations to multi-blade coordinates, average them and find their modes.

    Parameters
    ----------
    files : path or sequence of paths
        .lin files of OpenFAST or FAST v7, patterns with `*`, or folders, which are searched with
        their subfolders. They are grouped into operating points by run, wind and rotor speed.
    progress : callable, optional
        A function, such as `print`, that receives a message at each step.

    Returns
    -------
    MbcResult
        With `campbell`, `alerts` and `points`. Each point has `state_space` (A, B, C, D),
        `second_order` (mass, damping, stiffness), `modes`, `eigenvalues` and `periodicity`.

    Raises
    ------
    ModelError
        With all files that are missing, unreadable or without states.

    Examples
    --------
    >>> result = fowtio.mbc("my_study/linearisation/turbine/U08/m.*.lin")
    >>> result.points[0].state_space.A, result.campbell.names
    """
    groups = _operating_points(_read([files] if isinstance(files, str | Path) else files))
    averages = [_averaged(records) for records in groups]
    modes = named_by_track([p.modes for p in averages])
    points = tuple(replace(p, modes=m) for p, m in zip(averages, modes, strict=True))
    alerts = [a for p, g in zip(points, groups, strict=True) for a in _alerts(p, g[0])]
    speeds = [(p.wind_speed, p.state_space.rotor_speed) for p in points]
    operating = [abs(rotor_speed) >= IDLING for _, rotor_speed in speeds]
    return MbcResult(
        points=points,
        campbell=campbell_of_modes("Linearisation", points[0].blades, speeds, operating, modes),
        alerts=tuple(dict.fromkeys([*alerts, *_mixed_models(points)])),
    )


def _files(name: str | Path) -> Iterator[Path]:
    for path in [Path(name)] if Path(name).exists() else find_paths(".", str(name)):
        for file in sorted(path.rglob("*.lin")) if path.is_dir() else [path]:
            if not any(part.startswith(".") for part in file.relative_to(path).parts):
                yield file


def _read(names: Sequence[str | Path]) -> list[Linearisation]:
    """Read the linearisations in files, folders or patterns; ModelError lists all problems."""
    paths_of_name = {name: list(_files(name)) for name in names}
    problems = [f"{name}: no .lin file found" for name, paths in paths_of_name.items() if not paths]
    distinct = {file.resolve(): file for paths in paths_of_name.values() for file in paths}
    files = system_files(distinct.values())
    records: list[Linearisation] = []
    for k, file in enumerate(files, 1):
        log.info("reading file %d of %d", k, len(files))
        try:
            records += read_records(file)
        except FowtioError as error:
            problems.append(str(error))
    problems += [
        f"{r.source}: no structural states; switch on degrees of freedom in ElastoDyn"
        for r in records
        if not transformation.state_pairs(r)[0]  # the indices of the displacements
    ]
    if problems or not records:
        raise ModelError("\n".join(problems) or "no linearisation files are given")
    return records


def _run(record: Linearisation) -> Path:
    """Return the deck ROOT.fst of a file ROOT.N.lin; other files form one run per folder."""
    path = Path(record.source)
    if "FAST v7" in record.modules:
        return path
    return path.with_name(f"{root_name(path)}.fst") if is_numbered(path) else path.parent


def _operating_points(records: Sequence[Linearisation]) -> list[list[Linearisation]]:
    """Group the records by run and operating point, in the order of wind and rotor speed."""

    def same(a: Linearisation, b: Linearisation) -> bool:
        return (
            (_run(a), a.state_names) == (_run(b), b.state_names)
            and abs((a.wind_speed or 0) - (b.wind_speed or 0)) <= WIND_TOLERANCE
            and have_same_speed(a, b)
        )

    groups: dict[Linearisation, list[Linearisation]] = {}
    for record in records:
        first_of_group = next((first for first in groups if same(first, record)), record)
        groups.setdefault(first_of_group, []).append(record)
    return sorted(groups.values(), key=lambda g: (g[0].wind_speed or 0, g[0].rotor_speed))


def _averaged(records: Sequence[Linearisation]) -> AveragedPoint:
    """Average the azimuths of one operating point in multi-blade coordinates; find its modes."""
    first, blades = records[0], transformation.blade_count(records[0])
    try:
        mean, periodic = transformation.multi_blade(records, blades)
    except ValueError as error:
        raise ModelError(f"{first.source}: {error}") from None

    # `periodic` (azimuths, states, states) has the transformed A of each record. The `variation` of
    # a mode is the largest relative change of its eigenvalue among these. A turning rotor has no
    # stiffness against its azimuth, so that column of A is set to zero if it shows one.
    valid_columns = ~_spurious_azimuth(mean)
    modes, variation = state_space_modes(
        replace(mean, A=mean.A * valid_columns), periodic * valid_columns
    )
    # The periodicity is the relative variation of A with azimuth, before and after transformation.
    before, after = map(transformation.periodicity, (np.array([r.A for r in records]), periodic))
    equations, mass_source = _second_order(records, mean, blades)
    several_azimuths = len(records) > 1
    return AveragedPoint(
        files=tuple(dict.fromkeys(Path(record.source) for record in records)),
        wind_speed=np.nan if first.wind_speed is None else first.wind_speed,
        blades=blades,
        azimuths=np.array([record.azimuth for record in records]),
        state_space=mean,
        second_order=equations,
        mass_source=mass_source,
        eigenvalues=np.linalg.eigvals(mean.A).astype(complex),
        modes=modes,
        variation=variation if several_azimuths else variation + np.nan,
        periodicity=(before, after) if several_azimuths else (np.nan, np.nan),
    )


def _spurious_azimuth(mean: Linearisation) -> np.ndarray:
    """Return the mask (x,) of the azimuth if it has a stiffness, which a turning rotor lacks."""
    generator = np.array(mean.state_dof) == "generator_azimuth"
    azimuth, speed = generator & (mean.state_rate == 0), generator & (mean.state_rate == 1)
    stiff = np.abs(mean.A[speed, azimuth]).sum() > _MAX_AZIMUTH_STIFFNESS
    return azimuth & stiff & (abs(mean.rotor_speed) > STANDSTILL)


def _second_order(
    records: Sequence[Linearisation], mean: Linearisation, blades: int
) -> tuple[SecondOrder, str]:
    """Return M, B and K, and the source of M. State matrices alone give only M⁻¹B and M⁻¹K.

    The `records` are the azimuths of one operating point, and `mean` is their multi-blade average.
    """
    deck, reason = _run(records[0]), "no deck of the same name is beside the files"
    if deck.suffix == ".fst" and deck.is_file():
        try:
            return deck_second_order(records, deck), f"the deck {deck.name}"
        except (FowtioError, ValueError) as error:
            reason = str(error)

    if "M" in records[0].jacobians:
        mass = transformation.mean_mass(records, [r.jacobians["M"] for r in records], blades)
        return second_order(mean, mass), "the file"

    # The accelerations per unit of ElastoDyn's load inputs give the inverse mass matrix.
    positions, rates = transformation.state_pairs(mean)
    only_elastodyn = all(mean.state_dof[k] for k in positions)
    if only_elastodyn and LoadInputs(records[0]).complete:
        mean = in_model_axes(mean, has_euler_angles(mean))
        mass = np.linalg.inv(LoadInputs(mean).inverse_mass)
        return second_order(transformation.quasi_static(mean), mass), "the load inputs"

    # Without a source of M, the equations are given per unit mass.
    keys = transformation.state_keys(mean)
    accelerations = transformation.quasi_static(mean).A[rates]
    return SecondOrder(
        dofs=tuple(keys[k] for k in positions),
        mass=np.eye(len(positions)),
        damping=-accelerations[:, rates],
        stiffness=-accelerations[:, positions],
        wind_force=None,
        point=mean.state_point[positions],
        rotor_speed=mean.rotor_speed,
    ), f"identity ({reason})"


def _alerts(point: AveragedPoint, record: Linearisation) -> Iterator[Alert]:
    """Yield the alerts of an averaged operating point; `record` is one of its original azimuths."""
    turning = abs(record.rotor_speed) > STANDSTILL
    if turning:
        yield from _averaging_warnings(point, record)
    yield from _instability_warnings(point)
    # D is (outputs, inputs), so its shape counts the signals before and after the transformation.
    if lost := sum(record.D.shape) - sum(point.state_space.D.shape):
        text = f"The averaged model lacks {with_count(lost, 'signal')} that only some blades have."
        yield Alert(severity=INFO, code="assumption", message=text)


def _warning(
    point: AveragedPoint, code: str, kind: str, message: str, remedy: str, size: float = 0.0
) -> Alert:
    return Alert(
        severity=WARNING,
        code=code,
        kind=kind,
        message=f"{point.label}: {message}",
        remedy=remedy,
        size=float(size),
    )


def _averaging_warnings(point: AveragedPoint, record: Linearisation) -> Iterator[Alert]:
    """Yield a warning for each reason to doubt the average of a turning rotor."""
    _, remaining = transformation.azimuth_weights(point.azimuths, point.blades)
    if remaining > _MAX_HARMONIC:
        yield _warning(
            point,
            "azimuths",
            "remaining",
            "the modes are inaccurate, because the average of"
            f" {with_count(len(point.azimuths), 'azimuth')} retains {100 * remaining:.0f} % of the"
            f" {point.blades}P variation.",
            "Linearise at four or more equally spaced azimuths.",
            remaining,
        )
    if _spurious_azimuth(point.state_space).any():
        yield _warning(
            point,
            "periodicity",
            "azimuth_state",
            "the averaged matrix A makes the torque depend on the azimuth, which is spurious. The"
            " modes omit this column of A.",
            "Remove the azimuth state from A before you design a controller.",
        )
    is_beamdyn_state = [name.startswith("BD") for name in record.state_names]
    if record.state_rotating[is_beamdyn_state].any():
        yield _warning(
            point,
            "beamdyn_states",
            "frozen_frame",
            "the frequencies are too low, by 2 to 8 % for the tower's side-side mode at rated"
            " speed. OpenFAST 5.0 marks BeamDyn's states as rotating, but writes their matrices"
            " in a frozen frame (its issue 3394).",
            "Check the modes against those at standstill, or with CompElast 1.",
            abs(record.rotor_speed),
        )
    if point.blades < 3:
        yield _warning(
            point,
            "periodicity",
            "few_blades",
            "the averaged modes are approximate, because a rotor with fewer than three blades"
            " remains periodic in any coordinates.",
            "For exact modes, use a Floquet analysis.",
        )
    elif not record.state_rotating[is_beamdyn_state].all():
        yield _warning(
            point,
            "periodicity",
            "not_transformed",
            "the blade modes may be wrong, because BeamDyn's states are not in the rotating"
            " frame, and so are not transformed.",
            "Check the modes against a linearisation with CompElast 1.",
        )
    elif (point.variation > MAX_VARIATION).any():
        k = point.variation.argmax()
        yield _warning(
            point,
            "periodicity",
            "varying_mode",
            f"the mode '{dof_label(point.modes.names[k])}' is uncertain, because its eigenvalue"
            f" varies by {100 * point.variation[k]:.0f} % with the azimuth.",
            "Check that the blades are equal and that the operating point is steady.",
            point.variation[k],
        )


def _instability_warnings(point: AveragedPoint) -> Iterator[Alert]:
    """Yield a warning if the averaged model is unstable."""
    model = point.state_space
    # This mask selects the state of the azimuth angle, and not that of its rate.
    azimuth = (np.array(model.state_dof) == "generator_azimuth") & (model.state_rate == 0)
    # The azimuth is neutrally stable, so its averaged column of A is set to zero.
    eigenvalues = np.linalg.eigvals(model.A * ~azimuth)
    real = eigenvalues[eigenvalues.imag == 0].real
    modes = point.modes
    instabilities = [
        f"{dof_label(name)} has a damping ratio of {100 * ratio:.2f} %"
        for name, ratio in zip(modes.names, modes.damping_ratio, strict=True)
        if ratio < NEGATIVE_DAMPING
    ]
    instabilities += [
        f"a real eigenvalue is {value:+.3g} 1/s" for value in real if value > _DIVERGENCE
    ]
    if instabilities:
        remedy = "Check that the operating point is steady; drag or a controller may stabilise it."
        text = f"the linear model is unstable: {'; '.join(instabilities)}."
        yield _warning(point, "unstable_mode", "growing", text, remedy, eigenvalues.real.max())


def _mixed_models(points: Sequence[AveragedPoint]) -> Iterator[Alert]:
    """Warn if the runs repeat an operating point, or differ in their degrees of freedom."""
    repeated = [label for label, count in Counter(p.label for p in points).items() if count > 1]
    dof_sets = {frozenset(p.modes.dofs) - {"generator_azimuth"} for p in points}
    if repeated or len(dof_sets) > 1:
        cause = "the runs have different degrees of freedom"
        if repeated:
            cause = f"several runs are at {'; '.join(repeated)}"
        yield Alert(
            severity=WARNING,
            code="mixed_models",
            message=f"The Campbell diagram connects modes of different models, because {cause}.",
            remedy="Give the files of one model only.",
        )
