"""The flexible turbine in the wind, linearised about its mean state in multi-blade coordinates."""
