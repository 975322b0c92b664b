---
# The options of the private step in preflight.py.
description:
  - Checks settings, user, programs, ports, disk and memory. Reports all findings at once, each with a suggested fix.
  - Takes a lock that belongs to the running C(ansible-playbook) process and is released when that process ends. Two
    runs can therefore never change an environment at the same time, and a killed run never blocks the next one.
check_mode: Only reads; in check mode the lock is not taken and the folder is not created.
options:
  environment:
    description: Name of the environment, used in messages.
    type: str
    required: true
  settings:
    description: Settings that must have a value, by name. A value that is null or empty is a finding.
    type: dict
    default: {}
  checks:
    description: Conditions that the settings must meet. AWS is only queried if those about its account are met.
    type: list
    elements: dict
    default: []
    suboptions:
      that:
        description: Whether the condition is met.
        type: bool
        required: true
      otherwise:
        description: Finding to report if it is not. Name the setting, its current value and the value to write instead.
        type: str
        required: true
  problems:
    description: Mistakes that the caller has found. Each is a finding, unless O(inventory) refuses its variable.
    type: list
    elements: dict
    default: []
    suboptions:
      subject:
        description: Key path of the setting, such as V(eks_zones[1]). The finding names its file and line.
        type: str
        required: true
      message:
        description: Cause and remedy.
        type: str
        required: true
  inventory:
    description:
      - Whether to check the variables of the inventory and of C(-e) against Slipway's schema. Findings name the file
        and the line.
      - Probable mistakes, such as a misspelt name, are findings unless the waiver C(doubtful_setting) names them.
    type: bool
    default: false
  restoring:
    description: Whether the run brings back what has run before. A probable mistake in O(inventory) is then a warning.
    type: bool
    default: false
  roles:
    description:
      - Roles of this collection whose inputs to validate, with O(inventory). A value that Ansible's validation of the
        role would refuse is a finding.
      - A value that needs the result of a role can't be validated this early.
    type: list
    elements: str
    default: []
  files:
    description: >-
      Files that must be readable, by the name of the setting that contains the path. Empty paths are ignored.
    type: dict
    default: {}
  root:
    description: Whether the user must be root. In check mode, another user gets warnings about this
      machine instead of findings.
    type: bool
    default: false
  builds:
    description:
      - The images that the run may build. Then the machine's ability to run the steps of a build is checked.
      - Root builds V(servers) in any container. For V(changed_services), root gets only a warning.
    type: str
    choices: ["", servers, new_services, changed_services]
    default: ""
  architecture:
    description: Architecture of O(builds). If it is not empty and not this machine's, services need an emulator.
    type: str
    choices: ["", amd64, arm64]
    default: ""
  mixed_nodes:
    description: Architectures of the nodes, if they have several and nobody has chosen one. The run gets a warning.
    type: list
    elements: str
    default: []
  programs:
    description: Programs that must be on the path or in C(/usr/sbin), each with the Debian package that provides it.
    type: dict
    default: {}
  packages:
    description: >-
      Python packages and collections that the run needs. The key is the name for C(import), and the value that for the
      installer.
    type: dict
    default: {}
  ports:
    description: TCP ports that must be free, each with the name of the setting that defines it.
    type: dict
    default: {}
  own_processes:
    description: >-
      Text that occurs in the command lines of this environment's own processes. Ports that these processes use are not
      reported.
    type: str
    default: ""
  disk:
    description: Paths, each with the GiB that must be free there.
    type: dict
    default: {}
  memory:
    description: GiB of memory that must be available.
    type: float
    default: 0.0
  nodes:
    description:
      - Whether the run starts nodes of the embedded cluster. Then kernel, cgroups and firewall are checked.
      - For V(new) nodes, a certain obstacle is a finding. For V(existing) ones, it is a warning.
    type: str
    choices: ["", new, existing]
    default: ""
  tags:
    description: All valid tags.
    type: list
    elements: str
    default: []
  asked:
    description: >-
      Tags that this run was started with. A tag that is neither in O(tags) nor built into Ansible is a finding.
    type: list
    elements: str
    default: []
  skipped:
    description: Tags that this run skips. An unknown tag that resembles one of O(tags) is a warning.
    type: list
    elements: str
    default: []
  has_state_backend:
    description:
      - Whether the inventory tells where the results are.
      - If not, O(absent) is a finding only if the settings have no other.
    type: bool
    default: true
  absent:
    description: Names of missing results of earlier runs that this run needs. Each is a finding.
    type: list
    elements: str
    default: []
  absent_because:
    description: The reason why the results in O(absent) are missing, if it is not that the environment does not exist.
    type: str
    default: ""
  aws:
    description: AWS account, and the cluster in it, that the environment is meant to use. Any mismatch is a finding.
    type: dict
    suboptions:
      region:
        description: AWS region, such as V(eu-central-1).
        type: str
        required: true
      profile:
        description: Profile in the AWS configuration.
        type: str
        default: ""
      endpoint_url:
        description: Endpoint to use for every service instead of AWS. O(aws.endpoint_urls) takes precedence.
        type: str
        default: ""
      endpoint_urls:
        description: Endpoints for single services, by the name of the service in boto3.
        type: dict
        default: {}
      attempts:
        description: Number of attempts for a call that AWS throttles or does not answer.
        type: int
        default: 8
      account_id:
        description: Account that the credentials must belong to.
        type: str
        required: true
      cluster:
        description: >-
          Name of the EKS cluster. If the cluster exists, it must have the tag C(slipway:cluster) with its name.
        type: str
        default: ""
      existing:
        description: Whether the cluster is a company's own. It must then exist, and needs no tag.
        type: bool
        default: false
      kubeconfig:
        description: Kubeconfig of an earlier run. If the file exists, it must belong to that cluster.
        type: path
  prerequisites:
    description:
      - Settings that may still have a placeholder, or name something that Slipway does not create.
      - A problem of one that the run uses is a finding. Other problems, and lookups without an answer, are warnings.
      - With V(slipway_services), a check that fails also names the mistakes of each C(score.yaml).
    type: list
    elements: dict
    default: []
    suboptions:
      variable:
        description: Name of the setting. V(account_plan) is the account's plan at AWS.
        type: str
        required: true
        choices:
          - account_plan
          - aws_permissions_boundary
          - aws_role
          - aws_secrets
          - eks_access
          - eks_cluster
          - eks_endpoint_public_cidrs
          - eks_vpc
          - eks_zones
          - ingress_aws
          - otel_enrichment
          - postgres_clients
          - promotion_builder
          - promotion_from
          - promotion_policy
          - promotion_signer
          - registry_pull_accounts
          - slipway_backups
          - slipway_domain
          - slipway_login
          - slipway_services
      used:
        description: Whether this run uses it.
        type: bool
        required: true
      value:
        description: Its value. For V(promotion_from), a dictionary that also has the services and the
          access to the registry. For V(slipway_services), one with its items and the settings that they need.
        type: raw
      file:
        description: The key's file, the policy, or the folder in which the paths of the value begin.
        type: path
  lock:
    description: Path of the lock file. Without it, and in check mode, nothing is locked.
    type: path
  directory:
    description:
      - The environment's own folder. If it does not exist, it is created after all other checks have passed, accessible
        to this user only.
      - A C(.gitignore) in the folder keeps all of it out of git, unless the folder already has one.
    type: path
