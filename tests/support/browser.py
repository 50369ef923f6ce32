"""A page in headless Chromium, in frames of several widths."""

import json
import re
import shutil
import subprocess
from pathlib import Path

import pytest

CHROMIUM = next(filter(None, map(shutil.which, ("chromium", "chromium-browser", "chrome"))), None)
WIDTHS = 400, 800, 1400
needs_chromium = pytest.mark.skipif(CHROMIUM is None, reason="Chromium is not installed")

_FRAMES = """<!DOCTYPE html><body><pre id="out"></pre><script>
const page = {page}, found = {{}}, widths = {widths};
const look = (window, document) => {{ {script} }};
for (const width of widths) {{
  const frame = document.createElement("iframe");
  Object.assign(frame, {{ width, height: 900, srcdoc: page }});
  frame.onload = () => setTimeout(() => {{
    found[width] = look(frame.contentWindow, frame.contentDocument);
    if (Object.keys(found).length === widths.length)
      document.getElementById("out").textContent = JSON.stringify(found);
  }}, 100);
  document.body.append(frame);
}}
</script>"""


def looked_at(page: Path, script: str, folder: Path) -> dict[int, dict]:
    """Return by width what the body of a JavaScript function(window, document) returns of a page.

    Anything that the page writes to the console is an error.
    """
    text = json.dumps(page.read_text(encoding="utf-8")).replace("</", "<\\/")
    frames = folder / "frames.html"
    frames.write_text(_FRAMES.format(page=text, widths=list(WIDTHS), script=script))
    options = "--headless --no-sandbox --disable-gpu --no-first-run --disable-background-networking"
    done = subprocess.run(
        [
            CHROMIUM,
            *options.split(),
            f"--user-data-dir={folder / 'profile'}",
            "--enable-logging=stderr",
            "--virtual-time-budget=5000",
            "--dump-dom",
            frames.as_uri(),
        ],
        capture_output=True,
        text=True,
        timeout=1800,  # only ends a browser that hangs; a page takes seconds
    )
    assert not re.findall(r"CONSOLE.*", done.stderr)
    out = re.search(r'<pre id="out">(.*?)</pre>', done.stdout, re.DOTALL)
    return {int(width): found for width, found in json.loads(out[1]).items()}


FITS = """
const wide = [...document.querySelectorAll(".table, main table, .card, h1, figcaption")].filter(
  (part) => part.offsetParent && part.scrollWidth > part.clientWidth + 1
    && !part.closest("details"));
const fits = { page: document.documentElement.scrollWidth <= window.innerWidth,
  wide: wide.map((part) => part.textContent.slice(0, 40)) };
"""
"""Statement of a script: whether page and tables are no wider than the window."""
