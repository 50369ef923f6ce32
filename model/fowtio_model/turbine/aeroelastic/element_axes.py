"""The directions in which bent blade elements meet the air, as a compiled loop.

Source: AeroDyn v15 manual, for the frame of an element without sweep, pitch and twist.
"""

from __future__ import annotations

import numpy as np

from fowtio_model.compiled import unmanaged


@unmanaged
def orient_elements(
    coned: np.ndarray,
    pitch: np.ndarray,
    slope: np.ndarray,
    curve: np.ndarray,
    axes: np.ndarray,
    chord: np.ndarray,
) -> None:
    """Fill the `axes` of the flow, and the direction of the untwisted `chord`, of each element.

    As in AeroDyn, the local cone angle and the rotation of the chord are the second and third Euler
    angle of the pitched and bent element.

    Source: AeroDyn v15 manual.

    Parameters
    ----------
    coned : (blades, 3, 3) array
        Axes of the unpitched root as columns; z points along the blade.
    pitch, curve : (blades, 2), (elements, 2) array
        Cosine and sine of the blade pitch, and of the built-in curve angle.
    slope : (blades, elements, 2) array
        Elastic slope in the pitched axes.
    axes : (blades, elements, 2, 3) array
        Takes the unit vectors of the axial and the tangential flow.
    chord : (2, blades, elements) array
        Takes cosine and sine of the rotation of the chord, times a common positive factor.
    """
    for b in range(len(coned)):
        # Both angles follow from the root's x axis, which is (cos, sin, 0) in the pitched axes.
        cos, sin = pitch[b, 0], pitch[b, 1]
        for n in range(len(curve)):
            # Bending turns the element's z axis by θ to the tangent (flap, edge, 1) / length, so
            # cos θ = 1 / length. Rodrigues' formula gives the root's x axis as (x, y, z) in the
            # turned axes. Its part along the slope s shrinks by the fraction 1 - cos θ, and
            # (1 - cos θ) / |s|² = 1 / (length (length + 1)) stays finite for a straight blade.
            flap, edge = slope[b, n, 0], slope[b, n, 1]
            out_of_plane = cos * flap + sin * edge
            length = np.sqrt(1 + flap**2 + edge**2)
            correction = out_of_plane / (length * (length + 1))
            x = cos - correction * flap
            y = sin - correction * edge
            z = out_of_plane / length

            # The built-in curve rotates the element further about its y axis.
            chord[0, b, n] = x * curve[n, 0] - z * curve[n, 1]
            chord[1, b, n] = y
            sin_cone = z * curve[n, 0] + x * curve[n, 1]

            # The normal is the root's x axis, inclined by the local cone angle.
            cos_cone = np.sqrt(1 - sin_cone**2)
            for i in range(3):
                axes[b, n, 0, i] = cos_cone * coned[b, i, 0] - sin_cone * coned[b, i, 2]
                axes[b, n, 1, i] = coned[b, i, 1]
