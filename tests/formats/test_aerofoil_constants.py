"""The inputs of AeroDyn's unsteady aerofoil models."""

import numpy as np
import openfast_samples as samples

import fowtio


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
