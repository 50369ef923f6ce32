"""How often `fowtio validate` rejects a right model, and how often it accepts a wrong one.

Each part prints a table of docs/validation/error_rates.md:

- right: records are cut from long simulations of the model itself.
- wrong: one value of the model is scaled until σ of a channel has moved by twice its tolerance.
- bands: the wave force of one motion is changed in one band, until its RAO there has moved by twice
  its tolerance. This part and the next run OpenFAST.
- from_zero: the unchanged decks meet short OpenFAST runs that start undisplaced.
- openfast: the unchanged decks meet the bundled OpenFAST records of at least 30 minutes.
- replay: a record of every second wind speed is replayed. It needs the third-party deck of
  VolturnUS-S for its third floater.

The simulations are kept in results/error_rates, so that an interrupted run continues. Remove that
folder after a change of the model.

python -m validation.scripts.error_rates [PART ...]
"""

import sys
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import cache
from itertools import product
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

import numpy as np
from scipy.optimize import brentq

import fowtio
from fowtio.alerts import FAIL, INCONCLUSIVE, PASS
from fowtio.analysis.load_case_points import assemble_model
from fowtio.analysis.simulation import Realisation, simulate_channels
from fowtio.formats.openfast.edit import set_values
from fowtio.formats.openfast.output import write_outb
from fowtio.formats.series.channels import WAVE
from fowtio.formats.timeseries import TimeSeries
from fowtio.openfast.input_files import MOTIONS, WIND_FIELD
from fowtio.openfast.runs import find_program, run_all, write_runs
from fowtio.results.simulation import in_openfast_units
from fowtio.study.references import Reference
from fowtio.validation.criteria import GROUPS, PREDICTION, REPLAY, SMALL_MEAN, group_of
from fowtio.validation.differences import decisive, difference_text, subject_of
from fowtio.validation.results import Validation
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.environment.current import Current
from fowtio_model.loads.channels import MOTION_CHANNELS
from validation.tools.reference_runs import stored_plan
from validation.tools.third_party import SHARED

ROOT = Path(__file__).parents[2]
EXAMPLES, STORED = ROOT / "validation", ROOT / "results/error_rates"
FLOATERS = ("semi_5mw", "spar_5mw", "semi_15mw")  # of the scorecard
VOLTURNUS = "volturnus_16/deck/IEA-15-240-RWT-UMaineSemi/IEA-15-240-RWT-UMaineSemi.fst"
LONG, IN_FIELD, LEAD_IN, STEP = 21600.0, 400.0, 200.0, 0.1  # s
LENGTHS = (1800.0, 3600.0, 1200.0, 600.0, 600.0)  # s, of the records of each long simulation
WIND_SPEEDS = range(4, 25, 2)  # m/s
TOLERANCE = Reference.tolerance
OPENFAST_STUDIES = (
    *(f"oc4_deepcwind/{name}.fowt" for name in ("oc4", "oc4_rigid_tower", "oc4_records")),
    *(f"oc4_deepcwind/{name}.fowt" for name in ("oc4_drift", "oc4_moordyn", "oc4_parked")),
    *("iea15_semi/semi.fowt", "semi_10mw/openfast.fowt", "dtu10mw_semi/start.fowt"),
)
HALF_HOUR = 1795.0  # s, allowing for a missing last sample


def operating(speed: float) -> fowtio.LoadCase:
    """Return power production at a wind speed [m/s], in a sea that grows with it."""
    sea = fowtio.SeaState(significant_height=1 + speed**2 / 110, peak_period=7 + speed / 6)
    return fowtio.LoadCase(name=f"{speed:g} m/s", wind_speed=speed, turbulence="B", sea=sea)


PARKED = fowtio.LoadCase(
    name="parked",
    wind_speed=30.0,
    turbulence=0.11,
    sea=fowtio.SeaState(significant_height=6.0, peak_period=12.0),
    parked=fowtio.Parked(azimuth=0.0),
)
CASES = BELOW, ABOVE, _ = operating(8.0), operating(16.0), PARKED


def white_noise(highest: float) -> fowtio.LoadCase:
    """Return white-noise waves up to a frequency [Hz], in calm air."""
    sea = fowtio.SeaState(kind="white_noise", significant_height=2.0, band=(0.005, highest))
    return fowtio.LoadCase(name="white noise", wind_speed=0.0, turbulence=None, sea=sea)


IN_CURRENT = fowtio.LoadCase(
    name="sea and current",
    wind_speed=0.0,
    turbulence=None,
    sea=fowtio.SeaState(significant_height=3.0, peak_period=10.0, heading=np.radians(30)),
    current=Current(sub_surface=0.6),
)
STEADY = replace(operating(10.0), name="steady 10 m/s", turbulence=None)
FROM_ZERO = (  # floater, load case, and length of the run [s]
    *((floater, white_noise(0.25), 900.0) for floater in ("semi_5mw", "semi_10mw", "barge_5mw")),
    *((floater, IN_CURRENT, 600.0) for floater in ("spar_5mw", "semi_10mw", "semi_15mw")),
    ("spar_5mw", STEADY, 600.0),
    ("semi_10mw", STEADY, 800.0),
    ("semi_5mw", replace(PARKED, turbulence=None), 600.0),
    ("semi_10mw", replace(STEADY, name="still water", sea=fowtio.SeaState(kind="still")), 600.0),
    ("semi_5mw", BELOW, 600.0),
    ("spar_5mw", ABOVE, 600.0),
    ("semi_10mw", ABOVE, 700.0),
    ("semi_15mw", operating(13.0), 700.0),
)


class Planted(NamedTuple):
    """A `value` whose factor, between 1 and `farthest`, moves σ of a channel by two tolerances.

    `source` is a study with OpenFAST's records of white noise, or a floater and its load case.
    """

    source: str | tuple[str, fowtio.LoadCase]
    channel: str
    value: str
    farthest: float


OC4, SEMI_10MW = "oc4_deepcwind/oc4.fowt", "semi_10mw/openfast.fowt"
PLANTED = (
    Planted(OC4, "PtfmHeave", "hydro.excitation", 1.6),
    Planted(OC4, "PtfmSurge", "mooring.length", 0.96),
    Planted(OC4, "PtfmPitch", "hydro.excitation", 1.6),
    Planted(OC4, "TTDspFA", "tower.stiffness_fa", 1.6),
    Planted(OC4, "T[2]", "mooring.length", 1.02),
    Planted(SEMI_10MW, "PtfmPitch", "hydro.excitation", 0.5),
    Planted(SEMI_10MW, "TwrBsMyt", "nacelle.mass", 1.6),
    Planted(SEMI_10MW, "PtfmHeave", "hydro.added_mass", 0.5),
    Planted(("semi_5mw", BELOW), "PtfmSurge", "mooring.length", 1.02),
    Planted(("semi_5mw", ABOVE), "RotSpeed", "controller.pitch.proportional", 0.4),
    Planted(("semi_5mw", ABOVE), "PtfmHeave", "hydro.excitation", 0.6),
    Planted(("spar_5mw", BELOW), "TTDspFA", "tower.stiffness_fa", 1.6),
    Planted(("spar_5mw", ABOVE), "TwrBsMyt", "hydro.excitation", 1.8),
    Planted(("spar_5mw", PARKED), "PtfmHeave", "hydro.excitation", 1.6),
    Planted(("semi_15mw", BELOW), "PtfmPitch", "hydro.hydrostatic_stiffness", 1.5),
    Planted(("semi_15mw", ABOVE), "RotSpeed", "controller.pitch.proportional", 2.0),
)
WHITE_NOISE_RUN = ("spar_5mw", white_noise(0.39), 2400.0)  # up to its last coefficients
WRONG_FORCES = (  # source of the record, motion, wave periods [s], and what is wrong
    (OC4, "heave", (5, 14), "too small"),
    (OC4, "surge", (5, 8), "too large"),
    (OC4, "pitch", (8, 14), "late"),
    (OC4, "pitch", (20, 160), "too large"),
    (OC4, "heave", (14, 20), "late"),
    (SEMI_10MW, "heave", (8, 14), "too large"),
    (SEMI_10MW, "surge", (10, 20), "too small"),
    (SEMI_10MW, "pitch", (5, 10), "too small"),
    (SEMI_10MW, "surge", (5, 14), "late"),
    ("spar_5mw", "heave", (8, 14), "too small"),
    ("spar_5mw", "surge", (4, 8), "late"),
    ("spar_5mw", "pitch", (14, 20), "too large"),
    ("spar_5mw", "heave", (20, 160), "late"),
    ("spar_5mw", "pitch", (2.6, 4), "too large"),
)


@cache
def model_of(floater: str) -> fowtio.Model:
    """Return a floater of the scorecard."""
    return fowtio.build(EXAMPLES / "scorecard" / floater / "study.fowt")


def simulated(model: fowtio.Model, case: fowtio.LoadCase, duration: float, seed: int) -> TimeSeries:
    """Return a record with all nonlinear forces but those of the blade elements.

    These would take ten times as long. They are omitted if a rotor-effective wind is given, of
    which here only the mean is known.
    """
    (result,) = fowtio.analyse(model, [case])
    count = round(duration / STEP)
    # A constant would be taken for a wind that repeats, and so would shorten the period.
    mean_wind = case.wind_speed + np.linspace(-1.0, 1.0, count)
    given = Realisation(count=count, step=STEP, seed=seed, rotor_wind=mean_wind, known_below=1e-9)
    return in_openfast_units(result, STEP * np.arange(count), simulate_channels(result, given), "")


def long_run(floater: str, case: fowtio.LoadCase) -> TimeSeries:
    """Return the long simulation of a load case, each of which has a seed of its own."""
    path = STORED / f"{floater}_{case.wind_speed:g}.outb"
    if not path.exists():
        seed = 100 * FLOATERS.index(floater) + round(case.wind_speed)
        write_outb(simulated(model_of(floater), case, LONG, seed), path)
    return fowtio.read_timeseries(path)


def run_from_zero(floater: str, case: fowtio.LoadCase, duration: float) -> Path:
    """Return the record of an OpenFAST run whose platform starts undisplaced.

    As in most runs of users, its waves do not repeat, and its wind field is not kept.
    """
    folder = STORED / floater
    study = replace(fowtio.load(EXAMPLES / "scorecard" / floater / "study.fowt"), cases=(case,))
    _, (run,) = write_runs(study, folder, stored_plan(duration=duration, transient=0.0, step=STEP))
    changes = {"ED.dat": dict.fromkeys(MOTIONS, "0"), "SeaSt.dat": {"WaveTMax": f"{2 * duration}"}}
    for name, values in changes.items():
        path = folder / run.name / name
        path.write_text(set_values(path.read_text("utf-8"), values), "utf-8")
    run_all([run], folder, find_program(None), jobs=1)
    (folder / run.name / WIND_FIELD).unlink(missing_ok=True)
    return folder / f"{run.name}.outb"


def cut(series: TimeSeries) -> Iterator[TimeSeries]:
    """Yield records of the `LENGTHS` that do not overlap, each after its lead-in."""
    start = 0
    for length in LENGTHS:
        count = round((LEAD_IN + length) / STEP)
        yield replace(series, time=series.time[:count], data=series.data[start : start + count])
        start += count


def without_waves(series: TimeSeries) -> TimeSeries:
    """Return a record whose wave elevation is not recognised, so that it has no replay."""
    return replace(series, names=tuple("Unused" if n == WAVE else n for n in series.names))


def validated(
    model: fowtio.Model, case: fowtio.LoadCase, series: TimeSeries, discard: float = LEAD_IN
) -> Validation:
    """Compare a model with one record, at the default tolerances."""
    points = assemble_model(model, [case], fowtio.Settings())
    reference = Reference(case=case.name, discard=discard)
    return fowtio.validate(points, reference, series=series, quadratic_drag=False)


def covered(record: Validation, whole: Validation) -> Iterator[tuple[str, bool]]:
    """Yield the group of each prediction, and whether its interval has the long-run value."""
    long_run_of = {channel.name: channel.prediction for channel in whole.channels}
    for channel in (c for c in (*record.channels, *record.constant) if c.name in long_run_of):
        errors, true = channel.prediction, long_run_of[channel.name]
        for check in (c for c in channel.checks if c.stage == PREDICTION and not c.negligible):
            true_error = getattr(true, f"{check.quantity}_error")
            if check.quantity == "mean":  # its interval has the scale of the short record
                std = errors.std if channel in record.constant else errors.std_reference
                scale = max(abs(errors.mean_reference), SMALL_MEAN * std)
                true_error = (true.mean - true.mean_reference) / scale
            low, high = check.interval
            yield check.group, low <= true_error <= high


def table(headings: str, rows: Iterable[Sequence[object]]) -> str:
    """Return a table for the manual; `headings` are separated by bars."""
    lines = [headings, " | ".join(["---"] * (headings.count("|") + 1))]
    lines += [" | ".join(map(str, row)) for row in rows]
    return "\n".join(f"| {line} |" for line in lines)


def verdict_counts(comparisons: Iterable[Validation], group: str) -> list[int]:
    """Return how often a group passes, is inconclusive and fails."""
    count = Counter(comparison.groups.get(group) for comparison in comparisons)
    return [count[verdict] for verdict in (PASS, INCONCLUSIVE, FAIL)]


def failures(comparisons: dict[str, Validation]) -> str:
    """Return the largest difference of each failing group as a table."""
    rows = []
    for (name, comparison), group in product(comparisons.items(), GROUPS):
        failed = (c for c in comparison.checks if (c.group, c.verdict) == (group, FAIL))
        if check := decisive(comparison, failed):
            rows.append((name, group, difference_text(comparison, check)))
    return table("record | failing group | largest difference", rows) if rows else "No group fails."


def right() -> str:
    """Return the coverage of the intervals, and the verdicts, in records of the model itself."""
    hits, comparisons = defaultdict(list), {}
    for floater, case in product(FLOATERS, CASES):
        series, model = long_run(floater, case), model_of(floater)
        whole = validated(model, case, without_waves(series), discard=0.0)
        for number, record in enumerate(cut(series), start=1):
            comparison = validated(model, case, record)
            comparisons[f"{floater}, {case.name}, record {number}"] = comparison
            for group, is_covered in covered(comparison, whole):
                hits[group].append(is_covered)

    rows = [
        (g, len(hits[g]), f"{100 * np.mean(hits[g]):.1f}", *verdict_counts(comparisons.values(), g))
        for g in GROUPS
        if g in hits
    ]
    everything = np.concatenate(list(hits.values()))
    rows.append(("all", len(everything), f"{100 * everything.mean():.1f}", "", "", ""))
    headings = "group | intervals | with the long-run value [%] | pass | inconclusive | fail"
    return f"{table(headings, rows)}\n\n{failures(comparisons)}"


@cache
def in_white_noise(source: str) -> tuple[fowtio.Model, fowtio.LoadCase, TimeSeries, float]:
    """Return model, load case, OpenFAST's record and its transient [s] of a study or floater."""
    floater, case, duration = WHITE_NOISE_RUN
    if source == floater:
        record = fowtio.read_timeseries(run_from_zero(floater, case, duration))
        return model_of(floater), case, record, duration / 4
    study = fowtio.load(EXAMPLES / source)
    reference = study.references[0]
    case = next(case for case in study.cases if case.name == reference.case)
    return fowtio.build(study), case, fowtio.read_timeseries(reference.files[0]), reference.discard


def planted_row(planted: Planted) -> tuple[str, ...]:
    """Return a planted change with the verdicts of its group, with and without a replay."""
    if isinstance(planted.source, str):
        model, case, record, discard = in_white_noise(planted.source)
        name = f"{Path(planted.source).parent}, white noise"
    else:
        floater, case = planted.source
        model, name = model_of(floater), f"{floater}, {case.name}"
        record, discard = next(cut(long_run(floater, case))), LEAD_IN

    @cache
    def std(factor: float) -> float:
        (result,) = fowtio.analyse(model.scaled(planted.value, factor), [case])
        return float(result.statistics.select([planted.channel]).std[0])

    def excess(factor: float) -> float:
        return abs(std(factor) / std(1.0) - 1) - 2 * TOLERANCE

    factor = brentq(excess, 1.0, planted.farthest, xtol=0.01 * abs(planted.farthest - 1))
    changed = model.scaled(planted.value, factor)
    group = group_of(planted.channel)
    records = record, without_waves(record)
    verdicts = (validated(changed, case, one, discard).groups[group] for one in records)
    shift = f"{planted.channel} {100 * (std(factor) / std(1.0) - 1):+.0f} %".replace("-", "−")
    return name, f"`{planted.value}` × {factor:.3f}", shift, *verdicts


def wrong() -> str:
    """Return the verdicts on the planted changes."""
    headings = "record | change | shift of σ | verdict of its group | the same without a replay"
    return table(headings, map(planted_row, PLANTED))


def wrong_force_row(
    source: str, motion: str, periods: tuple[float, float], fault: str
) -> tuple[str, ...]:
    """Return a change of a wave force, with the verdicts before and after it."""
    model, case, record, discard = in_white_noise(source)
    channel, _ = MOTION_CHANNELS[motion]
    hydro, omega = model.hydro, np.linspace(*(2 * np.pi / np.array(periods)), 200)
    in_band = (hydro.omega >= omega.min()) & (hydro.omega <= omega.max())
    exponent = np.outer(in_band, np.equal(PLATFORM_DOFS, motion))
    exponent = exponent * {"too large": 1, "too small": -1, "late": -1j}[fault]

    def changed(size: float) -> fowtio.Model:
        excitation = hydro.excitation * np.exp(size * exponent)
        return replace(model, hydro=replace(hydro, excitation=excitation))

    @cache
    def rao(size: float) -> np.ndarray:
        (result,) = fowtio.analyse(changed(size), [case])
        to_wave = result.channels.to_wave[0, :, result.channels.index(channel)]
        return np.interp(omega, result.omega, to_wave)

    def excess(size: float) -> float:
        return np.linalg.norm(rao(size) - rao(0.0)) / np.linalg.norm(rao(0.0)) - 2 * TOLERANCE

    size = brentq(excess, 0.0, 3.0, xtol=0.002)
    before, after = (validated(one, case, record, discard) for one in (model, changed(size)))
    failed = [check for check in after.checks if check.verdict == FAIL]
    worst = decisive(after, [check for check in failed if check.channel == channel] or failed)
    force = f"{motion}, {periods[0]} to {periods[1]} s, {fault}"
    return (
        Path(source).parts[0],
        force,
        before.verdict,
        after.verdict,
        subject_of(worst) if worst else "",
    )


def bands() -> str:
    """Return the verdicts on the wrong wave forces."""
    headings = "floater | wave force | unchanged model | changed model | a failing check"
    return table(headings, (wrong_force_row(*row) for row in WRONG_FORCES))


def from_zero() -> str:
    """Return the verdicts on short runs, with inferred conditions and default transients."""
    comparisons, rows = {}, []
    for floater, case, duration in FROM_ZERO:
        deck, record = (
            EXAMPLES / "scorecard" / floater / "main.fst",
            run_from_zero(floater, case, duration),
        )
        with TemporaryDirectory() as folder:
            study = fowtio.validate(deck, record, folder, causes=False, quadratic_drag=False)
        name = f"{floater}, {case.name}"
        (comparisons[name],) = study.comparisons
        passing = ", ".join(group.group for group in study.groups if group.verdict == PASS)
        rows.append((name, f"{duration:g}", study.verdict, passing or "none"))
    verdicts = table("record | length [s] | verdict | groups that pass", rows)
    return f"{verdicts}\n\n{failures(comparisons)}"


def openfast() -> str:
    """Return the verdicts on the unchanged decks in each long OpenFAST record by itself."""
    comparisons = {}
    for study in (fowtio.load(EXAMPLES / name) for name in OPENFAST_STUDIES):
        model = fowtio.build(study)
        for reference in study.references:
            for file in reference.files:
                if np.ptp(fowtio.read_timeseries(file).time) >= HALF_HOUR:
                    one = replace(reference, files=(file,), tolerance=TOLERANCE, tolerances=())
                    name = f"{study.path.parent.name}, {file.stem}"
                    comparisons[name] = fowtio.validate(model, one, quadratic_drag=False)
    rows = [(group, *verdict_counts(comparisons.values(), group)) for group in GROUPS]
    counts = table("group | pass | inconclusive | fail", (row for row in rows if any(row[1:])))
    return f"{counts}\n\n{failures(comparisons)}"


def replay() -> str:
    """Return at how many of the `WIND_SPEEDS` a simulation and its replay converge."""
    models = {floater: model_of(floater) for floater in FLOATERS[:2]}
    if (deck := SHARED / "reference" / VOLTURNUS).exists():
        models["VolturnUS-S"] = fowtio.build(deck)
    rows = []
    for name, model in models.items():
        failed = [speed for speed in WIND_SPEEDS if not converges(model, operating(speed))]
        converged = f"{len(WIND_SPEEDS) - len(failed)} of {len(WIND_SPEEDS)}"
        rows.append((name, converged, ", ".join(map(str, failed)) or "none"))
    return table("floater | converged | failing wind speeds [m/s]", rows)


def converges(model: fowtio.Model, case: fowtio.LoadCase) -> bool:
    """Return whether a load case can be simulated in a wind field, and a record replayed."""
    seed = round(case.wind_speed)
    try:
        fowtio.simulate(model, case, duration=IN_FIELD, step=STEP, seed=seed)
        record = next(cut(simulated(model, case, 2 * LEAD_IN + LENGTHS[0], seed)))
    except fowtio.ModelError:
        return False
    return any(check.stage == REPLAY for check in validated(model, case, record).checks)


def main(*names: str) -> None:
    """Print the tables of the named parts, by default all."""
    parts = {part.__name__: part for part in (right, wrong, bands, from_zero, openfast, replay)}
    for name in names or parts:
        print(parts[name](), flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
