"""Pages in headless Chromium, with real input, through the DevTools protocol on a pipe."""

import base64
import json
import os
import select
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import count
from pathlib import Path
from typing import Any

import pytest

CHROMIUM = next(filter(None, map(shutil.which, ("chromium", "chromium-browser", "chrome"))), None)
WIDTHS = 390, 800, 1280
needs_chromium = pytest.mark.skipif(
    CHROMIUM is None or os.name != "posix", reason="Chromium is not installed"
)
_OPTIONS = "--headless --no-sandbox --disable-gpu --no-first-run --disable-background-networking"
_PATIENCE = 600  # s; only ends a browser that hangs
_KEY_CODES = {"Tab": 9, "Enter": 13, "Escape": 27, "ArrowLeft": 37, "ArrowRight": 39}
_HELPERS = """
const one = (selector) => document.querySelector(selector);
const all = (selector) => [...document.querySelectorAll(selector)];
const shown = (selector) => all(selector).filter((element) => element.checkVisibility());
"""


class Browser:
    """One tab. An exception or a message in the console of its page is an error."""

    def __init__(self, process: subprocess.Popen) -> None:
        self._process, self._numbers, self._unread = process, count(1), b""
        self._session: dict[str, str] = {}
        self._events: list[str] = []
        target = self.send("Target.createTarget", url="about:blank")
        self._session = self.send("Target.attachToTarget", **target, flatten=True)
        self.send("Page.enable")
        self.send("Runtime.enable")
        self.send("Emulation.setFocusEmulationEnabled", enabled=True)
        self.show_on("screen")

    def show_on(self, medium: str) -> None:
        """Apply the styles of "screen" or "print". The explorer starts paused."""
        still = {"name": "prefers-reduced-motion", "value": "reduce"}
        self.send("Emulation.setEmulatedMedia", media=medium, features=[still])

    def send(self, method: str, **params: Any) -> dict:
        number = next(self._numbers)
        message = {"id": number, "method": method, "params": params, **self._session}
        self._process.stdin.write(json.dumps(message).encode() + b"\0")
        self._process.stdin.flush()
        while (reply := self._receive()).get("id") != number:
            pass
        assert "error" not in reply, reply
        return reply["result"]

    def _receive(self) -> dict:
        while b"\0" not in self._unread:
            assert select.select([self._process.stdout], [], [], _PATIENCE)[0], "Chromium hangs"
            data = os.read(self._process.stdout.fileno(), 1 << 20)
            assert data, "Chromium has ended"
            self._unread += data
        text, _, self._unread = self._unread.partition(b"\0")
        message = json.loads(text)
        event = message.get("method", "")
        assert event not in ("Runtime.exceptionThrown", "Runtime.consoleAPICalled"), message
        self._events.append(event)
        return message

    def open(self, page: Path | str, address: str = "", width: int = 1280) -> None:
        """Load a file or a link anew; `address` is its query and fragment."""
        self.resize(width)
        for url in ("about:blank", (page.as_uri() if isinstance(page, Path) else page) + address):
            self._events.clear()
            self.send("Page.navigate", url=url)
            while "Page.loadEventFired" not in self._events:
                self._receive()

    def resize(self, width: int) -> None:
        size = {"width": width, "height": 800, "deviceScaleFactor": 1, "mobile": False}
        self.send("Emulation.setDeviceMetricsOverride", **size)
        self.value("new Promise((done) => requestAnimationFrame(() => done()))")

    def value(self, script: str) -> Any:
        """Return the value of the last statement of a script, which can use the `_HELPERS`."""
        code = f"{{ {_HELPERS} {script} }}"
        reply = self.send(
            "Runtime.evaluate", expression=code, returnByValue=True, awaitPromise=True
        )
        assert "exceptionDetails" not in reply, reply
        return reply["result"].get("value")

    def texts(self, selector: str) -> list[str]:
        """Return the texts of the visible elements."""
        return self.value(f"shown({selector!r}).map((element) => element.textContent)")

    def choose(self, selector: str, value: object) -> None:
        """Set a menu or a slider."""
        self.value(
            f"const control = one({selector!r}); control.value = {json.dumps(value)};"
            'for (const kind of ["input", "change"])'
            "  control.dispatchEvent(new Event(kind, { bubbles: true }));"
        )

    def press(self, key: str, on: str = "") -> None:
        """Press a key, after giving the focus to the element `on`."""
        if on:
            self.value(f"one({on!r}).focus()")
        for kind in ("keyDown", "keyUp"):
            code = _KEY_CODES.get(key, 0)
            self.send("Input.dispatchKeyEvent", type=kind, key=key, windowsVirtualKeyCode=code)

    def point(self, selector: str, across: float, kind: str = "mouseMoved") -> None:
        """Use the mouse at a fraction of the width of an element."""
        x, y = self.value(
            f"const element = one({selector!r});"
            'element.scrollIntoView({ block: "center", behavior: "instant" });'
            "const box = element.getBoundingClientRect();"
            f"[box.left + {across} * box.width, box.top + box.height / 2]"
        )
        button = {} if kind == "mouseMoved" else {"button": "left", "clickCount": 1}
        self.send("Input.dispatchMouseEvent", type=kind, x=x, y=y, **button)

    def drag(self, selector: str, start: float, end: float) -> None:
        """Press the mouse button and release it, at fractions of the width of an element."""
        self.point(selector, start, "mousePressed")
        self.point(selector, end, "mouseReleased")

    def too_wide(self) -> list[str]:
        """Return the beginnings of the texts of what is wider than its place."""
        return self.value(
            'shown("html, .table, #results, .card, h1, figcaption")'
            ".filter((part) => part.scrollWidth > part.clientWidth + 1)"
            ".map((part) => part.textContent.slice(0, 40))"
        )

    def image(self, **options: Any) -> bytes:
        """Return a screenshot as PNG."""
        return base64.b64decode(self.send("Page.captureScreenshot", **options)["data"])


@contextmanager
def started(folder: Path) -> Iterator[Browser]:
    """Run Chromium with its profile in a folder."""
    # Chromium reads the protocol from file descriptor 3, and answers on 4.
    shell = ["sh", "-c", 'exec "$@" 3<&0 4>&1 </dev/null >/dev/null 2>&1', "sh"]
    command = [CHROMIUM, *_OPTIONS.split(), "--remote-debugging-pipe", f"--user-data-dir={folder}"]
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with subprocess.Popen([*shell, *command], **pipes) as process:
        try:
            yield Browser(process)
        finally:
            process.terminate()
