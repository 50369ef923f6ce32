"""A validation from records alone. The expected conditions are those of OpenFAST's input files."""

import json
import pickle
import re
import shutil
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.errors import FormatError, ModelError
from fowtio.formats.openfast.output import write_outb
from fowtio.formats.series.channels import find_channel
from fowtio.validation.explanation import narrowest_band
from fowtio.validation.inference.files import find_records
from fowtio.validation.inference.study import infer_study
from fowtio.validation.overlays import regular_waves
from fowtio.validation.reference.records import reference_records
from fowtio.validation.replay import responses
from fowtio.validation.replay.record_checks import _Channel
from fowtio.validation.study import validate_records, validate_study
from fowtio_model.environment.sea import SeaState, wave_spectrum
from fowtio_model.timeseries.recognition import flat_band, sinusoid, turbulence_class
from validation.tools.third_party import SHARED

STEP = 0.25


def random_waves(sea, duration, seed):
    """An elevation with Rayleigh-distributed amplitudes, cut from a longer one."""
    count = round(4 * duration / STEP)
    omega = 2 * np.pi * np.fft.rfftfreq(count, STEP)[1:]
    real, imaginary = np.random.default_rng(seed).normal(size=(2, len(omega)))
    amplitude = np.sqrt(wave_spectrum(sea, omega) * omega[0]) * (real + 1j * imaginary)
    return np.fft.irfft(np.append(0, amplitude) * count / 2)[: count // 4]


@pytest.mark.parametrize("duration", [450.0, 3600.0])
@pytest.mark.parametrize("gamma", [1.0, 7.0])
def test_a_wind_sea_is_neither_regular_nor_white_noise(duration, gamma):
    sea = SeaState(significant_height=3.0, peak_period=12.0, gamma=gamma)
    for seed in range(20):
        waves = random_waves(sea, duration, seed)
        assert (sinusoid(waves, STEP), flat_band(waves, STEP)) == (None, None)


def test_the_band_of_white_noise():
    waves = random_waves(SeaState(kind="white_noise", level=1.0, band=(0.05, 0.25)), 2000.0, 1)
    assert flat_band(waves, STEP) == pytest.approx((0.05, 0.25), abs=4 / 2000)  # window's leakage


def test_a_regular_wave_with_its_second_harmonic():
    phase = 2 * np.pi / 12.1 * np.arange(0.0, 150.0, STEP)
    wave = 3.0 * np.cos(phase + 1) + 0.2 * np.cos(2 * phase)
    assert sinusoid(wave, STEP) == pytest.approx((3.0, 12.1), rel=1e-3)  # side lobes of the window


@pytest.mark.parametrize(("std", "name"), [(2.336, "A"), (2.044, "B"), (1.7, "C"), (1.2, None)])
def test_turbulence_classes(std, name):
    """IEC 61400-1 gives σ = 14.6 m/s times 0.16, 0.14 and 0.12 at 12 m/s."""
    assert turbulence_class(12.0, std, 600.0) == name


def test_a_folder_gives_each_run_once(oc4_folder, tmp_path):
    (tmp_path / "b").mkdir()
    shutil.copy(oc4_folder / "reference/decay_heave.outb", tmp_path / "a.outb")
    fowtio.convert(tmp_path / "a.outb", tmp_path / "a.out")
    for name in ("a.MD.out", "a.MD.Line1.out", "a.SEA.out", "a.ADsk.out", "a.BD2.out", "b/run.out"):
        shutil.copy(tmp_path / "a.out", tmp_path / name)
    (tmp_path / "slurm-7.out").write_text("OpenFAST terminated normally.\n")
    assert find_records([tmp_path, tmp_path / "*.outb"]).records == [
        tmp_path / "a.outb",
        tmp_path / "b/run.out",
    ]
    with pytest.raises(FormatError, match="No such file"):
        find_records([tmp_path / "c"])


def test_a_record_in_a_folder_is_known_by_its_content(tmp_path):
    rows = "".join(f"{k / 2}\t{k % 3}\t{k % 5}\n" for k in range(20))
    for name in ("a.txt", "a.dat", "b.asc", "main.RO.dbg"):
        (tmp_path / name).write_text(f"Time (s)\tHeave (m)\tFair1Ten (kN)\n{rows}")
    (tmp_path / "own_names.txt").write_text(f"Time (s)\tZ (mm)\tCell (N)\n{rows}")
    (tmp_path / "wind.txt").write_text(rows)
    (tmp_path / "test.mat").write_bytes(b"MATLAB 5.0\0")
    (tmp_path / "noise_waves.csv").write_text("Frequency [Hz],PtfmSurge model [m/m]\n0.005,5.4\n")
    records, passed_over = ({file.name for file in files} for files in find_records([tmp_path]))
    assert records == {"a.txt", "a.dat", "b.asc", "own_names.txt"}
    assert passed_over == {"wind.txt", "test.mat"}


@pytest.mark.parametrize(
    ("channel", "name"),
    [
        ("T[2]", "Fair2Ten"),
        ("T_a[2]", "Anch2Ten"),
        ("RootMyb1", "RootMFlp1"),
        ("RotSpeed", "LSSTipVxa"),
    ],
)
def test_the_channel_names_of_fast_7(channel, name):
    assert find_channel(channel, ["Fair12Ten", "Fair2Ang", name]).name == name


@pytest.mark.slow
def test_conditions_and_seeds_from_channels(oc4_folder, tmp_path):
    """The README beside the records gives their conditions."""
    deck = fowtio.load(oc4_folder / "input/operating.fst")
    study = infer_study(deck, [oc4_folder / "reference"], tmp_path).study
    cases = {case.name: case for case in study.cases}
    by_files = {" ".join(f.stem for f in r.files): cases[r.case] for r in study.references}
    for family in ("wn6", "wn7"):  # the same waves on two models
        noise = by_files[" ".join(f"{family}_s{seed}" for seed in range(1, 7))].sea
        assert noise.band == pytest.approx((0.005, 0.2), abs=5e-4)  # four frequency steps
        assert noise.significant_height == pytest.approx(1.766, rel=0.01)
    for files, speed in {"op08": 8, "op12 op12_s3": 12, "op18 op18_s2 op18_s3": 18}.items():
        case = by_files[files]
        assert (round(case.wind_speed), case.turbulence, case.parked) == (speed, "B", None)
    assert (by_files["idling_0"].parked.idling, by_files["parked_0"].parked.idling) == (True, False)
    assert (by_files["steady"].sea.kind, by_files["steady"].turbulence) == ("still", None)
    assert {decay.file.stem: decay.channel for decay in study.decays} == {
        "decay_surge": "PtfmSurge",
        "decay_heave": "PtfmHeave",
        "decay_pitch": "PtfmPitch",
        "decay_tower": "TTDspFA",
        "release_20m": "PtfmSurge",
    }


@pytest.mark.ci_cases("focal_sea")
@pytest.mark.reference("decks", "reference/public_decks")
@pytest.mark.parametrize("name", ["focal_sea", "iea22_mis90", "iea22_storm", "windcrete_storm"])
def test_the_motions_tell_the_wave_heading(name, tmp_path):
    study = fowtio.load(SHARED / "reference/public_decks" / f"{name}.fowt")
    (case,) = infer_study(study, study.references[0].files, tmp_path).study.cases
    assert case.sea.heading == pytest.approx(study.cases[0].sea.heading, abs=np.radians(5.1))


def set_inputs(path, **values):
    text = path.read_text("utf-8")
    for name, value in values.items():
        text, count = re.subn(rf"^\s*\S+(\s+{name}\s)", rf"{value}\1", text, flags=re.M)
        assert count == 1
    path.write_text(text, "utf-8")


@pytest.fixture
def storm_run(oc4_folder, tmp_path):
    """A record beside its input files, which lack those of tower and lines."""
    run = shutil.copytree(oc4_folder / "input", tmp_path / "my run")
    shutil.copy(oc4_folder / "reference/storm_moordyn.outb", run / "moordyn.outb")
    for name in ("ElastoDyn_Tower.dat", "MoorDyn.dat"):
        (run / name).unlink()
    set_inputs(run / "SeaState.dat", WaveMod=2, WaveHs=9, WaveTp=13, WavePkShp=3.3)
    return run


@pytest.mark.slow
def test_input_files_give_what_no_channel_tells(oc4_folder, storm_run, tmp_path):
    set_inputs(storm_run / "SeaState.dat", WaveDir=20, WvHiCOff=1.5, CurrMod=1, CurrDIV=0.4)
    inferred = infer_study(fowtio.load(oc4_folder / "oc4.fowt"), [storm_run], tmp_path / "out")
    (case,) = inferred.study.cases
    assert (case.sea.peak_period, case.sea.heading, case.sea.high_cutoff) == (
        13,
        np.radians(20),
        1.5,
    )
    assert case.current.depth_independent == 0.4
    assert not inferred.cases[0].assumptions
    assert "CompMooring 3" in inferred.cases[0].remarks[0]
    assert len(inferred.study.linearisations) == 7


def test_input_files_that_were_changed_after_the_run_are_not_used(oc4_folder, storm_run, tmp_path):
    set_inputs(storm_run / "SeaState.dat", WaveHs=6)
    (case,) = infer_study(
        fowtio.load(oc4_folder / "input/moordyn.fst"), [storm_run], tmp_path
    ).cases
    assert (round(case.sea.height), case.origins["waves"]) == (9, "channels")
    assert "SeaState.dat" in case.remarks[0]


def write_part(source, target, start=0.0, end=np.inf, **changes):
    """Write a part of a record. A function changes a channel, and None removes it."""
    series = fowtio.read_timeseries(source)
    rows = (series.time >= start) & (series.time <= end)
    kept = [k for k, name in enumerate(series.names) if changes.get(name, True)]
    columns = [changes.get(series.names[k], np.copy)(series.data[rows, k]) for k in kept]
    part = replace(
        series,
        time=series.time[rows] - series.time[rows][0],
        data=np.column_stack(columns),
        names=tuple(series.names[k] for k in kept),
        units=tuple(series.units[k] for k in kept),
    )
    write_outb(part, target)
    return target


@pytest.fixture
def inferred_from(oc4_folder, tmp_path):
    deck = fowtio.load(oc4_folder / "input/operating.fst")
    return lambda *paths: infer_study(deck, paths, tmp_path / "out")


@pytest.mark.parametrize(
    ("reversed_channels", "heading"),
    [(["Wave1Elev"], 0), (["PtfmSurge"], 0), (["PtfmSurge", "PtfmPitch"], 180)],
)
@pytest.mark.extended
def test_a_wrong_sign_is_no_heading(
    reversed_channels, heading, inferred_from, oc4_folder, tmp_path
):
    """The mirror image of a floater in waves along x has both surge and pitch reversed."""
    changes = dict.fromkeys(reversed_channels, np.negative)
    record = write_part(oc4_folder / "reference/wn7_s1.outb", tmp_path / "a.outb", **changes)
    assert np.degrees(inferred_from(record).cases[0].sea.heading) == heading


def test_a_heading_that_the_motions_contradict_is_not_used(inferred_from, oc4_folder, storm_run):
    shutil.copy(oc4_folder / "reference/regular.outb", storm_run / "moordyn.outb")
    set_inputs(storm_run / "SeaState.dat", WaveMod=1, WaveHs=4, WaveTp=10, WaveDir=90)
    (case,) = inferred_from(storm_run).cases
    assert np.degrees(case.sea.heading) == pytest.approx(30)
    assert "heading of 90°" in case.remarks[0]


@pytest.mark.parametrize("name", ["op18", "op18_s2", "op18_s3"])
@pytest.mark.extended
def test_six_seeds_of_ten_minutes_are_one_load_case(name, inferred_from, oc4_folder, tmp_path):
    """TurbSim and SeaState give each whole seed the nominal mean and σ."""
    for seed in range(1, 7):
        write_part(
            oc4_folder / f"reference/{name}.outb",
            tmp_path / f"s{seed}.outb",
            600 * seed,
            600 * (seed + 1),
            Wind1VelX=lambda wind: 18 + 2.67 * (wind - wind.mean()) / wind.std(),
            Wave1Elev=lambda waves: 0.9 * waves / waves.std(),
        )
    assert [len(case.records) for case in inferred_from(tmp_path).cases] == [6]


@pytest.mark.extended
def test_input_files_decide_on_seeds_without_a_wave_channel(inferred_from, storm_run, tmp_path):
    other = shutil.copytree(storm_run, tmp_path / "other")
    for run, start in ((storm_run, 0), (other, 700)):
        write_part(run / "moordyn.outb", run / "moordyn.outb", start, Wave1Elev=None)
    assert len(inferred_from(storm_run, other).cases) == 1
    set_inputs(other / "ElastoDyn.dat", TwFADOF1=False)
    assert len(inferred_from(storm_run, other).cases) == 2


@pytest.mark.extended
def test_waves_and_wind_that_were_recorded_elsewhere(oc4_folder, storm_run, tmp_path):
    """The wind field is missing, so the power law of the model leads to the hub at 90 m."""
    record = write_part(oc4_folder / "reference/op18.outb", storm_run / "operating.outb")
    set_inputs(storm_run / "InflowWind.dat", WindType=5, ScaleMethod=0)
    sheared = shutil.copytree(oc4_folder / "input", tmp_path / "model")
    set_inputs(sheared / "InflowWind.dat", PLexp=0.14)
    deck = fowtio.load(sheared / "operating.fst")
    recorded = infer_study(deck, [record], tmp_path).study.cases[0].wind_speed
    set_inputs(storm_run / "SeaState.dat", WaveHs=3.6, WaveTp=9.6, WaveElevxi="-50, 0")
    set_inputs(storm_run / "InflowWind.dat", WindVziList=30)
    study = infer_study(deck, [record], tmp_path).study
    (result,) = fowtio.analyse(fowtio.build(study))
    records = reference_records(study.references[0], result.solution)
    speeds = result.case.wind_speed, records.cut(records.wind)[0].mean()
    assert speeds == pytest.approx([recorded * 3**0.14] * 2, rel=2e-3)  # rounding
    assert study.references[0].probe == (-50, 0)


@pytest.mark.extended
def test_a_linked_primary_file_has_the_inputs_beside_the_link(inferred_from, oc4_folder, storm_run):
    (storm_run / "moordyn.fst").unlink()
    (storm_run / "moordyn.fst").symlink_to(oc4_folder / "input/moordyn.fst")
    assert inferred_from(storm_run).study.cases[0].sea.significant_height == 9


@pytest.mark.extended
def test_a_deck_without_wind_does_not_calm_a_recorded_wind(inferred_from, oc4_folder, storm_run):
    shutil.copy(oc4_folder / "reference/op18.outb", storm_run / "moordyn.outb")
    (case,) = inferred_from(storm_run).study.cases
    assert (round(case.wind_speed), case.parked) == (18, None)


@pytest.mark.extended
def test_a_wind_that_was_not_recorded_is_not_calm_air(inferred_from, oc4_folder, tmp_path):
    source = oc4_folder / "reference/parked_0.outb"
    for change in (None, lambda wind: wind - wind.mean()):  # the second blows across the x axis
        with pytest.raises(ModelError, match="wind is unknown"):
            inferred_from(write_part(source, tmp_path / "a.outb", Wind1VelX=change))


@pytest.mark.slow
def test_a_simulated_storm_is_not_calm_air(inferred_from, oc4_folder, tmp_path):
    """The records of `simulate` lack the mean wind speed, and their parked rotor does not turn."""
    model = fowtio.build(oc4_folder / "input/operating.fst")
    sea = SeaState(significant_height=3.0, peak_period=9.0)
    parked = fowtio.Parked(azimuth=0.0)
    storm = fowtio.LoadCase(name="storm", wind_speed=30.0, turbulence=0.11, sea=sea, parked=parked)
    write_outb(fowtio.simulate(model, storm, duration=200.0), tmp_path / "storm.outb")
    with pytest.raises(ModelError, match="wind is unknown"):
        inferred_from(tmp_path / "storm.outb")


def test_short_decays_with_odd_names(inferred_from, oc4_folder, tmp_path):
    for end, name in ((250, "run!1"), (300, "run.HD.2"), (350, 'run"3')):
        write_part(oc4_folder / "reference/decay_surge.outb", tmp_path / f"{name}.outb", end=end)
    inferred = inferred_from(tmp_path)
    assert [decay.file.stem for decay in inferred.study.decays] == ["run!1", "run.HD.2"]
    assert "Rename it" in str(inferred.not_compared[0])


@pytest.mark.slow
def test_one_minute_is_inconclusive(oc4_folder, tmp_path):
    record = write_part(oc4_folder / "reference/op18.outb", tmp_path / "a.outb", 1000, 1060)
    validation = validate_records(oc4_folder / "input/operating.fst", record, tmp_path)
    assert validation.verdict == "inconclusive"


@pytest.mark.extended
def test_an_edited_study_is_kept(oc4_folder, tmp_path):
    arguments = fowtio.load(oc4_folder / "input/oc4.fst"), [oc4_folder / "reference/decay_*"]
    path = infer_study(*arguments, tmp_path).study.path
    assert infer_study(*arguments, tmp_path).study.path == path
    path.write_text("edited")
    assert infer_study(*arguments, tmp_path).study.path != path
    assert path.read_text() == "edited"


@pytest.mark.slow
def test_quasi_static_lines_explain_the_tension_and_a_damaged_record_stops_nothing(
    cli, oc4_folder, storm_run, tmp_path
):
    (storm_run / "crashed.outb").write_bytes((storm_run / "moordyn.outb").read_bytes()[:300])
    shutil.copy(oc4_folder / "reference/decay_heave.outb", storm_run)
    options = "--json", "--jobs", "2", "-o", tmp_path / "out"
    result = cli("validate", oc4_folder / "input/oc4.fst", storm_run, *options)
    data = json.loads(result.out)
    (storm,), (damaged,) = data["references"], data["not_compared"]
    assert (result.code, data["decays"]["PtfmHeave"]["verdict"]) == (3, "pass")
    assert damaged["files"][0].endswith("crashed.outb")
    assert not [finding for finding in storm["findings"] if finding["severity"] == "error"]
    (tension,) = (d for d in storm["differences"] if d["check"]["channel"] == "T[2]")
    assert tension["band"][0] < 1.1 / 13 < tension["band"][1] < 0.2  # around the peak of the waves
    assert "below the wave frequencies" not in tension["evidence"]
    assert storm["causes"][0]["setting"].split() == ["dynamic", "LineDynamics"]
    first_page = (tmp_path / "out/validation.html").read_text("utf-8").split("</section>")[0]
    for part in ("OpenFAST 5.0.0", "Validation: fail", "RAOs in load case", 'class="heat'):
        assert part in first_page


@pytest.mark.ci_cases("1-statistics-no_replay")
@pytest.mark.extended
@pytest.mark.parametrize(
    ("seeds", "kind", "code"), [(2, "waves", "not_compared"), (1, "statistics", "no_replay")]
)
def test_a_simulation_that_diverges(seeds, kind, code, oc4_folder, tmp_path, monkeypatch):
    for seed in range(1, seeds + 1):
        whole = fowtio.read_timeseries(oc4_folder / f"reference/wn7_s{seed}.outb")
        short = replace(whole, time=whole.time[: 3000 + seed], data=whole.data[: 3000 + seed])
        write_outb(short, tmp_path / f"s{seed}.outb")
    simulate = responses.simulate_channels

    def diverging_in_the_first(result, given):
        if given.count == 3001:
            raise ModelError("the iteration does not converge")
        return simulate(result, given)

    monkeypatch.setattr(responses, "simulate_channels", diverging_in_the_first)
    validation = validate_records(
        oc4_folder / "input/oc4.fst", tmp_path, tmp_path / "out", quadratic_drag=True
    )
    (comparison,) = validation.comparisons
    assert (comparison.kind, comparison.files) == (kind, (str(tmp_path / f"s{seeds}.outb"),))
    assert code in [alert.code for alert in validation.alerts]


def test_errors_pass_between_processes():
    error = FormatError("a.outb", 3, "a number", "text")
    copy = pickle.loads(pickle.dumps(error))
    assert (type(copy), str(copy), copy.line) == (FormatError, str(error), 3)


@pytest.mark.slow
def test_white_noise_has_the_rao_errors_of_the_bundled_study(oc4_folder, oc4_validation, tmp_path):
    """One percentage point allows for another transient, and for a turbine without .lin files."""
    deck, records = oc4_folder / "input/oc4.fst", oc4_folder / "reference/wn7_s*.outb"
    (inferred,) = validate_records(deck, records, tmp_path).comparisons
    errors = [{c.name: c.rao_error for c in v.channels} for v in (inferred, oc4_validation)]
    assert errors[0] == pytest.approx(errors[1], abs=0.01)


@pytest.mark.slow
def test_operation_has_the_errors_of_the_bundled_study(oc4_folder, tmp_path):
    """One percentage point allows for the estimated wave spectrum and mean wind speed."""
    study = fowtio.load(oc4_folder / "oc4_records.fowt")
    bundled = validate_study(replace(study, cases=study.cases[:1], references=study.references[:1]))
    inferred = validate_records(study.deck, study.references[0].files, tmp_path)
    errors = [{c.name: c.std_error for c in v.comparisons[0].channels} for v in (inferred, bundled)]
    assert errors[0] == pytest.approx(errors[1], abs=0.01)


@pytest.mark.extended
def test_a_regular_wave_gives_one_point_of_the_raos(oc4_folder, tmp_path):
    """OpenFAST had H = 4 m, T = 10 s and a heading of 30°. The target of accuracy is 5 %."""
    deck, record = oc4_folder / "input/oc4.fst", oc4_folder / "reference/regular.outb"
    validation = validate_records(deck, record, tmp_path)
    sea = validation.inferred[0].sea
    expected = 4 * np.sqrt(2), 10.0, np.radians(30)
    assert (sea.height, sea.period, sea.heading) == pytest.approx(expected, rel=0.01)
    errors = {c.name: c.rao_error for c in validation.comparisons[0].channels}
    assert max(errors[name] for name in ("PtfmSurge", "PtfmSway", "PtfmPitch", "TwrBsMyt")) < 0.05
    # The transient of surge is four times as large as its response to the wave.
    assert abs(validation.comparisons[0].channels[0].std_error) < 0.05

    (drawing,) = regular_waves(validation.comparisons, "OpenFAST")
    _, model, recorded = drawing.figure.panels[0].plots[0].curves
    assert recorded.x == pytest.approx([0.1], rel=0.01)
    assert model.y == pytest.approx(recorded.y, rel=0.05)


@pytest.mark.parametrize(
    ("name", "unit", "ratio", "mean", "mistake"),
    [
        ("RootMxb1", "N m", 57.3, 573.0, ""),  # a moment has no degrees
        ("PtfmPitch", "rad", 57.3, 573.0, "degrees taken for radians"),
        ("PtfmSurge", "m", 3.28, 10.0, ""),  # the mean agrees without a correction
        ("T[1]", "N", -1.0, 10.0, ""),
        ("T[1]", "N", -1.0, -10.0, "wrong sign"),
        ("TwrBsMyt", "N m", -1.0, 10.0, ""),
        ("TwrBsMyt", "N m", -2.0, -10.0, ""),  # it would still be twice as large
    ],
)
def test_a_correction_must_fit_the_quantity_and_its_mean(name, unit, ratio, mean, mistake):
    assert _Channel(name, unit, mean=10.0, std=1.0).mistake(ratio, mean) == mistake


def test_the_band_of_a_difference_ignores_the_opposite_sign():
    assert narrowest_band(np.array([1.0, -9.0, 0.0, 4.0, 3.0, 0.0, 1.0])) == (3, 4)
