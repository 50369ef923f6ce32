"""What a channel's name means, after the FAST user's guide and the manual of MAP++."""

import pytest

from fowtio_model.catalogue import Location, definition


@pytest.mark.parametrize(
    ("name", "unit", "location", "exponent"),
    [
        ("RootMyb1", "N m", Location.BLADE_ROOT, 10),
        ("RootMyb3", "N m", Location.BLADE_ROOT, 10),
        ("RootMyc1", "N m", Location.BLADE_ROOT, 10),
        ("RootFxc2", "N", Location.BLADE_ROOT, 10),
        ("TwrBsMyt", "N m", Location.TOWER_BASE, 4),
        ("TwrFx@54.5m", "N", Location.TOWER_SECTION, 4),
        ("T[12]", "N", Location.FAIRLEAD, 4),
        ("T_a[2]", "N", Location.ANCHOR, 4),
        ("RootCause", "", Location.UNKNOWN, 4),
    ],
)
def test_a_name_gives_unit_location_and_wohler_exponent(name, unit, location, exponent):
    channel = definition(name)
    assert (channel.unit, channel.location, channel.wohler_exponent) == (unit, location, exponent)
