# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that a company's certificates in ACM fit a load balancer. They are only read."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.pair import uncovered
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.acm.certificates import Result

_ARN = re.compile(r"arn:[a-z-]+:acm:(?P<region>[a-z0-9-]+):[0-9]{12}:certificate/[0-9a-f-]+")
_WHERE = "ingress_aws.certificates"


def check(aws: Aws, arns: Sequence[str], hostnames: Sequence[str]) -> Result:
    """Return the first certificate as the default one. Raises ``InvalidInput``."""
    first, *others = arns = list(dict.fromkeys(arns))
    described = [_issued(aws, arn) for arn in arns]
    names_by_certificate = [certificate.get("SubjectAlternativeNames") or () for certificate in described]
    names = sorted(set().union(*names_by_certificate))
    if lacking := uncovered(hostnames, names):
        valid = f"they are for {printable(', '.join(names))}"
        raise InvalidInput(f"{_WHERE}: none is valid for {', '.join(lacking)} ({valid}): add one, or change the host")
    not_after = stamp(described[0]["NotAfter"])
    return Result(arn=first, other_arns=others, domain=described[0]["DomainName"], status="ISSUED", not_after=not_after)


def _issued(aws: Aws, arn: str) -> dict[str, Any]:
    match = _ARN.fullmatch(arn)
    if match is None:
        example = f"arn:aws:acm:{aws.region}:123456789012:certificate/<id>"
        raise InvalidInput(f"{_WHERE}: `{printable(arn)}` is not the ARN of a certificate: write one like {example}")
    if match["region"] != aws.region:
        raise InvalidInput(f"{_WHERE}: a load balancer takes only certificates of {aws.region}, and {arn} is none")
    answer = aws.find("acm", "describe_certificate", CertificateArn=arn)
    if answer is None:
        raise InvalidInput(f"{_WHERE}: this account has no certificate {arn}: correct the ARN")
    certificate: dict[str, Any] = answer["Certificate"]
    if certificate["Status"] != "ISSUED":
        raise InvalidInput(f"{_WHERE}: {arn} is {certificate['Status']}: validate or renew it, or name another")
    return certificate
