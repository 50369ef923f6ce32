"""Second-order wave forces: those that a deck's HydroDyn asks for, or those of another file."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import numpy as np

from fowtio.deck.deck import Deck
from fowtio.deck.hydrodyn import HydroDyn
from fowtio.errors import FormatError
from fowtio.formats.hydro.aqwa_lis import read_aqwa_bodies
from fowtio.formats.hydro.aqwa_qtf import read_aqwa_qtf
from fowtio.formats.hydro.wamit_qtf import read_wamit_drift, read_wamit_second_order
from fowtio.formats.text import find_file
from model.conventions import move_force
from model.environment.airy import wavenumber
from model.hydro.qtf import QTF, RELATIVE_STEP

DRIFT_USES = ("full", "newman", "mean", "none")
SURFACE_DRAG = ("deck", "yes", "no")
_ASKED = {  # names in HydroDyn's file: how the data are used, and the files that have them
    "MnDrift": ("mean", (7, 8, 9, 10, 11, 12)),
    "NewmanApp": ("newman", (7, 8, 9, 10, 11, 12)),
    "DiffQTF": ("full", (10, 11, 12)),
}
_WORDS = {
    "full": "full difference-frequency transfer functions",
    "newman": "Newman's approximation",
    "mean": "mean drift alone",
}


class NoSecondOrderFile(FormatError):
    """A deck asks for second-order forces whose file is not there."""


def deck_drift(deck: Deck, path: Path | None = None, use: str = "full") -> QTF | None:
    """Return the second-order forces at difference frequencies of a deck, None without any.

    HydroDyn's rules hold: one of MnDrift, NewmanApp and DiffQTF names the kind of file beside the
    coefficients; forces are zero outside its frequencies, and for modes that it lacks.

    Parameters
    ----------
    path : Path, optional
        A WAMIT or AQWA file in place of the deck's choice.
    use : str
        The most that is used of the data: "full", "newman", "mean" or "none".

    Raises
    ------
    FormatError
    """
    if deck.hydrodyn is None or use == "none":
        return None
    if path is None:
        asked, path = _asked_file(deck.hydrodyn)
        if path is None:
            return None
        drift = _about_origin(deck, _read(deck, path))
    else:
        asked, drift = "full", _read(deck, path)
    use = max(use, asked, key=DRIFT_USES.index)
    if use == "full" and drift.transfer is None:
        use = "newman"
    water = deck.sea.input if deck.sea is not None else deck.hydrodyn.input
    limits = water.number("WvLowCOffD", 0.0), water.number("WvHiCOffD", np.inf)
    return replace(
        drift,
        transfer=drift.transfer if use == "full" else None,
        band={"full": limits, "newman": (0.0, np.inf), "mean": (0.0, 0.0)}[use],
        source=f"{path.name}, {_WORDS[use]}",
    )


def stretches_waves(deck: Deck) -> bool:
    """Return whether the deck extends the wave kinematics above still water (WaveStMod)."""
    return deck.sea is not None and deck.sea.input.integer("WaveStMod", 0) != 0


def deck_sum_forces(deck: Deck, path: Path | None = None, use: str = "full") -> QTF | None:
    """Return the second-order forces at sum frequencies of a deck (SumQTF), None without any.

    Parameters
    ----------
    path : Path, optional
        A file in place of the deck's choice; only AQWA's has both kinds of forces.
    use : str
        As of `deck_drift`; anything but "full" leaves them out.

    Raises
    ------
    FormatError
    """
    if deck.hydrodyn is None or use != "full":
        return None
    if path is not None:
        return _aqwa(deck, path, sums=True) if path.suffix.lower() == ".qtf" else None
    hydrodyn = deck.hydrodyn.input
    kind = hydrodyn.integer("SumQTF", 0)
    if kind == 0 or not deck.hydrodyn.potential_flow:
        return None
    if kind not in (10, 11, 12):
        expected = "SumQTF 0, 10, 11 or 12"
        raise FormatError(deck.hydrodyn.path, hydrodyn.line("SumQTF"), expected, str(kind))
    path = _file_beside(deck.hydrodyn, f".{kind}s", "SumQTF")
    forces = _about_origin(deck, replace(_read(deck, path), sums=True))
    water = deck.sea.input if deck.sea is not None else hydrodyn
    return replace(
        forces,
        mean=np.zeros_like(forces.mean),
        band=(water.number("WvLowCOffS", 0.0), water.number("WvHiCOffS", np.inf)),
        source=f"{path.name}, full sum-frequency transfer functions",
    )


def _step(deck: Deck) -> float:
    """Return the frequency step [rad/s] of the integrals over pairs of waves."""
    hydrodyn = deck.hydrodyn
    assert hydrodyn is not None
    length = max(np.cbrt(hydrodyn.volume), hydrodyn.members.length_scale)
    length = length or deck.elastodyn.structure.hub_height / 4  # the volume is in HydroFile
    return RELATIVE_STEP * float(np.sqrt(deck.gravity / length))


def _asked_file(module: HydroDyn) -> tuple[str, Path | None]:
    """Return how HydroDyn uses second-order forces and their file, None when it does not."""
    hydrodyn = module.input
    names = [n for n in _ASKED if hydrodyn.has(n) and hydrodyn.integer(n) != 0]
    if not names or not module.potential_flow:
        return "none", None
    name, kind = names[0], hydrodyn.integer(names[0])
    use, kinds = _ASKED[name]
    if len(names) > 1 or kind not in kinds:
        expected = f"{name} 0 or one of {', '.join(map(str, kinds))}, and 0 for the other two"
        found = ", ".join(f"{n} {hydrodyn.text(n)}" for n in names)
        raise FormatError(module.path, hydrodyn.line(name), expected, found)
    return use, _file_beside(module, f".{kind}d" if kind >= 10 else f".{kind}", name)


def _file_beside(module: HydroDyn, suffix: str, name: str) -> Path:
    """Return the file with a suffix beside the coefficients that a name in HydroDyn asks for."""
    stem, hydrodyn = module.bodies[0].coefficients, module.input
    path = find_file(stem.parent, stem.name + suffix)
    if path is None:
        hint = (
            f"{name} {hydrodyn.text(name)} needs it; WaveDrift none in a study file leaves it out"
        )
        line = hydrodyn.line(name)
        expected = f"a file {stem.name}{suffix}"
        raise NoSecondOrderFile(module.path, line, expected, "none", hint)
    return path


def _about_origin(deck: Deck, forces: QTF) -> QTF:
    """Move the forces of the deck's first body from its reference point to the origin."""
    assert deck.hydrodyn is not None
    body, transfer = deck.hydrodyn.bodies[0], forces.transfer
    if transfer is not None:
        first = body.wave_phase(wavenumber(forces.omega, deck.depth, deck.gravity), forces.heading)
        second = first if forces.sums else first.conj()
        phase = first[:, :, None] * second[:, None, :]
        transfer = move_force(transfer * phase[..., None], -body.position)
    return replace(forces, mean=move_force(forces.mean, -body.position), transfer=transfer)


def _read(deck: Deck, path: Path) -> QTF:
    """Return the forces of a file."""
    if path.suffix.lower() == ".qtf":
        return _aqwa(deck, path)
    assert deck.hydrodyn is not None
    scale = deck.density * deck.gravity * deck.hydrodyn.length_scale ** np.repeat([1.0, 2.0], 3)
    whole = path.suffix.lower()[-1:] in "ds"
    data = read_wamit_second_order(path) if whole else read_wamit_drift(path)
    same = np.flatnonzero(np.abs(np.diff(data.headings, axis=1)[:, 0]) < 1e-6)
    rows = [k for k, mode in enumerate(data.modes) if 1 <= mode <= 6]
    order = np.argsort(-data.period)
    force = np.zeros((len(same), *data.force.shape[1:-1], 6), dtype=complex)
    force[..., [data.modes[k] - 1 for k in rows]] = data.force[same][..., rows]
    force = force[:, order][:, :, order] if whole else force[:, order]
    mean = np.einsum("pnnk->pnk", force) if whole else force
    if not len(same) or np.any(np.isnan(mean)):
        expected = "forces of equal headings and equal periods for every period"
        raise FormatError(path, None, expected, "fewer", "Is the file complete?")
    return QTF(
        omega=2 * np.pi / data.period[order],
        step=_step(deck),
        heading=np.radians(data.headings[same, 0]),
        mean=mean.real * scale,
        transfer=np.nan_to_num(force) * scale if whole else None,
        band=(0.0, np.inf),
        source=path.name,
    )


def _aqwa(deck: Deck, path: Path, sums: bool = False) -> QTF:
    """Return the forces of an AQWA file, brought from the centre of gravity in its listing."""
    data = read_aqwa_qtf(path)
    listing = find_file(path.parent, f"{path.stem}.lis")
    if listing is None:
        hint = "Its centre of gravity is the reference point of the moments"
        raise FormatError(path, None, f"the listing {path.stem}.LIS beside it", "none", hint)
    force = move_force(
        data.sum if sums else data.difference, -read_aqwa_bodies(listing, None)[0][0].position
    )
    return QTF(
        omega=data.omega,
        step=_step(deck),
        heading=np.radians(data.heading),
        mean=np.einsum("pnnk->pnk", force).real * (not sums),
        transfer=force,
        band=(0.0, np.inf),
        source=path.name,
        sums=sums,
    )
