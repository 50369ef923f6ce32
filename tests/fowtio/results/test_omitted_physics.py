"""`run` measures what quasi-static lines and missing drift cost in a storm."""

import re

import pytest

import fowtio
from fowtio.results.omitted_physics import OMITTED_PHYSICS
from fowtio.results.report.run import run_document


@pytest.mark.extended
def test_a_storm_is_marked_until_the_advised_lines_are_added(oc4_folder, tmp_path):
    def run(height, lines=()):
        text = [f'--- FOWTIO STUDY FILE ---\nStorm\n"{oc4_folder}/input/oc4.fst" Deck', *lines]
        text += [f"--- LOAD CASES ---\nName Spectrum Hs Tp\nsea jonswap {height} 13\n"]
        (tmp_path / "study.fowt").write_text("\n".join(text))
        results = fowtio.run_study(tmp_path / "study.fowt")
        return results, [alert for alert in results.alerts if alert.code == OMITTED_PHYSICS]

    assert not run(1)[1]
    results, (alert,) = run(9)
    marked = [card.label for card in run_document(results).cover.cards if "too low" in card.note]
    assert marked == ["Expected maximum offset", "Expected maximum tension"]

    advised, alerts = run(9, re.findall("'(.*?)'", alert.remedy))
    assert not alerts
    stated = "".join(re.search(r"tension is (.+?) instead", alert.message)[1].split())
    assert 1e3 * float(stated) == pytest.approx(advised[0].largest["T[2]"], rel=5e-3)  # 3 digits
