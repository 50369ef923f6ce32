"""Draw docs/figures/operation_*.png: the OC4 case in operation beside OpenFAST, at each wind
speed.
"""

from pathlib import Path

import numpy as np

import fowtio
from fowtio.analysis.assembly import assemble_study
from fowtio.report.chart import BLUE, INK, Chart, Curve, single_panel
from fowtio.report.plot import save_figure
from fowtio.report.quantities import squared
from fowtio.validation.results import SpectralValidation

ROOT = Path(__file__).resolve().parents[2]
CHANNELS = {
    "PtfmSurge": ("Surge", "m", 1.0),
    "PtfmPitch": ("Pitch", "deg", np.degrees(1)),
    "TwrBsMyt": ("Tower-base moment", "MN m", 1e-6),
    "RotSpeed": ("Rotor speed", "rpm", 30 / np.pi),
}
SHOWN = 600.0  # s of the time histories
HIGHEST = 0.2  # Hz
STYLES = {"fowtio": {"colour": BLUE, "width": 2.5}, "OpenFAST": {"colour": INK, "width": 0.9}}


def draw(comparison: SpectralValidation, speed: float) -> Path:
    """Draw time histories and spectra of one wind speed; return the file."""
    names = [channel.name for channel in comparison.channels]
    past, frequency = comparison.histories, comparison.estimate.frequency
    time, inside = past.time < past.time[0] + SHOWN, (frequency > 0) & (frequency < HIGHEST)
    spectra = comparison.replay.spectrum, comparison.estimate.output_spectrum
    panels = []
    for name, (title, unit, factor) in CHANNELS.items():
        k = names.index(name)
        series = [factor * values[time, k] for values in (past.replayed, past.reference)]
        densities = [factor**2 * values[inside, k] for values in spectra]
        for heading, axis, x, pair in (
            (f"{title} about its mean [{unit}]", "Time [s]", past.time[time], series),
            (f"Spectrum [{squared(unit)}/Hz]", "Frequency [Hz]", frequency[inside], densities),
        ):
            curves = [
                Curve(x=x, y=y, label=s, **STYLES[s]) for s, y in zip(STYLES, pair, strict=True)
            ]
            panels.append(single_panel(heading, curves, axis, width=440, height=110))
    path = ROOT / "docs" / "figures" / f"operation_{speed:g}.png"
    return save_figure(Chart(panels=panels, columns=2), path)


def main() -> None:
    """Draw the first hour of each state."""
    model = assemble_study(fowtio.load(ROOT / "validation" / "oc4_deepcwind" / "oc4_records.fowt"))
    for reference in model.model.source.study.references:
        speed = next(s.wind_speed for s in model.cases if s.name == reference.state)
        print(draw(fowtio.validate(model, reference), speed))


if __name__ == "__main__":
    main()
