"""One design: its floater as a `Model` in memory, the results of `analyse`, cost and fatigue."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace

import numpy as np

from fowtio.analysis.analyse import solve_model
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.analysis.results import CaseSolution
from fowtio.analysis.variants import analyse_designs, can_batch
from fowtio.design.floater.deck_writer import as_if_written
from fowtio.design.floater.from_hull import NewStudy
from fowtio.design.floater.model import with_fewest_modes
from fowtio.design.floater.turbine import Turbine
from fowtio.design.optimisation.criteria import SearchBasis, utilisations
from fowtio.design.optimisation.file import OptimisationStudy
from fowtio.design.tuning.tune import tune
from fowtio.errors import FowtioError, ModelError
from fowtio.lifetime.fatigue.settings import FatigueSettings
from fowtio.lifetime.fatigue.tower import tower_stations
from fowtio.lifetime.load_table import LoadTable
from fowtio.lifetime.moorings.line_loads import mooring_loads
from fowtio.lifetime.verdict.criteria import frequency_criterion
from fowtio.lifetime.verdict.study import (
    FatigueStudy,
    fatigue_study,
    tower_section,
    with_design_channels,
    with_section,
)
from fowtio.study.study_file import Options, Study
from fowtio_model.conventions import HOURS_PER_YEAR, PLATFORM_DOFS
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.settings import Settings
from fowtio_model.frequencies import resonance_peak
from fowtio_model.loads.channels import MOTION_CHANNELS
from fowtio_model.loads.resultants import HEEL
from fowtio_model.loads.sections import ExtraOutputs
from fowtio_model.loads.statistics import Statistics, stack
from fowtio_model.mooring.system import MooringState, mooring_state
from fowtio_model.reuse import cached_property
from fowtio_model.sizing.cost import (
    CostItem,
    anchor_design_load,
    anchor_kind,
    floater_cost,
    total_cost,
    tower_cost,
)
from fowtio_model.sizing.energy import PowerCurve, levelised_cost, yearly_energy
from fowtio_model.sizing.floater import MooredHull
from fowtio_model.sizing.quantities import STALL, quantity_value
from fowtio_model.sizing.station_keeping import LineSection
from fowtio_model.turbine.structure.tube import tube_of


@dataclass(frozen=True, eq=False, kw_only=True)
class Foundation:
    """The floater of a design.

    Attributes
    ----------
    line_kind : {"chain", "wire", "tendon", "taut", "semi_taut"}
    sections : tuple of LineSection
        Of one leg, from the anchor to the fairlead.
    model : callable
        Returns the model with some options. It computes the hydrodynamic coefficients, which a
        design that fails at rest does not need.
    proposal : NewStudy or None
        What `new_study` makes of the hull file, if the design has one.
    """

    floater: MooredHull
    line_kind: str
    sections: tuple[LineSection, ...]
    model: Callable[[Options], Model]
    proposal: NewStudy | None = None

    def anchors(self, study: OptimisationStudy) -> str | None:
        """Return the kind of its anchors; None for a design of the thesis, with its own rules."""
        return anchor_kind(self.line_kind, study.cost.anchor) if self.proposal else None


@dataclass(frozen=True, eq=False, kw_only=True)
class Design:
    """A design whose load cases are analysed on first use.

    It implements `fowtio_model.sizing.quantities.AnalysedDesign`, which gives the units.

    Attributes
    ----------
    dimensions : dict
        In the units of the optimisation file.
    verified_loads : FatigueStudy or None
        Its loads in all load cases, if it is a winner.
    results : dict
        By the name of the load case.
    """

    study: OptimisationStudy
    dimensions: dict[str, float]
    foundation: Foundation
    turbine: Turbine
    options: Options
    settings: Settings
    basis: SearchBasis
    verified_loads: FatigueStudy | None = None
    results: dict[str, CaseSolution] = field(default_factory=dict, init=False)
    mean_moorings: dict[str, MooringState] = field(default_factory=dict, init=False)

    __repr__ = brief_repr

    @property
    def floater(self) -> MooredHull:
        """Hull, ballast and moorings."""
        return self.foundation.floater

    @property
    def sections(self) -> tuple[LineSection, ...]:
        """The section that each mooring line is."""
        return self.foundation.sections * len(self.floater.hull.fairleads)

    @cached_property
    def model(self) -> Model:
        """The model, with the air gap at the deck among its channels."""
        extras = ExtraOutputs(air_gap_points=tuple(map(tuple, self.floater.hull.deck_points)))
        model = self.foundation.model(replace(self.options, extras=extras))
        if self.foundation.proposal is None:  # the source thesis evaluates only the tower base
            return model
        return with_design_channels(with_fewest_modes(model), fatigue_settings(self.study))

    @cached_property
    def _with_study(self) -> Model:
        """The model with the load cases, settings and strengths of its exported study."""
        study = Study(
            path=self.study.path,
            title=self.study.title,
            cases=self.basis.cases,
            settings=self.settings,
            options=self.options,
            reballast=self.foundation.proposal is not None,
        )
        hull, sections = self.floater.hull, self.foundation.sections
        return as_if_written(self.model, hull, self.turbine, sections, study)

    @cached_property
    def lifetime(self) -> FatigueStudy:
        """What `fowtio loads` gives in the load cases of the `basis`."""
        # These load cases already have the directions that stand for all.
        anchors = self.foundation.anchors(self.study)
        settings = replace(fatigue_settings(self.study), directions="given", anchors=anchors)
        return fatigue_study(self._with_study.trimmed_for(self.basis.heading), settings=settings)

    @cached_property
    def _utilisations(self) -> dict[str, float]:
        found = utilisations(self.lifetime, smooth=not self.basis.is_complete)
        for case, reason in self.lifetime.loads.failed:
            if not (case.parked and found[STALL] > 1):  # that criterion leads back to stability
                raise ModelError(reason)
        return found

    def utilisation(self, quantity: str) -> float:
        """Return a criterion in the load cases of the `basis`; NaN if the verdict has no value."""
        return self._utilisations.get(quantity, np.nan)

    def loop_margin(self) -> float:
        """Return the least modulus margin of the speed loop, as `fowtio tune` gives it."""
        return tune(self._with_study, search=False).before.margin

    def analyse(self, cases: Sequence[LoadCase]) -> list[CaseSolution]:
        """Return the results of load cases of the study; see `fowtio.analyse` for the errors."""
        if new := [case for case in cases if case.name not in self.results]:
            self.results.update(
                (r.case.name, r) for r in solve_model(self.model, new, self.settings)
            )
        return [self.results[case.name] for case in cases]

    def result(self, case: str) -> CaseSolution:
        """Return the result of a load case by its name."""
        return self.analyse([self.study.named_cases[case]])[0]

    def value(self, quantity: str) -> float:
        """Return "quantity" or "quantity:case" in the unit of the reports, with any factor."""
        # Each station of the tower, and each member of the hull, has its own factor.
        if stations := [name for name in self.basis.factors if name.startswith(f"{quantity}:")]:
            return max(map(self.value, stations))
        is_exact = quantity == "cost" and self.verified_loads is not None
        factor = 1.0 if is_exact else self.basis.factors.get(quantity, 1.0)
        return factor * quantity_value(self, quantity)

    def statistics(self, case: str) -> Statistics:
        """Return the statistics of all channels and resultants."""
        return self.result(case).all_statistics

    def mean_offset(self, case: str) -> np.ndarray:
        """Return the means (6,) of the platform motions."""
        statistics = self.statistics(case)
        return statistics.mean[[statistics.index(MOTION_CHANNELS[dof][0]) for dof in PLATFORM_DOFS]]

    def moorings(self, case: str) -> MooringState:
        """Return the mooring lines at the mean offset of a load case, or at rest for ""."""
        if case and case not in self.mean_moorings:
            self.mean_moorings[case] = mooring_state(self.floater.mooring, self.mean_offset(case))
        return self.mean_moorings[case] if case else self.floater.at_rest

    def rope_clearance(self, case: str) -> float:
        """Return the smallest height of a rope above the seabed, or the depth without ropes."""
        ropes = [k for k, section in enumerate(self.sections) if section.kind == "polyester"]
        if not ropes:
            return self.floater.mooring.depth
        result = self.result(case)
        # Ask for the extremes alone: no hours for fatigue, and no safety factor.
        line_loads = mooring_loads(
            replace(result, case=replace(result.case, hours=0, safety=1)), ropes
        )
        assert line_loads.extremes is not None
        return float(line_loads.extremes.clearance[ropes].min())

    def natural_frequency(self, case: str, dof: str) -> float:
        """Return the natural frequency of a mode, NaN if nothing restores the motion."""
        modes = self.result(case).point.modes
        return dict(zip(modes.names, modes.frequency, strict=True)).get(dof, np.nan)

    def frequency_margin(self, case: str) -> float:
        """Return the margin of the design verdict in one load case; NaN if that is parked."""
        table = self._table((self.study.named_cases[case],))
        per_cent = frequency_criterion(table, required=0.0).value
        return np.nan if per_cent is None else per_cent / 100

    def rao_peak(self, case: str, dof: str) -> float:
        """Return the resonance peak of the RAO at the wave heading with the most energy."""
        result = self.result(case)
        natural = np.array([self.natural_frequency(case, dof)])
        response = result.response
        heading = response.excitation.wave_spectrum.sum(axis=-1).argmax()
        rao = np.abs(response.to_wave[heading, :, response.dofs.index(dof)])
        peaks, _ = resonance_peak(result.omega, rao[None], natural)  # a batch of one RAO
        return float(peaks[0])

    @property
    def tower_fit(self) -> float:
        """Diameter of the tower base over the width of the member below it."""
        turbine = self.foundation.proposal.turbine if self.foundation.proposal else self.turbine
        return turbine.base_tube[0] / turbine.seat_width(self.floater.hull)

    @cached_property
    def anchor_design_load(self) -> float:
        """The load for which the anchors of the `cost_items` are sized.

        With a hull file, it is the capacity that the verdict requires, unless the steady load of
        the source thesis is larger.
        """
        proposal, case = self.foundation.proposal, self.study.cost_case
        loaded = proposal.loaded_lines if proposal and not case else self.moorings(case)
        steady = anchor_design_load(self.floater, loaded, self.study.cost.safety)
        if proposal is None or not any(case.safety for case in self.basis.cases):
            return steady
        return max(steady, (self.verified_loads or self.lifetime).anchor_capacity)

    @cached_property
    def cost_items(self) -> tuple[CostItem, ...]:
        """Cost items of hull, lines and anchors, and of the tower if the design has a hull file."""
        file = self.study.cost
        items = floater_cost(
            self.floater,
            self.foundation.sections,
            self.foundation.line_kind,
            self.anchor_design_load,
            anchor=file.anchor,
            soil=file.soil,
            prices=file.prices,
            layout=file.layout,
        )
        if (proposal := self.foundation.proposal) is None:
            return items
        tube = tube_of(proposal.turbine.structure.tower)
        return (*items, tower_cost(tube, file.prices, file.layout))

    @cached_property
    def loads(self) -> LoadTable:
        """Statistics of the load cases that have a Share of the time."""
        return self._table(self.study.fatigue_cases)

    def _table(self, cases: tuple[LoadCase, ...]) -> LoadTable:
        statistics = stack([result.all_statistics for result in self.analyse(cases)])
        return LoadTable(
            model=self.model, settings=self.settings, cases=cases, statistics=statistics
        )

    def lifetime_dels(self) -> dict[str, float]:
        """Return the DELs at 1 Hz that cause the damage of a year, by channel."""
        statistics, damage = self.loads.statistics, self.loads.relative_damage.sum(axis=0)
        dels = (damage / HOURS_PER_YEAR) ** (1 / statistics.exponent)
        return dict(zip(statistics.names, dels, strict=True))

    def damage(self) -> float:
        """Return the fatigue damage at the worst point of the tower.

        It is that of `loads`, but the hulls of the source thesis have its rule for the welds.
        """
        settings = with_section(fatigue_settings(self.study), self._with_study)
        settings = replace(settings, thesis_weld=self.study.hull is None)
        return float(max(s.damage.total.max() for s in tower_stations(self.loads, settings)))

    def energy_cost(self) -> float:
        """Return the levelised cost of energy, with the power curve of steady operation."""
        turbine = self.turbine
        loads = self.loads
        power = turbine.efficiency * turbine.schedule.power
        # Parked load cases produce nothing, and the mean heel reduces the wind along the shaft.
        energy = yearly_energy(
            PowerCurve(wind_speed=turbine.schedule.wind_speed, power=power),
            [case.wind_speed for case in loads.cases],
            loads.probability * [case.parked is None for case in loads.cases],
            loads.statistics.mean[:, loads.statistics.index(HEEL)],
            shaft_tilt=turbine.structure.rotor.tilt,
        )
        cost = total_cost(self.cost_items)
        return float(levelised_cost(cost, energy, self.study.cost.finance, self.study.years))


def analyse_together(designs: Sequence[Design], case: LoadCase) -> None:
    """Analyse one load case for several designs as a batch, and store each result in its design.

    This only saves time: a design that cannot be batched is analysed alone on first use.
    """
    new = [design for design in designs if case.name not in design.results]
    if len(new) < 2:
        return
    try:
        if not can_batch(new[0].model, case, new[0].settings):
            return
        results = analyse_designs([design.model for design in new], case, new[0].settings)
    except ValueError, FowtioError:  # bisection isolates the designs without a solution
        analyse_together(new[::2], case)
        analyse_together(new[1::2], case)
        return
    for design, result in zip(new, results, strict=True):
        design.results[case.name] = result


def fatigue_settings(study: OptimisationStudy) -> FatigueSettings:
    """Return the settings of a study's design verdict; raise ModelError."""
    return FatigueSettings(
        section=study.section and tower_section(*study.section),
        as_is=study.hull is None,
        **study.design_basis,
        **study.limits.given_limits,
    )
