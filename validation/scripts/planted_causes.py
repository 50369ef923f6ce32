"""Whether `fowtio validate` names a cause that was planted, and invents none.

Each model differs in one setting from the OpenFAST record that it is compared with. Some settings
are not among those that the search varies, so their differences must remain unexplained.

python -m validation.scripts.planted_causes [PART OF A NAME]
"""

import sys
import time
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

import fowtio
from fowtio.analysis.load_case_points import as_operating_points
from fowtio.atomic import write_file
from fowtio.formats.openfast.edit import set_values
from fowtio.formats.openfast.output import write_outb
from fowtio.formats.openfast.turbsim import write_turbsim
from fowtio.study.references import Reference
from fowtio.study.study_file import Study
from fowtio.validation.causes.search import with_causes
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.turbine.structure.blade import BLADE_DOFS
from fowtio_model.turbine.structure.tower import TOWER_MODES
from validation.tools.scorecard.paired import paired_cases, paired_field, record_path
from validation.tools.scorecard.records import OVERLAP, read_record

OC4 = Path(__file__).parents[1] / "oc4_deepcwind"
OC4_RECORDS = {  # the study that agrees with each record
    "oc4_storm": "oc4_moordyn.fowt",
    "oc4_storm_drift": "oc4_drift.fowt",
    "oc4_rigid_tower": "oc4_rigid_tower.fowt",
}
NONE = "none"  # the subject of a change that the search does not try
ROTOR = ("nacelle_yaw", "drivetrain")


class Planted(NamedTuple):
    """The name of a record, the subject of the change, its description, and the change itself."""

    record: str
    subject: str
    description: str
    change: Callable[[Study], Study]


def of_study(**values: object) -> Callable[[Study], Study]:
    """Return a change of attributes of a study."""
    return lambda study: replace(study, **values)


def of_options(**values: object) -> Callable[[Study], Study]:
    """Return a change of the options of a study."""
    return lambda study: replace(study, options=replace(study.options, **values))


def of_case(**values: object) -> Callable[[Study], Study]:
    """Return a change of the only load case of a study."""
    return lambda study: replace(study, cases=(replace(study.cases[0], **values),))


def of_deck(file: str, **values: str) -> Callable[[Study], Study]:
    """Return a change of a file of a deck, which must be a copy."""

    def change(study: Study) -> Study:
        path = study.path.with_name(file)
        write_file(path, set_values(path.read_text("utf-8"), values))
        return study

    return change


DRIFT, LINES = "second-order wave forces", "line dynamics"
TOWER, BLADES = "flexibility of the tower", "flexibility of the blades"
STILL = fowtio.Current()
PLANTED = (
    Planted("oc4_storm", DRIFT, "added", of_study(drift_file=OC4 / "input/second_order.12d")),
    Planted("oc4_storm_drift", DRIFT, "omitted", of_study(drift_file=None)),
    Planted("oc4_storm", LINES, "omitted", of_options(line_dynamics="quasi_static")),
    Planted("oc4_rigid_tower", TOWER, "added", of_study(dofs=(*PLATFORM_DOFS, "tower_fa1"))),
    Planted("spar_5mw_high", "current", "none for 0.6 m/s at −90°", of_case(current=STILL)),
    Planted("spar_5mw_high", "yaw error", "0 for −8°", of_case(yaw_error=0.0)),
    Planted("spar_5mw_storm", "tower drag", "omitted", of_options(tower_drag="no")),
    Planted("spar_5mw_storm", LINES, "added", of_options(line_dynamics="dynamic")),
    Planted("semi_15mw_high", "wind shear", "0 for 0.2", of_case(shear=0.0)),
    Planted("semi_15mw_high", "yaw error", "0 for −10°", of_case(yaw_error=0.0)),
    Planted("semi_15mw_low", "turbulence", "class C for A", of_case(turbulence="C")),
    Planted("semi_15mw_storm", LINES, "omitted", of_options(line_dynamics="quasi_static")),
    Planted("semi_10mw_low", "current", "none for 0.9 m/s at −30°", of_case(current=STILL)),
    Planted(
        "semi_10mw_high", TOWER, "omitted", of_study(dofs=(*PLATFORM_DOFS, *ROTOR, *BLADE_DOFS))
    ),
    Planted(
        "semi_5mw_high", BLADES, "omitted", of_study(dofs=(*PLATFORM_DOFS, *TOWER_MODES, *ROTOR))
    ),
    Planted("spar_5mw_high", NONE, "mass −2 %", of_deck("ElastoDyn.dat", PtfmMass="7.317e6")),
    Planted("spar_5mw_low", NONE, "mass 4 m higher", of_deck("ElastoDyn.dat", PtfmCMzt="-85.9")),
    Planted("semi_15mw_storm", NONE, "air density 1", of_deck("main.fst", AirDens="1.0")),
    Planted("semi_15mw_high", NONE, "mass +3 %", of_deck("ElastoDyn.dat", PtfmMass="17.865e6")),
)


def agreeing_study(name: str, folder: Path) -> Study:
    """Return a study of one load case with the record of this name, and the setup of its run."""
    if name in OC4_RECORDS:
        study = fowtio.load(OC4 / OC4_RECORDS[name])
        given = study.references[0]
        reference = Reference(case=given.case, files=given.files[:2], discard=given.discard)
        cases = tuple(case for case in study.cases if case.name == given.case)
        return replace(study, cases=cases, references=(reference,))
    study, case = next((s, c) for found, s, c in paired_cases(folder, name) if found == name)
    reference = Reference(
        case=case.name,
        files=(write_outb(read_record(record_path(name)), folder / "record.outb"),),
        wind_fields=(write_turbsim(paired_field(study, case), folder / "wind.bts"),),
        discard=OVERLAP,
    )
    return replace(study, cases=(case,), references=(reference,))


def row(planted: Planted) -> list[str]:
    """Validate the changed model, and return the cells of its row."""
    with TemporaryDirectory() as folder:
        study = planted.change(agreeing_study(planted.record, Path(folder)))
        start = time.process_time()
        points = as_operating_points(fowtio.build(study))
        comparison = fowtio.validate(points, study.references[0], quadratic_drag=False)
        compared = time.process_time()
        comparison = with_causes(points, comparison)
        ratio = (time.process_time() - start) / (compared - start)

    failed = comparison.failures
    named = [
        f"{cause.subject}, {'established' if cause.established else 'not established'}"
        f" ({cause.setting[:40]}; {cause.failed_after} left)"
        for cause in comparison.causes
    ]
    finding = "; ".join(named) or ("unexplained" if failed else "no check fails")
    cells = planted.record, planted.subject, planted.description
    return [*cells, str(failed), finding, f"{ratio:.1f}"]


def main(only: str = "") -> None:
    """Print a table of the planted causes whose record, subject or description contains a text."""
    print("| record | planted subject | in the model | failed checks | named | time ratio |")
    print("|---|---|---|---|---|---|")
    for planted in PLANTED:
        if only in " ".join(planted[:3]):
            print(f"| {' | '.join(row(planted))} |", flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
