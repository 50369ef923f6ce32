"""The tests. CONTRIBUTING.md describes their folders and their three tiers."""
