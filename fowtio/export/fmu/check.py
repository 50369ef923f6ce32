"""All trials of an FMU that has been exported."""

from __future__ import annotations

from fowtio.export.fmu.export import Exported
from fowtio.export.fmu.trials.bench import TrialFinding
from fowtio.export.fmu.trials.suite import named_after, run_trials
from fowtio.progress import entry_point


@entry_point
def check_fmu(exported: Exported) -> list[TrialFinding]:
    """Validate all files of an export, and make all trials of their binaries.

    `export_fmu` does the same with `check=True`.

    Examples
    --------
    >>> model = fowtio.build("my_study/input/oc4.fst")
    >>> from fowtio.export.fmu.check import check_fmu
    >>> findings = check_fmu(fowtio.export_fmu(model, "oc4.fmu"))
    """
    findings = []
    for path in exported.files.values():
        of_file = run_trials(exported.linearised, exported.description, path, thorough=True)
        findings += named_after(path, of_file)
    return findings
