"""PNG images of charts: the few SVG elements that charts consist of, drawn by matplotlib's
renderer, and their text by Pillow.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

import numpy as np
from matplotlib.backends.backend_agg import RendererAgg
from matplotlib.font_manager import findfont
from matplotlib.path import Path as Line
from matplotlib.transforms import Affine2D, Bbox
from PIL import Image, ImageDraw, ImageFont

from fowtio.atomic import atomic_file
from fowtio.report.chart import paths_of

_DPI = 150
_SCALE = _DPI / 96  # pixels of the image per pixel of a page
_ANCHORS = {"start": "ls", "middle": "ms", "end": "rs"}  # on the base line


@dataclass(frozen=True)
class _Frame:
    """Where the coordinates of an element are in the image."""

    x: float = 0.0
    y: float = 0.0
    scale: float = _SCALE
    clip: Bbox | None = None


def write_png(svg: str, path: Path) -> None:
    """Write a chart that `chart_svg` returned as a PNG image."""
    root = ElementTree.fromstring(svg)
    width, height = (round(_SCALE * float(root.attrib[side])) for side in ("width", "height"))
    renderer = RendererAgg(width, height, 72 * _SCALE)
    texts = _draw(renderer, root, _Frame(), {})
    image = Image.fromarray(np.asarray(renderer.buffer_rgba())).convert("RGB")
    drawing = ImageDraw.Draw(image)
    for text in texts:
        drawing.text(**text)
    with atomic_file(path) as temporary:
        image.save(temporary, compress_level=4, dpi=(_DPI, _DPI))


def _draw(
    renderer: Any, element: Any, frame: _Frame, inherited: Mapping[str, str]
) -> list[dict[str, Any]]:
    """Draw an element and all that it contains; return the texts, which lie above all else."""
    look, texts = {**inherited, **element.attrib}, []
    name = element.tag.rpartition("}")[2]
    if name == "path":
        _draw_path(renderer, look, frame)
    elif name == "text":
        texts.append(_text(look, element.text or "", frame))
    elif name == "svg" and "x" in element.attrib:
        frame = _inside(element.attrib, frame, renderer.height)
    for part in element:
        shared = ("font-size", "fill", "stroke")
        texts += _draw(renderer, part, frame, {k: look[k] for k in shared if k in look})
    return texts


def _inside(box: Mapping[str, str], frame: _Frame, height: float) -> _Frame:
    """Return the frame of an image within an image, which clips what it contains."""
    x, y, wide, high = (float(box[key]) * frame.scale for key in ("x", "y", "width", "height"))
    x, y = frame.x + x, frame.y + y
    clip = Bbox([[x, height - y - high], [x + wide, height - y]])
    return replace(frame, x=x, y=y, scale=wide / float(box["viewBox"].split()[2]), clip=clip)


def _draw_path(renderer: Any, look: Mapping[str, str], frame: _Frame) -> None:
    context = renderer.new_gc()
    stroke, fill = look.get("stroke"), look.get("fill", "none")
    unit = frame.scale / _SCALE
    context.set_foreground(stroke or fill)
    context.set_linewidth(float(look.get("stroke-width", 1)) * unit if stroke else 0.0)
    context.set_capstyle(look.get("stroke-linecap", "butt"))
    context.set_joinstyle("round")
    context.set_snap(False if look.get("class") == "dots" else None)
    if dashes := look.get("stroke-dasharray"):
        context.set_dashes(0, [float(part) * unit for part in dashes.split()])
    if frame.clip is not None:
        context.set_clip_rectangle(frame.clip)
    place = Affine2D().scale(frame.scale, -frame.scale)
    place = place.translate(frame.x, renderer.height - frame.y)
    face = None if fill == "none" or stroke else _colour(fill, float(look.get("fill-opacity", 1)))
    for points in paths_of(look["d"]):
        renderer.draw_path(context, Line(points), place, face)


def _colour(name: str, opacity: float) -> tuple[float, ...]:
    from matplotlib.colors import to_rgba

    return to_rgba(name, opacity)


def _text(look: Mapping[str, str], text: str, frame: _Frame) -> dict[str, Any]:
    """Return what Pillow needs to draw a text."""
    place = (float(look.get("x", 0)), float(look["y"]))
    return {
        "xy": (frame.x + place[0] * frame.scale, frame.y + place[1] * frame.scale),
        "text": text,
        "fill": look["fill"],
        "font": _font(round(float(look["font-size"]) * _SCALE, 1)),
        "anchor": _ANCHORS[look.get("text-anchor", "start")],
    }


@cache
def _font(size: float) -> ImageFont.FreeTypeFont:
    return ImageFont.truetype(findfont("DejaVu Sans"), size)
