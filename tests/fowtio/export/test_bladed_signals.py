"""The records that a controller with a Bladed interface receives."""

import numpy as np
import pytest

import fowtio
from fowtio.export.fmu.simulation.discon import (
    READS,
    BladedController,
    installed_rosco,
    signal_sources,
)

STUDY = """--- FOWTIO STUDY FILE ---
A regular wave
"{deck}" Deck
--- LOAD CASES ---
Name WindSpeed Turbulence Spectrum Hs Tp Shear WaveDir YawError
wave 16 none regular 4 9 0.2 30 8
"""
# Amplitude and phase [deg], relative to the heave, of records at the wave's period. OpenFAST 5.0.0
# passed these to ROSCO 2.10.6 from 126 to 189 s of `fowtio openfast` with this study.
OPENFAST = {
    14: (5.74e04, 7),
    24: (0.00879, 98),
    37: (0.00879, -82),
    53: (0.233, -51),
    54: (0.234, -150),
    82: (0.00384, 64),
    83: (0.00507, -65),
    84: (0.00466, 95),
    109: (3.32e04, 50),
    1001: (0.474, -86),
    1003: (0.264, -0),
    1005: (0.00959, 111),
    1008: (0.222, 19),
    1012: (0.00601, 9),
    1013: (0.23, 93),
    1016: (0.00336, 64),
}


@pytest.mark.skipif(installed_rosco() is None, reason="ROSCO is not installed")
@pytest.mark.extended
def test_the_records_are_those_of_openfast(oc4_folder, tmp_path, monkeypatch):
    (tmp_path / "wave.fowt").write_text(STUDY.format(deck=oc4_folder / "input/operating.fst"))
    model, path = fowtio.build(tmp_path / "wave.fowt"), tmp_path / "wave.fmu"
    inputs = ["sea", "wind", "rotor"]
    fowtio.export_fmu(model, path, controller="none", inputs=inputs, wind_speeds=[], check=None)
    call, logged = BladedController.__call__, []

    def logging(controller, *arguments):
        demands = call(controller, *arguments)
        logged.append(controller.swap[:1018].astype(float))
        return demands

    monkeypatch.setattr(BladedController, "__call__", logging)
    controller = oc4_folder / "input/DISCON.IN"
    simulation = fowtio.simulate_fmu(
        path, controller=controller, duration=378.0, step=0.05, note=str
    )
    swap = dict(enumerate(np.transpose(logged[-2520:]), start=1))  # 14 periods
    wave = np.hanning(2520) * np.exp(-2j * np.pi * swap[2] / 9.0) * 4 / 2520
    amplitude = {record: (values - values.mean()) @ wave for record, values in swap.items()}
    for record, (size, phase) in OPENFAST.items():
        known = size * np.exp(1j * (np.radians(phase) + np.angle(amplitude[1003])))
        assert amplitude[record] == pytest.approx(known, rel=0.1), record
    means = [swap[record].mean() for record in (14, 15, 24, 27, 37, 109)]
    assert means == pytest.approx([5.296e6, 4.999e6, 0.1366, 16.0, -0.1366, 4.18e6], rel=0.04)

    recorded = dict(zip(simulation.names, simulation.values[-2520:].T, strict=True))
    assert recorded["Rotor.BladePitch"] == pytest.approx(swap[45])
    assert recorded["Generator.Torque"] == pytest.approx(swap[47])


def test_an_earlier_fmu_gives_the_signals_that_it_has_with_a_warning(caplog):
    assert signal_sources(READS) == {name: name for name in READS}
    assert not caplog.text
    earlier = ["Rotor.Speed", "Nacelle.AccelerationFA", "Platform.PitchAcceleration"]
    sources = signal_sources(earlier)
    assert sources["Nacelle.PitchAcceleration"] == "Platform.PitchAcceleration"
    assert sources["Tower.TopAccelerationX"] == "Nacelle.AccelerationFA"
    assert "Export it again" in caplog.text
