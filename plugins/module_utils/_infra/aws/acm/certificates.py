# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Share the result, the listing and the tags between issued and imported certificates."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from itertools import chain
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import Converged
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.steps import Step

IDENTITY = ("slipway:environment", "slipway:name")
"""Tags that identify the owner of a certificate: several certificates may have the same domain or name."""
_ATTEMPTS = 2  # a private network may have no way to other regions


@dataclass(frozen=True)
class Result(Converged):
    """``not_after``: ISO 8601, "" before issue. ``serial``: of an imported certificate. ``superseded``: ARNs of our other certificates for the domain."""

    arn: str = ""
    domain: str = ""
    status: str = ""
    serial: str = ""
    not_after: str = ""
    in_use_by: list[str] = field(default_factory=list)
    validation_records: list[dict[str, str]] = field(default_factory=list)
    superseded: list[str] = field(default_factory=list)
    other_arns: list[str] = field(default_factory=list)


def summaries(aws: Aws) -> list[dict[str, Any]]:
    """Return all certificates of the region as ListCertificates describes them."""
    return list(each_summary(aws))


def each_summary(aws: Aws) -> Iterator[dict[str, Any]]:
    """Yield the same certificates one by one."""
    # By default ACM lists only RSA keys of 1024 and 2048 bits. botocore's model names all types, including future ones.
    kinds = list(aws.client("acm").meta.service_model.shape_for("KeyAlgorithm").enum)
    yield from aws.each("acm", "list_certificates", "CertificateSummaryList", Includes={"keyTypes": kinds}, PaginationConfig={"PageSize": 1000})


def names_elsewhere(aws: Aws) -> set[str]:
    """Return the names on the certificates in the account's other regions."""
    enabled = {region["RegionName"] for region in aws.call("ec2", "describe_regions")["Regions"]}

    def listed(region: str) -> list[dict[str, Any]]:
        return summaries(Aws(replace(aws.access, region=region, attempts=_ATTEMPTS), aws.progress, aws.clock))

    names: set[str] = set()
    for summary in chain.from_iterable(aws.together(listed, sorted(enabled - {aws.region}))):
        names.update([summary.get("DomainName", ""), *(summary.get("SubjectAlternativeNameSummaries") or ())])
    return names


def describe(aws: Aws, arn: str) -> dict[str, Any]:
    """DescribeCertificate. Raises ``NotFound``."""
    found: dict[str, Any] = aws.call("acm", "describe_certificate", CertificateArn=arn)["Certificate"]
    return found


def tags_of(aws: Aws, arn: str) -> dict[str, str]:
    """Return the tags of a certificate, which ListCertificates leaves out."""
    return tags.mapping(aws.call("acm", "list_tags_for_certificate", CertificateArn=arn).get("Tags"))


def tag_steps(title: str, arn: str, now: Mapping[str, str], after: Mapping[str, str]) -> list[Step]:
    """Return the steps that turn the tags ``now`` into ``after``. ``title``: name of the certificate for people."""
    more, fewer = tags.changes(now, after)
    found = []
    if more:
        found.append(Step(f"tag certificate {title}", "acm", "add_tags_to_certificate", {"CertificateArn": arn, "Tags": tags.pairs(more)}))
    if fewer:
        keys = [{"Key": key} for key in fewer]
        found.append(Step(f"untag certificate {title}", "acm", "remove_tags_from_certificate", {"CertificateArn": arn, "Tags": keys}))
    return found
