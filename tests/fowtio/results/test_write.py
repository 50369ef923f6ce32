"""Results on disk: what is written equals what was computed, appears whole or not at all, and needs
no network.
"""

from __future__ import annotations

import base64
import dataclasses
import hashlib
import html
import re
import shutil
import xml.etree.ElementTree as ElementTree

import numpy as np
import openpyxl
import pytest
import xarray as xr
from hypothesis import given
from hypothesis import strategies as st
from PIL import Image

import fowtio
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.simulation import Realisation, simulate_channels
from fowtio.formats.file_log import sha256
from fowtio.formats.results import write_netcdf
from fowtio.report.chart import COLOURS
from fowtio.report.table import ROW, Column, Table, columns, joined, number
from fowtio.report.workbook import write_workbook
from fowtio.resources import template_folder
from fowtio.results import tables
from fowtio.results.case_result import CaseResult
from fowtio.results.inputs import provenance_of
from fowtio.results.model_tables import contributions
from fowtio.results.report.run import write_results
from fowtio.results.report.workbook import workbook_sheets
from fowtio.study.building.operating_points import assemble_study
from fowtio_model.environment.sea import SeaState
from fowtio_model.frequencies import integration_weights
from fowtio_model.hydro.coefficients import infinite_added_mass
from tests.support.models import results_of

pytestmark = pytest.mark.extended


@pytest.fixture(scope="module")
def loads(oc4_loads):
    """A state with waves and turbulence, and one with oblique waves alone."""
    return [oc4_loads["operating"], oc4_loads["storm"]]


@pytest.fixture(scope="module")
def folder(oc4, loads, tmp_path_factory):
    """Everything written once."""
    path = tmp_path_factory.mktemp("results") / "oc4"
    written = write_results(results_of(loads), path, images=True, sheets=True)
    assert written
    assert all(p.is_file() for p in written)
    assert {*written, path / ".report.sha256"} == {p for p in path.rglob("*") if p.is_file()}
    return path


@pytest.fixture(scope="module")
def page(folder):
    return (folder / "report.html").read_text(encoding="utf-8")


@pytest.fixture(scope="module")
def data(folder):
    with xr.open_dataset(folder / "results.nc", engine="h5netcdf") as data:
        return data.load()


@pytest.fixture(scope="module")
def book(folder):
    return openpyxl.load_workbook(folder / "results.xlsx")


@pytest.mark.parametrize("existing", [False, True])
def test_results_fail_whole(oc4, loads, tmp_path, monkeypatch, existing):
    def broken(*_):
        raise OSError("no space left on device")

    # of the report, which is written last
    monkeypatch.setattr("fowtio.report.html.template_folder", broken)
    if existing:
        (tmp_path / "out").mkdir()
        (tmp_path / "out" / "results.nc").write_text("old")
    with pytest.raises(OSError, match="no space"):
        write_results(results_of(loads), tmp_path / "out", figures=False)
    left = [p for p in tmp_path.rglob("*") if p.is_file()]
    assert [p.read_text() for p in left] == (["old"] if existing else [])
    assert [p.name for p in tmp_path.iterdir()] == (["out"] if existing else [])


def test_results_replace_those_of_the_earlier_run(oc4, loads, folder, tmp_path):
    """Tables alone after a run with a report: nothing of that run stays beside the new data."""
    shutil.copytree(folder, tmp_path / "out")
    for mine in ("notes.txt", "figures/mine.png"):
        (tmp_path / "out" / mine).write_text("keep")
    written = write_results(results_of(loads), tmp_path / "out", figures=False, report=False)
    files = {p.relative_to(tmp_path / "out").as_posix() for p in written}
    assert files == {"results.nc", "results.xlsx", "used_inputs/oc4.fowt"}
    there = {p for p in (tmp_path / "out").rglob("*") if p.is_file()}
    others = ("notes.txt", "figures/mine.png", ".report.sha256")
    assert there - set(written) == {tmp_path / "out" / name for name in others}


def test_no_states_is_an_error(oc4, tmp_path):
    with pytest.raises(ValueError, match="no load cases"):
        write_results(fowtio.StudyResults(case_results=(), alerts=()), tmp_path / "out")


class TestTable:
    @pytest.mark.parametrize(
        ("value", "unit", "text"),
        [
            (-0.0016, "m", "−0.002"),
            (-1e-9, "m", "0.000"),
            (12345.678, "kN", "12 345.7"),
            (None, "s", "–"),
            (float("nan"), "s", "–"),
            (13917.0, "", "13 917"),
            (0.012364, "", "0.01236"),
            (90.0, "", "90"),
            (0.0, "", "0"),
        ],
    )
    def test_number(self, value, unit, text):
        assert number(value, unit).replace("\N{NARROW NO-BREAK SPACE}", " ") == text

    @given(
        st.floats(-1e9, 1e9, allow_nan=False),
        st.sampled_from(["m", "deg", "kN", "MN m", "Hz", "s", "t", ""]),
    )
    def test_number_reads_back(self, value, unit):
        text = number(value, unit).replace("\N{NARROW NO-BREAK SPACE}", "").replace("−", "-")
        places = len(text.partition(".")[2])
        # fixed decimals lose half a unit of the last place; four significant digits at most 5e-4 of
        # the value
        assert abs(float(text) - value) <= 0.5001 * 10.0**-places + (
            0 if unit else 6e-4 * abs(value)
        )

    def test_row_of_wrong_length(self):
        with pytest.raises(ValueError, match="2 cells for 1 columns"):
            Table(name="x", title="x", columns=(Column(name="a"),), rows=((1.0, 2.0),))

    def test_columns_of_headings(self):
        found = columns("Mode | T[1] [kN]", "Heading [deg:.1f] | Mass [10⁶ t m²:.4e]")
        assert found == (
            Column(name="Mode"),
            Column(name="T[1]", unit="kN"),
            Column(name="Heading", unit="deg", decimals=1),
            Column(name="Mass", unit="10⁶ t m²", scientific=4),
        )

    def test_unit_of_the_row(self):
        columns = (Column(name="Unit"), Column(name="Value", unit=ROW))
        table = Table(name="x", title="x", columns=columns, rows=(("m", 1.0), ("kN", 1.0)))
        assert [row[1] for row in table.text()] == ["1.000", "1.0"]

    def test_joined_tables_leave_gaps(self):
        a, b = Column(name="a"), Column(name="b")
        one = Table(name="1", title="", columns=(a,), rows=((1.0,),))
        two = Table(name="2", title="", columns=(a, b), rows=((2.0, 3.0),))
        both = joined("x", "X", "key", [("one", one), ("two", two)])
        assert both.rows == (("one", 1.0, None), ("two", 2.0, 3.0))


class TestTables:
    def test_statistics_in_peoples_units(self, loads):
        item = loads[0]
        table, s, names = (
            tables.statistics_table(CaseResult.of(item)),
            item.statistics,
            item.channels.names,
        )
        rows = dict(zip(table.column("Channel"), table.rows, strict=True))
        for name, factor in (
            ("PtfmSurge", 1.0),
            ("PtfmPitch", 180 / np.pi),
            ("TwrBsMyt", 1e-6),
            ("T[2]", 1e-3),
        ):
            k = names.index(name)
            expected = [
                factor * v
                for v in (
                    *(s.mean[k], s.std[k]),
                    *(s.mean[k] + s.extreme[k], s.mean[k] - s.extreme_below[k]),
                )
            ]
            assert rows[name][3:7] == pytest.approx(expected, rel=1e-12)  # rounding of one product

    def test_dels_with_their_exponents(self, loads):
        table, found = tables.statistics_table(CaseResult.of(loads[0])), loads[0].statistics
        rows = zip(table.column("Wöhler exponent"), table.column("DEL"), strict=True)
        rows = dict(zip(found.names, rows, strict=True))
        assert rows["PtfmSurge"] == (None, None)
        assert rows["TwrBsMyt"] == pytest.approx(
            (4, 1e-6 * found.equivalent_range[found.index("TwrBsMyt")])
        )
        tension = tables.main_loads(results_of(loads).case_results).column(
            "Line tension, largest DEL"
        )[0]
        assert tension == max(rows[f"T[{k}]"][1] for k in (1, 2, 3))

    def test_waves_and_wind_make_the_whole(self, loads):
        table = tables.statistics_table(CaseResult.of(loads[0]))
        whole, waves, wind = (np.array(table.column(n)) for n in ("Std", "Std, waves", "Std, wind"))
        # variances of uncorrelated parts add; both come from the same quadrature, so to rounding
        np.testing.assert_allclose(waves**2 + wind**2, whole**2, rtol=1e-9)
        for item in loads:
            np.testing.assert_allclose(sum(item.spectra_by_cause), item.spectra, rtol=1e-12)

    def test_contributions_add_up(self, oc4):
        for point in oc4.points:
            total = contributions(point, point.label).rows[-1]
            system, q = (
                point.system,
                [point.system.dofs.index(d) for d in ("surge", "heave", "pitch")],
            )
            mass = (
                np.diag(system.mass)[q] + np.diag(infinite_added_mass(oc4.model.hydro))[[0, 2, 4]]
            )
            # one sum in another order: rounding
            np.testing.assert_allclose(total[1:4], mass * [1e-3, 1e-3, 1e-9], rtol=1e-12)
            stiffness = np.diag(point.mean.stiffness)[q] * [1e-3, 1e-3, 1e-6]
            np.testing.assert_allclose(total[4:7], stiffness, rtol=1e-9)
            # equilibrium: the last Newton step was below 1e-6 m; times the largest stiffness, in kN
            # and MN m
            np.testing.assert_allclose(total[7:10], 0.0, atol=0.1)

    def test_at_rest_has_no_period(self, oc4_results):
        rows = {row[0]: row for row in tables.statistics_table(oc4_results["white_noise"]).rows}
        assert rows["PtfmSway"][7:9] == (None, None)  # head seas on a symmetric floater
        assert rows["PtfmHeave"][7] > 0

    def test_natural_periods(self, oc4, oc4_results):
        table, modes = tables.natural_periods(oc4_results.point_results), oc4.points[0].modes
        periods = table.column("Period")[: len(modes.names)]
        np.testing.assert_allclose(np.array(periods) * modes.frequency, 2 * np.pi, rtol=1e-12)


def complex_variable(data, name):
    """Return a complex variable of a results file from its two parts."""
    return data[f"{name}_real"] + 1j * data[f"{name}_imag"]


class TestNetcdf:
    def test_responses_round_trip(self, data, loads):
        to_wave, to_wind = (complex_variable(data, "rao"), complex_variable(data, "rao_wind"))
        for item in loads:
            name = item.case.name
            np.testing.assert_array_equal(to_wave.sel(case=name).values, item.channels.to_wave)
            np.testing.assert_array_equal(to_wind.sel(case=name).values, item.channels.to_wind)
            np.testing.assert_array_equal(data.psd.sel(case=name).values, 2 * np.pi * item.spectra)
            np.testing.assert_array_equal(data["std"].sel(case=name).values, item.statistics.std)
            assert data.heading.sel(case=name).values == pytest.approx(
                np.degrees(item.case.sea.heading)
            )

    def test_model_round_trip(self, data, oc4):
        for k, point in enumerate(oc4.points):
            np.testing.assert_array_equal(data.mean_offset.values[k], [*point.mean_offset.values()])
            np.testing.assert_array_equal(data.stiffness.values[k], point.mean.stiffness)
            mass = data.mass.values[k]
            # rounding of a sum of 1e10 kg m2
            np.testing.assert_allclose(mass, point.system.mass, rtol=0, atol=1e-4)
            found = data.period.isel(operating_point=k).sel(mode=list(point.modes.names))
            np.testing.assert_array_equal(found.values, 2 * np.pi / point.modes.frequency)
        np.testing.assert_array_equal(data.added_mass.values, oc4.model.hydro.added_mass)
        np.testing.assert_array_equal(
            complex_variable(data, "excitation").values, oc4.model.hydro.excitation
        )

    def test_spectrum_integrates_to_variance(self, data):
        variance = [integration_weights(s.frequency.values) @ s.values for s in data.psd]
        # The statistics integrate the incoherent spectra in single precision.
        np.testing.assert_allclose(
            variance, data["std"].values ** 2, rtol=np.finfo("f").eps * 4, atol=1e-20
        )

    def test_frequency_is_in_hertz(self, data, loads):
        omega = [item.omega for item in loads]
        np.testing.assert_allclose(2 * np.pi * data.frequency.values, omega, rtol=1e-14)

    def test_every_number_has_unit_and_name(self, data):
        bare = {"heading", "frequency"}
        for name, variable in data.variables.items():
            if variable.dtype.kind == "f":
                assert "long_name" in variable.attrs, name
                assert "units" in variable.attrs, name
        for name in data.data_vars:
            if name.endswith(("_real", "_imag")):
                assert data[name].attrs["convention"] == "Re{X e^(+i omega t)}"
        assert bare <= set(data.coords)
        assert data.attrs["study"] == "oc4.fowt"
        assert "title" in data.attrs
        assert data.attrs["source"] == f"fowtio {fowtio.__version__}"

    def test_short_crested_beside_long_crested(self, oc4, tmp_path):
        spread = SeaState(kind="jonswap", significant_height=2.0, peak_period=10.0, spreading=4.0)
        states = [
            LoadCase(name="spread", wind_speed=0.0, turbulence=None, sea=spread),
            LoadCase(
                name="one",
                wind_speed=0.0,
                turbulence=None,
                sea=dataclasses.replace(spread, spreading=None),
            ),
        ]
        found = solve_cases(oc4, states).case_results
        write_netcdf(tmp_path / "a.nc", results_of(found).dataset())
        data = xr.load_dataset(tmp_path / "a.nc")
        several = len(found[0].response.excitation.heading)
        assert several > 1
        assert data.sizes["heading"] == several
        assert np.isfinite(data.heading.sel(case="one").values).sum() == 1
        np.testing.assert_array_equal(
            complex_variable(data, "rao").sel(case="spread").values, found[0].channels.to_wave
        )


class TestLabelled:
    def test_dataset_is_what_the_file_holds(self, oc4, loads, folder):
        results = results_of(loads)
        memory, file = results.to_xarray(), fowtio.read(folder / "results.nc")
        xr.testing.assert_equal(memory, file)
        for name, variable in memory.variables.items():
            assert file[name].attrs == variable.attrs, name

    def test_statistics_by_channel(self, loads):
        table = CaseResult.of(loads[0]).to_pandas()
        item = loads[0]
        k = item.channels.index("PtfmPitch")
        row = table.loc["PtfmPitch"]
        assert (row["unit"], row["std"]) == ("rad", item.statistics.std[k])

    def test_time_series_have_openfast_units(self, oc4_loads):
        """As in the .outb files that ship with the case."""
        item = oc4_loads["white_noise"]
        series = CaseResult.of(item).time_series(duration=200.0, step=0.5)
        units = dict(zip(series.names, series.units, strict=True))
        expected = {"PtfmSurge": "m", "PtfmPitch": "deg", "TwrBsMyt": "kN-m", "T[2]": "N"}
        assert {name: units[name] for name in expected} == expected
        pitch = simulate_channels(item, Realisation(count=400, step=0.5))["PtfmPitch"]
        np.testing.assert_allclose(np.radians(series.to_pandas()["PtfmPitch"]), pitch, rtol=1e-12)

    def test_figures_of_chosen_channels(self, oc4_loads):
        item = oc4_loads["operating"]
        upper, _ = CaseResult.of(item).plot.rao("PtfmPitch", to="wind", over="s", log=False).axes
        assert upper.get_title(loc="left") == "Pitch [deg/(m/s)]"
        np.testing.assert_allclose(
            upper.lines[0].get_ydata(),
            np.degrees(np.abs(item.channels.to_wind[:, item.channels.index("PtfmPitch")])),
        )
        (panel,) = CaseResult.of(item).plot.psd("PtfmSurge", over="rad/s").axes
        at, density = panel.lines[0].get_data()
        variance = integration_weights(at) @ np.nan_to_num(density)
        # the same trapezoids as the statistics
        assert variance**0.5 == pytest.approx(item.statistics.std[0], rel=1e-9)
        with pytest.raises(ValueError, match="no channel Trim2; the names are PtfmSurge"):
            CaseResult.of(item).plot.rao("Trim2")


class TestWorkbook:
    def test_sheets(self, book):
        wanted = {
            "Summary",
            "Natural periods",
            "Mean offsets",
            "Statistics",
            "RAO operating",
            "PSD operating",
        }
        wanted |= {"RAO storm", "PSD storm", "Contributions", "Notes"}
        assert wanted <= set(book.sheetnames)

    def test_transfer_functions_round_trip(self, book, loads):
        for item in loads:
            rows = list(book[f"RAO {item.case.name}"].values)
            headings, values = rows[0], np.array(rows[1:], dtype=float)
            assert headings[0] == "frequency [Hz]"
            # workbooks hold 16 significant digits
            np.testing.assert_allclose(
                values[:, 0], item.response.excitation.omega / (2 * np.pi), rtol=1e-15
            )
            for name, unit, factor in (
                ("PtfmPitch", "deg/m", 180 / np.pi),
                ("TwrBsMyt", "MN m/m", 1e-6),
            ):
                k = item.channels.index(name)
                column = headings.index(f"{name} [{unit}]")
                # numbers are written with 16 digits; one product is rounded
                np.testing.assert_allclose(
                    values[:, column], np.abs(item.channels.to_wave[0, :, k]) * factor, rtol=1e-14
                )
                phase = values[:, column + 1]
                assert headings[column + 1] == f"{name} phase [deg]"
                np.testing.assert_allclose(
                    np.radians(phase), np.angle(item.channels.to_wave[0, :, k]), rtol=0, atol=1e-13
                )

    def test_spectra_per_hertz(self, book, loads):
        item = loads[0]
        rows = list(book["PSD operating"].values)
        hertz, surge = (
            np.array([r[rows[0].index(n)] for r in rows[1:]])
            for n in ("frequency [Hz]", "PtfmSurge [m²/Hz]")
        )
        # the same weights in another unit of frequency: rounding
        assert integration_weights(hertz) @ surge == pytest.approx(
            item.statistics.std[0] ** 2, rel=1e-9
        )

    def test_tables_round_trip(self, book, loads):
        rows = list(book["Statistics"].values)
        column = rows[1].index("std")
        found = {(r[0], r[1]): r[column] for r in rows[2:] if r[1]}
        for item in loads:
            k = item.channels.index("PtfmSurge")
            assert found[item.case.name, "PtfmSurge"] == pytest.approx(
                item.statistics.std[k], rel=1e-14
            )

    def test_headings_stay_in_view(self, book):
        assert book["RAO operating"].freeze_panes == "B2"
        assert book["Statistics"].freeze_panes == "B3"
        assert book["Statistics"]["A2"].value == "case"
        assert book["Statistics"]["E3"].number_format == "#,##0.000"
        assert book["RAO storm"]["B2"].number_format == "0.0000E+00"

    def test_names_that_excel_refuses(self, oc4, loads, tmp_path):
        names = [
            "wind/wave: [case] that goes on and on 1",
            "wind/wave: [case] that goes on and on 2",
        ]
        renamed = [
            dataclasses.replace(i, case=dataclasses.replace(i.case, name=n))
            for i, n in zip(loads, names, strict=True)
        ]
        write_workbook(tmp_path / "a.xlsx", workbook_sheets(results_of(renamed), spectra=True))
        book = openpyxl.load_workbook(tmp_path / "a.xlsx", read_only=True)
        found = [n for n in book.sheetnames if n.startswith("RAO")]
        assert len(set(found)) == 2
        assert all(len(n) <= 31 for n in found)


class TestFigures:
    def test_every_picture_shows_something(self, folder):
        found = sorted((folder / "figures").glob("*.png"))
        assert len(found) >= 8
        for path in found:
            image = Image.open(path)
            assert round(image.info["dpi"][0]) == 150, path.name
            grey = np.asarray(image.convert("L"), dtype=float)
            dark = (grey < 200).mean()
            # lines and text cover some of the sheet, not most of it
            assert 0.003 < dark < 0.3, path.name
            colours = np.asarray(image.convert("RGB")).reshape(-1, 3)
            blue = np.array([int(COLOURS[0][i : i + 2], 16) for i in (1, 3, 5)])
            assert (np.abs(colours.astype(int) - blue).sum(axis=1) < 30).sum() > 100, path.name

    def test_svg_is_sound_and_beside_each_png(self, folder):
        names = {p.stem for p in (folder / "figures").glob("*.png")}
        assert names == {p.stem for p in (folder / "figures").glob("*.svg")}
        for path in (folder / "figures").glob("*.svg"):
            root = ElementTree.fromstring(path.read_text(encoding="utf-8"))
            texts = [e.text for e in root.iter("{http://www.w3.org/2000/svg}text")]
            assert any("[" in (t or "") for t in texts), f"{path.name} names no unit"

    def test_wanted_figures(self, folder):
        names = {p.stem for p in (folder / "figures").glob("*.png")}
        wanted = ["rao_period", "rao_motions", "rao_loads", "rao_wind", "system", "coefficients"]
        for part in [*wanted, "spectra_storm", "spectra_operating"]:
            assert part in names

    def test_no_global_state(self, folder):
        import matplotlib as mpl

        assert mpl.rcParams["svg.fonttype"] == mpl.rcParamsDefault["svg.fonttype"]


def _with_study(model, **changes):
    study = dataclasses.replace(model.source.study, **changes)
    return dataclasses.replace(model, source=dataclasses.replace(model.source, study=study))


def _page(model, loads, folder, **more) -> str:
    """Return the report of a study without figures."""
    write_results(
        results_of([dataclasses.replace(item, model=model) for item in loads]),
        folder,
        figures=False,
        **more,
    )
    return (folder / "report.html").read_text(encoding="utf-8")


class TestReport:
    def test_needs_no_network(self, page):
        outside = set(re.findall(r"https?://[^\"'<>\s)]+", page))
        # names, not addresses
        assert outside <= {"http://www.w3.org/2000/svg", "http://www.w3.org/1999/xlink"}
        assert not re.search(r"<(link|iframe|img)\b|\bsrc=|fetch\(", page)
        assert "@import" not in page
        assert "url(#" in page or "url(" not in page

    def test_links_and_ids(self, page):
        ids = re.findall(r'\sid="([^"]+)"', page)
        assert len(ids) == len(set(ids))
        assert set(re.findall(r'href="#([^"]+)"', page)) <= set(ids)

    def test_holds_the_key_numbers(self, page, oc4, loads):
        assert html.escape(oc4.model.source.study.title) in page
        k = loads[0].channels.index("PtfmSurge")
        assert f"{loads[0].statistics.std[k]:.3f}" in page
        assert "fowtio run oc4.fowt" in page
        assert hashlib.sha256(oc4.model.source.study.path.read_bytes()).hexdigest() in page
        assert page.count("<svg") > 10

    def test_no_path_of_this_machine(self, page, oc4, folder):
        assert str(oc4.model.source.study.path.resolve().parent) not in page
        text = (folder / "results.nc").read_bytes()
        assert str(oc4.model.source.study.path.resolve().parent).encode() not in text

    def test_text_is_escaped(self, oc4, loads, tmp_path):
        named = _with_study(oc4.model, title="<script>alert(1)</script> & Co")
        item = dataclasses.replace(
            loads[1], case=dataclasses.replace(loads[1].case, name="<b>bold</b>")
        )
        text = _page(named, [item], tmp_path)
        assert "<script>alert" not in text
        assert "<b>bold" not in text
        assert "&lt;script&gt;alert(1)&lt;/script&gt; &amp; Co" in text

    def test_without_moorings_and_wind(self, oc4_folder, tmp_path):
        shutil.copytree(oc4_folder / "input", tmp_path / "input")
        deck = tmp_path / "input" / "oc4.fst"
        text = deck.read_text()
        free = re.sub(r"^(\s*)1(\s+CompMooring)", r"\g<1>0\2", text, flags=re.MULTILINE)
        assert free != text
        deck.write_text(free)
        model = assemble_study(fowtio.load(deck))
        written = write_results(results_of(solve_cases(model)), tmp_path / "out", figures=False)
        page = next(p for p in written if p.suffix == ".html").read_text(encoding="utf-8")
        assert "drifts freely" in page
        assert "Mooring tensions" not in page


def test_load_cases_share_a_number_and_need_no_script(page, loads):
    names = [item.case.name for item in loads]
    # The load cases share one number, so the hidden ones leave no gap.
    numbers = re.findall(r'<h2><span class="count">(.*?)<', page)
    assert numbers[1 : len(names) + 3] == ["2", *(f"3.{k + 1}" for k in range(len(names))), "4"]
    # Without scripts, nothing hides a load case.
    assert re.findall(r'<section id="[^"]*" data-case="(.*?)">', page) == names


@pytest.mark.slow
def test_first_page_names_the_commission(oc4, loads, tmp_path):
    """Client, revision and logo of the study file are in the report."""
    logo = tmp_path / "logo.png"
    Image.new("RGB", (4, 4)).save(logo)
    study = tmp_path / "a.fowt"
    lines = f'"{oc4.model.source.deck.path}" Deck', '"A & B" Client', "3 Revision", f'"{logo}" Logo'
    study.write_text("\n".join(["--- FOWTIO STUDY FILE ---", "A title", *lines]))
    named = _with_study(oc4.model, commission=fowtio.load(study).commission)
    text = _page(named, loads, tmp_path / "out")
    assert "<dt>Client</dt><dd>A &amp; B</dd>" in text
    assert "<dt>Revision</dt><dd>3</dd>" in text
    assert f'src="data:image/png;base64,{base64.b64encode(logo.read_bytes()).decode()}"' in text


class TestProvenance:
    def test_sha256_of_a_published_message(self, tmp_path):
        (tmp_path / "a").write_bytes(b"abc")  # FIPS 180-2, appendix B.1
        assert (
            sha256(tmp_path / "a")
            == "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"
        )

    def test_every_input_once(self, oc4):
        provenance = provenance_of(oc4.model)
        files = [file.path for file in provenance.files]
        assert len(files) == len(set(files))
        names = {p.name for p in files}
        assert {
            "oc4.fowt",
            "oc4.fst",
            "HydroDyn.dat",
            "ElastoDyn.dat",
            "MAP.dat",
            "oc4.1",
            "oc4.3",
            "oc4.hst",
        } <= names
        assert sum(p.suffix == ".lin" for p in files) == sum(
            len(e.files) for e in oc4.model.source.study.linearisations
        )
        assert not any(path.suffix == ".outb" for path in files)  # only validate reads the records
        assert "input/oc4.fst" in provenance.file_table().column("File")

    def test_templates(self):
        assert (template_folder("report") / "report.html.j2").is_file()
        with pytest.raises(FileNotFoundError, match="install fowtio again"):
            template_folder("nothing")


@pytest.mark.parametrize("text", ["=1+1", "{=SUM(1)}", "https://a.test", "<r><t>&</t></r>"])
def test_a_text_is_no_formula_link_or_markup(tmp_path, text):
    table = Table(name="a", title=text, note=text, columns=(Column(name=text),), rows=((text,),))
    write_workbook(tmp_path / "a.xlsx", [("A", [table])], text)
    cells = [
        c for row in openpyxl.load_workbook(tmp_path / "a.xlsx").active for c in row if c.value
    ]
    assert [(c.value.strip(), c.data_type, c.hyperlink) for c in cells] == [(text, "s", None)] * 5
