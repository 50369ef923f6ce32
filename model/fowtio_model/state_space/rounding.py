"""Numbers without the digits that change no output, so that the file of an FMU compresses well.

Theory: docs/theory/methods.md#stored-digits
"""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from fowtio_model.state_space.state_space import ModalForm, modal_states

# The rounding step of one element may change an output by this share of its largest response. The
# errors of the hundreds of modes add up to about ten times that.
_ELEMENT_ERROR = 2e-6
_PASSAGE_ERROR = 1e-5  # the same for the passage to another operating point, whose error decays
_PROBED = np.array([0.02, 0.2, 0.7, 3.0])  # rad/s: slow drift, pitch, waves and tower
_SINGLE_BITS = 24


def with_bits(values: np.ndarray, bits: int, axis: int | tuple[int, ...] = ()) -> np.ndarray:
    """Round real or complex numbers to a number of significant bits.

    The bits are counted from the largest magnitude along any `axis`, so that the smaller values
    there keep fewer. The result has single precision if that holds so many bits.
    """
    _, exponent = np.frexp(np.abs(values).max(axis=axis, keepdims=True, initial=0.0))
    rounded = _rounded(values, np.ldexp(1.0, exponent - bits))
    if bits > _SINGLE_BITS:
        return rounded
    return rounded.astype(np.complex64 if np.iscomplexobj(values) else np.float32)


def with_needed_digits(form: ModalForm) -> ModalForm:
    """Return a modal form whose matrix elements are rounded according to their effect.

    An element of B is rounded the more, the less its mode shows in the outputs, and one of C the
    more, the less its mode is excited. Modes with nearly equal poles have large responses that
    cancel, and so keep many digits. A form with an undamped mode is returned as it is.
    """
    decay = np.abs(np.r_[form.real, form.decay.repeat(2)])
    if not decay.size or not decay.all():
        return form

    # Inputs and outputs have different units, so each is measured by its largest response.
    response = np.abs(form.state_response(_PROBED)).max(axis=0) + np.abs(form.d)
    # An input that only passes through to one output says nothing about the size of that output.
    # It would make a wave elevation in m seem as large as a moment in N m.
    is_telling = np.count_nonzero(response, axis=0) > 1
    output_size = _largest(is_telling * response / _largest(response, axis=0), axis=1)
    input_size = _largest(response / output_size, axis=0)

    def of_mode(by_state: np.ndarray) -> np.ndarray:
        """Give both states of a pair their joint magnitude, because each turns into the other."""
        _, first, second = modal_states(len(form.real))
        by_state[first] = by_state[second] = np.hypot(by_state[first], by_state[second])
        return np.maximum(by_state, 1e-100)

    effect = of_mode(np.abs(form.c / output_size).max(axis=0))  # on the outputs, per amplitude
    at_resonance = of_mode(np.abs(form.b / input_size).max(axis=1) / decay)
    amplitude = np.maximum(at_resonance, 1 / effect)  # an initial condition can excite any mode

    # Between operating points, the states pass through `shared` and then through `initial`.
    shared_amplitude = _largest(form.shared * amplitude, axis=1)
    shared_effect = _largest(form.initial * effect[:, None], axis=0)
    return replace(
        form,
        b=_rounded(form.b, _ELEMENT_ERROR * input_size * (decay / effect)[:, None]),
        c=_rounded(form.c, _ELEMENT_ERROR * output_size / amplitude),
        shared=_rounded(form.shared, _PASSAGE_ERROR / shared_effect.T / amplitude),
        initial=_rounded(form.initial, _PASSAGE_ERROR / effect[:, None] / shared_amplitude.T),
    )


def _largest(values: np.ndarray, axis: int) -> np.ndarray:
    """Return the largest magnitudes along an axis, which is kept; 1 where all values are zero."""
    largest = np.abs(values).max(axis=axis, keepdims=True, initial=0.0)
    return np.where(largest > 0, largest, 1.0)


def _rounded(values: np.ndarray, step: np.ndarray) -> np.ndarray:
    """Round to multiples of the largest power of two that does not exceed a step."""
    power = np.exp2(np.floor(np.log2(np.clip(step, 1e-250, 1e250))))
    return np.rint(values / power) * power + 0.0  # adding zero removes the sign of -0
