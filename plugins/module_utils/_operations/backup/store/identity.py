# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let pods on EKS reach a bucket of AWS by Pod Identity, so that no key of AWS is stored. restic knows it since 0.17; pgBackRest has a wrapper."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks import pod_identity
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.iam import ensure as roles
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.iam.options import Request, Role
from ansible_collections.slipway.platform.plugins.module_utils._infra.helm.catalog import VELERO_ACCOUNT
from ansible_collections.slipway.platform.plugins.module_utils._operations.backup.settings import Bucket, Given
from ansible_collections.slipway.platform.plugins.module_utils._operations.backup.store import bucket

AGENT = {"to": [{"ipBlock": {"cidr": "169.254.170.23/32"}}], "ports": [{"port": 80, "protocol": "TCP"}]}
"""The rule of a NetworkPolicy for the agent of Pod Identity on each node."""
_SETTLE_SECONDS = 5  # a pod that is created at once may start without the identity


def account(read_only: bool) -> str:
    return "slipway-backups-read" if read_only else "slipway-backups"


def ensure(given: Given, namespace: str, read_only: bool, check_mode: bool, progress: Progress) -> bool:
    """Ensure a role, and its association with the service account of a namespace. Return whether that changed anything."""
    where, aws = given.settings.store, _aws(given, progress)
    assert isinstance(where, Bucket)
    return _ensure(aws, given, _role(given, read_only), bucket.of_pods(where, aws.partition, read_only), namespace, account(read_only), check_mode)


def ensure_for_velero(given: Given, where: Bucket, check_mode: bool, progress: Progress) -> bool:
    """Ensure a role that reaches only Velero's prefix. The service account is that of our values, so a team's own Velero keeps its identity."""
    aws = _aws(given, progress)
    return _ensure(aws, given, _role_of_velero(given), bucket.of_pods(where, aws.partition, False, "*"), given.velero_namespace, VELERO_ACCOUNT, check_mode)


def _ensure(aws: Aws, given: Given, name: str, statements: Sequence[bucket.Statement], namespace: str, service_account: str, check_mode: bool) -> bool:
    trust = {"Effect": "Allow", "Principal": {"Service": "pods.eks.amazonaws.com"}, "Action": ["sts:AssumeRole", "sts:TagSession"]}
    role = Role(
        name=name,
        trust=bucket.policy([trust | {"Condition": {"StringEquals": {"aws:SourceAccount": given.aws["account"]}}}]),
        managed_policies=(),
        inline_policies={"store": bucket.policy(statements)},
        tags=given.secrets["tags"],
    )
    made = roles.ensure(aws, Request((role,)), check_mode)
    wanted = {"namespace": namespace, "service_account": service_account, "role_arn": made.roles.get(role.name, {}).get("arn") or role.name}
    associated = _associate(aws, given, [wanted | {"target_role_arn": None, "session_tags": None}], check_mode)
    if associated and not check_mode:
        aws.clock.sleep(_SETTLE_SECONDS)
    return made.changed or associated


def remove(given: Given, check_mode: bool, progress: Progress) -> bool:
    """Remove all associations and roles. Return whether there were any."""
    aws = _aws(given, progress)
    associated = _associate(aws, given, [], check_mode)
    names = (_role(given, False), _role(given, True), _role_of_velero(given))
    return roles.ensure(aws, Request(tuple(map(Role, names)), absent=True), check_mode).changed or associated


def _associate(aws: Aws, given: Given, associations: Sequence[dict[str, Any]], check_mode: bool) -> bool:
    """Ensure the associations; without any, remove all of this environment's backups."""
    ours = {"slipway:backups-of": given.environment}
    params = {"cluster": given.eks, "associations": associations, "tags": given.secrets["tags"] | ours, "purge_tags": False, "purge_only": ours}
    return pod_identity.task(aws, params | {"state": "present" if associations else "absent", "purge": not associations}, check_mode).changed


def _role(given: Given, read_only: bool) -> str:
    return f"slipway-{given.environment}-backups" + ("-read" if read_only else "")


def _role_of_velero(given: Given) -> str:
    return f"slipway-{given.environment}-velero-backups"


def _aws(given: Given, progress: Progress) -> Aws:
    return Aws(Access(given.aws["region"], given.aws["profile"]), progress)
