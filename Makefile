# make demo: analyse, validate and export the bundled example.  make test: the quick tests.  Both install what they need.
PYTHON_VERSION := $(shell cat .python-version)
PYTHON ?= python$(PYTHON_VERSION)
VENV ?= .venv
BIN = $(VENV)/bin
INSTALL = $(BIN)/python validation/tools/install.py
OUT ?= results
SEEDS ?= 2
REPEAT ?= 3
EXTRAS ?= test
ACCEPTED = $(if $(filter 1,$(ACCEPT)),--accept)
CONDA ?= $(shell command -v micromamba || command -v mamba || command -v conda)
OPENFAST_VERSION = 5.0.0
ROSCO_VERSION = 2.10.6
WINDIO_VERSION = 2.1.1
# By default glibc returns large arrays to the system, and the tests spend a tenth of their time on page faults.
KEEP_MEMORY = MALLOC_MMAP_THRESHOLD_=33554432 MALLOC_TRIM_THRESHOLD_=1073741824
PYTEST = PATH="$(abspath $(BIN)):$$PATH" $(KEEP_MEMORY) $(BIN)/pytest -n 2 --dist worksteal --durations 20

export NO_MKDOCS_2_WARNING = 1  # an advertisement of its successor
unexport PYTHONDONTWRITEBYTECODE  # modules are compiled when they are first used; most never are

.PHONY: demo test static openfast openfast-programs workflows scorecard references differential tables current-tables lock docs bench windows wheel release clean

$(BIN)/pip:
	@$(PYTHON) -m venv $(VENV)

$(VENV)/.installed $(VENV)/.fmu $(VENV)/.tested $(VENV)/.complete: pyproject.toml requirements.lock | $(BIN)/pip

$(VENV)/.installed:
	@$(INSTALL) -e .
	@touch $@

$(VENV)/.fmu:
	@echo "Installing fowtio into $(VENV), which is needed once ..."
	@$(INSTALL) -e ".[fmu]"
	@touch $@ $(VENV)/.installed

# The tests read only the example files of windIO, so its dependencies are left out.
$(VENV)/.tested:
	@echo "Installing fowtio and the packages of its tests into $(VENV), which is needed once ..."
	@$(INSTALL) -e ".[$(EXTRAS)]"
	@$(INSTALL) --no-deps windIO==$(WINDIO_VERSION)
	@touch $@ $(VENV)/.installed

$(VENV)/.complete: $(VENV)/.tested
	@$(INSTALL) -e ".[all,peers]"
	@touch $@ $(VENV)/.fmu

# From .lin, MAP++ and WAMIT files to responses, their validation and an FMU
demo: $(VENV)/.fmu
	@$(BIN)/python validation/demo.py "$(OUT)"

test: $(VENV)/.tested
	@$(PYTEST) $(PYTEST_OPTIONS)

# Style, layers of imports, types, and the manual with warnings as errors
static: $(VENV)/.tested
	$(BIN)/ruff check .
	$(BIN)/ruff format --check .
	$(BIN)/lint-imports
	$(BIN)/mypy
	$(BIN)/mkdocs build --strict

$(VENV)/openfast/.version-$(OPENFAST_VERSION): | $(BIN)/pip
	$(if $(CONDA),,$(error OpenFAST is installed from conda-forge, but none of micromamba, mamba and \
	    conda is on PATH. Install one of them, or give its path: make openfast CONDA=/path/to/conda))
	rm -rf $(@D)
	"$(CONDA)" create --yes --quiet --prefix "$(abspath $(@D))" --override-channels \
	    --channel conda-forge openfast=$(OPENFAST_VERSION)
	@touch $@

openfast-programs: $(VENV)/openfast/.version-$(OPENFAST_VERSION)

$(VENV)/actionlint/bin/actionlint: | $(BIN)/pip
	$(if $(CONDA),,$(error actionlint is installed from conda-forge; see make openfast))
	"$(CONDA)" create --yes --quiet --prefix "$(abspath $(VENV))/actionlint" --override-channels \
	    --channel conda-forge actionlint

# The linter of the hosted workflow
workflows: $(VENV)/actionlint/bin/actionlint
	$< .github/workflows/*.yml

# Only the controller library of ROSCO is used. It needs neither the dependencies of the toolbox nor Python,
# so the wheel for Python 3.13, the newest one, serves.
openfast: openfast-programs $(VENV)/.installed
	@ln -sf ../openfast/bin/openfast ../openfast/bin/turbsim $(BIN)
	@$(INSTALL) --no-deps --upgrade --python-version 3.13 --only-binary :all: rosco==$(ROSCO_VERSION) \
	    --target "$$($(BIN)/python -c 'import sysconfig; print(sysconfig.get_path("platlib"))')"
	@echo "OpenFAST $(OPENFAST_VERSION) and ROSCO $(ROSCO_VERSION) are installed. Activate them with: . $(BIN)/activate"

# fowtio run against stored OpenFAST statistics; see docs/validation/accuracy.md. WITHOUT names studies to leave out.
SCORE = OPENBLAS_NUM_THREADS=1 $(BIN)/python -m validation.tools.scorecard score $(ACCEPTED)
scorecard: $(VENV)/.installed
	$(if $(PUBLIC),$(SCORE) "$(PUBLIC)" --baseline validation/scorecard/public_decks.csv -o $(OUT)/public_decks)
	$(SCORE) --baseline validation/scorecard/baseline.csv $(WITHOUT:%=--without %) -o $(OUT)/scorecard

references: openfast
	$(BIN)/python -m validation.tools.scorecard references --seeds $(SEEDS) -o $(OUT)/references

# Changed inputs in fowtio against stored OpenFAST results; see validation/differential/README.md.
differential: $(VENV)/.installed
	OPENBLAS_NUM_THREADS=1 $(BIN)/python -m validation.tools.differential compare -o $(OUT)/differential $(ACCEPTED)

# One lock file for all platforms and supported versions of Python; see docs/development/development.md.
lock:
	$(PYTHON) -m venv build/lock
	build/lock/bin/pip install --quiet --disable-pip-version-check uv
	build/lock/bin/uv pip compile pyproject.toml --quiet --all-extras --universal --python-version $(PYTHON_VERSION) \
	    --no-annotate --custom-compile-command "make lock" -o requirements.lock $(if $(UPGRADE),--upgrade)

docs: $(VENV)/.tested
	$(BIN)/mkdocs build --strict
	@echo build/site/index.html

# The wheel in an environment of its own, which runs the three uses outside the clone
wheel: $(VENV)/.tested
	rm -rf build/wheel
	$(BIN)/python -m hatchling build --target wheel --directory build/wheel
	$(PYTHON) -m venv build/wheel/venv
	build/wheel/venv/bin/pip install --quiet -c requirements.lock "$$(echo build/wheel/*.whl)[fmu]"
	cd build/wheel && unset PYTHONPATH && PATH="$$PWD/venv/bin:$$PATH" && set -x && \
	    fowtio init trial && \
	    fowtio run trial/oc4.fowt --quiet && \
	    fowtio validate trial/oc4.fowt --quiet && \
	    fowtio fmu trial/oc4.fowt --case storm --quiet && \
	    fowtio init designed --example-hulls && \
	    fowtio init semi --hull designed/semi.toml --site sardinia --no-tune --quiet
	@ls -l build/wheel/*.whl

# The speed beside RAFT and OpenFAST, and the main jobs against their limits
bench: $(VENV)/.tested openfast
	$(BIN)/python benchmarks/bench_peers.py --repeat $(REPEAT) $(ACCEPTED)
	$(BIN)/python benchmarks/speed.py $(ACCEPTED)

# Every measured table of the manual and the README, on an idle machine; see docs/validation/accuracy.md. ONLY selects tables by a
# part of their names, STALE=1 those of other versions, and HOURS=1 also repeats the stored hours of fowtio simulate.
tables: $(VENV)/.complete openfast
	PATH="$(abspath $(BIN)):$$PATH" $(BIN)/python -m validation.tools.tables $(if $(ONLY),"$(ONLY)") \
	    $(if $(filter 1,$(STALE)),--stale) $(if $(filter 1,$(HOURS)),--hours)

current-tables: $(VENV)/.installed
	@$(BIN)/python -m validation.tools.tables --check

# The wheel in Python for Windows under Wine, against the results of Linux
windows: $(VENV)/.tested $(VENV)/.fmu openfast
	PATH="$(abspath $(BIN)):$$PATH" CONDA="$(CONDA)" ROSCO_VERSION=$(ROSCO_VERSION) .ci/windows

# What continuous integration leaves out; see docs/development/development.md. A step that has passed leaves a file in build/release,
# and runs again only after a change of its files. FOLDER selects the slow tests of one folder.
TEST_FOLDERS = $(sort $(dir $(shell find $(or $(FOLDER),tests) -name 'test_*.py')))
# make cannot handle a blank or a colon in a name, and no file of the project has one.
files_in = $(shell find $1 -type f -not -path '*/__pycache__/*' -not -path '*[!-A-Za-z0-9_./+]*')
SOURCES := Makefile pyproject.toml requirements.lock tests/conftest.py \
    $(call files_in,fowtio model templates validation benchmarks tests/support docs/basin)
NO_TESTS_SELECTED = 5  # an exit status of pytest

release: $(if $(FOLDER),,current-tables) $(TEST_FOLDERS:%=build/release/%passed) $(if $(FOLDER),,build/release/scorecard build/release/wheel)
	$(if $(TEST_FOLDERS),,$(error FOLDER must name a folder of tests, such as tests/invariance))
	@echo "All steps have passed. To repeat them, delete build/release."

build/release/tests/project/passed: README.md $(call files_in,docs)

.SECONDEXPANSION:
build/release/%/passed: $(SOURCES) $$(call files_in,$$* -maxdepth 1) | $(VENV)/.complete openfast
	$(PYTEST) -m slow --junitxml=$(@D)/slow.xml $*/test_*.py || [ $$? = $(NO_TESTS_SELECTED) ]
	$(BIN)/python .ci/check_skips.py $(@D)/slow.xml
	@touch $@

build/release/scorecard build/release/wheel: $(SOURCES)
	$(MAKE) $(@F)
	@mkdir -p $(@D) && touch $@

clean:
	rm -rf $(VENV) $(OUT)
