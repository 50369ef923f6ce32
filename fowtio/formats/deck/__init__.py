"""An OpenFAST deck: the primary file and the module files that it names."""
