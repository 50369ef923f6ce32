"""The results of the source thesis beside fowtio's, for docs/validation/source_results.md.

    python -m validation.scripts.source_results [PART ...]

The parts are those of `PARTS`; all of them take about two minutes, and none runs a search.
`designs` and `pictures` also draw the figures of that page.
"""

from __future__ import annotations

import sys
from dataclasses import replace
from pathlib import Path

import numpy as np
import pandas as pd

import fowtio
from fowtio.design.bem.database import read_database
from fowtio.design.cost import cost_study
from fowtio.design.optimisation.design import Design
from fowtio.design.optimisation.file import load_optimisation
from fowtio.design.optimisation.run import designs_of
from fowtio.lifetime.isolines import site_isolines, site_reliability_index
from fowtio.report.chart import (
    BLUE,
    DASHED,
    GREEN,
    GREY,
    HALF,
    INK,
    ORANGE,
    SOLID,
    Axis,
    Chart,
    Curve,
    frequency_axis,
    line_style,
    log_axis,
    single_panel,
)
from fowtio.report.plot import save_figure
from fowtio.resources import case_folder
from fowtio.results.tower import tower_report
from fowtio.study.building.operating_points import assemble_study
from fowtio_model.environment.metocean.joint_distribution import (
    HEIGHT,
    PERIOD,
    WIND,
    marginal_mean,
    marginal_return_value,
)
from fowtio_model.environment.sea import SeaState, regular_wave, wave_spectrum
from fowtio_model.environment.wind import WindState, wind_spectrum
from fowtio_model.hydro.database import interpolate
from fowtio_model.loads.sections import ExtraOutputs
from validation.scripts.bundled_records import errors
from validation.tools.published import completed
from validation.tools.tables import print_table

FIGURES = Path(__file__).resolve().parents[2] / "docs" / "figures"
OC4 = case_folder("oc4_deepcwind") / "oc4.fowt"
SEMI_10MW = case_folder("semi_10mw") / "semi_10mw.fowt"
SITES = ("tuscany", "sardinia")
THESIS_OPTIONS = {"drag_model": "body", "wind_averaging": "point"}  # eq. 2.53 and 4.21
MOTIONS = ("surge", "heave", "pitch")
# The columns of the tower-base moment; all but the last have THESIS_OPTIONS and eq. 5.8.
THESIS, SAME_OPTIONS, STEADY_WIND, DEFAULTS = "thesis", "fowtio", "in steady wind", "own options"

# The values of the thesis that the bundled optimisation files lack
TOWER_MODES = {"tower_fa1": 0.397, "tower_fa2": 2.237}  # Hz, Table 3
OC4_MODES = {"surge": 0.0085, "heave": 0.058, "pitch": 0.040, "tower_fa1": 0.44}  # Hz, 5.2.2
UPSCALED_MASS = 38460.0  # t, Table 8
UPSCALED_PEAKS = (29.90, 3.94, 3.20)  # Table 11
FIVE_VARIABLES = {  # diameter, radius and draft [m]; sections 6.3.1.3 and 6.4.2
    "surge optimum": (14.0, 35.0, 20.5),
    "heave optimum": (14.5, 31.0, 20.5),
    "pitch optimum": (19.5, 45.0, 20.0),
    "optimum in operation": (14.0, 33.5, 20.5),
}
SITE_VALUES = {"tuscany": (19.12, 9.61, 4.85), "sardinia": (27.20, 10.02, 5.62)}  # Tables 15, 16
SEVERE_SEAS = {  # Hs [m] and Tp [s] by site, return period and wind speed; Tables 26 and 28
    ("tuscany", 1, 11): (4.11, 8.15),
    ("tuscany", 1, 25): (5.72, 9.47),
    ("tuscany", 50, 11): (4.93, 8.68),
    ("tuscany", 50, 25): (7.14, 10.47),
    ("sardinia", 1, 11): (4.69, 9.12),
    ("sardinia", 1, 25): (7.55, 11.38),
    ("sardinia", 50, 11): (5.60, 9.98),
    ("sardinia", 50, 25): (8.62, 12.11),
}
PILES = {"first": 12.319, "1": 12.059, "41": 12.479, "third": 12.536}  # m, Table 39


def show(caption: str, rows: dict, index: list[str], decimals: int) -> None:
    """Print a caption, and a table of mappings from column to value."""
    print(f"{caption}\n")
    print_table(pd.DataFrame.from_dict(rows, orient="index").rename_axis(index), decimals)


def as_in_thesis(design: Design) -> Design:
    """Return a design with the thesis's models of drag and turbulence."""
    return replace(design, options=replace(design.options, **THESIS_OPTIONS))


def tower_moments(design: Design) -> dict[str, float]:
    """Return mean plus σ of the tower-base moment at rated wind speed [MN m], by model."""
    options = replace(as_in_thesis(design).options, extras=ExtraOutputs(modal_tower_loads=True))
    turbulent = design.study.named_cases["rated"]
    cases = [replace(turbulent, name=SAME_OPTIONS)]
    cases.append(replace(turbulent, name=STEADY_WIND, turbulence=None))
    moments = {}
    for result in fowtio.analyse(design.foundation.model(options), cases, design.settings):
        modal = result.statistics.select(["TwrBsMyt modal"])
        moments[result.case.name] = float(modal.mean[0] + modal.std[0]) / 1e6
    return moments | {DEFAULTS: design.value("tower_moment:rated")}


def published_designs(site: str) -> pd.DataFrame:
    """Return the values of a site's published designs, with columns by quantity and source."""
    study = load_optimisation(site)
    model = designs_of(study)
    rows = {}
    for published in study.published:
        design = model.design(published.design)
        static = design.result("rated").point.mean.offset  # as in the thesis
        own = {"cost": design.value("cost"), "surge": static[0], "pitch": np.degrees(static[4])}
        printed = published.values
        rows[site, published.name] = {
            ("moment", THESIS): printed["tower_moment:rated"],
            **{("moment", source): value for source, value in tower_moments(design).items()},
            ("cost", THESIS): printed["cost"],
            ("surge", THESIS): printed["mean_surge:rated"],
            ("pitch", THESIS): printed["mean_pitch:rated"],
            **{(name, SAME_OPTIONS): value for name, value in own.items()},
        }
    return pd.DataFrame.from_dict(rows, orient="index")


def trade_off(designs_of_site: pd.DataFrame) -> pd.Series:
    """Return the changes [%] from the first-stage optimum to design 1 of the Pareto front."""
    by_name = designs_of_site.droplevel(0)
    return 100 * (by_name.loc["1"] / by_name.loc["first"] - 1)


def designs() -> None:
    """Print the published designs of chapter 8, and draw their cost against their moment."""
    by_site = {site: published_designs(site) for site in SITES}
    changes = {}
    for site, table in by_site.items():
        change = trade_off(table)
        changes |= {(site, name): change[name].to_dict() for name in ("cost", "moment")}
    show(
        "**Cost against load** (Tables 31, 32, 35 and 36): the change in per cent from the design"
        " with the least tower-base moment to design 1 of the Pareto front.",
        changes,
        ["site", "quantity"],
        decimals=1,
    )

    every = pd.concat(by_site.values())
    rows = {}
    for design, values in every.iterrows():
        rows[design] = {"moment [MN m]": f"{values['moment', THESIS]:.0f}"}
        rows[design] |= _differences(values["moment"], "")
        for name, heading in (
            ("cost", "cost [M€]"),
            ("surge", "surge [m]"),
            ("pitch", "pitch [°]"),
        ):
            rows[design][heading] = f"{values[name, THESIS]:#.3g}"
            rows[design] |= _differences(values[name], f"{name}, ")
    show(
        f"**The {len(every)} published designs** (Tables 31 to 38): the value of the thesis, and"
        " then fowtio's difference from it.",
        rows,
        ["site", "design"],
        decimals=1,
    )
    save_figure(_cost_against_moment(by_site), FIGURES / "thesis_designs.png")


def _differences(by_source: pd.Series, prefix: str) -> dict[str, float]:
    per_cent = 100 * (by_source.drop(THESIS) / by_source[THESIS] - 1)
    return {f"{prefix}{source} [%]": value for source, value in per_cent.items()}


def _cost_against_moment(by_site: dict[str, pd.DataFrame]) -> Chart:
    panels = []
    for site, table in by_site.items():
        curves = [
            Curve(
                x=table["moment", moment].to_numpy(),
                y=table["cost", cost].to_numpy(),
                label=label,
                colour=colour,
                marker=marker,
                hollow=moment != THESIS,
                width=6,
            )
            for moment, cost, label, colour, marker in (
                (THESIS, THESIS, "thesis", INK, "circle"),
                (SAME_OPTIONS, SAME_OPTIONS, "fowtio", BLUE, "square"),
                (STEADY_WIND, SAME_OPTIONS, "fowtio in steady wind", GREEN, "diamond"),
            )
        ]
        x = Axis(low=190.0, high=260.0, label="Mean plus σ of the tower-base moment [MN m]")
        panels.append(single_panel(f"{site.title()}: cost [M€]", curves, x, width=HALF, height=220))
    return Chart(panels=panels)


def frequencies() -> None:
    """Print the natural frequencies of chapters 4 and 5."""
    tower = tower_report(SEMI_10MW).clamped.shapes
    oc4 = assemble_study(fowtio.load(OC4), speeds=[0.0]).at(0.0).modes
    rows = {}
    for system, modes, printed in (("10 MW tower", tower, TOWER_MODES), ("OC4", oc4, OC4_MODES)):
        for name, hertz in printed.items():
            own = modes.frequency[modes.names.index(name)] / (2 * np.pi)
            rows[system, name] = {THESIS: f"{hertz:g}", "fowtio": f"{own:#.3g}"}
    caption = "**Natural frequencies** in Hz (Table 3, and Figures 32 to 42)."
    show(caption, rows, ["system", "mode"], decimals=3)


def simulations() -> None:
    """Print the errors against simulations of OC4, as in chapter 5."""
    found = 100 * errors(str(OC4), "white_noise", "operating")
    print(
        "**OC4 against simulations** in white noise (Figures 32 to 42), and in wind and waves"
        " (Figures 45 to 51). The thesis shows these as curves, and finds good agreement. This"
        " table has fowtio's own options.\n"
    )
    print_table(found)


def regular_wave_peak(design: Design, dof: str) -> float:
    """Return the RAO at resonance, with the drag linearised in a regular wave of 1 m amplitude."""
    omega = design.natural_frequency("parked", dof)
    wave = regular_wave(height=2.0, period=2 * np.pi / omega)
    case = fowtio.LoadCase(name="regular", wind_speed=0.0, turbulence=None, sea=wave)
    around = np.linspace(0.9, 1.1, 201) * omega / (2 * np.pi)  # resolves the band of that wave
    hertz = tuple(np.union1d(design.settings.frequencies, around))
    (result,) = fowtio.analyse(design.model, [case], replace(design.settings, frequencies=hertz))
    rao = result.response.to_wave[0, :, result.response.dofs.index(dof)]
    return float(np.interp(omega, result.omega, np.abs(rao)))


def peaks() -> None:
    """Print the RAO peaks, the mean responses and the mass of the hulls of chapter 6."""
    study = load_optimisation("rao_peaks")
    model = designs_of(study)
    space, upscaled = model.space("hull"), model.reference()
    hulls = {
        f"{published.stage.removesuffix('3')} optimum": (
            model.design(completed(space, published.design)[0]),
            [published.values[f"{dof}_peak:parked"] for dof in MOTIONS],
        )
        for published in study.published
    }
    rows: dict = {}
    for name, (design, printed) in (hulls | {"upscaled": (upscaled, UPSCALED_PEAKS)}).items():
        same = as_in_thesis(design)
        for dof, value in zip(MOTIONS, printed, strict=True):
            peak = f"{dof}_peak:parked"
            for source, number in (
                (THESIS, value),
                (SAME_OPTIONS, same.value(peak)),
                (DEFAULTS, design.value(peak)),
            ):
                rows.setdefault((dof, source), {})[name] = f"{number:#.3g}"
            if dof == "surge":
                regular = regular_wave_peak(same, dof)
                rows.setdefault((dof, "in a regular wave"), {})[name] = f"{regular:#.3g}"
    caption = "**Peaks of the RAOs in white noise** (Table 11), in m/m or deg/m."
    show(caption, rows, ["motion", "source"], decimals=2)

    sizes = completed(space, [[*size, np.nan, np.nan] for size in FIVE_VARIABLES.values()])
    others = dict(zip(FIVE_VARIABLES, map(model.design, sizes), strict=True))
    quantities = {
        "surge [m]": "mean_surge:rated",
        "pitch [°]": "mean_pitch:rated",
        "moment [MN m]": "tower_moment_mean:rated",
        "mass [t]": "platform_mass",
    }
    means = {
        name: {heading: design.value(quantity) for heading, quantity in quantities.items()}
        for name, design in (others | {"upscaled": upscaled}).items()
    }
    show(
        "**Mean responses** of the hulls of Figures 66 to 68 at 11 m/s, by fowtio. The thesis does"
        " not print all their lines, so these have the surge stiffness of the upscaled platform,"
        f" whose mass it gives as {UPSCALED_MASS:.0f} t (Table 8).",
        means,
        ["hull"],
        decimals=1,
    )


def contours() -> None:
    """Print the return values and the severe seas of chapters 7 and 8."""
    sites = {name: fowtio.load_site(name) for name in SITES}
    rows = {}
    for name, site in sites.items():
        wind, height, period = SITE_VALUES[name]
        for label, variable, printed in (("wind [m/s]", WIND, wind), ("Hs [m]", HEIGHT, height)):
            rows[name, label] = {THESIS: printed}
            for heading, years in (("fowtio, 1 year", 1), ("fowtio, 50 years", 50)):
                beta = site_reliability_index(site, years)
                rows[name, label][heading] = marginal_return_value(site.model, variable, beta)
        mean_period = marginal_mean(site.model, PERIOD)
        rows[name, "mean Tp [s]"] = {THESIS: period, "fowtio, mean": mean_period}
    show("**The sites** (Tables 15 and 16).", rows, ["site", "quantity"], decimals=2)

    seas = {}
    for (name, years, speed), (height, period) in SEVERE_SEAS.items():
        if name in sites:
            (line,) = site_isolines(sites[name], years, [speed])
            seas[name, years, speed] = {
                "Hs [m], thesis": height,
                "Hs [m], fowtio": line.max_hs,
                "Tp [s], thesis": period,
                "Tp [s], fowtio": line.tp_at_max_hs,
            }
    caption = "**The highest seas on the contours** (Tables 26 and 28)."
    show(caption, seas, ["site", "years", "wind [m/s]"], decimals=2)


def fatigue() -> None:
    """Print the damage of the optima of the three stages of chapter 8."""
    rows = {}
    for site in SITES:
        study = load_optimisation(site)
        model = designs_of(study)
        rows[site] = {
            published.name: as_in_thesis(model.design(published.design)).damage()
            for published in study.published
            if published.name in ("first", "1", "third")
        }
    show(
        "**Fatigue damage of the tower base** in 25 years of the severe seas of Table 26, by"
        " fowtio with the full section loads. The thesis minimises it in its third stage, and shows"
        " it only in Figures 102 and 124.",
        rows,
        ["site"],
        decimals=1,
    )


def anchors() -> None:
    """Print the lengths of the suction piles of Table 39."""
    own = {design.name: design.anchor.length for design in cost_study("sardinia").designs}
    rows = {THESIS: PILES, "fowtio": {name: own[name] for name in PILES}}
    show("**Lengths of the suction piles** off Sardinia in m (Table 39).", rows, [""], decimals=2)


def damping() -> None:
    """Print the damping ratios of the upscaled platform over the wind speed."""
    study = fowtio.load(SEMI_10MW)
    rows: dict[str, dict] = {"surge": {}, "pitch": {}, "tower_fa1": {}}
    for speed in (0.0, *range(4, 26, 3)):
        modes = assemble_study(study, speeds=[speed]).at(speed).modes
        for name, row in rows.items():
            row[f"{speed:g} m/s"] = 100 * modes.damping_ratio[modes.names.index(name)]
    caption = "**Damping ratios** of the upscaled platform in per cent, by fowtio (Figure 25)."
    show(caption, rows, ["mode"], decimals=1)


def offset() -> None:
    """Print the mean position of two floaters at 11 m/s."""
    rows = {}
    for name, path in (("tension-leg platform", case_folder("mit_tlp") / "tlp.fowt"), ("OC4", OC4)):
        mean = assemble_study(fowtio.load(path), speeds=[11.0]).at(11.0).mean
        rows[name] = {"surge [m]": mean.offset[0], "pitch [°]": np.degrees(mean.offset[4])}
    show("**Mean position** at 11 m/s, by fowtio (Figures 19 and 20).", rows, [""], decimals=2)


def pictures() -> None:
    """Draw spectra of sea and wind, and the added mass over radius and draft of the hulls."""
    save_figure(_inputs(), FIGURES / "inputs.png")
    save_figure(_added_mass(), FIGURES / "added_mass.png")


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


PARTS = {
    part.__name__: part
    for part in (
        designs,
        frequencies,
        simulations,
        peaks,
        contours,
        fatigue,
        anchors,
        damping,
        offset,
        pictures,
    )
}

if __name__ == "__main__":
    for name in sys.argv[1:] or PARTS:
        PARTS[name]()
