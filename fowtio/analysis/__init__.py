"""The main job: the floating turbine at its operating points, responses, loads, and their tables,
figures and report.
"""
