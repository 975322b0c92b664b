# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read existing secrets. Describe each one, since ListSecrets may be minutes behind. Read values in batches, and only to compare them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.aws.options import Request, Secret
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.resources import ID
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership import kinds
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import Resource

_AT_ONCE = 20  # BatchGetSecretValue, SecretIdList


@dataclass(frozen=True)
class LiveSecret:
    """Existing secret. ``version``, ``previous``: ids, "" for none. ``deleted_on``: day of its scheduled deletion. ``text``: None if not read or without value.

    Binary values have "" as text: there is a value, but not one of ours.
    """

    arn: str
    description: str = ""
    kms_key: str = ""
    version: str = ""
    previous: str = ""
    deleted_on: str = ""
    policy: Mapping[str, Any] = field(default_factory=dict)
    replica_regions: tuple[str, ...] = ()
    tags: Mapping[str, str] = field(default_factory=dict)
    text: str | None = field(default=None, repr=False)


def read(aws: Aws, request: Request) -> dict[str, LiveSecret]:
    """Return the existing secrets by name. Raises ``Conflict`` for a replica of another region's secret."""
    looked = aws.together(lambda secret: _described(aws, secret, request), request.secrets)
    found = {secret.name: there for secret, there in zip(request.secrets, looked, strict=True) if there}
    spared = request.owner.guard(aws, as_resources(found), deleting=not request.present)
    found = {name: secret for name, secret in found.items() if name not in spared}
    there = {name: each for name, each in found.items() if each.version and not each.deleted_on}
    compared = [secret.name for secret in request.secrets if request.present and secret.has_value and secret.name in there]
    for at in range(0, len(compared), _AT_ONCE):
        for name, text in _values(aws, compared[at : at + _AT_ONCE]).items():
            found[name] = replace(found[name], text=text)
    return found


def as_resources(secrets: Mapping[str, LiveSecret]) -> list[Resource]:
    return [Resource(kinds.SECRET, name, secret.arn, secret.tags) for name, secret in secrets.items()]


def names(aws: Aws, prefix: str) -> set[str]:
    """Return the rest of the names that begin with ``prefix``."""
    listed = aws.listed("secretsmanager", "list_secrets", "SecretList", Filters=[{"Key": "name", "Values": [prefix]}])
    return {each["Name"].removeprefix(prefix) for each in listed if each["Name"].startswith(prefix)}


def below(aws: Aws, prefix: str, known: Sequence[str]) -> dict[str, LiveSecret]:
    """Return the secrets with a value whose names begin with ``prefix``, by the rest. The ``known`` ones count even if the list lacks them."""
    wanted = sorted({*names(aws, prefix), *known})
    found = read(aws, Request(tuple(Secret(prefix + name, text="") for name in wanted)))
    return {name.removeprefix(prefix): each for name, each in found.items() if each.text}


def ids(aws: Aws, request: Request) -> dict[str, str]:
    """Return the existing secrets that requests with an id may use, each with the id in its tags: those of their own names, and those with their ids."""
    named = [secret.name for secret in request.secrets if secret.id]
    own = aws.together(lambda name: aws.find("secretsmanager", "describe_secret", SecretId=name), named)
    listed = aws.listed("secretsmanager", "list_secrets", "SecretList", Filters=[{"Key": "tag-key", "Values": [ID]}]) if named else []
    wanted = {secret.id for secret in request.secrets if secret.id}
    found = {item["Name"]: tags.mapping(item.get("Tags")).get(ID, "") for item in (*listed, *filter(None, own))}
    return {name: id_ for name, id_ in found.items() if name in named or id_ in wanted}


def _described(aws: Aws, secret: Secret, request: Request) -> LiveSecret | None:
    item = aws.find("secretsmanager", "describe_secret", SecretId=secret.name)
    if item is None:
        return None
    _refuse_replica(aws, secret.name, item)
    stages = {stage: version for version, names in (item.get("VersionIdsToStages") or {}).items() for stage in names}
    going = item.get("DeletedDate")
    policy = None
    if request.present and secret.policy is not None and not going:
        policy = aws.call("secretsmanager", "get_resource_policy", SecretId=secret.name).get("ResourcePolicy")
    return LiveSecret(
        arn=item["ARN"],
        description=item.get("Description") or "",
        kms_key=item.get("KmsKeyId") or "",
        version=stages.get("AWSCURRENT", ""),
        previous=stages.get("AWSPREVIOUS", ""),
        deleted_on=f"{going:%Y-%m-%d}" if going else "",
        policy=read_json(policy, "the policy") if policy else {},
        replica_regions=tuple(sorted(each["Region"] for each in item.get("ReplicationStatus") or ())),
        tags=tags.mapping(item.get("Tags")),
    )


def _refuse_replica(aws: Aws, name: str, item: Mapping[str, Any]) -> None:
    if item.get("PrimaryRegion") not in (None, "", aws.region):
        raise Conflict(f"secret {name} in {aws.region} is a replica of the secret in {item['PrimaryRegion']}; set region: {item['PrimaryRegion']}", secret=name)


def _values(aws: Aws, names: list[str]) -> dict[str, str]:
    """Return values by name. Read secrets that the batch leaves out one by one: if they counted as empty, a new value would replace the existing one."""
    answer = aws.call("secretsmanager", "batch_get_secret_value", SecretIdList=names)
    for error in answer.get("Errors") or ():
        kind = Denied if "AccessDenied" in str(error.get("ErrorCode")) else SlipwayError
        raise kind(f"secret {error.get('SecretId')} in {aws.region}: its value can't be read: {error.get('ErrorCode')}: {error.get('Message')}")
    found = {each["Name"]: each.get("SecretString", "") for each in answer.get("SecretValues") or ()}
    left_out = [name for name in names if name not in found]
    return found | {name: aws.call("secretsmanager", "get_secret_value", SecretId=name).get("SecretString", "") for name in left_out}
