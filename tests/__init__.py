"""The tests. docs/development/testing.md describes their folders and their three tiers."""
