"""Checks of the hull: hydrodynamic coefficients, members, drag."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

import numpy as np

from fowtio.alerts import ERROR, INFO, WARNING, WARNING_EFFECT
from fowtio.analysis.model import Model
from fowtio.analysis.results import CaseSolution
from fowtio.analysis.validity import waterplane_area
from fowtio.formats.deck.hydrodyn import HydroDyn
from fowtio.formats.deck.morison import reversed_tapers
from fowtio.results.checks.registry import Finding, check
from fowtio.study.building.source import source_of
from fowtio.study.design_physics import undiffracted_strips
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.environment.airy import wavenumber
from fowtio_model.hydro.checks import (
    asymmetry,
    haskind_ratio,
    minimum_eigenvalue,
    surge_force_ratio,
)
from fowtio_model.hydro.coefficients import HydroCoefficients, infinite_added_mass
from fowtio_model.hydro.evidence import added_mass_height, is_submerged
from fowtio_model.hydro.morison import diffraction_coefficient
from fowtio_model.hydro.radiation import radiation_consistency
from fowtio_model.hydro.strip.shape import buoyancy
from fowtio_model.loads.channels import channel_response, spectra_by_cause
from fowtio_model.loads.fatigue import single_moment_del, wohler_exponents
from fowtio_model.loads.resultants import BASE_MOMENT, COMPONENTS

_UNUSABLE_DEPTH = 0.25  # relative error of the wave numbers
_RECOMPUTE = "Compute the coefficients for the depth of the model."
SHORT_WAVES = 4.7  # of the frequency scale (3 rad/s for OC4); shorter waves do not load a floater
FASTEST_WAVE = 3.0  # rad/s at full scale; above it, a sea has less than 0.5 % of its variance
SMALL_DRAG, MEMBER_DRAG, PLATE_DRAG = 0.1, 5.0, 20.0  # limits of plausible drag coefficients
NEGATIVE_MASS, NEGATIVE_RADIATION = 0.05, 0.03  # of the largest added mass or damping
ASYMMETRY = 0.05  # of added mass and radiation damping
HASKIND_RATIOS = (0.8, 1.25)
UNEXPLAINED_MASS = 0.5  # of the variation of the added mass
SAME_HULL = 0.1  # relative difference of volume or water-plane area


@check("input", "draft_and_depth", "Check the water depth and the members.", severity=ERROR)
def _depth(model: Model) -> Iterator[Finding]:
    if draft(model) >= model.depth:
        yield Finding(
            "aground",
            f"The hull stands on the seabed, because its draft is {draft(model):.4g} m in"
            f" {model.depth:g} m of water.",
        )


@check("hydrodyn", "drag_coefficient", "Check Cd and AxCd of the members, and AddBQuad.")
def _drag_coefficients(model: Model, hydrodyn: HydroDyn) -> Iterator[Finding]:
    """Report drag coefficients that are negative, very large or very small.

    Cylinders have 0.4 to 2; the heave plates of the OC4 hull have 9.6.
    """
    members = hydrodyn.members
    for part, values, maximum, usual in (
        ("member", np.ravel([m.drag for m in members.segments]), MEMBER_DRAG, "0.4 to 2"),
        ("plate", np.ravel([j.drag for j in members.joints]), PLATE_DRAG, "up to 10"),
    ):
        cause = f"because the drag coefficient of a {part} is"
        if values.size and values.min() < 0:
            yield Finding(
                f"negative_of_{part}",
                f"The drag adds energy to the motions, {cause} {values.min():g}.",
                severity=ERROR,
            )
        if values.size and values.max() > maximum:
            yield Finding(
                f"large_of_{part}",
                f"The damping of the motions may be too high, {cause} {values.max():g}. Usual"
                f" values are {usual}.",
            )
        if np.any((values > 0) & (values < SMALL_DRAG)):
            yield Finding(
                f"small_of_{part}",
                f"The damping of the motions may be too low, {cause} {values[values > 0].min():g}."
                f" Usual values are {usual}.",
            )


@check("input", "drag_coefficient", "Check AddBQuad.")
def _quadratic_damping(model: Model) -> Iterator[Finding]:
    """Report AddBQuad above 100 times the drag of a cube with the hull's volume and Cd = 1."""
    hydro = model.hydro
    quadratic = np.diag(model.quadratic_damping).reshape(-1, 6).sum(axis=0)  # over the bodies
    side = cube_side(hydro)
    # Three translations, then three rotations. The IEA 15 MW floater has 2 to 6 times this drag.
    cube_drag = hydro.density / 2 * np.repeat([side**2, side**5], 3)
    for name, damping, usual in zip(PLATFORM_DOFS, quadratic, cube_drag, strict=True):
        if damping > 100 * usual > 0:
            yield Finding(
                f"quadratic_in_{name}",
                f"The motion in {name} may be too small, because its additional quadratic damping"
                f" of {damping:.3g} (SI units) is {damping / usual:.2g} times the drag of a cube"
                " with the hull's volume.",
            )


@check("hydrodyn", "tapered_member", "Expect this difference in a comparison with OpenFAST 5.0.")
def _tapered_members(model: Model, hydrodyn: HydroDyn) -> Iterator[Finding]:
    """Report tapered members that meet two defects of HydroDyn, which fowtio does not reproduce."""
    members = hydrodyn.members
    if not hydrodyn.input.has("NMembers"):  # FAST v7 has one cylinder
        return

    # The first defect concerns the loads on submerged ends, from drag or from strip theory.
    wet_joints = (joint for joint in members.joints if joint.position[2] <= 0)
    with_end_loads = {
        member.name
        for joint in wet_joints
        for member, _ in joint.ends
        if joint.drag or not member.potential
    }
    names = ", ".join(name for name in reversed_tapers(hydrodyn.input) if name in with_end_loads)
    if names:
        yield Finding(
            "end_loads",
            f"OpenFAST's end loads on the tapered members {names} differ from fowtio's, because"
            " HydroDyn exchanges their sections MPropSetID1 and MPropSetID2. fowtio does not.",
            remedy="For the same loads in OpenFAST 5.0, exchange the ends of these members in the"
            " member table.",
        )

    # The second defect concerns round, tapered members with ballast or marine growth.
    filled = [
        tank
        for filling in hydrodyn.fillings
        for tank in filling.tanks
        if tank.fraction_below(filling.level)
    ]
    with_marine_growth = [
        member for member in members.segments if member.growth.any() and not member.potential
    ]
    cones = {
        member.name: member
        for member in (*filled, *with_marine_growth)
        if not member.sides and np.ptp(member.diameters)
    }
    if cones:
        yield Finding(
            "inertia",
            "OpenFAST's natural periods can differ from fowtio's, because HydroDyn overestimates"
            " the moment of inertia of ballast (FillMList) and marine growth (MGThck) on the"
            f" conical members {', '.join(cones)}. fowtio uses the exact value.",
        )


def _in_waves(model: Model) -> HydroCoefficients:
    """Return the radiation data without frequencies above those of waves.

    Published data have irregular frequencies there, with large values of either sign.
    """
    hydro = model.hydro
    highest = min(SHORT_WAVES * hydro.frequency_scale, FASTEST_WAVE / model.time_scale)
    inside = hydro.omega <= highest
    if inside.sum() < 10:
        return hydro
    return replace(
        hydro,
        omega=hydro.omega[inside],
        added_mass=hydro.added_mass[inside],
        radiation_damping=hydro.radiation_damping[inside],
        excitation=None if hydro.excitation is None else hydro.excitation[:, inside],
    )


@check(
    "input",
    "coefficient_repair",
    "Recompute these frequencies, with a lid if they are irregular. HydroRepair False keeps"
    " finite values as they are.",
)
def _repairs(model: Model) -> Iterator[Finding]:
    for text, omega in model.hydro.notes:
        if omega is None:
            continue
        if omega <= 4 * model.hydro.frequency_scale:  # periods above 2.5 s for OC4
            message = (
                "The response to some waves is uncertain, because the hydrodynamic coefficients"
                f" were repaired: {text}."
            )
            yield Finding("", message)
        else:
            message = (
                "The hydrodynamic coefficients were repaired outside the frequencies of usual"
                f" waves: {text}."
            )
            yield Finding("", message, severity=INFO)


@check("input", "coefficient_assumption", "")
def _assumptions(model: Model) -> Iterator[Finding]:
    for text, omega in model.hydro.notes:
        if omega is None:
            yield Finding("", f"The hydrodynamic forces rest on an assumption: {text}.")


@check("input", "added_mass", "Check the radiation data (.1) and their length scale.")
def _added_mass(model: Model) -> Iterator[Finding]:
    """Report added mass that is negative, asymmetric, or implausible for the displaced mass.

    Published WAMIT data are symmetric within 3 %; added mass can be locally negative.
    """
    hydro = model.hydro
    infinite = infinite_added_mass(hydro)
    if (minimum := minimum_eigenvalue(_in_waves(model).added_mass)) < -NEGATIVE_MASS:
        yield Finding(
            "negative",
            "The response at some frequencies may be wrong, because the added mass is negative"
            f" there, by up to {-100 * minimum:.0f} % of its largest value. Usual causes are"
            " irregular frequencies and moonpools.",
            effect=-minimum,
        )
    if (difference := asymmetry(hydro.added_mass)) > ASYMMETRY:
        yield Finding(
            "asymmetric",
            "The coupling of the motions may be wrong, because the added mass is not symmetric:"
            f" its values differ by {100 * difference:.0f} %.",
            effect=difference,
        )
    if hydro.volume and hydro.volume > 0:
        ratio = np.diag(infinite)[:3] / (hydro.density * hydro.volume)  # surge, sway and heave
        if not (0.01 < ratio.max() < 10):  # spars 0.9, barges 3, heave plates 1.3
            yield Finding(
                "size",
                "The natural periods may be wrong, because the largest added mass is"
                f" {ratio.max():.3g} times the displaced mass. Floaters have about 1 to 3 times.",
            )


@check("input", "radiation_damping", "Check the radiation data (.1).")
def _radiation_damping(model: Model) -> Iterator[Finding]:
    """Report radiation damping that is missing, negative or asymmetric.

    Rounding and panels leave up to 1 % in published data.
    """
    hydro = model.hydro
    damping = hydro.radiation_damping
    if not np.any(damping):
        # A hull of strip-theory members is not expected to radiate waves.
        if hydro.members is None:
            yield Finding(
                "missing",
                "Resonances in the range of the waves are too large, because the coefficients"
                " have no radiation damping.",
            )
        return
    if (minimum := minimum_eigenvalue(damping)) < -NEGATIVE_RADIATION:
        yield Finding(
            "negative",
            "Resonances can be too large or unstable, because the radiation damping is negative"
            f" at some frequencies, by up to {-100 * minimum:.0f} % of its largest value.",
            severity=ERROR if minimum < -0.3 else None,
            effect=-minimum,
        )
    if (difference := asymmetry(damping)) > ASYMMETRY:
        yield Finding(
            "asymmetric",
            "The coupling of the motions may be wrong, because the radiation damping is not"
            f" symmetric: its values differ by {100 * difference:.0f} %.",
            effect=difference,
        )


@check("input", "haskind", "Check that the .1 and .3 files have the same hull and length scale.")
def _haskind(model: Model) -> Iterator[Finding]:
    """Report excitation and radiation damping that violate Haskind's relation.

    The relation gives the damping from the square of the excitation. `ratio` is that damping over
    the damping of the data, for each DOF. Published data meet the relation within 20 %.
    """
    hydro = model.hydro
    ratio = haskind_ratio(hydro)
    if ratio is None or not np.any(hydro.excitation):
        return
    surge_to_pitch = range(5)
    low, high = HASKIND_RATIOS
    bad_dofs = [k for k in surge_to_pitch if np.isfinite(ratio[k]) and not low < ratio[k] < high]
    if bad_dofs:
        worst = max(bad_dofs, key=lambda k: abs(np.log(max(ratio[k], 1e-9))))
        yield Finding(
            "ratio",
            f"The response in {PLATFORM_DOFS[worst]} may be wrong, because the wave forces and the"
            " radiation damping contradict each other. By Haskind's relation, the forces imply"
            f" {ratio[worst]:.3g} times the damping of the file.",
            effect=abs(np.sqrt(ratio[worst]) - 1),  # the relative error of the excitation
        )


@check("input", "kramers_kronig", "Check that added mass and damping come from the same run.")
def _causality(model: Model) -> Iterator[Finding]:
    """Report added mass and radiation damping that violate the Kramers-Kronig relation.

    Published data agree within 30 %, also where they end early.
    """
    hydro = _in_waves(model)
    if not np.any(hydro.radiation_damping) or len(hydro.omega) < 10:
        return
    # Each frequency implies an infinite-frequency added mass, and all should agree. `spread` (6, 6)
    # is their standard deviation; `misfit` is NaN for motions that radiate no waves.
    consistency = radiation_consistency(hydro)
    mean = np.mean(hydro.added_mass, axis=0)
    variation = np.sqrt(np.mean((hydro.added_mass - mean) ** 2, axis=0))
    fraction = np.diag(consistency.spread / np.maximum(variation, 1e-300))

    surge_to_pitch = range(5)
    bad_dofs = [
        k
        for k in surge_to_pitch
        if np.isfinite(consistency.misfit[k, k]) and fraction[k] > UNEXPLAINED_MASS
    ]
    if bad_dofs:
        worst = max(bad_dofs, key=lambda k: fraction[k])
        yield Finding(
            "misfit",
            f"The response in {PLATFORM_DOFS[worst]} may be wrong, because added mass and"
            " radiation damping are inconsistent. By the Kramers-Kronig relation, the damping"
            f" fails to explain {100 * fraction[worst]:.0f} % of the variation of the added mass.",
            # The effect is the error relative to the RMS added mass.
            effect=(consistency.spread / np.hypot(mean, variation))[worst, worst],
        )


@check("input", "another_hull", "Check HydroFile, PotFile, WAMITULEN, PtfmVol0 and the members.")
def _another_hull(model: Model) -> Iterator[Finding]:
    """Report coefficients whose volume or water-plane area differs from that of the members.

    The members are taken to describe the whole hull if any of them pierces the water.
    """
    source, hydro = source_of(model), model.hydro
    if source is None or not any(member.pierces for member in source.members.segments):
        return
    # The table DRAG MEMBERS may hold just the parts of the hull whose drag matters.
    severity = INFO if source.study.parts.members else WARNING
    # With ρ g = 1, the heave stiffness is the water-plane area.
    displaced, _, stiffness = buoyancy(source.members.segments, density=1.0, gravity=1.0)
    for name, of_members, of_file, unit in (
        ("displaced volume", displaced, hydro.volume or 0.0, "m³"),
        ("water-plane area", stiffness[2, 2], waterplane_area(hydro), "m²"),
    ):
        # Braces in or out, and panels, make 1 % in the reference decks.
        if hydro.radiation_damping.any() and abs(of_members - of_file) > SAME_HULL * of_file:
            yield Finding(
                name.split()[-1],
                f"The coefficients may belong to another hull: their {name} is {of_file:.5g}"
                f" {unit}, whereas the members have {of_members:.5g} {unit}.",
                severity=severity,
            )


@check("input", "another_hull", "Check HydroFile, PotFile, WAMITULEN and PtfmVol0.")
def _long_waves(model: Model) -> Iterator[Finding]:
    """Report a heave or surge excitation that has the wrong limit at low frequencies.

    In long waves a hull moves with the water. The heave force per metre of wave then equals the
    hydrostatic stiffness, and the surge force accelerates the displaced mass and the added mass.
    """
    hydro = model.hydro
    if hydro.excitation is None or hydro.members is not None or not np.any(hydro.excitation):
        return

    stiffness = waterplane_area(hydro) * hydro.density * hydro.gravity
    hull_draft = draft(model)
    lowest, heave = 0, 2  # indices of frequency and DOF
    # The wave pressure decays as exp(-k draft), with k = ω² / g.
    if hydro.omega[lowest] ** 2 / hydro.gravity * hull_draft < 0.1 and stiffness > 0:
        force = float(np.median(np.abs(hydro.excitation[:, lowest, heave])))
        if not 0.7 < force / stiffness < 1.3:
            yield Finding(
                "long_wave_heave",
                "The wave forces or the hydrostatic stiffness are wrong. In long waves, the heave"
                " force per metre must equal the heave stiffness, but the force is"
                f" {force / 1e3:.4g} kN/m and the stiffness {stiffness / 1e3:.4g} kN/m.",
            )

    fraction = surge_force_ratio(hydro, hull_draft)
    if fraction is not None and not 0.5 < fraction.real < 1.5:  # reference hulls: 0.79 to 0.99
        yield Finding(
            "long_wave_surge",
            "The wave forces have wrong headings, a wrong order of motions or a wrong sign of the"
            " phases. In long waves, the horizontal force must accelerate the displaced water and"
            f" its added mass, but it is {abs(fraction):.2g} times as large, and"
            f" {np.degrees(np.angle(fraction)):.0f}° out of phase.",
        )


def cube_side(hydro: HydroCoefficients) -> float:
    """Return the side [m] of a cube with the displaced volume."""
    return max(hydro.volume or 0.0, 0.0) ** (1 / 3)


@check("input", "coefficient_depth", _RECOMPUTE)
def _seabed_near_keel(model: Model) -> Iterator[Finding]:
    """Report coefficients of another depth if the seabed is near enough to add mass in heave."""
    other = model.hydro.contents.other_depth
    if other is None:
        return
    depths = f"computed for a depth of {other:g} m, but the model has {model.depth:g} m"
    smaller, larger = (depth - draft(model) for depth in sorted((other, model.depth)))
    if smaller < min((model.hydro.volume or 0.0) ** (1 / 3), 0.8 * larger):
        yield Finding(
            "seabed_near_keel",
            "The added mass in heave is wrong, because the seabed is near the keel, and the"
            f" coefficients were {depths}.",
        )
    else:
        yield Finding(
            "other_depth",
            f"The coefficients were {depths}. Each load case is checked for the effect on its wave"
            " forces.",
            severity=INFO,
            remedy="",
        )


@check("loads", "coefficient_depth", _RECOMPUTE)
def _wave_numbers(model: Model, item: CaseSolution) -> Iterator[Finding]:
    """Compare the wave numbers of another depth, at the frequencies at which waves move the hull.

    The horizontal force of a long wave is proportional to its wave number.
    """
    other, waves = model.hydro.contents.other_depth, item.response.excitation.wave_spectrum.sum(0)
    if other is None or not waves.any():
        return
    has_waves = waves > 0.01 * waves.max()
    of_file, of_model = (
        wavenumber(item.omega[has_waves], depth, model.hydro.gravity)
        for depth in (other, model.depth)
    )
    motions = np.isin(item.channels.names, ("PtfmSurge", "PtfmHeave", "PtfmPitch"))
    spectra = np.column_stack([waves, item.spectra[:, motions]])
    variance = (np.gradient(item.omega)[:, None] * spectra)[has_waves]
    effect = np.max(np.abs(of_file / of_model - 1) @ variance / variance.sum(0).clip(1e-300))
    if effect > 0.01:
        yield Finding(
            "wave_numbers",
            f"The wave forces in {item.case.name!r} are wrong by about {100 * effect:.0f} %,"
            f" because the coefficients were computed for a depth of {other:g} m. The waves have"
            f" other lengths at the model's {model.depth:g} m.",
            severity=ERROR if effect > _UNUSABLE_DEPTH else None,
            effect=effect,
        )


@check(
    "loads",
    "no_diffraction",
    "Switch on the MacCamy-Fuchs correction (MCF in HydroDyn and MCFD in SeaState), or use fowtio"
    " loads, which adds it.",
)
def _thick_columns(model: Model, item: CaseSolution) -> Iterator[Finding]:
    """Report a DEL of the tower that comes from waves too short for Morison's equation.

    Its spectrum is scaled as the force on the thickest column at the surface. The DEL follows by
    the single-moment method.
    """
    strips = undiffracted_strips(model.hydro)
    names = [name for name in COMPONENTS[BASE_MOMENT] if name in item.point.outputs.names]
    if strips is None or not names:
        return
    radii = np.asarray(strips.column_radius)
    radius = radii.max(where=-strips.position[:, 2] < radii, initial=0.0)
    k = wavenumber(item.omega, model.depth, model.hydro.gravity)
    kept = (diffraction_coefficient(k * radius) / 2) ** 2
    channels = channel_response(item.point.outputs.select(names), item.response)
    of_waves, of_wind = spectra_by_cause(channels, item.response)
    stated, diffracted = (
        single_moment_del((waves + of_wind).T, item.omega, wohler_exponents(names)).max()
        for waves in (of_waves, kept[:, None] * of_waves)
    )
    excess = stated / max(diffracted, 1e-300) - 1
    if excess > WARNING_EFFECT:
        yield Finding(
            "tower",
            f"The fatigue load (DEL) of the tower-base moment in {item.case.name!r} is about"
            f" {100 * excess:.0f} % too high, because Morison's equation omits the diffraction of"
            f" short waves by columns of {2 * radius:.3g} m diameter.",
            effect=excess,
            channels=names,
        )


def member_draft(model: Model) -> float:
    """Return the draft [m] of the drag elements and their members; zero without members."""
    heights = [model.drag.position[:, 2]]
    source = source_of(model)
    if source:
        heights += [np.array([member.bottom for member in source.members.segments])]
    return -float(np.concatenate(heights).min(initial=0))


def draft(model: Model) -> float:
    """Return the draft [m] of the members or, without them, an estimate from the coefficients.

    Vertical walls would have the draft V / A_w. Below a narrow neck, the hull ends at about twice
    the depth at which its added mass acts.
    """
    hydro, area = model.hydro, waterplane_area(model.hydro)
    if (of_members := member_draft(model)) or area <= 0:
        return of_members
    of_walls, height = (hydro.volume or 0.0) / area, added_mass_height(hydro)
    return min(of_walls, -2 * height) if height and is_submerged(hydro, height) else of_walls
