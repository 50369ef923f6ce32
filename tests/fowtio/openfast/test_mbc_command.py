"""`fowtio mbc` and the Campbell diagram, on files that OpenFAST and FAST v7 wrote."""

import json
import shutil
from dataclasses import replace

import numpy as np
import pytest
from scipy.io import loadmat

import fowtio
from fowtio.formats.openfast.fast7 import read_records
from fowtio.results.report.campbell import campbell_chart
from validation.tools.third_party import SHARED

FORMATS = SHARED / "formats"


def frequencies(diagram, point=0):
    return dict(zip(diagram.names, diagram.frequency_hz[:, point], strict=True))


@pytest.mark.extended
def test_flexible_rotor(cli, oc4_folder, tmp_path):
    files = sorted((oc4_folder / "linearisation/op11_flex").glob("main.[1-4].lin"))
    done = cli("mbc", *files, "-o", tmp_path, "--json", "--no-figures")
    (point,) = json.loads(done.out)["operating_points"]
    hertz = {mode["name"]: mode["frequency_hz"] for mode in point["modes"]}
    split = hertz["edge1_forward_whirl"] - hertz["edge1_backward_whirl"]
    assert split == pytest.approx(2 * 11.89 / 60, rel=0.03)  # 2P, but for the moving support
    assert 0 < point["periodicity"]["after"] < point["periodicity"]["before"]
    saved = loadmat(tmp_path / "mbc.mat", simplify_cells=True)["points"]
    assert saved["A"].tolist() == point["A"]
    heave = list(saved["dofs"]).index("heave")
    # Robertson et al. (2014) give 3.836e6 N/m; the moorings add 0.5 %.
    assert saved["stiffness"][heave, heave] == pytest.approx(3.836e6, rel=0.01)


@pytest.mark.extended
def test_the_details_do_not_repeat_a_table_of_the_summary(cli, oc4_folder, tmp_path):
    files = sorted((oc4_folder / "linearisation/op11_flex").glob("main.[1-4].lin"))
    done = cli("mbc", *files, "-o", tmp_path, "--details", "--no-figures")
    assert done.out.splitlines().count("Natural frequency") == 1


def test_a_spurious_stiffness_of_the_azimuth_leaves_the_modes_unchanged(oc4_folder, monkeypatch):
    """ROSCO's published files of the IEA 15 MW turbine have entries of this size."""

    def faulty(path):
        (record,) = read_records(path)
        azimuth, speed = np.flatnonzero(np.array(record.state_dof) == "generator_azimuth")
        a = np.array(record.A)
        a[speed, azimuth] = 0.3
        return [replace(record, A=a)]

    files = oc4_folder / "linearisation/free_generator/U18.*.lin"
    expected = fowtio.mbc(files).points[0].modes.damping_ratio
    monkeypatch.setattr("fowtio.multiblade.mbc.read_records", faulty)
    found = fowtio.mbc(files)
    # The sound files have a small azimuth column too.
    assert found.points[0].modes.damping_ratio == pytest.approx(expected, abs=1e-3)
    assert any("depend on the azimuth" in alert.message for alert in found.alerts)


def test_mass_from_load_inputs_equals_that_from_the_deck(oc4_folder, tmp_path):
    file = oc4_folder / "linearisation/parked/main.1.lin"
    beside, alone = (fowtio.mbc(f).points[0] for f in (file, shutil.copy(file, tmp_path)))
    assert (beside.mass_source, alone.mass_source) == ("the deck main.fst", "the load inputs")
    expected = np.diag(beside.second_order.mass)
    assert np.diag(alone.second_order.mass) == pytest.approx(expected, rel=1e-3)  # tower nodes


def test_files_of_several_wind_speeds_are_separated(oc4_folder, tmp_path):
    """All files get the same root, a module file is among them, and one azimuth is missing."""
    files = sorted((oc4_folder / "linearisation/free_generator").iterdir(), reverse=True)
    for k, file in enumerate(files[1:]):
        shutil.copy(file, tmp_path / f"a.{k}.lin")
    (tmp_path / "a.1.ED.lin").touch()
    result = fowtio.mbc(tmp_path)
    assert [(p.wind_speed, len(p.files)) for p in result.points] == [(8, 2), (12, 2), (18, 1)]
    assert [a.message[:6] for a in result.alerts if a.code == "azimuths"] == ["18 m/s"]
    plot = campbell_chart([result.campbell]).panels[-1].plots[0]
    harmonics = {text: y for _, y, text in plot.texts}
    assert harmonics["3P"] == pytest.approx(3 * 12.1 / 60, rel=0.01)  # the generator is free


def test_all_bad_files_are_reported_at_once(cli, oc4_folder, tmp_path):
    text = (oc4_folder / "linearisation/free_generator/U08.1.lin").read_text()
    (tmp_path / "cut.1.lin").write_text(text[: len(text) // 2])
    done = cli("mbc", tmp_path, tmp_path / "none*.lin", "-o", tmp_path / "out")
    assert done.code == 1
    assert "cut.1.lin" in done.err
    assert "none*.lin: no .lin file found" in done.err
    assert not (tmp_path / "out").exists()


@pytest.mark.slow
def test_modes_draws_the_diagram(cli, oc4_folder, tmp_path):
    done = cli(
        "modes", oc4_folder / "oc4.fowt", "--wind-speeds", "0,8:14:6", "-o", tmp_path, "--images"
    )
    assert done.code == 0
    figure = (tmp_path / "figures/campbell.svg").read_text()
    assert all(text in figure for text in ("1P", "3P", "6P", "Tower fore-aft 1", "Damping ratio"))
    assert cli("modes", oc4_folder / "oc4.fowt", "--wind-speeds", "8:4:1").code == 2


@pytest.mark.extended
def test_model_and_linearisation_use_the_same_names(oc4_folder):
    files = fowtio.mbc(oc4_folder / "linearisation/op11_flex").campbell
    model = fowtio.campbell(oc4_folder / "oc4_flexible.fowt", [11])
    # The files have the infinite-frequency added mass, which raises the surge frequency by 6 %.
    assert frequencies(model) == pytest.approx(frequencies(files), rel=0.07)
    chart = campbell_chart([model, files])
    assert {"fowtio", "Linearisation"} <= {curve.label for curve in chart.legend()}
    assert "Edge 1, backward whirl" in {text for *_, text in chart.panels[-1].plots[0].texts}


@pytest.mark.reference("formats")
def test_matrices_and_modes_equal_those_of_nrel():
    (point,) = fowtio.mbc(FORMATS / "fast7/test01.lin").points
    nrel = loadmat(FORMATS / "fast7/test01_mbc.mat")
    inputs = np.concatenate([nrel["MBC_B"], nrel["MBC_Bd"]], axis=1)
    for name, expected in {"A": nrel["MBC_A"], "B": inputs, "C": nrel["MBC_C"]}.items():
        tolerance = 1e-4 * np.abs(expected).max()  # the file has four digits
        assert getattr(point.state_space, name) == pytest.approx(expected.mean(2), abs=tolerance)
    order = np.argsort(nrel["MBC_NaturalFrequency"].ravel())[-4:]
    assert point.modes.frequency == pytest.approx(nrel["MBC_NaturalFrequency"][order, 0], rel=1e-4)
    assert point.modes.damping_ratio == pytest.approx(nrel["MBC_DampingRatio"][order, 0], rel=1e-4)


@pytest.mark.reference("formats")
def test_beamdyn_modes_are_those_of_elastodyn():
    """Both files have the NREL 5 MW turbine; the mean of the whirling modes hardly depends on Ω."""
    beam, modal = (
        frequencies(fowtio.mbc(FORMATS / "openfast_lin" / name).campbell)
        for name in ("5MW_Land_BD_Linear.1.lin", "5MW_Land_rotating.*.lin")
    )
    for mode in ("edge1", "flap2"):
        low, high = f"{mode}_backward_whirl", f"{mode}_forward_whirl"
        assert beam[high] - beam[low] == pytest.approx(2 * 12.1 / 60, rel=0.05)  # flexible tower
        assert beam[high] + beam[low] == pytest.approx(modal[high] + modal[low], rel=0.05)
    assert beam["flap2_backward_whirl"] < beam["flap2_collective"] < beam["flap2_forward_whirl"]
