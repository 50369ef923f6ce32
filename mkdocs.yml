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
      - Analyse a floater: how-to/analyse.md
      - Separate files and linearisations: how-to/single_files.md
      - Validate and calibrate: how-to/validate.md
      - Export an FMU: how-to/fmu.md
      - Time series and events: how-to/simulate.md
      - Work in Python: how-to/python.md
      - Design loads: how-to/design_loads.md
      - New floaters: how-to/new_floaters.md
  - Reference:
      - Commands: reference/commands.md
      - Input files: reference/study_file.md
      - File formats: reference/formats.md
      - Channels and conventions: reference/channels.md
      - Alerts: reference/alerts.md
      - Limits: reference/limits.md
      - Python interface:
          - Studies, models and load cases: reference/api/api_model.md
          - Analysis and results: reference/api/api_results.md
          - Validation, comparison and calibration: reference/api/api_validation.md
          - State space and FMU: reference/api/api_export.md
          - Files, linearisations and errors: reference/api/api_files.md
          - Time series, lifetime and design: reference/api/api_design.md
          - Forces and bodies: reference/api/api_forces.md
  - Theory:
      - The floater: theory/floater.md
      - The turbine: theory/turbine.md
      - Further methods: theory/methods.md
      - Bibliography: theory/bibliography.md
  - Validation:
      - Accuracy and speed: validation/accuracy.md
      - Source thesis: validation/thesis.md
  - Development: development/development.md
