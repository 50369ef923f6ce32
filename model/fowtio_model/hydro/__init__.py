"""Wave loads: potential flow with its QTFs, strip theory and Morison drag."""
