"""The input of a run whose hull is rigid in the deck's SubDyn file, but elastic in the study."""

from __future__ import annotations

from pathlib import Path

import numpy as np

from fowtio.analysis.model import Model
from fowtio.atomic import copy_path, path_inside, write_file
from fowtio.formats.deck.hydrodyn import HydroDyn, additional_arrays, read_hydrodyn
from fowtio.formats.deck.layouts import PRIMARY
from fowtio.formats.hydro.wamit import write_wamit
from fowtio.formats.hydro.wamit_qtf import write_zero_second_order
from fowtio.formats.openfast.edit import moved, set_channels, set_matrix, set_values
from fowtio.formats.openfast.input import read_input
from fowtio_model.catalogue import HYDRO_LOADS, TOTAL_LOAD
from fowtio_model.hull.joint_bodies import JointBody, joint_bodies

_SECOND_ORDER = ("MnDrift", "NewmanApp", "DiffQTF", "SumQTF")
_SEPARATE = "3"  # NBodyMod: each body has its own files, with wave phases about the origin
_MOST_BODIES = 8  # beside the first; OpenFAST 5.0 crashes with more than nine in all
_TOLERANCE = 1e-4  # ConvTol; in single precision, an elastic frame does not reach 1e-6


def make_elastic(main: Path, model: Model) -> None:
    """Give the frame of a run's primary file the modes of a model, unless it has some."""
    primary = read_input(main, PRIMARY)
    if model.hull is None or primary.integer("CompSub", 0) != 1:
        return
    subdyn = read_input(primary.file("SubFile"))
    if subdyn.integer("Nmodes"):
        return
    text = moved("\n".join(subdyn.lines), subdyn.path.parent, main.parent)
    values = {"Nmodes": str(model.hull.modes), "SttcSolve": "True"}
    write_file(path_inside(main.parent, "Sub.dat"), set_values(text, values) + "\n")
    values = {"SubFile": '"Sub.dat"'}
    if primary.number("ConvTol", _TOLERANCE) < _TOLERANCE:
        values["ConvTol"] = f"{_TOLERANCE:g}"
    write_file(main, set_values("\n".join(primary.lines), values, PRIMARY) + "\n")

    hydrodyn = read_hydrodyn(primary.file("HydroFile"))
    if _is_one_plain_body(hydrodyn) and model.hull.is_estimated and model.hydro.members is None:
        modes = model.hull.modes_in(model.hydro, model.mooring)
        _distribute(hydrodyn, joint_bodies(modes, _MOST_BODIES))


def _is_one_plain_body(hydrodyn: HydroDyn) -> bool:
    """Whether the potential flow is one body at the origin, with no other QTF than a .12d file."""
    switches = [hydrodyn.input.integer(name, 0) for name in _SECOND_ORDER]
    is_plain = switches in ([0, 0, 0, 0], [0, 0, 12, 0]) and hydrodyn.length_scale == 1
    bodies = hydrodyn.bodies
    return is_plain and len(bodies) == 1 and not (bodies[0].position.any() or bodies[0].rotation)


def _distribute(hydrodyn: HydroDyn, bodies: list[JointBody]) -> None:
    """Rewrite a run's HydroDyn file with several bodies; the first keeps all loads of its own."""
    folder, source = hydrodyn.path.parent, hydrodyn.input
    stems = [f"bodies/{number}" for number in range(1, len(bodies) + 1)]
    for stem, body in zip(stems, bodies, strict=True):
        write_wamit(body.hydro, folder / stem)
    if source.integer("DiffQTF", 0):  # HydroDyn reads a QTF for every body
        qtf = Path(f"{hydrodyn.coefficients}.12d")
        copy_path(qtf, folder / f"{stems[0]}.12d")
        for stem in stems[1:]:
            write_zero_second_order(folder / f"{stem}.12d", like=qtf)

    others = len(bodies) - 1
    positions = np.transpose([body.position for body in bodies])
    values = {
        "NBody": str(len(bodies)),
        "NBodyMod": _SEPARATE,
        "PotFile": " ".join(f'"{stem}"' for stem in stems),
        "WAMITULEN": " ".join(["1"] * len(bodies)),
        **{
            f"PtfmRef{axis}t": " ".join(f"{x:.6f}" for x in row)
            for axis, row in zip("xyz", positions, strict=True)
        },
        **{
            name: source.text(name) + " 0" * others
            for name in ("PtfmRefztRot", "PtfmVol0", "PtfmCOBxt", "PtfmCOByt", "NAddDOF")
        },
    }
    text = set_values("\n".join(source.lines), values)

    added = {
        "AddF0": np.column_stack([body.load for body in bodies]),
        "AddCLin": np.hstack([body.stiffness for body in bodies]),
    }
    for name, own in additional_arrays(source, hydrodyn.files).items():
        matrix = np.pad(own, [(0, 0), (0, others * own.shape[1])]) + added.get(name, 0.0)
        text = set_matrix(text, name, matrix + 0.0, digits=7).replace(" 0.0000000E+00", " 0")
    # The channels of the first body would no longer be those of the hull.
    write_file(hydrodyn.path, set_channels(text, HYDRO_LOADS[TOTAL_LOAD]) + "\n")
