"""`python -m fowtio` is the command line."""

import os
import sys

# `python -m` puts the working folder first, whose modules may be those of a stranger's deck.
if os.path.dirname(os.path.dirname(os.path.abspath(__file__))) != os.getcwd():
    sys.path[:] = [folder for folder in sys.path if folder != os.getcwd()]

from fowtio.cli import main

main()
