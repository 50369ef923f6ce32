"""The modes of an elastic hull and the utilisation of its members, as figures and tables."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.report import chart
from fowtio.report.chart import Axis, Chart, Curve, Panel, single_panel
from fowtio.report.drawing import Drawing
from fowtio.report.quantities import dof_label
from fowtio.report.table import Table, table_of, transposed
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.hull.frame import BeamFrame
from fowtio_model.hull.stress import POINTS, BeamEnd, stressed_ends

_VIEW = np.array([[0.966, 0.259, 0.0], [-0.109, 0.408, 0.906]])  # from -y: 15° aside, 25° above
_CLASSES = {  # upper limit of the utilisation: colour
    0.25: chart.SKY,
    0.5: chart.GREEN,
    0.75: chart.AMBER,
    1.0: chart.ORANGE,
    np.inf: "#8E0152",
}
_DRAWN_MODES = 6
_AMPLITUDE = 0.07  # of a drawn mode, over the size of the hull


@dataclass(frozen=True, eq=False, kw_only=True)
class MemberCheck:
    """The worst point at one end of a member.

    Attributes
    ----------
    position : (3,) array
        Position of the joint at this end [m].
    stress : float
        Largest magnitude in any load case, with its safety factor [Pa].
    case : LoadCase
        The load case of that stress.
    utilisation : float
        The larger one of strength and fatigue; the member fails above 1.
    life : float or None
        Fatigue life over the design fatigue factor [years]; None without a lifetime.
    """

    end: BeamEnd
    position: np.ndarray
    stress: float
    case: LoadCase
    utilisation: float
    life: float | None = None


def strength_checks(
    frame: BeamFrame, stress: np.ndarray, cases: Sequence[LoadCase], strength: float
) -> list[MemberCheck]:
    """Compare the extreme stresses (load cases, points) with a strength [Pa], at each end.

    Each end has `POINTS` consecutive points around its circumference. `end.end` is 0 at the first
    joint of a beam, and 1 at the second.
    """
    # The largest stress around each end, as (ends, load cases).
    by_end = np.abs(stress).reshape(len(cases), -1, POINTS).max(axis=2).T
    return [
        MemberCheck(
            end=end,
            position=frame.joints[end.beam.joints[end.end]],
            stress=float(values.max()),
            case=cases[values.argmax()],
            utilisation=float(values.max()) / strength,
        )
        for end, values in zip(stressed_ends(frame), by_end, strict=True)
    ]


def member_table(checks: Sequence[MemberCheck], note: str) -> Table:
    """Return the ends of the members, the most utilised first."""
    rows = [
        {
            "Member and joint": check.end.label,
            "At x, y, z [m]": ", ".join(f"{x + 0:.1f}" for x in check.position.round(1)),
            "Diameter or sides [m]": " × ".join(f"{x:.2f}" for x in check.end.section.size),
            "Wall [mm:.1f]": 1e3 * check.end.section.wall,
            "Stress [MPa:.1f]": check.stress / 1e6,
            "Load case of the stress": check.case.name,
            **({} if checks[0].life is None else {"Fatigue life [years]": check.life}),
            "Utilisation [:.2f]": check.utilisation,
        }
        for check in sorted(checks, key=lambda check: -check.utilisation)
    ]
    return table_of("members", "Members", transposed(rows), note)


def utilisation_drawing(frame: BeamFrame, checks: Sequence[MemberCheck], caption: str) -> Drawing:
    """Draw each half of a beam in the colour of the utilisation at its end."""
    curves = [_lines(frame.joints[[beam.joints for beam in frame.beams]], colour=chart.PALE)]
    low = 0.0
    for high, colour in _CLASSES.items():
        ends = [check.end for check in checks if low <= check.utilisation < high]
        # Each segment starts at the checked end (`end.end` is 0 or 1), and is cut at mid-length.
        joints = [end.beam.joints[::-1] if end.end else end.beam.joints for end in ends]
        points = frame.joints[joints].reshape(-1, 2, 3)
        points[:, 1] = points.mean(axis=1)
        label = f"{low:g} to {high:g}" if high < np.inf else "Above 1"
        curves.append(_lines(points, colour=colour, width=4.0, label=label))
        low = high

    worst = max(checks, key=lambda check: check.utilisation)
    x, y = _VIEW @ worst.position
    label = f"Largest: {worst.utilisation:.3g} at {worst.end.label}"
    mark = Curve(x=x[None], y=y[None], label=label, colour=chart.INK, marker="circle", width=9.0)
    panel = _panel("Utilisation", frame, [*curves, mark], chart.FULL * 0.7)
    return Drawing(
        name="member_utilisation",
        group="members",
        title="Utilisation of the members",
        caption=f"{caption} The view is oblique, from −y. Beams without a stress are grey.",
        figure=Chart(panels=[panel]),
    )


def mode_drawing(point: OperatingPoint) -> Drawing:
    """Draw the deformation of the hull in the first tower mode and in its own first modes."""
    assert point.system.hull is not None
    body, modes = point.system.hull.body, point.modes
    mesh = body.fields.mesh
    # Each beam element is drawn through five points, which gives (elements, 5, 3) coordinates.
    element, along = np.meshgrid(np.arange(len(mesh.ends)), np.linspace(0, 1, 5), indexing="ij")
    points = mesh.points(element, along)
    elastic = slice(6, None)  # the hull's modes follow its six rigid-body motions
    displacement = body.displacement(points.reshape(-1, 3))[..., elastic]
    size = _AMPLITUDE * np.ptp(points, axis=(0, 1)).max()
    diameter = np.array([max(section.size, default=0.0) for section in mesh.sections])

    panels = []
    for k, name in enumerate(modes.names):
        if name in ("tower_fa1", *body.dofs[elastic][: _DRAWN_MODES - 1]):
            amplitude = reindex(modes.shape[:, k], point.system.dofs, body.dofs[elastic])
            # The complex mode is scaled so that its largest component is real and equal to 1.
            amplitude = (amplitude / amplitude[np.abs(amplitude).argmax()]).real
            shape = size * (displacement @ amplitude).reshape(points.shape)
            deformed = points + shape
            curves = [_lines(points, colour=chart.PALE), _lines(deformed, width=1.0)]
            curves.append(_lines(deformed[diameter > diameter.max() / 2], width=3.5))
            title = f"{dof_label(name)}: {modes.frequency[k] / (2 * np.pi):.3f} Hz"
            panels.append(_panel(title, mesh.frame, curves, chart.SMALL))
    return Drawing(
        name="hull_modes",
        group="members",
        title="Modes of the hull",
        caption=f"Deformation in the water and under the turbine ({point.label.lower()}), "
        "exaggerated, without the rigid motion, and seen obliquely from −y. Members of more than"
        " half the largest diameter are bold, and the undeformed frame is grey.",
        figure=Chart(panels=panels, columns=3),
    )


def _lines(points: np.ndarray, **style: Any) -> Curve:
    """Return polylines (l, p, 3) as one curve with gaps."""
    return chart.paths(points @ _VIEW.T, **style)


def _panel(title: str, frame: BeamFrame, curves: list[Curve], width: float) -> Panel:
    """Return an oblique view with the same scale on both axes."""
    # The joints are projected to (joints, 2), across and up. The axes span a square about their
    # middle, which is 20 % larger than their extent.
    seen = frame.joints @ _VIEW.T
    middle = (seen.max(axis=0) + seen.min(axis=0)) / 2
    half = 0.6 * np.ptp(seen, axis=0).max()
    x = Axis(low=middle[0] - half, high=middle[0] + half, label="Across the view [m]")
    y = Axis(low=middle[1] - half, high=middle[1] + half, label="Up the view [m]")
    return single_panel(title, curves, x, y, width=width, height=width - 60.0)
