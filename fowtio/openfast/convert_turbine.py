"""Conversion of the structural, aerodynamic and control input files to OpenFAST 5.

Each public function writes the files of one module and returns the quoted path of its main file.
Tower, AeroDyn blade and aerofoil files are not rewritten: OpenFAST 5 reads their earlier formats.
"""

from __future__ import annotations

from pathlib import Path

from fowtio.formats.deck.layouts import BLADE, ELASTODYN_MAIN, SERVO
from fowtio.formats.deck.turbine.servodyn import CONTROL_PARTS, control_files, dof_mode
from fowtio.formats.openfast.edit import set_table
from fowtio.formats.openfast.input import InputFile, is_rule, read_input
from fowtio.openfast.forms import filled, form, with_rows, write_moved

_STRUCTURAL_CONTROL = """
SIMULATION CONTROL: Echo=False
DEGREES OF FREEDOM: StC_DOF_MODE StC_X_DOF=False StC_Y_DOF=False StC_Z_DOF=False
LOCATION: StC_P_X StC_P_Y StC_P_Z
INITIAL CONDITIONS: StC_X_DSP StC_Y_DSP StC_Z_DSP StC_Z_PreLd="none"
END STOPS: StC_X_PSP StC_X_NSP StC_Y_PSP StC_Y_NSP StC_Z_PSP StC_Z_NSP
MASS, STIFFNESS AND DAMPING: StC_X_M StC_Y_M StC_Z_M StC_Omni_M StC_X_K StC_Y_K StC_Z_K
    StC_X_C StC_Y_C StC_Z_C StC_X_KS StC_Y_KS StC_Z_KS StC_X_CS StC_Y_CS StC_Z_CS
TABULATED SPRING FORCES: Use_F_TBL=False NKInpSt
CONTROL: StC_CMODE StC_CChan StC_SA_MODE=1 StC_X_C_HIGH StC_X_C_LOW StC_Y_C_HIGH StC_Y_C_LOW
    StC_Z_C_HIGH StC_Z_C_LOW StC_X_C_BRAKE StC_Y_C_BRAKE StC_Z_C_BRAKE
TUNED LIQUID COLUMN DAMPER: L_X B_X area_X area_ratio_X headLossCoeff_X rho_X
    L_Y B_Y area_Y area_ratio_Y headLossCoeff_Y rho_Y
PRESCRIBED FORCES: PrescribedForcesCoord=1 PrescribedForcesFile="unused"
"""
_BEAMDYN_SOLVER = """
SIMULATION CONTROL: Echo=False QuasiStaticInit=False rhoinf quadrature=2 refine=DEFAULT
    n_fact=DEFAULT DTBeam=DEFAULT load_retries=DEFAULT NRMax=DEFAULT stop_tol=DEFAULT
    tngt_stf_fd=DEFAULT tngt_stf_comp=DEFAULT tngt_stf_pert=DEFAULT tngt_stf_difftol=DEFAULT
    RotStates=True
"""


def convert_elastodyn(path: Path, folder: Path, aerodyn: InputFile | None) -> str:
    """Convert ElastoDyn's files. Before FAST 8.12, `aerodyn` gives the number of blade nodes.

    The values are filled into a template (`form`) of OpenFAST 5, which is written to `folder`. The
    result is the quoted path of the new primary file.
    """
    source = read_input(path, ELASTODYN_MAIN)
    values = {"NBlGages": "0"}
    blades = source.integer("NumBl")
    # Earlier versions lack these two inputs.
    if not source.has("HubIner_Teeter"):
        values["HubIner_Teeter"] = source.text("HubIner") if blades == 2 else "0"
    if not source.has("BldNodes") and aerodyn is not None and aerodyn.has("BldNodes"):
        values["BldNodes"] = aerodyn.text("BldNodes")
    for k in range(1, blades + 1):
        if file := source.optional_file(f"BldFile({k})"):  # BeamDyn decks need none
            text = _without_pitch_axis(read_input(file, BLADE))
            values[f"BldFile({k})"] = write_moved(text, file, folder, f"ElastoDyn_Blade{k}.dat")
    text = filled(form("ElastoDyn.dat"), source, values)
    return write_moved(text, path, folder, "ElastoDyn.dat")


def _without_pitch_axis(blade: InputFile) -> str:
    """Return a blade file without the column that only AeroDyn 14 used."""
    table = blade.table(header="BlFract", rows=blade.integer("NBlInpSt"))
    lines = list(blade.lines)
    if table.columns[1].lower() in ("pitchaxis", "aerocent"):
        first = table.numbers_of_lines[0]
        # The names and the units stand above the first row. Line numbers count from 1.
        for number in (first - 2, first - 1, *table.numbers_of_lines):
            cells = lines[number - 1].split()
            lines[number - 1] = "  ".join([cells[0], *cells[2:]])
    return "\n".join(lines)


def convert_beamdyn(path: Path, folder: Path, blade: int) -> str:
    """Write BeamDyn's files of a blade for OpenFAST 5; return the quoted path of the main one.

    That version has no pitch actuator, and adds modal damping.
    """
    source = read_input(path)
    material = read_input(source.file("BldFile"))
    lines = list(material.lines)
    if not material.has("n_modes"):
        at = material.line("damp_type") + 4  # below the table of damping coefficients
        lines[at:at] = _sections("MODAL DAMPING: n_modes=1 zeta")
    file = write_moved("\n".join(lines), material.path, folder, f"BeamDyn_Blade{blade}.dat")

    # The main file gets a new solver section. Geometry and outputs are copied, each from the
    # separator above its first input; line numbers count from 1.
    solver = filled("\n".join(["---- BeamDyn ----", "", *_sections(_BEAMDYN_SOLVER)]), source)
    geometry = source.lines[source.line("member_total") - 2 : source.line("BldFile") - 1]
    outputs = source.lines[source.line("SumPrint") - 2 :]
    text = "\n".join([solver, *geometry, f"{file}  BldFile - blade properties", *outputs])
    return write_moved(text, path, folder, f"BeamDyn{blade}.dat")


def convert_aerodyn(source: InputFile, folder: Path) -> str:
    """Write AeroDyn 15's main file to `folder` for OpenFAST 5, and return its quoted path."""
    lines = filled(form("AeroDyn.dat"), source, _aerodyn_switches(source)).split("\n")
    # Replace the template's list of aerofoil files, which ends at the next separator.
    first = next(k for k, line in enumerate(lines) if " NumAFfiles " in line)
    last = next(k for k, line in enumerate(lines[first:], first) if is_rule(line))
    names = [f'"{path.absolute()}"' for path in source.files("AFNames", "NumAFfiles")]
    lines[first:last] = [f"{len(names)}  NumAFfiles -", f"{names[0]}  AFNames -", *names[1:]]
    text = with_rows("\n".join(lines), "NumTwrNds", source.table("NumTwrNds"))
    return write_moved(text, source.path, folder, "AeroDyn.dat")


def _aerodyn_switches(source: InputFile) -> dict[str, str]:
    """Return the values of AeroDyn's new switches for a file that still has the old ones.

    OpenFAST 4 redefined WakeMod, SkewMod and AFAeroMod; they are translated as its reader does.
    """
    values = {}
    if source.has("WakeMod"):
        polar, wake = divmod(source.integer("WakeMod"), 10)  # 10 to 12: polar BEM in version 3.5
        # WakeMod 2 (dynamic BEM) became Wake_Mod 1 with a DBEMT_Mod other than 0.
        values["Wake_Mod"] = str(1 if wake == 2 else wake)
        values["BEM_Mod"] = source.text("BEM_Mod", str(1 + polar))
        values["DBEMT_Mod"] = source.text("DBEMT_Mod", "2") if wake == 2 else "0"
    if source.has("SkewMod"):
        values["Skew_Mod"] = str(min(source.integer("SkewMod"), 2) - 1)
    if source.has("AFAeroMod"):
        unsteady = source.integer("AFAeroMod") == 2
        values["AoA34"] = source.text("AoA34", str(unsteady))
        if not unsteady:
            values["UA_Mod"] = "0"
    if not source.text("TwrShadow").isdigit():  # it was a flag, and is now a number
        values["TwrShadow"] = str(int(source.flag("TwrShadow")))
    return values


def convert_inflowwind(path: Path, folder: Path) -> str:
    """Convert InflowWind's file."""
    text = filled(form("InflowWind.dat"), read_input(path))
    return write_moved(text, path, folder, "InflowWind.dat")


def convert_servodyn(path: Path, folder: Path, elastodyn: Path) -> str:
    """Convert ServoDyn's file and its structural controls, including the earlier TMD files.

    The values are filled into a template (`form`) of OpenFAST 5, which is written to `folder`. The
    result is the quoted path of the new file.
    """
    source = read_input(path, SERVO)
    values = {}
    if not source.has("PitNeut(1)") and source.integer("PCMode") == 0:  # the initial pitch is held
        initial = read_input(elastodyn, ELASTODYN_MAIN)
        values = {f"PitNeut({k})": initial.text(f"BlPitch({k})") for k in (1, 2, 3)}

    # Each structural control is listed under the part that carries it, such as N for the nacelle.
    for letter, part in CONTROL_PARTS.items():
        files = [file for file, carrier in control_files(source) if carrier == part]
        names = [
            write_moved(_structural_control(read_input(file)), file, folder, f"StC_{part}{k}.dat")
            for k, file in enumerate(files, 1)
        ]
        if names:
            values |= {f"Num{letter}StC": str(len(names)), f"{letter}StCfiles": " ".join(names)}

    text = filled(form("ServoDyn.dat"), source, values)
    if source.integer("DLL_NumTrq", 0):
        rows = source.table("DLL_NumTrq").rows
        text = set_table(text, "DLL_NumTrq", [" ".join(row) for row in rows])
    return write_moved(text, path, folder, "ServoDyn.dat")


def _structural_control(source: InputFile) -> str:
    """Return the text of a structural-control or TMD file in the format of OpenFAST 5."""
    rows = source.table("NKInpSt").rows if source.integer("NKInpSt", 0) else []
    lines = ["---- Structural control ----", "", *_sections(_STRUCTURAL_CONTROL), "----"]
    table_start = 1 + next(k for k, line in enumerate(lines) if " NKInpSt " in line)
    heading = ["---- SPRING TABLE ----", "X F_X Y F_Y Z F_Z", "(m) (N) (m) (N) (m) (N)"]
    # The spring table of a TMD file has no z columns; it gets Z = X and F_Z = 0.
    lines[table_start:table_start] = heading + [" ".join([*row, row[0], "0"][:6]) for row in rows]
    values = {"StC_DOF_MODE": str(dof_mode(source)), "NKInpSt": str(len(rows))}
    return filled("\n".join(lines), source, values)


def _sections(outline: str) -> list[str]:
    """Return the lines of an input-file template from rows such as "TITLE: name name=value".

    An input without a value is 0.
    """
    lines = []
    for row in outline.strip().split("\n"):
        title, _, names = row.rpartition(":")
        lines += [f"---- {title} ----"] if title else []
        for name, _, value in (word.partition("=") for word in names.split()):
            lines.append(f"{value or '0':>14}   {name:<22} - see the OpenFAST manual")
    return lines
