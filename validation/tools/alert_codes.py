"""The meaning of every alert code, for docs/reference/alerts.md.

Each threshold is taken from the constant that its check uses.
"""

from __future__ import annotations

from math import degrees

from fowtio.alerts import WARNING_EFFECT
from fowtio.analysis import linear_range
from fowtio.analysis.frequencies import ALERT_TOLERANCE
from fowtio.export.fmu.tables import REPEAT_PERIOD
from fowtio.export.fmu.trials.suite import LEAD_TOLERANCE
from fowtio.export.state_space import check as state_space
from fowtio.lifetime import site_checks
from fowtio.lifetime.contours.fit_checks import MAX_EXTRAPOLATION
from fowtio.lifetime.fatigue import basis
from fowtio.multiblade import mbc
from fowtio.results.checks import (
    conditions,
    equilibrium,
    forces,
    frequencies,
    hull,
    missing_data,
    moorings,
    results,
    rotor,
    turbine,
)
from fowtio.study.load_case_table import MIN_COVERAGE
from fowtio.validation.calibration.results import CORRELATED
from fowtio_model.system.closed_loop import PASS_TOLERANCE
from fowtio_model.turbine.structure.resonance import REQUIRED_MARGIN


def _percent(fraction: float) -> str:
    return f"{100 * fraction:.3g} %".replace("-", "−")


def _range(limits: tuple[float, float]) -> str:
    return f"{limits[0]:g} to {limits[1]:g}"


_STUDY = {
    "incomplete_study": "The study file has no `END` line and seems to be cut short.",
    "no_load_cases": (
        "The table of load cases is empty, or the study has neither load cases nor a deck."
    ),
    "duplicate_name": "Load cases share a name, apart from upper and lower case.",
    "options": (
        "An option is implausible or has no effect, such as `DragTol` above"
        f" {conditions.LOOSE_TOLERANCE:g}."
    ),
    "assumption": "fowtio states an assumption that it made.",
    "deck": "fowtio explains how it read an input of the deck.",
    "not_modelled": "The deck uses a feature that fowtio does not model.",
    "unknown_input": "fowtio does not know an input of the deck.",
    "unread_input": "fowtio could not read an input of the deck.",
    "input_order": "An input stands in another line than OpenFAST expects.",
    "no_aerodynamics": "fowtio cannot use the deck's aerodynamics, so wind loads are missing.",
    "no_controller": "fowtio cannot use the deck's controller.",
    "deck_condition": "The load case taken from the deck differs from what OpenFAST simulates.",
    "small_wind_field": (
        "The deck's wind field does not cover the rotor. Only OpenFAST is affected."
    ),
    "file_choice": "`fowtio init` may not have chosen the files or settings that you expect.",
    "unreadable_file": "`fowtio init` left out a file that it could not read.",
    "changed_model": "The model was changed and differs from its files.",
    "failed_load_case": "A load case has no solution, so the results lack its loads.",
    "user_force": (
        "A force added in Python is missing from some results, or makes the tower loads uncertain."
    ),
    "force_tangent": (
        f"An added force deviates from its tangent by more than {_percent(forces.TANGENT_RTOL)} of"
        " the restoring force."
    ),
}
_STRUCTURE = {
    "constants": (
        "Gravity, water density or air density is implausible, or differs between files. The water"
        f" density should be {_range(conditions.WATER_DENSITIES)} kg/m³."
    ),
    "mass": "A mass is negative, or platform, tower or blades have no mass.",
    "inertia": "A moment of inertia is impossible, or unusual for the hull's size.",
    "centre_of_mass": (
        "The platform's centre of mass lies outside the hull, or far beside the centre of buoyancy."
    ),
    "tower": (
        "The tower's stiffness or base height is implausible, or its damping is not between"
        f" {_percent(turbine.TOWER_DAMPING[0])} and {_percent(turbine.TOWER_DAMPING[1])} of"
        " critical."
    ),
    "rotor_mass": (
        "A mass of the rotor is unusual. Rotor and nacelle should weigh"
        f" {_range(turbine.TOP_MASSES)} kg per square metre of swept area."
    ),
    "rotor_geometry": (
        f"A dimension of the rotor is unusual, such as a tilt above {turbine.ROTOR_ANGLE:g}°."
    ),
    "blade_modes": (
        "The frequency of a blade's mode shape differs by more than"
        f" {_percent(turbine.BLADE_MODE_RTOL)} from the frequency that the blade's mass and"
        " stiffness give."
    ),
    "draft_and_depth": "The hull reaches the seabed.",
    "drag_coefficient": (
        f"A drag coefficient is implausible. It should be at least {hull.SMALL_DRAG:g}, and at most"
        f" {hull.MEMBER_DRAG:g} for members or {hull.PLATE_DRAG:g} for plates."
    ),
    "tapered_member": (
        "OpenFAST's results will differ, because HydroDyn has a defect for this tapered member."
    ),
    "rigid_hull": "The hull is treated as rigid, because its frame cannot be solved.",
    "hull_loads": (
        "The hull's section loads are doubtful, because its frame lacks members or the right"
        " masses."
    ),
    "tower_in_subdyn": (
        "The tower-base channels refer to a point higher up, because SubDyn models the lower tower."
    ),
}
_COEFFICIENTS = {
    "coefficient_repair": "fowtio replaced unphysical coefficients at some frequencies.",
    "coefficient_assumption": "The coefficients depend on a value that their file does not state.",
    "coefficient_depth": "The coefficients were computed for another water depth.",
    "centre_of_buoyancy": (
        "The centre of buoyancy had to be inferred, and is doubtful or off the tower axis."
    ),
    "added_mass": (
        "The added mass has an implausible size, is asymmetric by more than"
        f" {_percent(hull.ASYMMETRY)}, or is negative by more than {_percent(hull.NEGATIVE_MASS)}"
        " of its maximum."
    ),
    "radiation_damping": (
        "The radiation damping is missing, asymmetric, or negative by more than"
        f" {_percent(hull.NEGATIVE_RADIATION)} of its maximum."
    ),
    "haskind": (
        "Wave forces and radiation damping contradict each other. By Haskind's relation, the"
        f" forces should imply {_range(hull.HASKIND_RATIOS)} times the file's damping."
    ),
    "kramers_kronig": (
        "Added mass and radiation damping contradict each other. The damping leaves more than"
        f" {_percent(hull.UNEXPLAINED_MASS)} of the added mass's variation unexplained."
    ),
    "another_hull": (
        "The coefficients may belong to another hull. Their forces in long waves are wrong, or"
        " their volume or waterplane area differs from the members' by more than"
        f" {_percent(hull.SAME_HULL)}."
    ),
    "reference_point": "The coefficients seem to refer to another point than assumed.",
    "hydrostatic_stiffness": (
        "The hydrostatic stiffness may include weight or springs, or contradicts the hull."
    ),
    "additional_matrix": (
        "fowtio used or omitted an additional matrix that could count an effect twice."
    ),
    "data_range": (
        f"A resonance, or more than {_percent(ALERT_TOLERANCE)} of a fatigue load, depends on"
        " extrapolated coefficients."
    ),
    "heading": (
        "A heading exceeds a full turn, or the coefficients lack it. An interpolation error above"
        f" {_percent(conditions.HEADING_RTOL)} of a wave force is reported."
    ),
    "no_diffraction": (
        "Without diffraction, Morison's equation overestimates the tower's fatigue load by more"
        f" than {_percent(WARNING_EFFECT)}."
    ),
    "second_order_file": (
        "The file of second-order forces is missing, so they are estimated or omitted."
    ),
    "drift_heading": (
        f"The second-order forces have no heading within {missing_data.SAME_HEADING:g}° of the"
        " waves."
    ),
    "drift_range": (
        "The second-order forces lack some wave frequencies, with an estimated effect of more than"
        f" {_percent(ALERT_TOLERANCE)}."
    ),
    "drift_pairs": (
        f"Newman's approximation replaces more than {_percent(missing_data.NOTICEABLE)} of the wave"
        " pairs that excite a slow resonance."
    ),
    "drift_symmetry": (
        f"A second-order force changes by more than {_percent(ALERT_TOLERANCE)} when the two waves"
        " of each pair are exchanged."
    ),
}
_MOORINGS = {
    "no_moorings": "The floater has no moorings.",
    "anchors": (
        f"An anchor lies more than {_percent(moorings.SAME_DEPTH)} of the depth above the seabed."
    ),
    "fairleads": "A fairlead lies outside the hull.",
    "mooring_depth": (
        "The water depths of moorings and hull differ by more than"
        f" {_percent(moorings.SAME_DEPTH)}."
    ),
    "asymmetric_moorings": (
        f"The lines are unequal, or pull sideways with more than {_percent(moorings.NET_PULL)} of"
        " their horizontal tensions."
    ),
    "line_properties": "A line's density, stiffness, friction or strength fits no usual material.",
    "mooring_lines": (
        "In the mean position, a line is slack, lifts its anchor, or stretches by more than"
        f" {_percent(moorings.STEEL_STRAIN)}. Fibre ropes may stretch by"
        f" {_percent(moorings.FIBRE_STRAIN)}."
    ),
    "mooring_buoy": "A buoy or line rises above the water, but keeps its buoyancy.",
    "omit_contact": (
        "MAP++ will give other tensions, because a hanging line lacks the flag `OMIT_CONTACT`."
    ),
    "line_current": (
        f"A mean tension is more than {_percent(moorings.OMITTED_TENSION)} too low, because the"
        " current deflects the line."
    ),
    "bathymetry": (
        f"The seabed deviates from a straight slope by more than {_percent(moorings.SAME_DEPTH)} of"
        " the depth."
    ),
    "rope_stiffness": (
        "Dynamic tensions are too low, because quasi-static ropes have only their static stiffness."
    ),
    "cable": "A power cable is compressed, exceeds its limits, or has no converged shape.",
    "slack_line": (
        f"A line goes slack with a probability above {_percent(results.SLACK_PROBABILITY)}. Snap"
        " loads are omitted."
    ),
    "taut_line": "A line becomes taut, and the statistics are not fully corrected for this.",
    "line_shape": (
        f"A line's fatigue load can be more than {_percent(WARNING_EFFECT)} too low, because the"
        " line changes its shape as the floater moves."
    ),
    "wakes": "The farm's wakes are not modelled.",
    "hydrodynamic_interaction": "The farm's floaters do not disturb each other's waves.",
    "shared_line_waves": "The lines between floaters lack wave loads.",
    "farm_deck": "fowtio omits or changes a feature of the farm's input.",
}
_MODES = {
    "balance": (
        "Weight and mooring forces differ from the buoyancy by more than"
        f" {_percent(equilibrium.IMBALANCE)}. With tendons, the limit is"
        f" {_percent(equilibrium.TENDON_IMBALANCE)}."
    ),
    "offset": (
        f"The mean tilt or yaw exceeds {equilibrium.SMALL_ANGLE:g}°, the mean heave"
        f" {_percent(equilibrium.SMALL_HEAVE)} of the draft, or the mean offset"
        f" {_percent(equilibrium.SMALL_OFFSET)} of the water depth."
    ),
    "natural_period": (
        "A natural period is unusual for a floating turbine. For example, the surge period should"
        f" be {_range(equilibrium.PERIODS['surge'])} s."
    ),
    "published_period": (
        "A natural period without wind and current differs from the published period by more than"
        f" {_percent(equilibrium.PUBLISHED_RTOL)}."
    ),
    "damping": (
        f"Without drag, a mode's damping is below {_percent(equilibrium.NEGATIVE_DAMPING)} or above"
        f" {_percent(equilibrium.HIGH_DAMPING)} of critical."
    ),
    "unstable": "A mode has negative damping, even with the drag of the load case.",
    "undamped": (
        "An almost undamped resonance makes a result too large or dependent on the duration."
    ),
    "light_damping": (
        f"A result depends on an uncertain damping. Another {_percent(results.DAMPING_MARGIN)} of"
        " critical damping would lower its standard deviation by more than"
        f" {_percent(frequencies.SENSITIVE)}."
    ),
}
_CONDITIONS = {
    "sea": (
        "The sea has no height, is steep enough to break, has an unusual period, or has a"
        f" significant height above {conditions.HIGHEST_SEA:g} m."
    ),
    "regular_wave": "The waves are regular, so some extremes and fatigue loads can be too large.",
    "current": (
        "A load case takes the deck's current although others have their own, the current exerts"
        " no force, or its effect on the wave spectrum is omitted."
    ),
    "wind": (
        f"The turbine operates above {conditions.CUT_OUT:g} m/s, has unusual turbulence, or lacks"
        " wind loads."
    ),
    "inflow": (
        "The turbine model lacks the wind shear, or the yaw error is too large for it. Constant"
        f" matrices allow {degrees(conditions.SMALL_YAW_ERROR):.0f}°."
    ),
    "tower_direction": (
        "The tower's response to oblique wind differs from OpenFAST's, because its stiffness in"
        f" that direction differs by more than {_percent(conditions.UNEQUAL_TOWER)}."
    ),
    "sea_spectrum": (
        f"The frequency grid misses more than {_percent(frequencies.MISSED_ENERGY)} of the wave"
        " energy, or the coefficients miss nearly all of it."
    ),
    "frequency_grid": (
        f"The frequency range excludes a resonance, or more than {_percent(ALERT_TOLERANCE)} of a"
        " variance."
    ),
    "unresolved_resonance": "The frequency grid is too coarse for a spectral peak.",
    "corrected": (
        "Some statistics come from nonlinear records, whereas spectra and RAOs remain linear."
    ),
    "large_motion": (
        f"Heel or yaw exceeds {linear_range.LARGE_ANGLE:g}°, or the offset"
        f" {_percent(linear_range.LARGE_OFFSET)} of the depth, and the statistics are not fully"
        f" corrected. An angle above {linear_range.CAPSIZING_ANGLE:g}° is an error."
    ),
    "air_gap": "Waves reach the tower base, or the keel leaves the water.",
    "omitted_physics": (
        "Without line dynamics or wave drift, the maximum tension or offset is more than"
        f" {_percent(WARNING_EFFECT)} too low."
    ),
}
_ROTOR = {
    "operation": (
        "The rotor table or the controller's rated values are implausible. For example, the tip"
        f" speed should be {_range(conditions.TIP_SPEEDS)} m/s."
    ),
    "open_loop": "Rotor speed and blade pitch are held constant, without a controller.",
    "baseline_controller": (
        "fowtio takes the deck's controller library to be the NREL 5 MW baseline."
    ),
    "generic_controller": "A generic controller replaces the real one.",
    "generic_rotor": "A generic rotor is parked or idles in wind, where it is inaccurate.",
    "rotor_fit": (
        "fowtio states how well a generic rotor matches your files. A misfit above"
        f" {_percent(WARNING_EFFECT)} is a warning."
    ),
    "no_blade_data": "Fatigue loads are too low, because constant matrices replace the blades.",
    "edgewise": "A blade or rotor mode is unstable, and the loads omit this vibration.",
    "blade_stall": (
        f"Gusts give a stalled blade negative damping for more than {_percent(rotor.STALLED)} of"
        " the time."
    ),
    "idling_at_rest": "The idling rotor can stop, but the results average over all azimuths.",
    "tower_resonance": (
        f"A rotor harmonic is within {_percent(REQUIRED_MARGIN)} of a tower frequency. The loads"
        " include this resonance."
    ),
    "turbulent_wake": (
        f"In lulls, the axial induction exceeds {rotor.TURBULENT_WAKE:g}, where the thrust is"
        " empirical."
    ),
    "minimum_pitch": "A rounding error in ROSCO can slow OpenFAST's rotor. fowtio is not affected.",
    "overspeed": (
        "The expected maximum rotor speed exceeds its limit. Without a stated limit, fowtio"
        f" assumes a shutdown at {results.SHUTDOWN:g} times the rated speed."
    ),
    "rotor_convergence": (
        f"The iteration between rotor and floater did not converge to {_percent(PASS_TOLERANCE)}."
    ),
    "sampling_error": (
        "A simulated standard deviation of the rotor has a random error above"
        f" {_percent(frequencies.SAMPLING_ERROR)}."
    ),
    "margin": (
        "The controller is too close to instability, or a new floater has too little yaw stiffness"
        " or too wide a tower."
    ),
    "gain_sign": "The proportional gain of the pitch controller changes its sign.",
}
_LINEARISATIONS = {
    "linearisation": "The linearisation files contradict the study, or lack data that it needs.",
    "azimuths": "The linearised azimuths are too few or unevenly spaced.",
    "thrust_with_drag": (
        "The thrust may include the tower's drag, because the files lack a thrust output."
    ),
    "missing_motions": (
        "The linearisation lacks platform motions, which therefore have no aerodynamic damping."
    ),
    "missing_modes": "The model lacks a mode that ElastoDyn's file switches on.",
    "trim": "OpenFAST did not reach a steady state before it linearised.",
    "stale_linearisation": (
        "The output folder also holds linearisations of another deck or other options."
    ),
    "periodicity": (
        "The average over the azimuth is inaccurate, for example because an eigenvalue varies by"
        f" more than {_percent(mbc.MAX_VARIATION)}."
    ),
    "unstable_mode": (
        "The averaged linearisation diverges, or has a damping below"
        f" {_percent(mbc.NEGATIVE_DAMPING)} of critical."
    ),
    "mixed_models": "The Campbell diagram connects modes of different models.",
    "beamdyn_states": (
        "Frequencies are too low, because OpenFAST writes BeamDyn's matrices in a frozen frame."
    ),
}
_DESIGN = {
    "assumed_wind": "The metocean record lacks the wind or its height.",
    "assumed_period": "The peak period is derived or assumed, because the record lacks it.",
    "metocean_fit": "A fitted distribution contradicts the record.",
    "short_record": (
        f"The metocean record covers less than {_percent(MIN_COVERAGE)} of a year, or less than"
        f" {_percent(MIN_COVERAGE / MAX_EXTRAPOLATION)} of the return period."
    ),
    "hindcast": (
        "A metocean record has doubtful values or gaps, or fowtio explains how it used the record."
    ),
    "load_table": "fowtio explains how it read a table of load cases or a scatter table.",
    "site_depth": (
        f"The water depths of site and model differ by more than {_percent(site_checks.DEEPER)}."
    ),
    "site_hub": (
        f"The hub heights of site and model differ by more than {_percent(site_checks.SAME_HUB)}."
    ),
    "site_duration": (
        "The duration of the site's sea states is assumed, or differs from `Duration`."
    ),
    "wind_range": "Load cases outside the turbine data use the nearest wind speed.",
    "interpolation": "The loads of some load cases are interpolated, with the stated error.",
    "safety_factor": "A safety factor or design factor reduces a load instead of raising it.",
    "design_physics": "The design loads include physics that the input files omit.",
    "missing_design_case": "Extremes are too low, because a design load case is missing.",
    "broken_line": "With a broken line, the floater drifts free or has no result.",
    "broken_line_heading": (
        "The remaining lines do not keep the floater's heading, so fowtio holds it."
    ),
    "fatigue_hours": (
        f"There is no fatigue verdict, because the hours cover less than {_percent(MIN_COVERAGE)}"
        " of a year, or more than a year."
    ),
    "fatigue_wind": (
        "There is no fatigue verdict, because the turbine operates at only one wind speed."
    ),
    "fatigue_turbulence": (
        "There is no fatigue verdict, because turbulence is missing or its mean intensity is below"
        f" {_percent(basis.MIN_MEAN_INTENSITY)}."
    ),
    "fatigue_conditions": (
        "There is no fatigue verdict, because the turbine is stopped or the sea is still in more"
        f" than {_percent(basis.MAX_INACTIVE)} of the hours."
    ),
    "fatigue_assumption": (
        "The fatigue damage omits the tower's resonance, or load cases without hours."
    ),
    "handover": "fowtio comments on the load cases that it selected for OpenFAST.",
    "no_design": "The optimisation found no design that passes.",
}
_VALIDATION = {
    "reference_data": "A record has a defect that can distort a comparison or a motion.",
    "not_compared": "Some records or coefficients could not be compared.",
    "no_replay": "A record could not be replayed, so only the prediction is compared.",
    "conditions_differ": "The compared sources have different waves, wind, depth or gravity.",
    "missing_file": "The deck lacks a file that OpenFAST needs.",
    "no_wind": "The OpenFAST runs lack wind loads, although the deck has aerodynamics.",
    "identifiability": (
        "The data hardly separate two calibrated coefficients, whose correlation exceeds"
        f" {CORRELATED:g}."
    ),
    "zero_damping": "The calibration fits poorly, with a coefficient at zero.",
    "calibration_in_wind": "Errors of the wind loads may bias the calibrated coefficients.",
}
_EXPORTS = {
    "history_step": "The time step misses peaks, so fatigue loads are too low.",
    "record_azimuth": "The rotor makes less than one revolution in the record.",
    "event_range": (
        "A simulated event leaves the valid range of the model, or a prescribed motion was"
        " recorded in another wind."
    ),
    "fmu_omission": "The FMU omits or simplifies an effect of the load case.",
    "fmu_error": "The FMU fails a self-test. After a gross failure, it is not written.",
    "fmu_lead_time": (
        "The chosen lead time causes errors in the response to waves. Errors above"
        f" {_percent(LEAD_TOLERANCE)} make this a warning."
    ),
    "fmu_range": "The FMU has left its valid range during a simulation.",
    "fmu_transient": (
        "The FMU's standard deviations are too high at first, because the start of the waves"
        f" causes a transient longer than {REPEAT_PERIOD:g} s."
    ),
    "fmu_unstable": "The FMU has a mode with negative damping at some wind speeds.",
    "state_space_error": (
        "A frequency response differs from the frequency-domain model by more than"
        f" {_percent(state_space.TOLERANCE)}."
    ),
    "state_space_undamped": (
        f"Responses are not checked near modes with less than {_percent(state_space.UNDAMPED)} of"
        " critical damping."
    ),
    "state_space_unstable": "The state space has an unstable pole.",
    "state_space_omission": "The state space lacks an input, or an effect of the load case.",
}

MEANINGS = {
    "Study and deck": _STUDY,
    "Masses and structure": _STRUCTURE,
    "Hydrodynamic coefficients": _COEFFICIENTS,
    "Moorings and farms": _MOORINGS,
    "Mean position and modes": _MODES,
    "Conditions and responses": _CONDITIONS,
    "Rotor and controller": _ROTOR,
    "Linearisation files": _LINEARISATIONS,
    "Sites and design loads": _DESIGN,
    "Validation and calibration": _VALIDATION,
    "Time series and exports": _EXPORTS,
}
"""One or two sentences for each code, by the heading under which it is listed."""
