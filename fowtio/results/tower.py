"""Natural frequencies and mode shapes of a tower from an OpenFAST deck: the command `tower`."""

from __future__ import annotations

from dataclasses import asdict, dataclass, replace
from functools import partial
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.alerts import Alert, notes_of
from fowtio.atomic import write_file
from fowtio.errors import FormatError, ModelError
from fowtio.formats.deck.coverage.entries import input_coverage
from fowtio.formats.deck.deck import Deck, read_deck
from fowtio.formats.deck.fast7_input import is_fast7
from fowtio.formats.deck.hydro import deck_hydro
from fowtio.formats.deck.turbine.elastodyn import read_elastodyn
from fowtio.formats.openfast.input import read_input
from fowtio.report.chart import (
    BLUE,
    DASHED,
    DOTTED,
    GREY,
    INK,
    ORANGE,
    SOLID,
    Axis,
    Chart,
    Curve,
    linear_axis,
    single_panel,
)
from fowtio.report.document import Block, Bullets, Cover, Document, Figures, Section, Verbatim
from fowtio.report.drawing import Drawing
from fowtio.report.serialise import to_json
from fowtio.report.table import ROW, Table, columns
from fowtio.results.checks.inputs import entry_alerts
from fowtio.study.building.model import read_model
from fowtio.study.study_file import load
from fowtio_model.conventions import STANDARD_GRAVITY, move_matrix
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.hydro.coefficients import infinite_added_mass
from fowtio_model.mooring.system import mooring_state
from fowtio_model.turbine.structure.matrices import rotor_nacelle
from fowtio_model.turbine.structure.tower import TOWER_MODES, polynomial
from fowtio_model.turbine.structure.tower_fe import (
    PolynomialFit,
    TowerShapes,
    bending_modes,
    clamped_frequencies,
    fit_polynomials,
    with_modes,
)
from fowtio_model.turbine.structure.turbine import TurbineStructure, platform_matrices

_PARTS = ("always", "platform", "structure", "rigid rotor")  # of the input coverage
_LABELS = {
    "tower_fa1": "fore-aft 1",
    "tower_fa2": "fore-aft 2",
    "tower_ss1": "side-side 1",
    "tower_ss2": "side-side 2",
}
_POLYNOMIAL_NAMES = {  # in ElastoDyn's tower file
    "tower_fa1": "TwFAM1Sh",
    "tower_fa2": "TwFAM2Sh",
    "tower_ss1": "TwSSM1Sh",
    "tower_ss2": "TwSSM2Sh",
}
_LIMITS = (
    "The tower is a beam of Euler–Bernoulli finite elements, without torsion and rotary inertia. "
    "The weight above each section reduces its stiffness.",
    "The rotor-nacelle assembly is a rigid body. Blade flexibility, rotation of the rotor and "
    "aerodynamics are not included, so the modes of the coupled turbine differ, most of all the "
    "second ones.",
    "The fore-aft and the side-side plane are not coupled.",
)
_UNITS = {
    "frequency_hz": "Hz",
    "mass": "kg",
    "centre": "m from the tower top",
    "inertia": "kg m2 about the centre",
    "hub_height": "m",
    "modal_mass": "kg",
    "modal_stiffness": "N/m",
    "gravity_stiffness": "N/m",
    "mass_coupling": "kg, kg m",
    "gravity_coupling": "N/m, N/rad",
    "height": "m",
    "residual": "-",
}


@dataclass(frozen=True, eq=False, kw_only=True)
class FittedModes:
    """Bending modes of a tower on one base.

    Attributes
    ----------
    shapes : TowerShapes
        By finite elements.
    fit : PolynomialFit
        Polynomials for ElastoDyn.
    fitted_frequency : (4) array
        Natural frequencies of the polynomials on a clamped base [rad/s].
    """

    shapes: TowerShapes
    fit: PolynomialFit
    fitted_frequency: np.ndarray


@dataclass(frozen=True, eq=False, kw_only=True)
class TowerReport:
    """Modes of a tower and the mass that it carries.

    Attributes
    ----------
    path : Path
        File of the deck.
    head : RigidBody
        Rotor-nacelle assembly about the tower top.
    floating : FittedModes or None
        On the platform of a floating deck.
    deck_frequency : (4) array
        Natural frequencies of the polynomials of the deck on a clamped base [rad/s].
    deck_first_alone : (2) array
        Clamped frequencies of the deck's first polynomials without the second ones [rad/s].
    """

    path: Path
    structure: TurbineStructure
    head: RigidBody
    clamped: FittedModes
    floating: FittedModes | None
    deck_frequency: np.ndarray
    deck_first_alone: np.ndarray
    notes: tuple[str, ...]
    alerts: tuple[Alert, ...] = ()

    __repr__ = brief_repr


def tower_report(path: str | Path) -> TowerReport:
    """Compute the natural modes of a tower.

    Parameters
    ----------
    path : str or Path
        Study, primary file (.fst) or ElastoDyn file. A primary file with HydroDyn coefficients
        gives the modes on the floating platform too.

    Raises
    ------
    FormatError
        For any other file.
    ModelError
        When the tower has no natural modes, such as one that buckles.
    """
    path = Path(path)
    study = load(path) if path.suffix.lower() == ".fowt" else None
    if study is not None:
        path = study.parts.elastodyn or study.require_deck("the finite-element model of the tower")
    deck, structure, notes = _read(path)
    if study is not None and study.parts.tower is not None:
        structure = read_model(study).structure
        notes.append("The tower is that of the study's table TOWER, and so are the polynomials.")
    head = rotor_nacelle(structure)
    if np.any(structure.tower.stiffness_tuner != 1):
        notes.append("The stiffness tuners of the tower file apply to its polynomials only.")
    try:
        clamped = _modes(structure, bending_modes(structure.tower, head, structure.gravity))
        floating, floating_notes = _floating(structure, head, deck)
    except ValueError as error:
        raise ModelError(f"{path}: {error}") from None

    # The frequency of each first mode as the only degree of freedom.
    alone = [clamped_frequencies(structure, (name,))[0] for name in ("tower_fa1", "tower_ss1")]

    # Ignored inputs are reported if they concern the structure.
    inputs = deck.not_modelled if deck else input_coverage("elastodyn", path)
    structural = [entry for entry in inputs if entry.module != "seastate"]
    cases_by_part = dict.fromkeys(_PARTS, ())  # the alerts of these parts name no load cases
    alerts = tuple(entry_alerts(structural, cases=cases_by_part))
    return TowerReport(
        path=path,
        structure=structure,
        head=head,
        clamped=clamped,
        floating=floating,
        deck_frequency=_frequencies(structure),
        deck_first_alone=np.array(alone),
        notes=(*notes, *floating_notes, *notes_of(alerts)),
        alerts=alerts,
    )


def _read(path: Path) -> tuple[Deck | None, TurbineStructure, list[str]]:
    """Read the turbine's structure from a primary file (.fst) or an ElastoDyn file.

    Returns the deck, which is None for an ElastoDyn file, the structure, and notes on assumptions.
    """
    source = read_input(path)
    if source.has("EDFile") or is_fast7(source):
        deck = read_deck(path)
        return deck, deck.elastodyn.structure, []
    if not source.has("TwrFile"):
        raise FormatError(
            path,
            expected="an OpenFAST primary file (EDFile) or an ElastoDyn file (TwrFile)",
            found="neither",
        )
    structure = read_elastodyn(path, source.number("Gravity", STANDARD_GRAVITY)).structure
    assumed = f"A gravity of {STANDARD_GRAVITY} m/s² is assumed; the primary file (.fst) names it."
    return None, structure, [] if source.has("Gravity") else [assumed]


def _modes(structure: TurbineStructure, shapes: TowerShapes) -> FittedModes:
    fit = fit_polynomials(shapes)
    fitted = replace(structure, tower=with_modes(structure.tower, fit))
    return FittedModes(shapes=shapes, fit=fit, fitted_frequency=_frequencies(fitted))


def _frequencies(structure: TurbineStructure) -> np.ndarray:
    """Return the clamped frequencies (4,) [rad/s] with both polynomials of each direction."""
    return np.concatenate([clamped_frequencies(structure, TOWER_MODES[k : k + 2]) for k in (0, 2)])


def _floating(
    structure: TurbineStructure, head: RigidBody, deck: Deck | None
) -> tuple[FittedModes | None, list[str]]:
    """Return the tower modes on the deck's floating platform, or None, and notes on them.

    `head` is the rotor-nacelle assembly.
    """
    if deck is None or deck.hydrodyn is None or not deck.hydrodyn.floats:
        return None, []
    hydro = deck_hydro(deck)
    if hydro.hydrostatic_stiffness is None:
        return None, ["There are no modes on the platform: the coefficients have no hydrostatics."]

    # The tower stands on the rigid platform, with its matrices (6, 6) in still water.
    mass, stiffness, _ = platform_matrices(structure.platform, structure.gravity)
    mass = mass + infinite_added_mass(hydro)
    stiffness = stiffness + hydro.hydrostatic_stiffness + deck.hydrodyn.stiffness
    if deck.mooring is not None:
        stiffness = stiffness + mooring_state(deck.mooring, np.zeros(6)).stiffness
    axis = structure.reference_point * [1.0, 1.0, 0.0]
    mass, stiffness = move_matrix(mass, axis), move_matrix(stiffness, axis)
    shapes = bending_modes(
        structure.tower, head, structure.gravity, platform_mass=mass, platform_stiffness=stiffness
    )
    return _modes(structure, shapes), [
        "The floating base includes infinite-frequency added mass, hydrostatics and the mooring"
        " stiffness at rest."
    ]


def _frequency_table(report: TowerReport) -> Table:
    """Return the natural frequencies by base and kind of shape."""
    values = {
        "Clamped": report.clamped.shapes.frequency,
        "Polynomials of the deck, clamped": report.deck_frequency,
        "Fitted polynomials, clamped": report.clamped.fitted_frequency,
    }
    if report.floating is not None:
        values["On the platform"] = report.floating.shapes.frequency
    hertz = np.stack(list(values.values()), axis=1) / (2 * np.pi)
    fore_aft, side_side = report.deck_first_alone / (2 * np.pi)
    return Table(
        name="frequencies",
        title="Tower natural frequencies",
        columns=columns("Mode", *(f"{name} [Hz]" for name in values)),
        rows=tuple(
            (_LABELS[n], *row)
            for n, row in zip(report.clamped.shapes.names, hertz.tolist(), strict=True)
        ),
        note=f"With the first polynomials of the deck alone: {fore_aft:.4f} Hz (TwFADOF1) and "
        f"{side_side:.4f} Hz (TwSSDOF1). Rigid blades, no aerodynamics.",
    )


def _head_table(report: TowerReport) -> Table:
    """Return the mass properties of the rotor-nacelle assembly."""
    body = report.head
    top = report.structure.tower.top_height
    centre = body.centre
    # The parallel-axis theorem.
    about_top = body.inertia + body.mass * (centre @ centre * np.eye(3) - np.outer(centre, centre))
    rows = [("Mass", "t", body.mass / 1e3)]
    rows += [
        (f"Centre of mass, {axis} from the tower top", "m", float(x))
        for axis, x in zip(("downwind", "lateral", "up"), centre, strict=True)
    ]
    rows.append(("Centre of mass above still water", "m", float(top + centre[2])))
    rows.append(("Hub height", "m", report.structure.hub_height))
    rows += [
        (f"Inertia about {point}, {axis}", "t m²", round(float(inertia[k, k]) / 1e3))
        for point, inertia in (("its centre", body.inertia), ("the tower top", about_top))
        for k, axis in enumerate(("roll", "pitch", "yaw"))
    ]
    return Table(
        name="rotor_nacelle",
        title="Rotor-nacelle assembly",
        columns=columns(f"Quantity | Unit | Value [{ROW}]"),
        rows=tuple(rows),
    )


def _rounded(coefficients: np.ndarray) -> list[float]:
    """Return coefficients with six decimals whose sum is 1, as ElastoDyn requires."""
    first = np.round(coefficients[:-1], 6)
    return [*first.tolist(), float(np.round(1 - first.sum(), 6))]


def _polynomial_text(fit: PolynomialFit) -> str:
    """Return fitted polynomials as lines of an ElastoDyn tower file."""
    lines = []
    for name, row in zip(fit.names, fit.coefficients, strict=True):
        if name.endswith("1"):
            direction = "FORE-AFT" if "_fa" in name else "SIDE-SIDE"
            lines.append(f"---------------------- MODE SHAPES, {direction} ".ljust(80, "-"))
        lines += [
            f"{value:14.6f}   {_POLYNOMIAL_NAMES[name]}({power})    - mode {name[-1]}, x^{power}"
            for power, value in enumerate(_rounded(row), start=2)
        ]
    return "\n".join(lines)


def _shapes_drawing(report: TowerReport) -> Drawing:
    """Return the figure of mode shapes: finite elements and polynomials."""

    modes = report.floating or report.clamped
    shapes = modes.shapes
    base = "on the platform" if report.floating else "clamped"
    station, height = shapes.station, shapes.height
    deck = polynomial(report.structure.tower.modes, station)
    lines = [  # label, shapes, colour, dash and width
        (f"finite elements, {base}", shapes.shape, BLUE, SOLID, 2.8),
        ("fitted polynomial", polynomial(modes.fit.coefficients, station), INK, DASHED, 1.2),
        ("polynomial of the deck", deck, ORANGE, DOTTED, 2.0),
    ]
    if report.floating is not None:
        lines.insert(0, ("finite elements, clamped", report.clamped.shapes.shape, GREY, SOLID, 1.5))

    y = Axis(low=height[0], high=height[-1], label="Height above still water [m]")
    panels = []
    for k, name in enumerate(shapes.names):
        curves = [
            Curve(x=shape[:, k], y=height, label=label, colour=colour, dash=dash, width=width)
            for label, shape, colour, dash, width in lines
        ]
        x = linear_axis([c.x for c in curves], zero=False, label="Deflection [-]")
        title = f"{_LABELS[name]}, {shapes.frequency[k] / (2 * np.pi):.3f} Hz"
        panels.append(single_panel(title, curves, x, y, height=150))
    return Drawing(
        name="tower_modes",
        group="tower",
        title="Tower mode shapes",
        caption="Deflection relative to the tower base, 1 at the top. Rigid rotor-nacelle "
        "assembly, weight included.",
        figure=Chart(panels=panels),
    )


def _data(report: TowerReport) -> dict[str, Any]:
    """Return the tower report as JSON data."""
    hertz = report.deck_frequency / (2 * np.pi)
    alone = report.deck_first_alone / (2 * np.pi)
    return {
        "file": report.path.name,
        "units": _UNITS,
        "clamped": _modes_data(report.clamped),
        "floating": None if report.floating is None else _modes_data(report.floating),
        "deck_polynomials": {
            "frequency_hz": dict(zip(TOWER_MODES, hertz, strict=True)),
            "first_alone_hz": dict(zip(("tower_fa1", "tower_ss1"), alone, strict=True)),
        },
        "rotor_nacelle": asdict(report.head) | {"hub_height": report.structure.hub_height},
        "notes": report.notes,
    }


def _modes_data(modes: FittedModes) -> dict[str, Any]:
    """Return the modes on one base, with their fitted polynomials, as JSON data."""
    shapes, hertz = modes.shapes, modes.shapes.frequency / (2 * np.pi)
    scalar_fields = ("modal_mass", "modal_stiffness", "gravity_stiffness")
    vector_fields = ("mass_coupling", "gravity_coupling", "shape", "slope")
    return {
        "frequency_hz": dict(zip(shapes.names, hertz, strict=True)),
        "modes": [
            {
                "name": name,
                "frequency_hz": hertz[k],
                "fitted_polynomial_clamped_hz": modes.fitted_frequency[k] / (2 * np.pi),
                "polynomial": modes.fit.coefficients[k],
                "residual": modes.fit.residual[k],
                **{key: getattr(shapes, key)[k] for key in scalar_fields},
                **{key: getattr(shapes, key)[:, k] for key in vector_fields},
            }
            for k, name in enumerate(shapes.names)
        ],
        "height": shapes.height,
    }


def tower_document(report: TowerReport) -> Document:
    """Return the modes of a tower, with the polynomials and the JSON data as attachments."""
    frequencies, head, data = _frequency_table(report), _head_table(report), _data(report)
    polynomials = _polynomials(report)
    texts = {"tower.json": to_json(Document(data=data))}
    for base, modes in (("clamped", report.clamped), ("floating", report.floating)):
        if modes is not None:
            texts[f"polynomials_{base}.dat"] = _polynomial_text(modes.fit)
    return Document(
        name="tower",
        alerts=report.alerts,
        title=f"Tower of {report.path.name}",
        cover=Cover(
            kind="Natural modes of a tower", origin=f"Deck {report.path.name}", tables=[frequencies]
        ),
        summary=[frequencies, *polynomials],
        sections=[
            Section("Mode shapes", [Figures(["tower_modes"]), *polynomials]),
            Section("Mass of rotor and nacelle", [head]),
            Section("Assumptions and limits", [Bullets("", [*_LIMITS, *report.notes])]),
        ],
        drawings=lambda: [_shapes_drawing(report)],
        attachments={
            name: partial(write_file, content=f"{text}\n") for name, text in texts.items()
        },
        data=data,
    )


def _polynomials(report: TowerReport) -> list[Block]:
    """Return the fitted polynomials and their errors, for the floating base if there is one."""
    fit = (report.floating or report.clamped).fit
    base = "on the floating platform" if report.floating else "clamped base"
    errors = ", ".join(
        f"{_LABELS[n]} {100 * r:.3f} %" for n, r in zip(fit.names, fit.residual, strict=True)
    )
    return [
        Verbatim(f"Polynomials for ElastoDyn's tower file ({base})\n{_polynomial_text(fit)}"),
        f"Largest error of the polynomials, relative to the largest deflection: {errors}",
    ]
