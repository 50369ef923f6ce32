"""Results that are written and read back equal those of the analysis."""

import numpy as np
import pandas as pd
import pytest

import fowtio
from fowtio.errors import FormatError

pytestmark = pytest.mark.extended


@pytest.fixture(scope="module")
def both(oc4, tmp_path_factory):
    """The load cases of OC4 differ in their frequencies and headings."""
    folder = tmp_path_factory.mktemp("saved")
    results = fowtio.analyse(oc4.model)
    fowtio.write_results(results, folder, figures=False, report=False)
    return results, fowtio.load_results(folder)


def test_statistics_and_raos_are_those_of_the_analysis(both):
    results, saved = both
    pd.testing.assert_frame_equal(saved.to_pandas(), results.to_pandas())
    assert saved["storm"].statistics["FAIRTEN2"].std == results["storm"].statistics["T[2]"].std
    at_10_s = [
        case.rao.sel(channel="PtfmPitch", heading=30.0).interp(frequency=0.1).item()
        for case in (saved["storm"], results["storm"])
    ]
    assert at_10_s[0] == pytest.approx(at_10_s[1], rel=1e-12)


@pytest.mark.parametrize("curves", ["waves", "wind", "spectra"])
def test_plots_show_the_same_curves(both, curves):
    """Only the conversions between Hz and rad/s are rounded."""
    expected, found = (getattr(results.plot, curves)() for results in both)
    assert [(c.label, c.style, c.names) for c in found] == [
        (c.label, c.style, c.names) for c in expected
    ]
    for ours, original in zip(found, expected, strict=True):
        np.testing.assert_allclose(ours.omega, original.omega, rtol=1e-12)
        np.testing.assert_allclose(ours.values, original.values, rtol=1e-12)
        assert ours.natural == pytest.approx(original.natural)


def test_mistakes_are_explained(both, tmp_path):
    with pytest.raises(KeyError, match="did you mean storm"):
        both[1]["strom"]
    with pytest.raises(FormatError, match=r"results\.nc"):
        fowtio.load_results(tmp_path)
