"""The physics of fowtio: pure functions of frozen data. Users import `fowtio`."""
