"""The rotor in closed loop with its controller."""
