"""The reader of all tables that users write: delimited text and workbooks."""
