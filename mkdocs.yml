site_name: fowtio
site_description: Frequency-domain model of a floating wind turbine, from its OpenFAST deck or from single files
docs_dir: docs
site_dir: build/site
strict: true  # warnings are errors
validation:
  omitted_files: warn
  anchors: warn
theme:
  name: material
  font: false  # the pages need no network
  features: [navigation.tabs, navigation.top, toc.follow, content.code.copy]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: indigo
      toggle: {icon: material/weather-night, name: dark}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: indigo
      toggle: {icon: material/weather-sunny, name: light}
hooks: [docs/pages.py]
extra_css: [assets/site.css]
extra:
  polyfills: [assets/iframe-worker.js]
plugins:
  - search
  - offline  # pages and search work when they are opened as files
  - mkdocstrings:
      handlers:
        python:
          paths: [.]
          options:
            docstring_style: numpy
            show_root_heading: true
            show_source: false
            preload_modules: [model]
            show_bases: false
            heading_level: 3
            separate_signature: true
            show_signature_annotations: true
markdown_extensions:
  - admonition
  - tables
  - sane_lists
  - toc: {permalink: true}
  - pymdownx.highlight: {use_pygments: true}
  - pymdownx.superfences
  - pymdownx.arithmatex: {generic: true}  # pages.py converts the equations to MathML
exclude_docs: |
  pages.py
  __pycache__/
nav:
  - Home: index.md
  - Tutorials:
      - Installation: tutorials/installation.md
      - Your deck to RAOs in five minutes: tutorials/first_deck.md
      - A report from a folder of results: tutorials/code_to_code.md
      - Export an FMU: how-to/fmu.md
      - From .lin, MAP and WAMIT or AQWA files: tutorials/without_a_deck.md
      - Couple the FMU to ROSCO and MoorDyn: tutorials/rosco_and_moordyn.md
      - A spar from a drawing: tutorials/spar_from_a_drawing.md
      - Your own floater: tutorials/own_floater.md
      - A design that passes: tutorials/passing_design.md
      - From a deck to a design verdict: tutorials/client_report.md
      - Notebooks:
          - tutorials/notebooks/README.md
          - First run: tutorials/notebooks/1_first_run.md
          - Your own deck: tutorials/notebooks/2_own_deck.md
          - Validation: tutorials/notebooks/3_validation.md
          - FMU with controller: tutorials/notebooks/4_fmu_with_controller.md
          - Design study: tutorials/notebooks/5_design_study.md
          - Site and fatigue: tutorials/notebooks/6_site_and_fatigue.md
          - Parameter sweep: tutorials/notebooks/7_parameter_sweep.md
  - How-to guides:
      - Read other tools' files:
          - Studies without a deck: how-to/single_files.md
          - Operating turbine: how-to/power_production.md
          - Linearisation, MBC and Campbell diagram: how-to/linearise.md
          - Ropes, networks and power cables: how-to/moorings.md
          - Elastic hull and member loads: how-to/elastic_hull.md
          - Several floaters with shared moorings: how-to/farms.md
          - Tower modes: how-to/tower.md
          - Explore sea and wind: how-to/explore.md
      - Code-to-code reports:
          - Validate a model: how-to/validate.md
          - Run load cases in OpenFAST: how-to/openfast.md
          - Reference data and model tests: how-to/reference_data.md
          - Calibrate damping and drag: how-to/calibrate.md
      - Co-simulation:
          - Test a controller: how-to/controller.md
          - Run and couple the FMU in other programs: how-to/couple.md
          - State space for control design: how-to/state_space.md
          - Custom forces and bodies: how-to/extending.md
      - Loads:
          - Design verdict and load cases: how-to/load_cases.md
          - Site conditions: how-to/site_and_fatigue.md
          - Mooring checks: how-to/mooring_checks.md
          - Simulate time series: how-to/simulate.md
          - Decay, gust and shutdown: how-to/events.md
      - Design:
          - Hulls and coefficients: how-to/hulls.md
          - Size a tower: how-to/tower_design.md
          - Sweep design parameters: how-to/sweep.md
          - Optimisation: how-to/optimisation.md
          - Tune the controller: how-to/tune.md
  - Reference:
      - Commands: reference/commands.md
      - Limits: reference/limits.md
      - Glossary: reference/glossary.md
      - Conventions: reference/conventions.md
      - Input files: reference/study_file.md
      - Design rules for new hulls: reference/hull_design.md
      - Channels: reference/channels.md
      - File formats: reference/formats.md
      - Inputs of a deck: reference/deck_inputs.md
      - Coefficient files: reference/coefficient_files.md
      - Linearisation files: reference/linearisation_files.md
      - Alerts: reference/alerts.md
      - Verdicts and error measures: reference/validation_measures.md
      - Design criteria: reference/design_criteria.md
      - Variables and checks of the FMU: reference/fmu_interface.md
      - Optimisation methods and quantities: reference/optimisation_reference.md
      - Bundled studies: reference/reference_studies.md
      - Python interface: reference/python.md
      - Upgrading: reference/upgrading.md
      - Architecture: reference/architecture.md
  - Theory:
      - Equations of the model: theory/theory.md
      - Aeroelastic turbine: theory/turbine.md
      - Closed-loop operation: theory/operation.md
      - Turbines without blade data: theory/linear_turbine.md
      - Elastic hull: theory/hull_frame.md
      - Hydrodynamic coefficients: theory/coefficients.md
      - Coefficient database: theory/database.md
      - Inside the FMU: theory/fmu_model.md
      - Simulation, farms, calibration and trim: theory/methods.md
      - Long-term statistics: theory/long_term.md
      - Bibliography: theory/bibliography.md
  - Validation:
      - Scorecard: validation/validation.md
      - Physics and statistics: validation/simulation.md
      - Events: validation/event_validation.md
      - Elastic hull: validation/hull_validation.md
      - One input at a time: validation/differential.md
      - Planted causes: validation/causes.md
      - Design verdict: validation/design_verdict.md
      - Error rates of the validation: validation/error_rates.md
      - Hydrodynamics and mooring: validation/validation_examples.md
      - Ropes, cables and shared moorings: validation/mooring_validation.md
      - Turbine and controller: validation/turbine_validation.md
      - Controller tuning: validation/tuning.md
      - The FMU: validation/export_validation.md
      - Coefficients against WAMIT: validation/coefficient_validation.md
      - Lifetime loads against HAWC2: validation/hawc2.md
      - Basin tests: validation/basin.md
      - Source thesis: validation/source_results.md
      - RAFT and MoorPy: validation/peers.md
      - Invariance tests: validation/invariance.md
      - Speed: validation/speed.md
