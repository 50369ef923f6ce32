"""Every option that a message recommends exists in the commands that can print the message."""

import ast
import re

import pytest
import typer

from fowtio.cli import app
from tests.support import ROOT
from tests.support.hydro_samples import put, synthetic
from tests.support.hydro_writers import ah1_text

OPTIONS = {
    name: {option for p in command.params for option in (*p.opts, *p.secondary_opts)}
    for name, command in typer.main.get_command(app).commands.items()
}
# The commands that print the advice of a module; the first match counts. Any other module may
# serve all commands, so its messages must name the command of an option.
PRINTED_BY = {
    "design/floater/": "init",
    "design/optimisation/command": "loads",  # it writes a call of that command
    "design/optimisation/": "optimise",
    "design/tuning/": "tune",
    "export/fmu/simulation/": "simulate",
    "export/fmu/": "fmu",
    "export/state_space/individual_pitch": "statespace fmu",
    "export/state_space/": "statespace",
    "formats/convert": "convert",
    "formats/raos/": "convert",
    "formats/format": "compare",  # it rewords advice for that command
    "lifetime/contours/": "contour",
    "lifetime/handover": "openfast",  # it writes a call of that command
    "lifetime/": "loads",
    "openfast/linearisation/": "linearise",
    "openfast/": "openfast",
    "report/folder": "run loads validate",
    "results/batch": "run",
    "results/report/check_and_modes": "check",
    "simulation/": "simulate",
    "study/folder": "init",
    "study/from_deck": "init",
    "study/load_case_table": "loads",
    "study/scatter_matrix": "loads",
    "validation/calibration/": "calibrate",
    "validation/compare/": "compare",
    "validation/fmu/": "fmu",
}
OPTION = re.compile(r"(?<![-\w])--[a-z][-a-z]*")
COMMAND = re.compile(rf"fowtio ({'|'.join(OPTIONS)})\b(?: and (convert))?")


def messages(source):
    """Yield the sentences among the strings of a module, without its docstrings."""
    nodes = list(ast.walk(ast.parse(source)))
    skipped = {node.value for node in nodes if isinstance(node, ast.Expr)}
    for node in nodes:
        if isinstance(node, ast.JoinedStr):
            skipped.update(node.values)
            yield " ".join(part.value for part in node.values if isinstance(part, ast.Constant))
        elif isinstance(node, ast.Constant) and node not in skipped:
            yield str(node.value)


@pytest.mark.extended
def test_options_in_messages_exist():
    wrong = []
    for path in (ROOT / "fowtio").rglob("*.py"):
        module = path.relative_to(ROOT / "fowtio").as_posix()
        source = path.read_text("utf-8")
        if module.startswith(("cli/", "report/svg", "report/plot")) or not OPTION.search(source):
            continue
        printers = next((v.split() for k, v in PRINTED_BY.items() if module.startswith(k)), OPTIONS)
        for text in messages(source):
            if re.match(r"--[-a-z]+(=|$)", text) or "pip install" in text:
                continue  # the argument of another program
            for option in OPTION.finditer(text):
                # The command that was named last before the option, or else any after it.
                named = COMMAND.findall(text[: option.start()])[-1:] or COMMAND.findall(text)
                choices = [printers, *(filter(None, names) for names in named)]
                if not any(all(option[0] in OPTIONS[name] for name in c) for c in choices):
                    wrong.append((module, option[0]))
    assert not wrong


@pytest.mark.parametrize(
    ("command", "advice"), [("compare", "--read 1:body="), ("convert", "--body")]
)
def test_the_choice_of_a_body_is_that_of_the_command(cli, tmp_path, command, advice):
    path = put(tmp_path / "two.AH1", ah1_text(synthetic(), structures=2))
    other = put(tmp_path / "one.AH1", ah1_text(synthetic())) if command == "compare" else "a.nc"
    error = cli(command, path, other).err
    assert advice in error
    assert set(OPTION.findall(error)) <= OPTIONS[command]
