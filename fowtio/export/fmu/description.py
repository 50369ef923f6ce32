"""The variables of an FMU, their units and start values, and the numbers behind them."""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field, fields, is_dataclass, replace
from itertools import compress

import numpy as np

from fowtio.export.fmu.feedthrough import changed_columns, direct_outputs
from fowtio.export.fmu.names import (
    COMMAND_MODE,
    COMMAND_MODES,
    COMMANDS,
    DISPLAY,
    LINE_FAILURE,
    MEASURED_WIND,
    NOMINAL,
    STATUS,
    initial_name,
    input_name,
    output_name,
    si_unit,
)
from fowtio.export.fmu.tables import SEA_TOP, FmuTables, SeaTable, TurbulenceTable, is_tabulated
from fowtio.parallel import in_threads
from fowtio_model.conventions import PLATFORM_DOFS, dof_unit
from fowtio_model.environment.sea import default_gamma
from fowtio_model.reuse import cached_property
from fowtio_model.state_space.state_space import ModalForm, StateSpace, modal_form

DEFAULT_STOP = 600.0  # s, end of the default experiment
MAX_SUBSTEP = 0.1  # s: longest part of a step while sea or wind change inside it
_LARGEST_ANGLE = 0.5  # rad; a larger initial angle was probably meant in degrees
MAX_SEED = 2**31 - 1
WIND_MEMORY = 60.0  # s: the operating point follows the wind with this time constant

ROUND = 2 * np.pi - 1e-6  # rad: headings that span as much are a full turn
NARROWEST = 200.0  # exponent of the directions of short-crested seas
GROUPS = (
    "elevation",
    "wave_force",
    "sea",
    "wind",
    "turbulence",
    "rotor",
    "platform_force",
    "tower_force",
)
"""The groups of inputs that an FMU has by default."""
EXTRA_GROUPS = ("motion", "individual_pitch", "line_failure")
"""The groups that it has only on request."""


@dataclass(frozen=True, kw_only=True)
class FmuVariable:
    """One variable of the FMU.

    Attributes
    ----------
    kind : str
        "time", "input", "parameter", "integer", "constant", "output", "state" or "derivative".
    index : int
        Position among the variables of its kind.
    start, low, high : float or int, optional
        Start value and its bounds.
    feeds : tuple of str
        Inputs that act on it without delay.
    channel : str
        Name of the channel in OpenFAST.
    tunable : bool
        Whether a parameter may change during a simulation.
    discrete : bool
        Whether an input or output takes whole numbers only, so that it must not be interpolated.
    """

    name: str
    kind: str
    index: int
    unit: str = "1"
    description: str = ""
    start: float | int | None = None
    low: float | None = None
    high: float | None = None
    feeds: tuple[str, ...] = ()
    channel: str = ""
    tunable: bool = False
    discrete: bool = False

    @property
    def causality(self) -> str:
        """The attribute `causality` of FMI for this kind of variable; states are "local"."""
        return {
            "time": "independent",
            "input": "input",
            "parameter": "parameter",
            "integer": "parameter",
            "constant": "output",
            "output": "output",
        }.get(self.kind, "local")

    @property
    def variability(self) -> str:
        """Variability in the sense of FMI."""
        if self.tunable:
            return "tunable"
        if self.discrete:
            return "discrete"
        return {"parameter": "fixed", "integer": "fixed", "constant": "constant"}.get(
            self.kind, "continuous"
        )

    @property
    def initial(self) -> str | None:
        """The attribute `initial` of FMI, None for inputs and time."""
        if self.kind in ("time", "input"):
            return None
        return "exact" if self.kind in ("parameter", "integer", "constant") else "calculated"

    @property
    def nominal(self) -> float | None:
        """Typical size of an input or output, None for one."""
        return NOMINAL.get(self.unit) if self.causality in ("input", "output") else None

    @property
    def display_unit(self) -> str | None:
        """Display unit, None when it is the SI unit."""
        return DISPLAY.get(self.unit)


@dataclass(frozen=True, eq=False, kw_only=True)
class Description:
    """Everything that an FMU is made of.

    Attributes
    ----------
    identifier, title : str
        Name of the binary (a C identifier), and title.
    columns, rows : tuple of str
        Inputs and outputs of the state spaces. They include signals that stay inside the FMU.
    points, wind_speed : (k,) tuple of ModalForm, of float
        The state space of each operating point, in ascending order of wind speed [m/s].
    case_index : int
        Index of the operating point that the start values belong to.
    extra_states : tuple of str
        States beside those of the modal forms.
    input_column : tuple of int
        Column of every input of the FMU.
    column_start : tuple of float
        Value of the columns where no input acts.
    step, substep : float
        Step size for the importer, and longest part of a step while loads change inside it [s].
    time_shift : float
        Delay of the response to the wave elevation [s].
    notes : dict
        Written into the FMU as JSON.
    provenance : dict
        The `Provenance.data`, which is written likewise. The `token` does not depend on it.
    """

    identifier: str
    title: str
    variables: tuple[FmuVariable, ...]
    columns: tuple[str, ...]
    rows: tuple[str, ...]
    points: tuple[ModalForm, ...]
    wind_speed: tuple[float, ...]
    case_index: int
    tables: FmuTables
    extra_states: tuple[str, ...]
    input_column: tuple[int, ...]
    column_start: tuple[float, ...]
    model_exchange: bool
    step: float
    substep: float
    time_shift: float
    notes: dict
    provenance: dict = field(default_factory=dict)

    def of_kind(self, kind: str) -> tuple[FmuVariable, ...]:
        """Return the variables of one kind, in order."""
        return tuple(v for v in self.variables if v.kind == kind)

    def reference(self, name: str) -> int:
        """Return the value reference of a variable."""
        return next(k for k, v in enumerate(self.variables) if v.name == name)

    @property
    def linear(self) -> bool:
        """Whether the FMU is a linear system with constant matrices, but for drag and moorings."""
        return len(self.points) == 1 and not self.extra_states and self.tables.legs is None

    @cached_property
    def token(self) -> str:
        """GUID or instantiation token, a hash of all names and numbers."""
        digest = hashlib.sha256()
        for part in _contents(replace(self, provenance={})):
            digest.update(part)
        h = digest.hexdigest()
        return f"{{{h[:8]}-{h[8:12]}-{h[12:16]}-{h[16:20]}-{h[20:32]}}}"


def _contents(value: object) -> Iterator[bytes]:
    """Yield the bytes of all numbers and texts in a nested value, for its hash."""
    if isinstance(value, (np.ndarray, np.generic)):
        yield np.ascontiguousarray(value).tobytes()
    elif isinstance(value, list) and all(isinstance(part, float) for part in value):
        yield np.array(value).tobytes()
    elif isinstance(value, dict):
        yield from _contents(list(value.items()))
    elif isinstance(value, (list, tuple)):
        for part in value:
            yield from _contents(part)
    elif is_dataclass(value):
        yield from _contents([getattr(value, f.name) for f in fields(value)])
    elif hasattr(value, "__dict__"):
        yield from _contents(vars(value))
    else:
        yield repr(value).encode()


def describe(
    *spaces: StateSpace,
    identifier: str,
    title: str = "",
    wind_speed: Sequence[float] = (0.0,),
    case_index: int = 0,
    tables: FmuTables | None = None,
    inputs: Collection[str] | None = None,
    hidden: Collection[str] = (),
    model_exchange: bool = True,
    substep: float = MAX_SUBSTEP,
    notes: dict | None = None,
) -> Description:
    """Return the variables and numbers of an FMU, from one state space for each wind speed.

    Parameters
    ----------
    identifier : str
        C identifier, the name of the binary.
    case_index : int
        Index of the state space of the exported load case, which gives the start values.
    tables : FmuTables, optional
        Parts of the FMU beside the state spaces, such as its own sea, drag and rotor.
    inputs : collection of str, optional
        Inputs of the state spaces that are inputs of the FMU, by default all.
    hidden : collection of str
        Outputs of the state spaces that are not outputs of the FMU.
    model_exchange : bool
        Whether Model Exchange is offered beside Co-Simulation; its states are then variables.
    substep : float
        Longest internal substep while the FMU's own sea or wind changes [s].
    notes : dict, optional
        Written into the FMU as JSON.
    """
    tables = tables or FmuTables()
    fmu_inputs = [name for name in spaces[case_index].inputs if inputs is None or name in inputs]
    if tables.wind_filter is not None:
        fmu_inputs.append(MEASURED_WIND)
    if tables.controlled:
        fmu_inputs += COMMANDS
    if tables.legs is not None:
        fmu_inputs += tables.legs.inputs

    # Every state space gets columns and rows for the signals that the FMU computes itself.
    signals = _signals(spaces[case_index], tables)
    spaces = tuple(_with_signals(space, signals) for space in spaces)
    if tables.valid_range is not None:
        spaces = tuple(map(_with_status, spaces))
    space = spaces[case_index]
    points = tuple(in_threads(modal_form, spaces))
    extra = _extra_states(scheduled=len(points) > 1, tables=tables)
    starts = zip(space.inputs, space.start, strict=True)
    return Description(
        identifier=identifier,
        title=title or identifier,
        variables=(
            FmuVariable(name="time", kind="time", index=0, unit="s", description="time"),
            *_inputs(space, fmu_inputs),
            *_parameters(space, tables, bool(fmu_inputs), case_index),
            *_constants(space),
            *_outputs(space, direct_outputs(spaces, fmu_inputs, tables), fmu_inputs, hidden),
            *(_states(space, points, fmu_inputs, extra, tables) if model_exchange else []),
        ),
        columns=space.inputs,
        rows=space.outputs,
        points=points,
        wind_speed=tuple(wind_speed),
        case_index=case_index,
        tables=tables,
        extra_states=extra,
        input_column=tuple(space.inputs.index(name) for name in fmu_inputs),
        column_start=tuple(0.0 if name in fmu_inputs else float(value) for name, value in starts),
        model_exchange=model_exchange,
        step=min(substep, *map(_stable_step, points)) if model_exchange else MAX_SUBSTEP,
        substep=substep,
        time_shift=space.time_shift,
        notes=notes or {},
    )


def _extra_states(scheduled: bool, tables: FmuTables) -> tuple[str, ...]:
    """Names of the states after the modes: slow wind, filter of measured wind, rotor, wake, legs.

    A `scheduled` FMU has several operating points, between which the slow wind interpolates.
    """
    has_rotor = tables.rotor is not None
    present = {
        ("Wind",): scheduled,
        ("PointWind1", "PointWind2"): tables.wind_filter is not None,
        ("RotorSpeed",): has_rotor,
        ("Azimuth",): has_rotor or tables.periodic is not None,
        ("Wake1", "Wake2"): tables.rotor is not None and tables.rotor.wake is not None,
        tuple(tables.legs.states if tables.legs else ()): True,  # the runtime expects them last
    }
    return tuple(name for names, exists in present.items() if exists for name in names)


def _stable_step(modal: ModalForm) -> float:
    """Return a step size [s], at most MAX_SUBSTEP, with which explicit Euler is stable.

    A pair of poles λ = -decay ± i frequency needs a step below 2 decay / |λ|², and a real pole one
    below 2 / |λ|. No step suits an undamped mode, so it may double in amplitude within
    DEFAULT_STOP, the default duration of a simulation.
    """
    decay = np.maximum(modal.decay, np.log(2) / DEFAULT_STOP)
    limits_of_pairs = 2 * decay / (modal.decay**2 + modal.frequency**2)
    limits = np.concatenate([limits_of_pairs, 2 / np.maximum(-modal.real, 1e-9)])
    largest = 0.9 * float(limits.min(initial=np.inf))
    if largest >= MAX_SUBSTEP:
        return MAX_SUBSTEP
    # Round down to one significant digit.
    digit = 10.0 ** np.floor(np.log10(largest))
    return float(f"{np.floor(largest / digit) * digit:.1g}")


@dataclass(frozen=True)
class _Signal:
    """A column that the FMU fills or reads itself, and the output that shows it."""

    column: str
    unit: str
    output: str = ""


def _signals(space: StateSpace, tables: FmuTables) -> list[_Signal]:
    """Return the signals that the runtime computes or reads, for the parts that the FMU contains.

    A signal is an input of the state space that may be repeated as an `output`. `tables` has the
    FMU's optional parts, such as its own sea.
    """
    added = []
    if tables.sea is not None:
        added.append(_Signal("sea_elevation", "m", output="sea_elevation"))
    if "wind" in space.inputs:
        added.append(_Signal("wind", "m/s", output="hub_wind"))
    if tables.wind_filter is not None:
        added.append(_Signal(MEASURED_WIND, "m/s"))
    if tables.rotor is not None:
        units = {"RtAeroMxh": "N m", "GenSpeed": "rad/s", "Azimuth": "rad"}
        added += [_Signal(name, unit, output=name) for name, unit in units.items()]
    if tables.controlled:
        added += [_Signal(name, unit) for name, unit in COMMANDS.items()]
    if tables.legs is not None:
        added += [_Signal(name, "1") for name in tables.legs.inputs]
    return added


def _with_signals(space: StateSpace, signals: Sequence[_Signal]) -> StateSpace:
    """Return the state space with an input for each signal that the runtime computes or reads.

    The new inputs do not act on the states. A signal that names an `output` is passed on to it.
    """
    new_inputs = [s for s in signals if s.column not in space.inputs]
    new_outputs = [s for s in signals if s.output]
    columns = (*space.inputs, *(s.column for s in new_inputs))
    column_padding = (0, 0), (0, len(new_inputs))
    start = np.pad(space.start, (0, len(new_inputs)))
    # Each new output repeats the input of its signal.
    feedthrough = np.reshape(
        [[float(c == s.column) for c in columns] for s in new_outputs], (-1, len(columns))
    )
    return replace(
        space,
        inputs=columns,
        input_units=(*space.input_units, *(s.unit for s in new_inputs)),
        outputs=(*space.outputs, *(s.output for s in new_outputs)),
        output_units=(*space.output_units, *(s.unit for s in new_outputs)),
        b=np.pad(space.b, column_padding),
        c=np.pad(space.c, ((0, len(new_outputs)), (0, 0))),
        d=np.vstack([np.pad(space.d, column_padding), feedthrough]),
        mean=np.append(space.mean, feedthrough @ start),
        start=start,
    )


def _with_status(space: StateSpace) -> StateSpace:
    """Return the state space with an empty output, in whose place the runtime gives its status."""
    row = (0, 1), (0, 0)
    return replace(
        space,
        outputs=(*space.outputs, STATUS),
        output_units=(*space.output_units, "1"),
        c=np.pad(space.c, row),
        d=np.pad(space.d, row),
        mean=np.append(space.mean, 0.0),
    )


def _inputs(space: StateSpace, fmu_inputs: Sequence[str]) -> list[FmuVariable]:
    """Return the variables of those inputs of the state space that the importer sets."""
    channels = {name: channel for name, _, channel in map(output_name, space.outputs)}
    variables = []
    for k, column in enumerate(fmu_inputs):
        name, text = input_name(column)
        index = space.inputs.index(column)
        highest = len(COMMAND_MODES) - 1 if column == COMMAND_MODE else None
        highest = 1 if column.startswith(LINE_FAILURE) else highest
        variables.append(
            FmuVariable(
                name=name,
                kind="input",
                index=k,
                unit=si_unit(space.input_units[index]),
                description=text,
                start=float(space.start[index]),
                low=None if highest is None else 0,
                high=highest,
                channel=channels.get(name, ""),
                discrete=highest is not None,
            )
        )
    return variables


def _constants(space: StateSpace) -> list[FmuVariable]:
    """Return the constant Wave.TimeShift if the wave elevation is an input."""
    if "elevation" not in space.inputs:
        return []
    text = "delay of the response to Wave.Elevation; advance the elevation by this time"
    return [
        FmuVariable(
            name="Wave.TimeShift",
            kind="constant",
            index=0,
            unit="s",
            description=text,
            start=space.time_shift,
        )
    ]


def _outputs(
    space: StateSpace, is_direct: np.ndarray, fmu_inputs: Sequence[str], hidden: Collection[str]
) -> list[FmuVariable]:
    """Return the FMU's output variables, without those that are `hidden`.

    The mask `is_direct` (outputs, inputs) says which of the `fmu_inputs` act without delay.
    """
    input_names = {input_name(name)[0] for name in fmu_inputs}
    variables = []
    for k, output in enumerate(space.outputs):
        name, text, channel = output_name(output)
        if output in hidden or name in input_names:  # the latter only repeats an input
            continue
        variables.append(
            FmuVariable(
                name=name,
                kind="output",
                index=k,
                unit=si_unit(space.output_units[k]),
                description=text,
                feeds=_feeds(fmu_inputs, is_direct[k]),
                channel=channel,
                discrete=output == STATUS,
            )
        )
    return variables


def _states(
    space: StateSpace,
    points: Sequence[ModalForm],
    fmu_inputs: Sequence[str],
    extra: Sequence[str],
    tables: FmuTables,
) -> list[FmuVariable]:
    """Return the variables of all states, and then those of their derivatives, for Model Exchange.

    The modal states of all operating `points` come first. The `extra` states of wind, rotor and
    wake follow, and are declared to depend on all `fmu_inputs`.
    """
    modal_b = np.vstack([point.b for point in points])
    drives_mode = (modal_b != 0) @ changed_columns(space.inputs, fmu_inputs, tables)
    is_driven = np.vstack([drives_mode, np.ones((len(extra), len(fmu_inputs)), dtype=bool)])
    names = [f"x[{k + 1}]" for k in range(len(modal_b))] + [f"State.{name}" for name in extra]

    extra_units = {"RotorSpeed": "rad/s", "Azimuth": "rad"}
    extra_units |= tables.legs.states if tables.legs else {}
    unit = ["1"] * len(modal_b) + [extra_units.get(name, "m/s") for name in extra]
    rates = {"m/s": "m/s2", "rad/s": "rad/s2", "rad": "rad/s", "1": "1/s", "N": "N/s"}
    states = [
        FmuVariable(name=n, kind="state", index=k, unit=unit[k], description=f"state {k + 1}")
        for k, n in enumerate(names)
    ]
    return states + [
        FmuVariable(
            name=f"der({n})",
            kind="derivative",
            index=k,
            unit=rates[unit[k]],
            description=f"time derivative of state {k + 1}",
            feeds=_feeds(fmu_inputs, is_driven[k]),
        )
        for k, n in enumerate(names)
    ]


def _feeds(fmu_inputs: Sequence[str], acts: np.ndarray) -> tuple[str, ...]:
    """Return the FMU's names of the inputs that a mask (inputs,) selects."""
    return tuple(input_name(column)[0] for column in compress(fmu_inputs, acts))


def _parameters(
    space: StateSpace, tables: FmuTables, has_inputs: bool, case_index: int
) -> list[FmuVariable]:
    """Return all parameters of the FMU: first the real ones, then the integers.

    `tables` has the FMU's optional parts, such as its own sea and turbulence. `case_index` is the
    index of the exported load case among the operating points.
    """
    variables = []
    if tables.sea is not None:
        variables += _sea_parameters(tables.sea)
    if tables.turbulence is not None:
        variables += _wind_parameters(tables.turbulence)
    if tables.periodic is not None:
        text = "factor on the loads that repeat with the azimuth (1P, 3P, ...)"
        variables.append(_real("Rotor.PeriodicLoads", "1", start=1.0, text=text, low=0.0, high=1.0))
    if tables.drift is not None:
        text = "factor on the mean and slow drift forces of the elevation inputs"
        variables.append(_real("Wave.DriftForces", "1", start=1.0, text=text, low=0.0, high=1.0))
    variables += _initial_parameters(space)
    if has_inputs:
        text = (
            "co-simulation inputs within a step: 0 held (or along the derivatives given), 1 linear "
            "from their values at the last communication point"
        )
        variables.append(_integer("Settings.InputInterpolation", start=0, high=1, text=text))
    if tables.drag is not None or tables.line_drag is not None:
        velocities = tables.drag.equivalent_velocities(case_index) if tables.drag else np.zeros(6)
        variables.append(_linear_drag_parameter(velocities))
    if tables.mooring is not None:
        text = "forces and tensions of the moorings: 0 nonlinear, 1 as linearised in the load case"
        variables.append(_integer("Settings.LinearMooring", start=0, high=1, text=text))

    # Real and integer parameters are numbered separately.
    kinds = ([v for v in variables if v.kind == kind] for kind in ("parameter", "integer"))
    return [replace(v, index=k) for group in kinds for k, v in enumerate(group)]


def _linear_drag_parameter(velocities: np.ndarray) -> FmuVariable:
    """Return the parameter that switches from quadratic to linear drag.

    Its description lists the velocity amplitudes of the six platform DOFs at which both agree.
    """
    amplitudes = ", ".join(
        f"{velocity:.2g} {dof_unit(dof)}/s in {dof}"
        for dof, velocity in zip(PLATFORM_DOFS, velocities, strict=True)
        if velocity > 0
    )
    text = "drag of hull and lines: 0 quadratic, 1 linear, which holds in the exported load case"
    if amplitudes:
        text += f", and in still water at velocity amplitudes of {amplitudes}"
    return _integer("Settings.LinearDrag", start=0, high=1, text=text)


def _real(name: str, unit: str, start: float, text: str, low: float, high: float) -> FmuVariable:
    """Real parameter that may change during a simulation."""
    return FmuVariable(
        name=name,
        kind="parameter",
        index=0,  # `_parameters` numbers them
        unit=unit,
        description=text,
        start=start,
        low=low,
        high=high,
        tunable=True,
    )


def _integer(name: str, start: int, high: int, text: str) -> FmuVariable:
    return FmuVariable(
        name=name, kind="integer", index=0, description=text, start=start, low=0, high=high
    )


def _sea_parameters(table: SeaTable) -> list[FmuVariable]:
    """Return the parameters of the seas that the FMU generates, and their common seed.

    Their order must be that of sea.h in the C runtime. `table` has the headings at which wave
    forces are known, and in `start` the sea states that give the default values.
    """
    low, high = float(table.heading[0]), float(table.heading[-1])
    is_full_turn = high - low > ROUND
    max_spreading = NARROWEST if is_full_turn else 0.0  # spreading needs the forces of all headings
    if is_full_turn:
        low, high = -2 * np.pi, 2 * np.pi

    parameters = []
    for name, sea in table.by_name.items():
        text = {"Sea": "internal sea", "Swell": "second internal sea"}.get(name, f"sea {name}")
        height = sea.height
        period = float(np.clip(sea.period or 10.0, 1.0, 60.0))  # still water has none
        shaped = f"{text}; another value makes it a JONSWAP sea" if is_tabulated(sea) else text
        gamma = sea.gamma or (default_gamma(height, period) if height else 3.3)
        gamma = 1.0 if sea.kind == "pierson_moskowitz" else min(gamma, 7.0)
        top = 2 * np.pi * SEA_TOP
        band = f"frequency of the {text}"
        heading = float(np.clip(sea.heading, low, high))
        spreading = min(sea.equivalent_spreading or 0.0, max_spreading)
        heading_text = f"propagation direction of the {text}, counter-clockwise from downwind"
        spreading_text = f"exponent s of the cos^2s spreading of the {text}, 0: long-crested"
        # Each has a name, a unit, a start value, a description, and a lower and an upper limit.
        parameters += [
            _real(f"{name}.Hs", "m", height, f"significant wave height of the {text}", 0.0, 30.0),
            _real(f"{name}.Tp", "s", period, f"peak period of the {shaped}", 1.0, 60.0),
            _real(f"{name}.Gamma", "1", gamma, f"JONSWAP peak factor of the {shaped}", 1.0, 7.0),
            _real(f"{name}.Heading", "rad", heading, heading_text, low, high),
            _real(f"{name}.Spreading", "1", spreading, spreading_text, 0.0, max_spreading),
            _real(
                f"{name}.LowCutoff", "rad/s", min(sea.low_cutoff, top), f"lowest {band}", 0.0, top
            ),
            _real(
                f"{name}.HighCutoff",
                "rad/s",
                min(sea.high_cutoff, top),
                f"highest {band}",
                0.0,
                top,
            ),
        ]
    return [
        *parameters,
        _integer("Sea.Seed", 1, MAX_SEED, "seed of the phases of the internal seas"),
    ]


def _wind_parameters(table: TurbulenceTable) -> list[FmuVariable]:
    """Return the parameters of the wind that the FMU generates itself."""
    offset = "added to the wind speed"
    intensity = (
        "of the internal wind; 0: steady; its start value follows the load case's turbulence class,"
        " and ends when a wind input changes"
    )
    gradient = (
        "turbulence intensity that gives the variation across the rotor for a supplied wind;"
        " 0: that of its gusts"
    )
    gusts = "factor on the variation across the rotor that the gusts of a supplied wind bring"
    return [
        _real("Wind.MeanOffset", "m/s", start=0.0, text=offset, low=-30.0, high=30.0),
        _real("Wind.TurbulenceIntensity", "1", table.intensity, text=intensity, low=0.0, high=1.0),
        _real("Wind.GradientIntensity", "1", start=0.0, text=gradient, low=0.0, high=1.0),
        _real("Wind.GustGradients", "1", start=1.0, text=gusts, low=0.0, high=1.0),
        _integer("Wind.Seed", start=1, high=MAX_SEED, text="seed of the internal wind's phases"),
    ]


def _initial_parameters(space: StateSpace) -> list[FmuVariable]:
    """Return the parameters Initial.*, the deviations of the states from their mean at time 0."""
    return [
        FmuVariable(
            name=initial_name(state),
            kind="parameter",
            index=0,
            unit=si_unit(unit),
            description=f"{state.replace('_', ' ')} at the start, deviation from the mean",
            start=0.0,
            low=-_LARGEST_ANGLE if unit == "rad" else None,
            high=_LARGEST_ANGLE if unit == "rad" else None,
        )
        for state, unit in zip(space.initial_names, space.initial_units, strict=True)
    ]
