"""Second-order wave forces: those that a deck's HydroDyn asks for, or those of another file."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.deck.hydrodyn import HydroDyn
from fowtio.formats.deck.modules import Modules
from fowtio.formats.hydro.aqwa_ah1 import read_ah1_bodies
from fowtio.formats.hydro.aqwa_lis import read_aqwa_bodies
from fowtio.formats.hydro.aqwa_qtf import read_aqwa_qtf
from fowtio.formats.hydro.common import choose_bodies, per_body
from fowtio.formats.hydro.wamit import as_period
from fowtio.formats.hydro.wamit_qtf import read_wamit_drift, read_wamit_second_order
from fowtio.formats.text import find_file
from fowtio_model.hydro.bodies import HydroBody, body_motions, superposed_qtf
from fowtio_model.hydro.coefficients import HydroCoefficients
from fowtio_model.hydro.qtf import QTF, RELATIVE_STEP, newman_transfer

DRIFT_USES = ("full", "newman", "mean", "none")
SURFACE_DRAG = ("deck", "yes", "no")
_ASKED = {  # names in HydroDyn's file: how the data are used, and the files that have them
    "MnDrift": ("mean", (7, 8, 9, 10, 11, 12)),
    "NewmanApp": ("newman", (7, 8, 9, 10, 11, 12)),
    "DiffQTF": ("full", (10, 11, 12)),
}
_USUAL_LENGTH = 25.0  # m, the cube root of the volume of a floater
_WORDS = {
    "full": "full difference-frequency transfer functions",
    "newman": "Newman's approximation",
    "mean": "mean drift alone",
}


class NoSecondOrderFile(FormatError):
    """A deck asks for second-order forces whose file is not there."""


def deck_drift(modules: Modules, use: str = "full") -> QTF | None:
    """Return the second-order forces at difference frequencies of a deck, None without any.

    As in HydroDyn, MnDrift, NewmanApp or DiffQTF selects a file beside the coefficients. Forces are
    zero outside its frequencies, and for modes that it lacks. `use` is "full", "newman", "mean" or
    "none"; the simpler of this model and the deck's applies. Raises FormatError.
    """
    if modules.hydrodyn is None or use == "none" or not (asked := _asked_file(modules.hydrodyn)):
        return None
    name, suffix = asked
    deck_use, _ = _ASKED[name]
    use = max(use, deck_use, key=DRIFT_USES.index)  # simpler models come later
    paths = [
        _file_beside(modules.hydrodyn, f.coefficients, suffix, name) for f in modules.hydrodyn.files
    ]
    return _with_band(_of_bodies(modules, paths, use), use, modules)


def file_forces(
    path: Path,
    hydro: HydroCoefficients,
    use: str,
    options: Mapping[str, Any] | None,
    modules: Modules | None,
    hydro_file: Path | None = None,
) -> tuple[QTF, QTF | None]:
    """Return the QTFs of a study's DriftFile at difference and at sum frequencies.

    Only AQWA's files (.qtf) have sum frequencies; otherwise the second result is None. `use` is the
    model of the forces: "full", "newman" or "mean". `hydro` supplies depth, density and gravity.

    `options` are those of the study's HydroFile: body, point, frequency and length. They are None
    without a HydroFile. A WAMIT file then has the deck's length scale, and the position of its only
    body. AQWA's `hydro_file` can give the centres of gravity. Raises FormatError.
    """
    step = RELATIVE_STEP * hydro.frequency_scale
    if path.suffix.lower() == ".qtf":
        body = options.get("body") if options else None
        drift, sum_forces = _aqwa(path, hydro, step, use, body, hydro_file)
        return _with_band(drift, use, modules), sum_forces if use == "full" else None

    if use == "full" and not path.suffix.lower().endswith("d"):  # it has mean drift forces only
        use = "newman"
    if options is None:
        assert modules is not None
        assert modules.hydrodyn is not None
        if len(modules.hydrodyn.bodies) == 1:
            return _with_band(_of_bodies(modules, [path], use), use, modules), None
        options = {"length": modules.hydrodyn.length_scale}

    frequency = options.get("frequency", "period")
    body_forces = _wamit(path, hydro, step, options.get("length", 1.0), frequency)
    chosen = choose_bodies(path, options.get("body"), range(1, len(body_forces) + 1))
    points = options.get("point", np.zeros(3 * len(chosen)))
    bodies = [
        HydroBody(position=p) for p in per_body(path, "a point", points, len(chosen), width=3)
    ]
    phase_origins = np.zeros((len(chosen), 3))  # WAMIT's phases refer to the origin
    drift = _joined([body_forces[k] for k in chosen], bodies, phase_origins, use, hydro)
    return _with_band(drift, use, modules), None


def _with_band(drift: QTF, use: str, modules: Modules | None) -> QTF:
    """Return difference-frequency forces with the band of a deck and of their use."""
    band = (0.0, 0.0 if use == "mean" else np.inf)
    if use == "full" and modules and (water := modules.sea or modules.hydrodyn):
        band = water.input.number("WvLowCOffD", 0.0), water.input.number("WvHiCOffD", np.inf)
    words = _WORDS[use]
    filled = drift.filled if use == "full" else None
    if filled is not None:
        words = f"with Newman's approximation for the {100 * filled.mean():.0f} % of the pairs of"
        words += " periods that are missing"
    return replace(drift, band=band, source=f"{drift.source}, {words}", filled=filled)


def asks_for_drift(hydrodyn: HydroDyn) -> bool:
    """Return whether MnDrift, NewmanApp or DiffQTF is switched on."""
    return any(hydrodyn.input.integer(name, 0) for name in _ASKED)


def stretches_waves(modules: Modules) -> bool:
    """Return whether the deck extends the wave kinematics above still water (WaveStMod)."""
    return modules.sea is not None and modules.sea.input.integer("WaveStMod", 0) != 0


def deck_sum_forces(modules: Modules, use: str = "full") -> QTF | None:
    """Return the second-order forces at sum frequencies of a deck (SumQTF), None without any.

    Parameters
    ----------
    use : str
        Model of the second-order forces. Only "full" has sum frequencies.

    Raises
    ------
    FormatError
        SumQTF has an invalid value, or the file that it selects is missing or cannot be read.
    """
    if modules.hydrodyn is None or use != "full":
        return None
    hydrodyn = modules.hydrodyn.input
    kind = hydrodyn.integer("SumQTF", 0)
    if kind == 0 or not modules.hydrodyn.potential_flow:
        return None
    if kind not in (10, 11, 12):
        expected = "SumQTF 0, 10, 11 or 12"
        raise hydrodyn.error("SumQTF", expected, str(kind))
    paths = [
        _file_beside(modules.hydrodyn, file.coefficients, f".{kind}s", "SumQTF")
        for file in modules.hydrodyn.files
    ]
    forces = _of_bodies(modules, paths, use)
    water = modules.sea.input if modules.sea is not None else hydrodyn
    return replace(
        forces,
        band=(water.number("WvLowCOffS", 0.0), water.number("WvHiCOffS", np.inf)),
        source=f"{forces.source}, full sum-frequency transfer functions",
    )


def _step(modules: Modules) -> float:
    """Return the frequency step [rad/s] of the integrals over pairs of waves."""
    hydrodyn = modules.hydrodyn
    assert hydrodyn is not None
    length = max(np.cbrt(hydrodyn.volume), hydrodyn.members.length_scale)
    if not length:  # the volume is in HydroFile
        length = modules.elastodyn.structure.hub_height / 4 if modules.elastodyn else _USUAL_LENGTH
    return RELATIVE_STEP * float(np.sqrt(modules.gravity / length))


def _asked_file(module: HydroDyn) -> tuple[str, str] | None:
    """Return the switch that asks for difference-frequency forces, and the suffix of their file."""
    hydrodyn = module.input
    names = [n for n in _ASKED if hydrodyn.has(n) and hydrodyn.integer(n) != 0]
    if not names or not module.potential_flow:
        return None
    name, file_number = names[0], hydrodyn.integer(names[0])
    _, allowed = _ASKED[name]
    if len(names) > 1 or file_number not in allowed:
        expected = f"{name} 0 or one of {', '.join(map(str, allowed))}, and 0 for the other two"
        switches = ", ".join(f"{n} {hydrodyn.text(n)}" for n in names)
        raise hydrodyn.error(name, expected, switches)
    return name, f".{file_number}d" if file_number >= 10 else f".{file_number}"


def _file_beside(module: HydroDyn, stem: Path, suffix: str, name: str) -> Path:
    """Return the second-order file `stem` + `suffix`, which HydroDyn's switch `name` asks for."""
    hydrodyn = module.input
    path = find_file(stem.parent, stem.name + suffix)
    if path is None:
        hint = (
            f"{name} {hydrodyn.text(name)} needs it; WaveDrift none in a study file leaves it out"
        )
        line = hydrodyn.line(name)
        expected = f"a file {stem.name}{suffix} for PotFile and {name}"
        raise NoSecondOrderFile(module.path, line, expected, "none", hint)
    return path


def _of_bodies(modules: Modules, paths: Sequence[Path], use: str) -> QTF:
    """Return the second-order forces on all bodies of a deck, summed about the origin.

    `paths` has one second-order file for each PotFile of HydroDyn. `use` is the model of the
    forces: "full", "newman" or "mean".
    """
    module = modules.hydrodyn
    assert module is not None
    parts, bodies, phase_origins = [], [], []
    for file, path in zip(module.files, paths, strict=True):
        body_forces = _wamit(path, modules, _step(modules), file.length_scale)
        # A file's headings and phases refer to its own wave axes, `file.waves`. The reference yaw
        # of the platform, `module.yaw`, turns all bodies and headings.
        for part, body in zip(body_forces, file.bodies, strict=False):
            parts.append(replace(part, heading=part.heading + file.waves.rotation))
            bodies.append(replace(body, rotation=body.rotation + module.yaw))
            phase_origins.append(file.waves.position)
    forces = _joined(parts, bodies, np.array(phase_origins), use, modules)
    return replace(forces, heading=forces.heading + module.yaw)


def _joined(
    body_forces: Sequence[QTF],
    bodies: Sequence[HydroBody],
    phase_origins: np.ndarray,
    use: str,
    water: Modules | HydroCoefficients,
) -> QTF:
    """Return the sum about the origin of `body_forces`, the QTFs of the bodies in their own axes.

    `phase_origins` (bodies, 3) are the points to which their wave phases refer [m]. `use` is
    "full", "newman" or "mean". Newman's approximation is not linear, so it is applied before the
    forces are moved.
    """
    if np.array_equal(body_motions(bodies), np.eye(6)):  # one unrotated body at the origin
        return body_forces[0] if use == "full" else replace(body_forces[0], transfer=None)
    about_origin = []
    for forces, body in zip(body_forces, bodies, strict=True):
        motion = body_motions([body])
        transfer = forces.transfer if use == "full" else None
        if use == "newman":
            transfer = np.array([newman_transfer(mean) for mean in forces.mean])
        transfer = None if transfer is None else transfer @ motion
        about_origin.append(replace(forces, mean=forces.mean @ motion, transfer=transfer))
    return superposed_qtf(about_origin, phase_origins, water.depth, water.gravity)


def _per_body(path: Path, force: np.ndarray, sums: bool, **grid: Any) -> list[QTF]:
    """Split the second-order forces of a file into one QTF for each body.

    `force` is (headings, frequencies, frequencies, 6 × bodies), or has one frequency axis if it is
    the mean drift alone. `sums` marks sum-frequency forces, which have no mean. `grid` has the
    fields omega, heading and step. Newman's approximation fills the pairs that are NaN.
    """
    is_full_qtf = force.ndim == 4
    # The mean drift is the diagonal of the QTF, where both frequencies are equal.
    mean = np.einsum("pnnk->pnk", force) if is_full_qtf else force
    if not len(mean) or np.any(np.isnan(mean)):
        expected = "forces of equal headings and equal periods for every period"
        raise FormatError(path, None, expected, "fewer", "Is the file complete?")
    is_missing = np.isnan(force)
    if is_full_qtf and not sums:  # some programs write zeros for the pairs that they omit
        has_mean = np.abs(mean).max(axis=-1) > 0
        is_blank = has_mean[:, :, None] & has_mean[:, None] & ~force.any(axis=-1)
        is_missing |= is_blank[..., None]
    filled = is_missing.any(axis=(0, -1)) if is_missing.any() else None
    if filled is not None and sums:
        lacking = f"{100 * filled.mean():.0f} % fewer"
        hint = "No approximation is known at sum frequencies. Complete the file, or set SumQTF to 0"
        raise FormatError(path, None, "forces for all pairs of periods", lacking, hint)
    if filled is not None:
        force = np.where(is_missing, [newman_transfer(forces.real) for forces in mean], force)
    return [
        QTF(
            mean=mean[..., k : k + 6].real * (not sums),
            transfer=force[..., k : k + 6] if is_full_qtf else None,
            band=(0.0, np.inf),
            source=path.name,
            sums=sums,
            filled=filled,
            **grid,
        )
        for k in range(0, force.shape[-1], 6)
    ]


def _wamit(
    path: Path,
    water: Modules | HydroCoefficients,
    step: float,
    length: float,
    frequency: str = "period",
) -> list[QTF]:
    """Return the dimensional second-order forces on each body of a WAMIT file.

    `step` is the frequency step of the QTF [rad/s] and `length` is WAMIT's ULEN [m]. `frequency`
    says what the first column of the file holds.
    """
    # The suffix of a full QTF ends in d (difference) or s (sum); other files have mean drift.
    kind = path.suffix.lower()[-1:]
    is_full_qtf = kind in ("d", "s")
    data = read_wamit_second_order(path) if is_full_qtf else read_wamit_drift(path)
    period = as_period(path, data.period, frequency, length, water.depth, water.gravity)

    # Only pairs of waves with the same heading are used. Modes that the file lacks are zero.
    same_heading = np.flatnonzero(np.abs(np.diff(data.headings, axis=1)[:, 0]) < 1e-6)
    heading = np.radians(data.headings[same_heading, 0])
    modes = np.array(data.modes)
    body_count = (modes.max(initial=1) + 5) // 6  # WAMIT counts six modes per body, from 1
    force = np.zeros((len(heading), *data.force.shape[1:-1], 6 * body_count), dtype=complex)
    force[..., modes[modes > 0] - 1] = data.force[same_heading][..., modes > 0]

    ascending = np.argsort(-period)
    omega = 2 * np.pi / period[ascending]
    force = force[:, ascending]
    if is_full_qtf:
        force = force[:, :, ascending]

    # WAMIT divides forces by ρ g L and moments by ρ g L².
    powers = np.tile(np.repeat([1.0, 2.0], 3), body_count)
    force = force * (water.density * water.gravity * length**powers)
    return _per_body(path, force, sums=kind == "s", omega=omega, heading=heading, step=step)


def _aqwa_bodies(
    path: Path, body: str | None, hydro_file: Path | None
) -> tuple[list[HydroBody], float]:
    """Return the structures of the run that wrote a .QTF file, and its unit of mass [kg]."""
    readers = {".lis": read_aqwa_bodies, ".ah1": read_ah1_bodies}
    beside = (find_file(path.parent, path.stem + suffix) for suffix in readers)
    for file in (*beside, hydro_file):
        if file is not None and (read := readers.get(file.suffix.lower())):
            return read(file, body)
    expected = f"{path.stem}.LIS or {path.stem}.AH1 beside it, or such a file as HydroFile"
    hint = "Its centre of gravity is the reference point of the moments"
    raise FormatError(path, None, expected, "none", hint)


def _aqwa(
    path: Path,
    hydro: HydroCoefficients,
    step: float,
    use: str,
    body: str | None,
    hydro_file: Path | None,
) -> tuple[QTF, QTF]:
    """Return AQWA's difference and sum forces, moved from the centres of gravity of its run.

    `step` is the frequency step of the QTF [rad/s], and `use` is "full", "newman" or "mean".
    """
    data = read_aqwa_qtf(path, body=body)
    bodies, mass_unit = _aqwa_bodies(path, body, hydro_file)
    grid = {"omega": data.omega, "heading": np.radians(data.heading), "step": step}
    phase_origins = np.array([structure.position for structure in bodies])
    # Each kind of force is scaled to SI units, split by body, and summed about the origin.
    drift, sums = (
        _joined(
            _per_body(path, mass_unit * force, sums=force is data.sum, **grid),
            bodies,
            phase_origins,
            use,
            hydro,
        )
        for force in (data.difference, data.sum)
    )
    return drift, sums
