"""The documents of `run`, `check` and `modes`, with their workbook and figures."""
