# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/rds/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: rds_instance
short_description: Manage a PostgreSQL instance in Amazon RDS
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Manages a PostgreSQL instance together with its subnet group (of the same name) and its parameter group (C(<name>-postgres<major version>)). Their state
    is read once, and only differences are written.
  - Secrets Manager generates and stores the master password. The password is neither an option nor a return value; only the ARN of its secret is returned.
  - Sets C(rds.force_ssl=1), so that PostgreSQL rejects connections without TLS, unless O(parameters) overrides it.
  - Waits until the instance is available and shows progress. If this fails, the error contains the cause that RDS reports. An instance that an earlier run
    started to create is waited for.
  - Changes that RDS cannot make (encryption and its key, the master user, the name of the database, an older version) are refused before anything is changed.
  - An existing instance keeps a subnet group of another name if that has only subnets among O(subnets), as after a restore.
options:
  name:
    description: Identifier of the instance.
    type: str
    required: true
  state:
    description: Whether the instance should exist. V(absent) deletes it with its groups and its temporary copies, after a final snapshot.
    type: str
    choices: [present, absent]
    default: present
  engine_version:
    description:
      - PostgreSQL version, as V(17) or V(17.6). Required with O(state=present).
      - With a major version only, RDS chooses the minor version. If RDS has upgraded the instance to a newer minor version, the module reports this and
        leaves it.
    type: str
    default: ""
  upgrades:
    description: Largest version step that a run may take to reach O(engine_version). Larger steps are refused.
    type: str
    choices: [none, minor, major]
    default: minor
  instance_class:
    description: Instance class, such as V(db.m7g.large). Required with O(state=present).
    type: str
    default: ""
  storage_gib:
    description: Minimum storage in GiB. RDS never shrinks storage, so larger storage is reported and left as it is.
    type: int
    default: 20
  max_storage_gib:
    description: Upper limit for automatic storage growth, in GiB. V(0) disables it. Not managed if omitted.
    type: int
  storage_type:
    description: Storage type.
    type: str
    choices: [gp2, gp3, io1, io2]
    default: gp3
  iops:
    description: I/O operations per second. Not managed if omitted. For V(gp3), RDS only accepts it from 400 GiB of storage.
    type: int
  throughput:
    description: Storage throughput in MiB per second, for V(gp3). Not managed if omitted.
    type: int
  multi_az:
    description: Whether to run a standby instance in another zone. Not managed if omitted.
    type: bool
  encrypted:
    description: Whether the storage is encrypted. RDS cannot change this later.
    type: bool
    default: true
  kms_key:
    description:
      - ARN, id or alias of the key that encrypts the storage. Not managed if omitted; a new instance then uses the default key of AWS. RDS cannot change it
        later.
    type: str
    default: ""
  keep_kms_key:
    description: Whether an existing instance may have another key than O(kms_key). A restored instance has the key of its source.
    type: bool
    default: false
    version_added: 0.1.0
  snapshot:
    description:
      - Name or ARN of a snapshot, or ARN of automated backups that were replicated to this region, to create the instance from.
      - An existing instance is refused, unless it was created from this snapshot.
    type: str
    default: ""
    version_added: 0.1.0
  replicate_backups:
    description: Another region that gets a copy of the automated backups, and keeps it for O(backup_days). The module never stops a replication.
    type: dict
    version_added: 0.1.0
    suboptions:
      region:
        description: The other region.
        type: str
        required: true
      kms_key:
        description: ARN of the key in that region that encrypts the copy.
        type: str
        required: true
  database:
    description: Name of the database to create with the instance. Not managed if omitted; a new instance then only has V(postgres).
    type: str
    default: ""
  username:
    description: Name of the master user. RDS cannot change it later.
    type: str
    default: postgres
  secret_kms_key:
    description: ARN, id or alias of the key that encrypts the master user's secret when it is created. Defaults to the AWS key.
    type: str
    default: ""
  port:
    description: Port of the instance.
    type: int
    default: 5432
  parameters:
    description:
      - PostgreSQL parameters by name, in addition to C(rds.force_ssl=1). All other parameters are reset to the RDS defaults.
      - Static parameters take effect after a reboot. The module never reboots the instance, but reports the need in RV(notes) and RV(pending_reboot).
    type: dict
    default: {}
  ca_certificate:
    description:
      - Certificate authority that signs the server certificate, such as V(rds-ca-rsa2048-g1). Not managed if omitted; RDS then chooses it for a new instance.
    type: str
  backup_days:
    description: Number of days for which any point in time can be restored; V(0) disables backups. Not managed if omitted.
    type: int
  backup_window:
    description: Daily time window for backups, in UTC, such as V(01:00-02:00). Not managed if omitted.
    type: str
  maintenance_window:
    description: Weekly time window for maintenance by RDS, in UTC, such as V(sun:03:00-sun:04:00). Not managed if omitted.
    type: str
  auto_minor_upgrade:
    description: Whether RDS installs new minor versions in the maintenance window. Not managed if omitted; it is on for a new instance.
    type: bool
  deletion_protection:
    description: Whether the instance is protected from deletion until this is turned off.
    type: bool
    default: true
  performance_insights:
    description: Whether Performance Insights records the load of the database. Not managed if omitted.
    type: bool
  performance_insights_days:
    description: Number of days for which Performance Insights keeps its data. Not managed if omitted.
    type: int
  iam_authentication:
    description: Whether IAM principals can log in with a token. Not managed if omitted.
    type: bool
  log_exports:
    description: Logs to export to CloudWatch, any of V(postgresql), V(upgrade) and V(iam-db-auth-error). Not managed if omitted.
    type: list
    elements: str
  subnets:
    description: Ids of the subnets, in at least two zones. Required with O(state=present).
    type: list
    elements: str
    default: []
  security_groups:
    description: Ids of the security groups. Not managed if omitted; a new instance then gets the default group of the VPC.
    type: list
    elements: str
  public:
    description: Whether the instance has a public address.
    type: bool
    default: false
  apply_immediately:
    description:
      - Whether to apply changes now that RDS would otherwise defer to the maintenance window, including those that are already waiting. The instance may
        restart.
      - Otherwise these changes wait for the window and are listed in RV(pending). Later runs do not request them again.
    type: bool
    default: false
  final_snapshot:
    description: Whether V(absent) creates a final snapshot, named C(<name>-final) or, if that exists, C(<name>-final-2) and so on.
    type: bool
    default: true
  keep_automated_backups:
    description: Whether V(absent) keeps the automated backups for as long as O(backup_days) says.
    type: bool
    default: false
  lift_deletion_protection:
    description: Whether V(absent) may delete an instance with deletion protection. Otherwise the module refuses to delete it.
    type: bool
    default: false
  timeout:
    description: Time limit for the instance to reach the requested state, in seconds.
    type: int
    default: 3600
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.aws.tags
  - slipway.platform.aws.own
  - slipway.platform.controller
attributes:
  check_mode:
    description:
      - Only reads. Values that RDS would assign are V((known after apply\)). Ids of subnets, groups and keys that an earlier task would create may have this
        value too.
    support: full
  diff_mode:
    description: Shows the compared settings of the instance, the subnet group and the parameter group.
    support: full
"""

EXAMPLES = r"""
- name: Create the production database
  slipway.platform.rds_instance:
    region: eu-central-1
    name: shop-prod
    engine_version: "17"
    instance_class: db.m7g.large
    storage_gib: 100
    max_storage_gib: 500
    multi_az: true
    database: shop
    backup_days: 35
    maintenance_window: sun:03:00-sun:04:00
    log_exports: [postgresql, upgrade]
    subnets: [subnet-0a1, subnet-0b2, subnet-0c3]
    security_groups: [sg-0d4]
    parameters:
      log_min_duration_statement: 500
    tags:
      slipway:environment: prod

- name: Upgrade the database to the next major version now
  slipway.platform.rds_instance:
    region: eu-central-1
    name: shop-prod
    engine_version: "18"
    upgrades: major
    apply_immediately: true
    instance_class: db.m7g.large
    storage_gib: 100
    subnets: [subnet-0a1, subnet-0b2, subnet-0c3]
"""

RETURN = r"""
name:
  description: Identifier of the instance.
  returned: success
  type: str
arn:
  description:
    - ARN of the instance. For an instance that check mode would create, this value, RV(endpoint), RV(secret_arn) and RV(status) are V((known after apply\)).
  returned: success
  type: str
endpoint:
  description: Host name of the instance.
  returned: success
  type: str
port:
  description: Port of the instance.
  returned: success
  type: int
database:
  description: Name of the database that was created with the instance.
  returned: success
  type: str
username:
  description: Name of the master user.
  returned: success
  type: str
secret_arn:
  description: ARN of the secret in Secrets Manager that contains the name and password of the master user.
  returned: success
  type: str
ca_certificate:
  description: Certificate authority that signs the server certificate.
  returned: success
  type: str
engine_version:
  description: Current PostgreSQL version.
  returned: success
  type: str
status:
  description: Status of the instance as reported by RDS.
  returned: success
  type: str
pending:
  description: Changes that wait for the maintenance window, by option.
  returned: success
  type: dict
pending_reboot:
  description: Whether changed parameters need a reboot to take effect.
  returned: success
  type: bool
final_snapshot:
  description: Name of the final snapshot that O(state=absent) created.
  returned: success
  type: str
shared_with:
  description: Other instances in the subnet group of this one, such as one that was restored from it. O(state=absent) leaves the group for them.
  returned: success
  type: list
  elements: str
  version_added: 0.1.0
notes:
  description: Information that needs attention, such as a parameter that needs a reboot.
  returned: success
  type: list
  elements: str
warnings:
  description: Names the final snapshot of an earlier instance, if the module creates an empty one.
  returned: success
  type: list
  elements: str
before:
  description: Compared settings before the run, by resource.
  returned: success
  type: dict
after:
  description: The same settings after the run, or as they would be in check mode.
  returned: success
  type: dict
actions:
  description: Actions that were carried out, or would be in check mode.
  returned: success
  type: list
  elements: str
"""
