"""Synthesis of time series, and estimation of spectra and damping from them."""
