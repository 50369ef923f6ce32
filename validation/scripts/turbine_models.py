"""Turbines without AeroDyn's files against the whole deck, both with `fowtio run`.

python -m validation.scripts.turbine_models shares|storms|modes [FLOATER ...]

`shares` compares the sources of the turbine in the scorecard's load cases, `storms` the generic
rotor at large yaw errors, and `modes` a deck with one mode locked. The first two run OpenFAST for
the linearisations that are not bundled.
"""

import sys
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory

import numpy as np
import pandas as pd

import fowtio
from fowtio.formats.deck.deck import read_deck
from fowtio.openfast.linearisation.linearise import linearise
from fowtio.study.parts import Parts
from fowtio.study.study_file import LinearisationEntry
from fowtio_model.catalogue import design_channels
from validation.tools.tables import print_table

FOLDER = Path(__file__).parents[1] / "scorecard"
FLOATERS = ["spar_5mw", "semi_10mw", "semi_15mw", "semi_22mw"]
YAW_ERRORS = [0, 8, 30, 90, 180]  # deg
MODES = ["tower_fa1", "tower_ss1", "tower_fa2", "tower_ss2", "flap1", "flap2", "edge1"]
MODES += ["drivetrain", "nacelle_yaw"]
LIMIT = 10.0  # per cent


def statistics(model: fowtio.Model, case: fowtio.LoadCase) -> pd.DataFrame:
    """Return σ, DEL and both extremes of the design channels that vary."""
    found = fowtio.analyse(model, [case])[0].statistics
    found = found.select(design_channels(found.names))
    columns = ("std", "equivalent_range", "maximum", "minimum")
    table = pd.DataFrame({name: getattr(found, name) for name in columns}, index=found.names)
    return table[table["std"] > 0]


def errors(found: pd.DataFrame, expected: pd.DataFrame) -> pd.DataFrame:
    """Return the errors [%] of σ, DEL and the larger extreme; NaN for a missing channel."""
    ratios = found.reindex(expected.index) / expected
    peak = ratios["maximum"].where(expected["maximum"] > -expected["minimum"], ratios["minimum"])
    return 100 * (ratios[["std", "equivalent_range"]].assign(peak=peak) - 1)


def without_aerodyn(floater: str, folder: Path) -> fowtio.Study:
    """Return a floater's study with single files, but without AeroDyn's and ServoDyn's."""
    study = fowtio.load(FOLDER / floater / "study.fowt")
    deck = read_deck(study.deck)
    entries = []
    for case in (case for case in study.cases if case.parked is None):
        name = f"U{case.wind_speed:02.0f}"
        files = FOLDER / floater / "linearisation" / name
        if not files.exists():
            files = folder / floater / name / name
            changes = {"PLexp": case.shear}
            linearise(study.deck, files.parent, [case.wind_speed], overrides=changes)
        paths = tuple(sorted(files.glob("main.*.lin")))
        entries.append(LinearisationEntry(wind_speed=case.wind_speed, files=paths))
    parts = Parts(
        depth=deck.depth,
        hydrodyn=deck.hydrodyn.path,
        seastate=deck.sea.input.path,
        mooring=deck.mooring_path,
        elastodyn=deck.elastodyn.path,
        controller=deck.servodyn.controller_input,
    )
    return replace(study, deck=None, parts=parts, linearisations=tuple(entries))


def models(floaters: list[str]) -> Iterator[tuple[str, fowtio.Model, dict[str, fowtio.Model]]]:
    """Yield each floater's name, the model of its deck, and its models without AeroDyn's files."""
    with TemporaryDirectory() as folder:
        for floater in floaters:
            study = without_aerodyn(floater, Path(folder))
            with_matrices = replace(study.options, turbine_model="matrices")
            studies = {
                "generic rotor, from .lin files and table": study,
                "generic rotor, from the table alone": replace(study, linearisations=()),
                "matrices": replace(study, options=with_matrices),
            }
            deck = fowtio.build(FOLDER / floater / "study.fowt")
            yield floater, deck, {name: fowtio.build(study) for name, study in studies.items()}


def shares(floaters: list[str]) -> None:
    rows: dict[tuple[str, str], dict[str, list]] = {}
    for floater, deck, others in models(floaters):
        for case in deck.source.load_cases:
            expected = statistics(deck, case)
            for name, model in others.items():
                row = rows.setdefault(("storm" if case.parked else "operation", name), {})
                is_within = errors(statistics(model, case), expected).abs() <= LIMIT
                row.setdefault(floater, []).extend(is_within.to_numpy().ravel())
    table = 100 * pd.DataFrame(rows).T.map(np.mean)
    print_table(table.rename_axis(["Condition", "Turbine"]), decimals=0)


def storms(floaters: list[str]) -> None:
    found: dict[int, list] = {yaw_error: [] for yaw_error in YAW_ERRORS}
    for _, deck, others in models(floaters):
        (storm,) = (case for case in deck.source.load_cases if case.parked)
        generic = next(iter(others.values()))
        for yaw_error, values in found.items():
            case = replace(storm, parked=replace(storm.parked, yaw_error=np.radians(yaw_error)))
            of_case = errors(statistics(generic, case), statistics(deck, case))
            values.extend(of_case.to_numpy().ravel())
    rows = {
        yaw_error: {
            f"Within {LIMIT:g} % [%]": 100 * np.mean(np.abs(values) <= LIMIT),
            "Lowest error [%]": np.min(values),
            "Highest error [%]": np.max(values),
        }
        for yaw_error, values in found.items()
    }
    print_table(pd.DataFrame(rows).T.rename_axis("Yaw error [deg]"), decimals=0)


def modes(floaters: list[str]) -> None:
    changes: dict[str, list[pd.Series]] = {mode: [] for mode in MODES}
    for floater in floaters:
        deck = fowtio.build(FOLDER / floater / "study.fowt")
        for case in deck.source.load_cases:
            expected = statistics(deck, case).drop("RotSpeed", errors="ignore")
            for mode, found in changes.items():
                locked = replace(deck, dofs=tuple(d for d in deck.dofs if not d.startswith(mode)))
                found.append(errors(statistics(locked, case), expected)["equivalent_range"])
    rows = {}
    for mode, found in changes.items():
        largest = pd.concat(found).groupby(level=0).agg(lambda values: max(values, key=abs))
        texts = (f"{name} {value:+.0f} %" for name, value in largest.items() if abs(value) > LIMIT)
        rows[mode] = ", ".join(texts).replace("-", "−") or "none"
    heading = f"DELs that change by more than {LIMIT:g} %"
    print_table(pd.Series(rows, name=heading).to_frame().rename_axis("Locked mode"))


if __name__ == "__main__":
    part, *names = sys.argv[1:]
    {"shares": shares, "storms": storms, "modes": modes}[part](names or FLOATERS)
