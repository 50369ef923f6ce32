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
          paths: [., model]
          options:
            docstring_style: numpy
            show_root_heading: true
            show_source: false
            preload_modules: [fowtio_model]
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
      - 1. Analyse your floater: tutorials/first_deck.md
      - 2. Validate the model: tutorials/code_to_code.md
      - 3. Export an FMU: tutorials/first_fmu.md
      - The whole job in Python: tutorials/python_round.md
      - Couple the FMU to ROSCO and MoorDyn: tutorials/rosco_and_moordyn.md
      - Your own floater: tutorials/own_floater.md
      - A design that passes: tutorials/passing_design.md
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
      - Separate files and linearisation: how-to/single_files.md
      - Variants and traceable results: how-to/variants.md
      - Validation and calibration: how-to/validate.md
      - Driving and coupling an FMU: how-to/fmu.md
      - Design loads and sites: how-to/load_cases.md
      - Operation and controller tuning: how-to/power_production.md
      - Moorings, cables and farms: how-to/moorings.md
      - Time series and events: how-to/simulate.md
      - New hulls: how-to/hulls.md
      - Elastic hulls: how-to/elastic_hull.md
      - Towers: how-to/tower_design.md
      - Optimisation and sweeps: how-to/optimisation.md
      - State space: how-to/state_space.md
      - Custom forces: how-to/extending.md
  - Reference:
      - Commands: reference/commands.md
      - Limits: reference/limits.md
      - Glossary: reference/glossary.md
      - Conventions: reference/conventions.md
      - Input files: reference/study_file.md
      - Design rules for new hulls: reference/hull_design.md
      - Channels: reference/channels.md
      - File formats: reference/formats.md
      - Tables: reference/tables.md
      - Inputs of a deck: reference/deck_inputs.md
      - Coefficient files: reference/coefficient_files.md
      - Alerts: reference/alerts.md
      - Verdicts and error measures: reference/validation_measures.md
      - Design criteria: reference/design_criteria.md
      - Variables and checks of the FMU: reference/fmu_interface.md
      - Optimisation methods and quantities: reference/optimisation_reference.md
      - Bundled studies: reference/reference_studies.md
      - Python interface:
          - Overview: reference/python.md
          - Studies, models and load cases: reference/api/api_model.md
          - Analysis and results: reference/api/api_results.md
          - Validation, comparison and calibration: reference/api/api_validation.md
          - State space and FMU: reference/api/api_export.md
          - Files, linearisations and errors: reference/api/api_files.md
          - Time series, lifetime and design: reference/api/api_design.md
          - Forces and bodies: reference/api/api_forces.md
      - Stable interfaces: reference/stability.md
      - Upgrading: reference/upgrading.md
  - Theory:
      - Equations of the model: theory/theory.md
      - Aeroelastic turbine: theory/turbine.md
      - Closed-loop operation: theory/operation.md
      - The generic rotor: theory/generic_rotor.md
      - Turbines with constant matrices: theory/linear_turbine.md
      - Elastic hull: theory/hull_frame.md
      - Hydrodynamic coefficients: theory/coefficients.md
      - Coefficient database: theory/database.md
      - Inside the FMU: theory/fmu_model.md
      - Simulation, farms, calibration and trim: theory/methods.md
      - Long-term statistics: theory/long_term.md
      - Bibliography: theory/bibliography.md
  - Validation:
      - Accuracy against OpenFAST: validation/validation.md
      - New load cases: validation/blind.md
      - Hydrodynamics, moorings and hull: validation/floater_validation.md
      - Turbine, controller and events: validation/turbine_validation.md
      - Studies from linearisation files: validation/linearisations.md
      - The FMU: validation/export_validation.md
      - One input at a time: validation/differential.md
      - Error rates of the validation: validation/error_rates.md
      - Basin tests and HAWC2: validation/independent.md
      - RAFT and MoorPy: validation/peers.md
      - Source thesis: validation/source_results.md
      - Speed: validation/speed.md
  - Development:
      - Architecture: development/architecture.md
      - Recipes: development/recipes.md
      - Tests and documentation: development/testing.md
      - Releases: development/releases.md
