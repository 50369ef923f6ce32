"""The storm of `oc4_moordyn.fowt` against OpenFAST with MoorDyn, and how a study switches lines."""

from dataclasses import replace

import fatpack
import numpy as np
import pytest

import fowtio
from fowtio.analysis.analyse import point_response, solve_cases
from fowtio.analysis.solved import point_statistics
from fowtio.resources import case_folder
from fowtio.results import tables
from fowtio.results.case_result import CaseResult
from fowtio.results.model_tables import assumptions
from fowtio.study.building.operating_points import assemble_study
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.force import ConstantMatrices, widen
from fowtio_model.environment.sea import regular_wave
from fowtio_model.frequencies import integration_weights
from fowtio_model.loads.line_tension import tension_along
from fowtio_model.mooring.dynamic import nonlinear_variance_factor
from fowtio_model.system.assemble import equilibrium
from fowtio_model.system.response import LINE_TOLERANCE, solve

pytestmark = pytest.mark.extended

STUDY = case_folder("oc4_deepcwind") / "oc4_moordyn.fowt"
NAMES = {f"T[{k}]": f"FAIRTEN{k}" for k in (1, 2)} | {f"T_a[{k}]": f"ANCHTEN{k}" for k in (1, 2)}


@pytest.fixture(scope="module")
def storm():
    """Return the model, the record of an hour, and the loads of the storm in waves as high."""
    model = assemble_study(fowtio.load(STUDY))
    record = fowtio.read_timeseries(STUDY.parent / "reference" / "storm_moordyn.outb")
    state = model.cases[0]
    height = 4 * record.channel("Wave1Elev").std()
    state = replace(state, sea=replace(state.sea, significant_height=height))
    (loads,) = solve_cases(model, [state]).case_results
    return model, loads, record


@pytest.mark.parametrize("channel", NAMES)
def test_tension(storm, channel):
    """Waves as high as the record's leave 3 % of scatter in σ, and twice that in the equivalent
    range.

    The largest of 300 waves scatters by 11 %, a tension that grows with their square by twice that.
    """
    _, loads, record = storm
    k, figures = loads.channels.index(channel), loads.statistics
    tension = record.channel(NAMES[channel])
    assert figures.std[k] == pytest.approx(tension.std(), rel=0.03)
    ranges = fatpack.find_rainflow_ranges(tension, k=256)
    equivalent = (np.sum(ranges**4) / record.time[-1]) ** 0.25  # at 1 Hz
    assert figures.equivalent_range[k] == pytest.approx(equivalent, rel=0.06)
    largest = np.abs(tension - tension.mean()).max()
    assert figures.extreme[k] == pytest.approx(largest, rel=0.2)


@pytest.mark.parametrize("channel", ["PtfmSurge", "PtfmHeave", "PtfmPitch", "TwrBsMyt"])
def test_platform(storm, channel):
    """The hour's spectrum is not quite that of the state: 2 %."""
    _, loads, record = storm
    unit = {"PtfmPitch": np.radians(1), "TwrBsMyt": 1e3}.get(channel, 1.0)
    found = loads.statistics.std[loads.channels.index(channel)]
    assert found == pytest.approx(record.channel(channel).std() * unit, rel=0.02)


def test_tension_along_the_lines(storm):
    """At both ends that of the channels, but for the 21 m to the outermost stations: 1 %."""
    model, loads, _ = storm
    response = loads.response
    _, spectra = tension_along(model.model.mooring, loads.point.mean.mooring, response)
    std = np.sqrt(spectra @ integration_weights(loads.omega))
    # of drag with the waves
    grown = np.sqrt(nonlinear_variance_factor(response.lines.nonlinearity))
    for name, end, place in (("T[2]", 0, -1), ("T_a[2]", 1, 0)):
        channel = loads.statistics.std[loads.channels.index(name)]
        assert grown[end, 1] * std[1, place] == pytest.approx(channel, rel=0.01)


def test_tension_in_a_regular_wave(storm):
    """`simulate` has the quadratic drag in time. The spectrum has its first harmonic; 2 %."""
    model = storm[0].model
    case = fowtio.LoadCase(name="one", wind_speed=0.0, turbulence=None, sea=regular_wave(4.0, 10.0))
    statistics = fowtio.analyse(model, [case])[0].statistics
    tension = fowtio.simulate(model, case, duration=600.0).channel("T[2]")
    first_harmonic = np.sqrt(2) * np.abs(np.fft.rfft(tension)[1:]).max() / len(tension)
    assert statistics.std[statistics.index("T[2]")] == pytest.approx(first_harmonic, rel=0.02)


def test_lines_follow_the_mean_drift(storm):
    """A mean force of the waves moves them as one in the balance of the floater: by 1.5 m here.

    Lines at rest would have tensions 17 % off; steps of 0.1 m leave 0.3 %.
    """
    _, loads, _ = storm
    point, spectra = loads.point, loads.response.excitation
    force = 1.5 * point.mean.stiffness[0, 0] * np.eye(6)[0]
    aside = widen(ConstantMatrices("push", PLATFORM_DOFS, force=force), point.system.dofs)
    pushed = replace(point.system, parts=(*point.system.parts, aside))
    exact = solve(pushed, equilibrium(pushed), spectra).lines.tension[0, 1, 0]
    found = solve(point.system, point.mean, replace(spectra, mean_force=force)).lines.tension
    assert np.linalg.norm(found[0, 1, 0] - exact) < 0.01 * np.linalg.norm(exact)


def test_the_study_switches_the_lines(storm):
    model, loads, _ = storm
    options = replace(model.model.source.study.options, line_dynamics="quasi_static")
    still = assemble_study(replace(model.model.source.study, options=options))
    (slow,) = solve_cases(still).case_results
    upwind = loads.channels.index("T[2]")
    assert slow.statistics.std[upwind] < 0.6 * loads.statistics.std[upwind]
    assert slow.response.lines is None
    assert any("Cd 1.6" in note for note in model.model.source.notes)
    assert any("lines are quasi-static" in note for note in still.model.source.notes)
    for built, quasi_static in ((model, False), (still, True)):
        assert (
            any("quasi-static" in text for text in assumptions(built.model, built.cases))
            is quasi_static
        )


def test_ends_of_bridles(storm):
    """A junction is no anchor: only anchors have an uplift."""
    model, loads, _ = storm
    kinds = ("fixed", "connect", "fixed", *model.model.mooring.point_kind[3:])
    mooring = replace(model.model.mooring, point_kind=kinds)
    point = replace(loads.point, system=replace(loads.point.system, mooring=mooring))
    table = tables.mooring_tensions([CaseResult.of(replace(loads, point=point))])
    names = [column.name for column in table.columns]
    ends, uplift = names.index("End A"), names.index("Anchor uplift")
    assert [row[ends] for row in table.rows] == ["anchor", "junction", "anchor"]
    assert [row[uplift] is None for row in table.rows] == [False, True, False]


def test_resonances_in_a_mild_sea_are_resolved(storm):
    """Little drag damps the lines there. The storm in the same batch keeps its interpolation."""
    model, loads, _ = storm
    sea = replace(loads.case.sea, significant_height=1.0, peak_period=6.0)
    cases = [replace(loads.case, name="mild", sea=sea), loads.case]
    mild, high = solve_cases(model, cases).case_results
    assert mild.response.lines.resolved
    assert not high.response.lines.resolved
    assert high.statistics.std == pytest.approx(loads.statistics.std, rel=1e-3, abs=1e-3)
    coarse = point_response(model.model, mild.point, mild.response.excitation, mild.settings)
    interpolated = point_statistics(mild.point, coarse, mild.settings, None).select(list(NAMES))
    error = np.abs(interpolated.std / mild.statistics.select(list(NAMES)).std - 1).max()
    assert LINE_TOLERANCE < error < coarse.lines.error
    # The whole mesh, without the reduction to a few shapes; half an element leaves 3 %.
    _, spectra = tension_along(model.model.mooring, mild.point.mean.mooring, mild.response)
    std = np.sqrt(spectra[1, -1] @ integration_weights(mild.omega))
    assert mild.statistics.select(["T[2]"]).std == pytest.approx([std], rel=0.03)
