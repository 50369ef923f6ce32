"""Validation against time series of the model itself, with known errors."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.load_case_points import as_operating_points
from fowtio.errors import FormatError, ModelError
from fowtio.formats.series.channels import ChannelName, find_channel
from fowtio.formats.timeseries import TimeSeries
from fowtio.study.references import Reference, Tolerance
from fowtio.validation.differences import case_remark
from fowtio.validation.replay import transfer
from fowtio.validation.replay.responses import ReplayError
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.environment.airy import wavenumber
from fowtio_model.timeseries.reconstruct import driven_by

STEP, SECONDS, DISCARD = 0.5, 3000.0, 500.0
CHANNELS = {
    "PtfmSurge": "m",
    "PtfmHeave": "m",
    "PtfmPitch": "deg",
    "TTDspFA": "m",
    "TwrBsFxt": "kN",
    "TwrBsMyt": "kN-m",
    "T[1]": "N",
    "T[2]": "N",
    "T[3]": "N",
}
SI = {"deg": np.pi / 180, "kN": 1e3, "kN-m": 1e3}


@pytest.fixture(scope="module")
def oc4(oc4):
    """With linear drag: what follows the waves is then all of the response."""
    return as_operating_points(oc4.model.with_value("options.drag_model", "relative"))


@pytest.fixture(scope="module", autouse=True)
def coarse_model():
    """The model on fewer frequencies, for speed: records and comparison are made from the same."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(transfer, "POINTS", 400)
        yield


@pytest.fixture(scope="module")
def side(oc4, coarse_model):
    return transfer.transfer_model(
        fowtio.analyse(oc4.model, oc4.cases[:1])[0].solution, list(CHANNELS), 500.0, STEP
    )


def waves(seed):
    """White noise of 1 m2/Hz between 0.005 and 0.2 Hz with constant amplitudes, periodic."""
    count = int(SECONDS / STEP)
    f = np.fft.rfftfreq(count, STEP)
    inside = (f >= 0.005) & (f <= 0.2)
    phases = np.exp(2j * np.pi * np.random.default_rng(seed).random(len(f)))
    x = np.fft.irfft(
        np.where(inside, np.sqrt(1.0 / (2 * count * STEP)) * count, 0.0) * phases, count
    )
    return np.append(x, x[0])


def made(side, seed, *, gain=1.0, noise=0.02):
    """A record of the linear model with a little foreign noise, in OpenFAST's units."""
    elevation = waves(seed)
    out = driven_by(elevation[:-1], STEP, side.to_wave[0], side.frequency)
    out = np.concatenate([out, out[:1]]) * gain + side.mean
    out = out + noise * out.std(axis=0) * np.random.default_rng(seed + 99).normal(size=out.shape)
    data = np.column_stack([elevation, out / [SI.get(u, 1.0) for u in CHANNELS.values()]])
    return TimeSeries(
        time=np.arange(len(elevation)) * STEP,
        data=data,
        names=("Wave1Elev", *CHANNELS),
        units=("m", *CHANNELS.values()),
        source=f"seed{seed}.outb",
    )


@pytest.fixture(scope="module")
def good(side):
    return [made(side, 1), made(side, 2)]


def changed(series, channel, function):
    data = series.data.copy()
    k = series.names.index(channel)
    data[:, k] = function(data[:, k])
    return replace(series, data=data)


def compare(oc4, series, *, channels=(), discard=DISCARD, tolerance=0.02, **tolerances):
    reference = Reference(
        case="white_noise",
        files=(),
        discard=discard,
        tolerance=tolerance,
        channels=channels,
        **tolerances,
    )
    return fowtio.validate(oc4, reference, quadratic_drag=False, series=series)


def errors(found):
    return [(f.subject, f.text) for f in found.findings if f.severity == "error"]


# --- a perfect reference --------------------------------------------------------------------------


@pytest.fixture(scope="module")
def perfect(oc4, good):
    return compare(oc4, good)


def test_the_model_agrees_with_itself(perfect):
    """The same waves leave the added noise, 0.02 % of the variance."""
    assert errors(perfect) == []
    for c in perfect.channels:
        assert abs(c.std_error_same_waves) < 2e-3, c.name
        assert c.correlation_same_waves > 0.999, c.name
        # two records of five segments: sampling error
        assert c.rao_error_smoothed < 0.12
        assert c.rao_error < 0.01


@pytest.mark.extended
def test_a_perfect_reference_passes(oc4, good):
    """With tolerances above the sampling error of ten segments."""
    rows = (Tolerance(channel="*", std=0.05, mean=0.01, rao=0.12),)
    found = compare(oc4, good, tolerances=rows)
    assert {c.verdict for c in found.channels} == {"pass"}
    assert found.passed


@pytest.mark.slow
def test_a_shifted_resonance_fails_on_its_rao_by_default(oc4, good):
    """A pitch stiffness of 1e8 N m/rad raises the frequency by 5 %, which σ hardly shows."""
    spring = ConstantMatrices("spring", ["pitch"], stiffness=[[1e8]])
    stiffer = fowtio.analyse(replace(oc4.model, forces=(spring,)), oc4.cases[:1])
    found = compare(stiffer, good, tolerance=0.1)
    _, heave, pitch, *_ = found.channels
    assert (pitch.std_verdict, pitch.rao_verdict, heave.verdict) == ("pass", "fail", "pass")
    assert found.verdict == "fail"


@pytest.mark.slow
def test_a_channel_that_passes_is_not_doubted(oc4, good):
    """A delay of 1.5 s in one channel turns its phase, but changes none of its statistics."""
    series = [changed(s, "TwrBsFxt", rolled(3)) for s in good]
    for tolerance, verdict, hints in ((0.1, "pass", []), (1e-4, "inconclusive", ["TwrBsFxt"])):
        without_phase = Tolerance(channel="*", std=tolerance, phase=None)
        found = compare(oc4, series, tolerances=(without_phase,))
        assert found.channels[4].verdict == verdict
        assert [f.subject for f in found.findings if f.severity == "hint"] == hints


@pytest.mark.extended
def test_too_little_response_is_seen(oc4, side):
    """A reference 10 % larger: standard deviations 9 % low, outside the tolerance."""
    found = compare(oc4, [made(side, 1, gain=1.1), made(side, 2, gain=1.1)])
    for c in found.channels:
        assert c.std_error_same_waves == pytest.approx(1 / 1.1 - 1, abs=2e-3)
        assert c.std_verdict == "fail"
    assert found.verdict == "fail"


@pytest.mark.parametrize(
    ("gain", "same_waves", "is_simulated"),
    [(1.0, None, False), (1.0, 0.2, True), (1.5, None, True)],
    ids=["passes", "judged", "fails"],
)
@pytest.mark.slow
def test_quadratic_drag_is_simulated_where_it_matters(oc4, side, gain, same_waves, is_simulated):
    rows = (Tolerance(channel="*", std=0.2, mean=None, rao=0.2, same_waves=same_waves),)
    reference = Reference(case="white_noise", files=(), discard=DISCARD, tolerances=rows)
    found = fowtio.validate(oc4, reference, series=[made(side, k, gain=gain) for k in (1, 2)])
    assert found.passed == (gain == 1)
    assert np.isfinite(found.channels[0].std_error_quadratic_drag) == is_simulated
    assert ("In a replay with quadratic drag" in case_remark(found)) == (not found.passed)


@pytest.mark.slow
def test_an_explanation_that_diverges_changes_no_check(oc4, side, monkeypatch):
    def diverge(*_, **__):
        raise ReplayError("it diverges", 0)

    monkeypatch.setattr("fowtio.validation.against_reference.respond_with_quadratic_drag", diverge)
    series = made(side, 1, gain=1.5)
    linear = compare(oc4, series)
    found = fowtio.validate(oc4, linear.reference, series=series)
    assert found.verdict == "fail"
    assert [(c.key, c.verdict) for c in found.checks] == [(c.key, c.verdict) for c in linear.checks]


@pytest.mark.extended
def test_tolerances_are_by_channel(oc4, side):
    """The last row that names a channel counts; without a tolerance nothing is judged."""
    rows = (
        Tolerance(channel="*", std=0.2),
        Tolerance(channel="Ptfm*", std=None),
        Tolerance(channel="T[2]", std=0.001, rao=0.5),
    )
    found = {
        c.name: c
        for c in compare(
            oc4, [made(side, 1, gain=1.1), made(side, 2, gain=1.1)], tolerances=rows
        ).channels
    }
    assert found["PtfmHeave"].verdict == "not evaluated"
    assert found["TwrBsMyt"].verdict == "pass"
    assert found["T[2]"].std_verdict == "fail"
    assert found["T[2]"].rao_verdict == "pass"
    assert found["T[1]"].tolerance.std == 0.2


# --- wrong references -----------------------------------------------------------------------------


def rolled(steps):
    return lambda x: np.roll(x, steps)


def gauge(distance):
    """The elevation some way down the waves."""

    def move(x):
        spectrum = np.fft.rfft(x[:-1])
        k = wavenumber(
            2 * np.pi * np.maximum(np.fft.rfftfreq(len(x) - 1, STEP), 1e-6), 200.0, 9.80665
        )
        y = np.fft.irfft(np.where(k < 1, spectrum * np.exp(-1j * k * distance), 0), len(x) - 1)
        return np.append(y, y[0])

    return move


@pytest.mark.extended
@pytest.mark.parametrize(
    ("channel", "function", "both", "subject", "words"),
    [
        ("PtfmHeave", np.negative, True, "PtfmHeave", "opposite signs"),
        ("PtfmPitch", np.negative, False, "PtfmPitch", "wrong sign in seed1.outb alone"),
        ("Wave1Elev", np.negative, True, "Wave1Elev", "opposite signs"),
        ("PtfmPitch", np.degrees, True, "PtfmPitch", "degrees taken for radians"),
        ("TwrBsFxt", lambda x: x / 1000, True, "TwrBsFxt", "factor of 1/1000"),
        ("Wave1Elev", rolled(-8), False, "seed1.outb", "the channels come 4.0 s after"),
        ("Wave1Elev", rolled(2), True, "seed2.outb", "the channels come 1.0 s before"),
        ("Wave1Elev", gauge(60.0), True, "seed1.outb", "60 m down-wave"),
        ("Wave1Elev", lambda x: waves(7), False, "seed1.outb", "not what drove this record"),
        ("Wave1Elev", lambda x: 1.4 * x, True, "Wave1Elev", "the wave height differs"),
    ],
)
def test_a_wrong_reference_is_named(oc4, good, channel, function, both, subject, words):
    series = [
        changed(good[0], channel, function),
        changed(good[1], channel, function) if both else good[1],
    ]
    found = compare(oc4, series)
    (finding,) = (f for f in found.findings if f.subject == subject and words in f.text)
    # A sign or shift that all records share may as well be a fault of the model.
    is_phase = any(word in words for word in ("sign", "the channels come", "down-wave"))
    assert finding.severity == ("mismatch" if both and is_phase else "error")
    assert found.verdict == "fail"
    assert not any(c.passed for c in found.channels if c.name == subject)


@pytest.mark.extended
def test_a_missing_channel_is_named(oc4, good):
    k = good[0].names.index("TTDspFA")
    short = replace(
        good[0],
        data=np.delete(good[0].data, k, axis=1),
        names=tuple(n for n in good[0].names if n != "TTDspFA"),
        units=tuple(u for n, u in zip(good[0].names, good[0].units, strict=True) if n != "TTDspFA"),
    )
    found = compare(oc4, [short, good[1]])
    text = "channel missing in seed1.outb, present in the other records; it is not compared"
    assert ("TTDspFA", text) in [(f.subject, f.text) for f in found.findings]
    assert "TTDspFA" not in [c.name for c in found.channels]


@pytest.mark.filterwarnings("error::RuntimeWarning")
@pytest.mark.parametrize(
    ("seconds", "kind", "surge", "tower"),
    [
        (1000, "waves", "pass", "pass"),
        (420, "waves", "inconclusive", "pass"),
        (60, "statistics", "inconclusive", "inconclusive"),
    ],
)
@pytest.mark.extended
def test_a_short_record_is_judged_by_channel(oc4, good, seconds, kind, surge, tower):
    """Surge is a narrow resonance of 110 s, whereas the tower moment follows all waves."""
    end = int((DISCARD + seconds) / STEP) + 1
    series = [replace(s, time=s.time[:end], data=s.data[:end]) for s in good]
    found = compare(oc4, series, tolerance=0.1)
    verdicts = {c.name: c.verdict for c in found.channels}
    assert (found.kind, found.verdict) == (kind, surge)
    assert (verdicts["PtfmSurge"], verdicts["TwrBsMyt"]) == (surge, tower)


def test_the_shortest_record_fails_with_a_gross_error(oc4, good):
    end, factor = (
        int((DISCARD + 150) / STEP),
        np.where(np.array(good[0].names) == "PtfmHeave", 10, 1),
    )
    found = compare(oc4, [replace(s, time=s.time[:end], data=s.data[:end] * factor) for s in good])
    assert (found.kind, found.verdict) == ("statistics", "fail")


def test_a_dead_wave_probe_does_not_reduce_the_comparison_to_means(oc4, good):
    alive = np.array(good[0].names) != "Wave1Elev"
    doubled = [replace(s, data=(2 * s.data - s.data.mean(axis=0)) * alive) for s in good]
    found = compare(oc4, doubled)
    assert (found.kind, found.verdict) == ("statistics", "fail")


def test_a_record_that_ends_with_the_transient_is_refused(oc4, good):
    with pytest.raises(ModelError, match="fewer than 100 samples"):
        compare(oc4, good, discard=2990.0)


@pytest.mark.extended
def test_a_record_given_twice_is_named(oc4, good):
    assert any(
        "the same waves as seed1.outb" in text
        for _, text in errors(compare(oc4, [good[0], replace(good[0], source="copy.outb")]))
    )


@pytest.mark.extended
def test_a_long_gap_is_named(oc4, good):
    keep = np.delete(np.arange(6001), slice(3000, 3300))
    broken = replace(good[0], time=good[0].time[keep], data=good[0].data[keep])
    assert any(
        "5 % of the duration; the longest is from 1499.5 to 1650 s" in text
        for _, text in errors(compare(oc4, [broken, good[1]]))
    )


# --- other models' time series --------------------------------------------------------------------


@pytest.mark.extended
def test_channels_of_other_modules_and_units(oc4, good, perfect):
    """Tensions of MoorDyn, motions of HydroDyn in radians, loads in MN give the same figures."""
    names = {
        "T[1]": "[FAIRTEN1]",
        "T[2]": "[FAIRTEN2]",
        "T[3]": "[FAIRTEN3]",
        "PtfmPitch": "PRPPitch",
        "Wave1Elev": "WaveElev",
        "TwrBsMyt": "-TwrBsMyt",
    }
    factors, units = (
        {"PtfmPitch": np.pi / 180, "TwrBsMyt": -1e-3},
        {"PtfmPitch": "rad", "TwrBsMyt": "MN-m"},
    )
    series = []
    for s in good:
        data = s.data * [factors.get(n, 1.0) for n in s.names]
        series.append(
            replace(
                s,
                data=np.column_stack([data, data[:, 1]]),
                names=(*(names.get(n, n) for n in s.names), "RotSpeed"),
                units=(*(units.get(n, u) for n, u in zip(s.names, s.units, strict=True)), "rpm"),
            )
        )
    found = compare(oc4, series)
    assert errors(found) == []
    assert found.unmatched == ("RotSpeed",)
    written = {c.name: c.name_in_files for c in found.channels}
    assert (written["T[2]"], written["PtfmPitch"], written["TwrBsMyt"]) == (
        "[FAIRTEN2]",
        "PRPPitch",
        "-TwrBsMyt",
    )
    assert [c.std_reference for c in found.channels] == pytest.approx(
        [c.std_reference for c in perfect.channels]
    )


@pytest.mark.extended
def test_names_that_the_study_gives(oc4, good):
    """Names of another code, one row for all lines, and a factor where its unit is not known."""
    names = {"T[1]": "MooringA_1", "T[2]": "MooringA_2", "T[3]": "MooringA_3", "PtfmSurge": "X_cog"}
    series = [
        replace(
            s,
            names=tuple(names.get(n, n) for n in s.names),
            units=tuple(
                "daN" if n.startswith("T[") else u for n, u in zip(s.names, s.units, strict=True)
            ),
            data=s.data / [10.0 if n.startswith("T[") else 1.0 for n in s.names],
        )
        for s in good
    ]
    found = compare(
        oc4,
        series,
        channels=(ChannelName("T[#]", "MooringA_#", 10.0), ChannelName("PtfmSurge", "X_cog")),
    )
    assert errors(found) == []
    assert {"T[1]", "T[3]", "PtfmSurge"} <= {c.name for c in found.channels}
    with pytest.raises(FormatError, match="MooringA_1 has the unknown unit 'daN'; MooringA_2"):
        compare(oc4, series, channels=(ChannelName("T[#]", "MooringA_#"),))


@pytest.mark.parametrize(
    ("name", "present", "expected"),
    [
        ("T[2]", ["FairTen1", "FairTen2"], "FairTen2"),
        ("T[1]", ["L1FairTen", "T[10]"], "L1FairTen"),
        ("T[12]", ["FAIRTEN1", "FAIRTEN12"], "FAIRTEN12"),
        ("T[1]", ["T_a[1]", "T[1]"], "T[1]"),
        ("T_a[3]", ["AnchTen3", "FairTen3"], "AnchTen3"),
        ("PtfmSurge", ["PtfmTDxi"], "PtfmTDxi"),
        ("PtfmSurge", ["B1Surge", "ptfmsurge"], "ptfmsurge"),
        ("PtfmYaw", ["PtfmRDzi"], "PtfmRDzi"),
        ("TTDspFA", ["YawBrTDxt"], "YawBrTDxt"),
        ("T[1]", ["AnchTen1"], None),
    ],
)
def test_names_by_pattern(name, present, expected):
    found = find_channel(name, present)
    assert (found and found.name) == expected


def test_without_a_wave_channel_there_is_no_replay(oc4, good, perfect):
    found = compare(oc4, [replace(s, names=("Nothing", *s.names[1:])) for s in good])
    predicted = [
        (c.key, c.error, c.sampling.width) for c in perfect.checks if c.stage == "prediction"
    ]
    assert [(c.key, c.error, c.sampling.width) for c in found.checks] == predicted
    assert [(f.severity, f.subject) for f in found.findings] == [("limit", "Wave1Elev")]


@pytest.mark.slow
def test_the_prediction_is_that_of_analyse_and_follows_the_raos(oc4, good):
    """For a model changed in Python, with its own settings."""
    model, settings = oc4.model.scaled("mooring.length", 1.01), fowtio.Settings(duration=600.0)
    results = fowtio.analyse(model, oc4.cases[:1], settings)
    found = compare(results, good)
    expected = results[0].statistics.select([c.name for c in found.channels])
    for name in ("mean", "std", "equivalent", "maximum", "minimum"):
        predicted = [getattr(c.prediction, name) for c in found.channels]
        assert predicted == pytest.approx(
            getattr(expected, "equivalent_range" if name == "equivalent" else name)
        )
    assert [t.name for t in found.tables[:2]] == ["validation_rao", "validation_prediction"]
    assert found.replay.from_reference == ("the wave elevation",)
