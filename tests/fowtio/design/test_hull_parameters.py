"""Parameters and formulas in a hull file."""

import numpy as np
import pytest

from fowtio.design.hull.file import hull_dimensions, read_hull
from fowtio.errors import FowtioError


def spar(folder, draft, parameters="size = 10"):
    path = folder / "spar.toml"
    path.write_text(
        f'kind = "spar"\ndiameter = 10\ndraft = "{draft}"\n[parameters]\n{parameters}\n'
    )
    return path


@pytest.mark.parametrize(
    ("formula", "draft"),
    [("= 2 + size**2 / 2", 52), ("=-(-size) * sqrt(64)", 80), ("= max(size, 90) * cosd(60)", 45)],
)
def test_a_formula_gives_a_dimension(tmp_path, formula, draft):
    assert read_hull(spar(tmp_path, formula)).hull.volume == pytest.approx(25 * np.pi * draft)


def test_only_numbers_with_an_effect_can_vary(tmp_path):
    path = spar(tmp_path, "= length", 'length = "= 8 * size"\nsize = 10\nidle = 1')
    assert hull_dimensions(path) == {"parameters.size": (10, ""), "diameter": (10, "m")}
    assert read_hull(path, changes={"parameters.size": 12}).hull.draft == 96


@pytest.mark.parametrize(
    ("formula", "parameters", "message"),
    [
        ("= sise", "size = 10", "line 3.*did you mean size"),
        ("= a", 'a = "= b"\nb = "= 2 * a"', "line 6.*a -> b -> a"),
        ("= 9**9**9**9", "", "line 3.*above"),
        ("= 1 / (size - 10)", "size = 10", "line 3.*zero"),
        ("= (-8)**0.5", "", "line 3.*root"),
        ("= size", "size = [1, 2]", "line 5.*parameter size"),
        ("= size", "size = nan", "line 5.*parameter size"),
        ("= __import__('os').getpid()", "", "line 3.*cannot be read"),
        ("= size.real", "size = 10", "line 3.*cannot be read"),
        ("= 2^6", "", "line 3.*cannot be read"),
    ],
)
def test_a_wrong_formula_is_an_error_with_its_line(tmp_path, formula, parameters, message):
    with pytest.raises(FowtioError, match=message):
        read_hull(spar(tmp_path, formula, parameters))


def test_a_value_of_an_inline_table_is_replaced(tmp_path):
    path = tmp_path / "spar.toml"
    path.write_text('kind = "spar"\ndiameter = 10\ndraft = "= a"\nparameters = {a = 80}\n')
    assert read_hull(path, changes={"parameters.a": 90}).text.endswith("parameters = {a = 90}\n")
    with pytest.raises(FowtioError, match=r"to vary parameters\.b"):
        read_hull(path, changes={"parameters.b": 90})
