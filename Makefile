# Commands for daily work, which CI uses, too. `make help` lists them.
# ARGS is passed to the program that a target runs: make local ARGS="--tags ingress --check --diff"; make unit ARGS="-k oci"; make molecule ARGS="-s postgres"

SHELL := /bin/bash
# Below sshd, bash would read /etc/bash.bashrc, which fails with -u.
.SHELLFLAGS := --norc -eu -o pipefail -c
.DEFAULT_GOAL := help
.DELETE_ON_ERROR:
# Two targets must not change the same environment at the same time.
.NOTPARALLEL:

ARGS ?=
# In the toolbox, .venv is the host's, and PATH has the toolbox's own environment.
ifneq ($(_SLIPWAY_TOOLBOX),$(CURDIR))
export PATH := $(CURDIR)/.venv/bin:$(PATH)
endif
# Print output unchanged, not in boxes of 80 columns.
export MOLECULE_COMMAND_BORDERS ?= false
# With these variables of another activated environment, programs would load its libraries.
unexport VIRTUAL_ENV PYTHONHOME PYTHONPATH
# Many images for CI set this variable. Each of the hundreds of programs in a test run would then compile the core again.
unexport PYTHONDONTWRITEBYTECODE

# If this machine can't do a job itself, make runs in the toolbox instead. MAKEFLAGS carries the variables there.
# Before version 4.4, make gives $(shell) no variable of its command line.
_ANSWERS := SLIPWAY_TOOLBOX='$(SLIPWAY_TOOLBOX)' SLIPWAY_TOOLBOX_ENGINE='$(SLIPWAY_TOOLBOX_ENGINE)'
_TOOLBOX := /bin/sh .devcontainer/toolbox/host.sh
ifeq ($(shell $(_ANSWERS) $(_TOOLBOX) --takes make $(MAKECMDGOALS) $(filter --check,$(ARGS)) && echo yes),yes)
  .PHONY: in-toolbox $(MAKECMDGOALS)
  $(MAKECMDGOALS): in-toolbox ; @:
  in-toolbox: ; @exec $(_TOOLBOX) make $(MAKECMDGOALS)
else

.PHONY: help
help: ## list the targets
	@awk -F ':.*## ' '/^# --- / { printf "\n%s:\n", substr($$0, 7) } /^[a-z-]+:.*## / { printf "  make %-17s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

# --- Environments

# Advice then names the verbs of ./slipway.
local local-down verify rollback rehearse: export _SLIPWAY_VERBS := 1

.PHONY: local
local: runtime ## build the sample services and serve them over HTTPS, on a cluster on this machine
	@ansible-playbook site.yml -i local $(ARGS)

.PHONY: local-prod
local-prod: runtime ## add the environments local-stage and local-prod to that cluster, to try promotions
	@./slipway local add-prod

.PHONY: watch
watch: runtime ## release the services each time that you save a file, until Ctrl-C
	@./slipway local watch --no-sync -- $(ARGS)

.PHONY: local-down
local-down: runtime ## remove this cluster with its environments: containers, mounts, network and processes
	@ansible-playbook playbooks/teardown.yml -i local $(ARGS)

.PHONY: verify
verify: runtime ## check the running services and save the evidence
	@ansible-playbook playbooks/verify.yml -i local $(ARGS)

.PHONY: rollback
rollback: runtime ## return to the previous release
	@ansible-playbook playbooks/rollback.yml -i local $(ARGS)

.PHONY: rehearse
rehearse: machine ## run an AWS environment on this machine, with a simulated AWS: make rehearse ENV=prod [PLAYBOOK=site.yml] [FAULTS=file] [MISSING=list] [LOSE=region] [ARGS="--check --diff"]
	@scripts/rehearse $(ENV) $(if $(PLAYBOOK),--playbook $(PLAYBOOK)) $(if $(FAULTS),--faults $(FAULTS)) $(if $(MISSING),--missing $(MISSING)) $(if $(LOSE),--lose $(LOSE)) -- $(ARGS)

.PHONY: rehearse-down
rehearse-down: machine ## remove a rehearsed environment: make rehearse-down ENV=prod
	@scripts/rehearse $(ENV) --down

.PHONY: bench
bench: machine ## measure the time from source code to HTTPS response and print a table; ARGS=--loop for a standing environment
	@benchmarks/path/run $(ARGS)

# --- Tests

.PHONY: test
test: testable ## run the quick tests: lint, unit tests, and every role once on a cluster; or named suites: ARGS="postgres"
	@python scripts/test.py $(ARGS)

.PHONY: test-changed
test-changed: testable ## run the suites nearest to your changes, for about half an hour; all that reach them: ARGS=--all; only the plan: ARGS=--list
	@python scripts/test.py --tier=changed $(ARGS)

.PHONY: test-all
test-all: testable ## run make test and every suite, but skip those that have passed with the same files, and the long ones of an unchanged embedded cluster; takes hours; a tenth: ARGS="--shard 3/10"
	@python scripts/test.py --tier=all $(ARGS)

.PHONY: lint
lint: python ## check style, types, Ansible rules, Go, documentation and the table of suites
	@scripts/lint $(ARGS)

.PHONY: unit
unit: python ## run all unit tests, the slow ones too; they need no cluster
	@pytest $(ARGS)

.PHONY: molecule
molecule: machine ## run all checks of every role, on a separate cluster; to test one role: ARGS="-s postgres"
	@molecule test $(or $(ARGS),--all --exclude default)

# --- Single suites, which make test leaves out

.PHONY: playbooks
playbooks: python ## test teardown and the roles eks and ingress against the simulated AWS, with injected failures; takes about ten minutes
	@pytest --numprocesses=auto tests/playbooks $(ARGS)

.PHONY: login-test
login-test: python ## log in as several people, to a cluster's API server and to a guarded service; compiles both first, which takes some minutes
	@pytest --numprocesses=0 tests/login $(ARGS)

# If a test fails, the environment stays for a look at it.
.PHONY: observe-test
observe-test: ## cause every alert, kill the logs' agents and open the pages, on a cluster of its own; takes 20 minutes
	@scripts/bootstrap browser
	@ansible-playbook site.yml -i tests/observe/hosts.yml
	@pytest --numprocesses=0 tests/observe $(ARGS)
	@tests/remove observe

.PHONY: stack-test
stack-test: machine ## observe an environment with a real Prometheus, Alertmanager and Jaeger, on a cluster of its own
	@ansible-playbook site.yml -i tests/existing_stack/hosts.yml --tags registry,kind -e @tests/existing_stack/bare.yml
	@pytest --numprocesses=0 tests/existing_stack $(ARGS)
	@tests/remove existing_stack

# If a test fails, the environment stays for a look at it.
.PHONY: neighbours-test
neighbours-test: machine ## work with the real Vault, Flux, Flagger, external-dns, Velero, Istio and a team's gateway, or with one: ARGS="-k test_flux"
	@pytest --numprocesses=0 tests/integrations $(ARGS)
	@tests/remove integrations neighbours

.PHONY: page-test
page-test: ## open the pages about runs and environments, and the start page, in a browser, which is installed first
	@scripts/bootstrap browser
	@pytest --numprocesses=0 tests/pages $(ARGS)

# If a test fails, the environment stays for a look at it.
.PHONY: interruption-test
interruption-test: machine ## kill runs, programs and nodes under load, and guard a service with a login, in an environment of its own; takes up to an hour
	@pytest --capture=no --numprocesses=0 tests/interruptions $(ARGS)
	@tests/remove interruptions

# If a test fails, the environment stays for a look at it. Status 5 means that ARGS chose no test of a file.
.PHONY: rollout-test
rollout-test: machine ## roll out versions with planted faults under load, in an environment of its own; takes an hour
	@ansible-playbook site.yml -i tests/rollouts/hosts.yml -e @tests/rollouts/lanes.yml
	@pytest --numprocesses=2 --dist=worksteal tests/rollouts/test_versions.py $(ARGS) || [ $$? = 5 ]
	@pytest --numprocesses=0 tests/rollouts/test_commands.py $(ARGS) || [ $$? = 5 ]
	@pytest --numprocesses=0 tests/rollouts/test_existing.py $(ARGS) || [ $$? = 5 ]
	@tests/remove rollouts
	@pytest --numprocesses=0 tests/rollouts/test_aws.py $(ARGS) || [ $$? = 5 ]

.PHONY: conformance
conformance: machine ## run upstream's tests for conformance and network policies on a cluster of its own, or some: ARGS="--focus NetworkPolicy"; takes 35 minutes
	@tests/conformance/run $(ARGS)

.PHONY: pipeline-test
pipeline-test: ## run the pipelines of a new project, and GitLab's from a commit to production, on a cluster of its own
	@scripts/bootstrap pipeline
	@pytest --numprocesses=0 tests/pipeline $(ARGS)

# If a step fails, the environments stay; tests/path/test_path.py says how to go on.
.PHONY: path-test
path-test: machine ## type docs/start/production.md, from a commit to production under load, on a cluster of its own; after a failure: ARGS=--resume
	@pytest --capture=no --numprocesses=0 --verbose tests/path $(ARGS)

# If a step fails, the environments stay; tests/sample_apps/test_shop.py says how to go on.
.PHONY: strangers-test
strangers-test: machine ## ship a service that knows nothing of Slipway, and its broken versions, in a new project; takes 25 minutes
	@pytest --capture=no --numprocesses=0 --exitfirst --verbose tests/sample_apps/test_shop.py $(ARGS)

.PHONY: news-test
news-test: machine ## plant 16 faults and 9 good changes in a Django service, in a new project; takes an hour
	@pytest --capture=no --numprocesses=0 --verbose tests/sample_apps/test_news.py $(ARGS)

.PHONY: manifests-test
manifests-test: machine ## ship a Helm chart, and deploy an overlay and plain manifests, in a new project; takes 20 minutes
	@pytest --capture=no --numprocesses=0 --exitfirst --verbose tests/sample_apps/test_manifests.py $(ARGS)

.PHONY: sanity
sanity: python ## run ansible-test sanity on the built collection; takes some minutes
	@scripts/sanity $(ARGS)

# --- Upkeep

.PHONY: docs
docs: python ## write docs/reference from the roles' and modules' own documentation
	@python scripts/docs.py $(ARGS)

.PHONY: site
site: python ## write the documentation as a web site to .slipway/site
	@python scripts/site/build.py $(ARGS)

# Lock the development packages first and constrain the others to them, so that tests run with the released versions. Without --upgrade, uv keeps existing pins.
.PHONY: lock
lock: python ## upgrade every pinned Python package to its newest allowed version
	@uv pip compile --quiet --no-header --universal --generate-hashes --python-version 3.11 --upgrade \
		scripts/requirements-dev.txt --output-file scripts/requirements-dev.lock
	@uv pip compile --quiet --no-header --universal --generate-hashes --python-version 3.11 --upgrade \
		--constraints scripts/requirements-dev.lock requirements.txt --output-file requirements.lock
	@uv pip compile --quiet --no-header --no-deps --generate-hashes --python-version 3.12 --upgrade --output-file scripts/collections.lock - <<<ansible
	@uv pip compile --quiet --no-header --universal --generate-hashes --python-version 3.11 --upgrade --output-file tests/checkov/requirements.lock - <<<checkov
	@uv pip compile --quiet --no-header --no-annotate --generate-hashes --python-version 3.13 --upgrade --output-file tests/ansible_releases/newest.lock requirements.txt
	@sed -n 's/^requires_ansible: ">=\(.*\)"/ansible-core==\1/p' meta/runtime.yml | uv pip compile --quiet --no-header --no-annotate --no-deps --generate-hashes --python-version 3.11 --output-file tests/ansible_releases/oldest.lock -
	@git --no-pager diff --stat -- '*.lock'

.PHONY: clean-cache
clean-cache: ## remove all downloads and builds from this machine; the next run has to repeat them
	@scripts/clean-cache

.PHONY: machine testable python runtime
machine:
	@scripts/bootstrap

testable:
	@scripts/bootstrap testable

python:
	@scripts/bootstrap python

runtime:
	@scripts/bootstrap local

endif
