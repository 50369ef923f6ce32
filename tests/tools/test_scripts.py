"""The scripts and benchmarks behind the manual still run, each in a short form.

A script runs as the main program in a copy of its folders, so it cannot change a committed file.
The short forms are too coarse to confirm the numbers of the manual.
"""

import ast
import os
import re
import runpy
import shutil
import sys
from collections.abc import Callable, Sequence
from contextlib import chdir
from dataclasses import dataclass, field
from pathlib import Path
from tempfile import TemporaryDirectory
from unittest.mock import patch

import pytest
from typer.testing import CliRunner

from fowtio.cli import app
from fowtio.formats.openfast.edit import set_values
from tests.support import ROOT
from validation.tools.third_party import SHARED

FOLDERS = ("validation/scripts", "validation/moorings", "benchmarks")
HELPERS = {"driver", "hindcast_record", "long_jobs", "speed_page"}  # that the scripts import
SCRIPTS = {
    path.stem: path.relative_to(ROOT)
    for folder in FOLDERS
    for path in (ROOT / folder).glob("*.py")
    if path.stem not in HELPERS
}
NUMBER = r"[-+−]?\d[\d,]*\.?\d*(?:e[-+]\d+)?"
OC4 = "validation/oc4_deepcwind"


@dataclass(frozen=True)
class ShortForm:
    """One quick run of a script.

    Attributes
    ----------
    command : str
        The name of the script, and its arguments. `{shared}` stands for the folder `reference`.
    prints : str
        A part of the output, without the bars of tables. `#` is a number, and `...` any text.
    constants : dict
        New values of the names that the script defines or imports. A string is an expression.
    patches : dict
        New values of constants of fowtio, by their full names.
    prepare : callable or None
        It writes or shortens input files in the working folder.
    writes : sequence of str
        The files that the script must write.
    openfast : bool
        Whether it needs the programs of `make openfast`.
    reference : str
        The third-party folder that it needs.
    """

    command: str
    prints: str = ""
    constants: dict[str, object] = field(default_factory=dict)
    patches: dict[str, object] = field(default_factory=dict)
    prepare: Callable[[], None] | None = None
    writes: Sequence[str] = ()
    openfast: bool = False
    reference: str = ""
    exit_status: int = 0

    @property
    def script(self) -> str:
        return self.command.split()[0]


def substitute(file: str, pattern: str, replacement: str) -> None:
    text, count = re.subn(pattern, replacement, Path(file).read_text("utf-8"), flags=re.MULTILINE)
    assert count, f"{file} does not contain {pattern}"
    Path(file).write_text(text, "utf-8")


def drop_rows(file: str, *names: str) -> None:
    substitute(file, rf"^({'|'.join(names)}) .*\n", "")


def set_inputs(file: str, **values: object) -> None:
    texts = {name: str(value) for name, value in values.items()}
    Path(file).write_text(set_values(Path(file).read_text("utf-8"), texts), "utf-8")


def small_database() -> None:
    plan = """
        diameter = [14.0, 20.0, 2]
        radius = [40.0, 40.0, 1]
        draft = [26.0, 26.0, 1]
        depths = [inf]
        scaled_frequency = [0.5, 1.5, 2.0, 2.5]
        panels = [1, 1, 1, 1]
        around = 6
    """
    Path("plan.toml").write_text(plan, "utf-8")
    built = CliRunner().invoke(app, "bem --database plan.toml -o small --jobs 1")
    assert built.exit_code == 0, built.output


def list_one_deck() -> None:
    Path("decks.txt").write_text("validation/oc3_spar/input/oc3.fst", "utf-8")


def short_elastic_deck() -> None:
    set_inputs("validation/oc4_elastic/input/SeaState.dat", WaveTMax=60, NX=8, NZ=6)
    set_inputs("validation/oc4_elastic/input/SubDyn.dat", NDiv=1)
    set_inputs("validation/oc4_elastic/input/main.fst", TMax=4)


def short_farm() -> None:
    set_inputs("validation/shared_mooring/input/pair.fstf", TMax=20)
    set_inputs("validation/shared_mooring/input/SeaState.dat", WaveTMax=100)


SECONDS = "Plan(duration=4.0, transient=0.0)"
SHORT_FORMS = [
    ShortForm(
        "all_components out",
        "correlation YawBrFxp # # # #",
        {"CASES": ["storm"], "PERIOD": 20.0, "TRANSIENT": 0.0, "DURATION": 100.0},
        writes=["validation/all_components/storm.nc"],
        openfast=True,
    ),
    ShortForm(
        f"broken_line {OC4}/oc4.fowt", "tension error [kN] ... # # # # # # #", {"HEADINGS": [20]}
    ),
    ShortForm(
        "campbell",
        "mean load [%] # ... unsteady aerofoils # #",
        {"DECKS": {"semi_5mw": "NREL 5 MW"}},
        writes=["docs/figures/campbell.png"],
    ),
    ShortForm("basin", "published deck sea1 # # #", reference="reference/external/basin_waves"),
    ShortForm(f"bundled_records {OC4}/oc4.fowt white_noise", "white_noise RAO # # #"),
    ShortForm("compare network", "network # # #"),
    ShortForm(
        "error_rates right wrong openfast",
        "all # # ... white noise ... fail ... tower # # #",
        {"FLOATERS": "FLOATERS[1:2]", "CASES": "CASES[1:2]", "PLANTED": "PLANTED[:1]"}
        | {"LONG": 1200.0, "LENGTHS": (600.0,), "OPENFAST_STUDIES": ["semi_10mw/openfast.fowt"]},
    ),
    ShortForm("hull_frame", "fowtio, rigid # #"),
    ShortForm("moving_base", "semi_15mw, operating # # # # # # #"),
    ShortForm("hydro_loads", "oc4 radiation # – #", {"DECKS": "{'oc4': DECKS['oc4']}"}),
    ShortForm("unsteady_storms", "semi_5mw RootMxb1 # # #"),
    ShortForm("idling_storms", "spar_5mw, 44 m/s", {"STORMS": "STORMS[:1]", "DURATION": 200.0}),
    ShortForm("planted_causes oc4_rigid_tower", "flexibility of the tower, established"),
    ShortForm(
        "compare --moordyn network",
        "network # # #",
        {"CASES": "{'network': CASES['network']._replace(period=20, transient=1)}"},
        writes=["validation/moorings/reference.json"],
        openfast=True,
    ),
    ShortForm(
        "contemporaneous",
        "storm, tower base: ... TwrBsMyt #",
        {"CASES": "CASES[1:]", "SEEDS": 1, "DURATION": 200.0},
    ),
    ShortForm(
        "controller_tuning gains {shared}", "nrel5 # # # #", reference="reference/controller_tuning"
    ),
    ShortForm(
        "controller_tuning critical out",
        "0.80 # # # # #",
        {"CRITICAL_WINDS": [15], "CRITICAL_PARTS": [0.8], "CRITICAL_PLAN": SECONDS},
        openfast=True,
    ),
    ShortForm(
        "controller_tuning focal {shared} out",
        "fowtio # # OpenFAST, UA_Mod 5 # #",
        {
            "FOCAL_WINDOWS": "{'w13': FOCAL_WINDOWS['w13']}",
            "FOCAL_AEROFOILS": [5],
            "FOCAL_PLAN": SECONDS,
        },
        openfast=True,
        reference="reference/focal_wind",
    ),
    ShortForm(
        "database_accuracy small/semi_database.nc --hulls 1 --depth inf --jobs 1 --figure out.png",
        "largest A11 #",
        prepare=small_database,
        writes=["out.png"],
        exit_status=3,  # two hulls and four frequencies cannot hold 1 %
    ),
    ShortForm("cyclic_pitch", "5 MW, rigid 14 # # # # # # #", {"STUDIES": ["5mw_rigid"]}),
    ShortForm("decks_in_openfast . out", "ran 10 s", prepare=list_one_deck, openfast=True),
    ShortForm(
        f"dirlik {OC4}/oc4.fowt sardinia",
        "3.0 4.0 5.0 ... # # #",
        {"MAX_CASES": 1, "SETTINGS": "FatigueSettings(method='dirlik', tolerance=0.5)"},
    ),
    ShortForm(
        "dlc12",
        "error [%] # # # #",
        prepare=lambda: drop_rows(
            "validation/scorecard/dlc12/semi_15mw/study.fowt", "u05", "u08", "u11"
        ),
    ),
    ShortForm("elastic_hull modes", "tower_fa1 # # # # #"),
    ShortForm("elastic_hull waves", "M1N1MKye # #"),
    ShortForm(
        "elastic_hull distribution",
        "M1N1MKye #",
        {"OMEGA": "OMEGA[::4]", "PANEL_LENGTH": 6.0, "PANELS_AROUND": 8, "SEAS": "SEAS[2:3]"},
    ),
    ShortForm(
        "elastic_hull converge out",
        "M1N1MKye #",
        {"VARIANTS": {"reference": {}, "coarser": {"strips": 4.0}}, "VARIANT_DURATION": 1},
        prepare=short_elastic_deck,
        openfast=True,
    ),
    ShortForm(
        "elastic_hull record out",
        "M1N1MKye # #",
        prepare=short_elastic_deck,
        writes=["validation/oc4_elastic/reference/waves.outb"],
        openfast=True,
    ),
    ShortForm(
        "events",
        "spar pitch FMU # # # # # ... spar gust # # #",
        {
            "PARKED": "{'spar': PARKED['spar']}",
            "RELEASES": "{'pitch': RELEASES['pitch']}",
            "IN_WIND": "IN_WIND[:1]",
        },
        writes=["docs/figures/events_decays.png", "docs/figures/events_in_wind.png"],
    ),
    ShortForm(
        "events out",
        constants={"IN_WIND": [], "PLAN": "replace(PLAN, transient=1.0, duration=12.0)"},
        writes=["validation/events/oc4_gust_shutdown.outb"],
        openfast=True,
    ),
    ShortForm("line_failures", "semi calm 3 # # # # # #", {"FAILURES": "FAILURES[:1]"}),
    ShortForm(
        "line_failures out",
        constants={
            "FAILURES": "FAILURES[:1]",
            "PLAN": "replace(PLAN, transient=1.0, duration=2.0)",
        },
        writes=["validation/events/line_failure/semi_calm_3.outb"],
        openfast=True,
    ),
    ShortForm(
        "fast_farm out",
        "T2.PtfmSurge # #",
        {"PERIOD": 10.0},
        prepare=short_farm,
        writes=["validation/shared_mooring/reference/fast_farm.csv"],
        openfast=True,
    ),
    ShortForm(f"fmu_against_run --hours 2 {OC4}/oc4.fowt:storm", "storm # ... # of #"),
    ShortForm(
        f"fmu_exports {OC4}/oc4_rigid_tower.fowt",
        "parked white_noise # pass",
        {"ADDED": "{'parked': ADDED['parked']}"},
    ),
    ShortForm("fmu_against_openfast", "curtailment: TwrBsMyt # # #"),
    ShortForm(
        "hawc2 aligned",
        "TwrBsMyt # # #",
        {"CONDITIONS": "CONDITIONS[3:4]"},
        reference="reference/iea22_hawc2",
    ),
    ShortForm(
        "idling_stability out",
        "Without the edgewise ... TTDspSS, (#, #) Hz: [#]",
        {"AEROFOILS": {"steady": "0"}, "DURATION": 2.0, "WINDOW": 2.0},
        openfast=True,
    ),
    ShortForm(
        "inflow_time_step",
        "DBEMT_Mod 3, DT 0.2 s: # %, # %",
        {"DURATION": 8.0, "TRANSIENT": 2.0, "RUNS": "RUNS[-1:]"},
        openfast=True,
    ),
    ShortForm(
        "rosco_versions",
        "2.10 5 MW 2 2 # # # #",
        {"TORQUE_MODES": {"2.10": (2,)}, "DURATION": 20.0, "TRANSIENT": 5.0},
        openfast=True,
    ),
    ShortForm(
        "line_frequencies",
        "semi_5mw # # # % # % # %",
        {"FLOATERS": ["semi_5mw"], "SEAS": "SEAS[:1]"},
    ),
    ShortForm(
        "linearisation_references out semi_5mw",
        "semi_5mw heeled_16",
        {
            "SCHEDULES": {"semi_5mw": [(16, 12.1, 12)]},
            "ATTITUDES": "{'heeled': ATTITUDES['heeled']}",
            "LOCKED_TIME": 4.0,
            "FREE_TIME": 4.0,
        },
        writes=["validation/linearisations/semi_5mw.nc"],
        openfast=True,
    ),
    ShortForm(
        "linearisation_references out periodic",
        constants={"STEPS_PER_REVOLUTION": 320, "REVOLUTIONS": 3, "USED_REVOLUTIONS": 1},
        writes=["validation/linearisations/semi_15mw_periodic.nc"],
        openfast=True,
    ),
    ShortForm(f"member_drift {OC4}/oc4_drift.fowt", "members, its mean #% #%"),
    ShortForm(
        f"model_options {OC4}/oc4.fowt",
        "PtfmPitch # # ... white_noise TwrBsMyt # #",
        prepare=lambda: drop_rows(f"{OC4}/oc4.fowt", "operating", "storm"),
    ),
    ShortForm("quick_coefficients", "iti_barge/hull.toml #, #, #"),
    ShortForm(
        "raft_farm {shared}", "tension # RAFT # # %", reference="reference/external/shared_lines"
    ),
    ShortForm("readme_figure", writes=["docs/figures/oc4.png"]),
    ShortForm("rotor_sampling oc4", "4 times # ... # SE, # passes", {"WINDS": "WINDS[-1:]"}),
    ShortForm("rotor_sampling --seas oc4", "own sea # ... # SE, # passes", {"SEAS": "SEAS[-1:]"}),
    ShortForm(
        f"rotor_table {OC4}/input/operating.fst -o rotor.txt",
        "largest power coefficient #",
        writes=["rotor.txt"],
    ),
    ShortForm(
        "shallow_water out",
        "twice the segments ... del # ... `run` against `simulate` # #",
        {"FLOATERS": ["semi_5mw"], "PERIOD": 20.0, "TRANSIENT": 0.0, "DURATION": 100.0}
        | {"MESH_PERIOD": 12.0, "MESH_TRANSIENT": 0.0},
        writes=["validation/shallow_water/semi_5mw/record.nc"],
        openfast=True,
    ),
    ShortForm(
        "source_results designs",
        "tuscany cost −44.7 # ... tuscany third # #",
        {"SITES": ["tuscany"]},
        writes=["docs/figures/thesis_designs.png"],
    ),
    ShortForm("source_results frequencies simulations", "OC4 pitch # # ... operating RAO # #"),
    ShortForm("source_results peaks", "in a regular wave # # # # ... upscaled # # # #"),
    ShortForm("source_results contours fatigue anchors", "sardinia 50 25 # # ... fowtio # # # #"),
    ShortForm("source_results damping offset", "tower_fa1 # # # ... OC4 # #"),
    ShortForm(
        "source_results pictures", writes=["docs/figures/inputs.png", "docs/figures/added_mass.png"]
    ),
    ShortForm(
        "source_searches",
        "tuscany fatigue fowtio # # ... tuscany fatigue # #",
        {"SITES": ["tuscany"]},
    ),
    ShortForm(
        "tower_sections out",
        "TwrMy@53.82m # # # # ... TwrMxy@30m # #",
        {"PERIOD": 20.0, "TRANSIENT": 0.0},
        writes=["validation/iea15_semi/reference/tower_gauges.nc"],
        openfast=True,
    ),
    ShortForm(
        "unsteady_aerofoils",
        constants={"MEANS": [4], "REDUCED_FREQUENCIES": [0.1]},
        writes=["tests/model/turbine/unsteady_aerofoils.csv"],
        openfast=True,
    ),
    ShortForm("turbine_models shares spar_5mw", "operation matrices #"),
    ShortForm("turbine_models storms spar_5mw", "8 # # #", {"YAW_ERRORS": [8]}),
    ShortForm("turbine_models modes spar_5mw", "tower_ss1 NcIMUTAys # %", {"MODES": ["tower_ss1"]}),
    ShortForm("wind_grid semi_5mw/high", "semi_5mw/high, # points # # # # # # # #", {"FINE": 21}),
    ShortForm(
        f"bench_fmu {OC4}/oc4_rigid_tower.fowt white_noise --openfast 15",
        "FMU through FMPy: # s, # times faster",
        {"HOUR": 300.0},
        openfast=True,
    ),
    ShortForm(
        "bench_loads accuracy --step 175 --seeds 1",
        "DELs beyond 0 # # ... # of #",
        {"TOLERANCE": 0.5},
        patches={
            f"fowtio.lifetime.interpolation.{module}.FIRST_ROWS": 12
            for module in ("results", "sampling")
        },
    ),
    ShortForm(
        f"convergence validation/shared_mooring/pair.fowt {OC4}/oc4_rigid_tower.fowt",
        "oc4_rigid_tower # ... pass",
    ),
]


def with_constants(source: str, constants: dict[str, object]) -> str:
    """Return a script in which each new value follows the definition or import of its name."""
    lines, remaining = source.splitlines(), dict(constants)
    for statement in ast.parse(source).body:
        if isinstance(statement, ast.Assign | ast.AnnAssign | ast.ImportFrom):
            for node in ast.walk(statement):
                name = node.name if isinstance(node, ast.alias) else getattr(node, "id", None)
                if name in remaining:
                    lines[statement.end_lineno - 1] += f"\n{name} = {remaining.pop(name)}"
    assert not remaining, f"The script does not define {', '.join(remaining)}."
    return "\n".join(lines)


def run_as_main(script: Path, arguments: list[str]) -> int | str:
    """Return the exit status of a script. It runs in this process to save the time of imports."""
    with (
        patch.dict(os.environ),
        patch.object(sys, "argv", [str(script), *arguments]),
        patch.object(sys, "path", [str(script.parent), *sys.path]),
    ):
        try:
            runpy.run_path(str(script), run_name="__main__")
        except SystemExit as stop:
            return stop.code or 0
    return 0


@pytest.fixture
def working_copy():
    """Work in a copy of the scripts and their data, which is too large to keep afterwards."""
    siblings = {*SCRIPTS, *HELPERS} - set(sys.modules)
    with TemporaryDirectory() as folder, chdir(folder):
        for name in ("validation", "benchmarks"):
            shutil.copytree(ROOT / name, name)
        for name in ("docs/figures", "tests/model/turbine"):
            Path(name).mkdir(parents=True)
        yield Path(folder)
    for name in siblings:  # those that the script imported refer to the deleted copy
        sys.modules.pop(name, None)


def with_marks(form: ShortForm):
    missing = form.openfast and not shutil.which("openfast")
    marks = [pytest.mark.skipif(missing, reason="OpenFAST is not installed")]
    if form.reference:
        marks.append(pytest.mark.reference(form.reference))
    words = [word for word in form.command.split()[:2] if re.fullmatch(r"[\w-]+", word)]
    return pytest.param(form, marks=marks, id="-".join(word.strip("-") for word in words))


@pytest.mark.slow
@pytest.mark.parametrize("form", [with_marks(form) for form in SHORT_FORMS])
def test_short_form(form, working_copy, capfd, monkeypatch):
    script = working_copy / SCRIPTS[form.script]
    script.write_text(with_constants(script.read_text("utf-8"), form.constants), "utf-8")
    for name, value in form.patches.items():
        monkeypatch.setattr(name, value)
    if form.prepare:
        form.prepare()
    for file in filter(os.path.exists, form.writes):
        os.utime(file, (0, 0))
    arguments = [word.format(shared=SHARED / form.reference) for word in form.command.split()[1:]]

    status = run_as_main(script, arguments)

    output = capfd.readouterr().out
    print(output)  # for pytest's report
    assert status == form.exit_status
    expected = re.escape(form.prints).replace(r"\#", NUMBER).replace(re.escape(" ... "), ".*")
    assert re.search(expected, re.sub(r"[\s|]+", " ", output))
    assert not re.search(r"\b(nan|inf)\b", output, re.IGNORECASE)
    for file in form.writes:
        assert os.path.getmtime(file) > 0, f"{file} was not renewed."
        assert os.path.getsize(file) > 0


def test_every_script_runs_before_a_release():
    makefile = (ROOT / "Makefile").read_text("utf-8")
    by_make_bench = re.findall(r"python benchmarks/(\w+)\.py", makefile)
    assert {*by_make_bench, *(form.script for form in SHORT_FORMS)} == set(SCRIPTS)


def test_the_scripts_have_the_constants_of_their_short_forms():
    for form in SHORT_FORMS:
        ast.parse(with_constants((ROOT / SCRIPTS[form.script]).read_text("utf-8"), form.constants))
