"""Helpers, sample files and stored results that the tests share."""

from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
DATA = Path(__file__).resolve().parent / "data"
SEARCHES = DATA / "searches"  # optimisation files with their hulls
