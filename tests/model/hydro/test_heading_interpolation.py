"""Wave excitation between the headings of the data."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.resources import case_folder
from fowtio_model.hydro.coefficients import HydroCoefficients, excitation_at


def columns(heading, centre=0.0):
    """Horizontal forces (m, 1, 6) on three slender columns at a radius of 30 m, for k = 0.05/m."""
    angle = np.radians(heading)[:, None]
    distance = 30 * np.cos(angle - np.radians([0, 120, 240])) + centre * np.cos(angle)
    force = np.exp(-0.05j * distance).sum(axis=1, keepdims=True)
    return np.pad(force * np.hstack([np.cos(angle), np.sin(angle)]), ((0, 0), (0, 4)))[:, None]


@pytest.mark.parametrize(
    ("heading", "centre", "tolerance"),
    [  # Linear interpolation errs by 0.1 or more.
        (range(-180, 181, 30), 0, 2e-3),  # the aliased harmonic: 6 J6(1.5) = 1.4e-3
        (range(0, 360, 15), 0, 1e-8),
        (range(0, 181, 30), 0, 2e-3),  # mirrored
        (range(-180, 181, 30), 200, 2e-3),
        ((0, 10, 20, 45, 60, 75, 90), 0, 1e-2),  # splines: a tenth of the linear error
        ((-180, -150, -120, -90, -60, -30, 0, 15, 30, 60, 80, 100, 130, 155), 0, 3e-2),
    ],
)
def test_against_the_exact_force(heading, centre, tolerance):
    zero, between = np.zeros((1, 6, 6)), np.arange(3.0, 90.0, 7.0)
    hydro = HydroCoefficients(
        omega=[np.sqrt(0.05 * 9.80665)],
        added_mass=zero,
        radiation_damping=zero,
        heading=np.radians(heading),
        excitation=columns(heading, centre),
        centre_of_buoyancy=(centre, 0, 0),
    )
    found = excitation_at(hydro, hydro.omega, np.radians(between))
    np.testing.assert_allclose(found, columns(between, centre), atol=tolerance)


@pytest.mark.extended
def test_barge_with_every_second_heading():
    """Short waves at 15°, where linear interpolation loses 43 %. The alert covers the aliasing."""
    model = fowtio.build(fowtio.load(case_folder("iti_barge") / "input/iti.fst"))
    (case,), hydro = model.source.load_cases, model.hydro
    sea = replace(case.sea, significant_height=1.5, peak_period=5.5, heading=np.radians(15))
    coarse = replace(hydro, heading=hydro.heading[::2], excitation=hydro.excitation[::2])
    runs = [
        fowtio.analyse(replace(model, hydro=h), [replace(case, sea=sea)]) for h in (hydro, coarse)
    ]
    channels = ["PtfmSurge", "PtfmSway", "PtfmYaw", "TwrBsMyt", "TwrBsMxt"]
    fine, found = (run.to_pandas().loc[case.name, "std"][channels] for run in runs)
    none, alerts = ([a.message for a in run.alerts if a.code == "heading"] for run in runs)
    (alert,) = (text for text in alerts if "OpenFAST" not in text)  # that one is about its loss
    error = (found / fine - 1).abs()
    assert not none
    assert 100 * error.max() < float(alert.partition("in yaw can be wrong by ")[2].split()[0]) < 20
