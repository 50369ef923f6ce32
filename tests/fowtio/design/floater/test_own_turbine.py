"""The turbine of a deck on a new hull, and a tower from its diameter and wall."""

import json
import shutil
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.design.floater.turbine import read_turbine
from fowtio.errors import FowtioError
from fowtio.resources import template_folder
from fowtio.study.building.operating_points import assemble_study
from fowtio_model.turbine.structure.tube import TowerTube, tube_of, with_tube
from fowtio_model.values import differences
from tests.support.models import shared_model
from validation.tools.third_party import SHARED

SEMI = (template_folder("hulls") / "semi.toml").read_text(encoding="utf-8")
# The tower of OC3 and OC4: Jonkman, NREL/TP-500-47535, section 2
OC3 = TowerTube(height=[10.0, 87.6], diameter=[6.5, 3.87], wall=[0.027, 0.019])
HEAVY = TowerTube(height=[10, 40, 40, 90], diameter=[7, 6, 6, 4], wall=[0.06, 0.05, 0.03, 0.02])
HEAVY_TABLE = "Elevation OuterDiameter Wall\n10 7 0.06\n40 6 0.05\n40 6 0.03\n90 4 0.02\n"


def with_lines(study, lines, name="changed.fowt"):
    *head, end = study.read_text(encoding="utf-8").splitlines(True)
    study.with_name(name).write_text("".join([*head, "----\n", lines, end]), encoding="utf-8")
    return study.with_name(name)


def periods(model):
    (point,) = fowtio.analyse(
        model,
        [
            fowtio.LoadCase(
                name="calm", wind_speed=0.0, turbulence=None, sea=fowtio.SeaState(kind="still")
            )
        ],
    ).points
    return point, dict(zip(point.modes.names, 2 * np.pi / point.modes.frequency, strict=True))


@pytest.fixture(scope="module")
def deck_model(oc4_folder):
    return shared_model(oc4_folder / "input" / "operating.fst")


def test_the_published_tube_gives_the_published_tower(deck_model):
    old = deck_model.tower
    tower = deck_model.with_value("tower", OC3).tower
    assert tower.mass == pytest.approx(249_718, rel=1e-3)
    for name in ("mass_density", "stiffness_fa"):
        ours = np.interp(old.station, tower.station, getattr(tower, name))
        assert ours == pytest.approx(getattr(old, name), rel=2e-3)  # interpolated between stations
    tube = tube_of(with_tube(old, HEAVY))
    assert np.array([tube.diameter, tube.wall]) == pytest.approx(
        np.array([HEAVY.diameter, HEAVY.wall])
    )


def test_a_uniform_tube_on_a_fixed_base_has_the_mode_of_a_cantilever(deck_model):
    """Under a heavy head the mode is the static deflection (3 x² - x³) / 2, but for its inertia."""
    nacelle = replace(deck_model.nacelle, mass=3e7, centre=np.zeros(3))
    fixed = replace(deck_model, nacelle=nacelle, dofs=("tower_fa1",), gravity=9.80665)
    tube = TowerTube(height=[10.0, 87.6], diameter=[20.0] * 2, wall=[0.1] * 2)
    x = np.linspace(0, 1, 11)
    shape = x[:, None] ** np.arange(2, 7) @ fixed.with_value("tower", tube).tower.modes[0]
    assert shape == pytest.approx((3 * x**2 - x**3) / 2, abs=0.01)


@pytest.mark.parametrize(
    ("change", "words"),
    [
        ({"wall": [27.0, 19.0]}, "at 10 m is 27 m; expected a thickness in metres"),
        ({"height": [87.6, 10.0]}, "must ascend"),
        ({"diameter": [6.5]}, "2 heights, 1 diameters and 2 walls"),
        ({"modulus": 210.0}, "modulus in Pa"),
    ],
)
def test_an_impossible_tube_is_refused(change, words):
    with pytest.raises(ValueError, match=words):
        replace(OC3, **change)


@pytest.mark.extended
def test_hull_file_study_and_python_give_the_same_tower_and_ballast(tmp_path):
    rows = (f"{key} = {getattr(HEAVY, key).tolist()}" for key in ("height", "diameter", "wall"))
    studies = {}
    for name, table in (("old", ""), ("new", "\n".join(["\n[tower]", *rows]))):
        (tmp_path / f"{name}.toml").write_text(SEMI + table, encoding="utf-8")
        studies[name] = fowtio.new_study(
            tmp_path / f"{name}.toml", tmp_path / name, tune=False
        ).study
    old, of_hull_file = fowtio.build(studies["old"]), fowtio.build(studies["new"])
    _, expected = periods(of_hull_file)
    assert expected["tower_fa1"] < 0.85 * periods(old)[1]["tower_fa1"]
    assert of_hull_file.tower_tube.wall[[0, -1]] == pytest.approx([0.06, 0.02])
    for model in (
        old.with_value("tower", HEAVY),
        fowtio.build(with_lines(studies["old"], HEAVY_TABLE)),
    ):
        point, found = periods(model)
        assert found == pytest.approx(expected, rel=1e-4)  # the files have six digits or more
        assert model.platform.centre == pytest.approx(of_hull_file.platform.centre, abs=1e-4)
        assert model.aerodynamics.tower.diameter == pytest.approx(
            of_hull_file.aerodynamics.tower.diameter, rel=1e-6
        )
        assert abs(point.mean_offset["heave"]) < 0.02  # 230 t would lower it by 0.6 m

    with pytest.raises(
        FowtioError, match="begins at 0 m, but the platform carries the tower at 10"
    ):
        fowtio.build(with_lines(studies["old"], HEAVY_TABLE.replace("\n10 ", "\n0 ")))
    with pytest.raises(FowtioError, match=r"with a tower of .* m, the floater sinks"):
        old.scaled("tower.wall", 60.0)
    with pytest.raises(FowtioError, match="into the water"):
        old.with_value("tower", replace(OC3, height=[10.0, 50.0]))


@pytest.mark.slow
def test_a_sweep_has_the_life_and_the_stress_of_a_fatigue_study(oc4_folder):
    model = fowtio.build(oc4_folder / "oc4.fowt")
    sea = fowtio.SeaState(significant_height=5.0, peak_period=7.0)
    cases = [fowtio.LoadCase(name="sea", wind_speed=0.0, turbulence=None, sea=sea, hours=8766.0)]
    with pytest.raises(FowtioError, match=r"tower.modes.* cannot be changed"):
        fowtio.sweep(model, cases, factors={"tower.wall": [1.4]})  # of linearisations

    model = fowtio.build(oc4_folder / "input" / "operating.fst").with_value("tower", OC3)
    assert np.isnan(fowtio.sweep(model, cases, factors={"tower.wall": [1.0]})["tower_life"])
    operating = replace(cases[0], turbulence="B", hours=4383.0)
    cases = [replace(operating, name=f"{wind}", wind_speed=wind) for wind in (8.0, 18.0)]
    grid = fowtio.sweep(model, cases, factors={"tower.wall": [1.4]})
    criteria = fowtio.fatigue_study(model.scaled("tower.wall", 1.4), cases=cases).criteria
    assert grid["tower_life"][0] == pytest.approx(criteria["Tower fatigue life"].value, rel=1e-6)
    assert grid["tower_utilisation"][0] == pytest.approx(criteria["Tower stress"].utilisation)
    assert 100 * grid["frequency_margin"][0] == pytest.approx(criteria["Frequency margin"].value)
    assert grid["tower_mass"][0] == pytest.approx(1.4 * 249_718, rel=5e-3)  # a thin wall


@pytest.mark.extended
def test_the_new_deck_has_the_turbine_of_a_deck_that_is_then_deleted(
    cli, oc4_folder, deck_model, tmp_path
):
    deck = shutil.copytree(
        oc4_folder / "input",
        tmp_path / "deck",
        ignore=shutil.ignore_patterns("hydro", "HydroDyn.dat", "MAP.dat"),
    )
    hull = tmp_path / "semi.toml"
    hull.write_text(SEMI, encoding="utf-8")
    options = "--hull", hull, "--turbine", deck / "operating.fst", "--no-tune", "--json"
    study = json.loads(cli("init", tmp_path / "new", *options).out)["study"]
    shutil.rmtree(deck)
    model = fowtio.build(study)
    for part in ("nacelle", "rotor", "blade", "drivetrain", "aerodynamics", "dofs"):
        assert differences(getattr(model, part), getattr(deck_model, part), part) == []
    assert all(np.array_equal(model.gains[name], gain) for name, gain in deck_model.gains.items())


@pytest.mark.reference("decks")
@pytest.mark.slow
def test_a_controller_that_stays_unstable_is_a_warning(cli, tmp_path):
    """The gains of a land turbine destabilise a spar (Jonkman, NREL/TP-500-47535, section 6)."""
    (deck,) = (SHARED / "decks" / "rtest5").glob("5MW_TLP_*/*.fst")
    options = "--hull", template_folder("hulls") / "spar.toml", "--turbine", deck, "--json"
    data = json.loads(cli("init", tmp_path / "new", *options).out)
    alerts = {alert["code"]: alert for alert in data["alerts"]}
    assert alerts["margin"]["severity"] == "warning"
    assert "unstable" in alerts["margin"]["message"]
    assert "it keeps its own" in data["notes"][-1]


@pytest.mark.extended
@pytest.mark.reference("decks")
def test_blades_that_stall_at_fine_pitch_are_pitched_in_high_wind():
    turbine = read_turbine(SHARED / "decks" / "focal_c4" / "FOCAL_C4.fst")
    assert 10 < turbine.rated_wind < 12.5  # the IEA 15 MW turbine, of which it is a model, has 10.6
    assert (np.diff(turbine.schedule.pitch[turbine.schedule.wind_speed > 13]) > 0).all()


@pytest.mark.slow
@pytest.mark.reference("decks")
@pytest.mark.parametrize(
    "deck", ["fastv8_certtest/Test24.fst", "rtest5/5MW_TLP_DLL_WTurb_WavesIrr_WavesMulti/*.fst"]
)
def test_a_public_turbine_floats_upright_on_a_new_hull(tmp_path, deck):
    """One is converted from FAST 8. The tower of the other begins at still water."""
    (path,) = (SHARED / "decks").glob(deck)
    new = fowtio.new_study(
        template_folder("hulls") / "semi.toml", tmp_path / "new", turbine=path, tune=False
    )
    model = assemble_study(fowtio.load(new.study), speeds=(0.0,))
    assert model.model.tower.base_height == 10.0
    offset = model.points[0].mean_offset
    assert abs(offset["heave"]) < 0.02
    assert abs(np.degrees(offset["pitch"])) < 0.1
