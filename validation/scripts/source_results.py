"""The experiments behind docs/validation/source_results.md: why some results differ from those
of the source thesis.

    python -m validation.scripts.source_results NAME

surge     peaks of the surge RAO with the wave excitation of other water depths
tower     tower-base moments with and without turbulence
damping   damping by the wind over the wind speed
designs   mean response of the designs with the smallest RAO peaks
offset    mean position of two floaters
pictures  spectra of sea and wind, added mass over the dimensions of hulls
"""

from __future__ import annotations

import sys
from dataclasses import replace
from pathlib import Path

import numpy as np

import fowtio
from fowtio.analysis.analyse import solve_cases
from fowtio.design.bem.database import read_database
from fowtio.design.optimisation.design import Design
from fowtio.design.optimisation.run import designs_of
from fowtio.report.chart import (
    BLUE,
    DASHED,
    GREY,
    HALF,
    INK,
    ORANGE,
    SOLID,
    Chart,
    Curve,
    frequency_axis,
    line_style,
    log_axis,
    single_panel,
)
from fowtio.report.plot import save_figure
from fowtio.resources import case_folder
from fowtio.study.building.operating_points import assemble_study
from fowtio.study.optimisation import load_optimisation
from model.environment.airy import wavenumber
from model.environment.sea import SeaState, wave_spectrum
from model.environment.wind import WindState, wind_spectrum
from model.hydro.database import interpolate
from validation.tools.published import completed

TABLE_11 = {  # diameter, radius, draft [m]; peak of the surge RAO [m/m]
    "surge": (14.0, 39.0, 22.5, 20.53),
    "heave": (16.5, 33.0, 20.0, 27.87),
    "pitch": (20.0, 45.0, 20.0, 40.71),
    "upscaled": (16.97, 40.82, 28.3, 29.90),
}
MOMENTS = {"table31": 196.68, "table34": 211.04, "table38": 220.38}  # MN m, mean + σ
DEPTHS = (200.0, 370.0, 1000.0, np.inf)


def surge_peak(design: Design, depth: float) -> float:
    """Return the RAO peak with the excitation of a water depth [m].

    Long waves move the water with the acceleration g k, so the force in surge goes with the
    wavenumber.
    """
    hydro = design.model.hydro
    omega, gravity = hydro.omega, hydro.gravity
    size = list(design.dimensions.values())[:3]
    force = interpolate(read_database(), size, omega, hydro.heading, depth=np.inf).excitation[0]
    deep, here = (wavenumber(omega, h, gravity) for h in (np.inf, depth))
    force[..., [0, 4]] *= (here / deep)[:, None]
    model = replace(design.model, hydro=replace(hydro, excitation=force))
    foundation = replace(design.foundation, model=lambda options: model)
    return replace(design, foundation=foundation).value("surge_peak:parked")


def surge() -> None:
    """Print the peaks of the surge RAO of table 11 with the excitation of four water depths."""
    model = designs_of(load_optimisation("rao_peaks"))
    sizes = completed(model.space("hull"), [[*v[:3], np.nan, np.nan] for v in TABLE_11.values()])
    printed = [v[3] for v in TABLE_11.values()]
    print("| | " + " | ".join(TABLE_11) + " |\n" + "|---" * 5 + "|")
    print("| printed | " + " | ".join(f"{p:.1f}" for p in printed) + " |")
    for depth in DEPTHS:
        name = "deep water" if np.isinf(depth) else f"{depth:,.0f} m"
        peaks = [surge_peak(model.design(size), depth) for size in sizes]
        print(f"| {name} | " + " | ".join(f"{p:.1f}" for p in peaks) + " |")


def tower() -> None:
    """Print mean plus standard deviation of the tower-base moment at 11 m/s, by the modal stiffness
    and in full.
    """
    print(
        "| study | printed | in full | modal stiffness | in full, no turbulence | modal stiffness,"
        " no turbulence |"
    )
    print("|---" * 6 + "|")
    for name, printed in MOMENTS.items():
        case = fowtio.load(case_folder("thesis_optima") / name / f"{name}.fowt")
        extras = replace(case.options.extras, modal_tower_loads=True)
        rated = next(s for s in case.cases if s.name == "rated")
        states = (rated, replace(rated, name="waves", turbulence=None))
        case = replace(case, options=replace(case.options, extras=extras), cases=states)
        values = []
        for loads in solve_cases(assemble_study(case)).case_results:
            for channel in ("TwrBsMyt", "TwrBsMyt modal"):
                k = loads.channels.index(channel)
                values.append(abs(loads.statistics.mean[k]) + loads.statistics.std[k])
        print(f"| {name} | {printed:.0f} | " + " | ".join(f"{v / 1e6:.0f}" for v in values) + " |")


def damping() -> None:
    """Print the damping ratios [%] of surge, pitch and tower over the wind speed, 10 MW
    semisubmersible.
    """
    case = fowtio.load(case_folder("semi_10mw") / "semi_10mw.fowt")
    speeds = [0.0, *range(4, 26, 3)]
    points = [assemble_study(case, speeds=[speed]).at(speed) for speed in speeds]
    print("| wind speed (m/s) | " + " | ".join(f"{s:g}" for s in speeds) + " |")
    print("|---" * (len(speeds) + 1) + "|")
    for name in ("surge", "pitch", "tower_fa1"):
        ratios = [p.modes.damping_ratio[p.modes.names.index(name)] for p in points]
        print(f"| {name} (%) | " + " | ".join(f"{100 * r:.1f}" for r in ratios) + " |")


def designs() -> None:
    """Print mean surge, tension, pitch, tower-base moment and mass at rated wind of the designs of
    chapter 6.
    """
    model = designs_of(load_optimisation("rao_peaks"))
    found = {
        "surge optimum": (14.0, 38.5, 20.0, 950.0, 930.0),
        "heave optimum": (14.0, 45.0, 20.0, 870.0, 850.0),
        "pitch optimum": (20.0, 45.0, 20.0, 890.0, 890.0),
        "pitch optimum in operation": (14.0, 33.0, 20.0, 950.0, 960.0),
    }
    names = ("mean_surge", "mean_tension", "mean_pitch", "tower_moment_mean")
    every = [*(model.design(np.array(size)) for size in found.values()), model.reference()]
    print(
        "| design | surge (m) | tension (kN) | pitch (deg) | tower-base moment (MN m) | mass (t) |"
    )
    print("|---" * 6 + "|")
    columns = [
        [design.value(n) for design in every]
        for n in (*(f"{n}:rated" for n in names), "platform_mass")
    ]
    for name, row in zip([*found, "upscaled"], np.transpose(columns), strict=True):
        print(
            f"| {name} | " + " | ".join(f"{v:,.0f}" if v > 100 else f"{v:.3g}" for v in row) + " |"
        )


def offset() -> None:
    """Print the mean position at 11 m/s."""
    for name, folder, file in (
        ("tension-leg platform", "mit_tlp", "tlp.fowt"),
        ("OC4 semisubmersible", "oc4_deepcwind", "oc4.fowt"),
    ):
        mean = assemble_study(fowtio.load(case_folder(folder) / file), speeds=[11.0]).at(11.0).mean
        surge, pitch = mean.offset[0], np.degrees(mean.offset[4])
        print(f"{name}: surge {surge:.2f} m, pitch {pitch:.2f} deg")


def pictures() -> None:
    """Draw spectra of sea and wind, and added mass over radius and draft of hulls, into
    docs/figures.
    """
    folder = Path(__file__).resolve().parents[2] / "docs" / "figures"
    save_figure(_inputs(), folder / "inputs.png")
    save_figure(_added_mass(), folder / "added_mass.png")


def _inputs() -> Chart:
    """Jonswap and Pierson-Moskowitz spectra of Hs 7 m and Tp 10 s; Kaimal spectra of classes A to C
    at 11 m/s.
    """
    hertz, waves, winds = np.linspace(0.002, 0.3, 600), [], []
    for kind, gamma, colour in (("jonswap", 3.3, INK), ("pierson_moskowitz", None, GREY)):
        sea = SeaState(kind=kind, significant_height=7.0, peak_period=10.0, gamma=gamma)
        density = 2 * np.pi * wave_spectrum(sea, 2 * np.pi * hertz)
        label = "JONSWAP" if gamma else "Pierson-Moskowitz"
        waves.append(Curve(x=hertz, y=density, label=label, colour=colour))
    for k, name in enumerate("ABC"):
        wind = WindState(mean_speed=11.0, hub_height=119.0, turbulence_class=name)
        density = 2 * np.pi * wind_spectrum(wind, 2 * np.pi * hertz)
        winds.append(Curve(x=hertz, y=density, label=f"class {name}", **line_style(k)))
    x, y = frequency_axis(hertz[0], hertz[-1]), log_axis(winds[0].y)
    panels = [
        single_panel("Wave spectrum [m²/Hz]", waves, x.label, width=HALF, height=190),
        single_panel("Wind spectrum [m²/s²/Hz]", winds, x, y, width=HALF, height=190),
    ]
    return Chart(panels=panels)


def _added_mass() -> Chart:
    """Surge and pitch added mass over the frequency for columns of 14 m, two radii and two
    drafts.
    """
    database, omega = read_database(), np.linspace(0.02, 2.0, 160)
    hulls = np.array([[14.0, r, d] for r in (30.0, 45.0) for d in (20.0, 32.0)])
    added = interpolate(database, hulls, omega, (0.0,), depth=200.0).added_mass
    titles, panels = ("Surge added mass [10⁶ kg]", "Pitch added mass [10⁹ kg m²]"), []
    for k, unit, title in zip((0, 4), (1e-6, 1e-9), titles, strict=True):
        curves = []
        for (_, radius, draft), y in zip(hulls, added[:, :, k, k] * unit, strict=True):
            colour, dash = BLUE if radius == 30 else ORANGE, SOLID if draft == 20 else DASHED
            label = f"radius {radius:g} m, draft {draft:g} m"
            curves.append(Curve(x=omega, y=y, label=label, colour=colour, dash=dash))
        panels.append(single_panel(title, curves, "Frequency [rad/s]", width=HALF, height=190))
    return Chart(panels=panels)


if __name__ == "__main__":
    experiments = (surge, tower, damping, designs, offset, pictures)
    {e.__name__: e for e in experiments}[sys.argv[1]]()
