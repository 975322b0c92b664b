# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let pods on EKS reach a bucket of AWS by Pod Identity, so that no key of AWS is stored. restic knows it since 0.17; pgBackRest has a wrapper."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._aws.eks import pod_identity
from ansible_collections.slipway.platform.plugins.module_utils._aws.iam import ensure as roles
from ansible_collections.slipway.platform.plugins.module_utils._aws.iam.options import Request, Role
from ansible_collections.slipway.platform.plugins.module_utils._backup.settings import Bucket, Given
from ansible_collections.slipway.platform.plugins.module_utils._backup.store import bucket
from ansible_collections.slipway.platform.plugins.module_utils._terminal import Progress

AGENT = {"to": [{"ipBlock": {"cidr": "169.254.170.23/32"}}], "ports": [{"port": 80, "protocol": "TCP"}]}
"""The rule of a NetworkPolicy for the agent of Pod Identity on each node."""
_SETTLE_SECONDS = 5  # a pod that is created at once may start without the identity


def account(read_only: bool) -> str:
    return "slipway-backups-read" if read_only else "slipway-backups"


def ensure(given: Given, namespace: str, read_only: bool, check_mode: bool, progress: Progress) -> bool:
    """Ensure a role, and its association with the service account of a namespace. Return whether that changed anything."""
    where, aws = given.settings.store, _aws(given, progress)
    assert isinstance(where, Bucket)
    trust = {"Effect": "Allow", "Principal": {"Service": "pods.eks.amazonaws.com"}, "Action": ["sts:AssumeRole", "sts:TagSession"]}
    role = Role(
        name=_role(given, read_only),
        trust=bucket.policy([trust | {"Condition": {"StringEquals": {"aws:SourceAccount": given.aws["account"]}}}]),
        managed_policies=(),
        inline_policies={"store": bucket.policy(bucket.of_pods(where, aws.partition, read_only))},
        tags=given.secrets["tags"],
    )
    made = roles.ensure(aws, Request((role,)), check_mode)
    wanted = {"namespace": namespace, "service_account": account(read_only), "role_arn": made.roles.get(role.name, {}).get("arn") or role.name}
    associated = _associate(aws, given, [wanted | {"target_role_arn": None, "session_tags": None}], check_mode)
    if associated and not check_mode:
        aws.clock.sleep(_SETTLE_SECONDS)
    return made.changed or associated


def remove(given: Given, check_mode: bool, progress: Progress) -> bool:
    """Remove all associations and both roles. Return whether there were any."""
    aws = _aws(given, progress)
    associated = _associate(aws, given, [], check_mode)
    return roles.ensure(aws, Request(tuple(Role(_role(given, each)) for each in (False, True)), absent=True), check_mode).changed or associated


def _associate(aws: Aws, given: Given, associations: Sequence[dict[str, Any]], check_mode: bool) -> bool:
    """Ensure the associations; without any, remove all of this environment's backups."""
    ours = {"slipway:backups-of": given.environment}
    params = {"cluster": given.eks, "associations": associations, "tags": given.secrets["tags"] | ours, "purge_tags": False, "purge_only": ours}
    return pod_identity.task(aws, params | {"state": "present" if associations else "absent", "purge": not associations}, check_mode).changed


def _role(given: Given, read_only: bool) -> str:
    return f"slipway-{given.environment}-backups" + ("-read" if read_only else "")


def _aws(given: Given, progress: Progress) -> Aws:
    return Aws(Access(given.aws["region"], given.aws["profile"]), progress)
