"""The scorecard: `fowtio run` against stored OpenFAST statistics, for every channel."""
