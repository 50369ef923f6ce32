"""Linear output channels: motions, the channels of the turbine and mooring tensions."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import combinations_with_replacement
from typing import Any

import numpy as np
from numpy.typing import ArrayLike

from model.conventions import PLATFORM_DOFS, dof_unit, euler_angles
from model.describe import brief_repr
from model.dynamics.dofs import Dofs, reindex
from model.dynamics.excitation import WIND_INPUTS, Excitation
from model.dynamics.force import Channel, ForceChannels
from model.dynamics.motion import as_real, polynomial, real_product
from model.dynamics.solve import to_input
from model.environment.airy import wavenumber
from model.mooring.channels import fairlead_channels
from model.mooring.dynamic import nonlinear_variance_factor
from model.system.assemble import MeanPosition, System, to_platform
from model.system.response import Response
from model.turbine.control.response import ROTOR_SIGNALS
from model.turbine.structure.frame import displaced_point
from model.turbine.structure.interface import LinearTurbine
from model.turbine.structure.tower import TOWER_MODES

MOTION_CHANNELS = {
    "surge": ("PtfmSurge", "m"),
    "sway": ("PtfmSway", "m"),
    "heave": ("PtfmHeave", "m"),
    "roll": ("PtfmRoll", "rad"),
    "pitch": ("PtfmPitch", "rad"),
    "yaw": ("PtfmYaw", "rad"),
    "tower_fa1": ("TTDspFA", "m"),
    "tower_ss1": ("TTDspSS", "m"),
    "rotor_speed": ("RotSpeed", "rad/s"),
    "blade_pitch": ("BldPitch1", "rad"),
    "generator_torque": ("GenTq", "N m"),
    "generator_power": ("GenPwr", "W"),
    "rotor_thrust": ("RtAeroFxh", "N"),
}
ROTOR_CHANNELS = tuple(MOTION_CHANNELS[name][0] for name in ROTOR_SIGNALS)
_CHANNEL_AXIS = {  # of the arrays of `LinearOutputs`
    "position": -2,
    "velocity": -2,
    "acceleration": -2,
    "wind": 0,
    "mean": -1,
    "wave_point": -2,
    "curvature": -3,
}


@dataclass(frozen=True, eq=False, kw_only=True)
class LinearOutputs:
    """Channels y = mean + P x + V x' + A x'' + w u of motions x about the mean and the wind u.

    Some have a second derivative Q. The `ForceChannels` of a response change those of their names.

    Attributes
    ----------
    names, units : tuple of str
        Of the c channels.
    position, velocity, acceleration : (..., c, q) array
        P, V and A; leading axes are designs.
    wind : (c, 4) array
        w for the rotor-averaged wind, the lateral wind, and the vertical and lateral gradient.
    mean : (..., c) array
    wave_point : (..., c, 2) array
        Position [m] whose undisturbed wave elevation a channel contains, NaN for none.
    curvature : (..., c, q, q) array
        Q
    turbine_rows : (c, p) array
        The channels per unit of the rows of a `LinearTurbine`; p is 0 without one.
    lag : callable or None
        Returns what these rows (n, p, q) add per unit motion at frequencies (n,) [rad/s].
    depth, gravity : float
        Of the water for `wave_point` [m], [m/s²].
    resultants : bool
        Whether the statistics include those of `model.loads.resultants`.
    in_response : tuple of callable
        Each returns what a response adds to some of the channels, beside its own `force_channels`.
    """

    names: tuple[str, ...]
    units: tuple[str, ...]
    position: np.ndarray
    velocity: np.ndarray
    acceleration: np.ndarray
    wind: np.ndarray
    mean: np.ndarray
    wave_point: np.ndarray
    curvature: np.ndarray
    turbine_rows: np.ndarray
    lag: Callable[[np.ndarray], np.ndarray] | None = None
    depth: float = np.inf
    gravity: float = 9.80665
    resultants: bool = True
    in_response: tuple[Callable[[Response], ForceChannels], ...] = ()

    __repr__ = brief_repr

    def select(self, names: Sequence[str]) -> LinearOutputs:
        """Return some of the channels."""
        index = [self.names.index(name) for name in names]
        return replace(
            self,
            names=tuple(names),
            units=tuple(self.units[k] for k in index),
            turbine_rows=self.turbine_rows[index],
            **{key: getattr(self, key).take(index, axis) for key, axis in _CHANNEL_AXIS.items()},
        )

    def force_channels(self, response: Response) -> list[ForceChannels]:
        """Return the terms of channels that depend on the linearisation of a response."""
        return [*response.force_channels, *(terms(response) for terms in self.in_response)]

    def of_turbine(self, rows: np.ndarray) -> np.ndarray:
        """Return the channels (..., c, k) that rows (..., p, k) of the turbine contribute to."""
        used = np.flatnonzero(self.turbine_rows.any(axis=0))  # most rows only drive the motions
        return real_product(self.turbine_rows[:, used], rows[..., used, :])

    def to_wind(self, excitation: Excitation, count: int | None = None) -> np.ndarray:
        """Return the direct part (c, k, n or 1) of the channels per unit of k wind inputs.

        These are the first `count`, by default all.
        """
        if excitation.wind_loads is None:
            return self.wind[:, :count, None]
        out = np.moveaxis(self.of_turbine(excitation.wind_loads[..., :count]), 0, -1)
        out[:, :WIND_INPUTS] += (self.wind.T * ~self.turbine_rows.any(axis=1)).T[:, :count, None]
        return out

    def rows(self, omega: np.ndarray) -> np.ndarray:
        """Return P + iω V - ω² A (..., n, c, q) at frequencies (n,) [rad/s]."""
        return polynomial((self.position, self.velocity, self.acceleration), omega)


@dataclass(frozen=True, eq=False, kw_only=True)
class ChannelResponse:
    """Channels of one response, or of many with a leading axis.

    Attributes
    ----------
    names, units : tuple of str
        Of the c channels.
    transfer : (..., c, r, n) complex array
        Per unit of each input, as the motions of the `Response`.
    headings : int
        Number of inputs that are waves.
    mean : (..., c) array
    incoherent : (..., n, c) array
        One-sided spectra per rad/s that no input causes linearly.
    nonlinearity : (..., c) array
        Power of the amplitude of the inputs with which that of a channel grows, 1 for linear ones.
    turning : (..., n, c) array
        One-sided spectra per rad/s of periodic loads, and of the cyclic loads of a single blade.
    """

    names: tuple[str, ...]
    units: tuple[str, ...]
    transfer: np.ndarray
    headings: int
    mean: np.ndarray
    incoherent: np.ndarray
    nonlinearity: np.ndarray
    turning: np.ndarray | float = 0.0

    __repr__ = brief_repr

    @property
    def to_wave(self) -> np.ndarray:
        """Transfer functions (..., m, n, c) per metre of wave amplitude at each heading."""
        return np.moveaxis(self.transfer[..., : self.headings, :], -3, -1)

    @property
    def to_wind(self) -> np.ndarray:
        """Transfer functions (..., n, c) per m/s of wind."""
        return to_input(self.transfer, self.headings)

    @property
    def to_lateral(self) -> np.ndarray:
        """Transfer functions (..., n, c) per m/s of lateral wind."""
        return to_input(self.transfer, self.headings + 1)

    @property
    def to_gradients(self) -> np.ndarray:
        """Transfer functions (..., 2, n, c) per 1/s of the vertical and lateral wind gradient."""
        return np.stack([to_input(self.transfer, self.headings + k) for k in (2, 3)], axis=-3)

    def index(self, name: str) -> int:
        """Return the index of a channel; raise KeyError with the known names."""
        if name not in self.names:
            raise KeyError(f"no channel {name}; there are {', '.join(self.names)}")
        return self.names.index(name)


def linear_outputs(
    system: System,
    mean: MeanPosition,
    turbine: LinearTurbine | None = None,
    reference_point: ArrayLike = (0.0, 0.0, 0.0),
) -> LinearOutputs:
    """Return the standard channels of a model about its mean position.

    They are the motions of a reference point (3,) [m], the tower-top deflections, the channels of
    the turbine, the fairlead tensions and the channels of the user's forces.
    """
    parts = [_motions(system, mean, np.asarray(reference_point))]
    if turbine is not None:
        names = [*parts[0].names, *(n for n in turbine.channels.names if n not in parts[0].names)]
        others = parts[0].select([n for n in parts[0].names if n not in turbine.channels.names])
        parts = [join_outputs([others, _turbine_outputs(system, mean, turbine)]).select(names)]
    if system.mooring is not None and mean.mooring is not None:
        stiffness = reindex(mean.stiffness, system.dofs, PLATFORM_DOFS, 0, 1)
        tensions = fairlead_channels(system.mooring, mean.mooring, stiffness)
        parts.append(force_outputs(tensions, PLATFORM_DOFS, system.dofs))
    outputs = join_outputs([*parts, *_user_outputs(system, mean)])
    if repeated := sorted({name for name in outputs.names if outputs.names.count(name) > 1}):
        raise ValueError(f"each channel needs its own name; repeated: {', '.join(repeated)}")
    return outputs


def _user_outputs(system: System, mean: MeanPosition) -> Iterator[LinearOutputs]:
    """Yield the motions of further bodies and the channels of the user's forces."""
    for dof, row in zip(system.dofs, np.eye(len(system.dofs)), strict=True):
        if "." in dof:
            unit = dof_unit(dof)
            yield make_outputs([dof], [unit], system.dofs, position=row, mean=row @ mean.offset)
    for force in system.user_forces:
        channels = force.channels(reindex(mean.offset, system.dofs, force.dofs))
        for channel in channels:
            rows = (channel.position, channel.velocity, channel.acceleration)
            if any(np.shape(row) not in ((), (len(force.dofs),)) for row in rows):
                raise ValueError(
                    f"force {force.name!r}: channel {channel.name!r} needs one coefficient for "
                    f"each of {force.dofs}"
                )
        yield force_outputs(channels, force.dofs, system.dofs)


def force_outputs(channels: Sequence[Channel], force_dofs: Dofs, dofs: Dofs) -> LinearOutputs:
    """Return the channels of a force over the degrees of freedom of a model."""
    rows = np.zeros((3, len(channels), len(force_dofs)))
    curvature = np.zeros((len(channels), len(force_dofs), len(force_dofs)))
    for k, channel in enumerate(channels):
        rows[0, k] = channel.position
        rows[1, k] = channel.velocity
        rows[2, k] = channel.acceleration
        curvature[k] = channel.curvature
    position, velocity, acceleration = reindex(rows, force_dofs, dofs)
    return make_outputs(
        [channel.name for channel in channels],
        [channel.unit for channel in channels],
        dofs,
        position=position,
        velocity=velocity,
        acceleration=acceleration,
        mean=[channel.mean for channel in channels],
        curvature=reindex(curvature, force_dofs, dofs, 1, 2),
    )


def make_outputs(
    names: Sequence[str],
    units: Sequence[str],
    dofs: Sequence[str],
    *,
    position: ArrayLike = 0.0,
    velocity: ArrayLike = 0.0,
    acceleration: ArrayLike = 0.0,
    wind: ArrayLike = 0.0,
    mean: ArrayLike = 0.0,
    wave_point: ArrayLike = np.nan,
    curvature: ArrayLike = 0.0,
    depth: float = np.inf,
    gravity: float = 9.80665,
) -> LinearOutputs:
    """Return channels from the rows that are not zero; see `LinearOutputs` for their shapes."""
    c, q = len(names), len(dofs)

    def full(value: ArrayLike, *shape: int) -> np.ndarray:
        array = np.asarray(value, dtype=float)
        return array if array.ndim >= len(shape) else np.broadcast_to(array, shape)

    return LinearOutputs(
        names=tuple(names),
        units=tuple(units),
        position=full(position, c, q),
        velocity=full(velocity, c, q),
        acceleration=full(acceleration, c, q),
        wind=full(wind, c, 4),
        mean=full(mean, c),
        wave_point=full(wave_point, c, 2),
        curvature=full(curvature, c, q, q),
        turbine_rows=np.zeros((c, 0)),
        depth=depth,
        gravity=gravity,
    )


def join_outputs(parts: Sequence[LinearOutputs]) -> LinearOutputs:
    """Return the channels of several parts; the water is that of the last part."""

    arrays: dict[str, Any] = {
        key: np.concatenate([getattr(part, key) for part in parts], axis)
        for key, axis in _CHANNEL_AXIS.items()
    }
    count = max(part.turbine_rows.shape[1] for part in parts)
    rows = (np.pad(p.turbine_rows, [(0, 0), (0, count - p.turbine_rows.shape[1])]) for p in parts)
    return replace(
        parts[-1],
        turbine_rows=np.vstack(list(rows)),
        in_response=tuple(dict.fromkeys(terms for part in parts for terms in part.in_response)),
        lag=next((part.lag for part in parts if part.lag), None),
        names=tuple(name for part in parts for name in part.names),
        units=tuple(unit for part in parts for unit in part.units),
        **arrays,
    )


def stack_outputs(designs: Sequence[LinearOutputs]) -> LinearOutputs:
    """Return the same channels of several floaters under one turbine, along a leading axis."""
    names = ("position", "velocity", "acceleration", "mean", "wave_point", "curvature")
    arrays: dict[str, Any] = {n: np.stack([getattr(d, n) for d in designs]) for n in names}
    return replace(designs[0], **arrays)


def channel_response(outputs: LinearOutputs, response: Response) -> ChannelResponse:
    """Return the channels of a response, phases kept."""
    dynamic = DynamicChannels(outputs, response)
    return ChannelResponse(
        names=outputs.names,
        units=outputs.units,
        transfer=_transfer(outputs, response, dynamic),
        headings=len(response.excitation.heading),
        mean=channel_mean(outputs, response),
        incoherent=_incoherent_spectra(outputs, response, dynamic),
        nonlinearity=channel_nonlinearity(outputs, response),
    )


def about_mean(outputs: LinearOutputs, response: Response) -> LinearOutputs:
    """Return channels about the mean position of a response; those of forces are its averages."""
    position = outputs.position
    mean = outputs.mean + (position @ response.offset[..., None])[..., 0]
    for force in outputs.force_channels(response):
        channels, rows = force.among(outputs.names)
        if len(channels):
            position = np.array(np.broadcast_to(position, (*mean.shape, len(response.dofs))))
            if not force.added:
                position[..., channels, :] = mean[..., channels] = 0.0
            averaged = force.position[..., rows, :]
            position[..., channels, :] += reindex(averaged, force.dofs, response.dofs)
            mean[..., channels] += force.mean[..., rows]
    return replace(outputs, position=position, mean=mean)


def channel_nonlinearity(outputs: LinearOutputs, response: Response) -> np.ndarray:
    """Return the powers (..., c) with which the amplitudes of channels grow with the sea."""
    powers = np.ones((*response.motion.shape[:-3], len(outputs.names)))
    for force in outputs.force_channels(response):
        channels, rows = force.among(outputs.names)
        powers[..., channels] *= force.nonlinearity[..., rows]
    return powers


def channel_rows(
    outputs: LinearOutputs, response: Response, at: np.ndarray | slice = slice(None)
) -> np.ndarray:
    """Return the channels (..., n, c, q) per unit of motion, at all frequencies or at some."""
    omega = response.excitation.omega[at]
    rows = about_mean(outputs, response).rows(omega)
    if outputs.lag is not None:
        rows += outputs.of_turbine(outputs.lag(response.excitation.omega)[at])
    for dofs, channels, dynamic, scale in _dynamic_parts(outputs, response, omega):
        if rows.shape != (shape := (*response.motion.shape[:-3], *rows.shape[-3:])):
            rows = np.broadcast_to(rows, shape).copy()
        by_motion = np.moveaxis(dynamic[..., : len(dofs), :], -1, -3)
        rows[..., channels, :] += reindex(by_motion, dofs, response.dofs)
        rows[..., channels, :] *= scale[..., None, :, None]
    return rows


def _dynamic_parts(
    outputs: LinearOutputs, response: Response, omega: np.ndarray
) -> Iterator[tuple[Dofs, np.ndarray, np.ndarray, np.ndarray]]:
    """Yield the DOFs of a force, the indices (r,) of its channels, their `dynamic` part and scale.

    The scale (..., r) gives the linearised channels the variance of the nonlinear ones.
    """
    for force in outputs.force_channels(response):
        channels, rows = force.among(outputs.names)
        if force.dynamic is not None and len(channels):
            scale = np.sqrt(nonlinear_variance_factor(force.nonlinearity[..., rows]))
            yield force.dofs, channels, force.dynamic(rows, omega), scale


class DynamicChannels:
    """The d channels that are not polynomials in the frequency, and so need their `channel_rows`.

    These are all channels if the turbine has a lag, and otherwise those to which a force adds a
    function of frequency. The others are computed much faster from their real coefficients.
    """

    def __init__(self, outputs: LinearOutputs, response: Response) -> None:
        forces = (force for force in outputs.force_channels(response) if force.dynamic is not None)
        of_forces = {k for force in forces for k in force.among(outputs.names)[0]}
        self.all = outputs.lag is not None
        self.index = [k for k in range(len(outputs.names)) if self.all or k in of_forces]
        selected = outputs.select([outputs.names[k] for k in self.index])
        self._rows = np.ascontiguousarray(channel_rows(selected, response))
        self._response = response

    def by_motion(self) -> np.ndarray:
        """Return the part (..., d, r, n) of the transfer functions that the motions cause."""
        motion = np.moveaxis(self._response.motion, -1, -3).copy()
        return np.moveaxis(self._rows @ motion, -3, -1)

    def incoherent(self) -> np.ndarray:
        """Return the spectra (..., n, d) for the incoherent part of the motions."""
        product = self._rows @ self._response.incoherent
        return np.einsum("...ci,...ci->...c", as_real(product), as_real(self._rows))


def channel_mean(outputs: LinearOutputs, response: Response) -> np.ndarray:
    """Return the channel means (..., c), including the mean offset that the load case adds."""
    mean = about_mean(outputs, response).mean
    return np.broadcast_to(mean, (*response.offset.shape[:-1], len(outputs.names)))


def channel_transfer(outputs: LinearOutputs, response: Response) -> np.ndarray:
    """Return the transfer functions (..., c, r, n) of channels to the inputs of a response."""
    return _transfer(outputs, response, DynamicChannels(outputs, response))


def _transfer(outputs: LinearOutputs, response: Response, dynamic: DynamicChannels) -> np.ndarray:
    motion, omega = response.motion, response.excitation.omega
    if dynamic.all:
        out = dynamic.by_motion()
    else:
        out = _polynomial_product(about_mean(outputs, response), motion, omega)
        out[..., dynamic.index, :, :] = dynamic.by_motion()
    for dofs, channels, part, scale in _dynamic_parts(outputs, response, omega):
        by_waves = part[..., len(dofs) :, :]
        out[..., channels, : by_waves.shape[-2], :] += scale[..., None, None] * by_waves
    m = len(response.excitation.heading)
    out[..., m:, :] += outputs.to_wind(response.excitation, motion.shape[-2] - m)
    if np.any(np.isfinite(outputs.wave_point)):
        out[..., :m, :] += channel_elevation(outputs, response.excitation)
    return out


def _polynomial_product(
    outputs: LinearOutputs, motion: np.ndarray, omega: np.ndarray
) -> np.ndarray:
    """Return (P + iω V - ω² A) x (..., c, r, n) for motions x (..., q, r, n)."""
    shape = (*motion.shape[:-3], len(outputs.names), *motion.shape[-2:])
    rates = (outputs.velocity, 1j * omega), (outputs.acceleration, -(omega**2))
    used = [(outputs.position, 1.0), *(pair for pair in rates if np.any(pair[0]))]
    rows = np.concatenate(np.broadcast_arrays(*(rows for rows, _ in used)), axis=-1)
    motions = np.concatenate([factor * motion for _, factor in used], axis=-3)
    return real_product(rows, motions.reshape(*motions.shape[:-2], -1)).reshape(shape)


def _incoherent_spectra(
    outputs: LinearOutputs, response: Response, dynamic: DynamicChannels
) -> np.ndarray:
    """Return the spectra (..., n, c) of the channels for the incoherent part of the motions.

    A channel Σ (iω)ᵏ Rₖ x has the spectrum Σ ωʲ⁺ᵏ Rⱼ Re{iʲ⁻ᵏ S} Rₖᵀ, where S is that of x. Terms
    with an even k - j need only the real part of S, which is symmetric, and the others only the
    imaginary part, which is antisymmetric. The upper triangle therefore suffices.
    """
    spectra, omega = response.incoherent, response.excitation.omega[:, None]
    out = np.zeros((*spectra.shape[:-2], len(outputs.names)))
    if not np.any(spectra):
        return out
    if dynamic.all:
        return dynamic.incoherent()
    i, m = np.triu_indices(spectra.shape[-1])
    upper = spectra[..., i, m]
    parts = upper.real.astype(float), upper.imag.astype(float)
    terms = about_mean(outputs, response).position, outputs.velocity, outputs.acceleration
    for j, k in combinations_with_replacement(range(3), 2):
        mirrored = (-1) ** (k - j) * (i != m) * terms[j][..., m] * terms[k][..., i]
        pairs = terms[j][..., i] * terms[k][..., m] + mirrored
        used = np.atleast_2d(pairs.any(axis=-1)).any(axis=0)
        factor = (1, 2, -2)[k - j] * omega ** (j + k)
        out[..., used] += factor * (parts[(k - j) % 2] @ pairs[..., used, :].mT)
    if dynamic.index:
        out[..., dynamic.index] = dynamic.incoherent()
    return out


def channel_elevation(outputs: LinearOutputs, spectra: Excitation) -> np.ndarray:
    """Return the wave elevation (..., c, m, n) in the channels per metre at the origin."""
    point = outputs.wave_point
    x, y = np.moveaxis(np.nan_to_num(point), -1, 0)[..., None]
    along = x * np.cos(spectra.heading) + y * np.sin(spectra.heading)
    k = wavenumber(spectra.omega, outputs.depth, outputs.gravity)
    return np.exp(-1j * k * along[..., None]) * np.isfinite(point[..., 0, None, None])


def response_spectra(channels: ChannelResponse, response: Response) -> np.ndarray:
    """Return the one-sided response spectra (..., n, c) [unit²/(rad/s)].

    Waves of all headings, the wind and its gradients are uncorrelated.
    """
    waves, wind = spectra_by_cause(channels, response)
    return waves + wind


def spectra_by_cause(
    channels: ChannelResponse, response: Response
) -> tuple[np.ndarray, np.ndarray]:
    """Return the parts (..., n, c) of the response spectra that waves and wind cause.

    The incoherent part of drag counts with the waves, what turning blades experience alone with the
    wind.
    """
    transfer, m = channels.transfer, channels.headings
    spectra = response.excitation.stacked(transfer.shape[-2])
    parts = np.zeros((2, *transfer.shape[:-2], transfer.shape[-1]))
    for k in range(transfer.shape[-2]):  # one input at a time stays in the processor's cache
        to_input = transfer[..., k, :]
        parts[int(k >= m)] += (to_input.real**2 + to_input.imag**2) * spectra[..., k, None, :]
    waves, wind = parts.mT
    return waves + channels.incoherent, wind + channels.turning


def _motions(system: System, mean: MeanPosition, reference_point: np.ndarray) -> LinearOutputs:
    """Return the motions of the reference point, and the tower-top deflections in platform axes."""
    dofs, unit = system.dofs, np.eye(len(system.dofs))
    rows = {dof: row for dof, row in zip(dofs, unit, strict=True) if dof in MOTION_CHANNELS}
    top = reindex(np.repeat(system.turbine.frame.axes[:2, :2], 2, axis=1), TOWER_MODES, dofs)
    rows |= {dof: row for dof, row in zip(TOWER_MODES[::2], top, strict=True) if dof in dofs}
    means = {dof: row @ mean.offset for dof, row in rows.items()}
    base = to_platform(system, system.of_turbine.T).T
    offset, jacobian = displaced_point(reference_point, base @ mean.offset)
    offset[3:], jacobian[3:, 3:] = euler_angles(offset[3:])
    for dof, value, row in zip(PLATFORM_DOFS, offset, jacobian @ base, strict=True):
        if dof in system.constrained:
            means[dof], rows[dof] = system.constrained[dof], 0 * row
        elif dof in dofs:
            means[dof], rows[dof] = value, row
    return make_outputs(
        [MOTION_CHANNELS[dof][0] for dof in rows],
        [MOTION_CHANNELS[dof][1] for dof in rows],
        dofs,
        position=np.reshape(list(rows.values()), (-1, len(dofs))),
        mean=list(means.values()),
    )


def motion_from_channels(
    outputs: LinearOutputs, dofs: Sequence[str], names: Sequence[str]
) -> np.ndarray:
    """Return the platform motions and first tower modes (q, c) per unit of recorded channels (c).

    Motions that were not recorded are taken as zero, and channels other than motions are ignored.
    """
    measured = tuple(d for d in (*PLATFORM_DOFS, *TOWER_MODES[::2]) if d in dofs)
    channels = tuple(MOTION_CHANNELS[dof][0] for dof in measured)
    rows = reindex(outputs.select(channels).position, tuple(dofs), measured)
    return reindex(reindex(np.linalg.pinv(rows), measured, tuple(dofs), 0), channels, tuple(names))


def _turbine_outputs(system: System, mean: MeanPosition, turbine: LinearTurbine) -> LinearOutputs:
    """Return the channels of the turbine, with the loads of the dampers that move in it."""
    channels, loads, q = turbine.channels, turbine.loads, len(turbine.dofs)
    matrices = -np.stack([loads.stiffness, loads.damping, loads.mass])[:, q:]
    moved = reindex(mean.offset, system.dofs, turbine.dofs) - turbine.matrices.point
    force = loads.force[q:] + matrices[0] @ (moved * np.isin(turbine.dofs, system.dofs))
    matrices = reindex(matrices, turbine.dofs, system.dofs)
    for part, height in system.dampers:
        rows = reindex(
            np.stack([part.stiffness, part.damping, part.mass])[:, :6], part.dofs, system.dofs
        )
        stroke = (
            -(channels.transfer.T * (channels.heights <= height) * np.isfinite(channels.heights)).T
            @ rows
        )
        matrices, force = matrices + stroke, force + stroke[0] @ mean.offset
    outputs = make_outputs(
        channels.names,
        channels.units,
        system.dofs,
        position=matrices[0],
        velocity=matrices[1],
        acceleration=matrices[2],
        wind=turbine.wind_loads[q:],
        mean=force,
    )
    lag = partial(_lag, turbine, system.dofs) if turbine.has_lag else None
    return replace(outputs, turbine_rows=np.eye(len(loads.force))[q:], lag=lag)


def _lag(turbine: LinearTurbine, dofs: tuple[str, ...], omega: np.ndarray) -> np.ndarray:
    return reindex(turbine.lag(omega), turbine.dofs, dofs)
