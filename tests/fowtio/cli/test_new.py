"""`fowtio init` for hull files; test_documentation.py runs the tutorial that uses it."""

import json

import pytest

import fowtio
from fowtio.design.bem.sources import database_coefficients
from fowtio.design.hull.file import read_hull

DATABASE_HULL = """kind = "semi"
diameter = 17.0
radius = 40.0
draft = 26.0
"""
TUTORIAL_SPAR = """kind = "spar"
profile = [[3.25, 0.0], [3.25, -4.0], [5.5, -12.0], [5.5, -90.0]]
[platform]
wall = 0.05
ballast_density = 2600.0
"""


def test_examples_are_written_once(cli, tmp_path):
    assert json.loads(cli("init", tmp_path, "--example-hulls", "--json").out)["hulls"]
    result = cli("init", tmp_path, "--example-hulls")
    assert result.code == 1
    assert "exists already" in result.err


@pytest.mark.slow
def test_a_hull_of_the_database_gets_its_coefficients_and_its_cost(cli, tmp_path):
    hull = tmp_path / "semi.toml"
    hull.write_text(DATABASE_HULL)
    options = "--turbine", "dtu10mw", "--depth", 200, "--coefficients", "database", "--json"
    result = cli("init", tmp_path / "semi", "--hull", hull, "--no-tune", *options)
    assert result.code == 0, result.err
    data = json.loads(result.out)
    expected = database_coefficients(read_hull(hull).hull, depth=200.0)
    hydro = fowtio.build(data["study"]).hydro
    assert hydro.added_mass[:, 2, 2] == pytest.approx(expected.added_mass[:, 2, 2], rel=1e-5)
    total = data["cost"].pop("Total")
    assert total == pytest.approx(sum(data["cost"].values()))
    assert data["cost"]["Steel of the hull"] == pytest.approx(500 * data["steel_mass"])  # EUR/t
    assert data["cost"]["Anchors (drag)"] > 0


@pytest.mark.slow
def test_a_new_floater_gets_a_controller_without_overspeed(cli, tmp_path):
    """The spar of the tutorial exceeds the limit of 120 % with the gains of the turbine."""
    hull = tmp_path / "spar.toml"
    hull.write_text(TUTORIAL_SPAR)
    codes = {}
    for option in ("--tune", "--no-tune"):
        place = "--depth", 200, "--site", "tuscany"
        assert cli("init", tmp_path / option, "--hull", hull, *place, option).code == 0
        codes[option] = {a.code for a in fowtio.run_study(tmp_path / option / "spar.fowt").alerts}
    assert codes["--no-tune"] - codes["--tune"] >= {"overspeed"}
