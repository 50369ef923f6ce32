"""An elastic hull: its beam frame, its modes, and the loads and stresses in its members."""
