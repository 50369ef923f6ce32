"""From a study and its files to a `Model`, a `Farm` and their operating points."""
