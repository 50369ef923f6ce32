"""The moment at a blade's root: OpenFAST's statistics."""

from dataclasses import replace

import pytest

import fowtio
from fowtio.analysis.analyse import solve_cases
from fowtio.results.case_result import CaseResult
from fowtio.results.tables import statistics_table
from fowtio.study.building.operating_points import assemble_study
from fowtio_model.environment.sea import SeaState
from fowtio_model.turbine.control.response import ROTOR_SIGNALS

pytestmark = pytest.mark.extended

# OpenFAST 5.0.0 with ROSCO 2.10.6, flexible blades, an hour of each state: mean, standard deviation
# and damage-equivalent range (Wöhler exponent 4, 1 Hz) of RootMyb1 [MN m], and the standard
# deviation of the thrust (RtAeroFxh) [kN], which says how strong the turbulence of that hour was
_OPENFAST = {
    "op08": (5.839, 1.366, 1.954, 89.4),
    "op12": (8.120, 1.627, 2.872, 95.3),
    "op18": (4.674, 1.532, 3.484, 61.2),
}


@pytest.mark.slow
def test_turbulence_over_blades_is_that_of_openfast(oc4_folder, monkeypatch):
    """Nothing is fitted."""
    monkeypatch.setattr("fowtio_model.catalogue.BLADE_EXPONENT", 4.0)  # that of the references
    model = assemble_study(fowtio.load(oc4_folder / "oc4_operating.fowt"))
    for item in solve_cases(model).case_results:
        k = item.channels.index("RootMyb1")
        mean, std, equivalent, thrust = _OPENFAST[item.case.name]
        stronger = (
            item.rotor_simulation.signals.std[..., ROTOR_SIGNALS.index("rotor_thrust")]
            / 1e3
            / thrust
        )
        assert item.statistics.mean[k] / 1e6 == pytest.approx(mean, rel=0.05)
        assert item.statistics.std[k] / 1e6 / stronger == pytest.approx(std, rel=0.10)
        assert item.statistics.equivalent_range[k] / 1e6 / stronger == pytest.approx(
            equivalent, rel=0.10
        )


@pytest.mark.slow
def test_the_weight_of_the_turning_blade_is_not_of_waves(oc4_folder):
    """In still water waves cause nothing; drag to third order has a part that counts with them."""
    case = fowtio.load(oc4_folder / "oc4_operating.fowt")
    windy = next(s for s in case.cases if s.wind_speed == 18.0)
    still = replace(windy, sea=SeaState(kind="still"))
    options = replace(case.options, drag_model="relative")
    model = assemble_study(replace(case, cases=(still,), options=options))
    table = statistics_table(CaseResult.of(solve_cases(model)[0]))
    k = table.column("Channel").index("RootMyb1")
    whole, waves, turning = (
        table.column(name)[k] for name in ("Std", "Std, waves", "Std, wind and rotation")
    )
    assert waves == 0
    assert turning == pytest.approx(whole, rel=1e-9)  # the same quadrature


def test_a_parked_blade_in_a_storm_without_wind_has_its_inertia_and_weight(oc4_folder):
    """OpenFAST, an hour with Hs 9 m, Tp 13 s: mean 149 kN m, standard deviation 190 kN m."""
    case = fowtio.load(oc4_folder / "oc4_operating.fowt")
    storm = SeaState(kind="jonswap", significant_height=9.0, peak_period=13.0, gamma=3.3)
    calm = replace(case.cases[0], name="calm", wind_speed=0.0, turbulence=None, sea=storm)
    model = fowtio.build(case)
    found = fowtio.analyse(replace(model, dofs=model.dofs[:7]), [calm])[0]  # a rigid rotor
    k = found.solution.channels.index("RootMyb1")
    assert found.statistics.mean[k] == pytest.approx(149e3, rel=0.01)
    assert found.statistics.std[k] == pytest.approx(190e3, rel=0.03)  # one hour of waves
