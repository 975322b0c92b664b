# All tests of the project. scripts/test.py reads this file, and `scripts/lint suites` checks it.
#
# A row runs one of:
#   command    a shell command; cleanup removes its cluster after a failure or a stop
#   scenario   every check of a molecule scenario; scenarios with the same env share a cluster, unless they have the key alone
#   slow       the unit tests with the mark slow in these files and folders
# A row with a scenario, a cleanup or the key needs_cluster is skipped on a machine that can start no cluster.
# A change selects a row if it touches a file that the row reaches. scripts/tiers/graph.py follows the code from the scenario, the slow tests, or the paths
# in the command and its make target. These keys name more files and folders; * also matches slashes:
#   runs       are followed, too
#   reads      are not followed
#   only       for a long suite of the embedded cluster: nothing is followed, and `make test-all` leaves it out unless one of these has changed
# Costs are processor seconds of the host and its containers, and estimates unless they have the comment "measured". `make test ARGS=--write-costs`
# writes those of the last passes.
#   cost       with warm caches
#   cluster    in addition for a cluster that the command leaves standing; rows with the same cleanup share it
#   fresh      in addition on a fresh machine, for programs that `make test` does not build
# CI runs a row with these keys after `make test`, whatever has changed:
#   steps      the costs of tests that build on each other; cost is then that of the cleanup
#   always     the last step that runs however little time is left
# Suites run cheapest first, and by name if they cost the same; `make test-changed` runs the nearest first.
# Those that share a cluster follow the first of them.

cluster: 130 # in addition to a scenario's cost, to create and remove its cluster

# The steps of `make test`.
quick:
  lint:
    command: scripts/lint --quick
    reads: ["*"]
    cost: 73 # measured
  unit:
    command: pytest -q --numprocesses=auto --dist=loadfile -m "not slow"
    reads: ["*"]
    cost: 632 # measured
  molecule:
    command: molecule test
    runs: [molecule/default, molecule/*/vars.yml]
    cleanup: molecule destroy
    cost: 656 # measured
    fresh: 700

# Every suite reads these.
shared: [requirements*, scripts/requirements*, scripts/bootstrap]

# What files need although their text does not show it, since they compute the name or are no Python or YAML.
unseen:
  molecule/*/molecule.yml: [.config/molecule, molecule/default/create.yml, molecule/default/destroy.yml, molecule/inventory, molecule/shared]
  playbooks/vars.yml: [ansible.cfg]
  plugins/module_utils/_operations/status/task.py:
    - plugins/action/backup_copy.py
    - plugins/action/backup_status.py
    - plugins/action/lease.py
    - plugins/action/promotion_ledger.py
    - plugins/action/promotion_status.py
    - plugins/action/promotion_waiting.py
    - plugins/action/rollout.py
    - plugins/action/gitops_info.py
    - plugins/action/unused_data.py
  plugins/module_utils/_operations/observability/start_page.py: [docs/runbooks]
  plugins/module_utils/_ui/cli/main.py:
    - plugins/module_utils/_addons/init/verb.py
    - plugins/module_utils/_addons/scaffold/add_prod.py
    - plugins/module_utils/_addons/ship/cli/verb.py
    - plugins/module_utils/_addons/watch/verb.py
  plugins/plugin_utils/_inventory.py: [roles/*/meta/argument_specs.yml]
  scripts/rehearse: [simulator/rehearsal]
  slipway: [playbooks]
  tests/support/actions.py: [plugins/action]
  tests/support/roles.py: [roles/*/defaults, roles/*/vars]

suites:
  # --- static checks that `make test` leaves out
  ansible-lint:
    command: scripts/lint ansible-lint
    reads: [.config/ansible-lint.yml, inventories/*.yml, molecule/*.yml, playbooks, roles/*.yml, tests/*.yml]
    cost: 422 # measured
  documentation:
    command: scripts/lint docs links
    reads: ["*.md", docs, plugins/action/*.yml, plugins/doc_fragments, plugins/filter, plugins/lookup, plugins/modules,
            roles/*/meta, scripts/site]
    cost: 82 # measured
  go-vet:
    command: scripts/lint go-vet
    reads: ["*.go", "*/go.mod"]
    cost: 13 # measured
    fresh: 80
  sanity:
    command: make sanity
    reads: [galaxy.yml, meta, plugins, scripts/sanity]
    cost: 82 # measured
    fresh: 100

  # --- slow unit tests
  unit-aws-cluster:
    slow: [tests/unit/module_utils/_infra/aws/eks, tests/unit/module_utils/_infra/aws/vpc]
    cost: 124 # measured
  unit-aws:
    slow:
      - tests/unit/module_utils/_clients/aws
      - tests/unit/module_utils/_data/secrets/aws
      - tests/unit/module_utils/_infra/aws/acm
      - tests/unit/module_utils/_infra/aws/cloudwatch
      - tests/unit/module_utils/_infra/aws/ecr
      - tests/unit/module_utils/_infra/aws/efs
      - tests/unit/module_utils/_infra/aws/existing
      - tests/unit/module_utils/_infra/aws/groups
      - tests/unit/module_utils/_infra/aws/iam
      - tests/unit/module_utils/_infra/aws/kms
      - tests/unit/module_utils/_infra/aws/logs
      - tests/unit/module_utils/_infra/aws/ownership
      - tests/unit/module_utils/_infra/aws/quotas
      - tests/unit/module_utils/_infra/aws/rds
      - tests/unit/module_utils/_infra/aws/route53
      - tests/unit/module_utils/_infra/aws/sns
      - tests/unit/module_utils/_infra/aws/sweep
      - tests/unit/module_utils/_infra/aws/test_*.py
    cost: 93 # measured
  unit-simulator:
    slow: [tests/unit/simulator]
    cost: 229 # measured
  unit-certificates:
    slow:
      - benchmarks/certificates
      - tests/unit/module_utils/_clients/x509
      - tests/unit/module_utils/_infra/certificates
      - tests/unit/test_certificates_*.py
    cost: 140 # measured
  unit-promotion:
    slow:
      - benchmarks/promotion
      - tests/unit/module_utils/_clients/oci
      - tests/unit/module_utils/_delivery/deployed
      - tests/unit/module_utils/_delivery/gates
      - tests/unit/module_utils/_delivery/promotion
      - tests/unit/module_utils/_addons/scan
      - tests/unit/module_utils/_addons/ship
      - tests/unit/module_utils/_images/builder
      - tests/unit/module_utils/_images/copy
      - tests/unit/module_utils/_images/registry
      - tests/unit/module_utils/_images/signing
      - tests/unit/roles/test_image.py
      - tests/unit/test_promotion_between_accounts.py
    cost: 1087 # measured
  unit-release:
    slow:
      - benchmarks/load
      - benchmarks/path
      - tests/unit/module_utils/_clients/k8s
      - tests/unit/module_utils/_data/orphans
      - tests/unit/module_utils/_data/postgres
      - tests/unit/module_utils/_data/schema
      - tests/unit/module_utils/_data/secrets/manual
      - tests/unit/module_utils/_data/secrets/store
      - tests/unit/module_utils/_data/secrets/vault
      - tests/unit/module_utils/_data/servers
      - tests/unit/module_utils/_delivery/health_checks
      - tests/unit/module_utils/_addons/gitops
      - tests/unit/module_utils/_delivery/manifests
      - tests/unit/module_utils/_delivery/release
      - tests/unit/module_utils/_delivery/diagnosis
      - tests/unit/module_utils/_delivery/rollout
      - tests/unit/module_utils/_delivery/score
      - tests/unit/module_utils/_infra/external_dns
      - tests/unit/module_utils/_infra/gateway
      - tests/unit/module_utils/_infra/helm
      - tests/unit/module_utils/_addons/sleep
      - tests/unit/module_utils/_operations/verify
      - tests/unit/module_utils/_ui/cli
      - tests/unit/module_utils/_addons/watch
      - tests/unit/roles/test_contents.py
      - tests/unit/roles/test_examples.py
      - tests/unit/roles/test_ingress*.py
      - tests/unit/roles/test_pods.py
      - tests/unit/roles/test_postgres*.py
      - tests/unit/roles/test_registry.py
      - tests/unit/roles/test_secrets.py
      - tests/unit/roles/test_templates.py
    cost: 780
  unit-core:
    slow:
      - tests/unit/callback
      - tests/unit/module_utils/_base
      - tests/unit/module_utils/_clients/apt
      - tests/unit/module_utils/_clients/downloads
      - tests/unit/module_utils/_clients/http
      - tests/unit/module_utils/_clients/test_*.py
      - tests/unit/module_utils/_environment
      - tests/unit/module_utils/_addons/init
      - tests/unit/module_utils/_addons/scaffold
      - tests/unit/module_utils/_addons/test_*.py
      - tests/unit/module_utils/_images/go
      - tests/unit/module_utils/_infra/kind
      - tests/unit/module_utils/_infra/oidc
      - tests/unit/module_utils/_infra/state
      - tests/unit/module_utils/_operations/status
      - tests/unit/module_utils/_ui/report
      - tests/unit/conformance
      - tests/unit/modules
      - tests/unit/plugin_utils
      - tests/unit/toolbox
    cost: 215 # measured
  unit-backup:
    slow: [tests/unit/module_utils/_addons/backup]
    cost: 755 # measured
  unit-playbooks:
    slow: [tests/unit/test_*.py]
    reads: ["*.md"]
    cost: 800
  unit-people:
    slow: [tests/unit/people]
    reads: [docs/operate/access.md, slipway]
    cost: 400
  unit-audit:
    slow: [tests/unit/module_utils/_addons/audit]
    cost: 106 # measured
  unit-observability:
    slow:
      - tests/unit/module_utils/_addons/costs
      - tests/unit/module_utils/_clients/monitoring
      - tests/unit/module_utils/_operations/observability
      - tests/unit/roles/test_kubestate.py
      - tests/unit/roles/test_log_agent.py
      - tests/unit/roles/test_observability.py
      - tests/unit/roles/test_otlp.py
    cost: 71 # measured
    fresh: 250
  go-agents:
    command: pytest -q --numprocesses=0 tests/unit/roles/test_go_programs.py -k "agents or kubestate"
    cost: 3 # measured
    fresh: 30
  unit-go:
    slow: [tests/unit/roles/test_go_*.py]
    cost: 9 # measured
    fresh: 500 # compiles client-go, for snapshots and for upstream's engine of network policies
  ansible-releases:
    command: pytest -q --numprocesses=0 tests/ansible_releases
    reads: [meta/runtime.yml, tests/ansible_releases]
    cost: 177 # measured
    fresh: 40

  # --- roles, with their deep checks
  amqp: {scenario: amqp, cost: 94} # measured
  backup: {scenario: backup, cost: 20} # measured
  charts: {scenario: charts, cost: 28} # measured
  eks: {scenario: eks, reads: [roles/eks/README.md], cost: 95} # measured
  image: {scenario: image, reads: [roles/image/README.md], cost: 110} # measured
  ingress: {scenario: ingress, reads: [roles/ingress/README.md], cost: 225} # measured
  ingress_aws: {scenario: ingress_aws, cost: 31} # measured
  mysql: {scenario: mysql, cost: 52} # measured
  observability:
    scenario: observability
    reads: [roles/observability/README.md]
    cost: 125
    fresh: 400 # compiles metrics-server
  postgres: {scenario: postgres, reads: [roles/postgres/README.md], cost: 139} # measured
  postgres_aws: {scenario: postgres_aws, cost: 30} # measured
  redis: {scenario: redis, cost: 24} # measured
  registry: {scenario: registry, reads: [roles/registry/README.md], cost: 43} # measured
  registry_aws: {scenario: registry_aws, cost: 37} # measured
  release: {scenario: release, cost: 142} # measured
  s3: {scenario: s3, cost: 49, fresh: 300} # measured; compiles the server
  secrets: {scenario: secrets, reads: [roles/secrets/README.md], cost: 40} # measured
  secrets_aws: {scenario: secrets_aws, cost: 45} # measured
  kind-packages:
    scenario: kind
    env: {SLIPWAY_NODE_IMAGE: packages}
    cost: 95 # measured
    fresh: 400 # compiles the controllers of snapshots
  kind-build:
    scenario: kind
    env: {SLIPWAY_NODE_IMAGE: build}
    only: &node_image
      - plugins/module_utils/_infra/kind/components.py
      - plugins/module_utils/_infra/kind/image_name.py
      - plugins/module_utils/_infra/kind/node_*.py
      - roles/kind/defaults
      - roles/kind/files
    cost: 450
    fresh: 1200 # compiles Kubernetes
  kind-pulled:
    command: pytest -q --numprocesses=0 --exitfirst tests/pulled_image
    cleanup: ansible-playbook -i localhost, -c local tests/pulled_image/cluster.yml -e kind_state=absent
    cost: 160

  # --- whole environments
  # site.yml gives every role other inputs than its scenario does, so a later scenario would not find what it needs.
  site:
    scenario: site
    alone: true
    cost: 721 # measured
  promotion:
    scenario: promotion
    cost: 444 # measured
  walkthrough:
    command: pytest -q --numprocesses=0 --exitfirst tests/walkthrough
    cleanup: pytest -q --numprocesses=0 tests/walkthrough -k Remove
    runs: [examples/tally, slipway] # the page's commands
    reads: [docs/services/configuration.md]
    cost: 381 # measured
  tutorial:
    command: pytest -q --numprocesses=0 --exitfirst tests/tutorial
    cleanup: pytest -q --numprocesses=0 tests/tutorial -k removal
    runs: [examples/project, slipway] # the page's commands
    reads: [docs/start/tutorial.md]
    cost: 769 # measured
    fresh: 60
  ordinary-machine:
    command: pytest -q --numprocesses=0 --exitfirst --durations=0 tests/ordinary_machine
    cleanup: pytest -q --numprocesses=0 tests/ordinary_machine -k removal
    only:
      - plugins/module_utils/_clients/podman.py
      - plugins/module_utils/_images/registry
      - plugins/module_utils/_infra/kind
      - roles/kind
      - tests/ordinary_machine
      - tests/support/guest
    cost: 5000
    fresh: 500 # installs the guest, and fills its caches
  toolbox-commands:
    command: pytest -q --numprocesses=0 --exitfirst tests/toolbox/test_commands.py
    cleanup: pytest -q --numprocesses=0 tests/toolbox/test_commands.py -k test_removal
    reads: [.devcontainer, slipway]
    cost: 199 # measured
    fresh: 60
  toolbox-quick-start:
    command: pytest -q --numprocesses=0 --exitfirst tests/toolbox/test_quick_start.py
    cleanup: pytest -q --numprocesses=0 tests/toolbox/test_quick_start.py -k test_removal
    runs: [inventories/local, site.yml, slipway] # README's commands
    reads: [.devcontainer, Makefile, README.md]
    cost: 678 # measured
    fresh: 60
  readme:
    command: pytest -q --numprocesses=0 --exitfirst tests/readme
    cleanup: pytest -q --numprocesses=0 tests/readme -k removal
    runs: [examples/modules.yml, inventories/local*, site.yml, slipway] # README's commands
    reads: [README.md, docs/deliver/image-promote.md]
    cost: 928 # measured
  rehearsal-prod:
    # These tests are consecutive steps in the same environment, so they stop at the first failure.
    command: pytest -q --numprocesses=0 --exitfirst tests/rehearsal -k "not test_a_new_prod"
    <<: &rehearsal {cleanup: scripts/rehearse prod --down, reads: [inventories/iam]}
    cost: 1262 # measured
  rehearsal-audit:
    command: pytest -q --numprocesses=0 tests/rehearsal -k test_a_new_prod
    <<: *rehearsal
    cost: 1150 # measured
  rehearsal-company:
    command: pytest -q --numprocesses=0 --exitfirst tests/company
    cleanup: scripts/rehearse company --down
    reads: [inventories/iam, examples/company]
    cost: 2200
  registries:
    command: python tests/registries/check.py
    cost: 15 # measured
    fresh: 10

  # --- suites with a make target
  playbooks:
    command: make playbooks
    reads: [roles/eks/README.md]
    cost: 997 # measured
  recipes:
    command: pytest -q --numprocesses=0 tests/recipes -k manual
    reads: [docs/services/own-application.md]
    cost: 172 # measured
    fresh: 200
  recipes-tools:
    command: pytest -q --numprocesses=0 tests/recipes -k another_tool
    reads: [docs/services/own-application.md]
    cost: 450
    fresh: 200
  checkov:
    command: pytest -q --numprocesses=0 tests/checkov
    reads: [examples/*/score.yaml]
    cost: 5 # measured
    fresh: 40
  pages:
    command: make page-test
    reads: [scripts/site/scorer.js]
    cost: 119 # measured
    fresh: 100
  login:
    command: make login-test
    reads: [roles/ingress/*login*]
    cost: 24 # measured
    fresh: 1200 # compiles Kubernetes
  pipeline:
    command: make pipeline-test
    needs_cluster: true
    runs: [examples/project]
    cost: 1011 # measured
    fresh: 100
  path:
    command: make path-test
    cleanup: make path-test ARGS="-k test_removal" || { make -C "${TMPDIR:-/tmp}/slipway-path/first" local-down ARGS="-e save=false"; false; }
    runs: [examples/notes, inventories/local*, slipway] # the page's commands
    reads: [docs/start/production.md]
    cost: 50 # measured
    always: approvals
    steps:
      creation: 338 # measured
      approvals: 233 # measured
      migration: 520
      canary: 380
      hotfix: 530
      rollback: 113 # measured
      rotation: 56 # measured
      restore: 160
      clone: 58 # measured
      rename: 390
      sleep: 77 # measured
      vulnerability: 170
  strangers-first:
    command: make strangers-test
    cleanup: make strangers-test ARGS="-k test_removal"
    runs: &sample_app [examples/project, slipway] # the commands of its project
    reads: [tests/sample_apps]
    cost: 50
    always: first_fault
    steps:
      first_version: 600
      first_fault: 120
  strangers-faults:
    command: make strangers-test
    cleanup: make strangers-test ARGS="-k test_removal"
    runs: *sample_app
    reads: [tests/sample_apps]
    cost: 1789 # measured
  strangers-news-local:
    command: make news-test ARGS="-k 'test_start or in_local or test_removal'"
    cleanup: make news-test ARGS="-k test_removal"
    runs: *sample_app
    reads: [tests/sample_apps]
    cost: 1516 # measured
  strangers-news-prod:
    command: make news-test ARGS="-k 'test_start or before_prod or test_removal'"
    cleanup: make news-test ARGS="-k test_removal"
    runs: *sample_app
    reads: [tests/sample_apps]
    cost: 2000
  strangers-news-good:
    command: make news-test ARGS="-k 'test_start or good_change or test_removal'"
    cleanup: make news-test ARGS="-k test_removal"
    runs: *sample_app
    reads: [tests/sample_apps]
    cost: 2500
  strangers-manifests:
    command: make manifests-test
    cleanup: make manifests-test ARGS="-k test_removal"
    runs: *sample_app
    reads: [tests/fixtures/manifests, tests/sample_apps]
    cost: 2226 # measured
  failed-releases:
    command: pytest -q --numprocesses=0 tests/failed_releases && tests/remove failed_releases
    cleanup: tests/remove failed_releases
    cost: 1306 # measured
  backups:
    command: pytest -q --numprocesses=0 tests/backups && tests/remove backups
    cleanup: tests/remove backups
    cost: 3148 # measured
  conformance:
    command: make conformance
    cleanup: make conformance ARGS=--down
    runs: [tests/conformance]
    reads: [tests/conformance]
    only: *node_image
    cost: 4000
    fresh: 1200 # compiles Kubernetes
  interruptions:
    command: make interruption-test
    cleanup: tests/remove interruptions
    cost: 1530 # measured
  observe:
    command: make observe-test
    cleanup: tests/remove observe
    cost: 931 # measured
    fresh: 500 # compiles metrics-server
  stack:
    command: make stack-test
    cleanup: tests/remove existing_stack
    cost: 339 # measured
    fresh: 200 # compiles Jaeger
  rollouts-commands:
    command: make rollout-test ARGS="-k 'not test_versions.py and not test_aws.py'"
    <<: &rollouts {cleanup: tests/remove rollouts, runs: [tests/rollouts]}
    cost: 1351 # measured
  rollouts-faults:
    command: make rollout-test ARGS="-k test_versions.py"
    <<: *rollouts
    cost: 1810 # measured
  rollouts-aws:
    command: pytest -q --numprocesses=0 tests/rollouts/test_aws.py
    cleanup: scripts/rehearse prod --down
    cost: 1026 # measured

  # --- other makers' programs; make neighbours-test runs them all on one cluster
  neighbours-vault:
    command: pytest -q --numprocesses=0 --exitfirst tests/integrations/test_vault.py
    <<: &integration {cleanup: tests/remove integrations neighbours, cluster: 200}
    cost: 126 # measured
  neighbours-flux:
    command: pytest -q --numprocesses=0 --exitfirst tests/integrations/test_flux.py
    <<: *integration
    cost: 870
    fresh: 800 # compiles Flux
  neighbours-flagger:
    command: pytest -q --numprocesses=0 --exitfirst tests/integrations/test_flagger.py
    <<: *integration
    cost: 948 # measured
    fresh: 750 # compiles Flux and Flagger
  neighbours-dns:
    command: pytest -q --numprocesses=0 --exitfirst tests/integrations/test_dns.py
    <<: *integration
    cost: 328 # measured
    fresh: 450 # compiles external-dns
  neighbours-velero:
    command: pytest -q --numprocesses=0 --exitfirst tests/integrations/test_velero.py
    <<: *integration
    cost: 645 # measured
    fresh: 400 # compiles Velero
  neighbours-mesh:
    command: pytest -q --numprocesses=0 --exitfirst tests/integrations/test_mesh.py
    runs: [tests/integrations/download-istio]
    <<: *integration
    cost: 933 # measured
  neighbours-gateway:
    command: pytest -q --numprocesses=0 --exitfirst tests/integrations/test_gateway.py
    <<: *integration
    cost: 274 # measured
