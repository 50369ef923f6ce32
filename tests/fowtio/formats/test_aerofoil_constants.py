"""The inputs of AeroDyn's unsteady aerofoil models."""

from unittest.mock import patch

import numpy as np
import pytest

import fowtio
from fowtio.errors import FormatError
from fowtio.formats.deck.aerofoils import aerofoil_constants, polar_table
from tests.support import openfast_samples as samples

COLUMNS = (0, 1, 2)


def test_the_reader_selects_model_sections_and_constants(tmp_path):
    folder = samples.copy_deck(tmp_path / "deck").parent
    aerodyn, aerofoil = folder / "AeroDyn.dat", folder / "Airfoil_NACA64.dat"
    deck = fowtio.read_deck(folder / "operating.fst")
    assert deck.read_aerodynamics().unsteady is None

    samples.set_value(aerodyn, "UA_Mod", "3")
    unsteady = deck.read_aerodynamics().unsteady
    assert not unsteady.active[0]  # a cylinder
    assert unsteady.active[-1]

    samples.set_value(aerodyn, "UAStartRad", "0.25")
    samples.set_value(aerodyn, "UAEndRad", "0.95")
    given = 'True InclUAdata\n-4 alpha0\n6 C_nalpha\n"default" T_f0\n2 T_p\n!'
    samples.replace(aerofoil, "False   InclUAdata", given)
    air = deck.read_aerodynamics()
    unsteady, fraction = air.unsteady, air.blade.radius / air.blade.radius[-1]
    assert unsteady.active.tolist() == ((fraction > 0.25) & (fraction < 0.95)).tolist()
    tip = [unsteady.slope[-1], unsteady.separation_lag[-1], unsteady.pressure_lag[-1]]
    assert tip == [6, 3, 2]
    assert unsteady.zero_lift_angle[-1] == np.radians(-4)

    samples.replace(aerodyn, " UA_Mod ", " UAMod\n2 AFAeroMod ")
    assert deck.read_aerodynamics().unsteady.model == 3
    samples.set_value(aerodyn, "AFAeroMod", "1")
    assert deck.read_aerodynamics().unsteady is None


def aerofoil_file(folder, row):
    """Write a polar with a given row in line 5, and a second table of another length."""
    path = folder / "aerofoil.dat"
    path.write_text(f"1 NumTabs\n3 NumAlf\n-180 0 1\n! stall\n{row}\n180 0 1\n1 NumAlf\n0 9 9\n")
    return path


@pytest.mark.parametrize("row", ["0 0.5 0.5 ! note", "0, 5D-1, 5.0-1", "0 2*0.5", "0 .5 .5 7 text"])
def test_a_polar_in_any_of_fortrans_spellings(tmp_path, row):
    polar = polar_table(aerofoil_file(tmp_path, row), COLUMNS)
    assert polar.tolist() == [[-np.pi, 0, np.pi], [0, 0.5, 0], [1, 0.5, 1]]


@pytest.mark.parametrize("row", ["0 nan 0.5", "0 1e200 0.5", "0 0.5", "0 lift 0.5"])
def test_a_bad_row_of_a_polar_is_named(tmp_path, row):
    path = aerofoil_file(tmp_path, row)
    with pytest.raises(FormatError) as caught:
        polar_table(path, COLUMNS)
    assert (caught.value.path, caught.value.line) == (path, 5)


def test_a_polar_is_parsed_once_unless_its_file_changes(tmp_path):
    path = aerofoil_file(tmp_path, "0 0.5 0.5")
    with patch("numpy.loadtxt", wraps=np.loadtxt) as parse:
        polar_table(path, COLUMNS)
        aerofoil_constants(path, 3, COLUMNS)
    assert parse.call_count == 1
    assert polar_table(aerofoil_file(tmp_path, "0 0.7 0.5"), COLUMNS)[1, 1] == 0.7
