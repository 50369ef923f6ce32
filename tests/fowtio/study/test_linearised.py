"""Linearisations as people have them: few inputs, flexible blades, wrong speeds, FAST v7."""

import re
import shutil
from dataclasses import replace
from functools import partial

import numpy as np
import pytest

from fowtio.analysis.turbine.tabulated import with_locked_dofs
from fowtio.errors import FormatError
from fowtio.formats.deck.deck import read_deck
from fowtio.formats.openfast.linearisation import read_linearisation
from fowtio.study.building.operating_points import assemble_study
from fowtio.study.study_file import LinearisationEntry, load
from fowtio.study.turbine.lin_deck import deck_alerts, subtracted_parts
from fowtio.study.turbine.lin_files import LinFiles
from fowtio.study.turbine.linearised.masses import Candidates
from fowtio.study.turbine.linearised.turbine import LinearisedTurbine
from fowtio.study.turbine.structure import KnownTurbine
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.turbine.linearisation.turbine import mechanical_dofs
from fowtio_model.turbine.structure.matrices import elastodyn_mass, structural_matrices
from fowtio_model.turbine.structure.tower import TOWER_MODES
from fowtio_model.turbine.structure.turbine import condense
from tests.support import ROOT
from tests.support.fast7_samples import DOF_NAMES, fast7_model, fast7_text
from validation.tools.third_party import SHARED

OC4 = ROOT / "validation" / "oc4_deepcwind"
DOFS = (*PLATFORM_DOFS, "tower_fa1")


def without_inputs(text: str) -> str:
    """Return a linearisation file as LinInputs = 0 gives it."""
    text = re.sub(r"(Number of inputs:\s+)\d+", r"\g<1>0", text)
    text = re.sub(r"(?s)Order of inputs:.*?(?=Order of outputs:)", "", text)
    return re.sub(r"(?ms)^[BD]: \d+ x \d+\n.*?(?=^\w+: \d+ x \d+\n|\Z)", "", text)


def condensed(entry, deck, dofs):
    """Return the turbine of some files that a deck made, what was removed, and the notes."""
    files, known = (
        LinFiles(entry),
        KnownTurbine(structure=deck.elastodyn.structure, elastodyn=deck.elastodyn),
    )
    point = LinearisedTurbine(files, Candidates(known, partial(subtracted_parts, deck), True)).point
    return (
        condense(point.matrices, dofs),
        point.subtracted_parts,
        (*point.notes, *deck_alerts(files, deck)),
    )


def entry(files, deck, speed=11.0, mass="auto") -> LinearisationEntry:
    return LinearisationEntry(wind_speed=speed, files=tuple(files), deck=deck, mass=mass)


@pytest.fixture(scope="module")
def flexible():
    """Files with flexible blades and drivetrain, all inputs, and the deck that made them."""
    folder = OC4 / "linearisation" / "op11_flex"
    files = sorted(folder.glob("main.*.lin"), key=lambda f: int(f.suffixes[0][1:]))
    return files, folder / "main.fst", read_deck(folder / "main.fst")


def relative(a, b):
    scale = np.sqrt(np.outer(np.abs(np.diag(b)), np.abs(np.diag(b))))
    return np.abs(a - b) / scale


@pytest.mark.extended
def test_no_inputs_give_the_same_turbine(flexible, tmp_path):
    """Blades, drivetrain and air of OpenFAST: mass from the deck and wind from the damping, against
    its own load and wind inputs.

    From load inputs, blades follow without their inertia, which is 0.2 % of the turbine's in pitch.
    Surge, sway, heave and roll agree to 1e-4.
    """
    files, fst, deck = flexible
    bare = [tmp_path / f.name for f in files]
    for old, new in zip(files, bare, strict=True):
        new.write_text(without_inputs(old.read_text()))
    assert read_linearisation(bare[0]).B.shape[1] == 0
    one, _, _ = condensed(entry(files, fst, mass="lin"), deck, DOFS)
    two, _, notes = condensed(entry(bare, fst), deck, DOFS)
    assert one.dofs == two.dofs == DOFS
    first = np.ix_(range(4), range(4))
    assert relative(two.mass, one.mass)[first].max() < 1e-3
    assert np.diag(relative(two.mass, one.mass)).max() < 3e-3
    assert np.diag(relative(two.damping, one.damping)).max() < 3e-3
    assert np.diag(two.stiffness)[3:] == pytest.approx(np.diag(one.stiffness)[3:], rel=3e-3)
    # going upwind is more wind to 0.5 % (AeroDyn's two derivatives), and 0.2 % as above
    assert two.wind_force[[0, 4, 6]] == pytest.approx(one.wind_force[[0, 4, 6]], rel=7e-3)
    assert any("no wind input" in str(n) for n in notes)


def test_another_wind_speed_is_refused(flexible):
    files, fst, deck = flexible
    with pytest.raises(
        FormatError, match=r"at 18 m/s.*11 m/s in its header.*WindSpeed or LinFiles"
    ):
        condensed(entry(files, fst, speed=18.0), deck, DOFS)


def test_files_of_two_operating_points_do_not_mix(flexible, tmp_path):
    files, fst, deck = flexible
    other = tmp_path / "other.lin"
    other.write_text(re.sub(r"(Rotor Speed:\s+)\S+", r"\g<1>0.9", files[0].read_text()))
    with pytest.raises(FormatError, match=r"rotor speed of main\.1\.lin.*one operating point only"):
        condensed(entry([*files, other], fst), deck, DOFS)


def test_the_deck_of_another_rotor_speed_is_noted(flexible, tmp_path):
    files, fst, _ = flexible
    folder = shutil.copytree(
        OC4, tmp_path / "oc4", ignore=shutil.ignore_patterns("reference", "*.lin")
    )
    elasto = folder / "linearisation" / "op11_flex" / "ElastoDyn.dat"
    elasto.write_text(re.sub(r"\S+(\s+RotSpeed)", r"9.0\1", elasto.read_text()))
    deck = read_deck(folder / "linearisation" / "op11_flex" / fst.name)
    _, _, notes = condensed(entry(files[:1], deck.path), deck, DOFS)
    assert any("11.89 rpm, but ElastoDyn.dat has 9 rpm" in str(n) for n in notes)


def test_motions_that_were_locked_come_from_the_structure(flexible):
    """Many linearise surge, heave, pitch and one tower mode only; with the rest the parked turbine
    is whole again.
    """
    structure = flexible[2].elastodyn.structure
    whole = structural_matrices(structure, ("tower_fa1", "tower_ss1"))
    keep = [whole.dofs.index(d) for d in ("surge", "heave", "pitch", "tower_fa1")]
    part = replace(
        whole,
        dofs=tuple(whole.dofs[k] for k in keep),
        mass=whole.mass[np.ix_(keep, keep)],
        damping=whole.damping[np.ix_(keep, keep)],
        stiffness=whole.stiffness[np.ix_(keep, keep)],
        force=whole.force[keep],
        point=whole.point[keep],
        wind_force=whole.wind_force[keep],
        gradient_force=whole.gradient_force[:, keep],
    )
    found, missing = with_locked_dofs(part, structure, whole.dofs)
    assert missing == ["sway", "roll", "yaw", "tower_ss1"]
    order = [found.dofs.index(d) for d in whole.dofs]
    square = np.ix_(order, order)
    for name in ("mass", "damping", "stiffness"):
        expected = getattr(whole, name)
        scale = np.abs(expected).max()
        assert getattr(found, name)[square] == pytest.approx(expected, abs=1e-12 * scale)
    assert found.force[order] == pytest.approx(whole.force, rel=1e-12)


@pytest.mark.reference("decks")
@pytest.mark.parametrize("name", ["5MW_OC3Spar_Linear", "5MW_OC4Semi_Linear"])
def test_regression_tests_of_openfast(name):
    """LinInputs 1, all 22 degrees of freedom: natural periods of the file and of its deck alone,
    with a rigid rotor.
    """
    fst = SHARED / "decks/rtest5" / name / f"{name}.fst"
    case = load(fst)
    files = (fst.with_suffix(".1.lin"),)
    file = (
        assemble_study(replace(case, linearisations=(entry(files, None, speed=0.0),)))
        .points[0]
        .modes
    )
    deck = assemble_study(replace(case, dofs=PLATFORM_DOFS + TOWER_MODES)).points[0].modes
    assert sorted(deck.names) == sorted(file.names)
    for mode, frequency in zip(deck.names, deck.frequency, strict=True):
        assert file.frequency[file.names.index(mode)] == pytest.approx(frequency, rel=0.01), mode


# --- FAST v7 --------------------------------------------------------------------------------------

WIND = "horizontal hub-height wind speed  (m/s)    1.10000E+01 op"


@pytest.fixture(scope="module")
def weightless(tmp_path_factory):
    """The embedded deck without water, moorings and gravity: a free structure whose only stiffness
    is elastic.
    """
    folder = tmp_path_factory.mktemp("v7") / "input"
    shutil.copytree(OC4 / "input", folder)
    fst = folder / "oc4.fst"
    text = fst.read_text()
    for name, value in (
        ("Gravity", "1e-12"),
        ("CompHydro", "0"),
        ("CompMooring", "0"),
        ("CompSeaSt", "0"),
    ):
        text = re.sub(rf"(?m)^\s*\S+(\s+{name}\s)", rf"{value}\1", text)
    fst.write_text(text)
    return read_deck(fst)


def test_fast7_mass_that_is_not_the_decks(weightless, tmp_path):
    mass = 2e7 * np.eye(7)
    model = fast7_model(mass, mass, mass, np.ones(7))
    path = tmp_path / "turbine.lin"
    text = fast7_text(2, [DOF_NAMES[d] for d in DOFS], (), (WIND,), (), [model])
    path.write_bytes(text.encode("latin-1"))
    with pytest.raises(ValueError, match=r"masses of the turbine in turbine.lin differ"):
        condensed(entry([path], weightless.path), weightless, DOFS)


@pytest.mark.parametrize("order", [1, 2])
@pytest.mark.extended
def test_fast7_and_openfast_files_give_the_same_turbine(oc4, tmp_path, order):
    """OpenFAST's linearisation at 14 m/s written as FAST v7 writes its own, with weight, thrust and
    ElastoDyn's finite steps.

    Five digits of a turbine without platform, whose mass matrix has a condition of 1e5: 1 % in
    pitch and tower.
    """
    given = next(e for e in oc4.model.source.study.linearisations if e.wind_speed == 14.0)
    expected, _, _ = condensed(given, read_deck(given.deck), DOFS)
    records = [read_linearisation(f) for f in given.files]
    dofs, places, rates = mechanical_dofs(records[0])
    flexible = read_deck(given.deck).elastodyn.own_structure
    models = []
    for r in records:
        mass = elastodyn_mass(flexible, dofs, r.state_point[places], r.azimuth)
        models.append(
            fast7_model(
                mass,
                -mass @ r.A[np.ix_(rates, rates)],
                -mass @ r.A[np.ix_(rates, places)],
                mass @ r.B[rates, 0],
                r.state_point[places],
                r.state_derivative[rates],
            )
        )
    path = tmp_path / "turbine.lin"
    wind = WIND.replace("1.10000", "1.40000")
    text = fast7_text(order, [DOF_NAMES[d] for d in dofs], (), (wind,), (), models)
    path.write_bytes(text.encode("latin-1"))
    found, _, _ = condensed(replace(given, files=(path,)), read_deck(given.deck), DOFS)
    for k in (0, 4, 6):
        assert found.damping[k, k] == pytest.approx(expected.damping[k, k], rel=0.01)
        assert found.wind_force[k] == pytest.approx(expected.wind_force[k], rel=0.01)
    assert found.stiffness[6, 6] == pytest.approx(expected.stiffness[6, 6], rel=0.01)
