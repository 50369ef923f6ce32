"""The choice between uv and pip, neither of which may bypass the user's package index."""

import os

import pytest

from validation.tools import install

INDEX = "https://packages.example/simple"


@pytest.fixture
def installed(tmp_path, monkeypatch):
    """Return a function that installs with stand-ins, and returns the status and their calls."""
    log = tmp_path / "calls"
    for name in [name for name in os.environ if name.startswith("UV_")]:
        monkeypatch.delenv(name)
    for name in ("PATH", "XDG_CONFIG_HOME", "XDG_CONFIG_DIRS"):
        monkeypatch.setenv(name, str(tmp_path))

    def write_program(name, status):
        script = f'#!/bin/sh\necho "{name} $UV_INDEX_URL $*" >> "{log}"\nexit {status}\n'
        (tmp_path / name).write_text(script, "utf-8")
        (tmp_path / name).chmod(0o755)

    def run(uv_status, settings):
        write_program("pip", 0)
        if uv_status is not None:
            write_program("uv", uv_status)
        monkeypatch.setattr(install, "PIP", ("pip",))
        monkeypatch.setattr(install, "pip_settings", lambda: settings)
        status = install.main(["-e", "."])
        return status, dict(line.split(" ", 1) for line in log.read_text("utf-8").splitlines())

    return run


@pytest.mark.parametrize(
    ("uv_status", "settings", "programs"),
    [(None, {}, ["pip"]), (0, {}, ["uv"]), (2, {}, ["uv", "pip"]), (0, {"no-index": "1"}, ["pip"])],
)
def test_pip_serves_where_uv_cannot(installed, uv_status, settings, programs):
    status, calls = installed(uv_status, settings)
    assert (status, list(calls)) == (0, programs)
    assert all("--no-compile -c requirements.lock -e ." in call for call in calls.values())


def test_uv_gets_the_index_of_pip(installed):
    _, calls = installed(0, {"index-url": INDEX, "find-links": "one\ntwo"})
    assert calls["uv"].startswith(INDEX)
    assert calls["uv"].endswith("--find-links=one --find-links=two")


def test_pip_does_not_bypass_the_index_of_uv(installed, monkeypatch, tmp_path):
    (tmp_path / "own.toml").write_text(f'[[index]]\nurl = "{INDEX}"\n', "utf-8")
    monkeypatch.setenv("UV_CONFIG_FILE", str(tmp_path / "own.toml"))
    error, calls = installed(2, {})
    assert list(calls) == ["uv"]
    assert "PIP_INDEX_URL" in error


def test_the_settings_are_those_that_pip_reports(tmp_path, monkeypatch):
    text = "[global]\nquiet = 1\nindex-url = a\nproxy = b\n[install]\nproxy = c\n"
    (tmp_path / "pip.conf").write_text(text, "utf-8")
    monkeypatch.setenv("PIP_CONFIG_FILE", str(tmp_path / "pip.conf"))
    monkeypatch.setenv("PIP_INDEX_URL", INDEX)
    monkeypatch.setenv("PIP_PROXY", "")
    assert install.pip_settings().items() >= {"index-url": INDEX, "proxy": "c"}.items()
