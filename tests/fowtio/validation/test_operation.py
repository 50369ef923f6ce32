"""Turbines in operation against OpenFAST with ROSCO, in the same waves and wind."""

from dataclasses import replace
from functools import cache

import numpy as np
import pytest

import fowtio
from fowtio.formats.series.read import read_timeseries
from fowtio.resources import case_folder
from fowtio.study.building.operating_points import assemble_study
from fowtio.validation.reference.records import reference_records
from fowtio.validation.reference.rotor_wind import (
    AERODYNAMIC,
    GENERATOR,
    HUB,
    THRUST,
    recorded_rotor_wind,
)
from fowtio_model import fourier

pytestmark = pytest.mark.extended


@pytest.fixture(scope="module")
def recorded(oc4_folder):
    """The OC4 semisubmersible of OpenFAST's records in operation."""
    return assemble_study(fowtio.load(oc4_folder / "oc4_records.fowt"))


@cache
def errors(model, name):
    """Return the channels of a state against its records, by name."""
    reference = next(r for r in model.model.source.study.references if r.case == name)
    return {c.name: c for c in fowtio.validate(model, reference).channels}


EVALUATED = ("PtfmSurge", "PtfmHeave", "PtfmPitch", "TTDspFA", "TwrBsMyt", "T[2]", "RotSpeed")
LOW_DEFLECTION = pytest.mark.xfail(
    strict=True,
    raises=AssertionError,
    reason="the mean of TTDspFA is 2.04 % low; with WindGrid 17 it is 1.91 %, but the grid of"
    " these records is not known",
)


@pytest.mark.parametrize(("name", "limit"), [("op08", 0.05), ("op12", 0.1), ("op18", 0.05)])
@pytest.mark.slow
def test_loads_in_operation_are_those_of_openfast_with_rosco(recorded, name, limit):
    """Standard deviations and DELs within 5 %, near rated wind speed 10 %."""
    found = errors(recorded, name)
    for evaluated in (*EVALUATED, *(["BldPitch1"] if name != "op08" else [])):
        assert abs(found[evaluated].std_error) < limit, evaluated
        assert abs(found[evaluated].equivalent_error) < limit, evaluated
    if name == "op18":
        assert len(found["PtfmSurge"].in_each_record) == 3
        # nothing taken from the records: what three hours allow
        for channel in found.values():
            assert channel.prediction_verdict != "fail", channel.name


@pytest.mark.parametrize("name", ["op08", "op12", pytest.param("op18", marks=LOW_DEFLECTION)])
@pytest.mark.slow
def test_means_in_operation_are_within_two_per_cent(recorded, name):
    found = errors(recorded, name)
    channels = {*EVALUATED, *(["BldPitch1"] if name != "op08" else [])}
    channels.remove("PtfmHeave")  # its mean is 1 to 3 cm
    missed = {channel for channel in channels if not abs(found[channel].mean_error) < 0.02}
    if missed - {"TTDspFA"} or abs(found["TTDspFA"].mean_error) > 0.021:
        pytest.fail(f"These means miss by more than is expected: {sorted(missed)}")
    assert not missed


@pytest.mark.slow
@pytest.mark.parametrize(("name", "limit"), [("rated", 0.1), ("above_rated", 0.05)])
def test_another_turbine_and_floater_need_nothing_of_their_own(name, limit):
    """The IEA 15 MW turbine on a hull of `fowtio init --hull`: limits as above, but for pitch."""
    model = assemble_study(fowtio.load(case_folder("iea15_semi") / "semi.fowt"))
    found = errors(model, name)
    for evaluated in (*EVALUATED[:5], "T[1]", "RotSpeed", "BldPitch1"):
        most = 0.1 if evaluated == "PtfmPitch" else limit  # 9 % above rated wind speed
        assert abs(found[evaluated].std_error) < most, evaluated
        if name == "rated" and evaluated != "PtfmHeave":  # its mean is 9 cm
            assert abs(found[evaluated].mean_error) < 0.02, evaluated


@pytest.mark.slow
def test_a_replay_hardly_depends_on_the_draw_of_the_unrecorded_wind(monkeypatch):
    """Phases that are turned by 90° give an uncorrelated draw of the same turbulence."""
    study = fowtio.load(case_folder("iea15_semi") / "semi.fowt")
    first = errors(assemble_study(study), "above_rated")
    draw = fourier.random_phasors
    monkeypatch.setattr(fourier, "random_phasors", lambda *given: 1j * draw(*given))
    second = errors(assemble_study(study), "above_rated")
    for name in ("PtfmSurge", "T[1]"):
        assert second[name].std != first[name].std
        assert second[name].std == pytest.approx(first[name].std, rel=0.015)


def test_records_without_torque_tell_the_wind_too(recorded, oc4_folder):
    """From the thrust or the generator's torque it is the same, from the hub its slow part."""
    state = next(s for s in recorded.cases if s.name == "op18")
    point = recorded.point_of(state)
    reference = next(r for r in recorded.model.source.study.references if r.case == "op18")
    series = read_timeseries(oc4_folder / "reference" / "op18.outb")
    prediction = fowtio.analyse(recorded.model, [state], fowtio.Settings(realisations=16))[0]
    records = reference_records(reference, prediction.solution, [series])
    turbulence = point.wind

    def effective(*without):
        rotor = {name: values for name, values in records.rotor.items() if name not in without}
        thrust = None if "RtAeroFxh" in without else records.thrust
        found = recorded_rotor_wind(point, replace(records, rotor=rotor, thrust=thrust), turbulence)
        return found[1], found[0][0][0]

    source, wind = effective()
    assert source == AERODYNAMIC
    for expected, without, difference in (
        (THRUST, ["RtAeroMxh"], 0.1),  # gusts that thrust and torque weigh differently
        (GENERATOR, ["RtAeroMxh", "RtAeroFxh"], 0.25),  # no passing of blades, 0.13 of the wind
        (HUB, ["RtAeroMxh", "RtAeroFxh", "GenTq"], 0.8),  # incoherent above 0.02 Hz
    ):
        source, other = effective(*without)
        assert source == expected
        print(source, np.std(other - wind) / np.std(wind), other.mean() / wind.mean())
        assert np.std(other - wind) < difference * np.std(wind), source
        assert np.mean(other) == pytest.approx(np.mean(wind), rel=0.02), source
