"""Seeded round trips: from a bundled deck, through OpenFAST and a folder of files, to a study."""

import re
import shutil
import subprocess
from dataclasses import dataclass, replace

import numpy as np

import fowtio
from fowtio.analysis.load_case_points import steady_case
from fowtio.formats.mooring.map import write_map
from fowtio.formats.mooring.moordyn import write_moordyn
from fowtio.formats.openfast.edit import map_rows, set_channels
from fowtio.formats.openfast.input import read_input
from fowtio.results.report.agreement import study_agreement
from fowtio.study.from_files import is_complete, write_files_study
from fowtio_model.conventions import PLATFORM_DOFS
from tests.support import ROOT
from tests.support.folders import change, flat_copy

SEEDS = range(84)
FLOATERS = ("spar_5mw", "semi_5mw", "barge_5mw", "semi_10mw", "semi_15mw", "semi_22mw", "tlp_5mw")
PERIOD_RTOL, STD_RTOL = 0.02, 0.05  # the project's requirements
RIGHT, RIGHT_WITH_EDITS = "right without an edit", "right with the values that init asks for"
SAYS_SO, SILENTLY_WRONG = "differs, and says so", "silently wrong"

_BASE_LOADS = [f"TwrBs{kind}{axis}t" for kind in "FM" for axis in "xyz"]
OUTPUTS = {
    "motions": [],
    "fore-aft": ["TwrBsFxt", "TwrBsMyt", "NcIMUTAxs"],
    "all": [*_BASE_LOADS, "RotThrust", "RotTorq", "BldPitch1"],
}
DIGITS = {4: "ES10.3E2", 6: "ES13.5E2", 10: "ES17.9E3"}
STARTS = {  # the largest initial displacements [m, deg]
    "rest": {},
    "heave": {"PtfmHeave": 2.0},
    "pitch": {"PtfmPitch": 5.0},
    "anywhere": {
        **{"PtfmSurge": 10.0, "PtfmSway": 5.0, "PtfmHeave": 1.0, "TTDspFA": 0.3},
        **{"PtfmRoll": 2.0, "PtfmPitch": 3.0, "PtfmYaw": 2.0},
    },
}
LOCKS = {"none": (), "yaw": ("Y",), "planar": ("Sw", "R", "Y"), "heave": ("Hv",)}
MODES = {
    "fore-aft": ("TwFADOF1",),
    "tower": ("TwFADOF1", "TwSSDOF1"),
    "all": ("TwFADOF1", "TwSSDOF1", "TwFADOF2", "TwSSDOF2", "FlapDOF1", "FlapDOF2", "EdgeDOF"),
}
MOORINGS = ("MAP", "MAP with depths", "MoorDyn", "MoorDyn with WtrDpth")
_FLAGS = dict(zip(("Sg", "Sw", "Hv", "R", "P", "Y"), PLATFORM_DOFS, strict=True))
_OF_GENERIC_ROTOR = ("PtfmYaw", "TwrBsMzt", "TwrBsFyt", "TwrBsMxt")
_AZIMUTHS = 4
_CHANNELS = re.compile(r"Ptfm(Surge|Sway|Heave|Roll|Pitch|Yaw)$|TwrBs[FM]|T\[")


@dataclass(frozen=True)
class Recipe:
    """How a deck is linearised, and which of its files the folder gets."""

    floater: str
    outputs: str = "all"
    has_tensions: bool = True
    inputs: int = 2
    digits: int = 10
    start: tuple[tuple[str, float], ...] = ()
    locks: str = "none"
    modes: str = "tower"
    mooring: str = "MAP"
    linearised_lines: str = "MAP"
    wind_speed: float = 0.0
    files: tuple[str, ...] = ("ElastoDyn",)
    asymmetry: float = 0.0
    length_scale: float = 1.0
    further_files: tuple[str, ...] = ()

    @property
    def gives_added_mass(self):
        return self.inputs == 2 and self.locks == "none" and not self.wind_speed

    @property
    def is_complete(self):
        """Whether the folder has what docs/how-to/single_files.md asks for."""
        gives_mass = self.inputs == 2 and self.locks == "none" and self.outputs == "all"
        has_turbine = "ElastoDyn" in self.files or gives_mass
        if self.wind_speed:
            has_turbine = {"ElastoDyn", "AeroDyn"} <= set(self.files)
        has_depth = self.has_tensions or self.mooring != "MAP" or "primary" in self.files
        has_volume = self.locks != "heave" or "HydroDyn" in self.files
        return has_turbine and has_depth and has_volume


def recipe_of(seed):
    random = np.random.default_rng(seed)

    def one_of(options, weights=None):
        weights = weights and np.divide(weights, sum(weights))
        return list(options)[random.choice(len(options), p=weights)]

    floater = FLOATERS[seed % len(FLOATERS)]
    limits = STARTS[one_of(STARTS)]
    start = {name: round(limit * random.uniform(-1, 1), 2) for name, limit in limits.items()}
    locks = one_of(LOCKS, [6, 1, 2, 1])
    for flag in LOCKS[locks]:  # a locked motion stands at a small static offset, or at zero
        start[f"Ptfm{_FLAGS[flag].title()}"] = one_of([0.0, 0.0, -0.4])
    mooring = one_of(MOORINGS)
    lines = one_of(["MAP", "MoorDyn"]) if mooring.startswith("MoorDyn") else "MAP"
    if floater == "tlp_5mw":  # MAP++ can linearise its tendons only when they are stretched
        start = {"PtfmSurge": 12.0, "PtfmHeave": -0.45} if lines == "MAP" else {}
    chances = {"ElastoDyn": 0.65, "HydroDyn": 0.35, "primary": 0.15, "AeroDyn": 0.6}
    recipe = Recipe(
        floater=floater,
        outputs=one_of(OUTPUTS),
        has_tensions=one_of([True, False], [3, 1]),
        inputs=one_of([0, 1, 2], [1, 1, 3]),
        digits=one_of(DIGITS),
        start=tuple(start.items()),
        locks=locks,
        modes=one_of(MODES),
        mooring=mooring,
        linearised_lines=lines,
        wind_speed=one_of([0.0, 8.0, 16.0], [6, 1, 1]),
        files=tuple(name for name, chance in chances.items() if random.random() < chance),
    )
    # Only HydroDyn's file or the linearised added mass tells the tables and their length scale.
    knows_tables = recipe.gives_added_mass or "HydroDyn" in recipe.files
    possible = {
        "another hull": knows_tables,
        "other lines": recipe.is_complete and lines == "MAP" and mooring.startswith("MAP"),
        "in wind": not recipe.wind_speed and floater in FLOATERS[:3] and lines == "MAP",
    }
    return replace(
        recipe,
        asymmetry=one_of([0.0, 0.01, 0.03]),
        length_scale=one_of([1.0, 12.5]) if knows_tables else 1.0,
        further_files=tuple(name for name, can in possible.items() if random.random() < 0.3 * can),
    )


def write_deck(recipe, folder):
    """Write the deck of a recipe, which holds rotor speed and pitch; return its primary file."""
    source = ROOT / "validation/scorecard" / recipe.floater / "main.fst"
    primary = flat_copy(source, folder)
    main, lines = read_input(primary), fowtio.read_deck(source).mooring

    main.file("MooringFile").unlink()
    _write_moorings(recipe, lines, folder)
    in_wind = int(recipe.wind_speed > 0)
    change(primary, CompServo=0, CompAero=2 * in_wind, CompInflow=in_wind)
    change(primary, **_mooring_module(recipe.mooring))

    flags = dict.fromkeys((*MODES["all"], "DrTrDOF", "GenDOF", "YawDOF"), False)
    flags |= dict.fromkeys(MODES[recipe.modes], True)
    flags |= {f"Ptfm{flag}DOF": flag not in LOCKS[recipe.locks] for flag in _FLAGS}
    start = {f"Ptfm{dof.title()}": 0.0 for dof in PLATFORM_DOFS}
    start |= _steady_state(source, recipe.wind_speed) | dict(recipe.start)
    elastodyn = change(main.file("EDFile"), NBlGages=0, **flags, **start)
    channels = [f"Ptfm{dof.title()}" for dof in PLATFORM_DOFS] + OUTPUTS[recipe.outputs]
    elastodyn.write_text(set_channels(elastodyn.read_text("utf-8"), channels), "utf-8")

    change(main.file("InflowFile"), WindType=1, HWindSpeed=recipe.wind_speed, PLExp=0)
    change(main.file("AeroFile"), UA_Mod=0, DBEMT_Mod=0)
    # Long members keep the linearisation short.
    hydrodyn = main.file("HydroFile")
    text = hydrodyn.read_text("utf-8")
    hydrodyn.write_text(map_rows(text, lambda row: {"MDivSize": "30"} if "MDivSize" in row else {}))
    change(hydrodyn, MnDrift=0, NewmanApp=0, DiffQTF=0, SumQTF=0, WAMITULEN=recipe.length_scale)
    as_of_panel_code(_tables(primary), recipe.asymmetry, recipe.length_scale)
    return primary


def _tables(deck):
    return deck.with_name(read_input(read_input(deck).file("HydroFile")).text("PotFile"))


def as_of_panel_code(stem, asymmetry, length_scale):
    """Rewrite WAMIT's tables with unequal couplings and noise, and for another length scale."""
    # The columns of the modes and of the values, and the power of the length for translations
    layouts = {".1": ([1, 2], [3, 4], 3), ".3": ([2], [3, 5, 6], 2), ".hst": ([0, 1], [2], 2)}
    for suffix, (modes, values, power) in layouts.items():
        path = stem.with_name(stem.name + suffix)
        rows = [list(map(float, line.split())) for line in path.read_text().splitlines()]
        for row in filter(None, rows):
            mode = [int(row[k]) for k in modes]
            factor = length_scale ** -(power + sum(i > 3 for i in mode))
            factor *= 1 + asymmetry * np.sign(mode[0] - mode[-1]) / 2
            row[:] = [v * factor if k in values else v for k, v in enumerate(row)]
            if suffix == ".hst" and mode == [5, 3]:  # unequal panels fore and aft, of 1 m³
                row[2] += asymmetry / length_scale**3
        path.write_text("".join(" ".join(f"{v:.8g}" for v in row) + "\n" for row in rows))


def _write_moorings(recipe, lines, folder):
    """Write the lines for MAP++ and for MoorDyn, with or without depths and tension outputs."""
    of_map = write_map(replace(lines, dynamics=None), folder / "MAP.dat").read_text()
    of_moordyn = write_moordyn(lines, folder / "MoorDyn.dat").read_text()
    if recipe.mooring == "MAP with depths":
        of_map = of_map.replace(" depth ", f" {-lines.depth} ")
    if recipe.mooring != "MoorDyn with WtrDpth":
        of_moordyn = re.sub(r".*WtrDpth.*\n", "", of_moordyn)
    for name, text in (("MAP.dat", of_map), ("MoorDyn.dat", of_moordyn)):
        without_tensions = re.sub(r"tension_\w+|FairTen.*\n", "", text)
        (folder / name).write_text(text if recipe.has_tensions else without_tensions)


def _mooring_module(kind):
    name = kind.split()[0]
    return {"CompMooring": 1 if name == "MAP" else 3, "MooringFile": f'"{name}.dat"'}


def _steady_state(deck, wind_speed):
    """Return ElastoDyn's initial values at a deck's operating point, or upright in calm air."""
    if not wind_speed:
        return {"RotSpeed": 0.0} | {f"BlPitch({blade})": 0.0 for blade in (1, 2, 3)}
    means = fowtio.analyse(fowtio.build(deck), [steady_case(wind_speed)])[0].statistics
    values = {name: means[name].mean for name in ("PtfmSurge", "PtfmHeave", "TTDspFA")}
    values |= {name: np.degrees(means[name].mean) for name in ("PtfmRoll", "PtfmPitch")}
    values |= {f"BlPitch({blade})": np.degrees(means["BldPitch1"].mean) for blade in (1, 2, 3)}
    values["RotSpeed"] = means["RotSpeed"].mean * 30 / np.pi
    return {name: round(value, 3) for name, value in values.items()}


def linearise(recipe, deck, folder):
    """Linearise a copy of a deck from its initial state, and return its primary file."""
    primary = shutil.copytree(deck.parent, folder) / deck.name
    main = read_input(primary)
    times = [0.0]
    if speed := read_input(main.file("EDFile")).number("RotSpeed"):
        times = np.arange(_AZIMUTHS) * 60 / speed / _AZIMUTHS
    step = times[1] / 100 if speed else 0.0125
    linearisation = {
        "Linearize": True,
        "NLinTimes": len(times),
        "LinTimes": ", ".join(f"{max(time - step / 2, 0):.6f}" for time in times),
        "LinInputs": min(recipe.inputs, 1) if speed else recipe.inputs,  # all would take minutes
        "OutFmt": f'"{DIGITS[recipe.digits]}"',
    }
    change(primary, TMax=times[-1] + 2 * step, DT=step, DT_Out='"DEFAULT"', **linearisation)
    change(primary, **_mooring_module(recipe.linearised_lines))
    change(main.file("HydroFile"), RdtnMod=0, ExctnMod=0)
    change(main.file("SeaStFile"), WaveMod=0, WaveTMax=20, WaveStMod=0)
    done = subprocess.run(["openfast", primary.name], cwd=folder, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout[-800:]
    return primary


def write_folder(recipe, deck, linearised, folder):
    """Copy the .lin files and some files of the deck into a folder."""
    main = read_input(deck)
    flat_copy(main.file("MooringFile"), folder)
    flat_copy(_tables(deck), folder)
    for file in linearised.parent.glob("*.lin"):
        shutil.copy(file, folder)
    if "ElastoDyn" in recipe.files:
        flat_copy(main.file("EDFile"), folder)
    if "HydroDyn" in recipe.files:
        flat_copy(main.file("HydroFile"), folder)
    if "AeroDyn" in recipe.files and recipe.wind_speed:
        flat_copy(main.file("AeroFile"), folder)
    if "primary" in recipe.files:
        shutil.copy(deck, folder)
    return folder


@dataclass(frozen=True)
class Trip:
    """The outcome of a round trip, with the relative errors that exceed their tolerance."""

    outcome: str
    is_confirmed: bool  # by the comparison of `init`
    excessive: dict[str, float]


def round_trip(recipe, work):
    deck = write_deck(recipe, work / "deck")
    folder = write_folder(recipe, deck, linearise(recipe, deck, work / "lin"), work / "files")
    _add_further_files(recipe, deck, folder, work)
    return judged(recipe, deck, folder, work)


def _add_further_files(recipe, deck, folder, work):
    """Add files that the study does not need, under names that come first."""
    other = "barge_5mw" if recipe.floater == "semi_5mw" else "semi_5mw"
    other = ROOT / "validation/scorecard" / other / "main.fst"
    if "another hull" in recipe.further_files:
        stem = fowtio.read_deck(other).hydrodyn.coefficients
        for suffix in (".1", ".3", ".hst"):
            shutil.copyfile(f"{stem}{suffix}", folder / f"A_hull{suffix}")
    if "other lines" in recipe.further_files:
        lines = fowtio.read_deck(deck).mooring
        heavier = replace(lines, dynamics=None, mass_per_length=1.3 * lines.mass_per_length)
        heavier = replace(heavier, length=0.98 * lines.length)
        write_map(heavier, folder / "A_lines.dat")
    if "in wind" in recipe.further_files:
        in_wind = replace(recipe, wind_speed=8.0, start=())
        primary = linearise(in_wind, write_deck(in_wind, work / "deck_8"), work / "lin_8")
        (folder / "A_8").mkdir()
        for file in primary.parent.glob("*.lin"):
            shutil.copy(file, folder / "A_8")


def judged(recipe, deck, folder, work):
    """Write the study of a folder, add what it asks for, and compare it with the deck."""
    expected = fowtio.build(deck)
    path, notes = write_files_study(folder, work / "study")
    needs_edits = not is_complete(path)
    if re.search(r"UNKNOWN +EDFile", path.read_text("utf-8")):
        flat_copy(read_input(deck).file("EDFile"), folder)
        path, notes = write_files_study(folder, work / "study_with_elastodyn")
    _fill_in(path, expected)

    agreement = study_agreement(path)
    if any(alert.severity == "error" for alert in agreement.alerts):
        return Trip(SAYS_SO, False, {})
    excessive = _excessive_errors(recipe, fowtio.build(path), expected)
    if not excessive:
        return Trip(RIGHT_WITH_EDITS if needs_edits else RIGHT, agreement.holds, {})
    # A difference may be named by the comparison, or be within what a warning or a note allows.
    allowed = {name: alert.effect for alert in agreement.alerts for name in alert.channels}
    if any("rotor is generic" in str(note) for note in notes):
        allowed |= dict.fromkeys(excessive, 0.1) | dict.fromkeys(_OF_GENERIC_ROTOR, 0.3)
    is_stated = all(abs(error) <= allowed.get(name, 0) for name, error in excessive.items())
    kinds = {alert.kind for alert in (*notes, *agreement.alerts) if not isinstance(alert, str)}
    says_so = is_stated or not agreement.holds or bool(kinds & {"moving", "unknown_matrices"})
    return Trip(SAYS_SO if says_so else SILENTLY_WRONG, agreement.holds, excessive)


def _fill_in(study, deck):
    values = {
        "WtrDpth": deck.depth,
        "HydroVolume": deck.hydro.volume,
        "PtfmMass": deck.platform.mass,
        "PtfmCM": deck.platform.centre,
        "PtfmIner": np.diag(deck.platform.inertia),
    }

    def filled(match):
        return '"' + " ".join(map(str, np.atleast_1d(values[match[1]]))) + f'" {match[1]}'

    study.write_text(re.sub(r"UNKNOWN +(\w+)", filled, study.read_text("utf-8")), "utf-8")


def _excessive_errors(recipe, model, deck):
    """Return the relative errors of periods and σ in oblique waves that exceed their tolerance."""
    if not model.source.modules.has_drag:  # the user adds the drag, as `init` asks
        model = replace(model, drag=deck.drag, quadratic_damping=deck.quadratic_damping)
    sea = fowtio.SeaState(significant_height=4.0, peak_period=10.0, heading=np.radians(30))
    case = fowtio.LoadCase(name="oblique", wind_speed=recipe.wind_speed, turbulence=None, sea=sea)
    # In this sea the barge heels so far that chance decides whether its nonlinear records converge.
    linear = fowtio.Settings(nonlinear_records=False)
    found, expected = (fowtio.analyse(m, [case], linear) for m in (model, deck))

    modes, right_modes = found.points[0].modes, expected.points[0].modes
    errors = {}
    for name, frequency in zip(right_modes.names, right_modes.frequency, strict=True):
        of_periods = frequency / modes.frequency - 1
        if name in PLATFORM_DOFS:
            errors[name] = of_periods[modes.names.index(name)]
        elif name in ("tower_fa1", "tower_ss1"):  # which can share their name with a blade mode
            errors[name] = min(of_periods, key=abs)
    excessive = {name: error for name, error in errors.items() if abs(error) > PERIOD_RTOL}

    for name in filter(_CHANNELS.match, expected[0].statistics.names):
        std, right_std = found[0].statistics[name].std, expected[0].statistics[name].std
        # The channels of locked motions are zero but for rounding.
        if right_std > 1e-6 and abs(std / right_std - 1) > STD_RTOL:
            excessive[name] = std / right_std - 1
    return excessive
