"""MoorDyn's names of tensions. OpenFAST 5.0.0 writes the same values under all names of an end."""

import shutil

import numpy as np
import pytest

from fowtio.formats.series.channels import ChannelName
from fowtio.formats.series.record import RecordSetup, read_record
from fowtio.formats.timeseries import TimeSeries

FAIRLEAD = "L2N30T LINE2N30TE L2N30TEN L2NBT LINE2NBTEN L2TENB L2TB CON5T POINT5T P5TEN L02N030T"
ANCHOR = "L2N0T L2NAT L2TENA L2TA L2T L2TEN LINE2TEN C2T"
TENSIONS = {f"{end}[{line}]": "N" for end in ("T", "T_a") for line in (1, 2, 3)}


def read(name, mooring_file, description="MoorDyn", source="", channels=()):
    time = np.arange(4.0)
    series = TimeSeries(
        time=time,
        data=time[:, None],
        names=(name,),
        units=("N",),
        description=description,
        source=str(source),
    )
    return read_record(series, RecordSetup(channels=channels), TENSIONS, None, mooring_file)


@pytest.fixture
def moordyn(oc4_folder):
    """Line 2 has 30 segments, and runs from point 2 to point 5."""
    return oc4_folder / "input/MoorDyn.dat"


@pytest.mark.parametrize(
    ("names", "expected"),
    [(FAIRLEAD, ["T[2]"]), (ANCHOR, ["T_a[2]"]), ("L2N15T L2N29T L2N30FX L4N30T CON9T", [])],
)
def test_ends_of_a_line(moordyn, names, expected):
    for name in names.split():
        assert list(read(name, moordyn).values) == expected, name


def test_in_another_program_the_tension_of_a_line_is_that_at_its_fairlead(moordyn):
    assert list(read("Line2Ten", moordyn, description="a wave basin").values) == ["T[2]"]


def test_the_run_has_its_own_number_of_segments(moordyn, tmp_path):
    shutil.copyfile(moordyn.with_name("moordyn.fst"), tmp_path / "run.fst")
    (tmp_path / "MoorDyn.dat").write_text(moordyn.read_text().replace("835.35    30", "835.35 40"))
    (record := tmp_path / "run.outb").touch()
    assert list(read("L2N40T", moordyn, source=record).values) == ["T[2]"]
    assert not read("L2N30T", moordyn, source=record).values


def test_a_point_with_two_lines_has_no_tension_of_one(moordyn, tmp_path):
    shared = tmp_path / "MoorDyn.dat"
    shared.write_text(moordyn.read_text().replace("3        6   ", "3        5   "))
    assert not read("CON5T", shared).values
    assert list(read("CON4T", shared).values) == ["T[1]"]


def test_without_a_moordyn_file_the_study_names_the_last_node(moordyn):
    of_map = moordyn.with_name("MAP.dat")
    unknown = read("L2N30T", of_map)
    assert not unknown.values
    assert [finding.subject for finding in unknown.findings] == ["L2N30T"]
    named = read("L2N30T", of_map, channels=(ChannelName("T[#]", "L#N30T"),))
    assert list(named.values) == ["T[2]"]
    assert "L2N30T" not in [finding.subject for finding in named.findings]
