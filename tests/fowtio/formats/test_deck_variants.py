"""Decks as people have them: other layouts, misspelt names, and what OpenFAST accepts beside
them.
"""

import re
import shutil
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.errors import FormatError
from fowtio.formats.deck.deck import read_deck
from fowtio.formats.deck.hydro import deck_hydro
from fowtio.formats.deck.seastate import read_seastate
from fowtio.formats.deck.turbine.condition import locked_azimuth
from fowtio.formats.hydro.wamit import write_wamit
from fowtio.formats.openfast.input import read_input
from fowtio.openfast.version5 import is_version_5, write_version_5
from fowtio.results.checks.inputs import input_alerts
from fowtio_model.conventions import rigid_mass, weight_stiffness
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.airy import wavenumber
from fowtio_model.environment.sea import SeaState, wave_spectrum
from fowtio_model.mooring.system import mooring_state
from fowtio_model.turbine.aero.aerodynamics import Parked
from fowtio_model.turbine.structure.blade import BLADE_DOFS
from fowtio_model.turbine.structure.tower import tower_modes
from tests.support import deck_builder as builder
from tests.support import openfast_samples as samples
from tests.support.deck_comparison import filled, same_deck
from tests.support.hydro_cases import move_coefficients


@pytest.fixture
def fst(tmp_path):
    return samples.copy_deck(tmp_path / "deck")


def notes(deck) -> str:
    return "\n".join(map(str, deck.notes))


# --- layouts and names ----------------------------------------------------------------------------


@pytest.mark.extended
def test_the_first_layout_of_fast_8_says_the_same(fst):
    new = read_deck(fst)
    builder.to_fast_8_08(fst)
    old = read_deck(fst)
    # the blade's nodes were AeroDyn's then: a fine grid instead of 17 elements
    rotors = [deck.elastodyn.structure.rotor for deck in (old, new)]
    assert rotors[0].node_mass.sum() == pytest.approx(rotors[1].node_mass.sum(), rel=0.01)
    object.__setattr__(rotors[0], "node_mass", rotors[1].node_mass)
    same_deck(old, new)


@pytest.mark.extended
def test_a_deck_of_fast_8_becomes_one_of_openfast_5(fst, tmp_path):
    """It says the same, and its files have the values of the embedded deck in their order."""

    def names(deck):
        files = (deck.path, deck.elastodyn.path, deck.hydrodyn.path, deck.sea.input.path)
        return [list(read_input(file).entries) for file in files]

    want = read_deck(fst)
    in_order = names(want)
    builder.to_fast_8_08(fst)
    old = read_deck(fst)
    assert not is_version_5(old)
    new = read_deck(write_version_5(old, tmp_path / "new"))
    assert is_version_5(new)
    object.__setattr__(new.elastodyn.structure, "rotor", want.elastodyn.structure.rotor)
    same_deck(new, want)
    assert names(new) == in_order


@pytest.mark.parametrize(
    ("file", "name", "written"),
    [
        ("ElastoDyn.dat", "BldNodes", "BladeNodes"),
        ("ElastoDyn.dat", "PtfmCMyt", "PtfmCMxt"),  # the name of the line above, twice
        ("ElastoDyn.dat", "BldFile(2)", "          "),
        ("ElastoDyn_Tower.dat", "AdjTwMa", "AdjMass"),
        ("HydroDyn.dat", "PtfmCOByt", "PtfmCOBxt"),
        ("HydroDyn.dat", "NFillGroups", "NFilled"),
    ],
)
def test_a_value_under_another_name_is_read_by_its_position(fst, file, name, written):
    want, path = read_deck(fst), fst.parent / file
    line = samples.line_of(path, name)
    builder.rename(path, name, written)
    deck = read_deck(fst)
    same_deck(deck, want)
    note = next(n for n in deck.notes if name in n.text)
    assert (note.path.name, note.line) == (file, line)


def test_columns_and_names_that_others_write(fst):
    """openfast_io writes MemberID_HydC, CompSeaState and SeaStateFile; early files have
    PropWAMIT.
    """
    want, hydro = read_deck(fst), fst.parent / "HydroDyn.dat"
    samples.replace(hydro, "MemberID MemberCd1", "MemberID_HydC MemberCd1")
    samples.replace(hydro, "PropPot", "PropWAMIT")
    samples.replace(fst, "CompSeaSt ", "CompSeaState ")
    samples.replace(fst, "SeaStFile ", "SeaStateFile ")
    same_deck(read_deck(fst), want)


def test_file_names_in_other_capitals(fst):
    want, folder = deck_hydro(read_deck(fst)), fst.parent / "hydro"
    for path in folder.iterdir():
        path.rename(folder / path.name.upper())
    np.testing.assert_array_equal(deck_hydro(read_deck(fst)).excitation, want.excitation)


# --- structure ------------------------------------------------------------------------------------


def test_a_mode_shape_may_miss_its_sum_by_rounding(fst):
    tower = fst.parent / "ElastoDyn_Tower.dat"
    value = float(next(x for x in tower.read_text().splitlines() if "TwFAM1Sh(2)" in x).split()[0])
    samples.set_value(tower, "TwFAM1Sh(2)", str(value - 0.001))
    assert "TwFAM1Sh sums to 0.999" in notes(read_deck(fst))
    samples.set_value(tower, "TwFAM1Sh(2)", str(value - 0.01))
    with pytest.raises(FormatError, match="sum to 1"):
        read_deck(fst)


def test_platform_motions_that_are_off_are_locked(fst):
    samples.set_value(fst.parent / "ElastoDyn.dat", "PtfmYDOF", "False")
    deck = read_deck(fst)
    assert "yaw" not in deck.elastodyn.dofs
    assert "PtfmYDOF off" in notes(deck)


@pytest.mark.extended
def test_three_blades_have_their_mean(fst):
    folder, want = fst.parent, read_deck(fst).elastodyn.structure.rotor
    for k, factor in ((1, 0.98), (2, 1.0), (3, 1.05)):
        path = folder / f"Blade{k}.dat"
        shutil.copy(folder / "ElastoDyn_Blade.dat", path)
        samples.set_value(path, "AdjBlMs", str(factor))
        samples.set_value(folder / "ElastoDyn.dat", f"BldFile({k})", f'"Blade{k}.dat"')
    deck = read_deck(fst)
    scale = (0.98 + 1.0 + 1.05) / 3 / 1.04536  # AdjBlMs of the embedded blade
    np.testing.assert_allclose(
        deck.elastodyn.structure.rotor.node_mass, want.node_mass * scale, rtol=1e-12
    )
    assert any("imbalance" in item.effect for item in deck.not_modelled)


@pytest.mark.parametrize(("factor", "minor"), [(1.01, True), (1.05, False)])
@pytest.mark.extended
def test_a_small_imbalance_is_a_note(fst, factor, minor):
    other = fst.parent / "Blade2.dat"
    shutil.copy(fst.parent / "ElastoDyn_Blade.dat", other)
    samples.set_value(other, "AdjBlMs", str(1.04536 * factor))  # that of the embedded blade
    samples.set_value(fst.parent / "ElastoDyn.dat", "BldFile(2)", '"Blade2.dat"')
    (entry,) = (e for e in fowtio.build(fst).source.inputs if "imbalance" in e.effect)
    assert entry.minor == minor


@pytest.mark.extended
def test_blades_of_beamdyn_have_its_mass(fst):
    builder.beamdyn(fst.parent, 300.0)
    samples.set_value(fst, "CompElast", "2")
    for k in (1, 2, 3):
        samples.set_value(fst, f"BDBldFile({k})", '"BeamDyn.dat"')
        samples.set_value(fst.parent / "ElastoDyn.dat", f"BldFile({k})", '"unused"')
    samples.set_value(fst.parent / "ElastoDyn.dat", "FlapDOF1", "True")
    elastodyn = read_deck(fst).elastodyn
    # 63 m less the hub's 1.5
    assert elastodyn.structure.rotor.node_mass.sum() == pytest.approx(300 * 61.5, rel=1e-12)
    assert elastodyn.structure.blade is None
    assert any("BeamDyn's blades are rigid" in str(note) for note in elastodyn.notes)
    samples.set_value(fst.parent / "ElastoDyn.dat", "BldFile(1)", '"ElastoDyn_Blade.dat"')
    model = fowtio.build(fst)
    assert set(BLADE_DOFS) <= set(model.dofs)
    alerts = [a for a in input_alerts(model, model.cases) if a.severity == "warning"]
    assert ["modes of ElastoDyn's blade file" in a.message for a in alerts] == [True]


@pytest.mark.parametrize(
    ("name", "value", "switch", "mode"),
    [
        ("BldEdgSh(2)", "5", "EdgeDOF", "edge1"),
        ("BldFl2Sh(6)", "0", "FlapDOF2", "flap2"),
        ("AdjEdSt", "0", "EdgeDOF", "edge1"),
    ],
)
def test_faulty_blade_data_matter_only_for_free_modes(fst, name, value, switch, mode):
    samples.set_value(fst.parent / "ElastoDyn_Blade.dat", name, value)
    samples.set_value(fst.parent / "ElastoDyn.dat", "FlapDOF1", "True")
    model = fowtio.build(fst)
    assert "flap1_collective" in model.dofs
    with pytest.raises(fowtio.FowtioError, match=f"{mode}_sine"):
        fowtio.analyse(replace(model, dofs=("heave", f"{mode}_sine")), model.cases, Settings())
    samples.set_value(fst.parent / "ElastoDyn.dat", switch, "True")
    with pytest.raises(FormatError, match=name.partition("(")[0]):
        read_deck(fst)


# --- potential-flow bodies ------------------------------------------------------------------------


@pytest.mark.parametrize("mode", [1, 2, 3])
@pytest.mark.extended
def test_coefficients_about_another_point(fst, mode):
    """The same hull with its coefficients about another point; NBodyMod 2 has the phases there."""
    want, place, stem = (
        deck_hydro(read_deck(fst)),
        np.array([3.0, -2.0, -10.0]),
        fst.parent / "moved",
    )
    moved = move_coefficients(want, place)
    if mode == 2:
        moved = replace(moved, excitation=moved.excitation / phases(want, place))
    write_wamit(moved, stem)
    put_bodies(fst, mode, ["moved"], [place], want.volume)
    same_coefficients(deck_hydro(read_deck(fst)), want)


@pytest.mark.extended
def test_several_bodies_move_as_one(fst):
    """Two bodies of half the hull each, one of them about another point."""
    want, place = deck_hydro(read_deck(fst)), np.array([0.0, 20.0, -5.0])
    names = ("added_mass", "radiation_damping", "added_mass_zero", "added_mass_infinite")
    names += ("excitation", "hydrostatic_stiffness", "volume")
    half = replace(want, **{name: getattr(want, name) / 2 for name in names})
    write_wamit(half, fst.parent / "one")
    write_wamit(move_coefficients(half, place), fst.parent / "two")
    put_bodies(fst, 3, ["one", "two"], [np.zeros(3), place], half.volume)
    deck = read_deck(fst)
    same_coefficients(deck_hydro(deck), want)
    assert deck.hydrodyn.volume == pytest.approx(want.volume)


def phases(hydro, place) -> np.ndarray:
    """Phase (m, n, 1) of the waves at a place."""
    way = place[0] * np.cos(hydro.heading) + place[1] * np.sin(hydro.heading)
    k = wavenumber(hydro.omega, hydro.depth, hydro.gravity)
    return np.exp(-1j * way[:, None] * k)[..., None]


def put_bodies(fst, mode: int, stems, places, volume: float) -> None:
    """Let HydroDyn have potential-flow bodies with the origin in their centre of buoyancy."""
    hydro, n = fst.parent / "HydroDyn.dat", len(stems)
    for k, axis in enumerate("xyz"):
        samples.set_value(hydro, f"PtfmRef{axis}t", " ".join(str(p[k]) for p in places))
    # the moment of the whole buoyancy about the tower axis is zero
    for axis in "xy":
        samples.set_value(hydro, f"PtfmCOB{axis}t", "0 " * n)
    for name, value in (
        ("NBody", n),
        ("NBodyMod", mode),
        ("PotFile", " ".join(f'"{stem}"' for stem in stems)),
        ("WAMITULEN", "1 " * n),
        ("PtfmRefztRot", "0 " * n),
        ("PtfmVol0", f"{float(volume)!r} " * n),
    ):
        samples.set_value(hydro, name, str(value))
    text = re.sub(r"(?m)^(?:\s*0){6}(?=\s)", "  0" * 6 * n, hydro.read_text())
    hydro.write_text(re.sub(r"(?m)^ +0(?=\s+AddF0|$)", "  0" * n, text))


def same_coefficients(found, want) -> None:
    for name in ("added_mass", "radiation_damping", "excitation", "hydrostatic_stiffness"):
        expected = getattr(want, name)
        scale = np.sqrt(np.abs(np.diagonal(want.added_mass[0])))
        size = np.outer(scale, scale) if expected.shape[-2:] == (6, 6) else scale
        size = size * np.abs(expected / size).max()
        assert np.abs((getattr(found, name) - expected) / size).max() < 1e-5, name


# --- ballast and structural control ---------------------------------------------------------------


@pytest.mark.parametrize("version", [3, 2])
def test_restoring_of_ballast_is_counted_once(fst, version):
    """HydroDyn files without NBody have it in AddCLin; later ones leave it to HydroDyn."""
    dry = read_deck(fst)
    filled(fst, [" 3   2 3 4   -4.0  DEFAULT"])
    samples.to_version(fst, version)
    deck = read_deck(fst)

    def restoring(d):
        platform = d.elastodyn.structure.platform
        return weight_stiffness(platform.mass, platform.centre, d.gravity) + d.hydrodyn.stiffness

    # three cylinders of 10 m around z = -9 m
    weight = 3 * 1025 * np.pi / 4 * 11.88**2 * 10 * deck.gravity
    added = (restoring(deck) - restoring(dry))[4, 4]
    assert added == pytest.approx(weight * 9 if version == 3 else 0.0, abs=1e-6 * weight)


@pytest.mark.parametrize("share", [0.0, 1.0])
@pytest.mark.extended
def test_a_study_may_repeat_the_ballast_term_of_an_old_deck(fst, share):
    """With or without that term, only the yaw spring is additional."""
    filled(fst, [" 3   2 3 4   -13.0  DEFAULT"])
    samples.to_version(fst, 2)
    # three cylinders of 1 m around z = -13.5 m
    moment = 3 * 1025 * np.pi / 4 * 11.88**2 * 9.80665 * 13.5
    study = fst.with_name("study.fowt")
    diagonal = f"0 0 0 {share * moment} {share * moment} 1e8"
    study.write_text(f'--- FOWTIO STUDY FILE ---\ntest\n"{fst}" Deck\n"{diagonal}" AddCLin\n')
    stiffness = fowtio.build(study).additional.stiffness
    assert np.diag(stiffness) == pytest.approx([0, 0, 0, 0, 0, 1e8], abs=1e-6 * moment)


def test_coefficients_beside_a_hull_of_members_are_refused(fst):
    samples.set_value(fst.parent / "HydroDyn.dat", "PotMod", "0")
    with pytest.raises(FormatError, match="would count twice"):
        deck_hydro(read_deck(fst), fst.parent / "hydro/oc4", volume=13917)


@pytest.mark.extended
def test_masses_of_structural_control(fst):
    before = read_deck(fst).elastodyn.structure
    damper = {"place": (5.0, 0.0, -10.0), "masses": (0.0, 0.0, 2e5)}
    builder.add_control(
        fst,
        platform={"a.dat": builder.damper_text(**damper)},
        nacelle={"b.dat": builder.damper_text(mode=2, masses=(3e4, 3e4, 0.0))},
        tower={"c.dat": builder.damper_text(place=(0.0, 0.0, 40.0), masses=(0.0, 0.0, 1e4))},
        blade={"d.dat": builder.damper_text(place=(0.0, 0.0, 30.0), masses=(0.0, 0.0, 100.0))},
    )
    deck = read_deck(fst)
    after = deck.elastodyn.structure
    assert after.platform.mass - before.platform.mass == pytest.approx(2e5)
    moment = (
        after.platform.mass * after.platform.centre - before.platform.mass * before.platform.centre
    )
    np.testing.assert_allclose(moment, [1e6, 0.0, -2e6], atol=1.0)  # rounding of 1e8
    assert after.nacelle.mass - before.nacelle.mass == pytest.approx(3e4)
    masses = [tower_modes(s.tower, ("tower_fa1",)).mass for s in (before, after)]
    added = masses[1] - masses[0]
    assert added.max() == pytest.approx(added.sum()) == pytest.approx(1e4)
    assert after.rotor.node_mass.sum() - before.rotor.node_mass.sum() == pytest.approx(100.0)
    assert "NumBStC" in [item.name for item in deck.not_modelled]


def test_a_missing_file_of_structural_control_is_an_error(fst):
    builder.add_control(fst, platform={"a.dat": builder.damper_text()})
    (fst.parent / "a.dat").unlink()
    with pytest.raises(FormatError, match=r"SStCfiles.*a\.dat"):
        read_deck(fst)


@pytest.mark.extended
def test_a_substructure_is_a_rigid_body(fst):
    """A vertical and a level tube and a mass: sums of hollow cylinders."""
    before = read_deck(fst).elastodyn.structure.platform
    text = builder.subdyn_text(
        [(0, 0, -20), (0, 0, 10), (30, 0, 10)],
        [(1, 2, 1), (2, 3, 2)],
        [(7850, 6.0, 0.05), (8000, 2.0, 0.02)],
        [(3, 5e4)],
    )
    (fst.parent / "SubDyn.dat").write_text(text)
    samples.set_value(fst, "CompSub", "1")
    samples.set_value(fst, "SubFile", '"SubDyn.dat"')
    deck = read_deck(fst)
    column, arm = 7850 * np.pi * 0.05 * 5.95 * 30, 8000 * np.pi * 0.02 * 1.98 * 30
    after = deck.elastodyn.structure.platform
    assert after.mass - before.mass == pytest.approx(column + arm + 5e4, rel=1e-9)
    moment = after.mass * after.centre - before.mass * before.centre
    want = [15 * arm + 30 * 5e4, 0, -5 * column + 10 * (arm + 5e4)]
    np.testing.assert_allclose(moment, want, rtol=1e-6, atol=1.0)
    matrix = [rigid_mass(b.mass, b.centre, b.inertia) for b in (after, before)]
    yaw = arm * (30**2 / 3 + (1 + 0.98**2) / 4) + column * (3**2 + 2.95**2) / 2 + 5e4 * 30**2
    assert (matrix[0] - matrix[1])[5, 5] == pytest.approx(yaw, rel=1e-6)
    assert "CompSub" not in [item.name for item in deck.not_modelled]  # rigid in SubDyn too
    (fst.parent / "SubDyn.dat").write_text(text.replace("0  NReact", "4  NReact"))
    with pytest.raises(FormatError, match="NReact 0"):
        read_deck(fst)


# --- waves ----------------------------------------------------------------------------------------


def variance(sea) -> float:
    omega = np.linspace(0.01, 6.0, 400_001)
    return float(np.trapezoid(wave_spectrum(sea, omega), omega))


def test_a_regular_wave_keeps_its_variance(fst):
    path = fst.parent / "SeaState.dat"
    for name, value in (("WaveMod", "1P45"), ("WaveHs", "3.0"), ("WaveTp", "10.0")):
        samples.set_value(path, name, value)
    sea = read_seastate(path).sea
    assert variance(sea) == pytest.approx(3.0**2 / 8, rel=0.01)  # ends of a band on the grid
    assert np.mean(sea.band) == pytest.approx(0.1)


@pytest.mark.parametrize("model", ["5", "7"])
def test_a_wave_file_gives_its_spectrum(fst, model):
    """Forty components with random phases, as an elevation record and as a table of components."""
    rng, path = np.random.default_rng(4), fst.parent / "SeaState.dat"
    omega = 2 * np.pi * np.arange(40, 80) / 600
    height, phase = rng.uniform(0.1, 0.4, 40), rng.uniform(0, 2 * np.pi, 40)
    if model == "5":
        time = np.arange(0, 600, 0.25)
        record = (height / 2 * np.cos(np.outer(time, omega) + phase)).sum(axis=1)
        rows, suffix = np.stack([time, record], axis=1), ".Elev"
    else:
        rows, suffix = np.stack([omega, height, np.full(40, 30.0), phase], axis=1), ""
    np.savetxt(fst.parent / f"waves{suffix}", rows, header="made by the tests")
    samples.set_value(path, "WaveMod", model)
    samples.set_value(path, "WvKinFile", '"waves"')
    sea = read_seastate(path).sea
    assert variance(sea) == pytest.approx(np.sum(height**2) / 8, rel=0.01)  # leakage
    if model == "7":
        assert np.degrees(sea.heading) == pytest.approx(30.0)


def test_waves_without_a_spectrum_are_reported(fst):
    path = fst.parent / "SeaState.dat"
    samples.set_value(path, "WaveMod", "6")
    samples.set_value(path, "WaveStMod", "1")
    deck = read_deck(fst)
    assert deck.sea.sea is None
    listed = {item.name: item for item in deck.not_modelled}
    assert listed["WaveMod"].line == samples.line_of(path, "WaveMod")
    assert listed["WaveStMod"].effect


# --- moorings -------------------------------------------------------------------------------------


def test_feamooring_lines_are_catenaries(fst):
    """Three lines as in the embedded deck's MAP++ file, which has seabed friction."""
    want = read_deck(fst).mooring
    lines = [
        (
            want.axial_stiffness[0],
            want.mass_per_length[0],
            want.density * np.pi / 4 * want.diameter[0] ** 2,
            want.length[0],
            *(837.6, angle, 200.0, 40.868, angle, 14.0),
        )
        for angle in (60.0, 180.0, 300.0)
    ]
    (fst.parent / "FEA.dat").write_text(builder.feamooring_text(lines))
    samples.set_value(fst, "CompMooring", "2")
    samples.set_value(fst, "MooringFile", '"FEA.dat"')
    deck = read_deck(fst)
    force = [mooring_state(system, np.zeros(6)).force[2] for system in (deck.mooring, want)]
    assert force[0] == pytest.approx(force[1], rel=1e-3)  # friction acts on the seabed alone
    assert "CompMooring" in [item.name for item in deck.not_modelled]


# --- dummy parts ----------------------------------------------------------------------------------


@pytest.mark.extended
def test_nacelle_and_hub_may_have_no_mass(fst):
    """Users put the mass of the whole turbine into the platform (OpenFAST, issue 2704)."""
    whole = fowtio.build(fowtio.load(fst))
    for name in ("HubMass", "HubIner", "GenIner", "NacMass", "NacYIner"):
        samples.set_value(fst.parent / "ElastoDyn.dat", name, "0")
    moved = 240000 + 56780  # kg, nacelle and hub of the NREL 5 MW turbine
    samples.set_value(fst.parent / "ElastoDyn.dat", "PtfmMass", str(whole.platform.mass + moved))
    lumped = fowtio.build(fowtio.load(fst))
    still = fowtio.LoadCase(name="still", wind_speed=0, turbulence=None, sea=SeaState(kind="still"))
    heave = [fowtio.analyse(model, [still])[0].point.mean.offset[2] for model in (whole, lumped)]
    assert heave[1] == pytest.approx(heave[0], abs=1e-3)  # [m]; the floater heels a little less


@pytest.mark.slow
def test_a_floater_without_degrees_of_freedom_is_held(fst):
    for name in ("TwFADOF1", *(f"Ptfm{m}DOF" for m in ("Sg", "Sw", "Hv", "R", "P", "Y"))):
        samples.set_value(fst.parent / "ElastoDyn.dat", name, "False")
    model = fowtio.build(fowtio.load(fst))
    assert model.dofs == ()
    statistics = fowtio.analyse(model)[0].statistics
    assert statistics.select(["PtfmSurge", "PtfmPitch"]).std == pytest.approx(0, abs=1e-12)
    at_origin = mooring_state(model.mooring, np.zeros(6)).fairlead_tension
    # The springs that hold the floater yield by less than a micrometre.
    assert statistics.select(["T[1]", "T[2]", "T[3]"]).mean == pytest.approx(at_origin, rel=1e-6)
    idling = fowtio.LoadCase(
        name="idling",
        wind_speed=0.8,
        turbulence="B",
        sea=SeaState(kind="still"),
        parked=Parked(idling=True),
    )
    assert fowtio.analyse(model, [idling])[0].statistics.select(["PtfmSurge"]).std == 0


def test_the_azimuth_of_a_locked_rotor_counts_from_the_upright_blade(oc4_folder, tmp_path):
    """ElastoDyn's AzimB1Up is the Azimuth at which blade 1 points up."""
    text = (oc4_folder / "input" / "ElastoDyn.dat").read_text()
    for name, value in {"GenDOF": False, "RotSpeed": 0, "Azimuth": 70, "AzimB1Up": 40}.items():
        text = re.sub(rf"(?m)^ *\S+( +{name} )", rf"{value}\1", text, count=1)
    (tmp_path / "ElastoDyn.dat").write_text(text)
    assert locked_azimuth(read_input(tmp_path / "ElastoDyn.dat")) == pytest.approx(np.radians(30))
