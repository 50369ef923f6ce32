"""Small systems with closed-form answers, to be made into FMUs."""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from fowtio.export.fmu.description import Description, describe
from fowtio.export.fmu.tables import (
    REPEAT_PERIOD,
    FmuRotor,
    FmuTables,
    NoiseTable,
    PeriodicTable,
    SeaTable,
    TurbulenceTable,
    ValidRange,
)
from fowtio_model.environment.sea import SeaState
from fowtio_model.state_space.equations import WINDS
from fowtio_model.state_space.hull_drag import HullDrag
from fowtio_model.state_space.line_drag import LineDrag
from fowtio_model.state_space.mooring_table import COORDINATES, MooringTable
from fowtio_model.state_space.ports import (
    DEVIATIONS,
    DRAG_VELOCITIES,
    SENSED_BLEND,
    SENSED_ROWS,
    WAVE_FORCES,
)
from fowtio_model.state_space.state_space import StateSpace
from fowtio_model.state_space.wave_drift import DriftForm
from fowtio_model.turbine.control.response import ROTOR_SIGNALS

OMEGA, ZETA, MASS = 0.8, 0.05, 250.0


def oscillator(omega=OMEGA, zeta=ZETA, mass=MASS) -> StateSpace:
    """A mass on a spring and a damper, driven by a force: position, velocity and acceleration."""
    a = np.array([[0.0, 1.0], [-(omega**2), -2 * zeta * omega]])
    b = np.array([[0.0], [1 / mass]])
    return StateSpace(
        a=a,
        b=b,
        c=np.vstack([np.eye(2), a[1]]),
        d=np.array([[0.0], [0.0], [1 / mass]]),
        mean=np.array([2.0, 0.0, 0.0]),
        inputs=("Force",),
        input_units=("N",),
        outputs=("Position", "Velocity", "Acceleration"),
        output_units=("m", "m/s", "m/s^2"),
        initial=np.eye(2),
        initial_names=("position", "velocity"),
        initial_units=("m", "m/s"),
    )


def absorber(omega=OMEGA, zeta=0.1, mass=10.0) -> StateSpace:
    """A tuned mass on a spring and a damper: base position and velocity in, the force on the base
    out.
    """
    k, c = mass * omega**2, 2 * zeta * omega * mass
    a = np.array([[0.0, 1.0], [-k / mass, -c / mass]])
    b = np.array([[0.0, 0.0], [k / mass, c / mass]])
    return StateSpace(
        a=a,
        b=b,
        c=np.array([[k, c]]),
        d=np.array([[-k, -c]]),
        mean=np.zeros(1),
        inputs=("BasePosition", "BaseVelocity"),
        input_units=("m", "m/s"),
        outputs=("BaseForce",),
        output_units=("N",),
        initial=np.eye(2),
        initial_names=("position", "velocity"),
        initial_units=("m", "m/s"),
    )


def make(space: StateSpace, identifier: str, **more):
    """Return the description of a space's FMU."""
    return describe(space, identifier=identifier, **more)


WIND_SPEEDS, DRIFT_PER_WIND = (10.0, 14.0), 0.5  # m/s; m of the mean position per m/s
NOISE_EDGES = np.array([0.1, 0.2, 1.0]) + 0.5 / REPEAT_PERIOD  # Hz, between two lines
# Bands, sources, and the columns wind, Small and Large, whose sizes differ as forces and angles do.
NOISE_FACTOR = np.array([[[2, 1e-3, 1e8j], [0, 2e-3, 0]], [[1, 0, 5e7], [0, 1e-3j, 3e7]]])
RADIUS = 50.0  # m, of the rotor
NOISE_SCALE, INTENSITY = 2.0, 0.1
HARMONIC, ROTOR_SPEED = 3.0 - 4.0j, 1.2  # of Small at three times the rotor speed [rad/s]
_ALONG_X = np.eye(1, 12).reshape(1, 2, 6)
PLATE = HullDrag(  # one element with K = 1 kg/m, at two operating points
    position=np.zeros((1, 3)),
    direction=_ALONG_X[..., :3],
    motion=_ALONG_X,
    force=_ALONG_X,
    current=np.zeros((1, 2)),
    one_sided=np.zeros(1),
    squares=np.zeros((2, 1, 3, 2)),
    damping=np.zeros((2, 6, 6)),
    mean=np.zeros((2, 6)),
    height=1.0,
    intensity=np.zeros(2),
)
LINE_DRAG = LineDrag(
    outputs=("T[1]",), growth=np.full(1, 0.5), amplitude=np.ones(1), centre=np.ones(1), corner=0.1
)
MOORING = MooringTable(  # from 0 to 2 m, without forces and with a tension of 1 N
    outputs=("T[1]",),
    origin=np.zeros(6),
    to_coordinates=np.eye(6),
    first=np.zeros(2),
    step=np.ones(2),
    coefficients=np.ones((5, 5, 1, 1)) * np.outer(np.eye(7)[6], np.eye(6)[0]),
)
DRIFT = DriftForm(signals=np.ones((2, 1)), form=np.zeros((6, 2, 2)))


def loaded_oscillator(wind: float) -> StateSpace:
    """The oscillator with every column and row that the runtime knows, at a mean wind speed.

    The wind pushes it from its mean position by DRIFT_PER_WIND, and its damping depends on the mean
    wind speed. The loads Small and Large are shown as outputs; Root is Cosine cos ψ + Sine sin ψ.
    """
    plain = oscillator(zeta=wind / 100)
    columns = (*WINDS, "Force", "Small", "Large", *WAVE_FORCES, *ROTOR_SIGNALS, SENSED_BLEND)
    positions = ("Position", "Cosine", "T[1]", *DEVIATIONS, *COORDINATES[:2], *DRIFT.names)
    velocities = ("Velocity", "Sine", *LINE_DRAG.filtered_names, *DRAG_VELOCITIES, *SENSED_ROWS)
    rows = (
        *positions,
        *velocities,
        *COORDINATES[2:],
        *MOORING.linear_names,
        "Root",
        "SmallLoad",
        "LargeLoad",
    )
    force = {"wind": DRIFT_PER_WIND * MASS * OMEGA**2, "Force": 1.0, WAVE_FORCES[0]: 1.0}
    mean = DRIFT_PER_WIND * wind
    return replace(
        plain,
        b=plain.b * [force.get(name, 0.0) for name in columns],
        c=np.array([[name in positions, name in velocities] for name in rows], dtype=float),
        d=np.array([[row == f"{name}Load" for name in columns] for row in rows], dtype=float),
        start=wind * np.eye(len(columns))[0],
        mean=np.array([mean * (name in ("Position", "Cosine")) for name in rows]),
        shared_mean=np.array([mean, 0.0]),
        inputs=columns,
        input_units=tuple(WINDS.get(name, "N") for name in columns),
        outputs=rows,
        output_units=("m",) * len(rows),
    )


def scheduled(rotor: FmuRotor | None = None, **limits: float) -> Description:
    """Return an FMU of two operating points with all tables; they have no physical meaning."""
    noise = NoiseTable(
        columns=("wind", "Small", "Large"),
        edges=NOISE_EDGES,
        factor=NOISE_FACTOR,
        scale=NOISE_SCALE,
    )
    calm = SeaState(significant_height=0.0, peak_period=10.0)
    tables = FmuTables(
        turbulence=TurbulenceTable(points=(noise, noise), intensity=INTENSITY),
        periodic=PeriodicTable(
            columns=("Small",),
            orders=np.array([3]),
            amplitude=np.full((2, 1, 1), HARMONIC),
            speed=np.full(2, ROTOR_SPEED),
            blade=(("Root", "Cosine", "Sine"),),
        ),
        sea=SeaTable(
            omega=np.array([0.0, 7.0]),
            heading=np.array([0.0, 2 * np.pi]),
            columns=WAVE_FORCES,
            force=np.ones((2, 2, 6), dtype=complex),
            start=(calm, calm),
            drift=np.ones((20, 20, 6), dtype=complex),
            drift_band=(0.0, 0.01),
        ),
        sea_noise=replace(noise, columns=WAVE_FORCES[3:]),
        drag=replace(PLATE, force=1e-9 * PLATE.force),  # too weak to disturb closed forms
        mooring=MOORING,
        drift=DRIFT,
        line_drag=(LINE_DRAG, LINE_DRAG),
        wind_filter=np.array([(100.0, 80.0, 5.0)] * 2),
        rotor=rotor,
        valid_range=ValidRange(reach=np.full(6, 100.0), rotor_radius=RADIUS, **limits),
    )
    return describe(
        *map(loaded_oscillator, WIND_SPEEDS),
        identifier="Scheduled",
        wind_speed=WIND_SPEEDS,
        tables=tables,
        inputs=(*WINDS, "Force", WAVE_FORCES[0]),
        model_exchange=rotor is None,
        substep=0.05,
    )
