"""Changes that make the input of a time-domain run fit for linearisation."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

import numpy as np

from fowtio.atomic import copy_path, path_inside, write_file
from fowtio.errors import ModelError
from fowtio.formats.deck.deck import Deck
from fowtio.formats.deck.hydrodyn import additional_arrays
from fowtio.formats.deck.layouts import PRIMARY
from fowtio.formats.deck.turbine.elastodyn import PLATFORM_FLAGS
from fowtio.formats.mooring.map import write_map
from fowtio.formats.openfast.edit import (
    map_rows,
    moved,
    set_channels,
    set_matrix,
    set_table,
    set_values,
)
from fowtio.formats.openfast.input import InputFile, input_of_lines, read_input
from fowtio.formats.text import number, read_text
from fowtio.openfast.forms import FORMS, form
from fowtio.openfast.input_files import MAIN, STRUCTURAL_CHANNELS
from fowtio_model.conventions import weight_stiffness
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.dynamics.rigid_body import RigidBody, joined
from fowtio_model.hydro.strip.members import ballast_slices
from fowtio_model.mooring.network import loaded_fairleads
from fowtio_model.mooring.system import mooring_state
from fowtio_model.turbine.linearisation.finite_steps import MAP_STEP

ED, AERO, INFLOW, SERVO, HYDRO, SEA = (
    f"{module}.dat" for module in ("ED", "Aero", "Inflow", "Servo", "Hydro", "SeaSt")
)
Values = Mapping[str, object]
NEGLIGIBLE = 1e-6  # for inputs that OpenFAST requires to be positive
NEVER = 1e6  # s
_ZERO_COEFFICIENTS = FORMS.parent / "linearisation" / "turbine"
_DRAG_COLUMN = re.compile(r"(Simpl|Dpth|Member)?(Ax)?Cd[AB]?(MG)?[12]?", re.IGNORECASE)
_ELEMENTS_PER_HUB_HEIGHT = 30  # of strip-theory members; the cost grows as the cube of the nodes
_REQUIRED: dict[str, Values] = {
    MAIN: {"OutFmt": '"ES17.9E3"', "LinOutputs": 1, "LinOutJac": False, "LinOutMod": False},
    ED: {"NTwGages": 0, "NBlGages": 0},  # their nodes may not exist with --set BldNodes
    AERO: {"UA_Mod": 0, "DBEMT_Mod": 0, "NacelleDrag": False, "CompAA": False},
    INFLOW: {"VFlowAng": 0, "SensorType": 0},
    SEA: {"WvDiffQTF": False, "WvSumQTF": False, "CurrMod": 0, "WaveStMod": 0},
    HYDRO: dict.fromkeys(("MnDrift", "NewmanApp", "DiffQTF", "SumQTF", "ExctnDisp", "PtfmYMod"), 0),
    SERVO: {
        **dict.fromkeys(("PCMode", "YCMode", "HSSBrMode", "VS_Rgn2K"), 0),
        **{"VSContrl": 1, "VS_RtGnSp": NEGLIGIBLE, "VS_SlPc": 10},  # a constant torque
        **{"GenModel": 1, "GenTiStr": True, "GenTiStp": True},
        **dict.fromkeys(("TimGenOf", "TYawManS", *(f"TPitManS({k})" for k in (1, 2, 3))), NEVER),
    },
}


@dataclass(frozen=True)
class RunInput:
    """The input files of one run, which are changed in memory until they are saved.

    Attributes
    ----------
    texts : dict
        By file name, for the modules in use.
    overrides : mapping
        The user's values, which take precedence over all others.
    """

    folder: Path
    texts: dict[str, str]
    overrides: Mapping[str, str]

    def __getitem__(self, file: str) -> InputFile:
        return input_of_lines(self.folder / file, self._text(file).split("\n"))

    def _text(self, file: str) -> str:
        return _with_values(self.texts[file], self.overrides, file)

    def set(self, file: str, values: Values) -> None:
        """Change the values that a file has, if its module is in use."""
        if file in self.texts:
            self.texts[file] = _with_values(self.texts[file], values, file)

    def save(self) -> Path:
        """Write all files and return the main one."""
        for file in self.texts:
            write_file(path_inside(self.folder, file), self._text(file))
        return self.folder / MAIN


def _with_values(text: str, values: Values, file: str) -> str:
    source = input_of_lines(Path(file), text.split("\n"))
    cells = {k: f"{v:.10g}" if isinstance(v, float) else str(v) for k, v in values.items()}
    return set_values(text, {name: cell for name, cell in cells.items() if source.has(name)})


def linearisable(folder: Path, deck: Deck, overrides: Mapping[str, str]) -> RunInput:
    """Return the input files in a run `folder`, changed so that OpenFAST can linearise them.

    `write_input` has written them. Models that cannot be linearised are switched off, and the
    channels that the trim needs are added. `overrides` are the user's input values, by name.
    """
    main = read_input(folder / MAIN, PRIMARY)
    texts = {MAIN: read_text(main.path), ED: read_text(folder / ED)}
    for file in (AERO, INFLOW, SERVO, HYDRO, SEA):
        module = Path(file).stem
        if main.integer(f"Comp{module}"):
            path = main.file(f"{module}File")
            texts[file] = "\n".join([*read_input(path).lines, ""])
            # A module's file from elsewhere is placed in `folder`, with the paths in it adjusted.
            if path.resolve() != (folder / file).resolve():
                texts[file] = moved(texts[file], path.parent, folder)
                texts[MAIN] = set_values(texts[MAIN], {f"{module}File": f'"{file}"'})

    # `run` keeps this very dictionary, so that later changes of `texts` apply to it too.
    run = RunInput(folder, texts, overrides)
    for file, values in _REQUIRED.items():
        run.set(file, values)
    if AERO in texts:
        # BEM (1) replaces the free vortex wake (3).
        run.set(AERO, {"Wake_Mod": min(run[AERO].integer("Wake_Mod"), 1)})

    blades = range(1, deck.elastodyn.structure.rotor.blades + 1)
    kinds = ("BldPitch", "OoPDefl", "IPDefl", "RootMxb", "RootMyb")
    channels = [*STRUCTURAL_CHANNELS, "RotThrust", "RotTorq"]
    channels += [f"{kind}{b}" for kind in kinds for b in blades]
    texts[ED] = set_channels(texts[ED], list(dict.fromkeys(channels)))
    return run


def set_moorings(run: RunInput, deck: Deck) -> None:
    """Use MAP++, which adds no states, unless the user chooses another module.

    Raises
    ------
    ModelError
        The finite differences of MAP++ would slacken the lines, as on a tension-leg platform.
    """
    run.set(MAIN, {"CompMooring": int(deck.mooring is not None)})
    if deck.mooring is None or run[MAIN].integer("CompMooring") != 1:  # 1 is MAP++
        return
    state = mooring_state(deck.mooring, np.zeros(6))
    step = MAP_STEP * deck.depth
    heave = 2
    # The lines go slack if one step changes their vertical force by more than that force.
    if state.stiffness[heave, heave] * step > abs(state.force[heave]):
        raise ModelError(
            f"{deck.mooring_path}: MAP++ linearises by moving the fairleads {step:.2f} m, which "
            "would slacken these lines. Use --system turbine, or --set CompMooring=3 if the deck "
            "has a MoorDyn file."
        )
    if read_input(deck.path, PRIMARY).integer("CompMooring") != 1:
        path = write_map(deck.mooring, path_inside(run.folder, "MAP.dat"))
        run.set(MAIN, {"MooringFile": f'"{path.name}"'})


def set_platform(run: RunInput, deck: Deck) -> None:
    """Give the platform HydroDyn's ballast, and the loads on coupled points that MAP++ would omit.

    Their masses join ElastoDyn's platform, and their buoyancy joins AddF0 and AddCLin.

    Raises
    ------
    ModelError
        These points have a volume, but HydroDyn has no potential-flow body to carry its buoyancy.
    """
    bodies = [*ballast_slices(deck.hydrodyn.fillings, deck.density)] if deck.hydrodyn else []
    if (lines := deck.mooring) is not None and run[MAIN].integer("CompMooring") == 1:
        points = loaded_fairleads(lines)
        bodies += (
            RigidBody(mass=lines.point_mass[k], centre=lines.position[k], inertia=np.zeros((3, 3)))
            for k in points
            if lines.point_mass[k]
        )
        if volume := lines.point_volume[points].sum():
            centre = lines.point_volume[points] @ lines.position[points] / volume
            _add_buoyancy(run, deck, volume, centre)
    if bodies:
        run.set(ED, _platform_values(joined([deck.elastodyn.own_structure.platform, *bodies])))


def _add_buoyancy(run: RunInput, deck: Deck, volume: float, centre: np.ndarray) -> None:
    """Add a submerged volume [m³] at a centre (3,) [m] to the loads on HydroDyn's first body."""
    if deck.hydrodyn is None or not deck.hydrodyn.bodies:
        raise ModelError(
            f"{deck.mooring_path}: MAP++ omits the buoyancy of coupled points, and HydroDyn has no "
            "potential-flow body that could carry it. Use --system turbine or --set CompMooring=3."
        )
    lever = centre - deck.hydrodyn.bodies[0].position
    displaced_mass = deck.density * volume
    lift = [0.0, 0.0, displaced_mass * deck.gravity]
    arrays = additional_arrays(run[HYDRO], deck.hydrodyn.files)
    preload, stiffness = np.array(arrays["AddF0"]), np.array(arrays["AddCLin"])
    preload[:6, 0] += np.append(lift, np.cross(lever, lift))
    stiffness[:6, :6] -= weight_stiffness(displaced_mass, lever, deck.gravity)
    text = set_matrix(run.texts[HYDRO], "AddF0", preload, digits=8)
    run.texts[HYDRO] = set_matrix(text, "AddCLin", stiffness, digits=8)


def set_hydrodynamics(run: RunInput, deck: Deck) -> None:
    """Change HydroDyn's input of a run so that it can be linearised.

    Convolution, quadratic drag and ballast are removed, and the members get longer elements to save
    time.
    """
    if deck.hydrodyn is None:
        return
    source = run[HYDRO]
    # Mode 1 is convolution or a precomputed excitation; the state-space models (2) may stay.
    run.set(HYDRO, {name: 0 for name in ("RdtnMod", "ExctnMod") if source.integer(name) == 1})
    element_size = deck.elastodyn.structure.hub_height / _ELEMENTS_PER_HUB_HEIGHT
    overrides = {name.lower(): value for name, value in run.overrides.items()}

    def changed(row: dict[str, str]) -> dict[str, str]:
        """Return the new cells, by column name, of a row in any table of HydroDyn's file."""
        new = {name: "0" for name in row if _DRAG_COLUMN.fullmatch(name)}
        if "MDivSize" in row:
            length = max(number(row["MDivSize"]), element_size)
            new["MDivSize"] = overrides.get("mdivsize", f"{length:.3g}")
        # The hydrostatic model 1 of a member gives 10 to 20 % too much heave stiffness when heeled.
        if row.get("MHstLMod") == "1":
            new["MHstLMod"] = "2"
        return new

    text = map_rows(run.texts[HYDRO], changed)
    if np.any(deck.hydrodyn.quadratic_damping):
        bodies = source.integer("NBody")
        rows = 6 * bodies if source.integer("NBodyMod") == 1 else 6
        text = set_matrix(text, "AddBQuad", np.zeros((rows, 6 * bodies)))
    if deck.hydrodyn.fillings:  # HydroDyn linearises filled members wrongly
        text = set_table(text, "NFillGroups", [])

    # Potential-flow members without marine growth add only drag, so they can be removed.
    members = source.table("NMembers")
    potential_flags = members.column("PropPot") if members.rows else []
    only_drag = (
        potential_flags
        and all("t" in f.lower() for f in potential_flags)  # such as T or True
        and not source.integer("NMGDepths")
    )
    run.texts[HYDRO] = _without_members(text) if only_drag else text


def _without_members(hydrodyn: str) -> str:
    for count in ("NJoints", "NCoefMembersCyl", "NCoefMembersRec", "NMembers", "NMOutputs"):
        hydrodyn = set_table(hydrodyn, count, [])
    return set_values(hydrodyn, {"NJOutputs": "0"})


def _platform_values(body: RigidBody) -> Values:
    entries = {"R": (0, 0), "P": (1, 1), "Y": (2, 2), "XY": (0, 1), "YZ": (1, 2), "XZ": (0, 2)}
    return {
        "PtfmMass": float(body.mass),
        **{f"PtfmCM{axis}t": round(x, 6) for axis, x in zip("xyz", body.centre, strict=True)},
        **{f"Ptfm{name}Iner": round(body.inertia[at], 6) for name, at in entries.items()},
    }


def set_clamped(run: RunInput) -> None:
    """Fix the tower base."""
    _remove_floater(run)
    run.set(ED, dict.fromkeys(PLATFORM_FLAGS, False))


def set_springs(run: RunInput, support: ConstantMatrices) -> None:
    """Replace the floater by a body at the origin on springs and dampers.

    HydroDyn applies them only to a potential-flow body, so it gets one with zero coefficients.
    """
    _remove_floater(run)
    body = RigidBody(mass=support.mass[0, 0], centre=np.zeros(3), inertia=support.mass[3:, 3:])
    run.set(ED, _platform_values(body))
    run.set(ED, dict.fromkeys(PLATFORM_FLAGS, True))
    text = _without_members(form("HydroDyn.dat"))
    text = set_matrix(text, "AddCLin", support.stiffness)
    run.texts[HYDRO] = set_matrix(text, "AddBLin", support.damping)
    run.texts[SEA] = form("SeaState.dat")
    run.set(HYDRO, {"PotFile": '"zero"', "PtfmVol0": 0, "RdtnMod": 0, "ExctnMod": 0})
    run.set(SEA, {"WaveMod": 0, "WaveTMax": 10, "Z_Depth": '"DEFAULT"'})
    files = {"HydroFile": f'"{HYDRO}"', "SeaStFile": f'"{SEA}"'}
    run.set(MAIN, {"CompHydro": 1, "CompSeaSt": 1, **files})
    for file in _ZERO_COEFFICIENTS.glob("zero.*"):
        copy_path(file, path_inside(run.folder, file.name))


def _remove_floater(run: RunInput) -> None:
    run.set(MAIN, dict.fromkeys(("CompHydro", "CompSeaSt", "CompMooring", "CompSub"), 0))
    run.set(SERVO, {"NumSStC": 0})
    for file in (HYDRO, SEA):
        run.texts.pop(file, None)
