"""Hull files: what they may say, and that all that is wrong is reported together."""

import pytest

import fowtio
from fowtio.design.hull.file import read_hull
from fowtio.errors import CaseError, FormatError
from fowtio.resources import case_folder


@pytest.fixture
def read(tmp_path):
    """Return a reader of a text as a hull file."""

    def read(text):
        (tmp_path / "h.toml").write_text(text)
        return read_hull(tmp_path / "h.toml")

    return read


def test_dimensions_as_written_and_settings_with_defaults():
    hull = read_hull(case_folder("oc4_bem") / "hull.toml")
    assert hull.kind == "semi"
    assert hull.shape["plate_height"] == 6.0
    assert "brace_diameter" not in hull.shape
    assert (hull.bem["around"], hull.bem["density"], hull.bem["lid"]) == (32, 1025.0, True)


def test_meshes_are_hulls_too(read, tmp_path):
    (tmp_path / "Part.GDF").write_text("")
    assert read_hull(tmp_path / "Part.GDF").shape == {"file": "Part.GDF"}
    hull = read('kind = "mesh"\nfile = "part.gdf"\nscale = 2')
    assert hull.shape == {"file": "Part.GDF", "scale": 2}
    with pytest.raises(CaseError, match=r"none\.stl does not exist"):
        read_hull(tmp_path / "none.stl")


def test_files_of_no_hull_are_refused(read):
    with pytest.raises(FormatError, match="kind = one of members, semi, spar"):
        read('kind = "raft"')
    with pytest.raises(FormatError, match="expected TOML"):
        read("kind = semi")


@pytest.mark.parametrize(
    ("text", "problems"),
    [
        (
            'kind = "barge"\nlength = 40.0\nwidth = 9.0\ndraft = 4.0\nwall = 0.05',
            ("line 5: wall belongs to the table [platform]; write it below that line",),
        ),
        (
            'kind = "barge"\nlenght = 1.0\nwidth = 1.0\n[bem]\ndeepness = 3',
            (
                "line 2: unknown name lenght; did you mean length?",
                "length is missing",
                "draft is missing",
                "line 5: unknown name deepness",
            ),
        ),
        (
            (
                'kind = "barge"\nlength = -1.0\nwidth = "ten"\ndraft = 4.0\n[bem]\nmethod ='
                ' "magic"\naround = 2.5'
            ),
            (
                "line 2: length is -1.0, expected a number above 0",
                "line 3: width is 'ten', expected a number",
                "line 6: method is 'magic', expected one of direct, indirect",
                "line 7: around is 2.5, expected a whole number from 4 to 256",
            ),
        ),
        (
            (
                'kind = "barge"\nlength = 40.0\nwidth = 9.0\ndraft = 4.0\nmoonpool ='
                " 10.0\nmoonpool_cap = 0.05\n[bem]\ndepth = 3.0"
            ),
            (
                "line 5: moonpool is 10 m wide; the barge is 40 x 9 m",
                "line 6: moonpool_cap is 0.05 m, too little water for panels of 4 m; give 0",
                "line 8: depth is 3 m, the draft 4 m; the water must be deeper",
            ),
        ),
        (
            'kind = "spar"\nprofile = [[3.0, -1.0], [3.0, 5.0]]',
            ("it must start at still water", "must go down"),
        ),
        ('kind = "spar"\nprofile = "round"', ("expected two or more pairs [radius, elevation]",)),
        ('kind = "spar"\nprofile = [[1, 2], [3]]', ("expected two or more pairs",)),
        (
            'kind = "tlp"\ndiameter = 10.0\ndraft = 20.0\npontoon_length = 9.0',
            ("line 4: pontoon_diameter is missing",),
        ),
        (
            (
                'kind = "tlp"\ndiameter = 10.0\ndraft = 20.0\npontoon_length ='
                " 9.0\npontoon_diameter = 11.0\npontoons = 3"
            ),
            ("line 6: pontoons is 3; a tlp has 4", "not less than the column"),
        ),
        (
            'kind = "semi"\ndiameter = 30.0\nradius = 20.0\ndraft = 20.0\nplate_ratio = 0.9',
            ("line 5: plate_ratio is 0.9, expected a number of 1 or more",),
        ),
        (
            'kind = "semi"\ndiameter = 30.0\nradius = 20.0\ndraft = 20.0',
            ("overlap", "reach the central column"),
        ),
    ],
)
def test_all_problems_of_a_hull_file_are_reported_together(read, text, problems):
    with pytest.raises(CaseError) as error:
        read(text)
    for words in problems:
        assert words in str(error.value)
    assert len(error.value.problems) == len(problems)


def test_a_depth_of_zero_is_not_replaced_by_that_of_the_file(oc4_folder, tmp_path):
    with pytest.raises(fowtio.ModelError, match="the water 0 m deep"):
        fowtio.new_study(oc4_folder.parent / "sites/passing_5mw.toml", tmp_path / "a", depth=0.0)
