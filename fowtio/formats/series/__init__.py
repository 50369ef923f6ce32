"""Time series, spectra and RAOs of other programs and of model tests."""
