"""Unusual decks that OpenFAST 5.0.0 runs."""

import re
from dataclasses import replace

import pytest

import fowtio
from fowtio.formats.openfast.edit import moved, set_values
from fowtio.formats.openfast.input import read_input
from fowtio.formats.openfast.syntax import usual_form
from fowtio.results.checks.inputs import input_alerts
from fowtio.study.study_file import LinearisationEntry
from fowtio_model.values import fingerprint
from tests.support import openfast_samples as samples


@pytest.fixture
def deck(tmp_path):
    return samples.copy_deck(tmp_path / "deck").parent


def substitute(path, old, new):
    text, count = re.subn(old, new, path.read_text(), count=1, flags=re.MULTILINE)
    assert count, old
    path.write_text(text)


def warnings(study) -> str:
    model = fowtio.build(study)
    return " ".join(a.message for a in input_alerts(model, model.cases) if a.severity != "info")


@pytest.mark.parametrize(
    ("line", "usual"),
    [
        ("2*0, 1.5-3 AddF0 - 2*3", "0 0, 1.5E-3 AddF0 - 2*3"),
        ("2.0; WaveHs", "2.0 WaveHs"),
        ("WaveHs 2.0 - height", "2.0 WaveHs - height"),
        ("2.0 WaveHs! height", "2.0 WaveHs ! height"),
        ("1.0E-3 DT - step", "1.0E-3 DT - step"),
        ("15-240.dat EDFile", "15-240.dat EDFile"),
    ],
)
def test_usual_form(line, usual):
    assert usual_form(line).split() == usual.split()


@pytest.mark.extended
def test_other_syntax_gives_the_same_model(deck):
    def include(match):
        name = f"part {match.start()}.txt"
        (deck / name).write_text(match[0])
        return f'@"{name}"'

    def values():
        model = fowtio.build(deck / "moordyn.fst")
        return fingerprint(model.structure, model.mooring, model.dofs, model.cases)

    samples.set_value(deck / "SeaState.dat", "WaveDir", "30")
    samples.set_value(deck / "ElastoDyn.dat", "PtfmRefzt", "-5")
    expected = values()
    for file, old, new in [
        ("SeaState", r"^.* WaveDir .*", include),
        ("SeaState", r"2(?= +WaveMod)", '"2"'),
        ("MoorDyn", r"^chain.*", include),
        ("MoorDyn", r"chain +1 +4", "chain P1 P4"),
        ("HydroDyn", r"^.* AddCLin.*", "6*0 AddCLin\n! sway\n"),
        ("HydroDyn", r"\Z", "Changed by me\n0 PotMod - before\n"),
        ("ElastoDyn", r" PtfmRefzt.*", ""),
        ("ElastoDyn", r" NacMass", " !350000 NacMass"),
        ("ElastoDyn", r"True(?= +PtfmSgDOF)", ".T."),
        ("ElastoDyn_Tower", "TMassDen", "Mass"),
        ("ElastoDyn_Tower", r"^ *\(-\).*", "[-] [kg/m] [N m2] [N m2]"),
    ]:
        substitute(deck / f"{file}.dat", old, new)
    assert values() == expected
    assert not warnings(deck / "moordyn.fst")


def test_included_files_may_change_but_not_include_themselves(tmp_path):
    (path := tmp_path / "main.dat").write_text("---\ntitle\n@part.dat 2-2")
    for height in (1, 2):
        (tmp_path / "part.dat").write_text(f"9 WaveHs\n{height} WaveHs\n9 WaveHs")
        assert read_input(path).number("WaveHs") == height
    (tmp_path / "part.dat").write_text("@main.dat")
    with pytest.raises(fowtio.FowtioError, match=r"part\.dat, line 1"):
        read_input(path)


@pytest.mark.extended
def test_exchanged_lines_are_reported(deck):
    path = deck / "ElastoDyn.dat"
    substitute(path, r"^(.* NacCMxn.*\n)(.*\n)(.*\n)", r"\3\2\1")
    assert re.search("NacCMzn as NacCMxn", warnings(deck / "oc4.fst"))


@pytest.mark.extended
def test_a_uniform_tower_has_one_station(deck):
    samples.set_value(deck / "ElastoDyn_Tower.dat", "NTwInpSt", "1")
    substitute(deck / "ElastoDyn_Tower.dat", r"^( *\(-\).*\n)(.*\n){11}", r"\1 0 3000 3e11 3e11\n")
    assert fowtio.build(deck / "oc4.fst").tower.mass_density.tolist() == [3000, 3000]


@pytest.mark.extended
def test_only_blades_that_differ_are_reported(deck):
    (deck / "copy.dat").write_bytes((deck / "AeroDyn_Blade.dat").read_bytes())
    samples.set_value(deck / "AeroDyn.dat", "ADBlFile(2)", '"copy.dat"')
    assert not warnings(deck / "operating.fst")
    samples.set_value(deck / "copy.dat", "NumBlNds", "17")
    samples.set_value(deck / "ServoDyn.dat", "TPCOn", "1e6")
    samples.set_value(deck / "ServoDyn.dat", "PitNeut(3)", "90")
    assert re.search(r"ADBlFile\(2\).*PitNeut\(3\)", warnings(deck / "operating.fst"))


@pytest.mark.extended
def test_a_body_rotated_about_three_axes(deck):
    """The position is OpenFAST's for a fixed body, in single precision."""
    body = "--- BODIES ---\nID\n(-)\n1 Coupled -10 0 -5 10 20 30 0 0 0 0 0 0\n--- POINTS"
    substitute(deck / "MoorDyn.dat", "^-+ POINTS", body)
    substitute(deck / "MoorDyn.dat", "^5 +Coupled.*", "5 Body1 0 30.868 -9 0 0 0 0")
    position = fowtio.read_deck(deck / "moordyn.fst").mooring.position[4]
    assert position == pytest.approx([-27.581398, 26.878286, -3.4881613], abs=1e-5)
    assert "y0 = 30" in warnings(deck / "moordyn.fst")


@pytest.mark.parametrize("depth", [186, 210])
def test_map_lines_rest_at_the_level_of_their_anchors(deck, depth):
    samples.replace(deck / "MAP.dat", "depth", str(-depth))
    assert fowtio.read_deck(deck / "oc4.fst").mooring.depth == depth


@pytest.mark.extended
def test_omissions_of_a_linearised_deck(deck):
    folder = samples.OC4 / "linearisation" / "parked"
    text = moved((folder / "main.fst").read_text(), folder, deck)
    (deck / "lin.fst").write_text(set_values(text, {"CompIce": "1"}))
    files = tuple(folder.glob("*.lin"))
    entry = LinearisationEntry(wind_speed=0.0, files=files, deck=deck / "lin.fst")
    assert "CompIce = 1" in warnings(
        replace(fowtio.load(deck / "oc4.fst"), linearisations=(entry,))
    )
