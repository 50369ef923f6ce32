"""The design verdict of `fowtio loads`: its analysis, criteria and report."""
