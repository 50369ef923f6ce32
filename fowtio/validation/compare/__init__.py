"""Results of several studies, versions or programs side by side."""
