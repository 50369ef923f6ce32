"""Write the rotor performance table of a deck by its blades and aerofoils, in ROSCO's layout.

    python validation/scripts/rotor_table.py DECK.fst -o TABLE [--title TEXT]

The table of the embedded case, `input/rotor.txt`, comes from `input/operating.fst`.
"""

from __future__ import annotations

import argparse
from pathlib import Path

import numpy as np

from fowtio.atomic import write_file
from fowtio.formats.deck.deck import read_deck
from fowtio_model.turbine.aero.blade_element import blade_performance
from fowtio_model.turbine.aero.performance import RotorPerformance


def write_rotor_table(path: str | Path, rotor: RotorPerformance, title: str) -> None:
    """Write the coefficients of a rotor, every line in the position where ROSCO reads it.

    Parameters
    ----------
    title : str
        First line of the file.
    """

    def rows(title: str, table: np.ndarray) -> list[str]:
        return [f"#  {title}", "", *("".join(f"{x:11.6f}" for x in row) for row in table), "", ""]

    pitch, ratio = np.degrees(rotor.pitch), rotor.tip_speed_ratio
    lines = [
        f"# {title}",
        "# Blade-element momentum theory, by fowtio",
        "",
        f"# Pitch angle vector, {len(pitch)} entries - x axis (matrix columns) (deg)",
        "  ".join(str(round(float(x), 6)) for x in pitch),
        f"# TSR vector, {len(ratio)} entries - y axis (matrix rows) (-)",
        "  ".join(str(round(float(x), 6)) for x in ratio),
        "# Wind speed vector - z axis (m/s)",
        "10",
        "",
        *rows("Power coefficient", rotor.power),
        *rows("Thrust coefficient", rotor.thrust),
        *rows("Torque coefficient", rotor.power / ratio[:, None]),
    ]
    write_file(path, "\n".join(lines))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("deck", type=Path)
    parser.add_argument("-o", "--output", type=Path, required=True)
    parser.add_argument("--title", default="Rotor performance by blade-element momentum theory")
    given = parser.parse_args()
    deck = read_deck(given.deck)
    found = blade_performance(
        deck.read_aerodynamics().blade_elements(deck.elastodyn.structure.rotor),
        rotor_speed=1.0,
        tip_speed_ratio=np.arange(2.0, 15.1, 0.5),
        pitch=np.radians(np.arange(-5.0, 31.0)),
        air_density=deck.air_density,
    )
    write_rotor_table(given.output, found, given.title)
    best = np.unravel_index(np.argmax(found.power), found.power.shape)[0]
    print(
        f"largest power coefficient {found.power.max():.4f} at tip speed ratio"
        f" {found.tip_speed_ratio[best]:g}"
    )
