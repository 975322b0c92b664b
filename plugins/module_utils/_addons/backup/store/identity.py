# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let pods on EKS reach a bucket of AWS by Pod Identity, so that no key of AWS is stored.

restic knows it since 0.17; pgBackRest has a wrapper.
Each repository has its own roles and service accounts. So a namespace reaches only the repositories that it was given.
"""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import Bucket, Given
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import bucket
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.store import HISTORIES, Store, remembered
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks import pod_identity
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.iam import ensure as roles
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.iam.options import Request, Role
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import Owner
from ansible_collections.slipway.platform.plugins.module_utils._infra.helm.catalog import VELERO_ACCOUNT

AGENT = {"to": [{"ipBlock": {"cidr": "169.254.170.23/32"}}], "ports": [{"port": 80, "protocol": "TCP"}]}
"""The rule of a NetworkPolicy for the agent of Pod Identity on each node."""
SHARED_ACCOUNT = "slipway-backups"
"""The service account of the shared layout, in which all pods save under the same identity."""
_OURS = "slipway:backups-of"
_ANY_HISTORY = "????????-??????-????"  # a * would also match slashes, and so the folders in other repositories
_SETTLE_SECONDS = 5  # a pod that is created at once may start without the identity


def account(repository: str, read_only: bool) -> str:
    return f"slipway-{'restores' if read_only else 'backups'}-{repository}"


def ensure(store: Store, namespace: str, repository: str, read_only: bool, check_mode: bool) -> bool:
    """Ensure a role, and its association with a service account of the namespace. Return whether anything changed.

    The role writes only in the store's history and in the cluster's own. It reads in all, for restores.
    """
    given, where, aws = store.given, store.given.settings.store, _aws(store.given, store.progress)
    assert isinstance(where, Bucket)
    histories = [_ANY_HISTORY] if read_only else sorted({store.history, remembered(given).history or store.history})
    keys = [f"{HISTORIES}/{name}/{repository}/*" for name in histories]
    name, statements = _role(given, repository, read_only), bucket.of_pods(where, aws.partition, read_only, keys)
    return _ensure(aws, given, name, statements, namespace, account(repository, read_only), check_mode)


def retire(given: Given, shared_in_use: bool, check_mode: bool, progress: Progress) -> bool:
    """Take the rights from the roles of the shared account, and from roles that write only to a past history.

    Return whether any had some. A pipeline may delete no role. ``shared_in_use``: PostgreSQL still saves with one.
    """
    aws, own = _aws(given, progress), f"/{HISTORIES}/{remembered(given).history}"
    writer, reader = _shared(given)
    spared = {_role(given, "postgres", False), _role_of_velero(given), *([writer] if shared_in_use else [])}
    armed = {name: policies for name, policies in _roles(aws, given).items() if policies and name not in spared}
    past = [name for name, policies in armed.items() if not name.endswith("-read") and own not in policies]
    names = sorted({*past, *(armed.keys() & {writer, reader})})
    emptied = Request(tuple(Role(name, inline_policies={}, tags=_owner(given).tags) for name in names))
    return bool(names) and roles.ensure(aws, emptied, check_mode).changed


def ensure_for_velero(given: Given, where: Bucket, check_mode: bool, progress: Progress) -> bool:
    """Ensure a role that reaches only Velero's prefix. The service account is that of our values, so a team's own Velero keeps its identity."""
    aws = _aws(given, progress)
    name, statements = _role_of_velero(given), bucket.of_pods(where, aws.partition, False, ["*"])
    return _ensure(aws, given, name, statements, given.velero_namespace, VELERO_ACCOUNT, check_mode)


def _ensure(aws: Aws, given: Given, name: str, statements: Sequence[bucket.Statement], namespace: str, service_account: str, check_mode: bool) -> bool:
    trust = {"Effect": "Allow", "Principal": {"Service": "pods.eks.amazonaws.com"}, "Action": ["sts:AssumeRole", "sts:TagSession"]}
    role = Role(
        name=name,
        trust=bucket.policy([trust | {"Condition": {"StringEquals": {"aws:SourceAccount": given.aws["account"]}}}]),
        managed_policies=(),
        inline_policies={"store": bucket.policy(statements)},
        permissions_boundary=given.aws.get("permissions_boundary"),
        tags=_owner(given).tags,
    )
    made = roles.ensure(aws, Request((role,), owner=_owner(given)), check_mode)
    wanted = {"namespace": namespace, "service_account": service_account, "role_arn": made.roles.get(role.name, {}).get("arn") or role.name}
    associated = _associate(aws, given, [wanted | {"target_role_arn": None, "session_tags": None}], check_mode)
    if (made.changed or associated) and not check_mode:
        aws.clock.sleep(_SETTLE_SECONDS)
    return made.changed or associated


def remove(given: Given, check_mode: bool, progress: Progress) -> bool:
    """Remove all associations and roles. Return whether there were any."""
    aws = _aws(given, progress)
    associated = _associate(aws, given, [], check_mode)
    names = sorted({*_roles(aws, given), _role_of_velero(given)})
    request = Request(tuple(map(Role, names)), absent=True, owner=_owner(given))
    return roles.ensure(aws, request, check_mode).changed or associated


def _associate(aws: Aws, given: Given, associations: Sequence[dict[str, Any]], check_mode: bool) -> bool:
    """Ensure the associations; without any, remove all of this environment's backups."""
    ours = {_OURS: given.environment}
    params = {"cluster": given.eks, "associations": associations, "tags": given.secrets["tags"] | ours, "purge_tags": False, "purge_only": ours}
    params["only_own"] = True
    return pod_identity.task(aws, params | {"state": "present" if associations else "absent", "purge": not associations}, check_mode).changed


def _role(given: Given, repository: str, read_only: bool) -> str:
    """Return a name of at most 64 characters that the pipeline's policies allow: slipway-*-backups[-read]."""
    unique = hashlib.sha256(f"{given.environment}/{repository}".encode()).hexdigest()[:16]
    return f"slipway-{given.environment[:26]}-{unique}-backups" + ("-read" if read_only else "")


def _shared(given: Given) -> tuple[str, str]:
    return f"slipway-{given.environment}-backups", f"slipway-{given.environment}-backups-read"


def _roles(aws: Aws, given: Given) -> dict[str, str]:
    """Return the environment's roles for backups, each with the text of its policies."""
    tag, shared = {"Key": _OURS, "Value": given.environment}, _shared(given)
    policies_by_role = {}
    for role in roles.all_roles(aws):
        is_for_backups = tag in (role.get("Tags") or ()) or role["RoleName"] in shared
        if is_for_backups and _owner(given).owns(aws, roles.as_resource(role)):
            policies = role.get("RolePolicyList") or ()
            policies_by_role[role["RoleName"]] = "".join(map(str, policies))
    return policies_by_role


def _role_of_velero(given: Given) -> str:
    return f"slipway-{given.environment}-velero-backups"


def _owner(given: Given) -> Owner:
    return Owner.marking(given.secrets["tags"] | {_OURS: given.environment})


def _aws(given: Given, progress: Progress) -> Aws:
    return Aws(Access(given.aws["region"], given.aws["profile"]), progress)
