"""Reference time series: channels in SI units, their statistics, and the rotor-effective wind."""
