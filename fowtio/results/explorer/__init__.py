"""One HTML page in which a person changes sea and wind and sees the responses change."""
