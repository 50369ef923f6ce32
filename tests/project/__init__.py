"""Tests of the architecture, the manual, the wheel and the Makefile."""
