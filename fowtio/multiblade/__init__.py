"""The command `mbc`: the modes of linearisation files in multi-blade coordinates."""
