"""The whole job of the command `optimise`: search, report, and the optima as studies."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from fowtio.atomic import inside, output_folder, safe_name
from fowtio.design.optimisation.report import optimisation_document
from fowtio.design.optimisation.run import OptimisationResult, optimise_study
from fowtio.design.optimisation.sensitivity import Findings, findings_of
from fowtio.export.fmu.export import export_study
from fowtio.lifetime.fatigue.report import fatigue_document
from fowtio.parallel import workers
from fowtio.progress import log
from fowtio.report.document import Document, Rows
from fowtio.report.folder import write_document
from fowtio.study.optimisation import load_optimisation


def run_optimisation(
    name: str,
    folder: Path | None,
    *,
    stages: Sequence[str],
    jobs: int,
    cluster: str | None,
    fresh: bool,
    fmu: bool,
    figures: bool,
    images: bool = False,
) -> Document:
    """Run an optimisation study and write history, report and the designs found.

    Parameters
    ----------
    folder : Path or None
        For the results; default: named after the study.
    stages : sequence of str
        Only these and those that they depend on; all without any.
    cluster : str or None
        Address of a Dask scheduler.
    fresh : bool
        Start again, without the history in the folder.
    fmu : bool
        Also export the optima as FMUs.
    """
    study = load_optimisation(name)
    folder = output_folder(folder, study.path.stem)
    with workers(jobs, cluster) as mapper:
        result = optimise_study(study, folder, stages=stages or None, fresh=fresh, mapper=mapper)
        findings = findings_of(result)
        document = write_document(
            optimisation_document(result, findings), folder, figures=figures, images=images
        )
        designs = _export_optima(result, folder, fmu)
        files = [*document.files, *_write_loads(findings, designs, figures, images)]
    studies = Rows("studies of the designs", [(stage, str(p)) for stage, p in designs.items()])
    return replace(
        document, files=files, closing=[studies], data={**document.data, "designs": designs}
    )


def _write_loads(
    findings: Findings, designs: dict[str, Path], figures: bool, images: bool
) -> list[Path]:
    """Write the report of the design load cases beside the optima evaluated in them."""
    files: list[Path] = []
    for name, study in designs.items():
        lifetime = findings.shown[name].site_loads
        if lifetime is not None:
            folder = inside(study.parent, "loads")
            files += write_document(
                fatigue_document(lifetime), folder, figures=figures, images=images
            ).files
    return files


def _export_optima(result: OptimisationResult, folder: Path, fmu: bool) -> dict[str, Path]:
    """Write the optimum of every stage with one objective as a study with its deck."""
    out = {}
    for name, stage in result.stages.items():
        if stage.optimum is not None:
            log.info(f"writing the design of stage {name}")
            target = inside(folder, "designs", safe_name(name))
            out[name] = result.model.export(name, stage.optimum, target)
            if fmu:
                _export_fmu(out[name])
    return out


def _export_fmu(study: Path) -> None:
    log.info(f"building the FMU of {study.stem}")
    export_study(study, inside(study.parent, f"{study.stem}.fmu"))
