"""Coefficients for another depth are judged by their wave numbers."""

import re

import pytest

import fowtio


@pytest.mark.extended
@pytest.mark.parametrize(
    ("depth", "period", "severity"),
    [(1000, 8, None), (1000, 20, "info"), (70, 20, "error"), (70, 17, "warning")],
)
def test_the_alert_follows_the_wave_numbers(oc4_folder, tmp_path, depth, period, severity):
    """At 200 m, k is 1.03 times that of deep water for 20 s; at 70 m it is 1.35 times that."""
    text = (oc4_folder / "aqwa/oc4.AH1").read_text()
    (tmp_path / "hull.AH1").write_text(re.sub(r"(GENERAL\s+\S+\s+)\S+", rf"\g<1>{depth}.", text))
    study = tmp_path / "study.fowt"
    study.write_text(
        f'--- FOWTIO STUDY FILE ---\nDepth\n"{oc4_folder}/input/oc4.fst" Deck\nhull.AH1 HydroFile\n'
        f"--- LOAD CASES ---\nName Spectrum Hs Tp\nsea jonswap 2 {period}\n"
    )
    model = fowtio.build(study)
    assert model.depth == 200
    alerts = fowtio.analyse(model).alerts
    found = [a.severity for a in alerts if a.code == "coefficient_depth" and a.states]
    assert found == ([severity] if severity else [])
