"""The script of an explorer page, run in QuickJS."""

import json
import re
from pathlib import Path

import quickjs

KEYS = {
    "mean": "mean",
    "std": "std",
    "del": "equivalent_range",
    "maximum": "expected_maximum",
    "minimum": "expected_minimum",
}


class Page:
    """The data and the look-up functions of a written page, without its document."""

    def __init__(self, path: Path):
        self.path, self.text = path, path.read_text(encoding="utf-8")
        data, script = re.findall(r"<script.*?>(.*?)</script>", self.text, re.S)[:2]
        self.context = quickjs.Context()
        self.context.set("textContent", data)
        self.context.eval("const document = { getElementById: () => ({ textContent }) };")
        self.context.eval(f"{script}; DATA.designs.forEach(prepare)")

    def value(self, expression: str):
        return json.loads(self.context.eval(f"JSON.stringify({expression})"))

    def channels(self, case: int, sliders=(), design: int = 0) -> list[dict]:
        own = f"DATA.designs[{design}]"
        return self.value(f"respond({own}, {own}.points[{case}], {json.dumps(dict(sliders))})")

    def statistics(self, case: int, sliders=(), design: int = 0) -> dict[str, dict]:
        """Return the table of the page with the JSON keys of `run`."""
        rows = self.channels(case, sliders, design)
        return {row["name"]: {key: row[own] for own, key in KEYS.items()} for row in rows}
