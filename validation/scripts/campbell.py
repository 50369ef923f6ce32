"""The aeroelastic turbine against OpenFAST's linearisations in validation/linearisations.

    python -m validation.scripts.campbell

Prints the largest errors of modes, mean loads, frequency responses and periodic loads, and draws
docs/figures/campbell.png. In the linearisations, both models have a frozen wake and steady polars,
and stand on the same springs. fowtio finds its own equilibrium.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import cache, cached_property
from pathlib import Path

import numpy as np
import pandas as pd
import xarray as xr
from scipy.optimize import linear_sum_assignment

import fowtio
from fowtio.analysis.load_case import LoadCase, Operation
from fowtio.analysis.operating_point import solve_operating_points
from fowtio.analysis.turbine.aeroelastic import aeroelastic_turbine
from fowtio.analysis.turbine.controlled import ControlledTurbine
from fowtio.analysis.turbine.held import held_point
from fowtio.analysis.turbine_point import TurbinePoint
from fowtio.report.chart import BLUE, INK, SMALL, Axis, Chart, Curve, single_panel
from fowtio.report.plot import save_figure
from fowtio_model.conventions import attitude_rate, euler_angles
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.sea import SeaState
from fowtio_model.system.response import solve
from fowtio_model.turbine.aeroelastic.aerodynamics import AerodynamicLoads
from fowtio_model.turbine.aeroelastic.turbine import AeroelasticTurbine
from fowtio_model.turbine.structure.kinematics import COORDINATES, DRIVETRAIN, GENERATOR, PITCH, YAW
from fowtio_model.turbine.structure.loads import LinearLoads, structural_loads
from fowtio_model.turbine.structure.turbine import platform_matrices
from validation.tools.tables import print_table

ROOT = Path(__file__).parents[2]
DECKS = {"semi_5mw": "NREL 5 MW", "semi_15mw": "IEA 15 MW", "semi_22mw": "IEA 22 MW"}
HIGHEST = 3.0  # Hz
NEARLY_CRITICAL = 0.9  # damping ratio; the frequency is then ill-conditioned, and no resonance
_LOWEST = 0.1  # Hz; slower responses show the spurious azimuth stiffness of OpenFAST's average
INPUTS = ("wind_speed", "blade_pitch", "generator_torque", "yaw_moment")


@cache
def reference(name: str) -> xr.Dataset:
    """Return a file of validation/linearisations."""
    return xr.load_dataset(ROOT / "validation" / "linearisations" / f"{name}.nc", engine="h5netcdf")


@cache
def deck_model(deck: str) -> fowtio.Model:
    """Return the model of a deck of the scorecard."""
    return fowtio.build(fowtio.load(ROOT / "validation" / "scorecard" / deck / "study.fowt"))


class FrozenWake(AerodynamicLoads):
    """The slopes of OpenFAST's linearisation, which also freezes the skew of the wake."""

    @cached_property
    def slopes(self) -> np.ndarray:
        """Forces per unit of the flow (a, e, 2, 4)."""
        return self._forces[1] * [1.0, 1.0, 1.0, 0.0]


@dataclass(frozen=True, eq=False)
class Comparison:
    """One condition of a deck in both programs."""

    deck: str
    condition: str

    @cached_property
    def given(self) -> xr.Dataset:
        """OpenFAST's linearisation in the free degrees of freedom, with our signs."""
        given = reference(self.deck).sel(condition=self.condition)
        dofs = list(COORDINATES[: GENERATOR + int(given.generator_free)])
        given = given.sel(dof=dofs, row=dofs)
        column, row = (1 - 2 * given[axis].str.startswith("tower_ss") for axis in ("dof", "row"))
        return given.assign(A=given.A * row * column, B=given.B * row, C=given.C * column)

    def _linearised(self, position: np.ndarray) -> tuple[AeroelasticTurbine, LinearLoads]:
        """Return the turbine, and its rows with the platform and its springs."""
        given, model = self.given, deck_model(self.deck)
        steady = replace(model.aerodynamics, tower=None, tower_influence=None, unsteady=None)
        pitch = float(given.blade_pitch)
        standstill = replace(model.standstill, blade_pitch=pitch, azimuth=0.0)
        turbine = aeroelastic_turbine(
            replace(model, aerodynamics=steady, standstill=standstill),
            Operation(float(given.wind_speed), shear=float(given.shear)),
            Settings(),
            dict(zip(COORDINATES, position, strict=False))
            | {"rotor_speed": float(given.rotor_speed), "blade_pitch": pitch},
        )
        loads = structural_loads(turbine.state)
        if turbine.air is not None:
            loads = loads + FrozenWake(turbine.state, turbine.air).rotor
        mass, stiffness, weight = platform_matrices(model.platform, model.gravity, position[3:6])
        spring, offset = given.support_stiffness.values, position[:6].copy()
        rate, by_angle = np.eye(6), np.eye(6)
        rate[3:, 3:] = attitude_rate(position[3:6])
        offset[3:], by_angle[3:, 3:] = euler_angles(position[3:6])
        loads.mass[:6, :6] += mass
        loads.damping[:6, :6] += given.support_damping.values[:, None] * rate
        loads.stiffness[:6, :6] += stiffness + spring[:, None] * by_angle
        loads.force[:6] += weight + given.support_preload.values - spring * offset
        return turbine, loads

    @cached_property
    def equilibrium(self) -> tuple[np.ndarray, np.ndarray]:
        """Position and rows, by Newton's method with the slopes of the frozen wake."""
        position, free = np.zeros(GENERATOR), slice(GENERATOR)
        position[3:6] = self.given.displacement[3:6]
        for _ in range(4):
            loads = self._linearised(position)[1]
            step = np.linalg.solve(loads.stiffness[free, free], loads.force[free])
            position = position + step
        return position, loads.force - loads.stiffness[:, free] @ step

    @cached_property
    def ours(self) -> tuple[AeroelasticTurbine, LinearLoads]:
        """The turbine and its rows in equilibrium, with a frozen wake."""
        return self._linearised(self.equilibrium[0])

    @cached_property
    def state_matrices(self) -> tuple[np.ndarray, np.ndarray]:
        """Those of OpenFAST and of fowtio (2 q, 2 q)."""
        q, loads = len(self.given.dof), self.ours[1]
        ours = -np.linalg.solve(
            loads.mass[:q, :q], np.hstack([loads.stiffness[:q, :q], loads.damping[:q, :q]])
        )
        upper = np.eye(q, 2 * q, q)
        return np.vstack([upper, self.given.A.values.reshape(q, -1)]), np.vstack([upper, ours])

    @cached_property
    def modes(self) -> pd.DataFrame:
        """OpenFAST's oscillating modes below 3 Hz, and ours of the most similar shape."""
        (given, left), (ours, right) = map(np.linalg.eig, self.state_matrices)
        similar = np.abs(np.linalg.solve(left, right) * np.linalg.solve(right, left).T)
        distance = np.abs(given[:, None] - ours) / np.abs(given[:, None])
        kept = np.flatnonzero((given.imag > 0.05) & (np.abs(given) < 2 * np.pi * HIGHEST))
        kept = kept[np.argsort(np.abs(given[kept]))]
        partner = linear_sum_assignment((similar.clip(max=1) - distance)[kept], maximize=True)[1]
        q = len(self.given.dof)
        factors = np.abs(left * np.linalg.inv(left).T).reshape(2, q, -1).sum(axis=0)
        table = pd.DataFrame({"dof": self.given.dof.values[factors.argmax(axis=0)[kept]]})
        for name, values in (("openfast", given[kept]), ("fowtio", ours[partner])):
            table[f"frequency_{name}"] = np.abs(values) / (2 * np.pi)
            table[f"damping_{name}"] = -values.real / np.abs(values)
        table["frequency_error"] = table.frequency_fowtio / table.frequency_openfast - 1
        allowed = np.maximum(0.1 * table.damping_openfast.abs(), 0.003)
        table["damping_error"] = (table.damping_fowtio - table.damping_openfast) / allowed
        return table

    @cached_property
    def channels(self) -> dict[str, int]:
        """Our row of each of OpenFAST's outputs."""
        rows = (row.replace("1 ", "_") for row in self.ours[0].kinematics.load_names)
        return {row: k for k, row in enumerate(rows) if row in self.given.output}

    @cached_property
    def means(self) -> pd.DataFrame:
        """Mean loads [N, N m], and errors relative to the largest component of the same load."""
        names = [name for name in self.channels if not name.startswith("NcIMU")]
        table = self.given["mean"].sel(output=names).to_pandas().to_frame("openfast")
        table["fowtio"] = self.equilibrium[1][[self.channels[name] for name in names]]
        size = table.openfast.abs().groupby(_kind).transform("max")
        return table.assign(error=(table.fowtio - table.openfast) / size)

    def responses(self, omega: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return the channels (n, c, 4) per unit of the `INPUTS`, of OpenFAST and of fowtio."""
        given = self.given.sel(output=list(self.channels), input=list(INPUTS))
        (turbine, loads), q, s = self.ours, len(given.dof), 1j * omega[:, None, None]
        a, c = given.A.values, given.C.values
        motion = np.linalg.solve(s**2 * np.eye(q) - s * a[:, 1] - a[:, 0], given.B.values[None])
        theirs = (c[:, 0] + s * c[:, 1]) @ motion + given.D.values
        # Our multi-blade coordinates follow the perturbed azimuth.
        turn, names = motion[:, DRIVETRAIN] + motion[:, GENERATOR], list(self.channels)
        for k in (k for k, name in enumerate(names) if name.endswith("cosine")):
            theirs[:, k] -= float(given["mean"][k + 1]) * turn
            theirs[:, k + 1] += float(given["mean"][k]) * turn

        air = FrozenWake(turbine.state, turbine.air)
        force = np.zeros((len(loads.force), len(INPUTS)))
        profile = air.air.wind.velocity(air.elements.points.position) / air.air.wind.speed
        force[:, 0] = air.loads_of(air.flow_change(profile))[0]
        force[:, 1] = -loads.stiffness[:, PITCH]
        force[GENERATOR, 2] = -turbine.kinematics.structure.drivetrain.torque_ratio
        force[YAW, 3] = 1.0
        z = (loads.stiffness + s * loads.damping + s**2 * loads.mass)[..., :q]
        ours = force - z @ np.linalg.solve(z[:, :q], force[None, :q])
        return theirs, ours[:, list(self.channels.values())]

    @cached_property
    def response_errors(self) -> pd.DataFrame:
        """RMS errors over frequency, relative to the largest component of the same load."""
        theirs, ours = self.responses(2 * np.pi * np.geomspace(_LOWEST, HIGHEST, 200))
        error, size = (
            pd.DataFrame(np.linalg.norm(x, axis=0), list(self.channels), INPUTS)
            for x in (ours - theirs, theirs)
        )
        return error / size.groupby(_kind).transform("max")


def _kind(channel: str) -> str:
    """Return what the components of one vector share, such as TwrBsM."""
    return channel[:5] if channel.startswith("Root") else channel[:6]


@dataclass(frozen=True, eq=False, kw_only=True)
class HeldRotor(ControlledTurbine):
    """The turbine at the rotor speed and blade pitch of the periodic reference."""

    uses_controller = False

    def at(self, model: fowtio.Model, operation: Operation, settings: Settings) -> TurbinePoint:
        """Return the turbine in the wind of a load case."""
        given = reference("semi_15mw_periodic")
        held = {name: float(given[name]) for name in ("rotor_speed", "blade_pitch")}
        return held_point(model, operation, settings, held, self.inflow)


def harmonics(*, unsteady: bool) -> pd.DataFrame:
    """Return complex harmonics of the 15 MW turbine in shear and yaw error, by channel and order.

    The error is relative to the largest component of the same load and order.
    """
    given = reference("semi_15mw_periodic").sel(UA_Mod=3 * unsteady)
    model, heading = deck_model("semi_15mw"), float(given.wind_heading)
    air = model.aerodynamics if unsteady else replace(model.aerodynamics, unsteady=None)
    model = replace(
        model,
        aerodynamics=air,
        controller=None,
        turbines=(HeldRotor(inflow=model.turbines[-1].inflow),),
        dofs=COORDINATES[6:GENERATOR],
        locked_offset=np.zeros(6),
    )
    case = LoadCase(
        name="periodic",
        sea=SeaState(kind="still"),
        wind_speed=float(given.wind_speed),
        turbulence=None,
        shear=float(given.shear),
        wind_heading=heading,
        yaw_error=heading,
    )
    point = solve_operating_points(model, [case], Settings())[0]
    omega = (float(given.rotor_speed) * np.arange(1, 21)[:, None] + [-1e-4, 0, 1e-4]).ravel()
    response = solve(point.system, point.mean, point.excitation(omega, case.seas), drag="none")
    ours = np.column_stack([point.outputs.mean, point.rotating(response).periodic.amplitude])
    theirs, rows = given.harmonic_real + 1j * given.harmonic_imag, {}
    for k, name in enumerate(point.outputs.names):
        if name.startswith(("TwrBs", "YawBr", "NcIMU", "Root")):
            for order in (0, 1, 2, 3) if "Root" in name else (0, 3, 6)["NcIMU" in name :]:
                rows[name, order] = complex(theirs.sel(channel=name, order=order)), ours[k, order]
    table = pd.DataFrame(rows, index=["openfast", "fowtio"]).T.rename_axis(["channel", "order"])
    size = table.openfast.abs().groupby(lambda key: (_kind(key[0]), key[1])).transform("max")
    return table.assign(error=(table.fowtio - table.openfast).abs() / size)


def campbell_chart(modes: pd.DataFrame) -> Chart:
    """Return frequency and damping of the heeled turbines over the wind speed."""
    wind = Axis(low=-1, high=25, step=6, label="Wind speed [m/s]; 0 is parked")
    styles = {
        "openfast": {"label": "OpenFAST", "colour": INK, "hollow": True, "width": 7.0},
        "fowtio": {"label": "fowtio", "colour": BLUE, "width": 3.0},
    }
    panels = []
    for quantity, unit, factor, axis in (
        ("frequency", "Hz", 1, Axis(low=0, high=HIGHEST)),
        ("damping", "%", 100, Axis(low=0.2, high=130, log=True)),
    ):
        for deck, name in DECKS.items():
            table = modes[(modes.deck == deck) & modes.condition.str.startswith("heeled")]
            x = table.wind_speed.to_numpy()
            curves = [
                Curve(
                    x=x, y=factor * table[f"{quantity}_{key}"].to_numpy(), marker="circle", **style
                )
                for key, style in styles.items()
            ]
            title = f"{name}: {quantity} [{unit}]"
            panels.append(single_panel(title, curves, wind, axis, width=SMALL, height=300))
    return Chart(panels=panels)


def main() -> None:
    """Print the largest errors and draw the figure."""
    every = [Comparison(deck, str(c)) for deck in DECKS for c in reference(deck).condition.values]
    modes = pd.concat(
        c.modes.assign(deck=c.deck, condition=c.condition, wind_speed=float(c.given.wind_speed))
        for c in every
    )
    errors = modes[["frequency_error", "damping_error"]].abs() * [100, 1]
    is_resonant = modes.damping_openfast <= NEARLY_CRITICAL
    columns = {}
    for deck, turbine in DECKS.items():
        own = [c for c in every if c.deck == deck]
        of_deck = modes.deck == deck
        responses = pd.concat(c.response_errors for c in own if c.given.generator_free)
        by_kind = 100 * responses.max(axis=1).groupby(_kind).max()
        columns[turbine] = {
            "frequency [%]": errors.frequency_error[of_deck & is_resonant].max(),
            "the same, near critical damping": errors.frequency_error[of_deck & ~is_resonant].max(),
            "damping, over its tolerance": errors.damping_error[of_deck].max(),
            "mean load [%]": 100 * max(c.means.error.abs().max() for c in own),
            **{f"frequency response, {kind} [%]": error for kind, error in by_kind.items()},
        }
    print_table(pd.DataFrame(columns).rename_axis("largest error"))
    periodic = {
        name: 100 * harmonics(unsteady=unsteady).error.groupby("order").max()
        for name, unsteady in {"steady polars": False, "unsteady aerofoils": True}.items()
    }
    by_order = pd.DataFrame(periodic).rename(lambda order: f"{order}P" if order else "mean")
    print_table(by_order.T.rename_axis("largest error of a periodic load [%]"))
    save_figure(campbell_chart(modes), ROOT / "docs" / "figures" / "campbell.png")


if __name__ == "__main__":
    main()
