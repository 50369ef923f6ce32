"""What holds the project together: directions of imports, documentation of what is public, nothing
of anyone's machine.
"""

import ast
import os
import re
import subprocess
import sys
from collections import Counter
from pathlib import Path

import pytest
from markdown.extensions.toc import slugify

from tests.support import ROOT

SOURCES = [
    path
    for folder in ("model", "fowtio", "validation/tools")
    for path in sorted((ROOT / folder).rglob("*.py"))
]
SKIP = {"__pycache__", "build", "dist", "results", "node_modules"}


def name(path: Path) -> str:
    return str(path.relative_to(ROOT))


@pytest.fixture(scope="module")
def installed() -> list[tuple[Path, ast.AST]]:
    """Every node of the syntax trees of both packages, with its file."""
    files = (path for path in SOURCES if not name(path).startswith("validation"))
    return [(path, node) for path in files for node in ast.walk(ast.parse(path.read_bytes()))]


def is_text(node: ast.AST) -> bool:
    is_plain = isinstance(node, ast.Constant) and isinstance(node.value, str)
    return is_plain or isinstance(node, ast.JoinedStr)


@pytest.mark.extended
def test_class_names_are_unique(installed):
    counts = Counter(node.name for _, node in installed if isinstance(node, ast.ClassDef))
    assert [class_name for class_name, count in counts.items() if count > 1] == []


@pytest.mark.extended
def test_text_is_read_and_written_with_an_encoding(installed):
    """The default of Windows is not UTF-8. Ruff sees only objects that it knows to be paths."""
    unspecified = []
    for path, node in installed:
        if not (isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute)):
            continue
        keywords = {keyword.arg for keyword in node.keywords}
        match node.func.attr, node.args:
            case ("read_text" | "open", []) | ("write_text", [_]):
                handles_text = True
            case "open", [ast.Constant(mode)]:
                handles_text = "b" not in mode
            case _:
                handles_text = ast.unparse(node.func) == "subprocess.run" and "text" in keywords
        if handles_text and "encoding" not in keywords:
            unspecified.append(f"{name(path)}:{node.lineno}")
    assert unspecified == []


@pytest.mark.extended
def test_relpath_is_used_only_where_two_drives_are_handled(installed):
    """Use `relative_path`: on Windows, os.path.relpath fails for paths on different drives."""
    users = [name(path) for path, node in installed if getattr(node, "attr", "") == "relpath"]
    assert users == ["fowtio/formats/openfast/edit.py", "fowtio/report/provenance.py"]


@pytest.mark.extended
def test_no_text_or_list_is_multiplied_by_a_condition(installed):
    """Write `text if condition else ""`."""

    def is_condition(node: ast.AST) -> bool:
        function = ast.unparse(node.func) if isinstance(node, ast.Call) else ""
        is_test = function in ("bool", "isinstance", "any", "all")
        return is_test or isinstance(node, ast.Compare | ast.BoolOp)

    products = [
        f"{name(path)}:{node.lineno}"
        for path, node in installed
        if isinstance(node, ast.BinOp) and isinstance(node.op, ast.Mult)
        if is_text(node.left) or isinstance(node.left, ast.List | ast.Tuple)
        if is_condition(node.right)
    ]
    assert products == []


def test_only_the_packages_of_the_turbine_know_its_kind():
    knowing = [name(path) for path in SOURCES if ".aeroelastic" in path.read_text()]
    inside = ("model/fowtio_model/turbine/", "fowtio/analysis/turbine/")
    assert [file for file in knowing if not file.startswith(inside)] == []


WRITERS = re.compile(
    r"shutil\.(copy\w*|move|rmtree|\w+_archive)"
    r"|os\.(open|replace|renames?|remove\w*|makedirs|link|symlink|truncate)|numpy\.save\w*"
    r"|.*\.(write_text|write_bytes|touch|mkdir|rmdir|unlink|chmod|\w+link_to|extractall"
    r"|savefig|print_png|tofile|to_csv|to_excel|to_netcdf|to_pickle)"
)
RAW_WRITES = {
    "fowtio/export/fmu/simulation/runner.py": ["shutil.rmtree"]  # the temporary folder of FMPy
}


def changes_files(call: ast.Call, function: str) -> bool:
    """Tell whether a call of a function, given with its module, writes, moves or deletes."""
    method = function.rpartition(".")[2]
    if method in ("open", "ZipFile", "File", "Dataset"):  # mode "x" never follows a link
        modes = [*call.args[:2], *(k.value for k in call.keywords if k.arg == "mode")]
        if any(re.fullmatch(r"'([wa][bt+]*|r[bt]?\+b?)'", ast.unparse(m)) for m in modes):
            return True
    if method in ("replace", "rename") and len(call.args) == 1 and not call.keywords:
        return not isinstance(call.args[0], ast.Dict | ast.DictComp)  # not xarray's rename
    return bool(WRITERS.fullmatch(function) or (function.endswith(".save") and call.args))


def raw_writes(source: str) -> list[str]:
    """Calls that change a file other than that of an enclosing `atomic_file` or an open stream."""
    nodes, aliases, confined = list(ast.walk(ast.parse(source))), {}, set()
    for node in nodes:
        if isinstance(node, ast.Import | ast.ImportFrom):
            prefix = f"{node.module}." if isinstance(node, ast.ImportFrom) else ""
            aliases |= {a.asname or a.name: prefix + a.name for a in node.names}
        for item in node.items if isinstance(node, ast.With) else ():
            if ast.unparse(item.context_expr).startswith("atomic_file("):
                confined |= {(n, ast.unparse(item.optional_vars)) for n in ast.walk(node)}
    found = []
    for call in (n for n in nodes if isinstance(n, ast.Call)):
        head, dot, rest = ast.unparse(call.func).partition(".")
        function = aliases.get(head, head) + dot + rest
        if function.startswith("fowtio.") or not changes_files(call, function):
            continue
        first = ast.unparse(call.args[0]) if call.args else ""
        targets = {(call, first), (call, ast.unparse(call.func).rpartition(".")[0])}
        if first not in ("stream", "image") and not targets & confined:  # names of file objects
            found.append(function)
    return found


@pytest.mark.extended
def test_files_change_only_through_atomic():
    """Use `write_file`, `copy_path`, `move_file`, `remove_file`, `work_folder` or `atomic_file`."""
    exempt = "fowtio/atomic.py"
    found = {name(p): raw_writes(p.read_text()) for p in SOURCES if not name(p).startswith(exempt)}
    assert {file: calls for file, calls in found.items() if calls} == RAW_WRITES


@pytest.mark.parametrize(
    "source",
    [
        "(folder / name).write_text('')",
        "open(path, 'ab')",
        "path.open(mode='r+')",
        "path.replace(other)",
        "from shutil import rmtree as clear; clear(path)",
        "import numpy as np; np.savez(path)",
        "with atomic_file(path) as temporary: figure.savefig(path)",
    ],
)
def test_raw_writes_are_recognised(source):
    assert raw_writes(source)


def test_no_pickles_are_loaded():
    """Loading a pickle that came with a deck would run its author's code."""
    pattern = re.compile(
        r"(import|from) (\w*pickle|shelve|marshal|dill)\b|allow_pickle=(?!False)|read_pickle"
        r"|joblib.*\b(load|Memory)\b"
    )
    assert not [name(path) for path in SOURCES if pattern.search(path.read_text())]


@pytest.mark.extended
def test_data_between_rooms_is_frozen():
    """Dataclasses of the physics cannot be changed after they are made."""
    for path in SOURCES:
        if not name(path).startswith("model"):
            continue
        for node in ast.parse(path.read_text()).body:
            for decorator in node.decorator_list if isinstance(node, ast.ClassDef) else ():
                if ast.unparse(decorator).startswith("dataclass"):
                    assert "frozen=True" in ast.unparse(decorator), f"{name(path)}: {node.name}"


def texts():
    """Every text of the project, hidden folders and build products aside."""
    for folder, folders, files in os.walk(ROOT):
        folders[:] = [
            d
            for d in folders
            if d not in SKIP
            and not d.endswith(".egg-info")
            and (not d.startswith(".") or d == ".ci")
        ]
        for file in files:
            path = Path(folder) / file
            if file == ".git":  # a working tree beside its repository
                continue
            if (
                path.suffix
                in (
                    ".py",
                    ".md",
                    ".toml",
                    ".fowt",
                    ".dat",
                    ".fst",
                    ".j2",
                    ".css",
                    ".js",
                    ".txt",
                    ".yml",
                    ".lin",
                )
                or not path.suffix
            ):
                yield path


@pytest.mark.extended
def test_no_file_names_a_place_on_someones_machine():
    """Paths of home folders, temporary folders and mounted drives belong to no one else."""
    roots = ("home", "Users", "root", "tmp", "work", "mnt", "scratch", "opt")
    pattern = re.compile(
        r"(?<![\w.:/\-)\]}])/(?:" + "|".join(roots) + r")/[\w.~-]+|[A-Za-z]:\\Users\\"
    )
    found = []
    for path in texts():
        text = path.read_text(errors="replace")
        found += [f"{name(path)}: {match.group(0)}" for match in pattern.finditer(text)]
    assert not found


def test_every_public_name_exists():
    import fowtio

    for public_name in fowtio.__all__:
        assert getattr(fowtio, public_name) is not None
    with pytest.raises(AttributeError, match="no attribute 'frobnicate'"):
        _ = fowtio.frobnicate


@pytest.mark.extended
def test_check_and_the_workers_of_loads_import_no_library_for_tables_or_figures(oc4_folder):
    """These imports take about as long as the check itself."""
    script = (
        "import sys, fowtio.lifetime.streaming; from fowtio.cli import app;"
        "app(['check', 'oc4_parked.fowt'], standalone_mode=False);"
        "print('imported', *{'pandas', 'xarray', 'h5py', 'matplotlib'} & set(sys.modules))"
    )
    done = subprocess.run(
        [sys.executable, "-c", script], capture_output=True, text=True, cwd=oc4_folder, check=True
    )
    assert done.stdout.splitlines()[-1] == "imported"


def test_the_sections_of_the_theory_that_modules_name_exist():
    pointers = {
        pointer
        for path in (ROOT / "model").rglob("*.py")
        for pointer in re.findall(r"(docs/[\w/-]+\.md)#([\w-]+)", path.read_text(encoding="utf-8"))
    }
    assert pointers
    for page, anchor in pointers:
        headings = re.findall(r"(?m)^#+ (.*)", (ROOT / page).read_text(encoding="utf-8"))
        assert anchor in [slugify(heading, "-") for heading in headings], page
