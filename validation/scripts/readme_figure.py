"""Draw docs/figures/oc4.png: the bundled floater, and its RAOs beside those of OpenFAST."""

from pathlib import Path

import matplotlib as mpl
import numpy as np
from matplotlib.figure import Figure

import fowtio
from fowtio.report.chart import BLUE, INK
from fowtio.report.plot import RC
from fowtio.results.scene.drawing import draw_turbine
from fowtio.results.scene.of_model import model_scene
from fowtio.study.building.operating_points import assemble_study

ROOT = Path(__file__).resolve().parents[2]
CHANNELS = {
    "PtfmPitch": ("Pitch in waves [deg/m]", np.degrees(1)),
    "TwrBsMyt": ("Tower-base moment in waves [MN m/m]", 1e-6),
}


def main() -> None:
    model = assemble_study(fowtio.load(ROOT / "validation" / "oc4_deepcwind" / "oc4.fowt"))
    comparison = fowtio.validate(
        model, model.model.source.study.references[0], quadratic_drag=False
    )
    names = [channel.name for channel in comparison.channels]
    frequency = comparison.estimate.frequency
    inside = (frequency > 0.006) & (frequency < 0.2)
    with mpl.rc_context(RC):
        figure = Figure(figsize=(9.0, 4.2))
        draw_turbine(figure.add_axes((0.01, 0.01, 0.48, 0.98)), model_scene(model.model))
        for row, (name, (title, factor)) in enumerate(CHANNELS.items()):
            axes = figure.add_axes((0.56, 0.60 - 0.47 * row, 0.42, 0.31))
            k = names.index(name)
            for rao, style in (
                (comparison.replay.rao.magnitude, {"color": BLUE, "lw": 3.0, "label": "fowtio"}),
                (comparison.estimate.energy_rao, {"color": INK, "lw": 1.0, "label": "OpenFAST"}),
            ):
                axes.plot(frequency[inside], factor * rao[inside, k], **style)
            axes.set_title(title)
            axes.set_xlim(0, 0.2)
            axes.set_ylim(bottom=0)
        axes.set_xlabel("Frequency [Hz]")
        figure.axes[1].legend()
        figure.savefig(ROOT / "docs" / "figures" / "oc4.png", dpi=100)


if __name__ == "__main__":
    main()
