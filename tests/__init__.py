"""The tests. docs/development/development.md#tests describes their folders and tiers."""
