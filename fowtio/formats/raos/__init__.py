"""RAOs for other programs: a `table` from the results of a study, and its `writers`."""
