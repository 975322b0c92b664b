---
# The options of the private step in environment_status.py.
description:
  - Shows the versions with M(slipway.platform.promotion_status), after it has read the ledger, the waiting promotions,
    and the rollout or the committed GitOps repository.
  - Then it shows the age of backups, the run that is changing the environment, and the data that no service uses.
  - A rollout or a ledger that can't be read makes the versions unknown. A bad or unknown verdict does not make the
    module fail.
check_mode: Only reads, and updates this machine's copies of the ledger and the plans.
extends_documentation_fragment: [slipway.platform.backup_environment, slipway.platform.state_backend]
options:
  directory:
    description: The environment's folder on this machine.
    type: path
    required: true
  ledger:
    description: This machine's copy of the ledger.
    type: path
    required: true
  policy:
    description: The environment's policy. The file need not exist.
    type: path
    required: true
  environments:
    description: Other environments to show, as M(slipway.platform.promotion_status) takes them.
    type: list
    elements: dict
    default: []
  services:
    description: The services of the inventory. Their repositories have copies of the ledger.
    type: list
    elements: dict
    default: []
  source:
    description: The registry from which promotions take images, with its folder.
    type: str
    default: ""
  destination:
    description: The environment's own registry, with its folder.
    type: str
    default: ""
  ca_file:
    description: CA certificates (PEM) of both registries.
    type: path
  auth_file:
    description: Credentials of both registries, in the format of docker or podman.
    type: path
  gitops:
    description: The GitOps repository that the cluster pulls, as C(gitops_info) takes it. Empty if
      playbooks release the services.
    type: dict
    default: {}
  server_namespaces:
    description: Namespaces of the servers whose volumes may be unused.
    type: list
    elements: str
    default: []
  asleep:
    description: Whether the environment sleeps. Then unused data is not looked for.
    type: bool
    default: false
  limited:
    description: Why the caller may not read the state. Then only versions and waiting promotions are shown.
    type: str
    default: ""
