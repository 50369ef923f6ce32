"""State-space models: rational fits of radiation and excitation, assembly, balanced reduction."""
