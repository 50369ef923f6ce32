"""The point to which the inputs refer does not change the physics."""

from functools import cache

import numpy as np
import pytest
from scipy.optimize import brentq
from scipy.spatial.transform import Rotation

from tests.support.floaters import STATISTICS, load_case

pytestmark = pytest.mark.extended

DEPTH, GRAVITY = 200.0, 9.80665
VOLUME = 13917.0  # m³, PtfmVol0 of OC4, whose WAMITULEN is 1 m


@cache
def wavenumber(period):
    return brentq(lambda k: GRAVITY * k * np.tanh(k * DEPTH) - (2 * np.pi / period) ** 2, 0, 10)


def read_blocks(path, keys, indices):
    """Return the values of a WAMIT file as arrays (columns, 6) or (columns, 6, 6) by their keys."""
    blocks = {}
    for row in map(str.split, path.read_text().splitlines()):
        index, values = [int(k) - 1 for k in row[keys : keys + indices]], row[keys + indices :]
        block = blocks.setdefault(tuple(row[:keys]), np.zeros((len(values), *[6] * indices)))
        block[(slice(None), *index)] = np.array(values, dtype=float)
    return blocks


def transform_file(path, keys, indices, transform):
    lines = []
    for key, block in read_blocks(path, keys, indices).items():
        moved = np.moveaxis(transform(block, *map(float, key)), 0, -1)
        for index in np.ndindex(moved.shape[:-1]):
            lines.append(" ".join(map(str, [*key, *np.add(index, 1), *moved[index]])))
    path.write_text("\n".join(lines) + "\n")


def move_hydrodynamic_reference(deck, point, body_model):
    """Refer the WAMIT files of OC4 to a point. With NBodyMod 2, wave phases refer to it too."""
    x, y, z = point
    to_origin = np.eye(6)  # motion of the origin per motion of the point
    to_origin[:3, 3:] = [[0, -z, y], [z, 0, -x], [-y, x, 0]]
    buoyancy = np.zeros((6, 6))  # the terms with the centre of buoyancy (WAMIT manual, chapter 3)
    buoyancy[3:5, 3:] = VOLUME * np.array([[-z, 0, x], [0, -z, y]])

    def elevation(period, degrees):
        distance = x * np.cos(np.radians(degrees)) + y * np.sin(np.radians(degrees))
        return np.exp(-1j * wavenumber(period) * distance) if body_model == 2 else 1.0

    def force(block, waves):
        moved = (block[2] + 1j * block[3]) @ to_origin / waves
        return np.array([np.abs(moved), np.angle(moved, deg=True), moved.real, moved.imag])

    def difference_force(block, period1, period2, heading1, heading2):
        return force(block, elevation(period1, heading1) / elevation(period2, heading2))

    hydro = deck.folder / "hydro"
    transform_file(hydro / "oc4.1", 1, 2, lambda a, _: to_origin.T @ a @ to_origin)
    transform_file(hydro / "oc4.hst", 0, 2, lambda c: to_origin.T @ c @ to_origin + buoyancy)
    transform_file(hydro / "oc4.3", 2, 1, lambda f, *wave: force(f, elevation(*wave)))
    transform_file(hydro / "oc4.12d", 4, 1, difference_force)
    deck.set("HydroDyn.dat", PtfmRefxt=x, PtfmRefyt=y, PtfmRefzt=z, NBodyMod=body_model)


@pytest.mark.parametrize(
    ("point", "body_model"),
    [((0, 0, -12), 1), ((7, -4, -12), 1), ((7, -4, 0), 2)],
    ids=["below", "off_axis", "local_phase"],
)
@pytest.mark.parametrize("drift", ["none", "full"])
@pytest.mark.slow
def test_hydrodyn_reference_point(floater, assert_same, drift, point, body_model):
    deck, case = floater(), load_case("parked+current", WaveDrift=drift)
    (deck.folder / "second_order.12d").rename(deck.folder / "hydro/oc4.12d")
    deck.set("HydroDyn.dat", DiffQTF=12)
    expected = deck.run(case)
    move_hydrodynamic_reference(deck, point, body_model)
    assert_same(deck.run(case), expected)


@pytest.mark.slow
def test_elastodyn_reference_point(floater, assert_same):
    """OpenFAST gives the translations at PtfmRefzt. All other channels stay the same."""
    deck, case, height = floater("oc3_spar"), load_case("parked"), -70.0
    expected = deck.run(case)
    deck.set("ElastoDyn.dat", PtfmRefzt=height)
    found = deck.run(case)
    translations = ["PtfmSurge", "PtfmSway"]
    heel = Rotation.from_rotvec(expected.loc[["PtfmRoll", "PtfmPitch", "PtfmYaw"], "mean"].tolist())
    expected.loc[translations, "mean"] += heel.apply([0, 0, height])[:2]
    for statistics in (found, expected):  # only their means follow from the statistics at z = 0
        statistics.loc[translations, STATISTICS[1:]] = 0.0
    assert_same(found, expected.drop("PtfmHeave"))  # heave changes at second order in the heel
