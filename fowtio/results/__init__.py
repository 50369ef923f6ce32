"""Results of a study as datasets, tables, figures and reports."""
