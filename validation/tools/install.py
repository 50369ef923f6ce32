"""Install packages in their locked versions: python install.py ARGUMENTS OF PIP INSTALL.

The Makefile runs this file with the Python of the target environment. It uses uv if that is on
PATH, and pip otherwise or if uv fails. Neither program reads the settings of the other, so this
file ensures that neither bypasses a package index that the user has set for the other.
"""

import ast
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PIP = (sys.executable, "-m", "pip", "--disable-pip-version-check")

# The settings of pip that uv understands. An index may contain a password, so it is no argument.
_UV_VARIABLES = {
    "index-url": "UV_INDEX_URL",
    "extra-index-url": "UV_EXTRA_INDEX_URL",
    "cert": "SSL_CERT_FILE",
}
_UV_OPTIONS = {"find-links", "constraint", "trusted-host"}
# These affect neither what is installed nor where it comes from.
_IRRELEVANT = {
    *("break-system-packages", "cache-dir", "default-timeout", "disable-pip-version-check"),
    *("no-cache-dir", "progress-bar", "require-virtualenv", "retries", "root-user-action"),
    *("quiet", "timeout"),
}


def pip_settings() -> dict[str, str]:
    """Return the user's settings of `pip install`, from its files and the environment."""
    environment = os.environ | {"PIP_QUIET": "0"}  # a quiet pip would list nothing
    listing = subprocess.check_output([*PIP, "config", "list"], encoding="utf-8", env=environment)
    settings = {}
    for section in ("global", "install", ":env:"):  # each overrides those before it
        for name, value in re.findall(rf"^{section}\.([\w-]+)=(.*)$", listing, re.MULTILINE):
            if text := ast.literal_eval(value):  # pip ignores an empty value
                settings[name] = text
    return {name: value for name, value in settings.items() if name not in _IRRELEVANT}


def uv_has_own_index() -> bool:
    """Return whether the environment or a uv.toml tells uv where packages come from."""
    variables = ("DEFAULT_INDEX", "INDEX", "INDEX_URL", "EXTRA_INDEX_URL", "FIND_LINKS")
    if any(os.environ.get(f"UV_{name}") for name in variables):
        return True

    of_user = os.environ.get("XDG_CONFIG_HOME") or Path.home() / ".config"
    of_system = os.environ.get("XDG_CONFIG_DIRS", "/etc/xdg").split(":")
    files = [Path(folder, "uv/uv.toml") for folder in (of_user, *of_system, "/etc")]
    files += [folder / "uv.toml" for folder in (ROOT, *ROOT.parents)]
    files.append(Path(os.environ.get("UV_CONFIG_FILE", "")))
    names_a_source = re.compile(
        r"^[^#\n]*(index\]\]|(index|index-url|find-links) *=)", re.MULTILINE
    )
    return any(names_a_source.search(file.read_text("utf-8")) for file in files if file.is_file())


def install_with_uv(arguments: Sequence[str], settings: Mapping[str, str]) -> int:
    """Run uv with the settings of pip, and return its exit status."""
    command = ["uv", "pip", "install", "--python", sys.executable, *arguments]
    environment = dict(os.environ)
    for name, value in settings.items():
        if name in _UV_OPTIONS:
            command += [f"--{name}={item}" for item in value.split()]
        else:
            environment[_UV_VARIABLES[name]] = value.strip().replace("\n", " ")
    return subprocess.run(command, env=environment).returncode


def main(requested: Sequence[str]) -> int | str:
    """Install the packages; return the exit status, or the message of an error."""
    # Python compiles a module when it is first imported, and most are never imported.
    arguments = ["--quiet", "--no-compile", "-c", "requirements.lock", *requested]
    if shutil.which("uv"):
        settings = pip_settings()
        pip_has_index = bool({"index-url", "no-index"} & settings.keys())
        uv_has_index = uv_has_own_index()
        # With any other setting, such as a proxy, only pip is known to do what the user wants.
        is_translated = settings.keys() <= _UV_OPTIONS | _UV_VARIABLES.keys()
        if is_translated and not (pip_has_index and uv_has_index):
            if install_with_uv(arguments, settings) == 0:
                return 0
            print("uv could not install the packages.", file=sys.stderr)
        if uv_has_index and not pip_has_index:
            return (
                "error: The packages need pip, which would bypass the package index that is set for"
                " uv. Set PIP_INDEX_URL to that index, and repeat the command."
            )
        print("Installing with pip.", file=sys.stderr)
    return subprocess.run([*PIP, "install", "--no-warn-conflicts", *arguments]).returncode


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
