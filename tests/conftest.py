"""What several test files share: the embedded OC4 case built once, small bodies with closed-form
answers, the command line.
"""

from __future__ import annotations

import gc
import os
import shutil
import sys
from pathlib import Path
from types import SimpleNamespace

from tests.support import ROOT

os.environ.setdefault("OPENBLAS_NUM_THREADS", "1")  # as the commands have it; before numpy

import numpy as np
import pytest
from hypothesis import HealthCheck, settings

import fowtio
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.frequencies import load_case_grid
from fowtio.study.building.operating_points import assemble_study
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.hydro.coefficients import HydroCoefficients
from fowtio_model.hydro.drag.elements import DragMembers, no_drag
from fowtio_model.system.assemble import assemble
from fowtio_model.turbine.structure.turbine import TurbineMatrices
from tests.support.models import results_of
from validation.tools.third_party import MANIFEST, SHARED

# No test may depend on the speed of the machine.
settings.register_profile("fowtio", deadline=None, suppress_health_check=[HealthCheck.too_slow])
settings.load_profile("fowtio")

OC4 = ROOT / "validation" / "oc4_deepcwind"
_START = pytest.StashKey[float]()


@pytest.hookimpl(wrapper=True)
def pytest_pycollect_makeitem():
    """Mark the cases of a test as slow, except those that its mark `ci_cases` names."""
    cases = yield
    if isinstance(cases, list) and cases and (mark := cases[0].get_closest_marker("ci_cases")):
        # A renamed case would otherwise leave continuous integration unnoticed.
        if unknown := set(mark.args) - {case.callspec.id for case in cases}:
            raise pytest.UsageError(f"{cases[0].originalname} has no cases {sorted(unknown)}.")
        for case in cases:
            if case.callspec.id not in mark.args:
                case.add_marker(pytest.mark.slow)
    return cases


def pytest_itemcollected(item: pytest.Item) -> None:
    """Skip a test whose third-party folders are absent; .ci/check_skips.py reads the reason."""
    for mark in item.iter_markers("reference"):
        # A misspelt folder would always be absent, and its test would never run.
        if not mark.args or not set(mark.args) <= set(MANIFEST):
            raise pytest.UsageError(
                f"{item.nodeid}: the mark `reference` must name folders of"
                f" validation/third_party.toml, but names {mark.args}."
            )
        absent = [folder for folder in mark.args if not (SHARED / folder).is_dir()]
        if absent:
            item.add_marker(pytest.mark.skip(f"third-party files are absent: {', '.join(absent)}"))


def _processor_time() -> float:
    """Return the time [s] of this process, and of the programs that it has run."""
    return sum(os.times()[:4])


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    item.stash[_START] = _processor_time()


@pytest.hookimpl(trylast=True)
def pytest_runtest_teardown(item: pytest.Item) -> None:
    """Record the processor time of a test for .ci/processor_times.py."""
    item.user_properties.append(("processor_time", f"{_processor_time() - item.stash[_START]:.2f}"))


def pytest_collection_finish():
    """Keep the modules and the collected tests out of every search for reference cycles."""
    gc.collect()
    gc.freeze()
    gc.set_threshold(50_000, 2, 5)


@pytest.fixture(scope="session", autouse=True)
def runtime_cache(tmp_path_factory):
    """The tests have their own cache folder, unless the environment names one."""
    folder = tmp_path_factory.getbasetemp()
    if "PYTEST_XDIST_WORKER" in os.environ:  # the workers share what either has computed
        folder = folder.parent
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("FOWTIO_CACHE", os.environ.get("FOWTIO_CACHE") or str(folder / "cache"))
        yield


@pytest.fixture
def monkeypatch(monkeypatch):
    """A test that replaces a function or a constant neither takes nor leaves cached values."""
    replace_attribute = monkeypatch.setattr

    def without_reuse(*arguments, **options):
        monkeypatch.setenv("FOWTIO_REUSE", "0")
        replace_attribute(*arguments, **options)

    monkeypatch.setattr = without_reuse
    return monkeypatch


@pytest.fixture(scope="session")
def oc4_folder() -> Path:
    """Folder of the embedded case; tests copy from it and never write to it."""
    return OC4


@pytest.fixture(scope="session")
def oc4():
    """The embedded study, read and assembled."""
    return assemble_study(fowtio.load(OC4 / "oc4.fowt"))


@pytest.fixture(scope="session")
def oc4_omega(oc4):
    """Frequency grid of the parked floater [rad/s]."""
    return load_case_grid(oc4.points[0], oc4.cases[0].seas, oc4.settings)


@pytest.fixture(scope="session")
def oc4_loads(oc4):
    """The solutions of the load cases of the embedded study, by name."""
    return {item.case.name: item for item in solve_cases(oc4)}


@pytest.fixture(scope="session")
def oc4_results(oc4_loads):
    """Those solutions as `fowtio.analyse` returns them."""
    return results_of(oc4_loads.values())


@pytest.fixture(scope="session")
def oc4_validation(oc4):
    """The embedded study beside its reference time series."""
    return fowtio.validate(oc4, oc4.model.source.study.references[0], quadratic_drag=False)


def _flat_hydro(added_mass, excitation, depth) -> HydroCoefficients:
    omega = np.array([1e-4, 1e3])
    matrix = np.asarray(added_mass, dtype=float)
    force = np.broadcast_to(np.asarray(excitation, dtype=complex), (1, 2, 6))
    return HydroCoefficients(
        omega=omega,
        heading=[0.0],
        added_mass=np.stack([matrix] * 2),
        radiation_damping=np.zeros((2, 6, 6)),
        added_mass_zero=matrix,
        added_mass_infinite=matrix,
        excitation=force,
        depth=depth,
    )


@pytest.fixture(scope="session")
def simple_body():
    """Return a maker of bodies whose matrices are constant: mass, damping, stiffness, added mass
    (6, 6), excitation (6) per metre.
    """

    def make(
        *,
        mass=None,
        damping=None,
        stiffness=None,
        added_mass=None,
        excitation=None,
        force=None,
        drag=None,
        mooring=None,
        dofs=PLATFORM_DOFS,
        wind_force=None,
        quadratic_damping=None,
        depth=np.inf,
    ):
        zero, line = np.zeros((6, 6)), np.zeros(6)
        turbine = TurbineMatrices(
            dofs=PLATFORM_DOFS,
            mass=zero,
            damping=zero,
            stiffness=zero,
            force=line,
            point=line,
            wind_force=line if wind_force is None else wind_force,
        )
        part = ConstantMatrices(
            "body",
            PLATFORM_DOFS,
            mass=mass,
            damping=damping,
            stiffness=stiffness,
            force=force,
            source="test",
        )
        hydro = _flat_hydro(
            zero if added_mass is None else added_mass,
            line if excitation is None else excitation,
            depth,
        )
        return assemble(
            dofs,
            turbine,
            [part],
            hydro,
            no_drag() if drag is None else drag,
            mooring,
            quadratic_damping,
        )

    return make


@pytest.fixture(scope="session")
def plate():
    """Return a maker of one drag element: an end plate (axial) or a strip across its axis, factor K
    [kg/m].
    """

    def make(factor, *, position=(0.0, 0.0, 0.0), axis=(0.0, 0.0, 1.0), axial=True):
        return DragMembers(position=[position], axis=[axis], factor=[factor], axial=[float(axial)])

    return make


@pytest.fixture
def cli(capsys):
    """Return a runner of the command line in this process; its result has code, out and err."""
    from fowtio.cli import main

    monkeypatch = pytest.MonkeyPatch()  # it replaces no physics, so computed values stay valid
    # Otherwise progress lines appear on standard error when the machine is slow.
    monkeypatch.setattr("fowtio.report.terminal._FIRST_LINE", np.inf)

    def run(*arguments):
        monkeypatch.setattr(sys, "argv", ["fowtio", *map(str, arguments)])
        capsys.readouterr()
        code = 0
        try:
            main()
        except SystemExit as stop:
            code = stop.code or 0
        out, err = capsys.readouterr()
        return SimpleNamespace(code=code, out=out, err=err)

    yield run
    monkeypatch.undo()


@pytest.fixture
def hold_open(monkeypatch):
    """Return a function that makes files immovable, as another program does on Windows."""
    held: set[Path] = set()
    plain_replace = os.replace

    def replace_unless_held(source, target):
        if held & {Path(source), Path(target)}:
            raise PermissionError(13, "Sharing violation", str(source), None, str(target))
        plain_replace(source, target)

    monkeypatch.setattr(os, "replace", replace_unless_held)
    return lambda *files: held.update(files)


STUDY = """------- FOWTIO STUDY FILE ------------------------------------------------------
Trial
---------------------- MODEL ---------------------------------------------------
"input/oc4.fst"  Deck          - OpenFAST primary file
"DEFAULT"        HydroFile     - hydrodynamic coefficients
7                DOFs          - degrees of freedom
---------------------- LINEARISATIONS ------------------------------------------
{linearisations}
---------------------- LOAD CASES ----------------------------------------------
1                NStates       - rows of the table
Name          WindSpeed  Turbulence  Spectrum     Hs        Tp    Gamma  WaveDir
(-)           (m/s)      (- or %)    (-)          (m)       (s)   (-)    (deg)
sea           {wind:<10} none        jonswap      {height:<9} 10.0  3.3    {heading}
---------------------- OPTIONS -------------------------------------------------
100              NFreq         - number of frequencies
END of study
"""
NO_LINEARISATIONS = """0                NLin          - operating points
WindSpeed  LinFiles  LinDeck  MassMatrix
(m/s)      (-)       (-)      (-)"""


@pytest.fixture
def trial(tmp_path):
    """Return a maker of a small study on a copy of the embedded deck: one JONSWAP sea, the turbine
    from the deck alone.

    rows are rows of the table of linearisations; copy names parts of the linearisation folder to
    bring along.
    """

    def make(*, rows=(), copy=(), wind=0.0, height=2.0, heading=0.0) -> Path:
        folder = tmp_path / "trial"
        shutil.copytree(OC4 / "input", folder / "input")
        for name in copy:
            (folder / "linearisation" / name).parent.mkdir(parents=True, exist_ok=True)
            source = OC4 / "linearisation" / name
            (shutil.copytree if source.is_dir() else shutil.copy)(
                source, folder / "linearisation" / name
            )
        head, _, rest = NO_LINEARISATIONS.partition("\n")
        table = "\n".join([head.replace("0", str(len(rows)), 1), rest, *rows])
        study = folder / "trial.fowt"
        study.write_text(
            STUDY.format(linearisations=table, wind=wind, height=height, heading=heading)
        )
        return study

    return make


BANDS = """2            NFrequencies
Low    High  Count
(Hz)   (Hz)  (-)
0.003  0.07  24
0.08   0.6   16
"""


@pytest.fixture
def small_study(tmp_path):
    """The Tuscany study with few frequencies and two stages of small populations, in a folder of
    its own.
    """
    text = (OC4.parent / "sites" / "tuscany.opt").read_text()
    rows = text[text.index("! At equal ratios") : text.index("------- DESIGN VARIABLES")]
    text = (
        text.replace(rows, BANDS)
        .replace("200         4  ", "8           3  ")
        .replace("200         3  ", "12          2  ")
    )
    path = tmp_path / "study" / "small.opt"
    path.parent.mkdir()
    path.write_text(
        text.replace(
            "------- FATIGUE",
            "False        Polish          - going downhill from what the search found\n-------"
            " FATIGUE",
            1,
        )
    )
    shutil.copyfile(OC4.parent / "sites" / "tuscany.cost", path.parent / "tuscany.cost")
    return path
