"""Tests of the tools and scripts in validation/ and benchmarks/."""
