"""The bundled study, reduced to one reference."""

import re


def one_reference(oc4_folder, folder, tolerance):
    """The embedded study with one reference file and one tolerance [%], without those of single
    channels.
    """
    for part in ("input", "linearisation", "reference"):
        (folder / part).symlink_to(oc4_folder / part)
    text = (oc4_folder / "oc4.fowt").read_text()
    assert "wn7_s*" in text
    assert "2000     2.0" in text
    text, count = re.subn(r"^white_noise +\S+ +[\d.]+ +- +\S+\n", "", text, flags=re.MULTILINE)
    assert count == 6
    study = folder / "one.fowt"
    study.write_text(
        text.replace("wn7_s*", "wn7_s1").replace("2000     2.0", f"2000     {tolerance}")
    )
    return study
