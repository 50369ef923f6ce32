"""Coefficient files of one hull give one answer, whatever their authors included in them."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.errors import CaseError
from fowtio.formats.hydro.capytaine import write_capytaine
from fowtio.formats.hydro.read import read_hydro
from fowtio.formats.hydro.wamit import write_wamit
from fowtio_model.conventions import move_matrix
from fowtio_model.mooring.system import mooring_state
from tests.support import ROOT
from tests.support.hydro_cases import move_coefficients
from tests.support.hydro_writers import ah1_text, lis_text, orcaflex_text, write_nemoh
from tests.support.models import shared_model

pytestmark = pytest.mark.extended

VALIDATION = ROOT / "validation"
# Deck, and the published mass [kg] and height of its centre [m] of the platform
FLOATERS = {
    "oc4": ("oc4_deepcwind/input/oc4.fst", 13473e3, -13.46),
    "spar": ("oc3_spar/input/oc3.fst", 7466.33e3, -89.9155),
    "tlp": ("scorecard/tlp_5mw/main.fst", 8600.41e3, -40.612),
    "barge": ("scorecard/barge_5mw/main.fst", 5452e3, -0.282),
}
TURBINE = (599.7e3, 70.4)  # the same of the NREL 5 MW turbine on the tower of OC3
SEA = """--- LOAD CASES ---
Name WindSpeed Spectrum Hs Tp WaveDir
(-) (m/s) (-) (m) (s) (deg)
sea 0 jonswap 6 12 30
"""
CHANNELS = ["PtfmSurge", "PtfmSway", "PtfmHeave", "PtfmRoll", "PtfmPitch", "TwrBsMyt"]


class Descriptions:
    """Writers of one floater's files. Each returns the inputs of the study that uses them."""

    def __init__(self, name, folder, *, has_deck):
        path, *self.platform = FLOATERS[name]
        model = shared_model(VALIDATION / path)
        self.folder, self.hydro = folder, model.hydro
        self.moorings = mooring_state(model.mooring, np.zeros(6)).stiffness
        masses, heights = zip(self.platform, TURBINE, strict=True)
        self.mass, self.height = sum(masses), np.average(heights, weights=masses)
        self.centre = np.array([0.0, 0.0, round(self.height, 2)])
        self.inputs = {"Deck": VALIDATION / path}
        if not has_deck:  # and so no members
            self.inputs = {
                "EDFile": model.source.deck.elastodyn.path,
                "MooringFile": model.source.mooring_path,
                "WtrDpth": model.depth,
                "PtfmMass": self.platform[0],
                "PtfmCM": f"0 0 {self.platform[1]}",
                "PtfmIner": " ".join(map(str, np.diag(model.platform.inertia))),
                "AddBLin": "1e5 1e5 3e5 1e9 1e9 1e8",
            }

    def study(self, inputs):
        lines = "".join(f'"{value}" {key}\n' for key, value in (self.inputs | inputs).items())
        path = self.folder / "study.fowt"
        path.write_text(f"--- FOWTIO STUDY FILE ---\nTest\n{lines}{SEA}")
        return path

    def answer(self, inputs):
        (result,) = fowtio.analyse(fowtio.build(self.study(inputs))).case_results
        modes, statistics = result.point.modes, result.statistics
        periods = dict(zip(modes.names, 2 * np.pi / modes.frequency, strict=True))
        return periods, {name: statistics.std[statistics.names.index(name)] for name in CHANNELS}

    def wamit(self, mass=0.0, height=0.0, point=(0.0, 0.0, 0.0), length=1.0):
        hydro = move_coefficients(self.hydro, np.array(point))
        x, y, z = mass * hydro.gravity * np.subtract([0, 0, height], point)
        stiffness = hydro.hydrostatic_stiffness.copy()
        stiffness[3:5, 3:] += [[-z, 0, x], [0, -z, y]]  # WAMIT's manual, section 3.1
        write_wamit(
            replace(hydro, hydrostatic_stiffness=stiffness), self.folder / "h", length=length
        )
        at = " ".join(map(str, point))
        return {
            "HydroFile": "h.1",
            "HydroVolume": hydro.volume,
            "HydroULEN": length,
            "HydroRefPoint": at,
        }

    def floater_weight(self):
        return self.wamit(self.mass, self.height)

    def platform_weight(self):
        return self.wamit(*self.platform)

    def displaced_weight(self):
        return self.wamit(self.hydro.density * self.hydro.volume, self.height)

    def other_weight(self):
        return self.wamit(self.mass, self.height / 2)

    def stated_weight(self):
        return self.floater_weight() | {"HydroStiffness": "with_floater"}

    def point_and_length(self):
        return self.wamit(point=(4.0, -3.0, -6.0), length=10.0)

    def point_and_weight(self):
        return self.wamit(self.mass, self.height, point=(4.0, -3.0, -6.0), length=10.0)

    def _file(self, name, text):
        (self.folder / name).write_text(text)
        return {"HydroFile": name}

    def listing(self):
        return self._file("h.LIS", lis_text(self.hydro, self.centre))

    def listing_with_matrices(self):
        springs, damping = move_matrix(self.moorings, self.centre), 1e6 * np.eye(6)
        return self._file(
            "h.LIS", lis_text(self.hydro, self.centre, springs=springs, damping=damping)
        )

    def database(self):
        return self._file("h.AH1", ah1_text(self.hydro, self.centre))

    def database_with_springs(self):
        stiffness = self.hydro.hydrostatic_stiffness + self.moorings
        hydro = replace(self.hydro, hydrostatic_stiffness=stiffness)
        return self._file("h.AH1", ah1_text(hydro, self.centre))

    def converted_with_weight(self):
        self.floater_weight()
        hydro = read_hydro(self.folder / "h.1", volume=self.hydro.volume, depth=self.hydro.depth)
        return {"HydroFile": write_capytaine(hydro, self.folder / "h.nc")}

    def converted_with_springs(self):
        self.database_with_springs()
        fowtio.convert(self.folder / "h.AH1", self.folder / "springs.nc")
        return {"HydroFile": "springs.nc"}

    def nemoh(self):
        return {"HydroFile": write_nemoh(self.folder / "nemoh", self.hydro, centre=self.centre)}

    def orcaflex(self):
        return self._file("h.yml", orcaflex_text(self.hydro, mass=self.mass, centre=self.centre))


@pytest.fixture(
    scope="module",
    params=[
        *("oc4-files", "spar-deck"),
        *(
            pytest.param(name, marks=pytest.mark.slow)
            for name in ("oc4-deck", "spar-files", "tlp-files", "barge-deck")
        ),
    ],
)
def described(request, tmp_path_factory):
    name, kind = request.param.split("-")
    files = Descriptions(name, tmp_path_factory.mktemp(name), has_deck=kind == "deck")
    return files, files.answer(files.wamit() | {"HydroStiffness": "buoyancy"})


@pytest.mark.parametrize(
    "description",
    [
        *("wamit", "floater_weight", "platform_weight", "displaced_weight", "other_weight"),
        *("stated_weight", "point_and_length", "point_and_weight", "converted_with_weight"),
        *("listing", "listing_with_matrices", "database", "database_with_springs"),
        *("converted_with_springs", "orcaflex"),
    ],
)
def test_one_answer(described, description):
    files, (expected_periods, expected_std) = described
    periods, std = files.answer(getattr(files, description)())
    # The project's requirement for equivalent descriptions
    assert periods == pytest.approx(expected_periods, rel=0.01)
    assert std == pytest.approx(expected_std, rel=0.03)


def test_nemoh_gives_the_same_stiffness(described):
    """Its files lack the infinite-frequency added mass, so fast modes are not equivalent."""
    files, _ = described
    stiffness = fowtio.build(files.study(files.nemoh())).hydro.hydrostatic_stiffness
    # Rounding of the file, and its volume times the lever to the centre of gravity
    assert np.diag(stiffness) == pytest.approx(np.diag(files.hydro.hydrostatic_stiffness), rel=1e-3)


def severities(model, code):
    return [note.severity for note in model.source.notes if getattr(note, "code", "") == code]


def test_a_deck_counts_the_weight_once_unless_it_is_to_reproduce_openfast(floater):
    deck = floater()
    files = Descriptions("oc4", deck.folder, has_deck=True)
    files.floater_weight()
    (deck.folder / "h.hst").replace(deck.folder / "hydro/oc4.hst")
    once = fowtio.build(files.study({"Deck": "main.fst"}))
    twice = fowtio.build(files.study({"Deck": "main.fst", "HydroStiffness": "buoyancy"}))
    # From the published stiffness of buoyancy, -3.776e8 N m/rad; the bundled one is 1 % lower.
    buoyancy, weight = np.array([-3.776e8 / 9.80665, -files.mass * files.height]) / (1025 * 13917)
    lines = 1.839e6 * 14 / (9.80665 * 1025 * 13917)  # the published pull [N], 14 m below the water
    assert once.metacentric_heights == pytest.approx(buoyancy + lines + weight, rel=0.01)
    assert twice.metacentric_heights == pytest.approx(buoyancy + lines + 2 * weight, rel=0.01)
    assert severities(once, "hydrostatic_stiffness") == ["warning"]


def test_an_assumption_without_evidence_is_a_warning(tmp_path):
    files = Descriptions("oc4", tmp_path, has_deck=False)
    study = files.study(files.floater_weight())
    (tmp_path / "h.3").unlink()
    assert severities(fowtio.build(study), "hydrostatic_stiffness") == ["warning"]


def test_additional_matrices_are_used_where_the_study_has_none(tmp_path):
    files = Descriptions("oc4", tmp_path, has_deck=False)
    listing = files.listing_with_matrices()
    del files.inputs["AddBLin"]
    terms = fowtio.build(files.study(listing)).additional
    assert (terms.damping[2, 2], terms.stiffness[0, 0]) == (1e6, 0)
    del files.inputs["MooringFile"]
    terms = fowtio.build(files.study(listing | {"HydroAdditional": "stiffness"})).additional
    assert not terms.damping.any()
    # In heave it is a small difference of numbers with five digits.
    assert np.diag(terms.stiffness) == pytest.approx(np.diag(files.moorings), rel=0.005)
    with pytest.raises(CaseError, match="no additional mass"):
        fowtio.build(files.study(listing | {"HydroAdditional": "stiffness mass"}))


def test_wamit_raos_about_another_point_are_a_reference(tmp_path):
    files = Descriptions("oc4", tmp_path, has_deck=False)
    study = files.study(files.wamit(point=(0.0, 0.0, -30.0), length=10.0) | {"DOFs": 6})
    model, hydro = fowtio.build(study), files.hydro
    weight = -files.mass * hydro.gravity * files.height * np.diag([0, 0, 0, 1, 1, 0])
    stiffness = hydro.hydrostatic_stiffness + weight + files.moorings
    rows = []
    for n in np.flatnonzero((hydro.omega > 0.3) & (hydro.omega < 1.5)):
        w, damping = hydro.omega[n], hydro.radiation_damping[n] + model.additional.damping
        impedance = stiffness + 1j * w * damping - w**2 * (model.rigid_mass + hydro.added_mass[n])
        for heading, force in zip(np.degrees(hydro.heading), hydro.excitation[:, n], strict=True):
            shift, turn = np.split(np.linalg.solve(impedance, force), 2)
            for k, x in enumerate([*(shift + np.cross(turn, [0, 0, -30])), *(10 * turn)], 1):
                rows.append([2 * np.pi / w, heading, k, abs(x), np.angle(x, True), x.real, x.imag])
    np.savetxt(tmp_path / "h.4", rows, fmt="%.7g")
    study.write_text(study.read_text() + "--- REFERENCES ---\nCase RefFiles\n(-) (-)\nsea h.4\n")
    model = fowtio.build(study)
    channels = fowtio.validate(model, model.source.study.references[0]).channels
    assert len(channels) == 6
    assert max(channel.rao_error for channel in channels) < 0.01  # the mean heel is neglected here
