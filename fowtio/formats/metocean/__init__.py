"""Records of wind and waves."""
