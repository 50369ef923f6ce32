"""A misspelt name or a wrong type gets a short error that says what is meant."""

import pytest

import fowtio

MISTAKES = {
    "did you mean analyse": lambda model: fowtio.analyze,
    "did you mean mooring": lambda model: model.with_value("moring.length", 840.0),
    "did you mean length": lambda model: model.with_value("mooring.lenght", 840.0),
    "did you mean PtfmMass": lambda model: model.value("PtfmMas"),
    "did you mean diameter": lambda model: model.scaled("tower.diamter", 1.1),
    "factor is 'a'": lambda model: model.scaled("PtfmMass", "a"),
    "use significant_height": lambda model: fowtio.SeaState(Hs=3.0, Tp=9.0),
    "peak_period is the text": lambda model: fowtio.SeaState(significant_height=3, peak_period="9"),
    "did you mean duration": lambda model: fowtio.Settings(duraton=600.0),
    "did you mean cases": lambda model: fowtio.analyse(model, case=[]),
    "records has the type int": lambda model: fowtio.validate(model, 3),
    "the path of a study": fowtio.load,
}


@pytest.mark.parametrize("advice", MISTAKES)
def test_the_error_is_short_and_helps(oc4, advice):
    with pytest.raises((TypeError, AttributeError, fowtio.ModelError), match=advice) as caught:
        MISTAKES[advice](oc4.model)
    assert len(str(caught.value)) < 120
