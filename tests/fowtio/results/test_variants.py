"""The table VARIANTS, the list of parameters, and the sensitivities, against edits of a deck."""

import json
import re
import shutil
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.errors import CaseError, ModelError
from fowtio.formats.openfast.edit import set_values
from fowtio.results.key_figures import governing_figures
from fowtio.study.building.variants import variant_models

CALM, OPERATING = "Name Hs Tp\nsea 5 10", "Name WindSpeed Turbulence Hs Tp\nsea 14 B 3 9"


@pytest.fixture
def study(oc4_folder, tmp_path):
    """Return a maker of studies, each on its own copy of the deck with some edits."""

    def make(name, rows="", edits=None, cases=CALM):
        deck = shutil.copytree(oc4_folder / "input", tmp_path / name)
        for file, edit in (edits or {}).items():
            text = (deck / file).read_text()
            edited = set_values(text, edit) if isinstance(edit, dict) else re.sub(*edit, text)
            assert edited != text
            (deck / file).write_text(edited)
        variants = f"--- VARIANTS ---\nVariant Input Value Factor\n{rows}\n" if rows else ""
        primary = "oc4.fst" if cases == CALM else "operating.fst"
        tables = f"--- LOAD CASES ---\n{cases}\n{variants}END"
        (deck / "a.fowt").write_text(f"--- FOWTIO STUDY FILE ---\nA\n{primary} Deck\n{tables}")
        return deck / "a.fowt"

    return make


def test_a_variant_equals_the_same_edit_of_the_deck(study):
    rows = "changed PtfmMass - 1.01\nchanged UnstrLen 840 -\nchanged TwFAStif - 1.2"
    edits = {
        "ElastoDyn.dat": {"PtfmMass": f"{1.01 * 1.3473e7}"},
        "ElastoDyn_Tower.dat": {"AdjFASt": "1.2"},
        "MAP.dat": (r"835\.35\d*", "840"),
    }
    results = fowtio.run_study(study("variants", rows))
    expected = fowtio.run_study(study("edited", edits=edits)).to_pandas()
    columns = ["mean", "std", "expected_maximum", "equivalent_range"]
    actual = results.variants["changed"].to_pandas()
    np.testing.assert_allclose(actual[columns], expected[columns], rtol=1e-3, atol=1e-6)
    assert not np.allclose(results.to_pandas()[columns], expected[columns], rtol=0.01)


@pytest.mark.slow
def test_the_command_compares_and_writes_variants_and_survives_one_that_sinks(study, cli, tmp_path):
    rows = '"=a/b" UnstrLen "830 835.35 835.35" -\nsunk PtfmMass - 3'
    done = cli("run", study("variants", rows), "--json", "-o", tmp_path / "out")
    assert done.code == 3
    data = json.loads(done.out)
    assert data["variants"]["=a/b"]["changes"] == {"UnstrLen": "[830, 835.35, 835.35] m"}
    assert data["variants"]["sunk"]["states"] == {}
    (file,) = (tmp_path / "out" / "variants").glob("*/results.nc")
    tension = fowtio.load_results(file)["sea"].statistics["T[1]"].mean
    assert tension == data["variants"]["=a/b"]["states"]["sea"]["statistics"]["T[1]"]["mean"]
    assert tension > 1.03 * data["statistics"]["T[1]"]["mean"]
    assert "Key figures of the variants" in (tmp_path / "out" / "report.html").read_text()


@pytest.mark.parametrize(
    ("row", "message"),
    [
        ("a PtfmMas 1e7 -", "line 9.*did you mean PtfmMass"),
        ("a PtfmMass 1e7 2", "line 9.*either a Value or a Factor"),
        ("a PtfmMass - 1,02", "line 9.*Factor.*decimal point"),
        ("a PtfmMass - +2%", "line 9.*Factor is"),
        ("a PtfmCM -14 -", r"line 9.*1 value; expected 3.*PtfmCM\.2"),
        ("a AddBLin 1e5 -", "line 9.*6 of the diagonal, or 36"),
        ("a PtfmCMxt - 2", "line 9.*Factor changes nothing"),
        ("a PtfmMass 1.02", "line 9.*expected 4 columns"),
        ("a PtfmMass - -", "line 9.*either a Value or a Factor"),
        ('a UnstrLen "830 840" -', "line 9.*2 values; expected one for all, or 3"),
        ("a options.drag_model - 2", "line 9.*no number or array"),
        ("a EA - 2\nA EA - 3", "line 10.*differ only in upper case"),
        ("Original EA - 2", "line 9.*unchanged study"),
    ],
)
def test_a_wrong_row_is_named_before_anything_is_solved(study, row, message):
    with pytest.raises(CaseError, match=message):
        fowtio.build(study("variants", row))


def test_an_array_is_given_as_in_the_entry_of_a_study(study):
    rows = 'a PtfmIner "7e9 8e9 9e9" -\na AddBLin "1 2 3 4 5 6" -\nb UnstrLen 840 -'
    variants = variant_models(fowtio.build(study("variants", rows)))
    np.testing.assert_allclose(variants["a"].value("PtfmIner"), np.diag([7e9, 8e9, 9e9]), atol=1)
    np.testing.assert_allclose(variants["a"].value("AddBLin"), np.diag([1, 2, 3, 4, 5, 6]))
    np.testing.assert_allclose(variants["b"].value("UnstrLen"), 840)


def test_damping_that_the_deck_would_ignore_needs_the_entry_of_the_study(study):
    path = study("members", "a AddBLin.2.2 2e6 -", edits={"HydroDyn.dat": {"PotMod": "0"}})
    with pytest.raises(CaseError, match=r"line 9.*ignores AddBLin.*PotMod"):
        fowtio.build(path)
    path.write_text(path.read_text().replace("Deck\n", 'Deck\n"0 0 0 0 0 0" AddBLin\n'))
    assert variant_models(fowtio.build(path))["a"].value("AddBLin.2.2") == 2e6


@pytest.mark.extended
def test_every_listed_parameter_can_be_changed(oc4_folder, cli):
    deck = oc4_folder / "input" / "operating.fst"
    model = fowtio.build(deck)
    listed = json.loads(cli("check", deck, "--parameters", "--json").out)["parameters"]
    assert [item["name"] for item in listed] == list(model.parameters.index)
    assert model.parameters.loc["NacMass", ["value", "unit"]].tolist() == [240000.0, "kg"]
    for name, value in model.parameters["value"].items():
        changed = model.scaled(name, 0.999).value(name)
        np.testing.assert_allclose(changed, 0.999 * value, rtol=1e-4, err_msg=name)


def test_the_heave_period_follows_the_root_of_the_mass(study):
    """T = 2 π √((m + a) / c), so one per cent of a part of the mass adds half of its share."""
    model = fowtio.build(study("original"))
    table = model.sensitivities(inputs=["NacMass", "PtfmMass"])
    assert list(table.index) == ["PtfmMass", "NacMass"]
    period = table.attrs["figures"]["Heave, period"]["value"]
    total = model.hydro.hydrostatic_stiffness[2, 2] * (period / (2 * np.pi)) ** 2
    assert table.loc["PtfmMass", "Heave, period"] == pytest.approx(1.3473e7 / total / 2, rel=0.02)
    with pytest.raises(ModelError, match="did you mean NacMass"):
        model.sensitivities(inputs=["NacMas"])
    with pytest.raises(ModelError, match="is zero"):
        model.sensitivities(inputs=["AddBLin.2.2"])


def test_a_negative_extreme_counts_by_its_magnitude(oc4_folder):
    model = fowtio.build(oc4_folder / "input" / "oc4.fst")
    (result,) = fowtio.analyse(model, settings=replace(model.settings, frequency_count=50))
    blade = result.all_statistics.index("RootMyb1")
    mean = np.where(np.arange(len(result.all_statistics.names)) == blade, -9e6, 0.0)
    pulled = replace(result, all_statistics=replace(result.all_statistics, mean=mean))
    figure = governing_figures([result, pulled])["Flapwise blade moment, maximum"]
    assert figure.value == pytest.approx(-pulled.statistics["RootMyb1"].expected_minimum)


def test_lines_with_a_damping_ratio_keep_it(study):
    def lines(name, edits=None):
        return fowtio.build(study(name, edits=edits).with_name("moordyn.fst"))

    edited = lines("edited", {"MoorDyn.dat": (r"835\.35\d*", "850")})
    variant = lines("original").with_value("UnstrLen", 850.0)
    assert edited.mooring.dynamics.by_ratio.all()
    np.testing.assert_allclose(variant.mooring.dynamics.damping, edited.mooring.dynamics.damping)


@pytest.mark.extended
def test_on_an_elastic_hull_the_platform_stands_at_the_tower_base(oc4_folder, tmp_path):
    for name in ("oc4_elastic", oc4_folder.name):
        shutil.copytree(
            oc4_folder.parent / name, tmp_path / name, ignore=shutil.ignore_patterns("*.lin")
        )
    path = tmp_path / "oc4_elastic" / "oc4_elastic.fowt"
    model = fowtio.build(path)
    file = model.source.deck.elastodyn.path
    file.write_text(set_values(file.read_text(), {"PtfmPIner": "1e9", "PtfmMass": "1e5"}))
    variant = model.with_value("PtfmPIner", 1e9).with_value("PtfmMass", 1e5)
    actual, expected = (m.modes().to_pandas() for m in (variant, fowtio.build(path)))
    np.testing.assert_allclose(actual["frequency"], expected["frequency"], rtol=1e-5)


@pytest.mark.slow
def test_five_sensitivities_are_those_of_edited_decks(study):
    edits = {
        "PtfmMass": {"ElastoDyn_Operation.dat": {"PtfmMass": f"{1.01 * 1.3473e7}"}},
        "NacMass": {"ElastoDyn_Operation.dat": {"NacMass": "242400"}},
        "TwFAStif": {"ElastoDyn_Tower.dat": {"AdjFASt": "1.01"}},
        "AirDens": {"operating.fst": {"AirDens": f"{1.01 * 1.225}"}},
        "UnstrLen": {"MAP.dat": (r"835\.35\d*", f"{1.001 * 835.35}")},
    }
    model = fowtio.build(study("original", cases=OPERATING))
    table = model.sensitivities(inputs=list(edits))
    assert table["step"].to_dict() == dict.fromkeys(edits, 1.0) | {"UnstrLen": 0.1}

    def figures(result):
        tension = max(result.largest[f"T[{line}]"] for line in (1, 2, 3))
        return np.array([result.largest["RootMyb1"], tension, result.statistics["RotSpeed"].std])

    original = figures(fowtio.analyse(model)[0])
    labels = ["Flapwise blade moment, maximum", "Line tension, maximum", "Rotor speed, σ"]
    for name, edit in edits.items():
        edited = figures(fowtio.run_study(study(name, edits=edit, cases=OPERATING))[0])
        expected = 100 * (edited / original - 1) / table.loc[name, "step"]
        np.testing.assert_allclose(table.loc[name, labels], expected, rtol=0.05, err_msg=name)


@pytest.mark.extended
def test_the_command_gives_the_table_of_python(study, cli, tmp_path):
    path = study("original")
    done = cli("run", path, "--sensitivities", "--json", "-o", tmp_path / "out")
    inputs = json.loads(done.out)["sensitivities"]["inputs"]
    table = fowtio.build(path).sensitivities()
    assert list(inputs) == list(table.index)
    for name, item in inputs.items():
        assert item["slopes"] | {"step": item["step"]} == pytest.approx(table.loc[name].to_dict())
    assert 'id="sensitivities"' in (tmp_path / "out" / "report.html").read_text()


@pytest.mark.slow
def test_six_variants_in_a_regular_wave_are_shown_whole_and_exported_by_name(study, cli, tmp_path):
    rows = "\n".join(f"heavy{k} NacMass - 1.0{k}" for k in range(1, 7))
    path = study("six", rows)
    path.write_text(path.read_text().replace(CALM, "Name Spectrum Hs Tp\nsea regular 2 10"))
    found = cli("run", path, "--no-figures", "-o", tmp_path / "out")
    assert "Tower-base moment, DEL" in found.out.partition("Key figures of the variants")[2]

    fowtio.convert(tmp_path / "out/variants/heavy3/results.nc", tmp_path / "raos.yml")
    text = (tmp_path / "raos.yml").read_text()
    assert '- Name: "a heavy3 type"' in text
    assert "regular wave, H 2 m, T 10 s" in text
    periods = np.array(re.findall(r"- \[([^,]+),", text), dtype=float)
    assert np.all(periods[1:] > 1.001 * periods[:-1])
