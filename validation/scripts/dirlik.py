"""Dirlik's method against rainflow counting, for the stress at the tower base.

    python -m validation.scripts.dirlik STUDY SITE

Each row is one of the ten most damaging load cases, at the most damaged point of the section.
"""

from __future__ import annotations

import sys

import numpy as np
import pandas as pd

import fowtio
from fowtio.analysis.results import CaseSolution
from fowtio.lifetime.fatigue.settings import FatigueSettings
from fowtio.lifetime.load_cases import within_turbine_data
from fowtio.lifetime.verdict.results import LifetimeLoads
from fowtio_model.catalogue import STEEL_EXPONENT
from fowtio_model.loads.channels import channel_response, response_spectra
from fowtio_model.loads.fatigue import (
    bending_directions,
    damage_equivalent_load,
    range_distribution,
    stress_moments,
)
from fowtio_model.loads.lifetime import combined
from fowtio_model.loads.resultants import BASE_MOMENT, COMPONENTS
from fowtio_model.loads.synthesis import range_factor
from fowtio_model.rainflow import rainflow_del
from validation.tools.gaussian import gaussian_histories

SLOPES = np.array([3.0, 4.0, 5.0])  # of the S-N curves
SETTINGS = FatigueSettings(method="dirlik", as_is=True)
MAX_CASES = 10
STEP = 0.1  # s


def stress_spectrum(result: CaseSolution, row: np.ndarray) -> np.ndarray:
    """Return the spectrum (n,) at a point with the stress `row` (2,) per tower-base moment."""
    stress = combined(result.point.outputs, COMPONENTS[BASE_MOMENT], row)
    return response_spectra(channel_response(stress, result.response), result.response)[..., 0]


def spectral_errors(study: LifetimeLoads, hours: int = 5) -> pd.DataFrame:
    """Return the relative errors of the spectral DELs, by load case and slope.

    The reference is the rainflow count of Gaussian histories of the given duration.
    """
    base = study.stations[0]
    point = np.argmax(base.damage.total)
    row = (bending_directions(study.angles) / base.section.modulus)[point]
    damage = base.damage.by_case[:, point]
    worst = [study.loads.cases[k] for k in np.argsort(damage)[::-1][:MAX_CASES] if damage[k] > 0]
    cases = within_turbine_data(study.loads.model, worst)[0]
    rng = np.random.default_rng(1)
    errors = []
    for item in fowtio.analyse(study.loads.model, cases, study.loads.settings):
        result = item.solution
        spectrum = stress_spectrum(result, row)
        histories = gaussian_histories(spectrum, result.omega, 3600.0, STEP, rng, hours)
        counted = rainflow_del(list(histories[..., None]), STEP, SLOPES[:, None])[:, 0]
        ranges = range_distribution(stress_moments(spectrum, result.omega))
        spectral = np.array([damage_equivalent_load(ranges, slope) for slope in SLOPES])
        if study.settings.method == "rainflow":
            spectral *= range_factor(spectrum[None], result.omega, STEEL_EXPONENT)[0]
        errors.append(spectral / counted - 1)
    return pd.DataFrame(errors, [case.name for case in cases], SLOPES)


def main(study: str, site: str) -> None:
    lifetime = fowtio.fatigue_study(fowtio.load(study), fowtio.load_site(site), settings=SETTINGS)
    print("Error of Dirlik's DEL in per cent, by the slope of the S-N curve")
    print((100 * spectral_errors(lifetime)).round(1).to_string())


if __name__ == "__main__":
    main(*sys.argv[1:])
