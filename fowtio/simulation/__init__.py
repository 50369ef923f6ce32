"""Time series of a study: a stationary record, or an event in the engine that suits it."""
