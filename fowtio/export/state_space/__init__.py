"""The linear model of a load case as a state space with named signals."""
