# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide about a bucket of AWS: whether this run manages it, its policies, and the options for ``amazon.aws.s3_bucket``.

The environment's account may add and delete objects, but no version of one. So an intruder there can only hide data, until the lock's time has passed.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import NAME, Bucket, Given
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import object_storage
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.object_storage import InBucket, NoBucket
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import errors, tags
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.profiles import known_profile

Statement = dict[str, Any]
_LIST = ["s3:GetBucketLocation", "s3:ListBucket"]
_WRITE = ["s3:AbortMultipartUpload", "s3:DeleteObject", "s3:GetObject", "s3:PutObject"]
_RULE = "slipway-backups"
_UNSET = ("NoSuchBucketPolicy", "NoSuchLifecycleConfiguration", "NoSuchTagSet", "ObjectLockConfigurationNotFoundError")


def policy(statements: Sequence[Statement]) -> dict[str, Any]:
    return {"Version": "2012-10-17", "Statement": list(statements)}


def of_pods(bucket: Bucket, partition: str, read_only: bool, keys: Sequence[str]) -> list[Statement]:
    """Return the permissions of pods. They list the bucket's names, but reach only the objects at ``keys``."""
    arn = f"arn:{partition}:s3:::{bucket.name}"
    objects = ["/".join(filter(None, (arn, bucket.prefix, each))) for each in keys]
    return [
        {"Effect": "Allow", "Action": _LIST, "Resource": arn},
        {"Effect": "Allow", "Action": ["s3:GetObject"] if read_only else _WRITE, "Resource": objects},
    ]


def wanted(given: Given, place: object_storage.ObjectStorage) -> dict[str, Any]:
    """Return the options for ``s3_bucket``; empty unless the bucket is Slipway's or absent, and this machine has its owner's credentials."""
    if not isinstance(place, InBucket) or place.named:
        return {}
    bucket, own = place.bucket, given.aws.get("account", "")
    foreign = bucket.account not in ("", own)
    if foreign and not known_profile(bucket.profile):
        try:
            place.names("")
        except NoBucket:
            raise NoBucket(
                f"the backup storage {bucket.location} does not exist, and only account {bucket.account} can create it:"
                f" run this once on a machine whose AWS configuration has a profile for that account, named in {NAME}.store.profile"
            ) from None
        return {}
    aws = Aws(Access(bucket.region, place.profile))
    if bucket.account and (caller := aws.call("sts", "get_caller_identity")["Account"]) != bucket.account:
        raise InvalidInput(f"{NAME}.store.account is {bucket.account}, but the credentials for the bucket belong to {caller}: correct account or profile")
    if not _is_ours(place, given.environment):
        return {}
    lock = {"mode": "COMPLIANCE", "days": bucket.lock.days} if bucket.lock else {}
    statements = _statements(f"arn:{aws.partition}:s3:::{bucket.name}", f"arn:{aws.partition}:iam::{own}:root" if foreign else "")
    document = policy(statements) | {"Id": _policy_id(given.environment)}
    return {"name": bucket.name, "region": bucket.region, "profile": place.profile, "policy": document, "retention": lock, "tags": given.secrets["tags"]}


def _statements(arn: str, writer: str) -> list[Statement]:
    both = [arn, f"{arn}/*"]
    found: list[Statement] = [{"Effect": "Deny", "Principal": "*", "Action": "s3:*", "Resource": both, "Condition": {"Bool": {"aws:SecureTransport": "false"}}}]
    allowed = {"Effect": "Allow", "Principal": {"AWS": writer}, "Action": [*_LIST, "s3:GetBucketObjectLockConfiguration", *_WRITE], "Resource": both}
    return [*found, allowed] if writer else found


def _policy_id(environment: str) -> str:
    return f"slipway-backups-of-{environment}"


def _is_ours(place: InBucket, environment: str) -> bool:
    """Tell whether the bucket is absent, has our policy, or is the bare one that an interrupted run has left. The policy of another is never replaced."""
    try:
        found = _setting(place, "get_bucket_policy", "s3:GetBucketPolicy")
    except NoBucket:
        return True
    except Denied:  # the caller may use the bucket, but not manage it
        return False
    if found:
        return bool(read_json(found["Policy"], "the bucket's policy").get("Id") == _policy_id(environment))
    with place.told("s3:ListBucket"):
        empty = not place.client.list_objects_v2(**place.where, MaxKeys=1).get("Contents")
    return empty and bool(_lock(place)) and not _has_foreign_tags(place)


def _has_foreign_tags(place: InBucket) -> bool:
    """``s3_bucket`` sets all of our tags in one call."""
    its_tags = tags.mapping(_setting(place, "get_bucket_tagging", "s3:GetBucketTagging").get("TagSet"))
    return bool(its_tags) and not tags.ours(its_tags)


def check_lock(place: object_storage.ObjectStorage, managed: bool) -> list[str]:
    """Compare the bucket's lock with the inventory, and return warnings. Raise if it is shorter, and this run can't change that."""
    if not isinstance(place, InBucket) or place.bucket.endpoint or not (place.bucket.lock or managed):
        return []
    retention = _lock(place).get("Rule", {}).get("DefaultRetention", {})
    days, asked = retention.get("Days", 0) + 365 * retention.get("Years", 0), place.bucket.lock.days if place.bucket.lock else 0
    if days < asked and not managed:
        raise Conflict(
            f"the bucket {place.bucket.name} locks new objects for {days} days, but {NAME}.store.lock asks for {asked}:"
            " let the bucket's owner raise its default retention, or run this with the owner's profile"
        )
    return [f"the bucket {place.bucket.name} still locks new objects for {days} days: remove its default retention in AWS"] if days and not asked else []


def expire_versions(place: InBucket, check_mode: bool) -> bool:
    """Ensure that deleted objects stop costing money after the lock's time. amazon.aws has no module for that. Return whether the rule changed."""
    rule = {
        "ID": _RULE,
        "Status": "Enabled",
        "Filter": {"Prefix": ""},
        "NoncurrentVersionExpiration": {"NoncurrentDays": place.bucket.lock.days if place.bucket.lock else 1},
        "Expiration": {"ExpiredObjectDeleteMarker": True},
        "AbortIncompleteMultipartUpload": {"DaysAfterInitiation": 7},
    }
    rules = _setting(place, "get_bucket_lifecycle_configuration", "s3:GetLifecycleConfiguration").get("Rules", [])
    if rule in rules:
        return False
    if not check_mode:
        with place.told("s3:PutLifecycleConfiguration"):
            others = [each for each in rules if each.get("ID") != _RULE]
            place.client.put_bucket_lifecycle_configuration(**place.where, LifecycleConfiguration={"Rules": [*others, rule]})
    return True


def _lock(place: InBucket) -> Mapping[str, Any]:
    return dict(_setting(place, "get_object_lock_configuration", "s3:GetBucketObjectLockConfiguration").get("ObjectLockConfiguration", {}))


def _setting(place: InBucket, operation: str, permission: str) -> Mapping[str, Any]:
    """Return a setting of the bucket; empty if it has none."""
    with place.told(permission):
        try:
            return dict(getattr(place.client, operation)(**place.where))
        except place.client.exceptions.ClientError as error:
            if errors.code_of(error) in _UNSET:
                return {}
            raise
