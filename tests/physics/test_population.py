"""Many designs at once against one at a time by the main job's own functions; the space of designs;
drag elements.
"""

from dataclasses import replace

import numpy as np
import pytest

from fowtio.analysis.turbine.turbulence import with_gradients
from fowtio.floater.bem.database import read_database
from fowtio.floater.semisubmersible import CHAIN, semi_hydro, semisubmersible
from fowtio.floater.turbine import ten_megawatt, ten_megawatt_structure, turbine_mass
from fowtio.optimisation.design_basis import design_state
from model.conventions import STANDARD_GRAVITY
from model.design.evaluate import DesignBasis, make_batch
from model.design.floating import platform_body
from model.design.hull import Semisubmersible, drag_elements
from model.design.moored import length_for_stiffness, straight_distance
from model.design.quantities import QUANTITIES, Constraint, check_name, evaluate, quantity_value
from model.design.space import DesignSpace, DesignVariable
from model.dynamics.equilibrium import balance
from model.dynamics.excitation import input_spectra
from model.environment.sea import SeaState
from model.frequencies import integration_weights
from model.loads.channels import channel_response, linear_outputs, response_spectra
from model.mooring.system import mooring_state
from model.structure.contributions import (
    hydrostatic_contribution,
    platform_contribution,
    turbine_contribution,
)
from model.system.assemble import assemble, equilibrium, natural_modes
from model.system.response import prepare, solve

OMEGA = 2 * np.pi * np.geomspace(0.003, 0.6, 70)
DESIGNS = np.array(
    [
        [14.0, 39.0, 22.5, 837.6, 830.0],
        [20.0, 45.0, 31.5, 840.0, 825.0],
        [16.5, 33.0, 20.0, 800.0, 795.0],
    ]
)
SEA = SeaState(kind="jonswap", significant_height=4.93, peak_period=8.68, gamma=2.2)


def hulls(designs):
    """Return the hulls of designs (..., 5)."""
    diameter, radius, draft, *_ = np.moveaxis(designs, -1, 0)
    return Semisubmersible(diameter=diameter, radius=radius, draft=draft)


@pytest.fixture(scope="module")
def basis():
    structure = ten_megawatt_structure()
    entries = (("parked", 0.0, None), ("rated", 11.0, "B"))
    from fowtio.study.load_cases import LoadCase

    states = tuple(
        design_state(LoadCase(name=n, wind_speed=u, turbulence=t, sea=SEA), structure, OMEGA, 0.0)
        for n, u, t in entries
    )
    return DesignBasis(
        omega=OMEGA,
        states=states,
        line=CHAIN,
        depth=200.0,
        turbine_mass=turbine_mass(ten_megawatt(0.0)),
        tower_base=structure.tower.base_height,
        nacelle_motion=np.zeros(7),
        database=read_database(),
        hull={},
        gravity=STANDARD_GRAVITY,
        drag_model="relative",
        drag_tolerance=1e-10,
    )


@pytest.fixture(scope="module")
def batch(basis):
    return make_batch(basis, DESIGNS)


def one_by_one(design, speed, drag="relative", tolerance=1e-10):
    """A design by the functions of the main job: system, mean position, response, structure."""
    semi, structure = semisubmersible(hulls(design), *design[3:]), ten_megawatt_structure()
    turbine = ten_megawatt(speed)
    rotor = None
    if speed:
        turbine, rotor = with_gradients(turbine, structure, speed)
    hydro = semi_hydro(semi, omega=OMEGA, heading=np.array([0.0]))
    parts = [
        turbine_contribution(turbine),
        platform_contribution(platform_body(semi.floating), STANDARD_GRAVITY, ""),
        hydrostatic_contribution(hydro, ""),
    ]
    system = assemble(turbine.dofs, turbine, parts, hydro, drag_elements(semi.hull), semi.mooring)
    mean = equilibrium(system)
    from model.environment.wind import WindState

    wind = (
        WindState(mean_speed=speed, hub_height=structure.hub_height, turbulence_class="B")
        if speed
        else None
    )
    drive = input_spectra(OMEGA, SEA, wind, rotor=rotor)
    response = solve(
        system,
        mean,
        drive,
        grid=prepare(system, OMEGA, drive.heading),
        drag=drag,
        tolerance=tolerance,
    )
    return system, mean, response, structure


@pytest.mark.parametrize(("name", "speed"), [("parked", 0.0), ("rated", 11.0)])
@pytest.mark.parametrize("k", [0, 1, 2])
def test_a_design_among_many_is_that_of_the_main_job(batch, name, speed, k):
    system, mean, response, structure = one_by_one(DESIGNS[k], speed)
    # moorings are averaged over a motion in single precision, which leaves 1e-6 in the response
    assert batch.mean(name).offset[k] == pytest.approx(mean.offset, rel=1e-9, abs=1e-9)
    mine = batch.response(name).to_wave[k, 0]
    size = np.abs(response.to_wave[0]).max(axis=0)
    scale = np.where(
        [False, False, False, True, True, True, False], size[3:6].max(), size[[0, 1, 2, 6]].max()
    )  # sway is nothing here
    assert np.abs(mine - response.to_wave[0]).max(axis=0) / scale == pytest.approx(0.0, abs=5e-6)
    outputs = linear_outputs(system, mean, structure)
    channels = channel_response(outputs, response)
    spectra = response_spectra(channels, response)
    for channel, theirs in (
        ("surge", "PtfmSurge"),
        ("pitch", "PtfmPitch"),
        ("tower_moment", "TwrBsMyt"),
    ):
        weights, column = integration_weights(OMEGA), channels.index(theirs)
        std = np.sqrt(weights @ batch.spectra(name, channel)[k])
        assert std == pytest.approx(np.sqrt(weights @ spectra[:, column]), rel=5e-6)
        assert batch.channel(name, channel).mean[k, 0] == pytest.approx(
            channels.mean[column], rel=5e-6, abs=1e-8
        )


def test_a_design_has_the_third_order_drag_of_the_main_job(basis):
    """Iterated to the same tolerance; single precision in the third-order terms leaves 1e-7."""
    exact = replace(basis, drag_model="third_order", drag_tolerance=1e-6)
    channels = ("surge", "heave", "pitch")
    many = make_batch(exact, DESIGNS)
    for k, design in enumerate(DESIGNS):
        response = one_by_one(design, 11.0, "third_order", 1e-6)[2]
        covariance = response.covariance
        for channel in channels:
            place = response.dofs.index(channel)
            std = np.sqrt(integration_weights(OMEGA) @ many.spectra("rated", channel)[k])
            assert std == pytest.approx(np.sqrt(covariance[place, place]), rel=1e-6)


def test_company_does_not_matter(basis, batch):
    alone = make_batch(basis, DESIGNS[1:2])
    for name in (
        "tower_moment:rated",
        "surge_peak:parked",
        "mean_pitch:rated",
        "pitch_period:parked",
    ):
        # the same operations on the same numbers; matrix products of other sizes may round
        # otherwise,
        # which single precision makes 1e-8 in the motion that the moorings are averaged over
        assert quantity_value(alone, name)[0] == pytest.approx(
            quantity_value(batch, name)[1], rel=1e-6
        )


def test_moving_lines_of_designs(basis, batch):
    """They do not depend on company either, and damp surge."""
    moving = replace(basis, line_dynamics=True)
    many, alone = make_batch(moving, DESIGNS), make_batch(moving, DESIGNS[1:2])
    for channel in ("tension", "surge"):
        found = many.spectra("rated", channel)[1]
        assert alone.spectra("rated", channel)[0] == pytest.approx(found, rel=1e-7)
    weights = integration_weights(OMEGA)
    surge, still = (weights @ b.spectra("rated", "surge").T for b in (many, batch))
    assert np.all(surge < still)


def test_natural_periods_are_those_of_the_damped_modes(batch):
    system, mean = one_by_one(DESIGNS[0], 0.0)[:2]
    modes = natural_modes(system, mean)
    for c, dof in enumerate(("surge", "heave", "pitch")):
        # without drag and with small radiation damping (below 1 %) damped and undamped frequency
        # agree to the square of the ratio
        want = 2 * np.pi / modes.frequency[modes.names.index(dof)]
        assert batch.periods("parked")[0, c] == pytest.approx(want, rel=2e-3)


def test_mean_offsets_of_many_moorings(batch):
    found = batch.mean("rated")
    assert found.converged.all()
    state = mooring_state(batch.population.mooring, found.offset[:, :6])
    force = state.force[:, 0]
    # along surge only the turbine and the lines act: thrust less the stiffness that turns with the
    # platform balances the lines
    turbine = batch.basis.state("rated").turbine
    thrust = turbine.force[0] - (found.offset - turbine.point) @ turbine.stiffness[0]
    assert force == pytest.approx(-thrust, rel=1e-8)


def test_a_mean_offset_that_cannot_be_found_is_marked(batch):
    weak = replace(
        batch.population.mooring, axial_stiffness=batch.population.mooring.axial_stiffness * 1e-3
    )
    stiffness = np.repeat(np.eye(6)[None] * 1e9, 3, axis=0)
    stiffness[:, 0, 0] = 0.0
    pull = np.zeros((3, 6))
    pull[1, 0] = 2e5
    found = balance(
        ("surge", "sway", "heave", "roll", "pitch", "yaw"), pull, stiffness, weak, limit=3
    )
    assert found.converged.tolist() == [True, False, True]


def test_line_lengths_of_one_stiffness(basis):
    hull = hulls(DESIGNS)
    length = length_for_stiffness(hull, 837.6, 70.8e3, line=basis.line, depth=200.0)
    stiff = make_batch(
        basis, np.column_stack([DESIGNS[:, :3], np.full(3, 837.6), length])
    ).population.at_rest.stiffness[:, 0, 0]
    assert stiff == pytest.approx(70.8e3, rel=1e-4)  # a micrometre of length is 1e-6 of it
    assert np.isnan(length_for_stiffness(hull, 837.6, 1e9, line=basis.line, depth=200.0)).all()


def test_elements_fill_up_to_one_number_and_keep_the_drag():
    hull = hulls(DESIGNS)
    many = drag_elements(hull)
    factor = many.factor.reshape(3, -1)
    for k, design in enumerate(DESIGNS):
        one = drag_elements(hulls(design))
        assert (factor[k] > 0).sum() == len(one)
        assert factor[k].sum() == pytest.approx(one.factor.sum(), rel=1e-13)


def test_every_quantity_has_a_value_in_a_unit(batch):
    for name, quantity in QUANTITIES.items():
        if name in ("cost", "damage", "energy_cost"):  # need rules that this setting does not have
            continue
        value = quantity_value(batch, name + (":rated" if quantity.of_state else ""))
        assert value.shape == (3,)
        assert np.isfinite(value).all(), name
        assert quantity.text
        assert quantity.unit


def test_names_of_quantities_are_checked():
    assert check_name("mean_pitch:rated", ["rated"]) is None
    assert "did you mean mean_pitch" in check_name("mean_pich:rated", ["rated"])
    assert "needs a state" in check_name("mean_pitch", ["rated"])
    assert "there are rated" in check_name("mean_pitch:storm", ["rated"])
    assert "takes no state" in check_name("steel_mass:rated", ["rated"])


def test_infeasible_designs_carry_the_reason_and_cost_nothing_further(basis):
    designs = np.concatenate([DESIGNS, [[14.0, 30.0, 20.0, 837.6, 700.0]]])
    reach = np.maximum(
        0.0, 1 - designs[:, 4] / straight_distance(hulls(designs), designs[:, 3], 200.0)
    )
    asked = []

    def make(some):
        asked.append(len(some))
        return make_batch(basis, some)

    limits = [
        Constraint(quantity="mean_pitch:rated", relation="<=", limit=2.0),
        Constraint(quantity="platform_mass", relation="<=", limit=4e4),
    ]
    found = evaluate(make, designs, reach, ["tower_moment:rated"], limits)
    moment = found.values[:, found.names.index("tower_moment:rated")]
    assert asked == [3]
    assert "straight distance" in found.reason[3]
    assert found.reason[0].startswith("mean_pitch:rated")
    assert found.reason[1].startswith("platform_mass")
    assert np.isnan(moment[[0, 1, 3]]).all()
    # the earlier a design fails the larger its violation
    assert found.violation[3] > found.violation[1] > found.violation[0] > 0


def test_the_space_of_designs_and_back():
    space = DesignSpace(
        variables=(
            DesignVariable(
                name="line_length", lower=-20, upper=20, spacing=5, relative_to="anchor_radius"
            ),
            DesignVariable(name="diameter", lower=14, upper=20, spacing=0.5),
            DesignVariable(name="anchor_radius", lower=570, upper=950, spacing=10),
        ),
        fixed={"radius": 40.0, "draft": 25.0},
    )
    assert space.size == 9 * 13 * 39
    places = np.array([[0, 0, 0], [8, 12, 38], [4, 3, 20]])
    designs = space.designs(places)
    assert designs[0] == pytest.approx([14.0, 40.0, 25.0, 570.0, 550.0])
    assert designs[1] == pytest.approx([20.0, 40.0, 25.0, 950.0, 970.0])
    assert (space.places(designs) == places).all()
    smaller = space.reduced(designs[1:])
    assert smaller.size == 5 * 10 * 19
    assert (smaller.designs(smaller.places(designs[1:])) == designs[1:]).all()
    assert len(space.every()) == space.size
