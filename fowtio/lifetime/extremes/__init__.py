"""The design loads and ultimate loads of a lifetime, and the load cases that govern them."""
