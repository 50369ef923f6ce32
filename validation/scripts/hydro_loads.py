"""The hydrodynamic loads of OC4 and of the spar against OpenFAST, in oblique irregular waves.

The first table has the largest errors of the replay. The second shows which load the validation
names when one coefficient of OC4 is wrong.
With a folder, OpenFAST first runs there and renews the records in validation/short_records.

python -m validation.scripts.hydro_loads [FOLDER]
"""

import sys
from dataclasses import replace
from pathlib import Path

import numpy as np

import fowtio
from fowtio.atomic import write_file
from fowtio.formats.openfast.edit import set_values
from fowtio.formats.openfast.output import write_outb
from fowtio.formats.series.channels import WAVE
from fowtio.openfast.input_files import MOTIONS
from fowtio.openfast.runs import find_program, record, run_all, write_runs
from fowtio.study.references import Reference
from fowtio.validation.criteria import WAVEFORM
from fowtio.validation.hydro_loads import load_causes
from fowtio.validation.results import Validation
from fowtio_model.catalogue import HYDRO_LOADS
from validation.tools.reference_runs import stored_plan

VALIDATION = Path(__file__).parents[1]
RECORDS = VALIDATION / "short_records"
DECKS = {"oc4": "oc4_deepcwind/input/oc4.fst", "spar": "scorecard/spar_5mw/main.fst"}
PERIOD, TRANSIENT = 600.0, 200.0  # s
WAVE_STEPS = {"oc4": {"WaveDT": "0.25"}}  # s, where the record differs from the deck
SEA = fowtio.SeaState(significant_height=5.0, peak_period=11.0, heading=np.radians(30))
CASE = fowtio.LoadCase(name="oblique", wind_speed=0.0, turbulence=None, sea=SEA)
PLANTED = {  # the attribute of the coefficients, and the element that is scaled by 1.3
    "surge excitation": (("excitation",), np.s_[..., 0]),
    "added mass in heave": (
        ("added_mass", "added_mass_zero", "added_mass_infinite"),
        np.s_[..., 2, 2],
    ),
    "hydrostatic stiffness in pitch": (("hydrostatic_stiffness",), np.s_[4, 4]),
}


def study_of(floater: str) -> fowtio.Study:
    """Return the deck of a floater with the one load case."""
    return replace(fowtio.load(VALIDATION / DECKS[floater]), cases=(CASE,))


def renew(floater: str, folder: Path) -> None:
    """Run OpenFAST, and store the waves, the motions and the hydrodynamic loads."""
    _, runs = write_runs(
        study_of(floater), folder, stored_plan(duration=PERIOD, transient=TRANSIENT)
    )
    sea = folder / runs[0].name / "SeaSt.dat"
    write_file(sea, set_values(sea.read_text("utf-8"), WAVE_STEPS.get(floater, {})))
    run_all(runs, folder, find_program(None))
    series = fowtio.read_timeseries(record(folder, runs[0]))
    wanted = {WAVE, *MOTIONS, *(name for six in HYDRO_LOADS.values() for name in six)}
    kept = [k for k, name in enumerate(series.names) if name in wanted]
    names, units = (tuple(values[k] for k in kept) for values in (series.names, series.units))
    subset = replace(series, data=series.data[:, kept], names=names, units=units)
    write_outb(subset, RECORDS / f"{floater}_loads.outb")


def compared(floater: str, planted: str = "") -> Validation:
    """Compare the model of a floater with its record, after one of the `PLANTED` errors."""
    model = fowtio.build(study_of(floater))
    if planted:
        attributes, element = PLANTED[planted]
        wrong = {name: np.array(getattr(model.hydro, name)) for name in attributes}
        for values in wrong.values():
            values[element] *= 1.3
        model = replace(model, hydro=replace(model.hydro, **wrong))
    files = (RECORDS / f"{floater}_loads.outb",)
    reference = Reference(case=CASE.name, files=files, discard=TRANSIENT)
    return fowtio.validate(model, reference, quadratic_drag=False)


def largest_errors(comparison: Validation, load: str) -> dict[str, float]:
    """Return by quantity the largest replay error of a load, without negligible channels."""
    largest: dict[str, float] = {}
    for check in comparison.checks:
        if check.channel in HYDRO_LOADS[load] and check.stage == "replay" and not check.negligible:
            largest[check.quantity] = max(check.error, largest.get(check.quantity, 0.0), key=abs)
    return largest


def main() -> None:
    """Print both tables."""
    for floater in DECKS if sys.argv[1:] else ():
        renew(floater, Path(sys.argv[1]) / floater)
    print("| floater | load | σ [%] | mean [%] | waveform [%] |\n|---|---|---|---|---|")
    for floater in DECKS:
        comparison = compared(floater)
        for load in HYDRO_LOADS:
            if errors := largest_errors(comparison, load):
                quantities = "std", "mean", WAVEFORM
                cells = (f"{100 * errors[q]:+z.1f}" if q in errors else "–" for q in quantities)
                print(f"| {floater} | {load.lower()} | {' | '.join(cells)} |".replace(" -", " −"))
    print("\n| 30 % too large | verdict | the first page says |\n|---|---|---|")
    for planted in PLANTED:
        comparison = compared("oc4", planted)
        print(f"| {planted} | {comparison.verdict} | {' '.join(load_causes([comparison]))} |")


if __name__ == "__main__":
    main()
