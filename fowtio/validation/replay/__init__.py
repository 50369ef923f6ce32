"""Replay: the model driven by the recorded waves and wind of a reference."""
