"""Small decks in the layouts of all versions, built from the embedded one, and the files it does
not have.
"""

from pathlib import Path

from tests.support import openfast_samples as samples

_CONTROL = """\
------- SERVODYN INPUT FILE ----------------------------------------------------
made by the tests
---------------------- PITCH CONTROL -------------------------------------------
{mode}   PCMode       - pitch control
---------------------- GENERATOR AND TORQUE CONTROL ----------------------------
0   VSContrl     - torque control
---------------------- STRUCTURAL CONTROL --------------------------------------
{blade}
{nacelle}
{tower}
{platform}
---------------------- CABLE CONTROL -------------------------------------------
0   CCmode       - cables
"""
_DAMPER = """\
------- STRUCTURAL CONTROL (StC) INPUT FILE ------------------------------------
made by the tests
---------------------- StC DEGREES OF FREEDOM ----------------------------------
{mode}  StC_DOF_MODE - mode
{x}     StC_X_DOF    - free along x
{y}     StC_Y_DOF    - free along y
{z}     StC_Z_DOF    - free along z
---------------------- StC LOCATION --------------------------------------------
{place[0]}  StC_P_X  - place (m)
{place[1]}  StC_P_Y  - place (m)
{place[2]}  StC_P_Z  - place (m)
---------------------- StC MASS, STIFFNESS, & DAMPING --------------------------
{masses[0]}  StC_X_M  - mass (kg)
{masses[1]}  StC_Y_M  - mass (kg)
{masses[2]}  StC_Z_M  - mass (kg)
{masses[0]}  StC_XY_M - mass (kg)
{stiffness}  StC_X_K  - spring (N/m)
{stiffness}  StC_Y_K  - spring (N/m)
{stiffness}  StC_Z_K  - spring (N/m)
{damping}    StC_X_C  - damper (N/(m/s))
{damping}    StC_Y_C  - damper (N/(m/s))
{damping}    StC_Z_C  - damper (N/(m/s))
"""
_FEA_LINE = """\
---------------------- MOORING LINES {number} ----------------------------------
{line[0]}   LEAStiff   - axial stiffness
{line[1]}   LMassDen   - mass per length
{line[2]}   LDMassDen  - displaced mass per length
999.0  LStrLen (m) {line[3]}  LUnstrLen  - unstretched length
{line[4]}   LRadAnch   (m)
{line[5]}   LAngAnch   (deg)
{line[6]}   LDpthAnch  (m)
{line[7]}   LRadFair   (m)
{line[8]}   LAngFair   (deg)
{line[9]}   LDrftFair  (m)
"""


def damper_text(
    mode=1, free="z", place=(0.0, 0.0, 0.0), masses=(0.0, 0.0, 1e5), stiffness=1e4, damping=1e3
) -> str:
    """Return a structural-control file; free names the axes along which the mass moves."""
    flags = {c: str(c in free) for c in "xyz"}
    return _DAMPER.format(
        mode=mode, **flags, place=place, masses=masses, stiffness=stiffness, damping=damping
    )


def servodyn_text(mode=0, **files: list[str]) -> str:
    """Return a ServoDyn file with structural control on its parts (blade, nacelle, tower,
    platform).
    """
    letters = {"blade": "B", "nacelle": "N", "tower": "T", "platform": "S"}
    rows = {
        part: f"{len(files.get(part, []))} Num{letter}StC - number\n"
        f"{' '.join(repr(f) for f in files.get(part, ['unused']))}  {letter}StCfiles - files"
        for part, letter in letters.items()
    }
    return _CONTROL.format(mode=mode, **rows)


def feamooring_text(lines) -> str:
    """Return a FEAMooring file; a line is its ten numbers in the order of the file."""
    head = "--- FAST MOORING FILE ---\nmade by the tests\n"
    return head + "".join(
        _FEA_LINE.format(number=k, line=line) for k, line in enumerate(lines, start=1)
    )


def add_control(fst: Path, mode: int = 0, **dampers: dict[str, str]) -> None:
    """Give a deck a ServoDyn file with structural control: text by file name for each part."""
    for files in dampers.values():
        for name, text in files.items():
            (fst.parent / name).write_text(text)
    names = {part: list(files) for part, files in dampers.items()}
    (fst.parent / "ServoDyn.dat").write_text(servodyn_text(mode, **names))
    samples.set_value(fst, "CompServo", "1")
    samples.set_value(fst, "ServoFile", '"ServoDyn.dat"')


def rename(path: Path, old: str, new: str) -> None:
    """Give a value line another name, or none."""
    lines = path.read_text(encoding="utf-8").splitlines()
    at = samples.line_of(path, old) - 1
    lines[at] = lines[at].replace(old, new, 1)
    path.write_text("\n".join(lines) + "\n", encoding="utf-8")


def to_fast_8_08(fst: Path) -> None:
    """Turn a copy of the embedded deck into the layout of FAST 8.08."""
    samples.to_version(fst, 2)
    folder = fst.parent
    samples.drop(fst, "CompInflow", "InflowFile")
    samples.drop(folder / "ElastoDyn.dat", "BldNodes")
    hydro = folder / "HydroDyn.dat"
    samples.set_value(hydro, "PotMod", "True")
    samples.drop(hydro, "ExctnMod")
    for old, new in {
        "PotMod ": "HasWAMIT ",
        "PotFile": "WAMITFile",
        "PropPot": "PropWAMIT",
        "WvKinFile": "GHWvFile",
    }.items():
        samples.replace(hydro, old, new)


def beamdyn(folder: Path, mass: float) -> None:
    """Write BeamDyn's two files for a blade of one mass per length [kg/m]."""
    (folder / "BeamDyn.dat").write_text(
        '--- BEAMDYN ---\ntests\n"BeamDyn_Blade.dat"  BldFile - properties\n'
    )
    rows = ["--- BEAMDYN BLADE ---", "made by the tests", "2  station_total - stations"]
    rows += ["2  damp_type - damping", "---- DISTRIBUTED PROPERTIES ----"]
    for station in (0.0, 1.0):
        rows.append(str(station))
        for value in (1e9, mass):
            rows += [" ".join(str(value * (i == j)) for j in range(6)) for i in range(6)]
            rows.append("")
    (folder / "BeamDyn_Blade.dat").write_text("\n".join(rows) + "\n")


def subdyn_text(joints, members, sections, masses=(), reactions=0) -> str:
    """Return a SubDyn file: joints (x, y, z), members (joint, joint, set), sections (density, D,
    t), masses (joint, kg).
    """

    def table(count, columns, rows):
        numbered = [f"{k} {' '.join(map(str, row))}" for k, row in enumerate(rows, start=1)]
        units = " ".join("(-)" for _ in columns.split())
        return [f"{len(rows)}  {count} - number", columns, units, *numbered]

    out = [
        "--- SubDyn ---",
        "made by the tests",
        "0  Nmodes",
        "1  JDampings",
        "---- STRUCTURE JOINTS ----",
    ]
    out += table("NJoints", "JointID JointXss JointYss JointZss", joints)
    out += ["---- BASE REACTION JOINTS ----", f"{reactions}  NReact - number"]
    out += ["---- INTERFACE JOINTS ----", "1  NInterf - number", "IJointID", "(-)", "2"]
    out += ["---- MEMBERS ----"]
    names = "MemberID MJointID1 MJointID2 MPropSetID1 MPropSetID2 MType COSMID"
    out += table("NMembers", names, [(a, b, s, s, 1, -1) for a, b, s in members])
    out += ["---- CIRCULAR BEAMS ----"]
    rows = [(2.1e11, 8e10, *section) for section in sections]
    out += table("NPropSets", "PropSetID YoungE ShearG MatDens XsecD XsecT", rows)
    out += ["---- CONCENTRATED MASSES ----", f"{len(masses)}  NCmass - number"]
    out += ["CMJointID JMass JMXX JMYY JMZZ", "(-) (kg) (kg*m^2) (kg*m^2) (kg*m^2)"]
    return "\n".join([*out, *(f"{joint} {mass} 0 0 0" for joint, mass in masses), "----"]) + "\n"
