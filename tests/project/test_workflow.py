"""The specified workflow in a coarse form: from single files to a validation and an FMU."""

import json

import pytest

COARSE = """--- LINEARISATIONS ---
WindSpeed LinFiles
0 "linearisation/floating/U00/main.1.lin"
--- LOAD CASES ---
Name WindSpeed Turbulence Spectrum Hs Tp
white_noise 0 none white_noise 1.766352 -
sea 0 none jonswap 6 10
--- OPTIONS ---
0.005 NoiseLow
0.2 NoiseHigh
--- REFERENCES ---
Case RefFiles Discard Tolerance
white_noise "reference/wn7_s1.outb" 2000 10
END
"""


def test_from_single_files_to_a_validation_and_an_fmu(cli, oc4_folder, tmp_path, monkeypatch):
    """The floater is that of the demo. The tolerances are those of `validate` and `fmu`."""
    monkeypatch.chdir(tmp_path)
    for folder in ("input", "linearisation", "reference"):
        (tmp_path / folder).symlink_to(oc4_folder / folder)
    floater, _ = (oc4_folder / "demo.fowt").read_text("utf-8").split('"input/AeroDyn.dat"')
    (tmp_path / "coarse.fowt").write_text(floater + COARSE, "utf-8")

    def command(line):
        result = cli(*line.split(), "--json")
        assert result.code == 0, result.err or result.out
        return json.loads(result.out)

    predicted = command("run coarse.fowt --no-figures")["states"]
    compared = command("validate coarse.fowt --strict --no-figures")["channels"]
    exported = command("fmu coarse.fowt --case sea --inputs sea -o coarse.fmu")
    assert all(trial["passed"] for trial in exported["checks"])

    of_binary = {e["channel"]: e["error"] for e in exported["errors"] if e["statistic"] == "σ"}
    for name in ("PtfmSurge", "PtfmHeave", "PtfmPitch", "TwrBsMyt", "T[2]"):
        std = {case: predicted[case]["statistics"][name]["std"] for case in predicted}
        std_of_binary = exported["statistics"][name]["std"] * (1 + of_binary[name])
        assert std_of_binary == pytest.approx(std["sea"], rel=0.03)
        assert std["white_noise"] == pytest.approx(compared[name]["std_reference"], rel=0.1)
        assert compared[name]["rao_error"] < 0.1
