"""The public functions of fowtio: listed, documented, and callable in any order."""

from __future__ import annotations

import inspect
import pkgutil
import re
from dataclasses import replace
from itertools import pairwise
from pathlib import Path

import pytest
from numpydoc.validate import validate

import fowtio

FUNCTIONS = [name for name in fowtio.__all__ if inspect.isfunction(getattr(fowtio, name))]


@pytest.fixture(scope="module")
def calls(oc4_folder, oc4, tmp_path_factory):
    """One quick call of every public function: its arguments and the error that refuses them, None
    for a result.
    """
    folder, nothing = tmp_path_factory.mktemp("calls"), Path("nothing")
    lin, outb = sorted(oc4_folder.rglob("*.lin"))[0], sorted(oc4_folder.rglob("*.outb"))[0]
    site = fowtio.load_site("tuscany")
    small = oc4.model.with_value("options.drag_model", "relative")
    return {
        "analyse": ((small, []), {}, fowtio.FowtioError),
        "analyse_farm": ((small,), {}, TypeError),
        "build_farm": ((oc4.model.source.study,), {}, fowtio.FowtioError),
        "build": ((fowtio.load(oc4.model.source.study.deck),), {}, None),
        "campbell": ((nothing,), {}, fowtio.FowtioError),
        "calibrate": ((nothing,), {}, fowtio.FowtioError),
        "compare": (([nothing],), {}, fowtio.FowtioError),
        "contour_study": ((site,), {"return_period": -1.0}, fowtio.FowtioError),
        "convert": ((nothing, folder / "out.csv"), {}, fowtio.FowtioError),
        "export_fmu": ((oc4, folder / "x.fmu"), {"case": "nothing"}, fowtio.FowtioError),
        "fatigue_study": (
            (replace(oc4.model.source.study, deck=nothing), site),
            {},
            fowtio.FowtioError,
        ),
        "linearise": ((nothing, folder), {}, fowtio.FowtioError),
        "load": ((oc4.model.source.study.path,), {}, None),
        "load_optimisation": (("tuscany",), {}, None),
        "load_results": ((nothing,), {}, fowtio.FowtioError),
        "load_site": (("tuscany",), {}, None),
        "mbc": ((nothing,), {}, fowtio.FowtioError),
        "new_study": ((nothing,), {}, fowtio.FowtioError),
        "optimise_study": (
            (fowtio.load_optimisation("tuscany"),),
            {"stages": ["no"]},
            fowtio.FowtioError,
        ),
        "read": ((lin,), {}, None),
        "read_deck": ((oc4.model.source.study.deck,), {}, None),
        "read_timeseries": ((outb,), {}, None),
        "run_study": ((nothing,), {}, fowtio.FowtioError),
        "simulate": ((nothing,), {}, TypeError),
        "simulate_fmu": ((nothing,), {}, fowtio.FowtioError),
        "start_study": ((folder / "start", "nothing"), {}, fowtio.FowtioError),
        "state_space": ((small, "nothing"), {}, fowtio.FowtioError),
        "sweep": ((small, oc4.cases, {}), {}, fowtio.FowtioError),
        "tune": ((small,), {}, fowtio.FowtioError),
        "validate": ((oc4, oc4.model.source.study.references[0]), {"series": []}, ValueError),
        "write_results": ((small, folder), {}, TypeError),
    }


def every_pair(names):
    """Yield names so that each one follows each other, and itself, directly once."""
    for k, first in enumerate(names):
        yield first
        for second in names[k + 1 :]:
            yield from (first, second)
    yield names[0]


def test_the_sequence_holds_every_order_of_two():
    names = list("abcde")
    sequence = list(every_pair(names))
    assert {(a, b) for a in names for b in names} == set(pairwise(sequence))


@pytest.mark.slow
def test_every_public_function_can_be_called_after_any_other(calls):
    """Each call looks the function up anew, as a user's next line does after the imports of the
    last one.
    """
    assert set(calls) == set(FUNCTIONS)
    for name in every_pair(FUNCTIONS):
        arguments, options, error = calls[name]
        vars(fowtio).pop(name, None)
        function = getattr(fowtio, name)
        assert callable(function), name
        if error is None:
            assert function(*arguments, **options) is not None, name
        else:
            with pytest.raises(error):
                function(*arguments, **options)


def test_no_public_name_is_a_module():
    """A submodule, once imported, would replace a function of its name."""
    modules = {module.name for module in pkgutil.iter_modules(fowtio.__path__)}
    assert not modules & set(fowtio.__all__)


def test_help_lists_the_public_functions():
    assert set(dir(fowtio)) >= set(FUNCTIONS)
    for name in FUNCTIONS:
        assert inspect.getdoc(getattr(fowtio, name)), name


@pytest.mark.parametrize("name", FUNCTIONS)
def test_parameters_results_and_errors_are_documented(name):
    """PR01 is a missing parameter, PR02 an unknown one, and RT01 a missing section Returns."""
    errors = dict(validate(f"fowtio.{name}")["errors"])
    assert [errors[code] for code in ("PR01", "PR02", "RT01") if code in errors] == []
    assert "\nRaises\n" in inspect.getdoc(getattr(fowtio, name))


@pytest.mark.parametrize("name", FUNCTIONS)
def test_the_signature_shows_progress_where_it_works(name):
    function = getattr(fowtio, name)
    is_entry_point = hasattr(function, "__wrapped__")
    assert ("progress" in inspect.signature(function).parameters) == is_entry_point


def returned_types():
    """Return the classes of this project that the public functions are declared to return."""
    classes = set()
    for name in FUNCTIONS:
        function = inspect.unwrap(getattr(fowtio, name))
        for word in re.findall(r"\w+", str(function.__annotations__["return"])):
            value = function.__globals__.get(word)
            if inspect.isclass(value) and value.__module__.startswith(("fowtio.", "model.")):
                classes.add(value)
    return classes


def test_returned_types_are_exported():
    classes = returned_types()
    assert fowtio.StudyResults in classes
    assert [cls for cls in classes if getattr(fowtio, cls.__name__, None) is not cls] == []


def test_few_other_names_are_at_the_top_level():
    assert len(set(dir(fowtio)) - {cls.__name__ for cls in returned_types()}) <= 44
