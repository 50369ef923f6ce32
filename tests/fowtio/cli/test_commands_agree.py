"""An operating load case and a storm have the same statistics in every command and in Python.

`pytest -m "" -s` prints the largest difference of each.
"""

import json
import sys
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.results.explorer import variations
from tests.support.explorer_page import Page

pytestmark = pytest.mark.extended

TOLERANCE = 0.005  # the requirement; the explorer does not interpolate, so it needs no more
KEYS = "mean", "std", "equivalent_range", "expected_maximum"
ATTRIBUTES = dict(zip(KEYS, ("mean", "std", "equivalent_range", "maximum"), strict=True))
STUDY = """--- FOWTIO STUDY FILE ---
Closed loop and an idling storm, with settings that are not the defaults
"{0}/input/operating.fst" Deck
10800 Duration
300 NFreq
32 NRealisations
-----
2 NStates
Name WindSpeed Turbulence Hs Tp Gamma Turbine Hours
(-) (m/s) (-) (m) (s) (-) (-) (h)
operating 12 B 2.1 9 1.5 operating 8766
storm 42 11 9.9 13.6 2.5 idling 0
-----
2 NRef
Case RefFiles Discard Tolerance
(-) (-) (s) (%)
operating "{0}/reference/op12.outb" 0 10
storm "{0}/reference/idling_0.outb" 300 10
END
"""
CASES = "operating", "storm"


@pytest.fixture(scope="module")
def study(oc4_folder, tmp_path_factory):
    path = tmp_path_factory.mktemp("agree") / "study.fowt"
    path.write_text(STUDY.format(oc4_folder))
    return path


@pytest.fixture(scope="module")
def expected(study):
    """Each load case alone, in Python."""
    loaded = fowtio.load(study)
    model = fowtio.build(loaded)
    results = [fowtio.analyse(model, [case], loaded.settings)[0] for case in loaded.cases]
    return {result.case.name: by_channel(result.statistics) for result in results}


@pytest.fixture
def command(cli, study, tmp_path):
    def run(name, *options):
        result = cli(name, study, "-o", tmp_path / name, "--json", *options)
        assert result.code == 0 or (name, result.code) == ("validate", 3), result.err
        return json.loads(result.out)

    return run


def by_channel(found):
    return {
        name: {key: getattr(found, attribute)[k] for key, attribute in ATTRIBUTES.items()}
        for k, name in enumerate(found.names)
    }


def assert_agree(label, found, expected, keys=KEYS):
    """Compare the channels that a command reports; 1e-6 in SI units is a channel at rest."""
    assert {"PtfmSurge", "PtfmPitch", "TwrBsMyt", "T[2]"} <= set(found)
    pairs = {(n, k): (found[n][k], expected[n][k]) for n in expected if n in found for k in keys}
    errors = np.array([abs(a - b) / max(abs(b), 1e-6) for a, b in pairs.values()])
    worst = list(pairs)[errors.argmax()]
    print(f"{label}: {errors.max():.1e} in {worst}, of {len(errors)} values", file=sys.__stdout__)
    assert errors.max() < TOLERANCE, (label, worst, pairs[worst])


@pytest.mark.slow
def test_run(command, expected):
    states = command("run", "--no-figures")["states"]
    for name in CASES:
        assert_agree(f"run, {name}", states[name]["statistics"], expected[name])


@pytest.mark.slow
def test_loads(command, study, expected):
    """The lifetime DEL is that of the operating case, which has all hours of the year."""
    design = command("loads", "--as-is", "--no-figures")["design"]
    assert_agree("loads, lifetime", design, expected["operating"], ["equivalent_range"])
    as_is = fowtio.FatigueSettings(as_is=True)
    table = fowtio.fatigue_study(fowtio.load(study), settings=as_is).loads.statistics
    for k, name in enumerate(CASES):
        assert_agree(f"loads, {name}", by_channel(table.take(k)), expected[name])


@pytest.mark.slow
def test_validate(command, expected):
    references = command("validate", "--no-figures", "--no-causes")["references"]
    json_keys = ATTRIBUTES | {"equivalent_range": "equivalent"}
    for name, reference in zip(CASES, references, strict=True):
        found = {
            channel: {key: values["prediction"][own] for key, own in json_keys.items()}
            for channel, values in reference["channels"].items()
        }
        assert_agree(f"validate, {name}", found, expected[name])
        taken = " ".join(reference["replay_takes_from_reference"])
        assert "wave" in taken
        assert ("the wind, from" in taken) == (name == "operating")


@pytest.mark.slow
def test_explore(command, study, expected, tmp_path, monkeypatch):
    """With fewer stops, for speed. In closed loop the response is not linear in the turbulence."""
    for name in (
        "HEIGHTS",
        "PERIODS",
        "HEADINGS",
        "OPERATING_SPEEDS",
        "PARKED_SPEEDS",
        "INTENSITIES",
    ):
        monkeypatch.setattr(variations, name, getattr(variations, name)[:1])
    command("run", "--explore")
    page = Page(tmp_path / "run" / "explorer.html")
    for k, name in enumerate(CASES):
        assert_agree(f"explore, {name}", page.statistics(k), expected[name])
    (calmer,) = fowtio.analyse(
        fowtio.build(study), [replace(fowtio.load(study).cases[0], turbulence=0.06)]
    )
    assert_agree(
        "explore, 6 %", page.statistics(0, {"turbulence": 0.06}), by_channel(calmer.statistics)
    )


@pytest.mark.parametrize("name", CASES)
@pytest.mark.slow
def test_fmu(command, expected, name):
    """The reference statistics of the export; the FMU is simulated in tests/fowtio/export."""
    found = command("fmu", "--case", name, "--inputs", "sea")
    assert_agree(f"fmu, {name}", found["statistics"], expected[name])
