"""Load cases that are solved together, because only their wave spectra differ."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable, Iterator, Sequence
from dataclasses import dataclass, replace

import numpy as np

from fowtio.analysis.excitation import wave_drift
from fowtio.analysis.frequencies import load_case_grid, sea_edges
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import OperatingPoints
from fowtio.analysis.member_qtf import reference_sea
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.rotor_simulation import rotor_simulations
from fowtio_model.dynamics.excitation import wave_headings
from fowtio_model.dynamics.settings import Settings
from fowtio_model.frequencies import Peak
from fowtio_model.hydro.qtf import QTF
from fowtio_model.system.closed_loop import RotorSimulation

# Load cases times frequencies in one batch. For OC4, four times as many need 200 MB more and save
# 6 % of the time.
BATCH_FREQUENCIES = 6400


@dataclass(frozen=True, eq=False, kw_only=True)
class Batch:
    """Load cases that differ in their wave spectra only, on one frequency grid omega [rad/s].

    With `resolved_lines`, dynamic mooring lines are solved at more frequencies. `peaks` are those
    of earlier solutions, at which the grid has further frequencies. For `dense_below`, see
    `frequency_grid`.
    """

    model: Model
    settings: Settings
    cases: Sequence[LoadCase]
    point: OperatingPoint
    omega: np.ndarray
    drift: QTF | None
    rotor: RotorSimulation | None
    resolved_lines: bool = False
    peaks: tuple[Peak, ...] = ()
    dense_below: float = 0.0

    def refined_at(self, peaks: Sequence[Peak]) -> Batch:
        """Return the batch with further frequencies at some peaks."""
        known = (*self.peaks, *peaks)
        seas = self.cases[0].seas
        omega = load_case_grid(self.point, seas, self.settings, known, self.dense_below)
        return replace(self, omega=omega, peaks=known)


def batches(points: OperatingPoints) -> Iterator[Batch]:
    """Yield the load cases in groups that can be solved together on one frequency grid.

    The load cases of a batch share the operating point, the rotor simulation, the QTF of the slow
    drift, and the wave headings. A large group is split, which limits the memory.
    """
    model, settings = points.model, points.settings
    for point, cases in points.cases_by_point.items():
        groups = defaultdict(list)
        rotors = rotor_simulations(model, point, cases, settings, tangent=points.tangent_rotor)
        for case, rotor in zip(cases, rotors, strict=True):
            # A QTF that is computed from the members depends on the motions in a reference sea.
            qtf_sea = model.drift_members and reference_sea(case.seas, model.hydro)
            groups[rotor, qtf_sea, _sea_type(case)].append(case)

        for (rotor, *_), group in groups.items():
            drift = wave_drift(model, point, group[0])
            omega = load_case_grid(point, group[0].seas, settings)
            batch_size = max(BATCH_FREQUENCIES // len(omega), 1)
            for start in range(0, len(group), batch_size):
                yield Batch(
                    model=model,
                    settings=settings,
                    cases=group[start : start + batch_size],
                    point=point,
                    omega=omega,
                    drift=drift,
                    rotor=rotor,
                )


def _sea_type(case: LoadCase) -> Hashable:
    """Return what the seas of a batch must share.

    Headings and band limits determine the discretisation. Still water and a regular wave, which a
    tabulated spectrum can represent, have no slow drift.
    """
    if any(sea.kind in ("table", "still") or sea.significant_height == 0 for sea in case.seas):
        return case  # a key that no other load case has, so it is solved alone
    return tuple(wave_headings(case.seas)), sea_edges(case.seas)
