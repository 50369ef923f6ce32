"""One description of an input file, from which its reader, checks and writer follow."""
