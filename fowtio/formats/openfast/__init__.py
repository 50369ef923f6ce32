"""Input and output files of OpenFAST, TurbSim and ROSCO."""
