"""One HTML page that shows the responses for a selected sea and wind."""
