"""What the explorer's page knows of a design: responses over sea and heading, scene, modes."""

from __future__ import annotations

import string
from collections.abc import Sequence
from dataclasses import replace
from typing import Any

import numpy as np

from fowtio.analysis.analyse import spectra_of_states, state_response, state_wind
from fowtio.analysis.assembly import Assembly, OperatingPoint, build
from fowtio.analysis.turbine.controlled import ClosedLoopRotor
from fowtio.floater.scene import Scene, deck_scene
from fowtio.progress import log
from fowtio.report.quantities import (
    CHANNEL_DOFS,
    display_unit,
    dof_label,
    panel_label,
    worth_drawing,
)
from fowtio.results.explorer.surface import (
    HEIGHTS,
    PERIODS,
    compress,
    highest,
    node_seas,
    node_weights,
    polynomials,
)
from fowtio.study.load_cases import LoadCase
from model.conventions import PLATFORM_DOFS
from model.environment.sea import SeaState, default_gamma, wave_spectrum
from model.environment.wind import standard_deviation
from model.frequencies import integration_weights
from model.hydro.coefficients import headings_cover
from model.loads.channels import (
    ROTOR_CHANNELS,
    ChannelResponse,
    channel_mean,
    channel_response,
    response_spectra,
    spectra_by_cause,
)
from model.loads.extremes import expected_deviations, upcrossing_rate
from model.loads.fatigue import stress_moments, wohler_exponents
from model.loads.non_gaussian import channel_shape
from model.mooring.system import line_profiles, mooring_state
from model.system.response import Response

HOUR = 3600.0  # s
GAMMA = 2.0  # peak factor of the seas that drag is linearised for
HEADINGS = np.radians(np.arange(-135.0, 181.0, 45.0))
_BRIEF = 4  # operating points in the page beside a report
_STEP = np.array([0.5] * 3 + [0.01] * 3)  # m, rad: of the platform, for shapes of moved lines
_LEAST_WAVES = 1e-4  # of the largest wave spectrum: frequencies with less count as if they had it
_LINE_POINTS = 31
_SPECTRA = "jonswap", "pierson_moskowitz"
_PARTS = "wave", "rest", "wind"
_TRIALS = 12  # seas at each operating point that the interpolation is compared with
_FINE, _COARSE = (
    2e-4,
    2e-3,
)  # of a standard deviation, smaller parts are not stored: brief, whole page
_NEGLIGIBLE = 0.05  # of a channel's largest standard deviation
_LETTERS = np.array([*(string.ascii_letters + string.digits + "+/")], dtype="S1")


def numbers(values: np.ndarray, letters: int = 2) -> dict[str, Any]:
    """Return an array as text, some letters for each number, with a scale for each row of the last
    axis.
    """
    values = np.asarray(values, dtype=float)
    rows = values.reshape(-1, values.shape[-1]) if values.size else np.zeros((0, 1))
    largest = len(_LETTERS) ** letters // 2 - 1
    scale = np.maximum(np.abs(rows).max(axis=1, initial=0.0), 1e-30) / largest
    places = np.round(rows / scale[:, None]).astype(int) + largest
    digits = places[..., None] // len(_LETTERS) ** np.arange(letters)[::-1] % len(_LETTERS)
    return {
        "shape": values.shape,
        "scale": [float(f"{s:.6g}") for s in scale],
        "data": _LETTERS[digits].tobytes().decode(),
    }


def design_data(model: Assembly, *, brief: bool = False) -> dict[str, Any]:
    """Return all that the page needs of one design, in SI units.

    Parameters
    ----------
    brief : bool
        Only the operating points and headings of the study, and not more than four points.
    """
    known, outputs, points, amplitudes = model.points, model.points[0].outputs, [], []
    if brief:
        chosen = known[:: -(-len(known) // _BRIEF)]
    else:
        compass = {point.wind_speed for point in known}
        model = _at_all_speeds(model)
        chosen = sorted(model.points, key=lambda p: p.wind_speed)
    root = _band_roots(model.omega)
    for point in chosen:
        log.info(f"solving the seas of {point.label}")
        around = not brief and point.wind_speed in compass
        data, amplitude = _point_data(model, point, around)
        points.append(data)
        amplitudes.append({name: values * root[name] for name, values in amplitude.items()})
    exponents = wohler_exponents(outputs.names).tolist()
    return {
        "title": model.case.title or model.case.path.stem,
        "start": _start(model.states),
        "omega": model.omega,
        "channels": [
            {"name": n, "label": panel_label(n), "unit": display_unit(u), "exponent": m}
            for n, u, m in zip(outputs.names, outputs.units, exponents, strict=True)
        ],
        "shapes": _packed(points, amplitudes, _FINE if brief else _COARSE),
        "units": {name: 1 / values for name, values in root.items()},
        "points": points,
        "scene": _scene(deck_scene(model.deck, model.case.hull)),
    }


def further_speeds(model: Assembly) -> list[float]:
    """Return whole wind speeds [m/s] between those of the study, for the page's control."""
    known = [p.wind_speed for p in model.points]
    windy = [*model.case.wind_speeds, *known] if any(known) else []
    speeds = np.arange(
        np.ceil(min(filter(None, windy), default=0.0)), max(windy, default=-1) + 0.01
    )
    return [float(s) for s in speeds if min(abs(s - k) for k in known) > 0.25]


def _at_all_speeds(model: Assembly) -> Assembly:
    """Return the model as tables of states have it, also at the further speeds of the control.

    There in the wind of the study's first state with wind.
    """
    further, windy = further_speeds(model), [s for s in model.states if s.wind_speed]
    states = [replace(windy[0], name=f"{speed:g} m/s", wind_speed=speed) for speed in further]
    return build(model.case, states=[*model.states, *states])


def _start(states: Sequence[LoadCase]) -> dict[str, float]:
    """Return sea and wind speed of the first state with a spectrum that the controls have."""
    state = next((s for s in states if s.sea.kind in _SPECTRA), states[0])
    sea, out = state.sea, {"speed": state.wind_speed}
    if sea.kind in _SPECTRA:
        height, period = sea.significant_height, sea.peak_period
        given = default_gamma(height, period) if sea.gamma is None else sea.gamma
        out |= {"hs": height, "tp": period, "gamma": given if sea.kind == "jonswap" else 1.0}
        out["heading"] = float(np.degrees(sea.heading))
    return out


def _point_data(
    model: Assembly, point: OperatingPoint, compass: bool
) -> tuple[dict[str, Any], dict[str, np.ndarray]]:
    """Return mean values, statistics and modes of one operating point, and `_amplitudes`."""
    state = next(s for s in model.states if model.at_state(s) is point)
    wind, headings = state_wind(model, state), _headings(model, point, compass)
    height, period = node_seas()
    solved = [solve_seas(model, point, state, h, height, period) for h in headings]
    channels = [channel_response(point.outputs, response) for response in solved]
    amplitude = _amplitudes(channels, solved, height)
    calm = solve_seas(model, point, state, headings[0], np.array([1e-3]), period[:1])
    mean = channel_mean(point.outputs, calm)[0]
    drift = np.stack([c.mean - mean for c in channels]) / height[:, None] ** 2
    growth = np.stack([channel.growth for channel in channels])
    rotor = None if wind is None else model.rotors[model.points.index(point)]
    factors = [_deviations(point, rotor, r, c) for r, c in zip(solved, channels, strict=True)]
    size, above, below = np.stack(factors, axis=2)
    data = {
        "label": point.label,
        "speed": point.wind_speed,
        "turbulence": 0.0 if wind is None else standard_deviation(wind) / point.wind_speed,
        "headings": np.degrees(headings).round(6).tolist(),
        "mean": mean,
        "drift": _over_seas(np.moveaxis(drift, -1, 0)),
        "growth": _over_seas(np.moveaxis(growth, -1, 0)),
        "size": _over_seas(size),
        "above": _over_seas(above),
        "below": _over_seas(below),
        "phase": numbers(_phases(channels)),
        "modes": _modes(point),
        "lines": _lines(point),
        "errors": _errors(model, point, state, headings[0], amplitude),
    }
    return data, amplitude


def _over_seas(values: np.ndarray) -> dict[str, Any]:
    """Return values (..., k) at the nodes as factors of the polynomials between them."""
    return numbers(values @ polynomials().T)


def _headings(model: Assembly, point: OperatingPoint, compass: bool) -> np.ndarray:
    """Return headings around the compass where the data have them, or those of the states."""
    if compass and all(headings_cover(model.hydro, heading) for heading in HEADINGS):
        return HEADINGS
    return np.unique([s.sea.heading for s in model.states if model.at_state(s) is point])


def solve_seas(
    model: Assembly,
    point: OperatingPoint,
    state: LoadCase,
    heading: float,
    height: np.ndarray,
    period: np.ndarray,
) -> Response:
    """Return the responses to seas of one heading [rad] in the wind of a state."""
    seas = [
        SeaState(significant_height=h, peak_period=t, gamma=GAMMA, heading=heading)
        for h, t in zip(height, period, strict=True)
    ]
    drive = spectra_of_states(model, [replace(state, sea=sea, more_seas=()) for sea in seas])
    return state_response(model, point, drive, None)[0]


def _deviations(
    point: OperatingPoint,
    rotor: ClosedLoopRotor | None,
    response: Response,
    channels: ChannelResponse,
) -> np.ndarray:
    """Return σ and the largest deviations above and below the mean in an hour (3, c, k).

    They are over the σ of the spectrum, from which that of a rotor with its controller differs.
    """
    spectra = response_spectra(channels, response).swapaxes(-1, -2)
    m0, _, m2, _ = np.moveaxis(stress_moments(spectra, response.excitation.omega), -1, 0)
    std, shape = np.sqrt(m0), channel_shape(point.outputs, response, m0)
    both = expected_deviations(std, upcrossing_rate(m0, m2), HOUR, channels.growth, shape)
    out = np.stack([std, *both])
    if rotor is not None:
        figures, index = rotor.statistics(response), [channels.index(n) for n in ROTOR_CHANNELS]
        above, below = figures.highest - figures.mean, figures.mean - figures.lowest
        out[..., index] = figures.std, above, below
    return (out / np.maximum(std, 1e-30)).swapaxes(-1, -2)


def _amplitudes(
    channels: Sequence[ChannelResponse], solved: Sequence[Response], height: np.ndarray
) -> dict[str, np.ndarray]:
    """Return the amplitudes (h, k, c, n) of the three parts of the response spectra.

    "wave" follows the wave, per metre of its amplitude; "rest" is what waves cause incoherently,
    per metre of significant height; "wind" is what the wind causes.
    """
    wind = np.stack([spectra_by_cause(c, r)[1] for c, r in zip(channels, solved, strict=True)])
    rest = np.stack([c.incoherent for c in channels]) / height[:, None, None] ** 2
    return {
        "wave": np.stack([np.abs(c.transfer[:, :, 0]) for c in channels]),
        "rest": np.sqrt(np.maximum(rest, 0.0)).swapaxes(-1, -2),
        "wind": np.sqrt(wind).swapaxes(-1, -2),
    }


def _band_roots(omega: np.ndarray) -> dict[str, np.ndarray]:
    """Return factors (n,) on amplitudes whose squares then add up to variances in large waves."""
    seas = [
        SeaState(significant_height=h, peak_period=t, gamma=GAMMA)
        for h, t in zip(*node_seas(), strict=True)
    ]
    waves = np.max([wave_spectrum(sea, omega) for sea in seas], axis=0)
    weight = integration_weights(omega)
    large = np.sqrt(weight * np.maximum(waves, _LEAST_WAVES * waves.max()))
    return {"wave": large, "rest": np.sqrt(weight), "wind": np.sqrt(weight)}


def _packed(
    points: Sequence[dict[str, Any]], amplitudes: Sequence[dict[str, np.ndarray]], resolution: float
) -> dict[str, list[dict[str, Any]]]:
    """Return the shapes over frequency that all points combine their amplitudes of.

    Each point is given its factors on them.
    """
    size = [np.sqrt(sum((a**2).sum(axis=-1) for a in parts.values())) for parts in amplitudes]
    ends, shapes = np.cumsum([len(s) for s in size])[:-1], {}
    for name in _PARTS:
        values = np.concatenate([a[name] for a in amplitudes])
        pairs = compress(values, np.concatenate(size), resolution)
        shapes[name] = [numbers(right, letters=3) for _, right in pairs]
        own = zip(*(np.split(left.swapaxes(1, 2), ends) for left, _ in pairs), strict=True)
        for point, factors in zip(points, own, strict=True):
            point[name] = [_over_seas(values) for values in factors]
    return shapes


def _errors(
    model: Assembly,
    point: OperatingPoint,
    state: LoadCase,
    heading: float,
    amplitude: dict[str, np.ndarray],
) -> list[float]:
    """Return relative errors of interpolated standard deviations in seas between the nodes.

    At the first heading of the amplitudes.
    """
    rng, weight = np.random.default_rng(0), integration_weights(model.omega)
    period = rng.uniform(*PERIODS, _TRIALS)
    height = rng.uniform(HEIGHTS[0], highest(period))
    response = solve_seas(model, point, state, heading, height, period)
    exact = response_spectra(channel_response(point.outputs, response), response)
    nodes = node_weights(height, period)
    wave, rest, wind = (np.tensordot(nodes, amplitude[name][0], 1) ** 2 for name in _PARTS)
    waves = response.excitation.wave_spectrum
    spectrum = wave * waves + rest * height[:, None, None] ** 2 + wind
    std, ours = np.sqrt(weight @ exact), np.sqrt(spectrum @ weight)
    shown = std > _NEGLIGIBLE * std.max(axis=0)
    large = worth_drawing(point.outputs.names, point.outputs.units, std.max(axis=0))
    shown &= np.isin(np.arange(std.shape[1]), large)
    return (ours[shown] / std[shown] - 1).tolist()


def _phases(channels: Sequence[ChannelResponse]) -> np.ndarray:
    """Return the phases (h, 6, n) of the platform motions [rad], in the middle of all seas."""
    names = [name for name, dof in CHANNEL_DOFS.items() if dof in PLATFORM_DOFS]
    middle = channels[0].transfer.shape[0] // 2
    motion = np.zeros((len(channels), 6, channels[0].transfer.shape[-1]), dtype=complex)
    for h, channel in enumerate(channels):
        for k, name in enumerate(names):
            if name in channel.names:
                motion[h, k] = channel.transfer[middle, channel.index(name), 0]
    return np.angle(motion)


def _modes(point: OperatingPoint) -> list[dict[str, Any]]:
    """Return name, period [s], damping ratio and platform motion of the modes."""
    modes, dofs = point.modes, point.system.dofs
    shown = [dofs.index(d) if d in dofs else None for d in PLATFORM_DOFS]
    return [
        {
            "label": dof_label(name),
            "period": 2 * np.pi / frequency,
            "damping": damping,
            "shape": [[0.0, 0.0] if k is None else [s[k].real, s[k].imag] for k in shown],
        }
        for name, frequency, damping, s in zip(
            modes.names, modes.frequency, modes.damping_ratio, modes.shape.T, strict=True
        )
    ]


def _lines(point: OperatingPoint) -> dict[str, Any] | None:
    """Return the shapes (l, p, 3) of the mooring lines and how they follow the platform (6, l, p,
    3).
    """
    system, state = point.system.mooring, point.mean.mooring
    if system is None or state is None:
        return None

    def shape(offset: np.ndarray) -> np.ndarray:
        return line_profiles(system, mooring_state(system, offset), _LINE_POINTS)[0]

    rates = [
        (shape(state.offset + step) - shape(state.offset - step)) / (2 * step.max())
        for step in np.diag(_STEP)
    ]
    flat = np.reshape(rates, (len(rates), -1))
    return {"shape": numbers(shape(state.offset)), "rates": numbers(flat)}


def _scene(scene: Scene) -> dict[str, Any]:
    """Return the geometry of hull and turbine [m]."""
    rotor, tower = scene.structure.rotor, scene.structure.tower
    return {
        "start": scene.start,
        "end": scene.end,
        "diameter": scene.diameter,
        "panels": scene.panels.round(2),
        "depth": scene.depth,
        "tower": [tower.base_height, tower.top_height],
        "hub": [float(rotor.apex[0]), scene.structure.hub_height],
        "rotor": rotor.diameter / 2,
        "blades": rotor.blades,
    }
