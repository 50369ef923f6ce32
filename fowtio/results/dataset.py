"""The results of a study as labelled arrays in SI units."""

from __future__ import annotations

import datetime
from collections.abc import Sequence
from typing import Any

import numpy as np

from fowtio import __version__
from fowtio.alerts import Alert
from fowtio.analysis.assembly import Assembly
from fowtio.analysis.results import LoadCaseResult
from fowtio.report.netcdf import Variable
from fowtio.report.quantities import channel_label, display_unit
from fowtio.results.inputs import repeat_command
from fowtio.results.tables import split_spectra
from model.conventions import DOF_UNITS, PLATFORM_DOFS
from model.frequencies import integration_weights
from model.hydro.coefficients import infinite_added_mass, tabulated
from model.loads.line_tension import tension_along
from model.mooring.system import force_offset_curve, line_profiles, mooring_state
from model.system.assemble import all_parts, to_platform

CONVENTIONS = (
    "SI units, radians, rad/s. Complex amplitudes X in Re{X e^(+i omega t)}; phase 0 is a crest "
    "at the origin. "
    "Origin on the tower axis at still water, x downwind, z up; wave heading is the direction of "
    "propagation, "
    "counter-clockwise from +x. Spectra are one-sided, per rad/s. Channel names are those of "
    "OpenFAST; in SI units, "
    "so rotations in rad."
)
_MATRIX = "SI (N, m, rad) of row and column"
_DOF, _CHANNEL = "unit of the dof", "unit of the channel"
_SPECTRUM = f"({_CHANNEL})2/(rad/s)"


def attributes(
    model: Assembly, loads: Sequence[LoadCaseResult], alerts: Sequence[Alert] = ()
) -> dict[str, Any]:
    """Return the global attributes of the results of a study.

    Parameters
    ----------
    model : Assembly
        Model of the study.
    loads : sequence of LoadCaseResult
        Results of its states.
    alerts : sequence of Alert
        Of the model and its results.

    Returns
    -------
    dict
        Title, origin, conventions and site.
    """
    now = datetime.datetime.now(datetime.UTC).isoformat(timespec="seconds")
    return {
        "title": model.case.title,
        "study": model.case.path.name,
        "deck": model.deck.path.name,
        "deck_title": model.deck.title,
        "history": f"{now} {repeat_command(model)}",
        "notes": "\n".join(f"{a.severity}: {a}" for a in alerts),
        "gravity": model.deck.gravity,
        "water_density": model.deck.density,
        "water_depth": model.deck.depth,
        **state_attributes(loads),
    }


def state_attributes(loads: Sequence[LoadCaseResult]) -> dict[str, Any]:
    """Return the global attributes of the results of states without their model."""
    return {
        "source": f"fowtio {__version__}",
        "conventions": CONVENTIONS,
        "coordinates": "omega dof_unit channel_unit channel_people_unit channel_label",
        "statistics_duration": float(loads[0].statistics.duration),
    }


def variables(model: Assembly, loads: Sequence[LoadCaseResult]) -> dict[str, Variable]:
    """Return the results of a study as labelled arrays.

    Parameters
    ----------
    model : Assembly
        Model of the study.
    loads : sequence of LoadCaseResult
        Results of its states.

    Returns
    -------
    dict of str to Variable
        Dimensions: state, operating_point, frequency, heading (of a state; not a number where it
        has fewer than others), dof, mode, channel, gradient, line, motion (the six of the
        platform), contribution, and those of the hydrodynamic coefficients.
    """
    return {
        **state_variables(loads),
        **_points(model),
        **_contributions(model),
        **_hydro(model),
        **_moorings(model),
        **_moving_lines(model, loads),
    }


def state_variables(loads: Sequence[LoadCaseResult]) -> dict[str, Variable]:
    """Return transfer functions, spectra and statistics of states as labelled arrays.

    Parameters
    ----------
    loads : sequence of LoadCaseResult
        Results of states of one model.

    Returns
    -------
    dict of str to Variable
        The variables of `variables` that need no model.
    """
    return {**_coordinates(loads), **_states(loads), **_responses(loads), **_statistics(loads)}


def _coordinates(loads: Sequence[LoadCaseResult]) -> dict[str, Variable]:
    dofs, channels = loads[0].point.system.dofs, loads[0].channels
    omega = loads[0].response.excitation.omega
    return {
        "state": Variable("state", [item.state.name for item in loads]),
        "frequency": Variable("frequency", omega / (2 * np.pi), "frequency", "Hz"),
        "omega": Variable("frequency", omega, "angular frequency", "rad/s"),
        "dof": Variable("dof", dofs),
        "dof_column": Variable("dof_column", dofs),
        "dof_unit": Variable("dof", [DOF_UNITS.get(d, "m") for d in dofs]),
        "gradient": Variable("gradient", ["vertical", "lateral"]),
        "motion": Variable("motion", PLATFORM_DOFS),
        "motion_column": Variable("motion_column", PLATFORM_DOFS),
        "channel": Variable("channel", channels.names),
        "channel_unit": Variable("channel", channels.units),
        "channel_people_unit": Variable("channel", [display_unit(u)[0] for u in channels.units]),
        "channel_label": Variable("channel", [channel_label(n) for n in channels.names]),
    }


def _states(loads: Sequence[LoadCaseResult]) -> dict[str, Variable]:
    states, responses = [item.state for item in loads], [item.response for item in loads]
    drives = [r.excitation for r in responses]

    def sea(name: str, text: str, unit: str = "") -> Variable:
        values = [getattr(s.sea, name) for s in states]
        return Variable("state", [np.nan if v is None else v for v in values], text, unit)

    turbulence = [str(s.turbulence or "none") for s in states]
    headings = _padded([d.heading for d in drives])
    waves = _padded([d.wave_spectrum for d in drives])
    wind = [d.wind_spectrum for d in drives]
    gradients = [d.gradient_spectrum for d in drives]
    lateral = [d.lateral_spectrum for d in drives]
    drag = [r.drag_damping for r in responses]
    return {
        "state_wind_speed": Variable("state", [s.wind_speed for s in states], "mean wind", "m/s"),
        "state_turbulence": Variable("state", turbulence, "turbulence class or intensity"),
        "sea_kind": sea("kind", "wave spectrum"),
        "significant_height": sea("significant_height", "significant wave height", "m"),
        "wave_peak_period": sea("peak_period", "peak period of the waves", "s"),
        "sea_heading": sea("heading", "mean direction of wave propagation", "rad"),
        "wave_heading": Variable("state heading", headings, "direction of propagation", "rad"),
        "wave_spectrum": Variable(
            "state heading frequency", waves, "wave spectrum of each heading", "m2/(rad/s)"
        ),
        "wind_spectrum": Variable(
            "state frequency", wind, "wind speed spectrum of the whole rotor", "(m/s)2/(rad/s)"
        ),
        "lateral_spectrum": Variable(
            "state frequency",
            lateral,
            "lateral wind speed spectrum of the whole rotor",
            "(m/s)2/(rad/s)",
        ),
        "gradient_spectrum": Variable(
            "state frequency",
            gradients,
            "spectrum of the wind's vertical and lateral gradients, each; with a parked turbine of "
            "vertical gusts, in (m/s)2/(rad/s)",
            "(1/s)2/(rad/s)",
        ),
        "drag_damping": Variable("state motion motion_column", drag, "linearised drag", _MATRIX),
        "drag_iterations": Variable("state", [r.iterations for r in responses], "drag iterations"),
    }


def _responses(loads: Sequence[LoadCaseResult]) -> dict[str, Variable]:
    out = {}
    for name, results in (
        ("dof", [item.response for item in loads]),
        ("channel", [item.channels for item in loads]),
    ):
        text = f"transfer function of each {name} to"
        out[f"{name}_to_wave"] = Variable(
            f"state heading frequency {name}",
            _padded([r.to_wave for r in results]),
            f"{text} a wave of unit amplitude",
            f"unit of the {name} per m",
        )
        out[f"{name}_to_wind"] = Variable(
            f"state frequency {name}",
            [r.to_wind for r in results],
            f"{text} the wind speed",
            f"unit of the {name} per (m/s)",
        )
        out[f"{name}_to_lateral"] = Variable(
            f"state frequency {name}",
            [r.to_lateral for r in results],
            f"{text} the lateral wind speed",
            f"unit of the {name} per (m/s)",
        )
        out[f"{name}_to_gradients"] = Variable(
            f"state gradient frequency {name}",
            [r.to_gradients for r in results],
            f"{text} a gradient of the wind",
            f"unit of the {name} per (m/s/m)",
        )
    spectra = np.array([split_spectra(item) for item in loads])
    part = "part of the response spectrum that {} cause"
    for name, values, text in (
        ("spectrum", [item.spectra for item in loads], "response spectrum"),
        ("spectrum_waves", spectra[:, 0], part.format("waves")),
        ("spectrum_wind", spectra[:, 1], part.format("wind and rotation")),
    ):
        out[name] = Variable("state frequency channel", values, text, _SPECTRUM)
    return out


def _statistics(loads: Sequence[LoadCaseResult]) -> dict[str, Variable]:
    return {
        name: Variable(
            "state channel",
            [getattr(i if name == "peak_period" else i.statistics, name) for i in loads],
            text,
            unit,
        )
        for name, text, unit in (
            ("mean", "mean", _CHANNEL),
            ("std", "standard deviation", _CHANNEL),
            (
                "extreme",
                "expected largest deviation above the mean in statistics_duration",
                _CHANNEL,
            ),
            (
                "extreme_below",
                "expected largest deviation below the mean in statistics_duration",
                _CHANNEL,
            ),
            ("skewness", "skewness", "1"),
            ("kurtosis", "excess kurtosis", "1"),
            ("zero_crossing_period", "mean zero-upcrossing period", "s"),
            ("equivalent", "damage-equivalent range at 1 Hz", _CHANNEL),
            ("exponent", "Wohler exponent of the damage-equivalent range", "1"),
            ("peak_period", "period of the spectrum's largest value", "s"),
        )
    }


def _points(model: Assembly) -> dict[str, Variable]:
    points, names = model.points, _modes(model)
    square, by_mode = "operating_point dof dof_column", "operating_point mode"
    shape = np.full((len(points), len(points[0].system.dofs), len(names)), np.nan, dtype=complex)
    frequency, infinite, damping = np.full((3, len(points), len(names)), np.nan)
    for i, point in enumerate(points):
        at = [names.index(n) for n in point.modes.names]
        frequency[i, at], infinite[i, at] = point.modes.frequency, point.modes.frequency_infinite
        damping[i, at], shape[i][:, at] = point.modes.damping_ratio, point.modes.shape
    offset = [p.mean.offset for p in points]
    speed = [p.turbine.rotor_speed for p in points]
    undamped = "undamped natural frequency"
    at_infinity = f"{undamped} with the added mass at infinite frequency"
    mass = [p.system.mass for p in points]
    losses = [p.system.damping for p in points]
    stiffness = [p.mean.stiffness for p in points]
    speeds = [p.wind_speed for p in points]
    return {
        "operating_point": Variable("operating_point", speeds, "mean wind", "m/s"),
        "mode": Variable("mode", names),
        "mean_offset": Variable("operating_point dof", offset, "mean offset", _DOF),
        "rotor_speed": Variable("operating_point", speed, "rotor speed", "rad/s"),
        "mass": Variable(square, mass, "mass without added mass", _MATRIX),
        "damping": Variable(square, losses, "damping without radiation and drag", _MATRIX),
        "stiffness": Variable(square, stiffness, "total stiffness about the mean offset", _MATRIX),
        "natural_frequency": Variable(by_mode, frequency, undamped, "rad/s"),
        "natural_frequency_infinite": Variable(by_mode, infinite, at_infinity, "rad/s"),
        "damping_ratio": Variable(by_mode, damping, "damping ratio without drag", "1"),
        "mode_shape": Variable("operating_point dof mode", shape, "natural mode", _DOF),
    }


def _contributions(model: Assembly) -> dict[str, Variable]:
    """Return the parts of the equation of motion, zero where an operating point lacks one."""
    parts = [{p.name: p for p in all_parts(point.system, point.mean)} for point in model.points]
    names = list(dict.fromkeys(n for of_point in parts for n in of_point))
    sources = [[p[n].source if n in p else "" for n in names] for p in parts]
    line = "operating_point contribution dof"
    out = {
        "contribution": Variable("contribution", names),
        "contribution_source": Variable("operating_point contribution", sources),
    }
    for key, dims, text, unit in (
        ("mass", f"{line} dof_column", "mass of each part", _MATRIX),
        ("damping", f"{line} dof_column", "damping of each part", _MATRIX),
        ("stiffness", f"{line} dof_column", "stiffness of each part", _MATRIX),
        ("force", line, "force of each part at its point", "N, N m"),
        ("point", line, "offset at which that force acts", _DOF),
    ):
        nothing = np.zeros_like(getattr(parts[0][names[0]], key))
        values = [[getattr(p[n], key) if n in p else nothing for n in names] for p in parts]
        out[f"contribution_{key}"] = Variable(dims, values, text, unit)
    return out


def _hydro(model: Assembly) -> dict[str, Variable]:
    hydro = tabulated(model.hydro)
    frequency, heading, square = "hydro_frequency", "hydro_heading", "motion motion_column"
    omega_text = "angular frequency of the hydrodynamic coefficients"
    infinite = infinite_added_mass(hydro)
    damping = hydro.radiation_damping
    out = {
        frequency: Variable(frequency, hydro.omega, omega_text, "rad/s"),
        "added_mass": Variable(f"{frequency} {square}", hydro.added_mass, "added mass", _MATRIX),
        "radiation_damping": Variable(
            f"{frequency} {square}", damping, "radiation damping", _MATRIX
        ),
        "added_mass_infinite": Variable(
            square, infinite, "added mass at infinite frequency", _MATRIX
        ),
    }
    if hydro.hydrostatic_stiffness is not None:
        text = "stiffness of buoyancy, without weight"
        out["hydrostatic_stiffness"] = Variable(square, hydro.hydrostatic_stiffness, text, _MATRIX)
    if hydro.excitation is not None:
        text, dims = "wave heading of the excitation", f"{heading} {frequency} motion"
        out[heading] = Variable(heading, hydro.heading, text, "rad")
        out["excitation"] = Variable(dims, hydro.excitation, "wave excitation", "N/m, N m/m")
    return out


def _moorings(model: Assembly) -> dict[str, Variable]:
    system, states = model.deck.mooring, [p.mean.mooring for p in model.points]
    if system is None:
        return {}
    point, line = "operating_point", "operating_point line"
    profiles = [line_profiles(system, s) for s in states]
    shapes, tensions = ([profile[k] for profile in profiles] for k in (0, 1))
    offset, force, moved = force_offset_curve(system, 0.0, [s.offset for s in states])
    out = {
        "line": Variable("line", [str(n) for n in system.line_names], "mooring line"),
        "line_position": Variable(
            f"{line} line_node axis", shapes, "shape of the lines, x, y, z", "m"
        ),
        "line_tension": Variable(
            f"{line} line_node",
            tensions,
            "mean tension along the lines, from their first ends",
            "N",
        ),
        "mooring_offset": Variable("mooring_offset", offset, "platform moved along x", "m"),
        "mooring_offset_force": Variable(
            "mooring_offset", force, "restoring force of the moorings", "N"
        ),
        "mooring_offset_tension": Variable(
            "mooring_offset line",
            moved.fairlead_tension,
            "fairlead tension of the platform moved along x",
            "N",
        ),
    }
    for key, name, dims, text, unit in (
        ("fairlead_tension", "", line, "mean tension at end B, the fairlead of a whole line", "N"),
        ("anchor_tension", "", line, "mean tension at end A, the anchor of a whole line", "N"),
        ("grounded_length", "", line, "length on the seabed", "m"),
        ("tension_gradient", "", f"{line} motion", "fairlead tension per motion", "N/m, N/rad"),
        ("force", "mooring_", f"{point} motion", "force of the moorings", "N, N m"),
        ("stiffness", "mooring_", f"{point} motion motion_column", "mooring stiffness", _MATRIX),
    ):
        out[name + key] = Variable(dims, [getattr(s, key) for s in states], text, unit)
    return out


def _moving_lines(model: Assembly, loads: Sequence[LoadCaseResult]) -> dict[str, Variable]:
    """Return the deviation of the tension along moving lines."""
    if model.deck.mooring is None or any(item.response.lines is None for item in loads):
        return {}
    deviation = []
    for item in loads:
        system, offset = item.point.system, item.point.mean.offset + item.response.offset
        state = mooring_state(model.deck.mooring, to_platform(system, offset))
        _, spectra = tension_along(model.deck.mooring, state, item.response)
        deviation.append(np.sqrt(spectra @ integration_weights(item.response.excitation.omega)))
    text = "standard deviation of the tension along moving lines, from their first ends"
    return {"line_tension_std": Variable("state line line_element", deviation, text, "N")}


def _padded(arrays: Sequence[np.ndarray]) -> np.ndarray:
    """Return arrays of different lengths as one, filled up with not-a-number."""
    longest = max(len(a) for a in arrays)
    out = np.full((len(arrays), longest, *arrays[0].shape[1:]), np.nan, dtype=arrays[0].dtype)
    for row, array in zip(out, arrays, strict=True):
        row[: len(array)] = array
    return out


def _modes(model: Assembly) -> list[str]:
    return list(dict.fromkeys(n for p in model.points for n in p.modes.names))
