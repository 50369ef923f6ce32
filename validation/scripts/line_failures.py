"""Compare the peak offset and the peak tension after a line failure with OpenFAST and MoorDyn.

python -m validation.scripts.line_failures           # prints the table
python -m validation.scripts.line_failures FOLDER    # renews the records; OpenFAST runs there

The FMU gets the wave elevation of each record, and starts with it.
"""

from __future__ import annotations

import sys
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory

import numpy as np

import fowtio
from fowtio.events import LineFailure
from fowtio.export.fmu.names import output_name
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.formats.openfast.output import write_outb
from fowtio.formats.timeseries import TimeSeries
from fowtio.openfast.runs import Plan, find_program, record, run_all, write_runs
from fowtio.simulation.line_failure import FailurePeaks, failure_peaks

FOLDER = Path(__file__).resolve().parents[1] / "events/line_failure"
FAILURES = (  # the study, its load case, and the line
    ("semi", "calm", 3),
    ("semi", "storm", 3),
    ("semi", "op", 4),
    ("spar", "storm", 1),
    ("spar", "op", 4),
    ("rope", "storm", 6),
    ("rope", "op", 8),
)
PLAN = Plan(transient=100.0, duration=200.0)
_ROPE_DURATION = 90.0  # s; soon after it, the state of MoorDyn's loose rope becomes NaN
_PERIOD = 200.0  # s, of the waves
_MARGIN = 20.0  # s at the end of a record, whose loads depend on the waves after it
_EVERY = 5  # output steps of OpenFAST, of which one is stored
_MOTIONS = ("PtfmSurge", "PtfmSway", "PtfmYaw")


def write_record(folder: Path, floater: str, case: str, line: int) -> None:
    """Run a failure as `fowtio openfast` does, and store some channels from the start on."""
    plan = replace(PLAN, cases=[case], event=LineFailure(line))
    if floater == "rope":
        plan = replace(plan, duration=_ROPE_DURATION)
    _, runs = write_runs(fowtio.load(FOLDER / f"{floater}.fowt"), folder, plan)
    run_all(runs, folder, find_program(None), jobs=1)
    store(fowtio.read_timeseries(record(folder, runs[0])), floater, case, line)


def store(whole: TimeSeries, floater: str, case: str, line: int) -> None:
    """Write the waves, the horizontal motions and the fairlead tensions of a record."""
    tensions = [name for name in whole.names if name.upper().startswith("FAIRTEN")]
    names = ("Wave1Elev", *_MOTIONS, *tensions)
    kept = replace(
        whole,
        time=whole.time[::_EVERY],
        data=np.column_stack([whole.channel(name)[::_EVERY] for name in names]),
        names=names,
        units=tuple(map(whole.unit, names)),
    )
    write_outb(kept, FOLDER / f"{floater}_{case}_{line}.outb")


def peaks(floater: str, case: str, line: int) -> tuple[FailurePeaks, FailurePeaks]:
    """Return the peaks of the FMU and of OpenFAST."""
    reference = fowtio.read_timeseries(FOLDER / f"{floater}_{case}_{line}.outb")
    model = fowtio.build(FOLDER / f"{floater}.fowt")
    assert model.mooring is not None
    event = LineFailure(line, PLAN.transient)
    tensions = [f"T[{k + 1}]" for k in range(len(model.mooring.line_names))]
    names = (*_MOTIONS[:2], *tensions)
    with TemporaryDirectory() as folder:
        groups = ["elevation", "line_failure"]
        exported = fowtio.export_fmu(
            model, folder, case=case, inputs=groups, wind_speeds=[], check=None
        )
        with Runner(exported.files["2.0"]) as runner:
            # The FMU needs the waves in advance, so it starts before the record. The waves repeat.
            step, lead = reference.time[1], runner.constant("Wave.TimeShift")
            time = np.arange(-lead, reference.time[-1] - _MARGIN, step)
            first = reference.time < _PERIOD
            waves = reference.time[first], reference.channel("Wave1Elev")[first]
            inputs = {
                "Wave.Elevation": np.interp(time + lead, *waves, period=_PERIOD),
                f"Mooring.Failed[{line}]": time > event.time - step / 2,
            }
            values = runner.run(len(time) - 1, step, inputs, [output_name(n)[0] for n in names])
    units = ("m", "m", *["N"] * len(tensions))
    series = replace(reference, time=time, data=values, names=names, units=units)
    in_both = reference.time <= time[-1]
    reference = replace(reference, time=reference.time[in_both], data=reference.data[in_both])
    return failure_peaks(event, model.mooring, series), failure_peaks(
        event, model.mooring, reference
    )


def main() -> None:
    """Print the table."""
    print(
        "| floater | load case | failed line | offset, OpenFAST [m] | FMU [m] | error [%]"
        " | tension, OpenFAST [kN] | FMU [kN] | error [%] |"
    )
    print("| --- " * 9 + "|")
    for failure in FAILURES:
        fmu, reference = peaks(*failure)
        cells = [
            f"{reference.offset:.1f} | {fmu.offset:.1f}",
            f"{100 * (fmu.offset / reference.offset - 1):+z.1f}",
            f"{reference.tension / 1e3:.0f} | {fmu.tension / 1e3:.0f}",
            f"{100 * (fmu.tension / reference.tension - 1):+z.1f}",
        ]
        print(f"| {' | '.join([*map(str, failure), *cells])} |".replace("| -", "| −"), flush=True)


if __name__ == "__main__":
    if len(sys.argv) > 1:
        for floater, case, line in FAILURES:
            write_record(Path(sys.argv[1], f"{floater}_{line}"), floater, case, line)
    else:
        main()
