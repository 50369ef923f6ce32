"""Draw docs/figures/operation_*.png: the OC4 case in operation beside OpenFAST, at each wind
speed.
"""

from pathlib import Path

import matplotlib as mpl
import matplotlib.pyplot as plt
import numpy as np

import fowtio
from fowtio.analysis.assembly import build
from fowtio.report.chart import BLUE, INK
from fowtio.report.plot import RC
from fowtio.validation.results import Validation

ROOT = Path(__file__).resolve().parents[2]
CHANNELS = {
    "PtfmSurge": ("Surge", "m", 1.0),
    "PtfmPitch": ("Pitch", "deg", np.degrees(1)),
    "TwrBsMyt": ("Tower-base moment", "MN m", 1e-6),
    "RotSpeed": ("Rotor speed", "rpm", 30 / np.pi),
}
SHOWN = 600.0  # s of the time histories
HIGHEST = 0.2  # Hz
STYLES = {"fowtio": {"color": BLUE, "lw": 2.5}, "OpenFAST": {"color": INK, "lw": 0.9}}


def draw(comparison: Validation, speed: float) -> Path:
    """Draw time histories and spectra of one wind speed; return the file."""
    names = [channel.name for channel in comparison.channels]
    past, frequency = comparison.histories, comparison.estimate.frequency
    time, inside = past.time < past.time[0] + SHOWN, (frequency > 0) & (frequency < HIGHEST)
    with mpl.rc_context(RC):
        figure, axes = plt.subplots(
            len(CHANNELS), 2, figsize=(9.0, 7.2), width_ratios=(2, 1), layout="constrained"
        )
        for row, (name, (title, unit, factor)) in zip(axes, CHANNELS.items(), strict=True):
            k = names.index(name)
            series, spectra = (
                (past.predicted[time, k], past.reference[time, k]),
                (
                    comparison.replay.spectrum[inside, k],
                    comparison.estimate.output_spectrum[inside, k],
                ),
            )
            for label, values, power in zip(STYLES, series, spectra, strict=True):
                row[0].plot(past.time[time], factor * values, label=label, **STYLES[label])
                row[1].plot(frequency[inside], factor**2 * power, label=label, **STYLES[label])
            row[0].set_title(f"{title} about its mean [{unit}]")
            square = f"({unit})²" if " " in unit else f"{unit}²"
            row[1].set_title(f"Spectrum [{square}/Hz]")
            row[1].set_xlim(0, HIGHEST)
            row[1].set_ylim(bottom=0)
        axes[-1, 0].set_xlabel("Time [s]")
        axes[-1, 1].set_xlabel("Frequency [Hz]")
        axes[0, 0].legend(loc="lower right", bbox_to_anchor=(1.0, 1.0), borderpad=0, ncols=2)
        path = ROOT / "docs" / "figures" / f"operation_{speed:g}.png"
        figure.savefig(path, dpi=100)
        plt.close(figure)
    return path


def main() -> None:
    """Draw the first hour of each state."""
    model = build(fowtio.load(ROOT / "validation" / "oc4_deepcwind" / "oc4_records.fowt"))
    for reference in model.case.references:
        speed = next(s.wind_speed for s in model.states if s.name == reference.state)
        print(draw(fowtio.validate(model, reference), speed))


if __name__ == "__main__":
    main()
