"""Linear output channels: motions, the channels of the turbine and mooring tensions.

Theory: docs/theory/floater.md#statistics
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import combinations_with_replacement
from typing import Any

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.catalogue import CHANNELS, channel_index
from fowtio_model.conventions import PLATFORM_DOFS, dof_unit, euler_angles
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.dofs import Dofs, reindex
from fowtio_model.dynamics.excitation import WIND_INPUTS, Excitation
from fowtio_model.dynamics.force import Channel, ConstantMatrices, ForceChannels
from fowtio_model.dynamics.motion import as_real, polynomial, real_product
from fowtio_model.dynamics.solve import to_input
from fowtio_model.environment.airy import wavenumber
from fowtio_model.loads.tower_forces import tower_forces
from fowtio_model.mooring.channels import fairlead_channels
from fowtio_model.mooring.dynamic import nonlinear_variance_factor
from fowtio_model.system.assemble import MeanPosition, System, to_platform
from fowtio_model.system.response import Response
from fowtio_model.turbine.control.response import ROTOR_SIGNALS
from fowtio_model.turbine.structure.frame import displaced_point
from fowtio_model.turbine.structure.interface import LinearTurbine
from fowtio_model.turbine.structure.kinematics import COORDINATES
from fowtio_model.turbine.structure.tower import TOWER_MODES

_CHANNEL_OF_DOF = {
    "surge": "PtfmSurge",
    "sway": "PtfmSway",
    "heave": "PtfmHeave",
    "roll": "PtfmRoll",
    "pitch": "PtfmPitch",
    "yaw": "PtfmYaw",
    "tower_fa1": "TTDspFA",
    "tower_ss1": "TTDspSS",
    "rotor_speed": "RotSpeed",
    "blade_pitch": "BldPitch1",
    "generator_torque": "GenTq",
    "generator_power": "GenPwr",
    "rotor_thrust": "RtAeroFxh",
}
MOTION_CHANNELS = {dof: (name, CHANNELS[name].unit) for dof, name in _CHANNEL_OF_DOF.items()}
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
        Names and SI units of the channels.
    position, velocity, acceleration : (..., channels, dofs) array
        P, V and A; leading axes are designs.
    wind : (channels, 4) array
        w for the rotor-averaged wind, the lateral wind, and the vertical and lateral gradient.
    mean : (..., channels) array
        Values at the mean position.
    wave_point : (..., channels, 2) array
        Position [m] whose undisturbed wave elevation a channel contains, NaN for none.
    curvature : (..., channels, dofs, dofs) array
        Q, the second derivative with respect to the motions.
    turbine_weights : (channels, rows) array
        The channels per unit of the rows of a `LinearTurbine`; there are none without one.
    lag : callable or None
        Gives what these rows (frequencies, rows, dofs) add per unit motion at frequencies [rad/s].
    gust_cumulants : callable or None
        The turbine's `LinearTurbine.gust_cumulants`, if its rotor is parked or idles in wind.
    depth, gravity : float
        Water depth [m] and acceleration of gravity [m/s²], for the waves at `wave_point`.
    resultants : bool
        Whether the statistics include those of `fowtio_model.loads.resultants`.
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
    turbine_weights: np.ndarray
    lag: Callable[[np.ndarray], np.ndarray] | None = None
    gust_cumulants: Callable[[np.ndarray], dict[str, np.ndarray]] | None = None
    depth: float = np.inf
    gravity: float = 9.80665
    resultants: bool = True
    in_response: tuple[Callable[[Response], ForceChannels], ...] = ()

    __repr__ = brief_repr

    def select(self, names: Sequence[str]) -> LinearOutputs:
        """Return the channels with the given names, in that order."""
        index = [self.names.index(name) for name in names]
        return replace(
            self,
            names=tuple(names),
            units=tuple(self.units[k] for k in index),
            turbine_weights=self.turbine_weights[index],
            **{key: getattr(self, key).take(index, axis) for key, axis in _CHANNEL_AXIS.items()},
        )

    def combined(self, names: Sequence[str], weights: np.ndarray) -> LinearOutputs:
        """Return sums with the weights (names, channels) of channels that have one unit."""
        sums: dict[str, Any] = {
            key: np.moveaxis(np.tensordot(weights, getattr(self, key), (1, axis)), 0, axis)
            for key, axis in _CHANNEL_AXIS.items()
        }
        return replace(
            self,
            names=tuple(names),
            units=self.units[:1] * len(names),
            turbine_weights=weights @ self.turbine_weights,
            **sums,
        )

    def force_channels(self, response: Response) -> list[ForceChannels]:
        """Return the terms of channels that depend on the linearisation of a response."""
        return [*response.force_channels, *(terms(response) for terms in self.in_response)]

    def of_turbine(self, rows: np.ndarray) -> np.ndarray:
        """Combine the turbine's loads (..., rows, columns) to channels (..., channels, columns)."""
        # The first rows only drive the motions, and no channel has a weight on them.
        used = np.flatnonzero(self.turbine_weights.any(axis=0))
        span = slice(used[0], used[-1] + 1) if len(used) else slice(0)
        return real_product(self.turbine_weights[:, span], rows[..., span, :])

    def to_wind(self, excitation: Excitation, count: int | None = None) -> np.ndarray:
        """Return what the wind adds to the channels directly, without any motion.

        The shape is (channels, wind inputs, frequencies or 1), for the first `count` wind inputs or
        by default all.
        """
        if excitation.wind_loads is None:
            return self.wind[:, :count, None]
        # `wind_loads` (frequencies, turbine loads, inputs) depends on the frequency. `of_turbine`
        # combines these loads into channels, with the weights `turbine_weights`.
        feedthrough = np.moveaxis(self.of_turbine(excitation.wind_loads[..., :count]), 0, -1)
        # Channels that do not come from the turbine keep their constant coefficients.
        not_of_turbine = ~self.turbine_weights.any(axis=1, keepdims=True)
        feedthrough[:, :WIND_INPUTS] += (self.wind * not_of_turbine)[:, :count, None]
        return feedthrough

    def output_matrix(self, omega: np.ndarray) -> np.ndarray:
        """Return the output matrix P + iω V - ω² A (..., frequencies, channels, dofs)."""
        return polynomial((self.position, self.velocity, self.acceleration), omega)


@dataclass(frozen=True, eq=False, kw_only=True)
class ChannelResponse:
    """Channels of one response, or of many with a leading axis.

    Attributes
    ----------
    names, units : tuple of str
        Names and SI units of the channels.
    transfer : (..., channels, inputs, frequencies) complex array
        Per unit of each input, as the motions of the `Response`.
    headings : int
        Number of inputs that are waves.
    mean : (..., channels) array
    incoherent : (..., frequencies, channels) array
        One-sided spectra per rad/s that no input causes linearly.
    nonlinearity : (..., channels) array
        Power of the amplitude of the inputs with which that of a channel grows, 1 for linear ones.
    rotation_spectra : (..., frequencies, channels) array
        One-sided spectra per rad/s of periodic loads, and of the cyclic loads of a single blade.
    """

    names: tuple[str, ...]
    units: tuple[str, ...]
    transfer: np.ndarray
    headings: int
    mean: np.ndarray
    incoherent: np.ndarray
    nonlinearity: np.ndarray
    rotation_spectra: np.ndarray | float = 0.0

    __repr__ = brief_repr

    @property
    def to_wave(self) -> np.ndarray:
        """Transfer functions (..., headings, frequencies, channels) per metre of wave amplitude."""
        return np.moveaxis(self.transfer[..., : self.headings, :], -3, -1)

    @property
    def to_wind(self) -> np.ndarray:
        """Transfer functions (..., frequencies, channels) per m/s of wind."""
        return to_input(self.transfer, self.headings)

    @property
    def to_lateral(self) -> np.ndarray:
        """Transfer functions (..., frequencies, channels) per m/s of lateral wind."""
        return to_input(self.transfer, self.headings + 1)

    @property
    def to_gradients(self) -> np.ndarray:
        """Transfer functions (..., 2, n, c) per 1/s of the vertical and lateral wind gradient."""
        return np.stack([to_input(self.transfer, self.headings + k) for k in (2, 3)], axis=-3)

    def index(self, name: str) -> int:
        """Return the index of a channel; raise KeyError with the known names."""
        return channel_index(name, self.names)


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
    motions = _motions(system, mean, np.asarray(reference_point))
    parts = [motions]
    if turbine is not None:
        # A channel of the turbine replaces the motion of the same name, and takes its place.
        turbine_names = turbine.channels.names
        order = [*motions.names, *(name for name in turbine_names if name not in motions.names)]
        others = motions.select([name for name in motions.names if name not in turbine_names])
        parts = [join_outputs([others, _turbine_outputs(system, mean, turbine)]).select(order)]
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
        if "." in dof:  # the DOFs of further bodies are named BODY.NAME
            unit = dof_unit(dof)
            yield make_outputs([dof], [unit], system.dofs, position=row, mean=row @ mean.offset)

    for force in system.user_forces:
        channels = force.channels(reindex(mean.offset, system.dofs, force.dofs))
        for channel in channels:
            coefficients = (channel.position, channel.velocity, channel.acceleration)
            allowed_shapes = ((), (len(force.dofs),))
            if any(np.shape(values) not in allowed_shapes for values in coefficients):
                raise ValueError(
                    f"force {force.name!r}: channel {channel.name!r} needs one coefficient for "
                    f"each of {force.dofs}"
                )
        yield force_outputs(channels, force.dofs, system.dofs)


def force_outputs(channels: Sequence[Channel], force_dofs: Dofs, dofs: Dofs) -> LinearOutputs:
    """Collect the channels of a force, and rearrange them from its DOFs to the model's `dofs`."""
    matrices = np.zeros((3, len(channels), len(force_dofs)))  # P, V and A of `Channel`
    curvature = np.zeros((len(channels), len(force_dofs), len(force_dofs)))
    for k, channel in enumerate(channels):
        matrices[0, k] = channel.position
        matrices[1, k] = channel.velocity
        matrices[2, k] = channel.acceleration
        curvature[k] = channel.curvature
    position, velocity, acceleration = reindex(matrices, force_dofs, dofs)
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
    """Return `LinearOutputs` with the given attributes, broadcast to all channels and DOFs."""
    channel_count = len(names)
    dof_count = len(dofs)

    def full(value: ArrayLike, *shape: int) -> np.ndarray:
        """Broadcast a value to a shape, unless it already has all these axes, or leading ones."""
        array = np.asarray(value, dtype=float)
        return array if array.ndim >= len(shape) else np.broadcast_to(array, shape)

    return LinearOutputs(
        names=tuple(names),
        units=tuple(units),
        position=full(position, channel_count, dof_count),
        velocity=full(velocity, channel_count, dof_count),
        acceleration=full(acceleration, channel_count, dof_count),
        wind=full(wind, channel_count, WIND_INPUTS),
        mean=full(mean, channel_count),
        wave_point=full(wave_point, channel_count, 2),
        curvature=full(curvature, channel_count, dof_count, dof_count),
        turbine_weights=np.zeros((channel_count, 0)),
        depth=depth,
        gravity=gravity,
    )


def join_outputs(parts: Sequence[LinearOutputs]) -> LinearOutputs:
    """Concatenate the channels of several parts; depth and gravity are those of the last."""
    arrays: dict[str, Any] = {
        key: np.concatenate([getattr(part, key) for part in parts], axis)
        for key, axis in _CHANNEL_AXIS.items()
    }
    # `turbine_weights` (channels, turbine loads) has the weight of each load of the turbine in each
    # channel. Parts without a turbine have no columns, and are padded with zeros.
    weights = [part.turbine_weights for part in parts]
    load_count = max(matrix.shape[1] for matrix in weights)
    padded = [np.pad(matrix, [(0, 0), (0, load_count - matrix.shape[1])]) for matrix in weights]
    return replace(
        parts[-1],
        turbine_weights=np.vstack(padded),
        in_response=tuple(dict.fromkeys(terms for part in parts for terms in part.in_response)),
        lag=next((part.lag for part in parts if part.lag), None),
        gust_cumulants=next((part.gust_cumulants for part in parts if part.gust_cumulants), None),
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
    """Return the transfer functions, means and incoherent spectra of channels in a response."""
    dynamic = DynamicChannels(outputs, response)
    return ChannelResponse(
        names=outputs.names,
        units=outputs.units,
        transfer=channel_transfer(outputs, response, dynamic),
        headings=len(response.excitation.heading),
        mean=channel_mean(outputs, response),
        incoherent=_incoherent_spectra(outputs, response, dynamic),
        nonlinearity=channel_nonlinearity(outputs, response),
    )


def about_mean(outputs: LinearOutputs, response: Response) -> LinearOutputs:
    """Return the channels linearised about the mean position of a response.

    The means move with the offset that the load case adds. Channels of iterated forces, such as
    tensions, get the mean and the slope P that these forces have on average over the motion.
    """
    position = outputs.position
    mean = outputs.mean + (position @ response.offset[..., None])[..., 0]
    for force in outputs.force_channels(response):
        channels, force_rows = force.among(outputs.names)
        if not len(channels):
            continue
        # The averages differ between load cases, so each needs a writable copy of P.
        position = np.array(np.broadcast_to(position, (*mean.shape, len(response.dofs))))
        if not force.added:  # the force's values replace those of the outputs
            position[..., channels, :] = 0.0
            mean[..., channels] = 0.0
        averaged = force.position[..., force_rows, :]
        position[..., channels, :] += reindex(averaged, force.dofs, response.dofs)
        mean[..., channels] += force.mean[..., force_rows]
    return replace(outputs, position=position, mean=mean)


def channel_nonlinearity(outputs: LinearOutputs, response: Response) -> np.ndarray:
    """Return the powers (..., channels) with which the amplitudes of channels grow with the sea."""
    powers = np.ones((*response.motion.shape[:-3], len(outputs.names)))
    for force in outputs.force_channels(response):
        channels, force_rows = force.among(outputs.names)
        powers[..., channels] *= force.nonlinearity[..., force_rows]
    return powers


def channel_output_matrix(
    outputs: LinearOutputs, response: Response, at: np.ndarray | slice = slice(None)
) -> np.ndarray:
    """Return the output matrix (..., frequencies, channels, dofs): the channels per unit motion.

    It is P + iω V - ω² A, plus the aerodynamic lags and the dynamic parts of forces such as mooring
    lines. `at` selects some frequencies of the response.
    """
    omega = response.excitation.omega[at]
    matrix = about_mean(outputs, response).output_matrix(omega)
    if outputs.lag is not None:
        matrix += outputs.of_turbine(outputs.lag(response.excitation.omega)[at])

    batch_shape = (*response.motion.shape[:-3], *matrix.shape[-3:])
    for dofs, channels, dynamic, scale in _dynamic_parts(outputs, response, omega):
        if matrix.shape != batch_shape:  # the dynamic parts differ between load cases
            matrix = np.broadcast_to(matrix, batch_shape).copy()
        per_motion = np.moveaxis(dynamic[..., : len(dofs), :], -1, -3)  # without the wave columns
        matrix[..., channels, :] += reindex(per_motion, dofs, response.dofs)
        # The scale gives the linearised channels the variance of the nonlinear ones.
        matrix[..., channels, :] *= scale[..., None, :, None]
    return matrix


def _dynamic_parts(
    outputs: LinearOutputs, response: Response, omega: np.ndarray
) -> Iterator[tuple[Dofs, np.ndarray, np.ndarray, np.ndarray]]:
    """Yield what each force adds to channels as a function of frequency.

    Yields
    ------
    dofs : tuple of str
        The degrees of freedom of the force.
    channels : int array
        Indices of its channels among the outputs.
    dynamic : (..., channels, dofs + headings, frequencies) complex array
        Per unit of its motions and then of the waves; see `ForceChannels.dynamic`.
    scale : (..., channels) array
        The factor that gives the linearised channels the variance of the nonlinear ones.
    """
    for force in outputs.force_channels(response):
        channels, force_rows = force.among(outputs.names)
        if force.dynamic is not None and len(channels):
            nonlinearity = force.nonlinearity[..., force_rows]
            scale = np.sqrt(nonlinear_variance_factor(nonlinearity, response.excitation.regular))
            yield force.dofs, channels, force.dynamic(force_rows, omega), scale


class DynamicChannels:
    """The channels that are not polynomials in the frequency, and so need an output matrix.

    These are all channels if the turbine has a lag, and otherwise those to which a force adds a
    function of frequency. The others are computed much faster from their real coefficients.
    """

    def __init__(self, outputs: LinearOutputs, response: Response) -> None:
        """Find the channels that are not polynomials in ω, and compute their output matrix.

        These are the channels of frequency-dependent forces such as dynamic mooring lines. If the
        turbine has unsteady aerodynamics (`lag`), all channels are treated in this way.
        """
        forces = (force for force in outputs.force_channels(response) if force.dynamic is not None)
        matches = (force.among(outputs.names) for force in forces)
        of_forces = {k for channels, _ in matches for k in channels}
        self.all = outputs.lag is not None
        self.index = [k for k in range(len(outputs.names)) if self.all or k in of_forces]
        selected = outputs.select([outputs.names[k] for k in self.index])
        self._output_matrix = np.ascontiguousarray(channel_output_matrix(selected, response))
        self._response = response
        self._selected = selected

    def motion_transfer(self) -> np.ndarray:
        """Return the part (..., channels, inputs, frequencies) of the transfer due to motion."""
        motion = np.moveaxis(self._response.motion, -1, -3).copy()
        return np.moveaxis(self._output_matrix @ motion, -3, -1)

    def incoherent_cross(self, size: int) -> np.ndarray:
        """Return the co-spectra (frequencies, groups, size, size) due to incoherent motions.

        They are those among each `size` consecutive channels, in one load case.
        """
        matrix = self._output_matrix.astype(np.complex64)
        product = matrix @ self._response.incoherent.astype(np.complex64)
        grouped = len(matrix), -1, size, 2 * matrix.shape[-1]
        return as_real(product).reshape(grouped) @ as_real(matrix).reshape(grouped).mT

    def incoherent(self) -> np.ndarray:
        """Return the spectra (..., frequencies, channels) due to incoherent motions and forces."""
        matrix = self._output_matrix
        product = matrix @ self._response.incoherent
        spectra = np.einsum("...ci,...ci->...c", as_real(product), as_real(matrix))
        for force in self._selected.force_channels(self._response):
            channels, rows = force.among(self._selected.names)
            if force.incoherent is not None and len(channels):
                total = spectra[..., channels] + force.incoherent(matrix[..., channels, :], rows)
                spectra[..., channels] = np.maximum(total, 0.0)  # the parts can cancel
        return spectra


def channel_mean(outputs: LinearOutputs, response: Response) -> np.ndarray:
    """Return the channel means (..., channels), with the mean offset that the load case adds."""
    mean = about_mean(outputs, response).mean
    return np.broadcast_to(mean, (*response.offset.shape[:-1], len(outputs.names)))


def channel_transfer(
    outputs: LinearOutputs, response: Response, dynamic: DynamicChannels | None = None
) -> np.ndarray:
    """Return the transfer functions H = C X + D (..., channels, inputs, frequencies).

    C is the output matrix, X the motion per unit input, and D the direct effect of the inputs.
    """
    dynamic = dynamic or DynamicChannels(outputs, response)
    motion = response.motion
    omega = response.excitation.omega
    # For most channels, C is a polynomial in ω. `dynamic` handles the others: those of forces such
    # as dynamic lines or, with unsteady aerodynamics, all channels.
    if dynamic.all:
        transfer = dynamic.motion_transfer()
    else:
        transfer = _polynomial_product(about_mean(outputs, response), motion, omega)
        if dynamic.index:
            transfer[..., dynamic.index, :, :] = dynamic.motion_transfer()

    # D consists of the wave loads on lines and members, the wind loads, and the wave elevation.
    for dofs, channels, part, scale in _dynamic_parts(outputs, response, omega):
        # `part` is a force's effect on its channels per unit of its DOFs, and then of the waves.
        # `scale` gives these linearised channels the variance of the nonlinear ones.
        per_wave = part[..., len(dofs) :, :]
        transfer[..., channels, : per_wave.shape[-2], :] += scale[..., None, None] * per_wave
    headings = len(response.excitation.heading)  # the inputs are the waves, and then the wind
    transfer[..., headings:, :] += outputs.to_wind(response.excitation, motion.shape[-2] - headings)
    if np.any(np.isfinite(outputs.wave_point)):
        transfer[..., :headings, :] += channel_elevation(outputs, response.excitation)
    return transfer


def _polynomial_product(
    outputs: LinearOutputs, motion: np.ndarray, omega: np.ndarray
) -> np.ndarray:
    """Return the channels (P + iω V - ω² A) x for motions x (..., dofs, inputs, frequencies)."""
    # This is one real product [P V A] [x; iω x; -ω² x], without the matrices that are zero.
    terms = [(outputs.position, np.ones_like(omega))]
    rates = (outputs.velocity, 1j * omega), (outputs.acceleration, -(omega**2))
    terms += [(matrix, factor) for matrix, factor in rates if np.any(matrix)]
    matrices = np.concatenate(np.broadcast_arrays(*(matrix for matrix, _ in terms)), axis=-1)
    factors = np.array([factor for _, factor in terms], dtype=complex)  # (terms, frequencies)

    *cases, dofs, inputs, frequencies = motion.shape
    motions = factors[:, None, None, :] * motion[..., None, :, :, :]
    motions = motions.reshape(*cases, len(terms) * dofs, inputs * frequencies)
    return real_product(matrices, motions).reshape(*cases, len(outputs.names), inputs, frequencies)


def _incoherent_spectra(
    outputs: LinearOutputs, response: Response, dynamic: DynamicChannels
) -> np.ndarray:
    """Return the PSDs (..., frequencies, channels) due to the incoherent part of the motions.

    A channel Σ (iω)ᵏ Rₖ x has the spectrum Σ ωʲ⁺ᵏ Rⱼ Re{iʲ⁻ᵏ S} Rₖᵀ, where S is that of x. Terms
    with an even k - j need only the real part of S, which is symmetric, and the others only the
    imaginary part, which is antisymmetric. The upper triangle therefore suffices.
    """
    spectra = response.incoherent
    omega = response.excitation.omega[:, None]
    psd = np.zeros((*spectra.shape[:-2], len(outputs.names)))
    if not response.has_incoherent_part:
        return psd
    # `dynamic` handles the channels that are not such polynomials in ω, which may be all.
    if dynamic.all:
        return dynamic.incoherent()

    row, column = np.triu_indices(spectra.shape[-1])
    upper = spectra[..., row, column]
    real, imag = upper.real.astype(float), upper.imag.astype(float)
    matrices = about_mean(outputs, response).position, outputs.velocity, outputs.acceleration
    for j, k in combinations_with_replacement(range(3), 2):
        weights = _triangle_weights(matrices[j], matrices[k], (row, column), (-1) ** (k - j))
        affected_channels = np.atleast_2d(weights.any(axis=-1)).any(axis=0)

        # The terms (j, k) and (k, j) are equal, hence the 2; the minus sign is that of i².
        factor = (1, 2, -2)[k - j] * omega ** (j + k)
        part = imag if k - j == 1 else real
        psd[..., affected_channels] += factor * (part @ weights[..., affected_channels, :].mT)
    if dynamic.index:
        psd[..., dynamic.index] = dynamic.incoherent()
    return psd


def _triangle_weights(
    left: np.ndarray, right: np.ndarray, triangle: tuple[np.ndarray, np.ndarray], symmetry: int
) -> np.ndarray:
    """Return the weights (..., elements) of the upper triangle of a matrix S in leftᵀ S right.

    `left` and `right` are vectors (..., dofs), and `triangle` has the row and column of each
    element. Its weight includes that of its mirror image, as Sᵀ = `symmetry` S with a factor of ±1.
    """
    row, column = triangle
    mirrored = symmetry * (row != column) * left[..., column] * right[..., row]
    return left[..., row] * right[..., column] + mirrored


def channel_elevation(outputs: LinearOutputs, spectra: Excitation) -> np.ndarray:
    """Return the elevation (..., channels, headings, frequencies) of unit waves in the channels.

    It is taken at each channel's `wave_point`, and is zero where that point is NaN.
    """
    point = outputs.wave_point
    x, y = np.moveaxis(np.nan_to_num(point), -1, 0)[..., None]
    # A wave lags by k s at the distance s from the origin along its heading.
    along = x * np.cos(spectra.heading) + y * np.sin(spectra.heading)
    k = wavenumber(spectra.omega, outputs.depth, outputs.gravity)
    return np.exp(-1j * k * along[..., None]) * np.isfinite(point[..., 0, None, None])


def response_spectra(channels: ChannelResponse, response: Response) -> np.ndarray:
    """Return the one-sided response spectra (..., frequencies, channels) [unit²/(rad/s)].

    Waves of all headings, the wind and its gradients are uncorrelated.
    """
    waves, wind = spectra_by_cause(channels, response)
    return waves + wind


def spectra_by_cause(
    channels: ChannelResponse, response: Response
) -> tuple[np.ndarray, np.ndarray]:
    """Return the PSDs (..., frequencies, channels) due to the waves, and those due to the wind.

    The incoherent spectra, such as those of drag, count with the waves. The periodic loads and the
    cyclic loads of a single blade count with the wind.
    """
    transfer = channels.transfer
    spectra = response.excitation.stacked(transfer.shape[-2])

    def caused_by(inputs: slice) -> np.ndarray:
        """Return Σ |H|² S over some inputs i, for each frequency f and channel c."""
        gain = transfer[..., inputs, :]
        of_real_part, of_imaginary_part = (
            np.einsum("...cif,...cif,...if->...fc", part, part, spectra[..., inputs, :])
            for part in (gain.real, gain.imag)
        )
        return of_real_part + of_imaginary_part

    waves = caused_by(slice(0, channels.headings))
    wind = caused_by(slice(channels.headings, None))
    return waves + channels.incoherent, wind + channels.rotation_spectra


def _motions(system: System, mean: MeanPosition, reference_point: np.ndarray) -> LinearOutputs:
    """Return the motions of the reference point, and the tower-top deflections in platform axes."""
    # Each channel has a row of the output matrix, which at first just selects its DOF.
    dofs = system.dofs
    identity = np.eye(len(dofs))
    rows = {dof: row for dof, row in zip(dofs, identity, strict=True) if dof in MOTION_CHANNELS}

    rows |= _tower_top_rows(system)
    means = {dof: row @ mean.offset for dof, row in rows.items()}

    # The platform channels are OpenFAST's: the reference point's displacement and Euler angles.
    base = to_platform(system, system.of_turbine.T).T  # (6, dofs), the motion of the tower base
    offset, jacobian = displaced_point(reference_point, base @ mean.offset)
    angles = slice(3, None)  # roll, pitch and yaw
    offset[angles], jacobian[angles, angles] = euler_angles(offset[angles])
    for dof, value, row in zip(PLATFORM_DOFS, offset, jacobian @ base, strict=True):
        if dof in system.constrained:  # a motion that penalty springs hold is constant
            means[dof], rows[dof] = system.constrained[dof], system.moving_base * row
        elif dof in dofs:
            means[dof], rows[dof] = value, row

    labels = [MOTION_CHANNELS[dof] for dof in rows]
    return make_outputs(
        [name for name, _ in labels],
        [unit for _, unit in labels],
        dofs,
        position=np.reshape(list(rows.values()), (-1, len(dofs))),
        mean=list(means.values()),
    )


def _tower_top_rows(system: System) -> dict[str, np.ndarray]:
    """Return the x and y deflection of the tower top in platform axes, per unit motion (dofs,).

    The `TOWER_MODES` are a fore-aft pair and then a side-to-side pair. Both modes of a pair move
    the top along the same axis of the turbine. The keys are the first modes of the pairs, if free.
    """
    dofs = system.dofs
    horizontal_axes = system.turbine.frame.axes[:2, :2]
    per_mode = np.repeat(horizontal_axes, 2, axis=1)  # (x and y, 4 modes)
    per_dof = reindex(per_mode, TOWER_MODES, dofs)
    first_modes = TOWER_MODES[::2]
    return {mode: row for mode, row in zip(first_modes, per_dof, strict=True) if mode in dofs}


def motion_from_channels(
    outputs: LinearOutputs, dofs: Sequence[str], names: Sequence[str]
) -> np.ndarray:
    """Return the matrix (dofs, names) that converts recorded channels to degrees of freedom.

    It inverts the output matrix of the platform motions and the first tower modes. Motions that are
    not among the recorded `names` are taken as zero, and channels other than motions are ignored.
    """
    first_tower_modes = TOWER_MODES[::2]
    measured = tuple(d for d in (*PLATFORM_DOFS, *first_tower_modes) if d in dofs)
    labels = [MOTION_CHANNELS[dof] for dof in measured]
    channels = tuple(name for name, _ in labels)
    output_matrix = reindex(outputs.select(channels).position, tuple(dofs), measured)
    inverse = reindex(np.linalg.pinv(output_matrix), measured, tuple(dofs), 0)
    return reindex(inverse, channels, tuple(names))


def _turbine_outputs(system: System, mean: MeanPosition, turbine: LinearTurbine) -> LinearOutputs:
    """Return the channels of the turbine, with the loads of dampers and added forces."""
    # The loads f - K x - B x' - M x'' have a row for each DOF, and then one for each channel.
    channels, loads = turbine.channels, turbine.loads
    of_channels = slice(len(turbine.dofs), None)
    position, velocity, acceleration = range(3)  # the first axis of `matrices`
    matrices = -np.stack([loads.stiffness, loads.damping, loads.mass])[:, of_channels]

    # The mean position differs from that about which the turbine was linearised.
    offset = reindex(mean.offset, system.dofs, turbine.dofs) - turbine.matrices.point
    is_free = np.isin(turbine.dofs, system.dofs)
    mean_load = loads.force[of_channels] + matrices[position] @ (offset * is_free)
    matrices = reindex(matrices, turbine.dofs, system.dofs)

    # The force and moment of a damper or a user's force pass through all sections below it.
    on_tower = list(tower_forces(system, mean))
    for part, height in (*system.dampers, *((f.constant, f.height) for f in on_tower)):
        is_below = channels.below(height)
        transfer = reindex(channels.transfer * is_below, PLATFORM_DOFS, part.dofs)
        terms = np.stack([part.stiffness, part.damping, part.mass])
        matrices = matrices - reindex(transfer @ terms, part.dofs, system.dofs)
        load, _ = part.static(reindex(mean.offset, system.dofs, part.dofs))
        mean_load = mean_load + transfer @ load
        # The axes of the sections move under this mean load.
        turning = (channels.transfer_slopes @ reindex(load, part.dofs, PLATFORM_DOFS)).T * is_below
        matrices[position] += reindex(turning, COORDINATES, system.dofs)
        mean_load = mean_load + reindex(turning, COORDINATES, turbine.dofs) @ (offset * is_free)

    outputs = make_outputs(
        channels.names,
        channels.units,
        system.dofs,
        position=matrices[position],
        velocity=matrices[velocity],
        acceleration=matrices[acceleration],
        wind=turbine.wind_loads[of_channels],
        mean=mean_load,
    )
    # The lag is the frequency-dependent load of dynamic inflow and unsteady aerofoils.
    lag = partial(_lag, turbine, system.dofs) if turbine.has_lag else None
    return replace(
        outputs,
        turbine_weights=np.eye(len(loads.force))[of_channels],
        lag=lag,
        in_response=tuple(f.in_response for f in on_tower if type(f.force) is not ConstantMatrices),
        gust_cumulants=turbine.gust_cumulants if turbine.stalls else None,
    )


def _lag(turbine: LinearTurbine, dofs: tuple[str, ...], omega: np.ndarray) -> np.ndarray:
    return reindex(turbine.lag(omega), turbine.dofs, dofs)
