"""The location of the third-party files, which validation/third_party.toml describes."""

import os
import tomllib
from pathlib import Path

_ROOT = Path(__file__).resolve().parents[2]


def _shared_folder() -> Path:
    """Return the folder FOWTIO_SHARED, or else `shared` beside the clone, which need not exist."""
    name = os.environ.get("FOWTIO_SHARED")
    if not name:
        return _ROOT.parent / "shared"
    if not Path(name).is_dir():
        raise SystemExit(
            f"error: FOWTIO_SHARED is {name}, which is not a folder."
            " Set it to the folder of the third-party files, or unset it."
        )
    return Path(name).resolve()


SHARED = _shared_folder()
MANIFEST = tomllib.loads((_ROOT / "validation/third_party.toml").read_text(encoding="utf-8"))

if __name__ == "__main__":
    print(SHARED)
