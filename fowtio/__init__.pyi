"""The public names of fowtio. `fowtio/__init__.py` imports each one from here when it is first used."""

from fowtio.analysis.build import build as build
from fowtio.analysis.model import Model as Model
from fowtio.analysis.results import LoadCaseResult as LoadCaseResult
from fowtio.checks import all_alerts as all_alerts
from fowtio.conversion import convert as convert
from fowtio.deck.deck import read_deck as read_deck
from fowtio.errors import CaseError as CaseError
from fowtio.errors import CheckError as CheckError
from fowtio.errors import FormatError as FormatError
from fowtio.errors import FowtioError as FowtioError
from fowtio.errors import ModelError as ModelError
from fowtio.errors import OutputError as OutputError
from fowtio.files import read as read
from fowtio.floater.from_hull import new_study as new_study
from fowtio.floater.references import start_study as start_study
from fowtio.fmu.check import check_fmu as check_fmu
from fowtio.fmu.export import export_fmu as export_fmu
from fowtio.fmu.simulation.simulate import simulate_fmu as simulate_fmu
from fowtio.formats.hydro.read import read_hydro as read_hydro
from fowtio.formats.openfast.linearisation import read_linearisation as read_linearisation
from fowtio.formats.openfast.output import read_timeseries as read_timeseries
from fowtio.lifetime.contours.study import contour_study as contour_study
from fowtio.lifetime.cost.study import cost_study as cost_study
from fowtio.lifetime.fatigue.study import fatigue_study as fatigue_study
from fowtio.optimisation.run import optimise_study as optimise_study
from fowtio.results.explorer.page import write_explorer as write_explorer
from fowtio.results.report import write_results as write_results
from fowtio.results.study_results import StudyResults as StudyResults
from fowtio.results.study_results import analyse as analyse
from fowtio.results.study_results import channel_loads as channel_loads
from fowtio.results.study_results import run_study as run_study
from fowtio.results.study_results import solve as solve
from fowtio.study.case import Study as Study
from fowtio.study.case import load as load
from fowtio.study.load_cases import LoadCase as LoadCase
from fowtio.study.optimisation import load_optimisation as load_optimisation
from fowtio.study.site import load_site as load_site
from fowtio.validation.compare.comparison import compare as compare
from fowtio.validation.comparison import validate as validate
from model.dynamics.settings import Settings as Settings
from model.environment.sea import SeaState as SeaState

__version__: str
