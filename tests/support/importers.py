"""A mass on a spring and a tuned mass, coupled by programs that import FMUs.

    python -m tests.support.importers

prints the largest error of the position in each program that is installed.
"""

from __future__ import annotations

import importlib.util
import shutil
import subprocess
import sys
import tempfile
from copy import copy
from pathlib import Path

import numpy as np

from fowtio.export.fmu.export import write_fmu
from tests.support.fmu_samples import MASS, OMEGA, ZETA, absorber, make, oscillator

STEP, STOP = 0.01, 40.0
LINKS = (
    ("Spring", "Position", "Absorber", "BasePosition"),
    ("Spring", "Velocity", "Absorber", "BaseVelocity"),
    ("Absorber", "BaseForce", "Spring", "Force"),
)
START = {"Spring": 1.0, "Absorber": 2.0}  # the position has a mean of 2 m, where both rest


def write_pair(folder: Path, version: str) -> tuple[Path, Path]:
    """Write both FMUs in one FMI version."""
    spaces = {"Spring": oscillator(), "Absorber": absorber()}
    first, second = (
        write_fmu(make(s, n), folder / version / f"{n}.fmu", version=version)
        for n, s in spaces.items()
    )
    return first, second


def together(t, position):
    """Position of the oscillator with the tuned mass, released from `position`: the coupled
    equations, exact by eigenvalues.
    """
    m, k, c = 10.0, 10.0 * OMEGA**2, 2 * 0.1 * OMEGA * 10.0
    mass = np.diag([MASS, m])
    stiffness = np.array([[MASS * OMEGA**2 + k, -k], [-k, k]])
    damping = np.array([[2 * ZETA * OMEGA * MASS + c, -c], [-c, c]])
    a = np.block(
        [
            [np.zeros((2, 2)), np.eye(2)],
            [-np.linalg.solve(mass, stiffness), -np.linalg.solve(mass, damping)],
        ]
    )
    values, vectors = np.linalg.eig(a)
    share = np.linalg.solve(vectors, np.array([position, 0, 0, 0], dtype=complex))
    return (vectors[0] * share * np.exp(np.outer(t, values))).sum(axis=1).real


def in_fmpy(pair, folder, version):
    """Time and position of the spring in FMPy's container, values exchanged at every step."""
    from fmpy import simulate_fmu

    path = _container(pair, folder, version)
    start = {f"{name}Start": value for name, value in START.items()}
    found = simulate_fmu(
        str(path), stop_time=STOP, step_size=STEP, output_interval=STEP, start_values=start
    )
    return found["time"], found["Position"]


def in_libcosimpy(pair, folder, version):
    """The same in the Open Simulation Platform, which knows FMI 2."""
    from libcosimpy.CosimExecution import CosimExecution
    from libcosimpy.CosimLogging import CosimLogLevel, log_output_level
    from libcosimpy.CosimObserver import CosimObserver
    from libcosimpy.CosimSlave import CosimLocalSlave

    log_output_level(CosimLogLevel.WARNING)
    execution = CosimExecution.from_step_size(step_size=int(STEP * 1e9))
    spring, mass = (
        execution.add_local_slave(
            local_slave=CosimLocalSlave(fmu_path=str(p), instance_name=p.stem)
        )
        for p in pair
    )
    of = {k: _references(p) for k, p in zip((spring, mass), pair, strict=True)}
    execution.real_initial_value(
        slave_index=spring, variable_reference=of[spring]["Initial.Position"], value=1.0
    )
    execution.real_initial_value(
        slave_index=mass, variable_reference=of[mass]["Initial.Position"], value=2.0
    )
    by_name = {"Spring": spring, "Absorber": mass}
    for source, output, target, entry in LINKS:
        there, here = by_name[source], by_name[target]
        execution.connect_real_variables(there, of[there][output], here, of[here][entry])
    observer = CosimObserver.create_last_value()
    assert execution.add_observer(observer=observer)
    series = []
    for _ in range(round(STOP / STEP)):
        assert execution.step()
        series.append(
            observer.last_real_values(
                slave_index=spring, variable_references=[of[spring]["Position"]]
            )[0]
        )
    return (np.arange(len(series)) + 1) * STEP, np.array(series)


def in_ecospy(pair, folder, version):
    """The same in ecos."""
    from ecospy import EcosSimulation, EcosSimulationStructure

    with EcosSimulationStructure() as structure:
        for path in pair:
            structure.add_model(path.stem, str(path))
        for source, output, target, entry in LINKS:
            structure.make_real_connection(f"{source}::{output}", f"{target}::{entry}")
        starts = {f"{name}::Initial.Position": value for name, value in START.items()}
        structure.add_parameter_set("start", starts)
        series = []
        with EcosSimulation(structure=structure, step_size=STEP) as simulation:
            simulation.init(parameter_set="start")
            for _ in range(round(STOP / STEP)):
                simulation.step()
                series.append(simulation.get_real("Spring::Position"))
    return (np.arange(len(series)) + 1) * STEP, np.array(series)


def in_omsimulator(pair, folder, version):
    """The same in OMSimulator, which knows FMI 2."""
    lines = [
        f'oms_setTempDirectory("{folder}")',
        'oms_newModel("m")',
        'oms_addSystem("m.root", oms_system_wc)',
        *(f'oms_addSubModel("m.root.{p.stem}", "{p}")' for p in pair),
        *(f'oms_addConnection("m.root.{a}.{x}", "m.root.{b}.{y}")' for a, x, b, y in LINKS),
        *(f'oms_setReal("m.root.{n}.Initial.Position", {v})' for n, v in START.items()),
        f'oms_setResultFile("m", "{folder / "series.csv"}")',
        f'oms_setStopTime("m", {STOP})',
        f'oms_setFixedStepSize("m.root", {STEP})',
        *(f'oms_{call}("m")' for call in ("instantiate", "initialize", "simulate", "terminate")),
    ]
    script = folder / "together.lua"
    script.write_text("\n".join(lines))
    subprocess.run(["OMSimulator", str(script)], check=True, capture_output=True, cwd=folder)
    table = np.genfromtxt(folder / "series.csv", delimiter=",", names=True, deletechars="")
    position = next(n for n in table.dtype.names if n.endswith("Spring.Position"))
    return table["time"], table[position]


IMPORTERS = {
    "FMPy": (in_fmpy, ("2.0", "3.0")),
    "libcosimpy": (in_libcosimpy, ("2.0",)),
    "ecospy": (in_ecospy, ("2.0", "3.0")),
    "OMSimulator": (in_omsimulator, ("2.0",)),
}  # and the FMI versions that they know


def installed(name: str) -> bool:
    """Whether a program is there: a package of Python or a command."""
    return importlib.util.find_spec(name.lower()) is not None or shutil.which(name) is not None


def _references(path) -> dict[str, int]:
    from fmpy import read_model_description

    return {v.name: v.valueReference for v in read_model_description(str(path)).modelVariables}


def _container(pair, folder, version):
    """Write a container FMU of both: the spring's motion to the tuned mass, its force back; one
    output, two start values.
    """
    from fmpy import read_model_description
    from fmpy.container_fmu.cli import create_container_fmu
    from fmpy.container_fmu.config import Component, Configuration, Connection
    from fmpy.model_description import (
        CoSimulation,
        DefaultExperiment,
        ModelDescription,
        ModelVariable,
        Unknown,
    )

    spring, mass = (
        Component(name=p.stem, filename=p, modelDescription=read_model_description(str(p)))
        for p in pair
    )

    def variable(component, name):
        return next(v for v in component.modelDescription.modelVariables if v.name == name)

    def connector(component, name):
        # FMPy 0.3.32 writes the type of a connection as it is in the component, and its container
        # knows those of FMI 3 only
        typed = copy(variable(component, name))
        typed.type = "Float64"
        return typed

    def own(name, causality, variability, initial, start=None):
        return ModelVariable(
            name=name,
            valueReference=0,
            type="Real" if version == "2.0" else "Float64",
            causality=causality,
            variability=variability,
            initial=initial,
            start=start,
        )

    position = own("Position", "output", "continuous", "calculated")
    time = own("time", "independent", "continuous", None)
    starts = [own(n, "parameter", "fixed", "exact", "0") for n in ("SpringStart", "AbsorberStart")]
    md = ModelDescription(
        fmiVersion=version,
        modelName="Together",
        instantiationToken="{together}",
        coSimulation=CoSimulation(modelIdentifier="container_fmu"),
        defaultExperiment=DefaultExperiment(stepSize=str(STEP)),
        modelVariables=[time, position, *starts],
        outputs=[Unknown(variable=position)],
        initialUnknowns=[Unknown(variable=position)],
    )
    md.coSimulation.fixedInternalStepSize = STEP
    links = [
        (spring, "Position", mass, "BasePosition"),
        (spring, "Velocity", mass, "BaseVelocity"),
        (mass, "BaseForce", spring, "Force"),
    ]
    mappings = {
        "Position": (spring, "Position"),
        "SpringStart": (spring, "Initial.Position"),
        "AbsorberStart": (mass, "Initial.Position"),
    }
    configuration = Configuration(
        parallelDoStep=False,
        modelDescription=md,
        components=[spring, mass],
        connections=[
            Connection(a, [connector(a, x)], b, [connector(b, y)]) for a, x, b, y in links
        ],
        variableMappings={
            v: [(c, variable(c, n))]
            for v, (c, n) in zip([position, *starts], mappings.values(), strict=True)
        },
    )
    scratch, path = folder / "container", folder / "Together.fmu"
    scratch.mkdir()
    create_container_fmu(configuration, scratch, path)
    return path


def main() -> None:
    """Print a table of all importers."""
    print("| importer | FMI | largest error [mm] |\n|---|---|---|")
    for name, (couple, versions) in IMPORTERS.items():
        for version in versions if installed(name) else ():
            with tempfile.TemporaryDirectory() as scratch:
                pair = write_pair(Path(scratch), version)
                time, position = couple(pair, Path(scratch), version)
            error = np.abs(position - 2.0 - together(time, 1.0)).max()
            print(f"| {name} | {version} | {1000 * error:.1f} |")
            sys.stdout.flush()


if __name__ == "__main__":
    main()
