"""Settings of the analysis of a lifetime.

References
----------
[1] The doctoral thesis from which the method comes; see docs/validation/thesis.md.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from math import isfinite
from typing import Any

from fowtio.errors import ModelError
from fowtio.lifetime.moorings.settings import MooringSettings, unless_stated
from fowtio.study.line_strength import require_positive
from fowtio.study.study_file import DESIGN_BASIS, MAX_OVERSPEED, MAX_STRENGTH, Study
from fowtio_model.hull.stress import YIELD_STRENGTH
from fowtio_model.loads.fatigue import RAINFLOW, RANGE_METHODS, TubeSection
from fowtio_model.loads.sn_curves import sn_curve
from fowtio_model.names import explains_mistakes
from fowtio_model.turbine.structure.resonance import REQUIRED_MARGIN

# Several times the largest that are built; larger values are in mm or cm and give false passes
MAX_TOWER_DIAMETER, MAX_WALL = 50.0, 1.0  # m
_POSITIVE = (
    *("design_factor", "concentration", "tower_strength"),
    *("member_concentration", "member_strength"),
)
_REQUIREMENTS = (
    *("years", "frequency_margin", "air_gap_limit", "overspeed_limit"),
    *("tower_strength", "member_strength"),
)


@explains_mistakes()
@dataclass(frozen=True, eq=False, kw_only=True)
class FatigueSettings(MooringSettings):
    """Settings of the fatigue analysis, the mooring checks and the design verdict.

    A limit, curve, factor or strength that you do not give is that of the study's design basis, or
    else the default that the manual lists for the study file.

    Attributes
    ----------
    offset_limit, heel_limit, acceleration_limit, broken_offset_limit : float or None
        Limits of the design verdict [m, rad, m/s², m].
    air_gap_limit : float
        Smallest air gap below a study's AirGapPoints [m]. A negative one allows crests above them.
    overspeed_limit : float or None
        Largest rotor speed in power production, over the rated speed; None: that at which the
        controller shuts down.
    design_current : float
        Surface current [m/s] of the design load cases to which no site, row or deck gives one.
    frequency_margin : float
        Required margin of the tower modes to 1P and blade passing, as a fraction; 0 is no limit.
    detail, environment : str
        S-N curve of DNV-RP-C203.
    years : float
        Design life.
    design_factor, mooring_factor, rope_factor : float
        Design fatigue factors of tower, steel lines and fibre ropes; they multiply the damage.
    section : TubeSection, or None
        Tower base; None: the steel tube of the mass and stiffness of the model's tower.
    concentration : float, or None
        Stress concentration; None: a girth weld of DNV-RP-C203, as wide as the wall is thick.
    thesis_weld : bool
        Take the whole misalignment and the whole wall for that weld, as [1] does in eq. 8.8.
    tower_strength : float, or None
        Design strength of the tower [Pa]; None: the yield strength of S355 at its wall, over 1.1.
    member_concentration : float, or None
        That at the ends of the hull's members. None takes 2 for a hull file. For a deck alone
        it takes 1, and the members' fatigue then cannot pass.
    member_strength : float
        Design strength of their steel [Pa]; by default 355 MPa over a material factor of 1.15.
    points : int
        Around the tower.
    method : str
        "rainflow" scales Dirlik's ranges to the counted DEL of each load case; with the
        `Settings.del_method` "dirlik" it is Dirlik's method. The methods of
        `fowtio_model.loads.fatigue.range_distribution` take harmonics as Gaussian.
    tolerance : float
        Bound of the relative error of the lifetime DELs of a hindcast or a long table, whose rows
        are interpolated; 0 solves every row.
    as_is : bool
        Keep the physics of the deck, instead of adding line dynamics, wave drift, tower drag and
        locked degrees of freedom. The criteria that need them then cannot pass.
    mooring, mooring_diameter : str, float or None
        Component and nominal diameter [m] of all lines; None: assumed from the mooring file.
    line_strength : tuple of LineSpecification
        The strength of single lines, which takes precedence.
    uls_factors, als_factors : (float, float)
        Partial safety factors on mean and dynamic tension, intact and with a broken line.
    capacity_factor : float
        Characteristic strength of a line over its minimum breaking load.
    anchor_factor : float
        Material factor of the anchors: their required capacity over their design tension.
    anchors : {"drag", "pile"} or None
        The kind of the anchors. Drag anchors fail if a line pulls them upwards.
    directions : {"worst", "given"} or None
        Whether load cases along +x are judged in the worst directions, or only as they are. By
        default, the worst directions count at a site that has none.
    broken_lines : {"none", "governing", "all"}
        The load cases that are repeated without each line: those with the largest design or mean
        tension of a line, or all with a safety factor.

    Raises
    ------
    ModelError
        A number is not positive, a dimension is not in metres, or a name is not known.
    """

    frequency_margin: float = unless_stated(REQUIRED_MARGIN)
    air_gap_limit: float = unless_stated(1.5)
    overspeed_limit: float | None = None
    detail: str = unless_stated("D")
    environment: str = unless_stated("air")
    design_factor: float = unless_stated(3.0)
    section: TubeSection | None = None
    concentration: float | None = None
    thesis_weld: bool = False
    tower_strength: float | None = None
    member_concentration: float | None = None
    member_strength: float = unless_stated(YIELD_STRENGTH / 1.15)
    points: int = 36
    method: str = RAINFLOW
    tolerance: float = 0.01
    as_is: bool = False

    def __post_init__(self) -> None:
        """Raise ModelError for a number out of range, or an unknown S-N curve or method."""
        super().__post_init__()
        for label, value in (("tolerance", self.tolerance), ("margin", self.frequency_margin)):
            if not 0 <= value < 1:
                raise ModelError(f"the {label} is {100 * value:g} %, expected 0 to 100 %")
        if not isfinite(self.air_gap_limit):
            raise ModelError(f"the air gap limit is {self.air_gap_limit}; it must be a number")
        if self.overspeed_limit is not None and not 1 < self.overspeed_limit <= MAX_OVERSPEED:
            raise ModelError(
                f"the overspeed limit is {self.overspeed_limit:g}; give it as a multiple of the"
                f" rated speed, above 1 and up to {MAX_OVERSPEED:g}"
            )
        require_positive("life", self.years)
        for name in _POSITIVE:
            require_positive(name, getattr(self, name))
        for label, size, limit in (
            ("tower diameter", self.section and self.section.diameter, MAX_TOWER_DIAMETER),
            ("tower wall", self.section and self.section.thickness, MAX_WALL),
        ):
            if size and size > limit:
                raise ModelError(f"the {label} is {size:g} m; give it in metres, up to {limit:g}")
        strength = max(self.tower_strength or 0.0, self.member_strength)
        if strength > MAX_STRENGTH:
            raise ModelError(
                f"a strength is {strength / 1e6:g} MPa; expected at most {MAX_STRENGTH / 1e6:g} MPa"
            )
        try:
            sn_curve(self.detail, self.environment)  # raises for an unknown curve
        except ValueError as error:
            raise ModelError(str(error)) from None
        known = (RAINFLOW, *RANGE_METHODS)
        if self.method not in known:
            raise ModelError(f"unknown method {self.method!r}; use one of {', '.join(known)}")

    @property
    def design_basis(self) -> dict[str, Any]:
        """The limits that are given, and all other entries of a study's design basis."""
        return self.given_limits | {value.key: getattr(self, value.key) for value in DESIGN_BASIS}

    @property
    def has_requirement(self) -> bool:
        """Whether the user states a limit of any criterion, such as the life or a strength."""
        return bool(self.given_limits) or any(map(self.is_stated, _REQUIREMENTS))

    def with_basis_of(self, study: Study) -> FatigueSettings:
        """Return the settings with the study's limits and design basis where they state none."""
        of_study = {**study.limits.given_limits, **study.design_basis}
        adopted = {name: value for name, value in of_study.items() if not self.is_stated(name)}
        filled = {name: value for name, value in self._filled.items() if name not in adopted}
        return replace(self, **adopted, _filled=filled)
