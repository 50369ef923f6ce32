"""Guides and examples run as they stand; commands on all other pages are valid."""

from __future__ import annotations

import doctest
import inspect
import io
import pkgutil
import re
import shlex
import shutil
import textwrap
from pathlib import Path
from typing import NamedTuple

import numpy as np
import pandas as pd
import pytest
from typer.main import get_command

import fowtio
import fowtio.forces
from fowtio.cli import app
from fowtio.export.fmu.simulation.discon import installed_rosco
from fowtio.formats.openfast.output import read_output
from fowtio_model.environment.metocean.joint_distribution import sample
from tests.support import ROOT
from tests.support.browser import CHROMIUM
from tests.support.series_samples import hawc2
from validation import demo

PAGES = {path.stem: path for path in [*sorted((ROOT / "docs").rglob("*.md")), ROOT / "README.md"]}
GUIDES = {path.stem for path in (ROOT / "docs/how-to").glob("*.md")}
SLOW = "<!-- slow -->"  # the fenced blocks below this line of a guide run only before a release
# Regular expressions for commands. All other commands of the pages run in continuous integration.
NOT_RUN = (
    r"FILE|FOLDER|SOURCE",  # placeholders
    r"Test24",  # a third-party deck, which tests/fowtio/formats/test_fast7_deck.py runs
    r"^optimise",  # many minutes
    r"operating\.fowt --site|results/site/",  # hundreds of closed-loop load cases, or their results
)
SLOW_COMMANDS = (
    r"^(loads|statespace|contour .*--study)",
    r"^(init elastic|run (elastic|spar)/|fmu my_study/oc4_operating)",
    r"^(bem|openfast|tune|validate my_study)",
    r"^(fmu validation/|simulate (turbine|curtailed)\.fmu|simulate .*--shutdown)",
)
SHORTER = {  # options that are appended to a command; they override those of the page
    r"^(run|validate|simulate) ": "--no-figures",
    r"--jobs": "--jobs 1",
    r"^init .*--hull": "--no-tune",
    r"^linearise": "--wind-speeds 0,18 --azimuths 2",
    r"^openfast (?!main)": "--input-only",
}
# Small versions of the reader's files.
SMALL_FILES = {
    "hull.toml": 'kind = "spar"\ndiameter = 9.4\ndraft = 120\n'
    "[bem]\nfrequency_count = 4\nheadings = [0]\npanel_size = 12\naround = 8\n",
    "my_semi.toml": 'kind = "semi"\ndiameter = 17.0\nradius = 40.0\ndraft = 26.0\n',
    "plan.toml": "diameter = [14.0, 20.0, 2]\nradius = [40.0, 40.0, 1]\ndraft = [26.0, 26.0, 1]\n"
    "depths = [inf]\nscaled_frequency = [0.5, 1.5, 2.0, 2.5]\npanels = [1, 1, 1, 1]\naround = 6\n",
    "table.csv": "WindSpeed,Turbulence,Hs,Tp,Hours\n8,B,1.3,8,6000\n18,B,3.6,10.5,2766\n",
    "hindcast.csv": "time,wind speed at 90 m,wind direction,Hs,Tp\n2001-01-01 00:00,8,250,1.3,8\n"
    "2001-01-01 01:00,8,250,1.5,8\n2001-01-01 02:00,18,280,3.6,10.5\n",
    "lines.csv": "Lines,Component,Diameter [m],MBL [kN]\n1 2 3,studless_chain,0.0766,6100\n",
}
DOCUMENTED = [
    name
    for page in sorted((ROOT / "docs/reference/api").glob("*.md"))
    for name in re.findall(r"^::: (\S+)", page.read_text("utf-8"), re.M)
]
FUNCTIONS = {
    path.rpartition(".")[2]: value
    for path in DOCUMENTED
    if inspect.isfunction(value := pkgutil.resolve_name(path))
}
SLOW_EXAMPLES = (
    *("calibrate", "check_fmu", "export_fmu", "simulate_fmu"),
    *("state_space", "tune", "validate", "write_explorer"),
)
BLOCK = re.compile(r'^```(\w*)(?: title="(.+?)")?\n(.*?)^```', re.M | re.S)


class Command(NamedTuple):
    """The arguments of a command, and the status of its comment "# exit status 3", else 0."""

    line: str
    status: int = 0

    def matches(self, *patterns: str) -> bool:
        return any(re.search(pattern, self.line) for pattern in patterns)


@pytest.fixture
def run_guide(cli, tmp_path, monkeypatch, capsys):
    """A function that runs the fenced blocks of a text in order, and returns their variables."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COLUMNS", "120")
    Path("validation").symlink_to(ROOT / "validation")

    def run(page: str) -> dict:
        printed, names = "", {}
        for kind, file, text in BLOCK.findall(page):
            if file:
                _write(Path(file), text)
            elif kind == "python":
                exec(text, names)
                printed += capsys.readouterr().out
            elif kind == "text":
                assert set(text.splitlines()) <= set(printed.splitlines())
            for line in text.splitlines() if kind == "console" else ():
                if line.startswith("cp "):
                    shutil.copy(*line.split()[1:])
                else:
                    printed += _run(cli, _command(line.removeprefix("fowtio ")))
        assert list(Path("results").iterdir())
        return names

    return run


def _text(name: str) -> str:
    return PAGES[name].read_text(encoding="utf-8")


def _runnable_parts():
    """Yield the quick part of each guide, and the whole guide if it has a slow part."""
    for name in sorted(GUIDES - {"fmu"}):
        quick, has_slow_part, _ = _text(name).partition(SLOW)
        if "```console" in quick or "```python" in quick:
            yield pytest.param(quick, id=name, marks=pytest.mark.extended)
        if has_slow_part:
            yield pytest.param(_text(name), id=f"{name}-all", marks=pytest.mark.slow)


@pytest.mark.slow
@pytest.mark.parametrize("page", list(_runnable_parts()))
def test_guide_runs(page, run_guide):
    run_guide(page)


@pytest.mark.extended
def test_readme_runs_in_order(cli, oc4_folder, tmp_path, monkeypatch):
    """The folder has a deck and one result, so all other input must come from earlier steps."""
    monkeypatch.chdir(shutil.copytree(oc4_folder / "input", tmp_path / "deck"))
    Path("oc4.fst").rename("main.fst")
    monkeypatch.setenv("COLUMNS", "100")
    Path("records").mkdir()
    shutil.copy(oc4_folder / "reference" / "decay_heave.outb", "records")
    text = _text("README")
    assert text.index(". .venv/bin/activate") < text.index("    fowtio ")
    targets = re.findall(r"^(\w+):", (ROOT / "Makefile").read_text(), re.M)
    assert set(re.findall(r"^    make (\w+)", text, re.M)) <= set(targets)
    printed = ""
    for line, _ in _commands("README"):
        result = cli(*shlex.split(line), *(["--no-figures"] if line.startswith("run") else []))
        assert result.code == 0, result.err
        printed += result.out
    assert _block("README", "Surge   Sway") in printed
    _run_python("README")
    assert Path("raos.png").is_file()


def test_the_readme_has_the_speed_of_the_manual():
    block = re.search("<!-- bench: .*?<!-- end -->", _text("README"), re.S)
    assert block[0] in _text("accuracy")


def test_the_index_links_to_every_page():
    linked = re.findall(r"(\w+)\.md", _text("index"))
    assert set(PAGES) - set(linked) == {"index"}


def test_every_guide_shows_its_own_result():
    shown = []
    for name in GUIDES:
        figures = re.findall(r"]\(\.\./figures/guides/(\w+)", _text(name))
        assert figures, name
        shown += figures
    assert sorted(shown) == sorted(path.stem for path in (ROOT / "docs/figures/guides").iterdir())


@pytest.mark.extended
def test_no_text_installs_fowtio_by_name():
    """fowtio is not on PyPI, so that command would install someone else's package."""
    # An address after "@" tells pip where the package is.
    by_name = re.compile(
        r"""fowtio\[(?![\w,]+] @ )"""
        r"""|(pip[3x]?|conda|uv) (install|add)( +-\S+)*[ "'\\]+fowtio\b(?!\[)"""
    )
    folders = ("benchmarks", "docs", "fowtio", "model", "templates", "tests", "validation")
    files = [*ROOT.glob("*.md"), *(path for name in folders for path in (ROOT / name).rglob("*"))]
    texts = [path for path in files if path.suffix in (".md", ".py", ".ipynb", ".j2", ".html")]
    assert not [path for path in texts if by_name.search(path.read_text(encoding="utf-8"))]


def _write(path: Path, text: str) -> None:
    """Write a file, or add the lines to an input file above its last line."""
    *lines, end = path.read_text(encoding="utf-8").splitlines(True) if path.exists() else [""]
    path.write_text("".join([*lines, text, end]), encoding="utf-8")


def test_only_guides_have_python_examples():
    """Those of another page would not be tested."""
    assert {name for name in PAGES if "```python" in _text(name)} <= {"README", *GUIDES}


@pytest.mark.slow
def test_the_coupled_examples_of_the_fmu(run_guide):
    """The hull in Python has the period of the floating FMU, despite its constant added mass."""
    variables = run_guide(_text("fmu").partition(SLOW)[0])
    assert variables["controlled"] < 0.1 * variables["uncontrolled"]
    fowtio.export_fmu(variables["model"], "free.fmu", case="storm", inputs=["sea"], check=None)
    start = {"Sea.Hs": 0.0, "Initial.Pitch": np.radians(4.0)}
    free = fowtio.simulate_fmu("free.fmu", duration=150.0, start=start, outputs=["Platform.Pitch"])

    def period(pitch):
        falling = np.flatnonzero(np.diff(np.sign(pitch)) < 0)
        return np.diff(falling).mean()

    expected = period(free.values[:, 0] - free.values[0, 0] + np.radians(4.0))
    assert period(variables["pitch"]) == pytest.approx(expected, rel=0.02)


@pytest.mark.skipif(installed_rosco() is None, reason="ROSCO is not installed")
@pytest.mark.slow
def test_rosco_and_moordyn_agree_with_the_self_contained_fmu(run_guide):
    """10 % is the target for standard deviations against another code."""
    variables = run_guide(_text("fmu"))
    assert (variables["difference"].abs() < 0.1).all()
    means = [list(variables[name].mean()) for name in ("coupled", "whole")]
    assert means[0] == pytest.approx(means[1], rel=0.1)


def _run_python(name: str) -> dict:
    """Run the Python blocks of a page, and return their variables."""
    names: dict = {"fowtio": fowtio}
    for kind, _, text in BLOCK.findall(_text(name)):
        if kind == "python":
            exec(text, names)
    return names


@pytest.mark.parametrize("name", PAGES)
@pytest.mark.extended
def test_commands_are_valid(name):
    """Every command exists and knows its options; nothing runs."""
    for line, _ in _commands(name):
        words = shlex.split(line)
        command = get_command(app).commands[words.pop(0)]
        command.make_context(command.name, words)


def _commands(name: str, *, fenced: bool = True) -> list[Command]:
    """Return the commands in the indented blocks of a page, and in the `fenced` ones."""
    text = _text(name).replace("\\\n", " ")
    text = BLOCK.sub(lambda block: textwrap.indent(block[3], "    ") if fenced else "", text)
    return [_command(line) for line in re.findall(r"^ {4,}fowtio (.+)$", text, re.M)]


def _command(line: str) -> Command:
    """Return the command of a line, which prints no PDF on a machine without a browser."""
    status = re.search(r"# exit status (\d)", line)
    words = [word for word in shlex.split(line, comments=True) if CHROMIUM or word != "--pdf"]
    return Command(shlex.join(words), int(status[1]) if status else 0)


@pytest.fixture(scope="module")
def my_study(tmp_path_factory):
    return fowtio.start_study(tmp_path_factory.mktemp("documentation") / "my_study")[0].parent


@pytest.fixture
def examples(my_study, tmp_path, monkeypatch):
    """Work in a folder with the study `my_study` and the clone's folder `validation`."""
    monkeypatch.chdir(tmp_path)
    shutil.copytree(my_study, "my_study")
    Path("validation").symlink_to(ROOT / "validation")


def _run(cli, command: Command) -> str:
    shorter = (options for pattern, options in SHORTER.items() if command.matches(pattern))
    result = cli(*shlex.split(" ".join([command.line, *shorter])))
    assert result.code == command.status, f"{command.line}: {result.err or result.out}"
    return result.out


def _guides():
    """Yield the quick commands of each page, and all that can run if some of them are slow."""
    for name in sorted(set(PAGES) - {"README"}):
        listed = _commands(name, fenced=name not in GUIDES)
        commands = [c for c in listed if not c.matches(*NOT_RUN)]
        quick = [c for c in commands if not c.matches(*SLOW_COMMANDS)]
        if quick:
            yield pytest.param(quick, id=name, marks=pytest.mark.extended)
        if quick != commands:
            yield pytest.param(commands, id=f"{name}-all", marks=pytest.mark.slow)


@pytest.mark.parametrize("pattern", [*NOT_RUN, *SLOW_COMMANDS, *SHORTER])
def test_every_exception_concerns_a_command(pattern):
    assert any(command.matches(pattern) for name in PAGES for command in _commands(name))


@pytest.fixture(scope="module")
def own_files(my_study, oc4_folder, tmp_path_factory):
    """The files of the reader that the guides name, made from the bundled example."""
    own = tmp_path_factory.mktemp("own")
    for folder in (my_study, my_study / "input", my_study / "reference"):
        shutil.copytree(folder, own, dirs_exist_ok=True)
    shutil.copy(own / "operating.fst", own / "main.fst")
    shutil.copy(oc4_folder / "load_cases.csv", own)
    fowtio.convert(shutil.copy(oc4_folder / "aqwa" / "oc4.AH1", own / "hull.AH1"), own / "hull.nc")
    hawc2(own)
    for name, text in SMALL_FILES.items():
        (own / name).write_text(text, encoding="utf-8")
    (own / "wamit").mkdir()
    for file in (ROOT / "validation/oc3_spar/input/hydro").iterdir():
        shutil.copy(file, own / "wamit" / f"hull{file.suffix}")
    (own / "tests.fowt").write_text(_block("validate", "Decay tests at"), encoding="utf-8")
    for name in ("heave1", "pitch1", "pitch2"):
        decay = _at_model_scale(own / f"decay_{name[:-1]}.outb", 50)
        decay.to_csv(own / f"{name}.csv", index=False)
    decay.to_excel(own / "test12.xlsx", index=False)
    scatter = pd.read_csv(io.StringIO(_block("design_loads", r"Hs \ Tp,")))
    scatter.to_excel(own / "scatter.xlsx", index=False)
    hours = sample(fowtio.load_site("sardinia").model, 8766, np.random.default_rng(3))
    index = pd.date_range("2001-01-01", periods=len(hours), freq="h", name="time")
    headings = ["wind speed (m/s)", "Hs (m)", "Tp (s)"]
    pd.DataFrame(hours, index, headings).clip(0.001).round(3).to_csv(own / "hours.csv")
    return own


def _block(name: str, text: str) -> str:
    """Return the first code block of a page that contains a text."""
    blocks = BLOCK.findall(_text(name))
    return next(block for _, _, block in blocks if text in block)


def _at_model_scale(path: Path, scale: float) -> pd.DataFrame:
    record = read_output(path)
    return pd.DataFrame(
        {
            "Time (s)": record.time / np.sqrt(scale),
            "Z": 1e3 * record.channel("PtfmHeave") / scale,
            "RY": record.channel("PtfmPitch"),
        }
    )


@pytest.mark.ci_cases("design_loads")
@pytest.mark.parametrize("commands", list(_guides()))
def test_commands_run(commands, examples, own_files, cli):
    shutil.copytree(own_files, ".", dirs_exist_ok=True)
    for command in commands:
        if command.matches("^init my_study"):
            shutil.rmtree("my_study")
        _run(cli, command)


@pytest.mark.extended
def test_the_demo_passes_and_leads_to_its_results(tmp_path, capsys):
    demo.main(str(tmp_path))
    out = capsys.readouterr().out
    assert "Verdict: pass" in out
    assert "passes 3 of 3 self-tests" in " ".join(out.split())
    # OpenFAST's records have turbulence of class B, in which this controller reaches its limit.
    assert set(re.findall(r"(?s)(?:Warning|Error):.*?\[(\w+)\]", out)) == {"overspeed"}
    assert len(out.splitlines()) <= 60

    index = (tmp_path / "index.html").read_text(encoding="utf-8")
    pictures = re.findall(r'<(?:iframe|img) src="(.*?)"', index)
    results = [step.result for step in demo.steps(demo.EXAMPLE, tmp_path).values()]
    assert [tmp_path / picture for picture in pictures] == results
    assert all(result.is_file() for result in results)

    openings = {  # the result, and what must not precede it
        "demo/report.html": ('<div class="cards">', "<figure"),
        "validation/validation.html": ("RAOs in load case white_noise", '<p class="lead">'),
        "campbell/mbc.html": ("Crossings of rotor harmonics", "</section>"),
    }
    for name, (result, later) in openings.items():
        page = (tmp_path / name).read_text(encoding="utf-8").partition("<main>")[2]
        assert page.index(result) < page.index(later)


@pytest.mark.slow
def test_the_fmu_of_the_demo_passes_all_trials(tmp_path, cli):
    export, _ = demo.steps(demo.EXAMPLE, tmp_path)["fmu"].commands
    result = cli(*export, "--check")
    assert result.code == 0, result.err or result.out
    assert not re.search("not checked|outside", result.out + result.err, re.I)
    assert re.findall(r"(?is)warning.*?\[(\w+)\]", result.out + result.err) == ["overspeed"]


@pytest.mark.parametrize(
    "name",
    [pytest.param(n, marks=pytest.mark.slow if n in SLOW_EXAMPLES else ()) for n in FUNCTIONS],
)
@pytest.mark.extended
def test_example_of_function_runs(name, examples):
    """Examples that need OpenFAST, the reader's file or minutes are marked SKIP, and compiled."""
    found = doctest.DocTestParser().get_examples(FUNCTIONS[name].__doc__)
    assert any(f"{name}(" in example.source for example in found)
    names = {"fowtio": fowtio}
    for example in found:
        code = compile(example.source, name, "exec")
        if not example.options.get(doctest.SKIP):
            exec(code, names)


def test_every_public_name_is_on_a_python_page():
    public = [f"fowtio.{name}" for name in fowtio.__all__ if name != "__version__"]
    public += [f"fowtio.forces.{name}" for name in fowtio.forces.__all__]
    assert set(public) <= set(DOCUMENTED)


def test_architecture_and_recipes_name_files_and_functions_that_exist():
    text = _text("development")
    paths = re.findall(r"`((?:fowtio|model|tests|validation)/[\w/.]+)`", text)
    assert len(paths) > 30
    assert [path for path in paths if not (ROOT / path).exists()] == []
    for path, function in re.findall(r"`([\w/]+\.py)`, `(\w+)`", text):
        assert f"def {function}(" in (ROOT / path).read_text(encoding="utf-8")
