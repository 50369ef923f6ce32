"""Build steps of the documentation site: pages of commands and notebooks, and equations."""

from __future__ import annotations

import html
import json
import logging
import re
from collections.abc import Iterator
from pathlib import Path

from latex2mathml.converter import convert
from mkdocs.structure.files import File, Files
from typer.main import get_command

from fowtio.cli import app
from fowtio.cli.program import JOBS

log = logging.getLogger("mkdocs.hooks.pages")

EQUATION = re.compile(r'(<(span|div) class="arithmatex">)\\[(\[](.*?)\\[)\]](</\2>)', re.S)
REMOTE_FILE = re.compile(r'<(?:script|link|img|iframe)\b[^>]*\b(?:src|href)="((?:https?:)?//[^"]*)')


def on_files(files: Files, config) -> Files:
    """Add the page of commands and one page for each notebook."""
    files.append(File.generated(config, "reference/commands.md", content="\n".join(_commands())))
    for notebook in [file for file in files if file.src_uri.endswith(".ipynb")]:
        page = notebook.src_uri.removesuffix(".ipynb") + ".md"
        text = "\n\n".join(_cells(Path(notebook.abs_src_path)))
        files.append(File.generated(config, page, content=text))
    return files


def on_page_markdown(markdown: str, **_) -> str:
    """Link to the pages of notebooks; each page links to its file."""
    return markdown.replace(".ipynb)", ".md)")


def on_page_content(content: str, page, **_) -> str:
    """Convert equations to MathML, which browsers typeset without a script."""

    def typeset(match: re.Match) -> str:
        start, tag, latex, end = match.groups()
        mathml = convert(html.unescape(latex), display="block" if tag == "div" else "inline")
        mathml = mathml.replace("<mover>", '<mover accent="true">')  # dots and bars at full size
        for command in re.findall(r"\\[A-Za-z]+", mathml):
            log.warning("%s: an equation has the unknown command %s", page.file.src_uri, command)
        return start + mathml + end

    return EQUATION.sub(typeset, content)


def on_post_page(output: str, page, **_) -> None:
    """Fail the build if a page loads a file from a network."""
    for url in REMOTE_FILE.findall(output):
        log.warning("%s loads %s, but the site must work offline", page.file.src_uri, url)


def _cells(notebook: Path) -> Iterator[str]:
    for cell in json.loads(notebook.read_text(encoding="utf-8"))["cells"]:
        text = "".join(cell["source"])
        yield text if cell["cell_type"] == "markdown" else f"```python\n{text}\n```"
        yield from map(_output, cell.get("outputs", ()))
    yield f'<a href="{notebook.name}" download>Download this notebook</a>'


def _output(output: dict) -> str:
    data = {kind: "".join(value) for kind, value in output.get("data", {}).items()}
    if "image/png" in data:
        return f"![Output of the cell](data:image/png;base64,{data['image/png']})"
    if "text/html" in data:
        return f'<div class="output">{data["text/html"]}</div>'
    return f"```text\n{data.get('text/plain') or ''.join(output['text']).rstrip()}\n```"


def _commands() -> Iterator[str]:
    yield "# Commands\n"
    yield "CASE is a study (`.fowt`) or an OpenFAST primary file (`.fst`).\n"
    yield "| exit status | meaning |\n|---|---|\n| 0 | success |\n| 1 | invalid input |"
    yield "| 2 | invalid usage |"
    yield "| 3 | a tolerance was not met, or a [plausibility check](alerts.md) found an error |"
    commands = get_command(app).commands
    for job, names in JOBS.items():
        yield f"\n## {job}"
        for name in names:
            yield from _command(f"fowtio {name}", commands[name])


def _command(name: str, command) -> Iterator[str]:
    context = command.context_class(command, info_name=name)
    yield f"\n### {name}\n\n{command.help}\n"
    examples = [line.strip() for line in command.epilog.splitlines() if "  fowtio" in line]
    yield "\n".join(["```console", *examples, "```\n"])
    yield "| argument or option | meaning |\n|---|---|"
    for parameter in command.params:
        words, text = parameter.get_help_record(context) or ("", "")
        if words:
            yield f"| `{words}` | {text.replace('|', '&#124;').replace('<', '&lt;')} |"
